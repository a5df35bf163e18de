"""A coordinator and a client with consistency levels."""

from functools import partial
from typing import Any

import pytest

from engine.model.commands import AddNode, CompareAndSet, Configure, Crash, Freeze, Increment, Restart
from engine.model.datacenters import lay_out
from engine.model.units import MS, SECOND
from engine.model.values import ReadLevel
from tests.support.traces import (
    APPLE,
    KEY,
    MOVING_KEY,
    TracedCluster,
    hold,
    lose,
    read,
    release,
    settings_of,
    stored,
    write,
)

cassandra = partial(TracedCluster, strategy="cassandra")


def test_a_write_goes_to_all_live_replicas_but_only_local_acks_count() -> None:
    cluster = cassandra(copies=(2, 2), far_us=0).run(Crash("n2"))
    assert cluster.trace(write("apple", via="n3", level="LOCAL_QUORUM"), 5, only="put_request hint outcome") == [
        "1 n3 > n1 n4: put_request apple@1",
        "1 hint n3/n2/f: apple@1",
        "4 outcome op1: quorum_reached apple",
    ]
    state = cluster.state("coordination", "op1@n3")
    assert (state.level, state.counted) == ("LOCAL_QUORUM", ("n3", "n4"))


def test_a_read_asks_the_coordinator_then_its_data_center_and_then_any_replica() -> None:
    cluster = cassandra(copies=(1, 2))
    assert cluster.trace(
        read(via="n3", level="ONE"), 20, read(via="n3"), 20, read(via="n3", level="ALL"), 20, only="get_request"
    ) == [
        "24 n3 > n2: get_request",
        "44 n3 > n2 n1: get_request",
    ]
    assert cluster.state("coordination", "op1@n3").asked == ("n3",)


def test_too_few_live_replicas_are_unavailable_before_anything_is_sent() -> None:
    cluster = cassandra(write_level="ALL", read_level="THREE").run(Crash("n3"))
    assert cluster.trace(
        write("apple"), read(), 2, only="unavailable put_request get_request coordination outcome"
    ) == [
        "1 unavailable client=n1 level=ALL up=2 needed=3",
        "1 coordination op1@n1: unavailable, round 1, 0 of 3, asked",
        "1 unavailable client=n1 level=THREE up=2 needed=3",
        "1 coordination op2@n1: unavailable, round 1, 0 of 3, asked",
        "2 outcome op1: unavailable apple",
        "2 outcome op2: unavailable",
    ]
    assert cluster.trace(write("apple", level="TWO"), 5, only="outcome") == ["4 outcome op3: quorum_reached apple"]


def test_a_write_that_asks_first_also_needs_the_level_of_reads() -> None:
    cluster = cassandra(versions="ask", read_level="ALL").run(Crash("n3"))
    assert cluster.trace(write("apple", level="ANY"), 5, only="unavailable outcome") == [
        "1 unavailable client=n1 level=ALL up=2 needed=3",
        "2 outcome op1: unavailable apple",
    ]
    assert cluster.state("coordination", "op1@n1").level == "ALL"
    assert cluster.trace(
        Restart("n3"), lose("get_request", "n3"), write("apple", level="ANY"), 205, only="outcome hint"
    ) == ["202 outcome op2: timeout apple"]


def test_a_retry_that_has_its_version_asks_no_one_and_is_never_just_unavailable() -> None:
    for level, code in (("ALL", "quorum_impossible"), ("TWO", "quorum_reached")):
        cluster = cassandra(versions="ask", write_level=level, read_level="ALL", retries=1)
        cluster.run(write("apple"), 3, Crash("n1"), Crash("n3"), 5, Restart("n1"), 300)
        assert cluster.state("coordination", "op1@n1").code == code


def test_unavailable_is_only_definite_for_a_write_on_its_first_attempt() -> None:
    for command, code in ((write("apple", level="TWO"), "quorum_impossible"), (read(level="TWO"), "unavailable")):
        cluster = cassandra(nodes=1, retries=1).run(lose("client_request", "n1"), command, release, 305)
        assert cluster.state("operation", "op1").code == code


def test_a_hint_is_enough_for_any_but_no_read_sees_it() -> None:
    cluster = cassandra(n=1).run(Crash("n1"))
    assert cluster.trace(write("apple", via="n2", level="ANY"), 5, only="hint client_reply") == [
        "1 hint n2/n1/f: apple@1",
        "1 n2 > A: client_reply apple@1 code=quorum_reached",
    ]
    assert cluster.actor("n2").storage.stored(KEY) == ()


def test_a_write_at_any_is_ok_after_its_first_timeout_with_or_without_a_hint() -> None:
    for settings in ({"retries": 1}, {"hint_window_us": 0}):
        cluster = cassandra(n=2, **settings).run(lose("put_request", "n1 n2"))
        assert cluster.trace(write("apple", via="n3", level="ANY"), 250, only="client_reply retries") == [
            "201 n3 > A: client_reply apple@1 code=quorum_reached"
        ]


def test_a_replica_gets_its_hint_after_a_refusal_or_the_timeout_even_if_the_write_is_ok() -> None:
    cluster = cassandra(detect_after_us=SECOND).run(Crash("n2"), Freeze("n3"))
    assert cluster.trace(write("apple", level="ANY"), 205, only="hint client_reply") == [
        "1 n1 > A: client_reply apple@1 code=quorum_reached",
        "3 hint n1/n2/f: apple@1",
        "201 hint n1/n3/f: apple@1",
    ]
    assert cassandra(hint_window_us=0).run(lose("put_request", "n3"), write("apple"), 5).timers("n1") == []


def test_a_read_speculates_once_with_the_nearest_other_replica() -> None:
    cluster = cassandra(copies=(3, 1), speculate_after_us=10 * MS).run(lose("get_request", "n2 n3"))
    assert cluster.trace(read(level="TWO"), 205, only="get_request speculates outcome hint") == [
        "1 n1 > n2: get_request",
        "11 speculates client=n1 node=n3 silent=n2",
        "11 n1 > n3: get_request",
        "202 outcome op1: timeout",
    ]


@pytest.mark.parametrize(
    ("level", "outcome"),
    [("LOCAL_QUORUM", "13 outcome op1: quorum_reached"), ("EACH_QUORUM", "201 outcome op1: timeout")],
)
def test_a_speculative_retry_asks_a_replica_that_counts_but_never_at_each_quorum(
    level: ReadLevel, outcome: str
) -> None:
    cluster = cassandra(copies=(1, 3), far_us=0, speculate_after_us=10 * MS)
    cluster.run(read(via="n2", level=level), 1)
    (silent,) = set(cluster.state("coordination", "op1@n2").asked) - {"n1", "n2"}
    assert cluster.trace(lose("get_request", silent), 205, only="outcome") == [outcome]


def test_the_repair_of_a_read_at_each_quorum_does_speculate() -> None:
    cluster = cassandra(read_repair="blocking", speculate_after_us=10 * MS)
    cluster.run(stored("n1", APPLE), lose("repair_request", "n2"), read(level="EACH_QUORUM"), 20)
    assert cluster.state("coordination", "op1@n1").asked == ("n1", "n2", "n3")


def test_a_blocking_repair_speculates_too() -> None:
    cluster = cassandra(copies=(2, 1), read_repair="blocking", speculate_after_us=10 * MS)
    assert cluster.trace(
        stored("n1", APPLE), lose("repair_request", "n2"), read(), 30, only="repair_request speculates outcome"
    ) == [
        "3 n1 > n2: repair_request apple@1",
        "13 n1 > n3: repair_request apple@1",
        "22 outcome op1: quorum_reached apple",
    ]


def test_during_a_change_a_read_only_repairs_more_replicas_if_its_level_is_monotonic() -> None:
    for level, repairs in (("ONE", 0), ("QUORUM", 1)):
        cluster = cassandra(read_repair="blocking").run(
            write("apple", key=MOVING_KEY), 5, lose("gossip_digest", "n2"), AddNode()
        )
        assert len(cluster.trace(read(key=MOVING_KEY, level=level), 10, only="repair_request")) == repairs
        assert cluster.state("coordination", "op2@n1").answers[-1].round == 1 + repairs


def test_a_client_only_asks_nodes_in_its_own_data_center() -> None:
    cluster = cassandra(copies=(2, 1)).run(Crash("n3"))
    cluster.via = None
    assert cluster.trace(read("B"), 20, only="client_request outcome") == [
        "0 B > n3: client_request kind=read",
        "2 outcome op1: all_refused",
    ]


def test_a_level_has_to_fit_the_data() -> None:
    assert cassandra(datatype="counter").refusal(Increment("A", KEY, level="ANY")) == ("counter_level", "level", {})
    assert cassandra(datatype="counter").refusal(Increment("A", KEY)) is None
    for level in ("SERIAL", "LOCAL_SERIAL"):
        assert cassandra(datatype="set").refusal(read(level=level)) == ("not_serial", "level", {})
    assert cassandra().refusal(CompareAndSet("A", KEY, "apple")) == ("needs_timestamps", "type", {})


def test_the_levels_decide_w_and_r_in_the_first_data_center() -> None:
    def derived(**changes: Any) -> tuple[int, int, bool]:
        settings = settings_of(strategy="cassandra", sloppy=True, **changes)
        assert not settings.sloppy
        return settings.w, settings.r, settings.overlap

    assert derived(nodes=2, write_level="THREE", read_level="ONE") == (2, 1, True)
    assert derived(write_level="ANY", read_level="ALL") == (1, 3, False)
    assert derived(copies=(3, 1), write_level="EACH_QUORUM", read_level="LOCAL_QUORUM") == (3, 2, True)


def test_an_outage_ends_after_a_round_of_handoff_but_at_most_100_ms() -> None:
    for handoff_ms, back_ms, has_ended in ((20, 19, False), (20, 20, True), (500, 99, False), (500, 100, True)):
        cluster = cassandra(handoff_every_us=handoff_ms * MS).run(Crash("n3"), 5, Restart("n3"), back_ms, Crash("n3"))
        assert (cluster.actor("n1").downtime_us("n3") == 0) == has_ended


def test_an_operation_shows_the_default_level_and_can_choose_its_own_serial_level() -> None:
    cluster = cassandra(versions="clock").run(CompareAndSet("A", KEY, "apple", serial_level="LOCAL_SERIAL"), read(), 5)
    assert cluster.state("coordination", "op1@n1").level == "LOCAL_SERIAL"
    assert cluster.state("operation", "op2").level == "QUORUM"


def test_a_write_can_succeed_on_its_second_attempt() -> None:
    cluster = cassandra(retries=1).run(lose("client_request", "n1"), write("apple"), release, 305)
    assert cluster.state("operation", "op1").code == "quorum_reached"


def test_during_a_change_a_write_waits_for_one_more_replica_and_a_read_does_not() -> None:
    cluster = cassandra(retries=1).run(write("apple", key=MOVING_KEY), 5, lose("gossip_digest", "n2"), AddNode())
    cluster.run(lose("get_request", "n2 n3"), write("pear", key=MOVING_KEY), read(key=MOVING_KEY), 205)
    assert [cluster.state("coordination", name).needed for name in ("op2@n1", "op3@n1")] == [3, 2]


def test_whether_a_level_is_monotonic_depends_on_the_old_replicas_and_the_data_center_of_the_read() -> None:
    def rounds(level: ReadLevel, change: Configure, **settings: Any) -> int:
        cluster = cassandra(read_repair="blocking", **settings).run(
            write("apple"), 20, lose("gossip_digest", "n1"), change
        )
        return cluster.run(read(level=level), 20).state("coordination", "op2@n1").round

    assert rounds("ONE", Configure(n=3), n=1) == 2
    more_copies = Configure(datacenters=lay_out({"dc1": 3, "dc2": 1}))
    assert rounds("LOCAL_ONE", more_copies, copies=(1, 1), sizes=(3, 1)) == 2


def test_a_refusal_after_the_timeout_brings_no_speculative_retry() -> None:
    cluster = cassandra(copies=(2, 1), speculate_after_us=SECOND).run(hold("get_request", "n2"), read(), 205)
    assert cluster.trace(Crash("n2"), release, 5, only="speculates") == []


def test_without_speculation_a_refused_read_asks_no_other_replica() -> None:
    cluster = cassandra(copies=(2, 1)).run(read(), 1, Crash("n2"))
    assert cluster.trace(205, only="get_request outcome") == ["201 outcome op1: timeout"]


def test_a_write_is_unavailable_if_it_cannot_count_on_a_joining_replica() -> None:
    cluster = cassandra().run(write("apple", key=MOVING_KEY), 5, AddNode(), Crash("n4"))
    assert cluster.trace(write("pear", key=MOVING_KEY, level="ALL"), 5, only="unavailable") == [
        "1 unavailable client=n1 level=ALL up=3 needed=4"
    ]
