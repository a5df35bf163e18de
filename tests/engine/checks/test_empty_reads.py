"""The verdict and the stale reads of runs in which values expire and tombstones are purged."""

import pytest

from engine.changes import VerdictState
from engine.checks import from_changes, linearizable, sessions, stays_deleted
from engine.checks.linearizability.monitor import LiveVerdict
from engine.checks.sessions import LiveSessions
from engine.checks.stale_reads import LiveStaleReads
from engine.commands import Command, CompareAndSet, Crash, Delete, Read, Repair, Restart, Skew, SkipTime, Wipe, Write
from engine.units import DAY, HOUR, MS
from tests.support.engine import story_of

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
    "a failed delete or an expiry": (
        [FIG, Crash("n1"), Delete("B", "x", w=3), Restart("n1"), LATER, READ],
        "unknown",
    ),
    "clocks disagree": (
        [Skew("n3", -5000 * MS), SHORT_FIG, Crash("n3"), READ, Restart("n3"), Crash("n1"), Wipe("n2"), READ],
        "unknown",
    ),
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
    verdict = stays_deleted(history, story.sim.snapshot(), story.sim.replicas_of)
    assert (verdict.word == "violated") == (name == "back after a purge")


@pytest.mark.parametrize(("between", "word"), [([SkipTime(HOUR)], "ok"), ([], "ok"), (WIPE, "violated")])
def test_a_lease_can_be_taken_once_it_has_expired(between: list[Command], word: str) -> None:
    story = story_of(3, strategy="cassandra", versions="clock")
    story.play(FIG, *between, CompareAndSet("B", "x", "pear"), CompareAndSet("A", "x", "lime"), READ)
    changes = story.sim.take_changes()
    live = [change.fields for change in LiveVerdict().watch(changes) if isinstance(change.fields, VerdictState)]
    assert story.last_operation().value == ("pear" if between else "fig")
    assert live[-1].word == linearizable(from_changes(changes)).word == word


def test_a_value_that_expires_during_a_compare_and_set_gets_no_ok() -> None:
    story = story_of(2, strategy="cassandra", versions="clock", write_level="ALL", read_level="ALL")
    story.play(FIG)
    for command, ms in ((CompareAndSet("A", "x", "pear", "fig"), 3), (Read("B", "x"), 1), (SkipTime(HOUR), 400)):
        story.do(command)
        story.wait(ms)
    changes = story.sim.take_changes()
    live = [change.fields for change in LiveVerdict().watch(changes) if isinstance(change.fields, VerdictState)]
    assert (story.state("operation", "op2").applied, story.state("operation", "op3").value) == (True, None)
    assert live[-1].word == linearizable(from_changes(changes)).word == "unknown"
