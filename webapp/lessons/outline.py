"""The outline of the course: its chapters, their lessons, and what belongs to each lesson."""

from typing import Annotated, Literal, TypeAlias

from msgspec import Meta, Struct

from webapp.lessons.experiment import read_yaml
from webapp.paths import CONTENT

ExtraKind: TypeAlias = Literal["challenges", "incidents", "exercises"]


class CourseLesson(Struct, frozen=True, forbid_unknown_fields=True):
    """A lesson, and the names of the optional things that build on it."""

    slug: str
    challenges: tuple[str, ...] = ()
    incidents: tuple[str, ...] = ()
    exercises: tuple[str, ...] = ()


class CourseChapter(Struct, frozen=True, forbid_unknown_fields=True):
    """A chapter. ``name`` is in its address, and ``reading`` has authors by title.

    ``questions`` has the slug of the lesson that explains each kind.
    Taught live, it also has the starting point ``sandbox``, and maybe the activity Be the node.
    ``short_plan`` has the slugs of the lessons for a lecture of 50 minutes. They must work without the others.
    """

    name: str
    lessons: tuple[CourseLesson, ...]
    questions: dict[str, str]
    reading: dict[str, str]
    sandbox: str
    be_the_node: bool = False
    short_plan: tuple[str, ...] = ()

    @property
    def is_on_call(self) -> bool:
        """Whether its check is the tickets of "You're on call", instead of questions."""
        return not self.questions


class ReportSource(Struct, frozen=True, forbid_unknown_fields=True):
    """Where people reported something about a real system."""

    system: str
    source: Annotated[str, Meta(pattern="^https://")]


class LinkedReport(ReportSource, frozen=True):
    """A report that the end of a lesson links to. ``lesson`` is its slug."""

    lesson: str


class Outline(Struct, frozen=True, forbid_unknown_fields=True):
    """The file course.yaml.

    ``retired_questions`` is like a chapter's ``questions``, for kinds that are in no check anymore.
    """

    chapters: tuple[CourseChapter, ...]
    retired_questions: dict[str, str]
    reports: dict[str, LinkedReport]


class _Answers(Struct):
    answers: dict[str, str]


OUTLINE = read_yaml(CONTENT / "course.yaml", Outline)[0]

NUMBERS = {
    entry.slug: f"{chapter_number}.{number}"
    for chapter_number, chapter in enumerate(OUTLINE.chapters, 1)
    for number, entry in enumerate(chapter.lessons, 1)
}
"""The number of each lesson by its slug, such as ``5.1``, in the order of the course."""

ANSWERS = read_yaml(CONTENT / "answers.yaml", _Answers)[0].answers
"""The slug of each short answer's lesson."""


def lesson_before(kind: ExtraKind, name: str) -> str | None:
    """Return the slug of the lesson that a challenge, an incident, or an exercise belongs to."""
    entries = (entry for chapter in OUTLINE.chapters for entry in chapter.lessons)
    return next((entry.slug for entry in entries if name in getattr(entry, kind)), None)
