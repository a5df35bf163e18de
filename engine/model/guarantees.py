"""The guarantees that a protocol can give, and the form in which it states them.

A guarantee holds in every run if all settings that its rule *needs* are in place. It then covers the *faults* that the
rule names, apart from its *caveats*. If one needed setting is missing, some run violates the guarantee, and so does
each caveat. Random runs check all of that.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any, ClassVar, Literal, TypeAlias, get_args

from msgspec import Struct

from engine.model.changes import ClusterState
from engine.model.operations import Datatype
from engine.model.plans import Plan

SearchableGuarantee: TypeAlias = Literal[
    "linearizability",
    "fresh_reads",
    "no_inversions",
    "monotonic_reads",
    "read_your_writes",
    "no_lost_writes",
    "stays_deleted",
    "one_winner",
    "changes_count_once",
    "convergence",
]
Guarantee: TypeAlias = Literal[SearchableGuarantee, "availability"]
"""The table, the card, and the search all use these names. ``no_inversions`` is monotonic reads for all clients
together. Availability has no check and no rules: only the card has it, and works it out from the settings."""
SessionGuarantee: TypeAlias = Literal["read_your_writes", "monotonic_reads", "monotonic_writes", "writes_follow_reads"]
JudgedGuarantee: TypeAlias = Literal[SearchableGuarantee, SessionGuarantee]
CommonFault = Literal["crashes", "restarts", "partitions", "delays", "duplicates", "clock_skew", "member_changes"]
Fault: TypeAlias = CommonFault | Literal["lost_disks", "promotions", "broken_rules", "skipped_days"]
"""A promotion is by hand. Members change when nodes are added or removed, or when n changes."""

GUARANTEES: dict[Guarantee, str] = {
    "linearizability": "The cluster behaves like a single copy: once a value has been written or read, no client reads"
    " an older one.",
    "monotonic_reads": "A client never reads an older value than it has read before. The rows that need no session also"
    " give `no_inversions`: the same for all clients together.",
    "fresh_reads": "No read is stale: it returns the newest write that was OK before it began, or a newer one. Real"
    " time decides which write is newer. Only between concurrent writes does the higher version count.",
    "read_your_writes": "A client reads its own last OK write, or a newer one. Fresh reads include this.",
    "no_lost_writes": "An acknowledged write stays until a later write replaces it. It's also lost if an"
    " earlier write has a higher version.",
    "stays_deleted": "After a delete is OK, no value that its tombstone has replaced outlives it.",
    "one_winner": "A compare-and-set is only applied if its key still has the value that it expects. The table"
    " assumes that the key has no plain writes or deletes. Quorums alone never guarantee it.",
    "changes_count_once": "A counter counts each acknowledged increment, and none twice. A set keeps each acknowledged"
    " item until it's removed, and an item that a client has added and removed stays out. Counters and sets have no"
    " newest value, so of the other guarantees, only convergence applies to them.",
    "convergence": "When the writes and faults end, all replicas of a key soon have the same value.",
}


class Need(Struct, frozen=True):
    """A condition on the settings."""

    meaning: str
    is_met: Callable[[ClusterState], bool]


class Caveat(Struct, frozen=True):
    """A way to lose some guarantees although a cluster has everything they need. Real databases have it, too.

    Attributes:
        only_if: A further condition on the settings, for those of its guarantees that have one.
    """

    guarantees: tuple[Guarantee, ...]
    meaning: str
    applies_to: Callable[[ClusterState], bool]
    only_if: Mapping[Guarantee, Callable[[ClusterState], bool]] = {}

    def can_break(self, guarantee: Guarantee, settings: ClusterState) -> bool:
        """Return True if it's an exception to this guarantee in a cluster that keeps its disks."""
        conditions = self.applies_to, self.only_if.get(guarantee)
        return guarantee in self.guarantees and all(is_met(settings) for is_met in conditions if is_met)


KEPT_DISKS: tuple[Fault, ...] = get_args(CommonFault)
LOST_DISKS: tuple[Fault, ...] = (*KEPT_DISKS, "lost_disks")


class Rule(Struct, frozen=True):
    """One row: with these strategies, a guarantee holds if everything that it needs is in place.

    A rule that ``is_local`` only covers operations whose coordinators are all in the same data center.
    """

    guarantee: Guarantee
    strategies: tuple[str, ...]
    needs: tuple[str, ...]
    faults: tuple[Fault, ...] = KEPT_DISKS
    is_local: bool = False
    datatype: Datatype = "register"

    def applies_to(self, settings: ClusterState) -> bool:
        """Return True if it's about this cluster's kind of value, wherever the coordinators are."""
        return not self.is_local and (self.datatype == settings.datatype or self.guarantee == "convergence")


class Survives(Struct, frozen=True):
    """How many nodes can be down at the same time, whichever they are, while reads and writes still succeed."""

    reads: int
    writes: int

    @property
    def reason(self) -> str:
        """The card's code for what a crash stops."""
        if self.reads:
            return "enough_left" if self.writes else "writes_stop"
        return "reads_stop" if self.writes else "both_stop"


# The reason of an attempt that may wipe disks. The card assumes that they're kept, so no row has it.
LOST_DISKS_REASON = "lost_disks"


class Attempt(Struct, frozen=True):
    """A cluster in which to break a guarantee. It has clients A and B, and its messages take 1 ms.

    Attributes:
        reason: The card's code for why the guarantee doesn't hold, or LOST_DISKS_REASON.
        caveat: If it does hold, the exception to show.
        replicas: Those of the key x.
        seed: Counts the attempts from 1. Elections, and requests to random replicas, only work with some seeds.
        recipients: Plays a plan, and returns the nodes that got a type of message in an operation, such as op2. They
            answer in the same order.
    """

    guarantee: Guarantee
    reason: str
    caveat: str | None
    settings: ClusterState
    clients: tuple[str, ...]
    replicas: tuple[str, ...]
    seed: int
    recipients: Callable[[Plan, str, str], list[str]]

    def others(self, nodes: Collection[str] = ()) -> list[str]:
        """Return all nodes but these."""
        all_nodes = [f"n{place + 1}" for place in range(self.settings.nodes)]
        return [node for node in all_nodes if node not in nodes]


Overlap: TypeAlias = Literal["always", "in_one_datacenter", "without_fallbacks", "not_always"]
"""When the quorums of a write and a read overlap. "in_one_datacenter": if their coordinators are in the same one.
"without_fallbacks": they're large enough, but sloppy."""


class Guarantees:
    """A protocol's rows of the table, and what the guarantees card needs to know about a particular cluster.

    Attributes:
        needs: The conditions that its rules name.
        caveats: The exceptions to its rules, by name.
        waivers: The table covers whole families of clusters. These are the cases in which one of them has a guarantee
            without some of its needs. For example, if a read waits for all n replicas, it needs no read repair.
    """

    rules: ClassVar[tuple[Rule, ...]]
    needs: ClassVar[Mapping[str, Need]]
    caveats: ClassVar[Mapping[str, Caveat]] = {}
    waivers: ClassVar[Mapping[Guarantee, Mapping[tuple[str, ...], Callable[[ClusterState], bool]]]]

    def survives(self, settings: ClusterState) -> Survives:
        """Return how many crashes reads and writes survive."""
        raise NotImplementedError

    def replies(self, settings: ClusterState) -> int:
        """Return how many replies a read waits for."""
        return 1

    def copies(self, settings: ClusterState) -> int:
        """Return on how many disks a write is when it's OK, at least."""
        return settings.w

    def shared(self, settings: ClusterState) -> int:
        """Return how many nodes the quorums of a write and a read have in common, at least."""
        return max(0, settings.w + self.replies(settings) - settings.n)

    def overlap(self, settings: ClusterState) -> Overlap:
        """Return whether every read hears from a node that has acknowledged any earlier write."""
        return "always" if self.shared(settings) else "not_always"

    def can_read_from(self, nodes: Collection[str], settings: ClusterState) -> bool:
        """Return True if it's known that a read can be OK with only what these replicas have."""
        return False

    def is_possible(self, settings: ClusterState) -> bool:
        """Return False if reads or writes fail even while all nodes are up."""
        return True

    def survives_datacenter(self, settings: ClusterState) -> bool:
        """Return True if it's known that any data center can fail, while the others still read and write."""
        return False

    def reason(self, name: Guarantee, settings: ClusterState) -> str:
        """Return the card's code for why a guarantee holds, or for availability also why it doesn't."""
        raise NotImplementedError

    def risk(self, name: Guarantee, need: str, settings: ClusterState) -> tuple[str, bool]:
        """Return the code for a missing need, and whether the cluster has enough nodes for the run that exploits it."""
        raise NotImplementedError

    def options(self, n: int, sizes: list[int]) -> dict[str, list[Any]]:
        """Return the values of settings that are worth trying to keep a guarantee. ``sizes`` has quorum sizes."""
        raise NotImplementedError

    def known_violations(self, attempt: Attempt) -> Iterable[Plan]:
        """Return plans that may break a guarantee. Each is only a guess, which counts if its run does break it."""
        return ()

    def lacks(self, guarantee: Guarantee, settings: ClusterState) -> tuple[str, ...]:
        """Return the needs of a guarantee that this cluster neither meets nor can do without."""
        waived: set[str] = set()
        for needs, applies in self.waivers.get(guarantee, {}).items():
            if applies(settings):
                waived.update(needs)

        unmet_by_rule = []
        for rule in self.rules:
            if rule.guarantee == guarantee and rule.applies_to(settings):
                unmet = tuple(
                    need for need in rule.needs if need not in waived and not self.needs[need].is_met(settings)
                )
                if not unmet:
                    return ()  # One rule is enough.
                unmet_by_rule.append(unmet)
        return unmet_by_rule[0]
