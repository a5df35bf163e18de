"""Which scores a learning platform gets, and when. The platform is a small gradebook in a thread."""

import re
import sys
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

import pytest
from jwcrypto.jwk import JWK
from msgspec import json

from tests.support.gradebook import ADA, BEN, CLEO, COURSE_QUESTION, EXERCISE, LESSON, OWN_QUESTION, Gradebook
from tests.support.school import Hall, hall
from webapp.assignments.lti.grades import GradeSender, waiting_grades
from webapp.assignments.lti.platforms import Platforms
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.model.chapters import Item
from webapp.classroom.model.events import EVENTS_AT_ONCE

__all__ = ["hall"]

# Which scores wait


def linked(*items: Item) -> Gradebook:
    """Return a class in which Ada and Ben come from a platform."""
    book = Gradebook(*items)
    book.record(
        events.Launched("nonce", "c1", "column"), events.MemberLinked(ADA, "ada"), events.MemberLinked(BEN, "ben")
    )
    return book


def send(book: Gradebook) -> list[str]:
    grades = list(waiting_grades(book.state, book.now_ms))
    book.record(*grades)
    return [f"{grade.user} {grade.points}/{grade.points_max}" for grade in grades]


def test_a_score_is_sent_whenever_the_points_or_their_maximum_change() -> None:
    book = linked(LESSON, COURSE_QUESTION)
    book.hand_in(ADA, COURSE_QUESTION, "wrong")
    book.hand_in(CLEO, LESSON)
    assert send(book) == ["ada 0/2"]
    assert send(book) == []
    book.hand_in(ADA, LESSON)
    assert send(book) == ["ada 1/2"]
    book.save(LESSON, COURSE_QUESTION, OWN_QUESTION)
    assert send(book) == ["ada 1/3"]


def test_the_deadline_brings_hidden_points_and_zeros_for_missing_work() -> None:
    book = linked(OWN_QUESTION)
    book.hand_in(ADA, OWN_QUESTION)
    assert send(book.at(100)) == ["ada 0/1"]
    assert send(book.at(101)) == ["ada 1/1", "ben 0/1"]


def test_a_score_is_taken_back_if_the_work_was_someone_elses() -> None:
    book = linked(LESSON)
    book.hand_in(CLEO, LESSON)
    book.teach(c.MergeMembers(CLEO, ADA))
    assert send(book) == ["ada 1/1"]
    book.teach(c.RestoreMember(CLEO))
    assert send(book) == ["ada 0/1"]


def test_a_removed_student_gets_no_score() -> None:
    book = linked(LESSON)
    book.teach(c.RemoveMembers((ADA,)))
    assert send(book.at(101)) == ["ben 0/1"]


def test_a_chapter_needs_points_and_a_column_to_have_scores() -> None:
    book = linked(EXERCISE)
    for chapter in ("c2", "c3"):
        book.save(LESSON, chapter=chapter)
        book.assign(100, chapter)
    book.record(events.Launched("another nonce", "c3", "third"))
    assert list(waiting_grades(book.state, 101)) == [
        events.GradeSent(ADA, "ada", "third", 0, 1),
        events.GradeSent(BEN, "ben", "third", 0, 1),
    ]


def test_withdrawing_an_assignment_stops_its_remaining_scores() -> None:
    book = linked(LESSON)
    grades = waiting_grades(book.state, 101)
    next(grades)
    book.assign(None)
    assert list(grades) == []


# When they're sent


class LearningPlatform(HTTPServer):
    """Gives out access tokens, and takes the scores of all users except the ``unknown`` ones."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), PlatformHandler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.token_requests = 0
        self.is_down = False
        self.unknown: set[str] = set()
        self.scores: list[dict[str, Any]] = []

    def status_of(self, path: str, body: bytes) -> int:
        if path == "/token":
            self.token_requests += 1
            return 503 if self.is_down else 200
        score = json.decode(body)
        if path != "/column/scores" or score["userId"] in self.unknown:
            return 404
        self.scores.append(score)
        return 200


class PlatformHandler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        assert isinstance(self.server, LearningPlatform)
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response_only(self.server.status_of(self.path, body))
        self.end_headers()
        self.wfile.write(b'{"access_token": "token"}')


REGISTRATION = """
private_key = "lti.pem"

[[platform]]
issuer = "school"
client_id = "quorumscope"
deployment_ids = ["1"]
auth_login_url = "{0}/login"
auth_token_url = "{0}/token"
key_set_url = "{0}/keys"
"""


class ConnectedClass:
    """Ada and Ben come from a platform. Their lesson is due in an hour."""

    def __init__(self, hall: Hall, platform: LearningPlatform, platforms: Platforms) -> None:
        self.hall = hall
        self.platform = platform
        self.sender = GradeSender(hall.classes, platforms, worker="")
        self.record(
            events.PlatformConnected(events.PlatformCourse("school", "quorumscope", "1", "course"), "Databases"),
            events.Launched("nonce", "c1", f"{platform.url}/column"),
            events.Assigned("c1", hall.now_ms() + 3_600_000, keys=(LESSON.key, COURSE_QUESTION.key)),
        )
        for member, user in ((ADA, "ada"), (BEN, "ben")):
            self.record(events.MemberJoined(member, user), events.MemberLinked(member, user))

    def record(self, *new_events: events.Event) -> None:
        self.hall.classes.record(self.hall.id, "teacher", new_events)

    def solve(self, member: str) -> None:
        self.record(events.HandedIn(member, "c1", LESSON.key, self.hall.now_ms(), member, "solved"))

    def restart(self, worker: str) -> None:
        self.sender = GradeSender(self.hall.restart(), self.sender.platforms, worker)

    def graded_at(self, seconds: float) -> list[str]:
        """Run one round of the sender at this time, and return the users who get a score."""
        self.hall.site.wall_s = seconds
        self.platform.scores.clear()
        self.sender.tick()
        self.sender.send_due()
        return [score["userId"] for score in self.platform.scores]


@pytest.fixture(scope="module")
def private_key() -> bytes:
    return JWK.generate(kty="RSA", size=2048).export_to_pem(True, None)


@pytest.fixture
def course(hall: Hall, private_key: bytes, tmp_path: Path) -> Iterator[ConnectedClass]:
    with LearningPlatform() as platform:
        (tmp_path / "lti.pem").write_bytes(private_key)
        (tmp_path / "lti.toml").write_text(REGISTRATION.format(platform.url))
        threading.Thread(target=platform.serve_forever, args=(0.01,), daemon=True).start()
        yield ConnectedClass(hall, platform, Platforms(tmp_path / "lti.toml"))
        platform.shutdown()


def test_a_platform_gets_a_score_after_a_hand_in_and_right_after_the_deadline(course: ConnectedClass) -> None:
    assert course.graded_at(0) == []
    assert course.platform.token_requests == 0
    course.solve(ADA)
    assert course.graded_at(0) == ["ada"]
    (score,) = course.platform.scores
    assert re.fullmatch(r"[\d-]+T[\d:]+\.\d{3}\+00:00", score.pop("timestamp"))
    assert score == {
        "userId": "ada",
        "scoreGiven": 1,
        "scoreMaximum": 2,
        "activityProgress": "Submitted",
        "gradingProgress": "FullyGraded",
    }
    assert course.hall.log[-1].actor == "class"
    assert course.graded_at(3_600) == []
    assert course.graded_at(3_600.001) == ["ben"]


def test_a_refused_score_holds_up_no_other_and_is_sent_again(
    course: ConnectedClass, caplog: pytest.LogCaptureFixture
) -> None:
    course.solve(ADA)
    course.solve(BEN)
    course.platform.unknown.add("ada")
    assert course.graded_at(0) == ["ben"]
    assert course.platform.token_requests == 1
    assert caplog.messages == ["a platform refused a grade with status 404"]
    assert course.graded_at(0) == []
    course.platform.unknown.clear()
    assert course.graded_at(4) == ["ada"]


def test_the_pause_doubles_after_each_failure_and_starts_over_after_a_success(
    course: ConnectedClass, caplog: pytest.LogCaptureFixture
) -> None:
    course.solve(ADA)
    course.platform.is_down = True
    assert course.graded_at(0) == course.graded_at(2) == []
    assert caplog.messages == ["cannot send grades, and will try again: LtiServiceException"] * 2
    course.platform.is_down = False
    assert course.graded_at(5.999) == []
    assert course.graded_at(6) == ["ada"]

    course.solve(BEN)
    course.platform.is_down = True
    assert course.graded_at(10) == []
    course.platform.is_down = False
    assert course.graded_at(11.999) == []
    assert course.graded_at(12) == ["ben"]


def test_after_a_crash_a_worker_sends_the_scores_of_its_class_however_long_its_log_is(course: ConnectedClass) -> None:
    course.record(*[events.Attended(ADA)] * EVENTS_AT_ONCE)
    course.solve(ADA)
    course.restart(worker=course.hall.id[0])
    assert course.graded_at(0) == ["ada"]


def test_another_worker_only_sends_scores_if_the_class_has_no_other_owner(course: ConnectedClass) -> None:
    course.solve(ADA)
    owner = course.hall.classes
    course.restart(worker="-")  # No ID begins with a dash.
    assert course.graded_at(0) == []
    owner.close()
    assert course.graded_at(2) == ["ada"]
    course.solve(BEN)
    assert course.graded_at(2) == ["ben"]


def test_a_deleted_class_is_no_failure_and_is_not_checked_again(
    course: ConnectedClass, caplog: pytest.LogCaptureFixture
) -> None:
    course.solve(ADA)
    course.sender.tick()
    course.hall.classes.delete(course.hall.id)
    assert course.graded_at(0) == []
    # Another look at the store would now fail.
    course.hall.site.store.close()
    assert course.graded_at(60) == []
    assert caplog.messages == []


def test_the_background_task_sends_what_is_due_and_then_sleeps(course: ConnectedClass) -> None:
    course.solve(ADA)
    course.sender.tick()
    with pytest.raises(SystemExit):
        course.sender.send_forever(sleep=sys.exit)
    assert len(course.platform.scores) == 1


def test_a_class_with_nothing_to_send_does_not_hold_up_the_next(course: ConnectedClass) -> None:
    course.graded_at(0)
    course.hall.id, _, _ = course.hall.open()
    ConnectedClass(course.hall, course.platform, course.sender.platforms).solve(BEN)
    assert course.graded_at(0) == ["ben"]
