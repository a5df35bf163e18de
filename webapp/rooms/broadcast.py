"""Deliver each room's frames to the viewers watching it.

Each frame is encoded once and written straight to the viewers' sockets. From time to time, the server asks a viewer how
far it has read. A viewer that falls too far behind gets no new frames until it has read the ones already sent. Then it
gets a keyframe, which has the room's full state, instead of the frames it missed. So a slow or stuck viewer costs a
bounded amount of memory, and the other viewers never wait for it.
"""

from bisect import bisect_left
from collections import deque
from collections.abc import Iterable
from itertools import cycle
from typing import Any, Protocol

from engineio.packet import MESSAGE, Packet
from msgspec import Struct
from socketio.packet import EVENT

from webapp.rooms.frames import Frame
from webapp.rooms.protocol import HowFar
from webapp.server.codec import PlainPacket
from webapp.server.viewer import DirectSocket, Viewer, framed

# A viewer falls behind when it has more unread frames or bytes than this: a few seconds of a busy cluster.
BACKLOG_FRAMES = 225
BACKLOG_BYTES = 4_000_000

# Ask a viewer how far it has read after this many frames or bytes. An answer costs as much as a dozen frames.
ASK_FRAMES = 150
ASK_BYTES = 1_000_000


class Counter(Protocol):
    """Metrics about outgoing traffic."""

    def sent(self, size: int, straight: int, queued: int) -> None:
        """Count a message that went to several viewers.

        Args:
            size: The message's length in bytes.
            straight: How many viewers got it directly on their socket.
            queued: How many viewers got it through their Engine.IO queue.
        """

    def fell_behind(self) -> None: ...


class _Feed:
    """The viewers of one room, and the sizes of its recent frames.

    Attributes:
        last: The number of the latest frame.
        totals: Running totals of the bytes published: one from before the recent frames, then one after each.
    """

    def __init__(self) -> None:
        self.viewers: dict[str, Viewer] = {}
        self.totals: deque[int] = deque([0], maxlen=BACKLOG_FRAMES + 1)
        self.last = 0

    def record(self, number: int, size: int) -> None:
        self.last = number
        self.totals.append(self.totals[-1] + size)

    def oldest_within(self, frames: int, size: int) -> int:
        """Return the number of the oldest frame that is at most this many frames and bytes behind the latest.

        The latest frame alone never exceeds the limit, however large it is.
        """
        too_much = bisect_left(self.totals, self.totals[-1] - size)
        if too_much:
            frames = min(frames, len(self.totals) - 1 - too_much)
        return self.last - max(1, frames)


class Broadcaster:
    """The feeds of all rooms that have viewers."""

    def __init__(self, counter: Counter) -> None:
        self._counter = counter
        self._feeds: dict[str, _Feed] = {}
        # The latest keyframe sent. When a whole class reconnects, everyone gets this one.
        self._last_keyframe: tuple[Frame, EncodedEvent] | None = None
        # Offsets that spread out the questions to viewers who joined at the same moment.
        self._turns = cycle(range(0, ASK_FRAMES, 7))

    def join(self, viewer: Viewer, room: str) -> None:
        """Subscribe a viewer to a room's frames. Call ``send_keyframe`` first: frames build on a keyframe."""
        self._feeds.setdefault(room, _Feed()).viewers[viewer.sid] = viewer

    def leave(self, viewer: Viewer, room: str) -> None:
        feed = self._feeds.get(room)
        if feed is not None:
            feed.viewers.pop(viewer.sid, None)
            if not feed.viewers:
                del self._feeds[room]

    def viewers(self, rooms: Iterable[str]) -> list[Viewer]:
        """Return the viewers of these rooms."""
        return [viewer for room in rooms if room in self._feeds for viewer in self._feeds[room].viewers.values()]

    def publish(self, frame: Frame) -> None:
        """Send a frame to the room's viewers, except those that have fallen behind."""
        feed = self._feeds.get(frame.room)
        if feed is None:
            return
        message = EncodedEvent("frame", frame)
        feed.record(frame.number, message.size)
        least, due = feed.oldest_within(BACKLOG_FRAMES, BACKLOG_BYTES), feed.oldest_within(ASK_FRAMES, ASK_BYTES)
        straight = queued = 0
        for viewer in list(feed.viewers.values()):
            if viewer.behind_after is not None:
                continue
            if viewer.seen < least:
                viewer.behind_after = frame.number - 1
                self._counter.fell_behind()
                _HOW_FAR.send(viewer)
                continue
            if message.send(viewer):
                straight += 1
            else:
                queued += 1
            if viewer.polled < due:
                viewer.polled = frame.number
                _HOW_FAR.send(viewer)
        self._counter.sent(message.size, straight, queued)

    def send_keyframe(self, viewer: Viewer, frame: Frame) -> None:
        """Send a viewer a keyframe, and measure its backlog from there."""
        viewer.epoch, viewer.seen, viewer.behind_after = frame.epoch, frame.number, None
        viewer.polled = frame.number - next(self._turns)
        if self._last_keyframe is None or self._last_keyframe[0] is not frame:
            self._last_keyframe = frame, EncodedEvent("frame", frame)
        message = self._last_keyframe[1]
        # The reply to the viewer's request goes through the queue, and the keyframe must not overtake it.
        message.post(viewer)
        self._counter.sent(message.size, 0, 1)

    def send(self, rooms: Iterable[str], event: str, value: Struct) -> None:
        """Send an event to the viewers of these rooms."""
        message = EncodedEvent(event, value)
        for viewer in self.viewers(rooms):
            message.send(viewer)

    @property
    def watching(self) -> int:
        """The number of viewers."""
        return sum(len(feed.viewers) for feed in self._feeds.values())

    @property
    def behind(self) -> int:
        """The number of viewers that have fallen behind."""
        return sum(v.behind_after is not None for feed in self._feeds.values() for v in feed.viewers.values())

    def seen(self, viewer: Viewer, epoch: str, number: int) -> bool:
        """Record the latest frame that a viewer has read.

        Returns:
            True if the viewer had fallen behind and has now read everything it was sent, so it needs a keyframe.
        """
        feed = self._feeds.get(viewer.room or "")
        # Reject frames that don't exist yet. Otherwise a viewer could claim once to have read all future frames.
        if feed is None or epoch != viewer.epoch or not viewer.seen < number <= feed.last:
            return False
        viewer.seen = number
        return viewer.behind_after is not None and number >= viewer.behind_after


class EncodedEvent:
    """An event, encoded once for all of its recipients."""

    def __init__(self, event: str, value: Any) -> None:
        text = PlainPacket(EVENT, data=[event, value]).encode()
        assert isinstance(text, str)
        self._packet = Packet(MESSAGE, text)
        self._framed = framed(self._packet.encode())
        self.size = len(self._framed)

    def send(self, viewer: Viewer) -> bool:
        """Send the event by the fastest route. Return True if it went directly to the socket."""
        line = viewer.line
        wire: DirectSocket | None = getattr(line, "wire", None)
        # Writing directly would overtake messages that are still in the queue.
        if wire is not None and line.upgraded and not line.closed and line.queue.empty() and wire.is_free:
            wire.write(self._framed)
            return True
        self.post(viewer)
        return False

    def post(self, viewer: Viewer) -> None:
        """Add the event to the viewer's queue, behind everything sent earlier."""
        viewer.post(self._packet)


_HOW_FAR = EncodedEvent("how_far", HowFar())
