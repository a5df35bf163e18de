"""A simulation that remembers its operations, and can describe itself."""

from typing import Any, cast

from msgspec import structs

import engine
from engine import SCENARIOS, Refused, Scenario
from engine.checks import Operation
from engine.checks.recorder import Event, Recorder, from_events
from engine.cluster import check_declared
from engine.model.changes import (
    Change,
    ClusterState,
    NodeState,
    OperationState,
    PartitionState,
    RecordState,
    operations_in,
)
from engine.model.commands import Command, combined
from engine.model.inspection import Inspection
from engine.model.units import MS, Us
from quorumscope._text import Table, as_html, as_text, explained
from webapp.histories.verdicts import run_rows
from webapp.i18n.catalog import counted

# A workload makes thousands of operations on many keys. Tables show only this many.
OPERATIONS_SHOWN = 20
KEYS_SHOWN = 5

_EMPTY = Scenario(name="cluster", title="A cluster", claim="")


class Simulation(engine.Simulation):
    """A simulated cluster. Send it commands with ``apply``, and advance its clock with ``run`` or ``run_until``.

    The same arguments and commands give the same run on every computer. To see the nodes and the latest operations,
    print it, or show it in a notebook.

    Args:
        scenario: A ``Scenario``, or the name of one in ``SCENARIOS``. By default, there are five empty nodes (n1 to n5)
            and two clients (A and B).
        seed: Decides every random choice, such as latencies.
        nodes: Replaces the scenario's number of nodes.
        settings: Replace the scenario's settings. These are the fields of ``Configure``, such as ``w=1``,
            and a protocol's own settings.
            docs/reference/python.md has the defaults.

    Raises:
        Refused: An argument is invalid ("invalid", "out_of_range", "unknown_scenario", or "named_twice"), or the
            settings conflict, as in ``Configure``. The methods raise it, too, and then change nothing.
        TypeError: Your own protocol uses the engine incorrectly. Any method that runs its code can raise this.

    Example:
        A write survives the crash of one of three nodes.

        >>> import quorumscope as qs
        >>> sim = qs.Simulation(nodes=3, w=2, r=2)
        >>> sim.apply(qs.Write("A", "x", "apple"))
        >>> sim.run()
        >>> sim.apply(qs.Crash("n1"))
        >>> sim.apply(qs.Read("B", "x"))
        >>> sim.run()
        >>> read = sim.operations["op2"]
        >>> read.outcome, read.value
        ('ok', 'apple')
    """

    @explained()
    def __init__(
        self, scenario: Scenario | str = _EMPTY, seed: int = 1, *, nodes: int | None = None, **settings: Any
    ) -> None:
        if isinstance(scenario, str):
            if scenario not in SCENARIOS:
                raise Refused("unknown_scenario", "scenario")
            scenario = SCENARIOS[scenario]
        if not isinstance(scenario, Scenario):
            raise Refused("invalid", "scenario", reason="Expected a scenario or its name. For a size, write nodes=3")
        check_declared(settings)
        if nodes is not None:
            scenario = structs.replace(scenario, nodes=nodes)
        if settings:
            scenario = structs.replace(scenario, settings=combined(scenario.settings, settings))
        super().__init__(scenario, seed)
        self._operations: dict[str, OperationState] = {}
        self._changes: list[Change] = []
        self._recorder = Recorder()
        self._events: list[Event] = []

    @property
    def settings(self) -> ClusterState:
        """The current settings, including the defaults."""
        return cast(ClusterState, self.get("cluster", "cluster"))

    @property
    def operations(self) -> dict[str, OperationState]:
        """Every operation so far, by ID: op1, op2, and so on. Each has an ``outcome`` and a ``value``."""
        self._collect()
        return dict(self._operations)

    @property
    def in_progress(self) -> list[str]:
        """The IDs of the operations that have no outcome yet."""
        return [name for name, operation in self.operations.items() if operation.outcome == "pending"]

    @explained()
    def check(self, command: Command) -> None:
        """Raise Refused if ``apply`` would. Change nothing. To check consistency, use ``quorumscope.check``."""
        if isinstance(command, type):
            raise Refused("invalid", reason=f"Expected a command, such as {command.__name__}() with its parentheses")
        super().check(command)

    def run(self) -> None:
        """Play the scenario to its end, and wait until the operations in progress have an outcome.

        The clock then stops at the next full millisecond. So the next operation starts after these have ended, and a
        check doesn't count them as concurrent. Messages that no client waits for may still be in flight.
        """
        script_times_us = [step.at_us for step in self.scenario.script]
        self.run_until(max(self.now_us, self.scenario.ends_us, *script_times_us))
        for name in self.in_progress:
            while self._operations[name].outcome == "pending" and self.step():
                self._collect()
        self.run_until((self.now_us // MS + 1) * MS)

    @explained()
    def run_until(self, at_us: float) -> None:
        """Run everything that is due by ``at_us``, in microseconds since the start, and advance the clock to it.

        Raises:
            Refused: The time has passed ("time_runs_forward"), or isn't a whole number ("invalid").
        """
        # 1.5 * SECOND is a float.
        is_whole = isinstance(at_us, float) and at_us.is_integer()
        super().run_until(int(at_us) if is_whole else cast(Us, at_us))

    @explained()
    def inspect(self, node: str) -> Inspection:
        """Return a node's internal state: its clock, its Merkle tree, and what it believes about the leader.

        Raises:
            Refused: There is no such node ("unknown_node").
        """
        return super().inspect(node)

    def take_changes(self) -> list[Change]:
        """Return the changes since the last call, in order. Checks still see the whole run afterward."""
        self._collect()
        changes = self._changes
        self._changes = []
        return changes

    def fork(self) -> "Simulation":
        """Return an independent copy that continues from here. It has the same operations."""
        return cast(Simulation, super().fork())

    def _history(self) -> list[Operation]:
        """Return what the clients saw."""
        self._collect()
        return from_events(self._events)

    def _collect(self) -> None:
        """Take the engine's new changes, and update the operations and the history with them."""
        changes = super().take_changes()
        self._changes += changes
        self._events += [event for change in changes for event in self._recorder.observe(change)]
        self._operations |= operations_in(changes)

    def __getstate__(self) -> dict[str, object]:
        # As in the engine, changes that weren't taken stay with the original.
        self._collect()
        return vars(self) | {"_changes": []}

    def __repr__(self) -> str:
        return f"<Simulation {self._summary()}>"

    def __str__(self) -> str:
        return as_text(*self._description())

    def _repr_html_(self) -> str:
        return as_html(*self._description())

    def _summary(self) -> str:
        settings = self.settings
        now_ms = f"{self.now_us / MS:,.3f}".rstrip("0").removesuffix(".")
        quorums = f"n={settings.n}, w={settings.w}, r={settings.r}"
        operations = counted(len(self.operations), "operation")
        return f"at {now_ms} ms: {counted(settings.nodes, 'node')}, {quorums}, {operations}"

    def _description(self) -> list[str | Table]:
        operations = list(self.operations.values())
        heading = f"The last {OPERATIONS_SHOWN} operations:" if len(operations) > OPERATIONS_SHOWN else "Operations:"
        return [
            f"Simulation {self._summary()}",
            Table(("Node", "Status", "Stores"), self._node_rows()),
            *self._partition(),
            *([heading] if operations else []),
            Table(("Time", "Client", "Operation", "Outcome"), run_rows(operations[-OPERATIONS_SHOWN:])),
        ]

    def _partition(self) -> list[str]:
        partition = self.get("partition", "partition")
        if not isinstance(partition, PartitionState):
            return []
        return [f"Partition: {' | '.join(', '.join(group) for group in partition.groups)}"]

    def _node_rows(self) -> list[tuple[str, str, str]]:
        snapshot = self.snapshot()
        nodes = {change.id: change.fields for change in snapshot if isinstance(change.fields, NodeState)}
        records = [change.fields for change in snapshot if isinstance(change.fields, RecordState)]
        # k2 comes before k10.
        records.sort(key=lambda record: (len(record.key), record.key))
        rows: list[tuple[str, str, str]] = []
        for name in sorted(nodes, key=lambda name: nodes[name].place):
            stored = [_describe(record) for record in records if record.node == name]
            if len(stored) > KEYS_SHOWN:
                stored[KEYS_SHOWN:] = [f"and {len(stored) - KEYS_SHOWN} more"]
            status = ", ".join(filter(None, (nodes[name].status, nodes[name].role)))
            rows.append((name, status, ", ".join(stored) or "nothing"))
        return rows


def _describe(record: RecordState) -> str:
    """Return a key with its value and version, or with all its siblings, as in ``x = apple (v1·A)``."""
    siblings = record.siblings or (record,)
    values = [f"{sibling.value} (v{sibling.version.counter}·{sibling.version.writer})" for sibling in siblings]
    return f"{record.key} = {' or '.join(values)}"
