"""What a cluster survives and costs, from Python and from the shell."""

import json
import random
from itertools import permutations, product
from typing import Any, get_args

import pytest
from click.testing import CliRunner
from msgspec import structs

import quorumscope as qs
from engine.checks.guarantees import card_rows
from engine.cluster import first_settings
from engine.counterexamples import Claim
from engine.model.datacenters import lay_out
from engine.model.values import ReadLevel, WriteLevel
from engine.scenarios.presets import PRESETS
from tests.support.card import seeds
from tests.support.placements import status_of
from webapp.cli import main
from webapp.guarantees.counterexamples import break_guarantee
from webapp.mycluster.assessment import assess
from webapp.mycluster.cluster import PLAIN_LEVELS, Choices, MyCluster, set_up
from webapp.mycluster.failures import Failure, Survival, cases_of

SIMPLE = "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}"


def keyspace(**copies: int) -> str:
    return f"CREATE KEYSPACE shop WITH replication = { {'class': 'NetworkTopologyStrategy'} | copies }"


def survived(assessment: qs.Assessment) -> str:
    """Return the first letters of what reads and writes survive: a node, a zone, and each data center."""
    return " ".join(failure.reads[0] + failure.writes[0] for failure in assessment.failures)


def levels(write: str, read: str, **more: Any) -> dict[str, Any]:
    return {"write_level": write, "read_level": read, **more}


def long(*values: object) -> object:
    return pytest.param(*values, marks=pytest.mark.release("server"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("cql", "choices", "expected"),
    [
        (keyspace(us=3, eu=3), levels("EACH_QUORUM", "LOCAL_QUORUM", zones=3), "yy yy fn yn"),
        (SIMPLE, {}, "yy dd nn"),
        long(SIMPLE, {"nodes": 4, "zones": 1}, "yy nn nn"),
        # Only few keys have two replicas in one of these zones.
        (SIMPLE, {"nodes": 20, "zones": 19}, "yy nn nn"),
        long(keyspace(us=3), {"nodes": 20, "zones": 19}, "yy yy nn"),
        long(keyspace(us=3), {"nodes": 6, "zones": 2}, "yy nn nn"),
        long(keyspace(us=3, eu=3), {}, "yy dd nn nn"),
        long(keyspace(us=3, eu=3, asia=3), {"zones": 3}, "yy yy ff yy yy"),
        long(keyspace(us=3, eu=1), levels("LOCAL_QUORUM", "ONE", datacenter="eu", nodes=3, zones=3), "yf yf ff yy"),
        long(keyspace(us=1), levels("ANY", "ONE", zones=3), "ny ny nn"),
        long(None, {"preset": "essay", "zones": 3}, "yy dd nn"),
        # Fallback nodes take the write, and answer a read with nothing.
        long(None, {"preset": "dynamo", "nodes": 9, "zones": 3}, "yy ny nn"),
        long(None, levels("ALL", "ONE", preset="riak", nodes=5, zones=4), "my my nn"),
        (None, {"preset": "riak", "nodes": 5, "zones": 4}, "yy my nn"),
    ],
)
def test_failures(cql: str | None, choices: dict[str, Any], expected: str) -> None:
    assert survived(qs.assess(cql, **choices)) == expected


@pytest.mark.release("server")
@pytest.mark.parametrize(
    ("cql", "nodes", "zones", "level"),
    [
        *product([keyspace(us=3, eu=2), keyspace(us=4)], [5], [2, 3], ["QUORUM", "LOCAL_QUORUM", "EACH_QUORUM"]),
        *product([SIMPLE], [7], [3, 6], ["ONE", "QUORUM"]),
    ],
)
def test_no_other_node_zone_or_key_is_worse(cql: str, nodes: int, zones: int, level: str) -> None:
    cluster = set_up(Choices(**levels(level, level, nodes=nodes, zones=zones)), cql)
    found = assess(cluster)
    places = found.settings.datacenters or lay_out({"all": 3}, nodes=[nodes], racks=zones)
    singles, racks = (
        [(node,) for place in places for node in place.nodes],
        [rack for place in places for rack in place.racks],
    )
    replicas_of = qs.Simulation(found.scenario).replicas_of
    keys = {frozenset(replicas_of(key)): key for key in map(str, range(5000))}
    for failure, groups in zip(in_even_racks(cluster), (singles, racks), strict=False):
        outcomes = set[str]()
        for group in groups:
            simulation = qs.Simulation(found.scenario)
            for command in (*map(qs.Crash, group), *(qs.Write("A", key, "x") for key in keys.values())):
                simulation.apply(command)
                simulation.run()
            outcomes |= {operation.outcome for operation in simulation.operations.values()}
        assert (failure.writes == "yes") == (outcomes == {"ok"})


def random_levels(rng: random.Random) -> dict[str, Any]:
    return levels(rng.choice(get_args(WriteLevel)), rng.choice(get_args(ReadLevel)))


def random_cluster(seed: int) -> MyCluster:
    rng = random.Random(seed)
    size: dict[str, Any] = {"nodes": rng.randint(3, 6), "zones": rng.randint(1, 4)}
    if seed % 2:
        preset = rng.choice(("essay", "dynamo", "riak"))
        return set_up(Choices(**levels(*rng.choices(PLAIN_LEVELS, k=2), preset=preset, **size)))
    cql = rng.choice([SIMPLE, keyspace(us=size["nodes"] // 2 + 2), keyspace(us=3, eu=2), keyspace(us=1, eu=3, asia=1)])
    return set_up(Choices(**random_levels(rng), **size), cql)


def in_even_racks(cluster: MyCluster) -> list[Failure]:
    """Return the answers for the layout that is simulated."""
    even = structs.replace(cluster, layouts=cluster.layouts[:1])
    return [failure for failure, _ in cases_of(even, first_settings(cluster.scenario))[cluster.home]]


def observe(cluster: MyCluster, down: tuple[str, ...]) -> list[list[str]]:
    """Return what really happens to reads and writes, for a key with each set of replicas among these nodes."""
    clients = tuple("ABC"[: len(cluster.layouts[0].datacenters)])
    settings = cluster.scenario.settings
    homes = tuple(
        structs.replace(place, clients=(c,)) for place, c in zip(settings.datacenters or (), clients, strict=False)
    )
    settings = structs.replace(settings, datacenters=homes, latency="EVEN")
    scenario = structs.replace(cluster.scenario, clients=clients, settings=settings)
    replicas_of = qs.Simulation(scenario).replicas_of

    def works(command: qs.Read | qs.Write, seed: int) -> bool:
        simulation = qs.Simulation(scenario, seed)
        simulation.apply(qs.Write("A", command.key, "apple"))
        simulation.run_until(qs.SECOND)
        # Slow replicas let fallback nodes answer first.
        slow = [qs.Slow(node, 7) for node in replicas_of(command.key) if seed and settings.sloppy and node not in down]
        for step in (*slow, *map(qs.Crash, down), command):
            simulation.apply(step)
        while simulation.in_progress:
            simulation.step()
        return (simulation.operations["op2"].outcome, simulation.operations["op2"].value) == ("ok", "apple")

    def word(command: qs.Read | qs.Write) -> str:
        runs = [works(command, seed) for seed in range(12 if settings.sloppy else 2)]
        if any(runs):
            return "yes" if all(runs) else "maybe"
        return "failover" if any(works(structs.replace(command, client=client), 0) for client in clients[1:]) else "no"

    keys = {frozenset(replicas_of(key)).intersection(down): key for key in map(str, range(500))}
    return [[word(qs.Read("A", key)), word(qs.Write("A", key, "apple"))] for key in keys.values()]


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(4, 200))
def test_the_arithmetic_agrees_with_runs_of_every_failure(seed: int) -> None:
    cluster = random_cluster(seed)
    size = cluster.choices
    places = cluster.scenario.settings.datacenters or lay_out({"": 3}, nodes=[size.nodes or 0], racks=size.zones or 0)
    singles, racks = (
        [(node,) for place in places for node in place.nodes],
        [rack for place in places for rack in place.racks],
    )
    failures = in_even_racks(cluster)
    for failure, groups in zip(failures, (singles, racks, *([place.nodes] for place in places)), strict=True):
        seen = zip(*(words for down in groups for words in observe(cluster, down)), strict=True)
        assert [failure.reads, failure.writes] == [max(words, key=get_args(Survival).index) for words in seen], failure


@pytest.mark.slow
def test_the_order_of_the_data_centers_does_not_matter() -> None:
    for rng in map(random.Random, range(100)):
        copies = {name: rng.randint(1, 5) for name in ("us", "eu", "asia")}
        choices = Choices(**random_levels(rng), nodes=rng.choice((None, 7)), zones=rng.randint(1, 4), datacenter="us")
        answers = set()
        for order in permutations(copies.items()):
            cluster = set_up(choices, keyspace(**dict(order)))
            settings = first_settings(cluster.scenario)
            answers.add(frozenset((*card_rows(settings).values(), *in_even_racks(cluster))))
        assert len(answers) == 1, (copies, choices)


@pytest.mark.parametrize(
    ("options", "name", "holds", "grace_s"),
    [
        ("read_repair = 'NONE'", "monotonic_reads", "no", 864_000),
        ("gc_grace_seconds = 0", "stays_deleted", "no", 0),
        ("gc_grace_seconds = 2147483647", "stays_deleted", "no", 365 * 86_400),
        ("tombstone_gc = {'mode': 'immediate'}", "stays_deleted", "no", 0),
        ("tombstone_gc = {'mode': 'repair'}", "stays_deleted", "yes", 864_000),
        ("tombstone_gc = {'mode': 'disabled'}", "stays_deleted", None, 864_000),
    ],
)
def test_the_card_follows_the_table(options: str, name: Any, holds: str | None, grace_s: int) -> None:
    settings = first_settings(set_up(Choices(), f"{SIMPLE}; ALTER TABLE t WITH {options}").scenario)
    row = card_rows(settings).get(name)
    assert (row and row.holds, settings.gc_grace_us) == (holds, grace_s * qs.SECOND)
    assert holds != "no" or break_guarantee(Claim(name, settings), print).broken


@pytest.mark.slow
def test_the_report_names_the_options_that_it_ignores() -> None:
    tables = "ALTER TABLE a WITH read_repiar = 'NONE' AND comment = ''; ALTER TABLE b WITH gc_grace_seconds = 5"
    report = str(qs.assess(f"{SIMPLE}; {tables}"))
    for part in (
        "gc_grace_seconds = 5.",
        "we use the weakest",
        "ignores these table options: read_repiar.",
        "This is arithmetic",
    ):
        assert part in report


@pytest.mark.slow
def test_a_far_quorum_costs_a_round_trip_and_a_local_one_does_not() -> None:
    found = qs.assess(keyspace(us=3, eu=3), **levels("QUORUM", "LOCAL_QUORUM", distance_ms=70, zones=3))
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
        (None, {"preset": "essay", "nodes": 51}, "cluster_too_large", "nodes"),
        (None, {"preset": "scylladb", "read_level": "EACH_QUORUM"}, "no_each_quorum", "read_level"),
        (keyspace(us=2).replace("2", "['a', 'b']"), {"zones": 1}, "fewer_zones_than_listed", "zones"),
        (status_of(dict.fromkeys("abcdefg", "a")), {}, "too_many_datacenters", "keyspace"),
        (keyspace(us=3), {"datacenter": "eu"}, "unknown_datacenter", "datacenter"),
        (None, {"zones": 0}, "invalid", "zones"),
        (b"CREATE", {}, "invalid", "keyspace"),
    ],
)
def test_choices_that_do_not_fit_are_refused(cql: Any, choices: dict[str, Any], code: str, field: str) -> None:
    with pytest.raises(qs.Refused) as caught:
        qs.assess(cql, **choices)
    assert (caught.value.code, caught.value.field) == (code, field)


@pytest.mark.release("server")
@pytest.mark.parametrize("preset", PRESETS)
def test_every_preset_has_its_guarantees_and_says_what_it_simplifies(preset: str) -> None:
    result = CliRunner().invoke(main, ["find", "--preset", preset, "--max-runs", "20", "--json"])
    cluster = json.loads(result.output)["cluster"]
    assert len(cluster["report"]["simplified"]["lines"]) >= 3
    assert cluster["promises"] and cluster["reads"] and cluster["writes"]


@pytest.mark.slow
def test_find_assesses_a_keyspace_and_then_finds_a_run() -> None:
    arguments = ["find", "--keyspace", "-", "--write-level", "one", "--read-level", "ONE"]
    result = CliRunner().invoke(main, arguments, input=SIMPLE)
    assert result.exit_code == 1
    for part in (
        "Writes use ONE",
        "Copies: 3, nodes: ?",
        "No level makes plain writes linearizable",
        "Any one zone",
        "99th percentile",
        "digest",
        "This run violates",
    ):
        assert part in result.output

    assert "first asks" not in result.output

    result = CliRunner().invoke(main, arguments, input=SIMPLE.replace("3", "\n'3/1'"))
    assert result.exit_code == 2
    assert result.stderr.startswith("quorumscope: --keyspace: Line 2, column 1: '3/1' asks for transient replicas")
