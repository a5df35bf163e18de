"""A plan for a class, as it's stored in a file (docs/guides/class.md), and what people see of it. Pure."""

from base64 import b64encode
from typing import Annotated, Any, Literal, TypeAlias
from urllib.parse import quote, urlencode

from msgspec import Meta, Struct, json

from webapp.classroom.commands import ITEMS_MAX, AskQuestion, Slug
from webapp.classroom.events import Kind, Variant
from webapp.classroom.prepared_cluster import PreparedCluster
from webapp.lessons.lesson import LessonFiles

NOTES_MAX = 2_000
HISTORY_MAX = 4_000
# The text of a note is part of each update of the class.
TEXT_MAX = 1_000
PICTURES_MAX = 10


class Picture(Struct, frozen=True, forbid_unknown_fields=True):
    """A ``data:`` URL, and what the picture shows."""

    url: str
    alt: str


class _Item(Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True, kw_only=True, tag_field="kind"):
    """A part of a class. Students see the ``caption``, but not the ``notes``."""

    title: str = ""
    caption: str = ""
    notes: str = ""
    minutes: Annotated[int, Meta(ge=0, le=600)] = 0

    @property
    def path(self) -> str:
        """The page where students work on it by themselves, without the first slash, or ""."""
        return ""


class IllustratedItem(_Item, frozen=True, kw_only=True):
    picture: Picture | None = None


class NoteItem(IllustratedItem, frozen=True, tag="note"):
    """The title and the caption fill the projector."""


class ClusterItem(_Item, frozen=True, tag="cluster"):
    cluster: PreparedCluster


class LessonItem(_Item, frozen=True, tag="lesson"):
    """One of the site's lessons, or a teacher's own ``files``. The server fills in their slug, and ``has_puzzle``."""

    slug: Slug = "own"
    second_vote: bool = False
    files: LessonFiles | None = None
    has_puzzle: bool = True

    @property
    def path(self) -> str:
        return f"lessons/{self.slug}"


class QuestionItem(IllustratedItem, frozen=True, tag="question"):
    """Without a ``cluster``, the question is about the current class cluster."""

    ask: AskQuestion
    cluster: PreparedCluster | None = None


class ActivityItem(_Item, frozen=True, tag="activity"):
    activity: Kind
    variant: Variant | None = None


class ChallengeItem(_Item, frozen=True, tag="challenge"):
    """A built-in challenge, or a ``custom`` one as in its link (static/js/challenges/links.js)."""

    slug: Annotated[str, Meta(max_length=64)] = ""
    custom: dict[str, Any] | None = None

    @property
    def path(self) -> str:
        return f"challenges/{self.slug}" if self.custom is None else f"challenges#custom={encoded(self.custom)}"


class HistoryItem(_Item, frozen=True, tag="history"):
    """Students say whether one history is linearizable. In homework, the checker fills in the ``right`` answer."""

    text: Annotated[str, Meta(max_length=HISTORY_MAX)]
    initial: Annotated[str, Meta(max_length=100)] = ""
    right: Literal["ok", "violated"] | None = None

    @property
    def path(self) -> str:
        return f"linearizability#{urlencode({'guess': 1, 'initial': self.initial, 'text': self.text})}"


class ExerciseItem(_Item, frozen=True, tag="exercise"):
    """An exercise of the lab."""

    name: Slug

    @property
    def path(self) -> str:
        return f"lab/{self.name}"


# In class, the projector shows these as a note, and students get a link.
LinkedItem: TypeAlias = ChallengeItem | HistoryItem | ExerciseItem
PlanItem: TypeAlias = NoteItem | ClusterItem | LessonItem | QuestionItem | ActivityItem | LinkedItem


def picture_of(item: PlanItem) -> Picture | None:
    return item.picture if isinstance(item, IllustratedItem) else None


def encoded(value: object) -> str:
    """Return data for the link of a challenge."""
    return quote(b64encode(json.encode(value)), safe="")


class ClassPlan(Struct, frozen=True, forbid_unknown_fields=True):
    """``quorumscope_plan`` is the version of the format."""

    quorumscope_plan: Literal[1]
    title: str
    items: Annotated[tuple[PlanItem, ...], Meta(max_length=ITEMS_MAX)]


class AgendaItem(Struct, frozen=True):
    """An item of the plan. `kind` is as in the plan's file."""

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
    - `path`: The page of a challenge, a history, or an exercise of the lab, or else empty.
    - `picture_alt`: What its picture shows, or empty if it has none. Get the picture with HTTP.
    """

    place: int
    title: str
    caption: str
    room: str
    began_ms: int
    since_ms: int
    path: str
    picture_alt: str


def agenda(items: tuple[PlanItem, ...]) -> Agenda:
    return Agenda([AgendaItem(str(one.__struct_config__.tag), one.title, one.notes, one.minutes) for one in items])
