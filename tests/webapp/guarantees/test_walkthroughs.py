"""The steps of a walkthrough, and their sentences."""

import pytest

from engine import SCENARIOS
from engine.model.sentence import Sentence
from tests.support.recorded import assert_recorded
from webapp.guarantees.walkthrough import walkthrough


@pytest.mark.parametrize("name", ["just-misses", "leader-dies", "sleeping-node"])
def test_the_steps_of_a_scenario(name: str) -> None:
    assert_recorded(__file__, name, walkthrough(SCENARIOS[name], 1, Sentence("the end")).steps)
