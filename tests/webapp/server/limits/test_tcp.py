"""What a connection reserves at each stage of a request, when it pauses, and when it's closed."""

import io
from contextvars import Context

import pytest

from engine.model.outcomes import Refused
from tests.support.connections import new_connection
from webapp.server.limits import tcp
from webapp.server.limits.tcp import LINE_BYTES_MAX, READS_PER_TURN, LimitedReader, TcpConnection
from webapp.server.memory import TINY_BYTES

IDLE = tcp._CONNECTION_BYTES
BUSY = IDLE + tcp._REQUEST_BYTES
HEADER = tcp._BYTES_PER_HEADER
VALUE = tcp._BYTES_PER_VALUE


@pytest.fixture
def connection() -> TcpConnection:
    return new_connection()


def held_and_in_use(connection: TcpConnection) -> tuple[int, int]:
    return connection.memory.held, connection.memory.in_use("here")


def test_memory_is_evictable_whenever_the_server_waits_for_the_client(connection: TcpConnection) -> None:
    connection.begin_request()
    connection.reserve_for_body(50)
    assert held_and_in_use(connection) == (BUSY + 100, BUSY + 100)
    connection.stream_bytes = 7
    connection.reserve_for_response(20)
    assert held_and_in_use(connection) == (BUSY + 127, 0)
    connection.continue_stream()
    assert held_and_in_use(connection) == (BUSY + 107, BUSY + 107)
    connection.reserve_while_idle()
    assert held_and_in_use(connection) == (IDLE, 0)
    assert connection.stream_bytes == 0


def test_the_largest_head_keeps_counting(connection: TcpConnection) -> None:
    for lines, most in ((2, 2), (1, 2), (3, 3)):
        head_bytes = most * (30 + HEADER)
        for _ in range(lines):
            connection.count_line(10)
        assert held_and_in_use(connection) == (IDLE + head_bytes, 0)
        connection.begin_request()
        assert connection.memory.held == BUSY + head_bytes
        connection.reserve_while_idle()


@pytest.mark.parametrize("excess", [0, 1])
def test_a_head_above_the_limit_closes_the_connection(connection: TcpConnection, excess: int) -> None:
    for size in (0, 0, tcp.HEAD_BYTES_MAX - HEADER + excess):
        connection.count_line(size)
    assert connection.is_closed == connection.socket.is_shut_down == bool(excess)


def test_a_sender_only_counts_until_the_end_of_the_request(connection: TcpConnection) -> None:
    connection.begin_request()
    connection.reserve_for_body(5)
    connection.move("there", "")
    assert connection.memory.in_use("there") == BUSY + 10
    connection.move("there", "Mia")
    assert (connection.network, connection.principal) == ("there", "Mia")
    connection.reserve_while_idle()
    assert (connection.network, connection.principal) == ("here", "")


@pytest.mark.parametrize(
    ("content", "width", "values"),
    [(b'"X"', 1, 0), (b'"\\u00e9"', 4, 0), ('"é"'.encode(), 4, 0), (b"[1,2]", 1, 2), (b'{"a":1}', 1, 3)],
)
def test_json_costs_its_copies_and_its_values(
    connection: TcpConnection, content: bytes, width: int, values: int
) -> None:
    connection.reserve_for_json(content)
    assert connection.memory.held == (2 + width) * len(content) + values * VALUE
    connection.reserve_for_message(content)
    assert connection.memory.held == (1 + 3 * width) * len(content) + values * VALUE


def test_json_with_too_many_values_never_fits(connection: TcpConnection) -> None:
    with pytest.raises(Refused) as refused:
        connection.reserve_for_json(b"{" * 200_000)
    assert (refused.value.code, refused.value.facts) == ("too_much_memory", {"megabytes": 25})


def test_the_text_of_a_message_counts_until_the_next_one_is_handled(connection: TcpConnection) -> None:
    connection.begin_request()
    connection.reserve_for_body(5)
    connection.begin_websocket()
    connection.end_message()
    assert connection.memory.held == 0
    connection.reserve_for_message(b"[1,2]")
    connection.end_message()
    assert connection.memory.held == 20
    connection.reserve_for_upload(3)
    assert connection.memory.held == 26
    connection.reserve_for_message(b"123")
    assert connection.memory.held == 32
    connection.end_message()
    assert connection.memory.held == 12


@pytest.mark.parametrize(("size", "in_use"), [(TINY_BYTES, TINY_BYTES), (TINY_BYTES + 4, 0)])
def test_a_tiny_upload_is_never_evicted(connection: TcpConnection, size: int, in_use: int) -> None:
    connection.reserve_for_upload(size // 2)
    assert held_and_in_use(connection) == (size, in_use)
    connection.reserve_for_message(bytes(size // 4))
    connection.end_message()
    assert held_and_in_use(connection) == (size, in_use)


def test_a_turn_of_tiny_chunks_closes_the_connection(connection: TcpConnection) -> None:
    for missing in (0, 0, 1):
        for _ in range(READS_PER_TURN - 1):
            connection.count_read(0)
        assert not connection.was_heard
        connection.count_read(tcp.BYTES_PER_TURN_MIN - missing)
        assert (connection.was_heard, connection.is_closed) == (True, bool(missing))
        connection.was_heard = False
    assert connection.has_left()


def test_only_lines_that_are_read_with_a_limit_belong_to_the_head(connection: TcpConnection) -> None:
    reader = LimitedReader(io.BytesIO(b"head\nbody"), connection)
    assert [reader.readline(0), reader.readline(2), reader.readline()] == [b"", b"he", b"ad\n"]
    assert [reader.read(1), reader.read()] == [b"b", b"ody"]
    assert (connection.head_bytes, reader.tell()) == (6 + 2 * HEADER, 9)


@pytest.mark.parametrize("size", [-1, LINE_BYTES_MAX + 1])
def test_nothing_is_read_after_a_line_that_is_too_long(connection: TcpConnection, size: int) -> None:
    reader = LimitedReader(io.BytesIO(bytes(3 * LINE_BYTES_MAX)), connection)
    assert (len(reader.readline(size)), connection.is_closed) == (LINE_BYTES_MAX, False)
    assert (reader.readline(), reader.read(1), connection.is_closed) == (b"", b"", True)


def test_an_error_while_reading_looks_like_the_end(connection: TcpConnection) -> None:
    unreadable = io.BufferedWriter(io.BytesIO())
    assert (LimitedReader(unreadable, connection).readline(), connection.is_closed) == (b"", True)


@pytest.mark.parametrize(("line", "is_closed"), [(b"a: b\r\n", False), (b"a: b\n", False), (b"a: b\rc: d\r\n", True)])
def test_a_line_cannot_hide_more_headers(connection: TcpConnection, line: bytes, is_closed: bool) -> None:
    read = LimitedReader(io.BytesIO(line), connection).readline(100)
    assert (read, connection.is_closed) == (b"" if is_closed else line, is_closed)


@pytest.mark.parametrize(
    ("principal", "ends_message", "group"), [("", True, "upload"), ("a/Mia", False, "upload"), ("a/Mia", True, None)]
)
def test_only_the_end_of_a_message_from_a_class_needs_no_turn(
    connection: TcpConnection, principal: str, ends_message: bool, group: str | None
) -> None:
    def group_after_yielding() -> str | None:
        connection.yield_control(ends_message=ends_message)
        return connection._processor.meter.payer.group or None

    connection.move("here", principal)
    assert Context().run(group_after_yielding) == group
