"""What's assigned, what's on time, and which answers students have seen."""

from typing import Any

import pytest

from engine.model.outcomes import Refused
from webapp.classroom.model import events
from webapp.classroom.model.chapters import ChallengeItem, ClassChapter, Item, LessonItem, QuestionItem, SandboxItem
from webapp.classroom.model.coursework import Coursework

QUESTION = QuestionItem(id="same", operation={"type": "read"})
OTHER = QuestionItem(id="other", operation={"type": "write"})
RANDOM = QuestionItem(name="crashes")
KEYS = (QUESTION.key, OTHER.key, RANDOM.key)


def chapter_of(*items: Item) -> ClassChapter:
    return ClassChapter(1, "", items)


@pytest.fixture
def work() -> Coursework:
    """Two chapters with the same items. The first is due at 100."""
    work = Coursework()
    for name in ("first", "second"):
        work.apply(events.ChapterSaved(name, chapter_of(QUESTION, OTHER, RANDOM, SandboxItem(name="free"))), 1)
    assign(work, 100, at_ms=10)
    return work


def assign(work: Coursework, due_ms: int | None, at_ms: int) -> None:
    work.apply(events.Assigned("first", due_ms, keys=KEYS if due_ms else ()), at_ms)


def hand_in(work: Coursework, item: Item, chapter: str = "first") -> None:
    unused_outcome: Any = None
    work.apply(events.HandedIn("Mia", chapter, item.key, 20, "receipt", unused_outcome), 20)


def test_work_stays_on_time_if_the_assignment_was_open_back_then(work: Coursework) -> None:
    for at_ms, due_ms in ((110, 130), (120, None), (140, 140), (150, 50), (160, 60)):
        assign(work, due_ms, at_ms)
    assignment = work.assignments["first"]
    assert assignment.open_periods == [(0, 100), (110, 120), (140, 140)]
    assert list(filter(assignment.is_on_time, range(200))) == [*range(101), *range(110, 121), 140]
    assert (assignment.over_ms, work.withdrawn) == (160, {})


def test_the_deadline_itself_is_on_time(work: Coursework) -> None:
    assert [work.assignments["first"].is_on_time(at_ms) for at_ms in (100, 101)] == [True, False]
    assert [work.is_open_homework(QUESTION, at_ms) for at_ms in (100, 101)] == [True, False]


def test_a_live_answer_counts_for_other_chapters_from_its_first_showing(work: Coursework) -> None:
    for item, at_ms in ((QUESTION, 30), (QUESTION, 40), (RANDOM, 30)):
        work.apply(events.AnswerShown("second", item.key), at_ms)
    assert [work.was_shown_elsewhere("first", QUESTION, at_ms) for at_ms in (30, 31, None)] == [False, True, True]
    assert [work.is_open_homework(QUESTION, at_ms) for at_ms in (30, 31)] == [True, False]
    assert not work.was_shown_elsewhere("second", QUESTION)
    assert work.assignable("first", work.chapter("first"))[1] == {QUESTION.key}
    assert work.assignable("second", work.chapter("second"))[1] == {QUESTION.key, RANDOM.key}


def test_a_shown_answer_is_no_longer_homework(work: Coursework) -> None:
    work.apply(events.AnswerShown("first", QUESTION.key), 30)
    assert [work.is_open_homework(item, 40) for item in (QUESTION, OTHER)] == [False, True]


@pytest.mark.parametrize("change", [events.Assigned("first", 500, keys=KEYS), events.ChapterSaved("first", None)])
@pytest.mark.parametrize(("at_ms", "shown_ms"), [(100, {}), (101, {("first", QUESTION.key): 100})])
def test_a_deadline_shows_answers_for_good(work: Coursework, change: events.Event, at_ms: int, shown_ms: dict) -> None:
    hand_in(work, QUESTION)
    hand_in(work, RANDOM)
    assert work.was_shown_elsewhere("second", QUESTION, at_ms) == bool(shown_ms)
    assert not work.was_shown_elsewhere("second", QUESTION)
    work.apply(change, at_ms)
    assert work.shown_ms == shown_ms


def test_an_assignment_goes_and_returns_with_its_chapter(work: Coursework) -> None:
    work.apply(events.ChapterSaved("first", None), 20)
    assert (work.assigned("first"), list(work.own_chapters)) == ({}, ["second"])
    with pytest.raises(Refused) as refused:
        work.chapter("first")
    assert (refused.value.code, refused.value.field) == ("unknown_chapter", "chapter")
    work.apply(events.ChapterSaved("first", chapter_of(OTHER)), 30)
    assert (tuple(work.assigned("first")), work.deleted_assignments, work.saves) == (KEYS, {}, 4)
    assert [version.saved_ms for version in work.versions["first"]] == [1, 30]


@pytest.mark.parametrize("chapter", ["first", events.ANY_CHAPTER])
@pytest.mark.parametrize("due_ms", [100, None])
def test_a_removed_item_with_work_stays_until_it_is_left_out(
    work: Coursework, chapter: str, due_ms: int | None
) -> None:
    hand_in(work, QUESTION, chapter)
    assign(work, due_ms, at_ms=30)
    assert work.keys_to_assign("first", chapter_of(OTHER), None) == (OTHER.key, QUESTION.key)
    assert work.keys_to_assign("first", chapter_of(OTHER), ()) == (OTHER.key,)
    assert work.keys_to_assign("first", chapter_of(RANDOM, OTHER, QUESTION), ()) == KEYS[::-1]
    with pytest.raises(Refused) as refused:
        work.keys_to_assign("first", chapter_of(OTHER), [RANDOM.key])
    assert (refused.value.code, refused.value.field) == ("unknown_item", "extras")


def test_a_changed_course_only_adds_extras_to_an_assignment(work: Coursework) -> None:
    lesson = LessonItem(name="old")
    extra = ChallengeItem(name="extra")
    keys = (lesson.key, RANDOM.key)
    changed = chapter_of(RANDOM, LessonItem(name="new"), extra, lesson)
    work.apply(events.Assigned("gone", 100, keys=keys), 20)
    assert work.chapter("gone") == chapter_of(lesson, RANDOM)
    assert work.keys_to_assign("gone", changed, None) == keys
    assert work.keys_to_assign("gone", changed, [extra.key]) == (RANDOM.key, extra.key, lesson.key)


def test_an_assignment_from_version_2_has_all_items_and_no_earlier_deadlines(work: Coursework) -> None:
    work.apply(events.Assigned("first", 5), 20)
    assert (tuple(work.assigned("first")), work.assignments["first"].open_periods) == (KEYS, [])


def test_counting_late_work_can_be_undone(work: Coursework) -> None:
    work.apply(events.LateWorkCounted("first", ("a", "b"), counts=True), 200)
    work.apply(events.LateWorkCounted("first", ("a",), counts=False), 200)
    assert work.assignments["first"].counted == {"b"}


def test_erased_work_still_marks_its_item_as_answered(work: Coursework) -> None:
    hand_in(work, QUESTION)
    work.apply(events.DataErased(), 20)
    work.apply(events.DataErased(("first", OTHER.key)), 20)
    assert (work.answered, work.receipts) == ({("first", QUESTION.key), ("first", OTHER.key)}, {"receipt"})
