"""A row of the card is in doubt exactly while it doesn't hold for the data on the disks."""

from typing import Any

import pytest

from engine.model.changes import DoubtState, MissingState
from engine.model.commands import (
    AddNode,
    Compact,
    Configure,
    Crash,
    Delete,
    Gossip,
    Hold,
    Promote,
    Read,
    Release,
    Restart,
    RestartAll,
    Skew,
    SkipTime,
    Wipe,
    Write,
)
from engine.model.units import DAY
from tests.support.checked_run import CheckedRun

APPLE = Write("A", "x", "apple")


def on_one_node(write: Write | Delete = APPLE, **settings: Any) -> CheckedRun:
    return CheckedRun(**settings).do(Crash("n2"), Crash("n3"), write, RestartAll())


@pytest.mark.parametrize("settings", [{}, {"strategy": "coordinator"}, {"versions": "vector"}])
def test_a_larger_quorum_doesnt_cover_an_earlier_write(settings: dict[str, Any]) -> None:
    run = on_one_node(w=1, **settings)
    assert run.all("doubt") == {}
    assert run.do(Configure(w=2)).all("doubt") == {
        "fresh_reads": DoubtState("few_replicas", "x", "apple", 1),
        "no_lost_writes": DoubtState("few_disks", "x", "apple", 1),
    }
    assert run.do(*[Gossip()] * 4).all("doubt") == {}


def test_a_value_that_was_read_may_vanish_after_a_delete() -> None:
    run = CheckedRun(read_repair="blocking", versions="clock", tombstone_gc="timeout")
    run.do(APPLE, Read("B", "x"), Delete("A", "x"), SkipTime(11 * DAY), Compact())
    assert run.all("record") == {}
    assert run.all("doubt") == {}


def test_a_write_is_missing_once_its_former_leader_has_rolled_it_back() -> None:
    run = CheckedRun(strategy="leader", w=1)
    run.do(APPLE, Crash("n2"), Crash("n3"), Write("A", "x", "plum"), Crash("n1"), Restart("n2"), Restart("n3"))
    run.do(Promote("n2"), Restart("n1"), Write("B", "y", "fig"))
    assert {record.value for record in run.all("record").values()} == {"apple", "fig"}
    assert run.all("missing")["x"].value == "plum"


def test_a_level_doesnt_cover_an_earlier_write() -> None:
    run = on_one_node(strategy="cassandra", write_level="ONE", read_level="QUORUM", hint_window_us=0)
    assert "fresh_reads" in run.do(Configure(write_level="QUORUM")).all("doubt")
    assert "fresh_reads" not in run.do(Configure(read_level="ALL")).all("doubt")


def test_a_new_write_only_ends_the_doubt_about_its_key() -> None:
    run = on_one_node(w=1).do(Configure(w=2), Write("A", "y", "berry"))
    assert run.all("doubt")["fresh_reads"].key == "x"
    assert run.do(Write("A", "x", "cherry")).all("doubt") == {}


def test_wiped_disks_count_once_a_read_can_miss_the_write() -> None:
    run = CheckedRun().do(APPLE, Wipe("n1"))
    assert run.all("doubt") == {}
    assert run.do(Crash("n2", disk="lost")).all("doubt")["fresh_reads"].count == 1
    assert run.do(Wipe("n3")).all("doubt")["no_lost_writes"].count == 0


def test_empty_disks_only_miss_a_delete_if_another_has_the_old_value() -> None:
    assert CheckedRun().do(APPLE, Delete("A", "x"), Wipe("n1"), Wipe("n2")).all("doubt") == {}
    run = CheckedRun().do(APPLE, Crash("n3"), Delete("A", "x"), RestartAll(), Wipe("n1"))
    assert run.all("doubt") == {"fresh_reads": DoubtState("few_replicas", "x", "∅", 1)}


def test_a_late_write_on_a_wiped_disk_outlives_its_delete() -> None:
    run = CheckedRun(nodes=1).do(APPLE, wait_us=0).do(Hold("m1"), Delete("B", "x"), Wipe("n1"))
    assert run.all("doubt") == run.all("missing") == {}
    assert run.do(Release("m1")).all("missing") == {"x": MissingState("∅", is_hinted=False)}


def test_a_strict_quorum_doesnt_cover_a_write_that_fallbacks_have() -> None:
    run = CheckedRun(nodes=5, n=3, w=2, r=2, sloppy=True)
    first, second, _ = run.cluster.simulation.replicas_of("x")
    run.do(Crash(first), Crash(second), APPLE, Configure(sloppy=False))
    assert run.all("doubt") == {"fresh_reads": DoubtState("few_replicas", "x", "apple", 1)}
    assert run.do(RestartAll(), wait_us=500_000).all("doubt") == {}


def test_reads_keep_their_old_quorum_while_data_moves() -> None:
    run = CheckedRun(w=1, r=1).do(Crash("n2"), Crash("n3"), APPLE, Crash("n1"), AddNode(), Configure(r=3))
    assert "fresh_reads" in run.all("doubt")
    assert run.do(RestartAll(), wait_us=500_000).all("doubt") == {}


def test_blocking_repair_doesnt_cover_an_earlier_read() -> None:
    run = on_one_node().do(Read("B", "x", r=3), Configure(read_repair="blocking"))
    assert run.all("doubt") == {"monotonic_reads": DoubtState("few_replicas", "x", "apple", 1)}
    assert run.do(Gossip(), Gossip(), Gossip()).all("doubt") == {}


def test_an_older_write_with_a_higher_timestamp_hides_the_last_one() -> None:
    run = CheckedRun(versions="clock").do(Skew("A", 10**6), APPLE, Write("B", "x", "berry"))
    assert run.all("doubt") == {"fresh_reads": DoubtState("outranked", "x", "berry", 0)}


def test_a_write_is_missing_while_no_node_has_it() -> None:
    run = on_one_node(w=1)
    assert run.all("missing") == {}
    assert run.do(Wipe("n1")).all("missing") == {"x": MissingState("apple", is_hinted=False)}
    assert run.do(Write("A", "x", "berry")).all("missing") == {}


def test_a_write_that_only_fallbacks_have_is_missing_until_the_handoff() -> None:
    run = CheckedRun(nodes=3, n=1, w=1, r=1, sloppy=True)
    (replica,) = run.cluster.simulation.replicas_of("x")
    assert run.do(Crash(replica), APPLE).all("missing") == {"x": MissingState("apple", is_hinted=True)}
    assert run.do(RestartAll(), wait_us=500_000).all("missing") == {}


def test_followers_that_may_answer_reads_must_all_have_the_write() -> None:
    run = on_one_node(strategy="leader", w=1).do(Wipe("n2"), wait_us=0)
    assert "fresh_reads" not in run.all("doubt")
    assert "fresh_reads" in run.do(Configure(w=3, follower_reads=True), wait_us=0).all("doubt")
    assert run.do(Gossip()).all("doubt") == {}
