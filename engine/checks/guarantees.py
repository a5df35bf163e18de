"""Which settings give which guarantee: one row for each rule.

A guarantee holds in every run if all settings that its rule *needs* are in place. It then covers the *faults* that the
rule names. If one needed setting is missing, some run violates the guarantee.
``python -m tests.engine.properties.guarantees`` checks both with random runs.
"""

from collections.abc import Callable
from typing import Literal, TypeAlias

from msgspec import Struct

from engine.changes import ClusterState
from engine.settings import majority

Guarantee: TypeAlias = Literal[
    "linearizability", "monotonic_reads", "read_your_writes", "no_lost_writes", "convergence"
]
Fault: TypeAlias = Literal[
    "crashes",
    "restarts",
    "partitions",
    "delays",
    "duplicates",
    "clock_skew",
    "lost_disks",
    "promotions",
    "member_changes",
]
"""A promotion is by hand. Members change when nodes are added or removed, or when n changes."""

GUARANTEES: dict[Guarantee, str] = {
    "linearizability": "The cluster behaves like a single copy: once a value has been written or read, no client reads"
    " an older one.",
    "monotonic_reads": "A client never reads an older version than it has read before.",
    "read_your_writes": "A client reads its own last acknowledged write, or a newer version.",
    "no_lost_writes": "An acknowledged write stays until a later write replaces it.",
    "convergence": "When the writes and faults end, all replicas of a key soon have the same value.",
}


class Need(Struct, frozen=True):
    """A condition on the settings."""

    meaning: str
    is_met: Callable[[ClusterState], bool]


NEEDS: dict[str, Need] = {
    "overlap": Need("w + r > n: every read asks a replica that has the last write.", lambda s: s.w + s.r > s.n),
    "strict_quorums": Need("Quorums are strict: only replicas count, not fallback nodes.", lambda s: not s.sloppy),
    "read_quorum": Need("A read waits for r replies, not just one.", lambda s: s.read_from != "one"),
    "write_back": Need(
        "Read repair is blocking: a read stores its value on enough replicas before it answers.",
        lambda s: s.read_repair == "blocking",
    ),
    "ask_first": Need("A write first asks r replicas for the latest version.", lambda s: s.versions == "ask"),
    "version_vectors": Need(
        "Version vectors show which writes are concurrent, so the cluster keeps both.", lambda s: s.versions == "vector"
    ),
    "one_value": Need(
        "Of two versions, one is always newer. With version vectors, a read can return both.",
        lambda s: s.versions != "vector",
    ),
    "gossip": Need(
        "The nodes gossip, or a leader sends heartbeats.",
        lambda s: bool(s.gossip_every_us or (s.strategy == "leader" and s.failover_us)),
    ),
    "leader_reads": Need("Only the leader answers reads.", lambda s: not s.follower_reads),
    "same_leader": Need(
        "The leader stays the leader, even while it's down. After a failover, the old leader may still answer.",
        lambda s: not s.failover_us,
    ),
    "leader_knows_all": Need(
        "Most nodes have every acknowledged write, so that a new leader has it too. Or the leader never changes.",
        lambda s: not s.failover_us or s.w >= majority(s.nodes),
    ),
}

LEADERLESS = ("client", "coordinator")
WITH_LEADER = ("leader",)
KEPT_DISKS: tuple[Fault, ...] = (
    "crashes",
    "restarts",
    "partitions",
    "delays",
    "duplicates",
    "clock_skew",
    "member_changes",
)
LOST_DISKS: tuple[Fault, ...] = (*KEPT_DISKS, "lost_disks")


class Rule(Struct, frozen=True):
    """One row: with these strategies, a guarantee holds if everything that it needs is in place."""

    guarantee: Guarantee
    strategies: tuple[str, ...]
    needs: tuple[str, ...]
    faults: tuple[Fault, ...] = KEPT_DISKS


RULES = (
    Rule(
        "linearizability",
        LEADERLESS,
        needs=("overlap", "strict_quorums", "read_quorum", "ask_first", "write_back"),
    ),
    Rule("monotonic_reads", LEADERLESS, needs=("strict_quorums", "read_quorum", "write_back", "one_value")),
    Rule("read_your_writes", LEADERLESS, needs=("overlap", "strict_quorums", "read_quorum", "one_value")),
    Rule("no_lost_writes", LEADERLESS, needs=("overlap", "strict_quorums", "ask_first")),
    Rule("no_lost_writes", LEADERLESS, needs=("version_vectors",)),
    Rule("linearizability", WITH_LEADER, needs=("leader_reads", "same_leader"), faults=LOST_DISKS),
    Rule("monotonic_reads", WITH_LEADER, needs=("leader_reads", "same_leader"), faults=LOST_DISKS),
    Rule("read_your_writes", WITH_LEADER, needs=("leader_reads", "same_leader"), faults=LOST_DISKS),
    Rule("no_lost_writes", WITH_LEADER, needs=("leader_knows_all",)),
    Rule("convergence", LEADERLESS, needs=("gossip",), faults=LOST_DISKS),
    Rule("convergence", WITH_LEADER, needs=("gossip",), faults=(*KEPT_DISKS, "promotions")),
)


def missing(rule: Rule, settings: ClusterState) -> tuple[str, ...]:
    """Return what a rule needs and these settings don't have, as keys of NEEDS."""
    return tuple(need for need in rule.needs if not NEEDS[need].is_met(settings))


def rules_for(settings: ClusterState) -> dict[Guarantee, Rule]:
    """Return, for each guarantee, the rule that applies to these settings: the one that lacks the fewest needs.

    The guarantee holds if ``missing(rule, settings)`` is empty.
    """
    found: dict[Guarantee, Rule] = {}
    for rule in RULES:
        if settings.strategy in rule.strategies:
            best = found.get(rule.guarantee)
            if best is None or len(missing(rule, settings)) < len(missing(best, settings)):
                found[rule.guarantee] = rule
    return found


class Survives(Struct, frozen=True):
    """How many nodes can be down at the same time, whichever they are, while reads and writes still succeed."""

    reads: int
    writes: int


def survives(settings: ClusterState) -> Survives:
    """Return how many crashes reads and writes survive with these settings."""
    if settings.strategy == "leader":
        # Without failover, nothing works while the leader is down.
        elected = settings.nodes - majority(settings.nodes) if settings.failover_us else 0
        reads = settings.nodes - 1 if settings.follower_reads else elected
        return Survives(reads, min(elected, settings.nodes - settings.w))
    # With sloppy quorums, any node can be a fallback for a replica.
    available = settings.nodes if settings.sloppy else settings.n
    reads = available - (1 if settings.read_from == "one" else settings.r)
    writes = available - settings.w
    if settings.versions == "ask":
        writes = min(writes, available - settings.r)
    if settings.read_repair == "blocking" and settings.r < settings.n:
        # A read may have to copy its value to n - r + 1 replicas, and it asks no fallbacks for that.
        reads = min(reads, settings.r - 1)
    # If a request goes to no more nodes than it needs, none of them can be down, unless others are asked next.
    asks_others = settings.sloppy or settings.retries > 0
    return Survives(
        reads if asks_others or settings.read_from == "all" else 0,
        writes if asks_others or settings.write_to == "all" else 0,
    )
