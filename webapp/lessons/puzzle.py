"""Judge an attempt at a lesson's puzzle from its log alone. Pure."""

from collections.abc import Iterator, Mapping
from copy import copy

from msgspec import Struct, ValidationError
from msgspec.structs import replace

from engine import Scenario
from engine.model.changes import ClusterState, GoalState
from engine.model.commands import COMMANDS, Command, Configure, EnterLine, as_new, combined
from engine.model.outcomes import Refused
from engine.model.settings import named
from engine.model.units import SECOND, Us
from webapp.lessons.lesson import PATIENCE_S, Lesson
from webapp.runs.commands import COMMAND_DECODER
from webapp.runs.replay import numbering_refusals
from webapp.runs.run import WORK_MAX, Run
from webapp.runs.scenarios import is_from_other_engine, scenario_of, setup_of, text_of
from webapp.store.log_store import NOBODY, Entry, RoomRow


class PuzzleResult(Struct, frozen=True):
    """What a log achieves, and with which moves."""

    is_solved: bool
    moves: list[Command]

    @property
    def actions(self) -> int:
        return len(self.moves)


class Puzzle(Struct, frozen=True):
    """The rules of a puzzle.

    Attributes:
        start: Its room, at the moment when the learner can begin.
        solution: The scenario of the room that plays our solution. Watching it solves nothing.
        patience_us: How long the run continues after the last action.
        takes_any_line: Whether all lines of the console are allowed. Then actions are unlimited.
    """

    start: RoomRow
    solution: str
    allowed: list[Command]
    actions: int
    tasks: list[str]
    patience_us: Us
    takes_any_line: bool

    def judge(self, row: RoomRow, entries: list[Entry]) -> PuzzleResult:
        """Play a log's moves on the puzzle as it is today. This can take seconds, so call it in a job.

        The log's own goals and cluster never run, so a forged one gains nothing.

        Raises:
            Refused: It's about another cluster (other_cluster), breaks the rules (forbidden_action), or can't be
                replayed.
        """
        logged_scenario = setup_of(row).scenario
        current_scenario = scenario_of(self.start.scenario)
        watched_solution = _cluster(logged_scenario) == _cluster(scenario_of(self.solution))
        if watched_solution:
            return PuzzleResult(is_solved=False, moves=[])

        is_same_cluster = _cluster(logged_scenario) == _cluster(current_scenario) and row.seed == self.start.seed
        # Another engine may have needed another seed, or other settings, for the same puzzle.
        if not is_same_cluster and not is_from_other_engine(row):
            raise Refused("other_cluster", "log")

        moves = list(moves_in(row, entries))
        has_puzzle_changed = logged_scenario != current_scenario or is_from_other_engine(row)
        if moves and has_puzzle_changed:
            # The puzzle may begin later than it did.
            first_move_us, _ = moves[0]
            delay_us = max(0, self.start.clock_us - first_move_us)
            moves = [(at_us + delay_us, command) for at_us, command in moves]
        return self._play(moves)

    def _play(self, moves: list[tuple[Us, Command]]) -> PuzzleResult:
        """Make the moves until the puzzle is solved. One that changes no setting is free."""
        run = Run(self.start)
        made: list[Command] = []
        for at_us, command in moves:
            if self._is_solved_by(run, at_us):
                break
            change = without_current(command, settings_of(run))
            if change == Configure():
                continue
            is_too_early = at_us < self.start.clock_us
            is_over_limit = len(made) == self.actions and not self.takes_any_line
            is_offered = is_allowed(change, self.allowed, takes_any_line=self.takes_any_line)
            if is_too_early or is_over_limit or not is_offered:
                raise Refused("forbidden_action", "log", max=self.actions)
            run.apply(NOBODY, command)
            made.append(change)

        deadline_us = max(run.now_us, self.start.clock_us) + self.patience_us
        return PuzzleResult(self._is_solved_by(run, deadline_us), made)

    def _is_solved_by(self, run: Run, at_us: Us) -> bool:
        """Advance the run to this time, and return True if all tasks are done. Raises Refused("too_long")."""
        for _ in run.advance(max(at_us, run.now_us), in_step=False):
            run.drain()
            if run.work > WORK_MAX:
                raise Refused("too_long", max=WORK_MAX)
        done_us = {
            entity.id: entity.fields.done_us for entity in run.first.present() if isinstance(entity.fields, GoalState)
        }
        return all(done_us[task] is not None for task in self.tasks)


def _cluster(scenario: Scenario) -> object:
    """Return what a learner works with. A lesson's texts, goals, and pace can change during an attempt."""
    return scenario.nodes, scenario.clients, scenario.settings, [as_new(step.command) for step in scenario.script]


def moves_in(row: RoomRow, entries: list[Entry]) -> Iterator[tuple[Us, Command]]:
    """Yield the commands to the cluster. Those of another engine end before the first that this one doesn't know."""
    with numbering_refusals(entries) as lines:
        for entry in lines:
            try:
                command = COMMAND_DECODER.decode(entry.command)
            except ValidationError:
                if is_from_other_engine(row):
                    return
                raise
            # The clock's commands and a comparison change nothing in the cluster.
            if isinstance(command, COMMANDS):
                yield entry.at_us, command


def is_allowed(command: Command, allowed: list[Command], *, takes_any_line: bool) -> bool:
    """Return True if a goal offers a command. A change of settings can be a part of one that it offers."""
    if isinstance(command, EnterLine) and takes_any_line:
        return True
    if not isinstance(command, Configure):
        return as_new(command) in map(as_new, allowed)
    options = (named(option) for option in allowed if isinstance(option, Configure))
    return any(named(command).items() <= option.items() for option in options)


def settings_of(run: Run) -> dict[str, object]:
    (state,) = (entity.fields for entity in run.first.present() if isinstance(entity.fields, ClusterState))
    return dict(named(state))


def without_current(command: Command, settings: Mapping[str, object]) -> Command:
    """Leave out the settings that stay the same. The page's sliders always send n, w, and r."""
    if not isinstance(command, Configure):
        return command
    requested = named(command)
    unchanged = [name for name, value in settings.items() if requested.get(name) == value]
    return combined(command, dict.fromkeys(unchanged, None))


def puzzle_of(lesson: Lesson) -> Puzzle:
    """Return the rules of a lesson's former puzzle, if it has one, and otherwise those of its last step."""
    if former := lesson.experiment.former_puzzle:
        lesson = copy(lesson)
        lesson.experiment = replace(lesson.experiment, steps=(former,))
    step = lesson.experiment.steps[-1]
    start = lesson.opening(step.id, show=False)
    solution = lesson.opening(step.id, show=True)
    room, _ = start.log()
    return Puzzle(
        start=room,
        solution=text_of(solution.scenario),
        allowed=step.commands,
        actions=step.actions,
        tasks=[task.id for task in step.tasks],
        patience_us=round(PATIENCE_S * start.speed * SECOND),
        takes_any_line=step.takes_any_line,
    )
