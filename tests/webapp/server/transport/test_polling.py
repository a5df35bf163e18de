"""Without WebSockets, every packet of a POST is handled in order, or the client finds out that it wasn't."""

import http.client
import json
from collections.abc import Iterable
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest

from tests.support.server import ANSWER_WITHIN_S, UNLIMITED, Server

SETTINGS = UNLIMITED


class Poller:
    """A client in a new room. Unlike the library's, it decides what each POST contains."""

    def __init__(self, server: Server) -> None:
        self._host = urlsplit(server.address).netloc
        self._path = "/socket.io/?EIO=4&transport=polling"
        self._path += "&sid=" + json.loads(self.send("GET")[1][1:])["sid"]
        self.send("POST", b'40\x1e420["open",{}]')
        self.answers(1)

    def send(self, method: str, body: bytes | Iterable[bytes] | None = None) -> tuple[int, str]:
        with closing(http.client.HTTPConnection(self._host, timeout=ANSWER_WITHIN_S)) as connection:
            connection.request(method, self._path, body)
            answer = connection.getresponse()
            return answer.status, answer.read().decode()

    def answers(self, count: int) -> list[dict[str, Any]]:
        answers: list[dict[str, Any]] = []
        while len(answers) < count:
            status, text = self.send("GET")
            assert status == 200, f"the session ended after {len(answers)} answers"
            acknowledgments = [packet for packet in text.split("\x1e") if packet.startswith("43")]
            answers += [json.loads(packet.lstrip("0123456789"))[0] for packet in acknowledgments]
        return answers


def burst(count: int) -> bytes:
    packet = b'42%d["command",{"command":{"type":"set_speed","speed":0.%04d}}]'
    return b"\x1e".join(packet % (number, number + 100) for number in range(1, count + 1))


@pytest.mark.parametrize("is_chunked", [False, True])
def test_a_burst_arrives_in_order(server: Server, is_chunked: bool) -> None:
    poller = Poller(server)
    # A proxy may pass a body on without its length.
    assert poller.send("POST", [burst(200)] if is_chunked else burst(200))[0] == 200
    assert [answer["seq"] for answer in poller.answers(200)] == list(range(1, 201))


@pytest.mark.parametrize("garbage", [b"x", b"\xff", b"ba", b"d=4"])
def test_a_post_that_cannot_be_read_ends_the_session(server: Server, garbage: bytes) -> None:
    poller = Poller(server)
    assert poller.send("POST", garbage + b"\x1e" + burst(1))[0] == 400
    assert poller.send("GET")[0] == 400
    assert server.complaints == ""


def test_over_the_rate_limit_each_command_is_refused_and_a_flood_ends_the_session(tmp_path: Path) -> None:
    with Server(tmp_path, QUORUMSCOPE_COMMANDS="20/minute") as server:
        poller = Poller(server)
        assert poller.send("POST", burst(25))[0] == 200
        assert [answer["accepted"] for answer in poller.answers(25)] == [True] * 19 + [False] * 6
        assert poller.send("POST", burst(10_000))[0] == 400
