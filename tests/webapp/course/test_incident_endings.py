"""Check that each incident ends as its source says, and that its fix ends better. Each test has its incident's name."""

from collections import Counter
from typing import Any

import pytest
from msgspec import structs

from engine.model.commands import Command, CompareAndSet, Crash, Freeze, Heal, Link, Read, Repair, SkipTime, Write
from engine.model.operations import TOMBSTONE
from engine.model.scenario import Scenario, timed
from engine.model.units import HOUR, MS
from tests.support.incidents import WITHOUT_A_PAGE, runs_of
from tests.support.scenario_transcripts import Run
from webapp.course.incidents import INCIDENTS, SEED

EVERYONE = ("n1", "n2", "n3")
Step = tuple[float, Command]


@pytest.fixture
def runs(request: pytest.FixtureRequest) -> tuple[Scenario, Scenario]:
    return runs_of(request.node.name.removeprefix("test_").replace("_", "-"))


@pytest.fixture
def run(runs: tuple[Scenario, Scenario]) -> Run:
    return Run(runs[0], SEED)


@pytest.fixture
def fixed(runs: tuple[Scenario, Scenario]) -> Run:
    return Run(runs[1], SEED)


def varied(scenario: Scenario, steps: list[Step], **fields: Any) -> Run:
    """Run other steps on the cluster of a scenario."""
    script = timed(*steps)
    return Run(structs.replace(scenario, script=script, ends_us=script[-1].at_us + 20 * MS, **fields))


def test_every_incident_has_a_test() -> None:
    assert [name for name in INCIDENTS | WITHOUT_A_PAGE if f"test_{name.replace('-', '_')}" not in globals()] == []


# Deletes


def test_deleted_row_returns(run: Run, fixed: Run) -> None:
    assert run.is_before(2, 3) and run.held(at_ms=16) == {"n3": "plum"}
    assert run.values(3) == ["plum"] and run.held() == dict.fromkeys(EVERYONE, "plum")
    assert fixed.held(at_ms=16) == {"n1": TOMBSTONE, "n2": TOMBSTONE, "n3": "plum"}
    assert fixed.values(3) == [None] and fixed.held() == {}


def test_flickering_row(run: Run, fixed: Run) -> None:
    assert run.values(3, 4, 5, 6) == [None, "plum", None, "plum"]
    assert run.scenario.settings.r == 2
    assert run.held() == {"n1": "plum", "n2": TOMBSTONE, "n3": "plum"}
    assert fixed.values(3, 4, 5, 6) == [None] * 4 and fixed.held() == dict.fromkeys(EVERYONE, TOMBSTONE)


def test_old_tombstone(run: Run, fixed: Run) -> None:
    assert run.held(at_ms=12) == {"n3": TOMBSTONE} and run.is_before(3, 4) and run.values(3, 4) == ["pear", None]
    assert [sibling.value for sibling in fixed.op(4).siblings] == [TOMBSTONE, "pear"]
    steps = [(step.at_us / MS, step.command) for step in run.scenario.script]
    assert "pear" not in varied(run.scenario, [*steps, (25, Repair())]).held().values()


# Timestamps


def test_same_timestamp(run: Run, fixed: Run) -> None:
    assert run.is_before(1, 2) and run.values(2, 3) == ["pear", None]
    assert fixed.values(3) == ["pear"]


def test_overtaken_write(run: Run, fixed: Run) -> None:
    assert run.values(1, 2, 3) == ["apple", "pear", "apple"]
    assert fixed.values(1, 2, 3) == ["apple", "pear", "pear"]


def test_early_transaction(run: Run, fixed: Run) -> None:
    first, second = run.op(1).version, run.op(2).version
    assert run.is_before(1, 2) and run.op(2).applied is True and first and second and second < first
    assert run.values(3) == ["apple"]
    assert fixed.op(2).applied is True and fixed.values(3) == ["pear"]


def test_lost_items(run: Run, fixed: Run) -> None:
    assert run.is_before(1, 2) and run.values(2, 3, 4) == ["apple", "plum", "{plum}"]
    assert fixed.values(4) == ["{apple, plum}"]


@pytest.mark.parametrize(("short", "long"), [("apple", "plum"), ("plum", "apple")])
@pytest.mark.parametrize("order", [1, -1])
def test_of_two_writes_with_one_timestamp_the_later_expiry_wins(short: str, long: str, order: int) -> None:
    """https://github.com/scylladb/scylladb/issues/14182. The engine can't show the bug, only this rule."""
    lives = ((short, HOUR), (long, 3 * HOUR))[::order]
    first, second = (Write("A", "x", value, timestamp_us=1, ttl_us=ttl_us) for value, ttl_us in lives)
    later: list[Step] = [(10, SkipTime(2 * HOUR)), (11, Read("B", "x")), (20, SkipTime(2 * HOUR)), (21, Read("B", "x"))]
    run = varied(runs_of("same-timestamp")[0], [(0, first), (5, second), *later])
    assert run.values(3, 4) == [long, None]


# Timeouts and retries


def test_counted_twice(run: Run, fixed: Run) -> None:
    assert run.op(1).attempt == 2 and run.values(1, 2) == ["+1", "2"]
    assert fixed.op(1).outcome == "unknown" and fixed.values(2) == ["1"]


def test_unsettled_transaction(run: Run, fixed: Run) -> None:
    assert run.op(1).code == "timeout" and run.values(2) == [None]
    assert (run.op(3).applied, run.op(3).found) == (False, "apple") and run.held() == dict.fromkeys(EVERYONE, "apple")
    assert (fixed.op(2).applied, fixed.op(2).found) == (False, "apple")

    # If the proposal itself is lost, Ada hears the same, but it never happens.
    lost: list[Step] = [(4.5, Link("n1", node, loss=1)) for node in ("n2", "n3")]
    retry: list[Step] = [(19, Heal()), (19, Crash("n1")), (20, CompareAndSet("B", "x", "pear", via="n2"))]
    other = varied(run.scenario, [(0, CompareAndSet("A", "x", "apple", via="n1")), *lost, *retry])
    assert other.op(1).code == "timeout" and other.op(2).applied is True and set(other.held().values()) == {"pear"}


# Replicas that are down or behind


def test_hint_window(run: Run, fixed: Run) -> None:
    assert run.values(1, 2, 3) == ["pear", "plum", "pear"]
    assert run.held() == {"n1": "plum", "n2": "plum", "n3": "pear"}
    assert fixed.values(3) == ["plum"] and fixed.held() == dict.fromkeys(EVERYONE, "plum")


def test_more_copies(run: Run, fixed: Run) -> None:
    assert run.values(1, 2, 3) == ["apple", "apple", None] and run.held() == {"n2": "apple"}
    assert fixed.values(2, 3) == ["apple", "apple"]


def test_hanging_replica(run: Run, fixed: Run) -> None:
    assert (run.op(2).outcome, run.op(2).code, run.took_ms(2)) == ("fail", "timeout", 2 + 8)
    assert fixed.values(2) == ["apple"] and fixed.took_ms(2) == run.took_ms(1) + 3
    assert [note["node"] for note in fixed.notes("speculates")] == ["n3"]


def test_a_hanging_replica_affects_two_of_three_reads_whose_coordinator_has_no_copy() -> None:
    def durations(scenario: Scenario) -> Counter[tuple[str, float]]:
        settings = structs.replace(scenario.settings, n=3, detect_after_us=10_000 * MS)
        replicas = Run(structs.replace(scenario, nodes=4, settings=settings)).sim.replicas_of("x")
        (via,) = {*EVERYONE, "n4"} - set(replicas)
        reads: list[Step] = [(1 + 12 * turn, Read("B", "x", via=via)) for turn in range(150)]
        run = varied(scenario, [(0, Freeze(replicas[0])), *reads], nodes=4, settings=settings)
        return Counter((run.op(number).outcome, run.took_ms(number)) for number in range(1, 151))

    without, speculating = map(durations, runs_of("hanging-replica"))
    assert set(without) == {("ok", 4), ("fail", 10)} and without["fail", 10] == pytest.approx(100, abs=15)
    assert set(speculating) == {("ok", 4), ("ok", 7)} and speculating["ok", 7] == pytest.approx(100, abs=15)


def test_two_copies(run: Run, fixed: Run) -> None:
    assert run.op(2).code == run.op(3).code == "quorum_impossible" and fixed.values(2, 3) == ["pear", "pear"]
    writes: list[Step] = [(1 + 5 * turn, Write("A", f"k{turn}", "pear")) for turn in range(20)]
    many = varied(run.scenario, [(0, Crash("n2")), *writes])
    outcomes = {
        ("n2" in many.sim.replicas_of(operation.key), operation.outcome) for operation in many.operations.values()
    }
    assert outcomes == {(True, "fail"), (False, "ok")}


def test_failed_write(run: Run, fixed: Run) -> None:
    assert run.op(2).outcome == "fail" and run.values(3) == ["pear"]
    assert run.held() == {"n1": "pear", "n2": "pear", "n3": "apple"}
    assert fixed.values(3, 4) == ["pear", "pear"] and fixed.held() == dict.fromkeys(EVERYONE, "pear")


def test_missed_write(run: Run, fixed: Run) -> None:
    assert run.values(1, 2) == ["apple", None] and "n3" not in run.held()
    assert (fixed.op(2).level, fixed.op(2).via) == ("ALL", "n3") and fixed.values(2, 3) == ["apple", "apple"]
    assert fixed.held() == dict.fromkeys(EVERYONE, "apple")


# Data centers and zones


def test_each_quorum(run: Run, fixed: Run) -> None:
    assert run.values(1) == ["apple"] and (run.op(2).level, run.op(2).code) == ("EACH_QUORUM", "unavailable")
    assert fixed.op(2).level == "QUORUM" and fixed.values(2) == ["pear"]


def test_far_coordinator(run: Run, fixed: Run) -> None:
    for variant, local, took_ms in ((run, {"n4", "n5", "n6"}, 10), (fixed, set(EVERYONE), 4)):
        counted = variant.entity("coordination", f"op1@{variant.op(1).via}", took_ms).counted
        assert variant.values(1) == ["apple"] and variant.took_ms(1) == took_ms
        assert len(counted) == 2 and set(counted) <= local


def test_two_zones(run: Run, fixed: Run) -> None:
    def after_losing_each_zone(scenario: Scenario) -> dict[tuple[str, ...], str]:
        outcomes = {}
        for zone in scenario.settings.datacenters[0].racks:
            write = Write("A", "x", "pear", via=min(set(EVERYONE) - set(zone)))
            outcomes[zone] = varied(scenario, [*((0, Crash(node)) for node in zone), (1, write)]).op(1).outcome
        return outcomes

    assert run.op(2).code == "unavailable" and fixed.values(2) == ["pear"]
    assert after_losing_each_zone(run.scenario) == {("n1", "n2"): "fail", ("n3",): "ok"}
    assert after_losing_each_zone(fixed.scenario) == {(node,): "ok" for node in EVERYONE}


# Leaders


def test_manual_failover(run: Run, fixed: Run) -> None:
    assert run.values(1, 2, 3) == ["80", "91", "80"] and run.held() == dict.fromkeys(EVERYONE, "80")
    assert run.linearizable() == "lost_write"
    assert fixed.values(2, 3) == ["91", "91"] and fixed.held() == dict.fromkeys(EVERYONE, "91")


def test_stale_leader(run: Run, fixed: Run) -> None:
    """The fix is also what https://github.com/rqlite/rqlite/issues/5 asks for."""
    assert run.is_before(2, 3) and run.values(2, 3) == ["pear", "apple"]
    assert (fixed.op(3).outcome, fixed.op(3).value) == ("fail", None) and fixed.linearizable() == "linearizable"
    healthy = varied(fixed.scenario, [(0, Write("A", "x", "apple", via="n1")), (5, Read("B", "x", via="n1"))])
    assert healthy.values(2) == ["apple"] and healthy.took_ms(2) == run.took_ms(3) + 2
