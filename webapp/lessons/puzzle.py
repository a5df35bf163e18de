"""Judge an attempt at a lesson's puzzle from its log alone. Pure."""

from collections.abc import Iterator

from msgspec import Struct, ValidationError

from engine import Scenario
from engine.model.changes import ClusterState, GoalState
from engine.model.commands import COMMANDS, Command, Configure, combined
from engine.model.outcomes import Refused
from engine.model.settings import named
from engine.model.units import SECOND, Us
from webapp.lessons.lesson import PATIENCE_S, Lesson
from webapp.rooms.commands import COMMAND_DECODER
from webapp.rooms.replay import blaming_lines
from webapp.rooms.run import WORK_MAX, Run
from webapp.rooms.scenarios import is_from_other_engine, scenario_of, setup_of, text_of
from webapp.store.log_store import NOBODY, Entry, RoomRow


class PuzzleResult(Struct, frozen=True):
    """What a log achieves, and with how many actions."""

    is_solved: bool
    actions: int


class Puzzle(Struct, frozen=True):
    """The rules of a puzzle.

    Attributes:
        start: Its room, at the moment when the learner can begin.
        solution: The scenario of the room that plays our solution. Watching it solves nothing.
        patience_us: How long the run continues after the last action.
    """

    start: RoomRow
    solution: str
    allowed: list[Command]
    actions: int
    tasks: list[str]
    patience_us: Us

    def judge(self, row: RoomRow, entries: list[Entry]) -> PuzzleResult:
        """Play a log's moves on the puzzle as it is today. This can take seconds, so call it in a job.

        The log's own goals and cluster never run, so a forged one gains nothing.

        Raises:
            Refused: It's about another cluster (other_cluster), breaks the rules (forbidden_action), or can't be
                replayed.
        """
        scenario, current = setup_of(row).scenario, scenario_of(self.start.scenario)
        if _cluster(scenario) == _cluster(scenario_of(self.solution)):
            return PuzzleResult(False, 0)
        # Another engine may have needed another seed, or other settings, for the same puzzle.
        if not is_from_other_engine(row) and (_cluster(scenario), row.seed) != (_cluster(current), self.start.seed):
            raise Refused("other_cluster", "log")
        moves = list(_moves(row, entries))
        if moves and (scenario != current or is_from_other_engine(row)):
            # The puzzle may begin later than it did.
            delay_us = max(0, self.start.clock_us - moves[0][0])
            moves = [(at_us + delay_us, command) for at_us, command in moves]
        return self._play(moves)

    def _play(self, moves: list[tuple[Us, Command]]) -> PuzzleResult:
        run, actions = Run(self.start), list[Entry]()
        for at_us, command in moves:
            if self._is_solved_by(run, at_us):
                break
            change = _without_current(command, run)
            if change == Configure():
                continue
            if at_us < self.start.clock_us or len(actions) == self.actions or not self._allows(change):
                raise Refused("forbidden_action", "log", max=self.actions)
            actions.append(run.apply(NOBODY, command))
        is_solved = self._is_solved_by(run, max(run.now_us, self.start.clock_us) + self.patience_us)
        return PuzzleResult(is_solved, len(actions))

    def _allows(self, command: object) -> bool:
        if not isinstance(command, Configure):
            return command in self.allowed
        options = (named(one) for one in self.allowed if isinstance(one, Configure))
        return any(named(command).items() <= option.items() for option in options)

    def _is_solved_by(self, run: Run, at_us: Us) -> bool:
        for _ in run.advance(max(at_us, run.now_us), in_step=False):
            run.drain()
            if run.work > WORK_MAX:
                raise Refused("too_long", max=WORK_MAX)
        goals = {one.id: one.fields.done_us for one in run.first.present() if isinstance(one.fields, GoalState)}
        return all(goals[task] is not None for task in self.tasks)


def _cluster(scenario: Scenario) -> object:
    """Return what a learner works with. A lesson's texts, goals, and pace can change during an attempt."""
    return scenario.nodes, scenario.clients, scenario.settings, [step.command for step in scenario.script]


def _moves(row: RoomRow, entries: list[Entry]) -> Iterator[tuple[Us, Command]]:
    """Yield the commands to the cluster. Those of another engine end before the first that this one doesn't know."""
    with blaming_lines(entries) as lines:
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


def _without_current(command: object, run: Run) -> object:
    """Leave out the settings that stay the same. The page's sliders always send n, w, and r."""
    if not isinstance(command, Configure):
        return command
    (now,) = (one.fields for one in run.first.present() if isinstance(one.fields, ClusterState))
    return combined(command, {name: None for name, value in named(now).items() if named(command).get(name) == value})


def puzzle_of(lesson: Lesson) -> Puzzle:
    step = lesson.experiment.steps[-1]
    start, solution = (lesson.opening(step.id, show=show) for show in (False, True))
    allowed = [command for row in step.options for command in row]
    tasks, patience_us = [task.id for task in step.tasks], round(PATIENCE_S * start.speed * SECOND)
    return Puzzle(start.log()[0], text_of(solution.scenario), allowed, step.actions, tasks, patience_us)
