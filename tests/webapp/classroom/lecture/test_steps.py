"""Each step of a lesson sets the class's mode, and opens or ends its question."""

import pytest

from tests.support.school import LESSONS, SANDBOX, Hall, hall
from webapp.classroom.model import commands as c

__all__ = ["hall"]

SLUG = "sleeping-node"
STEPS = LESSONS.get(SLUG).experiment.steps
PREDICTION = next(step for step in STEPS if step.kind == "predict")


@pytest.fixture(autouse=True)
def at_the_prediction(hall: Hall) -> None:
    hall.teach(c.GoToItem(hall.save({"kind": "lesson", "name": SLUG}), 0), c.GoToStep(PREDICTION.id))


def test_a_prediction_is_asked_once_and_the_next_step_finds_its_answer(hall: Hall) -> None:
    poll = hall.state.live.poll
    assert (hall.state.live.mode, poll.asked.choices[poll.asked.right]) == ("watch", PREDICTION.right)
    hall.teach(c.GoToStep(PREDICTION.id))
    assert hall.state.live.poll is poll and poll.is_voting
    hall.teach(c.GoToStep(STEPS[STEPS.index(PREDICTION) + 1].id))
    assert poll.phase == "running"


def test_going_back_closes_the_question(hall: Hall) -> None:
    poll = hall.state.live.poll
    hall.teach(c.GoToStep(STEPS[0].id))
    assert poll.phase == "closed"


def test_everyone_solves_the_puzzle_alone(hall: Hall) -> None:
    hall.teach(c.GoToStep(STEPS[-1].id))
    assert hall.state.live.mode == "solo"


def test_a_sandbox_has_no_steps(hall: Hall) -> None:
    hall.teach(SANDBOX)
    assert hall.refused(hall.teacher, c.GoToStep(PREDICTION.id)) == "not_now"
