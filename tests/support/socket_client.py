"""Flask-SocketIO's test client, for tests that step into the server while it answers."""

from functools import partial
from typing import Any
from wsgiref.types import WSGIEnvironment

import engineio.socket
from flask_socketio import SocketIOTestClient

from webapp.server import CONNECTION
from webapp.server.limits.tcp import TcpConnection
from webapp.server.site import Site


def socket_client(site: Site) -> SocketIOTestClient:
    """Connect a client. It skips Engine.IO, so this creates its session."""
    server = site.socketio.server

    def connect(eio_sid: str, environ: WSGIEnvironment) -> None:
        session: Any = engineio.socket.Socket(server.eio, eio_sid)
        session.send = partial(server._send_eio_packet, eio_sid)
        server.eio.sockets[eio_sid] = session
        environ[CONNECTION] = TcpConnection(None, site.memory, "", site.processor)
        server.eio.handlers["connect"](eio_sid, environ)

    server._handle_eio_connect = connect
    return site.socketio.test_client(site.app)
