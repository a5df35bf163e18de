"""What both Python and the page have to do. tests/page/rules/shared_cases.test.js runs the same tables."""

from typing import Any

import msgspec
import pytest
from msgspec import structs

from engine import SCENARIOS, Simulation
from engine.model.changes import MessageState, OperationState, WorkloadState
from tests.support import ROOT
from webapp.i18n.catalog import Language, narrate
from webapp.lessons.lesson import has_settled


def table(name: str) -> Any:
    return msgspec.json.decode((ROOT / "tests" / "support" / "data" / f"{name}.json").read_bytes())


NOTES = table("notes")


@pytest.mark.parametrize("case", NOTES["cases"], ids=lambda case: case["code"])
def test_the_sentence_of_a_note(case: dict[str, Any]) -> None:
    language = Language("en", "English", "ltr", NOTES["words"])
    assert narrate(case["code"], case["facts"], language) == case["text"]


@pytest.mark.parametrize("case", table("pace"), ids=lambda case: case["name"])
def test_whether_the_next_move_of_a_lesson_can_begin(case: dict[str, Any]) -> None:
    simulation = Simulation(SCENARIOS["overlap"], seed=1)
    simulation.run_until(SCENARIOS["overlap"].ends_us)
    examples = {type(change.fields): change.fields for change in simulation.take_changes()}

    states = [structs.replace(examples[MessageState], fate=fate) for fate in case["messages"]]
    states += [structs.replace(examples[OperationState], outcome=outcome) for outcome in case["operations"]]
    if case["has_workload"]:
        states.append(WorkloadState(rate=10, read_share=0.5, keys=1))
    assert has_settled(states, case["next_event_s"]) == case["settled"]
