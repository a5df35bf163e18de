"""What a walkthrough says about each kind of change."""

from typing import Any

import pytest
from msgspec.structs import replace

from engine import Scenario, Simulation
from engine.model.changes import (
    Answer,
    Change,
    ClusterState,
    CoordinationState,
    Fact,
    MessageState,
    NoteState,
    OperationState,
    RecordState,
    Sibling,
    StaleReadState,
)
from engine.model.sentence import Sentence
from webapp.guarantees.walkthrough import _Narrator

OLD = (1, "A")
NEW = (2, "B")
START = Simulation(Scenario(name="", title="", claim="", nodes=3), seed=1).take_changes()
DEFAULTS = next(change.fields for change in START if isinstance(change.fields, ClusterState))
CLUSTER = replace(DEFAULTS, r=2, read_level="ONE", write_level="ALL")
ACKS = (Answer("n1", 0, 1, "ack"), Answer("n2", 0, 1, "ack"))
REPLIES = (Answer("n1", 0, 1, "value"), Answer("n2", 0, 1, "value"))
SECOND_ACK = Answer("n3", 0, 2, "ack")
WRITE = OperationState("A", "write", "x", "apple", OLD, "o1", (), 2, 1, ACKS, "ok", "", None, 0, 1)
READ = replace(WRITE, type="read", answers=REPLIES)
COORDINATION = CoordinationState("n1", "id", "read", "x", None, None, (), 2, 1, REPLIES, "ok", "")
SIBLINGS = (Sibling("fig", OLD, "o1"), Sibling("pear", NEW, "o2"))
PEAR = RecordState("n1", "x", "pear", NEW, "o2")


def told(*states: Any) -> list[Sentence]:
    narrator = _Narrator()
    changes = [
        state if isinstance(state, Change) else Change(0, state.kind, "id", state) for state in (CLUSTER, *states)
    ]
    narrator.add_moment(0, changes)
    return [sentence for step in narrator.steps for sentence in step.sentences]


def says(name: str, *nodes: str, **facts: Fact) -> Sentence:
    return Sentence(f"walkthrough.{name}", facts, nodes)


def succeeds(name: str, *nodes: str, value: str = "apple") -> Sentence:
    return says(name, *nodes, client="A", value=value, count=len(nodes))


@pytest.mark.parametrize(
    ("operation", "sentence"),
    [
        (WRITE, succeeds("acknowledged", "n1", "n2")),
        (replace(WRITE, round=2, answers=(*ACKS, SECOND_ACK)), succeeds("acknowledged", "n3")),
        (replace(WRITE, answers=()), succeeds("only_hint")),
        (replace(WRITE, outcome="fail", code="why"), says("fail", client="A", value="apple", code="why")),
        (replace(WRITE, applied=False, found="fig"), says("not_applied", client="A", value="apple", found="fig")),
        (replace(WRITE, applied=False, found=None), says("not_applied", client="A", value="apple", found="")),
        (replace(READ, siblings=SIBLINGS), succeeds("answered", "n1", "n2", value="fig + pear")),
        (replace(READ, value=None), succeeds("tombstone", "n1", "n2", value="")),
        (replace(READ, value=None, version=None), succeeds("empty", "n1", "n2", value="")),
        (replace(READ, round=2, needed=3, answers=(*REPLIES, SECOND_ACK)), succeeds("repaired", "n3")),
    ],
)
def test_an_outcome_is_described_once(operation: OperationState, sentence: Sentence) -> None:
    assert told(operation, operation) == [sentence]


@pytest.mark.parametrize(
    ("operation", "sentences"),
    [
        (replace(READ, level="ALL"), [says("own_level", level="ALL")]),
        (replace(READ, level="ONE", needed=3), []),
        (replace(READ, needed=3), [says("read_more", needed=3)]),
        (replace(WRITE, level="ONE"), [says("own_write_level", level="ONE")]),
        (replace(WRITE, level="ALL"), []),
        (replace(WRITE, needed=3), []),
    ],
)
def test_an_unusual_quorum_comes_before_the_outcome(operation: OperationState, sentences: list[Sentence]) -> None:
    assert told(operation)[:-1] == sentences


def test_a_beginning_waits_for_the_next_step() -> None:
    pending = replace(WRITE, outcome="pending", via="n2", ttl_us=5)
    assert told(pending) == []
    assert told(pending, WRITE)[:-1] == [says("write_via", client="A", value="apple", via="n2"), says("ttl", ttl_us=5)]


def test_only_the_answers_that_counted_are_named() -> None:
    pending = replace(COORDINATION, outcome="pending", answers=())
    in_paxos = replace(COORDINATION, round=2, steps=("prepare",), answers=(*REPLIES, Answer("n3", 0, 2, "value")))
    assert told(pending, in_paxos, COORDINATION, READ) == [succeeds("answered", "n3")]


def test_a_write_is_superseded_if_all_its_nodes_keep_the_same_newer_value() -> None:
    second = replace(PEAR, node="n2")
    assert told(PEAR, second, WRITE)[1:] == [says("superseded", "n1", "n2", value="pear", count=2)]
    for change in (replace(second, write="o3"), replace(second, siblings=SIBLINGS), Change(0, "record", "n2/x", None)):
        assert told(PEAR, second, change, WRITE)[1:] == []
    for operation in (READ, replace(WRITE, version=NEW), replace(WRITE, version=None)):
        assert told(PEAR, second, operation)[1:] == []


@pytest.mark.parametrize("code", ["expired", "purged", "value_returns", "write_fallback", "read_fallback"])
def test_nodes_with_the_same_event_share_a_sentence(code: str) -> None:
    name = "fallback" if "fallback" in code else code
    notes = [NoteState(code, {"node": node}) for node in ("n1", "n2")]
    assert told(*notes) == [says(name, "n1", "n2", type="", count=2)]


@pytest.mark.parametrize("code", ["held", "dropped", "released"])
def test_a_message_that_is_sent_again_is_mentioned_once(code: str) -> None:
    message = MessageState("put", "request", "A", "n1", "o1", "x", None, None, None, 0, 0, 1, "held")
    notes = [NoteState(code, {"type": "put", "target": node, "message": "id"}) for node in ("n1", "n2", "n1")]
    assert told(message, *notes) == [says(code, "n1", "n2", type="put", count=2)]


def test_a_wiped_node_is_not_back_with_its_data() -> None:
    restarts = [NoteState("node_up", {"node": node}) for node in ("n1", "n2")]
    sentences = told(NoteState("disk_lost", {"node": "n1"}), *restarts)
    assert sentences == [Sentence("note.disk_lost", {"node": "n1"}), Sentence("note.node_up", {"node": "n2"})]


def test_only_an_outranked_write_needs_an_explanation() -> None:
    stale = StaleReadState("outranked", "o1", "apple", "A", 0)
    assert told(stale, replace(stale, reason="missed")) == [says("outranked", value="apple")]
