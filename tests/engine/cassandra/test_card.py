"""The guarantees card is true for consistency levels and data centers."""

import random
from itertools import combinations, permutations
from typing import Any, get_args

import pytest
from msgspec import structs

from engine import Scenario
from engine.checks.guarantees import card_rows, fixes, survives
from engine.cluster import first_settings
from engine.counterexamples import Claim, find
from engine.model.changes import ClusterState
from engine.model.commands import Crash, Read, Write
from engine.model.datacenters import lay_out
from engine.model.units import MS
from engine.model.values import ReadLevel, WriteLevel
from engine.protocols.cassandra.defaults import CASSANDRA
from tests.engine.cassandra.outcomes import Ring, rows
from tests.support.card import sentences_of
from tests.support.random_runs import CASSANDRA_SETTINGS, SettingStreams, datacenters
from tests.support.seeds import IS_FUZZING, each_seed
from webapp.guarantees.counterexamples import break_guarantee
from webapp.i18n.catalog import ENGLISH


def cluster(rf: list[int], write: str, read: str, nodes: list[int] | None = None, **more: Any) -> ClusterState:
    places = lay_out({f"dc{place + 1}": n for place, n in enumerate(rf)}, nodes=nodes or ())
    settings = structs.replace(CASSANDRA, **{"datacenters": places, "write_level": write, "read_level": read} | more)
    return first_settings(Scenario(name="t", title="", claim="", nodes=sum(nodes or rf), settings=settings))


def card(settings: ClusterState) -> dict[str, str]:
    return {name: f"{row.holds}: {row.reason}" for name, row in card_rows(settings).items()}


def random_cluster(seed: int) -> ClusterState:
    rng = random.Random(seed)
    places = datacenters(rng, [rng.choice((1, 2, 3, 3, 3)) for _ in range(rng.randint(1, 3))])
    more = SettingStreams(rng).draw(CASSANDRA_SETTINGS)
    more |= {
        "datacenters": places,
        "versions": rng.choice(("clock", "clock", "ask", "counter", "vector")),
        "read_repair": rng.choice(("blocking", "blocking", "off", "async")),
        "far_us": rng.choice((3 * MS, 40 * MS)),
    }
    nodes = [len(place.nodes) for place in places]
    return cluster([place.n for place in places], more["write_level"], more["read_level"], nodes, **more)


def test_the_card_agrees_with_cassandras_tests() -> None:
    for row in rows("strong_one_dc", "strong_two_dcs"):
        fresh = card_rows(cluster(row["rf"], row["write"], row["read"], row["nodes"]))["fresh_reads"]
        # Cassandra's test only adds up counts. But a quorum in each data center does meet every local quorum.
        meets = (row["write"], row["read"]) == ("EACH_QUORUM", "LOCAL_QUORUM")
        assert fresh.holds == ("yes" if row["test_requires_latest_from_every_node"] or meets else "no"), row


def test_local_quorums_are_fresh_only_within_one_data_center() -> None:
    assert card(cluster([3, 3, 3], "LOCAL_QUORUM", "LOCAL_QUORUM")) == {
        "availability": "yes: enough_left",
        "fresh_reads": "no: other_datacenter",
        "monotonic_reads": "no: changes_datacenter",
        "no_lost_writes": "no: clocks",
        "stays_deleted": "no: purged",
    }
    assert card(cluster([3, 3], "LOCAL_QUORUM", "LOCAL_ONE"))["fresh_reads"] == "no: overlap"
    assert card(cluster([3], "LOCAL_QUORUM", "LOCAL_QUORUM"))["fresh_reads"] == "yes: shared"


def test_the_counts_are_those_of_the_worst_place() -> None:
    assert card_rows(cluster([3, 3], "EACH_QUORUM", "LOCAL_QUORUM"))["fresh_reads"].count == 1
    assert card_rows(cluster([3, 3], "EACH_QUORUM", "EACH_QUORUM"))["fresh_reads"].count == 2
    assert card_rows(cluster([5, 3], "LOCAL_QUORUM", "ONE", versions="vector"))["no_lost_writes"].count == 2


def test_the_card_says_if_coordinators_run_out_before_replicas() -> None:
    for nodes, expected in ((3, (2, "local_coordinator")), (4, (3, "local_coordinator")), (5, (4, "enough_left"))):
        row = card_rows(cluster([3, 3, 3], "QUORUM", "QUORUM", [nodes] * 3))["availability"]
        assert (row.count, row.reason) == expected


def test_the_card_says_if_a_crash_only_stops_the_clients_of_a_small_data_center() -> None:
    assert card(cluster([3, 2], "LOCAL_QUORUM", "LOCAL_QUORUM"))["availability"] == "no: small_datacenter"
    assert card(cluster([2, 2], "LOCAL_QUORUM", "LOCAL_QUORUM"))["availability"] == "no: both_stop"
    assert card(cluster([3, 2], "EACH_QUORUM", "LOCAL_ONE"))["availability"] == "no: writes_stop"


@pytest.mark.slow
def test_the_order_of_the_data_centers_does_not_matter() -> None:
    for rng in map(random.Random, range(30)):
        places = [(n, n + rng.randint(0, 2)) for n in rng.choices((1, 2, 3, 5), k=3)]
        write, read = rng.choice(get_args(WriteLevel)), rng.choice(get_args(ReadLevel))
        versions = rng.choice(("clock", "ask", "counter", "vector"))
        first, *others = (
            card_rows(cluster([n for n, _ in order], write, read, [nodes for _, nodes in order], versions=versions))
            for order in permutations(places)
        )
        assert all(other == first for other in others), (places, write, read, versions)


def test_a_small_data_center_gets_a_client_to_show_its_cross() -> None:
    answer = break_guarantee(Claim("availability", cluster([3, 1, 3], "LOCAL_QUORUM", "LOCAL_QUORUM")), print)
    assert "C1 can’t get its work done" in sentences_of(answer.broken)[-1]


def test_a_serial_read_waits_for_its_repair_unless_there_is_none() -> None:
    assert card(cluster([3], "QUORUM", "SERIAL", read_repair="async"))["monotonic_reads"] == "yes: repairs"
    assert card(cluster([3], "QUORUM", "SERIAL", read_repair="off"))["monotonic_reads"] == "no: write_back"


def test_a_hint_is_neither_readable_nor_durable() -> None:
    rows = card(cluster([3], "ANY", "ALL", [4], versions="vector"))
    assert (rows["fresh_reads"], rows["no_lost_writes"]) == ("no: only_hint", "no: one_copy")
    assert card(cluster([3], "ANY", "ALL", [4], hint_window_us=0))["fresh_reads"] == "no: only_hint"
    # With three nodes, each coordinator is a replica.
    assert card(cluster([3], "ANY", "ALL"))["fresh_reads"] == "unproven: only_hint"
    assert card(cluster([3], "ANY", "ALL", datatype="set", merge="crdt")) == {
        "changes_count_once": "unproven: one_copy"
    }


@pytest.mark.parametrize(
    "settings", [cluster([2], "THREE", "ONE"), cluster([3, 0], "ALL", "LOCAL_ONE", [3, 1])], ids=("THREE", "no copies")
)
def test_a_level_that_can_never_be_met_promises_nothing(settings: ClusterState) -> None:
    assert card(settings) == {"availability": "no: never"}
    assert sentences_of(break_guarantee(Claim("availability", settings), print).broken)[-1].startswith(
        "Every node is up"
    )


@pytest.mark.parametrize(
    ("rf", "nodes", "level"),
    [
        ([3, 1], [3, 1], "ONE"),
        ([3, 2], [3, 2], "LOCAL_QUORUM"),
        ([3, 3], [3, 4], "EACH_QUORUM"),
    ],
)
def test_a_level_survives_exactly_this_many_crashes(rf: list[int], nodes: list[int], level: str) -> None:
    def works(down: tuple[str, ...]) -> bool:
        ring = Ring(rf, nodes, write_level=level, read_level=level)
        ring.do(*map(Crash, down))
        operations = [command for client in "AB" for command in (Write(client, "x", "pear"), Read(client, "x"))]
        return all(ring.run(command).outcome == "ok" for command in operations)

    stated, names = survives(cluster(rf, level, level, nodes)), [f"n{place + 1}" for place in range(sum(nodes))]
    assert stated.reads == stated.writes
    assert all(map(works, combinations(names, stated.reads)))
    assert not all(map(works, combinations(names, stated.reads + 1)))


def _shows_each_cross(settings: ClusterState) -> None:
    for name, promise in card_rows(settings).items():
        assert {f"guarantees.{promise.holds}.{name}", f"guarantees.why.{promise.reason}"} <= ENGLISH.words.keys()
        if promise.holds == "no":
            assert Claim(name, settings).known_violation(), "It needs a search"
            answer = break_guarantee(Claim(name, settings), print)
            assert answer.broken and sentences_of(answer.broken), promise
            assert not fixes(name, settings) or sentences_of(answer.fix.run)[-1].startswith("Same "), promise


@pytest.mark.slow
@each_seed(1, fuzz=6)
def test_each_cross_has_a_counterexample_and_a_fix_that_withstands_it(seed: int) -> None:
    _shows_each_cross(random_cluster(seed))


def test_no_lost_write_is_claimed_if_the_nearest_replicas_have_every_write() -> None:
    rows = card_rows(cluster([3, 3], "EACH_QUORUM", "TWO", versions="ask"))
    assert (rows["fresh_reads"].holds, rows["no_lost_writes"].holds) == ("no", "unproven")
    assert card_rows(cluster([3, 3], "EACH_QUORUM", "ONE", versions="ask"))["no_lost_writes"].holds == "no"


def test_a_fix_says_if_it_needs_every_data_center() -> None:
    two, three = (fixes("fresh_reads", cluster(rf, "LOCAL_QUORUM", "LOCAL_QUORUM"))[0] for rf in ([3, 3], [3, 3, 3]))
    assert (two.settings, [row.reason for row in two.price]) == ({"write_level": "EACH_QUORUM"}, ["far_replicas"])
    assert (three.settings, three.price) == ({"write_level": "QUORUM", "read_level": "QUORUM"}, ())


def test_one_majority_fixes_two_winners() -> None:
    answer = break_guarantee(Claim("one_winner", cluster([1, 1], "ONE", "ONE", serial_level="LOCAL_SERIAL")), print)
    assert answer.fix.settings == {"serial_level": "SERIAL"}


def test_a_client_that_asks_far_replicas_itself_needs_no_search() -> None:
    _shows_each_cross(cluster([1, 1], "ONE", "ONE", [2, 2], strategy="client", w=1, r=1, read_repair="off"))


def test_the_search_cuts_off_a_whole_data_center_with_one_fault() -> None:
    found = find(Claim("fresh_reads", cluster([3, 3, 3], "LOCAL_QUORUM", "LOCAL_QUORUM")).space).counterexample
    assert [(fault.kind, fault.target) for fault in found.faults] == [("partition", "n7 n8 n9")]


@pytest.mark.slow
@each_seed(1, fuzz=1)
def test_the_search_breaks_no_check_mark(seed: int) -> None:
    settings = random_cluster(seed)
    for name, promise in card_rows(settings).items():
        if promise.holds == "yes" and name != "availability":
            assert find(Claim(name, settings).space, runs_max=300 if IS_FUZZING else 10).counterexample is None, promise
