"""The server closes connections that keep it waiting. They never block a class or new students."""

import itertools
import re
import resource
import select
import shlex
import socket
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from urllib.parse import urlsplit

import psutil
import pytest

from tests.support.clients import Client
from tests.support.http_client import fetch
from tests.support.server import Server
from tools.programs import needs_linux
from webapp.server.lifecycle import OTHER_FILES

TIMEOUT_S = 2
# On a busy machine, the server may be late.
CLOSED_WITHIN_S = 60.0

# These tests race against the timeout.
pytestmark = pytest.mark.slow

Serving = Callable[..., Server]


@pytest.fixture(params=["eventlet", pytest.param("gevent", marks=pytest.mark.release("server"))])
def serve(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Serving]:
    """Start a server with these settings, once with each server library."""
    with ExitStack() as servers:

        def start(command: str = "", **settings: str) -> Server:
            server = Server(tmp_path, QUORUMSCOPE_ASYNC=request.param, **settings)
            if command:
                server.command = ["sh", "-c", f"{command}; exec {shlex.join(server.command)}"]
            return servers.enter_context(server)

        yield start


def connect(server: Server, from_address: str = "127.0.0.1") -> socket.socket:
    """Open a plain TCP connection."""
    parts = urlsplit(server.address)
    return socket.create_connection((parts.hostname, parts.port), CLOSED_WITHIN_S, (from_address, 0))


def until_closed(line: socket.socket, send: bytes = b"") -> float:
    """Return how long the server keeps a connection that sends ``send`` byte by byte, over and over."""
    began_s = time.monotonic()
    for byte in itertools.cycle(send) if send else itertools.repeat(None):
        try:
            if byte is not None:
                line.send(bytes([byte]))
            if select.select([line], [], [], 0.2)[0] and not line.recv(65_536):
                break
        except ConnectionError:
            break
        assert time.monotonic() < began_s + CLOSED_WITHIN_S, "it's still open"
    return time.monotonic() - began_s


def until(holds: Callable[[], bool]) -> None:
    give_up_s = time.monotonic() + CLOSED_WITHIN_S
    while not holds():
        assert time.monotonic() < give_up_s, "it's still open"
        time.sleep(0.1)


def still_open(lines: list[socket.socket]) -> int:
    """Count open connections. This only works if the server never sends anything on them."""
    return len(lines) - len(select.select(lines, [], [], 0)[0])


def test_a_connection_without_a_complete_request_is_closed(serve: Serving) -> None:
    server = serve(QUORUMSCOPE_REQUEST_TIMEOUT=str(TIMEOUT_S))
    silent, slow, slow_body, answered = (connect(server) for _ in range(4))
    slow_body.sendall(b"POST /api/classes HTTP/1.1\r\nHost: x\r\nContent-Length: 9999\r\n\r\n")
    answered.sendall(b"GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n")
    assert b" 200 " in answered.recv(65_536)
    with silent, slow, slow_body, answered:
        assert until_closed(silent) > TIMEOUT_S - 1
        until_closed(answered)
        until_closed(slow, b"GET / HTTP/1.1\r\nX-Slow: yes\r\nX-Slower: yes\r\n")
        until_closed(slow_body, b" ")
    assert "Traceback" not in server.errors


@needs_linux
def test_a_request_without_a_version_is_answered(serve: Serving) -> None:
    """That's HTTP/0.9, which has no headers. Port scanners send it."""
    server = serve()
    with connect(server) as line:
        line.sendall(b"GET /healthz\r\n\r\n")
        assert line.recv(65_536)
    assert "Traceback" not in server.errors


def test_a_connection_that_does_not_read_its_answer_is_closed(serve: Serving) -> None:
    server = serve(QUORUMSCOPE_REQUEST_TIMEOUT=str(TIMEOUT_S))
    process = psutil.Process(server.pid)
    large_file = re.findall(r'"(/static/[^"]+/base\.css)"', fetch(server, "sandbox").text)[0]
    assert len(fetch(server, large_file).content) > 10_000
    with socket.socket() as line:
        line.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4_096)
        parts = urlsplit(server.address)
        line.connect((parts.hostname, parts.port))
        # Request more data than all buffers can hold.
        line.settimeout(1)
        requests = 100_000 * f"GET {large_file} HTTP/1.1\r\nHost: x\r\n\r\n".encode()
        with pytest.raises(OSError, match=r"timed out|reset|Broken pipe"):
            line.sendall(requests)
        port = line.getsockname()[1]
        until(
            lambda: (
                port not in {connection.raddr.port for connection in process.net_connections("tcp") if connection.raddr}
            )
        )


def test_a_viewer_and_a_request_in_progress_stay(serve: Serving) -> None:
    server = serve(QUORUMSCOPE_REQUEST_TIMEOUT=str(TIMEOUT_S))
    # With polling, the server answers only if there's news, or after 10 s.
    with Client(server) as viewer, Client(server, "polling") as polling:
        room = viewer.open()
        polling.join(room)
        time.sleep(2 * TIMEOUT_S)
        before = len(polling.frames)
        viewer.do("write", client="A", key="x", value="apple")
        polling.until(lambda: len(polling.frames) > before)


def test_idle_connections_do_not_lock_out_others_at_the_same_address(serve: Serving) -> None:
    server = serve(QUORUMSCOPE_MEMORY="10")
    with Client(server) as viewer, ExitStack() as lines:
        room = viewer.open()
        idle = [lines.enter_context(connect(server)) for _ in range(100)]
        with Client(server) as newcomer:
            newcomer.join(room)
            before = len(viewer.frames)
            newcomer.do("write", client="A", key="x", value="apple")
            viewer.until(lambda: len(viewer.frames) > before)
        until(lambda: still_open(idle) <= 50)


@needs_linux
@pytest.mark.release("server")
def test_idle_connections_from_many_addresses_leave_open_files_for_others(serve: Serving) -> None:
    files = 250
    server = serve(f"ulimit -n {files}")
    assert resource.prlimit(server.pid, resource.RLIMIT_NOFILE) == (files, files)
    with Client(server) as viewer, ExitStack() as lines:
        room = viewer.open()
        idle = [lines.enter_context(connect(server, f"127.0.0.{2 + number % 100}")) for number in range(2 * files)]
        with Client(server) as newcomer:
            newcomer.join(room)
        assert 0 < still_open(idle) <= files - OTHER_FILES
        assert server.complaints == ""
