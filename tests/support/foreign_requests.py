"""Send requests like another site's page, a proxy, or a program."""

import contextlib
import http.client
from urllib.parse import urlsplit

import websocket

from tests.support.http_client import Answer
from tests.support.server import ANSWER_WITHIN_S, Server

HANDSHAKE = "socket.io/?EIO=4&transport="


def ask(server: Server, path: str, method: str = "GET", body: bytes | None = None, **headers: str) -> Answer:
    """Send a request. Write headers as ``X_Forwarded_Proto``; ``Host`` replaces the default."""
    connection = http.client.HTTPConnection(urlsplit(server.address).netloc, timeout=ANSWER_WITHIN_S)
    with contextlib.closing(connection):
        named = {name.replace("_", "-"): value for name, value in headers.items()}
        connection.request(method, f"/{path.lstrip('/')}", body, named)
        answer = connection.getresponse()
        return Answer(answer.status, {name.lower(): value for name, value in answer.headers.items()}, answer.read())


def shake_hands(server: Server, **headers: str) -> int:
    """Return the status of a WebSocket handshake; 101 means connected. There's no default ``Origin``."""
    address = f"{server.address.replace('http://', 'ws://')}{HANDSHAKE}websocket"
    origin, host = headers.pop("Origin", None), headers.pop("Host", None)
    try:
        socket = websocket.create_connection(
            address,
            timeout=ANSWER_WITHIN_S,
            header=[f"{name.replace('_', '-')}: {value}" for name, value in headers.items()],
            host=host,
            origin=origin,
            suppress_origin=origin is None,
        )
    except websocket.WebSocketBadStatusException as refused:
        return int(refused.status_code)
    socket.close()
    return 101


SITE = "https://quorum.example.org"
