"""A write that begins at the very moment of a violation can take it back. The live check must then continue."""

import random

from msgspec import structs

from engine.checks.history import Operation
from engine.checks.linearizability.register import LiveRegister
from tests.judge.linearizability import is_linearizable
from tests.judge.observations import Call
from tests.support.seeds import with_seeds

DELETE = Operation("delete", "A", "delete", "x", None, 3, None)


def excused_by_a_delete() -> LiveRegister:
    register = LiveRegister()
    register.respond(Operation("write", "A", "write", "x", "apple", 0, 1))
    register.respond(Operation("read", "B", "read", "x", None, 2, 3))
    assert register.verdict.word == "violated"
    register.begin(DELETE)
    assert register.verdict.word == "ok"
    return register


def test_the_violation_returns_if_the_delete_fails() -> None:
    register = excused_by_a_delete()
    register.cancel(DELETE)
    assert register.verdict.word == "violated"


def test_later_conditions_are_still_checked() -> None:
    register = excused_by_a_delete()
    compare_and_set = Operation("cas", "B", "cas", "x", "plum", 4, None, expected="apple")
    register.begin(compare_and_set)
    register.respond(structs.replace(compare_and_set, end_us=5))
    assert register.verdict.word == "violated"


def as_call(op: Operation) -> Call:
    end_us = float("inf") if op.end_us is None else op.end_us
    return Call(op.id, op.client, op.kind, op.key, op.value, op.start_us, end_us, expected=op.expected)


@with_seeds(500, fuzz=10_000)
def test_the_second_judge_agrees_when_most_times_are_equal(seeds: range) -> None:
    for seed in seeds:
        rng = random.Random(seed)
        register = LiveRegister()
        history: dict[str, Operation] = {}
        now_us = 0
        for step in range(10):
            now_us += rng.choice((0, 0, 1))
            name = f"op{step}"
            writes = [op for op in history.values() if op.writes]
            pending = [write for write in writes if write.end_us is None]
            action = rng.choice(("write", "delete", "cas", "read", "read", "ok", "ok", "fail"))
            if action == "read":
                value, source = rng.choice([(None, None), *((write.value, write.id) for write in writes)])
                start_us = now_us - rng.choice((0, 1))
                history[name] = Operation(name, "A", "read", "x", value, start_us, now_us, source=source)
                register.respond(history[name])
            elif action in ("write", "delete", "cas"):
                value = None if action == "delete" else rng.choice("ab")
                expected = rng.choice("ab") if action == "cas" else None
                history[name] = Operation(name, "A", action, "x", value, now_us, None, expected=expected, source=name)
                register.begin(history[name])
            elif action == "ok" and pending:
                write = structs.replace(rng.choice(pending), end_us=now_us)
                history[write.id] = write
                register.respond(write)
            elif pending:
                register.cancel(history.pop(rng.choice(pending).id))

        holds = is_linearizable([as_call(op) for op in history.values()])
        assert register.verdict.word == ("ok" if holds else "violated"), f"seed {seed}"
