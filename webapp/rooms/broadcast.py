"""Send each room's frames to its viewers.

Each frame is encoded once and written straight to the viewers' sockets. From time to time, the server asks a viewer how
far it has read. A viewer that falls too far behind gets no new frames until it has read the ones already sent. Then it
gets a keyframe, which has the room's full state, instead of the frames it missed. So a slow or stuck viewer costs a
bounded amount of memory, and the other viewers never wait for it.
"""

import json
import re
import secrets
from bisect import bisect_left
from collections import deque
from collections.abc import Callable, Iterable
from functools import cached_property
from itertools import cycle
from typing import Any

import msgspec
from engineio.packet import MESSAGE, Packet
from msgspec import Raw, structs
from socketio.packet import EVENT

from engine.model.changes import Change
from engine.model.outcomes import Refused
from webapp.rooms import requests
from webapp.runs.frames import Frame
from webapp.server.listeners import Listeners
from webapp.server.monitoring import Metrics
from webapp.server.transport.sockets import Connection

# A viewer falls behind when it has more unread frames or bytes than this: a few seconds of a busy cluster.
BACKLOG_FRAMES = 225
BACKLOG_BYTES = 4_000_000

# Ask a viewer how far it has read after this many frames or bytes. An answer costs as much as a dozen frames.
POLL_FRAMES = 150
POLL_BYTES = 1_000_000

# A frame is sent in one piece. With 50 nodes and 300 keys, the full state has about 3 MB.
FRAME_MEGABYTES_MAX = 10
# Encode this many changes at a time, to notice early that a frame is too large.
CHANGES_AT_ONCE = 50
# It can take long to encode a larger frame, or to send it to a whole class.
LARGE_FRAME_BYTES = 20_000

_NOT_ASCII = re.compile(rb"[\x80-\xff]+")


class Viewer(Connection, requests.Requester):
    """A connection, and which frames of its room it has read.

    Attributes:
        epoch: The epoch of the frames.
        seen: The latest frame that it has reported.
        polled: The latest frame when the server last asked.
        behind_after: If it has fallen behind, the last frame that it was sent.
    """

    epoch = ""
    seen = 0
    polled = 0
    behind_after: int | None = None

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.actor = self.own_name = f"viewer-{secrets.token_hex(4)}"

    def destination(self) -> str | None:
        return self.realm or self.room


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

    def oldest_within(self, frames: int, size: int) -> int:
        """Return the number of the oldest frame that is at most this many frames and bytes behind the latest.

        The latest frame alone never exceeds the limit, however large it is.
        """
        first_within_size = bisect_left(self.totals, self.totals[-1] - size)
        if first_within_size > 0:
            frames_within_size = len(self.totals) - 1 - first_within_size
            frames = min(frames, frames_within_size)
        return self.last - max(1, frames)


class Broadcaster:
    """The feeds of all rooms that have viewers.

    Args:
        yield_if_due: Called between the parts of a large frame's work. Only one task at a time publishes a room.

    Attributes:
        on_too_large: Called with the viewers who miss a frame because it's too large. They need a keyframe.
    """

    def __init__(self, metrics: Metrics, yield_if_due: Callable[[], None] = lambda: None) -> None:
        self.on_too_large: Listeners[[list[Viewer]]] = Listeners()
        self._yield_if_due = yield_if_due
        metrics.gauge("viewers_behind", "Viewers that get no new frames until they catch up.", lambda: self.behind)
        self._frames = metrics.counter("frames_sent", "Frames sent, counted once per viewer.")
        self._direct = metrics.counter("frames_direct", "Frames written directly to a socket.")
        self._bytes = metrics.counter("frame_bytes_sent", "Bytes of all frames sent.")
        self._fell_behind = metrics.counter("fell_behind", "How often a viewer fell too far behind.")
        self._feeds: dict[str, _Feed] = {}
        # The latest keyframe sent. When a whole audience reconnects, everyone gets this one.
        self._last_keyframe: tuple[Frame, EncodedEvent] | None = None
        # Offsets that spread out the questions to viewers who joined at the same moment.
        self._offsets = cycle(range(0, POLL_FRAMES, 7))

    def prepare(self, keyframe: Frame) -> EncodedEvent:
        """Encode a keyframe, which may yield. ``join`` doesn't if it comes next. Raises like ``encoded``."""
        if self._last_keyframe is None or self._last_keyframe[0] is not keyframe:
            self._last_keyframe = keyframe, EncodedEvent("frame", self.encoded(keyframe))
        return self._last_keyframe[1]

    def join(self, viewer: Viewer, frame: Frame) -> None:
        """Send a viewer a keyframe and, from there on, the frames of its room instead of those of the previous one."""
        message = self.prepare(frame)
        if viewer.room != frame.room:
            self.leave(viewer)
        viewer.room = frame.room
        self._feeds.setdefault(frame.room, _Feed()).viewers[viewer.sid] = viewer
        viewer.epoch = frame.epoch
        viewer.seen = frame.number
        viewer.behind_after = None
        viewer.polled = frame.number - next(self._offsets)
        # The reply to the viewer's request goes through the queue, and the keyframe must not overtake it.
        viewer.post(message.packet)
        self._count(message, 1)

    def leave(self, viewer: Viewer) -> None:
        room = viewer.room or ""
        viewer.room = None
        if (feed := self._feeds.get(room)) is not None:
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
        try:
            message = EncodedEvent("frame", self.encoded(frame))
        except Refused:
            self.on_too_large(list(feed.viewers.values()))
            return
        is_large = message.size > LARGE_FRAME_BYTES
        feed.last = frame.number
        feed.totals.append(feed.totals[-1] + message.size)
        must_have_seen = feed.oldest_within(BACKLOG_FRAMES, BACKLOG_BYTES)
        must_have_been_polled = feed.oldest_within(POLL_FRAMES, POLL_BYTES)
        sent = sent_directly = 0
        for viewer in list(feed.viewers.values()):
            if is_large:
                self._yield_if_due()
            if viewer.behind_after is not None or viewer.room != frame.room:
                continue
            if viewer.seen < must_have_seen:
                viewer.behind_after = frame.number - 1
                self._fell_behind.inc()
                _REQUEST_SEEN.send(viewer)
                continue
            sent += 1
            if message.send(viewer):
                sent_directly += 1
            if viewer.polled < must_have_been_polled:
                viewer.polled = frame.number
                _REQUEST_SEEN.send(viewer)
        self._direct.inc(sent_directly)
        self._count(message, sent)

    def encoded(self, frame: Frame) -> Raw:
        """Return a frame as JSON. Raises Refused("too_large_to_show")."""
        size = 0

        def in_pieces(changes: list[Change]) -> list[Raw]:
            nonlocal size
            pieces = []
            for start in range(0, len(changes), CHANGES_AT_ONCE):
                without_brackets = _as_ascii(msgspec.json.encode(changes[start : start + CHANGES_AT_ONCE]))[1:-1]
                size += len(without_brackets)
                if size > FRAME_MEGABYTES_MAX * 1_000_000:
                    raise Refused("too_large_to_show", "room", max=FRAME_MEGABYTES_MAX)
                pieces.append(Raw(without_brackets))
                if size > LARGE_FRAME_BYTES:
                    self._yield_if_due()
            return pieces

        changes = in_pieces(frame.changes)
        comparison = frame.comparison and in_pieces(frame.comparison)
        return Raw(msgspec.json.encode(structs.replace(frame, changes=changes, comparison=comparison)))

    def _count(self, message: EncodedEvent, viewers: int) -> None:
        self._frames.inc(viewers)
        self._bytes.inc(message.size * viewers)

    @property
    def behind(self) -> int:
        """The number of viewers that have fallen behind."""
        viewers = self.viewers(self._feeds)
        return sum(viewer.behind_after is not None for viewer in viewers)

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
        self._json = msgspec.json.encode([event, value])
        self.size = len(self._json)

    @cached_property
    def packet(self) -> Packet:
        return Packet(MESSAGE, (b"%d%b" % (EVENT, self._json)).decode())

    @cached_property
    def _framed(self) -> bytes:
        return framed(b"%d%d%b" % (MESSAGE, EVENT, self._json))

    def send(self, viewer: Viewer) -> bool:
        """Send the event by the fastest route. Return True if it went directly to the socket."""
        socket = viewer.socket
        direct: Any = getattr(socket, "direct", None)
        has_websocket = direct is not None and socket.upgraded and not socket.closed
        # Writing directly would overtake messages that are still in the queue. ``queue.empty()`` is slower.
        if has_websocket and not socket.queue.queue and direct.is_free:
            direct.write(self._framed)
            return True
        viewer.post(self.packet)
        return False


def _as_ascii(text: bytes) -> bytes:
    """Escape the other characters in JSON. A single emoji would make each copy of a frame four times as large."""
    if text.isascii():
        return text
    return _NOT_ASCII.sub(lambda found: json.dumps(found[0].decode())[1:-1].encode(), text)


def framed(payload: bytes) -> bytes:
    """Wrap UTF-8 in a single unmasked WebSocket frame, for sending it to a client (RFC 6455, section 5.2)."""
    size = len(payload)
    # 0x81 begins a complete text. Then comes its length, or 0x7E or 0x7F if that follows in 2 or 8 bytes.
    if size < 126:
        head = bytes((0x81, size))
    elif size < 1 << 16:
        head = b"\x81\x7e" + size.to_bytes(2, "big")
    else:
        head = b"\x81\x7f" + size.to_bytes(8, "big")
    return head + payload


_REQUEST_SEEN = EncodedEvent("request_seen", requests.RequestSeen())
