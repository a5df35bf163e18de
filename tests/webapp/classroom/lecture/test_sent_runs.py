"""A teacher sends the class its run. Students get a recording, during the lecture and afterward."""

import pytest

from engine.model.commands import Crash, Write
from tests.support.classroom import new_class
from tests.support.school import SANDBOX, Hall
from tests.support.server import Server
from webapp.classroom.model import commands as c
from webapp.runs.replay import replay_stored

LESSON = c.GoToItem("replication", 1, "write")


def watch(hall: Hall) -> None:
    stage = hall.state.lectures.stage
    hall.site.rooms.join(stage, lambda _frame: None)
    hall.wait(0.3)
    hall.site.rooms.leave(stage)


def test_a_what_if_is_sent_as_it_is_and_plays_from_its_branch(hall: Hall) -> None:
    anna = hall.join("Anna")
    hall.teach(LESSON)
    hall.submit(Write("A", "x", "fig"))
    watch(hall)
    branch_us = hall.run.now_us
    hall.teach(c.SetWhatIf(True))
    hall.submit(Crash("n3"), Write("A", "x", "plum"))
    watch(hall)
    digest = hall.run.digest()
    assert hall.sees(anna).sent_run is None
    hall.teach(c.SendRun())
    hall.submit(Crash("n2"))
    hall.teach(c.SetWhatIf(False))
    hall.restart()

    sent = hall.sees(anna).sent_run
    row, entries = hall.site.rooms.log(sent.recording)
    assert (row.is_recording, row.realm) == (True, anna.class_id)
    assert replay_stored(row, entries, lambda: None).digest() == digest
    assert 0 < sent.from_us == branch_us < row.clock_us

    hall.teach(c.EndLive(), c.StartLive("replication"))
    assert hall.sees(anna).sent_run is None


def test_a_run_can_end_in_the_past(hall: Hall) -> None:
    hall.teach(LESSON)
    hall.submit(Write("A", "x", "fig"))
    watch(hall)
    hall.teach(c.SetWhatIf(True), c.SendRun(at_us=1))
    sent = hall.sees(hall.viewer).sent_run
    assert (sent.from_us, hall.site.rooms.row(sent.recording).clock_us) == (0, 1)


def test_a_sent_run_has_no_students_name_not_even_a_former_one(hall: Hall) -> None:
    zelda = hall.join("Zelda")
    hall.teach(SANDBOX)
    hall.site.rooms.submit(hall.state.lectures.stage, zelda.actor, Write("A", "x", "Zelda"))
    hall.teach(c.EditMember(zelda.actor, "Bob", ""), c.SendRun())
    _, entries = hall.site.rooms.log(hall.sees(zelda).sent_run.recording)
    commands = "".join(entry.command for entry in entries)
    assert "write" in commands and "Zelda" not in commands


def test_a_run_that_is_sent_during_a_vote_arrives_after_it(hall: Hall) -> None:
    anna = hall.join("Anna")
    hall.teach(c.GoToItem("replication", 1, "guess"))
    for command in (c.SetWhatIf(True), c.SendRun(), c.SetWhatIf(False)):
        hall.teach(command)
        assert hall.sees(anna).sent_run is None
    hall.teach(c.AdvanceQuestion("running"))
    assert hall.sees(anna).sent_run
    assert hall.refused(anna, c.SendRun()) == "teachers_only"


def test_a_sent_run_is_withheld_during_a_later_vote(hall: Hall) -> None:
    anna = hall.join("Anna")
    hall.teach(SANDBOX, c.SendRun(), c.AskQuestion(Write("A", "x", "fig")))
    assert hall.sees(anna).sent_run is None
    hall.teach(c.AdvanceQuestion("running"))
    assert hall.sees(anna).sent_run


def test_a_refusal_leaves_no_recording(hall: Hall, monkeypatch: pytest.MonkeyPatch) -> None:
    hall.teach(SANDBOX)
    rooms_before = hall.classes.store.class_room_ids(hall.teacher.class_id)
    monkeypatch.setattr("webapp.classroom.registry.LOG_MAX", 0)
    assert hall.refused(hall.teacher, c.SendRun()) == "log_full"
    assert hall.classes.store.class_room_ids(hall.teacher.class_id) == rooms_before


@pytest.mark.server
def test_a_student_who_never_voted_finds_the_run_after_the_lecture(server: Server) -> None:
    known = new_class(server)
    known.go_live()
    ada = known.join("Ada")
    known.do("send_run")
    known.do("ask_question", text="Tea?")
    assert known.ask("GET", "lectures/1/answers", token=ada)["sent_runs"] == []
    known.do("end_live")
    (sent,) = known.ask("GET", "lectures/1/answers", token=ada)["sent_runs"]
    assert known.ask("GET", "lectures/1")["sent_runs"] == [sent]
    assert [lecture["id"] for lecture in known.ask("GET", "assignments", token=ada)["lectures"]] == ["1"]
