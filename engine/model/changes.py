"""The kinds of entity in a simulation, and how their changes are reported.

A change carries the complete new state of one entity, or None if the entity is gone. To show any moment, take each
entity's last state at or before it. So the browser does not need to know the simulation's rules.

The exception is an ``answer``, which only has what it adds to its operation. If each answer repeated the earlier ones,
the changes would grow with the square of the nodes.
"""

from collections.abc import Iterable, Iterator
from typing import ClassVar, Literal, TypeAlias, get_args

from msgspec import UNSET, Struct, UnsetType, structs

from engine.model.datatypes import Part
from engine.model.operations import OperationKind
from engine.model.outcomes import Word
from engine.model.settings import OwnSettings, Settings, named
from engine.model.traffic import (
    BarState,
    CutState,
    LaneState,
    MarkState,
    PhaseState,
    StripState,
    TrafficState,
    TrafficStopState,
)
from engine.model.units import Us
from engine.model.values import Level, Record, ReplyKind, Siblings, Step, Version, WriteLevel
from engine.model.vectors import Vectors, vectors_of

Fact: TypeAlias = str | int
Fate: TypeAlias = Literal["in_flight", "held", "delivered", "refused", "lost"]
TransferCause: TypeAlias = Literal["gossip", "catch_up", "read_repair", "hint", "full_repair", "move", "drop"]


class Threshold(Struct, frozen=True):
    """A quorum: ``needed`` of the ``replicas`` of a key in one data center, or anywhere if ``datacenter`` is null."""

    datacenter: str | None
    needed: int
    replicas: int


class LevelThresholds(Struct, frozen=True):
    """What a consistency level needs: all its ``quorums``, or if it ``is_local``, the one at its coordinator."""

    level: Level
    is_local: bool
    quorums: tuple[Threshold, ...]


class Thresholds(Struct, frozen=True):
    """How many nodes it takes with a cluster's settings.

    - ``majority``: a majority of the n replicas.
    - ``write``: how many replicas a write needs, in the largest of its rounds.
    - ``nodes_min``: no node can be removed from a cluster of this size.
    - ``levels``: each level of writes, if the protocol has levels.
    """

    majority: int = 1
    write: int = 1
    nodes_min: int = 1
    levels: tuple[LevelThresholds, ...] = ()


class ClusterState(Settings, frozen=True, kw_only=True, tag_field="kind", tag="cluster"):
    """The current settings. ``overlap`` is true if w + r > n: every read quorum overlaps every write quorum.

    ``skipped_us`` is the time that was skipped so far. A *date* is a time on a wall clock plus this.
    ``earlier_operations`` is the number of operations that began before the last change of ``strategy``.
    ``own`` has the settings that protocols from files have added. It's absent if there are none.
    ``thresholds`` follows from the other fields.
    """

    kind: ClassVar[str] = "cluster"
    nodes: int
    overlap: bool
    skipped_us: Us = 0
    earlier_operations: int = 0
    own: OwnSettings | UnsetType = UNSET
    thresholds: Thresholds = Thresholds()

    def __repr__(self) -> str:
        """Name only the settings that differ from their defaults."""
        changed = [f"{name}={value!r}" for name, value in named(self).items() if _DEFAULTS.get(name) != value]
        return f"ClusterState({', '.join(changed)}, ...)"


_DEFAULTS = {field.name: field.default for field in structs.fields(ClusterState)}


class NodeState(Struct, frozen=True, kw_only=True, tag_field="kind", tag="node"):
    """A node. ``place`` counts from 0, in the order in which the nodes joined.

    A node that is ``down`` keeps its disk. The process of a ``frozen`` node is paused. A ``joining`` node receives its
    data and all writes, but does not answer reads yet. A ``leaving`` node transfers its records before it is removed.

    The node's messages take ``slow`` times as long, and its wall clock is ``skew_us`` ahead. ``role`` and ``term`` are
    up to the protocol. With a single leader, the role is ``leader``, ``follower``, or ``candidate``. That's what the
    node itself believes, so two nodes may both believe that they lead, and a leader that's down is still one.
    ``leader`` is the node that a follower follows.

    If there are data centers, ``datacenter`` names the one that the node is in. ``rack`` counts from 0.
    ``stores_hints`` is false while its hints are turned off.
    """

    kind: ClassVar[str] = "node"
    place: int
    status: Literal["up", "down", "frozen", "joining", "leaving"]
    slow: int = 1
    skew_us: Us = 0
    role: str | None = None
    term: int | None = None
    leader: str | UnsetType = UNSET
    datacenter: str | UnsetType = UNSET
    rack: int | UnsetType = UNSET
    stores_hints: bool | UnsetType = UNSET


class ClientState(Struct, frozen=True, tag_field="kind", tag="client"):
    """A client. ``place`` counts from 0. Its wall clock is ``skew_us`` ahead.

    If the cluster has a distance, the ``far_nodes`` are at its other end. They're neighbors, in the order of places.
    """

    kind: ClassVar[str] = "client"
    place: int
    skew_us: Us = 0
    far_nodes: tuple[str, ...] | UnsetType = UNSET


class Sibling(Struct, frozen=True, gc=False):
    """One of several concurrent values of a key."""

    value: str
    version: Version
    write: str


def siblings(records: Siblings) -> tuple[Sibling, ...]:
    """Return siblings in the form that's shown, or nothing for a single value."""
    if len(records) <= 1:
        return ()
    return tuple(Sibling(record.value, record.version, record.write) for record in records)


def parts(records: Siblings) -> tuple[Sibling, ...] | UnsetType:
    """Return the records of a counter or a set in the form that's shown. Other values have no parts."""
    if not records or type(records[0]) is Record or not isinstance(records[0], Part):
        return UNSET
    return tuple(Sibling(record.value, record.version, record.write) for record in records)


class RecordState(Struct, frozen=True, gc=False, tag_field="kind", tag="record"):
    """A node's record of one key. The id is ``node/key``, and ``write`` is the operation that wrote the value.

    If there are siblings, ``siblings`` lists all of them, and the other fields describe the last one. A value with a
    TTL expires at the date ``expires_us``. The grace period of a tombstone starts at the date ``deleted_us``.
    The ``value`` of a CRDT is what its ``parts`` have together. With version vectors, it has ``vectors``, unless
    there are too many to show.
    """

    kind: ClassVar[str] = "record"
    node: str
    key: str
    value: str
    version: Version
    write: str
    siblings: tuple[Sibling, ...] = ()
    deleted_us: Us | UnsetType = UNSET
    expires_us: Us | UnsetType = UNSET
    parts: tuple[Sibling, ...] | UnsetType = UNSET
    vectors: Vectors | UnsetType = UNSET


def record_state(node: str, key: str, records: Siblings, before: Siblings) -> RecordState:
    """Return a node's records of a key as they're shown, after those that it had before. It must have one."""
    last = records[-1]
    if type(last) is not Record and isinstance(last, Part) and not last.is_whole:
        return RecordState(node, key, last.combine(records), last.version, last.write, parts=parts(records))
    shown = siblings(records) if len(records) > 1 else ()
    state = RecordState(node, key, last.value, last.version, last.write, shown, last.deleted_us, last.expires_us)
    return state if last.context is None else structs.replace(state, vectors=vectors_of(records, before))


class TransferState(Struct, frozen=True, gc=False, tag_field="kind", tag="transfer"):
    """Why the node in its id has just got a record of ``key`` that no write sent it, or dropped one.

    The next change is that of the record. It came from ``source``, which is a client if that has repaired it.

    - gossip: in a round, or by a timer. catch_up: the node asked for it when it restarted.
    - read_repair: the ``operation`` found that the node lacked it. full_repair: a repair of all keys did.
    - hint: the source had stored it for this node. If it's the node itself, the hint's target has left.
    - move: it belongs here, because the nodes or n have changed.
    - drop: the node is no longer a replica, and those that are have confirmed the record. There's no source.
    """

    kind: ClassVar[str] = "transfer"
    key: str
    cause: TransferCause
    source: str | None
    operation: str | None = None


class HintState(Struct, frozen=True, gc=False, tag_field="kind", tag="hint"):
    """A hint: a record that ``holder`` stores and later delivers to ``target``. The id is ``holder/target/key``.

    If it has several ``siblings``, or several parts of a counter or a set, the other fields describe the last one.
    """

    kind: ClassVar[str] = "hint"
    holder: str
    target: str
    key: str
    value: str
    version: Version
    write: str
    siblings: tuple[Sibling, ...] | UnsetType = UNSET


class AcceptorState(Struct, frozen=True, gc=False, tag_field="kind", tag="acceptor"):
    """A node's part in Paxos for one key. The id is ``node/key``.

    It has ``promised`` to accept no lower ballot. The last proposal that it has accepted had the ballot ``accepted``
    and the ``value``, which is null if the proposal changes nothing.
    """

    kind: ClassVar[str] = "acceptor"
    node: str
    key: str
    promised: Version
    accepted: Version | None
    value: str | None


class ReplicasState(Struct, frozen=True, gc=False, tag_field="kind", tag="replicas"):
    """The replicas of the key in its id, once some node isn't one. Except for x, the key must have had an operation.

    While data moves, ``nodes`` are the old ones, which still answer reads. The ``pending`` ones only get writes. If
    ``r`` has changed too, this is the old one, which reads still use.
    """

    kind: ClassVar[str] = "replicas"
    nodes: tuple[str, ...]
    pending: tuple[str, ...]
    r: int | UnsetType = UNSET


class SupersededState(Struct, frozen=True, gc=False, tag_field="kind", tag="superseded"):
    """The ``writes`` that some node still stores for the key in its id, although another one has a successor.

    It only exists with version vectors, whose numbers have no order, and only while there are such writes.
    """

    kind: ClassVar[str] = "superseded"
    writes: tuple[str, ...]


class RankingState(Struct, frozen=True, gc=False, tag_field="kind", tag="ranking"):
    """The order of a key's versions, or of its ballots in Paxos. The id is ``versions/key`` or ``ballots/key``.

    ``versions`` lists those that nodes have, and recent ones whose rank is new, the highest first. ``ranks`` has the
    place of each among all that the key has had, from 1 for the lowest. One that's no longer listed keeps its rank.
    With version vectors, a higher one isn't a newer one.
    """

    kind: ClassVar[str] = "ranking"
    versions: tuple[Version, ...]
    ranks: tuple[int, ...]


class PartitionState(Struct, frozen=True, tag_field="kind", tag="partition"):
    """A partition of the network into groups that cannot reach each other. The id is always ``partition``."""

    kind: ClassVar[str] = "partition"
    groups: tuple[tuple[str, ...], ...]


class LinkState(Struct, frozen=True, tag_field="kind", tag="link"):
    """A link with a fault, in one direction. The id is ``source>target``. The last three fields are probabilities.

    A link is also ``cut`` if it crosses a partition.
    """

    kind: ClassVar[str] = "link"
    source: str
    target: str
    cut: bool
    loss: float
    duplicate: float
    reorder: float


class Kept(Struct, frozen=True, gc=False):
    """Why a node acknowledges records of ``key`` without storing any.

    It has the ``winners``, which supersede the ``loser``. Without a loser, it already had exactly what it got.
    """

    key: str
    winners: tuple[Sibling, ...]
    loser: Sibling | None


def kept_instead(key: str, winners: Siblings, offered: Siblings) -> Kept | UnsetType:
    """Return an acknowledgment's ``kept``: its node has kept the winners, and not stored the offered records.

    Without winners, it has stored them.
    """
    if not winners or not offered:
        return UNSET
    versions = [record.version for record in winners]
    losers = [Sibling(lost.value, lost.version, lost.write) for lost in offered if lost.version not in versions]
    shown = tuple(Sibling(record.value, record.version, record.write) for record in winners)
    return Kept(key, shown, losers[-1] if losers else None)


class MessageState(Struct, frozen=True, gc=False, tag_field="kind", tag="message"):
    """A message. It ends as ``delivered``, ``refused``, or ``lost``, and then no longer changes.

    While it is ``in_flight``, its position between source and target is (now - sent_us) / (due_us - sent_us). A
    ``held`` message stays where it was, and has no due time until it is released. ``refused`` means that the target was
    down and its host said so. ``lost`` means that the network dropped the message, that it was a reply to a
    node that was down, or that it was a second copy of a client's request.

    ``count`` is the number of records, versions, or hashes in the message, or null if it has at most one record.
    ``bytes`` is its size as JSON. In Paxos, the ``version`` of a message is its ballot, except in a read's reply.
    A reply that turns a request down has a ``code`` for the reason. Gossip names the first 16 keys whose records it
    has ``carried``, and those that it has ``requested``. If it goes to the cluster's other end, it takes
    ``distance_us`` longer. A catch-up and a move use the messages of gossip, and then name themselves as the ``cause``.
    An acknowledgment says what its node has ``kept``, if it has stored nothing.
    """

    kind: ClassVar[str] = "message"
    type: str
    role: Literal["request", "reply"]
    source: str
    target: str
    operation: str | None
    key: str | None
    value: str | None
    version: Version | None
    count: int | None
    bytes: int
    sent_us: Us
    due_us: Us
    fate: Fate
    code: str | UnsetType = UNSET
    carried: tuple[str, ...] | UnsetType = UNSET
    requested: tuple[str, ...] | UnsetType = UNSET
    distance_us: Us | UnsetType = UNSET
    cause: TransferCause | UnsetType = UNSET
    kept: Kept | UnsetType = UNSET


class Answer(Struct, frozen=True, gc=False):
    """One node's reply to an operation. It arrived at ``at_us``.

    ``ack``: the node has the write, or one that supersedes it. ``value``: the reply to a read, where version and value
    are null if the node has no record. ``refused``: the node is down. ``stale``: it rejects a ballot, because it has
    promised ``version``.
    """

    node: str
    at_us: Us
    round: int
    reply_kind: ReplyKind
    value: str | None = None
    version: Version | None = None


class OperationState(Struct, frozen=True, gc=False, tag_field="kind", tag="operation"):
    """A client's operation, from its invocation to its last late reply.

    ``needed`` is w for a write and r for a read. ``asked`` lists the nodes that got the request, and ``have`` is how
    many replicas have answered positively in this round.

    ``round`` is 0 while a write asks for the highest version, and then 1. It's 2 while a read writes back the value
    that it found.
    ``attempt`` counts how many times the same request was sent.

    ``winner`` is the node whose reply gave a read its value, and ``write`` is the id of the write that the read saw. If
    it saw several siblings, ``siblings`` lists all of them. ``code`` is the outcome, a key of ``OUTCOMES``.

    If the operation has a coordinator, ``via`` names that node, and the replies it got are in the operation's
    ``coordination``. ``fallbacks`` maps each fallback node to the replica that it fills in for. The two count as one.
    ``level`` is its consistency level, if the protocol has levels. ``ttl_us`` is how long a written value lives.
    A read of a counter or a set merges ``parts``. A session's read accepts nothing older than ``at_least``.
    ``skipped_us`` is the cluster's value at the start of a write, or at the end of a read or a compare-and-set. It's
    left out until tombstones can be purged or time is skipped. ``vectors`` belong to what it writes or has read.

    A compare-and-set has ``expected``. Once it is OK, it has ``applied``, and ``found`` is what the key had. If it
    was not applied, ``write`` and ``version`` belong to that value, as in a read.
    """

    kind: ClassVar[str] = "operation"
    client: str
    type: OperationKind
    key: str
    value: str | None
    version: Version | None
    write: str | None
    asked: tuple[str, ...]
    needed: int
    round: int
    answers: tuple[Answer, ...]
    outcome: Word
    code: str
    winner: str | None
    invoked_us: Us
    responded_us: Us | None
    attempt: int = 1
    via: str | None = None
    siblings: tuple[Sibling, ...] = ()
    fallbacks: dict[str, str] = {}
    have: int = 0
    level: Level | UnsetType = UNSET
    ttl_us: Us | UnsetType = UNSET
    parts: tuple[Sibling, ...] | UnsetType = UNSET
    skipped_us: Us | UnsetType = UNSET
    expected: str | UnsetType | None = UNSET
    applied: bool | UnsetType = UNSET
    found: str | UnsetType | None = UNSET
    at_least: Version | UnsetType = UNSET
    vectors: Vectors | UnsetType = UNSET

    @property
    def effect(self) -> OperationState:
        """The operation as the checks see it: a compare-and-set that was not applied has only read."""
        if self.applied is not False:
            return self
        return structs.replace(self, type="read", value=self.found or None, expected=UNSET)


class CoordinationState(Struct, frozen=True, gc=False, tag_field="kind", tag="coordination"):
    """A coordinator's view of a client's operation. The id is ``operation@node``.

    The fields mean the same as in an operation. The client may never learn the outcome. With a ``level``, an answer
    from the wrong data center doesn't count, so ``counted`` lists the nodes whose answers do in this round.
    With Paxos, ``steps`` lists the purpose of each round so far, and ``level`` applies to the current round.
    ``ballots`` has the ballot of each of these rounds.
    """

    kind: ClassVar[str] = "coordination"
    node: str
    operation: str
    type: OperationKind
    key: str
    value: str | None
    version: Version | None
    asked: tuple[str, ...]
    needed: int
    round: int
    answers: tuple[Answer, ...]
    outcome: Word
    code: str
    fallbacks: dict[str, str] = {}
    have: int = 0
    level: Level | UnsetType = UNSET
    counted: tuple[str, ...] | UnsetType = UNSET
    steps: tuple[Step, ...] | UnsetType = UNSET
    ballots: tuple[Version, ...] | UnsetType = UNSET


class AnswerState(Struct, frozen=True, gc=False, tag_field="kind", tag="answer"):
    """A new answer for the operation or coordination with the same id. ``of`` says which. It isn't an entity.

    ``have`` and ``needed`` are the new counts. If the answer ``counts``, its node is added to ``counted``.
    """

    kind: ClassVar[str] = "answer"
    of: Literal["operation", "coordination"]
    answer: Answer
    have: int
    needed: int
    counts: bool | UnsetType = UNSET

    def added_to[Request: OperationState | CoordinationState](self, state: Request) -> Request:
        """Return the entity's next state."""
        state = structs.replace(state, answers=(*state.answers, self.answer), have=self.have, needed=self.needed)
        if self.counts and isinstance(state, CoordinationState):
            return structs.replace(state, counted=(*(state.counted or ()), self.answer.node))
        return state


class WorkloadState(Struct, frozen=True, tag_field="kind", tag="workload"):
    """The workload: ``rate`` operations per virtual second on ``keys`` keys. ``read_share`` of them are reads."""

    kind: ClassVar[str] = "workload"
    rate: int
    read_share: float
    keys: int


class ConsoleState(Struct, frozen=True, tag_field="kind", tag="console"):
    """The console, whose cqlsh talks to ``host``. While it ``is_busy``, new lines wait. The id is ``console``."""

    kind: ClassVar[str] = "console"
    host: str
    level: WriteLevel
    prompt: str
    is_busy: bool
    is_connected: bool


LineShape: TypeAlias = Literal[
    "select",
    "write",
    "consistency",
    "use",
    "describe",
    "alter",
    "status",
    "repair",
    "endpoints",
    "enablehandoff",
    "disablehandoff",
    "statushandoff",
    "window",
    "connect",
    "stop",
    "start",
    "pause",
    "unpause",
    "sleep",
    "incomplete",
    "not_run",
]
"""What a line of the console did. An ``incomplete`` statement waits for its semicolon."""


class LineState(Struct, frozen=True, kw_only=True, tag_field="kind", tag="line"):
    """One of the console's last 50 lines. Until it ``is_finished``, the fields after that one are empty.

    ``reply`` is what the real program prints. Our own ``note`` is the text ``console.note.<note>`` with ``facts``, and
    ``offer`` is a line to try instead. ``value`` is the cake that it read or wrote (in a scan: ada's), the level that
    it set, or the number of copies that it set or showed. ``node`` got the line, or is the last one that Docker's line
    names. ``compared`` is true for each node whose rows a scan or a repair has all compared with another node's.

    After the line, cqlsh has this ``level``, ``up`` nodes are running, and ``disks`` has each node's cake for ada.
    """

    kind: ClassVar[str] = "line"
    prompt: str
    text: str
    began_us: Us
    is_finished: bool = False
    shape: LineShape | None = None
    outcome: Literal["ok", "unavailable", "timeout", "error"] | None = None
    reply: str = ""
    note: str | None = None
    facts: dict[str, Fact] = {}
    offer: str | None = None
    key: str | None = None
    value: str | None = None
    node: str | None = None
    slept_s: int = 0
    compared: dict[str, bool] = {}
    level: WriteLevel | None = None
    up: int | None = None
    disks: dict[str, str | None] = {}


class VerdictState(Struct, frozen=True, tag_field="kind", tag="verdict"):
    """Whether everything that the clients have seen so far is linearizable. The id is always ``verdict``.

    ``code`` is the reason, and ``facts`` fill in its sentence, ``check.<code>``. ``witness`` lists the operations that
    show a violation, the offending one first. ``unknown`` means that there are siblings, which cannot be judged.
    """

    kind: ClassVar[str] = "verdict"
    word: Literal["ok", "violated", "unknown"]
    code: str
    facts: dict[str, Fact]
    witness: tuple[str, ...]


class StaleReadState(Struct, frozen=True, tag_field="kind", tag="stale_read"):
    """A read that ended with OK, but is stale or goes backward. It has the same id as its operation.

    It didn't return ``value``, from the newer ``write``, which ``client`` had known since ``known_us``. ``missed``:
    that client had got OK for the write. ``outranked``: the same, but the older value has the higher version, so nodes
    prefer it. ``expired``: the read found a value that had expired before its TTL was over. ``inversion``: that client
    had only read the newer value. Such a read goes backward, but isn't stale.
    """

    kind: ClassVar[str] = "stale_read"
    reason: Literal["missed", "outranked", "inversion", "expired"]
    write: str
    value: str
    client: str
    known_us: Us


class QuorumOverlap(Struct, frozen=True, gc=False):
    """The quorums of a write and a read. ``both`` lists the nodes that acknowledged the one and answered the other.

    The write needed ``w`` and the read ``r`` of ``n`` nodes. ``basis`` says whether some node had to be in both:

    - sizes: yes, because w + r > n. local: the same, but counted in the data center in ``places``.
    - too_small: no, because w + r ≤ n. apart: no, because each only waited for its own data center in ``places``.
    - not_yet_ok: no, because the write wasn't OK when the read began. any: no, because the write had the level ANY.
    - sloppy: no, because fallback nodes count. moved: no, because the replicas have changed.
    - leader, follower: that node answered the read alone. other_leader: it wasn't the one that accepted the write.
    """

    basis: Literal[
        "sizes",
        "local",
        "too_small",
        "apart",
        "not_yet_ok",
        "any",
        "sloppy",
        "moved",
        "leader",
        "follower",
        "other_leader",
    ]
    both: tuple[str, ...]
    n: int
    w: int
    r: int
    places: tuple[str, ...] = ()


Relation: TypeAlias = Literal[
    "saw", "same_value", "newer", "concurrent", "excused", "not_yet_ok", "missed", "outranked", "inversion", "expired"
]
"""What a read did with a write. The last four are the reasons of a ``stale_read``.

saw: it returned this write. same_value: it returned what this write left, but not its record. newer, concurrent: it
returned such a write instead. excused: another write of what it returned may have replaced this one. not_yet_ok: the
write wasn't OK when the read began.
"""

LackCause: TypeAlias = Literal[
    "not_stored",
    "in_flight",
    "down",
    "lost",
    "hint",
    "replaced",
    "expired",
    "omitted",
    "purged",
    "wiped",
    "discarded",
    "removed",
]
"""Why a node replied without a write.

It had never stored the write: not_stored, its message was in_flight, the node was down for it, the message got lost, or
it only became a hint. Or it had: then another record replaced it, it expired, it was purged, the disk was wiped, a
follower discarded it for a new leader's log, or it was removed for another reason, such as rebalancing. A tombstone
that was omitted is still on the disk, but too old for a reply.
"""


class ComparedWrite(Struct, frozen=True, gc=False):
    """How a read relates to one ``write`` of its key. Without quorums, there is no ``overlap``.

    ``lacking`` has nodes that replied without the write, each with the cause. If the read is stale or goes backward,
    that's all of them. Otherwise, it's only those that had acknowledged the write.
    """

    write: str
    relation: Relation
    overlap: QuorumOverlap | None
    lacking: dict[str, LackCause]


class ReadReportState(Struct, frozen=True, gc=False, tag_field="kind", tag="read_report"):
    """What explains a read that ended with OK. It has the same id as its operation.

    ``writes`` has the one that it missed, the one that it returned, the newest one that was OK before it began, and
    the latest ones since the previous read. If it goes backward, an earlier read had returned ``already_read``.
    If it has missed a write, the node ``replied_by`` was the first to reply without it, at ``replied_us``. That moment
    shows the cause.
    """

    kind: ClassVar[str] = "read_report"
    writes: tuple[ComparedWrite, ...]
    already_read: str | UnsetType = UNSET
    replied_by: str | UnsetType = UNSET
    replied_us: Us | UnsetType = UNSET


class WriteQuorum(Struct, frozen=True, gc=False):
    """What was ``counted`` for a write. It had ``have`` of the ``needed`` answers, at this ``level``.

    - acks: acknowledgments. Those of the ``nodes`` came in time.
    - versions: replies to the question that comes first. The value wasn't sent yet.
    - hint: nothing, because the level ANY is OK without a replica.
    """

    counted: Literal["acks", "versions", "hint"]
    nodes: tuple[str, ...]
    have: int
    needed: int
    level: Level | None = None


Hindrance: TypeAlias = Literal["down", "frozen", "cut", "silent"]
"""Why a node didn't answer a write. If it was silent, the write timed out, and no fault explains that."""


class WriteReportState(Struct, frozen=True, gc=False, tag_field="kind", tag="write_report"):
    """Why a write has ended as it did. It has the same id as its operation.

    There's no ``quorum`` if no coordinator began it, if another node has answered for that one, or if Paxos didn't
    succeed. ``hindrances`` has the nodes that didn't answer the ``sender``, each with the cause. That's the client or
    the coordinator that asked the replicas. If the outcome is unknown, it's the client.
    """

    kind: ClassVar[str] = "write_report"
    quorum: WriteQuorum | None
    sender: str
    hindrances: dict[str, Hindrance]


BreachCause: TypeAlias = Literal[
    "outranked", "expired", "few_nodes", "not_applied", "promoted", "wiped", "purged", "mishandled", "settings"
]


class BrokenGuaranteeState(Struct, frozen=True, tag_field="kind", tag="broken_guarantee"):
    """A guarantee that this run has broken, whatever the settings promise. The id is the guarantee.

    ``client`` is whose ``operation`` shows it. ``value`` is what got missed, lost, or brought back. ``causes`` lists
    what led to it that no row covers: a later write was outranked, a value expired too early, an operation asked too
    few nodes, a compare-and-set was not applied, a leader was promoted by hand, a disk was wiped, a tombstone was
    purged or omitted, a request was mishandled, or the settings had changed. If they have changed since, it
    ``had_other_settings``. The entity is removed if a lost write turns up again, or a late answer explains a read.

    Without an ``operation``, nothing shows it yet. But after a promotion by hand, the leader may already lack a write.
    """

    kind: ClassVar[str] = "broken_guarantee"
    operation: str | None
    client: str
    value: str
    causes: tuple[BreachCause, ...]
    had_other_settings: bool = False


class DoubtState(Struct, frozen=True, tag_field="kind", tag="doubt"):
    """A row of the card that the settings promise, but that doesn't hold for the data now. The id is the guarantee.

    It's about the last OK write of ``key``, which has this ``value``. For monotonic reads, it's about the newest value
    that a read has returned.

    - few_replicas: only ``count`` replicas have it, so a read can miss it.
    - outranked: ``count`` replicas have it, and another has an older write with a higher version.
    - few_disks: it's on ``count`` disks, which is fewer than a write needs now.
    """

    kind: ClassVar[str] = "doubt"
    cause: Literal["few_replicas", "outranked", "few_disks"]
    key: str
    value: str
    count: int


class MissingState(Struct, frozen=True, tag_field="kind", tag="missing"):
    """The last OK write of the key in its id, while no node has it or a newer one. A hint may still have it."""

    kind: ClassVar[str] = "missing"
    value: str
    is_hinted: bool


class SessionState(Struct, frozen=True, tag_field="kind", tag="session"):
    """The latest read that violated one of a client's session guarantees. The id is ``client/guarantee``.

    That ``operation`` returned an older value of ``key`` than the client had written or read before, which was
    ``value``. Without this entity, the guarantee has held so far, unless versions have no order, as with siblings.
    It's removed if a write that was in progress gets a version that explains the read.
    """

    kind: ClassVar[str] = "session"
    client: str
    guarantee: Literal["read_your_writes", "monotonic_reads"]
    operation: str
    key: str
    value: str


class GoalState(Struct, frozen=True, tag_field="kind", tag="goal"):
    """A goal of the scenario, with the same id. So far, ``count`` of the ``needed`` entities match.

    ``done_us`` is when the goal was met, and ``by`` is the entity that met it. Once met, a goal stays met.
    """

    kind: ClassVar[str] = "goal"
    done_us: Us | None
    by: str | None
    count: int
    needed: int


class MeasureState(Struct, frozen=True, tag_field="kind", tag="measure"):
    """A result that the scenario measures, with the measure's id. ``value`` is null if there is nothing to measure.

    ``count`` is the number of entities measured. Fractions have at most six decimals.
    """

    kind: ClassVar[str] = "measure"
    value: float | str | None
    count: int


class NoteState(Struct, frozen=True, gc=False, tag_field="kind", tag="note"):
    """One line of the log panel: a code and its facts. The word catalog has the sentence."""

    kind: ClassVar[str] = "note"
    code: str
    facts: dict[str, Fact]


State: TypeAlias = (
    ClusterState
    | NodeState
    | ClientState
    | RecordState
    | TransferState
    | HintState
    | AcceptorState
    | ReplicasState
    | SupersededState
    | RankingState
    | PartitionState
    | LinkState
    | MessageState
    | OperationState
    | CoordinationState
    | AnswerState
    | WorkloadState
    | TrafficState
    | TrafficStopState
    | StripState
    | PhaseState
    | MarkState
    | BarState
    | LaneState
    | CutState
    | ConsoleState
    | LineState
    | VerdictState
    | StaleReadState
    | ReadReportState
    | WriteReportState
    | BrokenGuaranteeState
    | DoubtState
    | MissingState
    | SessionState
    | GoalState
    | MeasureState
    | NoteState
)

STATES: tuple[type[State], ...] = get_args(State)


class Change(Struct, frozen=True, gc=False):
    """A new version of one entity, valid from ``at_us``. ``fields`` is null if the entity is gone."""

    at_us: Us
    kind: str
    id: str
    fields: State | None

    def __repr__(self) -> str:
        fields = "None" if self.fields is None else f"{type(self.fields).__name__}(...)"
        return f"Change(at_us={self.at_us}, kind={self.kind!r}, id={self.id!r}, fields={fields})"


def with_full_states(
    changes: Iterable[Change], latest: dict[str, OperationState | CoordinationState] | None = None
) -> Iterator[Change]:
    """Yield the changes, but in place of an answer, the next state of its entity. Without an earlier one, skip it.

    Args:
        latest: The states that earlier changes have left, by ID. It's updated, so that the next call can continue.
    """
    latest = {} if latest is None else latest
    for change in changes:
        state = change.fields
        if type(state) is not AnswerState:
            if isinstance(state, OperationState | CoordinationState):
                latest[change.id] = state
            yield change
        elif change.id in latest:
            latest[change.id] = state.added_to(latest[change.id])
            yield Change(change.at_us, state.of, change.id, latest[change.id])


def is_logged_again(note: NoteState, moment: Iterable[Change]) -> bool:
    """Return True if a discarded write isn't lost, because the same moment brings its retry from the new leader."""
    if note.code != "write_lost":
        return False
    discarded = note.facts["node"], note.facts["operation"]
    records = (change.fields for change in moment if isinstance(change.fields, RecordState))
    return any((record.node, record.write) == discarded for record in records)


def operations_in(changes: Iterable[Change]) -> dict[str, OperationState]:
    """Return the last state of each operation by its ID, in the order in which they first appear."""
    full_changes = with_full_states(changes)
    return {change.id: change.fields for change in full_changes if isinstance(change.fields, OperationState)}
