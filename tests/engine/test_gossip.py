"""After a restart, a node finds the writes it missed and pulls them."""

import pytest
from msgspec import UNSET

from engine.model.changes import MessageState
from engine.model.commands import Configure, Crash, Gossip, Restart, Write
from engine.protocols.quorum.messages import GossipDelta, GossipPush
from tests.support.engine import Story


def sleep_through_a_write(story: Story) -> None:
    story.do(Crash("n2"), Write("A", "x", "apple"))
    story.wait(5)
    story.do(Restart("n2"))
    story.wait(5)
    assert story.versions() == [1, 0, 1, 1, 1], "without gossip, a restarted node stays behind"


def test_a_round_pulls_missed_writes(story: Story) -> None:
    sleep_through_a_write(story)
    story.do(Gossip("n2"))
    story.wait(2)
    assert story.versions() == [1] * 5
    assert story.notes("gossip_asks", "gossip_pulled") == [(10, "gossip_asks"), (12, "gossip_pulled")]


def test_if_a_peer_is_down_another_one_is_asked(story: Story) -> None:
    sleep_through_a_write(story)
    story.do(Crash("n1"), Crash("n3"), Crash("n4"), Gossip("n2"))
    story.wait(10)
    assert story.versions()[1] == 1
    rounds = len(story.notes("gossip_asks"))
    assert len(story.notes("gossip_refused")) == rounds - 1


def test_without_other_nodes_gossip_ends(story: Story) -> None:
    story.do(*(Crash(f"n{place}") for place in (1, 3, 4, 5)), Gossip("n2"))
    story.wait(20)
    assert len(story.notes("gossip_refused")) == 4
    assert len(story.notes("gossip_alone")) == 1
    assert story.sim.next_event_us is None


def test_a_round_for_all_is_a_round_for_each_node_that_is_up(story: Story) -> None:
    story.do(Crash("n5"), Gossip())
    assert len(story.notes("gossip_asks")) == 4


def test_with_automatic_gossip_a_restarted_node_starts_immediately(story: Story) -> None:
    story.do(Crash("n2"), Write("A", "x", "apple"), Configure(gossip_every_us=1_000_000))
    story.wait(5)
    story.do(Restart("n2"))
    story.wait(2)
    assert story.versions() == [1] * 5


def test_automatic_gossip_continues_until_it_is_stopped(story: Story) -> None:
    story.do(Configure(gossip_every_us=10_000))
    story.wait(100)
    assert len(story.notes("gossip_asks")) in range(45, 56)
    story.do(Configure(gossip_every_us=0))
    story.wait(5)
    assert story.sim.next_event_us is None


def test_a_crash_ends_the_exchange(story: Story) -> None:
    sleep_through_a_write(story)
    story.do(Gossip("n2"))
    story.wait(1)
    story.do(Crash("n2"))
    story.wait(2)
    assert story.versions()[1] == 0
    lost = [c for c in story.sim.take_changes() + story.changes if getattr(c.fields, "fate", "") == "lost"]
    assert len(lost) == 1


def exchange_many_keys(story: Story) -> list[str]:
    """Let n1 and n2 exchange 17 keys and 2 keys. Return the digests while the answer is in flight, and at the end."""
    story.do(Configure(w=1, gossip_mode="push_pull"), *(Crash(f"n{place}") for place in (2, 3, 4, 5)))
    story.play(*(Write("A", f"a{i}", "apple") for i in range(17)), Crash("n1"), Restart("n2"))
    story.play(Write("A", "x", "plum"), Write("A", "y", "plum"), Restart("n1"))
    story.do(Configure(gossip_fanout=4), Gossip("n1"))
    story.wait(1.5)
    assert story.flying("gossip_delta")
    in_flight = story.sim.digest()
    story.wait(5)
    return [in_flight, story.sim.digest()]


def test_a_batch_names_its_first_16_keys(story: Story) -> None:
    exchange_many_keys(story)
    states = (change.fields for change in [*story.changes, *story.sim.take_changes()])
    messages = (state for state in states if isinstance(state, MessageState))
    named = {message.type: (message.count, message.carried, message.requested) for message in messages}
    first = tuple(f"a{i}" for i in range(16))
    assert named["gossip_digest"] == (17, UNSET, UNSET)
    assert named["gossip_delta"] == (2, ("x", "y"), first)
    assert named["gossip_push"] == (17, first, UNSET)


def test_naming_keys_leaves_the_digest_of_a_run_as_it_was(story: Story, monkeypatch: pytest.MonkeyPatch) -> None:
    twin = Story(story.sim.fork())
    digests = exchange_many_keys(story)
    for batch in (GossipDelta, GossipPush):
        monkeypatch.delattr(batch, "batch_keys")
    assert exchange_many_keys(twin) == digests
