"""A server with low limits. Each limit says when to try again, and doesn't affect others.

The server trusts a proxy's headers, so that each test can have its own address.
"""

import contextlib
import http.client
import itertools
import json
import select
import time
from collections.abc import Callable, Iterator
from typing import Any
from urllib.parse import urlsplit

import pytest

from tests.support.clients import Raw
from tests.support.http_client import Answer
from tests.support.links import log
from tests.support.server import ANSWER_WITHIN_S, Server

_networks = itertools.count(1)

# A machine has to be fast enough to reach a limit within its period.
pytestmark = pytest.mark.slow

# Short periods, so that a test can reach a limit and wait until it's over.
LIMITS = {
    "QUORUMSCOPE_PROXIES": "1",
    "QUORUMSCOPE_CLASS_CREATORS": "everyone",
    "QUORUMSCOPE_COMMANDS": "8/3 seconds",
    "QUORUMSCOPE_KILOBYTES": "20/3 seconds",
    "QUORUMSCOPE_NEW_ROOMS": "4/3 seconds",
    "QUORUMSCOPE_MEGABYTES_STORED": "1/minute",
    "QUORUMSCOPE_WRONG_CODES": "3/3 seconds",
}


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("data"), **LIMITS) as server:
        yield server
        assert server.is_running, server.errors
        assert server.stop() == 0
        assert "Traceback" not in server.errors, server.errors


class Network:
    """An IP address, and the requests that come from it."""

    def __init__(self, server: Server) -> None:
        self.server = server
        self.address = f"203.0.113.{next(_networks)}"
        self.lines: list[Raw] = []

    @property
    def header(self) -> dict[str, str]:
        return {"X-Forwarded-For": self.address}

    def line(self) -> Raw:
        self.lines.append(Raw(self.server, header=self.header))
        return self.lines[-1]

    def request(self, method: str, path: str, body: Any = None, accept: str = "*/*", **more: str) -> Answer:
        connection = http.client.HTTPConnection(urlsplit(self.server.address).netloc, timeout=ANSWER_WITHIN_S)
        headers = self.header | {"Content-Type": "application/json", "Accept": accept} | more
        with contextlib.closing(connection):
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            answer = connection.getresponse()
            return Answer(answer.status, {name.lower(): value for name, value in answer.headers.items()}, answer.read())


@pytest.fixture
def network(server: Server) -> Iterator[Callable[[], Network]]:
    """Create networks with their own addresses, and close their connections."""
    made: list[Network] = []

    def make() -> Network:
        made.append(Network(server))
        return made[-1]

    yield make
    for opened in made:
        for line in opened.lines:
            line.close()


def until_refused(ask: Callable[[], Any]) -> Any:
    """Send requests until one is refused, and return the error."""
    for _ in range(50):
        answer = ask()
        if not answer["accepted"]:
            return answer["error"]
    raise AssertionError("nothing was refused")


def wait(retry_s: int) -> None:
    assert 1 <= retry_s <= 3
    time.sleep(retry_s + 0.1)


def command(line: Raw, kind: str, **fields: Any) -> Any:
    return line.ask("command", {"command": {"type": kind, **fields}})


def test_a_client_over_the_limit_can_continue_after_retry_s(
    network: Callable[[], Network],
) -> None:
    here = network()
    fast, calm = here.line(), here.line()
    room = fast.ask("open", {"seed": 1})["room"]
    assert calm.ask("join", {"room": room})["accepted"]
    error = until_refused(lambda: command(fast, "write", client="A", key="x", value="1"))
    assert error["code"] == "too_fast"
    assert "8 in 3 s" in error["sentence"]
    assert f"again in {error['retry_s']} s" in error["sentence"]
    # Refused requests changed nothing, and other viewers still get answers.
    assert calm.ask("digest", {})["seq"] == 7
    wait(error["retry_s"])
    accepted = command(fast, "crash", node="n1")
    assert (accepted["accepted"], accepted["seq"]) == (True, 8)


def test_large_bodies_are_refused_unread(network: Callable[[], Network]) -> None:
    line = network().line()
    assert line.ask("open", {})["accepted"]
    error = line.ask("unpack", {"packed": "x" * 30_000})["error"]
    assert error["code"] == "too_much"
    assert line.ask("digest", {})["error"]["code"] == "too_much"
    wait(error["retry_s"])
    assert line.ask("digest", {})["seq"] == 0


def test_a_room_that_replaces_another_is_no_new_room(network: Callable[[], Network]) -> None:
    line = network().line()
    for _ in range(3):
        assert line.ask("lesson", {"slug": "one-leader", "step": "order", "replaces": True})["accepted"]
        assert line.ask("rewind", {"at_us": 0, "running": True})["accepted"]


def test_too_many_new_rooms_are_refused_and_you_stay_in_your_room(
    network: Callable[[], Network],
) -> None:
    here = network()
    lines = [here.line(), here.line()]
    made: list[str] = []

    def make() -> Any:
        answer = lines[len(made) % 2].ask("open", {})
        made.append(answer.get("room"))
        return answer

    error = until_refused(make)
    assert (error["code"], len(made)) == ("too_many_rooms", 5)
    assert "limit is 4 in" in error["sentence"]
    assert lines[0].ask("digest", {})["accepted"]
    # The limit also applies to other ways of creating rooms.
    for event, payload in (
        ("copy", {"room": made[0]}),
        ("fork", {"at_us": 0}),
        ("rewind", {"at_us": 0, "running": True}),
        ("lesson", {"slug": "one-leader", "step": "one-write"}),
    ):
        refusal = lines[0].ask(event, payload)["error"]
        assert refusal["code"] == "too_many_rooms", event
    assert lines[1].ask("start_over", {})["error"]["code"] == "too_many_rooms"
    # Classes have their own count, so that strangers can't keep a teacher from creating one.
    statuses = [here.request("POST", "/classes", {"title": "One more"}).status for _ in range(5)]
    assert statuses == [200, 200, 200, 200, 429]
    assert network().line().ask("open", {})["accepted"]
    wait(error["retry_s"])
    assert lines[0].ask("open", {})["accepted"]


def test_copies_of_a_long_log_cost_what_they_store(network: Callable[[], Network]) -> None:
    here = network().line()
    room = here.ask("unpack", {"packed": log(*[{"type": "pause"}, {"type": "run"}] * 1_500)})["room"]
    assert [here.ask("copy", {"room": room})["accepted"] for _ in range(2)] == [True, True]
    assert here.ask("copy", {"room": room})["error"]["code"] == "too_much_stored"
    assert here.ask("digest", {})["accepted"]
    assert network().line().ask("copy", {"room": room})["accepted"]


def test_pages_get_an_error_page_and_programs_get_json(network: Callable[[], Network]) -> None:
    here = network()

    def guess(accept: str = "*/*") -> Answer:
        return here.request("POST", "/classes/find", {"code": "XXXXXX"}, accept)

    assert [guess().status for _ in range(4)] == [404, 404, 404, 429]
    page = guess("text/html")
    assert (page.status, page.headers["content-type"]) == (429, "text/html; charset=utf-8")
    assert "Try again in" in page.text
    response = guess()
    assert response.error["retry_s"] == int(response.headers["retry-after"])
    assert here.request("GET", "/glossary").status == 200


def test_the_rooms_of_a_live_class_count_by_socket_and_by_http(network: Callable[[], Network]) -> None:
    here = network()
    own_class = json.loads(here.request("POST", "/classes", {"title": "Quorums"}).content)
    line = here.line()
    assert line.ask("enter", {"token": own_class["token"]})["accepted"]
    sandbox = {"command": {"type": "go_to_item", "chapter": "replication", "place": 5}}
    error = until_refused(lambda: line.ask("class", sandbox))
    assert error["code"] == "too_many_rooms"
    by_http = here.request(
        "POST", f"/classes/{own_class['class_id']}/commands", sandbox, Authorization=f"Bearer {own_class['token']}"
    )
    assert by_http.error["code"] == "too_many_rooms"
    assert line.ask("class", {"command": {"type": "set_mode", "mode": "solo"}})["error"]["code"] == "too_many_rooms"
    # You can always return to the class cluster.
    assert line.ask("class", {"command": {"type": "set_mode", "mode": "watch"}})["accepted"]
    wait(error["retry_s"])
    assert line.ask("class", sandbox)["accepted"]


def test_join_codes_cannot_be_guessed_for_long(network: Callable[[], Network]) -> None:
    teacher, guesser = network(), network()
    own_class = json.loads(teacher.request("POST", "/classes", {"title": "Quorums"}).content)
    right = {"code": own_class["code"]}
    for _ in range(3):
        wrong = guesser.request("POST", "/classes/find", {"code": "XXXXXX"})
        assert (wrong.status, wrong.error["code"]) == (404, "unknown_code")
    # Now even the right code is refused.
    response = guesser.request("POST", "/classes/find", right)
    assert (response.status, response.error["code"]) == (429, "too_many_guesses")
    joining = guesser.request("POST", f"/classes/{own_class['class_id']}/members", right | {"name": "Ada"})
    assert joining.status == 429
    assert teacher.request("POST", "/classes/find", right).status == 200
    wait(response.error["retry_s"])
    assert guesser.request("POST", "/classes/find", right).status == 200


def test_wrong_codes_do_not_keep_a_lecture_hall_out_of_its_class(network: Callable[[], Network]) -> None:
    hall = network()
    created = json.loads(hall.request("POST", "/classes", {"title": "Quorums"}).content)
    guesses = [hall.request("POST", "/classes/find", {"code": "XXXXXX"}).status for _ in range(4)]
    assert guesses == [404, 404, 404, 429]
    right = {"code": created["code"].lower()}
    assert hall.request("POST", "/classes/find", right).status == 200
    assert hall.request("POST", f"/classes/{created['class_id']}/members", right | {"name": "Ada"}).status == 200


def test_one_address_cannot_take_all_processes(server: Server, network: Callable[[], Network]) -> None:
    here, elsewhere = network(), network()
    with contextlib.ExitStack() as open_lines:
        first, second = (http.client.HTTPConnection(urlsplit(server.address).netloc, timeout=20) for _ in range(2))
        for connection in (first, second):
            open_lines.callback(connection.close)
            connection.request("GET", "/staleness?n=9&r=5&w=5&trials=100000", headers=here.header)
        assert b"progress" in first.getresponse().readline()
        assert elsewhere.request("GET", "/scenarios/five-masters/history").status == 200
        assert select.select([second.sock], [], [], 0)[0] == [], "the second one waits for the first"
