"""The fast checker agrees with a brute-force search on small random histories."""

from random import Random

from hypothesis import given
from hypothesis import strategies as st

from engine.checks import Operation, Verdict, linearizable
from engine.checks.linearizability.monitor import Monitor
from tests.support.brute_force import explained, prefix
from tests.support.check_codes import REASONS
from webapp.i18n.catalog import sentence


@st.composite
def histories(draw: st.DrawFn, operations_max: int = 7, keys: str = "x") -> list[Operation]:
    """Draw a history. Its times are few, so that many are equal. Answers may be wrong or missing."""
    history: list[Operation] = []
    count = draw(st.integers(0, operations_max))
    writes = draw(st.integers(0, count))
    for number in range(count):
        start_us = draw(st.integers(0, 12))
        end_us = draw(st.one_of(st.none(), *[st.integers(start_us, start_us + 6)] * 5))
        key = draw(st.sampled_from(keys))
        if number < writes:
            history.append(
                Operation(f"op{number}", draw(st.sampled_from("AB")), "write", key, number, start_us, end_us)
            )
        else:
            value = draw(st.one_of(st.none(), *[st.integers(0, max(0, writes - 1))] * 4))
            history.append(Operation(f"op{number}", draw(st.sampled_from("AB")), "read", key, value, start_us, end_us))
    return draw(st.permutations(history))


@given(histories())
def test_the_zones_agree_with_brute_force(history: list[Operation]) -> None:
    verdict = linearizable(history)
    assert (verdict.word == "ok") == explained(history)
    assert set(verdict.facts) == set(REASONS[verdict.code])


@given(histories(keys="xy"))
def test_with_two_keys(history: list[Operation]) -> None:
    assert (linearizable(history).word == "ok") == explained(history)


def check_witness(history: list[Operation]) -> None:
    """Check that the witness of a violation proves it alone, and needs each of its reads."""
    verdict = linearizable(history)
    if verdict.word == "violated":
        alone = [op for op in history if op.id in verdict.witness]
        assert len(alone) == len(verdict.witness)
        assert not explained(alone)
        for read in (op for op in alone if op.kind == "read"):
            assert explained([op for op in alone if op is not read])
        assert sentence(f"check.{verdict.code}", verdict.facts)


@given(histories())
def test_the_witness_is_sufficient_and_minimal(history: list[Operation]) -> None:
    check_witness(history)


def test_witnesses_among_many_reads_of_two_writes() -> None:
    """A witness can only have a read too many if several reads overlap two writes. ``histories`` rarely draws that."""
    random = Random(1)
    for _ in range(2_000):
        history = []
        for number in range(6):
            kind, value = ("write", number) if number < 2 else ("read", random.randrange(2))
            start_us = random.randint(0, 4 if kind == "write" else 8)
            end_us = start_us + random.randint(0, 8 if kind == "write" else 2)
            history.append(Operation(f"op{number}", "A", kind, "x", value, start_us, end_us))
        check_witness(history)


@given(histories())
def test_the_monitor_agrees_with_every_prefix(history: list[Operation]) -> None:
    monitor = Monitor()
    begun: set[str] = set()
    ended = sorted((op for op in history if op.end_us is not None), key=lambda op: op.end_us or 0)
    first: Verdict | None = None
    for count, operation in enumerate(ended, start=1):
        for op in prefix(history, count):
            if op.id not in begun:
                begun.add(op.id)
                monitor.begin(op)
        verdict = monitor.observe(operation)
        known = prefix(history, count)
        assert verdict == linearizable(known)
        assert (verdict.word == "ok") == explained(known)
        if verdict.word == "violated":
            first = first or verdict
            assert verdict.witness == first.witness
            assert first.witness[0] in {op.id for op in known}
