"""The interface to a library for green threads, and what all of them need."""

import operator
import socket
from collections.abc import Callable
from contextlib import AbstractContextManager
from importlib import import_module
from typing import Any, TypeAlias
from wsgiref.types import WSGIApplication, WSGIEnvironment

from engine.model.outcomes import Refused
from webapp import system
from webapp.server import CONNECTION
from webapp.server.limits.tcp import TcpConnection
from webapp.server.transport.codec import PACKET_BYTES_MAX
from webapp.store.database import Offload

# A context manager that's entered with the client's address and socket while the connection is handled. Its
# value belongs into the environment of each request, and into a ``LimitedReader``.
Opened: TypeAlias = Callable[[tuple[Any, ...], Any], AbstractContextManager[TcpConnection]]

# ``serve`` in the module for a library, whose import patches the standard library. It gets the listener, the app, and
# Flask-SocketIO's server, and accepts connections in the background. It returns a function that refuses new ones.
Backend: TypeAlias = Callable[[socket.socket, WSGIApplication, Any, Opened], Callable[[], None]]

BACKLOG = 4_096
CONNECTIONS_MAX = 10_000
# How much of a WebSocket's message to read at a time.
READ_BYTES = 16_384
# For each file of a connection. Python's default is 128 kB, and a WebSocket keeps its buffers without using them.
BUFFER_BYTES = 2_048


class CannotServe(Exception):
    """The server can't start. The message says why in one line."""


def offload_of(async_mode: str) -> Offload:
    """Return the library's way to call a function in a real thread, while other tasks continue."""
    if async_mode == "threading":
        return operator.call
    return import_module(f"webapp.server.transport.{async_mode}_backend").offload


def listen(host: str, port: int, unread_s: int) -> socket.socket:
    """Open the server's socket.

    Args:
        unread_s: Clients that don't read for this many seconds lose their connection. 0 means never.

    Raises:
        OSError: The address isn't available.
    """
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    listener = system.open_listener(host, port, family, BACKLOG, unread_s)
    # Connections inherit this option. Without it, frames in quick succession wait 40 ms (Nagle's algorithm).
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return listener


def reserve(environ: WSGIEnvironment, message: bytearray, *, is_whole: bool) -> bool:
    """Reserve memory for a WebSocket's message so far. Return False if it's too long, or if there's no room."""
    connection: TcpConnection = environ[CONNECTION]
    if connection.is_closed or len(message) > PACKET_BYTES_MAX:
        return False
    try:
        if is_whole:
            connection.reserve_for_message(message)
        else:
            connection.reserve_for_upload(len(message))
    except Refused:
        return False
    return True
