"""A live class: its chapters, the students' copies, Work together, solutions, and attendance."""

from collections import Counter, deque
from collections.abc import Callable

import msgspec
import pytest

from engine.kernel.copying import fork
from engine.model.changes import NodeState
from engine.model.commands import Crash, Drop, Hold, OperationCommand, Write
from engine.model.outcomes import Refused
from engine.model.settings import CLIENTS_MAX
from engine.model.units import MS
from tests.support.assignments import ATTACK, BEST_ATTACK, ITEMS, LESSON, SLUG, log_proof, puzzle
from tests.support.classroom import Person, code_of, new_class
from tests.support.school import LESSONS, SANDBOX, Hall
from tests.support.server import Server
from webapp.assignments.hand_ins import Proof
from webapp.challenges.catalog import BREAK
from webapp.challenges.rules import attack
from webapp.classroom.classroom import LECTURE_MS
from webapp.classroom.model import commands as c
from webapp.classroom.model.chapters import BUILT_IN, ChallengeItem, LessonItem, QuestionItem
from webapp.classroom.people.access import Access
from webapp.runs.commands import Pause, RunClock
from webapp.runs.replay import unpack
from webapp.runs.scenarios import text_of

Make = Callable[..., Person]


def down(hall: Hall, room: str) -> list[str]:
    present = hall.site.rooms.current_run(room).first.present()
    return [change.id for change in present if isinstance(change.fields, NodeState) and change.fields.status == "down"]


def solves(hall: Hall, student: Access, key: str, proof: object) -> bool:
    return hall.hand_ins.solve(student, key, msgspec.convert(proof, Proof)) is not None


@pytest.mark.slow
@pytest.mark.parametrize("chapter", BUILT_IN)
def test_every_item_of_the_course_can_be_taught(hall: Hall, chapter: str) -> None:
    anna = hall.join("Anna")
    for place, item in enumerate(BUILT_IN[chapter].items):
        hall.teach(c.GoToItem(chapter, place))
        assert hall.sees(anna).item.key == item.key
        has_vote = isinstance(item, QuestionItem) and not item.is_by_hand
        assert isinstance(item, LessonItem) or bool(hall.sees(anna).poll) == has_vote
        if isinstance(item, LessonItem):
            for step in LESSONS.get(item.name).experiment.steps:
                hall.teach(c.GoToStep(step.id))
                view = hall.sees(anna)
                is_voting = view.poll is not None and view.poll.phase == "voting"
                assert (is_voting, view.mode == "solo") == (step.kind == "predict", step.kind == "puzzle"), step.id
            if hall.sees(anna).mode == "solo":
                assert hall.site.rooms.row(hall.place(anna)).scenario == text_of(puzzle(item.name)[0].scenario)
            else:
                assert LESSONS.get(item.name).experiment.steps[-1].kind == "by_hand"
        if isinstance(item, ChallengeItem):
            stage = hall.state.lectures.stage
            script = [step.command for step in hall.run.scenario.script]
            assert any(isinstance(command, OperationCommand) for command in script), item.key
            assert not any(isinstance(command, Crash | Drop | Hold) for command in script), item.key
            hall.teach(c.ShowRun())
            assert (hall.sees(anna).run, hall.sees(anna).mode) == (0, "watch")
            assert hall.state.lectures.stage != stage and hall.run.scenario.script and hall.run.pace.running
    before = hall.sees(anna, "own_view"), hall.state.live, hall.state.lectures.progress
    hall.restart()
    assert (hall.sees(anna, "own_view"), hall.state.live, hall.state.lectures.progress) == before
    assert hall.refused(hall.teacher, c.GoToItem(chapter, len(BUILT_IN[chapter].items))) == "unknown_item"


def test_a_chapter_resumes_where_the_class_stopped(hall: Hall) -> None:
    steps = [step.id for step in LESSONS.get(SLUG).experiment.steps]
    hall.teach(c.GoToItem("replication", 3), c.GoToStep(steps[2]), c.GoToItem("quorums", 4), c.EndLive())
    assert hall.refused(hall.teacher, c.GoToStep(steps[3])) == "not_live"
    hall.restart().do(hall.teacher, c.StartLive("replication"))
    stopped = hall.state.lectures.progress["replication"]
    assert (stopped.place, stopped.step, hall.state.lectures.progress["quorums"].place) == (3, steps[2], 4)
    hall.teach(c.GoToItem("replication", stopped.place, stopped.step))
    assert hall.sees(hall.viewer).step == steps[2]
    assert hall.run.now_us == LESSONS.get(SLUG).opening(steps[2], show=False).clock_us
    assert hall.refused(hall.teacher, c.GoToStep("gone")) == "unknown_step"
    hall.teach(c.GoToItem("replication", 3, "gone"))
    assert hall.sees(hall.viewer).step == steps[0]


def test_any_sandbox_goes_live_as_a_copy(hall: Hall) -> None:
    room = hall.site.rooms.open("ring", 1)
    hall.site.rooms.submit(room, "someone", Crash("n2"))
    hall.teach(c.StartLive(room=room))
    hall.submit(Crash("n3"))
    assert (down(hall, room), down(hall, hall.state.lectures.stage)) == (["n2"], ["n2", "n3"])
    assert hall.site.rooms.row(hall.state.lectures.stage).realm == hall.id
    assert hall.refused(hall.teacher, c.StartLive()) == "invalid"


def test_copies_start_from_the_moment_of_the_switch_and_stay_until_the_cluster_changes(hall: Hall) -> None:
    anna, ben = hall.fill(2)
    hall.teach(SANDBOX)
    hall.submit(Crash("n1"), Pause())
    hall.teach(c.SetMode("solo"))
    copy = hall.place(anna)
    hall.teach(c.SetMode("watch"))
    assert hall.place(anna) == hall.state.lectures.stage
    hall.teach(c.SetMode("solo"))
    hall.submit(Crash("n2"), RunClock())
    hall.restart()
    assert hall.place(anna) == copy != (late := hall.place(ben))
    assert down(hall, copy) == down(hall, late) == ["n1"]
    assert not hall.site.rooms.current_run(late).pace.running
    hall.teach(c.SetMode("watch"), c.SetMode("solo"))
    assert down(hall, hall.place(anna)) == ["n1", "n2"]


def test_students_start_a_goal_over_if_the_teacher_has_reached_it(hall: Hall) -> None:
    anna = hall.join("Anna")
    hall.teach(c.GoToItem("replication", 4, "write"))
    hall.submit(Crash("n1"), Crash("n2"))
    hall.teach(c.SetMode("solo"))
    assert down(hall, hall.place(anna)) == ["n1", "n2"]
    hall.teach(c.SetMode("watch"))
    hall.submit(Write("A", "x", "pear"))
    deque(hall.run.advance(hall.run.now_us + 10 * MS, in_step=False), maxlen=0)
    hall.teach(c.SetMode("solo"))
    assert down(hall, hall.place(anna)) == []


def test_students_who_work_together_share_clients_evenly_and_get_their_own_back(hall: Hall) -> None:
    students = hall.fill(CLIENTS_MAX + 3)
    hall.teach(SANDBOX)
    hall.submit(Pause())
    hall.teach(c.SetMode("together"))
    assert {hall.place(student) for student in students} == {hall.state.lectures.stage}
    assert hall.run.pace.running
    clients = dict(hall.state.live.clients)
    assert sorted(Counter(clients.values()).values()) == [1] * (CLIENTS_MAX - 3) + [2] * 3
    hall.teach(c.SetMode("watch"), c.SetMode("together"))
    for student in reversed(students[:4]):
        hall.place(student)
        assert hall.sees(student, "own_view").client == clients[student.actor]
    hall.teach(c.GoToItem("replication", 0))
    assert hall.refused(hall.teacher, c.SetMode("together")) == "not_now"


def test_a_removed_student_frees_their_client(hall: Hall) -> None:
    anna, ben, cleo = hall.fill(3)
    hall.teach(SANDBOX, c.SetMode("together"))
    for student in (anna, ben):
        hall.place(student)
    hall.teach(c.RemoveMembers((anna.actor,)))
    hall.place(cleo)
    assert hall.sees(cleo, "own_view").client == "A"


def test_the_class_sees_the_first_of_the_best_solutions(hall: Hall) -> None:
    anna, ben, cleo = hall.fill(3)
    hall.teach(c.GoToItem(hall.save(*ITEMS), 1))
    assert hall.place(anna) == hall.state.lectures.stage
    assert not solves(hall, anna, ATTACK, {"type": "solution", "solution": []})
    for student in (ben, cleo, ben):
        assert solves(hall, student, ATTACK, BEST_ATTACK)
    best = attack(BREAK[0].space, BREAK[0].best)
    assert (hall.sees(anna).scores, hall.sees(hall.teacher, "roster").best) == ([(best.score, 2)], "Student 2")
    hall.teach(c.RemoveMembers((ben.actor,)), c.ShowRun())
    assert hall.sees(hall.teacher, "roster").best == "Student 3"
    shown, until_us = fork(hall.run), unpack(best.walkthrough.packed or "")[0].clock_us
    list(shown.advance(until_us))
    assert any(change.kind == "stale_read" for change in shown.first.present())
    # Once the class has seen the best solution, its scores are final.
    assert solves(hall, anna, ATTACK, BEST_ATTACK)
    assert hall.sees(anna).scores == [(best.score, 1)]
    with pytest.raises(Refused, match="wrong_proof"):
        solves(hall, anna, LESSON, BEST_ATTACK)


def test_a_live_puzzle_is_judged_by_its_log(hall: Hall) -> None:
    anna, (start, steps) = hall.join("Anna"), puzzle()
    hall.teach(c.GoToItem("replication", 3, LESSONS.get(SLUG).experiment.steps[-1].id))
    assert [solves(hall, anna, LESSON, log_proof(start, some)) for some in ([], steps)] == [False, True]
    assert hall.sees(hall.viewer).scores == [(len(steps), 1)]


def test_students_attend_once_for_each_lecture_that_a_teacher_gives(hall: Hall) -> None:
    anna, ben = hall.fill(2)
    hall.classes.depart(ben, ben.actor)

    def attended_after(seconds: float) -> list[int]:
        hall.site.wall_s += seconds
        hall.classes.arrive(anna, anna.actor)
        hall.wait()
        return [len(member.attended) for member in hall.state.people.students]

    assert attended_after(1) == [0, 0]
    hall.teach(SANDBOX)
    assert attended_after(1) == attended_after(3_600) == [1, 0]
    hall.classes.depart(hall.teacher, "teacher")
    assert attended_after(LECTURE_MS / 1000) == [1, 0]
    hall.classes.arrive(hall.teacher, "teacher")
    assert attended_after(1) == [2, 0]


def test_raised_hands_come_first_and_keep_their_order(hall: Hall) -> None:
    _, ben, cleo = hall.fill(3)
    for student in (cleo, ben, cleo):
        hall.do(student, c.RaiseHand(True))
    assert [row.id for row in hall.sees(hall.teacher, "roster").rows] == ["m3", "m2", "m1"]
    hall.teach(c.LowerHand("m3"))
    assert [hall.sees(student, "own_view").hand for student in (ben, cleo)] == [True, False]


def test_two_tabs_are_one_student_and_only_teachers_get_names(server: Server, person: Make) -> None:
    own_class = new_class(server)
    own_class.go_live()
    teacher, token = person(own_class.token), own_class.join("Anna")
    teacher.does("share_view", at_us=1500, kind="node", id="n2")
    tabs, viewer = [person(token), person(token)], person(own_class.projector)
    viewer.until(lambda: bool(viewer.teacher_views))
    assert viewer.teacher_views[-1]["view"]["at_us"] == 1500
    tabs[0].does("raise_hand", up=True)
    tabs[1].until(lambda: tabs[1].own["hand"])
    teacher.until(lambda: [row["hand"] for row in teacher.rows] == [True] and teacher.view["here"] == 1)
    assert tabs[1].rows == viewer.rows == []
    assert "Anna" not in str([viewer.view, viewer.own])
    for tab in tabs:
        tab.close()
    teacher.until(lambda: (teacher.view["members"], teacher.view["here"]) == (1, 0))


def test_rewinding_replaces_a_students_copy_but_keeps_the_earlier_class_clusters(server: Server, person: Make) -> None:
    own_class = new_class(server)
    own_class.go_live()
    teacher, student = person(own_class.token), person(own_class.join("Anna"))
    teacher.join(teacher.view["stage"])
    stages = [teacher.enter("rewind", at_us=0, running=False)["room"] for _ in range(2)]
    student.until(lambda: student.own["room"] == stages[1])
    assert teacher.ask("peek", {"room": stages[0]})["accepted"]

    teacher.mode("solo")
    student.until(lambda: student.own["mode"] == "solo")
    student.takes_place()
    copies = [student.enter("rewind", at_us=0, running=False)["room"] for _ in range(2)]
    teacher.until(lambda: [row["copy"] for row in teacher.rows] == [copies[1]])
    assert code_of(teacher.ask("peek", {"room": copies[0]})) == "unknown_room"


def test_the_class_follows_a_teacher_who_starts_over(server: Server, person: Make) -> None:
    own_class = new_class(server)
    own_class.go_live()
    teacher, student = person(own_class.token), person(own_class.join("Anna"))
    teacher.join(teacher.view["stage"])
    stage = teacher.enter("start_over")["room"]
    student.until(lambda: student.own["room"] == stage)


def test_branches_move_the_class_or_a_copy(server: Server, person: Make) -> None:
    own_class = new_class(server)
    own_class.go_live()
    token = own_class.join("Anna")
    teacher, student = person(own_class.token), person(token)
    stage = teacher.join(teacher.view["stage"])["room"]
    branch = teacher.enter("fork", at_us=0, command={"type": "crash", "node": "n1"})["room"]
    student.until(lambda: student.own["room"] == branch)
    teacher.join(stage)
    student.until(lambda: student.own["room"] == stage)
    teacher.mode("solo")
    student.until(lambda: student.own["mode"] == "solo")
    student.takes_place()
    copy = student.enter("fork", at_us=0)["room"]
    teacher.until(lambda: [row["copy"] for row in teacher.rows] == [copy])
    # Visits change nothing.
    student.join(stage)
    assert code_of(student.command("crash", node="n2")) == "not_your_room"
    teacher.join(copy)
    teacher.enter("fork", at_us=0)
    tab = person(token)
    assert (tab.view["stage"], tab.own["room"]) == (stage, copy)
    teacher.does("set_stage", room=copy)
    student.until(lambda: (student.view["stage"], student.view["mode"]) == (copy, "watch"))
