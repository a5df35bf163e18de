"""A learner's protocol runs in the engine's simulation, live or along the steps of a failure."""

import json
from typing import Any

import msgspec
import pytest

from engine.cluster import PROTOCOLS
from engine.lab.explain.narration import Label, label_of
from engine.lab.explain.recording import MOMENTS_MAX, Recording
from engine.lab.runtime.data import shown
from engine.model.changes import MessageState
from tests.support.lab_protocols import MUTATIONS, PRIMARY_BACKUP, solution
from tests.support.recorded import assert_recorded
from webapp.lab.exercises import exercises
from webapp.lab.feedback import report_on
from webapp.static_site.browser.lab import answer

pytestmark = pytest.mark.slow

WRITE = {"type": "write", "client": "A", "key": "x", "value": "apple"}
READ = {"type": "read", "client": "B", "key": "x"}


def ask(kind: str, name: str, source: str, **more: object) -> Any:
    request = {"type": kind, "source": source, "file": exercises()[name].file, **more}
    return json.loads(answer(msgspec.json.encode(request).decode(), lambda _: None))


def live(name: str, *moves: tuple[int, dict[str, Any]], source: str = "") -> Any:
    moves_as_json = [{"at_us": at_us, "command": command} for at_us, command in moves]
    return ask("run", name, source or solution(name), moves=moves_as_json)["recording"]


def last_view(recording: Any) -> dict[str, Any]:
    return {view["id"]: view for view in recording["moments"][-1]["actors"]}


def fates(recording: Recording) -> list[tuple[str, str, str, str]]:
    states = {change.id: change.fields for change in recording.changes if isinstance(change.fields, MessageState)}
    return [
        (message.name, states[message.id].source, states[message.id].target, states[message.id].fate)
        for message in recording.messages
    ]


def test_a_live_read_finds_what_was_written() -> None:
    views = last_view(live("writing-back", (1, WRITE), (10_000, READ)))
    assert views["B"]["value"] == {"value": "apple", "rest": ""}
    assert [views[node]["disk"] for node in ("n1", "n2", "n3")] == ["{'x': ((1, 'A'), 'apple')}"] * 3
    assert "lab" not in PROTOCOLS


def test_an_acknowledgment_differs_from_an_empty_read() -> None:
    views = last_view(live("one-node", (1, READ), (10_000, WRITE)))
    assert [views[client]["replies"][0]["label"]["rest"] for client in "AB"] == ["✓ Put", "None"]


@pytest.mark.parametrize(
    "fault",
    [
        {"type": "crash", "node": "n3"},
        {"type": "partition", "groups": [["A", "n1", "n2"], ["n3"]]},
        {"type": "hold", "message": "m3"},
        {"type": "drop", "message": "m3"},
    ],
)
def test_a_write_to_all_waits_for_a_node_that_it_cannot_reach(fault: dict[str, Any]) -> None:
    client = last_view(live("write-to-all", (1, WRITE), (2, fault)))["A"]
    assert (client["is_pending"], client["need"]) == (True, 3)
    assert sorted(reply["node"] for reply in client["replies"]) == ["n1", "n2"]
    assert "Put(key, value)" in solution("write-to-all").split("\n")[client["waits_at"] - 1]


def test_a_restart_keeps_only_the_disk() -> None:
    moves = (1, WRITE), (5000, {"type": "crash", "node": "n1"}), (5001, {"type": "restart", "node": "n1"}), (6000, READ)
    in_memory = solution("one-node").replace("self.disk", "self.data")
    in_memory = in_memory.replace("(Node):\n", "(Node):\n    def start(self):\n        self.data = {}\n")
    assert live("one-node", *moves)["problem"] is None
    assert live("one-node", *moves, source=in_memory)["problem"]["code"] == "exercise.read.stale"


def test_a_call_times_out_while_its_node_is_down() -> None:
    recording = live("restarts", (1, {"type": "crash", "node": "n1"}), (2, WRITE), source=PRIMARY_BACKUP)
    codes = [sentence["code"] for moment in recording["moments"] for sentence in moment["sentences"]]
    assert codes.count("exercise.step.timeout") == 1
    assert not last_view(recording)["A"]["is_pending"]


def test_a_sleep_ends_in_a_live_run() -> None:
    source = "import asyncio\n" + solution("one-node", "return await", "await asyncio.sleep(9)\n        return await")
    assert last_view(live("one-node", (1, WRITE), (5000, READ), source=source))["B"]["value"]["value"] == "apple"


def test_timers_spread_a_write() -> None:
    views = last_view(live("gossip", (1, WRITE), (5000, {"type": "gossip"})))
    assert [views[node]["entries"][0]["label"]["value"] for node in ("n1", "n2", "n3")] == ["apple"] * 3


def test_a_write_is_a_proposal_in_consensus() -> None:
    recording = live("paxos", (1, WRITE), (20_000, WRITE | {"client": "B", "value": "pear"}))
    assert (recording["operations"], last_view(recording)["B"]["value"]["value"]) == (["propose"], "apple")


def test_a_run_ends_at_a_mistake_with_what_was_printed() -> None:
    source = solution("one-node", "self.disk[key] = value", "print('got', value); return lambda: 1")
    recording = live("one-node", (1, WRITE), (5000, READ), source=source)
    assert recording["problem"]["code"] == "exercise.mistake.not_data"
    assert (recording["moments"][-1]["actor"], last_view(recording)["n1"]["printed"]) == ("n1", ["got apple"])


def test_a_run_begins_with_what_start_has_printed() -> None:
    source = solution("one-node", "(Node):\n", "(Node):\n    def start(self):\n        print('I am', self.name)\n")
    first, *later = live("one-node", (1, WRITE), source=source)["moments"]
    assert [view["printed"] for view in first["actors"]] == [["I am n1"], [], []]
    assert not any(view["printed"] for moment in later for view in moment["actors"])


@pytest.mark.parametrize(
    "code",
    [
        "self.disk[key] = self.disk",
        "self.disk[key] = 10**5000",
        "self.disk[type('Key', (), {'__str__': lambda _: 1 / 0})()] = value",
        r"print('\ud800'); self.disk['\ud800'] = value",
        r"self.disk[key] = '\ud800'",
        r"raise ValueError('\ud800')",
    ],
)
def test_odd_data_gets_a_recording(code: str) -> None:
    source = solution("one-node", "self.disk[key] = value", code)
    report = ask("check", "one-node", source)
    assert report["recording"]["problem"] and report["charts"]
    assert live("one-node", (1, WRITE), (5000, READ), source=source)["problem"]


def test_a_step_with_many_messages_has_few_sentences() -> None:
    source = solution(
        "one-node", 'await self.ask("n1", Put(key, value))', "[self.send('n1', Get(i)) for i in range(50)]"
    )
    *_, more, returns = sentences = live("one-node", (1, WRITE), source=source)["moments"][1]["sentences"]
    assert (len(sentences), more["facts"]["count"], returns["code"]) == (13, 40, "exercise.step.returns")


def test_a_failure_with_too_many_messages_keeps_its_problem() -> None:
    source = solution("one-node", "self.disk[key] = value", "[self.send('n1', Get(i)) for i in range(1000)]")
    report = ask("check", "one-node", source)
    assert (report["problem"]["code"], report["recording"]) == ("exercise.read.stale", None)


def test_a_run_without_an_end_is_cut_off() -> None:
    source = solution("one-node", "self.disk[key] = value", "self.send('n1', Put(key, value))")
    recording = live("one-node", (1, WRITE), source=source)
    assert (recording["problem"]["code"], len(recording["moments"])) == ("exercise.problem.too_long", MOMENTS_MAX)


def test_a_failure_shows_only_the_messages_that_matter() -> None:
    recording = report_on(solution("write-to-all"), "writing-back").recording
    assert recording
    assert [(name, fate) for name, _, _, fate in fates(recording) if name == "Put"].count(("Put", "held")) == 2
    assert [fate for name, _, _, fate in fates(recording) if name != "Put"] == ["delivered"] * 4


WRONG = [
    *(pytest.param(name, exercise.start, id=name) for name, exercise in exercises().items()),
    pytest.param("restarts", PRIMARY_BACKUP, id="timeout"),
    *(
        pytest.param(name, solution(name, old, new), marks=pytest.mark.release("engine"), id=new)
        for name, old, new in MUTATIONS
    ),
]


@pytest.mark.parametrize(("name", "source"), WRONG)
def test_the_simulation_ends_where_the_search_did(name: str, source: str) -> None:
    report = report_on(source, name)
    recording = report.recording
    assert report.failed and report.failed.run and recording
    run = report.failed.run
    views = {view.id: view for view in recording.moments[-1].actors}
    # The recording leaves out the end of a run that settles, once nothing changes anymore.
    assert all(views[node].disk == shown(run.processes[node].disk) for node in run.nodes)
    if run.settles_at is None:
        arrivals = sum(action.kind in ("request", "reply") for action in run.actions)
        assert sum(fate == "delivered" for *_, fate in fates(recording)) == arrivals


def test_code_that_does_not_load_has_a_line_and_no_run() -> None:
    report = ask("check", "one-node", "\nclass (")
    assert (report["problem"]["code"], report["line"], report["recording"]) == ("exercise.mistake.syntax", 2, None)


@pytest.mark.parametrize(
    ("data", "label"),
    [
        (((1, "A"), "apple"), Label("apple", "(1,'A')")),
        ({"x": (2, "pear")}, Label("pear", "{'x': (2, 'pear')}")),
        ({"ok": True, "value": "pear"}, Label("pear", "{'ok': True, 'value': 'pear'}")),
        ((True, "pear"), Label("pear", "(True, 'pear')")),
        (("pear", 2), Label("pear", "('pear', 2)")),
        ("pear", Label("pear", "")),
        ((0, None), Label("", "(0, None)")),
        (["apple", "pear"], Label("", "['apple', 'pear']")),
    ],
)
def test_a_label_names_the_only_value(data: object, label: Label) -> None:
    assert label_of(data, ["apple", "pear"], ["x"]) == label


@pytest.mark.parametrize(
    "expression",
    [
        "{('n2', 'x'): [(1,), (), 'a, b'], 'seen': {3}, 'none': set()}",
        "collections.namedtuple('Record', 'version value')(1, value)",
        "[collections.deque([1, 2]), collections.Counter('a'), frozenset([value]), frozenset()]",
        "Put(key, value)",
    ],
)
def test_state_of_any_shape_prints_as_in_python(expression: str) -> None:
    put = f"self.disk['state'] = {expression}; self.count = 1; print(self.disk)"
    source = "import collections\n" + solution("one-node", "self.disk[key] = value", put)
    lines = [line.strip() for line in str(report_on(source, "one-node")).splitlines()]
    printed = next(line for line in lines if line.startswith("n1 prints: "))
    assert printed.replace("prints", "disk") in lines
    assert "n1 memory: count = 1" in lines


def test_a_message_to_its_own_sender_crosses_the_network_as_in_the_search() -> None:
    to_itself = "        self.send(self.name, Get(key))\n        self.disk[key] = value\n"
    recording = live("one-node", (1, WRITE), source=solution("one-node", "        self.disk[key] = value\n", to_itself))
    assert ("Get", "n1", "n1", "delivered") in fates(msgspec.convert(recording, Recording))


def storyboard(recording: Recording) -> dict[str, object]:
    """Return a recording without repetition: each moment only has the actors that have changed."""
    moments, before = [], ()
    for moment in recording.moments:
        moments.append(msgspec.structs.replace(moment, actors=[view for view in moment.actors if view not in before]))
        before = moment.actors
    return {"recording": msgspec.structs.replace(recording, moments=moments), "fates": fates(recording)}


@pytest.mark.parametrize("name", ["duplicates", "restarts", "paxos"])
def test_what_the_stage_shows_of_a_failure(name: str) -> None:
    assert_recorded(__file__, name, storyboard(report_on(exercises()[name].start, name).recording))
