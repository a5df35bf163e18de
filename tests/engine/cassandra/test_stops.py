"""A clean stop is announced. A kill or a pause takes a while to detect."""

import pytest

from engine.model.commands import Command, Crash, Freeze, Partition, Restart, Write
from engine.model.units import SECOND
from tests.engine.cassandra.outcomes import Ring

STOP = Crash("n3", announced=True)


def write_to_all(ring: Ring, value: str, via: str = "n1") -> tuple[str, list[str]]:
    """Return a write's outcome, and the nodes that have its value."""
    return ring.run(Write("A", "x", value, via, level="ALL")).code, ring.holders(value)


@pytest.mark.parametrize("fault", [Crash("n3"), Freeze("n3")], ids=str)
def test_a_write_is_unavailable_after_a_stop_but_times_out_and_stays_after_another_fault(fault: Command) -> None:
    ring = Ring([3], detect_after_us=18 * SECOND)
    ring.do(STOP)
    assert write_to_all(ring, "apple") == ("unavailable", [])
    ring.play(Restart("n3"), fault)
    assert write_to_all(ring, "plum") == ("timeout", ["n1", "n2"])
    ring.wait(18_000)
    assert write_to_all(ring, "pear") == ("unavailable", [])


def test_a_node_that_is_cut_off_misses_the_announcement() -> None:
    ring = Ring([3], detect_after_us=18 * SECOND)
    ring.do(Partition((("n1",), ("n3",))), STOP)
    assert write_to_all(ring, "apple", via="n2") == ("unavailable", [])
    assert write_to_all(ring, "plum", via="n1") == ("timeout", ["n1", "n2"])
