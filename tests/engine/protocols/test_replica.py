"""How a replica answers, by the rules and against them."""

from engine.model.changes import MessageState
from engine.model.commands import Link, Misbehavior, Mishandle, OperationCommand
from engine.model.units import MS
from engine.model.values import Record
from engine.protocols.quorum.messages import GetRequest, PutRequest
from tests.support.traces import APPLE, KEY, PEAR, StoryStep, TracedCluster, arrives, read, record, stored, write


def put(*records: Record, hint_for: str | None = None) -> StoryStep:
    return arrives("A", "n1", PutRequest(operation="op9", key=KEY, round=1, records=records, hint_for=hint_for))


GET = arrives("A", "n1", GetRequest(operation="op9", key=KEY, round=1))


def test_an_older_write_is_acknowledged_but_not_stored() -> None:
    cluster = TracedCluster()
    assert cluster.trace(put(PEAR), put(APPLE), GET) == [
        "0 record n1/f: pear@2",
        "0 n1 > A: put_ack pear@2",
        "0 n1 > A: put_ack apple@1 kept=pear@2",
        "0 n1 > A: get_reply pear@2",
    ]


def test_a_hint_for_the_node_itself_or_for_a_former_member_is_a_record() -> None:
    cluster = TracedCluster()
    assert cluster.trace(put(APPLE, hint_for="n1"), put(PEAR, hint_for="n9"), only="record hint") == [
        "0 record n1/f: apple@1",
        "0 record n1/f: pear@2",
    ]


def test_a_read_finds_the_hints_of_its_own_key() -> None:
    cluster = TracedCluster().run(put(APPLE), put(PEAR, hint_for="n2"))
    assert cluster.trace(GET) == ["0 n1 > A: get_reply pear@2"]
    assert cluster.actor("n1").storage.with_hints("other") == ()


def test_a_read_never_returns_an_expired_value_even_from_a_hint() -> None:
    expired = record("apple", 1, context=(), expires_us=MS)
    cluster = TracedCluster(versions="vector").run(put(expired, hint_for="n2"), 1)
    assert cluster.trace(GET) == ["0 n1 > A: get_reply ∅@1"]
    assert cluster.trace(put(record("pear", 2, context=())), GET, only="get_reply") == [
        "0 n1 > A: get_reply ∅@1,pear@2"
    ]


def test_each_mistake_breaks_one_rule() -> None:
    def mishandled(command: OperationCommand, mistake: Misbehavior) -> list[str]:
        return TracedCluster().run(stored("n1", PEAR), command).trace(Mishandle("m1", mistake))

    assert mishandled(write("apple"), "skip_write") == [
        "0 skip_write node=n1",
        "0 n1 > A: put_ack apple@1",
    ]
    assert mishandled(write("apple"), "overwrite") == [
        "0 overwrite node=n1",
        "0 record n1/f: apple@1",
        "0 n1 > A: put_ack apple@1",
    ]
    assert mishandled(read(), "hide_record") == [
        "0 hide_record node=n1",
        "0 n1 > A: get_reply",
    ]


def test_a_mistake_has_to_fit_its_message() -> None:
    cluster = TracedCluster().run(write("apple"))
    assert cluster.refusal(Mishandle("m1", "hide_record")) == (
        "invalid",
        "message",
        {"reason": "Expected a get_request"},
    )


def test_a_message_on_a_cut_link_is_lost_instead_of_mishandled() -> None:
    cluster = TracedCluster().run(write("apple"), Link("A", "n1", cut=True))
    assert cluster.trace(Mishandle("m1", "overwrite")) == []


def test_a_mishandled_message_counts_as_delivered() -> None:
    cluster = TracedCluster().run(write("apple"), Mishandle("m1", "skip_write"))
    fates = [
        change.fields.fate
        for change in cluster.sim.take_changes()
        if change.id == "m1" and isinstance(change.fields, MessageState)
    ]
    assert fates == ["in_flight", "delivered"]
