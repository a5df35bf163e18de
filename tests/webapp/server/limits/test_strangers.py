"""A student gets in, whatever strangers at the same address hold."""

import json
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from pathlib import Path

import pytest
from websocket import WebSocketException

from tests.support.classroom import Class, Person, call, new_class
from tests.support.clients import Raw
from tests.support.server import Server
from webapp.classroom.people import cookies

# About 35 sockets fill an address's share of this.
MEMORY_MB = "20"
MANY = 60


@pytest.fixture
def lecture(tmp_path: Path) -> Iterator[Class]:
    with Server(tmp_path, QUORUMSCOPE_MEMORY=MEMORY_MB) as server:
        taught = new_class(server)
        taught.go_live()
        yield taught


def is_open(socket: Raw) -> bool:
    """Return True if a socket still gets answers. This request doesn't make it worth keeping."""
    with suppress(OSError, WebSocketException, AssertionError):
        return socket.ask("no such event", {})["error"]["code"] == "unknown_event"
    return False


def cookie_of(lecture: Class, token: str) -> dict[str, str]:
    answer = call(lecture.server, "POST", cookies.PATH, {"keep": [{"token": token}]})
    return {"Cookie": answer.headers["set-cookie"].partition(";")[0]}


def test_idle_sockets_go_first(lecture: Class) -> None:
    with ExitStack() as stack:
        learner = stack.enter_context(Raw(lecture.server))
        assert learner.ask("open", {})["accepted"]
        idle = [stack.enter_context(Raw(lecture.server)) for _ in range(MANY)]
        assert [is_open(socket) for socket in (learner, idle[0], idle[-1])] == [True, False, True]
        assert stack.enter_context(Person(lecture.server, lecture.join("Ada"))).view["stage"]
    lecture.server.wait_for_log("refused code=memory_full")


def test_a_student_joins_while_strangers_use_the_whole_share(lecture: Class) -> None:
    with ExitStack() as stack:
        answers = [stack.enter_context(Raw(lecture.server)).ask("digest", {}) for _ in range(MANY)]
        assert [answers[place]["error"]["code"] for place in (0, -1)] == ["not_in_a_room", "memory_full"]
        assert call(lecture.server, "GET", f"join/{lecture.code}").status == 200
        student = stack.enter_context(Raw(lecture.server))
        assert student.ask("enter", {"token": lecture.join("Ada")})["accepted"]


@pytest.mark.parametrize("end", [None, *(pytest.param(end, marks=pytest.mark.slow) for end in ("removal", "deletion"))])
def test_a_cookie_protects_a_new_socket_for_as_long_as_its_access_lasts(lecture: Class, end: str | None) -> None:
    token = lecture.join("Ada")
    cookie = cookie_of(lecture, token)
    if end == "removal":
        lecture.do("remove_members", members=["m1"])
    elif end == "deletion":
        assert lecture.call("DELETE").status == 200
    with ExitStack() as stack:
        student = stack.enter_context(Raw(lecture.server, header=cookie))
        for _ in range(MANY):
            stack.enter_context(Raw(lecture.server))
        assert is_open(student) == (end is None)


def test_that_cookie_gives_no_access(lecture: Class) -> None:
    value = cookie_of(lecture, lecture.token)["Cookie"].removeprefix(f"{cookies.PRIORITY}=")
    assert lecture.call("GET", token=value).error["code"] == "bad_token"
    answer = call(lecture.server, "POST", cookies.PATH, {"keep": [{"token": value}]})
    assert json.loads(answer.content) == []
