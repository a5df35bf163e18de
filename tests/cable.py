"""A network cable between a browser and a server, for tests to cut."""

import socket
import threading
from contextlib import suppress
from socketserver import BaseRequestHandler, ThreadingTCPServer
from urllib.parse import urlsplit

from tests.server import Server


class Cable(ThreadingTCPServer):
    """A TCP proxy. During a cut, neither side gets an error, and the data arrives afterward. ``with`` starts it."""

    daemon_threads = True
    request_queue_size = 64

    def __init__(self, server: Server) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.target = ("127.0.0.1", urlsplit(server.address).port)
        self.address = f"http://127.0.0.1:{self.server_address[1]}/"
        self.sandbox = f"{self.address}sandbox"
        self.requests, self.answers = threading.Event(), threading.Event()
        self.restore()

    def __enter__(self) -> "Cable":
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def server_close(self) -> None:
        self.restore()
        self.shutdown()
        super().server_close()

    def cut(self) -> None:
        self.requests.clear()
        self.answers.clear()

    def restore(self) -> None:
        self.requests.set()
        self.answers.set()


class _Handler(BaseRequestHandler):
    server: Cable

    def handle(self) -> None:
        with suppress(OSError), socket.create_connection(self.server.target) as target:
            threading.Thread(target=_copy, args=(self.request, target, self.server.requests), daemon=True).start()
            _copy(target, self.request, self.server.answers)


def _copy(source: socket.socket, target: socket.socket, is_open: threading.Event) -> None:
    with suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(65_536):
            is_open.wait()
            target.sendall(data)
    is_open.wait()
    with suppress(OSError):
        target.shutdown(socket.SHUT_WR)
