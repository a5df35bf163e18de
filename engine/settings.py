"""Every setting of a cluster with its range, shared by commands, scenarios, and the cluster's state."""

from typing import Annotated, Any, Literal, TypeAlias

from msgspec import Meta, Struct, structs

from engine.units import MS, SECOND, Us

NODES_MAX = 50
CLIENTS_MAX = 26

Count: TypeAlias = Annotated[int, Meta(ge=1, le=NODES_MAX)]
Strategy = Annotated[
    Literal["client", "coordinator", "leader"],
    Meta(description="Replication strategy: the client, a coordinator, or the leader sends a write to the replicas."),
]
WriteTo = Annotated[
    Literal["all", "exact"], Meta(description="Send a write to all n replicas, or to exactly w random ones.")
]
ReadFrom = Annotated[
    Literal["all", "exact", "one"],
    Meta(description="Send a read to all n replicas, to exactly r random ones, or to one random replica."),
]
Versions = Annotated[
    Literal["counter", "ask", "clock", "vector"],
    Meta(
        description="How versions are chosen. ask: the writer first asks r replicas for the latest version. counter:"
        " the writer uses its own counter, which suits a single writer. clock: wall-clock time, last write wins."
        " vector: version vectors, with siblings."
    ),
]
ReadRepair = Annotated[
    Literal["off", "async", "blocking"],
    Meta(
        description="What a read does about replicas that are behind. off: nothing. async: it updates them in the"
        " background. blocking: it answers only when enough replicas have its value, so the next read cannot miss it."
    ),
]
GossipMode = Literal["pull", "push", "push_pull"]
GossipDigestKind = Annotated[
    Literal["versions", "merkle"],
    Meta(description="What nodes compare: the versions of all keys, or Merkle trees to find the keys that differ."),
]
Timeout: TypeAlias = Annotated[Us, Meta(ge=1, le=60 * SECOND)]
Period: TypeAlias = Annotated[Us, Meta(ge=0, le=60 * SECOND, description="0: only by hand.")]
Retries: TypeAlias = Annotated[int, Meta(ge=0, le=10)]
Fanout: TypeAlias = Annotated[int, Meta(ge=1, le=NODES_MAX)]
Vnodes: TypeAlias = Annotated[int, Meta(ge=1, le=256, description="Virtual nodes per node.")]
LatencyName: TypeAlias = Annotated[str, Meta(max_length=32, description="The name of a latency profile.")]

TIMEOUT_DEFAULT_US: Us = 200 * MS


class Settings(Struct, frozen=True, kw_only=True):
    """The current settings.

    With a single leader, every node has a copy, and ``w`` includes the leader: w = 1 is asynchronous replication, w = 1
    + k is semi-synchronous with k followers, and w = n is synchronous. ``r`` has no effect there: the leader answers
    reads alone, or any single node does if ``follower_reads`` is on.
    """

    strategy: Strategy = "client"
    n: Count
    w: Count
    r: Count
    write_to: WriteTo = "all"
    read_from: ReadFrom = "all"
    follower_reads: bool = False
    versions: Versions = "ask"
    read_repair: ReadRepair = "off"
    sloppy: bool = False
    suspect_after_us: Timeout = 50 * MS
    handoff_every_us: Timeout = 100 * MS
    gossip_every_us: Period = 0
    gossip_mode: GossipMode = "pull"
    gossip_fanout: Fanout = 1
    gossip_digest: GossipDigestKind = "versions"
    failover_us: Period = 0
    timeout_us: Timeout = TIMEOUT_DEFAULT_US
    retries: Retries = 0
    latency: LatencyName = "LNKD-DISK"
    vnodes: Vnodes = 16

    @property
    def quorums(self) -> tuple[int, int, int]:
        """The settings n, w, and r."""
        return self.n, self.w, self.r


# These decide how data is stored, so they can't change after the first operation.
FOUNDATIONS = ("strategy", "versions", "vnodes")


def named(settings: Struct) -> dict[str, Any]:
    """Return the settings that a command or scenario sets: those that are not None."""
    return {field: value for field, value in structs.asdict(settings).items() if value is not None}


def majority(n: int) -> int:
    """Return the size of a majority: any two sets of this many nodes overlap."""
    return n // 2 + 1
