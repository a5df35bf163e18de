"""A simulation that remembers its commands and operations, and can describe itself.

It runs without *details*, which are the messages, the answers, and most notes.
If someone asks for them, it replays its commands.
"""

import warnings
from collections.abc import Mapping
from itertools import takewhile
from string import ascii_uppercase
from typing import Annotated, Any, cast, overload

from msgspec import Meta, structs

import engine
from engine import SCENARIOS, Refused, Scenario, Scripted
from engine.checks import Operation
from engine.checks.recorder import Event, Recorder, from_events
from engine.checks.stale_reads import LiveStaleReads
from engine.cluster.protocol import declared_settings, protocol_of
from engine.kernel.rng import Streams
from engine.model.changes import (
    STATES,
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
from engine.model.commands import COMMANDS, Command, OperationCommand, Workload, combined
from engine.model.settings import CLIENTS_MAX, SETTINGS, Count
from engine.model.spelling import ExplainsAttributes, advice_on, example_call
from engine.model.units import MS, Us
from engine.model.values import NodeId
from quorumscope import _advice
from quorumscope._errors import check_advice, deprecated, explained
from quorumscope._inspection import Inspection, with_values
from quorumscope._operations import COLUMNS, LiveOperation, Operations
from quorumscope._showing import RunLog, ShowsRun
from quorumscope._text import Table, as_text
from webapp.arguments import check_names, checked, checked_fields, checked_settings
from webapp.histories.verdicts import run_rows
from webapp.i18n.catalog import counted

# A workload makes thousands of operations on many keys. Tables show only this many.
OPERATIONS_SHOWN = 20
KEYS_SHOWN = 5

# The number of events or changes after which a long run is interrupted.
_SLICE = 10_000

_KINDS = [state.kind for state in STATES]

_APPLY = 'sim.apply(qs.Write("A", "x", "apple"))'

_EMPTY = Scenario(name="cluster", title="A cluster", claim="")


class Simulation(ShowsRun, engine.Simulation, ExplainsAttributes):
    """A simulated cluster. Send it commands with ``apply``, and advance its clock with ``run`` or ``run_until``.

    The same arguments and commands give the same run on every computer. To see the nodes and the latest operations,
    print it. In a notebook, it appears on the stage.

    Args:
        scenario: A ``Scenario``, or the name of one in ``SCENARIOS``. By default, there are five empty nodes (n1 to n5)
            and two clients (A and B).
        seed: Decides every random choice, such as latencies.
        nodes: Replaces the scenario's number of nodes.
        clients: Replaces the scenario's clients with this many: A, B, C, and so on.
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

    @explained("Simulation(nodes=3, w=2, r=2)")
    def __init__(
        self,
        scenario: Scenario | str = _EMPTY,
        seed: int = 1,
        *,
        nodes: int | None = None,
        clients: int | None = None,
        **settings: Any,
    ) -> None:
        scenario = scenario_of(scenario)
        if nodes is not None:
            scenario = structs.replace(scenario, nodes=checked("nodes", nodes, Count))
        if clients is not None:
            count = checked("clients", clients, Annotated[int, Meta(ge=1, le=CLIENTS_MAX)])
            scenario = structs.replace(scenario, clients=tuple(ascii_uppercase[:count]))
        if settings:
            settings = settings_from(settings, ("scenario", "seed", "nodes", "clients"))
            scenario = structs.replace(scenario, settings=combined(scenario.settings, settings))
        # The accepted commands. With the scenario and the seed, they determine the run.
        self._log: list[Scripted] = []
        # If this is a copy: the length of the log, and the time, when it was made.
        self._copied_at: tuple[int, Us] | None = None
        self._is_rerolled = False
        self._begin(scenario, checked("seed", seed, int), has_details=False)
        self._warn_of_ignored_quorums(settings)

    def _warn_of_ignored_quorums(self, settings: Mapping[str, object]) -> None:
        """A strategy takes its quorums either from w and r, or from levels, and it ignores the others."""
        has_levels = "write_level" in protocol_of(self.settings).settings
        for name in ("w", "r") if has_levels else ("write_level", "read_level"):
            if settings.get(name) is not None:
                instead = "write_level and read_level" if has_levels else 'w and r, or strategy="cassandra"'
                warnings.warn(f"The strategy {self.settings.strategy} ignores {name}. Use {instead}.", stacklevel=4)

    def _begin(self, scenario: Scenario, seed: int, *, has_details: bool) -> None:
        super().__init__(scenario, seed, has_details=has_details)
        self._scenario_ends_us = max([scenario.ends_us, *(step.at_us for step in scenario.script)])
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

    @explained()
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
    @explained(_APPLY)
    def apply(self, command: Command) -> LiveOperation | None:
        """Run a command now, without advancing the clock. If it starts an operation, return that.

        Raises:
            Refused: A field has the wrong type or range ("invalid"), or the command isn't possible now. Each command's
                docstring lists the codes for that. Nothing has changed.
        """
        # As in a room, a command comes after whatever is due at its time, such as the start of a script.
        now_us = self._schedule.now_us
        super().run_until(now_us)
        command = self._accepted(command)
        self._execute(command)
        self._log.append(Scripted(now_us, command))
        return LiveOperation(self, f"op{self._cluster.operations}") if isinstance(command, OperationCommand) else None

    @explained()
    def validate(self, command: Command) -> None:
        """Raise Refused if ``apply`` would. Change nothing."""
        self._accepted(command)

    @explained("qs.check(sim)")
    def check(self, command: Command) -> None:
        """The old name of ``validate``. To check consistency, use ``quorumscope.check``."""
        if isinstance(command, str):
            raise Refused("invalid", "command", reason=_advice.CHECK)
        deprecated("Simulation.check", "Simulation.validate", calls=2)
        self._accepted(command)

    def _accepted(self, command: Command) -> Command:
        """Return a command with the engine's types. Raises Refused unless it can run now."""
        if isinstance(command, OperationCommand):
            # Converting takes longer than checking, and most operations don't need it.
            try:
                super().check(command)
                # The check takes bytes and dates for text, as JSON would.
                if type(command.value or "") is str:
                    return command
            except (Refused, TypeError):
                pass
        command = _command_from(command)
        super().check(command)
        return command

    @explained("sim.run(), or sim.run_until(20 * qs.MS) to run until a time")
    def run(self) -> None:
        """Play the scenario to its end, and wait until the operations in progress have an outcome.

        The clock then stops at the next full millisecond. So the next operation starts after these have ended, and a
        check doesn't count them as concurrent. Messages that no client waits for may still be in flight.
        A workload never ends, so use ``run_until`` for it.
        """
        # This runs once for each operation, and ``__getattr__`` makes every attribute of ``self`` slower to read.
        schedule, pending, run_until = self._schedule, self._pending, super().run_until
        run_until(max(schedule.now_us, self._scenario_ends_us))
        self._collect()
        awaited = list(pending)
        if not awaited and self._has_just_started_workload():
            warnings.warn(_advice.ENDLESS_WORKLOAD, stacklevel=3)
        while not pending.keys().isdisjoint(awaited) and (next_us := self.next_event_us) is not None:
            run_until(_next_full_ms(next_us) - 1)
            self._collect()
        run_until(_next_full_ms(schedule.now_us))

    def _has_just_started_workload(self) -> bool:
        latest = takewhile(lambda entry: entry.at_us == self.now_us, reversed(self._log))
        return any(isinstance(entry.command, Workload) and entry.command.rate for entry in latest)

    @explained("sim.run_until(20 * qs.MS)")
    def run_until(self, at_us: float) -> None:
        """Run everything that is due by ``at_us``, in microseconds since the start, and advance the clock to it.

        Raises:
            Refused: The time has passed ("time_runs_forward"), or isn't a number of microseconds ("invalid").
        """
        self._advance(at_us if type(at_us) is int else checked("at_us", at_us, int))

    @explained("sim.step(), or sim.run_until(20 * qs.MS) to run until a time")
    def step(self) -> bool:
        """Advance to the next moment with an event. Return False if there is none."""
        return super().step()

    def _advance(self, until_us: Us) -> None:
        """Run in slices, so that the changes that no one needs are dropped along the way."""
        while not super().run_slice(until_us, _SLICE):
            self._collect()

    @explained()
    def inspect(self, node: str) -> Inspection:
        """Return a node's ``values``, its clock, its Merkle tree, and what it believes about the leader.

        Raises:
            Refused: There is no such node ("unknown_node").
        """
        inspection = super().inspect(checked("node", node, NodeId))
        records = [change.fields for change in self.cluster_snapshot() if isinstance(change.fields, RecordState)]
        return with_values(inspection, [record for record in records if record.node == node])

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

    @explained(f'sim.get("node", "n1"). {_advice.READ}')
    def get(self, kind: str, entity: str) -> State | None:
        """Return the current state of an entity, as in ``get("node", "n1")``, or None if it doesn't exist."""
        if kind not in _KINDS:
            reason = f"Expected one of {', '.join(_KINDS)}. {_advice.READ}"
            raise Refused("invalid", "kind", reason=reason)
        if kind == "message":
            self._add_details()
        return super().get(kind, entity)

    def digest(self) -> str:
        """Return a digest of the whole run so far, in 32 hex digits. The same log gives the same digest anywhere."""
        self._add_details()
        return super().digest()

    @explained()
    def run_slice(self, at_us: Us, work_max: int) -> bool:
        """Run the events that are due by ``at_us``, but at most ``work_max``. Return True if that was all of them."""
        # A replay couldn't stop in the middle of a moment.
        self._add_details()
        return super().run_slice(checked("at_us", at_us, int), checked("work_max", work_max, int))

    def reroll(self, streams: Streams) -> None:
        """Continue with other random numbers. No log can repeat such a run."""
        self._add_details()
        super().reroll(streams)
        self._is_rerolled = True

    @explained()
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
        journal = self._journal
        if not journal.has_changes:
            return
        changes = journal.drain()
        if journal.has_details:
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

    def __setattr__(self, name: str, value: object) -> None:
        if name in SETTINGS:
            raise AttributeError(f"To change a setting, write sim.apply(qs.Configure({name}={value!r})).")
        super().__setattr__(name, value)

    def _instead_of(self, name: str) -> str:
        if name in declared_settings():
            return f"Write sim.settings.{name}."
        commands = {
            f"{command.__name__.casefold()} {command.__struct_config__.tag}": (
                f"Write sim.apply(qs.{example_call(command)})."
            )
            for command in COMMANDS
        }
        # A name such as crash_node or get_latencies is known by one of its words.
        found = (advice_on(word, commands | _advice.SIMULATION) for word in (name, *name.split("_")))
        return next(filter(None, found), None) or super()._instead_of(name)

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
        snapshot = self.cluster_snapshot()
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


def scenario_of(scenario: object) -> Scenario:
    """Return a scenario whose fields have the engine's types, or the built-in one with a name. Raises Refused."""
    if isinstance(scenario, Scenario):
        return checked_fields(scenario)
    if not isinstance(scenario, str):
        reason = "Expected a scenario or its name. For a size and settings, write keywords, as in nodes=3, w=2"
        raise Refused("invalid", "scenario", reason=reason)
    if scenario not in SCENARIOS:
        raise Refused("unknown_scenario", "scenario")
    return SCENARIOS[scenario]


def settings_from(keywords: Mapping[str, object], other_arguments: tuple[str, ...]) -> dict[str, Any]:
    """Convert keywords to settings. An unknown one may be a typo of the function's other arguments. Raises Refused."""
    declared = declared_settings()
    check_advice(keywords.keys() - declared.keys(), _advice.SETTINGS)
    check_names(keywords, (*other_arguments, *declared), "setting")
    return checked_settings(keywords)


def _command_from(command: object) -> Command:
    """Return a command whose fields have the engine's types. Raises Refused("invalid")."""
    if isinstance(command, COMMANDS):
        return checked_fields(command)
    if isinstance(command, type) and command in COMMANDS:
        reason = f"Expected a command, such as {example_call(cast(type, command))} with its parentheses"
    elif isinstance(command, list | tuple):
        reason = "Expected one command. For several, write: for command in commands: sim.apply(command)"
    else:
        reason = f"Expected a command, got {type(command).__name__}. For example, write {_APPLY}"
    raise Refused("invalid", "command", reason=reason)


def _next_full_ms(at_us: Us) -> Us:
    return (at_us // MS + 1) * MS


def _describe(record: RecordState) -> str:
    """Return a key with its value and version, or with all its siblings, as in ``x = apple (v1·A)``."""
    siblings = record.siblings or (record,)
    values = [f"{sibling.value} (v{sibling.version.counter}·{sibling.version.writer})" for sibling in siblings]
    return f"{record.key} = {' or '.join(values)}"
