"""Short linearizable and nonlinearizable histories. Each violation has its reason and counterexample."""

import gzip

import msgspec
import pytest

from engine.checks import HistoryError, Operation, Verdict, from_json, linearizable
from engine.checks.linearizability.monitor import Monitor, linearizable_by_key
from tests.support.data import DATA
from tests.support.short_histories import story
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
