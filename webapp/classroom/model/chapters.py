"""What a teacher teaches or assigns: the course's chapters, and a teacher's own (docs/reference/files.md). Pure."""

import gzip
from base64 import b64encode
from functools import cached_property
from hashlib import sha256
from typing import Annotated, Any, Literal, TypeAlias
from urllib.parse import quote

from msgspec import Meta, Struct, ValidationError, convert, json, structs

from engine.model.outcomes import Refused
from engine.worksheets.worksheet import GENERATORS
from webapp.classroom.model.choices import Choices
from webapp.lessons import outline
from webapp.lessons.lesson import LessonFiles
from webapp.lessons.question import NextOperation

ITEMS_MAX = 50

# In characters. That's a sandbox with about a thousand commands.
PACKED_MAX = 20_000

Packed: TypeAlias = Annotated[str, Meta(max_length=PACKED_MAX, pattern=r"^[A-Za-z0-9_-]*\Z")]


class QuestionPicture(Struct, frozen=True, forbid_unknown_fields=True):
    """A ``data:`` URL, and what the picture shows."""

    url: str
    alt: str


class _Item(Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True, kw_only=True, tag_field="kind"):
    """A part of a chapter. One of the site's has a ``name``, and a teacher's own has its content instead.

    Only teachers see the ``notes``. Without a ``title``, it has the site's. A teacher's own item gets an ``id`` when
    it's first saved.
    """

    id: Annotated[str, Meta(pattern=r"^[A-Za-z0-9_-]{0,32}\Z")] = ""
    name: Annotated[str, Meta(max_length=64, pattern=r"^[\w-]*\Z")] = ""
    title: str = ""
    notes: str = ""

    @property
    def kind(self) -> str:
        return str(self.__struct_config__.tag)

    @property
    def content(self) -> object:
        """What decides the results of a teacher's own item, or None for one of the site's."""
        return None

    @property
    def key(self) -> str:
        """The ID that results are stored under. It stays the same if the item is moved or edited."""
        return f"{self.kind}-{self.id or self.content_hash or self.name}"

    @property
    def content_hash(self) -> str:
        """The ID of a teacher's own item in version 2.0, and the first choice for a new one."""
        return sha256(json.encode(self.content)).hexdigest()[:16] if self.content else ""

    @property
    def path(self) -> str:
        """The page where students work on it, without the first slash, or "" if it has none."""
        return ""

    @property
    def is_graded(self) -> bool:
        """Whether it's worth a point. That takes a result which the server can check."""
        return False

    @property
    def can_be_assigned(self) -> bool:
        return self.is_graded or self.kind in ("lesson", "exercise")


class LessonItem(_Item, frozen=True, tag="lesson"):
    """For a teacher's own ``files``, the server fills in the ``name`` and ``has_puzzle``."""

    files: LessonFiles | None = None
    has_puzzle: bool = True

    @property
    def content(self) -> object:
        return self.files and self.files.yaml

    @property
    def path(self) -> str:
        return f"lessons/{self.name}"

    @property
    def is_graded(self) -> bool:
        return self.has_puzzle


class SandboxItem(_Item, frozen=True, tag="sandbox"):
    """A starting point, or a ``packed`` log as in a shared link."""

    packed: Packed = ""

    @property
    def content(self) -> object:
        return self.packed


class QuestionItem(_Item, frozen=True, tag="question"):
    """One of the course's kinds of question, or a question about the next ``operation`` after a ``packed`` log.

    With neither, it's a vote in class: its title, and its ``choices`` or else A to D. One can be ``right``.
    """

    packed: Packed = ""
    # Not one of the engine's types, so that the class still loads when those change.
    operation: dict[str, Any] | None = None
    picture: QuestionPicture | None = None
    choices: Choices = ()
    right: int | None = None

    @property
    def is_by_hand(self) -> bool:
        """Whether it's a worksheet, which has taps instead of choices."""
        return self.name in GENERATORS

    @property
    def next_operation(self) -> NextOperation:
        """The operation as a command. Raises Refused("invalid")."""
        try:
            return convert(self.operation, NextOperation)
        except ValidationError as error:
            raise Refused("invalid", "operation", reason=str(error)) from None

    @property
    def content(self) -> object:
        if self.name:
            return None
        if self.operation:
            return self.packed, self.operation
        return self.title

    @property
    def is_graded(self) -> bool:
        return bool(self.name or self.operation)


class ChallengeItem(_Item, frozen=True, tag="challenge"):
    """A ``custom`` one is as in its link (static/js/challenges/links.js)."""

    custom: dict[str, Any] | None = None

    @property
    def content(self) -> object:
        return self.custom and self.custom.get("space")

    @property
    def path(self) -> str:
        if self.custom is None:
            return f"challenges/{self.name}"
        encoded = b64encode(json.encode(without_best_attack(self.custom)))
        return f"challenges#custom={quote(encoded, safe='')}"

    @property
    def is_graded(self) -> bool:
        return True


def without_best_attack(challenge: dict[str, Any]) -> dict[str, Any]:
    """Return a challenge for students: with what its board needs to know of the best faults, but without them."""
    public = dict(challenge)
    best = public.pop("best")
    last_turn = len(public["space"].get("operations", ()))
    needs_delay = any(fault["kind"] == "delay" and fault.get("turn") != last_turn for fault in best)
    return public | {"par": len(best), "needs_delay": needs_delay}


class ExerciseItem(_Item, frozen=True, tag="exercise", dict=True):
    """An exercise of the lab. A teacher's own ``file`` is Python code, which only runs in the students' browsers."""

    file: str | None = None

    @property
    def content(self) -> object:
        return self.file

    @property
    def path(self) -> str:
        return f"lab/{self.name}" if self.file is None else f"lab#gzip={self._packed}"

    @cached_property
    def _packed(self) -> str:
        """The file as in a link (static/js/histories/link.js). It's cached, because every hand-in needs the paths."""
        compressed = gzip.compress(json.encode({"exercise": self.file}), compresslevel=6, mtime=0)
        return quote(b64encode(compressed), safe="")


class TicketsItem(_Item, frozen=True, tag="tickets"):
    """The tickets of "You're on call"."""

    @property
    def path(self) -> str:
        return "course/on-call"

    @property
    def is_graded(self) -> bool:
        return True

    @property
    def ticket_outcomes_key(self) -> str:
        """What each ticket's outcome is stored under. The item itself only gets a hand-in once it's decided."""
        return f"drills-{self.key}"


class BeTheNodeItem(_Item, frozen=True, tag="be_the_node"):
    pass


Item: TypeAlias = LessonItem | SandboxItem | QuestionItem | ChallengeItem | ExerciseItem | TicketsItem | BeTheNodeItem


class ClassChapter(Struct, frozen=True, forbid_unknown_fields=True):
    """A chapter, as in its file. ``quorumscope_chapter`` is the version of the format."""

    quorumscope_chapter: Literal[1]
    title: str
    items: Annotated[tuple[Item, ...], Meta(max_length=ITEMS_MAX)]

    def with_ids(self) -> ClassChapter:
        """Return the chapter with an ID for each of the teacher's own items. Those from version 2.0 have none."""
        items = (structs.replace(item, id=item.id or item.content_hash) for item in self.items)
        return structs.replace(self, items=tuple(items))

    def find(self, key: str, place: int) -> Item | None:
        """Return an item that was at a place. In a later version of the course, it may have moved, or be gone."""
        # The same item can be in a chapter twice, so start at its old place.
        candidates = (*self.items[place:], *self.items)
        return next((item for item in candidates if item.key == key), None)

    def place_now(self, key: str, place: int) -> int:
        """Return where an item is that was at a place, like ``find``. If it's gone, return the closest place."""
        places = [other for other, item in enumerate(self.items) if item.key == key] or range(len(self.items))
        return min(places, key=lambda other: abs(other - place), default=0)


def _built_in(chapter: outline.CourseChapter) -> ClassChapter:
    """Return a chapter of the course's outline, with its items in the order in which they're taught."""
    items: list[Item] = [LessonItem(name=lesson.slug) for lesson in chapter.lessons]
    items.append(SandboxItem(name=chapter.sandbox))
    items += [ChallengeItem(name=name) for lesson in chapter.lessons for name in lesson.challenges]
    if chapter.be_the_node:
        items.append(BeTheNodeItem())
    items += [QuestionItem(name=name) for name in chapter.questions]
    if chapter.is_on_call:
        items.append(TicketsItem(name="on-call"))
    items += [ExerciseItem(name=name) for lesson in chapter.lessons for name in lesson.exercises]
    return ClassChapter(quorumscope_chapter=1, title="", items=tuple(items))


BUILT_IN = {chapter.name: _built_in(chapter) for chapter in outline.OUTLINE.chapters}

WHAT_IF = SandboxItem(name="what-if")
"""The class's item while it tries something on a branch of another item's cluster. It's in no chapter."""


def _short_plan(chapter: outline.CourseChapter) -> tuple[int, ...]:
    """A lesson that has moved to another chapter is no longer in the plan."""
    lessons = [LessonItem(name=slug) for slug in chapter.short_plan]
    return tuple(place for place, item in enumerate(BUILT_IN[chapter.name].items) if item in lessons)


SHORT_PLANS = {chapter.name: places for chapter in outline.OUTLINE.chapters if (places := _short_plan(chapter))}
"""The places of the items for a lecture of 50 minutes, by the ID of each chapter that has such a plan."""

RETIRED = {item.key: item for item in (QuestionItem(name=name) for name in outline.OUTLINE.retired_questions)}
"""The questions that have left the course's chapters, by their keys."""


def course_item(key: str) -> Item:
    """Return the course's item with this key, wherever it is now."""
    kind, _, name = key.partition("-")
    return convert({"kind": kind, "name": name}, Item)


def chapter_number(chapter_id: str) -> int | None:
    """Return a chapter's place in the course, from 1, or None for a teacher's own."""
    return [*BUILT_IN].index(chapter_id) + 1 if chapter_id in BUILT_IN else None
