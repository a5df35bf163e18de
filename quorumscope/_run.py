"""The run behind a simulation: its log, its operations, and what checks need.

It starts without *details*, which are the messages, the answers, and most notes. If someone asks for them, it replays
its log.
"""

from itertools import takewhile
from typing import NamedTuple

import engine
from engine import Scenario, Scripted
from engine.checks import Operation
from engine.checks.judge import is_evidence
from engine.checks.recorder import Event, Recorder, from_events
from engine.checks.stale_reads import LiveStaleReads
from engine.model.changes import AnswerState, Change, ClusterState, OperationState
from engine.model.commands import Command, Configure, Gossip, as_new
from engine.model.units import MS, SECOND, Us
from engine.protocols import BUILT_IN
from quorumscope._interrupts import deferred_interrupt

# The number of events or changes after which a long run is interrupted.
_SLICE = 10_000
# For a run with fewer events, deferring Ctrl+C would cost too much.
_FIRST_SLICE = 100


class ObservedCluster:
    """The engine's simulation, and what its changes have said so far. To take in the latest ones, call ``collect``.

    Attributes:
        operations: The state of each, by ID.
        pending: The IDs of those without an outcome, in order.
    """

    def __init__(self, scenario: Scenario, seed: int, *, has_details: bool) -> None:
        self.simulation = engine.Simulation(scenario, seed, has_details=has_details)
        self.has_details = has_details
        self.operations: dict[str, OperationState] = {}
        self.pending: dict[str, None] = {}
        self._untaken: list[Change] = []
        # The changes that checks need. Each check catches up with them when someone asks for its result.
        self.evidence: list[Change] = []
        self._recorder = Recorder()
        self._recorded = 0
        self._events: list[Event] = []
        self._stale_reads = LiveStaleReads()
        self._judged = 0
        self._stale: set[str] = set()

    def run_until(self, at_us: Us) -> None:
        """Run in slices, so that the changes that no one needs are dropped along the way."""
        simulation = self.simulation
        is_done = simulation.run_slice(at_us, _FIRST_SLICE)
        while not is_done:
            # After Ctrl+C, the run has to be one that a replay can repeat. So it stops between two moments.
            with deferred_interrupt():
                is_done = simulation.run_slice(at_us, _SLICE)
                simulation.run_until(simulation.now_us)
                self.collect()

    def collect(self) -> None:
        """Take the engine's new changes, and update the operations with them."""
        changes = self.simulation.take_changes()
        if self.has_details:
            self._untaken += changes
        self.evidence += filter(is_evidence, changes)
        for change in changes:
            state = change.fields
            if type(state) is AnswerState:
                if state.of == "operation":
                    self.operations[change.id] = state.added_to(self.operations[change.id])
            elif type(state) is OperationState:
                self.operations[change.id] = state
                if state.outcome == "pending":
                    self.pending[change.id] = None
                else:
                    self.pending.pop(change.id, None)

    def take_changes(self) -> list[Change]:
        """Return the changes since the last call. Without details, none are kept."""
        self.collect()
        changes = self._untaken
        self._untaken = []
        return changes

    def history(self) -> list[Operation]:
        """Return what the clients saw."""
        self.collect()
        for change in self.evidence[self._recorded :]:
            self._events += self._recorder.observe(change)
        self._recorded = len(self.evidence)
        return from_events(self._events)

    def is_stale(self, operation_id: str) -> bool | None:
        """Return True if a read has missed an acknowledged write. Counters and sets have no newest value: None."""
        self.collect()
        for change in self.evidence[self._judged :]:
            self._stale.update(read.operation.id for read in self._stale_reads.observe(change) if read.is_stale)
        self._judged = len(self.evidence)
        settings = self.simulation.get("cluster", "cluster")
        assert isinstance(settings, ClusterState)
        return operation_id in self._stale if settings.datatype == "register" else None

    def __getstate__(self) -> dict[str, object]:
        # As in the engine, changes that weren't taken stay with the original.
        self.collect()
        return vars(self) | {"_untaken": []}


class _Position(NamedTuple):
    """How far a run has come. Events at its start, or right after a command, may not have run yet."""

    commands: int
    now_us: Us
    moment_is_over: bool


class LoggedRun:
    """A cluster and its accepted commands. With the scenario and the seed, they determine the run.

    Attributes:
        cluster: It's replaced by another one at the first call of ``with_details``.
    """

    def __init__(self, scenario: Scenario, seed: int) -> None:
        commands = (scenario.settings, *(step.command for step in scenario.script))
        self.cluster = ObservedCluster(scenario, seed, has_details=any(map(_selects_own_protocol, commands)))
        self.log: list[Scripted] = []
        self._scenario_ends_us = max([scenario.ends_us, *(step.at_us for step in scenario.script)])
        self._copied_at: _Position | None = None

    def apply(self, command: Command) -> None:
        """Run a command now, and log it. Raises Refused like the engine."""
        if type(command) is Configure and _selects_own_protocol(command):
            self.with_details()
        command = as_new(command)
        simulation = self.cluster.simulation
        # As in a room, a command comes after whatever is due at its time, such as the start of a script.
        now_us = simulation.now_us
        simulation.run_until(now_us)
        simulation.apply(command)
        self.log.append(Scripted(now_us, command))

    def finish(self) -> None:
        """Play the scenario, wait for the operations that are then in progress, and go on to a full millisecond."""
        cluster = self.cluster
        simulation = cluster.simulation
        self._finish_gossip()
        cluster.run_until(max(simulation.now_us, self._scenario_ends_us))
        simulation.finish_lines()
        cluster.collect()
        awaited = list(cluster.pending)
        while not cluster.pending.keys().isdisjoint(awaited) and (next_us := simulation.next_event_us) is not None:
            simulation.run_until(_next_full_ms(next_us) - 1)
            cluster.collect()
        simulation.run_until(_next_full_ms(simulation.now_us))

    def _finish_gossip(self) -> None:
        """If a round has just begun, wait for its messages. A busy network is never empty, so there's a limit."""
        simulation = self.cluster.simulation
        just_applied = takewhile(lambda entry: entry.at_us == simulation.now_us, reversed(self.log))
        if not any(isinstance(entry.command, Gossip) for entry in just_applied):
            return
        until_us = simulation.now_us + SECOND
        while simulation.has_messages_in_flight and simulation.now_us < until_us:
            simulation.run_until(min(until_us, simulation.next_event_us or until_us))

    def operations(self) -> dict[str, OperationState]:
        """Return the current state of each operation. Without details, the answers may be incomplete."""
        self.cluster.collect()
        return self.cluster.operations

    def with_details(self) -> ObservedCluster:
        """Return the cluster, after replaying the run if it has no details yet. It then keeps recording them."""
        if self.cluster.has_details:
            return self.cluster
        original = self.cluster.simulation
        replayed = ObservedCluster(original.scenario, original.seed, has_details=True)
        commands_done = 0
        if self._copied_at:
            self._replay(replayed, commands_done, self._copied_at)
            replayed.take_changes()
            commands_done = self._copied_at.commands
        self._replay(replayed, commands_done, self._position())
        replayed.collect()
        self.cluster = replayed
        return replayed

    def _position(self) -> _Position:
        simulation = self.cluster.simulation
        return _Position(len(self.log), simulation.now_us, simulation.moment_is_over)

    def _replay(self, cluster: ObservedCluster, commands_done: int, end: _Position) -> None:
        simulation = cluster.simulation
        for entry in self.log[commands_done : end.commands]:
            simulation.run_until(entry.at_us)
            simulation.apply(entry.command)
        if end.now_us > simulation.now_us or end.moment_is_over:
            simulation.run_until(end.now_us)

    def __getstate__(self) -> dict[str, object]:
        return vars(self) | {"_copied_at": self._position()}


def _selects_own_protocol(command: Command) -> bool:
    """Return True if a command turns on a user's code. That isn't replayed: it may print, fail, or be defined again."""
    return isinstance(command, Configure) and command.strategy not in (None, *BUILT_IN)


def _next_full_ms(at_us: Us) -> Us:
    return (at_us // MS + 1) * MS
