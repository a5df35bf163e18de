"""The outermost WSGI app counts each request's memory, and refuses what doesn't fit."""

import io
from contextlib import ExitStack
from typing import Any

import pytest

from tests.support.connections import NotingSocket, idle_processor, new_connection
from webapp.server import CONNECTION, HAS_LEFT, SOCKETS
from webapp.server.http import connections
from webapp.server.http.connections import PIECE_BYTES, Connections, RequestTracker
from webapp.server.limits import tcp
from webapp.server.limits.scheduling import Processor
from webapp.server.memory import ROOM, Memory, Reservation
from webapp.server.monitoring import Metrics

IDLE = tcp._CONNECTION_BYTES
BUSY = IDLE + tcp._REQUEST_BYTES
TOO_LARGE = bytes(600_000)


class TrackedExchange:
    """One request to an app that answers with ``parts``."""

    def __init__(self, *parts: bytes | memoryview, proxies: int = 0, principal: str = "") -> None:
        def app(_environ: object, start_response: Any) -> Any:
            start_response("200 OK", [])
            return parts

        self.metrics = Metrics()
        self.memory = Memory(megabytes=4)
        self.connection = new_connection(self.memory)
        self.tracker = RequestTracker(
            app, Connections(10, 0, self.memory, idle_processor()), proxies, lambda _: principal, self.metrics
        )
        self.environ: dict[str, Any] = {"REMOTE_ADDR": "10.0.0.1", "REMOTE_PORT": "1", CONNECTION: self.connection}
        self.status = ""
        self.headers: dict[str, str] = {}

    def start(self, body: bytes = b"", path: str = "/", **environ: str) -> Any:
        self.environ |= {"REQUEST_METHOD": "POST" if body else "GET", "PATH_INFO": path, "wsgi.input": io.BytesIO(body)}
        self.environ |= environ
        return self.tracker(self.environ, self._start_response)

    def _start_response(self, status: str, headers: list[tuple[str, str]], _error: object = None, /) -> Any:
        self.status = status
        self.headers = dict(headers)


@pytest.mark.parametrize(("path", "copies", "in_progress"), [("/", 2, 1), (SOCKETS, 4, 0)])
@pytest.mark.parametrize("principal", ["", "Mia"])
@pytest.mark.parametrize("size", [5, PIECE_BYTES + 5])
def test_a_body_counts_until_the_response_is_closed(
    size: int, principal: str, path: str, copies: int, in_progress: int
) -> None:
    exchange = TrackedExchange(principal=principal)
    response = exchange.start(bytes(size), path)
    assert exchange.environ["wsgi.input"].getvalue() == bytes(size)
    assert exchange.environ[HAS_LEFT] == exchange.connection.has_left
    assert (exchange.connection.principal, exchange.connection.was_heard) == (principal, True)
    assert (exchange.memory.held, exchange.tracker.in_progress) == (BUSY + copies * size, in_progress)
    response.close()
    assert (exchange.memory.held, exchange.tracker.in_progress) == (IDLE, 0)
    assert exchange.environ["wsgi.input"].getvalue() == b""


@pytest.mark.parametrize(("principal", "is_closed"), [("class/Mia", False), ("", True)])
def test_a_flood_cannot_push_out_a_hand_in_while_it_arrives(
    monkeypatch: pytest.MonkeyPatch, principal: str, is_closed: bool
) -> None:
    exchange = TrackedExchange(principal=principal)

    def flood() -> None:
        for _ in range(100):
            new_connection(exchange.memory, "10.0.0.1").reserve_while_idle()

    monkeypatch.setattr(exchange.connection, "yield_control", flood)
    exchange.start(bytes(4 * PIECE_BYTES))
    assert exchange.connection.is_closed == is_closed


def test_reading_stops_just_above_the_largest_body(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(connections, "BODY_BYTES_MAX", 2 * PIECE_BYTES)
    exchange = TrackedExchange()
    exchange.start(TOO_LARGE)
    assert len(exchange.environ["wsgi.input"].read()) == 3 * PIECE_BYTES


def test_a_response_goes_out_in_pieces_whose_copies_count() -> None:
    exchange = TrackedExchange(b"hello", bytes(PIECE_BYTES + 1), memoryview(b"shared"))
    sizes = [(len(piece), exchange.memory.held - BUSY) for piece in exchange.start()]
    assert sizes == [(5, 15), (PIECE_BYTES, 3 * PIECE_BYTES + 1), (1, 3 * PIECE_BYTES + 1), (6, 3 * PIECE_BYTES)]


@pytest.mark.parametrize(("stream_bytes", "in_use"), [(0, 0), (7, BUSY + 7)])
def test_only_a_stream_is_in_use_between_its_parts(stream_bytes: int, in_use: int) -> None:
    exchange = TrackedExchange(b"hello")
    exchange.connection.stream_bytes = stream_bytes
    assert list(exchange.start()) == [b"hello"]
    assert exchange.memory.in_use(exchange.connection.network) == in_use


def test_a_response_that_does_not_fit_becomes_a_refusal() -> None:
    exchange = TrackedExchange(TOO_LARGE, b"rest")
    (refusal,) = exchange.start()
    assert b"memory_full" in refusal
    assert (exchange.headers["Connection"], exchange.connection.is_closed) == ("close", True)
    assert exchange.connection.socket.timeouts == [0.001]


def test_a_later_part_that_does_not_fit_cuts_the_response_off() -> None:
    exchange = TrackedExchange(b"hello", TOO_LARGE, b"rest")
    assert (list(exchange.start()), exchange.status, exchange.connection.is_closed) == ([b"hello"], "200 OK", True)


def test_a_request_that_does_not_fit_is_answered_unless_newer_ones_push_it_out() -> None:
    exchange = TrackedExchange(b"hello")
    Reservation(exchange.memory, ROOM, "10.0.0.1").record(500_000)
    exchange.start()
    assert (exchange.status, exchange.connection.is_closed) == ("200 OK", False)
    new_connection(exchange.memory, "10.0.0.1").reserve_while_idle()
    assert exchange.connection.is_closed


def test_a_request_is_refused_while_evicted_ones_have_not_ended() -> None:
    exchange = TrackedExchange()
    Reservation(exchange.memory, ROOM, "10.0.0.1").record(500_000)
    for _ in range(10):
        new_connection(exchange.memory, "10.0.0.1").reserve_while_idle()
    response = exchange.start()
    assert b"memory_full" in b"".join(response)
    response.close()
    assert (exchange.headers["Connection"], exchange.connection.is_closed) == ("close", True)
    assert exchange.metrics.limits_hit() == {"memory_full": 0}


def test_a_closed_connection_gets_a_timeout() -> None:
    exchange = TrackedExchange(b"hello")
    exchange.connection.close()
    assert (list(exchange.start(b"body")), exchange.status) == ([], "408 Request Timeout")
    assert exchange.headers == {"Content-Length": "0", "Connection": "close"}


@pytest.mark.parametrize(("proxies", "address"), [(0, "10.0.0.1"), (1, "10.0.0.3"), (2, "10.0.0.2"), (3, "10.0.0.1")])
def test_only_addresses_from_proxies_are_believed(proxies: int, address: str) -> None:
    exchange = TrackedExchange(proxies=proxies)
    exchange.start(HTTP_X_FORWARDED_FOR="10.0.0.2, 10.0.0.3")
    assert exchange.connection.network == address


def test_a_request_that_did_not_come_through_the_proxy_counts_for_its_peer() -> None:
    exchange = TrackedExchange(proxies=1)
    exchange.start()
    assert exchange.connection.network == "10.0.0.1"


@pytest.mark.parametrize(
    ("path", "query", "status"), [("/", "sid=1", 503), (SOCKETS, "", 503), (SOCKETS, "sid=1", 200)]
)
def test_a_stopping_server_only_continues_sessions(path: str, query: str, status: int) -> None:
    exchange = TrackedExchange()
    exchange.tracker.stopping = True
    exchange.start(path=path, QUERY_STRING=query)
    assert exchange.status.startswith(str(status))


@pytest.mark.parametrize("version", [{}, {"HTTP_SEC_WEBSOCKET_VERSION": "13"}])
def test_a_websocket_needs_a_version_and_gets_no_compression(version: dict[str, str]) -> None:
    exchange = TrackedExchange()
    exchange.start(b"", "/", HTTP_UPGRADE="websocket", HTTP_SEC_WEBSOCKET_EXTENSIONS="deflate", **version)
    assert ("HTTP_UPGRADE" in exchange.environ) == bool(version)
    assert "HTTP_SEC_WEBSOCKET_EXTENSIONS" not in exchange.environ


def test_the_connection_that_has_been_idle_longest_makes_room() -> None:
    memory = Memory()
    tracked = Connections(2, 0, memory, idle_processor())
    # The first round must leave nothing behind.
    for address in ("10.0.0.1", "10.0.0.2"):
        with tracked.open((address, 1), NotingSocket()) as busy, tracked.open((address, 2), NotingSocket()) as idle:
            tracked.busy((address, "1"))
            with tracked.open((address, 3), NotingSocket()) as new:
                assert [busy.is_closed, idle.is_closed, new.is_closed] == [False, True, False]
                assert (memory.held, new.network) == (3 * IDLE, address)
        assert memory.held == 0


def test_if_all_connections_are_busy_the_oldest_of_a_stranger_makes_room() -> None:
    tracked = Connections(20, 0, Memory(), idle_processor())
    with ExitStack() as stack:
        opened = []
        for port in range(21):
            opened.append(stack.enter_context(tracked.open(("10.0.0.1", port), NotingSocket())))
            opened[0].move("10.0.0.1", "class/Mia")
            tracked.busy(("10.0.0.1", str(port)))
        assert [port for port, connection in enumerate(opened) if connection.is_closed] == [1]


@pytest.mark.parametrize(
    ("header", "is_class_waiting", "waits"),
    [
        ("Cookie: Mia", True, False),
        ("authorization: Mia", True, False),
        ("Cookie: x", True, True),
        ("X: y", False, False),
    ],
)
def test_while_a_class_waits_a_strangers_new_connection_needs_a_turn(
    monkeypatch: pytest.MonkeyPatch, header: str, is_class_waiting: bool, waits: bool
) -> None:
    def principal_of(environ: dict[str, Any]) -> str:
        return "class/Mia" if "Mia" in (environ.get("HTTP_COOKIE"), environ.get("HTTP_AUTHORIZATION")) else ""

    monkeypatch.setattr(Processor, "is_class_waiting", is_class_waiting)
    tracked = Connections(10, 0, Memory(), idle_processor(), principal_of)
    with tracked.open(("10.0.0.1", 1), NotingSocket(f"GET / HTTP/1.1\r\n{header}\r\n\r\n".encode())) as connection:
        assert connection.was_heard == waits
