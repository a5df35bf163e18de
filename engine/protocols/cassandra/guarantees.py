"""Which consistency levels give which guarantee.

A level counts replicas in some places, so "w + r > n" becomes a question of where the coordinators are. Monotonic reads
are what Cassandra's documentation calls monotonic quorum reads (Read repair, and CASSANDRA-2494).

A *rule* lists the *needs* of a guarantee, which are conditions on the settings. A *waiver* says when a cluster can do
without some of them. The *card* shows the result on the page, with a code for its reason.
"""

from collections.abc import Callable, Collection
from itertools import permutations
from typing import Any

from msgspec import structs

from engine.model.changes import ClusterState
from engine.model.datacenters import Datacenters
from engine.model.guarantees import (
    LOST_DISKS,
    Caveat,
    Guarantee,
    Guarantees,
    Need,
    Overlap,
    Rule,
    Survives,
)
from engine.model.settings import majority
from engine.model.values import Level
from engine.protocols.cassandra.known_violations import plans
from engine.protocols.levels import block_for, can_be_left_out, homes, overlaps, shared, spare
from engine.protocols.quorum import guarantees as quorum
from engine.protocols.sessions import SESSION_NEEDS, session_rules


def _overlap_locally(settings: ClusterState, first: Level) -> bool:
    """Return True if a level overlaps with that of reads whenever both coordinators are in the same data center."""
    places = [(datacenter.name,) for datacenter in settings.datacenters] or [()]
    return all(overlaps(settings, first, settings.read_level, place) for place in places)


def _can_miss_a_commit(settings: ClusterState) -> bool:
    """Return False if every majority has the coordinator, whose own replica never misses its commit."""
    return settings.nodes > settings.n or settings.n > 2


def _can_miss_a_known_write(settings: ClusterState) -> bool:
    """Return True if the replicas that a read asks can all lack a write that was OK, or that a read has returned."""
    if _asks_all(settings):
        return settings.write_level == "ANY" and settings.nodes > settings.n
    writes_back = settings.read_repair == "blocking" or _needs_no_blocking_repair(settings)
    levels = settings.write_level, settings.read_level
    return not writes_back or not all(overlaps(settings, level, settings.read_level) for level in levels)


NEEDS: dict[str, Need] = {
    **{name: quorum.NEEDS[name] for name in ("write_back", "ask_first", "version_vectors", "one_value", "gossip")},
    **SESSION_NEEDS,
    **{name: quorum.NEEDS[name] for name in ("keeps_tombstones", "purges_after_repair", "crdt", "one_sum")},
    "on_replica": Need(
        "The level of writes isn't ANY, which is OK without any copy.", lambda s: s.write_level != "ANY"
    ),
    "one_majority": Need(
        "All compare-and-sets of a key run Paxos with the same replicas: SERIAL, or LOCAL_SERIAL if only one data"
        " center has copies.",
        lambda s: s.serial_level == "SERIAL" or sum(datacenter.n > 0 for datacenter in s.datacenters) < 2,
    ),
    "levels_overlap": Need(
        "The levels of writes and reads share a replica, wherever their coordinators are: QUORUM and QUORUM,"
        " EACH_QUORUM and LOCAL_QUORUM, or ALL and ONE. ANY needs no replica, so it shares none.",
        lambda s: overlaps(s, s.write_level, s.read_level),
    ),
    "reads_overlap": Need(
        "Any two reads share a replica, wherever their coordinators are: QUORUM, EACH_QUORUM, or ALL.",
        lambda s: overlaps(s, s.read_level, s.read_level),
    ),
    "levels_overlap_locally": Need(
        "The levels of writes and reads share a replica if their coordinators are in the same data center:"
        " LOCAL_QUORUM and LOCAL_QUORUM.",
        lambda s: _overlap_locally(s, s.write_level),
    ),
    "reads_overlap_locally": Need(
        "Two reads share a replica if their coordinators are in the same data center: LOCAL_QUORUM.",
        lambda s: _overlap_locally(s, s.read_level),
    ),
}

CAVEATS: dict[str, Caveat] = {
    "wrong_clock": structs.replace(quorum.CAVEATS["wrong_clock"], only_if={"monotonic_reads": _can_miss_a_known_write}),
    "unseen_write": structs.replace(
        quorum.CAVEATS["unseen_write"], applies_to=lambda s: s.versions == "ask" and _can_miss_a_known_write(s)
    ),
    **{name: quorum.CAVEATS[name] for name in ("early_expiry", "late_write")},
    "expired_proposal": Caveat(
        ("one_winner",),
        "A commit reaches too few replicas, and no one finishes it in time. If tombstones can be purged, accepted"
        " proposals expire after the grace period, or after 30 minutes if that's longer (scylladb/scylladb#6149).",
        lambda s: s.tombstone_gc != "never" and _can_miss_a_commit(s),
    ),
    "local_serial_read": Caveat(
        ("one_winner",),
        "A key is read at LOCAL_SERIAL while a commit is unfinished. That read runs Paxos in one data center, which may"
        " have missed the proposal. Its own, empty proposal is newer, so no one finishes the first one.",
        lambda s: (
            s.read_level == "LOCAL_SERIAL" and any(can_be_left_out(datacenter, s) for datacenter in s.datacenters)
        ),
    ),
    "unfinished_proposal": Caveat(
        ("monotonic_reads", "fresh_reads", "read_your_writes", "stays_deleted"),
        "With `cassandra`, a key gets both a compare-and-set and a plain write or delete. If the commit has reached too"
        " few replicas, Paxos later finishes it with a new timestamp, which beats everything written since.",
        lambda s: s.versions == "clock" and _can_miss_a_commit(s),
    ),
}


def _on_replica(rule: Rule) -> Rule:
    """Add the need that a write is somewhere when it's OK. Counters have that, because they refuse ANY."""
    is_covered = "on_replica" in rule.needs or rule.datatype == "counter"
    return rule if is_covered else structs.replace(rule, needs=(*rule.needs, "on_replica"))


WITH_LEVELS = ("cassandra",)
RULES = (
    Rule("linearizability", WITH_LEVELS, needs=("levels_overlap", "reads_overlap", "ask_first", "write_back")),
    Rule("monotonic_reads", WITH_LEVELS, needs=("write_back", "reads_overlap", "one_value")),
    Rule("monotonic_reads", WITH_LEVELS, needs=("write_back", "reads_overlap_locally", "one_value"), is_local=True),
    Rule("fresh_reads", WITH_LEVELS, needs=("levels_overlap", "one_value")),
    Rule("fresh_reads", WITH_LEVELS, needs=("levels_overlap_locally", "one_value"), is_local=True),
    Rule("no_lost_writes", WITH_LEVELS, needs=("levels_overlap", "ask_first")),
    Rule("no_lost_writes", WITH_LEVELS, needs=("version_vectors", "on_replica")),
    *session_rules(WITH_LEVELS, "one_value"),
    *map(_on_replica, quorum.delete_rules(WITH_LEVELS, "on_replica")),
    # What the replicas have promised and accepted doesn't move to new ones (CASSANDRA-17164 changes that).
    Rule("one_winner", WITH_LEVELS, ("one_majority",), quorum.SAME_MEMBERS),
    Rule("convergence", WITH_LEVELS, needs=("gossip",), faults=LOST_DISKS),
    *map(_on_replica, quorum.merge_rules(WITH_LEVELS)),
)


def _asks_all(settings: ClusterState) -> bool:
    return shared(settings, settings.read_level, settings.read_level) >= settings.n


def _needs_no_blocking_repair(settings: ClusterState) -> bool:
    """Return True if a read asks all replicas, or is a serial read, which waits for any repair that it makes."""
    return _asks_all(settings) or (settings.read_level.endswith("SERIAL") and settings.read_repair != "off")


def _nearest_replicas_have_every_write(settings: ClusterState) -> bool:
    """Return True if a write always finds the latest version, because it asks the nearest replicas.

    A read can still miss it if most of those are down. But then a write at EACH_QUORUM is unavailable.
    """
    if settings.write_level != "EACH_QUORUM":
        return False
    return all(place.n > 0 and settings.r + majority(place.n) > place.n for place in settings.datacenters)


def _acks(settings: ClusterState) -> list[int]:
    """Return how many replicas a write waits for, for each data center in which its coordinator may be."""
    places = [datacenter.name for datacenter in settings.datacenters if datacenter.n] or [None]
    return [sum(block_for(settings.write_level, settings.n, settings.datacenters, local).values()) for local in places]


def _spare_replicas(settings: ClusterState) -> int:
    return min(spare(settings, settings.write_level), spare(settings, settings.read_level))


def _survives(settings: ClusterState, places: Datacenters) -> Survives:
    """Return how many crashes the clients in all of these data centers survive."""
    # A client only asks the nodes in its data center to coordinate.
    coordinators = min((len(datacenter.nodes) for datacenter in places), default=settings.nodes)
    reads = min(coordinators - 1, spare(settings, settings.read_level, places))
    writes = min(coordinators - 1, spare(settings, settings.write_level, places))
    if settings.versions == "ask":
        writes = min(reads, writes)  # A write begins with a read.
    return Survives(max(0, reads), max(0, writes))


def _availability_reason(settings: ClusterState) -> str:
    """Return the card's code for what a crash stops, or for what limits the crashes that the cluster survives."""
    crashes = _survives(settings, homes(settings))
    if crashes.reason != "enough_left":
        works_somewhere = any(_survives(settings, (home,)).reason == "enough_left" for home in homes(settings))
        return "small_datacenter" if works_somewhere else crashes.reason
    if settings.detect_after_us:
        return "once_detected"
    if min(crashes.reads, crashes.writes) < _spare_replicas(settings):
        return "local_coordinator"
    return "enough_left"


# A read that returns siblings has the latest write among them.
_ALWAYS: dict[tuple[str, ...], Callable[[ClusterState], bool]] = {("one_value",): lambda _: True}
WAIVERS: dict[Guarantee, dict[tuple[str, ...], Callable[[ClusterState], bool]]] = {
    "fresh_reads": _ALWAYS,
    "monotonic_reads": _ALWAYS | {("write_back",): _needs_no_blocking_repair},
    "stays_deleted": {},
    # The card learns about ANY from ``copies``.
    "no_lost_writes": {("levels_overlap",): lambda s: s.versions == "counter", ("on_replica",): lambda _: True},
}


class CassandraGuarantees(Guarantees):
    rules = RULES
    needs = NEEDS
    caveats = CAVEATS
    waivers = WAIVERS
    known_violations = staticmethod(plans)

    def replies(self, settings: ClusterState) -> int:
        return settings.r

    def copies(self, settings: ClusterState) -> int:
        """Return on how many replicas a write is when it's OK, at least."""
        return 0 if settings.write_level == "ANY" else min(_acks(settings))

    def shared(self, settings: ClusterState) -> int:
        return shared(settings, settings.write_level, settings.read_level)

    def overlap(self, settings: ClusterState) -> Overlap:
        if self.shared(settings):
            return "always"
        return "in_one_datacenter" if _overlap_locally(settings, settings.write_level) else "not_always"

    def can_read_from(self, nodes: Collection[str], settings: ClusterState) -> bool:
        """Return True if these replicas are enough for the level of reads, with a coordinator anywhere."""
        counts: dict[str | None, int] = {None: len(nodes)}
        for datacenter in settings.datacenters:
            counts[datacenter.name] = sum(node in nodes for node in datacenter.nodes)
        places = [home.name for home in homes(settings)] or [None]
        quorums = (block_for(settings.read_level, settings.n, settings.datacenters, local) for local in places)
        return any(all(counts[place] >= needed for place, needed in quorum.items()) for quorum in quorums)

    def is_possible(self, settings: ClusterState) -> bool:
        return _spare_replicas(settings) >= 0

    def survives(self, settings: ClusterState) -> Survives:
        """Count crashes in the worst place, once they're detected. ANY counts as ONE, or its write may be nowhere."""
        return _survives(settings, homes(settings))

    def survives_datacenter(self, settings: ClusterState) -> bool:
        """Return True if any data center with copies can fail, while the others still read and write."""
        with_copies = [datacenter for datacenter in settings.datacenters if datacenter.n]
        for home, lost in permutations(with_copies, 2):
            for level in (settings.write_level, settings.read_level):
                needed_from = block_for(level, settings.n, settings.datacenters, home.name)
                needed_anywhere = needed_from.get(None, 0)
                if lost.name in needed_from or needed_anywhere > settings.n - lost.n:
                    return False
        return len(with_copies) > 1

    def reason(self, name: Guarantee, settings: ClusterState) -> str:
        """Return the card's code for why a guarantee holds, or for availability also why it doesn't."""
        if name == "availability":
            return _availability_reason(settings)
        if name == "monotonic_reads":
            return "asks_all" if _asks_all(settings) else "repairs"
        return "shared"

    def risk(self, name: Guarantee, need: str, settings: ClusterState) -> tuple[str, bool]:
        """Return the code for a missing need, and whether the cluster has enough nodes for a run that exploits it."""
        only_misses_hints = settings.write_level == "ANY" and overlaps(settings, "ONE", settings.read_level)
        # A coordinator that is a replica stores a write, even at ANY.
        can_miss = not only_misses_hints or settings.n < settings.nodes
        if name == "no_lost_writes":
            can_miss_a_version = can_miss and not _nearest_replicas_have_every_write(settings)
            can_lose = settings.nodes > 1 and (can_miss_a_version or settings.versions != "ask")
            return quorum.lost_write_risk(settings), can_lose
        if need == "write_back":
            return need, True
        if NEEDS[f"{need}_locally"].is_met(settings):
            return "other_datacenter" if name == "fresh_reads" else "changes_datacenter", True
        if name == "monotonic_reads":
            return need, True
        return "only_hint" if only_misses_hints else "overlap", can_miss

    def options(self, n: int, sizes: list[int]) -> dict[str, list[Any]]:
        """Return the settings to try in order to get a guarantee."""
        levels = ["QUORUM", "LOCAL_QUORUM", "EACH_QUORUM", "ONE", "ALL"]
        # In a tie, the later setting changes: EACH_QUORUM is usually for writes, so that reads stay local.
        return {"read_level": levels, "write_level": levels, "read_repair": ["blocking"], "versions": ["ask"]}
