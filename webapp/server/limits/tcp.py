"""What one TCP connection may cost: the memory of its requests and messages, and its turns."""

import time
from collections.abc import Callable
from contextlib import suppress
from socket import MSG_PEEK, SHUT_RDWR
from typing import IO, Any

from engine.model.outcomes import Refused
from webapp import system
from webapp.server.limits.scheduling import STRETCH_S, Processor
from webapp.server.limits.usage import Sender
from webapp.server.memory import BODY, MESSAGE, REQUEST, TINY_BYTES, Memory, Reservation

# The limit for the request line, a header, and the line before each chunk of a body.
LINE_BYTES_MAX = 8_192
# The limit for the lines of one request.
HEAD_BYTES_MAX = 80_000
# The limit for the memory of a body or a message once it's parsed.
PARSED_BYTES_MAX = 25_000_000

# A body in tiny chunks is expensive, because each chunk takes a few reads, and becomes an object. So other tasks run
# after this many reads. If those reads had fewer than this many bytes in total, the connection is closed.
READS_PER_TURN = 200
BYTES_PER_TURN_MIN = 2_000

# Measured, and rounded up: a connection with its task and its buffers, a request on it, and each of its headers.
_CONNECTION_BYTES = 28_000
_REQUEST_BYTES = 26_000
_BYTES_PER_HEADER = 200
# A text is decoded, sliced, and parsed. Each value in it becomes an object.
_COPIES = 3
_BYTES_PER_VALUE = 70


class TcpConnection:
    """A client's connection, and its memory. That's evictable whenever the server is waiting for the client.

    The methods that reserve memory raise Refused: memory_full, or too_much_memory if it can never fit.

    Attributes:
        head_bytes: The memory for its largest headers. eventlet and gevent keep them until the next request is whole.
        stream_bytes: What the current response holds, apart from the part that's being sent.
        on_close: See ``Sender``.
        was_heard: Set whenever a part of a request or a message has arrived.
    """

    def __init__(self, socket: Any, memory: Memory, network: str, processor: Processor) -> None:
        self._processor = processor
        self.on_close: list[Callable[[], None]] = []
        self.socket = socket
        self.memory = memory
        self.head_bytes = 0
        self.stream_bytes = 0
        self.was_heard = False
        self.is_closed = False
        self._peer_network = network
        self._reservation = Reservation(memory, REQUEST, network)
        self._upload = Reservation(memory, BODY, network)
        self._text_bytes = 0
        self._previous_message_bytes = 0
        self._new_head_bytes = 0
        self._reads = self._read_bytes = 0

    @property
    def network(self) -> str:
        return self._reservation.network

    @property
    def principal(self) -> str:
        """The owner of the current request's access token, or ""."""
        return self._reservation.principal

    def move(self, network: str, principal: str) -> None:
        """Count its memory for the sender of the current request. Behind a proxy, only the headers say who that is."""
        self._reservation.move(network, principal)
        self._upload.move(network, principal)

    def peek(self) -> bytes:
        """Wait for the client's first data, and return it without reading it. It's empty after an error."""
        with suppress(OSError):
            return self.socket.recv(LINE_BYTES_MAX, MSG_PEEK)
        return b""

    def yield_control(self, *, ends_message: bool = False) -> None:
        """Let other tasks run. Neither eventlet nor gevent does that as long as data keeps coming."""
        self.was_heard = True
        if not ends_message or not self.principal:
            self.wait_for_turn("upload", "upload")
        elif self._processor.meter.stretch_s() > STRETCH_S:
            # Most requests wait for a turn anyway, and a second one would make every vote slower.
            time.sleep(0)

    def wait_to_begin(self, group: str) -> None:
        """Wait for a turn to start a request. If its network has the memory, it can't be evicted while it waits."""
        self.was_heard = True
        if self._reservation.fits(self._reservation.size):
            self._reservation.keep()
        self.wait_for_turn(group, group)
        self._reservation.record(self._reservation.size, self.close)

    def wait_for_turn(self, group: str, cause: str) -> Sender:
        """Wait for the turn of this group of requests, or until the server closes the connection. Return its sender.

        For ``cause``, see ``Meter.work_for``.
        """
        sender = Sender(self.network, group, lambda: self.is_closed, self.principal, self.on_close)
        self._processor.meter.work_for(sender, cause)
        with suppress(Refused):
            self._processor.wait_for_turn(sender, can_cancel=True)
        return sender

    def reserve_while_idle(self) -> None:
        self._upload.release()
        self._new_head_bytes = 0
        self._reads = self._read_bytes = 0
        self.stream_bytes = 0
        self.move(self._peer_network, "")
        self._reservation.record(_CONNECTION_BYTES + self.head_bytes, self.close)

    def count_line(self, size: int) -> None:
        """Count a line of a request's head. Close the connection if that's too much."""
        self._new_head_bytes += _COPIES * size + _BYTES_PER_HEADER
        if self._new_head_bytes > _COPIES * HEAD_BYTES_MAX:
            self.close()
        elif self._new_head_bytes > self.head_bytes:
            self.head_bytes = self._new_head_bytes
            self._reservation.record(_CONNECTION_BYTES + self.head_bytes, self.close)

    def count_read(self, size: int) -> None:
        """Count a read from a request's body. Close the connection if that comes in tiny chunks."""
        self._reads += 1
        self._read_bytes += size
        if self._reads == READS_PER_TURN:
            if self._read_bytes < BYTES_PER_TURN_MIN:
                self.close()
            self._reads = self._read_bytes = 0
            self.yield_control()

    def reserve_for_upload(self, size: int) -> None:
        """Reserve memory for the part of a body or a WebSocket's message that has arrived."""
        # Twice the size, because its pieces are joined into a copy at the end.
        size = self._previous_message_bytes + 2 * size
        # Closing the connection for a few bytes wouldn't be worth it.
        self._upload.resize(size, self.close if size > TINY_BYTES else None)

    def reserve_for_body(self, size: int) -> None:
        """Reserve memory for a whole body, and for the copy that a view gets."""
        self._upload.resize(2 * size)

    def reserve_for_json(self, content: bytes) -> None:
        """Reserve memory for a body, and for the values in its JSON."""
        self._reserve_parsed(content, 2 * len(content) + _decoded_bytes(content))

    def reserve_for_message(self, content: bytes | bytearray) -> None:
        """Reserve memory for a client's packets, and for what parsing makes of them."""
        self._text_bytes = len(content) + _COPIES * _decoded_bytes(content)
        self._reserve_parsed(content, self._text_bytes)

    def _reserve_parsed(self, content: bytes | bytearray, text_bytes: int) -> None:
        # "{" is listed twice, because an object costs twice as much as other values.
        values = sum(map(content.count, b",:[{{"))
        size = text_bytes + _BYTES_PER_VALUE * values
        if size > PARSED_BYTES_MAX:
            raise Refused("too_much_memory", megabytes=PARSED_BYTES_MAX // 1_000_000)
        self._upload.resize(self._previous_message_bytes + size)

    def end_message(self) -> None:
        """Note that a WebSocket's message has been handled. The libraries keep its text until the next one is whole."""
        size = self._previous_message_bytes = self._text_bytes
        self._upload.record(size, self.close if size > TINY_BYTES else None)

    def begin_websocket(self) -> None:
        """From now on, its session counts the connection itself, and its uploads are messages."""
        self.release()
        self._upload = Reservation(self.memory, MESSAGE, self.network, self.principal)

    def begin_request(self) -> None:
        """Keep the connection until its answer is ready. If its network has no room for that, it stays evictable.

        So a student who has no access token yet can still load a page and join, while others hold the whole share.
        """
        # Evicted requests may not end immediately, and must not pile up.
        is_evictable = not self._reservation.fits(self._request_bytes) and self.memory.spare_bytes(self.network) > 0
        self._reservation.resize(self._request_bytes, self.close if is_evictable else None)

    def reserve_for_response(self, size: int) -> None:
        """Reserve memory for a part of the response that's about to be sent."""
        self._reservation.resize(self._request_bytes + size, self.close)
        self._upload.record(self._upload.size, self.close)

    def continue_stream(self) -> None:
        """Note that the client has read a part of a stream, and is waiting for the next."""
        self.begin_request()
        self._upload.keep()

    @property
    def _request_bytes(self) -> int:
        return _CONNECTION_BYTES + _REQUEST_BYTES + self.head_bytes + self.stream_bytes

    def has_left(self) -> bool:
        """Return True if either side has closed the connection."""
        with suppress(OSError):
            return self.is_closed or system.is_closed_by_peer(self.socket)
        return False

    def close(self) -> None:
        """Shut down the socket. The connection's handler then sees the end of the stream, and finishes."""
        self.is_closed = True
        for listener in list(self.on_close):
            listener()
        with suppress(OSError):
            self.socket.shutdown(SHUT_RDWR)

    def release(self) -> None:
        self._reservation.release()
        self._upload.release()


def _decoded_bytes(content: bytes | bytearray) -> int:
    """Return how much memory a text may take. One emoji makes Python use four bytes for each of its characters."""
    is_narrow = content.isascii() and b"\\u" not in content
    return len(content) * (1 if is_narrow else 4)


class LimitedReader:
    """What a server reads a connection's requests from. Some of its lines would have no limit."""

    def __init__(self, file: IO[bytes], connection: TcpConnection) -> None:
        self._file = file
        self._connection = connection
        self._is_line_too_long = False

    def read(self, size: int = -1) -> bytes:
        self._connection.count_read(size)
        return b"" if self._connection.is_closed else self._file.read(size)

    def readline(self, size: int = -1) -> bytes:
        """Return a line. The server can still refuse the start of one that's too long, but it gets no more."""
        if self._is_line_too_long:
            self._connection.close()
        if self._connection.is_closed:
            return b""
        try:
            line = self._file.readline(size if 0 <= size < LINE_BYTES_MAX else LINE_BYTES_MAX)
        except OSError:
            # The libraries would print a traceback.
            self._connection.close()
            return b""
        self._is_line_too_long = len(line) == LINE_BYTES_MAX
        # Only the lines of a head are read with a limit, and only they are kept.
        if size < 0:
            return line
        self._connection.count_line(len(line))
        # The parser would make a header of each part, and none of them would be counted (RFC 9112, section 2.2).
        if b"\r" in line[:-2]:
            self._connection.close()
            return b""
        return line

    def __getattr__(self, name: str) -> Any:
        return getattr(self._file, name)
