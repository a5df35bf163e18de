"""What ties a launch to its browser or its frame, and which pages a platform can show."""

import re
from collections.abc import Iterator
from typing import Any

import pytest
import requests

from tests.support.assignments import CHAPTER, Assigned
from tests.support.lti import IN_FRAME, connect, launch, log_in, register
from tests.support.moodle import Moodle
from tests.support.moodle.claims import LTI
from tests.support.moodle.model import User
from tests.support.server import UNLIMITED, Server
from tests.support.services import free_port

pytestmark = pytest.mark.server

IN_TAB = IN_FRAME | {"Sec-Fetch-Dest": "document"}


class Course:
    def __init__(self, moodle: Moodle, server: Server) -> None:
        self.moodle = moodle
        self.address = server.address
        self.week = Assigned(server)
        self.id = self.week.known.id
        [tool] = moodle.tools.values()
        self.activity = moodle.add_activity(moodle.course, tool, "Week", f"{self.id}.{CHAPTER}")
        connect(moodle, self.activity, self.week.known.token)

    def claims(self, user: User, **changes: Any) -> dict[str, Any]:
        return self.moodle.claims(user, self.activity) | {f"{LTI}/{name}": value for name, value in changes.items()}


@pytest.fixture(scope="module")
def course(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Course]:
    folder = tmp_path_factory.mktemp("lti")
    with Moodle() as moodle:
        port = free_port()
        settings = register(folder, moodle.settings(moodle.add_tool(f"http://127.0.0.1:{port}/")))
        with Server(folder / "data", **UNLIMITED, **settings, PORT=str(port)) as server:
            yield Course(moodle, server)


def ancestors(answer: requests.Response) -> list[str]:
    return re.findall(r"frame-ancestors ([^;]*)", answer.headers["Content-Security-Policy"])


@pytest.mark.parametrize(("start", "end"), [(IN_FRAME, IN_TAB), (IN_TAB, IN_FRAME), (IN_TAB, IN_TAB)])
def test_only_a_launch_that_stays_in_a_frame_needs_no_cookie(course: Course, start: dict, end: dict) -> None:
    action, fields = log_in(course.moodle, course.claims(course.moodle.dev), start)
    answer = requests.post(action, fields, headers=end)
    assert "verify this sign-in" in answer.text
    assert ancestors(answer) == []


def test_a_launch_in_a_frame_works_once_and_only_with_its_state(course: Course) -> None:
    claims = course.claims(course.moodle.dev, launch_presentation={"locale": "es_mx"})
    action, fields = log_in(course.moodle, claims)
    for state in ("", "forged", log_in(course.moodle, claims).fields["state"]):
        assert requests.post(action, fields | {"state": state}, headers=IN_FRAME).status_code == 400
    page = requests.post(action, fields, headers=IN_FRAME)
    assert page.url.startswith(f"{course.address}es/class/{course.id}/frame?chapter={CHAPTER}#student=")
    assert "No se pudo verificar" in requests.post(action, fields, headers=IN_FRAME).text


def test_only_a_platform_can_frame_pages_and_only_those_of_students(course: Course) -> None:
    for path in (f"class/{course.id}", f"es/class/{course.id}/live", "lessons/sleeping-node", "lab/one-node"):
        assert ancestors(requests.get(course.address + path, headers=IN_FRAME)) == [f"'self' {course.moodle.url}"]
    for path in ("teach", f"teach/{course.id}", f"class/{course.id}/projector", "sign-out", "join"):
        assert ancestors(requests.get(course.address + path, headers=IN_FRAME)) == ["'none'"]


def test_staff_get_a_preview_until_they_say_that_they_take_the_course(course: Course) -> None:
    moodle = course.moodle
    launch(moodle, course.claims(moodle.fay))
    assert "Fay Test" in course.week.results()
    preview = launch(moodle, course.claims(moodle.fay, roles=["ContentDeveloper"])).text
    assert "Slow mail" in preview
    assert "Join as a student" not in preview
    assert "Slow mail" in launch(moodle, course.claims(moodle.teacher, roles=["Learner"])).text
    [ticket] = re.findall(r'name="ticket" value="(.*?)"', launch(moodle, course.claims(moodle.fay)).text)
    assert course.week.results().keys().isdisjoint({"Fay Test", "Teacher Test"})

    url = f"{course.address}class/{course.id}/lti/student"
    assert [requests.post(url, {"ticket": sent}).ok for sent in (ticket[1:], ticket, ticket)] == [False, True, False]
    assert "Fay Test" in course.week.results()
