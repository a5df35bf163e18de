"""The rows of the guarantees card for particular clusters, and the changes that fix them."""

from typing import Any

import pytest
from msgspec import structs

from engine.checks.guarantees import (
    CardRow,
    Fix,
    QuorumSum,
    card_rows,
    caveats,
    fixes,
    lost_by_reading_one,
    missing,
    quorum_sum,
    rules_for,
    survives,
    winner,
)
from engine.model.datacenters import lay_out
from engine.model.guarantees import Guarantee, Survives
from tests.support.protocols import chain_replication
from tests.support.short_histories import settings_of

CASSANDRA = {"strategy": "cassandra", "versions": "clock"}
TWO_DATACENTERS = CASSANDRA | {"nodes": 6, "datacenters": lay_out({"us": 3, "eu": 3})}
UNSEEN = ("unseen_write",)
EXPIRY = ("early_expiry",)


@pytest.mark.parametrize(
    ("settings", "row"),
    [
        ({"nodes": 5, "n": 5, "w": 3, "r": 2}, CardRow("availability", "yes", "enough_left", 2)),
        ({"session": "version"}, CardRow("availability", "yes", "unless_session", 1)),
        ({"w": 3, "session": "version"}, CardRow("availability", "no", "writes_stop", 0)),
        ({"r": 3, "versions": "clock"}, CardRow("availability", "no", "reads_stop", 0)),
        (CASSANDRA | {"nodes": 2, "write_level": "THREE"}, CardRow("availability", "no", "never", 0)),
        ({"session": "version"}, CardRow("fresh_reads", "yes", "shared", 1, UNSEEN + EXPIRY)),
        ({"w": 1, "r": 1}, CardRow("fresh_reads", "no", "overlap", 0)),
        ({"nodes": 4, "n": 3, "w": 3, "sloppy": True}, CardRow("fresh_reads", "unproven", "strict_quorums", 2)),
        ({}, CardRow("monotonic_reads", "no", "write_back", 0)),
        ({"sloppy": True, "write_to": "exact"}, CardRow("monotonic_reads", "no", "write_back", 0)),
        ({"read_repair": "blocking"}, CardRow("monotonic_reads", "yes", "repairs", 0, EXPIRY)),
        ({"session": "version"}, CardRow("monotonic_reads", "yes", "session", 0, UNSEEN + EXPIRY)),
        ({}, CardRow("no_lost_writes", "yes", "copies", 2, UNSEEN + EXPIRY)),
        ({"w": 1, "r": 3}, CardRow("no_lost_writes", "no", "one_copy", 1)),
        ({"w": 1, "versions": "clock"}, CardRow("no_lost_writes", "no", "clocks", 1)),
        ({"tombstone_gc": "repair"}, CardRow("stays_deleted", "yes", "repaired_first", 0, ("late_write",))),
        ({"tombstone_gc": "repair", "n": 2, "sloppy": True}, CardRow("stays_deleted", "unproven", "hints_expire", 0)),
        ({"tombstone_gc": "timeout", "n": 2, "w": 1}, CardRow("stays_deleted", "no", "purged", 0)),
        ({"tombstone_gc": "timeout", "w": 3}, CardRow("stays_deleted", "unproven", "late_write", 0)),
        (
            CASSANDRA | {"tombstone_gc": "timeout", "n": 1, "write_level": "ANY"},
            CardRow("stays_deleted", "unproven", "late_write", 0),
        ),
    ],
)
def test_a_row_says_whether_its_guarantee_holds_and_why(settings: dict[str, Any], row: CardRow) -> None:
    assert card_rows(settings_of(**settings))[row.guarantee] == row


@pytest.mark.parametrize("settings", [{}, {"strategy": "leader", "tombstone_gc": "timeout"}])
def test_there_is_no_row_about_deletes_if_tombstones_stay(settings: dict[str, Any]) -> None:
    assert [*card_rows(settings_of(**settings))] == [
        "availability",
        "fresh_reads",
        "monotonic_reads",
        "no_lost_writes",
    ]


RETRIED = {"datatype": "counter", "strategy": "coordinator", "retries": 1}
ONLY_HINTS = CASSANDRA | {"datatype": "set", "write_level": "ANY"}


@pytest.mark.parametrize(
    ("settings", "holds", "reason"),
    [
        ({"datatype": "set"}, "yes", "set"),
        ({"datatype": "set", "merge": "lww"}, "no", "whole"),
        ({"datatype": "set", "merge": "timestamps"}, "no", "clocks"),
        (ONLY_HINTS, "unproven", "one_copy"),
        (RETRIED | {"nodes": 2}, "no", "retried"),
        (RETRIED | {"nodes": 1}, "unproven", "retried"),
    ],
)
def test_counters_and_sets_have_a_single_row(settings: dict[str, Any], holds: str, reason: str) -> None:
    assert card_rows(settings_of(**settings)) == {"changes_count_once": CardRow("changes_count_once", holds, reason, 0)}


def test_compare_and_set_has_one_winner_with_paxos_across_all_data_centers() -> None:
    paxos = settings_of(**CASSANDRA)
    assert winner(paxos) == CardRow("one_winner", "yes", "paxos", 0, caveats("one_winner", paxos))
    assert winner(settings_of()) == CardRow("one_winner", "no", "no_paxos", 0)
    local_paxos = settings_of(**TWO_DATACENTERS, serial_level="LOCAL_SERIAL")
    assert winner(local_paxos) == CardRow("one_winner", "no", "local_paxos", 0)


@pytest.mark.parametrize(
    "settings",
    [{"strategy": "leader"}, {"versions": "vector"}, CASSANDRA | {"datatype": "set"}, CASSANDRA | {"versions": "ask"}],
)
def test_a_cluster_that_refuses_compare_and_set_has_no_row_for_it(settings: dict[str, Any]) -> None:
    assert winner(settings_of(**settings)) is None


def test_the_rule_that_lacks_the_least_applies() -> None:
    settings = settings_of(versions="vector", w=1)
    rules = rules_for(settings)
    assert rules["no_lost_writes"].needs == ("version_vectors",)
    assert missing(rules["linearizability"], settings) == ("overlap", "ask_first", "write_back")
    assert "changes_count_once" not in rules
    assert (survives(settings), quorum_sum(settings)) == (Survives(1, 2), QuorumSum("not_always", 2, False))


def test_a_protocol_that_states_no_guarantees_has_no_card() -> None:
    with chain_replication():
        settings = settings_of(strategy="chain")
        assert card_rows(settings) == rules_for(settings) == {}
        assert (fixes("availability", settings), caveats("linearizability", settings)) == ([], ())
        assert (survives(settings), quorum_sum(settings)) == (Survives(0, 0), None)


@pytest.mark.parametrize(
    ("name", "settings", "change"),
    [
        ("fresh_reads", {"w": 1, "r": 1}, {"w": 2, "r": 2}),
        ("fresh_reads", {"nodes": 7, "n": 7, "w": 2, "r": 2}, {"w": 4, "r": 4}),
        ("fresh_reads", {"nodes": 7, "n": 7, "w": 5, "r": 2}, {"r": 3}),
        ("fresh_reads", {"nodes": 9, "n": 9, "w": 3, "r": 6}, {"r": 7}),
        ("monotonic_reads", {}, {"read_repair": "blocking"}),
        ("no_lost_writes", {"nodes": 7, "n": 7, "w": 1, "r": 4, "versions": "counter"}, {"w": 2}),
        ("availability", {"nodes": 7, "n": 7, "w": 7, "r": 4}, {"w": 6}),
        ("availability", {"nodes": 5, "n": 2, "w": 2, "r": 2, "read_repair": "blocking"}, {"n": 3}),
        ("changes_count_once", {"datatype": "set", "merge": "lww"}, {"merge": "crdt"}),
        ("changes_count_once", RETRIED, {"retries": 0}),
        ("changes_count_once", RETRIED | {"merge": "lww"}, {"merge": "crdt", "retries": 0}),
        ("changes_count_once", ONLY_HINTS, {"write_level": "ONE"}),
        ("one_winner", {}, CASSANDRA),
    ],
)
def test_the_best_fix_breaks_and_changes_the_least(
    name: Guarantee, settings: dict[str, Any], change: dict[str, Any]
) -> None:
    assert fixes(name, settings_of(**settings))[0].settings == change


def test_deletes_are_safe_with_repairs_or_without_purges() -> None:
    expected = [Fix({"tombstone_gc": "repair"}, ()), Fix({"tombstone_gc": "never"}, ())]
    assert fixes("stays_deleted", settings_of(tombstone_gc="timeout")) == expected


def test_a_fix_names_the_rows_that_it_breaks() -> None:
    assert Fix({"r": 3}, (CardRow("availability", "no", "both_stop", 0),)) in fixes("monotonic_reads", settings_of(w=1))


def test_waiting_for_another_data_center_has_a_price() -> None:
    local = settings_of(**TWO_DATACENTERS, write_level="LOCAL_QUORUM", read_level="LOCAL_QUORUM")
    far_replicas = CardRow("availability", "no", "far_replicas", 0)
    assert fixes("fresh_reads", local)[0] == Fix({"write_level": "EACH_QUORUM"}, (far_replicas,))
    assert fixes("availability", local)[0] == Fix({}, ())


def test_no_fix_asks_for_more_than_the_cluster_has() -> None:
    assert fixes("no_lost_writes", settings_of(nodes=1)) == []
    impossible = settings_of(**CASSANDRA, nodes=2, write_level="THREE")
    assert {"write_level" in fix.settings for fix in fixes("fresh_reads", impossible)} == {True}
    two_copies = settings_of(**CASSANDRA, nodes=2, datacenters=lay_out({"us": 1, "eu": 1}))
    assert {"n" in fix.settings for fix in fixes("fresh_reads", structs.replace(two_copies, nodes=3))} == {False}


def test_the_sizes_that_fixes_try() -> None:
    """Two, a majority, all but one, and those that just overlap the current w and r."""
    settings = settings_of(nodes=9, n=9, w=3, r=6)
    assert {fix.settings.get("w", 3) for fix in fixes("fresh_reads", settings)} == {2, 3, 4, 5, 7, 8}


def test_a_fix_has_the_quorum_sizes_of_its_new_levels() -> None:
    settings = settings_of(**CASSANDRA, write_level="ONE", read_level="ONE")
    assert fixes("fresh_reads", settings)[0] == Fix({"read_level": "QUORUM", "write_level": "QUORUM"}, ())


def test_the_rows_for_sets_and_for_compare_and_set_have_their_caveats() -> None:
    sloppy = settings_of(nodes=5, n=3, sloppy=True, tombstone_gc="timeout", datatype="set")
    assert card_rows(sloppy)["changes_count_once"].caveats == ("expired_hints",)
    purging = settings_of(**TWO_DATACENTERS, tombstone_gc="timeout", read_level="LOCAL_SERIAL")
    assert winner(purging).caveats == caveats("one_winner", purging) != ()


@pytest.mark.parametrize(
    ("settings", "lost"),
    [
        ({}, ["fresh_reads"]),
        ({"w": 3}, []),
        ({"read_repair": "blocking"}, ["fresh_reads", "monotonic_reads"]),
        ({"session": "version"}, ["fresh_reads"]),
        ({"strategy": "leader"}, ["fresh_reads", "monotonic_reads"]),
        (
            {"strategy": "leader", "w": 2, "failover_us": 50_000, "confirmed_reads": True, "session": "version"},
            ["fresh_reads", "monotonic_reads"],
        ),
        ({"strategy": "cassandra"}, []),
    ],
)
def test_which_rows_a_read_from_one_node_gives_up(settings: dict[str, object], lost: list[str]) -> None:
    assert lost_by_reading_one(settings_of(**settings)) == lost
