"""Examples for the phases, the lanes, and the effects of a strip. ``properties/test_strip.py`` has random runs."""

from typing import Any

import pytest
from msgspec import structs

from engine.model.commands import (
    Command,
    Configure,
    Crash,
    Delete,
    Deliver,
    Drop,
    Freeze,
    Heal,
    Hold,
    Link,
    Partition,
    Read,
    Release,
    RemoveNode,
    RestartAll,
    Skew,
    SkipTime,
    Slow,
    Traffic,
    Wipe,
    Workload,
    Write,
)
from engine.model.datacenters import lay_out
from engine.model.traffic import Counts, MarkState, Obstacle
from engine.model.units import SECOND
from tests.support.running import EVEN, Running

THREE_DOWN = Crash("n1"), Crash("n2"), Crash("n3")
# Ada only reaches n1, and Ben the others.
APART = Partition((("A", "n1"), ("B", "n2", "n3", "n4", "n5")))


def in_flight(run: Running, kind: str) -> list[str]:
    messages = {change.id: change.fields for change in run.sim.snapshot() if change.kind == "message"}
    return [name for name, message in messages.items() if (message.type, message.fate) == (kind, "in_flight")]


# Changes


def test_changes_within_three_seconds_are_one() -> None:
    run = Running().do(5_000, Crash("n1"), 9_499, Configure(w=2), 13_999, Crash("n2"))
    assert [(phase.from_us, phase.changed_us, phase.subjects) for phase in run.phases] == [
        (0, 0, ()),
        (5_000, 9_499, ("nodes", "quorums")),
        (13_999, 13_999, ("nodes",)),
    ]


def test_a_slider_that_keeps_moving_gets_a_new_phase_after_a_while() -> None:
    run = Running()
    for step in range(5):
        run.do(5_000 + 4_000 * step, Configure(w=step % 2 + 1))
    assert [phase.from_us for phase in run.phases] == [0, 5_000, 17_000]


def test_a_change_before_the_first_result_belongs_to_the_start() -> None:
    (phase,) = Running().do(1_000, Crash("n1")).phases
    assert (phase.subjects, phase.conditions.down) == ((), ("n1",))


def test_the_last_subject_comes_last_and_those_of_one_moment_have_a_fixed_order() -> None:
    run = Running().do(5_000, Crash("n1"), Configure(w=2))
    assert run.phases[-1].subjects == ("quorums", "nodes")
    assert run.do(6_000, Configure(r=2)).phases[-1].subjects == ("nodes", "quorums")


@pytest.mark.parametrize(
    ("command", "fields"),
    [
        (Slow("n1", 10), {"subjects": ("slow",)}),
        (Skew("A", 5), {"subjects": ("clocks",)}),
        (SkipTime(SECOND), {"subjects": ("clocks",)}),
        (Link("A", "n1", loss=0.5), {"subjects": ("network",)}),
        (Crash("n2", "lost"), {"subjects": ("nodes", "disks"), "wiped": ("n2",)}),
        (Configure(retries=1), {"subjects": ("settings",), "settings": ("retries",)}),
    ],
)
def test_a_phase_says_what_has_changed(command: Command, fields: dict[str, Any]) -> None:
    phase = Running().do(5_000, command).phases[-1]
    assert {name: getattr(phase, name) for name in fields} == fields


def test_moving_a_copy_to_another_data_center_is_a_change() -> None:
    before, after = (lay_out({"east": east, "west": 3 - east}, nodes=[3, 2]) for east in (2, 1))
    run = Running(datacenters=before).wait(5).do(Configure(datacenters=after))
    assert run.phases[-1].subjects == ("quorums",)


def test_a_node_counts_until_it_has_left() -> None:
    run = Running(n=3).do(5_000, Freeze("n1"), RemoveNode("n1"))
    assert (run.phases[-1].conditions.frozen, run.phases[-1].conditions.nodes) == (("n1",), 5)


def test_reading_one_node_counts_as_a_read_quorum_of_one() -> None:
    assert Running(read_from="one").phases[-1].conditions.r == 1


def test_the_last_two_phases_outlast_the_strip() -> None:
    run = Running().do(5_000, Crash("n1"), 15_000, Crash("n2"), 25_000, RestartAll()).wait(20)
    assert [phase.number for phase in run.phases] == [3, 4]


def test_a_strip_keeps_18_beats_and_no_more() -> None:
    run = Running().do(5_000, APART, 10_000, Heal()).wait(40)
    parts = [len(run.all(kind)) for kind in ("mark", "cut", "lane")]
    # The oldest beat only goes when the next one begins.
    assert parts == [2 * 19, 0, 5]


def test_a_fast_forward_does_not_push_the_marks_before_it_off_the_strip() -> None:
    run = Running().wait(3).do(Traffic("fast")).wait(40).do(Traffic("steady")).wait(1)
    assert run.all("mark")[0].from_us == 1


# A request across a change


def test_an_ok_that_was_on_its_way_counts_before_a_crash() -> None:
    before, after = Running().do(9_000, *THREE_DOWN, 15_000).phases
    assert (before.writes, after.writes, after.reads) == (Counts(ok=2), Counts(), Counts(fail=1))


def test_in_a_pause_the_order_of_a_crash_and_a_read_decides() -> None:
    before = Running().do(5_000, Read("A", "x"), Crash("n1"), 7_400)
    after = Running().do(5_000, Crash("n1"), Read("A", "x"), 7_400)
    assert [phase.reads.ok for phase in before.phases] == [2, 0]
    assert [phase.reads.ok for phase in after.phases] == [1, 1]


def test_a_write_that_a_crash_spoils_counts_after_it() -> None:
    before, after = Running().do(8_000, *THREE_DOWN, 15_000).phases
    assert (before.writes, after.writes) == (Counts(ok=1), Counts(fail=1))


@pytest.mark.parametrize(
    ("restart_us", "before", "after"), [(9_000, Counts(fail=2), Counts()), (8_000, Counts(fail=1), Counts(ok=1))]
)
def test_a_write_across_a_restart_counts_for_the_side_that_explains_it(
    restart_us: int, before: Counts, after: Counts
) -> None:
    run = Running().do(*THREE_DOWN, restart_us, RestartAll(), 15_000)
    assert [phase.writes for phase in run.phases] == [before, after]


def test_a_change_gets_no_request_that_has_ended_just_before_it() -> None:
    run = Running().do(*THREE_DOWN, 9_501, Crash("n4"))
    assert [phase.writes for phase in run.phases] == [Counts(fail=2), Counts()]


def test_a_change_gets_the_ok_that_it_makes_possible_right_away() -> None:
    run = Running(w=5).do(9_000)
    ack, *_ = in_flight(run, "put_ack")
    run.do(Hold(ack), Crash("n5"), 14_000, RestartAll(), Deliver(ack))
    assert [phase.writes for phase in run.phases] == [Counts(ok=1), Counts(), Counts(ok=1)]


def test_an_ok_between_quick_crashes_moves_to_the_phase_before() -> None:
    run = Running().do(7_000, Crash("n1"), 10_000)
    assert run.phases[-1].writes == Counts(ok=1)
    assert [phase.writes for phase in run.do(*THREE_DOWN[1:]).phases] == [Counts(ok=2), Counts()]


def test_a_failure_between_two_moves_of_a_slider_counts_for_the_quorum_that_is_too_large() -> None:
    run = Running().do(Crash("n1"), Crash("n2"), 7_000, Configure(w=4), 10_000, Configure(w=5), 15_000)
    assert [phase.writes for phase in run.phases] == [Counts(ok=1), Counts(fail=1)]


def test_a_stale_read_between_two_moves_of_a_slider_does_not_count_for_quorums_that_overlap() -> None:
    run = Running(w=1, r=5).do(7_000, APART, Configure(r=1), 10_000, Configure(r=2), 15_000)
    assert [phase.reads.stale for phase in run.phases] == [0, 1]
    # The same without a fault.
    run = Running(w=1, r=5, write_to="exact", read_from="exact").do(
        7_000, Configure(r=1), 10_000, Configure(r=2), 15_000
    )
    assert [phase.reads.stale for phase in run.phases] == [0, 1]


def test_small_quorums_between_two_that_overlap_keep_their_stale_read() -> None:
    run = Running(w=1, r=5, write_to="exact", read_from="exact").do(7_000, Configure(r=1), 10_000, Configure(w=5))
    assert [phase.reads.stale for phase in run.do(15_000).phases] == [0, 1, 0]


def test_a_read_that_misses_a_write_with_a_smaller_w_counts_for_that_w() -> None:
    run = Running(w=1, r=1).do(APART, 9_600, Configure(w=5), 15_000)
    assert [phase.reads.stale for phase in run.phases] == [2, 0]


def test_a_write_of_another_key_does_not_hide_which_w_a_read_has_missed() -> None:
    run = Running(w=1, r=1).do(APART, 9_600, Configure(w=5), Write("A", "y", "fig"), Read("B", "x"), 12_000)
    assert [phase.reads.stale for phase in run.phases] == [2, 0]


def test_a_stale_read_counts_for_a_smaller_r_even_if_a_fault_has_ended_with_it() -> None:
    run = Running(w=1, r=4).do(APART, Slow("n5", 2), 9_600, Slow("n5", 1), Configure(r=1), 15_000)
    assert [phase.reads.stale for phase in run.phases] == [1, 1]


# Lanes


def test_a_copy_is_stale_from_the_ok_until_the_write_arrives() -> None:
    run = Running(w=1, r=1).do(Slow("n5", 3), 1_500)
    assert run.lanes == [*["fresh"] * 4, "none"]
    assert run.do(2_001).lanes == [*["fresh"] * 4, "stale"]
    assert run.do(3_001).lanes == ["fresh"] * 5


def test_a_failed_write_makes_no_copy_stale() -> None:
    assert Running().do(7_000, *THREE_DOWN).wait(2).lanes == ["fresh"] * 5


def test_a_node_that_is_down_gets_stale_with_the_next_ok() -> None:
    run = Running().do(7_000, Crash("n1"), 9_500)
    assert run.lanes[0] == "fresh"
    assert run.do(9_501).lanes[0] == "stale"


def test_a_node_without_a_record_is_not_stale_after_a_delete() -> None:
    run = Running().do(Crash("n1"), 7_000)
    assert run.lanes[0] == "stale"
    assert run.do(Delete("A", "x"), 9_000).lanes[0] == "none"


def test_a_failed_write_with_a_higher_version_is_fresh_as_for_a_read() -> None:
    run = Running(versions="clock").do(7_000, Skew("B", SECOND), Write("B", "x", "fig"))
    kept, *others = in_flight(run, "put_request")
    run.do(*map(Drop, others), Hold(kept))
    while run.operations[-1].outcome != "ok":
        run.wait(0.1)
    assert run.do(Release(kept)).wait(0.2).lanes == ["fresh"] * 5
    assert sorted(record.value for record in run.sim.records_of("x")) == ["fig", *["plum"] * 4]


def test_an_earlier_ok_write_with_a_higher_version_is_stale() -> None:
    run = Running(versions="clock").do(7_000, Skew("B", SECOND), Write("B", "x", "fig")).wait(2)
    assert run.lanes == ["stale"] * 5


def test_a_write_in_progress_that_was_read_is_older_than_the_next_one() -> None:
    run = Running(versions="clock", w=1, r=5).do(Skew("B", SECOND), Write("B", "x", "fig", w=5), 1_000)
    run.do(Hold(in_flight(run, "put_ack")[0]), Read("A", "x"), 3_500, Write("A", "x", "kiwi"), 5_600)
    assert run.lanes == ["stale"] * 5


def test_a_wrong_timestamp_long_ago_does_not_decide_between_two_later_writes() -> None:
    run = Running(versions="clock", w=1).do(Slow("n5", 50), Write("B", "x", "fig", timestamp_us=SECOND), 5_000)
    run.do(Wipe("n1"), Write("A", "x", "kiwi"), 5_500, Write("B", "x", "peach"), 7_200)
    assert (run.sim.get("record", "n1/x").value, run.lanes[0]) == ("peach", "fresh")


def test_a_bar_says_for_how_long_each_node_was_stale() -> None:
    run = Running(w=1, r=1).do(APART, Traffic("fast"), 20_010, Traffic("steady"))
    (bar,) = run.all("bar")
    assert bar.stale_percent == dict.fromkeys(("n2", "n3", "n4", "n5"), 90)


def test_a_bar_adds_up_the_times_for_which_a_node_was_stale() -> None:
    run = Running(w=1, r=1).do(Slow("n5", 5), Traffic("fast"), 30_000, Traffic("steady"))
    assert run.all("bar")[0].stale_percent == {"n5": 40}


def test_a_workload_with_several_keys_shows_the_first() -> None:
    assert Running(first=Workload(1_000, keys=3)).all("strip")[0].key == "k1"


# Effects


def test_an_effect_waits_for_three_seconds() -> None:
    run = Running().do(7_400, *THREE_DOWN, 11_850)
    assert (run.phases[-1].reads, run.phases[-1].effect) == (Counts(fail=1), None)
    assert run.wait(1).phases[-1].effect.failures == "all"


def test_the_start_has_its_three_seconds() -> None:
    run = Running(w=1, r=1).do(APART, 4_499)
    assert (run.phases[0].reads.stale, run.phases[0].effect) == (1, None)


def test_an_effect_that_stays_the_same_does_not_hold_up_the_next() -> None:
    run = Running(w=1, r=1, timeout_us=3_000).do(APART, 15_100)
    run.do(*map(Drop, in_flight(run, "put_request")), 18_001)
    assert run.phases[0].effect.failures == "one"


def test_a_few_reads_are_no_sample() -> None:
    run = Running().do(Traffic("fast")).wait(9).do(Traffic("steady"))
    assert run.phases[0].effect is None
    assert run.wait(1).phases[0].effect.sample is None


def test_an_outage_that_is_still_true_keeps_its_three_seconds() -> None:
    run = Running(timeout_us=1_500).wait(6)
    states = [(change.at_us, change.fields.effect) for change in run.changes if change.kind == "phase"]
    first_us = {effect.failures: at_us for at_us, effect in reversed(states) if effect}
    assert first_us["all"] - first_us["writes"] >= 4_500


def test_a_read_that_outlasts_a_fast_forward_gets_a_mark_and_leaves_its_numbers_alone() -> None:
    run = Running().do(Traffic("fast"), 78_000, Traffic("steady"))
    assert run.phases[0].effect.sample == Counts(ok=10)
    run.wait(2)
    assert run.phases[0].effect.sample == run.all("bar")[0].reads == Counts(ok=10)
    assert run.all("mark")[0] == MarkState(is_read=True, from_us=77_301, to_us=79_301, result="ok")


def test_a_change_at_the_end_of_a_fast_forward_keeps_its_three_seconds() -> None:
    run = Running().do(Traffic("fast")).wait(94).do(Crash("n1")).wait(6)
    assert (run.sim.traffic.pace, run.phases[-1].effect) == ("steady", None)
    assert run.wait(1).phases[-1].effect.failures == "none"


@pytest.mark.parametrize(
    ("settings", "commands", "failures", "obstacle"),
    [
        ({}, THREE_DOWN, "all", Obstacle("too_few_up", "A", 2, 5, 3)),
        ({"r": 2}, THREE_DOWN, "writes", Obstacle("too_few_up", "A", 2, 5, 3)),
        ({"w": 2, "r": 4}, THREE_DOWN, "reads", Obstacle("too_few_up", "B", 2, 5, 4)),
        ({}, [APART], "writes", Obstacle("too_few_reached", "A", 1, 5, 3)),
        ({"strategy": "coordinator"}, [APART], "writes", Obstacle("too_few_reached", "A", 1, 5, 3)),
        ({"strategy": "leader"}, [Freeze("n1")], "all", Obstacle("leader_down", "A")),
        ({"strategy": "leader", "w": 1}, [APART], "reads", Obstacle("leader_cut_off", "B")),
        ({"strategy": "leader"}, [*THREE_DOWN[1:], Crash("n4")], "writes", Obstacle("too_few_up", "A", 2, 5, 3)),
        ({"n": 3, "w": 2, "r": 2, "sloppy": True, "suspect_after_us": 500}, THREE_DOWN, "none", None),
    ],
)
def test_an_effect_says_what_fails_and_why(
    settings: dict[str, Any], commands: list[Command], failures: str, obstacle: Obstacle | None
) -> None:
    effect = Running(timeout_us=8_000, **settings).do(7_000, *commands).wait(10).phases[-1].effect
    assert (effect.failures, effect.obstacle) == (failures, obstacle)
    assert effect.others_succeed == (failures in ("writes", "reads"))


def test_a_stale_read_was_early_unless_its_nodes_had_lost_the_write() -> None:
    assert Running(w=1, r=1).do(APART).wait(2).phases[-1].effect.was_early
    run = Running(structs.replace(EVEN, nodes=1)).do(2_100, Wipe("n1")).wait(2)
    assert (run.phases[-1].effect.has_stale_reads, run.phases[-1].effect.was_early) == (True, False)
