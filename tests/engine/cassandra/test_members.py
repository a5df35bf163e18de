"""Consistency levels keep their promises while nodes join and leave, and while requests are sent again."""

from msgspec import structs

from engine.checks.guarantees import RULES
from engine.model.commands import (
    AddNode,
    Configure,
    Crash,
    Drop,
    Heal,
    Hold,
    Increment,
    Link,
    Partition,
    Read,
    Release,
    RemoveNode,
    Restart,
    Write,
)
from engine.model.outcomes import OUTCOMES
from engine.model.units import MS
from tests.engine.cassandra.outcomes import Ring
from tests.support.observed_run import has_levels
from tests.support.random_runs import Run
from tests.support.seeds import with_seeds


def key_that_moves(rf: int, nodes: int) -> tuple[str, str, list[str]]:
    """Return a key that a new node takes over, the replica that it takes it from, and those that stay."""
    before, after = Ring([rf], [nodes]), Ring([rf], [nodes + 1])
    key = next(key for key in map(str, range(99)) if f"n{nodes + 1}" in after.sim.replicas_of(key))
    [leaves] = set(before.sim.replicas_of(key)) - set(after.sim.replicas_of(key))
    return key, leaves, [node for node in before.sim.replicas_of(key) if node != leaves]


def test_a_new_replica_waits_for_the_one_that_it_takes_over_from() -> None:
    """The usual reads need one reply. That says nothing about where a write at QUORUM is."""
    key, leaves, (has, lacks) = key_that_moves(3, 3)
    ring = Ring([3], hint_window_us=0, write_level="ONE", read_level="ONE")
    ring.play(Crash(lacks), Write("A", key, "plum", via=has, level="QUORUM"), Restart(lacks))
    ring.do(AddNode(), Partition(((leaves, has), (lacks, "n4"))))
    ring.wait(400)
    assert ring.state("node", "n4").status == "joining"
    ring.play(Heal())
    assert {has, "n4"} <= set(ring.holders("plum", key))


def test_a_read_also_repairs_the_replica_that_is_joining() -> None:
    key, leaves, (has, lacks) = key_that_moves(3, 3)
    ring = Ring([3], hint_window_us=0, detect_after_us=60_000 * MS)
    ring.do(Write("A", key, "plum", via=has))
    ring.wait(1.5)
    ring.do(*map(Drop, ring.flying("put_request", leaves) + ring.flying("put_request", lacks)))
    ring.wait(3_000)
    # The new node's data has already left, so it lacks what the read is about to repair.
    ring.do(AddNode())
    ring.wait(1.5)
    ring.do(*map(Hold, ring.flying("gossip_delta")), Link(leaves, "n4", cut=True), Crash(lacks))
    assert ring.run(Read("B", key, via=has)).value == "plum"
    assert {has, "n4"} <= set(ring.holders("plum", key))


def test_while_copies_go_down_a_write_needs_a_quorum_of_those_that_stay() -> None:
    ring = Ring([5], moves_data=True, hint_window_us=0)
    ring.run(Write("A", "y", "apple"))
    first, second, third, *_ = ring.sim.replicas_of("x")
    ring.do(Crash(first), Crash(second), Configure(datacenters=(structs.replace(ring.datacenters[0], n=3),)))
    assert ring.run(Write("A", "x", "plum", via=third)).code == "unavailable"


def test_a_node_that_has_left_gets_no_hint() -> None:
    ring = Ring([2], [3], detect_after_us=60_000 * MS)
    stays, leaves = ring.sim.replicas_of("x")
    ring.do(Write("A", "x", "plum", via=stays, level="ONE"))
    ring.wait(1.5)
    ring.play(*map(Drop, ring.flying("put_request", leaves)), RemoveNode(leaves))
    assert ring.state("node", leaves) is None
    ring.wait(3_000)
    assert not [change for change in ring.sim.snapshot() if change.kind == "hint"]


def test_a_node_cannot_be_removed_while_its_hint_is_the_only_copy() -> None:
    ring = Ring([1], [3])
    [replica] = ring.sim.replicas_of("x")
    other = next(node for node in ("n1", "n2") if node != replica)
    ring.play(Crash(replica), Write("A", "x", "plum", via=other, level="ANY"), Crash(other))
    assert ring.refusal(RemoveNode(other)) == "only_copy"


def test_unavailable_is_not_definite_if_the_write_was_sent_again() -> None:
    ring = Ring([3], retries=1, timeout_us=10 * MS, datatype="counter", merge="crdt")
    ring.do(Partition((("n1",), ("n2", "n3"))), Increment("A", "x", via="n1"))
    ring.wait(1.5)
    ring.do(*map(Hold, late := ring.flying("client_reply")))
    # The second attempt goes to another coordinator, which finds enough replicas.
    ring.wait(14)
    ring.play(*map(Release, late))
    assert ring.holders("1") == ["n2", "n3"]
    assert ring.last_operation().outcome == "fail"
    assert not OUTCOMES[ring.last_operation().code].definite


@with_seeds(2, fuzz=40)
def test_a_fork_of_a_random_run_continues_like_the_original(seeds: range) -> None:
    rules = [rule for rule in RULES if has_levels(rule)]
    for seed in seeds:
        sim = Run(rules[seed % len(rules)], seed).sim
        fork = sim.fork()
        for simulation in (sim, fork):
            simulation.run_until(simulation.now_us + 100 * MS)
        assert fork.digest() == sim.digest()
