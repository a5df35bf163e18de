"""A connection to a site with TLS. While it waits for an answer, ``hear`` gets all other messages."""

import json
import select
import ssl
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any, Protocol

import websocket

ANSWER_WITHIN_S = 8.0


class Reached(Protocol):
    """A site as its visitors see it."""

    address: str

    @property
    def trust(self) -> ssl.SSLContext | None: ...


class Closed(Exception):
    """The server closed the connection. Reconnect after a while."""


class Line:
    """A connection.

    Raises:
        OSError, WebSocketException, Closed: The connection has ended.
    """

    def __init__(self, site: Reached, at: str, hear: Callable[..., None] = lambda *_: None) -> None:
        self._hear = hear
        self._request_count = 0
        self._answers: dict[int, dict[str, Any]] = {}
        self._socket = websocket.create_connection(
            f"{site.address.replace('http', 'ws', 1)}socket.io/?EIO=4&transport=websocket&at={at}",
            timeout=ANSWER_WITHIN_S,
            skip_utf8_validation=True,
            sslopt={} if site.trust is None else {"context": site.trust},
        )
        self._socket.send("40")
        while not (text := str(self._socket.recv())).startswith("40"):
            if text == "" or text.startswith("44"):
                self.close()
                raise Closed

    def emit(self, event: str, payload: dict[str, Any]) -> None:
        """Send an event without waiting for an answer."""
        self._socket.send(f"42{json.dumps([event, payload])}")

    def ask(self, event: str, payload: dict[str, Any]) -> dict[str, Any]:
        self._request_count += 1
        self._socket.send(f"42{self._request_count}{json.dumps([event, payload])}")
        until = time.monotonic() + ANSWER_WITHIN_S
        while self._request_count not in self._answers:
            if time.monotonic() > until:
                raise TimeoutError(event)
            self.listen(0.05)
        return self._answers.pop(self._request_count)

    def listen(self, for_s: float) -> None:
        """Handle the next message, if one arrives in time."""
        stream = self._socket.sock
        is_pending = isinstance(stream, ssl.SSLSocket) and stream.pending()
        if not is_pending and not select.select([stream], [], [], for_s)[0]:
            return
        text = str(self._socket.recv())
        if text == "":
            raise ConnectionError("closed")
        if text == "2":
            self._socket.send("3")
        elif text == "41":
            raise Closed
        elif text.startswith("43"):
            number = text[2 : text.index("[")]
            (self._answers[int(number)],) = json.loads(text[2 + len(number) :])
        elif text.startswith("42"):
            self._hear(*json.loads(text[2:]))

    def close(self) -> None:
        with suppress(Exception):
            self._socket.shutdown()


def new_room(site: Reached, at: str, seed: int, token: str | None = None) -> str:
    """Create a room on the worker that ``at`` is routed to, and return its ID."""
    line = Line(site, at)
    try:
        for event, payload in ([("enter", {"token": token})] if token else []) + [("open", {"seed": seed})]:
            answer = line.ask(event, payload)
            assert answer["accepted"], answer
        return str(answer["room"])
    finally:
        line.close()
