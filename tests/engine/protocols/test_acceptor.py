"""What a replica promises, accepts, and commits."""

from functools import partial
from typing import Any

from engine.model.commands import Crash, Restart, Wipe
from engine.model.units import MS
from engine.model.values import Record, Version
from engine.protocols.paxos.messages import NO_BALLOT, Commit, PaxosMessage, PaxosRead, PaxosValue, Prepare, Propose
from tests.support.traces import APPLE, KEY, PEAR, StoryStep, TracedCluster, arrives, record, stored

cassandra = partial(TracedCluster, strategy="cassandra", versions="clock")


def ask(kind: type[PaxosMessage], ballot: int, *records: Record, **fields: Any) -> StoryStep:
    """Let n1 receive a request from n2."""
    return arrives(
        "n2", "n1", kind(operation="op9", key=KEY, round=1, ballot=Version(ballot, "n2"), records=records, **fields)
    )


def commit(chosen: int, value: Record) -> StoryStep:
    return ask(Commit, 9, value, chosen=Version(chosen, "n2"))


def test_a_promise_rules_out_lower_ballots_even_after_a_restart() -> None:
    cluster = cassandra()
    assert cluster.trace(ask(Prepare, 5)) == [
        "0 acceptor n1/f: promised=5.n2 accepted=None value=None",
        "0 n1 > n2: promise ballot=5.n2",
    ]
    cluster.run(Crash("n1"), Restart("n1"))
    assert cluster.trace(ask(Prepare, 4), ask(Propose, 3, APPLE)) == [
        "0 n1 > n2: reject ballot=4.n2 promised=5.n2",
        "0 n1 > n2: reject ballot=3.n2 promised=5.n2",
    ]
    assert cluster.trace(ask(Prepare, 5), ask(Propose, 5, APPLE), only="promise accept reject") == [
        "0 n1 > n2: promise ballot=5.n2",
        "0 n1 > n2: accept ballot=5.n2",
    ]


def test_accepting_is_also_a_promise_and_is_reported_to_the_next_proposer() -> None:
    cluster = cassandra()
    assert cluster.trace(ask(Propose, 5, APPLE), ask(Prepare, 4), ask(Prepare, 6)) == [
        "0 acceptor n1/f: promised=5.n2 accepted=5.n2 value=apple",
        "0 n1 > n2: accept ballot=5.n2",
        "0 n1 > n2: reject ballot=4.n2 promised=5.n2",
        "0 acceptor n1/f: promised=6.n2 accepted=5.n2 value=apple",
        "0 n1 > n2: promise ballot=6.n2 accepted=apple@1",
    ]


def test_a_copy_of_an_accepted_record_is_accepted_again_without_replacing_a_newer_one() -> None:
    cluster = cassandra().run(ask(Propose, 4), ask(Propose, 5, APPLE), ask(Propose, 6, PEAR))
    assert cluster.trace(ask(Propose, 5, APPLE), ask(Propose, 4)) == [
        "0 n1 > n2: accept ballot=5.n2",
        "0 n1 > n2: reject ballot=4.n2 promised=6.n2",
    ]


def test_an_older_commit_does_not_replace_a_newer_one() -> None:
    cluster = cassandra().run(commit(6, PEAR))
    assert cluster.trace(commit(5, APPLE)) == ["0 n1 > n2: commit_ack kept=pear@2 ballot=9.n2"]
    assert cluster.trace(ask(Prepare, 10), only="promise") == ["0 n1 > n2: promise ballot=10.n2 committed=pear@2"]


def test_a_read_repair_stores_a_record_but_is_no_commit() -> None:
    cluster = cassandra()
    assert cluster.trace(ask(Commit, 5, APPLE, chosen=NO_BALLOT), ask(Prepare, 6), only="record promise") == [
        "0 record n1/f: apple@1",
        "0 n1 > n2: promise ballot=6.n2",
    ]


def test_a_read_sees_neither_a_proposal_nor_an_expired_value() -> None:
    cluster = cassandra().run(stored("n1", record("apple", 1, expires_us=MS)), ask(Propose, 5, PEAR), 1)
    assert cluster.trace(ask(PaxosRead, 5)) == ["0 n1 > n2: paxos_value ∅@1 ballot=5.n2"]


def test_promises_are_lost_with_the_disk() -> None:
    cluster = cassandra().run(commit(5, APPLE))
    assert cluster.trace(Wipe("n1"), ask(Prepare, 5), Wipe("n1"), only="acceptor record") == [
        "0 record n1/f: gone",
        "0 acceptor n1/f: promised=5.n2 accepted=None value=None",
        "0 acceptor n1/f: gone",
    ]


def test_a_message_shows_its_ballot_unless_it_answers_a_read() -> None:
    fields: dict[str, Any] = {"operation": "op9", "key": KEY, "round": 1, "ballot": Version(5, "n2")}
    assert Prepare(**fields).shown() == (None, Version(5, "n2"))
    assert Propose(**fields, records=(APPLE,)).shown() == ("apple", Version(5, "n2"))
    assert PaxosValue(**fields, records=(APPLE,)).shown() == ("apple", APPLE.version)
