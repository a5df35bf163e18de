"""A class that was live continues with a new engine. tests/stability/test_term.py has a lesson on a real server."""

import pytest
from sqlalchemy import update

from engine import ENGINE_VERSION
from engine.model.commands import Crash, Read, Write
from tests.support.school import SANDBOX, Hall
from webapp.classroom import commands
from webapp.classroom.events import Mode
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
    assert (hall.state.live.poll, hall.state.polls[0].is_answered) == (None, False)
    hall.submit(Crash("n1"))


def test_a_cluster_whose_scenario_is_gone_is_replaced_with_a_new_one(hall: Hall) -> None:
    hall.teach(SANDBOX)
    upgrade(hall, scenario="gone")
    hall.teach(commands.SetMode("together"))
    hall.submit(Crash("n1"))
