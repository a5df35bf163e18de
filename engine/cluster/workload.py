"""A workload: operations that start at random times, no matter how busy the cluster is (open loop)."""

from collections.abc import Sequence
from math import log

from msgspec import Struct

from engine.cluster.client import PENDING_MAX, Client
from engine.kernel.rng import Streams
from engine.kernel.schedule import TIMER, Schedule
from engine.model.changes import WorkloadState
from engine.model.commands import AddItem, Increment, OperationCommand, Read, RemoveItem, Workload, Write
from engine.model.outcomes import Refused
from engine.model.units import SECOND

ITEMS = ("apple", "plum", "fig", "kiwi")
# Of the changes of a set. With more adds than removes, it usually has some items.
ADD_SHARE = 0.6


class ArrivalDue(Struct, frozen=True, gc=False):
    """The event of the next operation. A new ``run`` makes it void."""

    run: int


class WorkloadGenerator:
    """The source of a workload's operations.

    Each kind of choice has its own random stream. So a different share of reads doesn't change when operations start.
    """

    def __init__(self) -> None:
        self.workload: WorkloadState | None = None
        self.invoked = 0
        self.skipped = 0
        self._run = 0
        self._change_count = 0
        self._template = ""

    def begin(self, command: Workload, schedule: Schedule, streams: Streams) -> None:
        """Start a workload, and end the current one. A rate of 0 starts none."""
        self._run += 1
        self._template = command.value
        if self.workload is None:
            self.invoked = self.skipped = 0
        self.workload = WorkloadState(command.rate, float(command.read_share), command.keys) if command.rate else None
        self._schedule_next(schedule, streams)

    def _schedule_next(self, schedule: Schedule, streams: Streams) -> None:
        """Schedule the next operation. The gaps are exponential, as in a Poisson process."""
        if self.workload is not None:
            gap_us = round(-log(1 - streams.uniform(("workload", "gap"))) * SECOND / self.workload.rate)
            schedule.push(schedule.now_us + max(1, gap_us), TIMER, ArrivalDue(self._run))

    def expects(self, arrival: ArrivalDue) -> bool:
        return arrival.run == self._run

    def arrive(self, clients: Sequence[Client], schedule: Schedule, streams: Streams) -> OperationCommand | None:
        """Return the next operation, or None if its client is too busy, or would refuse it."""
        workload = self.workload
        assert workload is not None
        self._schedule_next(schedule, streams)
        client = clients[streams.below(len(clients), ("workload", "client"))]
        is_read = streams.uniform(("workload", "kind")) < workload.read_share
        number = streams.below(workload.keys, ("workload", "key"))
        key = f"k{number + 1}" if workload.keys > 1 else "x"
        if len(client.driver.pending) >= PENDING_MAX:
            self.skipped += 1
            return None
        command = Read(client.id, key) if is_read else self._change(client, key, streams)
        try:
            client.driver.check(command)
        except Refused:
            self.skipped += 1
            return None
        self.invoked += 1
        return command

    def _change(self, client: Client, key: str, streams: Streams) -> OperationCommand:
        """Return an operation that changes a key, as fits the cluster's datatype."""
        self._change_count += 1
        if client.settings.datatype == "counter":
            return Increment(client.id, key)
        if client.settings.datatype == "set":
            change = AddItem if streams.uniform(("workload", "change")) < ADD_SHARE else RemoveItem
            return change(client.id, key, ITEMS[streams.below(len(ITEMS), ("workload", "item"))])
        return Write(client.id, key, self._template.replace("#", str(self._change_count)))
