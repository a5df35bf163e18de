"""Storing, delivering, and dropping hints."""

from functools import partial

from msgspec import structs

from engine.model.changes import HintState
from engine.model.commands import Crash, Freeze, RemoveNode, Restart, SkipTime, Wipe
from engine.model.datacenters import lay_out
from engine.model.units import DAY, MS
from engine.model.values import Record
from engine.protocols.quorum.hints import Hints
from engine.protocols.quorum.messages import HandoffAck
from tests.support.traces import APPLE, KEY, PEAR, StoryStep, TracedCluster, arrives, lose, record, stored, write


def hint(*records: Record, target: str = "n3") -> StoryStep:
    """Let n1 store a hint."""
    return lambda cluster: cluster.actor("n1").role(Hints).store(target, KEY, records)


with_window = partial(TracedCluster, strategy="cassandra", hint_window_us=20 * MS)
with_grace = partial(TracedCluster, tombstone_gc="timeout", gc_grace_us=200 * MS)


def test_a_hint_is_offered_until_its_target_has_it() -> None:
    cluster = TracedCluster().run(Crash("n3"))
    assert cluster.trace(
        hint(APPLE), 150, Restart("n3"), 55, only="hint handoff handoff_ack hint_delivered record"
    ) == [
        "0 hint n1/n3/f: apple@1",
        "100 n1 > n3: handoff apple@1",
        "200 n1 > n3: handoff apple@1",
        "201 record n3/f: apple@1",
        "201 hint_delivered node=n1 target=n3 key=f",
        "201 n3 > n1: handoff_ack apple@1",
        "202 hint n1/n3/f: gone",
    ]
    assert cluster.timers("n1") == []


def test_a_target_that_has_a_newer_record_only_acknowledges() -> None:
    cluster = TracedCluster().run(stored("n3", PEAR), hint(APPLE))
    assert cluster.trace(105) == [
        "100 n1 > n3: handoff apple@1",
        "101 n3 > n1: handoff_ack apple@1 kept=pear@2",
        "102 hint n1/n3/f: gone",
    ]


def test_all_hints_share_one_timer_that_survives_a_restart() -> None:
    cluster = TracedCluster().run(hint(PEAR), 10, hint(APPLE), hint(APPLE, target="n2"))
    assert cluster.timers("n1") == [(90, "HandoffDue")]
    assert cluster.state("hint", "n1/n3/f") == HintState("n1", "n3", KEY, "pear", PEAR.version, "op0")
    assert cluster.sim.inspect("n1").hints == 2
    cluster.run(Crash("n1"), Restart("n1"), Crash("n2"), 102)
    assert cluster.timers("n1") == [(98, "HandoffDue")]


def test_an_ack_only_deletes_the_hint_that_it_confirms() -> None:
    cluster = TracedCluster().run(hint(APPLE), 101, hint(PEAR))
    assert cluster.trace(110, only="hint record") == [
        "100 record n3/f: pear@2",
        "101 hint n1/n3/f: gone",
    ]
    assert cluster.trace(arrives("n3", "n1", HandoffAck(key=KEY, records=(PEAR,)))) == []


def test_hints_are_lost_with_the_disk() -> None:
    cluster = TracedCluster().run(hint(APPLE), stored("n1", APPLE))
    assert cluster.trace(Wipe("n1"), only="hint record") == [
        "0 record n1/f: gone",
        "0 hint n1/n3/f: gone",
    ]


def test_a_hint_expires_exactly_with_the_grace_period() -> None:
    cluster = with_grace().run(Crash("n3"), hint(APPLE))
    assert cluster.trace(200, only="handoff hint hint_expired") == [
        "100 n1 > n3: handoff apple@1",
        "200 hint n1/n3/f: gone",
        "200 hint_expired node=n1 target=n3 key=f",
    ]
    assert cluster.timers("n1") == []
    assert cluster.actor("n1").storage.undelivered_us == {}


def test_hints_stay_if_tombstones_do() -> None:
    assert TracedCluster().run(hint(APPLE), SkipTime(99 * DAY)).sim.inspect("n1").hints == 1


def test_a_newer_record_renews_a_hint_but_a_sibling_does_not() -> None:
    cluster = with_grace().run(Crash("n3"), hint(APPLE), 50, hint(PEAR))
    assert cluster.trace(300, only="hint") == ["250 hint n1/n3/f: gone"]
    cluster = with_grace().run(Crash("n3"), hint(record("apple", 1, context=())), 50)
    assert cluster.trace(hint(record("pear", 2, context=())), 300, only="hint") == [
        "0 hint n1/n3/f: pear@2",
        "150 hint n1/n3/f: gone",
    ]


def test_skipped_time_expires_a_hint_as_soon_as_its_holder_runs() -> None:
    cluster = with_grace().run(hint(APPLE))
    assert cluster.trace(SkipTime(DAY), only="hint") == ["0 hint n1/n3/f: gone"]
    assert cluster.timers("n1") == []
    cluster.run(hint(APPLE), Crash("n1"))
    assert cluster.trace(SkipTime(DAY), 5, Restart("n1"), only="hint") == ["5 hint n1/n3/f: gone"]


def test_a_hint_for_a_node_that_has_left_becomes_a_record() -> None:
    cluster = TracedCluster(n=2).run(hint(APPLE))
    assert cluster.trace(RemoveNode("n3"), only="hint record") == [
        "0 hint n1/n3/f: gone",
        "0 record n1/f: apple@1",
    ]
    cluster = TracedCluster(n=2).run(hint(APPLE), Freeze("n1"), RemoveNode("n3"), Crash("n1"))
    assert cluster.trace(Restart("n1"), only="hint record") == [
        "0 hint n1/n3/f: gone",
        "0 record n1/f: apple@1",
    ]


def test_a_coordinator_keeps_hints_until_the_end_of_the_window() -> None:
    cluster = with_window().run(Crash("n2"), 1, Crash("n3"), 19)
    assert cluster.trace(write("apple", level="ONE"), 300, only="keeps_hint no_hint hint handoff") == [
        "1 no_hint client=n1 node=n2",
        "1 hint n1/n3/f: apple@1",
        "1 keeps_hint client=n1 node=n3",
    ]


def test_an_undelivered_hint_closes_the_window_for_its_target_only() -> None:
    cluster = with_window().run(hint(APPLE), 20, hint(PEAR), Crash("n2"), Crash("n3"))
    assert cluster.trace(write("plum", level="ONE"), 1, only="keeps_hint no_hint") == [
        "1 keeps_hint client=n1 node=n2",
        "1 no_hint client=n1 node=n3",
    ]


def test_a_delivery_moves_the_window_to_the_record_that_still_waits() -> None:
    cluster = with_window().run(hint(APPLE), 101, hint(PEAR), 1, Crash("n3"))
    assert cluster.trace(write("plum"), 1, only="keeps_hint no_hint") == ["1 keeps_hint client=n1 node=n3"]


def test_hints_can_be_off_everywhere_or_for_a_data_center() -> None:
    cluster = with_window(hint_window_us=0).run(Crash("n3"))
    assert cluster.trace(write("apple", level="ANY"), 5, only="hint no_hint outcome") == [
        "2 outcome op1: quorum_reached apple"
    ]
    near, far = lay_out({"near": 2, "far": 1})
    cluster = with_window(datacenters=(structs.replace(near, gets_hints=False), far)).run(Crash("n2"), Crash("n3"))
    assert cluster.trace(write("apple", level="ONE"), 5, only="hint") == ["1 hint n1/n3/f: apple@1"]


def test_a_timeout_leaves_each_hint_once() -> None:
    cluster = with_window().run(lose("put_request", "n2 n3"))
    assert cluster.trace(write("apple"), 205, only="keeps_hint outcome") == [
        "201 keeps_hint client=n1 node=n2",
        "201 keeps_hint client=n1 node=n3",
        "202 outcome op1: timeout apple",
    ]


def test_the_oldest_hint_of_any_key_closes_the_window() -> None:
    cluster = with_window().run(hint(APPLE), 15, Crash("n3"))
    assert cluster.trace(write("pear", key="other"), 10, write("plum"), 1, only="keeps_hint no_hint") == [
        "1 keeps_hint client=n1 node=n3",
        "11 no_hint client=n1 node=n3",
    ]


def test_a_replica_that_already_has_its_hint_does_not_keep_the_next_from_getting_one() -> None:
    cluster = with_window().run(lose("put_request", "n2 n3"), write("apple", level="ONE"), 195)
    cluster.run(hint(*cluster.records("n1"), target="n2"))
    assert cluster.trace(10, only="keeps_hint no_hint") == ["6 keeps_hint client=n1 node=n3"]
