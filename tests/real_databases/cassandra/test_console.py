"""Chapter 7 and the guide to a real cluster get the same replies from the console and from Cassandra."""

import re
import subprocess
import sys
from collections.abc import Iterator

import pytest

from engine import SCENARIOS, Simulation
from tests.real_databases.cassandra.terminal import Terminal
from tests.support import ROOT
from tests.support.replies import is_same_reply
from tools import programs
from webapp.course.tickets import Ticket, drill, tickets
from webapp.lessons.lesson import built_in

GUIDE = (ROOT / "docs" / "guides" / "real-cluster.md").read_text(encoding="utf-8")
SCHEMA, *SECTIONS = (block.splitlines() for block in re.findall(r"```text\n(.*?)```", GUIDE, re.DOTALL))
# The guide's first cqlsh is still at this level.
GUIDE_LINES = ["CONSISTENCY ALL;", *(line for section in SECTIONS for line in section)]
SOLUTIONS = {
    f"{lesson.slug}, {name}": [
        *(command.text for command in part.scenario.prepared),
        *(cue.command.text for step in part.steps for cue in step.script),
    ]
    for lesson in built_in()
    if lesson.scenario.has_console
    for name, part in (("story", lesson.experiment.story), ("puzzle", lesson.experiment.puzzle))
}


def test_each_section_of_the_guide_ends_as_it_says() -> None:
    sim = Simulation(SCENARIOS["console"], 1)
    sim.enter(GUIDE_LINES[0])
    promises = re.findall(r"\*\*(\w+)\*\*", GUIDE)
    assert len(promises) == 5
    for section, promise in zip(SECTIONS, promises, strict=True):
        lines = [sim.enter(text) for text in section]
        assert [line.text for line in lines if line.shape == "not_run"] == []
        assert promise in lines[-1].reply


@pytest.mark.release("tools")
def test_the_compose_file_is_valid() -> None:
    file = ROOT / "docs" / "recipes" / "cassandra.compose.yaml"
    subprocess.run(
        [sys.executable, "-m", "check_jsonschema", "--builtin-schema", "vendor.compose-spec", file], check=True
    )


@pytest.fixture(scope="module")
def terminal(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Terminal]:
    with Terminal(tmp_path_factory.mktemp("cassandra")) as terminal:
        yield terminal


def real_replies(terminal: Terminal, texts: list[str], *, hurries_hints: bool = True) -> list[str]:
    """Enter lines on a new keyspace and in a new console. Check that the replies are the same, and return them."""
    terminal.reset(SCHEMA)
    terminal.hurries_hints = hurries_hints
    sim = Simulation(SCENARIOS["console"], 1)
    replies = []
    for text in texts:
        line, reply = sim.enter(text), terminal.enter(text)
        print(text, reply or "", sep="\n")
        assert line.shape != "not_run", line
        assert reply is None or is_same_reply(line, reply), (line, reply)
        replies.append(reply or "")
    return replies


@pytest.mark.release("cassandra")
@programs.needs_linux
class TestOnARealCluster:
    @pytest.mark.parametrize("name", SOLUTIONS)
    def test_a_lessons_solution(self, terminal: Terminal, name: str) -> None:
        real_replies(terminal, SOLUTIONS[name])
        sim = Simulation(SCENARIOS["console"], 1)
        *_, last = map(sim.enter, SOLUTIONS[name])
        for node in terminal.running:
            assert node.ask("cells", "shop", "orders", "ada").strip() == last.disks[node.name]

    @pytest.mark.parametrize("ticket", tickets(), ids=lambda ticket: ticket.cause)
    def test_a_tickets_evidence_and_fix(self, terminal: Terminal, ticket: Ticket) -> None:
        real_replies(terminal, [*ticket.setup, *ticket.evidence, *ticket.fix, *(line.text for line in drill(ticket))])

    def test_the_guide(self, terminal: Terminal) -> None:
        real_replies(terminal, GUIDE_LINES, hurries_hints=False)

    @pytest.mark.parametrize("attempt", range(5))
    def test_the_stale_read_takes_no_luck(self, terminal: Terminal, attempt: int) -> None:
        unavailable, stale_read, *_ = SECTIONS
        assert "apple" in real_replies(terminal, [GUIDE_LINES[0], *unavailable, *stale_read], hurries_hints=False)[-1]
