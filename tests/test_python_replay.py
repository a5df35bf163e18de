"""A simulation for Python programs runs without details, and replays its log when someone asks for them."""

import pickle
import signal
from collections.abc import Iterator
from contextlib import suppress
from random import Random

import pytest

import engine
import quorumscope as qs
from engine.checks import from_changes
from engine.cluster import PROTOCOLS
from engine.cluster.cluster import Cluster
from engine.model.changes import operations_in
from engine.protocols.quorum import ClientFanOut
from quorumscope import protocol

NAMES = ["five-nodes", "coordinator", "leader-dies", "cassandra", "hinted-handoff"]


def side_by_side(name: str, commands: int = 30) -> tuple[qs.Simulation, engine.Simulation]:
    """Give the same random commands to a public simulation, and to the engine's, which always has details."""
    public = qs.Simulation(name, seed=4)
    detailed = engine.Simulation(qs.SCENARIOS[name], seed=4)
    random = Random(name)
    for number in range(commands):
        choices = [qs.Write("A", "x", f"v{number}"), qs.Read("B", "x"), qs.Crash("n2"), qs.RestartAll(), qs.Gossip()]
        command = random.choice(choices)
        detailed.run_until(public.now_us)
        with suppress(qs.Refused):
            public.apply(command)
            detailed.apply(command)
        if random.random() < 0.5:
            public.run()
        else:
            public.run_until(public.now_us + random.randrange(2_000))
    detailed.run_until(public.now_us)
    return public, detailed


@pytest.mark.parametrize("name", NAMES)
def test_a_run_without_details_has_the_same_results(name: str) -> None:
    public, detailed = side_by_side(name)
    changes = detailed.take_changes()
    results = {name: (state.outcome, state.value, state.responded_us) for name, state in operations_in(changes).items()}
    assert {name: (op.outcome, op.value, op.responded_us) for name, op in public.operations.items()} == results
    assert qs.check(public).history.operations == from_changes(changes)
    assert str(public) and qs.check(public, "convergence").word
    assert not public._run.cluster.has_details


@pytest.mark.parametrize("name", NAMES)
def test_the_details_are_those_of_the_same_run(name: str) -> None:
    public, detailed = side_by_side(name)
    changes = detailed.take_changes()
    assert {name: op.answers for name, op in public.operations.items()} == {
        name: state.answers for name, state in operations_in(changes).items()
    }
    assert public.take_changes() == changes
    assert (public.digest(), public.snapshot()) == (detailed.digest(), detailed.snapshot())


@pytest.mark.parametrize("copy_of", [qs.Simulation.fork, lambda sim: pickle.loads(pickle.dumps(sim))])
def test_a_copy_only_has_its_own_changes(copy_of) -> None:
    public, detailed = side_by_side("five-nodes")
    copy = copy_of(public)
    detailed.take_changes()
    for sim in (copy, detailed):
        sim.apply(qs.Read("A", "x"))
        sim.run_until(sim.now_us + qs.SECOND)
    assert copy.take_changes() == detailed.take_changes()
    assert copy.digest() == detailed.digest()


def test_asking_for_details_does_not_start_a_script() -> None:
    scenario = qs.Scenario(name="s", title="", claim="", script=(qs.Scripted(0, qs.Crash("n1")),))
    assert qs.Simulation(scenario).digest() == engine.Simulation(scenario, 1).digest()


def test_an_operation_follows_its_simulation() -> None:
    sim = qs.Simulation(nodes=3)
    before = sim.operations
    write = sim.apply(qs.Write("A", "x", "apple"))
    assert (write.id, write.outcome, sim.in_progress) == ("op1", "pending", ["op1"])
    sim.run()
    assert (write.outcome, sim.in_progress) == ("ok", [])
    assert sim.operations["op1"] == write and not sim._run.cluster.has_details
    assert "op1" not in before
    assert sim.apply(qs.Crash("n1")) is None


@pytest.mark.parametrize(("name", "kind"), [("five-nodes", "operation"), ("coordinator", "coordination")])
def test_get_has_the_answers_that_came_late(name: str, kind: str) -> None:
    public, detailed = side_by_side(name)
    states = {change.id: change.fields for change in detailed.snapshot() if change.kind == kind}
    assert states and {entity: public.get(kind, entity) for entity in states} == states


def test_get_has_the_replicas_of_a_key() -> None:
    sim = qs.Simulation(nodes=5, n=3)
    sim.write("x", "apple")
    sim.run()
    holders = {node for node in ("n1", "n2", "n3", "n4", "n5") if sim.get("record", f"{node}/x")}
    assert len(holders) == 3
    assert set(sim.get("replicas", "x").nodes) == holders


def test_a_copy_lacks_the_changes_of_a_script_that_has_just_run() -> None:
    sim = qs.Simulation(qs.Scenario(name="s", title="", claim="", script=(qs.Scripted(0, qs.Crash("n1")),)))
    sim.run_until(0)
    assert sim.fork().take_changes() == []


@pytest.mark.parametrize("from_the_start", [True, False])
def test_a_users_protocol_is_never_replayed(from_the_start: bool) -> None:
    class Mine(ClientFanOut):
        name = "mine"

    protocol.register_protocol(Mine)
    try:
        sim = qs.Simulation(strategy="mine" if from_the_start else "client")
        if not from_the_start:
            sim.apply(qs.Configure(strategy="mine"))
        sim.apply(qs.Write("A", "x", "apple"))
    finally:
        del PROTOCOLS["mine"]
    assert any(change.kind == "message" for change in sim.take_changes())


@pytest.fixture
def ctrl_c_at_arrival(monkeypatch: pytest.MonkeyPatch) -> Iterator[set[int]]:
    """Press Ctrl+C in the middle of an event, once for each of these numbers of a workload's operations."""
    numbers: set[int] = set()
    arrive = Cluster.arrive

    def arrive_after_ctrl_c(cluster: Cluster) -> None:
        if cluster.operations in numbers:
            numbers.remove(cluster.operations)
            signal.raise_signal(signal.SIGINT)
        arrive(cluster)

    monkeypatch.setattr(Cluster, "arrive", arrive_after_ctrl_c)
    # A background job ignores SIGINT.
    previous = signal.signal(signal.SIGINT, signal.default_int_handler)
    yield numbers
    signal.signal(signal.SIGINT, previous)


def test_a_long_run_can_continue_after_ctrl_c(ctrl_c_at_arrival: set[int]) -> None:
    sim, undisturbed = qs.Simulation(), qs.Simulation()
    sim.apply(qs.Workload(1000))
    ctrl_c_at_arrival.add(100)
    with pytest.raises(KeyboardInterrupt):
        sim.run_until(5 * qs.SECOND)
    sim.run_until(sim.now_us + 20 * qs.MS)
    undisturbed.apply(qs.Workload(1000))
    undisturbed.run_until(sim.now_us)
    assert sim.rows() == undisturbed.rows()


def test_ctrl_c_in_a_replay_changes_nothing(ctrl_c_at_arrival: set[int]) -> None:
    sim = qs.Simulation()
    sim.apply(qs.Workload(1000))
    sim.run_until(50 * qs.MS)
    rows = sim.rows()
    ctrl_c_at_arrival.add(10)
    with pytest.raises(KeyboardInterrupt):
        sim.digest()
    assert (sim.now_us, sim.rows()) == (50 * qs.MS, rows)
