"""The simulation that Python programs use. It checks their arguments, and describes itself."""

import warnings
from collections.abc import Mapping
from string import ascii_uppercase
from typing import TYPE_CHECKING, Annotated, Any, cast, overload

from msgspec import Meta, structs

import engine
from engine import SCENARIOS, Refused, Scenario
from engine.cluster.protocol import declared_settings, protocol_of
from engine.kernel.copying import fork
from engine.kernel.rng import Streams
from engine.model.changes import (
    STATES,
    Change,
    ClusterState,
    NodeState,
    PartitionState,
    RecordState,
    State,
)
from engine.model.commands import COMMANDS, Command, OperationCommand, Workload, as_new, reconfigured
from engine.model.inspection import RingWalk
from engine.model.settings import CLIENTS_MAX, SETTINGS, Count
from engine.model.units import MS, Us
from engine.model.values import Key, NodeId
from quorumscope import _advice
from quorumscope._errors import check_keywords, example_call, explained, unknown_attribute
from quorumscope._inspection import Inspection, with_values
from quorumscope._operations import COLUMNS, LiveOperation, Operations
from quorumscope._run import LoggedRun
from quorumscope._shortcuts import Shortcuts
from quorumscope._showing import RunLog, ShowsRun
from quorumscope._text import Table, as_text
from webapp.arguments import checked, checked_fields, checked_settings
from webapp.i18n.catalog import counted
from webapp.runs.operation_rows import run_rows

# A workload makes thousands of operations on many keys. Tables show only this many.
OPERATIONS_SHOWN = 20
KEYS_SHOWN = 5

_KINDS = [state.kind for state in STATES]

_COMMANDS_BY_TYPE = {command.__struct_config__.tag: command for command in COMMANDS}
_APPLY = 'sim.apply(qs.Write("A", "x", "apple"))'

_PLAIN_TYPES = frozenset((str, int, type(None)))

_EMPTY = Scenario(name="cluster", title="A cluster", claim="")


class ShowsReplay(ShowsRun):
    """Describes the beginning of its run by replaying it."""

    __slots__ = ()

    def _description_until(self, log: RunLog, until_us: Us) -> list[str | Table]:
        simulation = Simulation(log.scenario, log.seed)
        for entry in log.commands:
            if entry.at_us <= until_us:
                simulation.run_until(entry.at_us)
                simulation._run.apply(entry.command)
        simulation.run_until(until_us)
        return simulation._description()


class Simulation(Shortcuts, ShowsReplay):
    """A simulated cluster. Send it commands, and advance its clock with ``run`` or ``run_until``.

    The common commands are methods, such as ``write`` and ``crash``. For the others, there's ``apply``.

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
        >>> write = sim.write("x", "apple")
        >>> sim.run()
        >>> sim.crash("n1")
        >>> read = sim.read("x", client="B")
        >>> sim.run()
        >>> read.outcome, read.value
        ('ok', 'apple')
    """

    @explained("qs.Simulation(nodes=3, w=2, r=2)")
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
            scenario = structs.replace(scenario, settings=reconfigured(scenario.settings, settings))
        self.scenario = scenario
        self.seed: int = checked("seed", seed, int)
        self._run = LoggedRun(scenario, self.seed)
        self._is_rerolled = False
        self._warn_of_ignored_quorums(settings)

    def _warn_of_ignored_quorums(self, settings: Mapping[str, object]) -> None:
        """A strategy takes its quorums either from w and r, or from levels, and it ignores the others."""
        has_levels = "write_level" in protocol_of(self.settings).settings
        for name in ("w", "r") if has_levels else ("write_level", "read_level"):
            if settings.get(name) is not None:
                instead = "write_level and read_level" if has_levels else 'w and r, or strategy="cassandra"'
                warnings.warn(f"The strategy {self.settings.strategy} ignores {name}. Use {instead}.", stacklevel=4)

    @property
    def _engine(self) -> engine.Simulation:
        return self._run.cluster.simulation

    @property
    def now_us(self) -> Us:
        """The virtual time, in microseconds since the start."""
        return self._engine.now_us

    @property
    def next_event_us(self) -> Us | None:
        """The time of the next event, or None if nothing happens until the next command."""
        return self._engine.next_event_us

    @property
    def moment_is_over(self) -> bool:
        """Whether all events that are due by now have run."""
        return self._engine.moment_is_over

    @property
    def settings(self) -> ClusterState:
        """The current settings, including the defaults."""
        return cast(ClusterState, self.get("cluster", "cluster"))

    @property
    def operations(self) -> Operations:
        """Every operation so far, by ID: op1, op2, and so on. Each has an ``outcome`` and a ``value``."""
        return Operations(self._run)

    @explained()
    def rows(self) -> list[dict[str, Any]]:
        """Return a plain dict for each operation, with the fields of a ``LiveOperation``, for ``pandas.DataFrame``."""
        return [{name: getattr(operation, name) for name in COLUMNS} for operation in self.operations.values()]

    @property
    def in_progress(self) -> list[str]:
        """The IDs of the operations that have no outcome yet."""
        self._run.cluster.collect()
        return list(self._run.cluster.pending)

    @overload
    def apply(self, command: OperationCommand) -> LiveOperation: ...
    @overload
    def apply(self, command: Command) -> LiveOperation | None: ...
    @explained(_APPLY)
    def apply(self, command: Command) -> LiveOperation | None:
        """Run a command now, without advancing the clock. If it starts an operation, return that.

        Raises:
            Refused: A field has the wrong type or range ("invalid"), or the command isn't possible now. Each command's
                docstring lists the codes for that. Nothing has changed.
        """
        is_operation = isinstance(command, OperationCommand)
        # Converting takes several times as long as this test, and most operations don't need it.
        if not is_operation or not _PLAIN_TYPES.issuperset(map(type, structs.astuple(command))):
            command = _command_from(command)
        run = self._run
        try:
            run.apply(command)
        except Refused:
            _command_from(command)  # It explains an invalid field better than the engine does.
            raise
        return LiveOperation(run, run.cluster.simulation.last_operation) if is_operation else None

    @explained()
    def validate(self, command: Command) -> None:
        """Raise Refused if ``apply`` would. Change nothing."""
        self._engine.check(_command_from(command))

    @explained("sim.run(), or sim.run_until(20 * qs.MS) to run until a time")
    def run(self) -> None:
        """Play the scenario to its end, and wait until the operations and lines in progress have an outcome.

        The clock then stops at the next full millisecond. So the next operation starts after these have ended, and a
        check doesn't count them as concurrent. It also waits for a gossip round that has just begun. Other messages may
        still be in flight. A workload never ends, so use ``run_until`` for it.
        """
        if self._has_just_started_workload() and not self.in_progress:
            warnings.warn(_advice.ENDLESS_WORKLOAD, stacklevel=3)
        self._run.finish()

    def _has_just_started_workload(self) -> bool:
        for entry in reversed(self._run.log):
            if isinstance(entry.command, OperationCommand) or entry.at_us < self.now_us:
                return False
            if isinstance(entry.command, Workload):
                return entry.command.rate > 0
        return False

    @explained("sim.run_until(20 * qs.MS)")
    def run_until(self, at_us: float) -> None:
        """Run everything that is due by ``at_us``, in microseconds since the start, and advance the clock to it.

        Raises:
            Refused: The time has passed ("time_runs_forward"), or isn't a number of microseconds ("invalid").
        """
        self._run.cluster.run_until(at_us if type(at_us) is int else checked("at_us", at_us, int))

    @explained("sim.step(), or sim.run_until(20 * qs.MS) to run until a time")
    def step(self) -> bool:
        """Advance to the next moment with an event. Return False if there is none."""
        return self._engine.step()

    @explained()
    def inspect(self, node: str) -> Inspection:
        """Return a node's ``values``, its clock, its Merkle tree, and what it believes about the leader.

        Raises:
            Refused: There is no such node ("unknown_node").
        """
        inspection = self._engine.inspect(checked("node", node, NodeId))
        records = [change.fields for change in self._engine.snapshot() if isinstance(change.fields, RecordState)]
        return with_values(inspection, [record for record in records if record.node == node])

    def replicas_of(self, key: str) -> tuple[str, ...]:
        """Return the nodes that answer reads of a key: its replicas."""
        return self._engine.replicas_of(checked("key", key, Key))

    def walk_ring(self, key: str) -> RingWalk:
        """Return where a key is on the hash ring, and which nodes follow it."""
        return self._engine.walk_ring(checked("key", key, Key))

    def take_changes(self) -> list[Change]:
        """Return the changes since the last call, in order. Checks still see the whole run afterward."""
        return self._run.with_details().take_changes()

    def snapshot(self) -> list[Change]:
        """Return the latest version of every existing entity."""
        return self._run.with_details().simulation.snapshot()

    @explained(f'sim.get("node", "n1"). {_advice.READ.removesuffix(".")}')
    def get(self, kind: str, entity: str) -> State | None:
        """Return the current state of an entity, as in ``get("node", "n1")``, or None if it doesn't exist."""
        if kind not in _KINDS:
            reason = f"Expected one of {', '.join(_KINDS)}. {_advice.READ}"
            raise Refused("invalid", "kind", reason=reason)
        if kind in ("message", "operation", "coordination", "replicas", "superseded", "ranking", "transfer"):
            self._run.with_details()
        return self._engine.get(kind, entity)

    def digest(self) -> str:
        """Return a digest of the whole run so far, in 32 hex digits. The same log gives the same digest anywhere."""
        return self._run.with_details().simulation.digest()

    @explained()
    def run_slice(self, at_us: Us, work_max: int) -> bool:
        """Run the events that are due by ``at_us``, but at most ``work_max``. Return True if that was all of them."""
        # A replay couldn't stop in the middle of a moment.
        simulation = self._run.with_details().simulation
        return simulation.run_slice(checked("at_us", at_us, int), checked("work_max", work_max, int))

    def reroll(self, streams: Streams) -> None:
        """Continue with other random numbers. No log can repeat such a run."""
        self._run.with_details().simulation.reroll(streams)
        self._is_rerolled = True

    @explained()
    def fork(self) -> Simulation:
        """Return an independent copy that continues from here. It has the same operations."""
        return fork(self)

    def __setattr__(self, name: str, value: object) -> None:
        if name in SETTINGS:
            raise AttributeError(f"To change a setting, write sim.apply(qs.Configure({name}={value!r})).")
        is_new = not name.startswith("_") and name not in ("scenario", "seed") and not hasattr(self, name)
        if is_new and type(self) is Simulation:
            warnings.warn(f"Setting {name} has no effect on the run.", stacklevel=2)
        super().__setattr__(name, value)

    # Otherwise, type checkers would accept any name.
    if not TYPE_CHECKING:

        def __getattr__(self, name: str) -> Any:
            if name in _COMMANDS_BY_TYPE:
                intended = f"sim.apply({example_call(_COMMANDS_BY_TYPE[name])})"
            elif name in SETTINGS:
                intended = f"sim.settings.{name}"
            elif name == "check":
                intended = "qs.check(sim)"
            else:
                raise unknown_attribute(self, name)
            raise AttributeError(f"Simulation has no attribute {name}. Did you mean {intended}?")

    def __repr__(self) -> str:
        return f"<Simulation {self._summary()}>"

    def __str__(self) -> str:
        return as_text(*self._description())

    def _run_log(self) -> RunLog | None:
        return None if self._is_rerolled else RunLog(self.scenario, self.seed, tuple(self._run.log), self.now_us)

    def _summary(self) -> str:
        settings = self.settings
        now_ms = f"{self.now_us / MS:,.3f}".rstrip("0").removesuffix(".")
        quorums = f"n={settings.n}, w={settings.w}, r={settings.r}"
        operations = counted(len(self.operations), "operation")
        return f"at {now_ms} ms: {counted(settings.nodes, 'node')}, {quorums}, {operations}"

    def _description(self) -> list[str | Table]:
        operations = list(self._run.operations())
        heading = f"The last {OPERATIONS_SHOWN} operations:" if len(operations) > OPERATIONS_SHOWN else "Operations:"
        return [
            f"Simulation {self._summary()}",
            Table(("Node", "Status", "Stores"), self._node_rows()),
            *self._partition(),
            *([heading] if operations else []),
            Table(("Time", "Client", "Operation", "Outcome"), self._operation_rows(operations[-OPERATIONS_SHOWN:])),
        ]

    def _operation_rows(self, ids: list[str]) -> list[tuple[str, ...]]:
        states = [self._run.operations()[operation_id] for operation_id in ids]
        return [
            (*cells, f"{outcome}, but stale" if self._run.cluster.is_stale(operation_id) else outcome)
            for operation_id, (*cells, outcome) in zip(ids, run_rows(states), strict=True)
        ]

    def _partition(self) -> list[str]:
        partition = self.get("partition", "partition")
        if not isinstance(partition, PartitionState):
            return []
        return [f"Partition: {' | '.join(', '.join(group) for group in partition.groups)}"]

    def _node_rows(self) -> list[tuple[str, str, str]]:
        snapshot = self._engine.snapshot()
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
        checked_scenario = checked_fields(scenario)
        script = tuple(structs.replace(step, command=as_new(step.command)) for step in checked_scenario.script)
        return structs.replace(checked_scenario, script=script)
    if not isinstance(scenario, str):
        reason = "Expected a scenario or its name. For a size and settings, write keywords, as in nodes=3, w=2"
        raise Refused("invalid", "scenario", reason=reason)
    if scenario not in SCENARIOS:
        raise Refused("unknown_scenario", "scenario")
    return SCENARIOS[scenario]


def settings_from(keywords: Mapping[str, object], other_arguments: tuple[str, ...]) -> dict[str, Any]:
    """Convert keywords to settings. An unknown one may be a typo of the function's other arguments. Raises Refused."""
    declared = declared_settings()
    # No help lists the settings that a protocol from a file has added.
    listed = ", ".join([_advice.MAIN_SETTINGS, *(name for name in declared if name not in SETTINGS)])
    overview = f"Choose from {listed}. {_advice.OTHER_SETTINGS}"
    check_keywords(keywords, (*other_arguments, *declared), "setting", overview)
    return checked_settings(keywords)


def _command_from(command: object) -> Command:
    """Return a command whose fields have the engine's types. Raises Refused("invalid")."""
    if isinstance(command, COMMANDS):
        return checked_fields(command)
    if isinstance(command, type) and command in COMMANDS:
        reason = f"Expected a command, such as {example_call(cast(type, command))} with its parentheses"
    else:
        reason = f"Expected a command, got {type(command).__name__}. For example, write {_APPLY}"
    raise Refused("invalid", "command", reason=reason)


def _describe(record: RecordState) -> str:
    """Return a key with its value and version, or with all its siblings, as in ``x = apple (v1·A)``."""
    siblings = record.siblings or (record,)
    values = [f"{sibling.value} (v{sibling.version.counter}·{sibling.version.writer})" for sibling in siblings]
    return f"{record.key} = {' or '.join(values)}"
