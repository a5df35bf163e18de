"""The maps of lessons that are small enough to explore in your head."""

import pytest

from engine.model.commands import Configure, Crash, Read
from tests.support.lesson_skeleton import skeleton_with
from webapp.lessons import checking, maps
from webapp.lessons.maps import Explorer, fingerprint

# Without the read, this puzzle is solved by crashing n2 and n3, and lost by crashing n1.
CRASHES = {
    "      - {type: read, client: A, key: x}\n": "",
    "      - {at_ms: 2, command: {type: read, client: A, key: x}}\n": "",
    "actions: 3": "actions: 2",
    "operation, where: {type: read, outcome: fail}": "node, where: {id: [n2, n3], status: down}, at_least: 2",
}
ANY_NODE = {"controls: [clients, nodes]": "allowed: [{type: crash, node: [n1, n3]}]"}


def explored(edits: dict[str, str], part: str = "puzzle") -> Explorer:
    lesson = skeleton_with(CRASHES | edits)
    explorer = Explorer(lesson, getattr(lesson.experiment, part), lambda _step, _player: iter(()))
    explorer.explore()
    return explorer


def test_a_puzzles_map_has_the_distance_and_one_best_move() -> None:
    explorer = explored({})
    assert explorer.maps["puzzle"].commands == [Crash("n2"), Crash("n3"), Crash("n1")]
    assert list(explorer.maps["puzzle"].situations.values()) == [[2, 0], [1, 1], [1, 0], [], [0], [], []]
    assert (explorer.moves, explorer.endings, explorer.problems, explorer.warnings) == (9, 2, {}, {})


def test_a_guided_step_has_all_moves_that_are_as_good_as_the_scripts() -> None:
    explorer = explored(ANY_NODE, "story")
    assert list(explorer.maps["write"].situations.values()) == [[1, 0, 2]]
    assert (explorer.moves, explorer.endings, explorer.problems) == (8, 4, {})


def test_too_few_actions_are_reported() -> None:
    assert explored({"actions: 3": "actions: 1"}).problems == {"$.steps[6].tasks": "no allowed moves can do these"}


def test_the_shortest_loophole_is_reported() -> None:
    impossible = "lasts_ms: 6\n    impossible: [{id: never, kind: node, where: {id: n1, status: down}}]"
    assert explored({"lasts_ms: 6": impossible}).problems == {
        "$.steps[6].impossible": "this can be done, after: crash n1"
    }


def test_a_task_without_a_check_mark_gets_a_warning() -> None:
    explorer = explored({"{id: no-read,": "{id: no-read, kind: node, where: {status: down}}\n      - {id: hidden,"})
    reason = "every <q-goal> has its check mark, but a task isn't done, after: crash n2"
    assert explorer.warnings == {"$.steps[6].tasks": reason}


def test_what_is_done_before_its_step_is_reported() -> None:
    assert explored({"true, at_least: 2": "true", "select: failed": "proof: down"}, "story").problems == {
        "$.steps[4].tasks[0]": "two-down is already met before its step starts",
        "$.steps[5].proof": "down is already met before its step starts",
    }


def test_a_problem_names_its_moves() -> None:
    assert maps._with_moves("wrong", [Configure(w=2), Read("A", "x")]) == "wrong, after: configure w=2, read A x"


def test_only_the_rules_change_the_fingerprint() -> None:
    edits = ({}, {"is: 2": "is: 3"}, {"actions: 3": "actions: 4"})
    original, other_claim, other_rule = (fingerprint(skeleton_with(edit)) for edit in edits)
    assert original == other_claim != other_rule
    assert len(original) == 16


@pytest.mark.parametrize(("limit", "is_quick"), [("MOVES_MAX", False), ("_QUICK_MOVES_MAX", True)])
def test_a_check_says_where_it_has_stopped_exploring(
    monkeypatch: pytest.MonkeyPatch, limit: str, is_quick: bool
) -> None:
    monkeypatch.setattr(checking, limit, 1.5)
    report = checking.LessonReport()
    checking._explore(skeleton_with(CRASHES | ANY_NODE), report, is_quick)
    (problem,) = report.problems
    assert problem.reason == "this allows too many situations: after 2 moves, not all endings are checked"
    assert (problem.line, problem.is_warning, report.moves) == (18, is_quick, 2)
    assert (report.hints and list(report.hints.steps)) == (None if is_quick else ["write", "puzzle"])


def test_a_puzzle_with_a_flawed_map_gets_no_hints_from_it() -> None:
    report = checking.LessonReport()
    checking._explore(skeleton_with(CRASHES | {"actions: 3": "actions: 1"}), report, is_quick=False)
    (problem,) = report.problems
    flaw = "on its map, no allowed moves can do these. It needs a `situation`"
    assert (problem.reason, problem.is_warning) == (f"the puzzle's hints will follow its script: {flaw}", True)
    assert report.hints and report.hints.steps == {}
