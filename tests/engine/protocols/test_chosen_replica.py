"""A read that names its replica."""

import pytest

from engine.model.commands import Crash, Read, Restart, Write
from tests.support.engine import Story, story_of

NODES = ["n1", "n2", "n3", "n4", "n5"]


def result_of(story: Story, read: Read) -> str | None:
    story.play(read)
    story.wait(1_000)
    state = story.last_operation()
    return state.value if state.outcome == "ok" else state.outcome


@pytest.mark.parametrize("strategy", ["client", "coordinator"])
@pytest.mark.parametrize("via", [None, "n1"])
def test_only_that_replica_answers(strategy: str, via: str | None) -> None:
    story = story_of(5, strategy=strategy)
    story.play(Write("A", "x", "apple"), Crash("n5"), Write("A", "x", "plum", via="n1"))
    assert result_of(story, Read("B", "x", via=via, read_from="n5")) == "fail"
    story.play(Restart("n5"))
    for _ in range(3):
        found = [result_of(story, Read("B", "x", via=via, read_from=node)) for node in NODES]
        assert found == ["plum", "plum", "plum", "plum", "apple"]


@pytest.mark.parametrize(
    "settings", [{"strategy": "client"}, {"strategy": "coordinator"}, {"strategy": "leader"}, {"sloppy": True, "n": 3}]
)
def test_no_other_node_answers_for_one_that_is_down(settings: dict[str, object]) -> None:
    story = story_of(5, retries=2, **settings)
    story.play(Write("A", "x", "apple"))
    replica = NODES[4 - story.versions()[::-1].index(1)]
    story.play(Crash(replica))
    assert result_of(story, Read("B", "x", read_from=replica)) == "fail"
    assert story.last_operation().code != "no_leader"


def test_only_the_replicas_of_a_key_can_be_named() -> None:
    story = story_of(5, n=2, w=2, r=1)
    story.play(Write("A", "x", "apple"))
    refusals = [story.refusal(Read("B", "x", read_from=node)) for node in NODES]
    assert refusals == [None if version else "not_replica" for version in story.versions()]


@pytest.mark.parametrize(
    ("settings", "read", "code"),
    [
        ({}, Read("B", "x", read_from="n9"), "unknown_node"),
        ({}, Read("B", "x", r=2, read_from="n1"), "invalid"),
        ({"strategy": "leader"}, Read("B", "x", via="n2", read_from="n3"), "invalid"),
        ({"session": "sticky"}, Read("B", "x", read_from="n1"), "sticky_session"),
        ({"strategy": "cassandra"}, Read("B", "x", read_from="n1"), "unsupported"),
    ],
)
def test_what_is_refused(settings: dict[str, object], read: Read, code: str) -> None:
    assert story_of(5, **settings).refusal(read) == code
