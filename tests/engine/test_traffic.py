"""The turns of the traffic, and what a class sees in the sandbox."""

import random
from itertools import combinations

import pytest

from engine import Refused, Simulation
from engine.cluster import traffic
from engine.model.commands import (
    AddClient,
    Configure,
    Crash,
    Freeze,
    Read,
    Restart,
    Thaw,
    Traffic,
    Workload,
    Write,
)
from engine.model.traffic import BEAT_US, Counts, Obstacle, TrafficStopState
from tests.support.running import EVEN, SANDBOX, Running
from tests.support.seeds import with_seeds

NODES = ("n1", "n2", "n3", "n4", "n5")


def turns(run: Running) -> list[tuple[int, str, str]]:
    return [(operation.invoked_us, operation.client, operation.type) for operation in run.operations]


# Turns


def test_a_beat_is_a_write_a_read_and_one_gossip() -> None:
    run = Running().wait(2)
    assert turns(run) == [(1, "A", "write"), (2_301, "B", "read"), (7_501, "A", "write"), (9_801, "B", "read")]
    assert run.gossips == [(4_901, "n5"), (12_401, "n4")]
    assert [operation.value for operation in run.operations] == ["apple", "apple", "plum", "plum"]


def test_slow_requests_stretch_the_beat() -> None:
    run = Running(timeout_us=10_000).do(*map(Freeze, NODES[:3])).do(25_000)
    assert [at_us for at_us, _, _ in turns(run)] == [1, 10_301, 21_501]


@pytest.mark.parametrize(("away", "back"), [(Crash("n2"), Restart("n2")), (Freeze("n2"), Thaw("n2"))])
def test_a_node_that_is_back_gossips_first(away: Crash, back: Restart) -> None:
    run = Running().do(away, 7_000, back).wait(2)
    assert [node for _, node in run.gossips] == ["n5", "n2", "n3"]


def test_nodes_that_gossip_by_themselves_get_no_turn() -> None:
    assert Running(gossip_every_us=60_000_000).wait(3).gossips == []


def test_traffic_only_gossips_while_the_strategys_real_system_does() -> None:
    run = Running(strategy="cassandra").wait(2)
    assert run.gossips == []
    assert len(run.do(Configure(strategy="coordinator")).wait(2).gossips) == 2
    assert len(run.do(Configure(strategy="cassandra")).wait(2).gossips) == 2


def test_a_client_soon_avoids_a_coordinator_that_is_down() -> None:
    run = Running(strategy="coordinator").do(Crash("n1"), Freeze("n2"), 500_000)
    assert {operation.via for operation in run.operations[2:]} == {"n3", "n4", "n5"}


def test_a_write_has_no_value_that_a_disk_still_has() -> None:
    run = Running().do(7_000, Crash("n1")).wait(14)
    values = [operation.value for operation in run.operations if operation.type == "write"]
    assert values[:9] == ["apple", "plum", "mango", "pear", "berry", "cocoa", "lemon", "fig", "plum"]
    assert values.count("apple") == 1


@pytest.mark.parametrize(
    ("datatype", "types"), [("counter", ["increment"] * 5), ("set", [*["add_item"] * 4, "remove_item"])]
)
def test_the_writes_fit_the_datatype(datatype: str, types: list[str]) -> None:
    assert [operation.type for operation in Running(datatype=datatype).wait(5).operations[::2]] == types


def test_the_traffic_waits_for_a_request_by_hand_and_three_seconds_more() -> None:
    run = Running().do(7_000, Read("B", "x"), 13_499)
    assert run.sim.traffic.by_hand == "op3"
    run.do(14_000)
    assert turns(run)[2:] == [(7_000, "B", "read"), (13_500, "A", "write")]
    assert run.sim.traffic.by_hand is None


def test_the_traffic_does_not_wait_for_other_clients() -> None:
    run = Running().do(AddClient(), 7_000, Write("C", "x", "fig"), 8_000)
    assert turns(run)[2:] == [(7_000, "C", "write"), (7_501, "A", "write")]


# Paces


def test_a_fast_forward_has_200_requests() -> None:
    run = Running().do(3_000, Traffic("fast")).wait(103)
    (bar,) = run.all("bar")
    assert (bar.writes, bar.reads) == (Counts(ok=100), Counts(ok=100))
    assert run.sim.traffic.pace == "steady"
    assert run.phases[0].effect.sample == Counts(ok=100)
    assert turns(run) == turns(Running().do(run.sim.now_us))


def test_with_a_shared_beat_two_clusters_write_the_same_and_slow_down_together() -> None:
    first = Traffic("fast", shared_beat_us=12_500)
    quick = Running(first=first)
    slow = Running(first=first, timeout_us=8_000).do(*map(Freeze, NODES[:3]))
    for run in (quick, slow):
        assert run.do(100 * 12_500 - 1).sim.traffic.pace == "fast"
        assert run.do(100 * 12_500).sim.traffic.pace == "steady"
    quick_writes, slow_writes = ([(op.invoked_us, op.value) for op in run.operations[::2]] for run in (quick, slow))
    assert quick_writes[1:3] == [(12_500, "plum"), (25_000, "mango")]
    assert slow_writes[1:3] == [quick_writes[2], quick_writes[4]]


def test_a_workload_and_the_traffic_replace_each_other() -> None:
    run = Running().wait(1).do(Workload(1_000)).wait(2)
    assert run.sim.traffic is None
    assert not run.all("mark")
    assert not {"plum", "mango"} & {operation.value for operation in run.operations}
    run.do(Traffic("steady"))
    before = len(run.operations)
    assert len(run.wait(2).operations) == before + 4
    assert not run.all("workload")
    assert not run.all("bar")


def test_off_leaves_no_strip_and_no_turn() -> None:
    run = Running().do(1_000, Traffic("off")).wait(3)
    assert len(run.operations) == 1
    assert not any(map(run.all, ("traffic", "traffic_stop", "strip", "phase", "mark", "lane")))


def test_a_reason_to_stop_stays_until_the_traffic_is_on_again() -> None:
    run = Running().do(Traffic("off", reason="memory"))
    assert run.all("traffic_stop") == [TrafficStopState("memory")]
    assert run.do(Traffic("steady")).all("traffic_stop") == []


def test_the_traffic_stops_for_good_after_its_last_beat(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("engine.cluster.traffic.BEATS_MAX", 30)
    sim = Simulation(EVEN, seed=1, has_details=False)
    sim.apply(Traffic("steady"))
    sim.run_until(40 * BEAT_US)
    assert sim.operation_count == 60
    assert sim.get("traffic_stop", "traffic") == TrafficStopState("beats")
    with pytest.raises(Refused, match="ran_too_long"):
        sim.apply(Traffic("steady"))


def test_turning_it_off_does_not_reset_the_beats(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(traffic, "BEATS_MAX", 3)
    run = Running().wait(2).do(Traffic("off"), Traffic("steady")).wait(3)
    assert len(run.operations) == 6
    assert run.all("traffic_stop") == [TrafficStopState("beats")]


# The sandbox


def costs(run: Running) -> int:
    """Return how many requests were stale, or didn't succeed."""
    return sum(counts.total - counts.ok for phase in run.phases for counts in (phase.writes, phase.reads))


@with_seeds(1, fuzz=20)
def test_two_crashes_cost_nothing_whichever_and_whenever(seeds: range) -> None:
    for seed in seeds:
        rng = random.Random(seed)
        for pair in combinations(NODES, 2):
            run = Running(SANDBOX, rng.getrandbits(32))
            for node in rng.sample(pair, 2):
                run.wait(rng.uniform(0, 2)).do(Crash(node))
            assert costs(run.wait(4)) == 0, (seed, pair)
            assert run.phases[-1].effect.failures == "none"


@with_seeds(10, fuzz=100)
def test_three_crashes_stop_everything(seeds: range) -> None:
    for seed in seeds:
        rng = random.Random(seed)
        run = Running(SANDBOX, seed)
        for node in rng.sample(NODES, 3):
            run.wait(rng.uniform(0.1, 2)).do(Crash(node))
        *earlier, last = run.wait(4).phases
        assert costs(run) == last.writes.total + last.reads.total > 4, seed
        assert not any(phase.writes.unsuccessful + phase.reads.unsuccessful for phase in earlier), seed
        assert (last.effect.failures, last.effect.obstacle) == ("all", Obstacle("too_few_up", "A", 2, 5, 3)), seed


@pytest.mark.parametrize(("w", "r"), [(1, 5), (3, 3), (5, 1)])
def test_quorums_that_overlap_give_no_stale_read(w: int, r: int) -> None:
    run = Running(SANDBOX, w=w, r=r).wait(40)
    assert costs(run) == 0
    assert run.phases[0].reads.ok > 20


def test_small_quorums_give_a_stale_read_within_20_seconds_for_most_seeds() -> None:
    runs = [Running(SANDBOX, seed).wait(seed / 40).do(Configure(w=1, r=1)).wait(4) for seed in range(40)]
    assert sum(run.phases[-1].reads.stale > 0 for run in runs) >= 38


def test_a_leaders_crash_stops_writes_while_the_other_cluster_goes_on() -> None:
    first = Traffic("steady", shared_beat_us=12_500)
    with_leader, without = (Running(SANDBOX, first=first, strategy=name).wait(3) for name in ("leader", "client"))
    crash = Crash(with_leader.phases[0].conditions.leader)
    stopped, going = (run.do(crash).wait(8).phases[-1] for run in (with_leader, without))
    assert stopped.writes.unsuccessful == stopped.writes.total > 1
    assert stopped.effect.obstacle.code == "leader_down"
    assert going.writes.ok == going.writes.total > 3
