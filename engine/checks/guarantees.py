"""What the protocols guarantee: the whole table, the rows of one cluster's card, and changes that keep a guarantee.

A *rule* is a row of the table: a guarantee, and the conditions on the settings that it *needs*. The *card* tells a
learner which guarantees hold with the current settings, and why.

Each protocol states its own part (``engine.model.guarantees``). To check the table with random runs, use
``make fuzz``.
"""

from collections.abc import Iterator
from itertools import product
from operator import itemgetter
from typing import Any, Literal

from msgspec import Struct, structs

from engine.cluster import PROTOCOLS, has_siblings, protocol_of
from engine.model.changes import ClusterState
from engine.model.datatypes import PARTS
from engine.model.guarantees import Caveat, Guarantee, Guarantees, Need, Overlap, Rule, SearchableGuarantee, Survives
from engine.model.settings import majority

_TABLES = [*dict.fromkeys(protocol.guarantees for protocol in PROTOCOLS.values() if protocol.guarantees)]
RULES: tuple[Rule, ...] = tuple(rule for table in _TABLES for rule in table.rules)
"""The rows of the built-in protocols."""
NEEDS: dict[str, Need] = {name: need for table in _TABLES for name, need in table.needs.items()}
CAVEATS: dict[str, Caveat] = {name: caveat for table in _TABLES for name, caveat in table.caveats.items()}


def caveats(guarantee: Guarantee, settings: ClusterState) -> tuple[str, ...]:
    """Return the names of the exceptions to a guarantee that can occur in this cluster."""
    known_caveats = (protocol_of(settings).guarantees or Guarantees).caveats
    return tuple(name for name, caveat in known_caveats.items() if caveat.can_break(guarantee, settings))


def missing(rule: Rule, settings: ClusterState) -> tuple[str, ...]:
    """Return the names of what a rule needs and these settings don't have."""
    needs = (PROTOCOLS[rule.strategies[0]].guarantees or Guarantees).needs
    return tuple(need for need in rule.needs if not needs[need].is_met(settings))


def rules_for(settings: ClusterState) -> dict[Guarantee, Rule]:
    """Return, for each guarantee that has any, the rule for these settings: the one that lacks the fewest needs.

    The guarantee holds if ``missing(rule, settings)`` is empty.
    """
    table = protocol_of(settings).guarantees
    rules: dict[Guarantee, list[Rule]] = {}
    for rule in table.rules if table else ():
        if rule.applies_to(settings):
            rules.setdefault(rule.guarantee, []).append(rule)
    if "fresh_reads" in rules:
        # A client that sees everyone's writes sees its own.
        rules["read_your_writes"] = rules["fresh_reads"] + rules.get("read_your_writes", [])
    return {name: min(rows, key=lambda rule: len(missing(rule, settings))) for name, rows in rules.items()}


def survives(settings: ClusterState) -> Survives:
    """Return how many crashes reads and writes survive with these settings. It's 0 if the protocol doesn't say."""
    table = protocol_of(settings).guarantees
    return table.survives(settings) if table else Survives(0, 0)


class QuorumSum(Struct, frozen=True):
    """Whether the settings make the quorums of a write and a read overlap.

    Attributes:
        replies: How many replies a read waits for.
        exceeds_n: Whether w + replies > n. With fallback nodes, that isn't enough. With levels, it doesn't decide.
    """

    overlap: Overlap
    replies: int
    exceeds_n: bool


def quorum_sum(settings: ClusterState) -> QuorumSum | None:
    """Return whether the quorums have to overlap, or None unless writes and reads both have one that can be met."""
    protocol = protocol_of(settings)
    table = protocol.guarantees
    has_quorums = {"w", "r"} <= set(protocol.settings) or "read_level" in protocol.settings
    if table is None or not has_quorums or not table.is_possible(settings):
        return None
    read_quorum = table.replies(settings)
    return QuorumSum(table.overlap(settings), read_quorum, settings.w + read_quorum > settings.n)


class CardRow(Struct, frozen=True):
    """One row of the card.

    Attributes:
        holds: "unproven" means that the table doesn't guarantee it, but no known violation breaks it either.
        reason: A code for why it holds, or the need that is missing.
        count: The number in its sentences: crashes, shared nodes, or copies.
        caveats: If it holds, the names of its exceptions.
    """

    guarantee: Guarantee
    holds: Literal["yes", "no", "unproven"]
    reason: str
    count: int
    caveats: tuple[str, ...] = ()


def promised_by(name: Guarantee, settings: ClusterState) -> tuple[SearchableGuarantee, ...]:
    """Return the guarantees that a row of the card stands for. It's broken if one of them is."""
    if name == "availability":
        return ()
    if name == "monotonic_reads" and settings.session != "version":
        return "no_inversions", name
    return (name,)


def card_rows(settings: ClusterState) -> dict[Guarantee, CardRow]:
    """Return the rows of the card, or none if the protocol states no guarantees.

    There's only "stays_deleted" if tombstones can be purged. Counters and sets only have "changes_count_once".

    Like the table, they assume that the settings stay, and that disks are kept. If a level can never be met, that's
    the only row: the others would hold just because nothing happens.
    """
    table = protocol_of(settings).guarantees
    if table is None:
        return {}
    if not table.is_possible(settings):
        return {"availability": CardRow("availability", "no", "never", 0)}
    if settings.datatype != "register":
        return {"changes_count_once": _changes_count_once_row(table, settings)}

    rows = [
        _availability_row(table, settings),
        _consistency_row("fresh_reads", table.shared(settings), table, settings),
        _consistency_row("monotonic_reads", 0, table, settings),
        _consistency_row("no_lost_writes", table.copies(settings), table, settings),
    ]
    if settings.tombstone_gc != "never" and "tombstone_gc" in protocol_of(settings).settings:
        rows.append(_stays_deleted_row(table, settings))
    return {row.guarantee: row for row in rows}


def lost_by_reading_one(settings: ClusterState) -> list[Guarantee]:
    """Return the rows that hold, but not for a read that asks any one replica. Empty if there are no such reads."""
    if {"read_from", "follower_reads"}.isdisjoint(protocol_of(settings).settings):
        return []
    rows = card_rows(settings)
    rows_with_one = card_rows(structs.replace(settings, read_from="one", follower_reads=True))
    about_reads: tuple[Guarantee, ...] = ("fresh_reads", "monotonic_reads")
    holding = [name for name in about_reads if name in rows and rows[name].holds == "yes"]

    def is_lost(name: Guarantee) -> bool:
        with_one = rows_with_one[name]
        has_new_exception = not set(with_one.caveats) <= set(rows[name].caveats)
        return with_one.holds != "yes" or has_new_exception

    return list(filter(is_lost, holding))


def _availability_row(table: Guarantees, settings: ClusterState) -> CardRow:
    """Return the row that says how many crashes both reads and writes survive."""
    tolerance = table.survives(settings)
    crashes = min(tolerance.reads, tolerance.writes)
    if crashes and settings.session == "version":
        return CardRow("availability", "yes", "unless_session", crashes)
    return CardRow("availability", "yes" if crashes else "no", table.reason("availability", settings), crashes)


def _consistency_row(name: Guarantee, count: int, table: Guarantees, settings: ClusterState) -> CardRow:
    """Return the row of a guarantee. If it doesn't hold, the reason is the first risk that a known run exploits."""
    risks = [table.risk(name, need, settings) for need in table.lacks(name, settings)]
    if name == "no_lost_writes" and count <= 1:
        risks.append(("one_copy", True))
    for risk, is_certain in risks:
        if is_certain:
            return CardRow(name, "no", risk, count)
    if risks:
        risk, _ = risks[0]
        return CardRow(name, "unproven", risk, count)

    if name == "monotonic_reads" and settings.session == "version":
        reason = "session"
    elif name == "no_lost_writes":
        reason = "copies"
    else:
        reason = table.reason(name, settings)
    return CardRow(name, "yes", reason, count, caveats(name, settings))


def _stays_deleted_row(table: Guarantees, settings: ClusterState) -> CardRow:
    """Return the row that says whether a deleted value can come back after its tombstone is purged."""
    if not table.lacks("stays_deleted", settings):
        return CardRow("stays_deleted", "yes", "repaired_first", 0, caveats("stays_deleted", settings))
    if settings.tombstone_gc == "repair":
        return CardRow("stays_deleted", "unproven", "hints_expire", 0)
    can_miss_a_replica = table.copies(settings) < settings.n and settings.n > 1
    if can_miss_a_replica:
        return CardRow("stays_deleted", "no", "purged", 0)
    # If a delete needs every replica, it takes a late message or a hint.
    return CardRow("stays_deleted", "unproven", "late_write", 0)


def _changes_count_once_row(table: Guarantees, settings: ClusterState) -> CardRow:
    """Return the row that says whether each change of a counter or a set counts exactly once."""
    unmet_needs = table.lacks("changes_count_once", settings)
    if "crdt" in unmet_needs:
        stores_whole_value = PARTS[settings.datatype][settings.merge].is_whole
        return CardRow("changes_count_once", "no", "whole" if stores_whole_value else "clocks", 0)
    if "on_replica" in unmet_needs:
        return CardRow("changes_count_once", "unproven", "one_copy", 0)
    if unmet_needs:
        return CardRow("changes_count_once", "no" if settings.nodes > 1 else "unproven", "retried", 0)
    return CardRow("changes_count_once", "yes", settings.datatype, 0, caveats("changes_count_once", settings))


def winner(settings: ClusterState) -> CardRow | None:
    """Return the card's row about compare-and-set, or None if the cluster refuses it. Only some runs need the row."""
    if not protocol_of(settings).has_compare_and_set or has_siblings(settings) or settings.datatype != "register":
        return None
    rule = rules_for(settings).get("one_winner")
    if rule is None:
        return CardRow("one_winner", "no", "no_paxos", 0)
    # Paxos refuses to run with other versions.
    if settings.versions != "clock":
        return None
    if missing(rule, settings):
        return CardRow("one_winner", "no", "local_paxos", 0)
    return CardRow("one_winner", "yes", "paxos", 0, caveats("one_winner", settings))


class Fix(Struct, frozen=True):
    """The settings to change, and the rows that no longer hold afterward."""

    settings: dict[str, Any]
    price: tuple[CardRow, ...]


def fixes(name: Guarantee, settings: ClusterState) -> list[Fix]:
    """Return changes that keep a guarantee: first those that break the fewest others, and of these the smallest."""
    table = protocol_of(settings).guarantees
    if table is None:
        return []
    holding_now = {row.guarantee for row in card_rows(settings).values() if row.holds == "yes"}
    ranked: list[tuple[tuple[int, ...], Fix]] = []
    for candidate in _REMEDIES.get(name) or _quorum_candidates(table, settings):
        change = {field: value for field, value in candidate.items() if value != getattr(settings, field)}
        new_settings = structs.replace(settings, **change)
        new_protocol = protocol_of(new_settings)
        new_settings = new_protocol.derive(new_settings)
        new_table = new_protocol.guarantees or table
        if not new_table.is_possible(new_settings):
            continue

        new_rows = card_rows(new_settings)
        fixed_row = winner(new_settings) if name == "one_winner" else new_rows.get(name)
        # A row disappears if there's no risk left, as when tombstones are never purged.
        if fixed_row is not None and fixed_row.holds != "yes":
            continue

        price = [row for row in new_rows.values() if row.holds != "yes" and row.guarantee in holding_now]
        if table.survives_datacenter(settings) and not new_table.survives_datacenter(new_settings):
            price.append(CardRow("availability", "no", "far_replicas", 0))
        other_settings = change.keys() - {"w", "r"}
        quorum_distance = (new_settings.w - settings.w) ** 2 + (new_settings.r - settings.r) ** 2
        rank = (len(price), len(other_settings), quorum_distance)
        ranked.append((rank, Fix(change, tuple(price))))
    return [fix for _, fix in sorted(ranked, key=itemgetter(0))]


# No quorum helps with these guarantees.
_REMEDIES: dict[Guarantee, list[dict[str, Any]]] = {
    "stays_deleted": [{"tombstone_gc": "repair"}, {"tombstone_gc": "never"}],
    "changes_count_once": [
        {"merge": "crdt"},
        {"retries": 0},
        {"merge": "crdt", "retries": 0},
        {"merge": "crdt", "write_level": "ONE"},
    ],
    "one_winner": [
        {"strategy": rule.strategies[0], "versions": "clock", "serial_level": "SERIAL"}
        for rule in RULES
        if rule.guarantee == "one_winner"
    ],
}


# The fewest replicas with which a majority survives a crash.
_ENOUGH_REPLICAS = 3


def _quorum_candidates(table: Guarantees, settings: ClusterState) -> Iterator[dict[str, Any]]:
    """Yield every combination of the current settings with those that the protocol finds worth trying."""
    replica_counts = [settings.n]
    more_replicas = min(_ENOUGH_REPLICAS, settings.nodes)
    # With data centers, n is the sum of their copies.
    if more_replicas > settings.n and not settings.datacenters:
        replica_counts.append(more_replicas)

    for n in replica_counts:
        overlapping_sizes = {n - settings.w + 1, n - settings.r + 1}
        quorum_sizes = sorted({2, majority(n), n - 1, *overlapping_sizes} - {0, n + 1})
        options = table.options(n, quorum_sizes)
        # For each setting: its current value, and then the other ones.
        choices = [dict.fromkeys((getattr(settings, field), *values)) for field, values in options.items()]
        for combination in product(*choices):
            yield {"n": n} | dict(zip(options, combination, strict=True))
