"""Which settings give which guarantee with a single leader.

A *rule* lists the *needs* of a guarantee, which are conditions on the settings. A *waiver* says when a cluster can do
without some of them. The *card* shows the result on the page, with a code for its reason.
"""

from collections.abc import Collection
from typing import Any

from engine.model.changes import ClusterState
from engine.model.guarantees import KEPT_DISKS, LOST_DISKS, Caveat, Guarantee, Guarantees, Need, Rule, Survives
from engine.model.settings import majority
from engine.protocols.leader.known_violations import plans
from engine.protocols.sessions import SESSION_NEEDS, session_rules

NEEDS: dict[str, Need] = {
    "leader_reads": Need("Only the leader answers reads.", lambda s: not s.follower_reads),
    "same_leader": Need(
        "The leader stays the leader, even while it's down. After a failover, the old leader may still answer.",
        lambda s: not s.failover_us,
    ),
    "confirmed_reads": Need(
        "Before the leader answers a read, a majority confirms that it still leads.", lambda s: s.confirmed_reads
    ),
    "leader_knows_all": Need(
        "Most nodes have every acknowledged write, so that a new leader has it too. Or the leader never changes.",
        lambda s: not s.failover_us or s.w >= majority(s.nodes),
    ),
    **SESSION_NEEDS,
    "heartbeats": Need(
        "The followers gossip with the leader, or it sends heartbeats.",
        lambda s: bool(s.gossip_every_us or s.failover_us),
    ),
}


def _can_elect_without(count: int, settings: ClusterState) -> bool:
    """Return True if the others can elect a leader while this many nodes are cut off."""
    return bool(settings.failover_us) and settings.nodes - count >= majority(settings.nodes)


def _old_leader_answers(settings: ClusterState) -> bool:
    """Return True if a leader that's cut off still answers reads, even with writes that were never acknowledged."""
    return settings.follower_reads or not settings.confirmed_reads


CAVEATS: dict[str, Caveat] = {
    "two_leaders": Caveat(
        ("read_your_writes", "monotonic_reads"),
        "A session compares versions, and each leader counts on from its own. If one lacks a write of another, after"
        " a failover, a promotion, or a lost disk, the older value can have the higher version.",
        lambda s: s.session == "version" and s.versions != "counter" and _can_elect_without(1, s),
        only_if={
            "monotonic_reads": _old_leader_answers,
            "read_your_writes": lambda s: _old_leader_answers(s) or _can_elect_without(s.w, s),
        },
    ),
}

WITH_LEADER = ("leader",)
RULES = (
    Rule("linearizability", WITH_LEADER, needs=("leader_reads", "same_leader"), faults=LOST_DISKS),
    Rule("monotonic_reads", WITH_LEADER, needs=("leader_reads", "same_leader"), faults=LOST_DISKS),
    Rule("fresh_reads", WITH_LEADER, needs=("leader_reads", "same_leader"), faults=LOST_DISKS),
    Rule("linearizability", WITH_LEADER, needs=("leader_reads", "confirmed_reads", "leader_knows_all")),
    Rule("monotonic_reads", WITH_LEADER, needs=("leader_reads", "confirmed_reads")),
    Rule("fresh_reads", WITH_LEADER, needs=("leader_reads", "confirmed_reads", "leader_knows_all")),
    *session_rules(WITH_LEADER),
    Rule("no_lost_writes", WITH_LEADER, needs=("leader_knows_all",)),
    Rule("convergence", WITH_LEADER, needs=("heartbeats",), faults=(*KEPT_DISKS, "promotions")),
)
WAIVERS: dict[Guarantee, dict[tuple[str, ...], Any]] = {
    "fresh_reads": {("leader_reads", "same_leader"): lambda s: s.w == s.n},
    "monotonic_reads": {("leader_reads", "same_leader"): lambda s: s.n == 1},
    "no_lost_writes": {},
}


class LeaderGuarantees(Guarantees):
    rules = RULES
    needs = NEEDS
    caveats = CAVEATS
    waivers = WAIVERS
    known_violations = staticmethod(plans)

    def survives(self, settings: ClusterState) -> Survives:
        """Return how many nodes can be down, whichever they are, while reads and writes still succeed."""
        # Without failover, nothing works while the leader is down.
        spare_voters = settings.nodes - majority(settings.nodes) if settings.failover_us else 0
        reads = settings.nodes - 1 if settings.follower_reads else spare_voters
        return Survives(reads, min(spare_voters, settings.nodes - settings.w))

    def can_read_from(self, nodes: Collection[str], settings: ClusterState) -> bool:
        """Return True if one of these nodes can answer as a follower, or if they can elect one of themselves."""
        if settings.follower_reads:
            return bool(nodes)
        return bool(settings.failover_us) and len(nodes) >= majority(settings.nodes)

    def reason(self, name: Guarantee, settings: ClusterState) -> str:
        """Return the card's code for why a guarantee holds, or for availability also why it doesn't."""
        if name == "availability":
            if self.survives(settings).writes:
                return "election"
            return "no_election" if settings.w < settings.n else "writes_stop"
        if name == "fresh_reads" and settings.w == settings.n:
            return "everywhere"
        return "confirmed" if settings.confirmed_reads and settings.failover_us else "one_leader"

    def risk(self, name: Guarantee, need: str, settings: ClusterState) -> tuple[str, bool]:
        """Return the code for a missing need, and whether the cluster has enough nodes for a run that exploits it."""
        if need == "same_leader" and settings.confirmed_reads and not settings.follower_reads:
            need = "leader_knows_all"  # An old leader no longer answers, so that's what is left.
        # This many nodes can be cut off while the others elect a new leader.
        minority = settings.nodes - majority(settings.nodes)
        if need == "same_leader":
            return need, minority > 0
        if need == "leader_knows_all":
            return need, minority >= settings.w
        return need, True

    def options(self, n: int, sizes: list[int]) -> dict[str, list[Any]]:
        """Return the settings to try in order to get a guarantee. ``sizes`` has quorum sizes."""
        return {"w": [*sizes, n], "follower_reads": [False], "failover_us": [0, 50_000], "confirmed_reads": [True]}
