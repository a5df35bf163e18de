"""Lessons: their texts, their experiments, and the library of all of them.

A lesson runs by its scripts, or as a learner would take it. Its claims and numbers are checked against these runs.
A cue is a command in a step's script, and a step's place is its index. The story is all steps but the puzzle.
"""

import re
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache, cached_property
from math import ceil
from pathlib import Path
from typing import Annotated, Any

from msgspec import Meta, Struct, json, structs

from engine import Scenario, Scripted
from engine.checks.monitored import MonitoredCluster
from engine.kernel.copying import forks
from engine.kernel.rng import Streams
from engine.model.changes import (
    Change,
    ClusterState,
    ConsoleState,
    GoalState,
    MeasureState,
    MessageState,
    OperationState,
    State,
    WorkloadState,
)
from engine.model.commands import Command, EnterLine, Gossip, OperationCommand, Promote, as_new
from engine.model.outcomes import Refused
from engine.model.units import MS, SECOND, Us
from engine.scenarios.console import CONSOLE
from webapp.i18n.catalog import explain, rounded
from webapp.lessons.experiment import (
    BrokenLesson,
    Cue,
    Experiment,
    LessonCluster,
    LessonProblem,
    LessonStep,
    YamlFile,
    experiment_in,
    read_text,
)
from webapp.lessons.outline import NUMBERS
from webapp.lessons.prose import Prose
from webapp.paths import CONTENT
from webapp.runs.commands import SetStops
from webapp.runs.replay import first_frame
from webapp.runs.run import WORK_MAX, Run
from webapp.runs.scenarios import RoomStart

# A script waits this long before the first command, in wall-clock time, so that learners see the starting point.
LEAD_S = 0.4

# The time for the messages of a prepared command.
PREPARED_US = 10 * MS

# In wall-clock time: how long a page needs to notice something, and how long a learner waits for a result.
REACTION_S = 0.1
PATIENCE_S = 30

# A prediction is tried with this many other seeds, or until that has cost this many changes. The streams are plain, not
# rigged, because many predictions are about what usually happens.
OTHER_SEEDS = 24
LUCK_WORK_MAX = 5_000

# The limit for slugs in the ``lesson`` event and in the browser's storage.
SLUG_MAX = 64

_NAME = re.compile(r"(?P<number>\d\d)-(?P<slug>[a-z][a-z0-9]*(?:-[a-z0-9]+)*)")

SHIPPED = CONTENT / "lessons"
# ``Lesson.measure`` of the built-in lessons. A run can take half a second, and would block the server for that long.
MEASURED = SHIPPED / "measured.json"

# For the files of a teacher's own lesson, in characters. The text can contain pictures.
HTML_MAX = 300_000
YAML_MAX = 30_000


class LessonFiles(Struct, frozen=True, forbid_unknown_fields=True):
    """The two files of a teacher's own lesson."""

    html: Annotated[str, Meta(max_length=HTML_MAX)]
    yaml: Annotated[str, Meta(max_length=YAML_MAX)]


class StepResults(Struct, frozen=True):
    """The goals, measures, and settings between two steps."""

    at_us: Us
    goals: Mapping[str, GoalState]
    measures: Mapping[str, MeasureState]
    cluster: ClusterState

    @property
    def met(self) -> set[str]:
        """The goals that are met."""
        return {name for name, goal in self.goals.items() if goal.done_us is not None}


class RefusedCue(Exception):
    """The engine refuses a command in a script. ``step`` and ``cue`` are its positions, counted from 0."""

    def __init__(self, step: int, cue: int, refused: Refused) -> None:
        super().__init__(f"the simulation refuses this: {explain(refused)}")
        self.step = step
        self.cue = cue


class ScriptRun(Struct, frozen=True):
    """The run of all scripts.

    Attributes:
        results: The results before the first step, and then after each step.
        comparison: The run of the comparison cluster, if there's one.
    """

    results: tuple[StepResults, ...]
    changes: tuple[Change, ...]
    digest: str
    comparison: ScriptRun | None = None


def preparation(setup: LessonCluster) -> tuple[tuple[Scripted, ...], Us]:
    """Return the script that prepares a cluster, and the time when it's ready."""
    round_trip_us = 2 * (setup.settings.far_us or 0)
    script = []
    # The console begins by writing its table's first row.
    ready_us = PREPARED_US if setup.has_console is True else 0
    for command in map(as_new, setup.prepared):
        sends_messages = isinstance(command, OperationCommand | Gossip | Promote | EnterLine)
        if sends_messages:
            script.append(Scripted(ready_us, command))
            ready_us += PREPARED_US + round_trip_us
        else:
            # Nothing is prepared at the very time when the lesson begins, so the caption can tell what's news.
            script.append(Scripted(max(0, ready_us - 1), command))
    if script and ready_us == 0:
        ready_us = MS
    return tuple(script), ready_us


def begins_us(experiment: Experiment, place: int) -> Us:
    """Return when a step starts, if the scripts of all earlier steps have run."""
    _, at_us = preparation(experiment.scenario)
    for step in experiment.steps[:place]:
        if step.script:
            at_us += _virtual_us(experiment, LEAD_S)
        at_us += round(step.lasts_ms * MS)
    return at_us


def _virtual_us(experiment: Experiment, wall_s: float) -> Us:
    return round(wall_s * experiment.speed * SECOND)


def cue_us(experiment: Experiment, place: int, cue: Cue) -> Us:
    """Return when a cue of a step's script runs, in virtual time."""
    return begins_us(experiment, place) + _virtual_us(experiment, LEAD_S) + round(cue.at_ms * MS)


class Player:
    """A lesson's run, taken step by step. It can be forked."""

    def __init__(self, run: Run, experiment: Experiment) -> None:
        """Continue a run. A new one first gets to the start of the first step."""
        self._experiment = experiment
        self._run = run
        self._is_stopped = not run.pace.running
        self._advance(max(run.now_us, begins_us(experiment, 0)))

    def play(self, think_s: float | None) -> ScriptRun:
        """Take all steps, and return the results of the cluster and its comparison cluster. See ``Lesson.run_part``."""
        results_by_cluster = {cluster: [_results(cluster)] for cluster in self._run.clusters}
        if think_s is not None:
            self.hand_over(0)
        for place, step in enumerate(self._experiment.steps):
            if think_s is None:
                self.run_script(place, step)
            else:
                self.take_step(step, think_s)
            for cluster, results in results_by_cluster.items():
                results.append(_results(cluster))

        runs = [
            ScriptRun(tuple(results), tuple(cluster.drain()), cluster.simulation.digest())
            for cluster, results in results_by_cluster.items()
        ]
        comparison = runs[1] if len(runs) > 1 else None
        return structs.replace(runs[0], comparison=comparison)

    @property
    def clusters(self) -> tuple[MonitoredCluster, ...]:
        """The first cluster, and the comparison cluster if there's one."""
        return self._run.clusters

    @property
    def work(self) -> int:
        """The cost of the run so far, as a number of changes."""
        return self._run.work

    @property
    def results(self) -> list[StepResults]:
        """The results of each cluster so far."""
        return [_results(cluster) for cluster in self._run.clusters]

    def hand_over(self, place: int) -> None:
        """Let a learner continue from the start of a step, as in a room that ``Lesson.opening`` returns."""
        self._run.apply("lesson", SetStops(self._experiment.stops_from(place)))
        self._is_stopped = self._experiment.is_stopped(place)

    def luck_decides(self, place: int) -> bool:
        """Run the scripts up to a prediction. Return True if its proof can fail with other luck from there on."""
        steps = self._experiment.steps
        for earlier in range(place):
            self.run_script(earlier, steps[earlier])

        work = 0
        for seed, copy in zip(range(OTHER_SEEDS), forks(self), strict=False):
            copy._run.first.simulation.reroll(Streams(seed))
            # A script that names a message only fits its own run.
            with suppress(RefusedCue):
                if not copy._reaches_proof(place):
                    return True
            work += copy._run.work - self._run.work
            if work > LUCK_WORK_MAX:
                break
        return False

    def _reaches_proof(self, place: int) -> bool:
        """Run the scripts from a prediction on, until its proof is met. Return False if it never is."""
        steps = self._experiment.steps
        for later in range(place, len(steps)):
            self.run_script(later, steps[later])
            if steps[place].proof in _results(self._run.first).met:
                return True
        return False

    def _advance(self, at_us: Us) -> None:
        """Run until this time, or until a step stops time. Raises Refused("too_long")."""
        slices = self._run.advance_to_stop(at_us) if self._run.stops else self._run.advance(at_us, in_step=False)
        for _ in slices:
            if self._run.work > WORK_MAX:
                raise Refused("too_long", max=WORK_MAX)

    def run_script(self, place: int, step: LessonStep) -> None:
        """Give each of a step's commands at its time, and run to the end of the step. Raises RefusedCue."""
        end_us = begins_us(self._experiment, place + 1)
        for number, cue in enumerate(step.script):
            at_us = cue_us(self._experiment, place, cue)
            try:
                if at_us > end_us:
                    raise Refused("time_runs_forward", "at_ms", now_us=end_us)
                self._advance(at_us)
                self._run.apply("lesson", cue.command)
            except Refused as refused:
                raise RefusedCue(place, number, refused) from None
        self._advance(end_us)

    def take_step(self, step: LessonStep, think_s: float) -> None:
        """Take a step with its script's moves, by the same rules as the page (static/js/lessons/coach.js)."""
        if step.is_goal:
            for cue in step.script:
                self._make_move([cue.command], think_s)
        for task in step.tasks:
            self.do_task(step, task.id, think_s)
        self.leave_step(step, think_s)

    def do_task(self, step: LessonStep, task: str, think_s: float) -> None:
        """Make the script's moves for a task, and wait until it's met."""
        if step.only_runs:
            self._is_stopped = False
        for move in step.moves(task):
            self._make_move(move, think_s, task)
        self._wait_until(lambda: self.has_met(task))

    def follow(self, moves: Iterable[Command], tasks: Sequence[str], think_s: float) -> bool:
        """Make each move once the last one has finished. Return True if that meets these tasks. Raises Refused."""
        for move in moves:
            self.settle()
            self.wait(think_s)
            self.send(move)
        self._wait_until(lambda: self.has_met(*tasks))
        return self.has_met(*tasks)

    def leave_step(self, step: LessonStep, think_s: float) -> None:
        """Go on from a step whose tasks are done."""
        if step.stops:
            self._wait_until(lambda: self._run.is_at_stop)
            self._run.apply("lesson", SetStops(self._run.stops[1:]))
            self._is_stopped = True
        self.wait(think_s)

        # After a prediction, the run continues until it shows the answer.
        proof = step.proof
        if step.lasts_ms and proof:
            self._is_stopped = False
            self._wait_until(lambda: self.has_met(proof))

    def accepts(self, command: Command) -> bool:
        """Return True if the first cluster would accept a command now."""
        try:
            self._run.first.simulation.check(command)
        except Refused:
            return False
        return True

    def send(self, command: Command) -> None:
        """Give a command now. After a stop, time continues. Raises Refused."""
        self._run.apply("lesson", command)
        self._is_stopped = False

    def _make_move(self, move: list[Command], think_s: float, task: str | None = None) -> None:
        """Make a move once the last one has finished (static/js/lessons/turns.js), unless its task is already done."""
        self.wait(think_s)
        self.settle()
        if task is not None and self.has_met(task):
            return
        for command in move:
            # After a refusal, the task stays open, which the check reports.
            with suppress(Refused):
                self.send(command)

    def wait(self, wall_s: float) -> None:
        """Let this much wall-clock time pass, unless a step has stopped it."""
        if not self._is_stopped:
            self._advance(self._run.now_us + _virtual_us(self._experiment, wall_s))

    def settle(self) -> None:
        """Wait until the last move has finished."""
        self._wait_until(self._is_settled)

    def _wait_until(self, is_true: Callable[[], bool]) -> None:
        """Let time pass until the condition holds, or until a learner would give up."""
        reaction_us = max(1, _virtual_us(self._experiment, REACTION_S))
        reactions_left = round(PATIENCE_S / REACTION_S)
        while reactions_left > 0 and not self._is_stopped and not is_true():
            # Nothing changes before the next event, or before the clock stops.
            now_us = self._run.now_us
            due_us = [at_us for at_us in (self._run.stop_us, self._run.next_event_us) if at_us is not None]
            reactions = ceil((min(due_us) - now_us) / reaction_us) if due_us else reactions_left
            reactions = max(1, min(reactions, reactions_left))
            self._advance(now_us + reactions * reaction_us)
            reactions_left -= reactions

    def has_met(self, *goals: str) -> bool:
        """Return True if the first cluster has met all these goals."""
        states = map(self._run.first.goal, goals)
        return all(state is not None and state.done_us is not None for state in states)

    def _is_settled(self) -> bool:
        next_us = self._run.next_event_us
        if next_us is None:
            return True
        next_event_s = (next_us - self._run.now_us) / (self._experiment.speed * SECOND)
        states = [entity.fields for entity in self._run.first.simulation.snapshot() if entity.fields]
        return has_settled(states, next_event_s)


def has_settled(states: Sequence[State], next_event_s: float | None) -> bool:
    """Return True if the last move has finished, so that the next one can begin.

    The page decides the same in static/js/lessons/turns.js. Both run the cases in tests/support/data/pace.json.

    Args:
        states: The cluster's entities now.
        next_event_s: The wall-clock time until its next event, or None if there's none.
    """
    # A workload never finishes, so no one waits for it.
    if any(isinstance(state, WorkloadState) for state in states):
        return True
    if any(isinstance(state, MessageState) and state.fate == "in_flight" for state in states):
        return False
    if any(isinstance(state, ConsoleState) and state.is_busy for state in states):
        return False
    is_soon = next_event_s is not None and next_event_s < PATIENCE_S
    is_pending = any(isinstance(state, OperationState) and state.outcome == "pending" for state in states)
    return not (is_pending and is_soon)


def _results(cluster: MonitoredCluster) -> StepResults:
    entities = cluster.present()
    (settings,) = (entity.fields for entity in entities if isinstance(entity.fields, ClusterState))
    goals = {entity.id: entity.fields for entity in entities if isinstance(entity.fields, GoalState)}
    measures = {entity.id: entity.fields for entity in entities if isinstance(entity.fields, MeasureState)}
    return StepResults(cluster.simulation.now_us, goals, measures, settings)


class Lesson:
    """A lesson. Slow results are computed once, when they're first needed."""

    def __init__(self, path: Path, files: LessonFiles | None = None) -> None:
        """Read the lesson from ``files``, or else from ``path``, which is either of its files. Raises BrokenLesson."""
        self.place, self.slug = number_and_slug(path.stem)
        # A site's or a teacher's own lesson isn't in a chapter.
        self.number = NUMBERS.get(self.slug, "★")
        html = path.with_suffix(".html")
        yaml = path.with_suffix(".yaml")
        self.yaml = YamlFile(yaml.name, files.yaml if files else read_text(yaml))

        # An author wants to see the problems of both files together.
        problems: tuple[LessonProblem, ...] = ()
        try:
            self.prose = Prose(html.name, files.html if files else read_text(html))
        except BrokenLesson as broken:
            problems = broken.problems
        try:
            self.experiment = experiment_in(self.yaml)
        except BrokenLesson as broken:
            raise BrokenLesson(*(problems or self.prose.problems), *broken.problems) from None
        if problems:
            raise BrokenLesson(*problems)
        self.title = self.prose.title
        # The context of the lesson's texts in the translations.
        self.context = f"lesson.{self.slug}"
        # The result of ``measure``, once it's known. Anyone can send files, so showing them must never run them.
        self.measured: dict[str, str] | None = {} if files else None
        self._is_uploaded = files is not None
        # Where ``quorumscope lessons check --write-hints`` saves the maps of its steps.
        self.hints_file = None if files else path.with_suffix(".hints.json")

    @cached_property
    def scenario(self) -> Scenario:
        """The lesson's cluster before the first step."""
        return self._scenario(self.experiment.story)

    def _scenario(self, experiment: Experiment) -> Scenario:
        setup = experiment.scenario
        has_console = setup.has_console is True
        cluster = CONSOLE if has_console else setup
        return Scenario(
            name=f"lesson-{self.slug}",
            title=self.title,
            claim=self.prose.claim,
            nodes=cluster.nodes,
            clients=cluster.clients,
            settings=cluster.settings,
            has_console=has_console,
            script=preparation(setup)[0],
            ends_us=begins_us(experiment, len(experiment.steps)),
            goals=experiment.goals,
            measures=experiment.measures,
        )

    @cached_property
    def run(self) -> ScriptRun:
        """The run of all the lesson's scripts. Raises RefusedCue or Refused if the lesson hasn't been checked."""
        return self.run_part(self.experiment.story)

    def run_part(self, part: Experiment, think_s: float | None = None) -> ScriptRun:
        """Run the scripts of the puzzle, the story, or a variation of it. Raises RefusedCue or Refused.

        With ``think_s``, act like a learner who thinks for that many seconds before each move.
        """
        return self.player(part).play(think_s)

    def player(self, part: Experiment) -> Player:
        """Return a run of the puzzle or the story, before its first step. Raises Refused."""
        start = RoomStart(scenario=self._scenario(part), seed=part.seed, comparison=part.scenario.comparison)
        row, entries = start.log()
        run = Run(row)
        for entry in entries:
            deque(run.play(entry), maxlen=0)
        return Player(run, part)

    def luck_decides(self, place: int) -> bool:
        """Return True if the right choice of the prediction at this place needs luck. Raises like ``run_part``."""
        return self.player(self.experiment.story).luck_decides(place)

    def result(self, name: str, *, in_comparison: bool) -> str:
        """Return the result of a measure as text: the expected one or, if the file doesn't say, that of the run."""
        numbers = [number for step in self.experiment.steps for number in step.numbers if number.id == name]
        expected = None
        for number in numbers:
            expected = number.expected_in_comparison if in_comparison else number.expected
        if isinstance(expected, float | str):
            return shown(expected)
        if self.measured is None:
            self.measured = self.measure()
        return shown(self.measured.get(f"{name} comparison" if in_comparison else name))

    def measure(self) -> dict[str, str]:
        """Return the results of the run that the file doesn't state, by ``ID`` or ``ID comparison``."""
        numbers = [number for step in self.experiment.steps for number in step.numbers]
        results = {}
        for number in numbers:
            for name, expected, run in (
                (number.id, number.expected, self.run),
                (f"{number.id} comparison", number.expected_in_comparison, self.run.comparison),
            ):
                if isinstance(expected, float | str) or run is None:
                    continue
                if measure := run.results[-1].measures.get(number.id):
                    results[name] = shown(measure.value)
        return results

    @cached_property
    def first_frame(self) -> dict[str, Any] | None:
        """The cluster at the first step, for the page to show before it has a room."""
        if self._is_uploaded:
            return None  # Its preparation could block the server for seconds.
        return first_frame(self.opening(self.experiment.steps[0].id, show=False))

    def opening(self, step: str, *, show: bool) -> RoomStart:
        """Return a room at the start of a step: all earlier ones have happened, or it's the puzzle's own cluster.

        With ``show``, the step's own script then runs, too. Raises Refused("unknown_step").
        """
        part, place = self.experiment.part_of(step)
        scenario = self._scenario(part)
        scripted_steps = part.steps[: place + 1] if show else part.steps[:place]
        script = tuple(
            Scripted(cue_us(part, number, cue), as_new(cue.command))
            for number, scripted_step in enumerate(scripted_steps)
            for cue in scripted_step.script
        )
        return RoomStart(
            scenario=structs.replace(scenario, script=scenario.script + script),
            seed=part.seed,
            clock_us=begins_us(part, place),
            speed=part.speed,
            comparison=part.scenario.comparison,
            is_paused=part.is_stopped(place) and not show,
            stops=part.stops_from(place),
        )


def number_and_slug(name: str) -> tuple[int, str]:
    """Split a name like ``22-my-lesson`` into 22 and ``my-lesson``. Raises BrokenLesson."""
    match = _NAME.fullmatch(name)
    if match is None:
        raise BrokenLesson(LessonProblem(name, 1, "a lesson's name must be NN-slug, as in 22-my-lesson"))
    if len(match["slug"]) > SLUG_MAX:
        raise BrokenLesson(LessonProblem(name, 1, f"a slug can have up to {SLUG_MAX} characters"))
    return int(match["number"]), match["slug"]


def shown(value: float | str | None) -> str:
    """Format a number for display. Fractions are rounded to three significant digits."""
    if isinstance(value, float):
        return f"{value:.0f}" if value.is_integer() else rounded(value)
    return "–" if value is None else str(value)


class Library:
    """The lessons of the course, and then a site's own. Each of the ``finders`` returns an unlisted lesson, or None."""

    def __init__(self, *folders: Path | None, base: Iterable[Lesson] = ()) -> None:
        """Add the folders' lessons to ``base``. Raises BrokenLesson if a file can't be read, or a slug is taken."""
        self._lessons = {lesson.slug: lesson for lesson in base}
        self.finders: list[Callable[[str], Lesson | None]] = []
        problems: list[LessonProblem] = []
        paths = [path for folder in folders if folder for path in lesson_files(folder)]
        for path in paths:
            try:
                lesson = Lesson(path)
            except BrokenLesson as broken:
                problems += broken.problems
                continue
            problems += lesson.prose.problems
            if lesson.slug in self._lessons:
                problems.append(LessonProblem(path.name, 1, f"another lesson has the slug {lesson.slug}"))
            self._lessons[lesson.slug] = lesson
        if problems:
            raise BrokenLesson(*problems)

    def __iter__(self) -> Iterator[Lesson]:
        return iter(sorted(self._lessons.values(), key=lambda lesson: (lesson.slug not in NUMBERS, lesson.place)))

    def get(self, slug: str) -> Lesson:
        """Return a lesson. Raises Refused: unknown_lesson, or what a finder raises."""
        for find in (self._lessons.get, *self.finders):
            if lesson := find(slug):
                return lesson
        raise Refused("unknown_lesson", "slug")

    def opening(self, slug: str, step: str, show: bool) -> RoomStart:
        """Return a room for a step of a lesson. Raises Refused: unknown_lesson or unknown_step."""
        return self.get(slug).opening(step, show=show)

    def introduced(self) -> dict[str, str]:
        """Return the glossary terms that lessons explain, each with the first lesson that does."""
        slug_by_term: dict[str, str] = {}
        for lesson in self:
            for mark in lesson.prose.root.iter("q-term"):
                slug_by_term.setdefault(mark.get("of"), lesson.slug)
        return slug_by_term


@cache
def built_in() -> Library:
    """Return the built-in lessons."""
    lessons = Library(SHIPPED)
    measured = json.decode(MEASURED.read_bytes())
    for lesson in lessons:
        lesson.measured = measured.get(lesson.slug, {})
    return lessons


def lesson_files(folder: Path) -> list[Path]:
    """Return one path per lesson, in order: the text, or the experiment if the text is missing."""
    paths = {path.stem: path for suffix in ("yaml", "html") for path in folder.glob(f"[0-9][0-9]-*.{suffix}")}
    return [paths[stem] for stem in sorted(paths)]
