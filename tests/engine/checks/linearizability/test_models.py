"""What each kind of operation means for the search."""

import pytest

from engine.checks import Operation
from engine.checks.linearizability.models import Budget, OverBudget, effects, model, visible_values
from engine.checks.linearizability.search import search
from engine.checks.linearizability.zones import LINEARIZABLE
from tests.support.short_histories import story

# Each story's last operation is legal with the first of two arguments, and illegal with the second.
STORIES = {
    "a read returns the latest write": ("w(a) 0-1, w(b) 2-3, r({}) 4-5", "b", "a"),
    "a compare-and-set finds what it expects": ("w(a) 0-1, cas({}>c) 2-3", "a", "b"),
    "it can expect nothing": ("w(a) 0-1, d() 2-3, cas({}>c) 4-5", "", "a"),
    "it writes its value": ("cas(>a) 0-1, r({}) 2-3", "a", ""),
    "text begins empty": ("append(a) 2-3, r({}) 0-1", "", "a"),
    "and doesn't stay so": ("append(a) 0-1, r({}) 2-3", "a", ""),
    "appends keep their order": ("append(a) 0-1, append(b) 2-3, r({}) 4-5", "ab", "ba"),
    "concurrent appends have any order": ("append(a) 0-1, append(b) 0-3, r({}) 4-5", "ba", "b"),
    "an append without an answer happens at most once": ("w(a) 0-1, append(b) 2-?, r({}) 4-5", "ab", "abb"),
    "a write replaces the appends": ("append(a) 0-1, w(b) 2-3, r({}) 4-5", "b", "ab"),
    "a compare-and-set hides no append": ("w(a) 0-1, append(b) 2-9, cas(a>c) 3-4, r({}) 10-11", "cb", "c"),
    "nor does an expiry": ("w(a) 0-1, append(b) 2-3, expiry(1) 2-?, r({}) 4-5", "b", ""),
    "an append that was replaced has its version": ("append(a) 0-3, w(b) 1-2, r({}>b) 4-5", "2", "1"),
    "versions begin at 0": ("put({}>a) 0-1", "0", "1"),
    "a put increases the version, and a read doesn't": ("put(0>a) 0-1, r(1>a) 2-3, put({}>b) 4-5", "1", "2"),
    "a read needs the right version": ("put(0>a) 0-1, r({}>a) 2-3", "1", "0"),
    "and the right value": ("put(0>a) 0-1, r(1>{}) 2-3", "a", "b"),
    "a put is only refused at another version": ("put(0>a) 0-1, refused({}>b) 2-3", "0", "1"),
    "a maybe happens at its version": ("maybe(0>a) 0-1, r({}) 2-3", "a", ""),
    "and not at another one": ("maybe(1>a) 0-1, r({}) 2-3", "", "a"),
    "a put that no one reads still counts": ("put(0>a) 0-?, put({}>b) 2-3", "1", "2"),
    "a compare-and-set expects a value, not a version": ("put(0>a) 0-1, cas({}>b) 2-3", "a", "b"),
    "an expired value stays gone": ("w(a) 0-1, expiry(1) 2-?, r(a) 3-4, r() 5-6, r({}) 7-8", "", "a"),
    "writing the value again cancels its expiry": ("w(a) 0-1, w(a) 2-3, expiry(1) 4-?, r({}) 5-6", "a", ""),
    "of two equal writes, the one with a TTL can be last": ("w(a) 0-1, w(a) 0-2, expiry(1) 4-?, r({}) 5-6", "", "b"),
    "a value that no one reads can expire": ("w(a) 0-1, w(b) 2-?, expiry(2) 3-?, r({}) 5-6", "", "c"),
}


@pytest.mark.parametrize("name", STORIES)
def test_only_a_legal_answer_has_an_order(name: str) -> None:
    text, legal, illegal = STORIES[name]
    assert search(story(text.format(legal))) == LINEARIZABLE
    history = story(text.format(illegal))
    verdict = search(history)
    assert (verdict.word, verdict.witness[0]) == ("violated", history[-1].id)


def test_a_number_becomes_text_when_something_is_appended() -> None:
    def word(*steps: tuple[str, int | str]) -> str:
        return search(
            [Operation(str(at), "A", kind, "x", value, at, at) for at, (kind, value) in enumerate(steps)]
        ).word

    assert word(("write", 1), ("read", 1), ("append", 2), ("read", "12")) == "ok"
    assert word(("write", 1), ("append", 2), ("read", "12")) == "ok"
    assert word(("write", 1), ("read", 1), ("append", 2), ("read", 12)) == "violated"
    assert word(("write", 1), ("read", "1"), ("append", 2)) == "violated"


def test_writes_whose_values_no_one_reads_have_the_same_effect() -> None:
    assert effects(story("w(a) 0-1, w(b) 0-1, w(c) 0-1, w(a) 0-1, r(a) 0-1")) == [0, 1, 1, 0, 2]


def test_a_written_value_is_visible_if_it_is_a_part_of_a_text_that_was_read() -> None:
    writes = "append(a) 0-1, append(b) 0-1, w(c) 0-1, append(d) 0-1"
    assert visible_values(story(f"{writes}, r(c) 2-3, r(cb) 2-3, r(xa) 2-3")) == {"a", "b", "c", "cb", "xa"}
    assert "d" in visible_values(story(f"{writes}, r({'x' * 20_001}) 2-3")), "it's too long to search"


def test_a_budget_can_be_used_up_but_not_exceeded() -> None:
    budget = Budget(steps=5, bytes_max=100)
    budget.bytes_retained = 60
    budget.spend(5, 40)
    with pytest.raises(OverBudget):
        budget.spend(0, 41)
    with pytest.raises(OverBudget):
        budget.spend(1)


def test_an_append_pays_once_for_each_state() -> None:
    text = "a" * 1000
    budget = Budget(steps=100, bytes_max=300)
    (append, _), empty = model(story(f"append({text}) 0-1, r({text}) 2-3"), None, budget)
    steps_before = budget.steps
    assert append(empty) == append(empty)
    assert (steps_before - budget.steps, budget.bytes_retained) == (6, 300)


def test_texts_that_can_never_be_read_have_the_same_state() -> None:
    history = story("append(a) 0-1, append(b) 0-1, append(c) 0-1, r(b) 2-3")
    (append_a, append_b, append_c, _), empty = model(history, None, Budget(100, 10_000))
    assert append_a(empty) == append_c(empty) == append_b(append_a(empty)) != append_b(empty)


def test_a_register_forgets_how_often_it_was_written() -> None:
    (write, _), empty = model(story("w(a) 0-1, cas(a>b) 2-3"), None, Budget(0, 0))
    assert write(write(empty)) == write(empty)


def test_a_read_leaves_the_version_as_it_is() -> None:
    (read,), empty = model(story("r(0>) 0-1"), None, Budget(0, 0))
    assert read(empty) == empty
