"""Check a teacher's own chapter, so that its mistakes show before the class starts. Pure."""

from collections.abc import Callable, Collection, Sequence
from typing import Any

import msgspec
from msgspec import structs

from engine import SCENARIOS
from engine.model.outcomes import Refused
from webapp.classroom.jobs import JudgeChallenge, PoseQuestion, ReadExercise, ReplaySandbox
from webapp.classroom.model import chapters
from webapp.classroom.model.chapters import PACKED_MAX, ClassChapter, Item
from webapp.classroom.model.choices import checked_choices
from webapp.classroom.model.commands import QUESTION_MAX, TITLE_MAX
from webapp.classroom.model.memory import size_of
from webapp.classroom.own_chapters.own_lessons import CheckLesson
from webapp.course.question_kinds import ALL_KINDS
from webapp.i18n.text_validation import clean, each_text, line, picture
from webapp.lab.exercises import FILE_MAX, exercises
from webapp.lessons.lesson import Lesson, LessonFiles
from webapp.runs.run import WORK_MAX
from webapp.server.jobs import Answer, Job

NOTES_MAX = 2_000
PICTURES_MAX = 10
# In memory, for all of a chapter's own challenges. One usually takes 10 kB, but nested lists would take 700 kB.
CHALLENGE_BYTES_MAX = 1_500_000
# Each takes a job to check.
OWN_LESSONS_MAX = 5
# For all sandboxes of a chapter together, in changes. Otherwise, one request could cost as much as 50 of the largest.
CHAPTER_WORK_MAX = 3 * WORK_MAX
# For free-form JSON. A much deeper value could be decoded here, and still fail to be encoded further down the stack.
NESTING_MAX = 32


def checked(given: ClassChapter, lesson: Callable[[str], Lesson], run: Callable[[Job], Answer]) -> ClassChapter:
    """Return the chapter with clean texts. Raises Refused, with a field like ``items[2].title``."""
    title = line(given.title, "title", TITLE_MAX)
    _check_nesting(given.items)
    _check_totals(given.items)
    work = 0

    def run_within_budget(job: Job) -> Answer:
        nonlocal work
        answer = run(job)
        work += answer.get("work", 0)
        if work > CHAPTER_WORK_MAX:
            raise Refused("large_chapter", max=CHAPTER_WORK_MAX)
        return answer

    items = []
    for place, item in enumerate(given.items):
        try:
            items.append(_with_clean_texts(checked_item(item, lesson, run_within_budget)))
        except Refused as refused:
            raise Refused(refused.code, f"items[{place}].{refused.field or 'packed'}", **refused.facts) from None
    return ClassChapter(1, title, tuple(items))


def _check_nesting(items: Sequence[Item]) -> None:
    """Raise Refused("invalid") if the free-form JSON in some item is nested too deeply."""
    level: list[Any] = [item.custom for item in items if isinstance(item, chapters.ChallengeItem)]
    level += [item.operation for item in items if isinstance(item, chapters.QuestionItem)]
    for _ in range(NESTING_MAX):
        containers = (value for value in level if isinstance(value, (dict, list)))
        level = [child for value in containers for child in (value.values() if isinstance(value, dict) else value)]
    if level:
        raise Refused("invalid", "items", reason=f"Expected at most {NESTING_MAX} levels of nesting")


def _check_totals(items: Collection[Item]) -> None:
    """Check the limits for all items together.

    Raises:
        Refused: too_many_lessons, too_many_pictures, long_exercises, or invalid.
    """
    own_lessons = [item for item in items if isinstance(item, chapters.LessonItem) and item.files]
    if len(own_lessons) > OWN_LESSONS_MAX:
        raise Refused("too_many_lessons", "items", max=OWN_LESSONS_MAX)

    with_pictures = [item for item in items if isinstance(item, chapters.QuestionItem) and item.picture]
    if len(with_pictures) > PICTURES_MAX:
        raise Refused("too_many_pictures", "items", max=PICTURES_MAX)

    # One limit for all files, because each takes time to parse, and is in every student's list of assignments.
    exercise_files = [item.file for item in items if isinstance(item, chapters.ExerciseItem) and item.file]
    if sum(len(file) for file in exercise_files) > FILE_MAX:
        raise Refused("long_exercises", "items", max=FILE_MAX)

    challenges = [item.custom for item in items if isinstance(item, chapters.ChallengeItem)]
    if size_of(challenges) > CHALLENGE_BYTES_MAX:
        raise Refused("invalid", "items", reason="Expected smaller challenges")


def checked_item(item: Item, lesson: Callable[[str], Lesson], run: Callable[[Job], Answer]) -> Item:
    """Run an item, and return it with the facts that its run gives.

    Raises:
        Refused: broken_lesson, unknown_lesson, broken_exercise, unsolvable, invalid, or the problem with one of its
            texts or its log.
    """
    match item:
        case chapters.LessonItem(files=LessonFiles() as files):
            summary = run(CheckLesson(files))["lesson"]
            if summary is None:
                raise Refused("broken_lesson", "files")
            title = item.title or summary["title"][:QUESTION_MAX]
            return structs.replace(item, title=title, has_puzzle=summary["has_puzzle"])
        case chapters.LessonItem(name=slug):
            return structs.replace(item, has_puzzle=lesson(slug).experiment.is_graded)
        case chapters.SandboxItem(packed=""):
            _check_name(item, SCENARIOS)
        case chapters.SandboxItem(packed=packed):
            run(ReplaySandbox(packed))
        case chapters.QuestionItem(operation=None, name=""):
            line(item.title, "title", QUESTION_MAX)
            return structs.replace(item, choices=checked_choices(item.choices, item.right))
        case chapters.QuestionItem() if item.choices or item.right is not None:
            raise Refused("invalid", "choices", reason="Expected no choices in a question with a name or an operation")
        case chapters.QuestionItem(operation=None):
            _check_name(item, ALL_KINDS)
        case chapters.QuestionItem():
            operation = msgspec.json.decode(msgspec.json.encode(item.next_operation))
            each_text(operation, clean, "operation")
            run(PoseQuestion(item))
            return structs.replace(item, name="", operation=operation)
        case chapters.ChallengeItem():
            # Its link has four characters for every three bytes.
            if len(msgspec.json.encode(item.custom)) > PACKED_MAX * 3 // 4:
                raise Refused("long_text", "custom", max=PACKED_MAX)
            if not run(JudgeChallenge(item, None))["won"]:
                raise Refused("unsolvable", "custom")
        case chapters.ExerciseItem(file=str() as file):
            title = run(ReadExercise(file))["title"][:QUESTION_MAX]
            return structs.replace(item, name="", title=item.title.strip() or title)
        case chapters.ExerciseItem():
            _check_name(item, exercises())
    return item


def _check_name(item: Item, names: Collection[str]) -> None:
    if item.name not in names:
        raise Refused("invalid", "name", reason=f"Expected one of {', '.join(names)}")


def _with_clean_texts(item: Item) -> Item:
    """Return an item with its title, notes, and picture validated, and their spaces normalized. Raises Refused."""
    if isinstance(item, chapters.QuestionItem) and item.picture:
        if not item.picture.alt.strip():
            raise Refused("no_alt_text", "alt")
        alt = line(item.picture.alt, "alt", QUESTION_MAX)
        url = picture(item.picture.url, "picture")
        item = structs.replace(item, picture=chapters.QuestionPicture(url, alt))

    if len(item.notes) > NOTES_MAX:
        raise Refused("long_text", "notes", max=NOTES_MAX)
    notes = "\n".join(clean(note, "notes") for note in item.notes.strip().splitlines())
    title = line(item.title, "title", QUESTION_MAX) if item.title.strip() else ""
    return structs.replace(item, title=title, notes=notes)
