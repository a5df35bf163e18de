"""Be the node, in a class with a real store."""

import random
from collections import Counter
from typing import Any

import pytest

from engine import SCENARIOS, Simulation
from engine.kernel.copying import fork
from engine.model.commands import Crash, Mishandle, Read
from engine.model.outcomes import Refused
from tests.support.school import Hall
from webapp.classroom.model import commands as c
from webapp.classroom.model.be_the_node import MESSAGES, NODES, BeTheNode, Lie
from webapp.classroom.model.events import ActivityAdvanced, Reply
from webapp.classroom.people.access import Access


class Game:
    """The activity. Students are known by their numbers, from 0."""

    def __init__(self, hall: Hall, students: int) -> None:
        self.hall, self.students = hall, hall.fill(students)
        hall.teach(c.GoToItem(hall.save({"kind": "be_the_node"}), 0))
        hall.wait()

    @property
    def view(self) -> Any:
        return self.hall.sees(self.hall.viewer).activity

    def node(self, student: int) -> Any:
        return self.hall.sees(self.students[student], "own_view").node

    def advance(self) -> None:
        self.hall.teach(c.AdvanceActivity(self.view.step))

    def tap(self, student: Access, reply: Reply) -> None:
        self.hall.do(student, c.AnswerMessage(self.view.step, reply))
        self.hall.wait()

    def answer(self, *replies: Reply) -> None:
        """Send the next message, and let the first students answer it."""
        if self.view.is_waiting:
            self.advance()
        self.advance()
        for student, reply in zip(self.students, replies, strict=False):
            self.tap(student, reply)

    def show_run(self, group: int) -> list[str]:
        """Check that the class cluster repeats a group's run exactly. Return the reasons of its stale reads."""
        self.hall.teach(c.ShowRun(group))
        activity = self.hall.state.live.activity
        assert activity
        played, room = activity.run(group)._simulation, fork(self.hall.run)
        list(room.advance(played.now_us))
        assert room.digest() == played.digest()
        changes: list[Any] = room.present()[0]
        return [change.fields.reason for change in changes if change.kind == "stale_read"]


@pytest.mark.parametrize(("students", "sizes"), [(0, []), (5, [5]), (6, [3, 3]), (11, [4, 4, 3])])
def test_groups_are_as_even_as_possible(hall: Hall, students: int, sizes: list[int]) -> None:
    game = Game(hall, students)
    assert list(Counter(game.node(student).group for student in range(students)).values()) == sizes


def test_a_lie_causes_a_stale_read_that_the_algorithm_avoids(hall: Hall) -> None:
    game = Game(hall, 5)
    game.answer("skip_write", "silent", "correct")
    assert game.view.groups == ("pending",)
    game.tap(game.students[4], "correct")
    assert (game.view.groups, game.node(0).operation.nodes) == (("ok",), ("n1", "n3", "n5"))
    game.answer("correct", "correct", "hide_record")
    read = game.node(0).operation
    assert (read.status, read.value, read.missed) == ("stale", "apple", "pear")
    assert (game.view.versions, game.view.values) == (((1, 1, 2, 2, 2),), ("apple", "pear", "plum"))
    assert game.view.lies == (Lie(1, "n1", "skip_write", "pear"),)
    game.answer("correct", "correct", "overwrite", "correct")
    assert [game.node(student).record.value for student in (2, 3)] == ["apple", "pear"]
    assert game.view.groups == ("overwritten",)
    assert hall.refused(hall.teacher, c.ShowRun(1)) == hall.refused(hall.teacher, c.SetMode("solo")) == "not_now"
    for _ in range(4):
        game.answer()
    assert (game.view.groups, game.node(2).agreed, game.node(2).decided) == (("stale",), 1, 3)
    assert (game.show_run(1), game.show_run(0)) == (["missed"], [])
    assert hall.refused(hall.teacher, c.ShowRun(2)) == "not_now"


@pytest.mark.slow
def test_every_stale_read_names_a_lie_that_was_told() -> None:
    rng, named = random.Random(0), set[Reply]()
    game = BeTheNode()
    for event in game.due([str(student) for student in range(100)]):
        game.apply(event)
    told = set[tuple[int, str, Reply]]()
    for step in MESSAGES:
        game.apply(ActivityAdvanced())
        for member, player in rng.sample(list(game.players.items()), len(game.players)):
            if choices := game.node_view(player, ()).choices:
                (answer,) = game.answer(member, step, rng.choice([*choices[:2], *choices]))
                told.add((answer.group, answer.node, answer.reply or "correct"))
                game.apply(answer)
        view = game.view()
        assert len(view.lies) == view.groups.count("stale")
        assert {(lie.group, lie.node, lie.reply) for lie in view.lies} <= told
        records = [game.run(group).record(node) for group in game.groups for node in NODES]
        assert all(view.values[record.version - 1] == record.value for record in records)
        named |= {lie.reply for lie in view.lies}
    assert {"skip_write", "hide_record"} <= named <= {"skip_write", "hide_record", "overwrite"}


def test_the_messages_on_the_phone_are_those_of_the_run(hall: Hall) -> None:
    game = Game(hall, 1)
    for message in MESSAGES.values():
        game.answer("overwrite" if message.type == "late" else "correct")
        assert message.record in (None, game.node(0).record)


def test_a_write_fails_if_three_nodes_are_silent(hall: Hall) -> None:
    game = Game(hall, 3)
    game.answer("silent", "silent", "silent")
    assert (game.view.groups, game.view.is_waiting) == (("fail",), False)


def test_each_answer_and_each_step_count_once(hall: Hall) -> None:
    game = Game(hall, 2)
    (anna, ben) = game.students
    game.answer("correct")
    log = hall.log
    hall.do(anna, c.AnswerMessage(1, "correct"))
    hall.teach(c.AdvanceActivity(0))
    assert hall.log == log
    assert hall.refused(anna, c.AnswerMessage(1, "silent")) == "not_now"
    assert hall.refused(ben, c.AnswerMessage(2, "correct")) == "not_now"
    assert hall.refused(ben, c.AnswerMessage(1, "hide_record")) == "unknown_choice"
    game.advance()
    assert (game.view.step, game.view.groups, game.node(1).reply) == (1, ("ok",), None)


def test_latecomers_take_a_free_position_until_the_first_answer_and_then_start_a_group(hall: Hall) -> None:
    game = Game(hall, 3)
    hall.teach(c.RemoveMembers(("m2",)), c.SetDoor("open"))
    game.students += hall.fill(1)
    hall.wait()
    game.answer()
    game.tap(game.students[3], "skip_write")
    game.answer()
    game.students += hall.fill(1)
    hall.wait()
    for student, expected in ((3, (1, "n2", "apple")), (4, (2, "n1", "pear"))):
        node = game.node(student)
        assert (node.group, node.node, node.record.value) == expected
        assert node.choices


def test_a_run_survives_a_restart_and_the_erasure_of_a_student(hall: Hall) -> None:
    game = Game(hall, 3)
    game.answer("skip_write", "correct")
    game.answer("hide_record", "correct")
    before = game.node(2)
    hall.restart()
    assert game.node(2) == before
    hall.erase("m1")
    hall.restart()
    assert (game.node(2).nodes, game.node(2).names[0]) == (before.nodes, None)
    game.tap(game.students[2], "correct")
    assert game.node(2).operation.value == "pear"


def test_a_node_can_only_mishandle_a_fitting_request_while_it_is_up() -> None:
    simulation = Simulation(SCENARIOS["five-masters"], 1)
    simulation.apply(Read("B", "x", r=5))
    with pytest.raises(Refused, match="Expected a put_request"):
        simulation.apply(Mishandle("m1", "overwrite"))
    for node in simulation.replicas_of("x"):
        simulation.apply(Crash(node))
    with pytest.raises(Refused, match="node_down"):
        simulation.apply(Mishandle("m1", "hide_record"))
