"""Brute force can confirm a verdict, but not which reason, witness, and facts it names. So these are recorded."""

from collections import defaultdict
from collections.abc import Iterable
from random import Random

import pytest

from engine.checks import Operation, Verdict, linearizable
from engine.checks.linearizability.search import search
from engine.checks.sessions import sessions
from engine.model.values import Version
from tests.support.recorded import assert_recorded, checksum

HISTORIES = 300


def random_history(seed: int, kinds: list[str], *, repeats_values: bool = False) -> list[Operation]:
    """Most reads return one of the latest values, so that the violations are subtle."""
    rng = Random(seed)
    history: list[Operation] = []
    written = [(None, None)]
    for number in range(rng.randint(2, 8)):
        kind, client = rng.choice([*kinds, "read", "read"]), rng.choice("AB")
        start_us = 2 * number + rng.randrange(3)
        end_us = None if rng.random() < 0.1 else start_us + rng.choice((0, 1, 1, 6))
        value, version = rng.choice(written[-3:])
        expected = value if kind == "cas" else None
        if kind != "read":
            value = None if kind == "delete" else "abcdefgh"[number % 2 if repeats_values else number]
            version = Version(number + rng.choice((1, 1, 4)), client)
            written.append((value, version))
        operation = Operation(
            f"op{number}", client, kind, "x", value, start_us, end_us, version=version, expected=expected
        )
        history.append(operation)
    return history


def by_reason(verdicts: Iterable[Verdict]) -> dict[str, object]:
    groups = defaultdict(list)
    for verdict in verdicts:
        groups[verdict.code].append(verdict)
    return {code: {"count": len(group), "first": group[0], "all": checksum(group)} for code, group in groups.items()}


@pytest.mark.parametrize("kinds", ["write", "write delete", "write cas", "write append"])
def test_linearizability(kinds: str) -> None:
    histories = [random_history(seed, kinds.split(), repeats_values=seed % 3 == 0) for seed in range(HISTORIES)]
    reasons = {check.__name__: by_reason(map(check, histories)) for check in (linearizable, search)}
    assert_recorded(__file__, kinds, reasons)


def test_sessions() -> None:
    histories = [random_history(seed, ["write", "write", "delete"]) for seed in range(HISTORIES)]
    verdicts = [verdict for history in histories for verdict in sessions(history).values()]
    assert_recorded(__file__, "sessions", by_reason(verdicts))
