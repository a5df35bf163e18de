"""The distance between a cluster's ends: it makes reads stale, and never fails a request."""

import random
from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest
from msgspec.structs import replace

from engine import SCENARIOS, Scenario, Simulation
from engine.model import commands
from engine.model.changes import ClientState, MessageState, NoteState, OperationState
from engine.model.commands import Command, CompareAndSet, Configure, OperationCommand, Read, Write
from engine.model.outcomes import Refused
from engine.model.settings import DISTANCE_MAX_US
from engine.model.units import MS, Us
from engine.pbs import Distance, cells
from engine.scenarios.starts import STARTS, in_sandbox
from tests.support.seeds import with_seeds


def sandbox(seed: int = 1, nodes: int = 5, **settings: Any) -> Simulation:
    """Return the first sandbox, with some other settings."""
    scenario = in_sandbox(SCENARIOS["five-nodes"])
    return Simulation(replace(scenario, nodes=nodes, settings=replace(scenario.settings, **settings)), seed)


def finish(sim: Simulation, command: OperationCommand) -> OperationState:
    """Run an operation until the moment of its outcome."""
    sim.apply(command)
    while True:
        state = sim.get("operation", sim.last_operation)
        assert isinstance(state, OperationState)
        if state.outcome != "pending":
            return state
        assert sim.step()


def wait(sim: Simulation, duration_us: Us) -> None:
    sim.run_until(sim.now_us + duration_us)


def latencies(sim: Simulation, command: OperationCommand) -> dict[str, Us]:
    """Return how long each message of an operation takes, by "source>target"."""
    sim.take_changes()
    sim.apply(command)
    wait(sim, 20 * MS)
    messages = [change.fields for change in sim.take_changes() if isinstance(change.fields, MessageState)]
    assert all(message.due_us - message.sent_us == MS + (message.distance_us or 0) for message in messages)
    return {f"{message.source}>{message.target}": message.due_us - message.sent_us for message in messages}


def slow_ones(sim: Simulation, command: OperationCommand) -> dict[str, Us]:
    return {link: latency_us for link, latency_us in latencies(sim, command).items() if latency_us != MS}


def notes(sim: Simulation) -> Counter[str]:
    return Counter(change.fields.code for change in sim.take_changes() if isinstance(change.fields, NoteState))


# Distances between clients and nodes


def test_only_requests_to_the_other_end_take_longer() -> None:
    sim = sandbox(latency="EVEN")
    sim.apply(commands.AddClient())
    assert slow_ones(sim, Write("A", "x", "apple")) == {"A>n4": 3_500, "A>n5": 3_500}
    assert slow_ones(sim, Read("B", "x")) == {"B>n1": 2_250, "B>n2": 2_250}
    assert slow_ones(sim, Write("C", "x", "plum")) == {}


def test_a_request_to_a_coordinator_or_a_leader_is_a_read_or_a_write_too() -> None:
    sim = sandbox(latency="EVEN", strategy="coordinator")
    assert slow_ones(sim, Read("B", "x", via="n1")) == {"B>n1": 2_250, "n1>n4": 2_250, "n1>n5": 2_250}
    assert slow_ones(sim, Write("A", "x", "apple", via="n3")) == {}
    sim = sandbox(latency="EVEN", strategy="leader")
    assert slow_ones(sim, Write("B", "x", "apple")) == {"B>n1": 3_500, "n1>n4": 3_500, "n1>n5": 3_500}


def test_the_ends_follow_the_nodes_and_the_clients() -> None:
    settings = Configure(latency="EVEN", distance_us=2 * MS, n=2, w=1, r=1)
    sim = Simulation(Scenario(name="t", title="", claim="", nodes=3, clients=("A",), settings=settings), 1)
    sim.apply(commands.AddClient())
    sim.apply(Configure(n=3))
    assert slow_ones(sim, Read("B", "x")) == {"B>n1": 2 * MS}

    sim.apply(commands.AddNode())
    sim.apply(Configure(n=4))
    wait(sim, 500 * MS)
    assert slow_ones(sim, Read("B", "x")) == {"B>n1": 2 * MS, "B>n2": 2 * MS}

    sim.apply(Configure(n=3))
    sim.apply(commands.RemoveNode("n1"))
    wait(sim, 500 * MS)
    assert slow_ones(sim, Read("B", "x")) == {"B>n2": 2 * MS}
    assert [sim.get("client", client) for client in "AB"] == [ClientState(0, 0, ("n4",)), ClientState(1, 0, ("n2",))]

    sim.apply(Configure(distance_us=0))
    assert sim.get("client", "A") == ClientState(0)


def test_data_centers_have_their_own_distance() -> None:
    scenario = SCENARIOS["data-centers"]
    plain = Simulation(scenario, 1)
    apart = Simulation(replace(scenario, settings=replace(scenario.settings, distance_us=2_500)), 1)
    write = Write("A", "x", "apple", level="ALL")
    assert finish(apart, write) == finish(plain, write)


def test_distance_makes_reads_stale_within_a_single_data_center() -> None:
    sim = Simulation(SCENARIOS["cassandra"], 1)
    sim.apply(Configure(write_level="ONE", read_level="ONE"))
    assert stale_share(sim, pause_us=300, count=60) == 0
    sim = Simulation(SCENARIOS["cassandra"], 1)
    sim.apply(Configure(write_level="ONE", read_level="ONE", distance_us=5_000))
    assert stale_share(sim, pause_us=300, count=60) > 0.05


def test_only_starting_points_without_data_centers_get_a_distance() -> None:
    with_distance = {name for name, scenario in SCENARIOS.items() if in_sandbox(scenario).settings.distance_us}
    assert with_distance == {start.scenario.name for start in STARTS} - {"data-centers", "cassandra"}
    assert not any(scenario.settings.distance_us for scenario in SCENARIOS.values())


# Stale reads


def stale_share(sim: Simulation, pause_us: Us, count: int) -> float:
    """Let Ada write a new key, and Ben read it after her OK. Return how often he misses her value."""
    stale = 0
    for number in range(count):
        assert finish(sim, Write("A", f"k{number}", "apple")).outcome == "ok"
        wait(sim, pause_us)
        read = finish(sim, Read("B", f"k{number}"))
        assert read.outcome == "ok"
        stale += read.value != "apple"
        wait(sim, 100 * MS)
    return stale / count


@pytest.mark.parametrize(("w", "r", "least", "most"), [(1, 1, 0.5, 0.75), (2, 2, 0.08, 0.3), (3, 3, 0, 0)])
def test_small_quorums_give_stale_reads_in_a_healthy_sandbox(w: int, r: int, least: float, most: float) -> None:
    assert least <= stale_share(sandbox(w=w, r=r), pause_us=300, count=100) <= most


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "n", "w", "r", "latency"),
    [(4, 4, 1, 1, "EXPONENTIAL"), (8, 3, 1, 1, "UNIFORM")],
)
def test_the_prediction_agrees_with_the_cluster(nodes: int, n: int, w: int, r: int, latency: str) -> None:
    predictions = cells(latency, n=n, trials=2_000, distance=Distance(2_500, nodes))
    (fresh,) = (cell.fresh for cell in predictions if (cell.w, cell.r) == (w, r))
    sim = sandbox(nodes=nodes, n=n, w=w, r=r, latency=latency, vnodes=256, timeout_us=50 * MS)
    # Three standard deviations of 400 reads are at most 0.075.
    assert stale_share(sim, pause_us=0, count=400) == pytest.approx(1 - fresh, abs=0.075)


# Timeouts


@pytest.mark.parametrize(("command", "waits_us"), [(Write("B", "x", "apple"), 8_500), (Read("B", "x"), 7_250)])
def test_a_request_that_is_cut_off_only_waits_for_one_crossing_more(command: OperationCommand, waits_us: Us) -> None:
    sim = sandbox(read_repair="blocking")
    sim.apply(commands.Partition((("A", "n1", "n2", "n3"), ("B", "n4", "n5"))))
    assert finish(sim, command).code == "timeout"
    assert sim.now_us == waits_us


def random_settings(rng: random.Random) -> dict[str, Any]:
    """Draw a cluster whose timeouts are only just long enough, or too short."""
    strategy = rng.choice(("client", "coordinator", "leader", "cassandra"))
    nodes = rng.randint(2, 7)
    n = nodes if strategy == "leader" else rng.choice((nodes, rng.randint(1, nodes)))
    choices: dict[str, tuple[Any, ...]] = {
        "w": (n, rng.randint(1, n)),
        "r": (n, rng.randint(1, n)),
        "write_level": ("ONE", "QUORUM", "ALL"),
        "read_level": ("ONE", "QUORUM", "ALL", "SERIAL"),
        "versions": ("counter", "ask", "clock", "clock"),
        "read_repair": ("off", "async", "blocking"),
        "read_from": ("all", "exact"),
        "session": ("none", "sticky", "version"),
        "sloppy": (False, True),
        "speculate_after_us": (0, 3 * MS),
        "follower_reads": (False, True),
        "confirmed_reads": (False, True),
        "retries": (0, 0, 1),
        "timeout_us": (3 * MS, 6 * MS, 6 * MS, 15 * MS),
        "distance_us": (2_500, DISTANCE_MAX_US, rng.randint(1, DISTANCE_MAX_US)),
    }
    drawn = {name: rng.choice(values) for name, values in choices.items()}
    return drawn | {"strategy": strategy, "nodes": nodes, "n": n, "latency": "EVEN"}


def random_operations(rng: random.Random, count: int) -> Iterator[OperationCommand]:
    for number in range(count):
        client = rng.choice("AB")
        value = f"v{number}"
        compare = CompareAndSet(client, "x", value, expected=f"v{number - 1}")
        yield rng.choice((Write(client, "x", value), Write(client, "x", value), Read(client, "x"), compare))


def is_allowed(sim: Simulation, command: Command) -> bool:
    try:
        sim.check(command)
    except Refused:
        return False
    return True


def outcomes(sim: Simulation, operations: list[OperationCommand]) -> list[str]:
    """Run each operation right after the one before, while its slowest messages are still in flight."""
    return [finish(sim, operation).outcome for operation in operations if is_allowed(sim, operation)]


@with_seeds(25, fuzz=600)
def test_a_healthy_cluster_that_fails_nothing_without_distance_fails_nothing_with_it(seeds: range) -> None:
    for seed in seeds:
        rng = random.Random(seed)
        settings = random_settings(rng)
        operations = list(random_operations(rng, 8))
        if set(outcomes(sandbox(seed, **settings | {"distance_us": 0}), operations)) == {"ok"}:
            assert set(outcomes(sandbox(seed, **settings), operations)) == {"ok"}, (seed, settings)


@with_seeds(10, fuzz=400)
def test_after_faults_what_is_ok_without_distance_is_ok_with_it(seeds: range) -> None:
    for seed in seeds:
        rng = random.Random(seed)
        settings = random_settings(rng)
        sim = sandbox(seed, **settings)
        for operation in random_operations(rng, 6):
            # From here, both have the same disks, and make the same random choices.
            near = sim.fork()
            near.apply(Configure(distance_us=0))
            node = f"n{rng.randint(1, settings['nodes'])}"
            fault = rng.choice((commands.Crash, commands.Freeze, commands.Restart, commands.Promote))(node)
            if is_allowed(sim, fault):
                sim.apply(fault)
                near.apply(fault)
            if not is_allowed(sim, operation):
                continue
            outcome = finish(sim, operation).outcome
            assert outcome == "ok" or finish(near, operation).outcome != "ok", (seed, settings, operation)
            wait(sim, 200 * MS)


@pytest.mark.parametrize("distance_us", [2_500, DISTANCE_MAX_US])
@pytest.mark.parametrize(
    ("settings", "code"),
    [
        ({"n": 3, "w": 3, "r": 3, "sloppy": True}, "_fallback"),
        ({"strategy": "cassandra", "speculate_after_us": 3 * MS}, "speculates"),
        ({"strategy": "coordinator", "w": 5, "r": 5, "retries": 1}, "retries"),
        ({"strategy": "leader", "failover_us": 6 * MS}, "campaigns"),
    ],
)
def test_a_far_node_is_not_taken_for_a_silent_one(settings: dict[str, Any], code: str, distance_us: Us) -> None:
    sim = sandbox(distance_us=0, **settings)
    wait(sim, 20 * MS)
    sim.apply(Configure(distance_us=distance_us))
    for number in range(6):
        assert outcomes(sim, [Write("AB"[number % 2], f"k{number}", "apple"), Read("B", f"k{number}")]) == ["ok"] * 2
    assert not [note for note in notes(sim) if note.endswith(code)]


def test_a_sloppy_retry_still_times_out_after_the_cluster_has_shrunk() -> None:
    sim = sandbox(strategy="coordinator", sloppy=True, retries=3, versions="clock", timeout_us=100 * MS)
    for node in ("n1", "n2", "n3", "n4", "n5"):
        sim.apply(commands.Link("A", node, loss=1))
    sim.apply(Write("A", "x", "apple"))
    write = sim.last_operation
    sim.apply(Configure(n=1, w=1, r=1))
    for node in ("n5", "n4", "n3"):
        sim.apply(commands.RemoveNode(node))
        wait(sim, 30 * MS)
    wait(sim, 2_000 * MS)
    state = sim.get("operation", write)
    assert isinstance(state, OperationState)
    assert state.outcome == "unknown"


def test_a_leader_waits_for_a_far_follower_that_needs_earlier_entries() -> None:
    sim = sandbox(strategy="leader", latency="EVEN")
    sim.apply(commands.Link("n1", "n5", cut=True))
    finish(sim, Write("A", "x", "apple"))
    wait(sim, 10 * MS)
    sim.apply(commands.Heal())
    assert finish(sim, Write("A", "x", "plum", w=5)).outcome == "ok"


@pytest.mark.parametrize("leader", ["n2", "n5"])
@pytest.mark.parametrize("client", ["A", "B"])
def test_the_first_write_after_a_promotion_is_ok(client: str, leader: str) -> None:
    for seed in range(10):
        sim = sandbox(seed, strategy="leader", latency="EVEN", w=4)
        # n1 and the next leader have a write that the others have missed.
        others = tuple({"n2", "n3", "n4", "n5"} - {leader})
        sim.apply(commands.Partition((("A", "B", "n1", leader), tuple(sorted(others)))))
        finish(sim, Write("A", "x", "apple"))
        for command in (commands.Crash("n1"), commands.Heal(), commands.Promote(leader)):
            sim.apply(command)
        assert finish(sim, Write(client, "x", "plum")).outcome == "ok"


@pytest.mark.parametrize("distance_us", [2_500, DISTANCE_MAX_US])
def test_an_election_ends_and_its_winner_stays(distance_us: Us) -> None:
    for seed in range(3):
        sim = sandbox(seed, strategy="leader", failover_us=8 * MS, distance_us=distance_us)
        sim.apply(commands.Crash("n1"))
        wait(sim, 300 * MS)
        assert notes(sim)["leads"]
        wait(sim, 100 * MS)
        assert finish(sim, Write("A", "x", "apple")).outcome == "ok"
        assert not notes(sim)["campaigns"]
