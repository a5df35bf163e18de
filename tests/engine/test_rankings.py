"""The engine ranks the versions and the ballots of each key."""

import random

from engine.kernel.rankings import RECENT_MAX, Rankings
from engine.model.changes import Change, RecordState
from engine.model.commands import CompareAndSet, Crash, Skew, Write
from engine.model.units import MS, SECOND
from engine.model.values import Version
from tests.support.checked_run import CheckedRun


def stored(node: str, counter: int) -> Change:
    return Change(0, "record", f"{node}/x", RecordState(node, "x", "apple", Version(counter, "A"), "op1"))


def test_the_last_rank_of_each_version_is_its_place_among_all() -> None:
    rng = random.Random(1)
    rankings = Rankings()
    disks, ranks = {}, {}
    for counter in rng.choices(range(RECENT_MAX), k=100):
        node = rng.choice(("n1", "n2", "n3"))
        disks[node] = counter
        if change := rankings.observe(stored(node, counter)):
            listed = [version.counter for version in change.fields.versions]
            ranks |= zip(listed, change.fields.ranks, strict=True)
        assert [ranks[counter] for counter in sorted(ranks)] == list(range(1, len(ranks) + 1))
        assert set(disks.values()) <= set(listed), "a late viewer only gets the last list"


def test_a_long_run_only_lists_what_the_nodes_have() -> None:
    rankings = Rankings()
    rankings.observe(stored("n1", 1))
    *_, last = (rankings.observe(stored("n2", counter)) for counter in range(2, 101))
    assert (last.fields.versions, last.fields.ranks) == ((Version(100, "A"), Version(1, "A")), (100, 1))


def test_a_write_that_no_node_has_stored_has_a_rank() -> None:
    run = CheckedRun(versions="clock").do(Skew("A", SECOND), Write("A", "x", "apple"), Write("B", "x", "plum"))
    ranking = run.all("ranking")["versions/x"]
    assert ([version.writer for version in ranking.versions], ranking.ranks) == (["A", "B"], (2, 1))


def test_the_ballot_of_a_node_that_is_down_stays_listed() -> None:
    run = CheckedRun(strategy="cassandra", versions="clock")
    run.do(CompareAndSet("A", "x", "a", None), Crash("n3"), wait_us=100 * MS)
    run.do(CompareAndSet("A", "x", "b", "a"), CompareAndSet("A", "x", "c", "b"), wait_us=100 * MS)
    assert run.all("ranking")["ballots/x"].ranks == (3, 2, 1)
