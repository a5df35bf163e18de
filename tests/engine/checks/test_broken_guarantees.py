"""A row of the card that a run has broken is marked, with what has happened that no row covers."""

from engine.checks.guarantees import promised_by
from engine.model.commands import (
    CompareAndSet,
    Configure,
    Crash,
    Delete,
    Increment,
    Promote,
    Read,
    Repair,
    Restart,
    RestartAll,
    Skew,
    SkipTime,
    Slow,
    Wipe,
    Write,
)
from engine.model.units import DAY, SECOND
from tests.support.checked_run import CheckedRun

APPLE = Write("A", "x", "apple")
PLUM = Write("A", "x", "plum")
READ = Read("B", "x")
WIPE_ALL = Wipe("n1"), Wipe("n2"), Wipe("n3")


def broken(run: CheckedRun) -> dict[str, str]:
    rows = run.all("broken_guarantee")
    return {name: " ".join((str(row.operation), row.value, *row.causes)) for name, row in rows.items()}


def backward(breach: str) -> dict[str, str]:
    """A client's own reads that go backward are also an inversion."""
    return {"monotonic_reads": breach, "no_inversions": breach}


def test_crashes_and_purges_alone_break_nothing() -> None:
    run = CheckedRun(read_repair="blocking", tombstone_gc="repair")
    run.do(APPLE, Crash("n1"), PLUM, READ, RestartAll(), Delete("A", "x"), SkipTime(11 * DAY), Repair(), READ, APPLE)
    assert broken(run) == {}


def test_a_wrong_clock_loses_a_write_before_anyone_reads() -> None:
    run = CheckedRun("cassandra").do(Skew("A", SECOND), APPLE, Write("B", "x", "plum"))
    assert broken(run) == {"no_lost_writes": "op2 plum outranked"}
    assert broken(run.do(READ))["fresh_reads"] == "op3 plum outranked"
    assert run.all("session")["B/read_your_writes"].value == "plum"


def test_a_read_that_goes_backward_across_a_switch() -> None:
    followers = Crash("n2"), Crash("n3")
    run = CheckedRun(strategy="leader", read_repair="blocking").do(APPLE, *followers, PLUM, READ)
    run.do(Configure(strategy="client"), RestartAll(), Crash("n1"), READ)
    assert broken(run) == backward("op4 plum settings")


def test_a_promotion_puts_rows_in_doubt_until_one_is_broken() -> None:
    run = CheckedRun(strategy="leader").do(Crash("n3"), APPLE, Crash("n1"), Crash("n2"), Restart("n3"), Promote("n3"))
    assert set(broken(run).values()) == {"None  promoted"}
    assert broken(run.do(READ))["fresh_reads"] == "op2 apple promoted"
    # n1 still has it, but will discard it, too.
    assert broken(run.do(Restart("n2"), Write("A", "y", "fig", via="n3")))["no_lost_writes"] == "op1 apple promoted"


def test_larger_quorums_do_not_take_back_a_stale_read() -> None:
    run = CheckedRun(w=1, r=1).do(Crash("n3"), APPLE, Restart("n3"), Crash("n1"), Crash("n2"), READ)
    assert broken(run) == {"fresh_reads": "op2 apple"}
    assert not run.all("broken_guarantee")["fresh_reads"].had_other_settings
    assert run.do(Configure(w=3)).all("broken_guarantee")["fresh_reads"].had_other_settings
    # No data has moved, so the next read breaks the new promise, too.
    assert broken(run.do(READ)) == {"fresh_reads": "op3 apple few_nodes settings"}
    assert not run.all("broken_guarantee")["fresh_reads"].had_other_settings


def test_with_sessions_the_row_is_only_about_a_clients_own_reads() -> None:
    run = CheckedRun(r=1, session="version").do(Crash("n2"), Crash("n3"), APPLE, READ, RestartAll(), Crash("n1"))
    assert list(broken(run.do(Read("A", "x")))) == ["no_inversions"]
    assert promised_by("monotonic_reads", run.all("cluster")["cluster"]) == ("monotonic_reads",)
    run.do(Configure(session="none"))
    assert promised_by("monotonic_reads", run.all("cluster")["cluster"]) == ("no_inversions", "monotonic_reads")


def test_quorums_that_are_as_small_as_the_settings_say_are_no_cause() -> None:
    run = CheckedRun(strategy="cassandra", versions="clock", write_level="ONE", hint_window_us=0)
    run.do(Crash("n1"), Crash("n2"), Skew("n3", SECOND), APPLE, RestartAll(), Crash("n3"), PLUM, READ)
    assert broken(run.do(RestartAll(), Crash("n1"), READ))["monotonic_reads"] == "op4 plum outranked"


def test_a_wipe_counts_from_the_missed_write_on_and_not_from_its_latest_read() -> None:
    run = CheckedRun().do(APPLE, Crash("n3"), PLUM, READ, Wipe("n2"), Crash("n1"), Restart("n3"), READ)
    assert broken(run)["fresh_reads"] == "op4 plum wiped"


def test_an_earlier_wipe_is_no_cause_of_losing_to_a_fast_clock() -> None:
    run = CheckedRun(versions="clock").do(Skew("A", SECOND), APPLE, Wipe("n1"), Write("B", "x", "plum"))
    assert broken(run) == {"no_lost_writes": "op2 plum outranked"}


def test_a_fault_that_has_not_touched_the_missed_write_is_no_cause() -> None:
    run = CheckedRun(tombstone_gc="timeout").do(APPLE, Wipe("n1"), Configure(w=3), Configure(w=2))
    run.do(Delete("A", "y"), Crash("n3"), PLUM, SkipTime(11 * DAY), Wipe("n3"), Restart("n3"), Crash("n1"), Crash("n2"))
    assert broken(run.do(Read("B", "x", r=1))) == {"fresh_reads": "op4 plum few_nodes"}


def test_a_wipe_that_hides_the_highest_version_from_a_later_write_is_a_cause() -> None:
    run = CheckedRun(versions="ask").do(Crash("n3"), APPLE, PLUM, Wipe("n2"), Crash("n1"), Restart("n3"))
    assert broken(run.do(Write("B", "x", "fig"))) == {"no_lost_writes": "op3 fig outranked wiped"}


def test_a_write_is_lost_with_its_last_disk() -> None:
    run = CheckedRun().do(APPLE, *WIPE_ALL[:2])
    assert broken(run) == {}
    assert broken(run.do(Wipe("n3"))) == {"no_lost_writes": "op1 apple wiped"}


def test_one_hint_keeps_all_of_its_siblings() -> None:
    run = CheckedRun(nodes=2, n=1, w=1, r=1, versions="vector", sloppy=True)
    (replica,) = run.cluster.simulation.replicas_of("x")
    run.do(Crash(replica), APPLE, Write("B", "x", "plum"))
    (hint,) = run.all("hint").values()
    assert {sibling.value for sibling in hint.siblings} == {"apple", "plum"}
    assert broken(run) == {}
    assert list(broken(run.do(Wipe(hint.holder)))) == ["no_lost_writes"]


def test_a_sibling_can_expire_too_early() -> None:
    run = CheckedRun(nodes=1, versions="vector").do(Delete("B", "x"), Write("A", "x", "apple", ttl_us=SECOND))
    assert broken(run.do(Skew("n1", 2 * SECOND), Read("A", "x")))["fresh_reads"] == "op3 apple expired"


def test_an_early_expiry_can_make_a_read_go_backward() -> None:
    run = CheckedRun(nodes=2, w=2, r=2).do(Crash("n2"), Write("A", "x", "apple", ttl_us=SECOND), RestartAll(), READ)
    assert broken(run.do(Skew("n1", 2 * SECOND), READ)) == backward("op3 apple expired")


def test_a_read_with_its_own_small_quorum_can_go_backward() -> None:
    run = CheckedRun(read_repair="blocking").do(Crash("n2"), Crash("n3"), APPLE, Restart("n2"), READ)
    run.do(Restart("n3"), Crash("n1"), Crash("n2"), Read("B", "x", r=1))
    assert broken(run) == backward("op3 apple few_nodes")


def test_a_lost_write_can_turn_up_again() -> None:
    run = CheckedRun().do(Slow("n3", 200), APPLE, *WIPE_ALL[:2])
    assert list(broken(run)) == ["no_lost_writes"]
    assert broken(run.do(Slow("n3", 1), wait_us=SECOND)) == {}


def test_with_version_vectors_only_a_write_that_has_seen_another_replaces_it() -> None:
    def story(*commands: Read) -> dict[str, str]:
        run = CheckedRun(versions="vector", w=1).do(Crash("n3"), APPLE, *commands, Restart("n3"))
        return broken(run.do(Write("B", "x", "plum"), *WIPE_ALL[:2]))

    assert story() == {"no_lost_writes": "op1 apple wiped"}
    assert story(READ) == {}


def test_a_delete_is_undone_once_only_the_old_value_is_left() -> None:
    run = CheckedRun(tombstone_gc="timeout").do(APPLE, Crash("n3"), Delete("B", "x"))
    assert broken(run) == {}
    assert broken(run.do(SkipTime(11 * DAY))) == {"stays_deleted": "op2 apple purged"}


def test_a_second_delete_during_a_stale_read_does_not_hide_its_cause() -> None:
    run = CheckedRun(tombstone_gc="timeout", w=2, r=3).do(APPLE, Crash("n3"), Delete("B", "x"), SkipTime(11 * DAY))
    run.do(Restart("n3"), Slow("n1", 5)).do(READ, wait_us=1).do(Delete("A", "x"))
    assert broken(run)["fresh_reads"] == "op3 ∅ purged"


def test_two_compare_and_sets_win_after_the_disks_are_lost() -> None:
    run = CheckedRun(strategy="cassandra", versions="clock").do(CompareAndSet("A", "x", "apple"))
    assert broken(run.do(CompareAndSet("B", "x", "pear"), CompareAndSet("B", "x", "fig", "apple"))) == {}
    assert broken(run.do(*WIPE_ALL, CompareAndSet("B", "x", "plum")))["one_winner"] == "op4 plum wiped"


def test_a_counter_loses_an_increment_with_its_disks() -> None:
    run = CheckedRun(datatype="counter").do(Increment("A", "x"), Increment("B", "x"), Increment("A", "x"), READ)
    assert broken(run) == {}
    assert list(broken(run.do(*WIPE_ALL))) == ["changes_count_once"]


def test_a_compare_and_set_does_not_write_back_what_it_finds() -> None:
    run = CheckedRun(read_repair="blocking").do(APPLE, Crash("n2"), Crash("n3"), PLUM, Restart("n2"))
    run.do(CompareAndSet("B", "x", "fig"), Crash("n1"), Restart("n3"), READ)
    assert broken(run) == backward("op4 plum not_applied")
