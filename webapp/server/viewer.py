"""A connection to the server, and how far it has read."""

import secrets
from collections.abc import Callable
from typing import Any, Protocol

from engineio.packet import Packet

from engine.outcomes import Refused
from webapp.classroom.tokens import Access, actor
from webapp.i18n.catalog import Language


class Viewer:
    """A connected client.

    Attributes:
        line: Its Engine.IO socket.
        post: Adds a packet to its queue.
        shard: The character by which a proxy has routed the connection, or "" if there's no such routing.
        actor: Its name in the logs of rooms.
        access: Its access to a class, if it's in one.
        is_closed: Returns True if the client has closed its WebSocket. During a request, Engine.IO doesn't notice.
    """

    def __init__(
        self, sid: str, line: Any, post: Callable[[Packet], object], language: Language, address: str, shard: str
    ) -> None:
        self.sid = sid
        self.line = line
        self.post = post
        self.language = language
        self.address = address
        self.shard = shard
        self.room: str | None = None
        self.access: Access | None = None
        self.is_closed: Callable[[], bool] = lambda: False
        self._name = f"viewer-{secrets.token_hex(4)}"
        # Which frames of the current room it has read: their epoch, the latest frame it has reported, the latest one
        # when the server last asked, and, if it has fallen behind, the last one it was sent.
        self.epoch = ""
        self.seen = 0
        self.polled = 0
        self.behind_after: int | None = None

    @property
    def waiting(self) -> int:
        """The number of bytes in its queue."""
        # After the connection has ended, the queue may no longer exist.
        queue = getattr(self.line, "queue", None)
        if queue is None or queue.empty():
            return 0
        return sum(len(packet.data or "") for packet in list(queue.queue) if packet)

    def has_left(self) -> bool:
        return getattr(self.line, "closed", False) or self.is_closed()

    @property
    def actor(self) -> str:
        return self._name if self.access is None else actor(self.access)

    @property
    def room_now(self) -> str:
        """The current room. Raises Refused: not_in_a_room, or not_your_room if their class may have moved on."""
        if self.room is None:
            raise Refused("not_in_a_room" if self.access is None else "not_your_room")
        return self.room

    def check_shard(self, wanted: str) -> None:
        """Raise Refused if a proxy has routed the connection to the wrong worker for this ID."""
        if self.shard and wanted[:1] != self.shard:
            raise Refused("elsewhere")

    @property
    def class_id(self) -> str | None:
        return None if self.access is None else self.access.class_id


def cut(line: Any) -> None:
    """Close an Engine.IO socket without sending what's in its queue."""
    line.close(wait=False, abort=True)
    if (wire := getattr(line, "wire", None)) is not None:
        wire.cut()


class DirectSocket(Protocol):
    """A WebSocket. Direct writes overtake the messages in the connection's queue."""

    @property
    def is_free(self) -> bool:
        """Whether the socket has taken all earlier messages."""

    def write(self, message: bytes) -> None:
        """Send a WebSocket message, as ``framed`` returns it. Only call this while ``is_free`` is true.

        If the socket can't take the whole message, the rest follows automatically before anything else.
        """

    def cut(self) -> None:
        """Shut down the socket, which stops everyone who is reading from it or writing to it."""


def framed(text: str) -> bytes:
    """Encode a text as a single unmasked WebSocket frame, for sending it to a client (RFC 6455, section 5.2)."""
    payload = text.encode()
    size = len(payload)
    if size < 126:
        head = bytes((0x81, size))
    elif size < 1 << 16:
        head = b"\x81\x7e" + size.to_bytes(2, "big")
    else:
        head = b"\x81\x7f" + size.to_bytes(8, "big")
    return head + payload
