"""The commands that a cluster accepts. A room's log consists of these.

Input is parsed into one of these types, or refused. The simulation then checks what depends on the cluster, such as
whether there is a node n7, or whether w is at most n.

Each docstring ends with the codes of its command's refusals. Any command can also be refused as ``invalid``.
"""

from collections.abc import Mapping
from functools import cache
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Literal, TypeAlias, get_args

from msgspec import Meta, Struct, defstruct, structs

from engine.model.datacenters import DatacenterName
from engine.model.datatypes import Draft
from engine.model.operations import OPERATION_TYPES, TOMBSTONE, OperationKind
from engine.model.settings import SETTINGS, Count, OwnSettings, named, timeout_for_distance
from engine.model.units import DAY, SECOND, Us
from engine.model.values import (
    ActorId,
    ClientId,
    Key,
    Level,
    MessageId,
    NodeId,
    ReadLevel,
    SerialLevel,
    Siblings,
    Value,
    WriteLevel,
)

Probability: TypeAlias = Annotated[float, Meta(ge=0, le=1)]
Duration: TypeAlias = Annotated[Us, Meta(ge=1, le=366 * DAY)]
Timestamp: TypeAlias = Annotated[Us, Meta(ge=0, le=2**53 - 1)]
LiveValue: TypeAlias = Annotated[Value, Meta(pattern=f"[^{TOMBSTONE}]")]
Item: TypeAlias = Annotated[
    str, Meta(max_length=16, pattern=rf"^[^{{}},{TOMBSTONE}]+\Z", description="An item of a set.")
]
Misbehavior: TypeAlias = Literal["skip_write", "overwrite", "hide_record"]

LINE_LENGTH_MAX = 300


class _Command(
    Struct,
    frozen=True,
    tag_field="type",
    forbid_unknown_fields=True,
    omit_defaults=True,
    repr_omit_defaults=True,
):
    pass


class Options(Struct, frozen=True, gc=False, omit_defaults=True):
    """What an operation asks for that only some protocols offer. Each is the command's field of the same name.

    A client adds the others: ``at_least`` has the newest records that its session has written or read, and ``draft``
    is its change of a counter or a set. ``replica`` is the node that a read's ``read_from`` names.
    """

    level: Level | None = None
    timestamp_us: Us | None = None
    ttl_us: Us | None = None
    at_least: Siblings | None = None
    draft: Draft | None = None
    expected: str | None = None
    serial_level: SerialLevel | None = None
    replica: str | None = None

    @property
    def is_serial(self) -> bool:
        """Whether the operation takes Paxos."""
        return self.serial_level is not None or self.level in ("SERIAL", "LOCAL_SERIAL")


NO_OPTIONS = Options()


@cache
def _options_of(command: type[Struct]) -> tuple[str, ...]:
    return tuple(name for name in Options.__struct_fields__ if hasattr(command, name))


class _Operation(_Command, frozen=True):
    kind: ClassVar[OperationKind]
    client: ClientId
    key: Key

    @property
    def own_quorum(self) -> int | None:
        return getattr(self, OPERATION_TYPES[self.kind].quorum)

    @property
    def options(self) -> Options:
        for name in _options_of(type(self)):
            if getattr(self, name) is not None:
                return Options(*[getattr(self, name, None) for name in Options.__struct_fields__])
        return NO_OPTIONS

    @property
    def asks_one(self) -> bool:
        return getattr(self, "read_from", None) is not None


class Write(_Operation, frozen=True, tag="write"):
    """Write a value. The write is OK after w acknowledgments.

    ``via`` is the node that gets the request, if a coordinator or a leader handles it. By default, the client picks
    one. ``w`` replaces the cluster's w for this write, and ``level`` its ``write_level``.

    Without a leader, the value can expire after ``ttl_us``. If versions come from clocks, ``timestamp_us`` replaces the
    clock. These are USING TTL and USING TIMESTAMP in CQL.

    Refusals: ``no_timestamps``, ``out_of_range``, ``too_many_messages``, ``too_many_pending``, ``unknown_client``,
    ``unknown_node``, ``unsupported``, ``wrong_datatype``, ``wrong_node``.
    """

    value: LiveValue
    via: NodeId | None = None
    w: Count | None = None
    level: WriteLevel | None = None
    timestamp_us: Timestamp | None = None
    ttl_us: Duration | None = None

    kind = "write"


class Read(_Operation, frozen=True, tag="read"):
    """Read a key. The highest version among the first r replies wins.

    ``via`` works as in a write. ``r`` replaces the cluster's r for this read, even if the cluster's reads ask only one
    node. It is refused if there is a single leader. ``level`` replaces the cluster's ``read_level``.

    With ``read_from``, this read asks only one replica, and can't have an ``r``: the node with that name, or a random
    one for ``one``. Like any read with r = 1, it may miss a write that was OK, whatever the cluster guarantees for its
    other reads. The cluster's ``session`` still applies, so a sticky one can't name a node.

    Refusals: ``no_read_quorum``, ``not_replica``, ``not_serial``, ``out_of_range``, ``sticky_session``,
    ``too_many_messages``, ``too_many_pending``, ``unknown_client``, ``unknown_node``, ``unsupported``, ``wrong_node``.
    """

    via: NodeId | None = None
    r: Count | None = None
    read_from: Annotated[str, Meta(min_length=1, max_length=16)] | None = None
    level: ReadLevel | None = None

    kind = "read"
    value: ClassVar[None] = None

    @property
    def replica(self) -> str | None:
        """The node that ``read_from`` names, if it names one."""
        return None if self.read_from == "one" else self.read_from


class Delete(_Operation, frozen=True, tag="delete"):
    """Delete a key by writing a tombstone: a record with a new version and the value ∅. Reads then find nothing.

    Nodes store and repair a tombstone like any other record. If they purge it (see ``tombstone_gc``), a replica that
    missed the delete can bring the old value back. With version vectors, it only replaces what its client has seen, and
    is a sibling of any other value. The other fields work as in a write.

    Refusals: ``no_timestamps``, ``out_of_range``, ``too_many_messages``, ``too_many_pending``, ``unknown_client``,
    ``unknown_node``, ``unsupported``, ``wrong_datatype``, ``wrong_node``.
    """

    via: NodeId | None = None
    w: Count | None = None
    level: WriteLevel | None = None
    timestamp_us: Timestamp | None = None

    kind = "delete"
    value: ClassVar[str] = TOMBSTONE


class Increment(_Operation, frozen=True, tag="increment"):
    """Add an ``amount`` to a counter. It may be negative. ``via``, ``w``, and ``level`` work as in a write.

    An increment isn't idempotent. If its coordinator is silent, a client with ``retries`` sends it to another one, and
    both may count it.

    Refusals: ``counter_level``, ``out_of_range``, ``too_many_messages``, ``too_many_pending``, ``unknown_client``,
    ``unknown_node``, ``unsupported``, ``wrong_datatype``.
    """

    amount: Annotated[int, Meta(ge=-1_000_000, le=1_000_000)] = 1
    via: NodeId | None = None
    w: Count | None = None
    level: WriteLevel | None = None

    kind = "increment"

    @property
    def value(self) -> str:
        return f"{self.amount:+}"


class _ItemOperation(_Operation, frozen=True):
    value: Item
    via: NodeId | None = None
    w: Count | None = None
    level: WriteLevel | None = None
    timestamp_us: Timestamp | None = None


class AddItem(_ItemOperation, frozen=True, tag="add_item"):
    """Add an item to a set. The optional fields work as in a write. By default, the client's clock is the timestamp.

    Refusals: ``no_timestamps``, ``out_of_range``, ``too_many_items``, ``too_many_messages``, ``too_many_pending``,
    ``unknown_client``, ``unknown_node``, ``unsupported``, ``wrong_datatype``.
    """

    kind = "add_item"


class RemoveItem(_ItemOperation, frozen=True, tag="remove_item"):
    """Remove an item from a set. In an observed-remove set, it only undoes the adds that its client has seen.

    Refusals: ``no_timestamps``, ``out_of_range``, ``too_many_items``, ``too_many_messages``, ``too_many_pending``,
    ``unknown_client``, ``unknown_node``, ``unsupported``, ``wrong_datatype``.
    """

    kind = "remove_item"


class Clear(_Operation, frozen=True, tag="clear"):
    """Remove all items from a set. In Cassandra, an INSERT of a whole set begins with this, even in a new row.

    Refusals: ``no_timestamps``, ``out_of_range``, ``too_many_messages``, ``too_many_pending``, ``unknown_client``,
    ``unknown_node``, ``unsupported``, ``wrong_datatype``.
    """

    via: NodeId | None = None
    w: Count | None = None
    level: WriteLevel | None = None
    timestamp_us: Timestamp | None = None

    kind = "clear"
    value: ClassVar[None] = None


class CompareAndSet(_Operation, frozen=True, tag="cas"):
    """Write a value only if the key has the value ``expected``, or without ``expected``, if it has none.

    An OK says whether it was applied, and what it saw. With quorums alone, it is a read and then a write, so two
    clients can both succeed. The strategy cassandra runs Paxos at ``serial_level``, and commits at ``level``. ``via``
    and ``w`` work as in a write. It is refused with a single leader, and with version vectors.

    Refusals: ``needs_timestamps``, ``no_single_value``, ``out_of_range``, ``too_many_messages``, ``too_many_pending``,
    ``unknown_client``, ``unknown_node``, ``unsupported``, ``wrong_datatype``, ``wrong_node``.
    """

    value: LiveValue
    expected: LiveValue | None = None
    via: NodeId | None = None
    w: Count | None = None
    level: WriteLevel | None = None
    serial_level: SerialLevel | None = None

    kind = "cas"


OperationCommand: TypeAlias = Write | Read | Delete | CompareAndSet | Increment | AddItem | RemoveItem | Clear
"""The commands that begin an operation: one for each row of ``OPERATION_TYPES``."""


class Workload(_Command, frozen=True, tag="workload"):
    """Start a workload, or replace the current one. A ``rate`` of 0 stops it.

    Clients start ``rate`` operations per virtual second on average, at random (exponential) intervals. ``read_share``
    of them are reads. Each operation has a random client and a random key: k1, k2, and so on, or x if ``keys`` is 1. If
    the client is busy or can't run it, the operation is skipped. Writes store ``value``, with their number in place of
    the #. On a counter, they add 1 instead. On a set, they add and remove four items.

    Refusals: ``no_workload``.
    """

    rate: Annotated[int, Meta(ge=0, le=20_000)]
    read_share: Probability = 0.5
    keys: Annotated[int, Meta(ge=1, le=100)] = 1
    value: Annotated[str, Meta(max_length=40, pattern=r"^[^#]*#[^#]*\Z")] = "w#"


class Traffic(_Command, frozen=True, tag="traffic"):
    """Let the cluster run by itself, change the pace of that, or turn it ``off``. It replaces a workload.

    In each beat of 7.5 ms, the first client writes ``key``, the second one reads it 0.3 ms after that outcome, and one
    node gossips, if the strategy's real system spreads data that way. Cassandra doesn't. Slow requests stretch the
    beat, but none is awaited for more than four. The pace ``fast`` lasts for 200 requests, which a room shows 60 times
    as fast. Nothing else differs. After 3,000 beats, the traffic stops. It keeps its first ``key`` until it's off.

    A room sets the other fields. While it compares two clusters, their beats begin at the multiples of
    ``shared_beat_us``. If it has to turn the traffic off, it gives a ``reason``. That isn't refused if this cluster
    has already stopped, because the other one may still run. Every new command is ``faithful``, whatever you pass.
    Those in the logs of version 4.0 aren't, and gossip with any strategy.

    Refusals: ``no_traffic``, ``ran_too_long``, ``unsupported``.
    """

    pace: Literal["off", "steady", "fast"]
    key: Key = "x"
    shared_beat_us: Annotated[Us, Meta(ge=1_000, le=SECOND)] | None = None
    reason: Literal["beats", "memory"] | None = None
    faithful: bool = False


class AddClient(_Command, frozen=True, tag="add_client"):
    """Add a client. Its name is the next letter.

    Refusals: ``too_many_clients``.
    """


class Crash(_Command, frozen=True, tag="crash"):
    """Crash a node. Requests that reach it are refused. Its disk is kept or lost, with all data on it.

    If it's ``announced``, like a clean stop, reachable nodes know without ``detect_after_us``.

    Refusals: ``already_down``, ``unknown_node``.
    """

    node: NodeId
    disk: Literal["kept", "lost"] = "kept"
    announced: bool = False


class Restart(_Command, frozen=True, tag="restart"):
    """Restart a node that is down, with the data on its disk.

    Refusals: ``already_up``, ``unknown_node``.
    """

    node: NodeId


class RestartAll(_Command, frozen=True, tag="restart_all"):
    """Restart every node that is down. It is refused if there is none. Frozen nodes stay frozen.

    Refusals: ``no_node_down``.
    """


class Wipe(_Command, frozen=True, tag="wipe"):
    """Wipe a node's disk.

    If the node is up, its process crashes and restarts immediately, without data. A node that is down stays down.

    Refusals: ``frozen``, ``leaving``, ``unknown_node``.
    """

    node: NodeId


class Freeze(_Command, frozen=True, tag="freeze"):
    """Freeze a node's process, as in a long garbage collection. Incoming messages wait; none are refused.

    Refusals: ``already_frozen``, ``node_down``, ``unknown_node``.
    """

    node: NodeId


class Thaw(_Command, frozen=True, tag="thaw"):
    """Unfreeze a node. It handles the waiting messages first.

    Refusals: ``not_frozen``, ``unknown_node``.
    """

    node: NodeId


class Slow(_Command, frozen=True, tag="slow"):
    """Make all messages to and from a node take ``factor`` times as long. 1 is the normal speed.

    Refusals: ``unknown_node``.
    """

    node: NodeId
    factor: Annotated[int, Meta(ge=1, le=1000)]


class Skew(_Command, frozen=True, tag="skew"):
    """Set how far the wall clock of a node or client is ahead of the true time. A negative value puts it behind.

    Refusals: ``unknown_actor``.
    """

    actor: ActorId
    skew_us: Annotated[Us, Meta(ge=-60 * SECOND, le=60 * SECOND)]


class Partition(_Command, frozen=True, tag="partition"):
    """Partition the network into groups that cannot reach each other. This replaces an earlier partition.

    Nodes and clients that are in no group can still reach everyone. Without any groups, the partition heals.

    Refusals: ``named_twice``, ``unknown_actor``.
    """

    groups: Annotated[tuple[Annotated[tuple[ActorId, ...], Meta(max_length=100)], ...], Meta(max_length=10)]


class Link(_Command, frozen=True, tag="link"):
    """Set the faults of a link in one direction.

    ``cut`` stops all messages. ``loss``, ``duplicate``, and ``reorder`` are the probabilities that a message is lost,
    arrives twice, or is delayed so that later messages overtake it.

    Refusals: ``named_twice``, ``unknown_actor``.
    """

    source: ActorId
    target: ActorId
    cut: bool = False
    loss: Probability = 0.0
    duplicate: Probability = 0.0
    reorder: Probability = 0.0


class Heal(_Command, frozen=True, tag="heal"):
    """Heal the network: end the partition, and remove the faults of all links.

    Refusals: none.
    """


class Hold(_Command, frozen=True, tag="hold"):
    """Hold a message until it is released, delivered, or dropped.

    Refusals: ``already_held``, ``unknown_message``.
    """

    message: MessageId


class Release(_Command, frozen=True, tag="release"):
    """Release a held message. It continues from where it stopped.

    Refusals: ``not_held``, ``unknown_message``.
    """

    message: MessageId


class Drop(_Command, frozen=True, tag="drop"):
    """Drop a message.

    Refusals: ``unknown_message``.
    """

    message: MessageId


class Duplicate(_Command, frozen=True, tag="duplicate"):
    """Duplicate a message. The copy has its own latency. Of a client_request, only the first to arrive counts.

    Refusals: ``too_many_messages``, ``unknown_message``.
    """

    message: MessageId


class Deliver(_Command, frozen=True, tag="deliver"):
    """Deliver a message now, before all others.

    Refusals: ``unknown_message``.
    """

    message: MessageId


class Mishandle(_Command, frozen=True, tag="mishandle"):
    """Deliver a request now, and make its node break the rules. No guarantee holds after that.

    ``skip_write`` acknowledges a put_request without storing it. ``overwrite`` stores one even if the node has a newer
    record. ``hide_record`` answers a get_request as if the node had no record.

    Refusals: ``frozen``, ``node_down``, ``unknown_message``, ``unknown_node``, ``unsupported``.
    """

    message: MessageId
    mistake: Misbehavior


class Gossip(_Command, frozen=True, tag="gossip"):
    """Run a gossip round for one node, or for every node that is up.

    Each node compares versions with ``gossip_fanout`` random peers. With a single leader, a follower asks the leader
    for the writes that it missed.

    Refusals: ``frozen``, ``node_down``, ``too_many_messages``, ``unknown_node``, ``unsupported``.
    """

    node: NodeId | None = None


class Repair(_Command, frozen=True, tag="repair"):
    """Run a full repair, as with nodetool: collect the records of all replicas, and send each one what it lacks.

    It covers the keys of one node, or else all keys. A key is left out if one of its replicas doesn't answer.
    One node's repair doesn't start if it knows that another replica of its ranges is down.

    Refusals: ``frozen``, ``no_node_up``, ``node_down``, ``too_many_messages``, ``unknown_node``, ``unsupported``.
    """

    node: NodeId | None = None


class Compact(_Command, frozen=True, tag="compact"):
    """Purge the tombstones that ``tombstone_gc`` allows, on one node or on every node that is up.

    Refusals: ``frozen``, ``no_node_up``, ``node_down``, ``too_many_messages``, ``unknown_node``, ``unsupported``.
    """

    node: NodeId | None = None


class SkipTime(_Command, frozen=True, tag="skip_time"):
    """Skip hours or days in which nothing happens. Tombstones, values with a TTL, hints, and outages get older.

    The time of the run and the timestamps of writes don't jump. A message in flight arrives that much later.

    Refusals: ``too_many_messages``, ``unsupported``.
    """

    duration_us: Duration


class Promote(_Command, frozen=True, tag="promote"):
    """Promote a node to leader by hand. The old leader is not asked.

    A node that has lost its log can only be promoted if no other node has one.

    Refusals: ``already_leader``, ``frozen``, ``joining``, ``leaving``, ``lost_its_log``, ``no_leader_here``,
    ``node_down``, ``unknown_node``.
    """

    node: NodeId


class AddNode(_Command, frozen=True, tag="add_node"):
    """Add a node. Its name is the next number. It receives its data first, and answers reads after that.

    With a single leader, nodes join and leave one at a time, and only while the leader and a majority are up.
    If there are data centers, it joins the smallest rack of ``datacenter``, or of the first one.

    Refusals: ``members_changing``, ``no_majority``, ``no_working_leader``, ``too_many_nodes``, ``unknown_datacenter``,
    ``unsupported``.
    """

    datacenter: DatacenterName | None = None


class RemoveNode(_Command, frozen=True, tag="remove_node"):
    """Decommission a node. If it is up, it first transfers its records to their new replicas.

    A node that is down cannot be removed while it has the only copy of a value. With a single leader, the conditions
    of ``add_node`` apply instead.

    Refusals: ``leads``, ``leaving``, ``members_changing``, ``no_majority``, ``no_working_leader``, ``only_copy``,
    ``too_few_nodes``, ``too_many_copies``, ``unknown_node``, ``unsupported``.
    """

    node: NodeId


class EnterLine(_Command, frozen=True, tag="line"):
    """Enter a line of cqlsh, nodetool, or Docker, if the scenario ``has_console``. A ``line`` entity shows the reply.

    It waits until the earlier lines are finished. An unknown line isn't refused: it gets the shape ``not_run``.

    Refusals: ``too_many_pending``, ``unsupported``.
    """

    text: str

    def __post_init__(self) -> None:
        # A log only needs enough of a huge line to tell that it's too long.
        if isinstance(self.text, str):
            structs.force_setattr(self, "text", self.text[: LINE_LENGTH_MAX + 1])


_OPTIONAL = {name: kind | None for name, kind in (SETTINGS | {"own": OwnSettings}).items()}
if TYPE_CHECKING:
    _OptionalSettings = _Command
else:
    _fields = [(name, kind, None) for name, kind in _OPTIONAL.items()]
    _OptionalSettings = defstruct("_OptionalSettings", _fields, bases=(_Command,), module=__name__, kw_only=True)


class Configure(_OptionalSettings, frozen=True, tag="configure"):
    """Change any of the cluster's settings. The others stay the same.

    Operations in progress keep the old settings. ``versions``, ``datatype``, ``merge``, and ``vnodes`` can only be set
    before the first operation. More distance between data centers raises a short ``timeout_us``, unless you set both.

    Another ``strategy`` restarts the nodes and clients. The nodes keep their records, messages in flight are lost, and
    operations in progress end as UNKNOWN. It's refused if a disk or ``n`` would have to change, as for siblings
    under a leader. The refusal's fact ``obstacle`` says why.

    The settings that protocols from files have added are in ``own``, as in ``own={"fanout": 3}``. A built-in
    setting in there raises ValueError.

    Refusals: ``copies_by_datacenter``, ``named_twice``, ``nodes_without_rack``, ``not_portable``,
    ``nothing_to_change``, ``out_of_range``, ``too_late``, ``too_many_copies``, ``unknown_latency``,
    ``unknown_strategy``, ``unsupported``.
    """

    def __post_init__(self) -> None:
        # Otherwise, a value in ``own`` could replace a built-in setting without being validated.
        if self.own and not self.own.keys().isdisjoint(self.__struct_fields__):
            raise ValueError("Expected no built-in setting in `own`")

    if TYPE_CHECKING:  # It has the fields of Settings and ``own``, each None by default.

        def __init__(self, **settings: Any) -> None: ...
        def __getattr__(self, name: str) -> Any: ...


def combined(settings: Configure, changes: Mapping[str, Any]) -> Configure:
    """Return a command in which these changes replace its settings. None takes a setting out.

    Every name that isn't built in goes to ``own``. The simulation checks those.
    """
    values = {name: value for name, value in {**named(settings), **changes}.items() if value is not None}
    built_in = {name: value for name, value in values.items() if name in SETTINGS}
    own = {name: value for name, value in values.items() if name not in SETTINGS}
    return Configure(**built_in, own=own or None)


def reconfigured(settings: Configure, changes: Mapping[str, Any]) -> Configure:
    """Like ``combined``, for all settings of a scenario. As during a run, its timeout grows with the distance."""
    return combined(settings, {**changes, **timeout_for_distance(named(settings), changes)})


FaultCommand: TypeAlias = Crash | Restart | RestartAll | Wipe | Freeze | Thaw | Slow | Skew | Partition | Link | Heal
MessageCommand: TypeAlias = Hold | Release | Drop | Duplicate | Deliver | Mishandle
AdminCommand: TypeAlias = Gossip | Repair | Compact | SkipTime | Promote | AddNode | RemoveNode | Configure
Command: TypeAlias = (
    OperationCommand | Workload | Traffic | AddClient | FaultCommand | MessageCommand | AdminCommand | EnterLine
)

ProtocolCommand: TypeAlias = Repair | Compact | Mishandle
"""The commands that the cluster hands to its protocol: see ``Protocol.commands``."""

COMMANDS: tuple[type[Command], ...] = get_args(Command)


def as_new[Given](command: Given) -> Given | Traffic:
    """Return a command that's about to enter a log, with today's behavior. A field's default is what old logs meant."""
    if isinstance(command, Traffic) and command.pace != "off":
        return structs.replace(command, faithful=True)
    return command
