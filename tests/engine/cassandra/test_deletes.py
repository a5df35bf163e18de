"""Tombstones that are purged, values that expire, timestamps, and repairs, with the Cassandra preset."""

from io import BufferedReader, BytesIO
from typing import Any

import pytest

from engine.checks import from_changes, linearizable
from engine.checks.formats.jepsen import write_edn
from engine.model.commands import (
    Command,
    Compact,
    CompareAndSet,
    Configure,
    Crash,
    Delete,
    Freeze,
    Hold,
    Read,
    Release,
    Repair,
    Restart,
    Skew,
    SkipTime,
    Wipe,
    Write,
)
from engine.model.operations import TOMBSTONE
from engine.model.units import DAY, HOUR, MS
from engine.model.values import ReadLevel
from tests.engine.cassandra.outcomes import Ring, rows
from tests.engine.properties.card import checked
from webapp.histories.files import read_file

ALL = ["n1", "n2", "n3"]
PLUM, READ_ALL = Write("A", "x", "plum", "n1", level="ALL"), Read("B", "x", level="ALL")


def missed_delete(**settings: Any) -> Ring:
    """Return a cluster in which n3 is down, and still has plum."""
    ring = Ring([3], **settings)
    ring.play(PLUM, Crash("n3"), Delete("A", "x", "n1"))
    return ring


@pytest.mark.parametrize("row", rows("reconcile"))
@pytest.mark.parametrize("order", ["ab", "ba"])
def test_reconcile(row: dict[str, Any], order: str) -> None:
    """Each cell is written at its own time, in seconds. If they differ, the first one's messages arrive last."""

    def written_s(name: str) -> int:
        return row[name].get("deleted_at", row[name].get("expires_at", 0) - row[name].get("ttl", 0))

    ring, names = Ring([3], hint_window_us=0), sorted(order, key=written_s)
    held: list[str] = []
    for name in names:
        cell = row[name]
        ring.wait(max(0, written_s(name) * 1000 - ring.sim.now_us / MS))
        how: dict[str, Any] = {"via": "n1", "timestamp_us": cell["timestamp"]}
        if "ttl" in cell:
            how["ttl_us"] = cell["ttl"] * 1000 * MS
        ring.do(Write("A", "x", cell["value"], **how) if "value" in cell else Delete("A", "x", **how))
        ring.wait(1)
        if name == names[0] != order[0]:
            ring.do(*map(Hold, held := ring.flying("put_request")))
        ring.wait(10)
    ring.play(*map(Release, held))
    winner = f"op{names.index(row['winner']) + 1}"
    assert [ring.state("record", f"{node}/x").write for node in ALL] == [winner] * 3
    assert ring.run(READ_ALL).value == row[row["winner"]].get("value")


@pytest.mark.parametrize("row", [row for row in rows("read_repair") if "gc_grace_s" in row])
@pytest.mark.parametrize("is_over", [True, False])
def test_read_repair_leaves_out_tombstones_that_may_be_purged(row: dict[str, Any], is_over: bool) -> None:
    ring = Ring([row["rf"]], gc_grace_us=row["gc_grace_s"], auto_compaction=False)
    ring.play(PLUM, Delete("A", "x"), Compact("n1"), Configure(gc_grace_us=0 if is_over else DAY))
    assert ring.holders(TOMBSTONE) == ["n2", "n3"]
    assert ring.run(Read("B", "x", level=row["level"])).outcome == "ok"
    assert ring.holders(TOMBSTONE) == (["n2", "n3"] if is_over else ALL)


@pytest.mark.parametrize("spread", [Repair(), Repair("n3"), READ_ALL, Configure(gossip_every_us=20 * MS)])
def test_a_value_comes_back_after_the_grace_period(spread: Command) -> None:
    ring = missed_delete()
    ring.play(SkipTime(10 * DAY), Restart("n3"), spread)
    assert ring.holders("plum") == ALL
    assert [code for _, code in ring.notes("hint_expired", "value_returns")] == ["hint_expired", *["value_returns"] * 2]


def test_tombstones_are_also_purged_as_the_clock_runs() -> None:
    ring = missed_delete(hint_window_us=0)
    ring.wait(10 * DAY / MS - 1000)
    assert ring.holders(TOMBSTONE) == ["n1", "n2"]
    ring.wait(1000)
    assert ring.holders(TOMBSTONE) == []


@pytest.mark.parametrize(
    ("settings", "steps"),
    [
        ({}, [SkipTime(9 * DAY), Restart("n3"), SkipTime(2 * DAY)]),
        ({"hint_window_us": 0}, [SkipTime(9 * DAY), Restart("n3"), Repair(), SkipTime(2 * DAY)]),
        ({}, [SkipTime(11 * DAY), Wipe("n3"), Restart("n3")]),
        ({"tombstone_gc": "repair"}, [SkipTime(11 * DAY), Repair(), Compact(), Restart("n3")]),
    ],
    ids=["hint", "repair in time", "wipe", "purge after repair"],
)
def test_what_keeps_a_value_deleted(settings: dict[str, Any], steps: list[Command]) -> None:
    ring = missed_delete(**settings)
    ring.play(*steps, Repair())
    assert ring.holders("plum") == ring.holders(TOMBSTONE) == []


def test_an_old_hint_does_not_bring_a_value_back() -> None:
    ring = Ring([3])
    ring.play(Crash("n3"), Write("A", "x", "plum", "n1"), Delete("A", "x", "n2"), Crash("n1"), Restart("n3"))
    ring.play(SkipTime(11 * DAY), Restart("n1"))
    assert ring.holders("plum") == [] and ring.notes("hint_expired")


def test_skipped_time_counts_for_the_hint_window() -> None:
    ring = Ring([3])
    ring.play(Crash("n3"), SkipTime(4 * HOUR), Write("A", "x", "plum", "n1"), Restart("n3"))
    assert ring.holders("plum") == ["n1", "n2"]


@pytest.mark.parametrize("level", ["ALL", "SERIAL"])
@pytest.mark.parametrize(
    ("days", "mode", "value"), [(9, "timeout", None), (11, "timeout", "plum"), (11, "repair", None)]
)
def test_an_old_tombstone_stops_working_before_its_compaction(
    level: ReadLevel, days: int, mode: str, value: str | None
) -> None:
    ring = missed_delete(auto_compaction=False, hint_window_us=0, tombstone_gc=mode)
    ring.play(SkipTime(days * DAY), Restart("n3"))
    assert ring.run(Read("B", "x", "n3", level=level)).value == value
    assert ring.holders(TOMBSTONE) == (["n1", "n2"] if value else ALL)


def test_an_omitted_tombstone_is_the_cause_of_the_stale_read() -> None:
    ring = missed_delete(auto_compaction=False)
    ring.play(SkipTime(11 * DAY), Restart("n3"), READ_ALL)
    changes = ring.sim.take_changes()
    entities: dict[tuple[str, str], Any] = {(change.kind, change.id): change.fields for change in checked(changes)}
    assert entities["broken_guarantee", "fresh_reads"].causes == ("purged",)
    (delete,) = (write for write in entities["read_report", "op3"].writes if write.write == "op2")
    assert delete.lacking == {"n1": "omitted", "n2": "omitted", "n3": "not_stored"}
    assert [operation.may_purge for operation in from_changes(changes)] == [False, False, True]


def test_a_write_that_asks_for_versions_still_beats_an_old_tombstone() -> None:
    ring = missed_delete(auto_compaction=False, versions="ask")
    ring.play(SkipTime(11 * DAY), Write("B", "x", "pear", "n2"))
    assert ring.holders("pear") == ["n1", "n2"]


def test_a_repair_only_sends_an_old_tombstone_to_a_replica_that_has_a_value() -> None:
    ring = missed_delete(auto_compaction=False)
    ring.play(SkipTime(11 * DAY), Restart("n3"), Compact("n1"), Repair())
    assert (ring.holders("plum"), ring.holders(TOMBSTONE)) == (["n1"], ["n2", "n3"])
    ring.play(Repair())
    assert ring.holders(TOMBSTONE) == ALL


def test_with_another_strategy_reads_alternate_while_an_old_tombstone_is_left() -> None:
    ring = missed_delete(auto_compaction=False, hint_window_us=0)
    ring.do(Configure(strategy="coordinator", read_from="exact"))
    ring.play(SkipTime(11 * DAY), Restart("n3"), Compact("n1"))
    values = [ring.run(Read("B", "x")).value for _ in range(40)]
    assert set(values[20:]) == {"plum", None}
    ring.play(Repair())
    assert ring.holders(TOMBSTONE) == ALL


@pytest.mark.parametrize(("ttl_ms", "value"), [(1000, None), (5000, "plum")])
def test_a_value_expires_also_on_a_node_that_is_down(ttl_ms: int, value: str | None) -> None:
    ring = Ring([3])
    ring.play(Write("A", "x", "plum", ttl_us=ttl_ms * MS), Crash("n3"))
    ring.wait(1000)
    ring.play(Restart("n3"))
    assert (ring.run(READ_ALL).value, ring.holders(value or TOMBSTONE)) == (value, ALL)
    ring.play(SkipTime(10 * DAY))
    assert ring.holders("plum") == ring.holders(TOMBSTONE) == []


@pytest.mark.parametrize(("timestamps", "winner"), [("coordinator", "apple"), ("client", "plum")])
def test_a_delayed_write_only_wins_with_the_timestamps_of_coordinators(timestamps: str, winner: str) -> None:
    ring = Ring([3], timestamps=timestamps)
    ring.do(Write("A", "x", "apple"))
    ring.play(Hold("m1"), Write("A", "x", "plum"), Release("m1"))
    assert ring.run(READ_ALL).value == winner


def test_the_timestamps_of_a_client_never_go_back() -> None:
    ring = Ring([3])
    ring.play(Skew("A", 5000 * MS), PLUM, Skew("A", 0), Write("A", "x", "apple"))
    assert ring.holders("apple") == ALL


def test_a_repair_fills_new_replicas() -> None:
    ring = Ring([1], [3], datacenters=(), n=1)
    ring.play(Write("A", "x", "plum"), Configure(n=3))
    assert len(ring.holders("plum")) == 1
    ring.play(Repair())
    assert ring.holders("plum") == ALL


@pytest.mark.parametrize("fault", [Crash("n2"), Freeze("n2")])
@pytest.mark.parametrize("detect_after_us", [0, 60_000 * MS])
def test_a_repair_needs_every_replica(fault: Command, detect_after_us: int) -> None:
    ring = missed_delete(hint_window_us=0, detect_after_us=detect_after_us)
    ring.play(Restart("n3"), fault, Repair())
    ring.wait(2000)
    assert ring.holders("plum") == ["n3"] and ring.notes("repair_fails") and not ring.notes("repair_done")


def test_paxos_does_not_bring_a_deleted_value_back() -> None:
    """n3 never learns about the commit, so the next transaction would send it again (CASSANDRA-12043)."""
    ring = Ring([3], tombstone_gc="repair")
    ring.play(Crash("n3"), CompareAndSet("A", "x", "plum", via="n1"))
    ring.play(Restart("n3"), Delete("A", "x", level="ALL"), SkipTime(11 * DAY), Repair(), Crash("n2"))
    assert ring.holders(TOMBSTONE) == []
    read = ring.run(Read("B", "x", "n3", level="SERIAL"))
    assert (read.outcome, read.value, ring.holders("plum")) == ("ok", None, [])


@pytest.mark.parametrize(("days", "value"), [(9, "plum"), (11, None)])
def test_an_unfinished_proposal_expires_with_the_grace_period(days: int, value: str | None) -> None:
    ring = Ring([3], hint_window_us=0)
    ring.play(SkipTime(20 * DAY))
    ring.do(CompareAndSet("A", "x", "plum", via="n1"))
    while not ring.flying("accept"):
        ring.sim.step()
    ring.play(Crash("n1"), SkipTime(days * DAY))
    read = ring.run(Read("B", "x", "n2", level="SERIAL"))
    assert (read.outcome, read.value) == ("ok", value)


def test_a_value_may_expire_during_a_compare_and_set() -> None:
    ring = Ring([3])
    ring.play(Write("A", "x", "plum", ttl_us=HOUR))
    ring.do(CompareAndSet("B", "x", "pear"))
    ring.play(SkipTime(DAY))
    assert ring.last_operation().applied
    assert linearizable(from_changes(ring.sim.take_changes())).word == "ok"


def test_an_expired_value_is_no_violation_in_an_export() -> None:
    ring = Ring([3])
    ring.play(Write("A", "x", "plum", ttl_us=HOUR), SkipTime(DAY), Read("B", "x"))
    text = "\n".join(write_edn(from_changes(ring.sim.take_changes())))
    ((_, history),) = read_file(BufferedReader(BytesIO(text.encode())), "history.edn", None)
    assert not isinstance(history, Exception)
    assert linearizable(history.operations).word == "ok"
