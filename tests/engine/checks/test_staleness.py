"""How many writes each read has missed."""

import pytest

from engine.checks.staleness import Acknowledged, read_staleness
from tests.support.short_histories import shifted, story


@pytest.mark.parametrize("by_version", [True, False])
def test_staleness_in_versions(by_version: bool) -> None:
    history = story(
        "w(1)@1 0-5 by A, w(2)@2 10-15 by A, w(3)@3 20-25 by A,"
        "r(3)@3A 30-31 by B, r(1)@1A 40-41 by B, r() 50-51 by C, r(2)@2A 24-60 by C, r(2)@2A 25-70 by C"
    )
    found = read_staleness(history, by_version)
    assert [(read.read, read.versions) for read in found] == [("7", 0), ("8", 0), ("4", 0), ("5", 2), ("6", 3)]


def test_a_read_is_behind_since_the_first_write_that_it_missed() -> None:
    writes = Acknowledged()
    for counter, at_us in enumerate((5, 15, 25), 1):
        writes.add(at_us, (counter, "A"))
    assert [writes.newer((counter, "A"), 40) for counter in (0, 1, 3)] == [(3, 5), (2, 15), (0, 40)]


def test_concurrent_writes_are_ordered_only_by_version() -> None:
    history = "w(1){} 0-9 by A, w(2){} 0-9 by B, r(1){} 20-21 by C"
    assert [read.versions for read in read_staleness(story(history.format("@1", "@1", "@1A")))] == [1]
    assert [read.versions for read in read_staleness(story(history.format("", "", "")))] == [0]


def test_only_acknowledged_writes_count() -> None:
    found = read_staleness(story("w(1) 0-9 by A, r() 9-10 by B, w(2) 11-? by A, r(1) 50-60 by B"))
    assert [read.versions for read in found] == [0, 0]


def test_a_read_without_a_value() -> None:
    assert read_staleness(story("w(1) 0-9 by A")) == ()


def test_a_value_is_only_fresh_again_once_it_is_written_again() -> None:
    history = story("w(a) 0-1 by A, w(b) 2-3 by A, r() 4-99 by C on y, r(a) 5-6 by B, w(a) 7-8 by A, r(a) 9-10 by B")
    assert [read.versions for read in read_staleness(history)] == [0, 1, 0]


def test_keys_are_separate() -> None:
    found = read_staleness(story("w(1)@1 0-5 by A on x, r() 6-9 by B on y, w(2)@1 0-5 by A on y"))
    assert [(read.key, read.versions) for read in found] == [("y", 1)]


MISSED_WRITES = {
    "counters aren't measured": ("increment(1) 0-1, r(0) 2-3", []),
    "nor are siblings, or reads without an answer": ("w(a) 0-1, r(a|b) 2-3, r() 2-?", []),
    "an empty read doesn't switch to real time": ("r() 0-0, w(a)@2 0-1, w(b)@1 2-3, r(a)@2 4-5", [0, 0]),
    "a value without a version does": ("w(a)@2 0-1, w(b)@1 2-3, r(a) 4-5", [1]),
    "a write's highest version counts": ("w(a)@1 0-1, w(b)@2 2-3, r(a)@3 4-5, r(a)@1 6-7", [0, 0]),
    "a value is known from its first read on": ("w(a) 0-9, r(a) 1-2, w(b) 3-4, r(a) 5-6", [0, 1]),
    "a write that begins as the read ends explains it": ("w(a)@1 0-1, w(b)@2 2-3, r(a)@1 4-5, w(a)@3 5-?", [0]),
    "without versions, a write that begins as another ends isn't newer": ("w(a) 0-2, w(b) 2-3, r(a) 4-5", [0]),
    "a tombstone whose delete is missing has its own version": ("w(a)@1 0-1, r()@2 2-3", [0]),
    "a write that begins after the read doesn't explain it": (
        "w(a)@1 0-1 from 1, w(b)@2 2-3, r(a)@1 4-5 from 1, w(a)@3 6-7 from 4",
        [1],
    ),
    "an expiry has the version of its write": ("w(a)@1 0-1, w(b)@2 2-3, expiry(1) 4-?, r() 5-6", [1]),
    "a tombstone is identified by its version": ("d()@1 0-1, w(a)@2 2-3, r()@1 4-5, d()@3 6-7", [1]),
    "a value whose write is missing has its own version": ("r() 0-0, w(a)@1 0-1, r(b)@2 2-3", [0, 0]),
}


@pytest.mark.parametrize("name", MISSED_WRITES)
def test_how_many_writes_a_read_has_missed(name: str) -> None:
    text, counts = MISSED_WRITES[name]
    assert [read.versions for read in read_staleness(story(text))] == counts
    assert [read.versions for read in read_staleness(reversed(story(text)))] == counts
    assert all(read_staleness(history) == read_staleness(story(text)) for history in shifted(story(text)))


def test_versions_can_be_ignored() -> None:
    (read,) = read_staleness(story("w(a)@2 0-1, w(b)@1 2-3, r(a)@2 4-5"), by_version=False)
    assert read.versions == 1


def test_a_read_knows_the_time_since_the_latest_acknowledgment() -> None:
    history = story("w(a) 0-2, r() 2-3, r(a) 5-6, w(b) 6-9, r(b) 10-11, r() 12-13 on y")
    assert [read.since_us for read in read_staleness(history)] == [None, 3, 1, None]


def test_only_higher_writes_that_were_acknowledged_earlier_count() -> None:
    writes = Acknowledged()
    for at_us, counter in ((5, 3), (10, 1), (12, 1), (15, 4), (15, 2)):
        writes.add(at_us, (counter, "A"))
    assert [writes.newer((2, "A"), before_us) for before_us in (5, 15, 16)] == [(0, 5), (1, 5), (2, 5)]
