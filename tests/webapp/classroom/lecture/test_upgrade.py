"""A class that was live continues with a new engine. tests/stability/test_term.py has a lesson on a real server."""

import pytest
from sqlalchemy import update

from engine import ENGINE_VERSION
from engine.model.commands import Crash, Read, Write
from tests.support.school import SANDBOX, Hall
from webapp.classroom.model import commands, events
from webapp.classroom.model.events import Mode
from webapp.store.tables import rooms


def upgrade(hall: Hall, **columns: str) -> None:
    hall.site.store.database.execute(update(rooms).values(engine_version=ENGINE_VERSION - 1, **columns))
    hall.restart()


@pytest.mark.parametrize("mode", ["solo", "together"])
def test_students_get_new_places_in_a_copy_of_the_sandbox(hall: Hall, mode: Mode) -> None:
    ada = hall.join("Ada")
    hall.teach(SANDBOX)
    hall.submit(Write("A", "x", "quince"))
    hall.teach(commands.SetMode(mode))
    before = hall.place(ada)
    upgrade(hall)
    after = hall.place(ada)
    assert before != after == hall.place(ada)
    assert hall.state.live.mode == mode
    assert hall.site.outcomes(after)[-1][0] == "quince"
    hall.site.rooms.submit(after, ada.actor, Read("B", "x"))


def test_a_question_about_the_old_cluster_ends_without_an_answer(hall: Hall) -> None:
    hall.teach(SANDBOX, commands.AskQuestion(Write("A", "x", "quince")))
    upgrade(hall)
    hall.teach(commands.AdvanceQuestion("answered"))
    assert (hall.state.live.poll, hall.state.lectures.polls[0].is_answered) == (None, False)
    hall.submit(Crash("n1"))


def test_a_cluster_whose_scenario_is_gone_is_replaced_with_a_new_one(hall: Hall) -> None:
    hall.teach(SANDBOX)
    upgrade(hall, scenario="gone")
    hall.teach(commands.SetMode("together"))
    hall.submit(Crash("n1"))


def leave_at(hall: Hall, step: str, *later_events: events.Event) -> None:
    """Go live with lesson 1.5, at a step of an earlier version."""
    hall.teach(commands.GoToItem("replication", 4))
    with hall.classes.storage():
        hall.classes.record(hall.id, "teacher", [events.StepChanged(step), *later_events])


def test_a_lesson_starts_over_if_its_step_is_gone(hall: Hall) -> None:
    ada = hall.join("Ada")
    asked = events.QuestionAsked(("nut", "pear", "unsure"), step="gone-too", right=1)
    leave_at(hall, "gone", asked, events.ModeChanged("solo"))
    upgrade(hall)
    assert hall.place(ada) == hall.state.lectures.stage
    assert (hall.state.live.step, hall.state.live.poll) == ("claim", None)
    assert "lesson-read-by-majority" in hall.site.rooms.row(hall.state.lectures.stage).scenario


def test_a_lessons_question_is_asked_again_with_its_new_choices(hall: Hall) -> None:
    ada = hall.join("Ada")
    leave_at(hall, "guess", events.QuestionAsked(("nut", "pear", "unsure"), step="guess", right=1))
    hall.do(ada, commands.Vote(1, 1))
    upgrade(hall)
    hall.place(ada)
    old, new = hall.state.lectures.polls
    assert (old.choices, old.is_answered) == ({ada.actor: 1}, False)
    assert (new.asked.choices, new.choices) == (("vote", "overlap", "catch-up", "unsure"), {})
    assert hall.state.live.poll is new
