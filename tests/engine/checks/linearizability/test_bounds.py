"""A read of a counter or a set has every change that must count, and only those that may."""

import pytest

from engine.checks import Verdict, from_changes
from engine.checks.linearizability.bounds import ITEMS_CHECKED, within_bounds
from engine.checks.linearizability.monitor import LiveVerdict
from engine.checks.linearizability.zones import LINEARIZABLE
from tests.support.short_histories import changes_of, shifted, story, unknown, violated

OPEN = unknown("within_bounds")
UNREADABLE = unknown("not_merged")


def wrong_sum(code: str, read: str, value: int, bound: int) -> Verdict:
    return violated(code, read, reader="A", value=value, sum=bound)


def wrong_item(code: str, witness: str) -> Verdict:
    return violated(code, witness, reader="A", item="a", writer="B")


UP_AND_DOWN = "increment(5) 0-1, increment(-2) 0-1, increment(1) 0-2, increment(-1) 0-2"
STORIES = {
    "the exact sum": (f"{UP_AND_DOWN}, r(3) 3-4", LINEARIZABLE),
    "an increment is missing": (f"{UP_AND_DOWN}, r(2) 3-4", wrong_sum("sum_too_low", "5", 2, 3)),
    "all increments are missing": (f"{UP_AND_DOWN}, r(-3) 3-4", wrong_sum("sum_too_low", "5", -3, 3)),
    "all decrements are missing": (f"{UP_AND_DOWN}, r(6) 3-4", wrong_sum("sum_too_high", "5", 6, 3)),
    "more than all increments": (f"{UP_AND_DOWN}, r(7) 3-4", wrong_sum("counted_twice", "5", 7, 6)),
    "less than all decrements": (f"{UP_AND_DOWN}, r(-4) 3-4", wrong_sum("counted_twice", "5", -4, -3)),
    "nothing counts as 0": ("increment(1) 0-1, r() 2-3", wrong_sum("sum_too_low", "2", 0, 1)),
    "an increment ends as the read begins": ("increment(1) 0-2, r(0) 2-3", OPEN),
    "an increment begins as the read ends": ("increment(1) 0-3, r(3) 2-3, increment(2) 3-4", OPEN),
    "it begins later": ("increment(1) 0-1, r(3) 2-3, increment(2) 4-5", wrong_sum("counted_twice", "2", 3, 1)),
    "an increment without an answer may count": ("increment(1) 0-?, r(1) 2-3", OPEN),
    "a refused one doesn't": (
        "increment(2) 0-9 refused, increment(1) 1-2, r(3) 3-4",
        wrong_sum("counted_twice", "3", 3, 1),
    ),
    "a refused decrement leaves no doubt": ("increment(1) 0-1, increment(-2) 2-9 refused, r(1) 3-4", LINEARIZABLE),
    "a doubt doesn't hide a violation": ("increment(1) 0-9, r(2) 2-3, r(1) 4-5", wrong_sum("counted_twice", "2", 2, 1)),
    "the others still count once": ("increment(4) 0-2 refused, increment(1) 0-1, r(1) 3-4", LINEARIZABLE),
    "a later add doesn't replace a refused one": (
        "add_item(a) 0-4 refused, r({a}) 0-1, add_item(a) 2-3",
        violated("item_unknown", "2", reader="A", item="a"),
    ),
    "a counter isn't a number": ("increment(1) 0-1, r(many) 2-3, r(7) 4-5", UNREADABLE),
    "both items are there": ("add_item(a) 0-1, add_item(b) 0-1, r({a b}) 2-3", LINEARIZABLE),
    "an item is missing": ("add_item(a) 0-1 by B, r() 2-3", wrong_item("item_missing", "2 1")),
    "its add ends as the read begins": ("add_item(a) 0-2, r({}) 2-3", OPEN),
    "its add has no answer": ("add_item(a) 0-?, r({a}) 2-3", OPEN),
    "no one added it": ("clear() 0-1, r({a}) 2-3", violated("item_unknown", "2", reader="A", item="a")),
    "its add was refused": (
        "add_item(a) 0-9 refused, clear() 0-1, r({a}) 2-3",
        violated("item_unknown", "3", reader="A", item="a"),
    ),
    "it was only ever removed": ("remove_item(a) 0-?, r({}) 2-3", LINEARIZABLE),
    "it stays removed": ("add_item(a) 0-1, remove_item(a) 2-3, r({}) 4-5", LINEARIZABLE),
    "it's back after a removal": (
        "add_item(a) 0-1, remove_item(a) 2-3 by B, r({a}) 4-5",
        wrong_item("item_back", "3 2"),
    ),
    "it's back after a clear": ("add_item(a) 0-1, clear() 2-3 by B, r({a}) 4-5", wrong_item("item_back", "3 2")),
    "the removal begins as the add ends": ("add_item(a) 0-1, add_item(a) 0-2, remove_item(a) 2-3, r({a}) 4-5", OPEN),
    "a removal without an answer may come at any time": ("remove_item(a) 0-?, add_item(a) 2-3, r({}) 4-5", OPEN),
    "a refused one doesn't excuse a read": (
        "clear() 0-9 refused, add_item(a) 2-3 by B, r({}) 4-5",
        wrong_item("item_missing", "3 2"),
    ),
    "the add that began last counts": (
        "add_item(a) 0-0, add_item(a) 0-5, clear() 1-2, add_item(a) 3-4 by B, r({}) 6-7",
        wrong_item("item_missing", "5 4"),
    ),
    "in a tie, the one that ended last": (
        "add_item(a) 0-1, add_item(a) 0-2 by B, r({}) 6-7",
        wrong_item("item_missing", "3 2"),
    ),
    "a set has no opening brace": ("add_item(a) 0-1, r(b}) 2-3", UNREADABLE),
    "a set has no closing brace": ("add_item(a) 0-1, r({b) 2-3", UNREADABLE),
}


@pytest.mark.parametrize("name", STORIES)
def test_the_verdict_during_a_run_and_afterward(name: str) -> None:
    text, verdict = STORIES[name]
    changes = changes_of(text)
    live = LiveVerdict()
    live.watch(changes)
    assert live.verdict == verdict
    assert within_bounds(from_changes(changes)) == verdict
    assert all(within_bounds(history) == verdict for history in shifted(from_changes(changes)))


def test_a_key_has_only_one_type() -> None:
    assert within_bounds(story("r() 0-1")) is None
    assert within_bounds(story("w(1) 0-1")) is None
    assert within_bounds(story("w(1) 0-1, increment(1) 2-3")) == UNREADABLE
    assert within_bounds(story("add_item(1) 0-1, increment(1) 2-3")) == UNREADABLE


def test_a_set_with_too_many_items_is_not_checked() -> None:
    changes = ", ".join(f"add_item({item}) 0-1, remove_item({item}) 2-3" for item in range(ITEMS_CHECKED))
    assert within_bounds(story(f"{changes}, r() 4-5")) == LINEARIZABLE
    assert within_bounds(story(f"{changes}, add_item(a) 0-1, r() 4-5")) == UNREADABLE
