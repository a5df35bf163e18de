"""Students' solutions to a lesson's goal. Pure.

A *solution* is a list of moves without their times. A class watches it one move at a time, each after the one before
has finished. The lesson's later texts were checked for such runs (see maps.py).
"""

import re
from collections.abc import Sequence
from typing import TypeAlias

from msgspec import json

from engine.console.shapes import NotRun, recognize
from engine.kernel.copying import fork
from engine.model.commands import Command, Configure, EnterLine
from engine.model.outcomes import Refused
from engine.model.settings import named
from webapp.lessons.experiment import LessonStep
from webapp.lessons.lesson import Player
from webapp.lessons.maps import THINK_S
from webapp.lessons.puzzle import is_allowed, moves_in, settings_of, without_current
from webapp.runs.replay import Checkpoint
from webapp.runs.run import Run
from webapp.store.log_store import Entry, RoomRow

Moves: TypeAlias = list[Command]

# A longer solution counts, but no class wants to watch it.
MOVES_MAX = 30
BYTES_MAX = 3_000

# The parts of a console line that can hold any text: quoted strings, comments, bare keys, and long numbers.
_FREE_TEXT = re.compile(r"""'[^']*'|"[^"]*"|(?:--|//|/\*|#|\$\$|getendpoints).*|\d{3,}""")


def has_reached(run: Run, step: LessonStep) -> bool:
    """Return True if a run has met everything that a goal's text asks for."""
    states = (run.first.goal(goal.id) for goal in step.impossible or step.tasks)
    return all(state is not None and state.done_us is not None for state in states)


def solution_in(start: Checkpoint, step: LessonStep, row: RoomRow, entries: list[Entry]) -> Moves | None:
    """Return the moves that a log adds to a start. None: it has another start, or a move that the step forbids."""
    if (row.scenario, row.seed) != (start.row.scenario, start.row.seed):
        return None
    earlier = list(moves_in(start.row, start.entries))
    moves = list(moves_in(row, entries))
    if moves[: len(earlier)] != earlier:
        return None

    allowed = step.commands
    settings = settings_of(start.run)
    solution = []
    for _, command in moves[len(earlier) :]:
        move = without_current(command, settings)
        if move == Configure():
            continue
        if not is_allowed(move, allowed, takes_any_line=step.takes_any_line):
            return None
        if isinstance(move, Configure):
            settings |= named(move)
        solution.append(move)
    return solution


def as_proof(solution: Sequence[object]) -> str:
    """Return a solution as JSON, or "" if it's too long to show."""
    encoded = json.encode(solution)
    return encoded.decode() if len(solution) <= MOVES_MAX and len(encoded) <= BYTES_MAX else ""


def rehearse(start: Player, step: LessonStep, solution: Moves, tasks: Sequence[str]) -> Moves | None:
    """Return a solution as a class would watch it, or None if it doesn't meet these tasks then.

    At the console, it loses its needless lines, such as typos. A line with the student's own words could give their
    name away, so one of the lesson's takes its place.
    """
    if not _works(start, solution, tasks):
        return None
    lesson_texts = {text for line in step.lines for text in _free_texts(line.text)}
    for place, move in reversed(list(enumerate(solution))):
        if not isinstance(move, EnterLine):
            continue
        has_own_words = not lesson_texts.issuperset(_free_texts(move.text))
        # Without tasks, every line would be needless.
        options: list[Moves] = [[]] if tasks or has_own_words else []
        lines = step.lines if has_own_words else [move]
        options.extend([line] for line in lines)
        edits = [solution[:place] + option + solution[place + 1 :] for option in options]
        edited = next((edit for edit in edits if _works(start, edit, tasks)), None)
        if edited is None:
            return None
        solution = edited
    return solution


def _free_texts(line: str) -> list[str]:
    """Return the parts of a line that could say anything. If the console doesn't know the line, that's all of it."""
    try:
        recognize(line)
    except NotRun:
        return [line]
    return _FREE_TEXT.findall(line)


def _works(start: Player, solution: Moves, tasks: Sequence[str]) -> bool:
    try:
        return fork(start).follow(solution, tasks, THINK_S)
    except Refused:
        return False
