"""What differs on a platform that follows Canvas's rules. Above all, nothing there protects a teacher's entry."""

from collections.abc import Iterator
from typing import Any

import pytest
from flask import request

from tests.support import canvas
from tests.support.campus import IN_FRAME, open_campus
from tests.support.canvas import Canvas
from tests.support.connected_class import DAY_S, Term, reasons
from tests.support.moodle.claims import LTI
from tests.support.moodle.model import Activity, Column, User
from webapp.classroom.model import events
from webapp.classroom.registry import Classes
from webapp.lti.services import CourseServices

pytestmark = pytest.mark.slow

SECOND_LESSON = "read-by-majority"


class CanvasTerm(Term):
    """Dev and Fay have opened the chapter Replication."""

    moodle: Canvas

    def begin(self) -> None:
        [self.activity] = self.add("replication")
        assert self.activity.column
        self.column: Column = self.activity.column
        self.dev, self.fay = self.moodle.dev, self.moodle.fay
        for student in (self.dev, self.fay):
            self.enter(student, self.activity)
        self.later()

    @property
    def points(self) -> list[float | None]:
        return [self.column.points(student) for student in (self.dev, self.fay)]

    def work(self) -> None:
        """Run a round that has no reason to read everything."""
        self.campus.now_s += 3
        self.campus.work()

    def replace(self, report: Any) -> None:
        self.known.ask("POST", "gradebook", {"cells": [cell["release"] for cell in report["differences"]]})

    def launch_as(self, user: User, roles: list[str], activity: Activity | None = None) -> str:
        moodle = self.moodle
        claims = (
            moodle.claims(user, activity) if activity else moodle.deep_linking_claims(user, moodle.course, self.tool)
        )
        return self.campus.page(claims | {f"{LTI}/roles": roles}).text


@pytest.fixture
def term() -> Iterator[CanvasTerm]:
    with open_campus(Canvas) as campus:
        term = CanvasTerm(campus)
        term.begin()
        yield term


# A cell that someone else has changed


def test_a_typed_grade_and_an_excuse_stay_until_the_teacher_has_them_replaced(term: CanvasTerm) -> None:
    term.solve(term.dev)
    term.work()
    # Two points are what Dev is about to have. Fay's cell was empty, so her excuse doesn't show in the results.
    term.moodle.override(term.column, term.dev, 2)
    term.moodle.excuse(term.column, term.fay)
    term.solve(term.dev, SECOND_LESSON)
    assert reasons(term.later(8 * DAY_S)) == ["changed"]
    assert (term.points, term.column.grades[term.fay.id].is_excused) == ([2, None], True)

    term.moodle.override(term.column, term.dev, 3)
    term.campus.restart()
    seen = term.later()
    term.moodle.override(term.column, term.dev, 4)
    term.replace(seen)
    assert (reasons(term.later()), term.points) == (["changed"], [4, 0])
    term.replace(term.later())
    assert (term.later()["status"], term.points) == ("arrived", [2, 0])


def test_a_grade_that_is_cleared_during_a_round_stays_cleared(term: CanvasTerm) -> None:
    def clear_fays_grade() -> None:
        if request.path.endswith("/scores"):
            term.moodle.override(term.column, term.fay, None)

    for slug in ("sleeping-node", SECOND_LESSON):
        for student in (term.dev, term.fay):
            term.solve(student, slug)
        term.work()
        term.moodle.intercept = clear_fays_grade
    assert (reasons(term.later()), term.points) == (["changed"], [2, None])


def test_a_score_that_arrives_just_before_a_crash_is_still_ours(term: CanvasTerm) -> None:
    send = CourseServices.send

    def send_and_crash(*arguments: Any) -> None:
        send(*arguments)
        raise SystemExit

    term.solve(term.dev)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(CourseServices, "send", send_and_crash)
        with pytest.raises(SystemExit):
            term.work()
    term.campus.restart()
    term.solve(term.dev, SECOND_LESSON)
    assert (term.later()["status"], term.points) == ("arrived", [2, None])


@pytest.mark.parametrize("has_scopes", [True, False])
def test_an_earlier_versions_connection_only_lists_what_was_changed(term: CanvasTerm, has_scopes: bool) -> None:
    """Such a log has neither the product nor any offer. That of version 3.0 doesn't have the services, either."""
    known = term.state.platform.services
    services = events.PlatformServices(known.line_items, known.members, known.scopes)
    logged: list[events.Event] = [
        events.CourseDescribed("Databases", services if has_scopes else events.PlatformServices())
    ]
    url = term.moodle.urls.column(term.column)
    for student in (term.dev, term.fay):
        term.solve(student)
        term.moodle.override(term.column, student, 1)
        term.column.grades[student.id].result = 1, term.column.maximum
        logged.append(
            events.GradeSent(term.state.people.users[student.id], student.id, url, 1, int(term.column.maximum))
        )
        term.solve(student, SECOND_LESSON)
    term.campus.site[Classes].record(term.known.id, "class", logged)
    term.moodle.override(term.column, term.dev, 0)
    term.campus.restart()
    assert (reasons(term.later()), term.points) == (["changed"], [0, 2])
    assert term.campus.ask("GET", f"/classes/{term.known.id}", term.known.token)["platform_name"] == "Canvas"


def test_our_points_follow_a_teachers_new_maximum_and_a_small_change_of_them_stays(term: CanvasTerm) -> None:
    term.solve(term.dev)
    term.work()
    term.column.maximum *= 100
    term.column.is_published = False
    assert (reasons(term.later()), term.points) == (["all_closed"], [1, None])
    term.column.is_published = True
    assert (reasons(term.later()), term.points) == (["scaled"], [100, None])

    term.moodle.override(term.column, term.dev, 100.5)
    term.solve(term.dev, SECOND_LESSON)
    assert (reasons(term.later()), term.points) == (["changed", "scaled"], [100.5, None])


# Refusals


def test_only_the_first_hand_in_is_an_attempt_and_none_needs_one(term: CanvasTerm) -> None:
    term.solve(term.dev)
    term.work()
    term.solve(term.dev, SECOND_LESSON)
    term.work()
    assert term.column.grades[term.dev.id].attempts == 1
    term.column.attempts_max = 0
    term.solve(term.fay)
    term.work()
    assert term.points == [2, 1]


def test_grades_follow_once_their_assignment_is_published(term: CanvasTerm) -> None:
    term.column.is_published = False
    assert reasons(term.later(8 * DAY_S)) == ["all_closed"]
    term.column.is_published = True
    term.campus.now_s += DAY_S
    term.campus.work()
    assert term.points == [0, 0]


def test_throttling_is_a_pause(term: CanvasTerm) -> None:
    term.solve(term.dev)
    term.moodle.requests_left = 3
    report = term.later(0)
    assert (report["status"], reasons(report)) == ("throttled", ["waiting"])
    term.moodle.requests_left = 100
    assert (term.later()["status"], term.points) == ("arrived", [1, None])


def test_a_deleted_activitys_restriction_ends(term: CanvasTerm) -> None:
    [quorums] = term.add("quorums")
    quorums.group = frozenset()
    assert term.enter(term.dev, term.activity) == ["replication"]
    term.moodle.delete(quorums)
    assert term.enter(term.dev, term.activity) == ["replication", "quorums"]


# People and pages


def test_only_roles_in_the_course_count_and_the_test_student_is_no_one(term: CanvasTerm) -> None:
    assert "<form" not in term.launch_as(term.dev, canvas.PAST_STUDENT, term.activity)
    assert [student.name for student in term.state.people.students] == ["Dev Test", "Fay Test"]
    assert "Hiding an activity in Canvas" in term.launch_as(term.moodle.teacher, canvas.DESIGNER)
    assert term.later()["not_opened"] == ["Ben Test", "Eve Test"]


def test_a_school_is_offered_assignments_and_its_host_is_remembered(term: CanvasTerm) -> None:
    [registration] = [sent.body for sent in term.moodle.exchanges if sent.path.endswith("/registrations")]
    [message] = registration["https://purl.imsglobal.org/spec/lti-tool-configuration"]["messages"]
    assert message["placements"] == [f"{canvas.EXTENSION}/{name}_selection" for name in ("assignment", "link")]

    term.campus.restart()
    action, fields = term.moodle.login(term.moodle.claims(term.dev, term.activity))
    for origin, status in ((canvas.SCHOOL, 303), ("https://other.canvas.example", 200)):
        headers = IN_FRAME | {"Origin": origin, "Referer": f"{origin}/"}
        assert term.campus.send("POST", action, data=fields, headers=headers).status_code == status
    lesson = term.campus.send("GET", "/lessons/sleeping-node", headers=IN_FRAME)
    assert canvas.SCHOOL in lesson.headers["Content-Security-Policy"]


def test_a_restriction_in_a_course_with_pages_follows_a_teachers_launch_or_an_overdue_one(term: CanvasTerm) -> None:
    [quorums] = term.add("quorums")
    term.moodle.page_size = 2
    term.later()
    term.later(8 * DAY_S)
    quorums.group = frozenset()
    term.enter(term.dev, term.activity, in_s=1_000)
    term.work()
    assert term.known.chapters_of(term.dev) == ["replication"]

    term.later()
    quorums.group = None
    term.campus.launch(term.moodle.claims(term.moodle.teacher, quorums))
    term.work()
    assert term.known.chapters_of(term.dev) == ["replication", "quorums"]


def test_a_launch_only_samples_a_course_whose_lists_have_pages_but_notices_its_reset(term: CanvasTerm) -> None:
    moodle = term.moodle
    term.add("quorums", "c1")
    term.later(8 * DAY_S)
    for number in range(200):
        moodle.enroll(moodle.course, moodle.add_user(f"Student {number}"))
    moodle.exchanges.clear()
    term.enter(moodle.eve, term.activity)
    read = [exchange.path.rpartition("/")[2] for exchange in moodle.exchanges if "courses" in exchange.path]
    assert read == ["line_items", *["names_and_roles"] * 5, "results"]

    moodle.reset_course(moodle.course, unenroll=False)
    term.campus.now_s += 5
    assert "started a new term" in term.campus.launch(moodle.claims(moodle.ben, term.activity)).text
