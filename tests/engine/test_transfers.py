"""The engine says why a node has got a record that no write sent it, and why it has dropped one."""

from itertools import pairwise
from typing import Any

import pytest

from engine.model.changes import MessageState, TransferState
from engine.model.commands import AddNode, Command, Configure, Crash, Gossip, Hold, Read, Repair, Restart, Write
from tests.support.engine import Story, story_of


def transfers(story: Story) -> list[tuple[str, str, str | None]]:
    """Return the node, the cause, and the source of each one. The change of its record has to follow it."""
    story.notes()
    found = []
    for change, following in pairwise(story.changes):
        if isinstance(change.fields, TransferState):
            assert (following.kind, following.id) == ("record", f"{change.id}/{change.fields.key}")
            assert (following.fields is None) == (change.fields.cause == "drop")
            found.append((change.id, change.fields.cause, change.fields.source))
    return found


def causes_of_messages(story: Story) -> set[object]:
    states = (change.fields for change in story.changes if isinstance(change.fields, MessageState))
    return {state.cause or None for state in states if state.type.startswith(("gossip", "merkle"))}


def n2_is_behind(**settings: Any) -> Story:
    story = story_of(2, n=2, w=1, r=2, versions="counter", **settings)
    story.play(Crash("n2"), Write("A", "x", "apple"), Restart("n2"))
    return story


@pytest.mark.parametrize(
    ("settings", "command", "cause", "source"),
    [
        ({"gossip_mode": "pull"}, Gossip(), "gossip", "n1"),
        ({"gossip_mode": "push"}, Gossip(), "gossip", "n1"),
        ({"read_repair": "async"}, Read("B", "x"), "read_repair", "B"),
        ({"read_repair": "async", "strategy": "coordinator"}, Read("B", "x", via="n1"), "read_repair", "n1"),
        ({}, Repair("n1"), "full_repair", "n1"),
        ({}, Repair("n2"), "full_repair", "n1"),
    ],
)
def test_a_node_that_catches_up_names_the_cause(
    settings: dict[str, Any], command: Command, cause: str, source: str
) -> None:
    story = n2_is_behind(**settings)
    assert transfers(story) == []
    story.play(command)
    assert transfers(story) == [("n2", cause, source)]
    assert story.state("transfer", "n2").operation == ("op2" if cause == "read_repair" else None)
    assert causes_of_messages(story) <= {None}


@pytest.mark.parametrize("digest", ["versions", "merkle"])
def test_a_catch_up_is_not_gossip(digest: str) -> None:
    story = n2_is_behind(catch_up_on_restart=True, gossip_digest=digest)
    assert transfers(story) == [("n2", "catch_up", "n1")]
    assert causes_of_messages(story) == {"catch_up"}


def test_a_hint_comes_from_its_fallback() -> None:
    story = story_of(3, n=2, w=2, r=1, sloppy=True)
    story.play(Read("A", "x"))
    replicas = story.state("replicas", "x").nodes
    (fallback,) = {"n1", "n2", "n3"} - set(replicas)
    story.play(Crash(replicas[0]), Write("A", "x", "apple"), Restart(replicas[0]))
    assert transfers(story) == [(replicas[0], "hint", fallback)]


def test_a_new_replica_gets_a_move_and_the_old_one_drops_its_copy() -> None:
    story = story_of(5, n=5)
    story.play(Write("A", "x", "apple"), AddNode())
    assert transfers(story) == [("n6", "move", "n2"), ("n3", "drop", None)]
    assert causes_of_messages(story) == {"move"}


def test_a_former_replica_moves_its_record_to_one_that_lacks_it() -> None:
    story = story_of(3, n=3, w=1, r=1)
    story.play(Crash("n2"), Write("A", "x", "apple"), Restart("n2"), Configure(n=2))
    assert {cause for _, cause, _ in transfers(story)} == {"move", "drop"}


def test_a_write_back_is_a_read_repair() -> None:
    story = story_of(3, n=3, w=2, r=2, read_repair="blocking")
    story.play(Crash("n2"), Write("A", "x", "apple"), Restart("n2"), Crash("n3"), Read("B", "x"))
    assert transfers(story) == [("n2", "read_repair", "B")]


def test_the_log_names_a_held_message_of_a_move_for_its_cause() -> None:
    story = story_of(2, n=1, w=1, r=1)
    story.play(Write("A", "x", "apple"))
    story.do(Configure(n=2))
    story.play(Hold(story.flying("gossip_digest")[0]))
    story.notes()
    (held,) = (change.fields for change in story.changes if getattr(change.fields, "code", "") == "held")
    assert held.facts["type"] == "by.move"
