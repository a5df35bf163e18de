"""Before its opening date, a student gets nothing of an assignment, and can't hand in."""

import json

import pytest

from tests.support.assignments import CHAPTER, LESSON, OWN_LESSON, Assigned, log_proof, now_ms, puzzle
from tests.support.gradebook import ADA, BEN, COURSE_QUESTION, Gradebook, refusal
from tests.support.gradebook import LESSON as PUZZLE
from tests.support.server import UNLIMITED, Server
from tests.support.term import MY_QUESTION, OWN_ITEMS
from webapp.classroom.model import events
from webapp.classroom.model.commands import Assign
from webapp.lti import comparison

pytestmark = pytest.mark.slow

SETTINGS = UNLIMITED


def test_an_opening_date_stays_until_it_is_changed_and_comes_before_the_deadline() -> None:
    book = Gradebook(PUZZLE)
    book.teach(Assign("c1", 100, opens_ms=50))
    book.save(PUZZLE, COURSE_QUESTION)
    book.assign(200)
    assert [book.state.is_open("c1", ADA, at_ms) for at_ms in (49, 50, 201)] == [False, True, True]
    for command in (Assign("c1", 49), Assign("c1", 200, opens_ms=201)):
        with refusal("opens_after_deadline", "opens_ms"):
            book.teach(command)
    book.assign(None)
    assert not book.state.is_open("c1", ADA, 50)
    book.assign(30)
    assert book.state.is_open("c1", ADA, 0)


def test_before_it_opens_a_chapter_gets_no_new_grade_and_keeps_the_points_that_it_has() -> None:
    def points() -> list[int | None]:
        cells = comparison.cells("class", book.state, comparison.without_reading(book.state), book.now_ms)
        return [cell.score.points for cell in cells]

    book = Gradebook(PUZZLE)
    book.record(events.ColumnFound("column", "c1"), events.MemberLinked(ADA, "ada"), events.MemberLinked(BEN, "ben"))
    book.hand_in(ADA, PUZZLE)
    book.hand_in(BEN, PUZZLE)
    book.record(events.GradeSent(ADA, "ada", "column", 1, 1, 0))
    book.teach(Assign("c1", 100, opens_ms=50))
    assert points() == [1, None]
    book.at(50)
    assert points() == [1, 1]


def test_no_request_gives_a_student_anything_of_a_chapter_that_has_not_opened(server: Server) -> None:
    work = Assigned(server, [OWN_ITEMS[MY_QUESTION], OWN_LESSON | {"id": "mine"}, OWN_ITEMS[LESSON]])
    known = work.known
    ada = known.join("Ada")
    opens_ms = now_ms() + 60_000
    known.do("assign", chapter=CHAPTER, due_ms=opens_ms + 1, opens_ms=opens_ms)

    sheet = known.ask("GET", "assignments", token=ada)
    assert (sheet["assignments"], sheet["closed"]) == ([], [{"chapter": CHAPTER, "opens_ms": opens_ms}])
    assert "own-" not in json.dumps(sheet)
    proof = {"proof": log_proof(*puzzle())}
    for method, path, body in (
        ("GET", f"assignments/{CHAPTER}/{MY_QUESTION}", None),
        ("GET", f"assignments/{CHAPTER}/question-guessed", None),
        ("POST", f"assignments/{CHAPTER}/{MY_QUESTION}", {"proof": {"type": "choice", "choice": "ok"}}),
        ("POST", f"assignments/{CHAPTER}/{LESSON}", proof),
        ("POST", f"worksheets/{CHAPTER}/{MY_QUESTION}", {}),
        ("POST", f"tickets/{CHAPTER}/{MY_QUESTION}", {}),
        ("POST", "solutions/lesson-mine", proof),
    ):
        assert known.call(method, path, body, ada).error["code"] == "not_open", path
    assert work.results()["Ada"] == {}

    # The course's own lessons are public. As before an assignment, a solution counts later.
    assert known.ask("POST", f"solutions/{LESSON}", proof, ada)["result"] is None
    known.do("assign", chapter=CHAPTER, due_ms=opens_ms, opens_ms=0)
    [assignment] = known.ask("GET", "assignments", token=ada)["assignments"]
    assert assignment["results"][LESSON]["points"] == 1
