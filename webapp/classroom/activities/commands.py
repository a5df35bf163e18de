"""Commands to a class that are about its activity."""

from typing import Annotated, TypeAlias

from msgspec import Meta, Struct

from engine.settings import ReadRepair
from engine.values import NodeId
from webapp.classroom.activities.events import Kind, Move, Reply, Variant
from webapp.classroom.tags import snake_case

_Number: TypeAlias = Annotated[int, Meta(ge=0, le=1_000_000)]
_Quorum: TypeAlias = Annotated[int, Meta(ge=1, le=5)]


class _Command(Struct, frozen=True, tag_field="type", tag=snake_case, forbid_unknown_fields=True, omit_defaults=True):
    pass


# For teachers


class StartActivity(_Command, frozen=True):
    """Start an activity in place of the current activity or question. The first `variant` of each is the default.

    - `be_the_node`: `quick` or `relaxed`.
    - `break_it`: `small_quorums` or `majorities`.
    - `design_it`: `bank`, `shop`, or `game`.
    """

    kind: Kind
    variant: Variant | None = None


class AdvanceActivity(_Command, frozen=True):
    """Go to the next step of the activity. After the last one, end it.

    With a `step`, nothing happens unless the activity is still there. So two teachers who press together advance once.
    """

    step: _Number | None = None


class ChooseReplay(_Command, frozen=True):
    """Replay a group's run as the class cluster, once there are results.

    Group 0 is the reference run: the algorithm's answers, or a solution. Without a group, show the results again.
    """

    group: _Number | None = None


class EndActivity(_Command, frozen=True):
    """End the activity, if there is one, and bring back the class cluster from before its replays."""


# For students


class JoinGroup(_Command, frozen=True):
    """Move to another group in Break it or Design it.

    Both groups must be open. A group closes with its first move, or a minute after the start.
    """

    group: _Number


class AnswerMessage(_Command, frozen=True):
    """Handle the message of this `step` in Be the node. Sending the same answer again changes nothing."""

    step: _Number
    reply: Reply


class Attack(_Command, frozen=True):
    """Make your group's next move in Break it. A fault needs a `node`, and the same move again repairs it.

    `turn` is from your view of the group. If a teammate has moved since, the move is refused.
    """

    turn: _Number
    move: Move
    node: NodeId | None = None


class ChooseDesign(_Command, frozen=True):
    """Change some of your group's settings in Design it."""

    w: _Quorum | None = None
    r: _Quorum | None = None
    read_repair: ReadRepair | None = None


PlayerCommand: TypeAlias = JoinGroup | AnswerMessage | Attack | ChooseDesign
ActivityCommand: TypeAlias = StartActivity | AdvanceActivity | ChooseReplay | EndActivity | PlayerCommand
