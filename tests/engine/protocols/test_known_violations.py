"""The plans with which each protocol breaks a guarantee. The tests of the card run them on random clusters."""

from functools import partial
from itertools import groupby
from typing import Any

import pytest
from msgspec import structs

from engine.cluster import protocol_of
from engine.model.commands import Partition, SkipTime
from engine.model.datacenters import lay_out
from engine.model.guarantees import Attempt, Guarantee
from engine.model.plans import Gap, Intercept, Overlapping, Plan, PlanStep
from engine.model.units import DAY, MS
from engine.protocols.quorum.tombstones import position
from tests.support.traces import settings_of


def plans_for(
    guarantee: Guarantee, reason: str = "", caveat: str | None = None, seed: int = 1, **changes: Any
) -> list[str]:
    """Describe the plans for a cluster whose first n nodes are the replicas.

    Its writes reach the second replica first, and its reads the last one, so that a plan can't confuse the two.
    """
    settings = settings_of(**changes)
    replicas = tuple(f"n{number + 1}" for number in range(settings.n))

    def recipients(plan: Plan, kind: str, operation: str) -> list[str]:
        assert position(operation) <= len(plan)
        assert kind in ("put_request", "get_request")
        if attempt.reason == "never":
            return []
        return [*replicas[1:], replicas[0]] if kind == "put_request" else [*reversed(replicas)]

    guarantees = protocol_of(settings).guarantees
    assert guarantees is not None
    attempt = Attempt(guarantee, reason, caveat, settings, ("A", "B"), replicas, seed, recipients)
    return [describe(plan) for plan in guarantees.known_violations(attempt)]


with_leader = partial(plans_for, strategy="leader", failover_us=10 * MS)
with_levels = partial(plans_for, strategy="cassandra", detect_after_us=MS)


def describe(plan: Plan) -> str:
    """Return a plan in short. A number is a wait in ms, and a bar is a partition.

    "background" stands for the messages of hints and gossip, and "values" for these plus puts and read repairs.
    """
    phrases: list[str] = []
    for is_intercept, group in groupby(plan, key=lambda step: isinstance(step, Intercept)):
        steps = list(group)
        phrases += describe_intercepts(steps) if is_intercept else map(describe_step, steps)
    return ", ".join(phrases)


def describe_intercepts(steps: list[Any]) -> list[str]:
    kinds: dict[tuple[str, str], list[str]] = {}
    for step in steps:
        kind = step.type.removesuffix("_request")
        kinds.setdefault((step.action.__name__, step.target), []).append(
            f"{step.operation}:{kind}" if step.operation else kind
        )
    targets: dict[str, list[str]] = {}
    for (action, target), names in kinds.items():
        text = " ".join(names).replace("handoff gossip_delta gossip_push", "background")
        targets.setdefault(f"{action} {text.replace('put repair background', 'values')}", []).append(target)
    return [f"{text} to {' '.join(nodes)}" for text, nodes in targets.items()]


def describe_step(step: PlanStep) -> str:
    match step:
        case Gap():
            return str(step.us / MS).removesuffix(".0")
        case SkipTime():
            return f"{step.duration_us / DAY:g} days"
        case Overlapping():
            return f"begin {describe_step(step.operation)}"
        case Partition():
            return " | ".join(" ".join(group) for group in step.groups)
    assert getattr(step, "key", "x") == "x"
    fields = [str(value) for value in structs.astuple(step) if value not in (None, "x", "kept") and value is not False]
    return " ".join([type(step).__name__, *fields])


def test_quorums_stop_if_a_node_that_they_need_crashes() -> None:
    assert plans_for("availability", nodes=4) == [
        "Write A apple, Crash n2, 1, Write A pear",
        "Write A apple, Crash n4, 1, Read B",
        "Write A apple, Crash n4, 1, Write A pear, Read B",
    ]


def test_quorums_miss_a_write_that_is_kept_from_the_read() -> None:
    assert plans_for("fresh_reads") == ["Write A apple, Hold values to n3 n2, Write A pear, Read B"]
    assert plans_for("fresh_reads", read_from="one") == ["Write A apple, Hold values to n3, Write A pear, Read B"]


def test_quorums_lose_the_only_copy_with_its_disk() -> None:
    assert plans_for("no_lost_writes", "one_copy", w=1) == [
        "Write A apple, Drop values to n1 n3, Write A pear, Wipe n2"
    ]


def test_quorums_lose_a_write_to_the_clock_that_gives_the_timestamp() -> None:
    assert plans_for("no_lost_writes", versions="clock", strategy="coordinator") == [
        "Skew n1 50000, 1, Write B apple n1, Write A pear, Read B 3"
    ]
    client_clock = plans_for("no_lost_writes", versions="clock")
    assert client_clock == ["Skew B 50000, 1, Write B apple, Write A pear, Read B 3"]
    assert plans_for("no_lost_writes", versions="clock", strategy="coordinator", timestamps="client") == client_clock


def test_quorums_lose_a_write_that_misses_the_latest_version() -> None:
    assert plans_for("no_lost_writes", w=1) == [
        "Hold op1:put to n3 n2, Write B apple, Write A pear, Read B 3",
        "Hold op1:put background to n1 n3, Hold op2:get to n2, Write B apple, Write A pear, Read B 3",
    ]


def test_a_quorum_read_goes_back_after_a_partial_write() -> None:
    assert plans_for("monotonic_reads") == [
        "Write A apple, Hold values to n3 n2, begin Write A pear, 7, Hold op3:get to n3, Read B, Read B"
    ]
    assert plans_for("monotonic_reads", read_from="exact", write_to="exact") == [
        "Write A apple, Hold values to n3 n2, begin Write A pear, 7, Read B, Read B",
        "Write A apple, Write A pear, Read B, Hold op4:get to n2 n3 n1, Read B",
    ]
    assert plans_for("monotonic_reads", nodes=5, n=4, r=2, sloppy=True)[1:] == [
        "Write A apple, Hold values to n4 n5, begin Write A pear, 7, Read B, Hold op4:get to n1 n2 n3, Read B"
    ]


def test_a_partition_helps_if_there_are_coordinators_on_both_sides() -> None:
    assert plans_for("monotonic_reads", strategy="coordinator", nodes=4, r=2)[1:] == [
        "Write A apple, n4 n3 | n1 n2, 1, begin Write A pear n1, 7, Read B n1, Read B n4"
    ]
    assert len(plans_for("monotonic_reads", strategy="coordinator", r=3)) == 1


def test_a_sticky_read_goes_back_when_its_replica_crashes() -> None:
    assert plans_for("monotonic_reads", session="sticky")[1:] == [
        "Write A apple, Hold values to n1 n2, begin Write A pear, 7, Read B, Crash n3, 1, Read B"
    ]
    assert plans_for("monotonic_reads", session="sticky", read_repair="blocking")[2:] == [
        "Write A apple, Hold values to n1, begin Write A pear, 7, Read B, Crash n3, 1, Read B",
        "Write A apple, Hold values to n2, begin Write A pear, 7, Read B, Crash n3, 1, Read B",
    ]


def test_a_delete_is_undone_by_a_replica_that_missed_it() -> None:
    assert plans_for("stays_deleted", copies=(3,)) == [
        "Write A apple, 7, Crash n3, 1, Delete A, 7, 11 days, 1, Restart n3, 1, Repair, 7, Read B",
        "Write A apple, 7, Crash n1, 1, Delete A, 7, 11 days, 1, Restart n1, 1, Repair, 7, Read B",
        "Write A apple, 7, Drop op2:values to n3, Delete A, 7, 11 days, 1, Repair, 7, Read B",
    ]
    assert with_levels("stays_deleted") == plans_for("stays_deleted")
    assert plans_for("stays_deleted", copies=(2, 2), auto_compaction=False, gc_grace_us=365 * DAY)[2:-1] == [
        "Write A apple, 19, Crash n3, 1, Delete A, 19, 366 days, 1, Compact, 1, Restart n3, 1, Repair, 19, Read B"
    ]


def test_a_value_expires_early_on_fast_clocks() -> None:
    assert plans_for("monotonic_reads", caveat="early_expiry", nodes=1) == [
        "Write A apple 10000000, 7, Read B, Skew n1 30000000, 1, Read B"
    ]
    assert with_levels("fresh_reads", caveat="early_expiry", nodes=1) == [
        "Write A apple 10000000, 7, Skew n1 30000000, 1, Read B"
    ]


def test_hints_expire_while_the_replicas_are_away() -> None:
    assert plans_for("no_lost_writes", caveat="expired_hints", n=2, w=1) == [
        "Crash n1, Crash n2, Write A apple, 7, 11 days, 1, Restart n1, Restart n2, 7, Read B"
    ]
    assert plans_for("changes_count_once", caveat="expired_hints", w=1, write_to="exact", datatype="set") == [
        "Crash n1, AddItem A apple, 7, 11 days, 1, Restart n1, 7, Read B"
    ]
    assert plans_for("changes_count_once", caveat="expired_hints", n=1, datatype="counter") == [
        "Crash n1, Increment A 1, 7, 11 days, 1, Restart n1, 7, Read B"
    ]


def test_a_late_write_arrives_after_the_purge() -> None:
    assert plans_for("stays_deleted", caveat="late_write", auto_compaction=False)[:1] == [
        "Hold op1:put to n3, Write A apple, 1, Repair, 14, Read B, Delete B, 7, 11 days, 1, 1, Repair, 14, Compact, "
        "1, Release op1:put to n3, 7, 1, Repair, 14, Read B"
    ]
    assert "Compact" not in plans_for("stays_deleted", caveat="late_write")[0]


def test_an_unknown_caveat_is_an_error() -> None:
    with pytest.raises(KeyError, match="typo"):
        with_levels("one_winner", caveat="typo")


def test_a_leader_stops_if_it_or_a_follower_that_it_needs_crashes() -> None:
    assert with_leader("availability") == ["Write A apple n1, Crash n1, 31, 200, Write A pear"]
    assert with_leader("availability", w=3) == ["Write A apple n1, Crash n3, 31, 200, Write A pear"]


def test_a_leader_loses_a_write_with_its_disk_or_its_minority() -> None:
    assert with_leader("no_lost_writes", "one_copy", w=1) == ["Write A apple n1, n1 | n2 n3, 1, Write A pear, Wipe n1"]
    assert with_leader("no_lost_writes", nodes=5, w=2) == [
        "Write A apple n1, n1 n2 | n3 n4 n5, 1, Write A pear, 31, Heal, 31, Read B"
    ]


def test_a_follower_a_new_leader_or_an_old_leader_answers_with_old_data() -> None:
    assert with_leader("monotonic_reads", follower_reads=True) == [
        "Write A apple n1, Hold op2:append to n3, begin Write A pear, 7, Read B n1, Read B n3",
        "Write A apple n1, Hold append to n3, begin Write A pear, 7, Read B n1, Read B n3",
    ]
    assert with_leader("fresh_reads", confirmed_reads=True, w=1) == [
        "Write A apple n1, n1 | n2 n3, 1, Write A pear n1, 31, Read B n3"
    ]
    assert with_leader("fresh_reads") == ["Write A apple n1, n1 | n2 n3, 31, Write A pear n3, Read B n1"]


def test_levels_stop_for_some_client_after_a_crash_or_without_any() -> None:
    assert with_levels("availability", "never") == [
        "Write A pear",
        "Read A",
        "Write B pear",
        "Read B",
    ]
    assert with_levels("availability", seed=5)[:1] == ["Write A apple, 7, Crash n2, 2, Write A pear"]


def test_levels_lose_the_only_copy_at_each_coordinator_in_turn() -> None:
    assert with_levels("no_lost_writes", "one_copy", seed=3) == [
        "Write A apple, 7, Drop values to n2 n3, Write A pear n1, Wipe n1"
    ]
    wiped = [with_levels("no_lost_writes", "one_copy", copies=(3, 1), seed=seed)[0][-2:] for seed in (1, 2, 3, 4)]
    assert wiped == ["n1", "n4", "n2", "n1"]


def test_levels_lose_a_write_to_a_clock_that_is_further_ahead_than_the_distance() -> None:
    assert with_levels("no_lost_writes", "clocks", copies=(1, 1)) == [
        "Skew B 80000, Skew n1 80000, 1, Write B apple n1, Write A pear, Read B ALL"
    ]


def test_a_local_read_misses_a_write_in_another_data_center() -> None:
    assert with_levels("fresh_reads", copies=(1, 3), write_level="LOCAL_QUORUM", read_level="LOCAL_QUORUM") == [
        "Write A apple n1, 22, Hold values to n2 n3, Write A pear n1, Read B n2",
        "Write A apple n1, 22, Hold values to n2 n3, Write A pear n1, n1 n4 | n2 n3, 2, Read B n2",
    ]


def test_a_stale_read_asks_its_coordinator_then_near_replicas_and_the_writer_last() -> None:
    assert with_levels("fresh_reads", copies=(2, 2), write_level="ONE", read_level="TWO")[:1] == [
        "Write A apple n1, 22, Hold values to n3 n4, Write A pear n1, Read B n3"
    ]
    assert with_levels("fresh_reads", nodes=4, write_level="ONE", read_level="TWO")[:1] == [
        "Write A apple n2, 7, Hold values to n1 n3, Write A pear n2, Read B n1"
    ]
    assert with_levels("fresh_reads", copies=(3, 3), write_level="EACH_QUORUM", read_level="TWO")[:1] == [
        "Write A apple n1, 22, Hold values to n2 n4, Write A pear n1, Read B n4"
    ]
    assert with_levels("fresh_reads", copies=(3, 3), write_level="ONE", read_level="EACH_QUORUM")[:1] == [
        "Write A apple n1, 22, Hold values to n2 n3 n4 n5, Write A pear n1, Read B n4"
    ]


def test_levels_that_overlap_have_no_plan() -> None:
    for guarantee in ("fresh_reads", "monotonic_reads", "no_lost_writes"):
        assert with_levels(guarantee, read_repair="blocking") == []


def test_a_read_at_a_level_goes_back_without_a_blocking_repair() -> None:
    assert with_levels("monotonic_reads") == [
        "Write A apple n2, 7, Hold values to n1 n3, begin Write A pear n2, 7, Read B n2, Read B n1",
        "Write A apple n2, 7, Hold values to n1 n3, begin Write A pear n2, 7, Read B n2, n2 | n1 n3, 2, Read B n1",
        "Write A apple n2, 7, Hold values to n1 n3, begin Write A pear n2, 7, n2 | n1 n3, 2, Read B n2, Read B n1",
    ]


def test_levels_lose_a_write_that_misses_two_earlier_ones_or_a_hint() -> None:
    assert with_levels("no_lost_writes", copies=(1, 1), write_level="ONE", read_level="ONE") == [
        "Hold op1:put op2:put background to n1, Write B apple n2, Write B fig n2, Write A pear n1, Read B ALL",
        "Hold op1:put op2:put background to n1, Write B apple n2, Write B fig n2, n2 | n1, 2, Write A pear n1, Heal, "
        "1, Read B ALL",
    ]
    assert with_levels("no_lost_writes", nodes=2, n=1, write_level="ANY")[2:] == [
        "Hold op1:put op2:put background to n1, Write B plum n2, Write A pear n1, "
        "Release op1:put op2:put background to n1, 7, Read B ALL"
    ]


def test_an_unfinished_commit_expires_or_is_finished_too_late() -> None:
    assert with_levels("one_winner", caveat="expired_proposal") == [
        "Drop op1:commit op1:values to n2 n3, CompareAndSet A apple n1 ONE SERIAL, Crash n1, 2, 7, 11 days, 1, "
        "CompareAndSet B pear n2 ONE"
    ]
    assert with_levels("stays_deleted", caveat="unfinished_proposal") == [
        "Drop op1:commit op1:values to n2 n3, CompareAndSet A apple n1 ONE SERIAL, Delete A, Crash n1, 2, "
        "Read B n2 SERIAL, Restart n1, 1, Repair, 14, Read B"
    ]
    assert with_levels("fresh_reads", caveat="unfinished_proposal", nodes=2) == []
    assert with_levels("fresh_reads", caveat="unfinished_proposal", nodes=3, n=2) == [
        "Drop op1:commit op1:values to n1 n2, CompareAndSet A apple n3 ANY SERIAL, Write A pear, Read B ALL, 2, "
        "Read B n1 SERIAL, 1, Repair, 14, Read B"
    ]


def test_a_local_serial_read_buries_a_proposal() -> None:
    assert with_levels("one_winner", caveat="local_serial_read", copies=(4, 3)) == [
        "Drop op1:propose op1:commit values to n1 n2 n3, Drop op1:commit op2:prepare values to n5 n6 n7, "
        "Drop op2:prepare to n4, CompareAndSet A apple n4 ONE, Crash n4, 2, Read B n1, CompareAndSet B pear n1 ONE"
    ]


def test_a_plan_falls_back_to_the_replicas_if_its_operations_reach_no_node() -> None:
    assert plans_for("availability", "never")[:2] == [
        "Write A apple, Crash n1, 1, Write A pear",
        "Write A apple, Crash n1, 1, Read B",
    ]


def test_a_missed_delete_is_tried_in_every_data_center() -> None:
    crashes = [plan.split(", ")[2] for plan in plans_for("stays_deleted", copies=(2, 2, 2))[:-1]]
    assert crashes == ["Crash n6", "Crash n1", "Crash n3", "Crash n5"]


def test_a_local_serial_read_takes_the_data_center_that_a_majority_can_leave_out() -> None:
    assert with_levels("one_winner", caveat="local_serial_read", copies=(4, 1), sizes=(4, 1)) == [
        "Drop op1:propose op1:commit values to n5, Drop op1:commit op2:prepare values to n2 n3 n4, "
        "Drop op2:prepare to n1, CompareAndSet A apple n1 ONE, Crash n1, 2, Read B n5, CompareAndSet B pear n5 ONE"
    ]


def test_no_stale_read_goes_through_a_replica_that_every_write_needs() -> None:
    assert with_levels("fresh_reads", copies=(3, 1), write_level="EACH_QUORUM", read_level="ONE")[:1] == [
        "Write A apple n4, 22, Hold values to n1, Write A pear n4, Read B n1"
    ]


def test_a_plan_begins_in_the_data_centers_of_its_clients() -> None:
    # A is in the last data center, with n3, and B in the second, with n2.
    places = lay_out({"dc1": 1, "dc2": 1, "dc3": 1}, clients=("C", "A", "B"))
    spread_out = partial(with_levels, datacenters=places, write_level="ONE", read_level="ONE")
    assert spread_out("no_lost_writes", "one_copy")[0].endswith("Wipe n3")
    assert "Skew n3" in spread_out("no_lost_writes", "clocks")[0]
    assert spread_out("fresh_reads")[0].endswith("Write A pear n3, Read B n2")
    assert "Write B fig n2, Write A pear n3" in spread_out("no_lost_writes")[0]


def test_a_read_goes_back_from_the_new_leader_to_the_old_one() -> None:
    assert with_leader("monotonic_reads") == [
        "Write A apple n1, n1 | n2 n3, 31, begin Write A pear n3, 7, Read B n3, Read B n1"
    ]
