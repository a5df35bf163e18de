"""Runs of the Cassandra preset end as Cassandra's own tests and source say."""

from itertools import product
from typing import Any

import pytest
from msgspec import structs

from engine.model.commands import (
    AddNode,
    CompareAndSet,
    Configure,
    Crash,
    Deliver,
    Drop,
    Freeze,
    Read,
    RemoveNode,
    Restart,
    Write,
)
from engine.model.units import MS
from engine.protocols.quorum.replica import ReplicaStore
from tests.engine.cassandra.outcomes import Ring, rows


def write(level: str, via: str, value: str = "plum", key: str = "x") -> Any:
    return Write("A", key, value, via=via, level=level)


def read(level: str, via: str, key: str = "x") -> Any:
    return Read("B", key, via=via, level=level)


def test_a_level_waits_for_as_many_answers() -> None:
    for row in rows("acks_needed"):
        level = row["level"]
        if "SERIAL" not in level:
            ring = Ring(row["rf"])
            ring.run(write(level, "n1"))
            assert ring.coordination().needed == row["acks"], row
        if level != "ANY":
            ring = Ring(row["rf"])
            ring.run(read(level, "n1"))
            assert ring.coordination().needed == row["acks"], row


def test_a_write_waits_for_a_pending_replica_too() -> None:
    for row in rows("acks_needed"):
        ring = Ring(row["rf"])
        ring.run(write("ONE", "n1", key="other"))
        new = f"n{sum(row['rf']) + 1}"
        # A node that is frozen never gets its data, so it stays pending.
        ring.do(AddNode(), Configure(detect_after_us=60_000 * MS), Freeze(new))
        key = next(key for key in map(str, range(99)) if new in ring.sim.walk_ring(key).replicas)
        if "SERIAL" in row["level"]:
            ring.do(CompareAndSet("A", key, "plum", via="n1", serial_level=row["level"]))
            ring.sim.step()
            assert ring.coordination().steps == ("prepare",)
        else:
            ring.run(write(row["level"], "n1", key=key))
        assert ring.coordination().needed == row["write_acks_with_one_pending"], row


def test_too_few_live_replicas_are_unavailable_and_nothing_is_sent() -> None:
    for row in rows("available_one_dc", "available_three_dcs"):
        ring = Ring(row["rf"], row["nodes"])
        for datacenter, alive in zip(ring.datacenters, row["alive"], strict=True):
            ring.do(*map(Crash, datacenter.nodes[: len(datacenter.nodes) - alive]))
        via = ring.datacenters[row["coordinator_dc"]].nodes[-1]
        operation = ring.run((write if row["operation"] == "write" else read)(row["level"], via))
        assert operation.code == ("quorum_reached" if row["available"] else "unavailable"), row
        assert row["available"] or not (ring.coordination().asked or ring.holders("plum")), row


def _can_miss(row: dict[str, Any]) -> bool:
    """Return True if a read through some node misses a write that reached only the replicas that made it OK."""
    nodes = [f"n{place + 1}" for place in range(sum(row["nodes"]))]
    for seed, reader in product(range(4), nodes):
        ring = Ring(row["rf"], row["nodes"], seed=seed, hint_window_us=0)
        ring.do(write(row["write"], nodes[seed]))
        ring.do(*map(Deliver, ring.flying("client_request")))
        while ring.coordination().outcome == "pending":
            # The replicas that the read is least likely to ask get the write first.
            near = next(datacenter.nodes for datacenter in ring.datacenters if reader in datacenter.nodes)
            order = sorted(nodes, key=lambda node: (node in near, node == reader))
            ring.do(Deliver(next(message for node in order for message in ring.flying("put_request", node))))
            ring.do(*map(Deliver, ring.flying("put_ack")))
        ring.do(*map(Drop, ring.flying("put_request")))
        ring.wait(10)
        if ring.run(read(row["read"], reader)).value != "plum":
            return True
    return False


@pytest.mark.parametrize(
    "row", rows("strong_one_dc", "strong_two_dcs")[::3], ids=lambda row: f"{row['write']}-{row['read']}"
)
def test_a_read_sees_the_last_write_if_the_levels_overlap(row: dict[str, Any]) -> None:
    # Cassandra's test only adds up counts. But a quorum in each data center does meet every local quorum.
    is_fresh = row["test_requires_latest_from_every_node"] or (row["write"], row["read"]) == (
        "EACH_QUORUM",
        "LOCAL_QUORUM",
    )
    ring = Ring(row["rf"], row["nodes"], write_level=row["write"], read_level=row["read"])
    assert ring.state("cluster", "cluster").overlap == is_fresh
    assert _can_miss(row) != is_fresh


@pytest.mark.parametrize("row", [row for row in rows("read_repair") if "have_value" in row])
def test_read_repair(row: dict[str, Any]) -> None:
    # The read has to ask a node with the value, and in one case n3, to lose its repair.
    for seed in range(20):
        ring = Ring([row["rf"]], seed=seed, hint_window_us=0, read_repair=row["read_repair"].replace("none", "off"))
        lacking = [node for node in ("n1", "n2", "n3") if node not in row["have_value"]]
        ring.play(*map(Crash, lacking), write("ONE", "n1"), *map(Restart, lacking))
        ring.do(read(row["level"], row["coordinator"]))
        ring.wait(1)
        asked = set(ring.coordination().asked)
        if asked & set(row["have_value"]) and asked & set(lacking) and not asked & set(row["not_asked"]):
            break
    else:
        pytest.fail("no read asked the right nodes")
    # Cassandra's test turns off their handlers, so the coordinator also ignores the repair that it sends to itself.
    for node in row["repairs_lost_to"]:
        ring.sim._cluster.nodes[node].role(ReplicaStore).on_repair_request = lambda source, repair: None
    while ring.last_operation().outcome == "pending":
        ring.do(*map(Drop, ring.flying("repair_ack") if row["repair_acks_lost"] else []))
        ring.sim.step()
    operation = ring.last_operation()
    assert (operation.code, operation.value) == {"value": ("quorum_reached", "plum"), "timeout": ("timeout", None)}[
        row["outcome"]
    ]
    assert row["have_value_after"] in (None, ring.holders("plum"))


@pytest.mark.parametrize("row", [row for row in rows("hints") if "then" not in row])
def test_hints(row: dict[str, Any]) -> None:
    window_us = 0 if row.get("hints") == "off" else row.get("window_ms", 10_800_000) * MS
    ring = Ring([row["rf"]], [row["nodes"]], hint_window_us=window_us)
    if row.get("hints") == "off for its data center":
        ring.do(Configure(datacenters=(structs.replace(ring.datacenters[0], gets_hints=False),)))
    ring.play(Crash("n2"))
    if "written" in row:
        # As in Cassandra's test, an earlier hint is what the window outlasts the restart with.
        ring.play(Write("A", "y", "apple", via="n1", level="ONE"))
        ring.wait(row["window_ms"])
        ring.play(Crash("n1"), Restart("n1"))
    ring.play(write("ONE", "n1"), Restart("n2"), Crash("n1"))
    assert (ring.run(read("ONE", "n2")).value == "plum") == row["returning_node_has_value"]


def test_a_node_that_leaves_delivers_its_hints_first() -> None:
    [row] = [row for row in rows("hints") if "then" in row]
    ring = Ring([row["rf"]], [row["nodes"]])
    key = next(key for key in map(str, range(99)) if "n4" in ring.sim.walk_ring(key).replicas)
    ring.play(Crash("n4"), write("ONE", "n1", key=key), RemoveNode("n1"), Restart("n4"), RemoveNode("n2"))
    assert "n4" in ring.holders("plum", key)
    # Cassandra's test forces the last one out. Here, the number of copies has to fit.
    [left] = ring.state("cluster", "cluster").datacenters
    ring.play(Configure(datacenters=(structs.replace(left, n=1),)), RemoveNode("n3"))
    assert (ring.run(read("ONE", "n4", key)).value == "plum") == row["returning_node_has_value"]
