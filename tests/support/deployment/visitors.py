"""Visitors who reconnect like the page does, and remember which commands were accepted."""

import itertools
import math
import random
import threading
import time
from collections import Counter
from collections.abc import Iterator
from typing import Any

import websocket
from msgspec import Struct

from tests.support.clients import Entity, apply_change
from tests.support.deployment.line import ANSWER_WITHIN_S, Closed, Line, Reached

# The same delays as in static/js/connection.js, with Socket.IO's random spread.
DELAYS_S = (0.4, 0.8, 1.6)
SPREAD = 0.5
CLOSED_S = 1.0


class AcceptedCommand(Struct, frozen=True):
    """An accepted command, with its log and its place there."""

    room: str
    seq: int
    at_us: int
    command: dict[str, Any]


class _Anew(Exception):
    """Reconnect after this many seconds, with this routing key."""

    def __init__(self, in_s: float, at: str | None = None) -> None:
        super().__init__()
        self.in_s, self.at = in_s, at


class Visitor(threading.Thread):
    """A visitor in ``room``, perhaps with a class's token, who sends ``commands`` one after another.

    Attributes:
        promises: Accepted commands.
        doubtful: Commands that got no answer.
        faults: Errors that no page should ever see. Tests check that there are none.
        heard: When frames arrived.
        commands_left: How many more commands it may send. A last command doesn't count.
    """

    def __init__(
        self,
        site: Reached,
        room: str,
        *,
        token: str | None = None,
        class_id: str | None = None,
        commands: Iterator[dict[str, Any]] | None = None,
        acts_every_s: float = 0.15,
    ) -> None:
        super().__init__(daemon=True)
        self.site, self.room, self.token, self.class_id = site, room, token, class_id
        self.promises: list[AcceptedCommand] = []
        self.doubtful: list[dict[str, Any]] = []
        self.refusals: Counter[str] = Counter()
        self.faults: list[str] = []
        self.world: dict[Entity, dict[str, Any]] = {}
        self.heard: list[float] = []
        self.lines = 0
        self._home = class_id or room
        self.acts = commands is not None
        self.commands_left = math.inf
        self._commands = commands
        self._last: dict[str, Any] | None = None
        self._every_s = acts_every_s
        self._next_s = 0.0
        self._rng = random.Random(f"{room} {token} {commands is None}")
        self._leave = threading.Event()
        self._line: Line | None = None
        self._frame: tuple[str, int] = ("", 0)

    def end_with(self, command: dict[str, Any]) -> None:
        """Send this command, and repeat it if necessary. Then only watch."""
        self._last = command

    def leave(self) -> None:
        self._leave.set()
        self.join(ANSWER_WITHIN_S + 5)
        if self.is_alive():
            self.faults.append("did not come to an end")

    def silence_s(self, since: float, until: float) -> float:
        """Return the longest time without a frame in this period."""
        moments = [since, *(moment for moment in self.heard if since < moment < until), until]
        return max(later - earlier for earlier, later in itertools.pairwise(moments))

    def run(self) -> None:
        tries, in_s, at = 0, 0.0, self._home
        while not self._leave.wait(in_s):
            try:
                self._come(at)
                tries, at = 0, self._home
                self._stay()
            except _Anew as anew:
                in_s, at = anew.in_s, anew.at or self._home
            except Closed:
                in_s = CLOSED_S
            except websocket.WebSocketException, OSError:
                in_s = DELAYS_S[min(tries, len(DELAYS_S) - 1)] * self._rng.uniform(1 - SPREAD, 1 + SPREAD)
                tries += 1
            except Exception as fault:
                self.faults.append(repr(fault))
                in_s = CLOSED_S
            finally:
                if self._line is not None:
                    self._line.close()
                    self._line = None

    def _come(self, at: str) -> None:
        self._line = Line(self.site, at, self._hear)
        self.lines += 1
        if self.token is not None:
            self._must("enter", {"token": self.token})
        self._must("join", {"room": self.room})

    def _must(self, event: str, payload: dict[str, Any]) -> None:
        """Send a request that the page sends when it connects. If the server refuses it for now, reconnect."""
        assert self._line is not None
        answer = self._line.ask(event, payload)
        if not answer["accepted"]:
            self.refusals[answer["error"]["code"]] += 1
            raise _Anew(CLOSED_S)

    def _stay(self) -> None:
        assert self._line is not None
        while not self._leave.is_set():
            self._line.listen(0.05)
            last = self._last
            is_due = time.monotonic() >= self._next_s and (last is not None or self.commands_left > 0)
            if self.acts and self._commands is not None and is_due:
                self._next_s = time.monotonic() + self._every_s
                self.commands_left -= 1
                is_done = self._act(last or next(self._commands))
                self.acts = not (is_done and last)

    def _act(self, command: dict[str, Any]) -> bool:
        assert self._line is not None
        self.doubtful.append(command)
        answer = self._line.ask("command", {"command": command})
        if answer["accepted"]:
            self.promises.append(AcceptedCommand(self.room, answer["seq"], answer["at_us"], command))
            self.doubtful.pop()
            return True
        self.refusals[answer["error"]["code"]] += 1
        if answer["error"]["code"] != "not_stored":
            # Otherwise the database failed during the command, and the server couldn't find out if it was stored.
            self.doubtful.pop()
        return False

    def _hear(self, event: str, *payloads: Any) -> None:
        if event == "reconnect":
            raise _Anew(payloads[0]["in_ms"] / 1000, payloads[0].get("at"))
        if event == "request_seen":
            assert self._line is not None
            self._line.emit("seen", {"epoch": self._frame[0], "number": self._frame[1]})
        elif event == "access_ended":
            self.faults.append(f"put out: {payloads[0]['code']}")
        elif event == "frame" and payloads[0]["room"] == self.room:
            self._take(payloads[0])

    def _take(self, frame: dict[str, Any]) -> None:
        epoch, number = frame["epoch"], frame["number"]
        if frame["is_keyframe"]:
            self.world = {}
        elif (epoch, number) != (self._frame[0], self._frame[1] + 1):
            self.faults.append(f"frame {number} of {epoch} after {self._frame}")
        self._frame = (epoch, number)
        self.heard.append(time.monotonic())
        for change in frame["changes"]:
            apply_change(self.world, change)
