"""A plan for a class, as it's stored in a file (docs/CLASSROOM.md), and what people see of it. Pure."""

from typing import Annotated, Literal, TypeAlias

from msgspec import Meta, Struct

from webapp.classroom.commands import ITEMS_MAX, AskQuestion, Slug
from webapp.classroom.events import Kind, Variant
from webapp.rooms.prepared_cluster import PreparedCluster

NOTES_MAX = 2_000


class _Item(Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True, kw_only=True, tag_field="kind"):
    """A part of a class. Students see the ``caption``, but not the ``notes``."""

    title: str = ""
    caption: str = ""
    notes: str = ""
    minutes: Annotated[int, Meta(ge=0, le=600)] = 0


class NoteItem(_Item, frozen=True, tag="note"):
    """The title and the caption fill the projector."""


class ClusterItem(_Item, frozen=True, tag="cluster"):
    cluster: PreparedCluster


class LessonItem(_Item, frozen=True, tag="lesson"):
    slug: Slug
    second_vote: bool = False


class QuestionItem(_Item, frozen=True, tag="question"):
    """Without a ``cluster``, the question is about the current class cluster."""

    ask: AskQuestion
    cluster: PreparedCluster | None = None


class ActivityItem(_Item, frozen=True, tag="activity"):
    activity: Kind
    variant: Variant | None = None


PlanItem: TypeAlias = NoteItem | ClusterItem | LessonItem | QuestionItem | ActivityItem


class ClassPlan(Struct, frozen=True, forbid_unknown_fields=True):
    """``quorumscope_plan`` is the version of the format."""

    quorumscope_plan: Literal[1]
    title: str
    items: Annotated[tuple[PlanItem, ...], Meta(max_length=ITEMS_MAX)]


class AgendaItem(Struct, frozen=True):
    """An item of the plan. `kind` is `note`, `cluster`, `lesson`, `question`, or `activity`."""

    kind: str
    title: str
    notes: str
    minutes: int


class Agenda(Struct, frozen=True):
    """Event `agenda`: the plan of the class, if it has one. Only staff get it."""

    items: list[AgendaItem]


class ItemView(Struct, frozen=True):
    """The current item of the plan, counted from 0.

    - `title`: Empty for a question, because it could give the answer away.
    - `room`: The class cluster that the `caption` is about.
    - `began_ms` and `since_ms`: When the first item and this one began, in ms since 1970.
    """

    place: int
    title: str
    caption: str
    room: str
    began_ms: int
    since_ms: int


def agenda(items: tuple[PlanItem, ...]) -> Agenda:
    return Agenda([AgendaItem(str(one.__struct_config__.tag), one.title, one.notes, one.minutes) for one in items])
