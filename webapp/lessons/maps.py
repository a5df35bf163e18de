"""Explore everything that learners can do in a lesson, on the real engine.

A step's *map* has each situation that its allowed moves reach, from any way through the earlier steps, and the best
moves from there. The page takes its hints from the maps. An *ending* is a run in which a step's tasks are done.
"""

from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from hashlib import sha256
from itertools import chain
from typing import NamedTuple, TypeAlias

import msgspec
from msgspec import Struct

from engine import ENGINE_VERSION
from engine.kernel.copying import fork, forks
from engine.model.commands import Command
from webapp.lessons.experiment import Experiment, LessonStep
from webapp.lessons.lesson import REACTION_S, Lesson, Player
from webapp.lessons.situations import Features, Situation, describe, features_of, name_of
from webapp.text_files import NotUtf8, file_text

# The limit for exploring a lesson, in simple moves: about two minutes. A goal with ever new situations ends here.
MOVES_MAX = 40_000
# A move that causes this many changes, such as with a workload, costs as much as one more simple move.
_CHANGES_PER_MOVE = 200

# How long the learner thinks before each of a script's moves, in seconds.
THINK_S = 1

# How often to look at a cluster that goes on changing after a move.
_LOOKS = 16

# The fields of a step that decide what moves lead to.
_RULES = (
    *("id", "kind", "tasks", "proofs", "impossible", "proof", "situation"),
    *("script", "lasts_ms", "stops", "scenario", "speed", "allowed", "actions"),
)

# Problems in the experiment's file: the path of each, such as ``$.steps[2].proof``, and what's wrong.
YamlProblems: TypeAlias = Iterator[tuple[str, str]]


class StepMap(Struct, frozen=True):
    """A step's map.

    Attributes:
        situations: For each, how many moves it takes to meet the tasks, and then the indexes of the best first moves
            in ``commands``: one for a goal, and all for a guided step. [0]: no move is needed. []: a dead end.
    """

    features: Features
    commands: list[Command]
    situations: dict[Situation, list[int]]


class HintFile(Struct, frozen=True):
    """The file ``NN-slug.hints.json``: the maps by the ID of their step, and the ``fingerprint`` of the lesson."""

    fingerprint: str
    steps: dict[str, StepMap]


def fingerprint(lesson: Lesson) -> str:
    """Return a hash of everything that a lesson's maps depend on."""
    experiment = lesson.experiment
    steps = [[getattr(step, name) for name in _RULES] for step in experiment.steps]
    rules = [ENGINE_VERSION, experiment.scenario, experiment.seed, experiment.speed, steps]
    return sha256(msgspec.json.encode(rules)).hexdigest()[:16]


def saved_hints(lesson: Lesson) -> HintFile | None:
    """Return the hints in a lesson's file. None: there's no such file, or it's for another version of the lesson."""
    try:
        file = lesson.hints_file
        hints = msgspec.json.decode(file_text(file), type=HintFile) if file else None
    except OSError, NotUtf8, msgspec.DecodeError:
        return None
    return hints if hints and hints.fingerprint == fingerprint(lesson) else None


class TooManyMoves(Exception):
    """Exploring has reached its limit in the step with the ID ``step``."""

    def __init__(self, step: str) -> None:
        super().__init__(step)
        self.step = step


class LearnerRun(NamedTuple):
    """A learner's run, and the moves that they've chosen in it."""

    player: Player
    moves: tuple[Command, ...] = ()


def description_of(player: Player, features: Features) -> str:
    return describe([cluster.present() for cluster in player.clusters], features)


class _Graph:
    """The situations that some commands lead to, until some tasks are done. Each is known by its description."""

    def __init__(
        self,
        part: Experiment,
        step: LessonStep,
        commands: Sequence[Command],
        tasks: Sequence[str],
        marked_goals: Sequence[str] = (),
    ) -> None:
        """``marked_goals`` are those that get a check mark in the step's text."""
        self._part = part
        self._step = step
        self._commands = commands
        self._tasks = tasks
        self._marked_goals = marked_goals
        self._features = features_of(part, step)
        # The first run that reached each situation: its moves, and copies of its run.
        self.moves: dict[str, tuple[Command, ...]] = {}
        self._copies: dict[str, Iterator[Player]] = {}
        self._edges: dict[str, dict[Command, str]] = {}
        self._frontier: deque[tuple[str, Player, int]] = deque()
        self.starts: list[str] = []
        self.done: set[str] = set()
        # Those that only last until a timer or a workload changes them.
        self.passing: set[str] = set()
        # The fewest moves that meet the step's impossible goals.
        self.loophole: tuple[Command, ...] | None = None
        # The fewest moves that earn every check mark, although a task isn't done.
        self.false_finish: tuple[Command, ...] | None = None

    def explore(self, starts: Iterable[LearnerRun], count_move: Callable[[int], None]) -> Iterator[LearnerRun]:
        """Try each command in each situation, breadth first. Yield each run in which the tasks are done."""
        for run in starts:
            known = len(self.moves)
            situation = self._add(run, depth=0)
            if len(self.moves) > known:
                self.starts.append(situation)
            if situation in self.done:
                yield run

        while self._frontier:
            situation, first_copy, depth = self._frontier.popleft()
            players = chain([first_copy], self._copies[situation])
            accepted = [command for command in self._commands if first_copy.accepts(command)]
            for command, player in zip(accepted, players, strict=False):
                work_before = player.work
                self._make_move(player, command)
                count_move(player.work - work_before)
                run = LearnerRun(player, (*self.moves[situation], command))
                target = self._edges[situation][command] = self._add(run, depth + 1)
                if target in self.done:
                    yield run

    def _make_move(self, player: Player, command: Command) -> None:
        """Make a move, and wait for all its effects. Note the situations that a learner could see in the meantime."""
        player.send(command)
        player.settle()
        # Timers and workloads take no longer than in the script, give or take some luck.
        wait_s = 2 * self._step.lasts_ms / 1000 / self._part.speed
        for _ in range(_LOOKS):
            if all(cluster.simulation.next_event_us is None for cluster in player.clusters):
                # Otherwise, a read could start in the same instant as a write's OK, and wouldn't count as stale.
                player.wait(REACTION_S)
                break
            self.passing.add(self._describe(player))
            player.wait(wait_s / _LOOKS)
        player.settle()

    def _describe(self, player: Player) -> str:
        return description_of(player, self._features)

    def _add(self, run: LearnerRun, depth: int) -> str:
        situation = self._describe(run.player)
        if situation in self.moves:
            return situation
        self.moves[situation] = run.moves
        self._edges[situation] = {}
        if run.player.has_met(*self._tasks):
            self.done.add(situation)
        elif self._marked_goals and self.false_finish is None and run.player.has_met(*self._marked_goals):
            self.false_finish = run.moves
        impossible = [goal.id for goal in self._step.impossible]
        if impossible and self.loophole is None and run.player.has_met(*impossible):
            self.loophole = run.moves

        # The learner can go on after the closest try.
        is_over = situation in self.done and not self._step.impossible
        has_actions_left = not self._step.actions or depth < self._step.actions
        is_expanded = has_actions_left and not is_over
        if is_expanded or not self._step.is_goal:
            self._copies[situation] = forks(run.player)
            # Only the first copy saves the run, which its owner is about to change.
            first_copy = next(self._copies[situation])
            if is_expanded:
                self._frontier.append((situation, first_copy, depth))
        return situation

    def distances(self) -> dict[str, int]:
        """Return how many moves each situation is from the nearest one that's done. Dead ends are left out."""
        sources: dict[str, list[str]] = {situation: [] for situation in self._edges}
        for situation, edges in self._edges.items():
            for target in edges.values():
                sources[target].append(situation)
        distances = dict.fromkeys(self.done, 0)
        waiting = deque(self.done)
        while waiting:
            target = waiting.popleft()
            for source in sources[target]:
                if source not in distances:
                    distances[source] = distances[target] + 1
                    waiting.append(source)
        return distances

    def best_moves(self, situation: str, distances: dict[str, int]) -> dict[Command, str]:
        """Return the moves that begin a shortest way, each with where it leads."""
        closer = distances.get(situation, 0) - 1
        return {
            command: target for command, target in self._edges[situation].items() if distances.get(target) == closer
        }

    def run(self, situation: str) -> LearnerRun:
        """Return a run in a situation of a guided step."""
        return LearnerRun(next(self._copies[situation]), self.moves[situation])


class Explorer:
    """Takes a story or a puzzle in every way. Afterward, it has its ``maps``, ``problems``, and ``warnings``.

    A goal is explored completely. In a guided step, learners only make moves that are as good as the script's.
    Problems and warnings are listed by their path.
    """

    def __init__(
        self,
        lesson: Lesson,
        part: Experiment,
        ending_problems: Callable[[LessonStep, Player], YamlProblems],
        moves_max: int = MOVES_MAX,
    ) -> None:
        """``ending_problems`` yields what's false at the end of a step, with paths inside the step.

        Exploring ends once it has cost as much as ``moves_max`` simple moves.
        """
        self._lesson = lesson
        self._part = part
        self._ending_problems = ending_problems
        self._moves_max = moves_max
        self._cost = 0.0
        self.moves = 0
        self.endings = 0
        self.maps: dict[str, StepMap] = {}
        self.problems: dict[str, str] = {}
        self.warnings: dict[str, str] = {}

    def explore(self) -> None:
        """Raises TooManyMoves, or like ``Lesson.run_part``."""
        scripted = self._lesson.player(self._part)
        runs: Iterable[LearnerRun] = ()
        for place, step in enumerate(self._part.steps):
            if step.tasks or place == 0:
                # After a skipped step, the learner continues with the script's cluster.
                opening = fork(scripted)
                opening.hand_over(place)
                if step.kind == "puzzle":
                    # No learner moves at time 0, where a clock that's behind shows the same time as any other.
                    opening.wait(REACTION_S)
                runs = chain(runs, [LearnerRun(opening)])
            runs = self._take(step, runs)
            scripted.run_script(place, step)
        # Each step passes its runs on one by one, so that few runs are in memory.
        deque(runs, maxlen=0)

    def _take(self, step: LessonStep, runs: Iterable[LearnerRun]) -> Iterator[LearnerRun]:
        """Yield the endings of a step."""
        if step.is_goal and step.tasks:
            runs = self._reach_goal(step, runs)
        else:
            runs = self._without_spoilers(step, runs)
            for task in step.tasks:
                runs = self._follow_order(step, task.id, runs)
        for run in runs:
            run.player.leave_step(step, THINK_S)
            if step.takes_any_line and not step.is_goal:
                # A learner who gets here with other lines can keep their cluster.
                self._note(step, description_of(run.player, features_of(self._part, step)), [0])
            self.endings += bool(step.tasks)
            for path, reason in self._ending_problems(step, run.player):
                self._report(step, path, reason, run.moves)
            yield run

    def _without_spoilers(self, step: LessonStep, runs: Iterable[LearnerRun]) -> Iterator[LearnerRun]:
        """Pass runs on, and report those that have already done what a step asks for, or asks about."""
        too_early = {f".tasks[{number}]": task.id for number, task in enumerate(step.tasks)}
        if step.proof:
            too_early[".proof"] = step.proof
        for run in runs:
            for path, goal in too_early.items():
                if run.player.has_met(goal):
                    self._report(step, path, f"{goal} is already met before its step starts", run.moves)
            yield run

    def _reach_goal(self, step: LessonStep, runs: Iterable[LearnerRun]) -> Iterator[LearnerRun]:
        marked_goals = self._lesson.prose.sections[step.id].xpath(".//q-goal/@of")
        graph = _Graph(self._part, step, self._commands(step), [task.id for task in step.tasks], marked_goals)
        try:
            yield from graph.explore(runs, partial(self._count_move, step))
        finally:
            # A part of the map is enough to prove this.
            if graph.loophole is not None:
                self._report(step, ".impossible", "this can be done", graph.loophole)
            if graph.false_finish is not None:
                reason = "every <q-goal> has its check mark, but a task isn't done"
                self.warnings[self._path(step, ".tasks")] = _with_moves(reason, graph.false_finish)

        distances = graph.distances()
        self._report_dead_starts(step, graph, distances)
        for situation in graph.moves:
            best = list(graph.best_moves(situation, distances))[:1]
            entry = [distances[situation], *self._indexes(step, best)] if situation in distances else []
            # A line that wasn't explored may lead out of what looks like a dead end.
            if entry or not step.takes_any_line:
                self._note(step, situation, entry)
        self._note_passing(step, graph)

    def _follow_order(self, step: LessonStep, task: str, runs: Iterable[LearnerRun]) -> Iterator[LearnerRun]:
        equivalents = step.equivalents(task)
        if not equivalents:
            features = features_of(self._part, step)
            seen = set()
            for run in runs:
                if (situation := description_of(run.player, features)) not in seen:
                    seen.add(situation)
                    work_before = run.player.work
                    run.player.do_task(step, task, THINK_S)
                    self._count_move(step, run.player.work - work_before)
                    yield run
            return

        usable = [*chain(*step.moves(task)), *equivalents]
        graph = _Graph(self._part, step, [command for command in self._commands(step) if command in usable], [task])
        deque(graph.explore(runs, partial(self._count_move, step)), maxlen=0)
        distances = graph.distances()
        self._report_dead_starts(step, graph, distances)

        on_the_way = [start for start in graph.starts if start in distances]
        # The list grows while it's read.
        for situation in on_the_way:
            if situation in graph.done:
                yield graph.run(situation)
                continue
            best = graph.best_moves(situation, distances)
            self._note(step, situation, [distances[situation], *self._indexes(step, best)])
            on_the_way += [target for target in dict.fromkeys(best.values()) if target not in on_the_way]

    def _commands(self, step: LessonStep) -> list[Command]:
        """Return a step's commands. The script's come first, so that a hint prefers them."""
        return self._map(step).commands

    def _indexes(self, step: LessonStep, commands: Iterable[Command]) -> list[int]:
        return [self._commands(step).index(command) for command in commands]

    def _map(self, step: LessonStep) -> StepMap:
        if step.id not in self.maps:
            commands = dict.fromkeys([*(cue.command for cue in step.script), *step.commands])
            self.maps[step.id] = StepMap(features_of(self._part, step), list(commands), {})
        return self.maps[step.id]

    def _note(self, step: LessonStep, description: str, entry: list[int]) -> None:
        if self._map(step).situations.setdefault(name_of(description), entry) != entry:
            self._report(step, "", "two situations have the same hash. Rename one of the goals", ())

    def _note_passing(self, step: LessonStep, graph: _Graph) -> None:
        for situation in sorted(graph.passing - graph.moves.keys()):
            self._note(step, situation, [0])

    def _count_move(self, step: LessonStep, changes: int) -> None:
        self.moves += 1
        self._cost += 1 + changes / _CHANGES_PER_MOVE
        if self._cost > self._moves_max:
            raise TooManyMoves(step.id)

    def _report_dead_starts(self, step: LessonStep, graph: _Graph, distances: dict[str, int]) -> None:
        for start in graph.starts:
            if start not in distances:
                self._report(step, ".tasks", "no allowed moves can do these", graph.moves[start])

    def _report(self, step: LessonStep, path: str, reason: str, moves: Sequence[Command]) -> None:
        """Note a problem, unless its place already has one. The first has the fewest moves."""
        self.problems.setdefault(self._path(step, path), _with_moves(reason, moves))

    def _path(self, step: LessonStep, path_in_step: str) -> str:
        return f"$.steps[{self._lesson.experiment.place(step.id)}]{path_in_step}"


def _with_moves(reason: str, moves: Sequence[Command]) -> str:
    return f"{reason}, after: {', '.join(map(_short, moves))}" if moves else reason


def _short(command: Command) -> str:
    """Write a command in a few words, such as ``crash n1`` or ``configure w=2``."""
    fields = msgspec.to_builtins(command)
    if fields["type"] == "configure":
        return " ".join(f"{name}={value}" for name, value in fields.items()).removeprefix("type=")
    return " ".join(str(value) for value in fields.values())
