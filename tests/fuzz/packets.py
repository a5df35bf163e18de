"""Send hostile messages to a real server, down to the bytes of the lower protocol layers.

The senders are a stranger, a student, and a teacher, who have rooms and a class to break. The server must answer each
message as the protocol says, or close the connection if that's allowed. It must have no internal errors and keep
working.
"""

import json
import tempfile
from contextlib import suppress
from pathlib import Path
from typing import Any

import psutil
import websocket

from tests.support.classroom import Class, new_class
from tests.support.clients import Raw
from tests.support.invalid_messages import LEAVES, Maker, Packet
from tests.support.server import Server
from tools.socket_events import ALL_REFUSALS

# Messages per class, and per connection of its members.
MESSAGES_OF_ONE = 400
MESSAGES_PER_CASE = 2_000

# Errors that no message may cause, in the server or its database.
FAULTS = frozenset({"internal", "not_stored"})

GROWS_MB_MAX = 200

# The limits have their own tests. Here, as many messages as possible should get through.
WITHOUT_LIMITS = {
    "QUORUMSCOPE_NEW_ROOMS": "0",
    "QUORUMSCOPE_COMMANDS": "0",
    "QUORUMSCOPE_KILOBYTES": "0",
    "QUORUMSCOPE_WRONG_CODES": "0",
    "QUORUMSCOPE_UNLOAD_AFTER": "1",
}

# The checks in between use lower numbers.
FIRST_NUMBER = 1_000_000

ROLES = ("stranger", "student", "teacher")


class Wrong(AssertionError):
    """The server reacted to a message as it shouldn't."""


class Sender(Raw):
    """A connection that skips frames and only looks at answers."""

    def _take(self, text: str | bytes) -> None:
        text = str(text)
        if text == "2":
            self.send("3")
        elif text.startswith("43"):
            number, bracket, rest = text[2:].partition("[")
            if number.isdecimal():
                self.answers[int(number)] = json.loads(bracket + rest)


class Fuzz:
    """``answers`` counts the reactions: ``accepted``, an error code, or ``closed``."""

    def __init__(self, server: Server, seed: int) -> None:
        self.server = server
        self.maker = Maker(seed)
        self._seed = seed
        self.answers: dict[str, int] = {}
        self.sent = 0
        self._number = FIRST_NUMBER
        self._class: Class | None = None
        self._senders: dict[str, Sender] = {}
        self._tokens: dict[str, str] = {}

    def run(self, messages: int) -> None:
        """Send this many messages.

        Raises:
            Wrong: The server reacted as it shouldn't.
        """
        for number in range(messages):
            if number % MESSAGES_OF_ONE == 0:
                self._begin()
            # If timing changes one answer, the later messages still stay the same.
            self.maker.rng.seed(f"{self._seed} {self.sent}")
            role = self.maker.rng.choice(ROLES)
            packet = self.maker.packet(self._next())
            try:
                self._send(role, packet)
            except (Wrong, OSError, websocket.WebSocketException, AssertionError) as error:
                raise Wrong(f"{error!r}\nMessage {self.sent}, of the {role}: {packet.data[:500]!r}") from error
            self.sent += 1
        self._end()

    def _begin(self) -> None:
        self._end()
        self._class = made = new_class(self.server)
        made.go_live()
        self._tokens = {"teacher": made.token, "student": made.join("Anna")}
        self.maker.knows("token", list(self._tokens.values()))
        for role in ROLES:
            self._connect(role)

    def _end(self) -> None:
        for sender in self._senders.values():
            sender.socket.close()
        self._senders.clear()

    def _connect(self, role: str) -> None:
        if role in self._senders:
            with suppress(OSError, websocket.WebSocketException):
                self._senders[role].socket.close()
        sender = self._senders[role] = Sender(self.server)
        if role in self._tokens:
            # The teacher may have replaced the link, or removed the student.
            sender.ask("enter", {"token": self._tokens[role]})
        answer = sender.ask("open", {"seed": self._seed})
        if answer["accepted"]:
            self.maker.knows("room", [answer["room"]])

    def _send(self, role: str, packet: Packet) -> None:
        sender = self._senders[role]
        number = self._number
        try:
            if isinstance(packet.data, bytes):
                sender.send_binary(packet.data)
            else:
                sender.send(packet.data)
            if isinstance(packet.data, str) and packet.data.startswith(LEAVES):
                # The message ended the session, so there won't be an answer.
                self._count("left")
                self._connect(role)
            elif packet.asks:
                self._check(sender.answer(number))
            else:
                # Whatever it was, the server still answers the next request.
                self._count("no event")
                self._check(sender.ask("digest", {}), counted=False)
        except OSError, websocket.WebSocketException:
            if not packet.may_close:
                raise
            self._count("closed")
            self._connect(role)
        self._senders[role].answers.clear()

    def _check(self, answer: Any, *, counted: bool = True) -> None:
        if not isinstance(answer, dict) or not isinstance(answer.get("accepted"), bool):
            raise Wrong(f"answered {answer!r:.300}")
        if answer["accepted"]:
            if isinstance(answer.get("room"), str):
                self.maker.knows("room", [answer["room"]])
            if isinstance(answer.get("packed"), str):
                self.maker.knows("packed", [answer["packed"]])
            return self._count("accepted") if counted else None
        error = answer["error"]
        if error["code"] not in ALL_REFUSALS or error["code"] in FAULTS or not 0 < len(error["sentence"]) < 600:
            raise Wrong(f"answered {error}")
        return self._count(error["code"]) if counted else None

    def _count(self, what: str) -> None:
        self.answers[what] = self.answers.get(what, 0) + 1

    def _next(self) -> int:
        self._number += 1
        return self._number


def check_server(server: Server) -> None:
    """Check that the server still works.

    Raises:
        Wrong: It doesn't.
    """
    if not server.is_running or "Traceback" in server.errors or "failed" in server.errors:
        raise Wrong(f"the server said: {server.errors[-3000:]}")
    with_room = Sender(server)
    if (
        not with_room.ask("open", {})["accepted"]
        or not with_room.ask("command", {"command": {"type": "pause"}})["accepted"]
    ):
        raise Wrong("the server takes no more commands")
    with_room.socket.close()


def memory_mb(server: Server) -> float:
    return float(psutil.Process(server.pid).memory_info().rss) / 1e6


def attack(server: Server, seed: int, messages: int) -> Fuzz:
    """Send this many messages, and check the server and its memory afterward. Raises Wrong."""
    fuzz = Fuzz(server, seed)
    fuzz.run(messages // 5)
    before_mb = memory_mb(server)
    fuzz.run(messages - messages // 5)
    check_server(server)
    if (grown_mb := memory_mb(server) - before_mb) > GROWS_MB_MAX:
        raise Wrong(f"the server has grown by {grown_mb:.0f} MB")
    return fuzz


def packets(seed: int) -> list[str]:
    with tempfile.TemporaryDirectory() as folder, Server(Path(folder), **WITHOUT_LIMITS) as server:
        try:
            attack(server, seed, MESSAGES_PER_CASE)
        except Wrong as wrong:
            return [f"{wrong}\n{server.complaints[-2500:]}"]
    return []
