"""What the tests and the benchmark search for."""

from collections.abc import Iterator

from engine.checks.guarantees import RULES, missing
from engine.cluster import first_settings
from engine.counterexamples import FAULT_KINDS, SearchSpace
from engine.model.commands import Configure
from engine.model.datacenters import lay_out
from engine.model.guarantees import Rule
from tests.engine.properties.guarantees import changes
from webapp.cli.run import parse_operations

_ONE = {"write_level": "ONE", "read_level": "ONE"}
_LOCAL = {
    "n": 4,
    "datacenters": lay_out({"dc1": 3, "dc2": 1}, clients=()),
    "write_level": "LOCAL_QUORUM",
    "read_level": "LOCAL_QUORUM",
}
# With the shared counter, these rows have no exception that a search could reach. Other tests show each exception.
_SESSION = {"session": "version", "versions": "counter", "w": 1, "r": 1, "follower_reads": True, **_ONE}
# For each need: the settings that meet it, if the defaults don't, and settings that lack it.
NEEDS: dict[str, tuple[dict, dict]] = {
    "overlap": ({}, {"w": 1}),
    "levels_overlap": ({}, {"write_level": "ONE"}),
    "reads_overlap": ({}, {"write_level": "ALL", "read_level": "ONE"}),
    "levels_overlap_locally": (_LOCAL, {"write_level": "LOCAL_ONE"}),
    "reads_overlap_locally": (_LOCAL, {"read_level": "LOCAL_ONE"}),
    "on_replica": ({}, {"write_level": "ANY", "hint_window_us": 0}),
    "strict_quorums": ({}, {"sloppy": True}),
    "read_quorum": ({}, {"read_from": "one"}),
    "write_back": ({"read_repair": "blocking"}, {"read_repair": "off"}),
    "ask_first": ({}, {"versions": "clock"}),
    "version_vectors": ({"versions": "vector"}, {"versions": "clock"}),
    "one_value": ({}, {"versions": "vector"}),
    "gossip": ({"gossip_every_us": 50_000}, {"gossip_every_us": 0}),
    "heartbeats": ({"gossip_every_us": 50_000}, {"gossip_every_us": 0}),
    "leader_reads": ({}, {"follower_reads": True}),
    "same_leader": ({}, {"failover_us": 50_000}),
    "session": (_SESSION, {"session": "sticky"}),
    "confirmed_reads": ({"confirmed_reads": True, "failover_us": 50_000}, {"confirmed_reads": False}),
    "keeps_tombstones": ({}, {"tombstone_gc": "timeout"}),
    "purges_after_repair": ({"tombstone_gc": "repair"}, {"tombstone_gc": "timeout"}),
    "one_majority": ({"versions": "clock"}, {**_LOCAL, "serial_level": "LOCAL_SERIAL"}),
    "crdt": ({}, {"merge": "lww"}),
    "one_sum": ({}, {"retries": 1}),
    "leader_knows_all": ({"failover_us": 50_000}, {"w": 1}),
}


def space_for(rule: Rule, change: str | None = None) -> SearchSpace:
    """Return three replicas that follow a rule, except for one change. The operations are left to the search."""
    settings = {"strategy": rule.strategies[0], "n": 3, "datatype": rule.datatype}
    for need in rule.needs:
        meets, lacks = NEEDS[need]
        settings |= meets | (lacks if need == change else {})
    if change == "one_sum":
        settings["strategy"] = rule.strategies[-1]  # It takes a coordinator.
    faults = FAULT_KINDS if "lost_disks" in (change, *rule.faults) else SearchSpace().faults
    if rule.is_local and change != "far_coordinators":
        faults = tuple(kind for kind in faults if kind != "reroute")
    space = SearchSpace(
        # A fallback isn't a replica. Neither is a coordinator that says OK without a copy: it would store the write.
        nodes=5 if change in ("strict_quorums", "on_replica") else settings["n"],
        settings=Configure(**settings),
        # The shortest stale read misses its own client's write.
        guarantee="read_your_writes" if rule.guarantee == "fresh_reads" else rule.guarantee,
        faults=faults,
    )
    assert set(missing(rule, first_settings(space.scenario(space.programs[0])))) == {change} & set(NEEDS)
    return space


def unsafe() -> Iterator[tuple[str, SearchSpace]]:
    """Yield a name and a search space for each way to break a row of the table of guarantees."""
    for row, rule in enumerate(RULES, start=1):
        # The search neither promotes leaders nor makes nodes break the rules.
        for change in (name for name in changes(rule) if name in (*NEEDS, "lost_disks", "far_coordinators")):
            yield f"{row} {rule.guarantee} {'without' if change in NEEDS else 'with'} {change}", space_for(rule, change)


def _case(operations: str, *faults: str, nodes: int = 3, **settings: object) -> SearchSpace:
    program = parse_operations(operations)
    return SearchSpace(
        nodes=nodes, settings=Configure(**settings), operations=program, faults=("loss", "delay", *faults)
    )


_ONCE, _TWICE = "A writes a, B reads", "A writes a, B reads, B reads"

# Textbook cases, with the fewest faults that they need, or None if they're safe.
CLASSICS = {
    "stale read, n=3 w=r=1": (_case(_ONCE, w=1, r=1), 1),
    "stale read, n=4 w=r=2": (_case(_ONCE, nodes=4, w=2, r=2), 2),
    "new-old inversion, w=r=2": (_case(_TWICE), 3),
    "last write wins": (_case("A writes a, B writes b, A reads", "skew", versions="clock"), 1),
    "sloppy quorum": (_case(_ONCE, nodes=5, n=3, sloppy=True, suspect_after_us=5_000), 2),
    "ABD": (_case(_TWICE, read_repair="blocking"), None),
}
