"""A write takes effect once, however late a copy of its request arrives, and at whichever node."""

import pytest

from engine.model.changes import MessageState
from engine.model.commands import (
    Command,
    CompareAndSet,
    Configure,
    Crash,
    Duplicate,
    Freeze,
    Gossip,
    Hold,
    Link,
    Promote,
    Read,
    Release,
    RemoveNode,
    Restart,
    RestartAll,
    Wipe,
    Write,
)
from tests.support.engine import Story, story_of

VERSIONS = ["ask", "counter", "clock", "vector"]


def held_copy(story: Story) -> str:
    """Duplicate the only request in flight, and hold one of the two."""
    (request,) = story.flying("client_request")
    story.do(Duplicate(request), Hold(request))
    return request


def pear_stays(story: Story, late: str, via: str = "n2") -> bool:
    """Replace the value, release a late request, and return True if no write follows from it."""
    story.play(Read("B", "x", via), Write("B", "x", "pear", via))
    story.notes()
    before = len(story.changes)
    story.play(Release(late), Read("B", "x", via))
    story.notes()
    sent = {change.fields.type for change in story.changes[before:] if isinstance(change.fields, MessageState)}
    return story.last_operation().value == "pear" and not sent & {"put_request", "append"}


@pytest.mark.parametrize("versions", VERSIONS)
def test_a_node_that_refused_a_request_never_takes_a_copy(versions: str) -> None:
    story = story_of(3, strategy="coordinator", versions=versions)
    story.do(Crash("n1"), Write("A", "x", "apple", via="n1"))
    late = held_copy(story)
    story.wait(50)
    assert story.last_operation().outcome == "ok"
    story.play(Restart("n1"))
    assert pear_stays(story, late)
    assert story.notes("copy_ignored")


@pytest.mark.parametrize("ending", [Crash, RemoveNode])
def test_a_node_that_took_a_request_never_refuses_a_copy(ending: type[Crash | RemoveNode]) -> None:
    """After a refusal, the client would ask another node, which would choose a second version."""
    story = story_of(4, n=3, strategy="coordinator")
    story.do(Write("A", "x", "apple", via="n1"))
    late = held_copy(story)
    story.wait(5.5)
    story.do(Hold(*story.flying("client_reply")), ending("n1"))
    story.wait(20)
    story.play(Release(late))
    assert (story.last_operation().outcome, story.last_operation().via) == ("unknown", "n1")


def test_a_request_that_waited_at_a_frozen_node_counts_as_refused_after_a_crash() -> None:
    story = story_of(3, strategy="coordinator")
    story.do(Freeze("n1"), Write("A", "x", "apple", via="n1"))
    late = held_copy(story)
    story.wait(5)
    story.play(Crash("n1"), Restart("n1"))
    assert pear_stays(story, late)


@pytest.mark.parametrize("between", ["nothing", "writes", "crash", "wipe"])
@pytest.mark.parametrize("is_retry", [False, True])
def test_a_coordinator_never_forgets_a_request(between: str, is_retry: bool) -> None:
    story = story_of(3, strategy="coordinator", retries=1)
    story.do(Write("A", "x", "apple", via="n1"))
    if is_retry:
        (late,) = story.flying("client_request")
        story.do(Hold(late))
    else:
        late = held_copy(story)
    story.wait(400)
    assert story.last_operation().outcome == "ok"
    writes = [Write("A", "y", "bread", via="n1")] * 150
    story.play(*{"nothing": [], "writes": writes, "crash": [Crash("n1"), Restart("n1")], "wipe": [Wipe("n1")]}[between])
    assert pear_stays(story, late)


def test_a_late_retry_keeps_the_version_of_the_first_attempt() -> None:
    story = story_of(3, strategy="coordinator", retries=1)
    story.do(Write("A", "x", "apple", via="n1"))
    story.wait(5.5)
    story.do(Hold(*story.flying("client_reply")))
    story.wait(295)
    (retry,) = story.flying("client_request")
    story.do(Hold(retry))
    story.play(*[Write("A", "y", "bread", via="n1")] * 300, Crash("n1"), Restart("n1"))
    story.play(Write("B", "x", "pear"), Release(retry), Read("B", "x"))
    assert story.last_operation().value == "pear"


def held_retry(story: Story) -> str:
    """Let the answer to the only operation arrive after its client has sent a retry, and hold that."""
    while not (replies := story.flying("client_reply")):
        story.sim.step()
    story.do(Hold(*replies))
    while not (retries := story.flying("client_request")):
        story.sim.step()
    story.do(Hold(*retries), Release(*replies))
    story.wait(5)
    return retries[0]


@pytest.mark.parametrize("versions", VERSIONS)
def test_a_retry_after_a_crash_does_not_repeat_a_write_that_was_ok(versions: str) -> None:
    story = story_of(3, strategy="coordinator", versions=versions, retries=1)
    story.do(Write("A", "x", "apple", via="n1"))
    retry = held_retry(story)
    assert story.last_operation().outcome == "ok"
    story.play(Crash("n1"), Restart("n1"))
    assert pear_stays(story, retry)


@pytest.mark.parametrize(
    ("down", "command"),
    [
        (["n2", "n3"], Write("A", "x", "apple", via="n1")),
        (["n2", "n3"], CompareAndSet("A", "x", "apple", "pear", via="n1")),
        ([], CompareAndSet("A", "x", "apple", "pear", via="n1")),
    ],
)
def test_a_retry_after_a_crash_does_not_apply_what_was_refused(down: list[str], command: Command) -> None:
    story = story_of(3, strategy="cassandra", versions="clock", retries=1)
    story.play(*map(Crash, down))
    story.do(command)
    retry = held_retry(story)
    assert story.last_operation().outcome == "fail" if down else story.last_operation().applied is False
    story.play(Crash("n1"), RestartAll())
    assert pear_stays(story, retry)


@pytest.mark.parametrize("strategy", ["client", "coordinator", "cassandra"])
@pytest.mark.parametrize("second", ["A", "B"])
def test_replicas_agree_on_two_writes_with_one_timestamp(strategy: str, second: str) -> None:
    story = story_of(2, strategy=strategy, n=2, w=1, r=1, write_level="ONE", versions="clock", hint_window_us=0)
    story.play(Crash("n2"), Write("A", "x", "apple", via="n1", timestamp_us=7), Restart("n2"))
    story.play(Write(second, "x", "pear", via="n1", timestamp_us=7), Gossip())
    assert [story.sim.get("record", f"{node}/x").value for node in ("n1", "n2")] == ["pear", "pear"]


def test_a_leader_does_not_bring_back_a_lost_write() -> None:
    story = story_of(3, strategy="leader", w=1)
    story.do(Write("A", "x", "apple", via="n1"))
    late = held_copy(story)
    story.wait(1.5)
    story.do(*map(Hold, story.flying("append")))
    story.play(Promote("n2"), Promote("n1"))
    assert pear_stays(story, late, via="n1")


def test_remembering_requests_takes_no_more_memory_over_time() -> None:
    story = story_of(3, strategy="coordinator")
    story.play(*[Write("A", "x", "apple", via="n1")] * 200)
    assert len(story.sim._cluster.nodes["n1"].storage.chosen) < 110


def test_a_second_copy_of_a_redirect_does_not_fail_the_write() -> None:
    story = story_of(3, strategy="leader")
    story.play(Gossip("n1"), Link("n2", "A", duplicate=1.0), Write("A", "x", "apple", via="n2"))
    assert story.last_operation().outcome == "ok"


def test_an_own_quorum_does_not_apply_to_a_larger_n() -> None:
    story = story_of(5, strategy="coordinator", n=3, write_to="exact", timeout_us=10_000_000)
    story.do(Write("A", "x", "apple", w=2))
    (late,) = story.flying("client_request")
    story.play(Hold(late), Configure(n=5, w=3, r=3), Release(late))
    assert (story.last_operation().outcome, sum(story.versions())) == ("ok", 3)
