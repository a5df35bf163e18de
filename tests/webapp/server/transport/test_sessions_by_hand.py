"""A session's memory, heartbeat, and upgrade, without threads and on a clock that the test moves."""

from collections.abc import Callable
from contextlib import suppress
from typing import Any

import engineio.socket
import pytest
from engineio.packet import MESSAGE, PONG, Packet

from engine.model.outcomes import Refused
from tests.support.connections import ManualTime, new_connection
from webapp.server import CONNECTION
from webapp.server.limits.rates import Limits
from webapp.server.limits.tcp import TcpConnection
from webapp.server.memory import ROOM, Memory, Reservation
from webapp.server.monitoring import Metrics
from webapp.server.transport import sessions
from webapp.server.transport.sessions import Session
from webapp.settings import ServerSettings

HEAD = 50
POLLING = sessions._SESSION_BYTES + HEAD
WEBSOCKET = sessions._WEBSOCKET_BYTES
HELLO = sessions._BYTES_PER_PACKET + "hello".__sizeof__()
SETTINGS = ServerSettings()


@pytest.fixture(autouse=True)
def clock(monkeypatch: pytest.MonkeyPatch) -> ManualTime:
    clock = ManualTime()
    monkeypatch.setattr(sessions, "time", clock)
    return clock


@pytest.fixture
def memory() -> Memory:
    return Memory(megabytes=40)


@pytest.fixture
def connection(memory: Memory) -> TcpConnection:
    connection = new_connection(memory)
    connection.head_bytes = HEAD
    return connection


@pytest.fixture
def session(connection: TcpConnection) -> Session:
    server: Any = engineio.Server(async_mode="threading", async_handlers=False)
    server.start_background_task = lambda task, **options: task(**options)
    socket: Any = engineio.socket.Socket(server, "sid")
    server.sockets["sid"] = socket
    Session.adopt(socket, {CONNECTION: connection}, Limits(SETTINGS, lambda: 0), Metrics())
    return socket


def upgrade(session: Any, connection: TcpConnection, meanwhile: Callable[[], object]) -> Any:
    """Open a WebSocket that lasts for one call, and return that call's result."""
    session.server._async = {"websocket": lambda *_: lambda *_: meanwhile()}
    return session._upgrade_websocket({CONNECTION: connection}, None)


def events_until_refused(session: Session) -> int:
    count = 0
    with suppress(Refused):
        while count < 1_000:
            session.count_event()
            count += 1
    return count


def test_a_session_is_evictable_until_it_is_admitted(session: Session, memory: Memory) -> None:
    assert (memory.held, memory.in_use("here")) == (POLLING, 0)
    session.admit()
    assert memory.in_use("here") == POLLING
    session.count_for("Mia")
    assert (session.principal, memory.in_use("here")) == ("Mia", 0)


@pytest.mark.parametrize(("is_upgraded", "copies"), [(False, 0), (True, 3)])
def test_packets_count_on_each_part_of_their_way(
    session: Session, memory: Memory, is_upgraded: bool, copies: int
) -> None:
    session.upgraded = is_upgraded
    for _ in range(2):
        session.send(Packet(MESSAGE, "hello"))
    assert memory.held == POLLING + 2 * HELLO
    assert [packet.encode() for packet in session.poll()] == ["4hello"] * 2
    sending = POLLING + 2 * copies * HELLO
    assert memory.held == sending
    session.count_direct(10)
    assert memory.held == sending + 30
    session.send(Packet(MESSAGE, "hello"))
    assert memory.held == sending + 30 + HELLO


def test_too_many_waiting_bytes_end_a_session(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sessions, "WAITING_MAX", HELLO)
    for is_closed in (False, True):
        session.send(Packet(MESSAGE, "hello"))
        assert session.closed == is_closed


@pytest.mark.parametrize("principal", ["", "Mia"])
def test_only_a_stranger_is_dropped_for_lack_of_memory(session: Session, principal: str) -> None:
    session.count_for(principal)
    session.count_direct(2_000_000)
    assert session.closed == (not principal)


@pytest.mark.parametrize(("end", "rest"), [(Session.close, ["4hello", "1"]), (Session.abort, [])])
def test_an_ended_session_leaves_nothing(session: Session, memory: Memory, end: Callable, rest: list[str]) -> None:
    session.send(Packet(MESSAGE, "hello"))
    allowed = events_until_refused(session)
    end(session)
    session.send(Packet(MESSAGE, "late"))
    session.count_direct(10)
    assert [packet.encode() for packet in session.poll()] == rest
    assert session.queue.qsize() == 1
    assert (session.poll(), memory.held, session.server.sockets) == ([], 0, {})
    assert events_until_refused(session) == allowed


@pytest.mark.parametrize(
    ("was_polling", "succeeds", "ends"), [(True, True, True), (True, False, False), (False, False, True)]
)
def test_a_session_ends_with_its_websocket_unless_it_can_still_poll(
    session: Session, connection: TcpConnection, memory: Memory, was_polling: bool, succeeds: bool, ends: bool
) -> None:
    def meanwhile() -> int:
        session.upgrading = session.direct = True
        session.upgraded = succeeds
        return memory.in_use("here")

    session.admit()
    session.connected = was_polling
    connection.begin_request()
    assert upgrade(session, connection, meanwhile) == POLLING + WEBSOCKET + (HEAD if was_polling else 0)
    assert (session.closed, connection.is_closed, memory.held) == (ends, ends, 0 if ends else POLLING)
    assert (session.upgrading, session.direct) == (False, None)


def test_a_websocket_holds_its_memory_until_it_ends(
    session: Session, connection: TcpConnection, memory: Memory
) -> None:
    def meanwhile() -> tuple[bool, int]:
        session.close(abort=True)
        return connection.is_closed, memory.held

    session.connected = True
    assert upgrade(session, connection, meanwhile) == (True, POLLING + WEBSOCKET + HEAD)
    assert memory.held == 0


def test_a_second_websocket_is_refused(session: Session, connection: TcpConnection) -> None:
    answer = upgrade(session, connection, lambda: upgrade(session, new_connection(), dict))
    assert answer["status"] == "400 BAD REQUEST"


def test_an_upgrade_without_room_is_refused(session: Session, connection: TcpConnection, memory: Memory) -> None:
    session.admit()
    Reservation(memory, ROOM, "here").record(5_000_000)
    assert upgrade(session, connection, dict)["status"] == "400 BAD REQUEST"
    assert not session.closed


@pytest.mark.parametrize("is_upgraded", [False, True])
def test_a_handled_message_is_let_go(
    session: Session, connection: TcpConnection, memory: Memory, is_upgraded: bool
) -> None:
    packet = Packet(MESSAGE, [1])

    def frees_memory() -> bool:
        session.upgraded = is_upgraded
        session.count_for("Mia")
        connection.reserve_for_message(b"[1]")
        before = memory.held
        session.receive(packet)
        return memory.held < before

    assert upgrade(session, connection, frees_memory) == is_upgraded
    assert (packet.data, connection.principal) == (None, "Mia")
    assert connection.socket.timeouts == [None] * is_upgraded


def test_a_part_of_a_message_breaks_the_silence(session: Session, connection: TcpConnection) -> None:
    def closing_second() -> int | None:
        for second in range(50):
            connection.was_heard |= second == 10
            session.tick(0, 0)
            if session.closed:
                return second
        return None

    assert upgrade(session, connection, closing_second) == 31


def test_pings_go_out_every_ten_seconds(session: Session, clock: ManualTime) -> None:
    for second in range(1, 35):
        session.tick(clock.now_s + second, sessions.LATE_S)
        assert session.queue.qsize() == second // 10


def test_each_packet_counts_once(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    counted = []
    monkeypatch.setattr(Limits, "count_event", lambda _, *arguments: counted.append(arguments))
    session.server.on("message", lambda *_: session.count_event())
    session.receive(Packet(MESSAGE, "hello"))
    session.count_event()
    session.receive(Packet(PONG, [100]))
    assert counted == [("sid", 5), ("sid", 0), ("sid/others", 5)]


@pytest.mark.parametrize(("waits_s", "seconds"), [([0.5, 0.5], 0), ([1], 1), ([1, 1.5], 2)])
def test_each_second_of_waiting_allows_another_of_events(
    session: Session, clock: ManualTime, waits_s: list[float], seconds: int
) -> None:
    def answer_slowly(_sid: str, wait_s: float) -> None:
        clock.now_s += wait_s

    per_second = events_until_refused(session)
    session.server.on("message", answer_slowly)
    for wait_s in waits_s:
        session.receive(Packet(MESSAGE, wait_s))
    assert events_until_refused(session) == seconds * per_second


def test_the_heartbeat_says_how_late_it_is(
    session: Session, clock: ManualTime, monkeypatch: pytest.MonkeyPatch
) -> None:
    delays_s = iter([0, 2])
    ticks = []

    def sleep(seconds: float) -> None:
        clock.now_s += seconds + next(delays_s)

    monkeypatch.setattr(session, "tick", lambda *times: ticks.append(times))
    with pytest.raises(StopIteration):
        sessions.beat_forever([session], sleep)
    assert ticks == [(101, 0), (104, 2)]
