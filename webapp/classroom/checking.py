"""Check a teacher's own chapter, so that its mistakes show before the class starts. Pure."""

from collections.abc import Callable, Collection

import msgspec
from msgspec import structs

from engine import SCENARIOS
from engine.model.outcomes import Refused
from webapp.classroom import chapters
from webapp.classroom.chapters import PACKED_MAX, ClassChapter, Item
from webapp.classroom.commands import QUESTION_MAX, TITLE_MAX
from webapp.classroom.jobs import JudgeChallenge, PoseQuestion, ReadExercise, ReplaySandbox
from webapp.classroom.own_lessons import CheckLesson
from webapp.course.question_kinds import KINDS
from webapp.i18n.text_validation import clean, each_text, line, picture
from webapp.lab.exercises import FILE_MAX, exercises
from webapp.lessons.lesson import Lesson, LessonFiles
from webapp.rooms.run import WORK_MAX
from webapp.server.jobs import Answer, Job

NOTES_MAX = 2_000
PICTURES_MAX = 10
# Each takes a job to check.
OWN_LESSONS_MAX = 5
# For all sandboxes of a chapter together, in changes. Otherwise, one request could cost as much as 50 of the largest.
CHAPTER_WORK_MAX = 3 * WORK_MAX


def checked(given: ClassChapter, lesson: Callable[[str], Lesson], run: Callable[[Job], Answer]) -> ClassChapter:
    """Return the chapter with clean texts. Raises Refused, with a field like ``items[2].title``."""
    title, items, work = line(given.title, "title", TITLE_MAX), [], 0
    if sum(getattr(item, "files", None) is not None for item in given.items) > OWN_LESSONS_MAX:
        raise Refused("too_many_lessons", "items", max=OWN_LESSONS_MAX)
    if sum(getattr(item, "picture", None) is not None for item in given.items) > PICTURES_MAX:
        raise Refused("too_many_pictures", "items", max=PICTURES_MAX)
    # One limit for all files, because each takes time to parse, and is in every student's list of assignments.
    if sum(len(getattr(item, "file", None) or "") for item in given.items) > FILE_MAX:
        raise Refused("long_exercises", "items", max=FILE_MAX)

    def counted(job: Job) -> Answer:
        nonlocal work
        answer = run(job)
        work += answer.get("work", 0)
        if work > CHAPTER_WORK_MAX:
            raise Refused("large_chapter", max=CHAPTER_WORK_MAX)
        return answer

    for place, item in enumerate(given.items):
        try:
            items.append(_with_clean_texts(checked_item(item, lesson, counted)))
        except Refused as refused:
            raise Refused(refused.code, f"items[{place}].{refused.field or 'packed'}", **refused.facts) from None
    return ClassChapter(1, title, tuple(items))


def checked_item(item: Item, lesson: Callable[[str], Lesson], run: Callable[[Job], Answer]) -> Item:
    """Run an item, and return it with the facts that its run gives. Raises Refused."""
    match item:
        case chapters.LessonItem(files=LessonFiles() as files):
            if (summary := run(CheckLesson(files))["lesson"]) is None:
                raise Refused("broken_lesson", "files")
            title, has_puzzle = item.title or summary["title"][:QUESTION_MAX], summary["has_puzzle"]
            return structs.replace(item, title=title, has_puzzle=has_puzzle)
        case chapters.LessonItem(name=slug):
            return structs.replace(item, has_puzzle=lesson(slug).experiment.has_puzzle)
        case chapters.SandboxItem(packed=""):
            _check_name(item, SCENARIOS)
        case chapters.SandboxItem(packed=packed):
            run(ReplaySandbox(packed))
        case chapters.QuestionItem(operation=None, name=""):
            line(item.title, "title", QUESTION_MAX)
        case chapters.QuestionItem(operation=None):
            _check_name(item, KINDS)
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
    if isinstance(item, chapters.QuestionItem) and (given := item.picture):
        if not given.alt.strip():
            raise Refused("no_alt_text", "alt")
        alt = line(given.alt, "alt", QUESTION_MAX)
        item = structs.replace(item, picture=chapters.QuestionPicture(picture(given.url, "picture"), alt))
    if len(item.notes) > NOTES_MAX:
        raise Refused("long_text", "notes", max=NOTES_MAX)
    notes = "\n".join(clean(one, "notes") for one in item.notes.strip().splitlines())
    return structs.replace(item, title=item.title.strip() and line(item.title, "title", QUESTION_MAX), notes=notes)
