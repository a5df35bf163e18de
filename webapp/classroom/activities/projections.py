"""What people see of an activity: everyone sees a summary without names, and each student sees their group."""

from typing import Literal, TypeAlias

from msgspec import Struct

from engine.operations import OperationKind
from webapp.classroom.events import Design, DesignScore, Kind, Move, Reply, Status, Variant

Phase: TypeAlias = Literal["intro", "message", "play", "results", "replay"]
Next: TypeAlias = Literal[Phase, "end"]


class Versioned(Struct, frozen=True):
    """A value with the counter of its version."""

    value: str
    version: int


class OperationResult(Struct, frozen=True):
    """An operation in an activity. `nodes` made up its quorum, in order. A `stale` read has `missed` a newer value."""

    type: OperationKind
    status: Status
    value: str | None
    nodes: tuple[str, ...]
    needed: int
    missed: str | None


class IncomingMessage(Struct, frozen=True):
    """A message in Be the node. A `late` one is a copy of an old write.

    - `lost`: The nodes that it never reaches.
    - `oldest_first`: The replies wait until all nodes have decided. Then the oldest values arrive first.
    """

    type: Literal["write", "read", "late"]
    record: Versioned | None = None
    lost: tuple[str, ...] = ()
    oldest_first: bool = False


class BeTheNodeSummary(Struct, frozen=True, tag_field="kind", tag="be_the_node"):
    """Be the node, for everyone. Students have `seconds` for each of the `messages`."""

    message: IncomingMessage | None
    messages: int
    seconds: int


class BeTheNodeGroup(Struct, frozen=True, tag_field="kind", tag="be_the_node"):
    """Be the node, for the student who is `node`.

    - `record` and `had`: What the node stores now, and what it stored when the message arrived.
    - `choices`: The possible answers. There are none if the node has no message to handle.
    - `reply`: The student's answer, or null if there is none or the algorithm answered.
    - `nodes`: What each node did with the message, as far as the others can tell.
    - `agreed`: How many of the node's `decided` answers were the same as the algorithm's.
    """

    node: str
    record: Versioned
    had: Versioned
    choices: tuple[Reply, ...]
    reply: Reply | None
    nodes: dict[str, Literal["waiting", "answered", "silent", "lost"]]
    operation: OperationResult | None
    agreed: int
    decided: int


class BreakItSummary(Struct, frozen=True, tag_field="kind", tag="break_it"):
    """Break it, for everyone: the cluster, the limit of `faults`, and the groups that broke it, the winner first.

    `slow` has the nodes that are slow in every group. It is empty until the activity is over.
    """

    n: int
    w: int
    r: int
    faults: int
    finishers: tuple[int, ...]
    slow: tuple[str, ...]


class BreakItGroup(Struct, frozen=True, tag_field="kind", tag="break_it"):
    """Break it, for a group: each node's record and active `faults`, and the latest `operation`."""

    turn: int
    faults_left: int
    records: dict[str, Versioned]
    faults: dict[str, tuple[Move, ...]]
    operation: OperationResult | None
    next_value: str


class DesignResult(Struct, frozen=True):
    """A design, the groups that chose it, and the fields of its score that have `missed` the customer's limits."""

    design: Design
    groups: tuple[int, ...]
    score: DesignScore
    missed: tuple[str, ...]


class DesignItSummary(Struct, frozen=True, tag_field="kind", tag="design_it"):
    """Design it, for everyone: the customer's `limits` for a number of `operations`, and the results, best first."""

    limits: DesignScore
    operations: int
    results: tuple[DesignResult, ...] | None


class DesignItGroup(Struct, frozen=True, tag_field="kind", tag="design_it"):
    """Design it, for a group: its current settings."""

    design: Design


Summary: TypeAlias = BeTheNodeSummary | BreakItSummary | DesignItSummary
Play: TypeAlias = BeTheNodeGroup | BreakItGroup | DesignItGroup


class ActivityView(Struct, frozen=True):
    """The current activity.

    - `step`: Counts from 0. `phase` says what it is, and `next` says what follows it.
    - `groups`: How each group is doing, starting with group 1.
    - `open_groups`: The groups that students can still choose or leave.
    - `replay`: The group whose run is being replayed, or 0 for the reference run.
    - `is_waiting`: Whether the next step would cut students off before they have had their turn.
    - `seconds_left`: The time until the algorithm answers, if it is waiting for students.
    """

    kind: Kind
    variant: Variant
    step: int
    phase: Phase
    next: Next
    groups: tuple[Status, ...]
    open_groups: tuple[int, ...]
    replay: int | None
    is_waiting: bool
    seconds_left: int | None
    summary: Summary


class GroupView(Struct, frozen=True):
    """A student's group at a `step` of the activity. `names` has the student at each position, or null."""

    step: int
    group: int
    names: tuple[str | None, ...]
    play: Play


ACTIVITY_VIEWS: tuple[type[Struct], ...] = (
    ActivityView, GroupView, BeTheNodeSummary, BeTheNodeGroup, IncomingMessage, BreakItSummary, BreakItGroup,
    DesignItSummary, DesignItGroup, DesignResult, Design, DesignScore, OperationResult, Versioned,
)  # fmt: skip
