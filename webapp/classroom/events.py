"""The events of a class. They make up its log, and ``state`` computes its state from them."""

from typing import Any, Literal, TypeAlias

import msgspec
from msgspec import Struct

from engine.commands import Read, Write
from engine.units import Us
from webapp.classroom.activities.events import ActivityEvent
from webapp.classroom.tags import snake_case

Mode: TypeAlias = Literal["watch", "together", "solo"]
Control: TypeAlias = Literal["clients", "nodes"]
Board: TypeAlias = Literal["code", "stage", "note"]
Phase: TypeAlias = Literal["open", "discuss", "results", "closed", "revealed"]
QuestionKind: TypeAlias = Literal["choice", "number", "text", "node"]
# An answer: the position of a choice or node, or a number or text that someone typed.
Response: TypeAlias = int | str
LinkRole: TypeAlias = Literal["owner", "assistant", "viewer"]


class _Event(Struct, frozen=True, tag_field="type", tag=snake_case, omit_defaults=True):
    pass


class ClassOpened(_Event, frozen=True):
    """The class starts, with ``room`` as its class cluster."""

    title: str
    room: str


class ClassRenamed(_Event, frozen=True):
    title: str


class MemberJoined(_Event, frozen=True):
    member: str
    name: str


class MemberRenamed(_Event, frozen=True):
    member: str
    name: str


class MemberRemoved(_Event, frozen=True):
    member: str


class CodeReplaced(_Event, frozen=True):
    """The class has a new join code. If ``first`` is set, this student and everyone who joined later were removed."""

    first: str | None = None


class HandChanged(_Event, frozen=True):
    """A student has raised or lowered their hand."""

    member: str
    up: bool


class ModeChanged(_Event, frozen=True):
    """The student mode has changed.

    Attributes:
        room: The class cluster at that time. Groups and copies start from its state.
        at_us: The virtual time in that room.
        seq: The number of entries in that room's log.
        rooms: The groups' clusters. If there are none, everyone works in the class cluster.
        fresh: Whether students get new copies.
    """

    mode: Mode
    room: str
    at_us: Us
    control: Control = "clients"
    rooms: tuple[str, ...] = ()
    fresh: bool = True
    seq: int | None = None


class GroupsMoved(_Event, frozen=True):
    """The groups have new clusters, but the same students."""

    rooms: tuple[str, ...]


class MemberPlaced(_Event, frozen=True):
    """A student got a place to work: a room and, if it's shared, a client."""

    member: str
    room: str
    group: int | None = None
    client: str | None = None


class MemberBroughtBack(_Event, frozen=True):
    """A student who works solo was brought back to the class cluster, or released."""

    member: str
    on: bool


class StageChanged(_Event, frozen=True):
    """Another room is now the class cluster."""

    room: str


class BoardChanged(_Event, frozen=True):
    """The projector shows something else."""

    board: Board


class PlanLoaded(_Event, frozen=True):
    """The class has a plan. Each item is a ``PlanItem`` as JSON."""

    items: list[dict[str, Any]]


class ItemStarted(_Event, frozen=True):
    """The class has moved to an item of its plan, counted from 0."""

    place: int


class StepChanged(_Event, frozen=True):
    """The class has moved to a step of a lesson, or left the lesson (None)."""

    slug: str | None = None
    step: str | None = None


class QuestionAsked(_Event, frozen=True):
    """A question, as in ``AskQuestion``. If it's from a lesson, ``choices`` has IDs from the lesson's text."""

    poll: str
    choices: tuple[str, ...]
    question: str = ""
    slug: str | None = None
    step: str | None = None
    kind: QuestionKind = "choice"
    right: Response | None = None
    explanation: str = ""
    second_vote: bool = False
    seconds: int | None = None
    predicts: bool = True
    action: Read | Write | None = None


class DiscussionStarted(_Event, frozen=True):
    """The first vote is over, and students talk to their neighbors."""

    poll: str


class SecondVoteStarted(_Event, frozen=True):
    poll: str


class VotesShown(_Event, frozen=True):
    """Everyone can see the results, but not the right answer."""

    poll: str


class AuthorsHidden(_Event, frozen=True):
    """From now on, these are the students whose typed answers aren't listed in the results."""

    poll: str
    members: tuple[str, ...]


class QuestionClosed(_Event, frozen=True):
    """The question accepts no more answers, and the cluster may run."""

    poll: str


class AnswerShown(_Event, frozen=True):
    """Everyone can see the results and the right answer. ``right`` is None if there isn't one."""

    poll: str
    right: Response | None = None


class QuestionHidden(_Event, frozen=True):
    """The question is hidden."""

    poll: str


class QuestionAnswered(_Event, frozen=True):
    """A student's answer, which replaces their earlier one in the same vote."""

    poll: str
    member: str
    choice: Response
    vote: int = 1


class ProgressReported(_Event, frozen=True):
    """A student's progress in a lesson, as in ``ReportProgress``. ``steps`` is the number of its steps."""

    member: str
    slug: str
    place: int
    reached: int
    steps: int
    finished: bool = False
    watched: bool = False


class CommentSent(_Event, frozen=True):
    """A message from the teacher to one student, or to everyone (None)."""

    text: str
    member: str | None = None


class ClassLocked(_Event, frozen=True):
    """New students can't join, or can join again."""

    on: bool


class WaitingRoomChanged(_Event, frozen=True):
    """New students have to wait until the teacher admits them, or can join directly again."""

    on: bool


class StudentsPaused(_Event, frozen=True):
    """Students are paused, or have resumed."""

    on: bool


class LinksRevoked(_Event, frozen=True):
    """All earlier access links of this kind have stopped working."""

    link: LinkRole


class ClassEnded(_Event, frozen=True):
    """The class has ended. It can still be viewed, reported on, and deleted."""


class DataErased(_Event, frozen=True):
    """Replaces an event with personal data that was deleted."""


PollEvent: TypeAlias = (
    QuestionAnswered | DiscussionStarted | SecondVoteStarted | VotesShown | QuestionClosed | AnswerShown
    | AuthorsHidden | QuestionHidden
)  # fmt: skip

Event: TypeAlias = (
    ClassOpened | ClassRenamed | MemberJoined | MemberRenamed | MemberRemoved | HandChanged | ModeChanged | MemberPlaced
    | MemberBroughtBack | StageChanged | BoardChanged | StepChanged | QuestionAsked | PollEvent
    | PlanLoaded | ItemStarted
    | ProgressReported | CommentSent | ClassLocked | StudentsPaused | LinksRevoked
    | CodeReplaced | ClassEnded | DataErased | WaitingRoomChanged | GroupsMoved | ActivityEvent
)  # fmt: skip

# Decodes an event from JSON. Raises msgspec.ValidationError.
read_event = msgspec.json.Decoder(Event).decode
