"""The simulation's interface: time, refused commands, and forks."""

import gc
from contextlib import suppress

import msgspec
import pytest

from engine import SCENARIOS, Simulation
from engine.model.commands import (
    AddNode,
    Command,
    Configure,
    Crash,
    Freeze,
    Gossip,
    Read,
    RemoveNode,
    Restart,
    RestartAll,
    Workload,
    Write,
)
from engine.model.outcomes import Refused
from tests.support.engine import Story
from webapp.i18n.catalog import ENGLISH

REFUSED: list[tuple[Command, str, str | None]] = [
    (Write("C", "x", "1"), "unknown_client", "client"),
    (Read("", "x"), "invalid", "client"),
    (Crash("n6"), "unknown_node", "node"),
    (Restart("n1"), "already_up", "node"),
    (Gossip("n0"), "unknown_node", "node"),
    (Crash("n5"), "already_down", "node"),
    (Gossip("n5"), "node_down", "node"),
    (Configure(), "nothing_to_change", None),
    (Configure(n=6), "out_of_range", "n"),
    (Configure(w=6), "out_of_range", "w"),
    (Configure(n=2), "out_of_range", "w"),
    (Configure(n=4, w=4, r=5), "out_of_range", "r"),
    (Configure(latency="FAST"), "unknown_latency", "latency"),
]


@pytest.mark.parametrize(("command", "code", "field"), REFUSED, ids=lambda value: str(value))
def test_a_refused_command_changes_nothing(story: Story, command: Command, code: str, field: str | None) -> None:
    story.do(Crash("n5"), Write("A", "x", "apple"))
    story.wait(0.5)
    before, digest = story.sim.snapshot(), story.sim.digest()
    with pytest.raises(Refused) as refused:
        story.sim.apply(command)
    assert (refused.value.code, refused.value.field) == (code, field)
    assert f"refused.{code}" in ENGLISH.words
    assert (story.sim.snapshot(), story.sim.digest()) == (before, digest)


def test_time_cannot_go_back(story: Story) -> None:
    story.wait(3)
    with pytest.raises(Refused, match="time_runs_forward"):
        story.sim.run_until(2999)
    assert story.sim.now_us == 3000


def test_a_step_goes_to_the_next_visible_event(story: Story) -> None:
    assert not story.sim.step()
    story.do(Write("A", "x", "apple"))
    assert story.sim.step()
    assert story.sim.now_us == 1000
    assert story.sim.step()
    assert story.sim.now_us == 2000
    # The timeout of a completed operation isn't an event.
    assert not story.sim.step()
    assert story.sim.now_us == 2000


def test_a_slice_can_stop_in_the_middle_of_a_moment(story: Story) -> None:
    story.do(Write("A", "x", "apple"))
    assert not story.sim.run_slice(10_000, 1)
    assert (story.sim.now_us, story.sim.moment_is_over) == (1000, False)
    while not story.sim.moment_is_over:
        story.sim.run_slice(10_000, 1)
    assert (story.sim.now_us, story.versions()) == (1000, [1] * 5)


def test_a_fork_continues_independently_like_the_original() -> None:
    sim = Simulation(SCENARIOS["five-masters"], seed=5)
    sim.apply(Write("A", "x", "apple"))
    sim.apply(Configure(gossip_every_us=3000))
    sim.run_until(2000)
    fork, alone = sim.fork(), sim.fork()
    alone.apply(Crash("n1"))
    alone.run_until(50_000)
    for branch in (sim, fork):
        branch.apply(Read("B", "x"))
        branch.run_until(40_000)
    assert sim.digest() == fork.digest() != alone.digest()
    assert sim.snapshot() == fork.snapshot()


@pytest.mark.slow
@pytest.mark.parametrize("name", ["dynamo", "cassandra", "election", "merkle-tree", "console"])
def test_an_unused_simulation_is_freed_immediately(name: str) -> None:
    # Exclude existing objects from garbage collection, which saves time.
    gc.freeze()
    sim = Simulation(SCENARIOS[name], seed=5)
    sim.apply(Workload(rate=2_000, read_share=0.5, keys=2))
    for command in (AddNode(), RemoveNode("n2")):
        # Leaders and nodes that are being decommissioned can't be removed.
        with suppress(Refused):
            sim.apply(command)
        sim.run_until(sim.now_us + 20_000)
    fork, alone = sim.fork(), sim.fork()
    fork.run_until(sim.now_us + 20_000)
    gc.collect()
    gc.disable()
    try:
        del fork
        alone.run_until(sim.now_us + 10_000)
        # Reference cycles would need the garbage collector.
        del alone
        assert gc.collect() == 0
    finally:
        gc.enable()
    before = sim.digest()
    sim.run_until(sim.now_us + 20_000)
    assert sim.digest() != before


def test_random_numbers_belong_to_a_link_and_not_to_the_settings() -> None:
    def latencies(w: int) -> dict[tuple[str, str], int]:
        sim = Simulation(SCENARIOS["five-masters"], seed=9)
        sim.apply(Configure(w=w))
        sim.apply(Write("A", "x", "apple"))
        sim.run_until(1_000_000)
        messages = [c.fields for c in sim.take_changes() if c.kind == "message"]
        return {(m.source, m.target): m.due_us - m.sent_us for m in messages}

    assert latencies(1) == latencies(5)


def test_only_equal_seeds_give_equal_runs() -> None:
    def run(seed: int) -> str:
        sim = Simulation(msgspec.structs.replace(SCENARIOS["sleeping-node"]), seed)
        sim.run_until(1_000_000)
        return sim.digest()

    assert run(1) == run(1) != run(2)


def test_restart_all_restarts_the_nodes_that_are_down(story: Story) -> None:
    assert story.refusal(RestartAll()) == "no_node_down"
    story.do(Crash("n2"), Freeze("n3"), Crash("n4"), RestartAll())
    assert [story.state("node", f"n{place}").status for place in range(1, 6)] == ["up", "up", "frozen", "up", "up"]
    assert [code for _, code in story.notes()][-3:] == ["node_up", "node_up", "all_up"]
    assert story.refusal(RestartAll()) == "no_node_down"
