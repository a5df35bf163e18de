"""The rounds of a quorum read or write, as a client runs them."""

from typing import Any

from msgspec import UNSET

from engine.cluster.actor import Refusal
from engine.model.commands import (
    AddNode,
    Compact,
    CompareAndSet,
    Configure,
    Crash,
    Freeze,
    OperationCommand,
    Repair,
    Restart,
    Skew,
    SkipTime,
    Thaw,
    Wipe,
)
from engine.model.operations import TOMBSTONE
from engine.model.units import DAY, MS, SECOND
from engine.model.values import Record, Version
from engine.protocols.quorum.messages import GetReply, PutAck, PutRequest, RepairAck
from engine.protocols.quorum.request import OPERATIONS_KEPT
from tests.support.traces import (
    APPLE,
    KEY,
    MOVING_KEY,
    PEAR,
    TracedCluster,
    arrives,
    delete,
    hold,
    lose,
    read,
    record,
    release,
    stored,
    write,
)

SIBLINGS = (record("apple", 1, "Y", context=()), record("pear", 2, context=()))


def test_a_write_asks_for_the_latest_version_and_then_puts_a_higher_one() -> None:
    cluster = TracedCluster(versions="ask").run(stored("n2", PEAR), stored("n3", record("fig", 7)))
    assert cluster.trace(write("plum"), 4) == [
        "0 asks_first client=A key=f asked=3 needed=2",
        "0 A > n1 n2 n3: get_request",
        "1 n1 > A: get_reply",
        "1 n2 > A: get_reply pear@2",
        "1 n3 > A: get_reply fig@7",
        "2 reply_empty client=A node=n1 have=1 needed=2",
        "2 reply client=A node=n2 value=pear counter=2 have=2 needed=2",
        "2 write_begins client=A key=f value=plum counter=3 asked=3 needed=2",
        "2 A > n1 n2 n3: put_request plum@3",
        "2 late_reply client=A node=n3",
        "3 record n1/f: plum@3",
        "3 n1 > A: put_ack plum@3",
        "3 record n2/f: plum@3",
        "3 n2 > A: put_ack plum@3",
        "3 n3 > A: put_ack plum@3 kept=fig@7",
        "4 ack client=A node=n1 have=1 needed=2",
        "4 ack client=A node=n2 have=2 needed=2",
        "4 outcome op1: quorum_reached plum",
        "4 write_ok client=A key=f value=plum counter=3 needed=2",
        "4 late_ack client=A node=n3 have=3 needed=2",
    ]
    assert cluster.timers("A") == []
    assert cluster.actor("A").driver.operations == {}


def test_a_write_shows_each_round_as_it_goes() -> None:
    cluster = TracedCluster(nodes=2, versions="ask")
    assert cluster.trace(write("apple"), 3, only="operation") == [
        "0 operation op1: pending, round 0, 0 of 2, asked n1,n2",
        "2 operation op1: pending, round 0, 1 of 2, asked n1,n2",
        "2 operation op1: pending, round 0, 2 of 2, asked n1,n2",
        "2 operation op1: pending, round 1, 0 of 2, asked n1,n2",
    ]


def test_a_read_returns_the_newest_of_the_first_r_replies() -> None:
    cluster = TracedCluster().run(stored("n1", APPLE), stored("n2", PEAR), stored("n3", record("fig", 7)))
    assert cluster.trace(read(), 5) == [
        "0 read_begins client=A key=f asked=3 needed=2",
        "0 A > n1 n2 n3: get_request",
        "1 n1 > A: get_reply apple@1",
        "1 n2 > A: get_reply pear@2",
        "1 n3 > A: get_reply fig@7",
        "2 reply client=A node=n1 value=apple counter=1 have=1 needed=2",
        "2 reply client=A node=n2 value=pear counter=2 have=2 needed=2",
        "2 outcome op1: quorum_reached pear",
        "2 read_ok client=A key=f value=pear counter=2 needed=2 winner=n2",
        "2 late_reply client=A node=n3",
    ]


def test_a_read_shows_its_value_only_with_its_ok_and_credits_the_first_node_that_had_it() -> None:
    cluster = TracedCluster().run(stored("n1 n2", APPLE), hold("get_reply", "n2 n3"), read(), 2)
    state = cluster.state("operation", "op1")
    assert (state.value, state.version, state.write, state.winner) == (None, None, None, None)
    state = cluster.run(release, 1).state("operation", "op1")
    assert (state.value, state.version, state.write, state.winner) == ("apple", APPLE.version, "op0", "n1")
    assert (state.invoked_us, state.responded_us, state.round, state.siblings) == (0, 3 * MS, 1, ())


def test_a_read_can_find_nothing_or_siblings() -> None:
    cluster = TracedCluster(versions="vector", read_repair="async")
    assert cluster.trace(read(), 2, only="read_empty repairs") == ["2 read_empty client=A key=f needed=2"]
    assert cluster.trace(
        stored("n1 n3", *SIBLINGS), read(), 2, only="reply_siblings read_siblings repairs outcome"
    ) == [
        "2 reply_siblings client=A node=n1 values=apple, pear have=1 needed=2",
        "2 outcome op2: quorum_reached pear",
        "2 read_siblings client=A key=f values=apple, pear count=2",
        "2 repairs client=A node=n2 value=pear counter=2",
    ]
    assert [sibling.value for sibling in cluster.state("operation", "op2").siblings] == ["apple", "pear"]


def test_a_failure_says_in_which_phase_it_happened() -> None:
    cluster = TracedCluster(versions="ask").run(write("apple"), 2, Crash("n2"), Crash("n3"))
    assert cluster.trace(2, only="refused write_fails outcome") == [
        "2 refused client=A node=n2",
        "2 refused client=A node=n3",
        "2 outcome op1: quorum_impossible apple",
        "2 write_fails client=A key=f value=apple counter=1 acks=1 needed=2 code=quorum_impossible",
    ]
    assert cluster.trace(write("pear"), 2, read(), 2, only="ask_fails read_fails outcome") == [
        "2 outcome op2: quorum_impossible pear",
        "2 ask_fails client=A key=f value=pear replies=1 needed=2 code=quorum_impossible",
        "4 outcome op3: quorum_impossible",
        "4 read_fails client=A key=f replies=1 needed=2 code=quorum_impossible",
    ]


def test_a_request_can_go_to_just_enough_replicas() -> None:
    def asked(command: OperationCommand, **settings: Any) -> tuple[int, int]:
        state = TracedCluster(nodes=5, w=4, r=3, **settings).run(command).state("operation", "op1")
        return len(state.asked), state.needed

    assert asked(write("apple"), write_to="exact") == (4, 4)
    assert asked(write("apple", w=2), read_from="one", session="sticky") == (5, 2)
    assert asked(write("apple", w=2), write_to="exact", read_from="one", versions="ask") == (5, 3)
    assert asked(read(), read_from="exact") == (3, 3)
    assert asked(read(), read_from="one") == asked(read(read_from="one")) == (1, 1)
    assert asked(read(r=2), read_from="one") == (2, 2)


def test_a_copy_of_an_answer_counts_in_no_round() -> None:
    cluster = TracedCluster(versions="ask").run(lose("put_request", "n2 n3"), write("apple"), 4)
    assert cluster.trace(arrives("n1", "A", PutAck(operation="op1", key=KEY, round=1))) == []
    assert cluster.trace(arrives("n2", "A", GetReply(operation="op1", key=KEY, round=0, epoch=0))) == []


def test_a_late_answer_of_the_first_round_is_still_shown_after_the_ack_of_its_node() -> None:
    cluster = TracedCluster(versions="ask", w=3).run(
        hold("get_reply", "n3"), lose("put_request", "n2"), write("apple"), 4
    )
    assert cluster.trace(release, 1) == ["1 late_reply client=A node=n3"]


def test_answers_to_a_forgotten_operation_are_ignored() -> None:
    cluster = TracedCluster()
    fields: dict[str, Any] = {"operation": "op9", "key": KEY, "round": 1}
    for answer in (
        PutAck(**fields),
        RepairAck(**fields),
        GetReply(**fields, epoch=0),
        Refusal(request=PutRequest(**fields)),
    ):
        assert cluster.trace(arrives("n1", "A", answer)) == []


def test_a_retry_asks_the_nodes_that_refused_or_were_silent() -> None:
    cluster = TracedCluster(w=3, retries=1).run(Crash("n2"), lose("put_request", "n3"))
    assert cluster.trace(write("apple"), 100, Restart("n2"), 400, only="put_request retries outcome") == [
        "0 A > n1 n2 n3: put_request apple@1",
        "200 retries client=A attempt=2",
        "200 A > n2 n3: put_request apple@1",
        "400 outcome op1: timeout apple",
    ]


def test_refusals_only_end_the_last_attempt() -> None:
    cluster = TracedCluster(w=3, retries=2).run(Crash("n2"))
    assert cluster.trace(write("apple"), 700, only="outcome") == ["402 outcome op1: quorum_impossible apple"]


def test_a_retry_widens_a_sample_to_all_replicas() -> None:
    cluster = TracedCluster(read_from="one", retries=1).run(lose("get_request", "n1 n2 n3"), read(), 200)
    assert sorted(cluster.state("operation", "op1").asked) == ["n1", "n2", "n3"]


def test_a_reply_after_the_timeout_is_late_and_repairs_nothing() -> None:
    cluster = TracedCluster(read_repair="async", r=3).run(stored("n1", APPLE), hold("get_reply", "n3"), read(), 2)
    assert cluster.trace(198, release, 5) == [
        "198 outcome op1: timeout",
        "198 read_fails client=A key=f replies=2 needed=3 code=timeout",
        "199 late_reply client=A node=n3",
    ]


def test_only_the_oldest_concluded_operation_is_forgotten_at_the_limit() -> None:
    cluster = TracedCluster(nodes=2, r=1).run(lose("get_request", "n2"), Configure(timeout_us=SECOND), read(r=2))
    cluster.run(*[read(), 2] * OPERATIONS_KEPT)
    assert list(cluster.actor("A").driver.operations)[:2] == ["op1", "op3"]


def test_a_timestamp_comes_from_the_clock_but_is_never_used_twice() -> None:
    cluster = TracedCluster(versions="clock").run(
        5, Skew("A", 2 * MS), write("apple"), write("pear"), write("fig", timestamp_us=3)
    )
    assert [cluster.state("operation", name).version for name in ("op1", "op2", "op3")] == [
        Version(7000, "A"),
        Version(7001, "A"),
        Version(3, "A", tie=(3,)),
    ]


def test_a_writer_that_asks_does_not_repeat_its_own_version() -> None:
    cluster = TracedCluster(versions="ask").run(write("apple"), write("pear"), 4)
    assert cluster.disks() == ["pear@2"] * 3


def test_a_vector_write_supersedes_what_its_client_has_read_and_written() -> None:
    cluster = TracedCluster(versions="vector").run(write("apple", "B"), write("pear"), 2, write("plum"), 2)
    assert cluster.disks()[0] == "apple@1,plum@2"
    cluster.run(read(), 2, write("fig"), 2)
    assert cluster.records("n1") == (Record("fig", Version(3, "A"), "op5", (("A", 2), ("B", 1))),)


def test_a_client_learns_from_its_failed_write_but_not_from_a_failed_read() -> None:
    cluster = TracedCluster(versions="vector").run(write("apple", "B"), 2, Crash("n2"), Crash("n3"))
    cluster.run(read(), 2, write("pear"), 2, write("plum"), 2)
    assert cluster.disks()[0] == "apple@1,plum@2"


def test_a_writer_without_a_counter_continues_after_what_its_client_has_seen() -> None:
    seen = record("apple", 5, "A", context=(("A", 1), ("B", 9)))
    cluster = TracedCluster(versions="vector").run(stored("n1", seen), read(), 2, write("pear"), 2)
    assert cluster.disks()[0] == "pear@6"


def test_a_record_only_has_the_dates_and_the_tie_that_its_settings_need() -> None:
    def written(command: OperationCommand, **settings: Any) -> tuple[object, ...]:
        (result,) = TracedCluster(**settings).run(5, command, 1).records("n1")
        return result.deleted_us, result.expires_us, result.version.tie

    assert written(delete(), ties="cassandra") == written(delete(), versions="clock") == (UNSET, UNSET, ())
    assert written(write("apple"), tombstone_gc="timeout") == (UNSET, UNSET, ())
    assert written(delete(), tombstone_gc="timeout") == (5 * MS, UNSET, ())
    assert written(write("apple", ttl_us=9 * MS)) == (5 * MS, 14 * MS, ())
    assert written(delete(), versions="clock", ties="cassandra") == (5000, UNSET, (2, 5000, 5000, "∅", 1))
    assert written(write("apple", ttl_us=9 * MS), versions="clock", ties="cassandra") == (
        5000,
        14000,
        (1, 14000, 5000, "apple", 1),
    )
    assert written(write("apple"), versions="clock", ties="cassandra") == (UNSET, UNSET, (0, 0, 0, "apple", 1))


def test_a_compare_and_set_only_puts_if_it_finds_what_it_expects() -> None:
    cluster = TracedCluster(read_repair="blocking")
    assert cluster.trace(
        CompareAndSet("A", KEY, "pear", "apple"), 4, only="compares_first put_request not_applied"
    ) == [
        "0 compares_first client=A key=f asked=3 needed=2",
        "2 not_applied client=A key=f saw=",
    ]
    assert cluster.trace(
        stored("n1", APPLE), CompareAndSet("A", KEY, "pear"), 4, only="put_request repair_request not_applied"
    ) == ["2 not_applied client=A key=f saw=apple"]
    assert cluster.trace(CompareAndSet("A", KEY, "pear", "apple"), 4, only="put_request not_applied") == [
        "2 A > n1 n2 n3: put_request pear@1"
    ]
    assert [cluster.state("operation", name).applied for name in ("op1", "op2", "op3")] == [False, False, True]


def test_background_repair_updates_the_replicas_that_lag_even_after_a_late_reply() -> None:
    cluster = TracedCluster(read_repair="async").run(stored("n1", PEAR), stored("n2", APPLE), hold("get_reply", "n3"))
    assert cluster.trace(read(), 5, release, 5, only="outcome repairs repair_request repaired record") == [
        "2 outcome op1: quorum_reached pear",
        "2 repairs client=A node=n2 value=pear counter=2",
        "2 A > n2: repair_request pear@2",
        "3 record n2/f: pear@2",
        "6 repairs client=A node=n3 value=pear counter=2",
        "6 A > n3: repair_request pear@2",
        "7 record n3/f: pear@2",
    ]


def test_a_write_makes_no_read_repair() -> None:
    cluster = TracedCluster(read_repair="async", versions="ask").run(stored("n1", PEAR), Freeze("n3"))
    assert cluster.trace(write("plum"), 5, Thaw("n3"), 5, only="repair_request") == []


def test_a_blocking_repair_writes_back_to_just_enough_replicas_and_prefers_those_that_replied() -> None:
    cluster = TracedCluster(read_repair="blocking").run(stored("n1", PEAR), lose("get_request", "n2"))
    assert cluster.trace(read(), 5, only="writes_back repair_request repair_ack repaired read_ok record operation") == [
        "0 operation op1: pending, round 1, 0 of 2, asked n1,n2,n3",
        "2 operation op1: pending, round 1, 1 of 2, asked n1,n2,n3",
        "2 operation op1: pending, round 1, 2 of 2, asked n1,n2,n3",
        "2 writes_back client=A value=pear counter=2 have=1 needed=2",
        "2 operation op1: pending, round 2, 1 of 2, asked n1,n3",
        "2 A > n3: repair_request pear@2",
        "3 record n3/f: pear@2",
        "3 n3 > A: repair_ack pear@2",
        "4 operation op1: pending, round 2, 2 of 2, asked n1,n3",
        "4 repaired client=A node=n3",
        "4 read_ok client=A key=f value=pear counter=2 needed=2 winner=n1",
    ]


def test_a_blocking_repair_is_skipped_if_no_read_can_miss_the_value() -> None:
    cluster = TracedCluster(read_repair="blocking")
    assert cluster.trace(read(), 2, stored("n1 n2", PEAR), read(), 2, only="repair_request outcome") == [
        "2 outcome op1: quorum_reached",
        "4 outcome op2: quorum_reached pear",
    ]


def test_a_write_back_goes_to_another_replica_after_silence_or_a_refusal() -> None:
    cluster = TracedCluster(read_repair="blocking").run(stored("n1", PEAR), lose("repair_request", "n2"))
    assert cluster.trace(read(), 200, only="repair_request outcome") == [
        "2 A > n2: repair_request pear@2",
        "52 A > n3: repair_request pear@2",
        "54 outcome op1: quorum_reached pear",
    ]
    cluster = TracedCluster(read_repair="blocking").run(stored("n1", PEAR))
    assert cluster.trace(read(), 2, Crash("n2"), 200, only="repair_request outcome") == [
        "2 A > n2: repair_request pear@2",
        "4 A > n3: repair_request pear@2",
        "6 outcome op1: quorum_reached pear",
    ]


def test_no_repair_spreads_a_tombstone_that_may_be_purged() -> None:
    for mode in ("async", "blocking"):
        cluster = TracedCluster(read_repair=mode, tombstone_gc="timeout", gc_grace_us=0, auto_compaction=False)
        assert cluster.trace(stored("n1", record(TOMBSTONE, 2, deleted_us=0)), read(), 5, only="repair_request") == []


def test_a_silent_replica_gets_a_fallback_even_after_the_ok_of_a_write() -> None:
    cluster = TracedCluster(nodes=5, n=3, sloppy=True).run(Freeze("n3"), Crash("n4"))
    assert cluster.trace(write("apple"), 60, only="put_request write_fallback outcome hint") == [
        "0 A > n1 n2 n3: put_request apple@1",
        "2 outcome op1: quorum_reached apple",
        "50 write_fallback client=A node=n4 silent=n3",
        "50 A > n4: put_request apple@1 hint_for=n3",
        "52 write_fallback client=A node=n5 silent=n3",
        "52 A > n5: put_request apple@1 hint_for=n3",
        "53 hint n5/n3/f: apple@1",
    ]
    assert cluster.state("operation", "op1").fallbacks == {"n4": "n3", "n5": "n3"}


def test_a_read_only_needs_fallbacks_while_it_waits() -> None:
    cluster = TracedCluster(nodes=5, n=3, sloppy=True).run(Crash("n3"))
    assert cluster.trace(read(), 60, only="read_fallback") == []
    assert cluster.trace(Freeze("n2"), read(r=3), 60, only="read_fallback outcome") == [
        "2 read_fallback client=A node=n4 silent=n3",
        "50 read_fallback client=A node=n5 silent=n2",
        "52 outcome op2: quorum_reached",
    ]
    assert cluster.run(read(r=1), 2).timers("A") == []


def test_strict_quorums_use_no_fallbacks() -> None:
    cluster = TracedCluster(nodes=5, n=3).run(Crash("n2"), Freeze("n3"))
    assert cluster.trace(write("apple"), 2, only="put_request") == ["0 A > n1 n2 n3: put_request apple@1"]
    assert cluster.timers("A") == [(198, "AttemptTimeout")]


def test_a_refusal_from_an_earlier_round_brings_no_fallback() -> None:
    cluster = TracedCluster(nodes=4, n=3, sloppy=True, versions="ask").run(
        Crash("n3"), write("apple"), 1, Restart("n3")
    )
    assert cluster.trace(1, only="refused write_fallback") == ["1 refused client=A node=n3"]
    assert cluster.timers("A") == [(50, "SuspectDue"), (198, "AttemptTimeout")]


def test_the_copy_of_a_fallback_counts_for_a_blocking_read() -> None:
    cluster = TracedCluster(nodes=4, n=3, sloppy=True, read_repair="blocking").run(
        Crash("n2"), Crash("n3"), write("apple"), 5
    )
    assert cluster.trace(read(), 10, only="repair_request outcome") == ["4 outcome op2: quorum_reached apple"]


def test_a_pending_write_also_goes_to_a_new_replica() -> None:
    cluster = TracedCluster().run(lose("put_request", "n2 n3"), write("apple", key=MOVING_KEY), 2)
    assert cluster.trace(Configure(retries=1), only="operation put_request") == []
    assert cluster.trace(AddNode(), 5, only="put_request outcome") == [
        "0 A > n4: put_request apple@1",
        "2 outcome op1: quorum_reached apple",
    ]


def test_a_pending_write_is_ok_as_soon_as_the_old_quorum_no_longer_matters() -> None:
    cluster = TracedCluster().run(
        hold("gossip_digest", "n1"), lose("put_request", "n2 n3"), write("apple", key=MOVING_KEY), AddNode()
    )
    assert cluster.trace(10, release, 5, only="outcome") == ["12 outcome op1: quorum_reached apple"]


def test_a_pending_read_starts_over_with_the_new_replicas_and_ignores_old_replies() -> None:
    cluster = TracedCluster().run(
        stored("n2", PEAR, key=MOVING_KEY), hold("get_reply", "n1 n3"), read(key=MOVING_KEY), 2
    )
    assert cluster.trace(AddNode(), 2, only="get_request") == ["2 A > n1 n3 n4: get_request"]
    assert cluster.trace(lose("gossip_push", "n1 n3 n4"), release, 5, only="reply reply_empty read_empty read_ok") == [
        "2 reply_empty client=A node=n1 have=1 needed=2",
        "2 reply_empty client=A node=n3 have=2 needed=2",
        "2 read_empty client=A key=i needed=2",
    ]
    assert [answer.node for answer in cluster.state("operation", "op1").answers] == ["n1", "n3", "n4"]


def test_a_write_that_is_still_asking_starts_over_with_the_new_replicas() -> None:
    cluster = TracedCluster(versions="ask").run(lose("get_request", "n2 n3 n4"), write("apple", key=MOVING_KEY), 2)
    assert cluster.trace(AddNode(), 2, only="get_request") == ["2 A > n1 n3 n4: get_request"]


def test_a_finished_read_is_left_alone_when_replicas_change() -> None:
    cluster = TracedCluster().run(hold("get_request", "n3"), read(key=MOVING_KEY), 2)
    assert cluster.trace(AddNode(), 5, release, 5, only="get_request late_reply") == ["7 late_reply client=A node=n3"]


def test_during_a_change_only_writes_and_write_backs_involve_the_new_replicas() -> None:
    cluster = TracedCluster(read_repair="blocking").run(read(), 2, lose("gossip_digest", "n1 n2 n3"), AddNode())
    assert cluster.trace(
        stored("n1 n2", APPLE, key=MOVING_KEY), read(key=MOVING_KEY), 5, only="get_request repair_request"
    ) == [
        "0 A > n1 n3 n2: get_request",
        "2 A > n3: repair_request apple@1",
    ]
    assert cluster.trace(write("pear", key=MOVING_KEY), only="put_request") == ["0 A > n1 n3 n2 n4: put_request pear@1"]


def test_an_own_quorum_only_applies_to_the_n_that_it_was_chosen_for() -> None:
    cluster = TracedCluster().run(
        read(), 2, lose("gossip_digest", "n1 n2 n3"), Configure(n=1, w=1, r=1), write("apple", w=1)
    )
    assert cluster.state("operation", "op2").needed == 2


def test_a_sample_is_not_widened_by_a_refusal() -> None:
    cluster = TracedCluster(read_from="one").run(Crash("n1"), Crash("n2"), Crash("n3"), read(), 5)
    assert len(cluster.state("operation", "op1").asked) == 1


def test_a_write_back_that_has_timed_out_asks_no_one_else() -> None:
    cluster = TracedCluster(read_repair="blocking", suspect_after_us=SECOND).run(
        stored("n1", PEAR), hold("repair_request", "n2"), read(), 205
    )
    assert cluster.trace(Crash("n2"), release, 5, only="repair_request") == []


def test_nothing_waits_for_a_replica_whose_fallback_has_answered() -> None:
    cluster = TracedCluster(nodes=4, n=3, sloppy=True).run(Freeze("n3"), write("apple"), 55)
    assert cluster.timers("A") == []


def test_a_refused_background_repair_is_reported_while_replies_are_missing() -> None:
    cluster = TracedCluster(read_repair="async").run(stored("n1", PEAR), Freeze("n3"), read(), 2, Crash("n2"))
    assert cluster.trace(5, only="refused") == ["2 refused client=A node=n2"]


def test_a_read_that_starts_over_forgets_its_winner() -> None:
    cluster = TracedCluster().run(
        stored("n2", PEAR, key=MOVING_KEY), lose("get_reply", "n1 n3"), read(key=MOVING_KEY), 2
    )
    cluster.run(stored("n2", key=MOVING_KEY), release, AddNode(), 10)
    state = cluster.state("operation", "op1")
    assert (state.outcome, state.winner) == ("ok", None)


def test_a_write_that_has_asked_first_shows_no_winner() -> None:
    cluster = TracedCluster(versions="ask").run(stored("n1", APPLE), write("pear"), 5)
    assert cluster.state("operation", "op1").winner is None


def test_a_reply_during_the_write_back_no_longer_counts_for_the_read() -> None:
    cluster = TracedCluster(r=1, read_repair="blocking").run(stored("n1", APPLE), stored("n3", PEAR))
    assert cluster.trace(read(), 5, only="read_ok") == [
        "4 read_ok client=A key=f value=apple counter=1 needed=1 winner=n1"
    ]


def test_each_key_has_its_own_timestamps() -> None:
    cluster = TracedCluster(versions="clock").run(5, write("apple"), write("pear", key="other"), 5)
    assert cluster.disks("other")[0] == "pear@5000"


def test_a_timestamp_has_no_writer_if_values_break_ties() -> None:
    assert (
        TracedCluster(versions="clock", ties="cassandra").run(write("apple"), 5).records("n1")[0].version.writer == ""
    )


def test_a_client_does_not_forget_what_it_has_seen_when_a_read_finds_less() -> None:
    cluster = TracedCluster(versions="vector", r=1).run(write("apple"), 2, Wipe("n1"), read(), 2, write("pear"), 2)
    assert cluster.disks() == ["pear@2"] * 3


def test_a_write_back_needs_a_quorum_of_the_new_replicas_too() -> None:
    cluster = TracedCluster(read_repair="blocking").run(
        read(), 2, lose("gossip_digest", "n1 n2 n3"), AddNode(), Crash("n3")
    )
    assert cluster.trace(stored("n1 n2", APPLE, key=MOVING_KEY), read(key=MOVING_KEY), 10, only="record outcome") == [
        "0 record n1/i: apple@1",
        "0 record n2/i: apple@1",
        "5 record n4/i: apple@1",
        "6 outcome op2: quorum_reached apple",
    ]


def test_a_write_that_has_started_over_still_puts() -> None:
    cluster = TracedCluster(versions="ask").run(lose("get_request", "n2 n3"), write("apple", key=MOVING_KEY), 2)
    assert cluster.trace(AddNode(), 10, only="put_request") == ["4 A > n1 n3 n4: put_request apple@1"]


def test_a_coordinator_does_not_spread_a_tombstone_of_a_key_that_is_repaired() -> None:
    cluster = TracedCluster(strategy="coordinator", read_repair="async", tombstone_gc="repair", auto_compaction=False)
    cluster.run(delete(), 5, SkipTime(11 * DAY), Repair(), 10, Compact("n2"))
    assert cluster.trace(read(), 5, only="repair_request") == []
