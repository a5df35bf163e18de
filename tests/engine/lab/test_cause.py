"""Each rule that explains a failure, and each of its sentences, has an example in cause_examples.yaml."""

from functools import cache
from pathlib import Path
from textwrap import indent

import msgspec
import pytest

from engine.lab.explain.alternatives import alternatives
from engine.lab.explain.cause import RULES, Cause
from engine.lab.explain.chart import failing_chart, shown_moments
from engine.lab.explain.hints import hints_for
from engine.lab.explain.trace import Place, PlaceChange
from engine.lab.runtime.data import Payload
from engine.lab.runtime.exercise import Check, Rubric
from engine.lab.runtime.program import Program
from engine.lab.search.run import Action, ScheduledRun
from engine.lab.search.settling import settle
from tests.support.lab_protocols import exercise_with
from tests.support.recorded import assert_recorded
from webapp.i18n.catalog import ENGLISH
from webapp.lab.feedback import text_of

pytestmark = pytest.mark.slow

# An example adds methods to the last two classes.
PROTOCOL = """\
from quorumscope.lab import Client, Failed, Message, Node, Timeout

class Get(Message):
    key: str

class Put(Message):
    key: str
    value: str

class Forward(Put):
    pass

class Query(Get):
    pass

class PlainNode(Node):
    def on_get(self, key):
        return self.disk.get(key)

    def on_put(self, key, value):
        self.disk[key] = value

class PlainClient(Client):
    async def write(self, key, value):
        await self.quorum(Put(key, value), self.majority)

    async def read(self, key):
        replies = await self.quorum(Get(key), self.majority)
        return replies[0]

class ExampleNode(PlainNode):
{node}
class ExampleClient(PlainClient):
{client}
"""
FAULTS = ("restart", "crash", "duplicate", "loss", "timeout")


class Example(msgspec.Struct, kw_only=True, forbid_unknown_fields=True):
    """The first lines of cause_examples.yaml explain these fields."""

    rule: str
    kind: str = ""
    nodes: int = 1
    node: str = "pass"
    client: str = "pass"
    exercise: str = ""
    schedule: list[str]
    text: list[str]
    notes: dict[str, str] = {}
    blames: str = ""


EXAMPLES = msgspec.yaml.decode(Path(__file__).with_name("cause_examples.yaml").read_bytes(), type=dict[str, Example])


def take(run: ScheduledRun, action: Action) -> None:
    """Take an action, and deliver the replies that follow from it."""
    assert not run.problem
    new_actions = run.take(action)
    assert new_actions is not None, action
    for new_action in new_actions:
        if new_action.kind == "reply" and not run.problem:
            take(run, new_action)


def request_with(run: ScheduledRun, word: str, node: str) -> Action:
    """Return the newest request to a node with a word in it. If none is in flight, it's a duplicate."""
    for action, event in reversed((run.arrived | run.in_flight).items()):
        if action.kind == "request" and action.target == node and word in event.payload:
            return action
    raise AssertionError(f"No {word} was sent to {node}")


def play(run: ScheduledRun, schedule: list[str]) -> None:
    for root, step in enumerate(schedule):
        match step.split():
            case ["settle"]:
                settle(run, patience=20)
            case ["restart" | "crash" | "timer" as kind, node]:
                take(run, Action(kind, node, node, root))
            case ["lose", word, "to", node]:
                take(run, request_with(run, word, node).as_loss())
            case [word, "to", *nodes]:
                for node in nodes:
                    take(run, request_with(run, word, node))
            case [client, *operation]:
                take(run, Action("invoke", client, client, root, operation=Payload(tuple(operation))))


@cache
def cause_in(name: str) -> Cause:
    example = EXAMPLES[name]
    source = PROTOCOL.format(node=indent(example.node, "    "), client=indent(example.client, "    "))
    rubric = Rubric(exercise_with("LongRuns()", example.exercise))
    check = Check("Any fault", ["A read x"], nodes=example.nodes, faults=FAULTS, faults_max=10)
    run = ScheduledRun(Program(source), rubric, check)
    play(run, example.schedule)
    moments = shown_moments(run)
    return Cause(run, moments, list(alternatives(run, moments)))


def notes_of(cause: Cause) -> dict[str, str]:
    lines = cause.run.program.source.splitlines()
    return {lines[mark.line - 1].strip(): text_of(mark.note) for mark in cause.marks}


def blame_of(cause: Cause) -> str:
    return f"{cause.blamed.actor} in step {cause.blamed.row}" if cause.blamed else ""


@pytest.mark.parametrize("name", EXAMPLES)
def test_a_failure_gets_its_explanation(name: str) -> None:
    example = EXAMPLES[name]
    cause = cause_in(name)
    assert [text_of(sentence) for sentence in cause.sentences] == example.text
    assert cause.rule.explain.__name__ == f"explain_{example.rule}"
    assert cause.kind == example.kind
    assert notes_of(cause) == example.notes
    assert blame_of(cause) == example.blames
    assert cause.rows == {sentence.facts["row"] for sentence in cause.sentences}


@pytest.mark.parametrize("rule", sorted({example.rule for example in EXAMPLES.values()}))
def test_a_failure_gets_its_chart_and_its_hints(rule: str) -> None:
    shown = {}
    for name, example in EXAMPLES.items():
        if example.rule == rule:
            cause = cause_in(name)
            chart = failing_chart(cause.run, shown_moments(cause.run), cause, operations_before=0)
            # Versions of Python trace different lines.
            rows = [msgspec.structs.replace(row, lines=()) for row in chart.rows]
            shown[name] = {"title": chart.title, "rows": rows, "hints": hints_for(cause.run, cause.kind)}
    assert_recorded(__file__, rule, shown)


def test_every_rule_has_an_example() -> None:
    rules_with_example = {f"explain_{example.rule}" for example in EXAMPLES.values()}
    assert rules_with_example == {rule.explain.__name__ for rule in RULES}


def test_every_sentence_and_every_note_has_an_example() -> None:
    used_codes = set()
    for cause in map(cause_in, EXAMPLES):
        for sentence in cause.sentences + [mark.note for mark in cause.marks]:
            variants = {f"{sentence.code}.{name}={fact}" for name, fact in sentence.facts.items()}
            used_codes |= (variants & ENGLISH.words.keys()) or {sentence.code}
    assert used_codes == {code for code in ENGLISH.words if code.startswith(("exercise.cause.", "exercise.note."))}


@pytest.fixture
def lost_plum() -> Cause:
    """Apple and plum were written, and plum is missing."""
    return cause_in("The quorums overlap, but a node loses the value before the write ends")


@pytest.mark.parametrize(
    ("record", "rival", "is_outranked"),
    [
        ((1, "plum"), (1, "apple"), True),
        ((9, "plum"), (10, None), True),
        ((-2, "plum"), (-1, "apple"), True),
        ((1.5, "plum"), (1.25, "apple"), False),
        ((10**20 + 1, "plum"), (10**20, "apple"), False),
        ((1, "A", "plum"), (1, "B", "apple"), True),
        ((1, "n2", "plum"), (1, "n1", "apple"), False),
        ("plum", (1, "apple"), False),
        ((1, "apple"), (2, "plum"), False),
        ((1, "apple", "plum"), (2, "apple"), False),
        ((1, "plum"), (2, "apple", "plum"), False),
    ],
)
def test_only_single_records_with_versions_are_compared(
    lost_plum: Cause, record: object, rival: object, is_outranked: bool
) -> None:
    assert lost_plum._is_outranked(repr(record), repr(rival)) == is_outranked


@pytest.mark.parametrize(
    ("key", "old", "new", "drops"),
    [
        ("n2", ["plum"], [], True),
        ("n3", ["plum"], [], False),
        ("n2", ["plum", "apple"], ["plum"], False),
        ("x", ["n2", "plum", "n3", "plum"], ["n3", "plum"], True),
        ("x", ["n2", "plum", "n3", "plum"], ["n2", "plum"], False),
    ],
)
def test_a_dropped_copy_was_for_the_node_that_it_names(
    lost_plum: Cause, key: str, old: list, new: list, drops: bool
) -> None:
    change = PlaceChange(1, Place("outbox", repr(key)), repr(old), repr(new))
    assert lost_plum._drops_copy_for("n2", change) == drops


@pytest.mark.parametrize(
    ("text", "name"), [("(1, 'plum')", "plum"), ("'apple', 'plum'", "`'apple', 'plum'`"), ("", "`None`")]
)
def test_data_is_named_by_its_only_value(lost_plum: Cause, text: str, name: str) -> None:
    assert lost_plum._short_name(text) == name
