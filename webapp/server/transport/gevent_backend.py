"""Run on gevent. Importing this module patches the standard library."""

import gevent.monkey

gevent.monkey.patch_all()

import io  # noqa: E402
import threading  # noqa: E402
from collections.abc import Callable  # noqa: E402
from contextlib import suppress  # noqa: E402
from socket import SHUT_RDWR  # noqa: E402
from typing import Any  # noqa: E402
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment  # noqa: E402

import gevent.pywsgi  # noqa: E402
import gevent.util  # noqa: E402
from flask_socketio import SocketIO  # noqa: E402
from wsproto import events  # noqa: E402
from wsproto.connection import SERVER, Connection  # noqa: E402
from wsproto.frame_protocol import CloseReason  # noqa: E402
from wsproto.utilities import LocalProtocolError, generate_accept_token  # noqa: E402

from webapp.server import CONNECTION  # noqa: E402
from webapp.server.limits.tcp import LimitedReader  # noqa: E402
from webapp.server.transport.backend import BUFFER_BYTES, READ_BYTES, Opened, reserve  # noqa: E402


def offload[T](work: Callable[[], T]) -> T:
    # gevent would print each error.
    result = gevent.get_hub().threadpool.apply(gevent.util.wrap_errors(Exception, work))
    if isinstance(result, Exception):
        raise result
    return result


def serve(listener: Any, app: WSGIApplication, socketio: SocketIO, opened: Opened) -> Callable[[], None]:
    """The ``Backend`` for gevent. Here, all messages go through Engine.IO's queues."""
    eio = socketio.server.eio
    eio._async = {**eio._async, "websocket": _WebSocket}

    class GeventHandler(gevent.pywsgi.WSGIHandler):
        def __init__(self, socket: Any, address: Any, server: Any) -> None:
            super().__init__(socket, address, server)
            self.rfile: Any = io.BufferedReader(self.rfile.detach(), BUFFER_BYTES)

        def handle(self) -> None:
            with opened(self.client_address, self.socket) as self._tracked, suppress(OSError):
                self.rfile = LimitedReader(self.rfile, self._tracked)
                super().handle()

        def get_environ(self) -> WSGIEnvironment:
            return super().get_environ() | {CONNECTION: self._tracked}

        def handle_one_response(self) -> None:
            super().handle_one_response()
            # What follows a WebSocket isn't a request.
            if self.connection_upgraded:
                self.close_connection = True

        def handle_error(self, *error: Any) -> None:
            # The library would print the whole request. As on eventlet, our own errors have their own log messages.
            self.close_connection = True

    class Server(gevent.pywsgi.WSGIServer):
        # Accept only a few connections at a time, so that the stream continues and old connections can close.
        max_accept = 16

    # The library's log messages contain IP addresses.
    server = Server(listener, app, handler_class=GeventHandler, log=None, error_log=None)
    server.start()
    return server.close


class _WebSocket:
    """A WebSocket for Engine.IO that only reads while Engine.IO waits for a message, and only up to our limits.

    Engine.IO's own, simple-websocket, has the same parser. But it reads ahead and inflates messages without a limit.
    """

    def __init__(self, handler: Callable[[_WebSocket], list[bytes]], _server: object) -> None:
        self._handler = handler
        self._connection = Connection(SERVER)
        self._sending = threading.Lock()

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> list[bytes]:
        """Answer the handshake (RFC 6455, section 4.2), and handle the connection until it ends."""
        key = environ.get("HTTP_SEC_WEBSOCKET_KEY")
        if not key or environ.get("HTTP_SEC_WEBSOCKET_VERSION") != "13":
            start_response("400 Bad Request", [("Sec-WebSocket-Version", "13")])
            return []
        accept = generate_accept_token(key.encode("latin-1")).decode()
        headers = [("Upgrade", "websocket"), ("Connection", "Upgrade"), ("Sec-WebSocket-Accept", accept)]
        start_response("101 Switching Protocols", headers)(b"")
        # Engine.IO gives ``socket`` a timeout.
        self._environ = environ
        self.socket = environ[CONNECTION].socket
        try:
            return self._handler(self)
        finally:
            self.close()

    def wait(self) -> str | bytes | None:
        """Return the next message, or None if the connection has ended."""
        message = bytearray()
        with suppress(OSError):
            while event := self._receive():
                if isinstance(event, events.CloseConnection) or self._environ[CONNECTION].is_closed:
                    break
                ends_message = isinstance(event, events.Message) and event.message_finished
                self._environ[CONNECTION].yield_control(ends_message=ends_message)
                if isinstance(event, events.Ping):
                    self._send(event.response())
                if not isinstance(event, events.Message):
                    continue
                message += event.data.encode() if isinstance(event.data, str) else event.data
                if not reserve(self._environ, message, is_whole=event.message_finished):
                    message.clear()
                    self.close(CloseReason.MESSAGE_TOO_BIG)
                    break
                if event.message_finished:
                    return message.decode() if isinstance(event, events.TextMessage) else bytes(message)
        return None

    def send(self, message: str | bytes) -> None:
        """Send a message. Raises OSError if the connection has ended."""
        self._send(events.TextMessage(message) if isinstance(message, str) else events.BytesMessage(message))

    def close(self, reason: CloseReason = CloseReason.NORMAL_CLOSURE) -> None:
        """Tell the client, and shut down the socket, which also ends a ``wait``."""
        with suppress(OSError):
            self._send(events.CloseConnection(reason))
        with suppress(OSError):
            self.socket.shutdown(SHUT_RDWR)

    def _receive(self) -> events.Event | None:
        """Read from the socket until the parser has an event. Return None if the connection ends first."""
        while True:
            if event := next(self._connection.events(), None):
                return event
            data = self.socket.recv(READ_BYTES)
            if not data:
                return None
            self._connection.receive_data(data)

    def _send(self, event: events.Event) -> None:
        with self._sending:
            try:
                self.socket.sendall(self._connection.send(event))
            except LocalProtocolError:
                raise ConnectionError("The WebSocket is closed.") from None
