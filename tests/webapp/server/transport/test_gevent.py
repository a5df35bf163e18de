"""Long and invalid messages on gevent, the other server library. test_sockets.py runs on it, too."""

import contextlib
import os
from collections.abc import Iterator

import pytest
import websocket

from tests.support.clients import Client, Raw
from tests.support.server import Server
from webapp.server.transport.codec import PACKET_BYTES_MAX

# limits/test_costs.py has the sample that runs each time.
pytestmark = pytest.mark.release("server")


@pytest.fixture(scope="module", autouse=True)
def on_gevent() -> Iterator[None]:
    """Run all servers on gevent, including those of the fixtures."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setitem(os.environ, "QUORUMSCOPE_ASYNC", "gevent")
        yield


def test_the_server_runs_on_gevent(server: Server) -> None:
    server.wait_for_log("async_mode=gevent")


def test_a_long_message_gets_an_answer(server: Server) -> None:
    with Raw(server) as raw, Client(server) as other:
        other.open()
        value = "é" * 400_000
        raw.send(f'421["command",{{"command":{{"type":"write","client":"A","key":"x","value":"{value}"}}}}]')
        other.resync()
        assert raw.answer(1)["error"]["code"] == "invalid"


def _is_ended(raw: Raw) -> bool:
    """Return True if the server closes the connection, and False if it's only silent."""
    try:
        while raw.socket.recv():
            pass
    except websocket.WebSocketTimeoutException:
        return False
    except websocket.WebSocketException, OSError:
        return True
    return True


@pytest.mark.parametrize("pieces", [1, 2])
def test_a_message_over_the_limit_closes_the_connection(server: Server, pieces: int) -> None:
    """The message comes in one piece, or in two that are each within the limit."""
    piece = "x" * (PACKET_BYTES_MAX // pieces + 1)
    with Raw(server) as raw, Client(server) as other:
        with contextlib.suppress(OSError):  # The server doesn't have to read all of it.
            for number in range(pieces):
                kind = websocket.ABNF.OPCODE_CONT if number else websocket.ABNF.OPCODE_TEXT
                raw.socket.send_frame(websocket.ABNF(int(number == pieces - 1), 0, 0, 0, kind, 1, piece))
        assert _is_ended(raw)
        other.open()


def test_invalid_utf_8_closes_the_connection(server: Server) -> None:
    with Raw(server) as raw:
        raw.socket.send(b'42["open",{"seed":\xff}]', websocket.ABNF.OPCODE_TEXT)
        assert _is_ended(raw)


def test_a_ping_in_the_middle_of_a_message_is_answered(server: Server) -> None:
    with Raw(server) as raw:
        raw.socket.send_frame(websocket.ABNF(0, 0, 0, 0, websocket.ABNF.OPCODE_TEXT, 1, '421["op'))
        raw.socket.ping("plum")
        while (frame := raw.socket.recv_frame()).opcode != websocket.ABNF.OPCODE_PONG:
            pass
        assert frame.data == b"plum"
        raw.socket.send_frame(websocket.ABNF(1, 0, 0, 0, websocket.ABNF.OPCODE_CONT, 1, 'en",{}]'))
        assert raw.answer(1)["accepted"]


@pytest.mark.parametrize("text", ["", "x"])
def test_an_invalid_packet_leaves_no_address_in_the_log(server: Server, text: str) -> None:
    with Raw(server) as raw:
        raw.send(text)
        assert _is_ended(raw)
    with Client(server) as other:
        other.open()
    assert server.complaints == ""
