"""Switch the strategy of a cluster that has data, and let the versions count up for all writers."""

import random

import pytest

from engine import SCENARIOS, Refused, Simulation
from engine.model.changes import MessageState, NodeState, RecordState, operations_in
from engine.model.commands import (
    AddNode,
    Command,
    Configure,
    Crash,
    Delete,
    Gossip,
    Heal,
    Partition,
    Promote,
    Read,
    Restart,
    RestartAll,
    Wipe,
    Write,
)
from tests.support.engine import Story, story_of
from webapp.i18n.catalog import sentence

STRATEGIES = ("client", "coordinator", "leader")
NODES = [f"n{place}" for place in range(1, 6)]


def sandbox(seed: int = 1) -> Story:
    return Story(Simulation(SCENARIOS["five-nodes"], seed))


def disks(story: Story) -> dict[str, tuple[str, int]]:
    records = (change for change in story.sim.snapshot() if isinstance(change.fields, RecordState))
    return {change.id: (change.fields.value, change.fields.version.counter) for change in records}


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
    assert set(disks(story).values()) == {("plum", 4)}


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


def obstacle(story: Story, strategy: str, **more: object) -> object:
    """Return why a switch is refused, after checking that the reason has its own sentence, and nothing has changed."""
    digest = story.sim.digest()
    with pytest.raises(Refused, match="not_portable") as refusal:
        story.do(Configure(strategy=strategy, **more))
    facts = refusal.value.facts
    assert sentence("refused.not_portable", facts) != sentence("refused.not_portable", {"strategy": strategy})
    assert story.sim.digest() == digest
    return facts["obstacle"]


MAJORITY_DOWN = Crash("n1"), Crash("n2"), Crash("n3")
MISSED_IN_TURN = Crash("n1"), Write("A", "x", "fig"), Restart("n1"), Crash("n2"), Write("A", "y", "kiwi")


@pytest.mark.parametrize(
    ("settings", "commands", "reason"),
    [
        ({"versions": "vector"}, (), "versions"),
        ({"versions": "clock"}, (), "versions"),
        ({}, (Write("A", "y", "fig", ttl_us=10**9),), "dates"),
        ({"tombstone_gc": "timeout"}, (Delete("A", "x"),), "dates"),
        ({"n": 3, "w": 2, "r": 2}, (), "too_few_copies"),
        ({"strategy": "cassandra"}, (Crash("n2"), Write("A", "x", "fig")), "hint"),
        ({"strategy": "cassandra"}, (Read("A", "x", level="SERIAL"),), "acceptor"),
        ({}, MISSED_IN_TURN, "diverged"),
    ],
)
def test_a_leader_refuses_data_that_it_cannot_keep(
    settings: dict[str, object], commands: tuple[Command, ...], reason: str
) -> None:
    story = story_of(5, **settings)
    story.play(Write("A", "x", "apple"), *commands)
    assert obstacle(story, "leader") == reason


@pytest.mark.parametrize(("lacks_x", "lacks_y"), [("n1", "n2"), ("n2", "n3"), ("n3", "n1")])
def test_two_nodes_have_diverged_even_if_the_third_has_everything(lacks_x: str, lacks_y: str) -> None:
    story = story_of(3, versions="counter", w=2, r=2)
    story.play(Crash(lacks_x), Write("A", "x", "fig"), Restart(lacks_x))
    story.play(Crash(lacks_y), Write("A", "y", "kiwi"), Restart(lacks_y))
    assert obstacle(story, "leader") == "diverged"


def test_a_switch_waits_until_the_data_has_moved() -> None:
    story = story_of(5)
    story.play(Write("A", "x", "apple"), *MAJORITY_DOWN, AddNode())
    assert obstacle(story, "coordinator") == "members_changing"


def test_n_only_changes_on_request_and_without_data() -> None:
    story = story_of(5, n=3)
    assert obstacle(story, "leader") == "too_few_copies"
    story.sim.fork().apply(Configure(strategy="leader", n=5))
    story.play(Write("A", "x", "apple"))
    assert obstacle(story, "leader", n=5) == "other_replicas"


def test_nodes_that_have_caught_up_can_follow_a_leader() -> None:
    story = sandbox()
    story.play(*MISSED_IN_TURN, Restart("n2"), *[Gossip()] * 4, Configure(strategy="leader"))
    assert leaders(story) == ["n1"]


def test_an_ok_write_on_crashed_nodes_is_neither_erased_nor_brought_back() -> None:
    story = sandbox()
    story.play(Configure(strategy="leader"), Write("A", "x", "apple"), Crash("n4"), Crash("n5"))
    story.play(Write("A", "x", "plum"), *MAJORITY_DOWN, Restart("n5"), Promote("n5"))
    assert obstacle(story, "client") == "replaced_leader"


def test_a_cluster_with_timestamps_can_try_cassandra_and_come_back() -> None:
    story = story_of(5, n=3, versions="clock")
    story.play(Write("A", "x", "apple"), Configure(strategy="cassandra"), Write("A", "x", "plum"))
    story.play(Configure(strategy="client"), Read("B", "x"))
    assert story.last_operation().value == "plum"


def test_a_wiped_node_can_be_the_first_leader() -> None:
    story = story_of(3, failover_us=50_000)
    story.play(Read("A", "x"), Wipe("n1"), Wipe("n2"), Wipe("n3"), Configure(strategy="leader"))
    story.play(Crash("n1"), Write("A", "x", "apple"))
    assert story.last_operation().outcome == "ok"


def test_the_shared_counter_skips_a_version_that_a_failover_has_lost() -> None:
    story = story_of(3, strategy="leader", versions="counter", w=1, session="version")
    story.play(Write("A", "x", "apple"), Crash("n2"), Crash("n3"), Write("A", "x", "plum"), Crash("n1"))
    story.play(Restart("n2"), Restart("n3"), Promote("n2"), Restart("n1"), Gossip(), Configure(strategy="client"))
    story.play(Write("A", "x", "fig"), Read("A", "x"))
    assert (story.last_operation().value, story.versions()[:3]) == ("fig", [3, 3, 3])


def random_command(rng: random.Random, value: str, *more: Command) -> Command:
    side = rng.sample([*NODES, "A", "B"], 3)
    cut = Partition((tuple(side), tuple(actor for actor in (*NODES, "A", "B") if actor not in side)))
    writes = [Write(client, "x", value) for client in "AABB"]
    return rng.choice([*writes, Crash(rng.choice(NODES)), Restart(rng.choice(NODES)), cut, Heal(), Gossip(), *more])


@pytest.mark.slow
@pytest.mark.parametrize("strategy", ["client", "coordinator"])
def test_versions_count_up_with_any_crashes_and_cuts(strategy: str) -> None:
    for seed in range(8):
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
    for seed in range(6):
        story, rng = sandbox(seed), random.Random(seed)
        story.do(Configure(versions=versions))
        switches = [Configure(strategy=name) for name in STRATEGIES]
        for number in range(40):
            promotions = [Promote(rng.choice(NODES))] * (seed % 2)
            command, before = random_command(rng, f"w{number}", *switches, *promotions), disks(story)
            assert command not in switches or promotions or not story.refusal(command)
            if not story.refusal(command):
                story.do(command)
            assert command not in switches or disks(story) == before
            story.wait(rng.choice((0, 0.5, 2, 10)))
        story.play(*(command for command in (Heal(), RestartAll()) if not story.refusal(command)), *[Gossip()] * 12)
        assert len({disks(story).get(f"{node}/x") for node in NODES}) == 1, seed


def test_a_hint_is_still_delivered_after_a_switch_to_a_strategy_without_failure_detection() -> None:
    story = story_of(3, strategy="cassandra")
    story.do(Crash("n2"), Write("A", "x", "apple", via="n1"))
    story.wait(50)
    assert story.state("hint", "n1/n2/x")
    story.do(Configure(strategy="client"), Restart("n2"))
    story.wait(500)
    assert story.state("record", "n2/x").value == "apple"
