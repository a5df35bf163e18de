"""The rules for points and deadlines, one story each."""

import pytest

from tests.support.gradebook import ADA, BEN, CLEO, COURSE_QUESTION, EXERCISE, LESSON, OWN_QUESTION, Gradebook
from webapp.assignments import results
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.model.chapters import ChallengeItem, Item, LessonItem, QuestionItem, SandboxItem

pytestmark = pytest.mark.slow

# Points


@pytest.mark.parametrize(
    ("item", "outcome", "points"),
    [
        (LESSON, "solved", 1),
        (COURSE_QUESTION, "wrong", 0),
        (EXERCISE, "self_reported", 0),
        (EXERCISE, "not_passing", 0),
    ],
)
def test_only_a_solved_item_is_worth_a_point(item: Item, outcome: events.Outcome, points: int) -> None:
    book = Gradebook(LESSON, COURSE_QUESTION, EXERCISE)
    receipt = book.at(7).hand_in(ADA, item, outcome)
    assert book.result(ADA, item) == results.ItemResult(
        outcome, points, is_late=False, is_counted=False, receipt=receipt, at_ms=7
    )
    assert book.points() == [points, 0, 0]


def test_the_maximum_only_counts_items_that_the_server_can_check() -> None:
    reading = LessonItem(name="reading", has_puzzle=False)
    assignable = [LESSON, COURSE_QUESTION, OWN_QUESTION, ChallengeItem(name="coup"), EXERCISE, reading]
    items = Gradebook(
        *assignable, SandboxItem(name="five-nodes"), QuestionItem(title="Why?")
    ).state.coursework.assigned("c1")
    assert list(items.values()) == assignable
    assert results.points_max(items) == 4


def test_a_solution_counts_in_every_chapter_but_an_answer_only_in_its_own() -> None:
    book = Gradebook(LESSON, COURSE_QUESTION)
    book.hand_in(ADA, LESSON, chapter=events.ANY_CHAPTER)
    book.hand_in(BEN, COURSE_QUESTION)
    book.save(LESSON, COURSE_QUESTION, chapter="c2")
    book.assign(100, "c2")
    assert (book.points("c1"), book.points("c2")) == ([1, 1, 0], [1, 0, 0])
    assert len(book.state.people.members[ADA].attempts(events.ANY_CHAPTER, LESSON.key)) == 1


def test_passing_code_beats_code_in_time_which_beats_later_code() -> None:
    book = Gradebook(EXERCISE)
    book.at(1).hand_in(ADA, EXERCISE, "not_passing")
    latest = book.at(2).hand_in(ADA, EXERCISE, "not_passing")
    book.at(101).hand_in(ADA, EXERCISE, "not_passing")
    assert book.result(ADA, EXERCISE).receipt == latest
    passing = book.at(102).hand_in(ADA, EXERCISE, "self_reported")
    assert book.result(ADA, EXERCISE).receipt == passing


# Deadlines


def test_work_is_on_time_up_to_the_last_millisecond() -> None:
    book = Gradebook(LESSON)
    book.at(100).hand_in(ADA, LESSON)
    receipt = book.at(101).hand_in(BEN, LESSON)
    assert book.points() == [1, 0, 0]
    assert book.result(BEN, LESSON) == results.ItemResult(
        "solved", 0, is_late=True, is_counted=False, receipt=receipt, at_ms=101
    )


def test_a_teacher_counts_late_work_and_takes_that_back() -> None:
    book = Gradebook(LESSON)
    receipts = (book.at(101).hand_in(ADA, LESSON), book.hand_in(BEN, LESSON))
    book.hand_in(CLEO, LESSON)
    book.teach(c.CountLateWork("c1", receipts))
    assert book.points() == [1, 1, 0]
    assert book.result(ADA, LESSON).is_counted
    book.teach(c.CountLateWork("c1", receipts[:1], counts=False))
    book.assign(None)
    book.assign(100)
    assert book.points() == [0, 1, 0]


def test_a_later_deadline_makes_late_work_count() -> None:
    book = Gradebook(LESSON)
    book.at(150).hand_in(ADA, LESSON)
    book.at(160).assign(150)
    assert book.points() == [1, 0, 0]


def test_work_stays_on_time_if_the_assignment_was_open_when_it_came() -> None:
    book = Gradebook(LESSON)
    book.at(200).assign(300)
    book.at(250).assign(10)
    book.at(400).assign(400)
    book.at(500).assign(10)
    assignment = book.state.coursework.assignments["c1"]
    assert assignment.open_periods == [(0, 100), (200, 250), (400, 400)]
    assert [at_ms for at_ms in range(600) if assignment.is_on_time(at_ms)] == [*range(101), *range(200, 251), 400]


def test_work_from_before_the_assignment_stays_on_time() -> None:
    book = Gradebook()
    book.save(LESSON)
    book.at(20).hand_in(ADA, LESSON)
    book.at(50).assign(100)
    book.at(60).assign(10)
    assert book.points() == [1, 0, 0]


def test_a_withdrawn_assignment_has_no_results_until_it_comes_back() -> None:
    book = Gradebook(LESSON)
    book.at(50).hand_in(ADA, LESSON)
    book.at(60).assign(None)
    book.assign(None)
    assert results.assigned(book.state) == {}
    assert book.state.coursework.assigned("c1") == {}
    assert results.decisive(book.state, book.state.people.members[ADA], "c1", LESSON.key) is None
    book.at(70).hand_in(BEN, LESSON)
    book.at(80).assign(10)
    assert book.points() == [1, 0, 0]


def test_a_deleted_chapter_comes_back_with_its_points() -> None:
    book = Gradebook(LESSON)
    book.hand_in(ADA, LESSON)
    book.teach(c.DeleteChapter("c1"))
    assert (book.state.coursework.own_chapters, book.state.coursework.assignments) == ({}, {})
    book.at(5).teach(c.RestoreChapter("c1"))
    assert book.points() == [1, 0, 0]
    assert [version.saved_ms for version in book.state.coursework.versions["c1"]] == [0, 5]
    assert book.state.coursework.saves == 3


# Answers that are the same for everyone


@pytest.mark.parametrize(
    ("seen_at_ms", "word", "points"), [(100, "answered", 0), (101, "solved", 1), (None, "solved", 1)]
)
def test_only_the_teacher_sees_a_result_that_would_give_away_the_answer(
    seen_at_ms: int | None, word: str, points: int
) -> None:
    book = Gradebook(OWN_QUESTION)
    book.hand_in(ADA, OWN_QUESTION)
    result = book.result(ADA, OWN_QUESTION, seen_at_ms)
    assert (result.word, result.points) == (word, points)


@pytest.mark.parametrize("item", [LESSON, COURSE_QUESTION])
def test_other_results_are_never_hidden_and_can_still_be_earned_after_an_extension(item: Item) -> None:
    book = Gradebook(item)
    book.hand_in(ADA, item)
    assert book.result(ADA, item, seen_at_ms=1).word == "solved"
    book.at(150).assign(200)
    book.hand_in(BEN, item)
    assert book.points() == [1, 1, 0]


def test_a_result_is_no_longer_hidden_once_the_live_class_has_seen_the_answer() -> None:
    book = Gradebook(OWN_QUESTION)
    book.hand_in(ADA, OWN_QUESTION)
    book.at(50).record(events.AnswerShown("c1", OWN_QUESTION.key))
    assert book.result(ADA, OWN_QUESTION, seen_at_ms=60).word == "solved"


def test_an_answer_is_late_after_the_right_one_was_first_shown() -> None:
    book = Gradebook(OWN_QUESTION)
    book.at(50).record(events.AnswerShown("c1", OWN_QUESTION.key))
    book.hand_in(ADA, OWN_QUESTION)
    book.at(51).hand_in(BEN, OWN_QUESTION)
    book.at(60).record(events.AnswerShown("c1", OWN_QUESTION.key))
    book.at(150).assign(200)
    assert book.points() == [1, 0, 0]


@pytest.mark.parametrize(("extended_at_ms", "points"), [(100, [1, 1, 0]), (101, [1, 0, 0])])
def test_an_extension_only_helps_if_the_deadline_has_not_shown_the_answer(
    extended_at_ms: int, points: list[int]
) -> None:
    book = Gradebook(OWN_QUESTION)
    book.hand_in(ADA, OWN_QUESTION)
    book.at(extended_at_ms).assign(200)
    book.at(101).hand_in(BEN, OWN_QUESTION)
    assert book.points() == points


def test_a_deadline_in_the_past_shows_the_answer_when_it_is_set() -> None:
    book = Gradebook(OWN_QUESTION)
    book.at(40).hand_in(ADA, OWN_QUESTION)
    book.at(50).assign(10)
    book.at(51).hand_in(BEN, OWN_QUESTION)
    book.at(60).assign(200)
    assert book.points() == [1, 0, 0]


@pytest.mark.parametrize(("erased_answer", "points"), [(None, [0, 1, 0]), (("c1", OWN_QUESTION.key), [0, 0, 0])])
def test_a_deadline_only_shows_the_answer_if_someone_had_answered(
    erased_answer: tuple[str, str] | None, points: list[int]
) -> None:
    book = Gradebook(OWN_QUESTION)
    book.record(events.DataErased(erased_answer))
    book.at(150).assign(200)
    book.hand_in(BEN, OWN_QUESTION)
    assert book.points() == points


def test_deleting_a_chapter_does_not_hide_that_its_answer_was_shown() -> None:
    book = Gradebook(OWN_QUESTION)
    book.hand_in(ADA, OWN_QUESTION)
    book.at(150).teach(c.DeleteChapter("c1"))
    assert book.state.coursework.shown_ms == {("c1", OWN_QUESTION.key): 100}


# Merged students


@pytest.mark.parametrize(("first", "second"), [("wrong", "solved"), ("solved", "wrong"), ("solved", "solved")])
def test_the_first_answer_of_a_merged_student_decides(first: events.Outcome, second: events.Outcome) -> None:
    book = Gradebook(COURSE_QUESTION)
    receipt = book.at(1).hand_in(BEN, COURSE_QUESTION, first)
    book.at(2).hand_in(ADA, COURSE_QUESTION, second)
    book.teach(c.MergeMembers(BEN, ADA))
    assert book.result(ADA, COURSE_QUESTION).receipt == receipt


@pytest.mark.parametrize(("first", "points"), [("solved", [1, 0]), ("wrong", [0, 0])])
def test_counting_a_second_answer_cannot_change_the_outcome(first: events.Outcome, points: list[int]) -> None:
    book = Gradebook(COURSE_QUESTION)
    book.at(101).hand_in(BEN, COURSE_QUESTION, first)
    receipt = book.at(102).hand_in(ADA, COURSE_QUESTION)
    book.teach(c.CountLateWork("c1", (receipt,)), c.MergeMembers(BEN, ADA))
    assert book.points() == points


def test_after_a_merge_is_undone_everyone_has_their_own_work() -> None:
    book = Gradebook(LESSON, COURSE_QUESTION, OWN_QUESTION)
    book.hand_in(ADA, LESSON)
    book.hand_in(CLEO, LESSON)
    book.hand_in(CLEO, OWN_QUESTION)
    book.teach(c.MergeMembers(CLEO, BEN), c.MergeMembers(BEN, ADA))
    book.hand_in(CLEO, COURSE_QUESTION)
    assert book.points() == [3]
    book.teach(c.RestoreMember(BEN), c.RestoreMember(CLEO))
    assert book.points() == [1, 0, 3]
    assert book.state.people.merged(CLEO) == CLEO


def test_a_removed_student_comes_back_with_their_points() -> None:
    book = Gradebook(LESSON)
    book.hand_in(ADA, LESSON)
    book.teach(c.RemoveMembers((ADA,)))
    assert book.points() == [0, 0]
    book.teach(c.RestoreMember(ADA))
    assert book.points() == [1, 0, 0]
