"""Track connections and requests. Close connections that stay idle for too long, or that are too many.

A connection is *idle* while the server waits for a request on it: before the first one, during a slow one, and between
two. WebSockets and requests that are being answered aren't idle. A network's connections are only limited by memory.
"""

import io
import re
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, contextmanager
from itertools import islice
from typing import Any, TypeAlias
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from werkzeug.exceptions import NotFound
from werkzeug.middleware.dispatcher import DispatcherMiddleware
from werkzeug.utils import redirect
from werkzeug.wsgi import ClosingIterator

from engine.model.outcomes import Refused
from webapp.i18n.catalog import ENGLISH
from webapp.server import CONNECTION, DOCTOR, HAS_LEFT, MONITORING, SOCKETS
from webapp.server.http import responses
from webapp.server.limits.rates import network
from webapp.server.limits.scheduling import Processor
from webapp.server.limits.tcp import TcpConnection
from webapp.server.memory import Memory
from webapp.server.monitoring import Metrics
from webapp.server.transport.codec import PACKET_BYTES_MAX

# No endpoint accepts a larger body.
BODY_BYTES_MAX = 10_000_000

# IP address and port of the client.
Peer: TypeAlias = tuple[str, str]

# Thousands can reach the timeout at the same moment, and closing them all together would delay the stream. A client
# that immediately replaces each of them would also keep the server busy. At 150 a second, 10,000 connections are closed
# within the timeout of 75 s.
CLOSE_EVERY_S = 0.1
CLOSE_AT_ONCE = 15

# This fraction of all connections is left for idle ones, because a new one is idle until its headers show its sender.
IDLE_MIN = 0.1

# Bodies are read and written in pieces of this size, because the servers copy each piece several times.
PIECE_BYTES = 16_384
_REFUSAL_S = 0.001

_CREDENTIALS = re.compile(r"\n(authorization|cookie): ([^\r\n]*)", re.IGNORECASE)


class Connections:
    """All TCP connections of a server. If there are too many, strangers' go first, beginning with the idle ones.

    So there's always room for a new client, even if one address has all the other connections.

    Args:
        most: The limit for all addresses together.
        timeout_s: How long a connection can be idle. 0 means forever.
        principal_of: Returns who a request with these headers is from, or "".
    """

    def __init__(
        self,
        most: int,
        timeout_s: int,
        memory: Memory,
        processor: Processor,
        principal_of: Callable[[WSGIEnvironment], str] = lambda _: "",
    ) -> None:
        self._principal_of = principal_of
        self._most = most
        self._timeout_s = timeout_s
        self._memory = memory
        self._processor = processor
        # Those that the server hasn't closed, the oldest first.
        self._open: dict[Peer, TcpConnection] = {}
        # Since when they've been idle, the longest first.
        self._idle: dict[Peer, float] = {}

    @contextmanager
    def open(self, address: tuple[Any, ...], socket: Any) -> Iterator[TcpConnection]:
        """Track a connection from ``address`` while the server handles it."""
        peer = (str(address[0]), str(address[1]))
        connection = self._open[peer] = TcpConnection(socket, self._memory, network(peer[0]), self._processor)
        try:
            self.idle(peer)
            connection.reserve_while_idle()
            # Peeking also halves the memory of idle connections, because the library has no buffers for them yet.
            if self._must_wait(connection.peek()):
                connection.wait_to_begin("new connection")
            yield connection
        finally:
            connection.release()
            # The client may already have another connection from the same port.
            if self._open.get(peer) is connection:
                self.busy(peer)
                del self._open[peer]

    def _must_wait(self, head: bytes) -> bool:
        """Return True if a class is waiting, and this request isn't from one. Even parsing it then has to wait."""
        if not head or not self._processor.is_class_waiting:
            return False
        credentials = _CREDENTIALS.findall(head.decode("latin-1"))[:2]
        return not self._principal_of({f"HTTP_{name.upper()}": value for name, value in credentials})

    def idle(self, peer: Peer) -> None:
        """Note that the server is waiting for the client's next request."""
        if peer not in self._open:
            return
        self._idle[peer] = time.monotonic()
        if len(self._open) > self._most:
            self._close(self._least_needed())

    def _least_needed(self) -> Peer:
        idle_longest = next(iter(self._idle))
        if len(self._idle) > IDLE_MIN * self._most:
            return idle_longest
        return next((peer for peer, connection in self._open.items() if not connection.principal), idle_longest)

    def busy(self, peer: Peer) -> None:
        """Note that the client has sent a whole request, or has disconnected."""
        self._idle.pop(peer, None)

    def close_forever(self, sleep: Callable[[float], object]) -> None:
        """Close connections that have been idle for too long."""
        while self._timeout_s:
            sleep(CLOSE_EVERY_S)
            since_s = time.monotonic() - self._timeout_s
            for peer, idle_since_s in list(islice(self._idle.items(), CLOSE_AT_ONCE)):
                if idle_since_s < since_s:
                    self._close(peer)

    def _close(self, peer: Peer) -> None:
        self.busy(peer)
        self._open.pop(peer).close()


class RequestTracker:
    """The outermost WSGI app. It counts the memory of every request, whatever answers it.

    Args:
        principal_of: Returns the owner of a request's access token, or "".

    Attributes:
        in_progress: The number of requests in progress, without those to the sockets.
    """

    def __init__(
        self,
        app: WSGIApplication,
        connections: Connections,
        proxies: int,
        principal_of: Callable[[WSGIEnvironment], str],
        metrics: Metrics,
    ) -> None:
        self._metrics = metrics
        self._app = app
        self._proxies = proxies
        self._principal_of = principal_of
        self._connections = connections
        self.in_progress = 0
        self.stopping = False

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        # Disable per-message compression. It would compress each frame again for each viewer, which takes four times
        # the CPU.
        environ.pop("HTTP_SEC_WEBSOCKET_EXTENSIONS", None)
        # eventlet also speaks the drafts from before RFC 6455, with no limit for the size of a message.
        if "HTTP_SEC_WEBSOCKET_VERSION" not in environ:
            environ.pop("HTTP_UPGRADE", None)
        path = environ.get("PATH_INFO", "")
        continues_session = path.startswith(SOCKETS) and "sid=" in environ.get("QUERY_STRING", "")
        # Monitoring shows that the server is stopping.
        if self.stopping and path not in MONITORING and not continues_session:
            start_response("503 Service Unavailable", [("Content-Length", "0"), ("Retry-After", "1")])
            return []
        peer = environ["REMOTE_ADDR"], environ["REMOTE_PORT"]
        is_counted = not path.startswith(SOCKETS)
        connection: TcpConnection = environ[CONNECTION]
        connection.move(network(self._address(environ)), self._principal_of(environ))
        environ[HAS_LEFT] = connection.has_left

        def done() -> None:
            if is_counted:
                self.in_progress -= 1
            # The server keeps the environment until the next request, and Socket.IO for a whole session.
            environ["wsgi.input"] = io.BytesIO()
            self._connections.idle(peer)
            connection.reserve_while_idle()

        if is_counted:
            self.in_progress += 1
        with ExitStack() as cleanup:
            cleanup.callback(done)
            return ClosingIterator(self._answer(environ, start_response, peer), cleanup.pop_all().close)

    def _answer(self, environ: WSGIEnvironment, start_response: StartResponse, peer: Peer) -> Iterable[bytes]:
        connection: TcpConnection = environ[CONNECTION]
        # A proxy may ask for the server's health before each request, and takes a long wait for a failure.
        connection.wait_to_begin("monitoring" if environ.get("PATH_INFO") in MONITORING else "new request")
        try:
            # The connection stays idle while the client sends the body.
            _read_body(environ, connection)
            connection.begin_request()
        except Refused as refused:
            self._metrics.refused(refused.code)
            # Reading the rest of the body would take memory, too.
            refusal = responses.refusal(refused, ENGLISH)
            refusal.headers["Connection"] = "close"
            refusal.call_on_close(connection.close)
            return refusal(environ, start_response)
        except OSError:
            start_response("408 Request Timeout", [("Content-Length", "0"), ("Connection", "close")])
            return []
        self._connections.busy(peer)
        response = self._app(environ, start_response)
        parts = _counted(response, environ, start_response, self._metrics)
        return ClosingIterator(parts, getattr(response, "close", None))

    def _address(self, environ: WSGIEnvironment) -> str:
        """Return the client's address. Behind proxies, the app only restores it after the body has been read."""
        forwarded = environ.get("HTTP_X_FORWARDED_FOR", "").split(",")
        if 0 < self._proxies <= len(forwarded):
            # Each proxy adds one address. Anything before those comes from the client, and may be forged.
            return forwarded[-self._proxies].strip() or environ["REMOTE_ADDR"]
        return environ["REMOTE_ADDR"]


def _read_body(environ: WSGIEnvironment, connection: TcpConnection) -> None:
    """Read a request's body. Raises Refused if there's no room for it, and OSError if the connection ends first."""
    if environ["REQUEST_METHOD"] == "POST":
        # Hundreds of buffers that grow in turn would leave large gaps in memory.
        pieces = []
        size = 0
        is_for_sockets = environ["PATH_INFO"].startswith(SOCKETS)
        bytes_max = PACKET_BYTES_MAX if is_for_sockets else BODY_BYTES_MAX
        while not connection.is_closed and size <= bytes_max:
            connection.reserve_for_upload(size)
            if not (piece := environ["wsgi.input"].read(PIECE_BYTES)):
                break
            pieces.append(piece)
            size += len(piece)
            if len(piece) == PIECE_BYTES:
                connection.yield_control()
        body = b"" if connection.is_closed else b"".join(pieces)
        if is_for_sockets:
            connection.reserve_for_message(body)
        else:
            connection.reserve_for_body(len(body))
        environ["wsgi.input"] = io.BytesIO(body)
    if connection.is_closed:
        raise ConnectionAbortedError


def _counted(
    response: Iterable[bytes], environ: WSGIEnvironment, start_response: StartResponse, metrics: Metrics
) -> Iterator[bytes]:
    """Yield a response, and count each of its parts until the client has read it."""
    connection: TcpConnection = environ[CONNECTION]
    for number, part in enumerate(response):
        # A memoryview points into a cache that all requests share, so only the piece that's being sent counts.
        size = PIECE_BYTES if isinstance(part, memoryview) else len(part)
        try:
            connection.reserve_for_response(size + 2 * min(size, PIECE_BYTES))
        except Refused as refused:
            metrics.refused(refused.code)
            if number == 0:
                refusal = responses.refusal(refused, ENGLISH)
                start_response(refusal.status, [*refusal.headers, ("Connection", "close")], sys.exc_info())
                # The response is still in memory, so this must not wait for the client.
                connection.socket.settimeout(_REFUSAL_S)
                yield refusal.get_data()
            connection.close()
            return
        for start in range(0, len(part), PIECE_BYTES):
            yield bytes(part[start : start + PIECE_BYTES])
        if connection.stream_bytes:
            connection.continue_stream()


def below_path(app: WSGIApplication, path: str) -> WSGIApplication:
    """Move the site's path from PATH_INFO to SCRIPT_NAME, so that Flask puts it in front of all URLs.

    Monitoring and `quorumscope doctor` also work without the path, because they don't use the proxy.
    """
    if not path:
        return app

    def outside(environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        requested = environ.get("PATH_INFO", "")
        if requested in (*MONITORING, DOCTOR):
            return app(environ, start_response)
        answer = redirect(f"{path}/") if requested == "/" else NotFound()
        return answer(environ, start_response)

    return DispatcherMiddleware(outside, {path: app})
