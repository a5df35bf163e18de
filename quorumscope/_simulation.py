"""A simulation that remembers its commands and operations, and can describe itself.

It runs without *details*, which are the messages, the answers, and most notes.
If someone asks for them, it replays its commands.
"""

from typing import Any, cast, overload

from msgspec import structs

import engine
from engine import SCENARIOS, Refused, Scenario, Scripted
from engine.checks import Operation
from engine.checks.recorder import Event, Recorder, from_events
from engine.checks.stale_reads import LiveStaleReads
from engine.cluster import check_declared
from engine.kernel.rng import Streams
from engine.model.changes import (
    AnswerState,
    Change,
    ClusterState,
    NodeState,
    NoteState,
    OperationState,
    PartitionState,
    RecordState,
    State,
)
from engine.model.commands import Command, OperationCommand, combined
from engine.model.inspection import Inspection
from engine.model.units import MS, Us
from quorumscope._operations import COLUMNS, LiveOperation, Operations
from quorumscope._showing import RunLog, ShowsRun
from quorumscope._text import Table, as_text, explained
from webapp.histories.verdicts import run_rows
from webapp.i18n.catalog import counted

# A workload makes thousands of operations on many keys. Tables show only this many.
OPERATIONS_SHOWN = 20
KEYS_SHOWN = 5

# The number of events or changes after which a long run is interrupted.
_SLICE = 10_000

_EMPTY = Scenario(name="cluster", title="A cluster", claim="")


class Simulation(ShowsRun, engine.Simulation):
    """A simulated cluster. Send it commands with ``apply``, and advance its clock with ``run`` or ``run_until``.

    The same arguments and commands give the same run on every computer. To see the nodes and the latest operations,
    print it. In a notebook, it appears on the stage.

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
        >>> write = sim.apply(qs.Write("A", "x", "apple"))
        >>> sim.run()
        >>> sim.apply(qs.Crash("n1"))
        >>> read = sim.apply(qs.Read("B", "x"))
        >>> sim.run()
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
        # The accepted commands. With the scenario and the seed, they determine the run.
        self._log: list[Scripted] = []
        # If this is a copy: the length of the log, and the time, when it was made.
        self._copied_at: tuple[int, Us] | None = None
        self._is_rerolled = False
        self._begin(scenario, seed, has_details=False)

    def _begin(self, scenario: Scenario, seed: int, *, has_details: bool) -> None:
        super().__init__(scenario, seed, has_details=has_details)
        self._operations: dict[str, OperationState] = {}
        self._pending: dict[str, None] = {}
        self._untaken: list[Change] = []
        # The changes that checks need. Each check catches up with them when someone asks for its result.
        self._checkable: list[Change] = []
        self._recorder = Recorder()
        self._recorded = 0
        self._events: list[Event] = []
        self._stale_reads = LiveStaleReads()
        self._judged = 0
        self._stale: set[str] = set()

    @property
    def settings(self) -> ClusterState:
        """The current settings, including the defaults."""
        return cast(ClusterState, self.get("cluster", "cluster"))

    @property
    def operations(self) -> Operations:
        """Every operation so far, by ID: op1, op2, and so on. Each has an ``outcome`` and a ``value``."""
        return Operations(self)

    def rows(self) -> list[dict[str, Any]]:
        """Return a plain dict for each operation, with the fields of a ``LiveOperation``, for ``pandas.DataFrame``."""
        return [{name: getattr(operation, name) for name in COLUMNS} for operation in self.operations.values()]

    @property
    def in_progress(self) -> list[str]:
        """The IDs of the operations that have no outcome yet."""
        self._collect()
        return list(self._pending)

    @overload
    def apply(self, command: OperationCommand) -> LiveOperation: ...  # type: ignore[override]
    @overload
    def apply(self, command: Command) -> LiveOperation | None: ...
    def apply(self, command: Command) -> LiveOperation | None:
        """Run a command now, without advancing the clock. If it starts an operation, return that.

        Raises:
            Refused: A field has the wrong type or range ("invalid"), or the command isn't possible now. Each command's
                docstring lists the codes for that. Nothing has changed.
        """
        # As in a room, a command comes after whatever is due at its time, such as the start of a script.
        super().run_until(self.now_us)
        super().apply(command)
        self._log.append(Scripted(self.now_us, command))
        return LiveOperation(self, f"op{self._cluster.operations}") if isinstance(command, OperationCommand) else None

    def check(self, command: Command) -> None:
        """Raise Refused if ``apply`` would. Change nothing. To check consistency, use ``quorumscope.check``."""
        try:
            if isinstance(command, type):
                reason = f"Expected a command, such as {command.__name__}() with its parentheses"
                raise Refused("invalid", reason=reason)
            super().check(command)
        except Refused:
            # This runs for every command, and entering a context manager takes longer than the check.
            with explained():
                raise

    def run(self) -> None:
        """Play the scenario to its end, and wait until the operations in progress have an outcome.

        The clock then stops at the next full millisecond. So the next operation starts after these have ended, and a
        check doesn't count them as concurrent. Messages that no client waits for may still be in flight.
        """
        script_times_us = [step.at_us for step in self.scenario.script]
        super().run_until(max(self.now_us, self.scenario.ends_us, *script_times_us))
        awaited = self.in_progress
        while not self._pending.keys().isdisjoint(awaited) and (next_us := self.next_event_us) is not None:
            super().run_until(_next_full_ms(next_us) - 1)
            self._collect()
        super().run_until(_next_full_ms(self.now_us))

    @explained()
    def run_until(self, at_us: float) -> None:
        """Run everything that is due by ``at_us``, in microseconds since the start, and advance the clock to it.

        Raises:
            Refused: The time has passed ("time_runs_forward"), or isn't a whole number ("invalid").
        """
        # 1.5 * SECOND is a float.
        is_whole = isinstance(at_us, float) and at_us.is_integer()
        until_us = int(at_us) if is_whole else cast(Us, at_us)
        if type(until_us) is not int:
            raise Refused("invalid", "at_us", reason="Expected `int`")
        self._advance(until_us)

    def _advance(self, until_us: Us) -> None:
        """Run in slices, so that the changes that no one needs are dropped along the way."""
        while not super().run_slice(until_us, _SLICE):
            self._collect()

    @explained()
    def inspect(self, node: str) -> Inspection:
        """Return a node's internal state: its clock, its Merkle tree, and what it believes about the leader.

        Raises:
            Refused: There is no such node ("unknown_node").
        """
        return super().inspect(node)

    def take_changes(self) -> list[Change]:
        """Return the changes since the last call, in order. Checks still see the whole run afterward."""
        self._add_details()
        self._collect()
        changes = self._untaken
        self._untaken = []
        return changes

    def snapshot(self) -> list[Change]:
        """Return the latest version of every existing entity."""
        self._add_details()
        return super().snapshot()

    def get(self, kind: str, entity: str) -> State | None:
        """Return the current state of an entity, as in ``get("node", "n1")``, or None if it doesn't exist."""
        if kind == "message":
            self._add_details()
        return super().get(kind, entity)

    def digest(self) -> str:
        """Return a digest of the whole run so far, in 32 hex digits. The same log gives the same digest anywhere."""
        self._add_details()
        return super().digest()

    def run_slice(self, at_us: Us, work_max: int) -> bool:
        """Run the events that are due by ``at_us``, but at most ``work_max``. Return True if that was all of them."""
        # A replay couldn't stop in the middle of a moment.
        self._add_details()
        return super().run_slice(at_us, work_max)

    def reroll(self, streams: Streams) -> None:
        """Continue with other random numbers. No log can repeat such a run."""
        self._add_details()
        super().reroll(streams)
        self._is_rerolled = True

    def fork(self) -> "Simulation":
        """Return an independent copy that continues from here. It has the same operations."""
        return cast(Simulation, super().fork())

    def _add_details(self) -> None:
        """Replay the run with details, and keep them from now on."""
        if self._journal.has_details:
            return
        now_us = self.now_us
        copied, copied_us = self._copied_at or (0, 0)
        moment_is_over = self.moment_is_over
        self._begin(self.scenario, self.seed, has_details=True)
        if self._copied_at:
            self._replay(self._log[:copied], copied_us)
            self.take_changes()
        self._replay(self._log[copied:], now_us)
        if moment_is_over:
            super().run_until(now_us)

    def _replay(self, log: list[Scripted], until_us: Us) -> None:
        for entry in log:
            super().run_until(entry.at_us)
            self._execute(entry.command)
        # What is due at the start, or right after a command, may not have run yet.
        if until_us > self.now_us:
            super().run_until(until_us)

    def _entities(self) -> list[Change]:
        """Return a snapshot that may lack the details."""
        return super().snapshot()

    def _operation_states(self) -> dict[str, OperationState]:
        self._collect()
        return self._operations

    def _history(self) -> list[Operation]:
        """Return what the clients saw."""
        self._collect()
        for change in self._checkable[self._recorded :]:
            self._events += self._recorder.observe(change)
        self._recorded = len(self._checkable)
        return from_events(self._events)

    def _is_stale(self, operation_id: str) -> bool | None:
        self._collect()
        for change in self._checkable[self._judged :]:
            self._stale.update(read.operation.id for read in self._stale_reads.observe(change) if read.is_stale)
        self._judged = len(self._checkable)
        return operation_id in self._stale if self.settings.datatype == "register" else None

    def _collect(self) -> None:
        """Take the engine's new changes, and update the operations with them."""
        if not self._journal.has_changes:
            return
        changes = super().take_changes()
        if self._journal.has_details:
            self._untaken += changes
        for change in changes:
            state = change.fields
            if type(state) is AnswerState:
                if state.of == "operation":
                    self._operations[change.id] = state.added_to(self._operations[change.id])
            elif type(state) is OperationState:
                self._operations[change.id] = state
                self._checkable.append(change)
                if state.outcome == "pending":
                    self._pending[change.id] = None
                else:
                    self._pending.pop(change.id, None)
            elif type(state) is ClusterState or (type(state) is NoteState and state.code == "purged"):
                self._checkable.append(change)

    def __getstate__(self) -> dict[str, object]:
        # As in the engine, changes that weren't taken stay with the original.
        self._collect()
        return vars(self) | {"_untaken": [], "_copied_at": (len(self._log), self.now_us)}

    def __repr__(self) -> str:
        return f"<Simulation {self._summary()}>"

    def __str__(self) -> str:
        return as_text(*self._description())

    def _run_log(self) -> RunLog | None:
        return None if self._is_rerolled else RunLog(self.scenario, self.seed, tuple(self._log), self.now_us)

    def _summary(self) -> str:
        settings = self.settings
        now_ms = f"{self.now_us / MS:,.3f}".rstrip("0").removesuffix(".")
        quorums = f"n={settings.n}, w={settings.w}, r={settings.r}"
        operations = counted(len(self.operations), "operation")
        return f"at {now_ms} ms: {counted(settings.nodes, 'node')}, {quorums}, {operations}"

    def _description(self) -> list[str | Table]:
        operations = list(self._operation_states().values())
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
        snapshot = self._entities()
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


def _next_full_ms(at_us: Us) -> Us:
    return (at_us // MS + 1) * MS


def _describe(record: RecordState) -> str:
    """Return a key with its value and version, or with all its siblings, as in ``x = apple (v1·A)``."""
    siblings = record.siblings or (record,)
    values = [f"{sibling.value} (v{sibling.version.counter}·{sibling.version.writer})" for sibling in siblings]
    return f"{record.key} = {' or '.join(values)}"
