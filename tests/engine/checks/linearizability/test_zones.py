"""Short linearizable and nonlinearizable histories. Each violation has its reason and counterexample."""

import gzip

import msgspec
import pytest

from engine.checks import HistoryError, Operation, Verdict, from_json, linearizable
from engine.checks.linearizability.monitor import Monitor, linearizable_by_key
from engine.checks.linearizability.zones import Zones
from tests.support.brute_force import explained
from tests.support.data import DATA
from tests.support.short_histories import shifted, story, violated
from webapp.i18n.catalog import sentence

LEGAL = {
    "nothing happened": [],
    "a read before any write": story("r() 0-1 by A"),
    "a read after the write": story("w(1) 0-5 by A, r(1) 6-9 by B"),
    "a concurrent read may see the old": story("w(1) 0-9 by A, r() 2-4 by B"),
    "a concurrent read may see the new": story("w(1) 0-9 by A, r(1) 2-4 by B"),
    "times that touch are concurrent": story("w(1) 0-5 by A, r() 5-9 by B"),
    "and either way round": story("w(1) 0-5 by A, w(2) 5-9 by A, r(1) 10-12 by B"),
    "a read that ends when the write begins": story("r(1) 0-5 by A, w(1) 5-9 by B"),
    "concurrent writes, one wins for all": story("w(1) 0-9 by A, w(2) 0-9 by B, r(1) 10-11 by A, r(1) 12-13 by B"),
    "a write without answer may never happen": story("w(1) 0-? by A, r() 50-60 by B"),
    "or long after": story("w(1) 0-? by A, r() 50-60 by B, r(1) 70-80 by B"),
    "read before it is acknowledged": story("w(1) 0-100 by A, r(1) 5-9 by B, r(1) 11-15 by C"),
    "a read without answer says nothing": story("w(1) 0-5 by A, r(7) 10-? by B"),
    "each key separately": story("w(1) 0-5 by A on x, r() 6-9 by B on y, w(1) 10-12 by B on y"),
    "two zones that touch": story("w(1) 0-4 by A, r(1) 10-12 by A, w(2) 8-10 by B, r(2) 13-20 by B"),
}

ILLEGAL = {
    "the newest acknowledged write is missed": (
        story("w(1) 0-5 by A, w(2) 6-9 by A, r(2) 10-12 by A, r(1) 20-22 by B"),
        "stale_read",
        "421",
        "Client B read x = 1, but client A had already replaced it with 2. That write started when x was already 1, "
        "and ended before this read started.",
    ),
    "nothing is found after a read found something": (
        story("w(1) 0-5 by A, r(1) 6-7 by B, r() 8-9 by B"),
        "stale_read_initial",
        "31",
        "Client B read x and got nothing, but client A had already written 1. "
        "That write ended before this read started.",
    ),
    "a write that no one ever sees": (
        story("w(1) 0-5 by A, w(2) 6-9 by B, r(1) 10-12 by B, r(1) 20-22 by A"),
        "lost_write",
        "321",
        "Client B read x = 1, but client B had already replaced it with 2. That write started when x was already 1, "
        "and ended before this read started. No read has returned 2.",
    ),
    "the first write is lost": (
        story("w(1) 0-5 by A, r() 10-12 by B"),
        "lost_write_initial",
        "21",
        "Client B read x and got nothing, but client A had already written 1. "
        "That write ended before this read started. "
        "No read has returned 1.",
    ),
    "only stale, for a later read sees it": (
        story("w(1) 0-5 by A, r() 10-12 by B, r(1) 20-30 by B"),
        "stale_read_initial",
        "21",
        "",
    ),
    "new, then old, while the write is pending": (
        story("w(1) 0-5 by A, w(2) 6-100 by A, r(2) 10-12 by B, r(1) 20-22 by C"),
        "new_old_inversion",
        "4321",
        "Client B read x = 2, and then client C read 1. But 2 is newer: client A started to write it when x was "
        "already 1.",
    ),
    "new, then nothing, while the write stays pending": (
        story("w(1) 0-? by A, r(1) 10-12 by B, r() 20-22 by C"),
        "new_old_inversion_initial",
        "321",
        "Client B read x = 1, and then client C got nothing.",
    ),
    "two concurrent writes change places": (
        story("w(1) 0-9 by A, w(2) 0-9 by B, r(1) 10-11 by C, r(2) 12-13 by D"),
        "new_old_inversion_by_read",
        "4312",
        "Client C read x = 1, and then client D read 2. But x had been 2 before client C read 1, and no one wrote"
        " 2 again.",
    ),
    "two readers do not agree who won": (
        story("w(1) 0-5 by A, w(2) 0-6 by B, r(1) 10-20 by C, r(2) 11-19 by D"),
        "disagreement",
        "3421",
        "Client C read x = 1, and at the same time, client D read 2. Both values were written before the later "
        "read started, so one of them must have replaced the other.",
    ),
    "an early read adds nothing to a later one": (
        story("w(1) 0-9 by A, w(2) 0-6 by B, r(1) 2-6 by A, r(1) 10-11 by C, r(2) 12-13 by D"),
        "new_old_inversion_by_read",
        "5412",
        "Client C read x = 1, and then client D read 2. But x had been 2 before client C read 1, and no one wrote"
        " 2 again.",
    ),
    "an early read adds nothing to an acknowledgment": (
        story("w(1) 0-7 by A, w(2) 0-6 by B, r(1) 2-6 by A, r(1) 10-12 by C, r(2) 11-13 by D"),
        "disagreement",
        "5412",
        "Client D read x = 2, and at the same time, client C read 1. Both values were written before the later "
        "read started, so one of them must have replaced the other.",
    ),
    "an early read of the old value adds nothing": (
        story("w(1) 0-8 by A, r(1) 5-6 by A, w(2) 7-? by B, r(2) 9-10 by C, r(1) 11-12 by D"),
        "new_old_inversion_by_read",
        "5431",
        "Client C read x = 2, and then client D read 1. But x had been 1 before client C read 2, and no one wrote"
        " 1 again.",
    ),
    "nobody wrote that": (
        story("w(1) 0-5 by A, r(7) 6-9 by B"),
        "value_from_nowhere",
        "2",
        "Client B read x = 7, but no client had started to write that.",
    ),
    "read before it was written": (story("r(1) 0-5 by A, w(1) 6-9 by B"), "value_from_nowhere", "1", ""),
    "the key that is wrong": (
        story("w(1) 0-5 by A on x, w(1) 0-5 by A on y, r(1) 6-9 by B on x, r() 6-9 by B on y"),
        "lost_write_initial",
        "42",
        "",
    ),
}


@pytest.mark.parametrize("name", LEGAL)
def test_linearizable_histories(name: str) -> None:
    assert linearizable(LEGAL[name]) == Verdict("ok", "linearizable")


@pytest.mark.parametrize("name", ILLEGAL)
def test_violations(name: str) -> None:
    history, code, witness, expected = ILLEGAL[name]
    verdict = linearizable(history)
    assert (verdict.word, verdict.code) == ("violated", code)
    assert "".join(verdict.witness) == witness
    assert expected in ("", sentence(f"check.{verdict.code}", verdict.facts))


def test_the_first_unexplained_response_is_named() -> None:
    history = story("w(1) 0-5 by A, w(2) 6-9 by A, r(2) 10-12 by A, r(1) 13-40 by B, r(1) 20-22 by C, r(1) 30-32 by D")
    assert linearizable(history).witness[0] == "5"


def test_siblings_are_unknown_but_other_violations_count() -> None:
    history = story("w(1) 0-5 by A, w(2) 0-5 by B")
    both = Operation("3", "C", "read", "x", "2", 6, 9, siblings=2)
    verdict = linearizable([*history, both])
    assert (verdict.word, verdict.code, verdict.witness) == ("unknown", "siblings", ("3",))
    assert sentence("check.siblings", verdict.facts).startswith("Client C got 2 values for x.")
    lost = Operation("4", "C", "read", "x", None, 10, 12)
    assert linearizable([*history, both, lost]).kind == "lost_write"
    assert linearizable([*history, both, Operation("5", "C", "read", "y", "7", 10, 12)]).code == "value_from_nowhere"


def test_keys_are_judged_separately() -> None:
    history = story("w(1) 0-5 by A on x, w(1) 0-5 by A on y, r(1) 6-9 by B on x, r() 6-9 by B on y")
    assert {key: verdict.word for key, verdict in linearizable_by_key(history).items()} == {"x": "ok", "y": "violated"}


def test_a_live_run_needs_distinct_values() -> None:
    monitor = Monitor()
    first, second = story("w(1) 0-5 by A, w(1) 6-9 by B")
    monitor.begin(first)
    with pytest.raises(HistoryError) as refused:
        monitor.begin(second)
    assert (refused.value.code, refused.value.field) == ("written_twice", "value")
    assert refused.value.facts == {"field": "value", "value": "1", "first": "1"}


def test_porcupine_agrees_on_600_histories() -> None:
    with gzip.open(DATA / "register_histories.jsonl.gz") as lines:
        for line in lines:
            history = from_json(line)
            expected = msgspec.json.decode(line)["linearizable"]
            assert (linearizable(history.operations).word == "ok") == expected, history.id
            assert (_fed_by_time(history.operations).verdict.word == "ok") == expected, history.id


def _fed_by_time(history: list[Operation]) -> Monitor:
    """Feed the monitor like a live run: when a write is invoked, its end isn't known yet."""
    monitor = Monitor()
    events = [(op.start_us, 0, op) for op in history] + [(op.end_us, 1, op) for op in history if op.end_us is not None]
    for _, ends, op in sorted(events, key=lambda event: event[:2]):
        if ends:
            monitor.observe(op)
        else:
            monitor.begin(Operation(op.id, op.client, op.kind, op.key, op.value, op.start_us, None))
    return monitor


OK = "linearizable"
BY_READ = "new_old_inversion_by_read"

# Each story, with its code and its witness.
BOUNDARIES = {
    "a write begins just too late": ("r(a) 0-1, w(a) 2-3", "value_from_nowhere 1"),
    "a zone grows from a single moment": ("w(a) 0-1, r(a) 1-1, r(a) 2-2, r(a) 3-3, r(a) 4-5", OK),
    "a backward zone follows a forward one": ("w(a) 0-2, r() 1-2, r(a) 2-3", OK),
    "it touches its end": ("w(a) 0-1, w(b) 0-2, r(a) 2-2, r(b) 2-2", OK),
    "it touches its beginning": ("w(a) 0-2, w(b) 1-1, r(a) 1-5, r(b) 3-4", OK),
    "it shrinks until it's inside": ("w(a) 0-1, w(b) 0-0, r(a) 1-4, r(b) 2-3", "disagreement 3 4 2 1"),
    "an early read puts it inside": ("w(a) 0-3, w(b) 1-1, r(a) 2-2, r(b) 4-5", f"{BY_READ} 4 3 1 2"),
    "a forward zone ends as the next begins": ("r() 0-2, w(a) 0-0, r(a) 1-1", OK),
    "two forward zones begin together": ("w(a) 0-1, w(b) 1-1, r(a) 2-3, r(b) 4-5", f"{BY_READ} 4 3 1 2"),
    "the previous forward zone reaches into one": ("w(a) 0-2, w(b) 1-1, r(b) 3-3, r(a) 4-4", f"{BY_READ} 4 3 2 1"),
    "the one before that doesn't": ("w(a) 0-1, w(b) 0-3, r(a) 2-2, w(c) 2-2, r(c) 4-4, r(b) 5-5", f"{BY_READ} 6 5 4 2"),
    "a long write doesn't hide a short one": ("w(c) 0-3, w(a) 1-1, w(b) 2-2, r(a) 4-5", "lost_write 4 3 2"),
    "a late answer doesn't hide a later write": (
        "w(a) 0-1, w(b) 1-1, r(a) 1-4, w(c) 2-3, r(b) 4-4",
        "lost_write 5 4 2",
    ),
    "writes that touch don't show their order": ("w(a) 0-1, w(b) 1-1, r(b) 2-2, r(a) 3-4", f"{BY_READ} 4 3 2 1"),
    # Which of several conflicts is named.
    "the newest is a forward zone": ("w(a) 0-0, w(b) 1-3, w(c) 2-2, r(b) 4-6, r(a) 5-7", "stale_read 5 2 1"),
    "the newest is a backward zone": ("w(a) 0-1, w(b) 2-3, r(b) 4-4, w(c) 5-5, r(a) 6-6", "lost_write 5 4 1"),
    "in a tie, the backward zone": ("w(a) 0-2, w(b) 1-3, r(a) 3-3, r(b) 3-3, r() 4-5", "stale_read_initial 5 2"),
    "the next forward zone": ("w(a) 0-0, r(a) 1-4, w(b) 2-3, w(c) 5-6, r(b) 6-6, r(a) 7-8", "stale_read 6 3 1"),
    "a read makes a backward zone the newest": ("w(a) 0-3, w(b) 1-2, r(a) 3-5, r() 4-5", "stale_read_initial 4 1"),
    "also before a later write": ("w(a) 0-1, w(b) 2-3, w(c) 3-3, r(b) 3-5, r(a) 4-6, w(d) 4-4", "stale_read 5 2 1"),
    "of writes that began together, the shorter": ("w(a) 0-1, w(b) 0-0, r() 2-2", "lost_write_initial 3 2"),
    "of concurrent reads, the last": ("w(a) 0-1, w(b) 0-1, r(a) 2-5, r(b) 3-3, r(b) 4-4", "disagreement 3 5 2 1"),
    "the first read is enough": ("w(a) 0-3, w(b) 1-1, r(a) 2-2, r(a) 3-3, r(b) 3-4", f"{BY_READ} 5 3 1 2"),
    "the first read is too early": ("w(a) 0-2, w(b) 1-1, r(b) 2-2, r(b) 3-3, r(a) 4-4", f"{BY_READ} 5 4 2 1"),
    # Deletes.
    "a write hides before a delete": ("d() 0-0, w(a) 0-0, r() 1-1", OK),
    "the key is empty until a write ends": ("d() 0-0, w(a) 1-2, r() 2-2", OK),
    "a delete fits just before a forward zone": ("w(a) 0-0, r() 1-3, w(b) 2-2, d() 2-4, r(b) 4-4", OK),
    "also if it has ended": ("w(a) 0-0, d() 1-3, r() 1-4, w(b) 2-2, r(b) 4-5", OK),
    "it begins too late for that": ("w(a) 0-0, r() 1-3, w(b) 2-2, d() 3-5, r(b) 4-6", "unexplained_read 5 2 3 1"),
    "it doesn't fit into one": ("w(a) 0-1, d() 1-4, r() 2-2, r(a) 3-3", "vanished 4 3 1"),
    "nor does one that a read had borrowed": ("w(a) 0-0, d() 1-3, r() 1-3, r() 2-2, r(a) 3-3", "vanished 5 4 1"),
    "a read moves it before its value": ("w(a) 0-5, r(a) 1-1, d() 1-1, r(a) 2-6, r() 3-4", "unexplained_read 4 5 2 1"),
    "a short write doesn't end a forward zone": (
        "w(a) 0-1, w(b) 1-1, d() 1-1, r() 2-4, r(a) 3-3",
        "changed_back_initial 4 2",
    ),
    "the delete that ends first is used first": (
        "w(a) 0-1, d() 1-5, r() 2-2, d() 2-3, w(b) 3-3, r() 4-7, r(b) 5-6",
        OK,
    ),
    "a delete that a read has used is used up": (
        "w(a) 0-0, d() 1-3, r() 2-2, w(b) 4-4, d() 1-6, r() 7-7, w(c) 8-8, r() 9-9",
        "changed_back_initial 8 7",
    ),
    "a late answer doesn't use up another": ("w(a) 0-0, r(a) 1-3, d() 1-4, r() 2-2, w(b) 5-5, d() 1-6, r() 7-7", OK),
    "the value before an empty read is named": ("d() 0-0, w(a) 1-2, w(b) 3-4, r() 4-5", "changed_back_initial 4 2"),
    "with the read that shows it": ("d() 0-0, w(a) 1-4, r(a) 2-2, r() 3-3", "changed_back_initial 4 3 2"),
    "but not reads that began with its write": (
        "d() 0-1, w(a) 2-3, r(a) 2-2, r(a) 2-3, r() 4-5",
        "changed_back_initial 5 2",
    ),
}


@pytest.mark.parametrize("name", BOUNDARIES)
def test_zones_at_their_boundaries(name: str) -> None:
    text, expected = BOUNDARIES[name]
    verdict = linearizable_by_key(story(text), budget=0)["x"]
    assert " ".join((verdict.code, *verdict.witness)) == expected
    assert explained(story(text)) == (expected == OK)
    assert all(linearizable(history) == verdict for history in shifted(story(text)))


def zones_after(history: list[Operation]) -> Zones:
    """Add operations in the given order: the responses, and the invocations of those without one."""
    zones = Zones()
    for operation in history:
        if operation.end_us is None:
            zones.begin(operation)
        else:
            zones.respond(operation)
    return zones


LIVE = {
    "a write begins as its read ends": ("w(a) 3-?, r(a) 2-3", OK),
    "a delete begins just after an empty read, in the same moment": ("w(a) 0-1, r() 2-3, d() 3-?", OK),
    "it begins a moment later": ("w(a) 0-1, r() 2-3, d() 4-?", "lost_write_initial"),
    "the other reads of that moment still count": ("w(a) 0-1, r() 2-3, r(z) 2-3, d() 3-?", "value_from_nowhere"),
    "so do earlier siblings": ("w(a) 0-1, r(a|b) 1-1, r() 2-3, d() 3-?", "siblings"),
    "a sibling doesn't show that a write survived": ("w(a) 0-1, r() 2-3, r(b|a) 4-5", "lost_write_initial"),
    "a read names a write of another value": ("w(a) 0-1 from 1, r(b) 2-3 from 1", "value_from_nowhere"),
}


@pytest.mark.parametrize("name", LIVE)
def test_zones_during_a_run(name: str) -> None:
    text, code = LIVE[name]
    assert zones_after(story(text)).verdict.code == code


def test_a_response_cannot_repeat_another_writes_value() -> None:
    with pytest.raises(HistoryError, match="written_twice"):
        zones_after(story("w(a) 0-1, w(a) 2-3"))


@pytest.mark.parametrize(
    ("text", "can_cancel"),
    [
        ("w(a) 5-?, d() 0-?, r() 6-7", True),
        ("w(a) 5-?, r(a) 6-7", False),
        ("d() 5-?", True),
        ("d() 5-?, r() 4-5", False),
        ("d() 5-?, d() 0-1, r() 3-4", True),
    ],
)
def test_a_write_can_be_taken_back_unless_a_read_may_depend_on_it(text: str, can_cancel: bool) -> None:
    history = story(text)
    assert zones_after(history).cancel(history[0]) == can_cancel


def test_a_violation_is_not_proven_if_one_of_its_values_was_written_twice() -> None:
    assert not zones_after(story("w(a) 0-1 from 1, w(b) 2-3, w(a) 4-? from 3, r(a) 5-6 from 1")).is_proven()


@pytest.mark.parametrize(
    ("write_id", "value", "code", "facts"),
    [
        ("initial", "", "lost_write_initial", {}),
        ("initial", 0, "lost_write", {"value": 0}),
        ("0", "", "lost_write", {"value": '""'}),
    ],
)
def test_only_initial_empty_text_is_called_nothing(
    write_id: str, value: str | int, code: str, facts: dict[str, str]
) -> None:
    old = Operation(write_id, "A", "write", "x", value, 0, 0)
    read = Operation("2", "B", "read", "x", value, 3, 4)
    verdict = linearizable([old, *story("w(a) 1-2"), read])
    assert verdict == violated(code, f"2 1 {write_id}", reader="B", writer="A", newer="a", **facts)


def test_a_number_is_only_confused_with_text_that_was_written_in_time() -> None:
    read = Operation("2", "B", "read", "x", 7, 0, 3)
    assert linearizable([*story("w(7) 3-5"), read]) == violated("other_type", "2 1", reader="B", value=7, other='"7"')
    assert linearizable([*story("w(7) 4-5"), read]) == violated("value_from_nowhere", "2", reader="B", value=7)


@pytest.mark.parametrize(
    "text",
    [
        "d() 2-2, w(a) 3-3, r() 4-4",
        "w(a) 2-2, d() 3-?, r() 4-4, r(a) 5-5",
        "w(a) 2-2, w(b) 4-4, d() 5-?, r() 3-5, r(b) 6-7",
    ],
)
def test_a_violation_with_deletes_is_not_proven_if_any_value_was_written_twice(text: str) -> None:
    assert zones_after(story(text)).is_proven()
    assert not zones_after(story(f"w(z) 0-0 from 1, w(z) 1-1 from 2, {text}")).is_proven()


def test_a_read_that_leaves_no_room_for_a_delete_is_named() -> None:
    history = story("w(a) 0-0, r() 1-3, w(b) 2-2, d() 3-5, r(b) 4-6 by B")
    assert linearizable(history) == violated("unexplained_read", "5 2 3 1", client="B", value="b")
