"""Run the checks while a simulation continues."""

from collections.abc import Iterator

from engine.checks.broken_guarantees import LiveGuarantees
from engine.checks.doubts import LiveDoubts
from engine.checks.forgetting import Needed
from engine.checks.goal_tracker import LiveGoals
from engine.checks.linearizability.monitor import LiveVerdict
from engine.checks.read_reports import LiveReadReports
from engine.checks.sessions import LiveSessions
from engine.checks.strip import LiveStrip
from engine.checks.write_reports import LiveWriteReports
from engine.model.changes import Change, GoalState
from engine.model.units import Us
from engine.model.values import Version
from engine.simulation import Simulation

# Limit for the events or changes in a slice of work: about a millisecond. With many patterns to match, there are fewer.
SLICE = 80
PATTERNS_PER_SLICE = 10

# This many pattern matches cost as much as one change.
MATCHES_PER_CHANGE = 4

# The checks forget after this many operations at the latest.
FORGET_EVERY = 256
# Forgetting takes time for each object that's kept. So for this many of those, it waits for at least one operation.
OBJECTS_PER_OPERATION = 250
OBJECTS_PER_WRITE = 20


class MonitoredCluster:
    """A cluster whose changes include the results of the live checks, its goals, and its measures.

    ``work`` is the cost so far: the number of changes, or of events without any. ``forgot_at`` is the number of
    operations when it last forgot.
    """

    def __init__(self, simulation: Simulation) -> None:
        self.simulation = simulation
        self.work = 0
        self._verdict = LiveVerdict()
        self._reads = LiveReadReports()
        self._writes = LiveWriteReports()
        self._guarantees = LiveGuarantees()
        self._doubts = LiveDoubts()
        self._sessions = LiveSessions()
        self._strip = LiveStrip()
        self._goals = LiveGoals(simulation.scenario)
        self._match_cost = 0
        self._undrained: list[Change] = []
        self.forgot_at = 0
        # How many objects were kept then.
        self._kept_count = 0

    def __getstate__(self) -> dict[str, object]:
        """Evaluate the changes that weren't taken yet, and leave them out. They stay with the original."""
        self._gather()
        return vars(self) | {"_undrained": []}

    def advance(self, until_us: Us) -> Iterator[int]:
        """Advance to a time, in slices, so that other tasks can run. Yield the cost of each.

        Between two slices, the cluster may be in the middle of a moment (see ``Simulation.run_slice``).
        """
        scenario = self.simulation.scenario
        patterns = len(scenario.goals) + len(scenario.measures)
        slice_max = SLICE * PATTERNS_PER_SLICE // max(PATTERNS_PER_SLICE, patterns)
        is_done = False
        while not is_done:
            is_done = self.simulation.run_slice(until_us, slice_max)
            cost = max(1 if is_done else slice_max, self._gather())
            self.work += cost
            self.forget_after(FORGET_EVERY)
            yield cost

    def forget_after(self, operations: int) -> None:
        """Call ``forget`` if this many operations have begun since the last time, and that's worth its cost."""
        new_operations = self.simulation.operation_count - self.forgot_at
        if new_operations >= max(operations, self._kept_count // OBJECTS_PER_OPERATION):
            self.forget()

    def forget(self) -> None:
        """Free the memory of old operations (see ``engine.checks.forgetting``). Goals and measures keep theirs."""
        self._gather()
        simulation = self.simulation
        simulation.tidy()
        parts = simulation.parts()
        needed = Needed(
            operations={part for part in parts if type(part) is str},
            versions={part for part in parts if type(part) is Version},
            since_us=simulation.pending_since_us,
        )
        for check in (self._reads, self._sessions, self._verdict, self._guarantees):
            check.forget(needed)
        self._reads.keep_findings(simulation.has_operation)
        self._writes.keep_findings(simulation.has_operation)
        self.forgot_at = simulation.operation_count
        self._kept_count = len(parts) + OBJECTS_PER_WRITE * self._reads.write_count

    def _gather(self) -> int:
        """Evaluate everything that has happened since the last call. Return the cost, as a number of changes."""
        changes = self.simulation.take_changes()
        if not changes:
            return 0
        # Each check adds its own changes. The goals come last, so that they can match those, too.
        checks = self._reads, self._sessions, self._verdict, self._guarantees, self._doubts, self._strip, self._goals
        for check in checks:
            changes = check.watch(changes)
        # No check and no goal needs the reports on writes.
        self._undrained += self._writes.watch(changes)
        # Those reports and the rankings are free, so that a stored run stays within the limits that it once met.
        counted = sum(change.kind != "ranking" for change in changes)

        match_cost_before = self._match_cost
        self._match_cost = self._goals.comparisons // MATCHES_PER_CHANGE
        return counted + self._match_cost - match_cost_before

    def drain(self) -> list[Change]:
        """Return the changes since the last call, in order."""
        self._gather()
        changes = self._undrained
        self._undrained = []
        return changes

    def goal(self, goal_id: str) -> GoalState | None:
        """Return the current state of a goal, or None if the scenario doesn't have it."""
        self._gather()
        return self._goals.goal(goal_id)

    def present(self) -> list[Change]:
        """Return the latest version of every existing entity."""
        self._gather()
        latest = *self._reads.present(), *self._writes.present()
        reports = [report for report in latest if self.simulation.has_operation(report.id)]
        entities = [*self.simulation.snapshot(), *reports, *self._sessions.present(), *self._guarantees.present()]
        if verdict := self._verdict.present():
            entities.append(verdict)
        return entities + self._doubts.present() + self._strip.present() + self._goals.present()
