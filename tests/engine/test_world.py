"""Latecomers get all operations in progress and the latest completed ones."""

from contextlib import suppress
from random import Random

import pytest
from msgspec import UNSET, json

from engine import SCENARIOS, Simulation
from engine.kernel.journal import OPERATIONS_KEPT, OPERATIONS_KEPT_WITH_TRAFFIC, Journal
from engine.model.changes import ClusterState, OperationState, operations_in
from engine.model.commands import AddClient, Read, Traffic, Write
from engine.model.outcomes import Refused
from tests.support.engine import story_of
from tests.support.running import Running


def retained(sim: Simulation) -> dict[str, str]:
    """Return the outcome of each operation in the snapshot."""
    return {change.id: change.fields.outcome for change in sim.snapshot() if isinstance(change.fields, OperationState)}


@pytest.mark.slow
def test_only_the_oldest_finished_operations_are_forgotten() -> None:
    sim = Simulation(SCENARIOS["five-masters"], seed=3)
    clients = ["A", "B", *(chr(ord("C") + number) for number in range(8))]
    for _ in clients[2:]:
        sim.apply(AddClient())
    rng = Random(3)
    outcomes: dict[str, str] = {}
    expected: list[str] = []
    crowded = 0
    for _ in range(50):
        # Alternate between more and fewer operations than can end in that time.
        for _ in range(rng.choice((0, 5, 60))):
            with suppress(Refused):
                sim.apply(Read(rng.choice(clients), rng.choice("xyz")))
        sim.run_until(sim.now_us + rng.choice((200, 5_000)))
        for change in sim.take_changes():
            if isinstance(change.fields, OperationState):
                if change.id not in expected:
                    expected.append(change.id)
                outcomes[change.id] = change.fields.outcome
                ended = [operation for operation in expected if outcomes[operation] != "pending"]
                if ended and len(expected) > OPERATIONS_KEPT:
                    expected.remove(ended[0])
        assert retained(sim) == {operation: outcomes[operation] for operation in expected}
        crowded = max(crowded, sum(outcomes[operation] == "pending" for operation in expected))
        sim = sim.fork()
    assert len(outcomes) > 5 * OPERATIONS_KEPT
    assert crowded > OPERATIONS_KEPT, "there was always one to forget"


def test_the_digest_ignores_a_built_in_protocols_setting_while_it_has_its_default() -> None:
    def digest(**own: int) -> str:
        journal = Journal(own_defaults={"batch": 1})
        journal.show(0, "cluster", ClusterState(nodes=1, overlap=True, n=1, w=1, r=1, own=own or UNSET))
        return journal.digest()

    assert digest(batch=1) == digest()
    assert digest(batch=2) != digest()
    assert digest(from_a_file=1) != digest()


@pytest.mark.parametrize("strategy", ["client", "coordinator", "leader", "cassandra"])
def test_the_changes_of_a_write_grow_in_step_with_the_nodes(strategy: str) -> None:
    def size(nodes: int) -> int:
        story = story_of(nodes, strategy=strategy)
        story.sim.take_changes()
        story.do(Write("A", "x", "apple"))
        story.wait(10)
        return len(json.encode(story.sim.take_changes()))

    assert size(50) < 2.1 * size(25)


def test_a_snapshot_has_fewer_operations_only_while_there_is_traffic() -> None:
    run = Running().wait(OPERATIONS_KEPT)
    assert [*retained(run.sim)] == [*operations_in(run.changes)][-OPERATIONS_KEPT_WITH_TRAFFIC:]
    run.do(Traffic(pace="off"))
    for _ in range(OPERATIONS_KEPT):
        run.do(Read("A", "x")).wait(1)
    assert len(retained(run.sim)) == OPERATIONS_KEPT
