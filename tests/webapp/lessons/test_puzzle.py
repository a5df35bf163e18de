"""The rules that decide whether an attempt at a puzzle gets its point."""

from pathlib import Path
from typing import NamedTuple

import msgspec
import pytest
from msgspec.structs import replace

from engine import ENGINE_VERSION, Scripted
from engine.model.commands import Configure, Crash, Read, Restart, Traffic
from engine.model.outcomes import Refused
from engine.model.units import MS, SECOND, Us
from tests.support.lesson_skeleton import PROSE
from webapp.lessons.lesson import Lesson, LessonFiles
from webapp.lessons.puzzle import Puzzle, puzzle_of
from webapp.runs.commands import Pause
from webapp.runs.scenarios import RoomStart
from webapp.store.log_store import Entry

# Crash a node, and make a read fail.
EXPERIMENT = """
scenario:
  nodes: 3
  clients: [A]
  settings: {versions: counter, w: 2, r: 2, latency: EVEN}
  prepared: [{type: write, client: A, key: x, value: apple}]
speed: 0.002
steps:
  - {id: claim, kind: claim}
  - {id: why, kind: why}
  - id: puzzle
    kind: puzzle
    allowed:
      - {type: crash, node: [n1, n2, n3]}
      - {type: read, client: A, key: x}
      - {type: configure, w: 1, r: 3}
      - {type: configure, read_repair: blocking}
    actions: 3
    tasks:
      - {id: down, kind: node, where: {status: down}}
      - {id: no-read, kind: operation, where: {type: read, outcome: fail}}
    script:
      - {at_ms: 0, command: {type: crash, node: n1}}
      - {at_ms: 1, command: {type: crash, node: n2}}
      - {at_ms: 2, command: {type: read, client: A, key: x}}
    lasts_ms: 6
"""
LESSON = Lesson(Path("22-failed-read"), LessonFiles(PROSE, EXPERIMENT))
START = LESSON.opening("puzzle", show=False)
BEGINS_US = 10 * MS


class Score(NamedTuple):
    is_solved: bool
    actions: int


READ = Read("A", "x")
SOLUTION = (Crash("n1"), Crash("n2"), READ)
SOLVED = Score(is_solved=True, actions=3)
FORBIDDEN = ("forbidden_action", "log", {"max": 3})
OTHER_CLUSTER = ("other_cluster", "log", {})
OLD_ENGINE = ENGINE_VERSION - 1


def attempt(
    *moves: object,
    start: RoomStart = START,
    first_us: Us = BEGINS_US,
    gap_us: Us = 5 * MS,
    engine: int = ENGINE_VERSION,
    puzzle: Puzzle | None = None,
) -> object:
    """Judge a log with these moves. For a refusal, return its code, its field, and its facts."""
    puzzle = puzzle or puzzle_of(LESSON)
    row, entries = start.log()
    for number, move in enumerate(moves):
        entries.append(Entry(len(entries) + 1, first_us + number * gap_us, "Ada", msgspec.json.encode(move).decode()))
    try:
        result = puzzle.judge(replace(row, engine_version=engine), entries)
        return Score(result.is_solved, result.actions)
    except Refused as refused:
        return refused.code, refused.field, refused.facts


def room_with(**changes: object) -> RoomStart:
    return replace(START, scenario=replace(START.scenario, **changes))


def test_a_puzzle_is_solved_when_all_of_its_tasks_are_done() -> None:
    assert attempt(*SOLUTION) == SOLVED
    assert attempt(Crash("n1"), READ) == Score(is_solved=False, actions=2)
    assert attempt() == Score(is_solved=False, actions=0)


def test_nothing_counts_in_the_room_that_shows_the_solution() -> None:
    assert attempt(*SOLUTION, start=LESSON.opening("puzzle", show=True)) == Score(is_solved=False, actions=0)


def test_one_action_too_many_is_refused() -> None:
    assert attempt(READ, *SOLUTION) == FORBIDDEN


def test_moves_after_the_puzzle_is_solved_do_not_count() -> None:
    assert attempt(*SOLUTION, Restart("n1"), READ) == SOLVED


@pytest.mark.parametrize(
    "move", [Restart("n1"), Read("A", "y"), Configure(r=1), Configure(r=3, read_repair="blocking")]
)
def test_a_move_that_is_not_offered_is_refused(move: object) -> None:
    assert attempt(move) == FORBIDDEN


@pytest.mark.parametrize("change", [Configure(w=1, r=3), Configure(r=3), Configure(n=3, w=2, r=3)])
def test_all_or_part_of_an_offered_change_of_settings_is_one_action(change: Configure) -> None:
    assert attempt(change, Crash("n1"), READ) == SOLVED


@pytest.mark.parametrize("faithful", [True, False], ids=["today", "4.0"])
def test_traffic_is_the_same_command_whichever_version_has_logged_it(faithful: bool) -> None:
    logged = Traffic("steady", faithful=faithful)
    offering = replace(puzzle_of(LESSON), allowed=[Traffic("steady")])
    assert attempt(logged, puzzle=offering) == Score(is_solved=False, actions=1)

    room, _ = room_with(script=(Scripted(0, Traffic("steady", faithful=True)),)).log()
    prepared = replace(puzzle_of(LESSON), start=room)
    assert attempt(start=room_with(script=(Scripted(0, logged),)), puzzle=prepared) == Score(is_solved=False, actions=0)


def test_the_clock_and_settings_that_stay_the_same_are_free() -> None:
    assert attempt(Pause(), Configure(n=3, w=2, r=2), *SOLUTION) == SOLVED


def test_a_move_during_the_preparation_is_refused() -> None:
    assert attempt(*SOLUTION, first_us=BEGINS_US - 1) == FORBIDDEN


@pytest.mark.parametrize(
    "start",
    [
        replace(START, seed=2),
        room_with(nodes=4),
        room_with(clients=("A", "B")),
        room_with(settings=Configure(r=3)),
        room_with(script=()),
    ],
)
def test_only_a_log_from_another_engine_can_have_another_cluster(start: RoomStart) -> None:
    assert attempt(*SOLUTION, start=start) == OTHER_CLUSTER
    assert attempt(*SOLUTION, start=start, engine=OLD_ENGINE) == SOLVED


def test_the_goals_of_the_log_do_not_count() -> None:
    assert attempt(start=room_with(goals=())) == Score(is_solved=False, actions=0)


def test_moves_are_delayed_if_the_puzzle_used_to_begin_earlier() -> None:
    assert attempt(*SOLUTION, first_us=0, start=room_with(title="Old")) == SOLVED
    assert attempt(*SOLUTION, first_us=0, engine=OLD_ENGINE) == SOLVED


def test_moves_that_are_late_enough_keep_their_times() -> None:
    """Here, n1 restarts at 20 ms. The read only fails if its request arrives before that."""
    room, _ = room_with(script=(*START.scenario.script, Scripted(20 * MS, Restart("n1")))).log()
    puzzle = replace(puzzle_of(LESSON), start=room)
    assert attempt(*SOLUTION, puzzle=puzzle, engine=OLD_ENGINE, gap_us=0, first_us=19 * MS - 1) == SOLVED
    assert attempt(*SOLUTION, puzzle=puzzle, engine=OLD_ENGINE, gap_us=0, first_us=19 * MS + 1) == Score(False, 3)


def test_the_times_between_moves_count() -> None:
    """A read's requests take 1 ms, so a node only misses one if it crashes before that."""
    for engine, first_us in ((ENGINE_VERSION, BEGINS_US), (OLD_ENGINE, 0)):
        moves = (Crash("n1"), READ, Crash("n2"))
        assert attempt(*moves, engine=engine, first_us=first_us, gap_us=MS // 2) == SOLVED
        assert attempt(*moves, engine=engine, first_us=first_us, gap_us=3 * MS) == Score(False, 3)


def test_the_run_continues_for_30_seconds_of_the_learners_time_after_the_last_move() -> None:
    puzzle = puzzle_of(LESSON)
    assert puzzle.patience_us == 60 * MS
    assert attempt(*SOLUTION, first_us=SECOND, puzzle=replace(puzzle, patience_us=2 * MS)) == SOLVED
    assert attempt(*SOLUTION, puzzle=replace(puzzle, patience_us=2 * MS - 1)) == Score(False, 3)


def test_an_unknown_command_ends_a_log_from_another_engine_and_spoils_one_from_this_engine() -> None:
    moves = (Crash("n1"), {"type": "teleport"}, Crash("n2"), READ)
    assert attempt(*moves, engine=OLD_ENGINE) == Score(is_solved=False, actions=1)
    code, _, _ = attempt(*moves)
    assert code == "bad_log"


def test_a_run_with_too_many_changes_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("webapp.lessons.puzzle.WORK_MAX", 10)
    assert attempt(*SOLUTION) == ("too_long", None, {"max": 10})
