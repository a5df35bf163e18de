"""Two test clients: one follows the protocol, and one sends any bytes."""

import json
import random
import socket
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any, Self

import engineio
import socketio
import websocket

from tests.support.server import ANSWER_WITHIN_S, Server

Entity = tuple[str, str]


def too_long_for_a_link() -> list[str]:
    """Return random values. After writing all of them, a room's log no longer fits into a link."""
    rng = random.Random(4)
    return ["".join(chr(rng.randrange(0x4E00, 0x9FFF)) for _ in range(64)) for _ in range(50)]


class _InOrder(engineio.Client):
    """The standard client handles each packet in its own thread, which can change their order."""

    def _trigger_event(self, event: str, *args: Any, **how: Any) -> Any:
        return super()._trigger_event(event, *args, **{**how, "run_async": False} if event == "message" else how)


class _SocketIo(socketio.Client):
    def _engineio_client_class(self) -> type[engineio.Client]:
        return _InOrder


class Client:
    """A viewer with the standard Socket.IO client. ``frames`` has all frames in order."""

    def __init__(self, server: Server, transport: str = "websocket", query: str = "") -> None:
        self.server = server
        self._news = threading.Condition()
        # Decoding a message checks it anyway, and much faster.
        options = {"skip_utf8_validation": True}
        self._socket = _SocketIo(
            reconnection=False, handle_sigint=False, request_timeout=ANSWER_WITHIN_S, websocket_extra_options=options
        )
        self.frames = self.record("frame")
        self.errors = self.record("error")
        self.branches = self.record("branches")
        self._socket.on("request_seen", self._send_seen)
        self._socket.connect(f"{server.address}?{query}", transports=[transport])

    def record(self, event: str) -> list[dict[str, Any]]:
        """Return a list that gets everything that the server sends with this event."""
        heard: list[dict[str, Any]] = []

        def take(news: dict[str, Any]) -> None:
            with self._news:
                heard.append(news)
                self._news.notify_all()

        self._socket.on(event, take)
        return heard

    def _send_seen(self, _request: object) -> None:
        last = self.frames[-1]
        self._socket.emit("seen", {"epoch": last["epoch"], "number": last["number"]})

    @property
    def transport(self) -> str:
        return str(self._socket.transport())

    @property
    def room(self) -> str:
        return str(self.frames[-1]["room"])

    def ask(self, event: str, *args: Any) -> dict[str, Any]:
        answer = self._socket.call(event, tuple(args), timeout=ANSWER_WITHIN_S)
        assert isinstance(answer, dict), answer
        return answer

    def open(self, seed: int = 7) -> str:
        """Open a room and wait for its keyframe. Return its ID."""
        answer = self.ask("open", {"seed": seed})
        assert answer["accepted"], answer
        self.until(lambda: any(f["is_keyframe"] and f["room"] == answer["room"] for f in self.frames))
        return str(answer["room"])

    def join(self, room: str) -> dict[str, Any]:
        """Join a room and return its keyframe."""
        return self.enter("join", room=room)

    def enter(self, event: str, **arguments: Any) -> dict[str, Any]:
        """Send a request that leads to another room, and return that room's keyframe."""
        before = len(self.frames)
        answer = self.ask(event, arguments)
        assert answer["accepted"], answer
        whole = self.whole_after(before)
        assert whole["room"] == answer["room"]
        return whole

    def whole_after(self, before: int) -> dict[str, Any]:
        self.until(lambda: any(f["is_keyframe"] for f in self.frames[before:]))
        return next(f for f in self.frames[before:] if f["is_keyframe"])

    def resync(self) -> dict[str, Any]:
        before = len(self.frames)
        assert self.ask("resync", {})["accepted"]
        return self.whole_after(before)

    def command(self, kind: str, **fields: Any) -> dict[str, Any]:
        return self.ask("command", {"command": {"type": kind, **fields}})

    def do(self, kind: str, **fields: Any) -> int:
        """Send a command that must be accepted, and return its seq."""
        answer = self.command(kind, **fields)
        assert answer["accepted"], answer
        return int(answer["seq"])

    def fill_log(self) -> None:
        """Write random text until the room's log is too long for a link, then pause the room."""
        self.do("set_speed", speed=1.0)
        for text in too_long_for_a_link():
            self._write_and_wait(text)
        self.do("pause")

    def _write_and_wait(self, value: str) -> None:
        before = len(self.frames)
        self.do("write", client="A", key="x", value=value)

        def has_ended() -> bool:
            changes = (change for frame in self.frames[before:] for change in frame["changes"])
            operations = (change["fields"] for change in changes if change["kind"] == "operation")
            return any(fields and fields["value"] == value and fields["outcome"] != "pending" for fields in operations)

        self.until(has_ended)

    def until(self, holds: Callable[[], bool], within_s: float = ANSWER_WITHIN_S) -> None:
        with self._news:
            assert self._news.wait_for(holds, within_s), f"it did not come; {len(self.frames)} frames did"

    def world(self) -> dict[Entity, dict[str, Any]]:
        with self._news:
            return fold(self.frames)

    def operations(self) -> list[dict[str, Any]]:
        return [fields for (kind, _), fields in self.world().items() if kind == "operation"]

    def close(self) -> None:
        with suppress(Exception):
            self._socket.disconnect()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def fold(frames: list[dict[str, Any]]) -> dict[Entity, dict[str, Any]]:
    """Return what a page knows after these frames, and check that they have no gap."""
    world: dict[Entity, dict[str, Any]] = {}
    expected: tuple[str, int] | None = None
    for frame in frames:
        if frame["is_keyframe"]:
            world = {}
        else:
            assert (frame["epoch"], frame["number"]) == expected, "frames are numbered without a gap"
        expected = (frame["epoch"], frame["number"] + 1)
        for change in frame["changes"]:
            apply_change(world, change)
    return world


def apply_change(world: dict[Entity, dict[str, Any]], change: dict[str, Any]) -> None:
    """Update the latest state of each entity with a change, as a page does."""
    key = (change["kind"], change["id"])
    if change["fields"] is None:
        world.pop(key, None)
    elif change["kind"] == "answer":
        _add_answer(world, change["id"], change["fields"])
    else:
        # JSON has lists where the engine has tuples.
        world[key] = json.loads(json.dumps(change["fields"]))


def _add_answer(world: dict[Entity, dict[str, Any]], name: str, update: dict[str, Any]) -> None:
    key = (update["of"], name)
    if key in world:
        world[key] = world[key] | {"have": update["have"], "needed": update["needed"]}
        world[key]["answers"] = [*world[key]["answers"], update["answer"]]
        if update.get("counts"):
            world[key]["counted"] = [*world[key]["counted"], update["answer"]["node"]]


def lasting(world: dict[Entity, dict[str, Any]]) -> dict[Entity, dict[str, Any]]:
    """Leave out what latecomers don't get: notes, and messages that have arrived."""
    return {
        key: fields
        for key, fields in world.items()
        if key[0] != "note" and (key[0] != "message" or fields["fate"] == "in_flight")
    }


class Raw:
    """A connection that sends any bytes. It answers pings and stores acknowledgments and events."""

    def __init__(
        self, server: Server, connect: bool = True, small: bool = False, header: dict[str, str] | None = None
    ) -> None:
        """Connect. With ``small``, the socket's buffer is small, so that unread data soon blocks the sender."""
        address = server.address.replace("http://", "ws://") + "socket.io/?EIO=4&transport=websocket"
        options = [(socket.SOL_SOCKET, socket.SO_RCVBUF, 4_096)] if small else []
        # Validating UTF-8 in Python would take longer than everything else.
        self.socket = websocket.create_connection(
            address, timeout=ANSWER_WITHIN_S, skip_utf8_validation=True, sockopt=options, header=header
        )
        self.answers: dict[int, Any] = {}
        self.events: list[list[Any]] = []
        self._ids = 0
        self._take(self.socket.recv())
        if connect:
            self.send("40")
            while not str(self.socket.recv()).startswith("40"):
                pass

    def send(self, text: str) -> None:
        self.socket.send(text)

    def send_binary(self, data: bytes) -> None:
        self.socket.send_binary(data)

    def ask(self, event: str, *args: Any) -> Any:
        return self.ask_raw(json.dumps([event, *args]))

    def ask_raw(self, text: str) -> Any:
        """Send an event with this JSON and return the answer."""
        self._ids += 1
        self.send(f"42{self._ids}{text}")
        return self.answer(self._ids)

    def answer(self, number: int) -> Any:
        deadline = time.monotonic() + ANSWER_WITHIN_S
        while number not in self.answers:
            assert time.monotonic() < deadline, f"no answer within {ANSWER_WITHIN_S} s"
            self._receive()
        (answer,) = self.answers.pop(number)
        return answer

    def error(self) -> Any:
        """Return the next ``error`` event, or None if the connection closes instead."""
        try:
            while True:
                for event in self.events:
                    if event[0] == "error":
                        self.events.remove(event)
                        return event[1]
                self._receive()
        except websocket.WebSocketConnectionClosedException, ConnectionError:
            return None

    def _receive(self) -> None:
        text = self.socket.recv()
        if text == "":
            raise websocket.WebSocketConnectionClosedException("closed")
        self._take(str(text))

    def _take(self, text: str | bytes) -> None:
        text = str(text)
        if text == "2":
            self.send("3")
        elif text.startswith("42"):
            self.events.append(json.loads(text[2:]))
        elif text.startswith("43"):
            digits = text[2 : text.index("[")]
            self.answers[int(digits)] = json.loads(text[2 + len(digits) :])

    def close(self) -> None:
        with suppress(Exception):
            self.socket.shutdown()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
