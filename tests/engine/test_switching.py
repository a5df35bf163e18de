"""Switch the strategy of a cluster that has data, and let the versions count up for all writers."""

import random

import pytest

from engine import SCENARIOS, Simulation
from engine.model.changes import MessageState, NodeState, RecordState, operations_in
from engine.model.commands import (
    AddNode,
    Command,
    Configure,
    Crash,
    Gossip,
    Heal,
    Partition,
    Promote,
    Read,
    Restart,
    RestartAll,
    Write,
)
from tests.support.engine import Story, story_of

STRATEGIES = ("client", "coordinator", "leader")
NODES = [f"n{place}" for place in range(1, 6)]


def sandbox(seed: int = 1) -> Story:
    return Story(Simulation(SCENARIOS["five-nodes"], seed))


def disks(story: Story) -> dict[str, tuple[str, int]]:
    records = (change for change in story.sim.snapshot() if isinstance(change.fields, RecordState))
    return {change.id: (change.fields.value, change.fields.version.counter) for change in records}  # type: ignore[union-attr]


def leaders(story: Story) -> list[str]:
    return [
        change.id
        for change in story.sim.snapshot()
        if isinstance(change.fields, NodeState) and change.fields.role == "leader"
    ]


def test_a_write_fails_without_its_leader_and_is_ok_without_any() -> None:
    story = sandbox()
    story.play(Write("A", "x", "apple"), Configure(strategy="leader"), Write("A", "x", "plum"))
    assert [answer.node for answer in story.last_operation().answers] == ["n1"]
    story.play(Crash("n1"), Write("A", "x", "mango"))
    assert (story.last_operation().code, leaders(story)) == ("no_leader", ["n1"])
    story.play(Configure(strategy="client"), Write("A", "x", "mango"))
    assert (story.last_operation().outcome, leaders(story), story.versions()) == ("ok", [], [2, 3, 3, 3, 3])


def test_a_node_with_the_newest_data_becomes_the_leader() -> None:
    story = sandbox()
    story.play(Write("A", "x", "apple"), Crash("n1"), Write("B", "x", "plum"), Restart("n1"), Crash("n2"))
    story.play(Configure(strategy="leader"))
    assert (leaders(story), story.versions()) == (["n3"], [1, 2, 2, 2, 2])
    story.play(Gossip())
    assert story.versions() == [2] * 5
    assert story.state("node", "n1").leader == "n3"


@pytest.mark.parametrize("strategy", STRATEGIES)
def test_an_operation_in_progress_ends_as_unknown(strategy: str) -> None:
    story = story_of(3, strategy=strategy, versions="counter")
    story.do(Write("A", "x", "apple"))
    story.wait(1.5)
    story.play(Configure(strategy="coordinator" if strategy == "client" else "client"))
    assert (story.last_operation().outcome, story.last_operation().code) == ("unknown", "interrupted")


def test_the_writes_of_a_replaced_leader_stay_lost() -> None:
    story = sandbox()
    story.play(Configure(strategy="leader"), Write("A", "x", "apple"), Partition((("n1", "A"), (*NODES[1:], "B"))))
    story.play(Write("A", "x", "fig", via="n1"), Write("A", "x", "kiwi", via="n1"), Promote("n2"))
    story.play(Write("B", "x", "plum", via="n2"), Heal(), Configure(strategy="client"), *[Gossip()] * 4)
    assert set(disks(story).values()) == {("plum", 2)}


@pytest.mark.parametrize("way", [["leader"], ["leader", "client"]])
def test_a_version_that_no_node_has_is_not_used_again(way: list[str]) -> None:
    story = sandbox()
    story.do(Write("A", "x", "apple"))
    story.play(*(Configure(strategy=strategy) for strategy in way), Write("A", "x", "plum"))
    assert story.versions() == [2] * 5


def test_the_ballots_of_serial_reads_are_not_versions() -> None:
    story = story_of(3, strategy="cassandra", versions="counter", read_level="SERIAL")
    story.play(Write("A", "x", "apple", via="n1"), Read("A", "x", via="n1"))
    story.play(Write("A", "x", "plum", via="n1"), Write("B", "x", "pear", via="n2"))
    assert set(disks(story).values()) == {("pear", 3)}


def test_a_session_still_knows_what_it_has_seen() -> None:
    story = story_of(3, versions="counter", w=1, r=1, session="version")
    story.play(Crash("n2"), Crash("n3"), Write("A", "x", "apple"), RestartAll(), Crash("n1"))
    story.play(Configure(strategy="coordinator"), Read("A", "x"))
    assert story.last_operation().code == "too_old"


@pytest.mark.parametrize(
    ("settings", "commands"),
    [
        ({"versions": "vector"}, ()),
        ({"versions": "clock"}, ()),
        ({}, (Write("A", "y", "fig", ttl_us=10**9),)),
        ({"n": 3, "w": 2, "r": 2, "sloppy": True}, (Crash("n2"), Crash("n3"), Write("A", "x", "fig"))),
        ({}, (Partition((("n1", "n2", "n3"), ("n4", "n5"))), Crash("n1"), Crash("n2"), Crash("n3"), AddNode())),
    ],
)
def test_a_leader_refuses_data_that_it_cannot_keep(settings: dict[str, object], commands: tuple[Command, ...]) -> None:
    story = story_of(5, **settings)
    story.play(Write("A", "x", "apple"), *commands)
    assert story.refusal(Configure(strategy="leader", n=story.state("cluster", "cluster").nodes)) == "not_portable"


def random_command(rng: random.Random, value: str, *more: Command) -> Command:
    side = rng.sample([*NODES, "A", "B"], 3)
    cut = Partition((tuple(side), tuple(actor for actor in (*NODES, "A", "B") if actor not in side)))
    writes = [Write(client, "x", value) for client in "AABB"]
    return rng.choice([*writes, Crash(rng.choice(NODES)), Restart(rng.choice(NODES)), cut, Heal(), Gossip(), *more])


@pytest.mark.slow
@pytest.mark.parametrize("strategy", ["client", "coordinator"])
def test_versions_count_up_with_any_crashes_and_cuts(strategy: str) -> None:
    for seed in range(40):
        story, rng = sandbox(seed), random.Random(seed)
        story.do(Configure(strategy=strategy))
        for number in range(30):
            if not story.refusal(command := random_command(rng, f"w{number}")):
                story.do(command)
            story.wait(rng.choice((0, 0.5, 2, 10)))
        changes = story.sim.take_changes()
        puts = (change.fields for change in changes if isinstance(change.fields, MessageState))
        sent = dict.fromkeys((put.operation, put.version) for put in puts if put.type == "put_request")
        assert [version and version.counter for _, version in sent] == list(range(1, len(sent) + 1))
        assert len(dict(sent.keys())) == len(sent), "a write got a second version"
        assert all(
            answer.reply_kind != "stale" for state in operations_in(changes).values() for answer in state.answers
        )


@pytest.mark.slow
@pytest.mark.parametrize("versions", ["counter", "ask"])
def test_every_switch_keeps_the_data_and_the_nodes_still_converge(versions: str) -> None:
    for seed in range(40):
        story, rng = sandbox(seed), random.Random(seed)
        story.do(Configure(versions=versions))
        switches, has_promoted = [Configure(strategy=name) for name in STRATEGIES], False
        for number in range(40):
            promotions = [Promote(rng.choice(NODES))] * (seed % 2)
            command, before = random_command(rng, f"w{number}", *switches, *promotions), disks(story)
            assert command not in switches or not story.refusal(command)
            if not story.refusal(command):
                story.do(command)
            # Only a replaced leader's writes can go.
            has_promoted = has_promoted or isinstance(command, Promote)
            assert command not in switches or has_promoted or disks(story) == before
            story.wait(rng.choice((0, 0.5, 2, 10)))
        story.play(*(command for command in (Heal(), RestartAll()) if not story.refusal(command)), *[Gossip()] * 12)
        assert len({disks(story).get(f"{node}/x") for node in NODES}) == 1, seed
