"""When a value expires, and when a tombstone is purged."""

from functools import partial
from typing import Any

from msgspec import UNSET

from engine.model.commands import Compact, CompareAndSet, Configure, Crash, Repair, Restart, SkipTime
from engine.model.operations import TOMBSTONE
from engine.model.units import DAY, HOUR, MS
from engine.model.values import Record
from engine.protocols.quorum.messages import GossipPush
from tests.support.traces import KEY, PEAR, StoryStep, TracedCluster, arrives, delete, read, record, stored, write

purging = partial(TracedCluster, nodes=1, tombstone_gc="timeout", gc_grace_us=50 * MS)


def receive(*records: Record) -> StoryStep:
    return arrives("A", "n1", GossipPush(missed={KEY: records}))


def test_a_value_expires_after_its_ttl_and_the_grace_period_counts_from_the_write() -> None:
    cluster = purging()
    assert cluster.trace(write("apple", ttl_us=20 * MS), 100, only="record expired purged") == [
        "1 record n1/f: apple@1",
        "20 record n1/f: ∅@1",
        "20 expired node=n1 key=f value=apple",
        "50 record n1/f: gone",
        "50 purged node=n1 key=f",
    ]


def test_without_purges_an_expired_value_stays_a_tombstone() -> None:
    cluster = TracedCluster(nodes=1).run(write("apple", ttl_us=20 * MS), 20)
    assert (cluster.disks(), cluster.timers("n1")) == (["∅@1"], [])


def test_a_value_that_arrives_too_late_expires_right_away() -> None:
    cluster = TracedCluster(nodes=1).run(5)
    assert cluster.trace(receive(record("apple", 1, expires_us=MS)), 1, only="record") == [
        "0 record n1/f: apple@1",
        "0.001 record n1/f: ∅@1",
    ]


def test_each_sibling_expires_at_its_own_time() -> None:
    cluster = TracedCluster(nodes=1, versions="vector")
    apple = record("apple", 1, context=(), expires_us=9 * MS)
    pear = record("pear", 2, context=(), expires_us=5 * MS)
    assert cluster.trace(receive(apple, pear, record("plum", 3, context=())), 20, only="expired") == [
        "5 expired node=n1 key=f value=pear",
        "9 expired node=n1 key=f value=apple",
    ]


def test_a_newer_write_cancels_the_purge() -> None:
    cluster = purging().run(delete(), 5, Configure(retries=1))
    assert cluster.timers("n1") == [(45, "AgingDue")]
    assert cluster.run(write("apple"), 5).timers("n1") == []
    assert cluster.trace(Configure(retries=0), only="record") == []


def test_siblings_are_purged_together_when_all_are_old_tombstones() -> None:
    cluster = purging(versions="vector").run(delete(), write("apple", ttl_us=DAY, client="B"))
    assert cluster.trace(100, Compact(), delete("B"), 100, only="purged") == ["150 purged node=n1 key=f"]


def test_a_tombstone_without_a_date_gets_one_when_purges_are_on() -> None:
    cluster = purging(tombstone_gc="never").run(delete(), 5, Configure(retries=1), 100)
    assert cluster.trace(Configure(tombstone_gc="timeout"), 100, only="purged expired") == ["50 purged node=n1 key=f"]
    assert cluster.trace(receive(record(TOMBSTONE, 5)), 100, only="purged") == ["50.001 purged node=n1 key=f"]


def test_a_node_that_is_down_purges_when_it_restarts() -> None:
    cluster = purging().run(delete(), 5, Crash("n1"))
    assert cluster.trace(SkipTime(DAY), 5, Restart("n1"), only="purged") == ["5 purged node=n1 key=f"]


def test_without_automatic_compaction_a_purge_waits_for_the_command() -> None:
    cluster = purging(nodes=2, auto_compaction=False).run(delete(), 49)
    assert cluster.timers("n1") == []
    assert cluster.trace(Compact(), 1, Configure(retries=1), Compact("n2"), only="purged nothing_to_purge") == [
        "0 nothing_to_purge node=n1",
        "0 nothing_to_purge node=n2",
        "1 purged node=n2 key=f",
    ]


def test_a_repair_only_allows_a_purge_an_hour_after_the_grace_period() -> None:
    for skipped_us, disks in ((HOUR - 1, ["∅@1"]), (HOUR, [""])):
        cluster = purging(tombstone_gc="repair").run(delete(), 50, SkipTime(skipped_us))
        assert cluster.timers("n1") == []
        assert cluster.run(Repair()).disks() == disks


def test_a_tombstone_that_returns_after_its_repair_is_purged_again() -> None:
    cluster = purging(tombstone_gc="repair").run(delete(), 5, SkipTime(DAY), Repair())
    assert cluster.run(receive(record(TOMBSTONE, 1, deleted_us=0)), 1).disks() == [""]


def test_a_deleted_value_that_returns_is_reported_once() -> None:
    cluster = purging().run(write("apple"), write("pear"), write("plum"), delete(), 60, Configure(tombstone_gc="never"))
    assert cluster.trace(
        receive(record(TOMBSTONE, 1)), receive(PEAR), receive(record("plum", 3)), only="value_returns"
    ) == ["0 value_returns node=n1 key=f value=pear"]


def test_a_later_write_or_a_higher_version_is_no_returning_value() -> None:
    cluster = purging(versions="ask").run(stored("n1", PEAR), delete(), 60)
    assert cluster.trace(write("apple", "B"), 5, receive(record("plum", 9)), only="value_returns") == []


def test_only_vector_counters_start_over_and_only_after_a_purge_by_timeout() -> None:
    def next_version(**settings: Any) -> list[str]:
        cluster = purging(strategy="coordinator", **settings)
        return cluster.run(delete(), 9, SkipTime(DAY), Repair(), write("apple", "B"), 9).disks()

    assert next_version(versions="vector") == ["apple@1"]
    assert next_version(versions="ask") == next_version(versions="vector", tombstone_gc="repair") == ["apple@2"]


def test_operations_show_the_skipped_time_if_purges_begin_together_with_another_strategy() -> None:
    cluster = TracedCluster(strategy="client").run(Configure(strategy="coordinator", tombstone_gc="timeout"))
    assert cluster.run(write("apple"), 10).state("operation", "op1").skipped_us == 0


def test_a_plain_write_shows_the_skipped_time_of_its_start_and_other_operations_that_of_their_end() -> None:
    cluster = purging().run(write("apple"), read(), CompareAndSet("A", "other", "pear"), SkipTime(DAY), 5)
    assert [cluster.state("operation", name).skipped_us for name in ("op1", "op2", "op3")] == [0, DAY, DAY]
    cluster = TracedCluster().run(write("apple"), read(), SkipTime(DAY), 5)
    assert [cluster.state("operation", name).skipped_us for name in ("op1", "op2")] == [UNSET, DAY]
    cluster = purging().run(write("apple"), Configure(tombstone_gc="never"), 5)
    assert cluster.state("operation", "op1").skipped_us == 0


def test_the_first_of_two_siblings_can_expire() -> None:
    cluster = TracedCluster(nodes=1, versions="vector")
    assert cluster.trace(
        receive(record("apple", 1, context=(), expires_us=MS), record("pear", 2, context=())), 5, only="expired"
    ) == ["1 expired node=n1 key=f value=apple"]


def test_a_tombstone_without_a_date_is_not_purged_and_gets_one_next_to_a_sibling() -> None:
    cluster = purging().run(receive(record(TOMBSTONE, 1)), Compact())
    assert cluster.disks() == ["∅@1"]
    cluster = purging(versions="vector").run(
        receive(record(TOMBSTONE, 1, context=()), record("pear", 2, context=())), 1
    )
    assert cluster.records("n1")[0].deleted_us == 1


def test_siblings_that_return_are_reported_once_if_any_tombstone_had_deleted_them() -> None:
    cluster = purging(versions="vector").run(write("apple", "A"), write("pear", "B"), 5)
    siblings = cluster.records("n1")
    cluster.run(delete("A"), delete("B"), 60)
    assert cluster.trace(receive(*siblings), only="value_returns") == ["0 value_returns node=n1 key=f value=apple"]


def test_a_late_copy_of_an_expired_value_is_no_returning_value() -> None:
    cluster = purging().run(write("apple", ttl_us=5 * MS), 2)
    late_copy = receive(*cluster.records("n1"))
    assert cluster.trace(60, late_copy, only="purged value_returns") == ["48 purged node=n1 key=f"]
