"""The jobs that check what a teacher has prepared, or what a student hands in."""

import io
import warnings
from itertools import product
from typing import Annotated, Any, TypeAlias

from msgspec import Meta, Struct, convert, json, structs, to_builtins

from engine import Scripted
from engine.counterexamples import InjectedFault, SearchSpace
from engine.model.commands import Command
from engine.model.outcomes import Refused
from webapp.challenges.catalog import BREAK, BUILD
from webapp.challenges.rules import BreakChallenge, BuildChallenge, attack, judge_design, without_faults
from webapp.classroom.model.chapters import ChallengeItem, QuestionItem, without_best_attack
from webapp.classroom.model.events import ShownSolution
from webapp.course.question_kinds import draw
from webapp.guarantees.searching import SEARCH_FAULTS_MAX
from webapp.guarantees.walkthrough import Walkthrough
from webapp.lab.exercises import read_exercise
from webapp.lessons.experiment import Experiment
from webapp.lessons.lesson import Player
from webapp.lessons.puzzle import Puzzle
from webapp.lessons.question import ask_next
from webapp.lessons.solutions import Moves, rehearse
from webapp.runs.replay import replay, replay_strictly, unpack
from webapp.runs.scenarios import scenario_of
from webapp.server.jobs import Answer, Emit, Job
from webapp.store.log_file import LogFileError, read_log
from webapp.store.log_store import Entry, RoomRow

CHALLENGES = {challenge.slug: challenge for challenge in (*BREAK, *BUILD)}

# How the codes of a walkthrough's sentences about faults begin.
_FAULT_CODES = ("note.", "walkthrough.held", "walkthrough.dropped")

_Faults: TypeAlias = Annotated[tuple[InjectedFault, ...], Meta(max_length=SEARCH_FAULTS_MAX)]
Solution: TypeAlias = _Faults | Annotated[dict[str, bool | int | str], Meta(max_length=20)]
"""The faults or the settings for a challenge."""


class ReadExercise(Job, frozen=True):
    """Return the ``title`` of a teacher's own exercise, without running it. Parsing a hostile file can take seconds."""

    file: str

    def run(self, emit: Emit) -> Answer:
        try:
            # The parser's warnings could flood the server's log.
            with warnings.catch_warnings(action="ignore"):
                return {"title": read_exercise(self.file).title}
        except ValueError as error:
            raise Refused("broken_exercise", "file", reason=str(error)) from None


class JudgePuzzle(Job, frozen=True):
    """Return whether a room's log has ``won`` a lesson's puzzle. Its ``score`` is the length of its ``solution``."""

    puzzle: Puzzle
    log: str

    def run(self, emit: Emit) -> Answer:
        try:
            attempt = self.puzzle.judge(*read_log(io.BytesIO(self.log.encode()), "log"))
        except LogFileError as error:
            raise Refused("bad_log", "log", line=error.line, reason=error.reason) from None
        return {"won": attempt.is_solved, "score": attempt.actions, "solution": attempt.moves}


class PickSolution(Job, frozen=True):
    """Return the ``moves`` of the first solution that a class can watch, and the position of its ``start``.

    There are no moves if each solution depends on its timing. At a goal that can't be reached, any try will do, if none
    is the closest. ``starts`` has the logs of the clusters that students may have begun with.
    """

    experiment: Experiment
    step: str
    starts: list[tuple[RoomRow, list[Entry]]]
    solutions: list[Moves]

    def run(self, emit: Emit) -> Answer:
        part, place = self.experiment.part_of(self.step)
        step = part.steps[place]
        players = [Player(replay(*log), part) for log in self.starts]
        tasks = [task.id for task in step.tasks]
        demands = [tasks, []] if step.impossible else [tasks]
        for demanded, (start, player), solution in product(demands, enumerate(players), self.solutions):
            if moves := rehearse(player, step, solution, demanded):
                return {"start": start, "moves": moves}
        return {"start": 0, "moves": []}


class JudgeChallenge(Job, frozen=True):
    """Return whether a solution has ``won``, and its ``score``. None is the challenge's own best solution.

    ``with_run`` adds the ``scenario`` and the ``seed`` that repeat its run, which has shown everything at ``until_us``.
    It also describes the solution as ``shown``.
    """

    item: ChallengeItem
    solution: Solution | None
    with_run: bool = False

    def run(self, emit: Emit) -> Answer:
        challenge = challenge_of(self.item)
        solution = challenge.best if self.solution is None else self.solution
        if isinstance(challenge, BreakChallenge) and isinstance(solution, tuple):
            result = attack(challenge.space, solution)
        elif isinstance(challenge, BuildChallenge) and not isinstance(solution, tuple):
            result = judge_design(challenge, solution)
        else:
            raise Refused("wrong_proof", "solution")
        answer: Answer = {"won": result.won, "score": result.score}
        if not self.with_run:
            return answer

        sentences = [sentence for step in result.walkthrough.steps for sentence in step.sentences]
        faults = [sentence for sentence in sentences if sentence.code.startswith(_FAULT_CODES)]
        design = {} if isinstance(solution, tuple) else dict(solution)
        shown = ShownSolution(story=(*faults, result.feedback), design=design)
        return answer | _run_of(result.walkthrough) | {"shown": shown}


class PoseChallenge(Job, frozen=True):
    """Return the ``scenario``, ``seed``, and ``until_us`` of a challenge's run before anyone has made a move."""

    item: ChallengeItem

    def run(self, emit: Emit) -> Answer:
        return _run_of(without_faults(challenge_of(self.item)))


def _run_of(walkthrough: Walkthrough) -> Answer:
    row, entries = unpack(walkthrough.packed or "")
    script = tuple(Scripted(entry.at_us, json.decode(entry.command, type=Command)) for entry in entries)
    scenario = structs.replace(scenario_of(row.scenario), script=script)
    # The last step is only the conclusion.
    until_us = max(step.until_us for step in walkthrough.steps[:-1])
    return {"scenario": scenario, "seed": row.seed, "until_us": until_us}


class PoseQuestion(Job, frozen=True):
    """Return a question's ``card`` and its ``answer``, the ``notes`` of its log, and its ``work``, in changes."""

    item: QuestionItem
    seed: int = 0

    def run(self, emit: Emit) -> Answer:
        if self.item.operation is None:
            question = draw(self.item.name, self.seed)
            return {"card": question.card, "answer": question.answer, "notes": [], "work": 0}
        run = replay_strictly(*unpack(self.item.packed))
        costs = [run.work]
        card, answer = ask_next(run.first, self.item.next_operation, count_work=costs.append)
        return {"card": card, "answer": answer, "notes": run.notes, "work": sum(costs)}


class ReplaySandbox(Job, frozen=True):
    """Return the ``work`` of replaying a packed log, in changes."""

    packed: str

    def run(self, emit: Emit) -> Answer:
        return {"work": replay_strictly(*unpack(self.packed)).work}


class _Custom(Struct):
    space: SearchSpace
    best: _Faults


def challenge_of(item: ChallengeItem) -> BreakChallenge | BuildChallenge:
    """Return an item's challenge. Raises Refused("invalid"), or msgspec.ValidationError for a teacher's own."""
    if item.custom is not None:
        custom = convert(item.custom, _Custom)
        return BreakChallenge("", custom.space, custom.best)
    if item.name not in CHALLENGES:
        raise Refused("invalid", "name", reason=f"Expected one of {', '.join(CHALLENGES)}")
    return CHALLENGES[item.name]


def public_challenge(item: ChallengeItem) -> dict[str, Any]:
    """Return a challenge for students, with its ``par`` instead of its best solution."""
    challenge = challenge_of(item)
    fields = (item.custom or {}) | to_builtins(challenge)
    if isinstance(challenge, BreakChallenge):
        return without_best_attack(fields)
    del fields["best"]
    return fields | {"par": challenge.price(challenge.best)}
