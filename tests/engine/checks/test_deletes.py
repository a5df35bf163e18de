"""A read that finds nothing can follow any delete, because its client can't tell them apart."""

import io
import random

import pytest

from engine.checks import HistoryError, Operation, linearizable, sessions
from engine.checks.formats import read_histories
from engine.checks.linearizability.monitor import Monitor, linearizable_by_key, linearization
from engine.checks.linearizability.search import search
from tests.support.brute_force import explained, is_linearization
from tests.support.check_codes import REASONS
from tests.support.seeds import with_seeds
from tests.support.short_histories import story
from webapp.i18n.catalog import sentence


@pytest.mark.parametrize(
    ("history", "text"),
    [
        ("d() 0-1 by A, r() 2-3 by B", "A single copy"),
        ("w(a) 0-1 by A, d() 2-3 by A, r() 4-5 by B, w(b) 6-7 by A, d() 8-? by A, r() 9-9 by B", "A single copy"),
        ("w(a) 0-1 by A, r() 2-3 by B, d() 3-4 by A", "A single copy"),
        ("w(a) 0-1 by A, r() 2-3 by B, d() 4-5 by A", "got nothing, but client A had already written a"),
        ("w(a) 0-1 by A, d() 2-3 by A, r(a) 4-5 by B", "read x = a, but client A had already deleted it"),
        (
            "w(a) 0-1 by A, d() 2-? by A, r() 4-5 by B, r(a) 6-7 by B",
            "B read x and got nothing, although a had been written",
        ),
        ("d() 0-1 by A, w(a) 2-3 by A, r() 4-5 by B", "got nothing, but a was already there"),
        # A delete without an answer takes effect at most once.
        ("w(a) 0-1 by A, d() 2-? by A, r() 3-4 by B, w(b) 5-6 by B, r() 7-8 by B", "but b was already there"),
    ],
)
def test_the_reason(history: str, text: str) -> None:
    verdict = linearizable(story(history))
    assert text in sentence(f"check.{verdict.code}", verdict.facts)


def nearly_linearizable(rng: random.Random) -> list[Operation]:
    """Return what a single copy did, with many ties, and with a few wrong answers."""
    span, slack = rng.choice((6, 15, 40)), rng.choice((2, 6, 15))
    history: list[Operation] = []
    stored = None
    for number, at_us in enumerate(sorted(rng.randint(0, span) for _ in range(rng.randint(2, 18)))):
        kind = rng.choice(("write", "delete", "read", "read", "read"))
        value = stored = {"write": number, "delete": None, "read": stored}[kind]
        if kind == "read" and rng.random() < 0.25:
            value = rng.choice([None, *[op.value for op in history if op.writes][-2:]])
        before, after = (rng.randint(0, slack) * rng.randint(0, 1) for _ in range(2))
        end_us = None if kind != "read" and rng.random() < 0.25 else at_us + after
        history.append(Operation(f"op{number}", "A", kind, "x", value, at_us - before, end_us))
    return rng.sample(history, len(history))


@with_seeds(1_000, fuzz=10_000)
def test_the_fast_check_agrees_with_the_search_and_with_brute_force(seeds: range) -> None:
    codes = set()
    for rng in map(random.Random, seeds):
        history = nearly_linearizable(rng)
        verdict = linearizable(history)
        codes.add(verdict.code)
        assert verdict.word == search(history).word, history
        assert len(history) > 7 or (verdict.word == "ok") == explained(history), history
        assert set(verdict.facts) == set(REASONS[verdict.code])
        if verdict.word == "ok":
            assert is_linearization(linearization(history) or [], history)
        else:
            assert search([op for op in history if op.id in verdict.witness]).word == "violated"
        # In a run, a delete can begin just after a read has ended, at the same microsecond.
        events = [(op.start_us, 2 if op.kind == "delete" else 0, Monitor.begin, op) for op in history]
        events += [(op.end_us, 3 if op.kind == "delete" else 1, Monitor.observe, op) for op in history]
        monitor = Monitor()
        for _, _, add, op in sorted((event for event in events if event[0] is not None), key=lambda event: event[:2]):
            add(monitor, op)
        assert monitor.verdict.word == verdict.word, history
    assert {"linearizable", "stale_read", "vanished", "changed_back_initial", "unexplained_read"} <= codes


def test_a_long_history_needs_no_search() -> None:
    steps = (("write", True), ("read", True), ("delete", False), ("read", False)) * 2_000
    history = [
        Operation(
            str(at), "A", kind, "x", at // 4 if has_value else None, 2 * at, 2 * at + 1 if kind != "delete" else None
        )
        for at, (kind, has_value) in enumerate(steps)
    ]
    assert linearizable_by_key(history, budget=0)["x"].word == "ok"


def test_sessions_know_that_a_tombstone_has_a_version() -> None:
    fresh = story("w(a)@1 0-1 by A, r(a)@1 2-3 by A, d()@2 4-5 by A, r()@2 6-7 by A, r() 8-9 by A")
    assert {verdict.word for verdict in sessions(fresh).values()} == {"ok"}
    back = story("d()@1 0-1 by A, w(a)@2 2-3 by B, d()@3 4-5 by A, r(a)@2B 6-7 by A")
    assert sessions(back)["read_your_writes"].witness == ("4", "3")


def read(text: str, initial: int | None = None) -> str:
    ((_, found),) = read_histories(io.StringIO(text), "h", initial)
    return found.code if isinstance(found, HistoryError) else linearizable(found.operations).word


@pytest.mark.parametrize(("found", "word"), [(None, "ok"), (7, "violated")])
def test_in_a_file_a_delete_removes_the_initial_value(found: int | None, word: str) -> None:
    ops = '{"client": 0, "op": "d", "value": null, "start": 0, "end": 1}'
    ops += f', {{"client": 0, "op": "r", "value": {found or "null"}, "start": 2, "end": 3}}'
    events = [("invoke", "delete", None), ("ok", "delete", None), ("invoke", "read", None), ("ok", "read", found)]
    edn = "\n".join(f"{{:process 0 :type :{how} :f :{f} :value {value or 'nil'}}}" for how, f, value in events)
    assert read(f'{{"id": 1, "ops": [{ops}]}}', initial=7) == read(edn, initial=7) == word


def test_a_delete_with_a_value_is_about_something_else_than_a_register() -> None:
    assert read("{:process 0 :type :invoke :f :delete :value 3}") == "takes_no_value"
    assert read('{"id": 1, "ops": [{"client": 0, "op": "d", "value": 3, "start": 0, "end": 1}]}') == "takes_no_value"
