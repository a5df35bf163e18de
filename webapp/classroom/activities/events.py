"""The events of an activity, in the log of its class. Groups count from 1.

They contain nothing that students typed, so they stay if a student's data is erased. An entry's actor says who moved.
"""

from typing import Literal, TypeAlias, TypeGuard

from msgspec import Struct

from engine.commands import Mistake
from engine.outcomes import Word
from engine.settings import ReadRepair
from engine.units import Us
from webapp.classroom.tags import snake_case

Kind: TypeAlias = Literal["be_the_node", "break_it", "design_it"]
Variant: TypeAlias = Literal["quick", "relaxed", "small_quorums", "majorities", "bank", "shop", "game"]
Reply: TypeAlias = Literal["correct", "silent", Mistake]
Status: TypeAlias = Literal[Word, "stale", "overwritten"]
Move: TypeAlias = Literal["write", "read", "crash", "cut_writer", "cut_reader", "start_over"]


class Design(Struct, frozen=True):
    """The settings that a group chooses in Design it."""

    w: int
    r: int
    read_repair: ReadRepair


class DesignScore(Struct, frozen=True):
    """How a design did, or the most that a customer accepts. Less is better.

    - `lost`: Writes that were OK, and later on no disk, without a newer write in their place.
    - `stale`: Stale reads.
    - `failed`: Operations that were not OK.
    - `wait_us`: The mean duration of the operations that were OK.
    """

    lost: int | None = None
    stale: int | None = None
    failed: int | None = None
    wait_us: Us | None = None


class _Event(Struct, frozen=True, tag_field="type", tag=snake_case, omit_defaults=True):
    pass


class ActivityStarted(_Event, frozen=True):
    kind: Kind
    variant: Variant


class ActivityAdvanced(_Event, frozen=True):
    """The activity has moved to its next step."""


class ActivityEnded(_Event, frozen=True):
    pass


class GroupJoined(_Event, frozen=True):
    """A student has joined a group, and left any other. ``position`` counts from 0."""

    member: str
    group: int
    position: int


class GroupsClosed(_Event, frozen=True):
    """The time for choosing a group is over. No one can join or leave the groups that exist now."""


class MessageAnswered(_Event, frozen=True):
    """A node has handled the current message. If ``reply`` is None, the algorithm did it."""

    group: int
    node: str
    reply: Reply | None = None


class AttackMade(_Event, frozen=True):
    group: int
    move: Move
    node: str | None = None


class DesignChosen(_Event, frozen=True):
    group: int
    design: Design


class DesignTested(_Event, frozen=True):
    design: Design
    score: DesignScore


class ActivityScored(_Event, frozen=True):
    """How each group did, so that a report doesn't have to run their clusters again."""

    groups: tuple[Status, ...]
    winner: int | None = None


class ReplayChosen(_Event, frozen=True):
    """The teacher wants to show a group's run, the reference run (0), or the results again (None)."""

    group: int | None = None


class ReplayStarted(_Event, frozen=True):
    """The chosen run plays in ``room``. ``previous`` was the class cluster until then."""

    room: str
    previous: str


def is_move(event: object) -> TypeGuard[MessageAnswered | AttackMade | DesignChosen]:
    """Return whether an event is a student's move."""
    if isinstance(event, MessageAnswered):
        return event.reply is not None
    return isinstance(event, AttackMade | DesignChosen)


ActivityEvent: TypeAlias = (
    ActivityStarted | ActivityAdvanced | ActivityEnded | GroupJoined | MessageAnswered | AttackMade | DesignChosen
    | GroupsClosed | DesignTested | ReplayChosen | ReplayStarted | ActivityScored
)  # fmt: skip
