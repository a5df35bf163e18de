"""A cluster with all live checks, and what its work costs."""

import copy

import pytest

from engine import Scenario, Simulation
from engine.checks.monitored import MATCHES_PER_CHANGE, PATTERNS_PER_SLICE, MonitoredCluster
from engine.model.commands import Configure, Read, Wipe, Write
from engine.model.goals import Goal, Measure


def cluster_of(*goals: Goal) -> MonitoredCluster:
    """Return a cluster in which client A has written, and then misses its write."""
    scenario = Scenario(name="t", title="", claim="", nodes=1, settings=Configure(latency="EVEN"), goals=goals)
    simulation = Simulation(scenario, seed=1)
    for command in (Write("A", "x", "apple"), Wipe("n1"), Read("A", "x")):
        simulation.apply(command)
        simulation.run_until(simulation.now_us + 10_000)
    return MonitoredCluster(simulation)


@pytest.mark.parametrize("kind", ["read_report", "stale_read", "session", "verdict"])
def test_a_goal_can_match_what_each_check_reports(kind: str) -> None:
    cluster = cluster_of(Goal(id="g", kind=kind))
    assert cluster.goal("g").count == 1
    assert cluster.goal("other") is None


def test_the_present_has_the_snapshot_and_all_checks() -> None:
    cluster = cluster_of(Goal(id="g", kind="node"))
    present = cluster.present()
    snapshot = cluster.simulation.snapshot()
    assert present[: len(snapshot)] == [*snapshot]
    of_checks = [change.kind for change in present[len(snapshot) :]]
    assert of_checks == [
        "read_report",
        "stale_read",
        "write_report",
        "session",
        *["broken_guarantee"] * 2,
        "verdict",
        "doubt",
        "missing",
        "goal",
    ]


def test_changes_are_drained_once_and_not_from_a_copy() -> None:
    cluster = cluster_of()
    fork = copy.deepcopy(cluster)
    assert fork.drain() == []
    assert fork.present() == cluster.present()
    assert cluster.drain() == cluster_of().drain() != []
    assert cluster.drain() == []


def test_work_counts_changes_and_comparisons_with_patterns() -> None:
    unmet_goals = [Goal(id=f"g{index}", kind="operation", at_least=9) for index in range(MATCHES_PER_CHANGE)]
    cluster = cluster_of(*unmet_goals)
    costs = []
    for until_us in (40_000, 50_000):
        cluster.simulation.apply(Read("A", "x"))
        costs += cluster.advance(until_us)
        kinds = [change.kind for change in cluster.drain() if change.kind not in ("ranking", "write_report")]
        assert costs[-1] == len(kinds) + kinds.count("operation") + kinds.count("answer")
    assert list(cluster.advance(60_000)) == [1], "even nothing costs something"
    assert cluster.work == sum(costs) + 1


def test_more_patterns_make_shorter_slices() -> None:
    def slices(goal_count: int, measure_count: int) -> int:
        goals = tuple(Goal(id=f"g{index}", kind="hint") for index in range(goal_count))
        measures = tuple(Measure(id=f"m{index}", kind="hint", what="count") for index in range(measure_count))
        simulation = Simulation(Scenario(name="t", title="", claim="", goals=goals, measures=measures), seed=1)
        for _ in range(10):
            simulation.apply(Read("A", "x"))
        return len(list(MonitoredCluster(simulation).advance(100_000)))

    assert slices(0, 0) == slices(PATTERNS_PER_SLICE, 0) < slices(20, 20) == slices(40, 0)


def test_changes_add_up_until_they_are_drained() -> None:
    cluster = cluster_of()
    cluster.present()
    cluster.simulation.apply(Read("A", "x"))
    assert {change.id for change in cluster.drain() if change.kind == "operation"} == {"op1", "op2", "op3"}
