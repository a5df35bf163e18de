"""How a later write gets a lower version than one that only a single node has."""

from typing import Any

from engine.model.commands import Crash, Drop, Read, Restart, Skew, Write
from engine.model.units import MS, SECOND
from tests.support.observed_run import Step
from tests.support.scripts import Script

CLOCKS = {"versions": "clock", "timestamps": "client"}


def loses_to_one_copy(*, is_read_first: bool = False, **settings: Any) -> Script:
    """Only n3 gets B's apple, and only the others get A's plum. A reads without n3, and then with it.

    Args:
        is_read_first: B reads the apple. Without an OK, nothing else makes it the earlier write.
    """
    has_clocks = settings.get("versions") == "clock"
    steps: list[Step] = [Skew("B", SECOND)] if has_clocks else []
    steps += [Write("B", "x", "apple", via="n3"), 1_500 if has_clocks else 3_500]
    steps += [Drop("put_request n3>n1"), Drop("put_request n3>n2"), 5 * MS]
    if is_read_first:
        steps += [Read("B", "x", via="n3"), 10 * MS]
    steps += [Crash("n3"), Write("A", "x", "plum", via="n1"), 10 * MS, Read("A", "x", via="n1"), 10 * MS]
    steps += [Restart("n3"), Read("A", "x", via="n3"), 10 * MS]
    return Script(nodes=3, settings={"strategy": "coordinator"} | settings, steps=steps)
