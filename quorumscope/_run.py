"""The run behind a simulation: its log, its operations, and what checks need.

It starts without *details*, which are the messages, the answers, and most notes. If someone asks for them, it replays
its log.
"""

import engine
from engine import Scenario, Scripted
from engine.checks import Operation
from engine.checks.recorder import Event, Recorder, from_events
from engine.checks.stale_reads import LiveStaleReads
from engine.model.changes import AnswerState, Change, ClusterState, NoteState, OperationState
from engine.model.commands import Command
from engine.model.units import MS, Us

# The number of events or changes after which a long run is interrupted.
_SLICE = 10_000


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
        self._checkable: list[Change] = []
        self._recorder = Recorder()
        self._recorded = 0
        self._events: list[Event] = []
        self._stale_reads = LiveStaleReads()
        self._judged = 0
        self._stale: set[str] = set()

    def run_until(self, at_us: Us) -> None:
        """Run in slices, so that the changes that no one needs are dropped along the way."""
        while not self.simulation.run_slice(at_us, _SLICE):
            self.collect()

    def collect(self) -> None:
        """Take the engine's new changes, and update the operations with them."""
        changes = self.simulation.take_changes()
        if self.has_details:
            self._untaken += changes
        for change in changes:
            state = change.fields
            if type(state) is AnswerState:
                if state.of == "operation":
                    self.operations[change.id] = state.added_to(self.operations[change.id])
            elif type(state) is OperationState:
                self.operations[change.id] = state
                self._checkable.append(change)
                if state.outcome == "pending":
                    self.pending[change.id] = None
                else:
                    self.pending.pop(change.id, None)
            elif type(state) is ClusterState or (type(state) is NoteState and state.code == "purged"):
                self._checkable.append(change)

    def take_changes(self) -> list[Change]:
        """Return the changes since the last call. Without details, none are kept."""
        self.collect()
        changes = self._untaken
        self._untaken = []
        return changes

    def history(self) -> list[Operation]:
        """Return what the clients saw."""
        self.collect()
        for change in self._checkable[self._recorded :]:
            self._events += self._recorder.observe(change)
        self._recorded = len(self._checkable)
        return from_events(self._events)

    def is_stale(self, operation_id: str) -> bool | None:
        """Return True if a read has missed an acknowledged write. Counters and sets have no newest value: None."""
        self.collect()
        for change in self._checkable[self._judged :]:
            self._stale.update(read.operation.id for read in self._stale_reads.observe(change) if read.is_stale)
        self._judged = len(self._checkable)
        settings = self.simulation.get("cluster", "cluster")
        assert isinstance(settings, ClusterState)
        return operation_id in self._stale if settings.datatype == "register" else None

    def __getstate__(self) -> dict[str, object]:
        # As in the engine, changes that weren't taken stay with the original.
        self.collect()
        return vars(self) | {"_untaken": []}


class LoggedRun:
    """A cluster and its accepted commands. With the scenario and the seed, they determine the run.

    Attributes:
        cluster: It's replaced by another one at the first call of ``with_details``.
    """

    def __init__(self, scenario: Scenario, seed: int) -> None:
        self.cluster = ObservedCluster(scenario, seed, has_details=False)
        self.log: list[Scripted] = []
        self._scenario_ends_us = max([scenario.ends_us, *(step.at_us for step in scenario.script)])
        # If this is a copy: the length of the log, and the time, when it was made.
        self._copied_at: tuple[int, Us] | None = None

    def apply(self, command: Command) -> None:
        """Run a command now, and log it. Raises Refused like the engine."""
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
        cluster.run_until(max(simulation.now_us, self._scenario_ends_us))
        cluster.collect()
        awaited = list(cluster.pending)
        while not cluster.pending.keys().isdisjoint(awaited) and (next_us := simulation.next_event_us) is not None:
            simulation.run_until(_next_full_ms(next_us) - 1)
            cluster.collect()
        simulation.run_until(_next_full_ms(simulation.now_us))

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
        copied, copied_us = self._copied_at or (0, 0)
        if self._copied_at:
            _replay(replayed.simulation, self.log[:copied], copied_us)
            replayed.take_changes()
        _replay(replayed.simulation, self.log[copied:], original.now_us)
        if original.moment_is_over:
            replayed.run_until(original.now_us)
        replayed.collect()
        self.cluster = replayed
        return replayed

    def __getstate__(self) -> dict[str, object]:
        return vars(self) | {"_copied_at": (len(self.log), self.cluster.simulation.now_us)}


def _replay(simulation: engine.Simulation, log: list[Scripted], until_us: Us) -> None:
    for entry in log:
        simulation.run_until(entry.at_us)
        simulation.apply(entry.command)
    # What is due at the start, or right after a command, may not have run yet.
    if until_us > simulation.now_us:
        simulation.run_until(until_us)


def _next_full_ms(at_us: Us) -> Us:
    return (at_us // MS + 1) * MS
