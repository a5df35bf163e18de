"""Version vectors: a write replaces only what its writer has seen."""

from hypothesis import given
from hypothesis import strategies as st

from engine import SCENARIOS, Simulation
from engine.model.commands import Write
from engine.model.values import Record, Version
from engine.protocols.quorum.merge import context_of, has_seen, joined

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
