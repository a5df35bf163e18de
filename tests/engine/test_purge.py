"""Purged tombstones and expired values with each way to spread and order writes."""

from typing import Any

import pytest

from engine.model.commands import Compact, Configure, Crash, Delete, Read, Repair, Restart, SkipTime, Write
from engine.model.operations import TOMBSTONE
from engine.model.units import DAY, MS
from tests.support.engine import Story, story_of

PLUM, DELETE = Write("A", "x", "plum"), Delete("A", "x")
SPREADING: dict[str, dict[str, Any]] = {
    "read repair": {"read_repair": "async"},
    "gossip": {"gossip_every_us": 40 * MS},
    "merkle": {"gossip_every_us": 40 * MS, "gossip_digest": "merkle"},
    "hints": {"sloppy": True},
}


def values(story: Story) -> list[str | None]:
    records = (story.state("record", f"{node}/x") for node in story.sim.replicas_of("x"))
    return [record.value if record else None for record in records]


@pytest.mark.parametrize("how", SPREADING)
@pytest.mark.parametrize(("strategy", "versions"), [("client", "ask"), ("coordinator", "vector"), ("client", "clock")])
@pytest.mark.parametrize("days", [9, 11])
def test_a_replica_gets_the_tombstone_only_in_time(how: str, strategy: str, versions: str, days: int) -> None:
    story = story_of(4, n=3, strategy=strategy, versions=versions, tombstone_gc="timeout", **SPREADING[how])
    away = story.sim.replicas_of("x")[0]
    story.play(PLUM, Crash(away), DELETE, SkipTime(days * DAY), Restart(away), Read("B", "x", r=3))
    late = ["plum", None, None] if how == "hints" else ["plum"] * 3
    assert values(story) == ([TOMBSTONE] * 3 if days == 9 else late)


def test_a_tombstone_stays_while_it_has_a_sibling() -> None:
    story = story_of(3, versions="vector", tombstone_gc="timeout")
    story.play(PLUM, DELETE, Write("B", "x", "pear"), SkipTime(11 * DAY))
    assert [sibling.value for sibling in story.state("record", "n1/x").siblings] == ["pear", TOMBSTONE]


@pytest.mark.parametrize(("purging", "value"), [(["n1", "n2"], TOMBSTONE), (["n1", "n2", "n3"], "pear")])
def test_a_tombstone_that_is_left_covers_a_new_write(purging: list[str], value: str) -> None:
    settings = {"strategy": "coordinator", "versions": "vector", "gc_grace_us": 0, "auto_compaction": False}
    story = story_of(3, tombstone_gc="timeout", **settings)
    story.play(Write("A", "x", "plum", "n1"), Delete("A", "x", "n1"), *map(Compact, purging))
    story.play(Write("B", "x", "pear", "n1"), Repair())
    assert story.last_operation().outcome == "ok" and values(story) == [value] * 3


def test_a_tombstone_from_before_gets_the_whole_grace_period() -> None:
    story = story_of(3)
    story.play(PLUM, DELETE, SkipTime(20 * DAY), Configure(tombstone_gc="timeout"), SkipTime(9 * DAY))
    assert values(story) == [TOMBSTONE] * 3
    story.play(SkipTime(DAY))
    assert values(story) == [None] * 3


def test_merkle_trees_tell_equal_timestamps_apart() -> None:
    story = story_of(3, versions="clock", ties="cassandra", gossip_digest="merkle")
    story.play(Write("A", "x", "plum", timestamp_us=1), Crash("n3"), Delete("A", "x", timestamp_us=1), Restart("n3"))
    story.play(Configure(gossip_every_us=40 * MS))
    assert values(story) == [TOMBSTONE] * 3


def test_a_repair_needs_a_node() -> None:
    story = story_of(1)
    story.do(Crash("n1"))
    assert story.refusal(Repair()) == story.refusal(Compact()) == "no_node_up"


def test_a_leader_has_none_of_this() -> None:
    story = story_of(3, strategy="leader")
    for command in (Repair(), Compact(), SkipTime(DAY), Write("A", "x", "plum", ttl_us=1)):
        assert story.refusal(command) == "unsupported"
