"""What a coordinator does about replicas that are down, silent, or far, and where copies go."""

from collections import Counter

import pytest
from msgspec import structs

from engine import Refused
from engine.model.commands import (
    AddNode,
    Command,
    Configure,
    Crash,
    Freeze,
    Heal,
    Link,
    Partition,
    Read,
    RemoveNode,
    Restart,
    SkipTime,
    Thaw,
    Write,
)
from engine.model.datacenters import Datacenter, lay_out
from engine.model.units import HOUR, MS
from tests.engine.cassandra.outcomes import Ring
from tests.support.engine import story_of


def test_a_write_times_out_until_the_failure_is_detected() -> None:
    ring = Ring([3], detect_after_us=3_000 * MS)
    ring.do(Freeze("n2"), Freeze("n3"))
    assert ring.run(Write("A", "x", "apple", via="n1")).code == "timeout"
    ring.wait(1_000)
    assert ring.run(Write("A", "x", "plum", via="n1")).code == "unavailable"
    assert (ring.holders("apple"), ring.holders("plum")) == (["n1"], [])


def test_a_hint_is_enough_for_any_but_no_read_sees_it() -> None:
    ring = Ring([1], [2])
    [replica] = ring.sim.walk_ring("x").replicas
    [other] = {"n1", "n2"} - {replica}
    ring.do(Crash(replica))
    assert ring.run(Write("A", "x", "plum", via=other, level="ANY")).outcome == "ok"
    assert ring.run(Write("A", "x", "pear", via=other, level="ONE")).code == "unavailable"
    ring.do(Restart(replica))
    assert ring.run(Read("B", "x", via=other, level="ALL")).value is None
    ring.wait(200)
    assert ring.holders("plum") == [replica]


OUTAGES = [(Crash("n2"), Restart("n2")), (Freeze("n2"), Thaw("n2")), (Partition((("n1",), ("n2",))), Heal())]


@pytest.mark.parametrize("down", [down for down, _ in OUTAGES])
@pytest.mark.parametrize(
    ("hours", "settings"),
    [
        (4, {}),
        (0, {"hint_window_us": 0}),
        (0, {"hint_window_us": 0, "detect_after_us": 60_000 * MS}),
        (4, {"retries": 2}),
    ],
)
def test_a_write_at_any_can_be_ok_and_nowhere(down: Command, hours: int, settings: dict[str, int]) -> None:
    ring = Ring([1], [2], **settings)
    key = next(key for key in "abcdefgh" if ring.sim.replicas_of(key) == ("n2",))
    ring.do(down, *[SkipTime(HOUR)] * hours)
    assert ring.run(Write("A", key, "plum", via="n1", level="ANY")).outcome == "ok"
    assert not [change for change in ring.sim.snapshot() if change.kind in ("record", "hint")]


@pytest.mark.parametrize(("down", "up"), OUTAGES)
@pytest.mark.parametrize(("back_ms", "holders"), [(0, ["n1"]), (200, ["n1", "n2"])])
def test_only_delivered_hints_renew_the_window(down: Command, up: Command, back_ms: int, holders: list[str]) -> None:
    ring = Ring([2], write_level="ONE")
    ring.do(down)
    # The second hint replaces the first, but the window still counts from the first.
    for value in ("apple", "pear"):
        ring.run(Write("A", "x", value, via="n1"))
        ring.do(SkipTime(2 * HOUR))
    ring.do(up)
    ring.wait(back_ms)
    ring.do(down)
    ring.run(Write("A", "x", "plum", via="n1"))
    ring.do(up)
    ring.wait(200)
    assert ring.holders("plum") == holders


@pytest.mark.parametrize(("down", "up"), OUTAGES)
@pytest.mark.parametrize(("back_ms", "has_hint"), [(50, False), (200, True)])
def test_a_return_for_a_moment_does_not_end_an_outage(down: Command, up: Command, back_ms: int, has_hint: bool) -> None:
    ring = Ring([2], write_level="ONE")
    ring.do(down, SkipTime(4 * HOUR), up)
    ring.wait(back_ms)
    ring.do(down)
    ring.run(Write("A", "x", "plum", via="n1"))
    assert bool(ring.state("hint", "n1/n2/x")) == has_hint


def test_a_hint_that_gets_lost_keeps_the_window_closed() -> None:
    ring = Ring([2], write_level="ONE")
    ring.do(Crash("n2"))
    ring.run(Write("A", "y", "pear", via="n1"))
    ring.play(SkipTime(4 * HOUR), Link("n1", "n2", loss=1.0), Restart("n2"), Crash("n2"))
    ring.run(Write("A", "x", "plum", via="n1"))
    assert ring.state("hint", "n1/n2/y") and not ring.state("hint", "n1/n2/x")


def test_a_replica_that_stays_silent_gets_a_hint_after_the_timeout() -> None:
    ring = Ring([3], detect_after_us=60_000 * MS)
    ring.do(Partition((("n1", "n2"), ("n3",))))
    assert ring.run(Write("A", "x", "plum", via="n1")).outcome == "ok"
    ring.wait(2_000)
    ring.play(Partition(()))
    assert ring.holders("plum") == ["n1", "n2", "n3"]


@pytest.mark.parametrize(
    ("speculate_after_us", "codes"), [(0, {"timeout", "quorum_reached"}), (MS, {"quorum_reached"})]
)
def test_a_speculative_retry_gets_around_a_replica_that_hangs(speculate_after_us: int, codes: set[str]) -> None:
    ring = Ring([3], detect_after_us=60_000 * MS, speculate_after_us=speculate_after_us)
    ring.do(Freeze("n3"))
    assert {ring.run(Read("A", "x", via="n1")).code for _ in range(12)} == codes


def test_local_means_local_to_the_coordinator() -> None:
    ring = Ring([3, 3])
    near, far = (ring.run(Write("A", "x", "plum", via=via, level="LOCAL_QUORUM")) for via in ("n1", "n4"))
    assert set(ring.coordination().counted) < {"n4", "n5", "n6"}
    assert [(operation.responded_us or 0) - operation.invoked_us for operation in (near, far)] == [4 * MS, 10 * MS]
    ring.wait(10)
    assert len(ring.holders("plum")) == 6


def test_a_client_stays_in_its_data_center() -> None:
    ring = Ring([3, 3])
    assert {ring.run(Read("B", "x")).via for _ in range(20)} == {"n4", "n5", "n6"}


@pytest.mark.parametrize(("racks", "most"), [(3, 1), (2, 2)])
def test_copies_are_spread_over_the_racks(racks: int, most: int) -> None:
    [datacenter] = datacenters = lay_out({"dc1": 3}, nodes=[6], racks=racks)
    ring = Ring([3], [6], datacenters=datacenters)
    for key in map(str, range(50)):
        replicas = ring.sim.walk_ring(key).replicas
        counts = Counter(number for number, rack in enumerate(datacenter.racks) for node in rack if node in replicas)
        assert (counts.total(), len(counts), max(counts.values())) == (3, racks, most)


@pytest.mark.parametrize(("moves_data", "count"), [(False, 1), (True, 2)])
def test_more_copies_can_leave_the_data_where_it_is(moves_data: bool, count: int) -> None:
    ring = Ring([1], [2], moves_data=moves_data)
    ring.play(Write("A", "x", "plum"), Configure(datacenters=(structs.replace(ring.datacenters[0], n=2),)))
    assert len(ring.holders("plum")) == count
    assert [ring.run(Read("B", "x", via=via, level="ONE")).value for via in ("n1", "n2")].count("plum") == count


def test_nodes_join_and_leave_their_data_center() -> None:
    ring = Ring([2, 2])
    ring.play(Write("A", "x", "plum", level="ALL"))
    assert ring.refusal(RemoveNode("n3")) == "too_many_copies"
    assert ring.refusal(AddNode("dc9")) == "unknown_datacenter"
    ring.play(AddNode("dc2"), RemoveNode("n3"))
    assert ring.state("node", "n5").datacenter == "dc2"
    assert ring.holders("plum") == ["n1", "n2", "n4", "n5"]


def test_what_does_not_fit_is_refused() -> None:
    ring = Ring([2, 2])
    datacenter = Datacenter("dc1", 2, (("n1", "n2", "n3", "n4"),))
    assert ring.refusal(Configure(n=3)) == "copies_by_datacenter"
    assert ring.refusal(Configure(datacenters=(datacenter, datacenter))) == "named_twice"
    assert ring.refusal(Configure(datacenters=(structs.replace(datacenter, n=5),))) == "too_many_copies"
    assert ring.refusal(Configure(datacenters=(structs.replace(datacenter, n=0),))) == "out_of_range"
    assert ring.refusal(Configure(datacenters=ring.datacenters[:1])) == "nodes_without_rack"
    assert ring.refusal(Configure(strategy="leader")) == "unsupported"
    ring.do(Write("A", "x", "plum"))
    assert ring.refusal(Configure(datacenters=(datacenter,))) == "too_late"
    assert story_of(3).refusal(Read("A", "x", level="ONE")) == "unsupported"
    with pytest.raises(Refused):
        ring.do(Read("A", "x", level="ANY"))
