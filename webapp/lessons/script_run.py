"""Run a lesson: by its scripts, or as a learner would. Its claims and numbers are checked against these runs."""

from collections import deque
from collections.abc import Callable, Mapping
from contextlib import suppress

from msgspec import Struct, structs

from engine import Scenario
from engine.changes import Change, ClusterState, GoalState, MeasureState, MessageState
from engine.commands import Command, Gossip, OperationCommand, Promote
from engine.outcomes import Refused
from engine.scenario import Scripted
from engine.units import MS, SECOND, Us
from webapp.lessons.experiment import Cue, Experiment, LessonStep, Setup
from webapp.rooms.comparison import Watched
from webapp.rooms.room_start import RoomStart
from webapp.rooms.run import Run


class StepResults(Struct, frozen=True):
    """The goals, measures, and settings between two steps."""

    at_us: Us
    goals: Mapping[str, GoalState]
    measures: Mapping[str, MeasureState]
    cluster: ClusterState


class RefusedCue(Exception):
    """The engine refuses a command in a script. ``step`` and ``cue`` are its positions, counted from 0."""

    def __init__(self, step: int, cue: int, refused: Refused) -> None:
        super().__init__(step, cue, refused)
        self.step, self.cue, self.refused = step, cue, refused


class ScriptRun(Struct, frozen=True):
    """The run of all scripts.

    Attributes:
        results: The results before the first step, and then after each step.
        beside: The run of the comparison cluster, if there's one.
    """

    results: tuple[StepResults, ...]
    changes: tuple[Change, ...]
    digest: str
    beside: "ScriptRun | None" = None


# “Show me” waits this long before the first command, in wall-clock time, so that learners see the starting point.
LEAD_S = 0.4

# The time for the messages of a prepared command.
PREPARED_US = 10 * MS

# In wall-clock time: how long a page needs to notice something, and how long a learner waits for a result.
REACTION_S = 0.1
PATIENCE_S = 30


def preparation(setup: Setup) -> tuple[tuple[Scripted, ...], Us]:
    """Return the script that prepares a cluster, and the time when it's ready."""
    script, at_us = [], 0
    for command in setup.prepared:
        script.append(Scripted(at_us, command))
        at_us += PREPARED_US if isinstance(command, OperationCommand | Gossip | Promote) else 0
    return tuple(script), at_us


def begins_us(experiment: Experiment, place: int) -> Us:
    """Return when a step starts, if the scripts of all earlier steps have run."""
    _, ready_us = preparation(experiment.scenario)
    lead_us = _virtual_us(experiment, LEAD_S)
    return ready_us + sum(lead_us * bool(step.script) + round(step.lasts_ms * MS) for step in experiment.steps[:place])


def _virtual_us(experiment: Experiment, wall_s: float) -> Us:
    return round(wall_s * experiment.speed * SECOND)


def cue_us(experiment: Experiment, place: int, cue: Cue) -> Us:
    return begins_us(experiment, place) + _virtual_us(experiment, LEAD_S) + round(cue.at_ms * MS)


def run_scripts(bare: Scenario, experiment: Experiment) -> ScriptRun:
    """Run all scripts. ``bare`` is the lesson's cluster before the first step.

    Raises:
        RefusedCue: The engine refuses a command.
        Refused: The cluster itself isn't possible.
    """
    player = _Player(bare, experiment)
    for place, step in enumerate(experiment.steps):
        end_us = begins_us(experiment, place + 1)
        for number, cue in enumerate(step.script):
            at_us = cue_us(experiment, place, cue)
            try:
                if at_us > end_us:
                    raise Refused("time_runs_forward", "at_ms", now_us=end_us)
                player.advance(at_us)
                player.apply(cue.command)
            except Refused as refused:
                raise RefusedCue(place, number, refused) from None
        player.advance(end_us)
        player.record()
    return player.finish()


def rehearse(bare: Scenario, experiment: Experiment, think_s: float) -> ScriptRun:
    """Run a lesson like a learner who presses each task's button, ``think_s`` seconds after the page offers it."""
    player = _Player(bare, experiment)
    for step in experiment.steps:
        player.take(step, think_s)
        player.record()
    return player.finish()


class _Player:
    """A lesson's run, with the results of its cluster and its comparison cluster after each step."""

    def __init__(self, bare: Scenario, experiment: Experiment) -> None:
        self._experiment = experiment
        row, entries = RoomStart(scenario=bare, seed=experiment.seed, beside=experiment.scenario.beside).log()
        self._run = Run(row)
        for entry in entries:
            deque(self._run.play(entry), maxlen=0)
        self._results: dict[Watched, list[StepResults]] = {cluster: [] for cluster in self._run.clusters}
        self._is_stopped = False
        self.advance(begins_us(experiment, 0))
        self.record()

    def advance(self, at_us: Us) -> None:
        deque(self._run.advance(at_us, in_step=False), maxlen=0)

    def apply(self, command: Command) -> None:
        self._run.apply("lesson", command)
        self._is_stopped = False

    def record(self) -> None:
        for cluster, results in self._results.items():
            results.append(_results(cluster))

    def finish(self) -> ScriptRun:
        run, *others = (
            ScriptRun(tuple(results), tuple(cluster.drain()), cluster.simulation.digest())
            for cluster, results in self._results.items()
        )
        return structs.replace(run, beside=others[0] if others else None)

    def take(self, step: LessonStep, think_s: float) -> None:
        """Take a step by the same rules as the page (static/js/lessons/coach.js)."""
        for task in step.tasks:
            for number, move in enumerate(step.moves(task.id)):
                if number and isinstance(move[0], OperationCommand | Gossip):
                    self._wait_until(self._is_quiet)
                self._wait(think_s)
                for command in move if not self._is_met(task.id) else ():
                    # The task then stays open, which the check reports.
                    with suppress(Refused):
                        self.apply(command)
            self._wait_until(lambda task=task: self._is_met(task.id))
        self._wait(REACTION_S if step.stops else think_s)
        self._is_stopped |= step.stops
        if step.lasts_ms and (proof := step.proof):
            self._is_stopped = False
            self._wait_until(lambda: self._is_met(proof))

    def _wait(self, wall_s: float) -> None:
        if not self._is_stopped:
            self.advance(self._run.now_us + _virtual_us(self._experiment, wall_s))

    def _wait_until(self, is_there: Callable[[], bool]) -> None:
        for _ in range(round(PATIENCE_S / REACTION_S)):
            if is_there():
                return
            self._wait(REACTION_S)

    def _is_met(self, goal: str) -> bool:
        return _results(self._run.first).goals[goal].done_us is not None

    def _is_quiet(self) -> bool:
        states = (entity.fields for entity in self._run.first.present())
        return not any(isinstance(state, MessageState) and state.fate == "in_flight" for state in states)


def _results(cluster: Watched) -> StepResults:
    entities = cluster.present()
    (settings,) = (entity.fields for entity in entities if isinstance(entity.fields, ClusterState))
    return StepResults(
        cluster.simulation.now_us,
        {entity.id: entity.fields for entity in entities if isinstance(entity.fields, GoalState)},
        {entity.id: entity.fields for entity in entities if isinstance(entity.fields, MeasureState)},
        settings,
    )
