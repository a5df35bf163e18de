"""Run on eventlet. Importing this module patches the standard library."""

import errno
import logging
import subprocess
import warnings
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from functools import partial
from types import SimpleNamespace
from typing import Any
from wsgiref.types import WSGIApplication, WSGIEnvironment

# eventlet warns against using it in new projects. For why it's used anyway, see docs/contribute/decisions.md.
warnings.filterwarnings("ignore", message=r"(?s).*Eventlet")
# dnspython loads outdated algorithms, which cryptography warns about. They aren't used here.
warnings.filterwarnings("ignore", module=r"dns\.")

import eventlet  # noqa: E402
from eventlet.hubs import epolls, selects, use_hub  # noqa: E402

from webapp import system  # noqa: E402

# How many connections to handle before checking the timers. Otherwise, hundreds of new connections would delay the
# stream.
EVENTS_PER_POLL = 16
# An evicted connection needs an event to end. If new ones came in as fast, the evicted ones would pile up.
ACCEPTS_PER_POLL = EVENTS_PER_POLL // 2


class _Hub(epolls.Hub):
    def do_poll(self, seconds: float) -> Any:
        return self.poll.poll(seconds, EVENTS_PER_POLL)

    @staticmethod
    def is_available() -> bool:
        return True


if epolls.is_available():
    use_hub(_Hub)
# For the hub of systems that have nothing better.
selects.select = SimpleNamespace(select=system.select)

eventlet.monkey_patch(all=True, os=system.CAN_SELECT_FILES)

import eventlet.tpool  # noqa: E402
import eventlet.websocket  # noqa: E402
import eventlet.wsgi  # noqa: E402
from eventlet.websocket import FailedConnectionError, RFC6455WebSocket  # noqa: E402
from flask_socketio import SocketIO  # noqa: E402

from webapp.server import CONNECTION  # noqa: E402
from webapp.server.limits.tcp import LimitedReader, TcpConnection  # noqa: E402
from webapp.server.transport.backend import BUFFER_BYTES, CONNECTIONS_MAX, READ_BYTES, Opened, reserve  # noqa: E402

# Too many files are open. Wait until a connection closes.
_FULL = (errno.EMFILE, errno.ENFILE)
_FULL_S = 0.1

# Windows also uses this error for a client that has left. eventlet would print a traceback.
eventlet.wsgi.BROKEN_SOCK.add(errno.ECONNABORTED)
eventlet.websocket.ACCEPTABLE_CLIENT_ERRORS.add(errno.ECONNABORTED)

# The bit of a WebSocket's control opcodes, and the status for a message that is too big (RFC 6455).
_CONTROL = 8
_TOO_BIG = 1009


class _PopenWithThreads(subprocess.Popen[bytes]):
    """A child process whose pipes wait in real threads. If the hub can't wait for them, they would stop the server."""

    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self.stdin, self.stdout, self.stderr = (
            pipe and eventlet.tpool.Proxy(pipe) for pipe in (self.stdin, self.stdout, self.stderr)
        )


if system.CAN_SELECT_FILES:
    # Only the disk needs them: for a sync, and for emptying SQLite's log.
    eventlet.tpool.set_num_threads(2)
else:
    vars(subprocess)["Popen"] = _PopenWithThreads

offload = eventlet.tpool.execute


def serve(listener: Any, app: WSGIApplication, socketio: SocketIO, opened: Opened) -> Callable[[], None]:
    """The ``Backend`` for eventlet. It also sets up direct writes to WebSockets."""
    _connect_directly(socketio)

    class EventletHandler(eventlet.wsgi.HttpProtocol):
        rbufsize = BUFFER_BYTES
        wbufsize = BUFFER_BYTES

        def __init__(self, connection: Any, server: Any) -> None:
            address, socket, _ = connection
            with opened(address, socket) as self._tracked:
                try:
                    super().__init__(connection, server)
                finally:
                    # Its last request refers to it. That cycle would keep the headers until the next collection.
                    self.__dict__.clear()

        def setup(self) -> None:
            super().setup()
            self.rfile: Any = LimitedReader(self.rfile, self._tracked)

        def get_environ(self) -> WSGIEnvironment:
            # For HTTP/0.9, Python sets an empty dict, but eventlet needs a message.
            self.headers: Any = self.headers or self.MessageClass()
            # eventlet calls every request HTTP/1.0.
            return super().get_environ() | {CONNECTION: self._tracked, "SERVER_PROTOCOL": self.request_version}

    server = eventlet.spawn(
        eventlet.wsgi.server,
        _Listener(listener),
        app,
        protocol=EventletHandler,
        # Its log messages contain IP addresses.
        log=logging.getLogger("eventlet.wsgi"),
        log_output=False,
        custom_pool=eventlet.GreenPool(CONNECTIONS_MAX),
        # Send each line of a stream immediately, however short it is.
        minimum_chunk_size=1,
        debug=False,
    )
    return server.kill


class _Listener:
    """A listener for eventlet's server.

    If there are too many open files, it waits, because the server would stop. It also pauses between new connections.
    """

    def __init__(self, listener: Any) -> None:
        self._listener = listener
        self._accepted = 0

    def accept(self) -> Any:
        # Yield, so that frames keep going out. Not after each connection, though, or the last one of a burst would wait
        # until all the others are answered.
        self._accepted += 1
        if self._accepted % ACCEPTS_PER_POLL == 0:
            eventlet.sleep(0)
        while True:
            try:
                return self._listener.accept()
            except ConnectionAbortedError, ConnectionResetError:
                # The client has left already. Linux doesn't report that here, but macOS and Windows do.
                continue
            except OSError as error:
                if error.errno not in _FULL:
                    raise
                eventlet.sleep(_FULL_S)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._listener, name)


class _DirectSocket:
    """A WebSocket. Direct writes overtake the messages in the connection's queue."""

    def __init__(self, websocket: RFC6455WebSocket, count_unsent: Callable[[int], None]) -> None:
        self._count_unsent = count_unsent
        self._websocket = websocket
        # Senders hold this lock until their whole message is in the socket.
        self._lock = websocket._sendlock
        self._send = websocket.socket.fd.send

    @property
    def is_free(self) -> bool:
        """Whether the socket has taken all earlier messages."""
        return self._lock.counter > 0

    def write(self, message: bytes) -> None:
        """Send a WebSocket message, as ``framed`` returns it. Only call this while ``is_free`` is true.

        If the socket can't take the whole message, the rest follows automatically before anything else.
        """
        try:
            sent = self._send(message)
        except BlockingIOError:
            sent = 0
        except OSError:
            return  # the reader also gets an error, and closes the connection
        if sent < len(message):
            self._lock.acquire()
            eventlet.spawn(self._finish, message[sent:])
            self._count_unsent(len(message) - sent)

    def _finish(self, rest: bytes) -> None:
        try:
            with suppress(OSError):
                self._websocket.socket.sendall(rest)
        finally:
            self._count_unsent(0)
            self._lock.release()


def _unmasked(data: bytes, mask: Sequence[int], length: int | None = None, offset: int = 0) -> bytes:
    """Unmask a part of a message that starts ``offset`` bytes after the mask (RFC 6455, section 5.3).

    This takes one step. The library goes byte by byte, which takes a second for large messages.
    """
    part = data[:length]
    rotated_mask = bytes(mask[(offset + place) % 4] for place in range(4))
    repeated_mask = (rotated_mask * (len(part) // 4 + 1))[: len(part)]
    return (int.from_bytes(part) ^ int.from_bytes(repeated_mask)).to_bytes(len(part))


class _LimitedWebSocketMessage(RFC6455WebSocket.Message):
    """A message with a size limit. The library only limits each of its frames, and there can be any number of them."""

    def __init__(self, environ: WSGIEnvironment, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self._environ = environ
        self._bytes = bytearray()

    def push(self, data: bytes, final: bool = False) -> None:
        self.finished = final
        self._bytes += data
        self._reserve(is_whole=False)
        self._environ[CONNECTION].yield_control(ends_message=final and not self.opcode & _CONTROL)

    def getvalue(self) -> Any:
        self._reserve(is_whole=True)
        self.data = [self._bytes]
        try:
            return super().getvalue()
        finally:
            self._bytes.clear()

    def _reserve(self, *, is_whole: bool) -> None:
        # Control frames are short, and can come in the middle of another message.
        if not self.opcode & _CONTROL and not reserve(self._environ, self._bytes, is_whole=is_whole):
            self._bytes.clear()
            raise FailedConnectionError(_TOO_BIG, "The message is too long.")


class _SocketWithShortReads:
    """A WebSocket's socket. The library would read megabytes of a frame before they're counted."""

    def __init__(self, connection: TcpConnection) -> None:
        self._connection = connection
        self._socket = connection.socket

    def recv(self, size: int) -> bytes:
        return b"" if self._connection.is_closed else self._socket.recv(min(size, READ_BYTES))

    def sendall(self, frame: bytes) -> None:
        # The library would copy the rest after each part.
        self._socket.sendall(memoryview(frame))

    def __getattr__(self, name: str) -> Any:
        return getattr(self._socket, name)


def _connect_directly(socketio: SocketIO) -> None:
    """Make each new WebSocket available as the ``direct`` of its Engine.IO socket.

    This relies on internals of the libraries: Engine.IO's table of async functions, and the lock and socket of
    eventlet's WebSocket. If these change, tests/test_internals.py fails.
    """
    eio = socketio.server.eio
    plain: type = eio._async["websocket"]

    class Direct(plain):
        def __init__(self, handler: Any, server: Any) -> None:
            eio_socket = handler.__self__

            def handle(websocket: Any) -> Any:
                if isinstance(websocket, RFC6455WebSocket):
                    eio_socket.direct = _DirectSocket(websocket, eio_socket.count_direct)
                    websocket.socket = _SocketWithShortReads(websocket.environ[CONNECTION])
                    websocket.Message = partial(_LimitedWebSocketMessage, websocket.environ)
                # Its iterator refers to it. That cycle would keep the last message until the next collection.
                with closing(websocket.iterator):
                    return handler(websocket)

            super().__init__(handle, server)

    RFC6455WebSocket._apply_mask = staticmethod(_unmasked)
    eio._async = {**eio._async, "websocket": Direct}
