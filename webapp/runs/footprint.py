"""Estimate the memory of a cluster with its checks, at almost no cost for each question."""

import sys
from itertools import islice

from engine import Simulation
from engine.checks.monitored import MonitoredCluster
from engine.kernel.reachability import reachable
from engine.model.scenario import Scenario

# Measured, and rounded up. An operation takes this much until the checks forget it.
_BYTES_PER = {"actors": 1_500, "entities": 1_300, "events": 300, "handlers": 150, "operations": 2_500, "streams": 600}
# After a measurement, a new operation also stands for the entities that take the place of packed ones.
_BYTES_PER_LATER = _BYTES_PER | {"operations": 5_000}
_BYTES_PER_NODE_AND_OPERATION = 250

# ``shrink`` waits for this many operations.
SHRINK_EVERY = 8
URGENT_SHRINK_EVERY = 2
# Measuring more objects than this would keep others waiting for over 20 ms.
OBJECTS_MAX = 40_000
# It only measures again once the estimate has grown by this factor. That keeps the cost per operation constant.
_GROWTH = 1.1
# What ``sys.getsizeof`` leaves out, on average: the allocator's rounding, and the attributes of instances.
_PADDING_BYTES = 14


class MeasuredCluster(MonitoredCluster):
    """A cluster that knows its size: the last measurement, plus an allowance for each thing that it has got since."""

    def __init__(self, simulation: Simulation) -> None:
        super().__init__(simulation)
        self._measured_bytes = 0
        self._measured_counts: dict[str, int] = {}
        self._next_measurement_bytes = 0.0

    @property
    def memory_bytes(self) -> int:
        """An upper estimate, without the scenario."""
        counts = self.simulation.counts()
        if not self._measured_counts:
            return sum(_BYTES_PER[thing] * count for thing, count in counts.items())
        added = {thing: max(0, count - self._measured_counts[thing]) for thing, count in counts.items()}
        added_bytes = sum(_BYTES_PER_LATER[thing] * count for thing, count in added.items())
        copies_bytes = _BYTES_PER_NODE_AND_OPERATION * counts["actors"] * added["operations"]
        return self._measured_bytes + added_bytes + copies_bytes

    def shrink(self, *, is_urgent: bool = False) -> None:
        """Forget old operations sooner than ``advance`` would, and measure what's left. Too often, it does nothing."""
        self.forget_after(URGENT_SHRINK_EVERY if is_urgent else SHRINK_EVERY)
        has_forgotten = self.forgot_at > self._measured_counts.get("operations", 0)
        if has_forgotten and (is_urgent or self.memory_bytes >= self._next_measurement_bytes):
            self._measure()
            self._next_measurement_bytes = _GROWTH * self.memory_bytes

    def _measure(self) -> None:
        # As in a copy, the changes that wait to be drained are left out.
        parts = [*islice(reachable(self.__getstate__(), (Scenario,)), OBJECTS_MAX)]
        if len(parts) < OBJECTS_MAX:
            self._measured_bytes = sum(map(sys.getsizeof, parts)) + _PADDING_BYTES * len(parts)
            self._measured_counts = self.simulation.counts()
