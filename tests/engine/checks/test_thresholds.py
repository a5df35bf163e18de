"""What the engine tells the page about quorums, compared with real runs, and with trying every set of nodes."""

from itertools import combinations, product
from typing import Any, get_args

import pytest

from engine import Scenario, Simulation
from engine.checks.guarantees import QuorumSum, quorum_sum
from engine.model.changes import ClusterState, operations_in
from engine.model.commands import Configure, Crash, RemoveNode, Write
from engine.model.datacenters import lay_out
from engine.model.outcomes import Refused
from engine.model.units import MS
from engine.model.values import WriteLevel
from tests.support.short_histories import settings_of

CASSANDRA = {"strategy": "cassandra", "versions": "clock"}
LAYOUTS = [{"us": 3}, {"us": 2, "eu": 2}, {"us": 3, "eu": 1}]


def started(nodes: int, **settings: Any) -> Simulation:
    configure = Configure(latency="EVEN", timeout_us=20 * MS, **settings)
    return Simulation(Scenario(name="t", title="", claim="", nodes=nodes, settings=configure), seed=1)


def state_of(simulation: Simulation) -> ClusterState:
    state = simulation.get("cluster", "cluster")
    assert isinstance(state, ClusterState)
    return state


def write_succeeds(simulation: Simulation, down: set[str], write: Write) -> bool:
    for node in sorted(down):
        simulation.apply(Crash(node))
    simulation.apply(write)
    simulation.run_until(200 * MS)
    (operation,) = operations_in(simulation.take_changes()).values()
    return operation.outcome == "ok"


@pytest.mark.parametrize("level", [level for level in get_args(WriteLevel) if level != "ANY"])
def test_a_write_succeeds_exactly_if_its_level_has_its_thresholds(level: WriteLevel) -> None:
    us, eu = datacenters = lay_out({"us": 4, "eu": 2})
    for up_in_us, up_in_eu in product(range(1, 5), range(3)):
        simulation = started(6, **CASSANDRA, datacenters=datacenters, far_us=MS)
        (needs,) = (row for row in state_of(simulation).thresholds.levels if row.level == level)
        up = {"us": up_in_us, "eu": up_in_eu, None: up_in_us + up_in_eu}
        required = [quorum for quorum in needs.quorums if not needs.is_local or quorum.datacenter == "us"]
        is_enough = all(up[quorum.datacenter] >= quorum.needed for quorum in required)

        down = {*us.nodes[up_in_us:], *eu.nodes[up_in_eu:]}
        assert write_succeeds(simulation, down, Write("A", "x", "fig", via="n1", level=level)) == is_enough, up


@pytest.mark.parametrize(("versions", "w", "r"), [*product(("ask", "counter"), (1, 3), (2, 4))])
def test_a_write_succeeds_exactly_if_its_threshold_is_up(versions: str, w: int, r: int) -> None:
    for up in range(5):
        simulation = started(4, versions=versions, w=w, r=r)
        is_enough = up >= state_of(simulation).thresholds.write
        down = {f"n{number}" for number in range(up + 1, 5)}
        assert write_succeeds(simulation, down, Write("A", "x", "fig")) == is_enough, up


def test_the_thresholds_follow_the_settings() -> None:
    simulation = started(5, n=5)
    with pytest.raises(Refused, match="too_few_nodes"):
        simulation.apply(RemoveNode("n5"))
    simulation.apply(Configure(n=4, w=1, r=1))
    thresholds = state_of(simulation).thresholds
    assert (thresholds.majority, thresholds.write, thresholds.nodes_min, thresholds.levels) == (3, 1, 4, ())


def node_sets_for(level: str, home: str, layout: dict[str, int]) -> list[set[tuple[str, int]]]:
    """Return every set of replicas that satisfies a level, as Cassandra's documentation describes it."""
    replicas = [(place, number) for place, n in layout.items() for number in range(n)]

    def satisfies(chosen: tuple[tuple[str, int], ...]) -> bool:
        count_in = {place: sum(replica[0] == place for replica in chosen) for place in layout}
        return {
            "ONE": len(chosen) >= 1,
            "TWO": len(chosen) >= 2,
            "QUORUM": 2 * len(chosen) > len(replicas),
            "ALL": len(chosen) == len(replicas),
            "LOCAL_ONE": count_in[home] >= 1,
            "LOCAL_QUORUM": 2 * count_in[home] > layout[home],
            "EACH_QUORUM": all(2 * count_in[place] > n for place, n in layout.items()),
        }[level]

    subsets = (chosen for size in range(len(replicas) + 1) for chosen in combinations(replicas, size))
    return [set(chosen) for chosen in subsets if satisfies(chosen)]


@pytest.mark.parametrize("layout", LAYOUTS, ids=str)
def test_levels_overlap_exactly_if_no_two_sets_of_replicas_are_apart(layout: dict[str, int]) -> None:
    levels = ("ONE", "TWO", "QUORUM", "ALL", "LOCAL_ONE", "LOCAL_QUORUM", "EACH_QUORUM")
    cluster = CASSANDRA | {"nodes": sum(layout.values()), "datacenters": lay_out(layout)}
    for write, read in product(levels, levels):
        homes_apart = [
            (writer, reader)
            for writer, reader in product(layout, layout)
            for acks, replies in product(node_sets_for(write, writer, layout), node_sets_for(read, reader, layout))
            if not acks & replies
        ]
        expected = "in_one_datacenter" if homes_apart else "always"
        if any(writer == reader for writer, reader in homes_apart):
            expected = "not_always"
        assert quorum_sum(settings_of(**cluster, write_level=write, read_level=read)).overlap == expected, (write, read)


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({"versions": "clock"}, QuorumSum("always", 2, True)),
        ({"w": 1}, QuorumSum("not_always", 2, False)),
        ({"read_from": "one"}, QuorumSum("not_always", 1, False)),
        ({"sloppy": True}, QuorumSum("always", 2, True)),
        ({"sloppy": True, "nodes": 5, "n": 3}, QuorumSum("without_fallbacks", 2, True)),
        ({"sloppy": True, "nodes": 4, "n": 3, "w": 3}, QuorumSum("always", 2, True)),
        ({"strategy": "leader"}, None),
        (CASSANDRA | {"datatype": "counter"}, QuorumSum("always", 2, True)),
        (CASSANDRA | {"write_level": "ANY", "read_level": "ALL"}, QuorumSum("not_always", 3, True)),
        (CASSANDRA | {"nodes": 2, "write_level": "THREE"}, None),
    ],
)
def test_the_sum_of_the_quorums(settings: dict[str, Any], expected: QuorumSum | None) -> None:
    assert quorum_sum(settings_of(**settings)) == expected
