"""Which scores a learning platform gets, and when, and what the teacher learns about them."""

import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import request

from tests.support.gradebook import ADA, BEN, CLEO, COURSE_QUESTION, EXERCISE, LESSON, OWN_QUESTION, Gradebook
from tests.support.lti import register
from tests.support.moodle import Moodle
from tests.support.moodle.model import EDIT_COLUMNS, GRADE_SYNC, READ_MEMBERS, SEND_SCORES, Activity, Column
from tests.support.school import Hall, hall
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.model.chapters import ClassChapter, Item
from webapp.classroom.model.events import EVENTS_AT_ONCE, Score
from webapp.classroom.people.personal_data import erase_student, log_lines, student_export
from webapp.lti import comparison, grades, terms
from webapp.lti.comparison import GradeCell, Result
from webapp.lti.grades import Reconciler
from webapp.lti.platforms import Platforms

pytestmark = pytest.mark.slow

__all__ = ["hall"]

HOUR_S = 3_600
DAY_S = 86_400

# Which scores wait


def linked(*items: Item) -> Gradebook:
    """Return a class in which Ada and Ben come from a platform."""
    book = Gradebook(*items)
    book.record(events.ColumnFound("column", "c1"), events.MemberLinked(ADA, "ada"), events.MemberLinked(BEN, "ben"))
    return book


def waiting(book: Gradebook) -> Iterator[GradeCell]:
    cells = comparison.cells("class", book.state, comparison.without_reading(book.state), book.now_ms)
    return (cell for cell in cells if cell.due_ms == 0)


def send(book: Gradebook) -> dict[str, Score]:
    scores = {}
    for cell in waiting(book):
        score = scores[cell.user] = cell.score
        book.record(events.GradeSent(cell.member, *cell.key, score.points, score.points_max, score.submitted_ms))
    return scores


def test_a_score_is_sent_whenever_the_points_or_their_maximum_change() -> None:
    book = linked(LESSON, COURSE_QUESTION)
    book.at(5).hand_in(ADA, COURSE_QUESTION, "wrong")
    book.hand_in(CLEO, LESSON)
    assert send(book) == {"ada": Score(0, 2, 5)}
    assert send(book) == {}
    book.at(7).hand_in(ADA, LESSON)
    assert send(book) == {"ada": Score(1, 2, 7)}
    book.save(LESSON, COURSE_QUESTION, OWN_QUESTION)
    assert send(book) == {"ada": Score(1, 3, 7)}


def test_students_are_only_missed_if_they_were_in_the_course_since_the_teachers_choice() -> None:
    book = linked(LESSON)
    without_them = comparison.Reading([], learners={})
    with_them = comparison.Reading([], learners={"ada": "Ada", "ben": "Ben", "stranger": "Sam"})
    question = [events.NewTermSuspected("students_gone")]
    assert terms.suspect(book.state, without_them, book.now_ms) == question

    book.record(events.PlatformConnected(events.PlatformCourse("issuer", "client", "tool", "course"), "Databases"))
    assert terms.newly_listed(book.state, without_them) == []
    assert terms.newly_listed(book.state, comparison.Reading([], learners=None)) == []
    assert terms.suspect(book.state, without_them, book.now_ms) == []

    book.record(*terms.newly_listed(book.state, with_them))
    assert terms.newly_listed(book.state, with_them) == []
    assert terms.suspect(book.state, without_them, book.now_ms) == question


def test_the_deadline_brings_hidden_points_and_zeros_for_missing_work() -> None:
    book = linked(OWN_QUESTION, LESSON)
    book.at(5).hand_in(ADA, OWN_QUESTION)
    assert send(book) == {"ada": Score(None, 0, 5)}
    book.hand_in(ADA, LESSON)
    assert send(book.at(100)) == {"ada": Score(1, 2, 5)}
    assert send(book.at(101)) == {"ada": Score(2, 2, 5), "ben": Score(0, 2)}


def test_late_practice_does_not_make_earlier_work_late() -> None:
    book = linked(LESSON, COURSE_QUESTION)
    book.at(5).hand_in(ADA, LESSON)
    book.at(200).hand_in(ADA, COURSE_QUESTION)
    book.hand_in(BEN, LESSON)
    assert send(book) == {"ada": Score(1, 2, 5), "ben": Score(0, 2, 200)}


def test_a_score_is_taken_back_if_the_work_was_someone_elses() -> None:
    book = linked(LESSON)
    book.hand_in(CLEO, LESSON)
    book.teach(c.MergeMembers(CLEO, ADA))
    assert send(book) == {"ada": Score(1, 1, 0)}
    book.teach(c.RestoreMember(CLEO))
    assert send(book) == {"ada": comparison.NO_SCORE}


def test_a_removed_student_gets_no_score() -> None:
    book = linked(LESSON)
    book.teach(c.RemoveMembers((ADA,)))
    assert send(book.at(101)) == {"ben": Score(0, 1)}


def test_a_chapter_needs_points_and_a_column_to_have_scores() -> None:
    book = linked(EXERCISE)
    for chapter in ("c2", "c3"):
        book.save(LESSON, chapter=chapter)
        book.assign(100, chapter)
    book.record(events.Launched("nonce", "c3", "third"))
    assert [cell.key for cell in waiting(book.at(101))] == [("ada", "third"), ("ben", "third")]


def test_withdrawing_an_assignment_stops_its_remaining_scores() -> None:
    book = linked(LESSON)
    cells = waiting(book.at(101))
    next(cells)
    book.assign(None)
    assert list(cells) == []


def test_the_points_that_version_3_0_has_sent_are_not_sent_again() -> None:
    book = linked(LESSON)
    book.hand_in(ADA, LESSON)
    book.record(events.GradeSent(ADA, "ada", "column", 1, 1), events.GradeSent(BEN, "ben", "column", 0, 1))
    assert send(book.at(101)) == {}


@pytest.mark.parametrize(
    ("found", "maximum", "is_right"),
    [(1, 3, True), (33.33333, 100, True), (0.33, 1, True), (33.3, 100, False), (1, 100, False), (0, 0.01, False)],
)
def test_a_result_may_be_scaled_and_rounded(found: float, maximum: float, is_right: bool) -> None:
    assert (
        GradeCell(ADA, "ada", "c1", "column", Score(1, 3), None, True, Result(found, maximum)).is_verified == is_right
    )


# With a platform


class ConnectedClass:
    """Ada and Ben are Moodle's Dev and Ben. Their chapter is due in an hour, and no one has opened its activity."""

    def __init__(self, hall: Hall, moodle: Moodle, platforms: Platforms) -> None:
        self.hall = hall
        self.moodle = moodle
        (self.tool,) = moodle.tools.values()
        self.reconciler = Reconciler(hall.classes, platforms, worker="")
        course = events.PlatformCourse(moodle.url, self.tool.client_id, self.tool.id, moodle.course.id)
        self.connected = events.PlatformConnected(course, "Databases")
        self.record(self.connected)
        self.offer(*GRADE_SYNC, EDIT_COLUMNS, READ_MEMBERS)
        self.record(events.ChapterSaved("c1", ClassChapter(1, "Week", (LESSON, COURSE_QUESTION, OWN_QUESTION))))
        self.assign(LESSON, COURSE_QUESTION)
        line_item = {"scoreMaximum": 2, "resourceId": f"{hall.id}.c1", "tag": "max=2"}
        self.activity = moodle.add_content_item(moodle.course, self.tool, {"title": "Week", "lineItem": line_item})
        for member, user in ((ADA, moodle.dev), (BEN, moodle.ben)):
            self.record(events.MemberJoined(member, user.name), events.MemberLinked(member, user.id))

    @property
    def column(self) -> Column:
        assert self.activity.column
        return self.activity.column

    def record(self, *new_events: events.Event) -> None:
        self.hall.classes.record(self.hall.id, "teacher", new_events)

    def offer(self, *scopes: str) -> None:
        self.tool.scopes = scopes
        urls = self.moodle.urls
        members = urls.members(self.moodle.course, self.tool) if READ_MEMBERS in scopes else None
        services = events.PlatformServices(urls.columns(self.moodle.course, self.tool), members, scopes)
        self.record(events.CourseDescribed("Databases", services))

    def open(self, activity: Activity) -> None:
        assert activity.column
        self.record(events.ColumnFound(self.moodle.urls.column(activity.column), "c1"))

    def assign(self, *items: Item) -> None:
        self.record(events.Assigned("c1", self.hall.now_ms() + 1_000 * HOUR_S, keys=tuple(item.key for item in items)))

    def solve(self, member: str, item: Item = LESSON) -> None:
        self.record(events.HandedIn(member, "c1", item.key, self.hall.now_ms(), member + item.key, "solved"))

    def restart(self, worker: str = "") -> None:
        self.reconciler = Reconciler(self.hall.restart(), self.reconciler.platforms, worker, [self.hall.id])

    def answer_scores(self, status: int, headers: dict[str, str] | None = None) -> None:
        self.moodle.intercept = lambda: ("", status, headers or {}) if request.path.endswith("/scores") else None

    def sent_at(self, *times_s: float) -> list[str]:
        """Run a round at each time, and return whose scores were sent, with the answers."""
        self.moodle.exchanges.clear()
        for self.hall.site.wall_s in times_s:
            self.reconciler.tick()
            self.reconciler.run_due()
        return [f"{self.moodle.users[score.body['userId']].username} {score.status}" for score in self.moodle.scores]

    def report(self) -> list[str]:
        report = self.reconciler.report(self.hall.id)
        differences = [f"{difference.member} {difference.reason}" for difference in report.differences]
        return [report.status, *differences, *(note.reason for note in report.warnings + report.notes)]


def registered(folder: Path, *moodles: Moodle) -> Platforms:
    register(folder, *(moodle.settings(moodle.add_tool("https://tool.example")) for moodle in moodles))
    platforms = Platforms(folder / "lti.toml")
    for moodle in moodles:
        moodle.fetch_keys = lambda _: platforms.jwks()
    return platforms


@pytest.fixture
def course(hall: Hall, tmp_path: Path) -> Iterator[ConnectedClass]:
    with Moodle(lambda: hall.now_ms() / 1_000) as moodle:
        yield ConnectedClass(hall, moodle, registered(tmp_path, moodle))


def test_an_unopened_activity_gets_a_score_after_a_hand_in(course: ConnectedClass) -> None:
    assert course.report() == ["checking"]
    assert course.sent_at(0) == []
    course.solve(ADA)
    assert course.report() == ["differs", "m1 waiting"]
    assert course.sent_at(5) == ["dev 200"]
    assert course.moodle.scores[0].body == {
        "userId": course.moodle.dev.id,
        "scoreGiven": 1,
        "scoreMaximum": 2,
        "activityProgress": "Submitted",
        "gradingProgress": "FullyGraded",
        "timestamp": "2023-11-14T22:13:25.000+00:00",
        "submission": {"submittedAt": "2023-11-14T22:13:20.000+00:00"},
    }
    assert course.hall.log[-1].actor == "class"
    assert course.report() == ["arrived"]
    assert course.reconciler.report(course.hall.id).not_opened == ["Assistant Test", "Eve Test", "Fay Test"]
    assert not course.reconciler.report(course.hall.id).is_checking


def test_a_hidden_result_is_pending_and_a_moved_deadline_takes_back_a_zero(course: ConnectedClass) -> None:
    def progress() -> list[tuple[str, str, bool]]:
        scores = [score.body for score in course.moodle.scores]
        return [(score["activityProgress"], score["gradingProgress"], "submission" in score) for score in scores]

    course.assign(LESSON, OWN_QUESTION)
    course.solve(ADA, OWN_QUESTION)
    assert course.sent_at(HOUR_S) == ["dev 200"]
    assert progress() == [("Submitted", "Pending", True)]
    assert course.report() == ["arrived", "hidden"]
    course.sent_at(HOUR_S + 0.001)
    assert progress() == [("Submitted", "FullyGraded", True), ("Initialized", "FullyGraded", False)]
    assert [grade.points for grade in course.column.grades.values()] == [1, 0]
    course.assign(LESSON, OWN_QUESTION)
    course.sent_at(HOUR_S + 5)
    assert progress() == [("Initialized", "NotReady", False)]
    assert [grade.points for grade in course.column.grades.values()] == [1, None]


def test_each_column_of_a_chapter_gets_the_points_and_two_or_none_are_a_warning(course: ConnectedClass) -> None:
    course.moodle.page_size = 1
    course.open(course.activity)
    course.solve(ADA)
    course.sent_at(0)
    copy = course.moodle.duplicate(course.activity)
    assert course.sent_at(900) == ["dev 200"]
    assert course.moodle.grade(copy, course.moodle.dev) == 1
    assert course.report() == ["differs", "two_columns"]
    course.moodle.delete(copy)
    course.moodle.delete(course.activity)
    assert course.sent_at(1_800) == []
    assert course.report() == ["differs", "no_column"]


def test_a_column_that_is_saved_after_a_deep_link_soon_gets_its_grades(course: ConnectedClass) -> None:
    course.solve(ADA)
    course.reconciler.expect_columns(course.hall.id)
    course.sent_at(0, 10)
    course.moodle.duplicate(course.activity)
    assert course.sent_at(30) == ["dev 200"]


def test_a_foreign_column_gets_nothing_unless_its_activity_opens_this_class(course: ConnectedClass) -> None:
    course.column.resource_id = "anotherClass.quorums"
    course.solve(ADA)
    assert course.sent_at(0) == []
    assert "unknown_column" in course.report()
    course.record(events.ActivityFound(course.activity.id, "c1"))
    assert course.sent_at(1) == ["dev 200"]


def test_a_label_does_not_say_which_chapter_a_column_is_for(course: ConnectedClass) -> None:
    course.moodle.delete(course.activity)
    by_hand = course.moodle.add_activity(course.moodle.course, course.tool, "Week", "c1")
    course.solve(ADA)
    assert course.sent_at(0) == []
    assert course.report() == ["differs", "no_known_column", "unknown_column"]
    course.open(by_hand)
    assert course.sent_at(1) == ["dev 200"]
    assert course.report() == ["arrived", "scaled"]


@pytest.mark.parametrize("why", ["version 3.0", "one scope", "scopes taken away"])
def test_scores_that_cannot_be_read_back_are_sent_once_and_stay_unverified(course: ConnectedClass, why: str) -> None:
    course.tool.scopes = (SEND_SCORES,)
    if why == "version 3.0":
        course.record(events.CourseDescribed("Databases", events.PlatformServices()))
    elif why == "one scope":
        course.offer(SEND_SCORES)
    course.open(course.activity)
    course.solve(ADA)
    assert course.sent_at(0, 900) == ["dev 200"]
    assert course.report() == ["unverified"]
    course.moodle.delete(course.activity)
    course.solve(BEN)
    assert course.sent_at(901, 903) == ["ben 404"]
    assert course.report() == ["differs", "m2 refused", "no_known_column"]


def test_a_maximum_follows_its_chapter_until_the_teacher_sets_another(course: ConnectedClass) -> None:
    course.solve(ADA)
    course.assign(LESSON)
    course.sent_at(0)
    assert (course.column.maximum, course.column.points(course.moodle.dev)) == (1, 1)
    course.column.rescale(10)
    course.assign(LESSON, COURSE_QUESTION)
    course.sent_at(5)
    assert (course.column.maximum, course.column.points(course.moodle.dev)) == (10, 5)
    assert course.report() == ["arrived", "scaled"]


def test_an_unenrolled_student_holds_up_no_other_and_is_retried_when_they_are_back(
    course: ConnectedClass, caplog: pytest.LogCaptureFixture
) -> None:
    course.solve(ADA)
    course.solve(BEN)
    course.moodle.unenroll(course.moodle.course, course.moodle.dev)
    assert course.sent_at(0, 2) == ["dev 400", "ben 200"]
    assert caplog.messages == [f"a platform refused 1 of the grades of class {course.hall.id}: status 400"]
    course.restart()
    assert course.sent_at(5) == []
    assert course.report() == ["differs", "m1 not_enrolled"]
    course.moodle.enroll(course.moodle.course, course.moodle.dev)
    assert course.sent_at(905) == ["dev 200"]


def test_a_launch_the_teacher_or_new_points_retry_a_refusal_without_filling_the_log(course: ConnectedClass) -> None:
    course.answer_scores(400)
    course.solve(ADA)
    assert course.sent_at(0, 2) == ["dev 400"]
    course.reconciler.retry(course.hall.id, course.moodle.ben.id)
    assert course.sent_at(3) == []
    for _ in range(4):
        course.reconciler.retry(course.hall.id, course.moodle.dev.id)
        assert course.sent_at(3) == ["dev 400"]
    log = course.hall.log
    course.reconciler.check_now(course.hall.id)
    assert course.sent_at(3, 10) == ["dev 400"]
    assert course.hall.log == log
    course.solve(ADA, COURSE_QUESTION)
    assert course.sent_at(10) == ["dev 400"]


def test_a_locked_grade_is_retried_soon_and_then_with_each_reading(course: ConnectedClass) -> None:
    course.record(events.MemberRemoved(BEN))
    course.moodle.lock(course.column, course.moodle.dev)
    course.solve(ADA)
    assert course.sent_at(0, 2, 4, 61) == ["dev 500"] * 2
    assert course.sent_at(62, 899, DAY_S, 2 * DAY_S, 9 * DAY_S) == ["dev 500"] * 4
    assert course.report() == ["differs", "m1 locked"]


def test_a_teachers_own_grades_stay_and_are_named(course: ConnectedClass) -> None:
    for user in (course.moodle.dev, course.moodle.ben):
        course.moodle.override(course.column, user, 2)
    course.solve(ADA)
    assert course.sent_at(5, 1_000) == []
    assert course.report() == ["differs", "m1 changed", "m2 changed"]
    del course.column.grades[course.moodle.dev.id]
    assert course.sent_at(2_000) == ["dev 200"]
    assert course.report() == ["differs", "m2 changed"]

    # An override also outlasts the score that its teacher asks for.
    [difference] = course.reconciler.report(course.hall.id).differences
    assert difference.release
    course.reconciler.release(course.hall.id, [difference.release])
    assert course.sent_at(2_001, 3_000) == ["ben 200"]
    assert course.report() == ["differs", "m2 overridden"]


@pytest.mark.parametrize("keeps_entry", [True, False])
def test_a_cell_stays_empty_if_its_grade_was_cleared(course: ConnectedClass, keeps_entry: bool) -> None:
    course.solve(ADA)
    course.solve(BEN)
    course.sent_at(0)
    course.column.grades[course.moodle.dev.id].points = None
    if not keeps_entry:
        del course.column.grades[course.moodle.dev.id]
    course.solve(ADA, COURSE_QUESTION)
    assert course.sent_at(5, 1_000) == []
    assert course.report() == ["differs", "m1 changed"]


def test_a_grade_is_still_ours_if_a_new_maximum_has_not_scaled_it(course: ConnectedClass) -> None:
    course.solve(ADA)
    course.sent_at(0)
    course.column.maximum = 10
    assert course.sent_at(900) == ["dev 200"]
    assert course.column.points(course.moodle.dev) == 5


@pytest.mark.parametrize(
    ("path", "report"), [("services.php", ["unauthorized"]), ("/results", ["differs", "m1 refused"])]
)
def test_a_cell_that_the_platform_refuses_to_show_gets_no_score(
    course: ConnectedClass, path: str, report: list
) -> None:
    course.solve(ADA)
    course.moodle.intercept = lambda: ("", 403) if path in request.path else None
    assert course.sent_at(0, 5) == []
    assert course.report() == report


def test_a_score_arrives_although_the_platforms_clock_is_ahead(course: ConnectedClass) -> None:
    course.moodle.now = lambda: course.hall.now_ms() / 1_000 + HOUR_S
    course.solve(ADA)
    course.sent_at(0)
    course.solve(ADA, COURSE_QUESTION)
    assert course.sent_at(5) == ["dev 409", "dev 200"]


def test_a_zero_whose_answer_was_lost_is_taken_back(course: ConnectedClass) -> None:
    course.moodle.answers_to_lose = 1
    assert course.sent_at(HOUR_S + 1) == ["dev 200"]
    course.assign(LESSON, COURSE_QUESTION)
    course.restart()
    assert course.sent_at(HOUR_S + 5) == ["dev 200"]
    assert course.column.points(course.moodle.dev) is None


def test_an_expired_access_token_is_renewed(course: ConnectedClass) -> None:
    def expire_once() -> None:
        if request.path.endswith("/scores") and not course.moodle.scores:
            course.moodle.access_tokens.clear()

    course.moodle.intercept = expire_once
    course.solve(ADA)
    assert course.sent_at(0) == ["dev 401", "dev 200"]
    course.tool.scopes = ()
    course.sent_at(900)
    assert course.report() == ["denied"]


def test_not_even_the_teacher_shortens_the_wait_that_a_platform_asks_for(course: ConnectedClass) -> None:
    course.answer_scores(429, {"Retry-After": "30"})
    course.solve(ADA)
    course.solve(BEN)
    assert course.sent_at(0) == ["dev 429"]
    course.moodle.intercept = lambda: None
    course.reconciler.check_now(course.hall.id)
    assert course.sent_at(29) == []
    assert course.sent_at(30) == ["ben 200", "dev 200"]


def test_the_pause_doubles_after_each_failure_and_starts_over_after_a_success(
    course: ConnectedClass, caplog: pytest.LogCaptureFixture
) -> None:
    course.solve(ADA)
    course.moodle.is_down = True
    assert course.sent_at(0, 2) == []
    assert caplog.messages == [f"cannot reconcile the grades of class {course.hall.id}: status 503"] * 2
    course.moodle.is_down = False
    assert course.sent_at(5.999) == []
    assert course.sent_at(6) == ["dev 200"]

    course.solve(BEN)
    course.moodle.is_down = True
    assert course.sent_at(10) == []
    assert course.report() == ["unreachable", "m2 waiting"]
    course.moodle.is_down = False
    assert course.sent_at(11.999) == []
    assert course.sent_at(12) == ["ben 200"]


def test_after_a_reset_no_grade_is_written_until_the_teacher_has_chosen(course: ConnectedClass) -> None:
    course.record(events.MemberJoined(CLEO, "Fay"), events.MemberLinked(CLEO, course.moodle.fay.id))
    for member in (ADA, BEN, CLEO):
        course.solve(member)
    course.sent_at(0)
    course.moodle.reset_course(course.moodle.course, unenroll=False)
    course.solve(ADA, COURSE_QUESTION)
    assert course.sent_at(5, 1_000) == []
    assert course.report() == ["new_term"]
    course.record(course.connected)
    assert course.sent_at(1_001) == ["dev 200", "ben 200", "fay 200"]
    assert course.report() == ["arrived"]


def test_the_report_names_what_only_the_teacher_can_settle(course: ConnectedClass) -> None:
    course.record(events.MemberJoined(CLEO, "Cleo"))
    for member in (ADA, BEN, CLEO):
        course.solve(member)
    course.sent_at(0)
    course.record(events.MemberRemoved(BEN))
    assert course.report() == ["differs", "m3 not_linked", "m2 removed"]
    course.record(events.MemberRemoved(CLEO), events.MemberRestored(BEN), events.MemberRemoved(BEN, ADA))
    assert course.report() == ["differs", "m1 two_accounts", "m1 two_accounts"]
    course.record(events.Assigned("c1", None))
    assert course.report() == ["differs", "withdrawn"]


def test_a_students_refusals_are_exported_and_erased(course: ConnectedClass) -> None:
    hall = course.hall
    course.solve(ADA)
    course.sent_at(0)
    course.moodle.lock(course.column, course.moodle.dev)
    course.solve(ADA, COURSE_QUESTION)
    course.sent_at(5)
    export = student_export(hall.state, hall.id, ADA, log_lines(hall.classes.store, hall.id), [])
    assert b"grade_refused" in b"".join(export["log"])
    erase_student(hall.classes.store, hall.site.store, hall.id, hall.state, ADA)
    hall.classes.reload(hall.id)
    assert not any(f'"user":"{course.moodle.dev.id}"' in entry.event for entry in hall.log)
    assert course.report() == ["checking"]
    assert course.sent_at(6) == []
    assert course.report() == ["differs", "other_grades"]


def test_a_reading_counts_once_toward_the_memory_of_its_class(course: ConnectedClass) -> None:
    course.sent_at(0)
    classroom = course.hall.classes.preload(course.hall.id)
    bytes_before = classroom.memory_bytes
    for _ in range(100):
        course.moodle.override(course.column, course.moodle.add_user("Zoe"), 1)
    course.sent_at(900, 1_800)
    assert 10_000 < classroom.memory_bytes - bytes_before < 20_000


# Traffic, workers, and threads


def test_a_hand_in_only_reads_its_own_column_and_other_events_read_nothing(course: ConnectedClass) -> None:
    course.solve(ADA)
    course.sent_at(0)
    course.record(events.DoorSet("closed"))
    course.sent_at(1)
    assert course.moodle.exchanges == []
    course.solve(BEN)
    course.sent_at(2)
    requested = [exchange.path.rpartition("/")[2] for exchange in course.moodle.exchanges]
    assert requested == ["token.php", "results", "results", "scores", "results"]


def test_many_scores_take_several_rounds(course: ConnectedClass, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(grades, "SCORES_AT_ONCE", 1)
    assert course.sent_at(HOUR_S + 1) == ["dev 200"]
    assert course.sent_at(HOUR_S + 1) == ["ben 200"]


def test_an_old_term_is_only_read_when_its_teacher_looks(course: ConnectedClass) -> None:
    course.sent_at(DAY_S)
    course.restart()
    course.sent_at(31 * DAY_S, 99 * DAY_S)
    assert course.moodle.exchanges == []
    assert course.report() == ["checking"]
    course.sent_at(99 * DAY_S)
    assert course.report() == ["arrived"]


def test_after_a_crash_a_worker_sends_the_scores_of_its_class_however_long_its_log_is(course: ConnectedClass) -> None:
    course.record(*[events.Attended(ADA)] * EVENTS_AT_ONCE)
    course.solve(ADA)
    course.restart(worker=course.hall.id[0])
    assert course.sent_at(0) == ["dev 200"]


def test_another_worker_only_sends_scores_if_the_class_has_no_other_owner(course: ConnectedClass) -> None:
    course.solve(ADA)
    owner = course.hall.classes
    course.restart(worker="-")  # No ID begins with a dash.
    assert course.sent_at(0) == []
    owner.close()
    assert course.sent_at(2) == ["dev 200"]
    course.solve(BEN)
    assert course.sent_at(2) == ["ben 200"]


def test_a_deleted_class_is_no_failure_and_is_not_checked_again(
    course: ConnectedClass, caplog: pytest.LogCaptureFixture
) -> None:
    course.solve(ADA)
    course.reconciler.tick()
    course.hall.classes.delete(course.hall.id)
    assert course.sent_at(0) == []
    # Another look at the store would now fail.
    course.hall.site.store.close()
    assert course.sent_at(DAY_S) == []
    assert caplog.messages == []


def test_a_class_with_nothing_to_send_does_not_hold_up_the_next(course: ConnectedClass) -> None:
    course.sent_at(0)
    course.hall.id, _, _ = course.hall.open()
    ConnectedClass(course.hall, course.moodle, course.reconciler.platforms).solve(BEN)
    assert course.sent_at(0) == ["ben 200"]


def test_in_the_background_a_slow_platform_holds_up_no_other(hall: Hall, tmp_path: Path) -> None:
    # Each platform only takes its score while the other one is being sent, too.
    both = threading.Barrier(2, timeout=30)

    def wait_for_the_other() -> None:
        if request.path.endswith("/scores"):
            both.wait()

    with Moodle() as first, Moodle() as second:
        platforms = registered(tmp_path, first, second)
        for moodle in (first, second):
            moodle.intercept = wait_for_the_other
            hall.id, _, _ = hall.open()
            ConnectedClass(hall, moodle, platforms).solve(ADA)
        reconciler = Reconciler(hall.classes, platforms, worker="")
        reconciler.tick()
        with pytest.raises(SystemExit):
            reconciler.run_forever(sleep=sys.exit)
        for thread in threading.enumerate():
            if thread.name == "grades":
                thread.join()
        assert [score.status for score in first.scores + second.scores] == [200, 200]
        assert not reconciler.report(hall.id).is_checking
