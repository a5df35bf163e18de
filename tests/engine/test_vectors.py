"""Version vectors: a write replaces only what its writer has seen."""

from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from engine import SCENARIOS, Scenario, Simulation
from engine.model.commands import Configure, Read, Write
from engine.model.values import Record, Version
from engine.model.vectors import (
    ENTRIES_MAX,
    SIBLINGS_MAX,
    WRITERS_MAX,
    Vector,
    context_of,
    has_seen,
    joined,
    vectors_of,
)

dots = st.frozensets(st.tuples(st.integers(1, 8), st.sampled_from(["n1", "n2"])).map(lambda dot: Version(*dot)))


def test_a_write_does_not_replace_an_unseen_one_from_the_same_coordinator() -> None:
    """A's apple is n1's first write, and B's pear its second. B writes again without having seen apple."""
    scenario = SCENARIOS["same-coordinator"]
    sim = Simulation(scenario, 1)
    sim.run_until(scenario.ends_us)
    sim.apply(Write("B", "x", "plum", via="n2"))
    sim.run_until(2 * scenario.ends_us)
    for node in ("n1", "n2", "n3"):
        assert {sibling.value for sibling in sim.get("record", f"{node}/x").siblings} == {"apple", "plum"}


@given(dots, dots)
def test_a_context_has_exactly_what_the_client_has_seen(dots: frozenset[Version], other: frozenset[Version]) -> None:
    def seen(versions: frozenset[Version]) -> tuple[tuple[str, int], ...]:
        return context_of(tuple(Record("v", version, "op") for version in versions))

    both = joined(seen(dots), seen(other))
    assert both == seen(dots | other)
    everything = [Version(counter, writer) for counter in range(1, 10) for writer in ("n1", "n2")]
    assert {version for version in everything if has_seen(both, version)} == dots | other


def as_vector(writes: set[Version]) -> Vector:
    highest = {write.writer: write.counter for write in sorted(writes)}
    gaps = {
        write.writer for write in writes if write.counter > 1 and Version(write.counter - 1, write.writer) not in writes
    }
    return Vector(highest, tuple(sorted(gaps)))


@pytest.mark.parametrize(
    "settings", [Configure(versions="vector"), Configure(versions="vector", strategy="coordinator")]
)
@pytest.mark.parametrize("seed", range(10))
def test_vectors_and_verdicts_agree_with_sets_of_writes(settings: Configure, seed: int) -> None:
    """Each value is the set of writes that it includes. A node keeps those that aren't a subset of another."""
    random = Random(seed)
    sim = Simulation(Scenario(name="", title="", claim="", nodes=3, clients=("A", "B", "C"), settings=settings), seed)
    seen: dict[str, set[Version]] = {client: set() for client in "ABC"}
    kept: dict[str, set[Version]] = {}
    for number in range(1, 30):
        client = random.choice("ABC")
        value = f"value{number}"
        is_read = kept and random.random() < 0.3
        sim.apply(Read(client, "x") if is_read else Write(client, "x", value))
        sim.run_until(number * 1_000_000)
        operation = sim.get("operation", f"op{number}")
        if is_read:
            seen[client] = set().union(*kept.values())
            assert operation.vectors.merged == as_vector(seen[client])
            continue

        writes = seen[client] = seen[client] | {operation.version}
        assert operation.vectors.merged == as_vector(writes)
        replaced = {old: kept.pop(old) for old in list(kept) if kept[old] < writes}
        kept[value] = writes
        vectors = sim.get("record", "n1/x").vectors
        for shown, expected in ((vectors.kept, kept), (vectors.replaced, replaced)):
            assert {row.value: row.vector for row in shown} == {text: as_vector(expected[text]) for text in expected}


def test_too_many_vectors_are_left_out() -> None:
    records = tuple(Record("v", Version(1, f"n{number}"), "op", ()) for number in range(WRITERS_MAX))
    assert vectors_of(records[:SIBLINGS_MAX])
    assert not vectors_of(records[: SIBLINGS_MAX + 1])
    assert vectors_of((Record("v", Version(2, "n1"), "op", context_of(records)),))
    assert not vectors_of((Record("v", Version(1, "A"), "op", context_of(records)),))
    every_other = tuple(Record("v", Version(2 * number, "n1"), "op") for number in range(1, ENTRIES_MAX))
    assert not vectors_of((Record("v", Version(1, "A"), "op", context_of(every_other)),))
