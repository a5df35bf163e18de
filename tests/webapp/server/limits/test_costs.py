"""What a request can cost the server, on both network libraries."""

import json
import select
import socket
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, suppress
from urllib.parse import urlsplit

import psutil
import pytest
import websocket

from engine import ENGINE_VERSION
from tests.support.classroom import new_class
from tests.support.clients import Client, Raw
from tests.support.http_client import fetch
from tests.support.jobs import is_there, wait_until, workers_of
from tests.support.server import ANSWER_WITHIN_S, Server
from tools.programs import needs_linux
from webapp.runs.replay import pack
from webapp.server.jobs.pool import JOB_S_MAX
from webapp.store.log_store import Entry, RoomRow


@pytest.fixture(scope="module", params=["eventlet", "gevent"])
def server(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("costs"), QUORUMSCOPE_ASYNC=request.param, QUORUMSCOPE_METRICS="on") as made:
        yield made
    assert "Traceback" not in made.errors, made.errors


def begin(server: Server, request: str, length: int = 0) -> socket.socket:
    """Send the head of a request."""
    site = urlsplit(server.address)
    connection = socket.create_connection((site.hostname, site.port), ANSWER_WITHIN_S)
    connection.sendall(f"{request} HTTP/1.1\r\nHost: {site.netloc}\r\nContent-Length: {length}\r\n\r\n".encode())
    return connection


def metric(server: Server, name: str) -> float:
    lines = fetch(server, "metrics").text.splitlines()
    return sum(float(line.split()[-1]) for line in lines if line.startswith(f"quorumscope_{name}"))


@pytest.mark.slow
@needs_linux
def test_a_connection_has_no_large_buffer(server: Server) -> None:
    count = 400
    process = psutil.Process(server.pid)
    assert fetch(server, "healthz").status == 200
    # The first wait for the disk starts threads, whose stacks would count.
    new_class(server)
    # A buffer only becomes resident once a client fills it, so count all memory that's writable.
    before = process.memory_info().data
    with ExitStack() as connections:
        for _ in range(count):
            assert connections.enter_context(begin(server, "GET /healthz")).recv(1)
        assert (process.memory_info().data - before) / count < 64_000


@pytest.mark.slow
def test_a_job_ends_before_its_first_line_if_its_visitor_leaves(server: Server) -> None:
    path = "scenarios/five-masters/history"
    assert fetch(server, path).status == 200
    children = workers_of(server.pid)
    # Now the next job never says anything.
    for child in children:
        child.suspend()
    with closing(begin(server, f"GET /{path}")) as running:
        with closing(begin(server, f"GET /{path}")):
            wait_until(lambda: metric(server, "jobs_waiting") == 1)
        wait_until(lambda: metric(server, "jobs_waiting") == 0)
        assert all(is_there(child.pid) for child in children)
        # Data that the server hasn't read must not hide the end of the connection.
        running.sendall(b"GET /")
    left_s = time.monotonic()
    wait_until(lambda: not all(is_there(child.pid) for child in children))
    assert time.monotonic() - left_s < JOB_S_MAX / 2
    for child in children:
        with suppress(psutil.NoSuchProcess):
            child.resume()
    assert fetch(server, path).status == 200


@pytest.mark.slow
def test_a_replay_ends_if_its_visitor_leaves(server: Server) -> None:
    workload = Entry(1, 0, "", '{"type":"workload","rate":20000}')
    packed = pack(RoomRow("", ENGINE_VERSION, "five-masters", 1, 10**12), [workload])
    before = metric(server, "requests_refused_total")
    with ExitStack() as visitors:
        for _ in range(5):
            visitors.enter_context(Raw(server)).send(f"421{json.dumps(['unpack', {'packed': packed}])}")
    wait_until(lambda: metric(server, "requests_refused_total") >= before + 5)
    assert metric(server, 'requests_refused_total{code="too_long"}') == 0


@pytest.mark.slow
def test_stalled_uploads_make_room_for_others_at_their_address(server: Server) -> None:
    with ExitStack() as uploads:
        stalled = [uploads.enter_context(begin(server, "POST /linearizability/check", 4_000_000)) for _ in range(30)]
        for upload in stalled:
            with suppress(OSError):
                upload.sendall(b" " * 3_000_000)
        # The server has ended those that can be read.
        wait_until(lambda: len(select.select(stalled, [], [], 0)[0]) >= 18)
        assert fetch(server, "classes/mine", b" " * 10_000).status == 400
        wait_until(lambda: fetch(server, "classes/mine", b" " * 1_000_000).status == 400)
    wait_until(lambda: metric(server, "memory_reserved_bytes") < 1_000_000)


@pytest.mark.slow
def test_a_message_that_never_ends_closes_the_connection(server: Server) -> None:
    with Raw(server) as raw, pytest.raises((OSError, websocket.WebSocketConnectionClosedException)):  # noqa: PT012
        # A mask of zeros leaves the data as it is.
        rest = b"\xff" + (1_000_000).to_bytes(8) + bytes(4) + b" " * 1_000_000
        for opcode in (b"\x01", *[b"\x00"] * 100):
            raw.socket.sock.sendall(opcode + rest)
    with Client(server) as other:
        other.open()
