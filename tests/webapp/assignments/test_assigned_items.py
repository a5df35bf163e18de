"""Which items an assignment has, and how they keep their points when a chapter or the course changes."""

from typing import Any

import pytest
from msgspec import structs

from tests.support.gradebook import ADA, COURSE_QUESTION, EXERCISE, LESSON, OWN_QUESTION, Gradebook, refusal
from webapp.classroom.model import events
from webapp.classroom.model.chapters import (
    ChallengeItem,
    ClassChapter,
    ExerciseItem,
    Item,
    LessonItem,
    QuestionItem,
    SandboxItem,
)
from webapp.classroom.own_chapters import editing
from webapp.classroom.own_chapters.own_lessons import slug_in
from webapp.lessons.lesson import LessonFiles

pytestmark = pytest.mark.slow


def own_lesson(experiment: str, title: str = "Mine", **fields: Any) -> LessonItem:
    return LessonItem(title=title, files=LessonFiles(html="", yaml=experiment), **fields)


def keys(book: Gradebook, chapter: str = "c1") -> list[str]:
    return list(book.state.coursework.assigned(chapter))


# A teacher's own chapter


def test_an_assignment_follows_its_chapter_and_keeps_its_deadline() -> None:
    book = Gradebook(LESSON, EXERCISE)
    book.save(EXERCISE, LESSON)
    assert keys(book) == [EXERCISE.key, LESSON.key]
    book.save(OWN_QUESTION)
    assert keys(book) == [OWN_QUESTION.key]
    assert book.state.coursework.assignments["c1"].due_ms == 100


@pytest.mark.parametrize("stored_under", ["c1", events.ANY_CHAPTER])
def test_a_removed_item_with_hand_ins_stays_until_the_teacher_leaves_it_out(stored_under: str) -> None:
    book = Gradebook(LESSON, COURSE_QUESTION, EXERCISE)
    book.hand_in(ADA, LESSON, chapter=stored_under)
    book.hand_in(ADA, COURSE_QUESTION)
    book.save(COURSE_QUESTION)
    assert keys(book) == [COURSE_QUESTION.key, LESSON.key]
    book.assign(100, extras=())
    book.assign(200)
    assert keys(book) == [COURSE_QUESTION.key]


def test_a_question_that_was_shown_live_is_only_assigned_on_request() -> None:
    book = Gradebook()
    book.save(LESSON, OWN_QUESTION)
    book.record(events.AnswerShown("c1", OWN_QUESTION.key))
    book.assign(100)
    assert keys(book) == [LESSON.key]
    book.assign(100, extras=(OWN_QUESTION.key,))
    book.assign(None, extras=())
    book.assign(200)
    assert keys(book) == [LESSON.key, OWN_QUESTION.key]
    with refusal("unknown_item", "extras"):
        book.assign(100, extras=(LESSON.key,))


def test_saving_needs_the_latest_version_unless_nothing_has_changed() -> None:
    book = Gradebook(LESSON)
    book.save(EXERCISE, version=1)
    book.save(EXERCISE, version=1)
    assert len(book.state.coursework.versions["c1"]) == 2
    with refusal("stale_chapter", "version"):
        book.save(LESSON, version=1)


def test_a_class_with_the_most_chapters_can_still_edit_them() -> None:
    book = Gradebook()
    for number in range(editing.OWN_CHAPTERS_MAX):
        book.save(LESSON, chapter=f"c{number}")
    book.save(EXERCISE)
    with refusal("too_many_chapters", None):
        book.save(LESSON, chapter="another")


def test_only_a_teachers_own_items_get_an_id() -> None:
    lesson = own_lesson("a")
    saved = Gradebook().save(structs.replace(LESSON, id="forged"), lesson, lesson)
    assert saved[0] == LESSON
    assert [item.id for item in saved[1:]] == [lesson.content_hash] * 2


def test_two_different_items_never_share_an_id() -> None:
    saved = Gradebook().save(own_lesson("a", id="same"), own_lesson("b", id="same"))
    assert [item.id for item in saved] == ["same", "0967115f2813a354"]


@pytest.mark.parametrize(
    ("before", "after", "is_same"),
    [
        pytest.param(own_lesson("a"), own_lesson("b", "Renamed", id="old"), True, id="same ID"),
        pytest.param(own_lesson("a"), own_lesson("a", "Renamed"), True, id="same content"),
        pytest.param(own_lesson("a"), own_lesson("b"), True, id="same title"),
        pytest.param(ExerciseItem(title="T", file="a"), ExerciseItem(title="T", file="b"), True, id="exercise"),
        pytest.param(own_lesson("a"), own_lesson("b", "Renamed"), False, id="nothing in common"),
        pytest.param(own_lesson("a"), ExerciseItem(title="Mine", file="a"), False, id="another kind"),
        pytest.param(SandboxItem(packed="a"), SandboxItem(packed="b"), False, id="no title"),
        pytest.param(own_lesson("a"), own_lesson("b", has_puzzle=False), False, id="lost its puzzle"),
        pytest.param(own_lesson("a", has_puzzle=False), own_lesson("b"), True, id="gained a puzzle"),
    ],
)
def test_an_edited_item_is_recognized(before: Item, after: Item, is_same: bool) -> None:
    book = Gradebook()
    book.save(structs.replace(before, id="old"))
    (saved,) = book.save(after)
    assert (saved.id == "old") == is_same


@pytest.mark.parametrize("original", [own_lesson("a"), own_lesson("edited", id="old")])
def test_a_new_item_with_the_same_title_does_not_take_the_points_of_one_that_stays(original: Item) -> None:
    book = Gradebook(own_lesson("a", id="old"))
    new = own_lesson("b")
    assert [item.id for item in book.save(new, original)] == [new.content_hash, "old"]


def test_a_lesson_of_the_site_is_not_mistaken_for_an_earlier_version() -> None:
    book = Gradebook(own_lesson("a", LESSON.title, id="old"), LESSON)
    assert book.save(own_lesson("b", LESSON.title))[0].id == "old"


def test_a_new_item_does_not_take_an_id_that_another_has_or_had() -> None:
    new = own_lesson("a")
    other = own_lesson("b", "Other", id=new.content_hash)
    assert Gradebook(other).save(new)[0].id != other.id
    assert Gradebook().save(new, other)[1].id == other.id


def test_an_item_from_a_file_without_ids_keeps_its_points() -> None:
    book = Gradebook(own_lesson("a"))
    book.hand_in(ADA, own_lesson("a"))
    book.save(own_lesson("a", "Renamed"))
    assert keys(book) == [own_lesson("a").key]
    assert book.points() == [1, 0, 0]


def test_a_lesson_keeps_its_address_unless_a_copy_has_the_same() -> None:
    book = Gradebook()
    lesson = own_lesson("a", id="old", name="old-address")
    book.record(events.ChapterSaved("c1", ClassChapter(1, "Week", (lesson,))))
    book.save(LESSON, chapter="c2")
    assert book.save(lesson, chapter="c3")[0].name == slug_in("class", "c3", lesson.key)
    assert book.save(own_lesson("b", id="old"))[0].name == "old-address"
    book.record(events.ChapterSaved("c4", ClassChapter(1, "Week", (lesson,))))
    assert book.save(lesson)[0].name == slug_in("class", "c1", lesson.key)


@pytest.mark.parametrize(
    ("live_item", "chapter", "saved", "is_ended"),
    [
        (own_lesson("a", id="old"), "c1", own_lesson("b", id="old"), True),
        (own_lesson("a", id="old"), "c1", own_lesson("a", "Renamed"), False),
        (own_lesson("a", id="old"), "c1", EXERCISE, False),
        (own_lesson("a", id="old"), "c2", own_lesson("b", id="old"), False),
        (ExerciseItem(id="old", file="a"), "c1", ExerciseItem(id="old", file="b"), False),
    ],
)
def test_only_a_new_experiment_ends_the_live_lesson(live_item: Item, chapter: str, saved: Item, is_ended: bool) -> None:
    book = Gradebook(live_item)
    book.save(LESSON, chapter="c2")
    book.record(events.ItemStarted("c1", 0, live_item.key))
    book.save(saved, chapter=chapter)
    live = book.state.live
    assert (live.is_on, live.chapter, live.item is None) == (True, "c1", is_ended)


# The course


def test_a_chapter_of_the_course_keeps_its_lessons_and_their_order_when_the_course_changes() -> None:
    book = Gradebook()
    challenge = ChallengeItem(name="coup")
    book.state.coursework.chapters["course"] = ClassChapter(1, "", (LESSON, COURSE_QUESTION, challenge))
    book.assign(100, "course")
    book.state.coursework.chapters["course"] = ClassChapter(
        1, "", (COURSE_QUESTION, LessonItem(name="new"), EXERCISE, challenge)
    )
    book.assign(200, "course")
    assert keys(book, "course") == [LESSON.key, COURSE_QUESTION.key]
    book.assign(200, "course", extras=(EXERCISE.key,))
    assert keys(book, "course") == [COURSE_QUESTION.key, EXERCISE.key, LESSON.key]


def test_a_live_class_keeps_its_item_when_a_check_changes() -> None:
    book = Gradebook()
    items = book.state.coursework.chapter("scale").items
    book.record(events.ItemStarted("scale", 0, items[-1].key))
    assert (book.state.live.item, book.state.live.place) == (items[-1], len(items) - 1)

    book.record(events.ItemStarted("scale", len(items), "question-gossip_rounds"))
    assert book.state.live.item == QuestionItem(name="gossip_rounds")
    assert book.state.lectures.progress["scale"].place == len(items) - 1


def test_a_class_keeps_a_chapter_that_the_course_has_dropped() -> None:
    book = Gradebook()
    book.record(events.Assigned("dropped", 100, keys=("lesson-gone",)))
    assert book.state.coursework.chapter("dropped") == ClassChapter(1, "", (LessonItem(name="gone"),))
    with refusal("unknown_chapter", "chapter"):
        book.assign(100, "never there")


# Logs of version 2.0


def test_an_old_assignment_has_the_lessons_and_questions_of_its_time_and_its_extras() -> None:
    book = Gradebook()
    book.record(events.Assigned("failures", 100, extras=("challenge-coup",)))
    assert keys(book, "failures") == [
        "lesson-fail-is-not-undone",
        "lesson-who-fans-out",
        "lesson-who-is-down",
        "challenge-coup",
        "question-after_fail",
        "question-copies",
        "question-coordinator_crashes",
    ]


def test_an_old_assignment_of_a_teachers_chapter_has_all_items_and_only_its_latest_deadline() -> None:
    book = Gradebook()
    book.save(LESSON, SandboxItem(name="five-nodes"))
    book.record(events.Assigned("c1", 100))
    book.at(50).hand_in(ADA, LESSON)
    book.at(60).record(events.Assigned("c1", 10))
    assert keys(book) == [LESSON.key]
    assert book.points() == [0, 0, 0]
    book.record(events.Assigned("c1", None))
    book.assign(100)
    assert book.points() == [1, 0, 0]
