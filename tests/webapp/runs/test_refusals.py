"""The commands to a room's clock and comparison name exactly the refusals that they can get."""

from typing import get_args

import pytest

from engine.model.commands import Configure
from engine.model.outcomes import Refused
from tests.support import ROOT
from tests.support.catalog import documented_refusals, refusal_codes
from webapp.runs import commands
from webapp.runs.commands import Compare, PaceCommand, Pause, RoomCommand, RunClock, SetStops, Step
from webapp.runs.run import Run
from webapp.runs.scenarios import row_of

# For each code: commands to a new room, of which the last one is refused.
EXAMPLES: dict[str, list[RoomCommand]] = {
    "already_running": [RunClock()],
    "already_paused": [Pause(), Pause()],
    "nothing_scheduled": [Step()],
    "invalid": [SetStops((("unknown",),))],
    "nothing_compared": [Compare()],
    "nothing_to_change": [Compare(Configure())],
    "too_long": [Pause(), Compare(Configure(w=1))],
}


@pytest.mark.parametrize("code", EXAMPLES)
def test_each_refusal_happens(code: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("webapp.runs.run.WORK_MAX", -1)
    run = Run(row_of("five-nodes", 1, 0))
    *accepted, refused = EXAMPLES[code]
    for command in accepted:
        run.apply("Ada", command)
    with pytest.raises(Refused, match=code):
        run.apply("Ada", refused)


def test_each_docstring_names_the_refusals_of_its_examples() -> None:
    for command in (*get_args(PaceCommand), Compare):
        assert "Refusals:" in str(command.__doc__), command
        assert documented_refusals(command) == {code for code, sent in EXAMPLES.items() if type(sent[-1]) is command}


def test_each_refusal_in_the_code_has_an_example_or_is_common_to_all_commands() -> None:
    for code in refusal_codes([ROOT / "webapp" / "runs" / "run.py"]):
        assert code in EXAMPLES or f"``{code}``" in str(commands.__doc__)
