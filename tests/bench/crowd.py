"""Hundreds of simulated clients in one process, for the benchmarks.

A ``Line`` follows the protocol like the page does: it answers pings, checks frame numbers, requests a keyframe after a
gap, and reports its position. picows reads the messages, and a frame that goes to many clients is decoded once, so the
crowd measures the server and not itself. ``measuring.Lags`` checks that.

A change is *late* if it arrives later than its virtual time says. Server and crowd share a clock (``time.monotonic``),
but a frame only has its room's clock, and not when that clock started. So the most punctual frame of a room counts as
on time, and the others are late by the difference. An idle room's clock rests until the next command, so each stretch
between two rests has its own most punctual frame. *In flight* is the time since the server made the frame. Before
that, the change waited for the next tick.
"""

import asyncio
import functools
import math
import socket
import time
from array import array
from collections import Counter, defaultdict
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import msgspec
from msgspec import Struct
from picows import WSFrame, WSListener, WSMsgType, WSTransport, ws_connect

from webapp.runs.commands import Pace

ANSWER_WITHIN_S = 30.0

# A page gives up on a connection that gets no ping for this long.
PING_WITHIN_S = 20.0


class NotAccepted(Exception):
    """The server refused a request. The message is the error code."""


class At(Struct, gc=False):
    """The fields of a change that we need."""

    at_us: int


class Heard(Struct):
    """The fields of a frame that we need."""

    room: str
    epoch: str
    number: int
    is_keyframe: bool
    now_us: int
    quiet_until_us: int | None
    seq: int
    pace: Pace
    changes: list[At]
    awaits: str = "command"
    history: str = "all"


_frame = msgspec.json.Decoder(tuple[str, Heard])


@functools.lru_cache(maxsize=1024)
def _heard(packet: bytes) -> Heard:
    """Decode a packet. The cache helps because a class gets the same bytes hundreds of times."""
    return _frame.decode(packet[2:])[1]


class _Stretch:
    """The frames of a room while its clock ran without a rest, in seconds on the crowd's clock minus the room's."""

    def __init__(self) -> None:
        self.soonest_s = math.inf
        self.changes_s = array("d")
        self.frames_s = array("d")


class Watched:
    """A room with viewers from the crowd."""

    def __init__(self) -> None:
        self._stretches: defaultdict[int, _Stretch] = defaultdict(_Stretch)

    def take(self, frame: Heard, wall_s: float, rested_at_us: int) -> None:
        """Count a frame. ``rested_at_us`` is where the room's clock last rested, or 0."""
        stretch = self._stretches[rested_at_us]
        under_way_s = wall_s - frame.now_us / 1e6 / frame.pace.speed
        stretch.soonest_s = min(stretch.soonest_s, under_way_s)
        stretch.frames_s.append(under_way_s)
        stretch.changes_s.append(wall_s - frame.changes[0].at_us / 1e6 / frame.pace.speed)

    def late_ms(self) -> list[float]:
        return [
            1000 * (delay_s - stretch.soonest_s)
            for stretch in self._stretches.values()
            for delay_s in stretch.changes_s
        ]

    def under_way_ms(self) -> list[float]:
        return [
            1000 * (delay_s - stretch.soonest_s) for stretch in self._stretches.values() for delay_s in stretch.frames_s
        ]

    def restart(self) -> None:
        """Start a new measurement, but keep the most punctual frames."""
        for stretch in self._stretches.values():
            del stretch.changes_s[:], stretch.frames_s[:]


class Crowd:
    """The server and the watched rooms, which all connections of a process share.

    With ``needs_pings``, they give up on a silent server, as pages do.
    """

    def __init__(
        self,
        address: str,
        *,
        acknowledges: bool = True,
        needs_pings: bool = False,
        answer_within_s: float = ANSWER_WITHIN_S,
    ) -> None:
        self.address = address
        self.acknowledges = acknowledges
        self.needs_pings = needs_pings
        self.answer_within_s = answer_within_s
        self.rooms: defaultdict[str, Watched] = defaultdict(Watched)
        # How many requests had to be repeated, and the error codes of refused operations.
        self.waits = 0
        self.refused: Counter[str] = Counter()

    async def line(self, *, socket_factory: Callable[[Any], socket.socket] | None = None, token: str = "") -> Line:
        """Open a connection, and wait until the server accepts it. A ``token`` does what a browser's cookie does."""
        line = Line(self)
        url = self.address.replace("http://", "ws://") + "socket.io/?EIO=4&transport=websocket"
        await ws_connect(
            lambda: line,
            url,
            socket_factory=socket_factory,
            websocket_handshake_timeout=ANSWER_WITHIN_S,
            extra_headers={"Authorization": f"Bearer {token}"} if token else None,
        )
        line.send("40")
        async with asyncio.timeout(ANSWER_WITHIN_S):
            await line.is_connected.wait()
        return line

    async def member(self, token: str) -> Line:
        """Join a class and wait for the class cluster's keyframe."""
        line = await self.line(token=token)
        await line.come(token)
        return line


class Line(WSListener):
    """One connection.

    Attributes:
        bytes: The size of all received WebSocket messages with their headers.
        keeps: If it's a list, it gets every message with its time.
        number: The number of the last frame. ``now_us``, ``pace``, and ``history`` are from that frame, too.
        awaited: What the room's clock has awaited in any frame but a keyframe.
        silence_s: The longest time between two frames.
    """

    def __init__(self, crowd: Crowd) -> None:
        self.bytes = 0
        self.frames = 0
        self.wholes = 0
        self.gaps = 0
        self.now_us, self.pace, self.history = 0, Pace(), ""
        self.awaited: set[str] = set()
        self.silence_s = 0.0
        self._heard_s = math.inf
        self.room: str | None = None
        self.keeps: list[tuple[float, bytes]] | None = None
        self.is_connected = asyncio.Event()
        self.is_closed = False
        # The last message of each event, except frames.
        self._latest: dict[str, bytes] = {}
        self._news = asyncio.Event()
        self._crowd = crowd
        self.epoch, self.number = "", 0
        self._previous: Heard | None = None
        self._rested_at_us = 0
        self._ids = 0
        self._answers: dict[int, asyncio.Future[Any]] = {}
        self._ping_timer: asyncio.TimerHandle | None = None

    # Incoming

    def on_ws_connected(self, transport: WSTransport) -> None:
        self.transport = transport
        self._expect_ping()

    def _expect_ping(self) -> None:
        if self._ping_timer is not None:
            self._ping_timer.cancel()
        if self._crowd.needs_pings:
            self._ping_timer = asyncio.get_running_loop().call_later(PING_WITHIN_S, self.drop)

    def on_ws_disconnected(self, _transport: WSTransport) -> None:
        self.is_closed = True
        self._news.set()
        for answer in self._answers.values():
            if not answer.done():
                answer.set_exception(ConnectionError("the connection was closed"))

    def on_ws_frame(self, _transport: WSTransport, frame: WSFrame) -> None:
        wall_s = time.monotonic()
        size = frame.payload_size
        self.bytes += size + (2 if size < 126 else 4 if size < 1 << 16 else 10)
        if frame.msg_type is not WSMsgType.TEXT:
            return
        packet = frame.get_payload_as_bytes()
        if self.keeps is not None:
            self.keeps.append((wall_s, packet))
        if packet.startswith(b'42["frame"'):
            self._take(_heard(packet), wall_s)
        elif packet.startswith(b'42["request_seen"'):
            if self._crowd.acknowledges:
                self.emit("seen", epoch=self.epoch, number=self.number)
        elif packet == b"2":
            self.send("3")
            self._expect_ping()
        elif packet.startswith(b"43"):
            begin = packet.index(b"[")
            answer = self._answers.pop(int(packet[2:begin]), None)
            if answer is not None and not answer.done():
                answer.set_result(msgspec.json.decode(packet[begin:])[0])
        elif packet.startswith(b"42"):
            self._latest[packet[4 : packet.index(b'"', 4)].decode()] = packet
            self._news.set()
        elif packet.startswith(b"40"):
            self.is_connected.set()

    def _take(self, frame: Heard, wall_s: float) -> None:
        self.frames += 1
        self.now_us, self.pace, self.history = frame.now_us, frame.pace, frame.history
        if not frame.is_keyframe:
            self.awaited.add(frame.awaits)
            self.silence_s = max(self.silence_s, wall_s - self._heard_s)
            self._heard_s = wall_s
        if frame.is_keyframe:
            self.wholes += 1
            self._previous, self._rested_at_us = frame, 0
            self.room, self.epoch, self.number = frame.room, frame.epoch, frame.number
            self._news.set()
        elif frame.epoch != self.epoch or frame.number > self.number + 1:
            self.gaps += 1
            self.emit("resync")
        elif frame.number > self.number:
            self.number = frame.number
            previous, self._previous = self._previous, frame
            if frame.pace.running and frame.changes and previous is not None:
                # The clock was resting if a command came exactly where it had to stop.
                if frame.seq > previous.seq and frame.changes[0].at_us == previous.quiet_until_us:
                    self._rested_at_us = frame.changes[0].at_us
                self._crowd.rooms[frame.room].take(frame, wall_s, self._rested_at_us)

    # Outgoing

    def send(self, text: str) -> None:
        self.transport.send(WSMsgType.TEXT, text.encode())

    def emit(self, event: str, /, **fields: Any) -> None:
        """Send an event without waiting for an answer."""
        self.transport.send(WSMsgType.TEXT, b"42" + msgspec.json.encode([event, fields]))

    async def ask(self, event: str, /, **fields: Any) -> dict[str, Any]:
        """Send a request and return the answer."""
        if self.is_closed:
            raise ConnectionError("the connection was closed")
        self._ids += 1
        answer = self._answers[self._ids] = asyncio.get_running_loop().create_future()
        self.transport.send(WSMsgType.TEXT, f"42{self._ids}".encode() + msgspec.json.encode([event, fields]))
        async with asyncio.timeout(self._crowd.answer_within_s):
            response: dict[str, Any] = await answer
            return response

    async def must(self, event: str, /, **fields: Any) -> dict[str, Any]:
        """Send a request, and repeat it if the server says to try later. Return the answer.

        Raises:
            NotAccepted: The server refused the request.
        """
        while not (answer := await self.ask(event, **fields))["accepted"]:
            if not (retry_s := answer["error"].get("retry_s")):
                raise NotAccepted(answer["error"]["code"])
            self._crowd.waits += 1
            await asyncio.sleep(retry_s)
        return answer

    async def does(self, kind: str, /, **fields: Any) -> dict[str, Any]:
        """Send a command to the room."""
        return await self.must("command", command={"type": kind, **fields})

    async def switch_room(self, event: str, /, **fields: Any) -> dict[str, Any]:
        """Enter another room. Return the answer once the keyframe is here."""
        before = self.wholes
        answer = await self.must(event, **fields)
        await self.until(lambda: self.wholes > before)
        return answer

    async def come(self, token: str) -> None:
        """Join the class and enter its cluster."""
        await self.must("enter", token=token)
        await self.until(lambda: "class" in self._latest)
        await self.switch_room("join", room=self.latest("class")["stage"])

    def latest(self, event: str) -> dict[str, Any]:
        """Return the last message of an event, or {}."""
        packet = self._latest.get(event)
        return {} if packet is None else msgspec.json.decode(packet[2:])[1]

    async def until(self, holds: Callable[[], bool]) -> None:
        async with asyncio.timeout(self._crowd.answer_within_s):
            while not holds():
                if self.is_closed:
                    raise ConnectionError("the connection was closed")
                self._news.clear()
                await self._news.wait()

    def drop(self) -> None:
        """Lose the connection without closing it, like a network failure."""
        self.transport.disconnect(graceful=False)


# Operations


async def act(crowd: Crowd, line: Line, client: str, every_s: float, first_after_s: float = 0.0) -> list[float]:
    """Write and read in turn until canceled or disconnected. Return each answer's time in ms.

    Each client has its own schedule. Otherwise, after a pause of this process, all would act at the same moment
    forever.
    """
    waited_ms: list[float] = []
    due_s = time.monotonic() + first_after_s
    with suppress(asyncio.CancelledError, ConnectionError):
        while True:
            await asyncio.sleep(max(0.0, due_s - time.monotonic()))
            began_s = time.monotonic()
            kind = {"type": "read"} if len(waited_ms) % 2 else {"type": "write", "value": f"v{len(waited_ms)}"}
            answer = await line.ask("command", command={**kind, "client": client, "key": "x"})
            waited_ms.append(1000 * (time.monotonic() - began_s))
            if not answer["accepted"]:
                crowd.refused[answer["error"]["code"]] += 1
            due_s += every_s
    return waited_ms


async def gathered(count: int, come: Callable[[int], Any], at_once: int = 16) -> list[Any]:
    """Call ``come`` with 0 to ``count`` - 1, ``at_once`` in parallel. Return the results."""
    free = asyncio.Semaphore(at_once)

    async def run_one(number: int) -> Any:
        async with free:
            return await come(number)

    return list(await asyncio.gather(*(run_one(number) for number in range(count))))
