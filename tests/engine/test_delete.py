"""A delete writes a tombstone, which every kind of repair spreads, and which stays."""

from typing import Any

import pytest

import quorumscope as qs
from engine.checks.stale_reads import LiveStaleReads
from engine.model.changes import StaleReadState
from engine.model.operations import TOMBSTONE
from quorumscope import MS, AddNode, Crash, Delete, Gossip, Read, Restart, Write

LEADERLESS = [
    {"strategy": strategy, "versions": versions}
    for strategy in ("client", "coordinator")
    for versions in ("counter", "ask", "clock", "vector")
]


def play(sim: qs.Simulation, *commands: qs.Command) -> Any:
    """Run the commands one after another, and return the last operation."""
    for command in commands:
        sim.apply(command)
        sim.run_until(sim.now_us + 100 * MS)
    return [*sim.operations.values()][-1]


def stored(sim: qs.Simulation) -> list[str | None]:
    return [getattr(sim.get("record", f"{node}/x"), "value", None) for node in sim.replicas_of("x")]


def stale_reads(sim: qs.Simulation) -> list[StaleReadState]:
    return [change.fields for change in LiveStaleReads().watch(sim.take_changes()) if change.kind == "stale_read"]


@pytest.mark.parametrize("settings", [*LEADERLESS, {"strategy": "leader"}], ids=str)
def test_a_deleted_key_reads_as_nothing_until_it_is_written_again(settings: dict[str, Any]) -> None:
    sim = qs.Simulation(nodes=3, **settings)
    read = play(sim, Write("A", "x", "apple"), Delete("A", "x"), Read("B", "x"))
    assert (read.outcome, read.value, read.write) == ("ok", None, "op2")
    assert stored(sim) == [TOMBSTONE] * 3
    assert play(sim, Write("B", "x", "pear"), Read("A", "x")).value == "pear"
    assert all(qs.check(sim, condition) for condition in ("linearizability", "convergence"))
    assert stale_reads(sim) == []


@pytest.mark.parametrize("settings", LEADERLESS, ids=str)
@pytest.mark.parametrize(
    ("repair", "command"),
    [
        ({"read_repair": "async"}, Read("B", "x", r=3)),
        ({}, Gossip()),
        ({"gossip_digest": "merkle"}, Gossip()),
        ({"sloppy": True, "handoff_every_us": 5 * MS}, Read("B", "y")),
    ],
    ids=["read repair", "gossip", "Merkle tree", "hint"],
)
def test_a_replica_that_missed_a_delete_gets_the_tombstone(
    settings: dict[str, Any], repair: dict[str, Any], command: qs.Command
) -> None:
    sim = qs.Simulation(nodes=4 if "sloppy" in repair else 3, n=3, w=2, r=2, latency="EVEN", **settings, **repair)
    behind = sim.replicas_of("x")[-1]
    play(sim, Write("A", "x", "apple"), Crash(behind), Delete("A", "x"))
    assert stored(sim) == [TOMBSTONE, TOMBSTONE, "apple"]
    play(sim, Restart(behind), command)
    assert stored(sim) == [TOMBSTONE] * 3


def test_a_follower_gets_the_tombstone_from_the_log() -> None:
    sim = qs.Simulation(nodes=3, strategy="leader")
    play(sim, Write("A", "x", "apple"), Crash("n3"), Delete("A", "x"), Restart("n3"))
    assert stored(sim) == [TOMBSTONE] * 3


def test_a_tombstone_moves_to_new_replicas() -> None:
    sim = qs.Simulation(nodes=2, n=2, w=2, r=1)
    play(sim, Write("A", "x", "apple"), Delete("A", "x"), *[AddNode()] * 5)
    assert set(sim.replicas_of("x")) != {"n1", "n2"}
    assert stored(sim) == [TOMBSTONE] * 2


def test_with_version_vectors_a_delete_keeps_a_value_that_its_client_has_not_seen() -> None:
    sim = qs.Simulation(nodes=3, versions="vector")
    read = play(sim, Write("A", "x", "apple"), Delete("B", "x"), Read("B", "x"))
    assert [sibling.value for sibling in read.siblings] == ["apple", TOMBSTONE]
    read = play(sim, Delete("B", "x"), Read("A", "x"))
    assert (read.value, read.siblings) == (None, ())


@pytest.mark.parametrize(("written_before", "word"), [(True, "violated"), (False, "ok")])
def test_a_read_that_misses_a_tombstone_is_only_wrong_if_it_finds_a_value(written_before: bool, word: str) -> None:
    sim = qs.Simulation(nodes=2, w=1, r=1)
    steps = [Write("A", "x", "apple"), Crash("n2")]
    play(sim, *(steps if written_before else steps[::-1]), Delete("A", "x"), Restart("n2"), Crash("n1"), Read("B", "x"))
    assert qs.check(sim).word == word
    assert [(stale.write, stale.value) for stale in stale_reads(sim)] == [("op2", TOMBSTONE)] * written_before


def test_no_client_can_write_the_value_of_a_tombstone() -> None:
    sim = qs.Simulation()
    with pytest.raises(qs.Refused) as refused:
        sim.apply(Write("A", "x", TOMBSTONE))
    assert (refused.value.code, refused.value.field) == ("invalid", "value")
    assert play(sim, Write("A", "x", f"{TOMBSTONE}!")).outcome == "ok"
