"""What the clients of a run saw, as Jepsen's events."""

import pytest
from msgspec import structs

from engine.checks import Operation, from_changes
from engine.checks.recorder import Recorder
from engine.model.changes import Change, NoteState
from engine.model.operations import TOMBSTONE
from tests.support.short_histories import changes_of

EVENTS = {
    "a write begins and ends": ("w(a) 1-2", "invoke 1, ok 1"),
    "a read only ends": ("r() 1-2", "ok 1"),
    "a read without OK says nothing": ("r() 1-2 timed out, r() 1-2 refused, r() 1-?", ""),
    "a refused write has no effect": ("w(a) 1-2 refused", "invoke 1, fail 1"),
    "a write that timed out may have one": ("w(a) 1-2 timed out", "invoke 1, info 1"),
    "an expiry comes once, before the first OK that it can explain": (
        "w(a) 1-2 ttl 5, r(a) 3-5, r() 3-6, r() 7-8",
        "invoke 1, ok 1, ok 2, invoke 1:ttl, ok 3, ok 4",
    ),
    "an OK for another key doesn't need it": ("w(a) 1-2 ttl 5, r() 8-9 on y", "invoke 1, ok 1, ok 2"),
    "a refused write never expires": ("w(a) 1-2 ttl 5 refused, r() 8-9", "invoke 1, fail 1, ok 2"),
    "an expiry fails with its write": (
        "w(a) 1-9 ttl 5 refused, r() 7-8",
        "invoke 1, invoke 1:ttl, ok 2, fail 1, fail 1:ttl",
    ),
    "skipped time can explain an OK of the same moment": (
        "w(a) 1-2 ttl 50, skip(99) 2-2",
        "invoke 1, ok 1, invoke 1:ttl",
    ),
    "that holds for each key": (
        "w(a) 1-2 ttl 50, w(a) 1-2 on y ttl 50, skip(99) 2-2",
        "invoke 1, invoke 2, ok 1, ok 2, invoke 1:ttl, invoke 2:ttl",
    ),
    "an OK comes just before the expiry": ("w(a) 0-0 ttl 1", "invoke 1, ok 1"),
    "without an OK, there's nothing to explain": ("w(a) 1-? ttl 50, skip(99) 2-2", "invoke 1"),
}


def events_of(changes: list[Change]) -> str:
    recorder = Recorder()
    return ", ".join(f"{kind} {operation.id}" for change in changes for kind, operation in recorder.observe(change))


@pytest.mark.parametrize("name", EVENTS)
def test_the_events_of_a_run(name: str) -> None:
    text, events = EVENTS[name]
    changes = changes_of(text)
    assert events_of(changes) == events
    each_twice = [change for change in changes for _ in range(2)]
    assert events_of(each_twice) == events


@pytest.mark.parametrize(
    ("skips", "due_us"),
    [
        ("skip(10) 5-5", 41),
        ("skip(10) 5-5, skip(20) 6-6, skip(1) 7-7", 20),
        ("skip(99) 5-5", 5),
        ("skip(10) 60-60", 51),
    ],
)
def test_skipped_time_brings_an_expiry_closer_but_not_into_the_past(skips: str, due_us: int) -> None:
    _, expiry, _ = from_changes(changes_of(f"w(a) 1-2 ttl 50, {skips}, r() 70-71"))
    assert expiry == Operation("1:ttl", "TTL", "delete", "x", None, due_us, None, expires="1")


def with_answer(text: str, **fields: object) -> list[Operation]:
    """Return the history of a run whose last answer has other fields."""
    *changes, answer = changes_of(text)
    return from_changes([*changes, structs.replace(answer, fields=structs.replace(answer.fields, **fields))])


def test_a_write_that_fails_while_it_asks_for_versions_has_no_effect() -> None:
    assert with_answer("w(a) 1-2 timed out", round=0) == []


def test_a_compare_and_set_that_was_not_applied_has_read() -> None:
    (applied,) = with_answer("cas(a>b) 1-2", applied=True, found="a")
    assert applied == Operation("1", "A", "cas", "x", "b", 1, 2, "b", expected="a", source="1")
    (rejected,) = with_answer("cas(a>b) 1-2", applied=False, found="c", write="7")
    assert rejected == Operation("1", "A", "read", "x", "c", 1, 2, "c", source="7")


def test_a_delete_writes_no_value() -> None:
    assert with_answer("d() 1-2", value=TOMBSTONE) == [Operation("1", "A", "delete", "x", None, 1, 2, source="1")]


def test_a_purge_only_marks_the_later_operations_on_its_key() -> None:
    other_note = Change(0, "note", "note", NoteState("ack", {"key": "x"}))
    history = from_changes([other_note, *changes_of("r() 1-2, r() 3-4 after purge, r() 5-6, r() 7-8 on y")])
    assert [read.may_purge for read in history] == [False, True, True, False]


def test_a_history_is_in_order_of_invocation() -> None:
    assert [operation.id for operation in from_changes(changes_of("r() 1-9, w(a) 2-3"))] == ["1", "2"]


def test_a_write_is_its_own_source() -> None:
    assert [write.source for write in with_answer("w(a) 1-2", write=None)] == ["1"]


@pytest.mark.parametrize(("applied", "events"), [(True, "invoke 1, ok 1"), (False, "invoke 1, fail 1, ok 1")])
def test_a_compare_and_set_fails_as_a_write_unless_it_was_applied(applied: bool, events: str) -> None:
    *changes, answer = changes_of("cas(a>b) 1-2")
    changes.append(structs.replace(answer, fields=structs.replace(answer.fields, applied=applied)))
    assert events_of(changes) == events
