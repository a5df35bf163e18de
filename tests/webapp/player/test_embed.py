"""Embedded clusters: the author's options, the reader's commands, and the examples."""

import re

import pytest

from engine import SCENARIOS, Scripted, Simulation
from engine.model.commands import Command, Configure, Crash, Partition, Read, Restart, Workload, Write
from engine.model.outcomes import Refused
from tests.support import ROOT
from tests.support.embedded import EmbeddedRun, template
from webapp.player.embed import CONTROLS, EmbedOptions, parse_goals

pytestmark = pytest.mark.slow

EMPTY = {"scenario": "five-masters", "controls": "write"}
APPLE = Write("A", "x", "apple")
THREE_CRASHES = (Crash("n1"), Crash("n2"), Crash("n3"))
SOLUTIONS: dict[str, tuple[Command, ...]] = {
    "Crash nodes until a write fails.": (*THREE_CRASHES, APPLE),
    "Get pear to n2.": (Restart("n2"),),
    "Crash three nodes, and still get an OK for a write.": (APPLE, *THREE_CRASHES, APPLE, Configure(w=2), APPLE),
}


def test_ten_examples_run_and_their_tasks_tick_at_the_last_step_of_a_solution() -> None:
    embeds = [EmbeddedRun(dict(element.attrib)) for element in template("player/examples.html").iter("quorum-scope")]
    assert len(embeds) == 10
    tasks = {embedded.options["task"]: embedded for embedded in embeds if "task" in embedded.options}
    assert tasks.keys() == SOLUTIONS.keys()
    for task, (*steps, last) in SOLUTIONS.items():
        nearly = tasks[task].then(*steps)
        assert not nearly.is_done, task
        assert nearly.then(last).is_done, task


def test_controls_do_not_change_a_scenarios_run() -> None:
    simulation = Simulation(SCENARIOS["sleeping-node"], 7)
    simulation.run_until(simulation.scenario.ends_us)
    assert EmbeddedRun(EMPTY | {"scenario": "sleeping-node", "seed": "7"}).ending.digest == simulation.digest()


def test_the_script_ends_where_the_author_says() -> None:
    embedded = EmbeddedRun(EMPTY | {"scenario": "hinted-handoff", "to": "11"}).then(Read("A", "x"), wait_us=30_000)
    assert embedded.all("node")["n2"].status == "down"


def test_a_run_lasts_until_a_timeout_or_an_election_but_not_as_long_as_a_workload() -> None:
    cut_off = EmbeddedRun(EMPTY).then(Partition((("A",), ("n1", "n2", "n3", "n4", "n5"))), APPLE)
    assert cut_off.operations("write")[0].outcome == "fail"
    elected = EmbeddedRun(EMPTY | {"settings": "strategy=leader failover_us=10000 latency=EVEN"}).then(Crash("n1"))
    assert any(node.role == "leader" and node.status == "up" for node in elected.all("node").values())
    busy = EmbeddedRun(EMPTY).then(Workload(rate=5_000), APPLE)
    assert "pending" in {operation.outcome for operation in busy.all("operation").values()}


def test_a_readers_run_can_be_embedded_and_a_command_replaces_its_future() -> None:
    first = EmbeddedRun(EMPTY).then(APPLE, Crash("n1"))
    options = {"run": f"https://example.org/run#{first.ending.packed}", "controls": "crash"}
    assert EmbeddedRun(options).ending.digest == first.ending.digest
    branch = EmbeddedRun(options, Scripted(5, Crash("n2")))
    assert [name for name, node in branch.all("node").items() if node.status == "down"] == ["n2"]
    assert branch.operations("write")[0].outcome == "ok"


@pytest.mark.parametrize(
    ("options", "field", "reason"),
    [
        ({"scenario": "hinted"}, "scenario", "hinted-handoff"),
        ({"run": "abc"}, "scenario", "either"),
        ({"sped": "1"}, "sped", "speed"),
        ({"height": "420px"}, "height", "int"),
        ({"controls": "write,read"}, "controls", "“write,read” is unknown"),
        ({"view": "ring"}, "view", "spacetime"),
        ({"from": "3", "to": "2"}, "to", "more than from"),
        ({"settings": "w = 2"}, "settings", "name=value"),
        ({"settings": "quorum=2"}, "settings", "Did you mean w?"),
        ({"settings": "color=2"}, "settings", "read_repair"),
        ({"settings": "w=many"}, "settings.w", "a whole number from 1 to 50"),
        ({"settings": "w=on"}, "settings.w", "a whole number from 1 to 50"),
        ({"settings": "w=9"}, "settings.w", "5"),
        ({"task": "Go."}, "goal", "together"),
        ({"task": "Go.", "goal": "write"}, "goal", "operation"),
        ({"task": "Go.", "goal": "0 node"}, "goal", ">= 1"),
        ({"task": "Go.", "goal": "node status=gone"}, "goal", "down"),
        ({"task": "Go.", "goal": "5 node status=up"}, "goal", "already met"),
    ],
)
def test_a_wrong_option_is_named_and_explained(options: dict[str, str], field: str, reason: str) -> None:
    with pytest.raises(Refused) as refused:
        EmbeddedRun(EMPTY | options)
    assert (refused.value.code, refused.value.field) == ("invalid", field)
    assert reason in str(refused.value.facts["reason"])


@pytest.mark.parametrize(("at_us", "code"), [(4, "invalid"), (6, "unknown_node")])
def test_a_wrong_move_is_refused(at_us: int, code: str) -> None:
    with pytest.raises(Refused) as refused:
        EmbeddedRun(EMPTY, Scripted(5, APPLE), Scripted(at_us, Crash("n9")))
    assert refused.value.code == code


def test_the_docs_list_all_options_and_controls_and_only_valid_goals() -> None:
    rows = re.findall(r"^\| `(.+?)` \|", (ROOT / "docs" / "guides" / "embedding.md").read_text(), re.M)
    names = [*EmbedOptions.__struct_encode_fields__, *CONTROLS]
    assert rows[: len(names)] == names
    assert all(parse_goals(goal) for goal in rows[len(names) :])
