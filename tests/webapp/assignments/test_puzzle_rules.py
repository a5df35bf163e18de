"""When a log solves a lesson's puzzle. Here, the task is to have two nodes down, and it begins at the time 10."""

import msgspec
import pytest
from msgspec import structs

from engine import ENGINE_VERSION, Scenario, Scripted
from engine.model.commands import Configure, Crash, Gossip
from engine.model.goals import Goal
from tests.support.assignments import SLUG, puzzle
from tests.support.gradebook import refusal
from webapp.lessons.lesson import PATIENCE_S, built_in
from webapp.lessons.puzzle import Puzzle, puzzle_of
from webapp.runs.commands import Pause
from webapp.runs.scenarios import text_of
from webapp.store.log_store import Entry, RoomRow

pytestmark = pytest.mark.slow

GOAL = msgspec.convert(
    {"id": "down", "kind": "node", "where": {"status": "down"}, "at_least": 2, "together": True}, Goal
)
SCENARIO = Scenario(
    name="puzzle", title="Two down", claim="", nodes=3, settings=Configure(n=3, w=2, r=2), goals=(GOAL,)
)


def room_with(**changes: object) -> RoomRow:
    return RoomRow("room", ENGINE_VERSION, text_of(structs.replace(SCENARIO, **changes)), seed=1, clock_us=10)


START = room_with()
FROM_OLD_ENGINE = structs.replace(START, engine_version=1)
SHOW_ME = room_with(script=(Scripted(10, Crash("n1")), Scripted(10, Crash("n2"))))
BOTH_CRASH = (Crash("n1"), Crash("n2"))
RULES = Puzzle(
    start=START,
    solution=SHOW_ME.scenario,
    allowed=[*BOTH_CRASH, Configure(w=1, r=1)],
    actions=3,
    tasks=["down"],
    patience_us=100,
    takes_any_line=False,
)


def judge(*moves: object, from_us: int = 10, room: RoomRow = START, rules: Puzzle = RULES) -> tuple[bool, int]:
    """Return whether these moves solve the puzzle, and how many count as actions."""
    entries = [
        Entry(place + 1, from_us + place, "Ada", msgspec.json.encode(move).decode()) for place, move in enumerate(moves)
    ]
    result = rules.judge(room, entries)
    return result.is_solved, result.actions


def test_moves_count_until_the_puzzle_is_solved() -> None:
    assert judge() == (False, 0)
    assert judge(Crash("n1")) == (False, 1)
    assert judge(*BOTH_CRASH, Gossip()) == (True, 2)


def test_watching_the_solution_solves_nothing() -> None:
    assert judge(*BOTH_CRASH, room=SHOW_ME) == (False, 0)


def test_the_clock_and_unchanged_settings_are_no_actions() -> None:
    assert judge(Pause(), Configure(w=2), *BOTH_CRASH) == (True, 2)


@pytest.mark.parametrize("change", [Configure(w=1, r=1), Configure(n=3, w=1, r=2)])
def test_an_allowed_change_of_settings_can_be_made_in_whole_or_in_part(change: Configure) -> None:
    assert judge(change, *BOTH_CRASH) == (True, 3)


@pytest.mark.parametrize("moves", [[Crash("n3")], [Configure(w=3)], [Configure(w=1), Configure(r=1), *BOTH_CRASH]])
def test_other_moves_and_too_many_are_forbidden(moves: list[object]) -> None:
    with refusal("forbidden_action", "log"):
        judge(*moves)


def test_a_move_before_the_start_is_only_allowed_in_an_earlier_version_of_the_puzzle() -> None:
    with refusal("forbidden_action", "log"):
        judge(*BOTH_CRASH, from_us=9)
    for room in (room_with(title="Earlier title"), FROM_OLD_ENGINE):
        assert judge(*BOTH_CRASH, from_us=3, room=room) == (True, 2)
        assert judge(room=room) == (False, 0)


@pytest.mark.parametrize("room", [structs.replace(START, seed=2), room_with(nodes=4)])
def test_only_a_log_of_another_engine_can_be_about_another_cluster(room: RoomRow) -> None:
    with refusal("other_cluster", "log"):
        judge(*BOTH_CRASH, room=room)
    assert judge(*BOTH_CRASH, room=structs.replace(room, engine_version=1)) == (True, 2)


def test_an_unknown_command_ends_a_log_of_another_engine() -> None:
    moves = (Crash("n1"), {"type": "unknown"}, Crash("n2"))
    assert judge(*moves, room=FROM_OLD_ENGINE) == (False, 1)
    with refusal("bad_log", "packed"):
        judge(*moves)


def test_a_run_that_costs_too_much_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("webapp.lessons.puzzle.WORK_MAX", 0)
    with refusal("too_long", None):
        judge(*BOTH_CRASH)


@pytest.mark.parametrize(
    ("move_us", "second_crash_us", "is_solved"), [(20, 120, True), (20, 121, False), (3, 110, True), (3, 111, False)]
)
def test_the_run_continues_for_a_while_after_the_last_move(move_us: int, second_crash_us: int, is_solved: bool) -> None:
    rules = structs.replace(RULES, start=room_with(script=(Scripted(second_crash_us, Crash("n2")),)))
    assert judge(Crash("n1"), from_us=move_us, room=FROM_OLD_ENGINE, rules=rules) == (is_solved, 1)


def test_a_lesson_waits_as_long_for_a_result_as_its_page_does() -> None:
    start, _ = puzzle()
    assert puzzle_of(built_in().get(SLUG)).patience_us == round(PATIENCE_S * start.speed * 1_000_000)
