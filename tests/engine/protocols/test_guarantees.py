"""What each protocol says about a cluster: which needs it lacks, how many crashes it survives, and why."""

from functools import partial
from typing import Any

from engine.cluster import protocol_of
from engine.model.changes import ClusterState
from engine.model.guarantees import KEPT_DISKS, Guarantee, Guarantees, Rule
from engine.model.units import MS
from engine.protocols.quorum.guarantees import LEADERLESS, delete_rules, merge_rules
from engine.protocols.sessions import session_rules
from tests.support.traces import settings_of

quorum = settings_of
leader = partial(settings_of, strategy="leader")
electing = partial(leader, failover_us=50 * MS)


def levels(write_level: str = "QUORUM", read_level: str = "QUORUM", **settings: Any) -> ClusterState:
    return settings_of(strategy="cassandra", write_level=write_level, read_level=read_level, **settings)


local_quorums = partial(levels, "LOCAL_QUORUM", "LOCAL_QUORUM", copies=(3, 3))


def table(settings: ClusterState) -> Guarantees:
    guarantees = protocol_of(settings).guarantees
    assert guarantees is not None
    return guarantees


def lacks(guarantee: Guarantee, settings: ClusterState) -> str:
    return " ".join(table(settings).lacks(guarantee, settings))


def availability(settings: ClusterState) -> tuple[int, int, str]:
    """Return how many crashes reads and writes survive, and the reason."""
    crashes = table(settings).survives(settings)
    return crashes.reads, crashes.writes, table(settings).reason("availability", settings)


def reason(guarantee: Guarantee, settings: ClusterState) -> str:
    return table(settings).reason(guarantee, settings)


def risk(guarantee: Guarantee, need: str, settings: ClusterState) -> tuple[str, bool]:
    return table(settings).risk(guarantee, need, settings)


def caveats(settings: ClusterState) -> set[str]:
    return {name for name, caveat in table(settings).caveats.items() if caveat.applies_to(settings)}


def test_linearizable_quorums_have_five_needs() -> None:
    assert lacks("linearizability", quorum(read_repair="blocking")) == ""
    assert lacks("linearizability", quorum(read_repair="async", versions="counter")) == "write_back"
    assert (
        lacks("linearizability", quorum(w=1, sloppy=True, read_from="one", versions="clock"))
        == "overlap strict_quorums read_quorum ask_first write_back"
    )


def test_a_read_sees_a_write_if_it_cannot_avoid_its_replicas() -> None:
    assert lacks("fresh_reads", quorum(versions="vector", sloppy=True)) == ""
    assert lacks("fresh_reads", quorum(sloppy=True, write_to="exact")) == "strict_quorums"
    assert lacks("fresh_reads", quorum(read_from="one", w=3)) == ""
    assert lacks("fresh_reads", quorum(read_from="one", w=1, session="version")) == "overlap read_quorum"


def test_monotonic_reads_need_a_write_back_all_replicas_or_a_session() -> None:
    assert lacks("monotonic_reads", quorum(r=3)) == lacks("monotonic_reads", quorum(session="version")) == ""
    assert lacks("monotonic_reads", quorum(r=3, read_from="one")) == "read_quorum write_back"
    assert lacks("monotonic_reads", quorum(r=1, read_from="one", session="sticky")) == "write_back"
    assert [reason("monotonic_reads", quorum(r=r)) for r in (2, 3)] == ["repairs", "asks_all"]
    assert [table(quorum()).needs["one_value"].is_met(quorum(versions=versions)) for versions in ("ask", "vector")] == [
        True,
        False,
    ]


def test_no_write_is_lost_with_vectors_or_one_source_of_versions() -> None:
    one_clock = partial(quorum, nodes=1, strategy="coordinator", versions="clock")
    for settings in (quorum(), quorum(w=1, versions="vector"), quorum(w=1, versions="counter"), one_clock()):
        assert lacks("no_lost_writes", settings) == ""
        assert "wrong_clock" not in caveats(settings)
    for settings in (one_clock(nodes=2), one_clock(strategy="client"), one_clock(timestamps="client")):
        assert lacks("no_lost_writes", settings) == "ask_first"
        assert "wrong_clock" in caveats(settings)
    assert lacks("no_lost_writes", quorum(w=1)) == "overlap"


def test_a_delete_stays_if_it_is_on_a_replica_and_not_purged_by_timeout() -> None:
    assert lacks("stays_deleted", quorum()) == lacks("stays_deleted", quorum(tombstone_gc="repair")) == ""
    assert (
        lacks("stays_deleted", quorum(tombstone_gc="timeout", n=2, sloppy=True)) == "purges_after_repair strict_quorums"
    )
    assert lacks("stays_deleted", levels("ANY")) == "purges_after_repair on_replica"


def test_changes_count_once_with_a_crdt_and_no_second_coordinator() -> None:
    counter = partial(quorum, datatype="counter")
    for settings in (counter(retries=1), counter(merge="timestamps"), levels("ANY", datatype="counter")):
        assert lacks("changes_count_once", settings) == ""
    assert lacks("changes_count_once", counter(strategy="coordinator", retries=1, merge="lww")) == "crdt one_sum"
    assert lacks("changes_count_once", levels("ANY", datatype="set", merge="timestamps")) == "crdt on_replica"


def test_convergence_needs_gossip_or_heartbeats() -> None:
    assert [lacks("convergence", settings) for settings in (quorum(), levels(), leader())] == [
        "gossip",
        "gossip",
        "heartbeats",
    ]
    for settings in (quorum(gossip_every_us=MS), leader(gossip_every_us=MS), electing()):
        assert lacks("convergence", settings) == ""


def test_some_rules_cover_more_or_fewer_faults_than_usual() -> None:
    def differences(settings: ClusterState) -> list[str]:
        return [
            f"{rule.guarantee} with {rule.needs[0]}: {' '.join(sorted({*rule.faults} ^ {*KEPT_DISKS}))}"
            for rule in table(settings).rules
            if rule.faults != KEPT_DISKS
        ]

    assert differences(quorum()) == [
        "monotonic_reads with session: broken_rules lost_disks",
        "read_your_writes with session: broken_rules lost_disks",
        "stays_deleted with purges_after_repair: member_changes skipped_days",
        "stays_deleted with keeps_tombstones: skipped_days",
        "convergence with gossip: lost_disks",
    ]
    assert differences(leader()) == [
        "linearizability with leader_reads: lost_disks",
        "monotonic_reads with leader_reads: lost_disks",
        "fresh_reads with leader_reads: lost_disks",
        "monotonic_reads with session: lost_disks promotions",
        "read_your_writes with session: lost_disks promotions",
        "convergence with heartbeats: promotions",
    ]
    assert differences(levels())[-2:] == [
        "one_winner with one_majority: member_changes",
        "convergence with gossip: lost_disks",
    ]


def test_a_caveat_only_applies_with_its_settings() -> None:
    assert caveats(quorum()) == {"unseen_write", "early_expiry", "racing_conditions"}
    assert caveats(quorum(read_repair="blocking")) == caveats(quorum(r=3)) == {"early_expiry", "racing_conditions"}
    assert caveats(quorum(datatype="set", tombstone_gc="repair")) == {"late_write"}
    hinted = partial(quorum, nodes=5, n=3, sloppy=True, tombstone_gc="timeout", datatype="set")
    assert caveats(hinted()) == {"expired_hints"}
    assert caveats(hinted(w=3)) == caveats(hinted(sloppy=False)) == caveats(hinted(tombstone_gc="never")) == set()
    assert caveats(levels(versions="clock", copies=(3, 3))) == {"wrong_clock", "early_expiry", "unfinished_proposal"}
    assert caveats(levels("ONE", "LOCAL_SERIAL", tombstone_gc="timeout")) == {
        "unseen_write",
        "early_expiry",
        "expired_proposal",
    }
    assert caveats(levels("ONE", "LOCAL_SERIAL", copies=(2, 1))) == {
        "unseen_write",
        "early_expiry",
        "local_serial_read",
    }


def test_a_session_has_an_exception_if_a_new_leader_can_lack_a_write() -> None:
    session = partial(electing, nodes=5, w=3, session="version")
    assert caveats(session()) == caveats(session(nodes=3)) == {"two_leaders"}
    for safe in ({"nodes": 2, "w": 1}, {"failover_us": 0}, {"versions": "counter"}, {"session": "none"}):
        assert caveats(session(**safe)) == set()

    can_break = table(session()).caveats["two_leaders"].can_break
    for guarantee in ("monotonic_reads", "read_your_writes"):
        assert can_break(guarantee, session())
        assert can_break(guarantee, session(confirmed_reads=True, follower_reads=True))
        assert not can_break(guarantee, session(confirmed_reads=True))
    assert can_break("read_your_writes", session(confirmed_reads=True, w=2))
    assert not can_break("monotonic_reads", session(confirmed_reads=True, w=2))


def test_quorums_survive_the_crashes_of_the_replicas_that_they_can_do_without() -> None:
    assert availability(quorum(nodes=7, n=5, w=2, r=4, versions="clock")) == (1, 3, "enough_left")
    assert availability(quorum(nodes=5, w=2, r=4, read_from="one")) == (0, 1, "reads_stop")
    assert availability(quorum(nodes=5, w=4, r=2, read_repair="blocking")) == (1, 1, "enough_left")
    assert availability(quorum(nodes=7, n=3, r=3, sloppy=True, read_repair="blocking")) == (4, 4, "fallbacks")
    assert availability(quorum(nodes=7, n=3, r=1, sloppy=True, read_repair="blocking")) == (0, 5, "reads_stop")
    assert availability(quorum(nodes=5, r=4, read_repair="blocking")) == (1, 1, "enough_left")
    assert [table(quorum()).replies(quorum(read_from=mode)) for mode in ("one", "all")] == [1, 2]


def test_a_request_to_just_enough_replicas_only_survives_a_crash_if_it_can_ask_others() -> None:
    exact = partial(quorum, read_from="exact", write_to="exact")
    assert availability(exact()) == (0, 0, "both_stop")
    assert availability(exact(session="sticky")) == (1, 0, "writes_stop")
    assert availability(exact(retries=1)) == availability(exact(sloppy=True)) == (1, 1, "enough_left")


def test_sloppy_quorums_are_only_a_risk_with_enough_nodes() -> None:
    def is_risk(guarantee: Guarantee, **settings: Any) -> bool:
        return risk(guarantee, "strict_quorums", quorum(n=3, sloppy=True, **settings))[1]

    assert [is_risk("monotonic_reads", nodes=nodes, w=3) for nodes in (3, 4)] == [False, True]
    assert [is_risk("fresh_reads", nodes=4, w=w, versions="clock") for w in (3, 2)] == [False, True]
    assert [is_risk("no_lost_writes", w=3, versions=versions) for versions in ("ask", "clock")] == [False, True]


def test_only_a_lost_write_is_blamed_on_versions() -> None:
    assert (
        risk("no_lost_writes", "overlap", quorum())
        == risk("no_lost_writes", "ask_first", levels(nodes=2))
        == ("outranked", True)
    )
    assert risk("no_lost_writes", "ask_first", quorum(versions="clock")) == ("clocks", True)
    assert risk("no_lost_writes", "ask_first", levels(nodes=1, versions="clock")) == ("clocks", False)
    assert risk("fresh_reads", "overlap", quorum()) == ("overlap", True)
    assert risk("monotonic_reads", "write_back", quorum()) == ("write_back", True)


def test_a_leader_is_linearizable_if_it_never_changes_or_confirms_reads_and_knows_all_writes() -> None:
    assert lacks("linearizability", leader(w=1)) == lacks("linearizability", electing(confirmed_reads=True)) == ""
    assert lacks("linearizability", electing(confirmed_reads=True, w=1)) == "same_leader"
    assert lacks("linearizability", electing(follower_reads=True)) == "leader_reads same_leader"
    assert [lacks("no_lost_writes", settings) for settings in (leader(w=1), electing(w=1))] == ["", "leader_knows_all"]


def test_follower_reads_are_fresh_if_every_node_has_every_write() -> None:
    assert [lacks("fresh_reads", leader(follower_reads=True, w=w)) for w in (2, 3)] == ["leader_reads", ""]
    assert [lacks("monotonic_reads", leader(follower_reads=True, nodes=nodes)) for nodes in (2, 1)] == [
        "leader_reads",
        "",
    ]
    assert reason("fresh_reads", leader(w=3)) == "everywhere"
    assert reason("monotonic_reads", electing(w=3, confirmed_reads=True)) == "confirmed"
    assert reason("fresh_reads", electing()) == reason("fresh_reads", leader(confirmed_reads=True)) == "one_leader"


def test_a_leader_only_survives_crashes_with_elections() -> None:
    assert availability(leader()) == (0, 0, "no_election")
    assert availability(electing(nodes=5, w=4)) == (2, 1, "election")
    assert availability(electing(w=3, follower_reads=True)) == (2, 0, "writes_stop")


def test_a_failover_is_only_a_risk_if_a_minority_can_be_cut_off() -> None:
    assert risk("fresh_reads", "same_leader", electing()) == ("same_leader", True)
    assert risk("fresh_reads", "same_leader", electing(nodes=2)) == ("same_leader", False)
    confirming = partial(electing, confirmed_reads=True)
    assert risk("fresh_reads", "same_leader", confirming(w=1)) == ("leader_knows_all", True)
    assert risk("fresh_reads", "same_leader", confirming(nodes=4, w=2)) == ("leader_knows_all", False)
    assert risk("fresh_reads", "same_leader", confirming(follower_reads=True)) == ("same_leader", True)
    assert risk("fresh_reads", "leader_reads", confirming()) == ("leader_reads", True)


def test_local_quorums_only_overlap_within_a_data_center() -> None:
    assert lacks("fresh_reads", levels(versions="vector")) == ""
    assert lacks("fresh_reads", local_quorums()) == "levels_overlap"
    assert lacks("monotonic_reads", local_quorums(read_repair="blocking")) == "reads_overlap"
    assert risk("fresh_reads", "levels_overlap", local_quorums()) == ("other_datacenter", True)
    assert risk("monotonic_reads", "reads_overlap", local_quorums()) == ("changes_datacenter", True)
    assert risk("monotonic_reads", "write_back", local_quorums()) == ("write_back", True)


def test_other_levels_miss_each_other_everywhere() -> None:
    assert risk("monotonic_reads", "reads_overlap", levels("ALL", "ONE")) == ("reads_overlap", True)
    assert risk("fresh_reads", "levels_overlap", levels("LOCAL_ONE", "LOCAL_QUORUM", copies=(3, 1))) == (
        "overlap",
        True,
    )
    assert risk("fresh_reads", "levels_overlap", levels("ANY", "ALL")) == ("only_hint", False)
    assert risk("fresh_reads", "levels_overlap", levels("ANY", "ALL", nodes=4, n=3)) == ("only_hint", True)


def test_a_read_needs_no_blocking_repair_if_it_asks_all_or_is_serial_and_repairs() -> None:
    for settings in (levels("ONE", "ALL"), levels("ONE", "SERIAL", read_repair="async")):
        assert lacks("monotonic_reads", settings) == ""
    for settings in (levels("ONE", "SERIAL"), levels(read_repair="async")):
        assert lacks("monotonic_reads", settings) == "write_back"
    assert [reason("monotonic_reads", levels("ONE", level)) for level in ("ALL", "QUORUM")] == ["asks_all", "repairs"]


def test_levels_lose_no_write_with_an_overlap_a_counter_or_vectors() -> None:
    for settings in (levels(), levels("ONE", versions="counter"), levels("ANY", versions="vector")):
        assert lacks("no_lost_writes", settings) == ""
    assert lacks("no_lost_writes", levels("ONE")) == "levels_overlap"


def test_local_paxos_has_one_winner_only_if_one_data_center_has_copies() -> None:
    assert lacks("one_winner", levels(copies=(1, 1))) == ""
    assert lacks("one_winner", levels(copies=(1, 0), sizes=(1, 1), serial_level="LOCAL_SERIAL")) == ""
    assert lacks("one_winner", levels(copies=(1, 1), serial_level="LOCAL_SERIAL")) == "one_majority"


def test_the_numbers_of_a_level_are_those_of_the_worst_data_center_with_copies() -> None:
    cassandra = table(levels())
    assert cassandra.copies(local_quorums(copies=(5, 3, 0), sizes=(5, 3, 1))) == 2
    assert (cassandra.copies(levels("ALL")), cassandra.copies(levels("ANY"))) == (3, 0)
    assert (cassandra.replies(levels("ALL")), cassandra.shared(levels("ALL"))) == (2, 2)
    assert cassandra.shared(levels("ANY", "ALL")) == 0
    assert [cassandra.is_possible(levels("THREE", "ONE", nodes=nodes)) for nodes in (2, 3)] == [False, True]


def test_levels_survive_crashes_while_replicas_and_local_coordinators_are_left() -> None:
    assert availability(levels("ONE")) == (1, 1, "enough_left")
    assert availability(levels("ONE", versions="clock", detect_after_us=MS)) == (1, 2, "once_detected")
    assert availability(levels("THREE", "THREE", nodes=2)) == (0, 0, "both_stop")
    assert availability(levels("ONE", "ONE", copies=(3, 2), versions="clock")) == (1, 1, "local_coordinator")
    assert availability(local_quorums(copies=(3, 2))) == (0, 0, "small_datacenter")


def test_a_data_center_can_fail_if_no_level_needs_it() -> None:
    survives = table(levels()).survives_datacenter
    assert survives(local_quorums())
    assert survives(levels(copies=(1, 1, 1)))
    assert not survives(levels("ONE", copies=(3, 3)))
    assert not survives(levels("EACH_QUORUM", "ONE", copies=(3, 3)))
    assert not survives(local_quorums(copies=(3, 0), sizes=(3, 1)))


def test_each_protocol_suggests_its_stricter_settings() -> None:
    assert table(quorum()).options(3, [1, 2]) == {
        "w": [1, 2],
        "r": [1, 2],
        "sloppy": [False],
        "read_from": ["all"],
        "write_to": ["all"],
        "read_repair": ["blocking"],
        "versions": ["ask"],
    }
    assert table(leader()).options(3, [1, 2]) == {
        "w": [1, 2, 3],
        "follower_reads": [False],
        "failover_us": [0, 50000],
        "confirmed_reads": [True],
    }
    assert table(levels()).options(3, [1, 2]) == {
        "read_level": ["QUORUM", "LOCAL_QUORUM", "EACH_QUORUM", "ONE", "ALL"],
        "write_level": ["QUORUM", "LOCAL_QUORUM", "EACH_QUORUM", "ONE", "ALL"],
        "read_repair": ["blocking"],
        "versions": ["ask"],
    }


def test_only_a_blocking_repair_makes_reads_depend_on_more_than_r_replicas() -> None:
    assert availability(quorum(r=1)) == (2, 1, "enough_left")


def test_the_reason_for_availability_follows_the_operation_that_stops_first() -> None:
    assert availability(levels("ONE", copies=(3,), versions="clock")) == (1, 2, "enough_left")
    assert availability(levels("ALL", copies=(3, 3))) == (2, 0, "writes_stop")


def test_protocols_share_their_rules_for_sessions_deletes_and_merges() -> None:
    def rows(rules: tuple[Rule, ...]) -> list[str]:
        assert {rule.strategies for rule in rules} == {("leader",)}
        return [f"{rule.guarantee} of a {rule.datatype}: {' '.join(rule.needs)}" for rule in rules]

    assert rows(session_rules(("leader",), "one_value")) == [
        "monotonic_reads of a register: session one_value",
        "read_your_writes of a register: session one_value",
    ]
    assert rows(delete_rules(("leader",), "on_replica")) == [
        "stays_deleted of a register: purges_after_repair on_replica",
        "stays_deleted of a register: keeps_tombstones",
    ]
    assert rows(merge_rules(("leader",))) == [
        "changes_count_once of a counter: crdt one_sum",
        "changes_count_once of a set: crdt",
    ]
    assert {*session_rules(("leader",))} <= {*table(leader()).rules}
    shared_rules = {*session_rules(LEADERLESS, "one_value"), *delete_rules(LEADERLESS, "strict_quorums")}
    assert shared_rules <= {*table(quorum()).rules}


def test_any_is_only_to_blame_if_one_would_overlap() -> None:
    assert risk("fresh_reads", "levels_overlap", levels("ANY", "QUORUM")) == ("overlap", True)
    assert table(levels()).shared(levels("ALL", "ONE")) == 1
