"""Clients that send the same bytes over and over, and never read."""

import resource
import socket
import struct
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from itertools import chain, repeat
from typing import Self, TypeAlias
from urllib.parse import urlsplit

from tests.support.server import Server

# Returns what the connection with this number sends.
Script: TypeAlias = Callable[[int], Iterator[bytes]]

TEXT = 0x81
POLLING = "/socket.io/?EIO=4&transport=polling"
WEBSOCKET = "/socket.io/?EIO=4&transport=websocket"
UPGRADE = {
    "Upgrade": "websocket",
    "Connection": "Upgrade",
    "Sec-WebSocket-Version": "13",
    "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==",
}
# In a script, this waits until the server has begun to answer.
UNTIL_ANSWERED = b""


def frame(payload: bytes, first_byte: int = TEXT) -> bytes:
    """Return a client's WebSocket frame (RFC 6455, section 5.2). Its mask of zeros leaves the payload as it is."""
    if len(payload) < 126:
        length = bytes([0x80 | len(payload)])
    elif len(payload) < 65_536:
        length = b"\xfe" + len(payload).to_bytes(2)
    else:
        length = b"\xff" + len(payload).to_bytes(8)
    return bytes([first_byte]) + length + bytes(4) + payload


def head(method: str, path: str, headers: Mapping[str, object] = {}) -> bytes:
    lines = [f"{method} {path} HTTP/1.1", "Host: localhost", *(f"{name}: {value}" for name, value in headers.items())]
    return "\r\n".join([*lines, "", ""]).encode()


def on_websocket(*frames: bytes) -> Script:
    """Return a script that sends these frames, and repeats the last one."""
    return lambda _: chain([head("GET", WEBSOCKET, UPGRADE), UNTIL_ANSWERED], frames, repeat(frames[-1]))


class _Sender:
    def __init__(self, port: int, parts: Iterator[bytes]) -> None:
        self.socket = socket.socket()
        # With small buffers and segments, it's the server that holds the answers, and not its kernel.
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2_048)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1_400)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 65_536)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.socket.setblocking(False)
        self.socket.connect_ex(("127.0.0.1", port))
        self._parts = map(memoryview, parts)
        self._rest = next(self._parts, None)

    def send(self) -> int:
        """Send what the socket takes of the next part, and return its size. Raises OSError."""
        if self._rest is None:
            return 0
        if len(self._rest) == 0:
            self.socket.recv(1, socket.MSG_PEEK)
        sent = self.socket.send(self._rest)
        self._rest = self._rest[sent:] or next(self._parts, None)
        return sent


class Flood:
    """Connections that follow a script. Those that the server closes are replaced.

    Attributes:
        opened: How many connections there have been.
    """

    def __init__(self, server: Server, script: Script, width: int) -> None:
        _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
        self._port = urlsplit(server.address).port or 0
        self._script = script
        self._width = width
        self._senders: set[_Sender] = set()
        self.opened = 0
        self.sent_bytes = 0

    def run_until(self, is_over: Callable[[], bool]) -> None:
        while not is_over():
            for _ in range(min(50, self._width - len(self._senders))):
                self._senders.add(_Sender(self._port, self._script(self.opened)))
                self.opened += 1
            for sender in list(self._senders):
                try:
                    with suppress(BlockingIOError):
                        self.sent_bytes += sender.send()
                except OSError:
                    sender.socket.close()
                    self._senders.remove(sender)
            # Leave the processor to the server.
            time.sleep(0.000_3 + len(self._senders) / 50_000)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for sender in self._senders:
            sender.socket.close()
