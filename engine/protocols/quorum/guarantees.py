"""Which settings give which guarantee without a leader.

A *rule* lists the *needs* of a guarantee, which are conditions on the settings. A *waiver* says when a cluster can do
without some of them, and a *caveat* is an exception to a rule. The *card* shows the result, with a code for its reason.
"""

from collections.abc import Collection
from typing import Any

from engine.model.changes import ClusterState
from engine.model.guarantees import (
    KEPT_DISKS,
    LOST_DISKS,
    Caveat,
    Guarantee,
    Guarantees,
    Need,
    Overlap,
    Rule,
    Survives,
)
from engine.protocols.quorum.known_violations import plans
from engine.protocols.sessions import SESSION_NEEDS, session_rules

NEEDS: dict[str, Need] = {
    "overlap": Need("w + r > n: every read asks a replica that has the last write.", lambda s: s.w + s.r > s.n),
    "strict_quorums": Need("Quorums are strict: only replicas count, not fallback nodes.", lambda s: not s.sloppy),
    "read_quorum": Need(
        "A read waits for r replies, not just one. A single read with `read_from` or a smaller `r` isn't covered.",
        lambda s: s.read_from != "one",
    ),
    "write_back": Need(
        "Read repair is blocking: a read stores its value on enough replicas before it answers.",
        lambda s: s.read_repair == "blocking",
    ),
    "ask_first": Need(
        "A write first asks r replicas for the highest version. The shared counter (`versions = counter`) counts,"
        " too, but asks no one: it stands for perfect clocks, so it ignores clock skew. No real cluster has it.",
        lambda s: s.versions in ("ask", "counter"),
    ),
    "version_vectors": Need(
        "Version vectors show which writes are concurrent, so the cluster keeps both.", lambda s: s.versions == "vector"
    ),
    "one_value": Need(
        "Of two versions, one is always newer. With version vectors, a read can return both.",
        lambda s: s.versions != "vector",
    ),
    **SESSION_NEEDS,
    "keeps_tombstones": Need("Tombstones are never purged.", lambda s: s.tombstone_gc == "never"),
    "purges_after_repair": Need(
        "A tombstone is only purged after a repair has reached all replicas.",
        lambda s: s.tombstone_gc == "repair",
    ),
    "crdt": Need(
        "A counter has a sum for each writer, and a set is an observed-remove set.",
        lambda s: s.merge == "crdt" or (s.datatype, s.merge) == ("counter", "timestamps"),
    ),
    "one_sum": Need(
        "No increment is sent to a second coordinator: there are no retries, or the client keeps its own sum.",
        lambda s: not s.retries or s.strategy == "client",
    ),
    "gossip": Need("The nodes gossip.", lambda s: bool(s.gossip_every_us)),
}

CAVEATS: dict[str, Caveat] = {
    "wrong_clock": Caveat(
        ("fresh_reads", "read_your_writes", "monotonic_reads"),
        "Timestamps decide which write wins, and a writer's clock is wrong. The later write gets the lower timestamp,"
        " so reads return the earlier one, even to the client that has just written.",
        lambda s: s.versions == "clock" and not _has_one_clock(s),
        only_if={"monotonic_reads": lambda s: _can_miss_a_known_write(s, _replies(s))},
    ),
    "unseen_write": Caveat(
        ("fresh_reads", "read_your_writes", "monotonic_reads", "no_lost_writes"),
        "A write asks for the highest version, but misses an earlier write that a client already knows: too few nodes"
        " got it, or kept it. The later write can get the lower version, and lose.",
        lambda s: s.versions == "ask" and _can_miss_a_known_write(s, s.r),
    ),
    "early_expiry": Caveat(
        ("linearizability", "monotonic_reads", "fresh_reads", "read_your_writes", "no_lost_writes", "convergence"),
        "A value has a TTL, and clocks disagree. Each replica goes by its own clock, so the value can expire too early,"
        " or be gone on one replica while another still returns it.",
        lambda s: s.datatype == "register",
    ),
    "racing_conditions": Caveat(
        ("linearizability",),
        "A key gets a compare-and-set without Paxos. That's a read and then a write, and another write fits between."
        " The card shows this as “Two compare-and-sets can win”.",
        lambda s: s.versions != "vector",
    ),
    "expired_hints": Caveat(
        ("no_lost_writes", "changes_count_once"),
        "With sloppy quorums, only fallback nodes have a write, and its replicas stay away for the whole grace period."
        " If tombstones can be purged, the hints then expire.",
        lambda s: s.sloppy and s.tombstone_gc != "never" and _fallbacks(s) >= s.w,
    ),
    "late_write": Caveat(
        ("stays_deleted",),
        "Tombstones are purged after a repair, and an older write reaches a replica more than an hour late in total."
        " The delays of its messages and the difference between clocks add up. ScyllaDB's"
        " `propagation_delay_in_seconds` is the same limit.",
        lambda s: s.tombstone_gc == "repair" and _can_arrive_late(s),
    ),
}


# The usual faults, but no node joins or leaves.
SAME_MEMBERS = tuple(fault for fault in KEPT_DISKS if fault != "member_changes")


def delete_rules(strategies: tuple[str, ...], on_replica: str) -> tuple[Rule, ...]:
    """Return the rows for "stays_deleted". Hints expire, so ``on_replica`` is the need that no delete relies on them.

    A node that is no longer a replica takes no part in repairs, but may hand over an old value much later.
    """
    return (
        Rule("stays_deleted", strategies, ("purges_after_repair", on_replica), (*SAME_MEMBERS, "skipped_days")),
        Rule("stays_deleted", strategies, ("keeps_tombstones",), (*KEPT_DISKS, "skipped_days")),
    )


def merge_rules(strategies: tuple[str, ...]) -> tuple[Rule, ...]:
    """Return the rows for counters and sets."""
    return (
        Rule("changes_count_once", strategies, ("crdt", "one_sum"), datatype="counter"),
        Rule("changes_count_once", strategies, ("crdt",), datatype="set"),
    )


LEADERLESS = ("client", "coordinator")
RULES = (
    Rule("linearizability", LEADERLESS, needs=("overlap", "strict_quorums", "read_quorum", "ask_first", "write_back")),
    Rule("monotonic_reads", LEADERLESS, needs=("strict_quorums", "read_quorum", "write_back", "one_value")),
    Rule("fresh_reads", LEADERLESS, needs=("overlap", "strict_quorums", "read_quorum", "one_value")),
    Rule("no_lost_writes", LEADERLESS, needs=("overlap", "strict_quorums", "ask_first")),
    Rule("no_lost_writes", LEADERLESS, needs=("version_vectors",)),
    *session_rules(LEADERLESS, "one_value"),
    *delete_rules(LEADERLESS, "strict_quorums"),
    Rule("convergence", LEADERLESS, needs=("gossip",), faults=LOST_DISKS),
    *merge_rules(LEADERLESS),
)


def _replies(settings: ClusterState) -> int:
    return 1 if settings.read_from == "one" else settings.r


def _consulted(settings: ClusterState) -> int:
    """Return from how many nodes a write learns the latest version."""
    return settings.r if settings.versions == "ask" else 0


def _can_miss_a_known_write(settings: ClusterState, replies: int) -> bool:
    """Return True if this many nodes can all lack a write that was OK, or that a read has returned."""
    eligible = settings.nodes if settings.sloppy else settings.n
    copies_after_read = settings.n - settings.r + 1 if settings.read_repair == "blocking" else 1
    return min(settings.w, copies_after_read) + replies <= eligible


def _orders_writes(settings: ClusterState) -> bool:
    """Return True if a later write gets a higher version, whichever nodes it reaches."""
    return _has_one_clock(settings) or settings.versions == "counter"


def _can_arrive_late(settings: ClusterState) -> bool:
    """Return False if a write only gets its version on the one node, which then stores it immediately."""
    has_client_timestamp = settings.versions == "clock" and settings.timestamps == "client"
    return settings.nodes > 1 or settings.strategy == "client" or has_client_timestamp


def _has_one_clock(settings: ClusterState) -> bool:
    """Return True if a single node gives all writes their timestamps."""
    return settings.nodes == 1 and settings.strategy != "client" and settings.timestamps != "client"


def lost_write_risk(settings: ClusterState) -> str:
    """Return the card's code for why a later write can get a lower version."""
    return "clocks" if settings.versions == "clock" else "outranked"


def _fallbacks(settings: ClusterState) -> int:
    """Return how many nodes a write doesn't ask at first."""
    return settings.nodes - (settings.n if settings.write_to == "all" else settings.w)


# A read that returns siblings has the latest write among them.
_ALWAYS: dict[tuple[str, ...], Any] = {("one_value",): lambda _: True, ("strict_quorums",): lambda s: not _fallbacks(s)}
WAIVERS: dict[Guarantee, dict[tuple[str, ...], Any]] = {
    "fresh_reads": _ALWAYS | {("read_quorum",): lambda s: s.w == s.n},
    "monotonic_reads": _ALWAYS | {("read_quorum",): lambda s: s.r == 1, ("write_back",): lambda s: _replies(s) == s.n},
    "stays_deleted": _ALWAYS,
    "no_lost_writes": _ALWAYS | {("overlap", "strict_quorums", "ask_first"): _orders_writes},
}


class QuorumGuarantees(Guarantees):
    rules = RULES
    needs = NEEDS
    caveats = CAVEATS
    waivers = WAIVERS
    known_violations = staticmethod(plans)

    def replies(self, settings: ClusterState) -> int:
        return _replies(settings)

    def overlap(self, settings: ClusterState) -> Overlap:
        # A fallback node isn't one of the n replicas, so sloppy quorums have all nodes to choose from.
        is_sloppy = settings.sloppy and settings.w + _replies(settings) <= settings.nodes
        return "without_fallbacks" if is_sloppy and self.shared(settings) else super().overlap(settings)

    def can_read_from(self, nodes: Collection[str], settings: ClusterState) -> bool:
        return len(nodes) >= _replies(settings)

    def survives(self, settings: ClusterState) -> Survives:
        """Return how many nodes can be down, whichever they are, while reads and writes still succeed."""
        # With sloppy quorums, any node can be a fallback for a replica.
        available = settings.nodes if settings.sloppy else settings.n
        reads = available - _replies(settings)
        writes = available - settings.w
        if settings.versions == "ask":
            writes = min(writes, available - settings.r)
        if settings.read_repair == "blocking" and settings.r < settings.n:
            # A read may have to copy its value to n - r + 1 replicas, and it asks no fallbacks for that.
            reads = min(reads, settings.r - 1)
        # If a request goes to no more nodes than it needs, none of them can be down, unless others are asked next.
        tries_other_nodes = settings.sloppy or settings.retries > 0
        if not tries_other_nodes:
            if settings.read_from != "all" and settings.session != "sticky":
                reads = 0
            if settings.write_to != "all":
                writes = 0
        return Survives(reads, writes)

    def reason(self, name: Guarantee, settings: ClusterState) -> str:
        """Return the card's code for why a guarantee holds, or for availability also why it doesn't."""
        if name == "availability":
            reason = self.survives(settings).reason
            has_fallbacks = settings.sloppy and settings.n < settings.nodes
            return "fallbacks" if reason == "enough_left" and has_fallbacks else reason
        if name == "monotonic_reads":
            return "asks_all" if settings.r == settings.n else "repairs"
        return "shared"

    def risk(self, name: Guarantee, need: str, settings: ClusterState) -> tuple[str, bool]:
        """Return the code for a missing need, and whether the cluster has enough nodes for a run that exploits it."""
        if need == "strict_quorums" and name == "monotonic_reads":
            return need, settings.n < settings.nodes
        if need == "strict_quorums":
            readers = _replies(settings) if name == "fresh_reads" else _consulted(settings)
            return need, settings.w + readers <= settings.nodes
        if name == "no_lost_writes" and need in ("overlap", "ask_first"):
            return lost_write_risk(settings), True
        return need, True

    def options(self, n: int, sizes: list[int]) -> dict[str, list[Any]]:
        """Return the settings to try in order to get a guarantee. ``sizes`` has quorum sizes."""
        strict: dict[str, list[Any]] = {"sloppy": [False], "read_from": ["all"], "write_to": ["all"]}
        return {"w": sizes, "r": sizes, **strict, "read_repair": ["blocking"], "versions": ["ask"]}
