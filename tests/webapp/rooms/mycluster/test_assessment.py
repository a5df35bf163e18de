"""What a cluster survives and costs, from Python and from the shell."""

import json
from itertools import product
from typing import Any

import pytest
from click.testing import CliRunner

import quorumscope as qs
from engine.datacenters import lay_out
from engine.scenarios.presets import PRESETS
from webapp.cli import main
from webapp.rooms.mycluster.cluster import Choices, set_up

SIMPLE = "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}"


def keyspace(**copies: int) -> str:
    return f"CREATE KEYSPACE shop WITH replication = { {'class': 'NetworkTopologyStrategy'} | copies }"


def survived(assessment: qs.Assessment) -> str:
    """Return the first letters of what reads and writes survive: a node, a zone, and each data center."""
    return " ".join(one.reads[0] + one.writes[0] for one in assessment.failures)


def levels(write: str, read: str, **more: Any) -> dict[str, Any]:
    return {"write_level": write, "read_level": read, **more}


def long(*values: object) -> object:
    return pytest.param(*values, marks=pytest.mark.long)


@pytest.mark.parametrize(
    ("cql", "choices", "expected"),
    [
        (keyspace(us=3, eu=3), levels("EACH_QUORUM", "LOCAL_QUORUM"), "yy yy fn yn"),
        # Only few keys have two replicas in one of these zones.
        (SIMPLE, {"nodes": 20, "zones": 19}, "yy nn nn"),
        long(keyspace(us=3), {"nodes": 20, "zones": 19}, "yy yy nn"),
        long(keyspace(us=3), {"nodes": 6, "zones": 2}, "yy nn nn"),
        long(keyspace(us=3, eu=3), {}, "yy yy nn nn"),
        long(keyspace(us=3, eu=3, asia=3), {}, "yy yy ff yy yy"),
        long(keyspace(us=3, eu=1), levels("LOCAL_QUORUM", "ONE", datacenter="eu"), "yf yf ff yy"),
        long(keyspace(us=1), levels("ANY", "ONE"), "ny ny nn"),
        long(None, {"preset": "essay"}, "yy yy nn"),
        # Fallback nodes take the write, and answer a read with nothing.
        long(None, {"preset": "dynamo", "nodes": 9}, "yy ny nn"),
        long(None, levels("ALL", "ONE", preset="riak"), "yy yy nn"),
    ],
)
def test_failures(cql: str | None, choices: dict[str, Any], expected: str) -> None:
    assert survived(qs.assess(cql, **choices)) == expected


@pytest.mark.long
@pytest.mark.parametrize(
    ("cql", "nodes", "zones", "level"),
    [
        *product([keyspace(us=3, eu=2), keyspace(us=4)], [5], [2, 3], ["QUORUM", "LOCAL_QUORUM", "EACH_QUORUM"]),
        *product([SIMPLE], [7], [3, 6], ["ONE", "QUORUM"]),
    ],
)
def test_no_other_node_zone_or_key_is_worse(cql: str, nodes: int, zones: int, level: str) -> None:
    found = qs.assess(cql, **levels(level, level, nodes=nodes, zones=zones))
    places = found.settings.datacenters or lay_out({"all": 3}, nodes=[nodes], racks=zones)
    singles, racks = [(node,) for one in places for node in one.nodes], [rack for one in places for rack in one.racks]
    replicas_of = qs.Simulation(found.scenario).replicas_of
    keys = {frozenset(replicas_of(key)): key for key in map(str, range(5000))}
    for failure, groups in zip(found.failures, (singles, racks), strict=False):
        outcomes = set[str]()
        for group in groups:
            simulation = qs.Simulation(found.scenario)
            for command in (*map(qs.Crash, group), *(qs.Write("A", key, "x") for key in keys.values())):
                simulation.apply(command)
                simulation.run()
            outcomes |= {operation.outcome for operation in simulation.operations.values()}
        assert (failure.writes == "yes") == (outcomes == {"ok"})


def test_a_far_quorum_costs_a_round_trip_and_a_local_one_does_not() -> None:
    found = qs.assess(keyspace(us=3, eu=3), **levels("QUORUM", "LOCAL_QUORUM", distance_ms=70))
    assert found.reads and found.writes
    assert 0.9 < found.reads.p50_ms < found.reads.p99_ms < 10
    assert 140 < found.writes.p50_ms < found.writes.p99_ms < 150
    assert "Data center us        After failover  Fail" in str(found)


@pytest.mark.parametrize("distance_ms", [0, 40, 200])
@pytest.mark.parametrize("level", ["LOCAL_ONE", "ALL"])
def test_in_the_sandbox_an_operation_takes_seconds(distance_ms: int, level: str) -> None:
    start = set_up(Choices(**levels(level, level, distance_ms=distance_ms)), keyspace(us=3, eu=3)).sandbox()
    simulation = qs.Simulation(start.scenario, start.seed)
    simulation.apply(qs.Write("A", "x", "apple"))
    simulation.run()
    write = simulation.operations["op1"]
    assert write.outcome == "ok" and write.responded_us and write.responded_us / qs.SECOND / start.speed < 12
    assert simulation.settings.timeout_us / qs.SECOND / start.speed < 60


@pytest.mark.parametrize(
    ("cql", "choices", "code", "field"),
    [
        (SIMPLE, {"preset": "riak"}, "no_keyspaces", "preset"),
        (None, levels("ANY", "ONE", preset="dynamo"), "unknown_level", "write_level"),
        (keyspace(us=2), levels("ONE", "THREE"), "level_too_high", "read_level"),
        (keyspace(us=2, eu=3), {"nodes": 2}, "fewer_nodes_than_copies", "nodes"),
        (keyspace(us=3, eu=3), {"nodes": 26}, "cluster_too_large", "nodes"),
        (keyspace(us=3), {"datacenter": "eu"}, "unknown_datacenter", "datacenter"),
        (None, {"zones": 0}, "invalid", "zones"),
        (b"CREATE", {}, "invalid", "keyspace"),
    ],
)
def test_choices_that_do_not_fit_are_refused(cql: Any, choices: dict[str, Any], code: str, field: str) -> None:
    with pytest.raises(qs.Refused) as caught:
        qs.assess(cql, **choices)
    assert (caught.value.code, caught.value.field) == (code, field)


@pytest.mark.long
@pytest.mark.parametrize("preset", PRESETS)
def test_every_preset_has_its_guarantees_and_says_what_it_simplifies(preset: str) -> None:
    result = CliRunner().invoke(main, ["find", "--preset", preset, "--max-runs", "20", "--json"])
    cluster = json.loads(result.output)["cluster"]
    assert len(cluster["report"]["simplified"]["lines"]) >= 3
    assert cluster["promises"] and cluster["reads"] and cluster["writes"]


def test_find_assesses_a_keyspace_and_then_finds_a_run() -> None:
    arguments = ["find", "--keyspace", "-", "--write-level", "one", "--read-level", "ONE"]
    result = CliRunner().invoke(main, arguments, input=SIMPLE)
    assert result.exit_code == 0
    for part in (
        "Writes use ONE",
        "Copies: 3, nodes: 3",
        "Any one zone",
        "99th percentile",
        "digest",
        "This run violates",
    ):
        assert part in result.output

    result = CliRunner().invoke(main, arguments, input=SIMPLE.replace("3", "\n'3/1'"))
    assert result.exit_code == 2
    assert result.stderr.startswith("quorumscope: --keyspace: Line 2, column 1: '3/1' asks for transient replicas")
