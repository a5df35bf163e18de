"""Run a plan, and turn a run into one.

A plan is like a script, but it works with any settings. It waits for operations instead of naming times, and an
``Intercept`` names messages by their type and target instead of their IDs.
"""

from collections.abc import Iterable

from msgspec import structs

from engine.model.changes import Change, MessageState, OperationState, operations_in
from engine.model.commands import Command, Crash, Drop, Hold, OperationCommand, Partition, Release, Restart, Skew, Wipe
from engine.model.outcomes import Refused
from engine.model.plans import Gap, Intercept, Overlapping, PlanStep
from engine.model.scenario import Scenario, Scripted
from engine.model.units import MS, Us
from engine.simulation import Simulation

# With very short gossip intervals, even a few operations cause too many changes to show.
CHANGES_MAX = 100_000


class PlayedRun:
    """A run at its end.

    Attributes:
        scenario: The cluster, with the script that replays this run.
        changes: Everything that happened.
        operations: The last state of each operation, by ID.
    """

    scenario: Scenario
    simulation: Simulation
    changes: list[Change]
    operations: dict[str, OperationState]


class Replay(PlayedRun):
    """The run of a script. It's applied like a room's log: after the events of each moment."""

    def __init__(self, scenario: Scenario, seed: int) -> None:
        self.scenario = scenario
        self.simulation = Simulation(structs.replace(scenario, script=()), seed)
        for step in scenario.script:
            self.simulation.run_until(step.at_us)
            self.simulation.apply(step.command)
        self.simulation.run_until(scenario.ends_us)
        self.changes = self.simulation.take_changes()
        self.operations = operations_in(self.changes)


class PlannedRun(PlayedRun):
    """The run of a plan. Raises Refused("too_long") after CHANGES_MAX changes."""

    def __init__(self, cluster: Scenario, seed: int, plan: Iterable[PlanStep]) -> None:
        self.simulation = Simulation(structs.replace(cluster, script=()), seed)
        self.changes = []
        self.operations = {}
        self._script: list[Scripted] = []
        self._intercepts: dict[tuple[str, str, str | None], Intercept] = {}
        # The messages to intercept, each with the moment when it's halfway, where viewers can see it.
        self._caught: dict[str, tuple[Us, Intercept]] = {}
        self._held: dict[Intercept, list[str]] = {}
        self._last_command_us = 0
        self._wait_until(MS)
        for step in plan:
            self._perform(step)
        self._wait_until(self.simulation.now_us + MS)
        self.scenario = structs.replace(cluster, script=tuple(self._script), ends_us=self.simulation.now_us)

    def _perform(self, step: PlanStep) -> None:
        match step:
            case Gap(us):
                self._wait_until(self._last_command_us + us)
            case Intercept() if step.action is Release:
                self._intercepts.pop((step.type, step.target, step.operation), None)
                for message in self._held.pop(structs.replace(step, action=Hold), ()):
                    self._apply(Release(message))
            case Intercept():
                self._intercepts[step.type, step.target, step.operation] = step
            case Restart(node) if getattr(self.simulation.get("node", node), "status", "") != "down":
                pass  # A shorter plan has left out the crash.
            case _ if isinstance(step, OperationCommand):
                self._perform(Overlapping(step))
                self._wait_for_outcomes()
                self._wait_until(self.simulation.now_us + MS)
            case _:
                self._last_command_us = self.simulation.now_us
                self._apply(step.operation if isinstance(step, Overlapping) else step)

    def _wait_for_outcomes(self) -> None:
        """Wait for the operations that have just begun. In a race, there are several."""
        now_us = self.simulation.now_us
        racing = [name for name, operation in self.operations.items() if operation.invoked_us == now_us]
        while any(self.operations[name].outcome == "pending" for name in racing):
            self._wait_until(self.simulation.next_event_us or 0)

    def _apply(self, command: Command) -> None:
        self.simulation.apply(command)
        self._script.append(Scripted(self.simulation.now_us, command))
        self._observe()

    def _wait_until(self, until_us: Us) -> None:
        """Advance the time event by event, and hold or drop each caught message when it's halfway."""
        simulation = self.simulation
        while simulation.now_us < until_us:
            halfway_us = [at_us for at_us, _ in self._caught.values()]
            simulation.run_until(min(until_us, simulation.next_event_us or until_us, *halfway_us))
            self._observe()
            for message, (at_us, intercept) in list(self._caught.items()):
                if at_us <= simulation.now_us:
                    del self._caught[message]
                    self._held.setdefault(intercept, []).append(message)
                    self._apply(intercept.action(message))

    def _observe(self) -> None:
        """Record the latest changes, and catch the new messages that an intercept matches."""
        self.simulation.run_until(self.simulation.now_us)
        changes = self.simulation.take_changes()
        self.changes += changes
        self.operations |= operations_in(changes)
        for change in changes:
            state = change.fields
            if isinstance(state, MessageState) and state.fate == "in_flight":
                for operation in (None, state.operation):
                    if intercept := self._intercepts.get((state.type, state.target, operation)):
                        halfway_us = (change.at_us + state.due_us) // 2
                        self._caught[change.id] = halfway_us, intercept
        if len(self.changes) > CHANGES_MAX:
            raise Refused("too_long", max=CHANGES_MAX)


def plan_of(scenario: Scenario, seed: int) -> list[PlanStep]:
    """Return the operations and faults of a scripted run, so that they can run again with other settings."""
    changes = Replay(scenario, seed).changes
    messages = {change.id: change.fields for change in changes if isinstance(change.fields, MessageState)}
    upcoming = list(operations_in(changes).values())

    plan: list[PlanStep] = []
    last_command_us = 0
    last_command_index = 0
    for step in scenario.script:
        command = step.command
        if isinstance(command, Hold | Drop | Release):
            message = messages[command.message]
            intercept = Intercept(type(command), message.type, message.target, message.operation)
            if isinstance(command, Release):
                plan.append(intercept)
            else:
                # It has to be in place before the command that causes the message.
                plan.insert(last_command_index, intercept)
            continue

        plan.append(Gap(step.at_us - last_command_us))
        last_command_us = step.at_us
        last_command_index = len(plan)
        if isinstance(command, OperationCommand):
            responded_us = upcoming.pop(0).responded_us
            overlaps_next = upcoming and (responded_us is None or responded_us > upcoming[0].invoked_us)
            plan.append(Overlapping(command) if overlaps_next else command)
        else:
            plan.append(command)
    return [*plan, Gap(scenario.ends_us - last_command_us)]


def faults_in(plan: Iterable[PlanStep]) -> list[PlanStep]:
    """Return the faults of a plan. Stopping a message each time it's sent again is one fault."""
    return [step for step in dict.fromkeys(plan) if isinstance(step, Intercept | Crash | Partition | Skew | Wipe)]
