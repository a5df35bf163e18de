"""The settings of a cluster, each declared once. Commands, checks, and the panel are made from the declarations.

All protocols share one set, so that a comparison or a link can switch the strategy and keep the rest. Each protocol
lists the ``Settings`` that it uses, and can add its own ``Setting`` (docs/guides/engine-protocol.md).
"""

from collections.abc import Mapping
from typing import Annotated, Any, Literal, TypeAlias, cast, get_args

from msgspec import Meta, Struct, structs

from engine.model.datacenters import DATACENTERS_MAX, Datacenters
from engine.model.datatypes import Merge
from engine.model.distance import crossing_us
from engine.model.operations import Datatype
from engine.model.outcomes import Refused, validated
from engine.model.units import DAY, HOUR, MS, SECOND, Us
from engine.model.values import ReadLevel, SerialLevel, WriteLevel

NODES_MAX = 50
CLIENTS_MAX = 26
TIMEOUT_MAX_US = 60 * SECOND
DISTANCE_MAX_US = 10 * MS
# The longest round trip within a data center, with the latencies that are made for watching.
NEAR_ROUND_TRIP_US = 3 * MS
# A transaction takes four rounds, and three more if the commit of the one before is still on its way.
ROUNDS_MAX = 7

Group: TypeAlias = Literal["quorums", "requests", "repair", "conflicts", "network"]
"""The groups of the sandbox's panel, in order. The settings in quorums have their own controls, above the others."""


def setting(
    group: Group, description: str, *, is_fixed: bool = False, needs: str = "", in_panel: bool = True, **limits: Any
) -> Meta:
    """Describe a setting.

    Args:
        group: Its group in the panel.
        description: Its meaning, for the reference. The panel's texts are ``setting.<name>`` in the catalog.
        is_fixed: Whether it decides how data is stored, so that it can't change after the first operation.
        needs: Another setting. The panel shows this one only while that one is on.
        in_panel: False if no lesson, starting point, or guide uses it. The panel then shows it only in a run that
            has set it.
        limits: Its range, as for ``msgspec.Meta``.
    """
    extra = {"group": group, "is_fixed": is_fixed, "needs": needs, "in_panel": in_panel}
    return Meta(description=description, extra=extra, **limits)


Count: TypeAlias = Annotated[int, Meta(ge=1, le=NODES_MAX)]
Timeout: TypeAlias = Annotated[Us, Meta(ge=1, le=TIMEOUT_MAX_US)]
Period: TypeAlias = Annotated[Us, Meta(ge=0, le=60 * SECOND)]
Span: TypeAlias = Annotated[Us, Meta(ge=0, le=365 * DAY)]
ReadRepair: TypeAlias = Literal["off", "async", "blocking"]
GossipDigestKind: TypeAlias = Literal["versions", "merkle"]


class Settings(Struct, frozen=True, kw_only=True):
    """The current settings.

    With a single leader, every node has a copy, and ``w`` includes the leader: w = 1 is asynchronous replication, w = 1
    + k is semi-synchronous with k followers, and w = n is synchronous. ``r`` has no effect there: the leader answers
    reads alone, or any single node does if ``follower_reads`` is on.
    """

    strategy: Annotated[
        str, setting("quorums", "The protocol, such as client, coordinator, or leader.", max_length=32)
    ] = "client"
    n: Annotated[Count, setting("quorums", "The number of replicas of each key.")]
    w: Annotated[Count, setting("quorums", "The number of acknowledgments that a write needs.")]
    r: Annotated[Count, setting("quorums", "The number of replies that a read needs.")]
    datacenters: Annotated[
        Datacenters,
        setting(
            "quorums",
            "The places of nodes and clients, and how many copies each place keeps. n is their sum. After the first"
            " operation, nodes can't move. Without any, there is one place.",
            max_length=DATACENTERS_MAX,
        ),
    ] = ()
    write_level: Annotated[WriteLevel, setting("quorums", "The consistency level of writes. It decides w.")] = "QUORUM"
    read_level: Annotated[ReadLevel, setting("quorums", "The consistency level of reads. It decides r.")] = "QUORUM"
    serial_level: Annotated[
        SerialLevel,
        setting("requests", "Which majority decides a compare-and-set: of all or of local replicas.", in_panel=False),
    ] = "SERIAL"
    write_to: Annotated[
        Literal["all", "exact"], setting("requests", "Send a write to all n replicas, or to exactly w random ones.")
    ] = "all"
    read_from: Annotated[
        Literal["all", "exact", "one"],
        setting("requests", "Send a read to all n replicas, to exactly r random ones, or to one random replica."),
    ] = "all"
    follower_reads: Annotated[
        bool, setting("requests", "Any node can answer a read, not just the leader.", in_panel=False)
    ] = False
    confirmed_reads: Annotated[
        bool,
        setting(
            "requests", "Before the leader answers a read, a majority confirms that it still leads.", in_panel=False
        ),
    ] = False
    session: Annotated[
        Literal["none", "sticky", "version"],
        setting(
            "requests",
            "What each client does so that its reads don't go back. sticky: they all ask the same replica, until it"
            " doesn't answer. version: it accepts nothing older than it has written or read, and asks other replicas.",
        ),
    ] = "none"
    versions: Annotated[
        Literal["counter", "ask", "clock", "vector"],
        setting(
            "conflicts",
            "How versions are chosen. ask: the writer first asks r replicas for the latest version. counter: all"
            " writers share one counter, as if their clocks agreed perfectly. clock: wall-clock time, last write wins."
            " vector: version vectors, with siblings.",
            is_fixed=True,
        ),
    ] = "ask"
    timestamps: Annotated[
        Literal["coordinator", "client"],
        setting("conflicts", "The clock that gives a write its timestamp, if versions come from clocks."),
    ] = "coordinator"
    ties: Annotated[
        Literal["writer", "cassandra"],
        setting(
            "conflicts",
            "What wins if two timestamps are equal. writer: the writer with the higher name. cassandra: a delete, then"
            " the value that expires last, then the greater value.",
            is_fixed=True,
        ),
    ] = "writer"
    datatype: Annotated[
        Datatype,
        setting("conflicts", "What every key holds: a plain value (register), a counter, or a set.", is_fixed=True),
    ] = "register"
    merge: Annotated[
        Merge,
        setting(
            "conflicts",
            "How a counter or a set merges. It decides versions. crdt: a sum for each writer, or an observed-remove"
            " set. timestamps: as in Cassandra, the last write wins for each item of a set, and a counter is a CRDT."
            " With the others, a client changes the value that it knows, and writes all of it. siblings: a read returns"
            " their union or maximum. lww: the last write wins.",
            is_fixed=True,
        ),
    ] = "crdt"
    read_repair: Annotated[
        ReadRepair,
        setting(
            "repair",
            "What a read does about replicas that are behind. off: nothing. async: it updates them in the background."
            " blocking: it answers only when enough replicas have its value, so the next read cannot miss it.",
        ),
    ] = "off"
    sloppy: Annotated[bool, setting("requests", "Fallback nodes fill in for replicas that don't answer.")] = False
    suspect_after_us: Annotated[Timeout, setting("requests", "The wait before a fallback.", needs="sloppy")] = 50 * MS
    handoff_every_us: Annotated[Timeout, setting("repair", "How often hints are sent.", needs="sloppy")] = 100 * MS
    hint_window_us: Annotated[
        Span, setting("repair", "How long a replica gets hints, from its outage or its oldest hint. 0: no hints.")
    ] = 3 * HOUR
    moves_data: Annotated[
        bool, setting("repair", "If n changes, new replicas get their data before they answer reads.")
    ] = True
    tombstone_gc: Annotated[
        Literal["never", "timeout", "repair"],
        setting(
            "conflicts",
            "When a tombstone may be purged. timeout: after the grace period. repair: after a repair that reached all"
            " replicas, and began at least an hour after the grace period.",
        ),
    ] = "never"
    gc_grace_us: Annotated[
        Span,
        setting(
            "conflicts", "The grace period of tombstones. Hints expire with it.", needs="tombstone_gc", in_panel=False
        ),
    ] = 10 * DAY
    auto_compaction: Annotated[
        bool,
        setting(
            "conflicts", "Nodes purge as soon as they may, and not only by hand.", needs="tombstone_gc", in_panel=False
        ),
    ] = True
    gossip_every_us: Annotated[Period, setting("repair", "How often each node gossips. 0: only by hand.")] = 0
    catch_up_on_restart: Annotated[bool, setting("repair", "A node that restarts pulls from all others.")] = False
    gossip_mode: Annotated[Literal["pull", "push", "push_pull"], setting("repair", "Which way records move.")] = "pull"
    gossip_fanout: Annotated[Count, setting("repair", "The number of peers in each round.")] = 1
    gossip_digest: Annotated[
        GossipDigestKind, setting("repair", "What nodes compare: the versions of all keys, or Merkle trees.")
    ] = "versions"
    failover_us: Annotated[Period, setting("network", "The election timeout. 0: failover is by hand.")] = 0
    timeout_us: Annotated[Timeout, setting("requests", "How long an operation waits.")] = 200 * MS
    retries: Annotated[int, setting("requests", "How many times a request is sent again.", ge=0, le=10)] = 0
    speculate_after_us: Annotated[
        Period, setting("requests", "How long a read waits before it asks one more replica. 0: it never does.")
    ] = 0
    detect_after_us: Annotated[
        Period, setting("network", "How long a node must be unreachable before the others know that it's down.")
    ] = 0
    far_us: Annotated[
        Period, setting("network", "How much longer a message takes between data centers.", needs="datacenters")
    ] = 3 * MS
    distance_us: Annotated[
        Us,
        setting(
            "network",
            "How much longer a write takes to the other end of the cluster. A read takes half of that longer. The first"
            " client is at the left nodes, and the second at the right ones. Timeouts allow for it. With several data"
            " centers, it has no effect.",
            ge=0,
            le=DISTANCE_MAX_US,
        ),
    ] = 0
    latency: Annotated[str, setting("network", "The name of a latency profile.", max_length=32)] = "LNKD-DISK"
    vnodes: Annotated[int, setting("requests", "Virtual nodes per node.", is_fixed=True, ge=1, le=256)] = 16

    @property
    def quorums(self) -> tuple[int, int, int]:
        """The settings n, w, and r."""
        return self.n, self.w, self.r

    def crossing_us(self, *, only_reads: bool = False) -> Us:
        """Return how much longer a request takes to the cluster's other end. Add it to any wait for the reply."""
        return 0 if len(self.datacenters) > 1 else crossing_us(self.distance_us, only_reads=only_reads)

    @property
    def election_timeout_us(self) -> Us:
        """``failover_us``, and the time for a request for votes and the winner's heartbeat to cross the cluster."""
        return self.failover_us + 2 * self.crossing_us() if self.failover_us else 0


SETTINGS: dict[str, Any] = {field.name: field.type for field in structs.fields(Settings)}
"""The declaration of each of the ``Settings``: its type, annotated with its range and its ``setting``."""

_DEFAULTS: dict[str, Any] = {field.name: field.default for field in structs.fields(Settings)}


def is_fixed(declaration: Any) -> bool:
    """Return True if a setting can't change after the first operation."""
    return bool(declaration.__metadata__[-1].extra["is_fixed"])


class Setting(Struct, frozen=True):
    """A setting that a protocol adds: see ``Protocol.own_settings``. A role reads it from ``host.settings.own[name]``.

    Attributes:
        name: Up to 32 lowercase letters, digits, and underscores. If it ends with ``_us``, it's a time in microseconds,
            and the page shows milliseconds.
        default: Its type decides the control: a checkbox for a bool, a slider for an int, or ``choices`` for a str.
        label: Its name on the page, with its unit. Without one, the page makes it from ``name``.
        help: What it changes, in a sentence or two.
        min: The smallest number.
        max: The largest number.
        choices: The values of a str, each up to 32 characters.
        group: Its group in the panel: requests, repair, conflicts, or network.
        is_fixed: Whether it can only be set before the first operation.

    Raises:
        ValueError: The default isn't a valid value, or the group doesn't exist.
    """

    name: str
    default: bool | int | str
    label: str = ""
    help: str = ""
    min: int = 0
    max: int = 100
    choices: tuple[str, ...] = ()
    group: str = "requests"
    is_fixed: bool = False

    def __post_init__(self) -> None:
        groups = [group for group in get_args(Group) if group != "quorums"]
        if self.group not in groups:
            raise ValueError(f"the group of {self.name} must be one of {', '.join(groups)}")
        if isinstance(self.default, str) and not self.choices:
            raise ValueError(f"the default of {self.name} is a str, so it needs choices")
        try:
            self.check(self.default)
        except Refused as refused:
            raise ValueError(f"the default of {self.name} is invalid: {refused.facts['reason']}") from None

    @property
    def declaration(self) -> Any:
        """Its annotated type, like that of a built-in setting."""
        kind: Any = Annotated[int, Meta(ge=self.min, le=self.max)]
        if self.choices:
            kind = Literal[tuple(self.choices)]  # type: ignore[invalid-literal]
        elif isinstance(self.default, bool):
            kind = bool
        return Annotated[kind, setting(cast(Group, self.group), self.help, is_fixed=self.is_fixed)]

    def check(self, value: object) -> None:
        """Raise Refused("invalid") unless this is one of its values."""
        try:
            validated(value, self.declaration)
        except Refused as refused:
            reason = f"Expected one of {', '.join(self.choices)}" if self.choices else refused.facts["reason"]
            raise Refused("invalid", self.name, reason=reason) from None


_Short: TypeAlias = Annotated[str, Meta(max_length=32)]
# No setting is a float. But a float gets as far as ``Setting.check``, whose refusal names the setting.
OwnSettings: TypeAlias = Annotated[
    dict[_Short, bool | int | float | _Short],
    Meta(max_length=100, description="The settings that protocols from files have added, by name."),
]


def named(settings: Struct) -> dict[str, Any]:
    """Return the settings that a command, scenario, or cluster has, with those in ``own`` next to the others."""
    fields = structs.asdict(settings)
    fields.pop("thresholds", None)
    own = fields.pop("own", None) or {}
    return {field: value for field, value in fields.items() if value is not None} | own


def far_timeout_us(far_us: Us) -> Us:
    """Return a timeout that is long enough for any operation, if data centers are this far apart and nothing fails."""
    return min(ROUNDS_MAX * (NEAR_ROUND_TRIP_US + 2 * far_us), TIMEOUT_MAX_US)


def timeout_for_distance(settings: Mapping[str, Any], changes: Mapping[str, Any]) -> dict[str, Us]:
    """Return the change of ``timeout_us`` that these changes need, if they add distance and choose no timeout."""
    before = _DEFAULTS | dict(settings)
    after = before | {name: value for name, value in changes.items() if value is not None}
    if "timeout_us" in changes or _distance_us(after) <= _distance_us(before):
        return {}
    needed_us = far_timeout_us(after["far_us"])
    return {"timeout_us": needed_us} if needed_us > before["timeout_us"] else {}


def _distance_us(settings: Mapping[str, Any]) -> Us:
    return settings["far_us"] if len(settings["datacenters"]) > 1 else 0


def majority(n: int) -> int:
    """Return the size of a majority: any two sets of this many nodes overlap."""
    return n // 2 + 1
