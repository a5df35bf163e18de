"""Waiting for the server never counts as silence, and every packet counts toward the limits."""

import socket
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

import engineio.socket
import psutil
import pytest
from engineio.exceptions import SocketIsClosedError
from engineio.packet import MESSAGE, NOOP, PING, PONG, UPGRADE, Packet

from tests.support.classroom import new_class
from tests.support.clients import Client, Raw
from tests.support.connections import idle_processor
from tests.support.floods import frame
from tests.support.jobs import wait_until, workers_of
from tests.support.server import Server
from webapp.server import CONNECTION
from webapp.server.limits.rates import Limits
from webapp.server.limits.tcp import TcpConnection
from webapp.server.memory import ROOM, Memory, Reservation
from webapp.server.monitoring import Metrics
from webapp.server.transport.sessions import Session
from webapp.settings import ServerSettings

# Longer than the library's timeouts.
WAIT_S = 25


@pytest.fixture
def memory() -> Memory:
    return Memory(megabytes=40)


@pytest.fixture
def session(memory: Memory) -> Iterator[Session]:
    """A polling client's session. The clock of its rate limits is frozen."""
    adopted: Any = engineio.socket.Socket(engineio.Server(async_mode="threading", async_handlers=False), "sid")
    with socket.socket() as unconnected:
        connection = TcpConnection(unconnected, memory, "here", idle_processor())
        Session.adopt(adopted, {CONNECTION: connection}, Limits(ServerSettings(), lambda: 0), Metrics())
        adopted.admit()
        yield adopted


def tick(session: Session, seconds: int, late_s: float = 0) -> None:
    for second in range(1, seconds + 1):
        session.tick(time.monotonic() + second, late_s)


def accepts(session: Session, kind: int = PONG) -> bool:
    with suppress(SocketIsClosedError):
        session.receive(Packet(kind))
        return True
    return False


def test_a_silent_session_ends_and_leaves_nothing(session: Session, memory: Memory) -> None:
    for _ in range(2):
        tick(session, 20)
        assert accepts(session)
    tick(session, 21)
    assert not accepts(session)
    wait_until(lambda: memory.held == 0)


def test_a_session_whose_request_waits_stays_and_gets_its_pings(session: Session) -> None:
    session.server.on("message", lambda *_: tick(session, 100))
    session.receive(Packet(MESSAGE, "slow"))
    assert accepts(session)
    assert [packet.encode() for packet in session.poll()].count(str(PING)) >= 10


def test_a_server_that_is_behind_blames_no_one(session: Session) -> None:
    tick(session, 30, late_s=1)
    # Ten for each second, all at the same time.
    for _ in range(300):
        session.count_event()
    assert accepts(session)


@pytest.mark.parametrize("kind", [PING, PONG, MESSAGE, UPGRADE, NOOP])
def test_a_flood_of_any_packet_ends_the_session(session: Session, kind: int) -> None:
    assert 60 < sum(accepts(session, kind) for _ in range(1_000)) < 200


def test_a_student_gets_a_large_frame_before_evicted_rooms_are_gone(session: Session, memory: Memory) -> None:
    session.count_for("students/Mia")
    for _ in range(20):
        Reservation(memory, ROOM, "here").offer(650_000)
    session.send(Packet(MESSAGE, "x" * 500_000))
    assert len(session.poll()) == 1


def test_packets_count_until_they_are_read(session: Session, memory: Memory) -> None:
    before = memory.held
    for _ in range(10):
        session.send(Packet(MESSAGE, "x" * 1_000_000))
        assert memory.held > before + 1_000_000
        session.poll()
        assert memory.held == before
    for _ in range(10):
        session.send(Packet(MESSAGE, "x" * 1_000_000))
    assert not accepts(session)
    assert session.poll() == []


@pytest.mark.slow
@pytest.mark.parametrize("async_mode", ["eventlet", pytest.param("gevent", marks=pytest.mark.release("server"))])
def test_requests_that_wait_for_long_get_their_answers(tmp_path: Path, async_mode: str) -> None:
    challenge = {"command": {"type": "go_to_item", "chapter": "c1", "place": 0}}
    with (
        Server(tmp_path, QUORUMSCOPE_ASYNC=async_mode) as server,
        Client(server) as by_websocket,
        Client(server, "polling") as by_polling,
        Raw(server) as silent,
        Raw(server) as uploader,
        ThreadPoolExecutor() as threads,
    ):
        known = new_class(server)
        known.add_chapter({"kind": "challenge", "name": "slow_mail"})
        for teacher in (by_websocket, by_polling):
            teacher.ask("enter", {"token": known.token})
        # One request waits for the child process that has checked the chapter, and the other waits for that request.
        with ExitStack() as frozen:
            for child in workers_of(server.pid):
                child.suspend()
                frozen.callback(child.resume)
            answers = [threads.submit(teacher.ask, "class", challenge) for teacher in (by_websocket, by_polling)]
            # On a slow network, one message can take as long.
            upload = frame(b'4299["open",{}%b]' % (b" " * 100))
            uploader.socket.sock.sendall(upload[:-WAIT_S])
            for byte in upload[-WAIT_S:]:
                time.sleep(1)
                uploader.socket.sock.sendall(bytes([byte]))
            assert uploader.ask("digest", {})["accepted"]
            assert [answer.result() for answer in answers if answer.done()] == []
        assert True in [answer.result()["accepted"] for answer in answers]
        # Read without answering, until the server has closed it.
        with suppress(ConnectionError):
            while silent.socket.sock.recv(1_000):
                pass


@pytest.mark.release("server")
@pytest.mark.parametrize("async_mode", ["eventlet", "gevent"])
def test_a_server_that_was_frozen_keeps_its_connections(tmp_path: Path, async_mode: str) -> None:
    with Server(tmp_path, QUORUMSCOPE_ASYNC=async_mode) as server, Raw(server) as viewer:
        viewer.ask("open", {})
        process = psutil.Process(server.pid)
        process.suspend()
        time.sleep(WAIT_S)
        process.resume()
        assert all(viewer.ask("digest", {})["accepted"] for _ in range(3))
