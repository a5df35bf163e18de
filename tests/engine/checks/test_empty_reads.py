"""The verdict and the stale reads of runs in which values expire and tombstones are purged."""

from contextlib import suppress
from random import Random
from typing import Any

import pytest

from engine.checks import from_changes, linearizable, sessions
from engine.checks.judge import verdict_of
from engine.checks.linearizability.monitor import LiveVerdict
from engine.checks.sessions import LiveSessions
from engine.checks.stale_reads import LiveStaleReads
from engine.model.changes import SessionState, VerdictState
from engine.model.commands import (
    Command,
    CompareAndSet,
    Crash,
    Delete,
    Link,
    Read,
    Repair,
    Restart,
    Skew,
    SkipTime,
    Slow,
    Wipe,
    Write,
)
from engine.model.outcomes import Refused
from engine.model.units import DAY, HOUR, MS
from tests.judge.linearizability import is_linearizable
from tests.judge.observations import observe
from tests.support.engine import Story, story_of
from tests.support.seeds import with_seeds

PLUM, READ, LATER = Write("A", "x", "plum"), Read("A", "x"), SkipTime(11 * DAY)
FIG, SHORT_FIG = Write("A", "x", "fig", ttl_us=HOUR), Write("A", "x", "fig", ttl_us=600 * MS)
WIPE = [Wipe("n1"), Wipe("n2"), Wipe("n3")]
RUNS: dict[str, tuple[list[Command], str]] = {
    "expired": ([SHORT_FIG, READ, READ], "ok"),
    "expired and purged": ([PLUM, FIG, READ, SkipTime(HOUR), READ, LATER, READ], "ok"),
    "expired twice": ([FIG, LATER, READ, FIG, READ, LATER, READ], "ok"),
    "expired and deleted": ([FIG, LATER, Delete("B", "x"), READ], "ok"),
    "purged": ([PLUM, Delete("B", "x"), LATER, READ], "ok"),
    "lost before it expires": ([FIG, *WIPE, READ], "violated"),
    "lost after another has expired": ([FIG, LATER, PLUM, *WIPE, READ], "violated"),
    "back after a purge": ([PLUM, Crash("n3"), Delete("A", "x"), LATER, Restart("n3"), Repair(), READ], "violated"),
    "back after an expiry": ([PLUM, Crash("n3"), FIG, LATER, READ, Restart("n3"), Repair(), READ], "violated"),
    "a failed delete or an expiry": ([FIG, Crash("n1"), Delete("B", "x", w=3), Restart("n1"), LATER, READ], "ok"),
}


@pytest.mark.parametrize("name", RUNS)
@pytest.mark.parametrize("strategy", ["client", "coordinator"])
def test_an_empty_read_is_only_right_after_an_expiry_or_a_delete(name: str, strategy: str) -> None:
    steps, word = RUNS[name]
    story = story_of(3, strategy=strategy, versions="clock", tombstone_gc="timeout")
    story.play(*steps)
    changes = story.sim.take_changes()
    history = from_changes(changes)
    watched = LiveVerdict().watch(LiveStaleReads().watch(LiveSessions().watch(changes)))
    live = [change.fields for change in watched if isinstance(change.fields, VerdictState)]
    assert live[-1].word == linearizable(history).word == word
    for kind in ("stale_read", "session"):
        assert any(change.kind == kind for change in watched) == (word == "violated")
    assert sessions(history)["read_your_writes"].word == word
    verdict = verdict_of("stays_deleted", changes, story.sim)
    assert (verdict.word == "violated") == (name == "back after a purge")


@pytest.mark.parametrize(("between", "word"), [([SkipTime(HOUR)], "ok"), ([], "ok"), (WIPE, "violated")])
def test_a_lease_can_be_taken_once_it_has_expired(between: list[Command], word: str) -> None:
    story = story_of(3, strategy="cassandra", versions="clock")
    story.play(FIG, *between, CompareAndSet("B", "x", "pear"), CompareAndSet("A", "x", "lime"), READ)
    changes = story.sim.take_changes()
    live = [change.fields for change in LiveVerdict().watch(changes) if isinstance(change.fields, VerdictState)]
    assert story.last_operation().value == ("pear" if between else "fig")
    assert live[-1].word == linearizable(from_changes(changes)).word == word


def test_a_value_that_expires_during_a_compare_and_set_violates_linearizability() -> None:
    story = story_of(2, strategy="cassandra", versions="clock", write_level="ALL", read_level="ALL")
    story.play(FIG)
    for command, ms in ((CompareAndSet("A", "x", "pear", "fig"), 3), (Read("B", "x"), 0.5), (SkipTime(HOUR), 400)):
        story.do(command)
        story.wait(ms)
    changes = story.sim.take_changes()
    live = [change.fields for change in LiveVerdict().watch(changes) if isinstance(change.fields, VerdictState)]
    assert (story.state("operation", "op2").applied, story.state("operation", "op3").value) == (True, None)
    assert live[-1].word == linearizable(from_changes(changes)).word == "violated"


def verdicts(story: Story) -> set[str]:
    """Return the words of the live verdict and of the offline one."""
    story.notes()
    live = [change.fields for change in LiveVerdict().watch(story.changes) if isinstance(change.fields, VerdictState)]
    return {live[-1].word, linearizable(from_changes(story.changes)).word}


def test_a_value_that_comes_back_from_a_node_with_a_slow_clock_violates_linearizability() -> None:
    story = story_of(3, versions="clock", tombstone_gc="timeout")
    story.play(Skew("n3", -5000 * MS), SHORT_FIG, Crash("n3"), READ, Restart("n3"), Crash("n1"), Wipe("n2"), READ)
    assert (story.last_operation().value, verdicts(story)) == ("fig", {"violated"})


@pytest.mark.parametrize(("strategy", "versions"), [("client", "counter"), ("cassandra", "clock")])
def test_a_compare_and_set_that_races_a_value_with_a_ttl_is_explained(strategy: str, versions: str) -> None:
    story = story_of(4, strategy=strategy, versions=versions)
    story.do(CompareAndSet("B", "x", "pear"), Write("A", "x", "fig", ttl_us=100 * MS))
    story.wait(2)
    story.play(SkipTime(DAY), READ)
    assert verdicts(story) == {"ok"}


def test_a_value_does_not_expire_before_the_time_is_skipped() -> None:
    story = story_of(3, versions="clock")
    story.play(FIG, Link("A", "n3", cut=True), Link("B", "n1", cut=True), Link("B", "n2", cut=True), Slow("n3", 20))
    story.do(Read("B", "x", r=1), PLUM)
    story.wait(5)
    story.play(SkipTime(HOUR))
    read = story.state("operation", "op2")
    assert (read.outcome, read.value, verdicts(story)) == ("ok", None, {"violated"})


def random_story(seed: int, **settings: Any) -> Story:
    """Run a few operations with a few values, often at the same time."""
    rng = Random(seed)
    story = story_of(3, **settings)
    for step in range(7):
        client, value, expected = rng.choice("AB"), f"v{step % 3}", rng.choice((None, None, f"v{rng.randint(0, 2)}"))
        ttl = Write(client, "x", value, ttl_us=rng.choice((3 * MS, HOUR)))
        cas, read = CompareAndSet(client, "x", value, expected), Read(client, "x")
        others = (Write(client, "x", value), Delete(client, "x"), LATER, rng.choice(WIPE))
        with suppress(Refused):
            story.do(rng.choice((ttl, ttl, cas, cas, read, read, *others)) if step < 6 else read)
        story.wait(rng.choice((0, 0.7, 2.1, 15)))
    story.wait(400)
    return story


@with_seeds(40, fuzz=400)
def test_the_verdict_agrees_with_brute_force(seeds: range) -> None:
    words = set()
    for seed in seeds:
        strategy, versions = (("client", "clock"), ("client", "counter"), ("cassandra", "clock"))[seed % 3]
        story = random_story(seed, strategy=strategy, versions=versions, tombstone_gc="timeout")
        found = verdicts(story)
        assert found == {"ok" if is_linearizable(observe(story.changes)["x"].calls) else "violated"}, seed
        words |= found
    assert len(words) == 2


RESTARTED = [PLUM, PLUM, PLUM, Delete("A", "x"), READ, LATER]
PEAR, LIME = Write("B", "x", "pear"), Write("B", "x", "lime")
ONLY_OLD = [Crash("n1"), Crash("n2"), Restart("n3"), Read("A", "x", r=1)]


@pytest.mark.parametrize(
    ("steps", "violated"),
    [
        ([*RESTARTED, PEAR, READ, LIME, READ], set()),
        ([PLUM, PLUM, Read("B", "x"), Delete("A", "x"), LATER, PEAR, Read("B", "x")], set()),
        ([PLUM, PLUM, FIG, Read("B", "x"), LATER, PEAR, Read("B", "x")], set()),
        ([*RESTARTED, PEAR, Crash("n3"), LIME, READ, *ONLY_OLD], {"monotonic_reads"}),
        ([*RESTARTED, PEAR, READ, *WIPE, READ], {"monotonic_reads"}),
        ([*RESTARTED, PEAR, *WIPE, Read("B", "x")], {"read_your_writes"}),
    ],
)
@pytest.mark.parametrize("versions", ["ask", "counter"])
def test_sessions_when_counters_start_over(steps: list[Command], violated: set[str], versions: str) -> None:
    story = story_of(3, versions=versions, tombstone_gc="timeout")
    story.play(*steps)
    changes = story.sim.take_changes()
    live = {
        change.fields.guarantee for change in LiveSessions().watch(changes) if isinstance(change.fields, SessionState)
    }
    words = {code: verdict.word for code, verdict in sessions(from_changes(changes)).items()}
    assert live == {code for code, word in words.items() if word == "violated"} == violated
    assert "unknown" not in (words["read_your_writes"], words["monotonic_reads"])


@pytest.mark.parametrize(("later", "code"), [([], "writes_follow_reads"), ([LATER], "maybe_purged")])
def test_a_write_below_a_tombstone_is_only_unknown_after_a_purge(later: list[Command], code: str) -> None:
    story = story_of(3, versions="clock", tombstone_gc="timeout")
    story.play(Skew("B", 5000 * MS), Delete("B", "x"), READ, *later, PLUM)
    verdict = sessions(from_changes(story.sim.take_changes()))["writes_follow_reads"]
    assert (verdict.word, verdict.code) == ("unknown" if later else "violated", code)


def test_an_old_delete_that_failed_does_not_excuse_a_stale_read() -> None:
    story = story_of(3, versions="clock", tombstone_gc="timeout")
    story.play(Crash("n1"), Delete("B", "x", w=3), Restart("n1"), PEAR, Crash("n3"), PLUM, READ, *ONLY_OLD)
    changes = story.sim.take_changes()
    live = {
        change.fields.guarantee for change in LiveSessions().watch(changes) if isinstance(change.fields, SessionState)
    }
    offline = {code for code, verdict in sessions(from_changes(changes)).items() if verdict.word == "violated"}
    assert live == offline == {"read_your_writes", "monotonic_reads"}
