"""Launches and grades, against Open edX's code."""

from collections.abc import Iterator
from typing import Any
from urllib.parse import urlencode

import pytest
import requests
from playwright.sync_api import Page, expect

from tests.support.assignments import ATTACK, BEST_ATTACK, CHAPTER, Assigned, now_ms
from tests.support.browser.lecture_hall import open_grid, press, solve_slow_mail
from tests.support.browser.pages import Open, agree
from tests.support.lti import Launch, platform, register, teacher_page
from tests.support.lti_teacher import TeacherPage
from tests.support.server import Server, until

__all__ = ["platform"]

pytestmark = pytest.mark.release("open-edx")

REGISTRATION = """
private_key = "lti.pem"

[[platform]]
issuer = "https://edx.example"
client_id = "quorumscope"
deployment_ids = ["1", "2"]
auth_login_url = "{0}/authorize"
auth_token_url = "{0}/token"
key_set_url = "{0}/jwks"
"""
UNVERIFIED = "verify this sign-in"


class School:
    """A class here, and a course on the platform."""

    def __init__(self, server: Server, platform: str) -> None:
        self.server, self.platform, self.week = server, platform, Assigned(server)
        self.known = self.week.known
        self.link = f"{server.address}lti/launch?chapter={self.known.id}.{CHAPTER}"
        self.status(site=server.address, scores=[], is_down=False, turned_away=0)

    def status(self, **changes: object) -> Any:
        return requests.post(f"{self.platform}/status", json=changes).json()

    def page(self, user: str, **click: str) -> str:
        usual = {"user": user, "role": "student", "link": self.link}
        # The tests share a server, where each course has one class.
        click["course"] = f"{click.get('course', 'Databases')} {self.known.id}"
        return f"{self.platform}/course?{urlencode(usual | click)}"

    def launch(self, user: str, **click: str) -> Launch:
        return Launch(self.page(user, **click))

    def teacher_page(self, user: str = "teacher", **click: str) -> TeacherPage:
        return teacher_page(self.launch(f"{user} {self.known.id}", role="instructor", **click).send())

    def connect(self, **click: str) -> None:
        self.teacher_page(**click).connect(self.known.token)

    def ids(self) -> dict[str, str]:
        return {student["name"]: student["student_id"] for student in self.known.ask("GET", "results")["students"]}

    def set_id(self, token: str, student_id: str) -> bool:
        command = {"type": "set_student_id", "student_id": student_id}
        return "error" not in self.known.ask("POST", "commands", {"command": command}, token)

    def points(self, user: str) -> list[float]:
        return [score["scoreGiven"] for score in self.status()["scores"] if score["userId"] == user]


@pytest.fixture(scope="module")
def tool(platform: str, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    folder = tmp_path_factory.mktemp("lti")
    with Server(folder / "data", **register(folder, REGISTRATION.format(platform))) as server:
        yield server
    assert "Traceback" not in server.errors


def open_from_unknown_site(page: Page, url: str) -> Page:
    """Open a course on a host that the platform's registration doesn't name, and return the tab that it offers."""
    page.goto(url.replace("localhost", "127.0.0.1", 1))
    frame = page.frame_locator("iframe")
    with page.context.expect_page() as opened:
        frame.get_by_role("link", name="Open the assignment in a new tab").click()
    # The platform accepts its login only once.
    expect(frame.get_by_role("link")).to_have_count(0)
    return opened.value


def test_a_teacher_connects_and_a_student_signs_in_from_a_frame(tool: Server, platform: str, open_page: Open) -> None:
    school = School(tool, platform)
    teacher = open_grid(open_page, school.known)
    teacher.get_by_role("button", name="Due").click()
    name, _, parameter = teacher.get_by_label("Custom parameter").input_value().partition("=")
    assert name == "chapter"
    activity = {"link": tool.address, "custom": parameter}
    teacher = open_from_unknown_site(teacher, school.page("teacher", role="instructor", **activity))
    expect(teacher.locator("h1")).to_contain_text("“Databases")
    teacher.get_by_label("Or paste its link for teachers").fill(school.known.token)
    press(teacher, "Use link")
    press(teacher, "Use this class")
    with teacher.context.expect_page() as results:
        teacher.get_by_role("link", name="Open the results in a new tab").click()
    expect(results.value.locator(".door")).to_contain_text("Students come from your learning platform")

    course_page = school.page("u1", name="Ada Lovelace", id="S-1815", **activity)
    page = open_page(course_page, ready=bool)
    expect(page.frame_locator("iframe").frame_locator("iframe").locator("#working-as")).to_contain_text("Ada Lovelace")
    page = open_from_unknown_site(page, course_page)
    agree(page)
    expect(page).to_have_url(f"{tool.address}class/{school.known.id}?chapter={CHAPTER}")
    expect(page.get_by_role("heading", name="Ada Lovelace S-1815")).to_be_visible()
    expect(page.get_by_label("Student ID")).to_have_count(0)
    page.get_by_role("link", name="Start: Slow mail").click()
    solve_slow_mail(page)
    until(lambda: school.points("u1") == [1])
    assert school.status()["scores"][0]["scoreMaximum"] == 4
    assert list(school.week.results()) == ["Ada Lovelace"]


def test_the_platform_decides_a_students_id(tool: Server, platform: str) -> None:
    school = School(tool, platform)
    impostor = school.known.join("Mallory")
    assert school.set_id(impostor, "S-1815")
    school.connect()
    ada, ben = school.launch("u1", name="Ada", id="S-1815").token(), school.launch("u2", name="Ben").token()
    assert not school.set_id(ada, "S-1")
    assert not school.set_id(ben, "S-1815")
    assert not school.set_id(impostor, "S-1815")
    assert school.ids() == {"Ada": "S-1815", "Ben": "", "Mallory": ""}


def test_a_teacher_merges_a_student_who_came_both_ways(tool: Server, platform: str, open_page: Open) -> None:
    school = School(tool, platform)
    by_link = school.known.join("Ada")
    school.week.hand_in(by_link, ATTACK, BEST_ATTACK)
    school.connect()
    from_platform = school.launch("u1", name="Ada Lovelace", id="S-1815").token()
    page = open_grid(open_page, school.known)
    press(page, "Ada 1")
    press(page, "Merge two students…")
    page.get_by_label("Ada is the same person as").select_option(index=1)
    press(page, "Merge two students")
    expect(page.locator(".student")).to_have_text(["Ada Lovelace 1"])
    until(lambda: school.points("u1") == [1])
    for token in (by_link, from_platform, school.launch("u1", id="S-1815").token()):
        sheet = school.known.ask("GET", "assignments", token=token)
        assert (sheet["student_id"], list(sheet["assignments"][0]["results"])) == ("S-1815", [ATTACK])


def test_a_launch_during_a_wrong_merge_does_not_keep_the_other_record(tool: Server, platform: str) -> None:
    school = School(tool, platform)
    school.connect()
    school.launch("u1", name="Eli").token()
    school.launch("u2", name="Fay").token()
    school.known.do("merge_members", member="m2", into="m1")
    fay = school.launch("u2").token()
    school.known.do("restore_member", member="m2")
    assert school.known.ask("GET", "assignments", token=fay)["name"] == "Fay"


def test_a_teacher_disconnects_the_wrong_course(tool: Server, platform: str, open_page: Open) -> None:
    school = School(tool, platform)
    by_code = school.known.join("Ada")
    school.connect(course="Mine")
    stranger = school.launch("u1", name="Mallory", course="Mine").token()
    page = open_grid(open_page, school.known)
    for label in ("Class settings…", "Disconnect course…", "Disconnect course"):
        press(page, label)
    expect(page.locator("#join-code")).to_be_visible()
    assert [school.known.call("GET", "me", token=token).status for token in (by_code, stranger)] == [200, 403]
    assert "set up this course yet" in school.launch("u1", course="Mine").refusal()
    school.connect()
    assert school.known.ask("GET", "me", token=school.launch("u1", name="Ben").token())["name"] == "Ben"


def test_only_the_class_s_teacher_connects_a_course(tool: Server, platform: str) -> None:
    school = School(tool, platform)
    assert "set up this course yet" in school.launch("u1").refusal()
    assert not school.teacher_page("Mallory", course="Mine").prove(school.known.join("Mallory")).offers("use")
    school.connect()
    assert school.known.ask("GET")["platform"] == f"Databases {school.known.id}"
    for other in ({"course": "Mine"}, {"deployment": "2"}):
        assert "set up this course yet" in school.launch("u1", **other).refusal()
        assert not school.teacher_page("Mallory", **other).offers("use")


def test_forged_and_unwanted_launches_are_refused(tool: Server, platform: str) -> None:
    school = School(tool, platform)
    school.connect()
    assert UNVERIFIED in school.launch("u1", forged="yes").refusal()
    assert UNVERIFIED in school.launch("u1", deployment="3").refusal()
    assert "has no chapter" in school.launch("u1", link=tool.address).refusal()
    stolen, own = school.launch("u1"), school.launch("u2")
    stolen.cookie = own.cookie
    assert UNVERIFIED in stolen.refusal()
    stolen.fields["state"] = own.fields["state"]
    assert UNVERIFIED in stolen.refusal()
    assert school.week.results() == {}

    school.launch("u1").token()
    school.launch("u2").token()
    school.known.do("remove_members", members=["m1"])
    assert "removed" in school.launch("u1").refusal()
    school.launch("u2").token()


def test_each_user_is_one_student_until_their_data_is_erased(tool: Server, platform: str) -> None:
    school = School(tool, platform)
    school.connect()
    first = school.launch("user-4711", name="Lovelace, Ada <b>", id="S-1815")
    token = first.token()
    again = school.launch("user-4711", link=tool.address, custom=school.link.partition("=")[2]).token()
    assert school.known.ask("GET", "me", token=again) == school.known.ask("GET", "me", token=token)
    for user, name in (("u2", "Lovelace, Ada <b>"), ("u3", "\u202e!"), ("u4", "x" * 99), ("u5", "x" * 99)):
        school.launch(user, name=name).token()
    assert school.ids() == {"Lovelace Ada b": "S-1815"} | dict.fromkeys(
        ("Lovelace Ada b 2", "Student", "x" * 60, "x" * 58 + " 2"), ""
    )

    def is_stored() -> bool:
        return any(b"user-4711" in file.read_bytes() for file in tool.data_dir.glob("*.sqlite3*"))

    assert b"user-4711" in school.known.call("GET", "members/m1").content
    assert is_stored()
    school.known.call("DELETE", "members/m1")
    assert not is_stored()
    assert UNVERIFIED in first.refusal()


def test_grades_wait_for_the_platform_and_follow_the_deadline(tool: Server, platform: str) -> None:
    school = School(tool, platform)
    school.connect()
    launch = school.launch("u1")
    tokens = school.launch("has-left").token(), launch.token()
    assert UNVERIFIED in launch.refusal()
    skips = school.launch("skips").token()
    school.status(is_down=True)
    before_ms = now_ms() - 1
    for token in tokens:
        school.week.hand_in(token, ATTACK, BEST_ATTACK)
    until(lambda: school.status()["turned_away"])
    tool.kill()
    school.status(turned_away=0)
    tool.start()
    until(lambda: school.status()["turned_away"])
    school.status(is_down=False)
    until(lambda: school.points("u1") == [1])
    assert UNVERIFIED in launch.refusal()

    assert school.points("skips") == []
    school.week.set_deadline(now_ms() + 1_500)
    until(lambda: school.points("skips") == [0])
    school.week.set_deadline(before_ms)
    late = school.week.hand_in(skips, ATTACK, BEST_ATTACK)["receipt"]
    school.known.do("count_late_work", chapter=CHAPTER, receipts=[late], counts=True)
    until(lambda: school.points("skips") == [0, 1])
    school.known.do("count_late_work", chapter=CHAPTER, receipts=[late], counts=False)
    until(lambda: school.points("skips") == [0, 1, 0])
    # An earlier deadline takes no point away.
    assert school.points("u1") == [1]
