"""In random runs with every strategy, a switch changes neither a disk nor n, and no two writes share a version."""

import random
from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest

from engine import Simulation
from engine.model import commands
from engine.model.changes import MessageState, OperationState, RecordState
from engine.model.commands import Command, Configure
from engine.model.operations import writes
from engine.model.units import DAY
from engine.model.values import Version
from tests.support.engine import Story, story_of
from tests.support.seeds import IS_FUZZING, with_seeds

STRATEGIES = ("client", "coordinator", "leader", "cassandra")


def random_cluster(rng: random.Random, versions: str) -> Story:
    nodes = rng.choice((2, 3, 3, 5))
    strategy = rng.choice(STRATEGIES)
    n = nodes if strategy == "leader" or rng.random() < 0.8 else nodes - 1
    return story_of(
        nodes,
        strategy=strategy,
        versions=versions,
        n=n,
        w=rng.randint(1, n),
        r=rng.randint(1, n),
        sloppy=rng.random() < 0.3,
        failover_us=rng.choice((0, 0, 20_000)),
        tombstone_gc=rng.choice(("never", "timeout")),
        gc_grace_us=rng.choice((0, 5_000, DAY)),
        timeout_us=10_000,
    )


def random_commands(story: Story, rng: random.Random) -> Iterator[Command]:
    """Yield commands that may be refused, and let some time pass after each."""
    nodes = [change.id for change in story.sim.snapshot() if change.kind == "node"]
    for number in range(60):
        node = rng.choice(nodes)
        client = rng.choice("AB")
        key = rng.choice("xxxy")
        others = tuple(other for other in nodes if other != node)
        operations = [commands.Write(client, key, f"w{number}", node)] * 3 + [commands.Delete(client, key)]
        faults = [commands.Crash(node), commands.Wipe(node), commands.Freeze(node), commands.Promote(node)]
        faults += [commands.Partition(((node,), others)), commands.Skew(node, rng.randint(-9_000, 9_000))]
        repairs = [commands.RestartAll(), commands.Thaw(node), commands.Heal(), commands.Gossip()]
        rest = [commands.Read(client, key), commands.SkipTime(DAY), Configure(strategy=rng.choice(STRATEGIES))]
        yield rng.choice(rng.choice((operations, faults, repairs, rest)))
        story.wait(rng.choice((0, 1.5, 5, 30)))


def data_of(sim: Simulation) -> dict[object, Any]:
    """Return n, what the picture shows on the disks, and the records that are really there."""
    shown = {(one.kind, one.id): one.fields for one in sim.snapshot() if one.kind in ("record", "hint", "acceptor")}
    stored = {name: dict(node.storage.records) for name, node in sim._cluster.nodes.items()}
    return {"n": sim._cluster.settings.n, **shown, **stored}


@pytest.mark.slow
@with_seeds(20, fuzz=80)
def test_a_switch_changes_no_disk_and_most_are_accepted(seeds: range) -> None:
    tried: Counter[str] = Counter()
    accepted: Counter[str] = Counter()
    for seed in seeds:
        rng = random.Random(seed)
        story = random_cluster(rng, rng.choice(("counter", "ask") * 3 + ("clock", "vector")))
        for command in random_commands(story, rng):
            before = data_of(story.sim)
            strategy = story.sim._cluster.settings.strategy
            is_accepted = not story.refusal(command)
            if is_accepted:
                story.do(command)
            if isinstance(command, Configure) and command.strategy != strategy:
                assert data_of(story.sim) == before, seed
                way = {strategy: "from", command.strategy: "to"}.get("leader", "leaderless")
                tried[way] += 1
                accepted[way] += is_accepted
    assert accepted["leaderless"] == tried["leaderless"]
    assert IS_FUZZING or accepted["from"] > 0.4 * tried["from"]
    assert IS_FUZZING or accepted["to"] > 0.3 * tried["to"]


@pytest.mark.slow
@with_seeds(6, fuzz=60)
@pytest.mark.parametrize("versions", ["counter", "ask", "clock", "vector"])
def test_no_two_writes_have_the_same_version(versions: str, seeds: range) -> None:
    for seed in seeds:
        rng = random.Random(seed)
        story = random_cluster(rng, versions)
        for command in random_commands(story, rng):
            if not story.refusal(command):
                story.do(command)

        owners: dict[object, str] = {}
        for write, key, version in issued_versions(story):
            # The picture only shows the number, which the shared counter never repeats.
            name = version.counter if versions == "counter" else version
            assert owners.setdefault((key, name), write) == write, seed


def issued_versions(story: Story) -> Iterator[tuple[str, str, Version]]:
    """Yield each write with its key and version, wherever it turns up: on a disk, in a message, or at its client."""
    for change in story.sim.take_changes():
        match change.fields:
            case RecordState(key=key, version=version, write=write):
                yield write, key, version
            case MessageState(type="put_request", operation=str(write), key=str(key), version=Version() as version):
                yield write, key, version
            case OperationState(type=kind, key=key, version=Version() as version) if writes(kind):
                yield change.id, key, version
