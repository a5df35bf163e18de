"""Students try each goal first. The server judges their copies, and picks a way for the class to watch."""

from collections.abc import Sequence

import pytest
from msgspec import convert, json

from engine.model.commands import Command, Configure, Crash, EnterLine, Restart, Write
from engine.worksheets.worksheet import solution
from tests.support.school import LESSONS, Hall, hall
from webapp.classroom.model import commands as c
from webapp.classroom.people.access import Access
from webapp.content.worksheets import WORKSHEETS
from webapp.lessons.experiment import Experiment, LessonStep
from webapp.lessons.lesson import Lesson, Player
from webapp.lessons.solutions import MOVES_MAX, Moves, rehearse
from webapp.runs.commands import RunClock
from webapp.runs.replay import replay

__all__ = ["hall"]

MAJORITY = LESSONS.get("read-by-majority")
PEAR = Write("A", "x", "pear")
WAY = [Crash("n3"), Crash("n1"), PEAR]
GOALS = [
    pytest.param(lesson, step, id=f"{lesson.slug} {step.id}")
    for lesson in map(LESSONS.get, ("version-numbers", "deletes", "data-centers", "down-for-six-hours"))
    for step in lesson.experiment.steps
    if step.kind == "goal"
]


def hand_over(hall: Hall, lesson: Lesson, step: str) -> None:
    hall.teach(c.GoToItem(hall.save({"kind": "lesson", "name": lesson.slug}), 0, step), c.SetMode("solo"))


def play(hall: Hall, room: str, actor: str, moves: Sequence[Command]) -> Player:
    """Make moves at a page's pace, and wait for the step's tasks."""
    experiment = LESSONS.get(hall.state.live.item.name).experiment
    step = experiment.steps[experiment.place(hall.state.live.step)]
    rooms = hall.site.rooms
    run = rooms.current_run(room)
    if not run.pace.running:
        rooms.submit(room, actor, RunClock())
    player = Player(run, experiment)
    for move in moves:
        player.wait(0.5)
        rooms.submit(room, actor, move)
        player.settle()
    player.follow([], [task.id for task in step.tasks], 0)
    return player


def solve(hall: Hall, student: Access, moves: Sequence[Command], *, is_impossible: bool = False) -> None:
    play(hall, hall.place(student), student.actor, moves)
    hall.do(student, c.HandInGoal(hall.state.live.step, is_impossible))


def shown_solution(hall: Hall) -> Moves:
    hall.teach(c.ShowRun())
    view = hall.sees(hall.viewer)
    assert view.mode == "watch"
    return convert(view.solution.moves, Moves) if view.solution else []


def start_over(hall: Hall, student: Access, step: str, *, show: bool = False) -> None:
    room = hall.site.rooms.begin(MAJORITY.opening(step, show=show), hall.id)
    hall.classes.live_classes.moved(student, None, room, is_new=True)


@pytest.mark.slow
@pytest.mark.parametrize(("lesson", "step"), GOALS)
def test_each_goal_is_tried_counted_and_shown_without_a_name(hall: Hall, lesson: Lesson, step: LessonStep) -> None:
    hand_over(hall, lesson, step.id)
    student = hall.join("Xenia")
    copy = hall.place(student)
    assert hall.refused(student, c.HandInGoal(step.id)) == "not_solved"
    solve(hall, student, [cue.command for cue in step.script], is_impossible=bool(step.impossible))
    assert [count for _, count in hall.sees(hall.viewer).scores] == [1]
    assert hall.sees(student, "own_view").has_solved

    # A real job gets the lesson as JSON.
    assert json.decode(json.encode(lesson.experiment), type=Experiment) == lesson.experiment
    way = shown_solution(hall)
    stage = hall.state.lectures.stage
    assert play(hall, stage, "teacher", way).has_met(*(task.id for task in step.tasks))
    public = json.encode([hall.sees(hall.viewer), hall.site.rooms.log(stage)]).decode()
    assert not any(secret in public for secret in ("Xenia", f'"{student.actor}"', copy))
    assert hall.sees(hall.teacher, "roster").best is None


def test_the_shortest_way_outlasts_a_restart_and_ends_with_its_step(hall: Hall) -> None:
    slow, fast = hall.fill(2)
    hand_over(hall, MAJORITY, "write")
    solve(hall, slow, [Crash("n2"), Restart("n2"), *WAY])
    hall.restart()
    solve(hall, fast, WAY)
    hall.restart()
    assert shown_solution(hall) == WAY
    hall.teach(c.GoToStep("read"))
    view = hall.sees(fast)
    assert (view.solution, view.run, view.scores, view.has_tried) == (None, None, [], False)
    assert hall.refused(fast, c.HandInGoal("write")) == "not_now"


def test_false_claims_forbidden_moves_and_the_script_count_for_nothing(hall: Hall) -> None:
    student = hall.join("Anna")
    hand_over(hall, MAJORITY, "write")
    assert play(hall, hall.place(student), student.actor, [Configure(r=1), *WAY]).has_met("fewest")
    assert hall.refused(student, c.HandInGoal("write")) == "not_solved"
    start_over(hall, student, "write", show=True)
    assert play(hall, hall.place(student), student.actor, []).has_met("fewest")
    assert hall.refused(student, c.HandInGoal("write")) == "not_solved"
    start_over(hall, student, "write")
    assert hall.refused(student, c.HandInGoal("write", is_impossible=True)) == "not_solved"


def test_a_way_is_shown_from_the_script_if_its_student_has_started_over(hall: Hall) -> None:
    student = hall.join("Anna")
    hand_over(hall, MAJORITY, "write")
    hall.submit(Crash("n3"))
    hall.teach(c.SetMode("solo"))
    start_over(hall, student, "write")
    solve(hall, student, WAY)
    assert shown_solution(hall) == WAY
    assert play(hall, hall.state.lectures.stage, "teacher", WAY).has_met("fewest")


def test_ways_that_are_too_long_or_depend_on_their_timing_count_but_are_not_shown(hall: Hall) -> None:
    wanderer, sniper = hall.fill(2)
    hand_over(hall, MAJORITY, "write")
    solve(hall, wanderer, [Crash("n2"), Restart("n2")] * (MOVES_MAX // 2) + WAY)
    copy = hall.place(sniper)
    for move in reversed(WAY):
        hall.site.rooms.submit(copy, sniper.actor, move)
    solve(hall, sniper, [])
    assert len(hall.sees(sniper).scores) == 2
    assert shown_solution(hall) == []


@pytest.mark.parametrize("teachers_moves", [0, 1])
def test_an_undo_in_a_copy_gives_the_same_run_as_a_replay(hall: Hall, teachers_moves: int) -> None:
    student = hall.join("Anna")
    hand_over(hall, MAJORITY, "write")
    play(hall, hall.state.lectures.stage, "teacher", WAY[:teachers_moves])
    hall.teach(c.SetMode("solo"))
    solve(hall, student, WAY[teachers_moves:])
    copy = hall.place(student)
    row, entries = hall.site.rooms.log(copy)
    # These moments are before and after the one at which the copy began.
    for at_us in (row.clock_us, *(entry.at_us for entry in entries)):
        for seq in range(len(entries) + 1):
            room = hall.site.sharing.rewind(copy, student.actor, at_us, seq, running=True)
            run = hall.site.rooms.current_run(room)
            assert (run.now_us, run.digest()) == (at_us, replay(*hall.site.rooms.log(room)).digest())


def test_the_console_shows_neither_typos_nor_a_students_own_words(hall: Hall) -> None:
    hand_over(hall, LESSONS.get("say-it-in-cassandra"), "error")
    update = "UPDATE shop.orders SET cake = '{}' WHERE name = 'ada';"
    typed = ["Mia was here", "docker stop n3", "consistency all", update.format("Mia")]
    solve(hall, hall.join("Mia"), [EnterLine(text) for text in typed])
    assert [line.text for line in shown_solution(hall)] == ["docker stop n3", "consistency all", update.format("plum")]


@pytest.mark.parametrize(
    "text",
    [
        "Mia was here",
        "nodetool getendpoints shop orders Mia",
        "UPDATE shop.orders USING TIMESTAMP 5551234 SET cake = 'plum' WHERE name = 'ada';",
    ],
)
def test_a_try_loses_a_students_own_words_even_without_quotes(text: str) -> None:
    lesson = LESSONS.get("say-it-in-cassandra")
    part, place = lesson.experiment.part_of("error")
    start = Player(replay(*lesson.opening("error", show=False).log()), part)
    stop = EnterLine("docker stop n1")
    assert rehearse(start, part.steps[place], [EnterLine(text), stop], []) == [stop]


def test_the_try_at_an_impossible_goal_is_about_as_long_as_the_lessons(hall: Hall) -> None:
    hand_over(hall, MAJORITY, "read")
    script = [cue.command for cue in MAJORITY.experiment.steps[MAJORITY.experiment.place("read")].script]
    tries = [script[-1:], [Crash("n1"), Restart("n1")] * 5 + script, script]
    for student, moves in zip(hall.fill(3), tries, strict=True):
        solve(hall, student, moves, is_impossible=True)
    assert shown_solution(hall) == script


def test_a_long_try_comes_before_a_single_move(hall: Hall) -> None:
    hand_over(hall, MAJORITY, "read")
    read = MAJORITY.experiment.steps[MAJORITY.experiment.place("read")].script[-1].command
    long_try = [Crash("n1"), Restart("n1")] * 5 + [read]
    for student, moves in zip(hall.fill(2), [[read], long_try], strict=True):
        solve(hall, student, moves, is_impossible=True)
    assert shown_solution(hall) == long_try


def test_a_prediction_stays_open_while_students_try_the_goal_that_answers_it(hall: Hall) -> None:
    hall.teach(c.GoToItem(hall.save({"kind": "lesson", "name": "new-old-inversion"}), 0, "guess"))
    hall.teach(c.GoToStep("fuse"), c.SetMode("solo"), c.ShowRun())
    assert hall.sees(hall.viewer).poll.phase == "running"


def test_only_taps_that_solve_the_classs_worksheet_count_and_only_once(hall: Hall) -> None:
    taps = solution(WORKSHEETS["vectors-by-hand"])
    hall.teach(c.GoToItem(hall.save({"kind": "lesson", "name": "two-writers"}), 0, "vectors"))
    (student,) = hall.fill(1)
    assert hall.refused(student, c.HandInGoal("vectors", taps=solution(WORKSHEETS["vectors-example"]))) == "not_now"
    assert hall.refused(student, c.HandInGoal("more-cakes", taps=taps)) == "not_now"
    hall.teach(c.GoToStep("more-cakes"))
    assert hall.refused(student, c.HandInGoal("more-cakes", taps="2.0")) == "not_solved"
    for _ in range(2):
        hall.do(student, c.HandInGoal("more-cakes", taps=taps))
    assert hall.sees(hall.viewer).scores == [(0, 1)]
