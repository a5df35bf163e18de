"""Viewers keep their place when the server restarts."""

import contextlib
import http.client
import os
import signal
import socket
import threading
import time
from collections.abc import Iterator
from urllib.parse import urlsplit

import pytest

from tests.support.clients import Client
from tests.support.jobs import wait_until
from tests.support.server import Server

VIEWERS = 6


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("data")) as server:
        yield server


class Watcher(Client):
    """A viewer who records when to reconnect."""

    def __init__(self, server: Server) -> None:
        super().__init__(server)
        self.again = self.record("reconnect")


class Proxy(threading.Thread):
    """Poll the readiness check like a reverse proxy, and load a page."""

    def __init__(self, server: Server) -> None:
        super().__init__(daemon=True)
        self._at = urlsplit(server.address).netloc
        self.heard: list[tuple[str, int, bytes]] = []
        self.start()

    def run(self) -> None:
        while True:
            for path in ("/readyz", "/course"):
                try:
                    connection = http.client.HTTPConnection(self._at, timeout=5)
                    connection.request("GET", path)
                    answer = connection.getresponse()
                    self.heard.append((path, answer.status, answer.read()))
                except OSError, http.client.HTTPException:
                    return  # The server has stopped.
                finally:
                    connection.close()
            time.sleep(0.02)


class PendingRequest:
    """A request without its body yet. When this is created, the server is already reading it."""

    _BODY = b'{"title": "Kept"}'

    def __init__(self, server: Server) -> None:
        at = urlsplit(server.address)
        self._socket = socket.create_connection((at.hostname, at.port), timeout=10)
        head = f"POST /classes HTTP/1.1\r\nHost: {at.netloc}\r\nContent-Type: application/json\r\n"
        head += f"Content-Length: {len(self._BODY)}\r\nExpect: 100-continue\r\nConnection: close\r\n\r\n"
        self._socket.sendall(head.encode())
        assert self._socket.recv(100).startswith(b"HTTP/1.1 100 Continue")

    def finish(self) -> bytes:
        self._socket.sendall(self._BODY)
        return self.answer()

    def answer(self) -> bytes:
        """Return the answer, or b"" if the server has stopped."""
        response = b""
        with self._socket, contextlib.suppress(ConnectionError):
            while more := self._socket.recv(4096):
                response += more
        return response


def test_viewers_find_their_room_unchanged(server: Server) -> None:
    watchers = [Watcher(server) for _ in range(VIEWERS)]
    room = watchers[0].open()
    for watcher in watchers[1:]:
        watcher.join(room)
    watchers[0].do("set_speed", speed=1.0)
    watchers[0].do("write", client="A", key="x", value="kept")
    for watcher in watchers:
        watcher.until(lambda watcher=watcher: any(o["outcome"] == "ok" for o in watcher.operations()))
    pending = PendingRequest(server)
    proxy = Proxy(server)
    wait_until(lambda: bool(proxy.heard))
    now_us = watchers[0].resync()["now_us"]

    os.kill(server.pid, signal.SIGTERM)
    server.wait_for_log("stopping")
    response = pending.finish()
    assert server.end() == 0

    # Requests in progress got their full answer.
    assert response.startswith(b"HTTP/1.1 200"), response
    # Viewers learn when to reconnect, each at another time.
    for watcher in watchers:
        assert len(watcher.again) == 1
        assert watcher.again[0]["at"] == room
    assert len({watcher.again[0]["in_ms"] for watcher in watchers}) > VIEWERS // 2
    # The proxy learned to send people elsewhere before the server stopped answering.
    proxy.join(10)
    assert ("/readyz", 200, b'{"ready":true,"faults":[]}') in proxy.heard
    assert ("/readyz", 503, b'{"ready":false,"faults":["stopping"]}') in proxy.heard
    assert ("/course", 503, b"") in proxy.heard
    assert {status for path, status, _ in proxy.heard if path == "/course"} <= {200, 503}
    assert server.complaints == ""

    for watcher in watchers:
        watcher.close()
    server.start()
    back = [Watcher(server) for _ in range(VIEWERS)]
    wholes = [watcher.join(room) for watcher in back]
    assert all(whole["now_us"] >= now_us for whole in wholes), "no moment that viewers have seen is lost"
    assert all(o["value"] == "kept" and o["outcome"] == "ok" for watcher in back for o in watcher.operations())
    assert back[0].do("pause") == 3
    for watcher in back:
        watcher.until(lambda watcher=watcher: not watcher.frames[-1]["pace"]["running"])
        watcher.close()


def test_a_second_signal_stops_the_server_immediately(server: Server) -> None:
    if not server.is_running:
        server.start()
    pending = PendingRequest(server)
    os.kill(server.pid, signal.SIGTERM)
    server.wait_for_log("stopping")
    os.kill(server.pid, signal.SIGTERM)
    assert server.end() == 128 + signal.SIGTERM
    assert pending.answer() == b""
