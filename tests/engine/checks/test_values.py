"""A verdict is about the values that clients saw. These runs have answers that can be worked out by hand."""

from pathlib import Path
from random import Random
from typing import Any

import pytest
from msgspec import structs

import quorumscope as qs
from engine.checks import Operation, linearizable
from engine.checks.linearizability.monitor import LiveVerdict, Monitor
from engine.checks.linearizability.register import OPERATIONS_MAX
from engine.model.commands import (
    Command,
    Crash,
    Delete,
    Freeze,
    Read,
    Restart,
    RestartAll,
    Skew,
    SkipTime,
    Slow,
    Thaw,
    Wipe,
    Write,
)
from engine.model.units import HOUR, MS, SECOND
from tests.support.seeds import with_seeds

APPLE, PEAR, READ = Write("A", "x", "apple"), Write("A", "x", "pear"), Read("A", "x")
LEASE = Write("A", "x", "apple", ttl_us=10 * SECOND)
TWO_DOWN, WIPE = [Crash("n1"), Crash("n2")], [Wipe("n1"), Wipe("n2"), Wipe("n3")]
FROM_N3 = [Restart("n3"), *TWO_DOWN, READ]


def play(steps: list[Command], **settings: Any) -> qs.Simulation:
    sim = qs.Simulation(nodes=3, latency="EVEN", **{"w": 1, "r": 1} | settings)
    for step in steps:
        sim.apply(step)
        sim.run_until(sim.now_us + 50 * MS)
    return sim


RUNS: dict[str, tuple[list[Command], str]] = {
    "the same value twice": ([APPLE, Crash("n3"), APPLE, *FROM_N3], "ok"),
    "the same value again": ([APPLE, Crash("n3"), PEAR, APPLE, *FROM_N3], "ok"),
    "the same value, and then another": ([APPLE, Crash("n3"), APPLE, PEAR, *FROM_N3], "violated"),
    "a refused delete": ([Crash("n3"), APPLE, *TWO_DOWN, Delete("B", "x"), Restart("n3"), READ], "violated"),
    "a refused write": ([APPLE, Crash("n3"), PEAR, *TWO_DOWN, APPLE, Restart("n3"), READ], "violated"),
    "an old delete that failed": (
        [Crash("n3"), Delete("B", "x", w=3), APPLE, *FROM_N3, RestartAll(), Crash("n3"), READ],
        "violated",
    ),
    "an expiry": ([APPLE, LEASE, SkipTime(HOUR), READ], "ok"),
    "a TTL that was removed": ([LEASE, APPLE, SkipTime(HOUR), *WIPE, READ], "violated"),
    "an early expiry": ([LEASE, Skew("n3", 30 * SECOND), *TWO_DOWN, READ], "violated"),
}


@pytest.mark.parametrize("name", RUNS)
@pytest.mark.parametrize("strategy", ["client", "coordinator"])
def test_a_run_and_its_saved_history_have_one_verdict(name: str, strategy: str, tmp_path: Path) -> None:
    steps, word = RUNS[name]
    sim, live = play(steps, strategy=strategy), LiveVerdict()
    live.watch(sim.take_changes())
    assert qs.check(sim).word == live.verdict.word == qs.check(sim, "read_your_writes").word == word
    for file in (tmp_path / "run.json", tmp_path / "run.edn"):
        qs.write_history(sim, file)
        assert [qs.check(history).word for history in qs.read_histories(file)] == [word]


def test_a_value_that_was_read_before_is_not_called_lost() -> None:
    assert qs.check(play([PEAR, READ, APPLE, Crash("n3"), PEAR, *FROM_N3])).code == "stale_read"


def test_a_delete_cannot_explain_a_value_that_is_gone_and_back() -> None:
    sim = play(
        [Crash("n3"), APPLE, READ, *TWO_DOWN, Delete("B", "x"), Restart("n3"), READ, RestartAll(), Crash("n3"), READ],
        versions="clock",
    )
    assert "read x = apple, then got nothing, and then apple again" in qs.check(sim, "monotonic_reads").sentence


def test_an_expired_copy_differs_from_a_live_one() -> None:
    sim = play([Skew("n1", 30 * SECOND), LEASE, Slow("n2", 3), Slow("n3", 5), READ, Crash("n1"), READ], w=2, r=2)
    assert [qs.check(sim, name).word for name in ("convergence", "monotonic_reads")] == ["violated"] * 2


def test_a_value_that_arrives_after_its_expiry_is_never_read() -> None:
    sim = play([Freeze("n3"), LEASE, SkipTime(HOUR), READ, *TWO_DOWN, READ, Thaw("n3")])
    assert [(op.outcome, op.value) for op in sim.operations.values()] == [("ok", "apple"), ("ok", None), ("ok", None)]


def with_useless_ids(rng: Random, count: int) -> list[Operation]:
    """Return a linearizable history with three values, in which each read names the first write of its value."""
    history, first, value = [], {}, None
    for step in range(count):
        name, kind = f"op{step}", rng.choice(("read", "write"))
        if kind == "write":
            first.setdefault(value := rng.choice("abc"), name)
        start_us, end_us = (
            10 * step - rng.choice((0, 5, 15, 15, 400 if kind == "read" else 20)),
            10 * step + rng.randint(0, 20),
        )
        history.append(
            Operation(
                name, "A", kind, "x", value, start_us, end_us, source=name if kind == "write" else first.get(value)
            )
        )
    return history


def live_code(history: list[Operation]) -> str:
    monitor = Monitor()
    events = [(op.start_us, False, op) for op in history] + [(op.end_us, True, op) for op in history]
    for _, has_ended, op in sorted(events, key=lambda event: event[:2]):
        if has_ended:
            monitor.observe(op)
        else:
            monitor.begin(structs.replace(op, end_us=None))
    return monitor.verdict.code


@with_seeds(12, fuzz=100)
def test_the_live_search_keeps_up_with_a_long_run(seeds: range) -> None:
    results = set()
    for rng in map(Random, seeds):
        history = with_useless_ids(rng, 80)
        for place in rng.sample(range(40, 80), 4):
            history[place] = structs.replace(history[place], value="a")
        is_ok = linearizable(structs.replace(op, source=None) for op in history).word == "ok"
        assert (live_code(history) == "linearizable") == (linearizable(history).word == "ok") == is_ok
        results.add(is_ok)
    assert len(results) == 2


def test_the_live_search_says_when_it_stops() -> None:
    history = [
        Operation(str(at), "A", "write", "x", "a", 2 * at, 2 * at + 1, source=str(at)) for at in range(OPERATIONS_MAX)
    ]
    history.append(Operation("last", "A", "read", "x", "a", SECOND, SECOND, source="0"))
    assert (live_code(history), linearizable(history).word) == ("too_many_operations", "ok")
