"""Goals: every right way counts, the hints lead there from anywhere, and the check finds what's planted."""

from itertools import combinations, pairwise
from pathlib import Path

import pytest

from engine.model.commands import Command, Crash, EnterLine, Skew, Write
from tests.support.lesson_problems import except_about_length
from tests.support.seeds import IS_FUZZING, with_seeds
from tests.support.simulated_learner import simulate
from webapp.course.tickets import ALL, alter, read, write
from webapp.lessons.checking import check, ending_problems, hint_problems
from webapp.lessons.lesson import SHIPPED, Lesson, LessonFiles, built_in
from webapp.lessons.maps import THINK_S, saved_hints
from webapp.lessons.prose import plain

LESSONS = list(built_in())
PLUM = Write(client="A", key="x", value="plum")
PEAR = Write(client="B", key="x", value="pear")
SCAN = "SELECT * FROM shop.orders;"
FIG = write("ada", "fig")
SAMPLE_MARKS = {"two-writers": (), "deletes": pytest.mark.slow}

each = pytest.mark.parametrize("lesson", LESSONS, ids=lambda lesson: lesson.slug)


def changed(name: str, *replacements: tuple[str, str]) -> Lesson:
    """Return a built-in lesson with some texts of its files replaced."""
    html, yaml = ((SHIPPED / f"{name}.{suffix}").read_text() for suffix in ("html", "yaml"))
    for old, new in replacements:
        assert old in html + yaml
        html, yaml = html.replace(old, new, 1), yaml.replace(old, new, 1)
    return Lesson(Path(name), LessonFiles(html, yaml))


def errors(lesson: Lesson) -> list[str]:
    return [problem.reason for problem in check(lesson, is_quick=True).problems if not problem.is_warning]


@each
def test_every_goal_has_its_map(lesson: Lesson) -> None:
    hints = saved_hints(lesson)
    assert hints, "run `quorumscope lessons check --write-hints`"
    assert {step.id for step in lesson.experiment.steps if step.is_goal} <= hints.steps.keys()


@pytest.mark.parametrize(
    "lesson",
    [
        pytest.param(lesson, id=lesson.slug, marks=SAMPLE_MARKS.get(lesson.slug, pytest.mark.release("course")))
        for lesson in LESSONS
    ],
)
def test_the_text_is_true_in_every_ending_and_the_hints_are_up_to_date(lesson: Lesson) -> None:
    report = check(lesson)
    assert except_about_length(lesson, [*report.problems, *hint_problems(lesson, report)]) == []


@pytest.mark.slow
@pytest.mark.parametrize("lesson", LESSONS if IS_FUZZING else LESSONS[::4], ids=lambda lesson: lesson.slug)
@with_seeds(1, fuzz=3)
def test_learners_who_wander_and_then_follow_the_hints_finish_with_true_texts(lesson: Lesson, seeds: range) -> None:
    goals = sum(step.is_goal for step in lesson.experiment.steps)
    assert simulate(lesson, seeds)["finished"] == len(seeds) * goals


def test_any_two_nodes_can_miss_the_write() -> None:
    lesson = built_in().get("read-by-majority")
    story = lesson.experiment.story
    step = story.steps[story.place("write")]
    for pair in combinations(["n1", "n2", "n3", "n4", "n5"], 2):
        player = lesson.player(story)
        for node in pair:
            player.send(Crash(node))
        player.send(Write("A", "x", "pear"))
        player.settle()
        assert list(ending_problems(lesson, step, player)) == []
        assert player.results[0].measures["missed"].value == " ".join(pair)


@pytest.mark.parametrize(
    ("slug", "step_id"),
    [
        ("version-numbers", "price"),
        ("read-by-majority", "price"),
        ("sessions", "fuse"),
        ("leader-or-leaderless", "fuse"),
    ],
)
def test_a_crash_counts_while_the_request_is_in_flight(slug: str, step_id: str) -> None:
    lesson = built_in().get(slug)
    story = lesson.experiment.story
    *earlier_steps, step = story.steps[: story.place(step_id) + 1]
    player = lesson.player(story)
    player.hand_over(0)
    for earlier in earlier_steps:
        player.take_step(earlier, THINK_S)

    crash, operation = (cue.command for cue in step.script)
    player.send(operation)
    # A message takes 1 ms.
    player.wait(0.0005 / story.speed)
    player.send(crash)
    player.settle()
    assert list(ending_problems(lesson, step, player)) == []


@pytest.mark.parametrize(
    ("slug", "step_id", "texts", "is_reached"),
    [
        ("down-for-six-hours", "catch-up", ["nodetool repair"], True),
        ("down-for-six-hours", "catch-up", [ALL, SCAN], True),
        ("down-for-six-hours", "catch-up", [write("ben", "fig"), ALL, SCAN], True),
        ("down-for-six-hours", "catch-up", ["docker stop n2", SCAN], True),
        ("down-for-six-hours", "catch-up", [ALL, read("ada"), SCAN], True),
        ("down-for-six-hours", "catch-up", [ALL, read("ada"), "CONSISTENCY ONE;", SCAN], False),
        ("down-for-six-hours", "catch-up", ["docker stop n3", SCAN, "nodetool repair"], False),
        ("down-for-six-hours", "puzzle", ["docker pause n3", "sleep 6h", FIG, "docker unpause n3"], True),
        ("down-for-six-hours", "puzzle", [alter(2), FIG, alter(3)], True),
        ("down-for-six-hours", "puzzle", [FIG], False),
        ("down-for-six-hours", "puzzle", ["docker stop n3", FIG, "docker start n3"], False),
        ("say-it-in-cassandra", "keyspace", ["DESCRIBE TABLES;", "DESCRIBE shop.orders;"], False),
        ("say-it-in-cassandra", "puzzle", [write("ben", "fig"), "docker start n1 n2", ALL, SCAN], True),
        ("say-it-in-cassandra", "puzzle", ["docker start n1 n2", "nodetool repair", read("ada")], False),
    ],
)
def test_at_the_console_the_result_counts(slug: str, step_id: str, texts: list[str], is_reached: bool) -> None:
    lesson = built_in().get(slug)
    part, place = lesson.experiment.part_of(step_id)
    player = lesson.player(part)
    player.hand_over(0)
    for earlier in part.steps[:place]:
        player.take_step(earlier, THINK_S)
    for text in texts:
        player.send(EnterLine(text))
        player.settle()
    assert player.has_met(*(task.id for task in part.steps[place].tasks)) == is_reached


def test_a_quick_check_says_what_it_has_left_unchecked(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("webapp.lessons.checking._QUICK_MOVES_MAX", 20)
    report = check(built_in().get("read-by-majority"), is_quick=True)
    (problem,) = report.problems
    assert problem.is_warning
    assert "not all endings are checked" in problem.reason
    assert report.hints is None


@pytest.mark.release("course")
def test_a_loophole_is_found_even_if_the_map_is_too_large_to_finish() -> None:
    rules = ("{type: heal}", "{type: crash, node: [n1, n2, n3]}")
    more_moves = ("      - &cherry", "".join(f"      - {rule}\n" for rule in rules) + "      - &cherry")
    problems = check(changed("64-data-centers", more_moves), is_quick=True).problems
    assert any("too many situations" in problem.reason for problem in problems)
    assert any(problem.reason.startswith("this can be done") and not problem.is_warning for problem in problems)


@pytest.mark.parametrize(
    ("condition", "reason"),
    [("{kind: node, at_most: 0}", "never holds"), ("{kind: operation, where: {copies: 3}}", "can't test copies")],
)
def test_a_condition_that_cannot_work_is_refused(condition: str, reason: str) -> None:
    (error,) = errors(changed("64-data-centers", ("value: cherry}}", f"value: cherry}}, while: [{condition}]}}")))
    assert reason in error


@pytest.mark.slow
def test_a_goal_that_accepts_too_much_makes_the_next_text_false() -> None:
    any_cluster = ("at_least: 0, at_most: 0}]}", "at_least: 0}]}")
    assert any("copies-left is 1" in error for error in errors(changed("42-deletes", any_cluster)))


@pytest.mark.slow
def test_a_number_in_the_text_has_to_hold_in_every_ending() -> None:
    lesson = changed(
        "42-deletes",
        ("<p>Nodes with plum:", "<p>1 node had it. Nodes with plum:"),
        ("stated:\n", 'stated:\n  "1": left-behind\n'),
    )
    (error,) = errors(lesson)
    assert error.startswith("left-behind is 0, after: ")


@pytest.mark.slow
def test_a_task_that_is_open_when_all_check_marks_are_there_is_found() -> None:
    hidden_task = "      - {id: ahead, kind: client, where: {id: A, skew_us: {min: 1}}}\n"
    lesson = changed("41-two-writers", ("      - {id: ada-first", hidden_task + "      - {id: ada-first"))
    (warning,) = check(lesson).problems
    assert warning.reason.startswith("every <q-goal> has its check mark, but a task isn't done, after: write A x plum")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("moves", "is_solved"),
    [
        ([Skew(actor="A", skew_us=60_000_000), PLUM, PEAR], True),
        ([Skew(actor="B", skew_us=-60_000_000), PLUM, PEAR], True),
        ([PLUM, Skew(actor="B", skew_us=-60_000_000), PEAR], True),
        ([PLUM, PEAR, PLUM], False),
    ],
)
def test_either_wrong_clock_makes_the_last_write_lose(moves: list[Command], is_solved: bool) -> None:
    lesson = built_in().get("two-writers")
    player = lesson.player(lesson.experiment.puzzle)
    player.hand_over(0)
    for move in moves:
        player.wait(THINK_S)
        player.send(move)
        player.settle()
    assert player.has_met("won") == is_solved


@pytest.mark.slow
def test_a_guided_step_that_only_fits_the_scripts_node_is_found() -> None:
    only_n3 = ("    allowed: [*restart]\n", "")
    assert any(error.startswith("back isn't met, after: crash n1") for error in errors(changed("42-deletes", only_n3)))


def test_hints_for_another_version_of_a_lesson_are_not_used(tmp_path: Path) -> None:
    for file in SHIPPED.glob("41-*"):
        (tmp_path / file.name).write_text(file.read_text())
    experiment = tmp_path / "41-two-writers.yaml"
    experiment.write_text(experiment.read_text().replace("skew_us: -60000000", "skew_us: -50000000"))
    lesson = Lesson(tmp_path / "41-two-writers.html")
    assert saved_hints(lesson) is None
    assert "out of date" in hint_problems(lesson, check(lesson))[0].reason


def test_at_least_16_lessons_have_a_goal_before_their_puzzle() -> None:
    with_goals = [lesson for lesson in LESSONS if any(step.kind == "goal" for step in lesson.experiment.steps)]
    assert len(with_goals) >= 16


@each
def test_from_the_second_lesson_on_every_goal_can_be_called_impossible(lesson: Lesson) -> None:
    assert lesson.experiment.hides_impossible == (lesson.number == "1.1")


@each
def test_an_impossible_goal_says_what_its_try_shows_and_has_one_for_each_wrong_reason(lesson: Lesson) -> None:
    for goal, question in pairwise(lesson.experiment.steps):
        if goal.impossible:
            section = lesson.prose.sections[goal.id]
            wrong = [f"{question.id}:{choice}" for choice in question.choices if choice != question.right]
            assert section.xpath("p/@data-feedback") == wrong
            assert section.find("p[@data-hint='purpose']") is not None


@each
def test_the_hints_of_goals_and_puzzles_begin_with_a_question(lesson: Lesson) -> None:
    for step in lesson.experiment.steps:
        if step.is_goal:
            hint = lesson.prose.sections[step.id].find("p[@data-hint='']")
            assert hint is not None, f"The step {step.id} has no hint."
            assert "?" in plain(hint), step.id
