"""The report names what it assumes or leaves out, and explains each ⚠. For what helps, see test_procedures.py."""

import re
from itertools import product
from typing import Any

import pytest

from engine.checks.guarantees import card_rows
from engine.cluster import first_settings
from engine.counterexamples import Claim
from tests.support.placements import status_of
from webapp.guarantees.counterexamples import break_guarantee
from webapp.guarantees.remedies import database_of, fixes_in
from webapp.i18n.catalog import sentence
from webapp.mycluster.assessment import assess
from webapp.mycluster.cluster import Choices, set_up
from webapp.mycluster.summary import summary

pytestmark = pytest.mark.usefixtures("few_samples")

KEYSPACE = "CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'us': 3};\n"
SIMPLE = "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};\n"
TWO = KEYSPACE.replace("3", "3, 'eu': 3")
ONE = {"write_level": "ONE", "read_level": "ONE"}
LOCAL = {"write_level": "LOCAL_QUORUM", "read_level": "LOCAL_QUORUM"}


def advice_for(text: str | None, **choices: Any) -> dict[str, str]:
    rows = assess(set_up(Choices(**choices), text)).promises
    return {row.guarantee: " ".join(sentence(line.code, line.facts) for line in row.advice) for row in rows}


@pytest.mark.parametrize(
    ("text", "choices", "expected"),
    [
        (SIMPLE, {}, "Copies: 3, nodes: ?, zones: ?"),
        (SIMPLE, {}, "We assume that all nodes are in one data center."),
        (TWO, {}, "We assume us."),
        (TWO, {"nodes": 100}, "a simulated 50-node cluster"),
        (TWO + status_of({"us": "abc", "EU": "abc"}), {}, "copies in eu, but the status only has us, EU."),
        (TWO + status_of({"us": "abc", "EU": "abc"}), {}, "no copies in EU"),
        (KEYSPACE + status_of({"us": "ab"}), {}, "us has too few nodes"),
        (KEYSPACE + status_of({"us": "aabC"}), {"nodes": 9}, "nodes: 4, racks: 3 (a: 2, b: 1, c: 1)"),
        (SIMPLE + status_of({"us": "abc", "eu": "abc"}), {}, "SimpleStrategy ignores data centers"),
        (status_of({"us": "abc"}), {}, "copies: ?"),
        (KEYSPACE + "CREATE MATERIALIZED VIEW v AS SELECT * FROM t;", {}, "No ✓ covers materialized views: v."),
        (KEYSPACE + "ALTER TABLE t WITH tombstone_gc = {'mode': 'timeout'}", {}, "the advice is for ScyllaDB"),
    ],
    ids=range(12),
)
def test_the_summary(text: str, choices: dict[str, Any], expected: str) -> None:
    cluster = set_up(Choices(**choices), text)
    lines = summary(cluster, first_settings(cluster.scenario))
    assert expected in " ".join(sentence(line.code, line.facts) for line in lines)


@pytest.mark.parametrize(
    ("text", "choices", "expected"),
    [
        (KEYSPACE + status_of({"us": "abc"}), {}, ("yes", 1)),
        (KEYSPACE + status_of({"us": "abC"}), {}, ("no", 0)),
        (KEYSPACE + status_of({"us": "ab"}), {}, ("no", 0)),
        (TWO + status_of({"us": "abc"}), {}, ("no", 0)),
        (SIMPLE + status_of({"us": "abc", "eu": "abc"}), LOCAL, ("no", 0)),
        (status_of({"us": "abc"}), {}, ("unproven", 0)),
        # With one node in eu, its clients have no other coordinator.
        (KEYSPACE.replace("3", "3, 'eu': 1"), {}, ("unproven", 0)),
        (None, {"preset": "riak"}, ("yes", 1)),
        (None, {"preset": "riak", "nodes": 5}, ("yes", 3)),
    ],
    ids=range(9),
)
def test_the_card_only_counts_on_nodes_that_we_know(text: str | None, choices: Any, expected: tuple[str, int]) -> None:
    cluster = set_up(Choices(**choices), text)
    availability, *_ = assess(cluster).promises
    assert (availability.holds, availability.count) == expected


def test_the_tables_behind_a_cross_are_named() -> None:
    tables = """CREATE TABLE carts (id int) WITH read_repair = 'NONE' AND tombstone_gc = {'mode': 'repair'};
        CREATE TABLE orders (id int) WITH gc_grace_seconds = 5;"""
    found = advice_for(KEYSPACE + tables)
    assert found["monotonic_reads"].startswith("Because of these tables: carts (read_repair = 'NONE'). ")
    assert found["stays_deleted"].startswith("Because of these tables: orders (gc_grace_seconds = 5). A tombstone")
    assert found["no_lost_writes"].startswith("The highest timestamp wins")


@pytest.mark.parametrize(
    ("text", "choices", "guarantee", "expected"),
    [
        (None, {}, "no_lost_writes", "The highest timestamp wins"),
        (None, {}, "stays_deleted", "A tombstone only protects"),
        (None, {"preset": "scylladb"}, "stays_deleted", "If a replica misses a delete"),
        (None, ONE, "fresh_reads", "A read at ONE can miss"),
        (None, ONE, "monotonic_reads", "Two reads may have no replica in common."),
        (None, {"preset": "riak", "nodes": 5}, "fresh_reads", "Fallback nodes count, too. We’ve only tried"),
        (None, {"preset": "riak", "nodes": 5}, "monotonic_reads", "No quorum of this database"),
        (None, {"preset": "dynamo", "nodes": 5}, "fresh_reads", "No quorum of this database"),
    ],
    ids=range(8),
)
def test_each_database_gets_its_own_explanation(text: str | None, choices: Any, guarantee: str, expected: str) -> None:
    assert advice_for(text, **choices)[guarantee].startswith(expected)


def test_a_single_copy_is_not_told_to_wait_for_repairs() -> None:
    keyspace = "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"
    settings = first_settings(set_up(Choices(preset="scylladb"), keyspace).scenario)
    assert [fix.settings for fix in fixes_in("scylladb", "stays_deleted", settings)] == [{"tombstone_gc": "never"}]


def test_a_table_is_not_blamed_for_what_applies_to_all() -> None:
    tables = "CREATE TABLE carts (id int) WITH read_repair = 'NONE'; CREATE TABLE orders (id int);"
    found = advice_for(TWO + tables, **LOCAL)["monotonic_reads"]
    assert "in every table, but these have a second cause: carts (read_repair = 'NONE')." in found
    assert "Because of" not in found


@pytest.mark.parametrize(
    ("text", "choices", "expected"),
    [
        (TWO + status_of({"us": "abc", "eu": "aaBc"}), LOCAL, r"Nodes are down .*: eu/b \(1\)\. See procedure 1"),
        (KEYSPACE + status_of({"us": "abC"}), {"write_level": "ALL"}, "ALL needs .* Nodes are down"),
        (KEYSPACE.replace("3", "2") + status_of({"us": "abC"}), {}, "Nodes are down .* at least 3 copies"),
        (KEYSPACE + status_of({"us": "ab"}), {}, "Some copies have no node"),
        (SIMPLE + status_of({"us": "abc", "eu": "abc"}), LOCAL, "LOCAL levels need local copies"),
        (SIMPLE + status_of({"us": "abc", "eu": "abc"}), {"write_level": "ALL"}, "ALL needs every replica. See"),
    ],
    ids=range(6),
)
def test_it_says_why_one_crash_can_stop_it(text: str, choices: dict[str, Any], expected: str) -> None:
    assert re.match(expected, advice_for(text, **choices)["availability"])


@pytest.mark.parametrize(
    ("racks", "expected"),
    [("aabbcc", ""), ("aaabbc", "uneven"), ("aabb", "few"), ("aaab", "few uneven"), ("aab", "few")],
)
def test_the_summary_warns_about_racks(racks: str, expected: str) -> None:
    cluster = set_up(Choices(), KEYSPACE + status_of({"us": racks}))
    codes = " ".join(line.code for line in summary(cluster, first_settings(cluster.scenario)))
    assert re.findall(r"(\w+)_racks", codes) == expected.split()


@pytest.mark.slow
@pytest.mark.parametrize(("level", "has_fail"), [("LOCAL_QUORUM", False), ("EACH_QUORUM", True)])
def test_the_table_shows_other_clients_and_only_explains_its_own_results(level: Any, has_fail: bool) -> None:
    choices = Choices(write_level=level, read_level="LOCAL_QUORUM", datacenter="eu")
    text = assess(set_up(choices, TWO + status_of({"us": "abc", "eu": "aaBc"}))).report["failures"].text("")
    assert re.search(r"Any one node +After failover .*\n +for clients in us +Work ", text)
    assert ("“Fail” means" in text) == has_fail


def test_the_audit_log_of_scylladb_is_not_the_keyspace_to_check() -> None:
    cluster = set_up(Choices(), KEYSPACE.replace("shop", "audit") + KEYSPACE)
    assert cluster.scenario.title.endswith("shop")


HAS = {
    "cassandra": {"write CL", "read CL", "read_repair", "replication_factor"},
    "scylladb": {"write CL", "read CL", "tombstone_gc", "replication_factor"},
    "riak": {"n_val", "w", "r", "pw", "pr"},
    "dynamo": {"N", "W", "R"},
}


@pytest.mark.slow
@pytest.mark.parametrize(("preset", "level"), [*product(HAS, ["ONE", "QUORUM"]), ("cassandra", "ALL")])
def test_show_me_has_a_fix_of_this_database_or_another_remedy(preset: Any, level: Any) -> None:
    scenario = set_up(Choices(preset=preset, write_level=level, read_level=level)).scenario
    settings = first_settings(scenario)
    for row in card_rows(settings).values():
        if row.holds == "no":
            answer = break_guarantee(Claim(row.guarantee, settings), print, database_of(scenario.name, settings))
            assert answer.fix or answer.remedies, row
            if answer.fix:
                assert {*re.findall(r"(\w[\w ]*) = ", answer.fix.spelled)} <= HAS[preset]
                assert "versions" not in answer.fix.settings
                assert answer.remedies[-1].code == "guarantees.remedy.simulated"


def test_the_exception_for_a_wrong_clock_has_its_remedy() -> None:
    settings = first_settings(set_up(Choices()).scenario)
    answer = break_guarantee(Claim("fresh_reads", settings, "wrong_clock"), print, "cassandra")
    assert [remedy.code for remedy in answer.remedies] == ["guarantees.remedy.clocks"]
