"""The guarantees card of a real cluster: its rows, and the causes of each ⚠."""

from collections.abc import Callable, Iterator
from functools import cache

from msgspec import structs

from engine.checks.guarantees import CardRow, card_rows
from engine.model.changes import ClusterState
from engine.model.guarantees import Guarantee
from engine.model.sentence import Sentence
from engine.model.units import SECOND
from engine.protocols.levels import is_local
from webapp.guarantees.remedies import ENOUGH_COPIES, Database, remedies
from webapp.mycluster.cluster import MyCluster, copies_in, with_table
from webapp.mycluster.cql import CqlTable
from webapp.mycluster.failures import FailureCases, cases_of
from webapp.mycluster.layout import to_simulate
from webapp.mycluster.summary import listed, phrase
from webapp.mycluster.tokens import printable

SHORT_NAMES: dict[Guarantee, str] = {
    "availability": "available",
    "fresh_reads": "fresh",
    "monotonic_reads": "monotonic",
    "no_lost_writes": "durable",
    "stays_deleted": "deleted",
    "changes_count_once": "merged",
}
# The reasons of rows that come from the real layout, so that no run of the simulated cluster shows them.
_LAYOUT = "layout"
FAILS_NOW = "now"
SHORT_GRACE = "short_grace"
# Cassandra's max_hint_window. Hints expire with the grace period, so a shorter one also weakens them.
GRACE_MIN_S = 3 * 3_600
_TABLE_OPTIONS: dict[Guarantee, Callable[[CqlTable], str]] = {
    "monotonic_reads": lambda table: table.repair_option,
    "stays_deleted": lambda table: table.purge_options,
}


def claim_of(row: CardRow) -> Sentence:
    return Sentence(f"guarantees.{row.holds}.{row.guarantee}", {"count": row.count, "reason": row.reason})


def reason_of(row: CardRow) -> Sentence:
    return Sentence(f"guarantees.why.{row.reason}", {"count": row.count, "reason": row.reason})


def real_rows(cluster: MyCluster, settings: ClusterState, cases: dict[str, list[FailureCases]]) -> list[CardRow]:
    """Return the rows of the simulated cluster, without any ✓ that the real one may not have."""
    rows = []
    for row in card_rows(settings).values():
        possible = _in_each_layout(row, cluster, settings)
        if row.guarantee == "availability" and not _is_like_simulation(cluster, settings):
            rows.append(_availability(cluster, settings, cases))
        elif row.reason == "purged" and _has_short_grace(settings):
            rows.append(structs.replace(row, reason=SHORT_GRACE))
        elif row.holds != "yes":
            rows.append(row)
        elif all(other.holds == "yes" for other in possible):
            rows.append(structs.replace(row, count=min(other.count for other in possible)))
        else:
            rows.append(CardRow(row.guarantee, "unproven", _LAYOUT, 0))
    return rows


def _has_short_grace(settings: ClusterState) -> bool:
    return settings.gc_grace_us < GRACE_MIN_S * SECOND


def _in_each_layout(row: CardRow, cluster: MyCluster, settings: ClusterState) -> list[CardRow]:
    """Return a row, and the same row with the nodes of each possible layout."""
    rows = [row]
    for layout in cluster.layouts:
        places = to_simulate(layout.datacenters, copies_in(settings))
        nodes = sum(len(place.nodes) for place in places)
        resized = structs.replace(settings, nodes=nodes, datacenters=places if settings.datacenters else ())
        rows.append(card_rows(resized).get(row.guarantee, row))
    return rows


def _is_like_simulation(cluster: MyCluster, settings: ClusterState) -> bool:
    """Return False if the real cluster has a weakness that the simulated one can't have."""
    if cluster.refuses_writes(settings):
        return False
    if not cluster.status:
        return True
    ignores_datacenters = not settings.datacenters and len(cluster.layouts[0].datacenters) > 1
    return not (ignores_datacenters or cluster.lacks_nodes or len(cluster.layouts) > 1 or cluster.keyspace is None)


def _availability(cluster: MyCluster, settings: ClusterState, cases: dict[str, list[FailureCases]]) -> CardRow:
    """Return the row from the arithmetic for one more node. As in the engine, a client can be near any copy."""
    homes = cases.keys() & copies_in(settings) if settings.datacenters else cases.keys()

    def results_of(kind: str, by_home: dict[str, list[FailureCases]]) -> set[str]:
        failures = [failure for home in homes for failure, _ in by_home[home] if failure.kind == kind]
        return {result for failure in failures for result in (failure.reads, failure.writes)}

    present = cases
    if len(cluster.layouts) > 1:
        # A node that is still joining doesn't help yet.
        present = cases_of(structs.replace(cluster, layouts=cluster.layouts[:1]), settings)
    if results_of("now", present) - {"yes", "depends"}:
        return CardRow("availability", "no", FAILS_NOW, 0)

    results = results_of("node", cases)
    if results == {"yes"}:
        return CardRow("availability", "yes", _LAYOUT, 1)
    return CardRow("availability", "unproven" if results <= {"yes", "depends"} else "no", _LAYOUT, 0)


def causes(row: CardRow, cluster: MyCluster, settings: ClusterState, database: Database) -> Iterator[Sentence]:
    """Explain why a row doesn't hold, with the nodes or tables that are behind that."""
    if row.reason not in (_LAYOUT, FAILS_NOW):
        yield from _tables_behind(row, cluster, settings)
        if any(other.holds == "yes" for other in _in_each_layout(row, cluster, settings)):
            yield phrase("advice.nodes", nodes=settings.nodes)
    if row.guarantee == "availability":
        yield from _availability_causes(cluster, settings)
    if row.guarantee == "fresh_reads" and settings.versions == "clock":
        yield phrase("advice.overlap", write_level=settings.write_level, read_level=settings.read_level)
    else:
        yield from remedies(database, row.guarantee, settings)


def _availability_causes(cluster: MyCluster, settings: ClusterState) -> Iterator[Sentence]:
    if cluster.refuses_writes(settings):
        yield phrase("advice.counters")
    if "ALL" in (settings.write_level, settings.read_level):
        yield phrase("advice.all")
    if not cluster.status:
        return
    places = cluster.layouts[0].datacenters
    with_copies = [place for place in places if not settings.datacenters or copies_in(settings).get(place.name)]
    racks = [(place, rack) for place in with_copies for rack in place.racks]
    down = [f"{place.name}/{printable(rack.name)} ({rack.down})" for place, rack in racks if rack.down]
    if down:
        yield phrase("advice.down", names=listed(down))
    if down and settings.n == 1:
        yield phrase("advice.only_copy")

    if any(map(cluster.missing_copies, places)):
        yield phrase("advice.missing_copies")
    elif small := [name for name, n in copies_in(settings).items() if n and cluster.nodes_in(name) < ENOUGH_COPIES]:
        yield phrase("advice.few_nodes", names=listed(small))
    if is_local(settings.write_level) or is_local(settings.read_level):
        if not settings.datacenters and len(places) > 1:
            yield phrase("advice.simple_strategy")
        elif copies_in(settings).get(cluster.home) == 0:
            yield phrase("note.unused_datacenter", name=cluster.home)


def _tables_behind(row: CardRow, cluster: MyCluster, settings: ClusterState) -> Iterator[Sentence]:
    """Name the tables whose options make a row worse. If even the safest options don't help, it's about all."""
    if not cluster.keyspace or not cluster.keyspace.tables or row.guarantee == "availability":
        return
    tables = cluster.keyspace.tables
    if row.reason == SHORT_GRACE:
        tables = {name: table for name, table in tables.items() if _has_short_grace(with_table(settings, table))}

    # There can be thousands of tables. The length of their grace period changes no row of the engine's card.
    @cache
    def row_with(read_repair: str, tombstone_gc: str) -> CardRow | None:
        table = CqlTable(read_repair=read_repair, tombstone_gc=tombstone_gc)
        return card_rows(with_table(settings, table)).get(row.guarantee)

    at_best = row_with("blocking", "repair")
    applies_to_all = at_best is not None and at_best.holds != "yes"
    if options_of := _TABLE_OPTIONS.get(row.guarantee):
        culprits = [
            f"{printable(name)} ({options_of(table)})"
            for name, table in sorted(tables.items(), key=lambda item: item[1].gc_grace_seconds)
            if row_with(table.read_repair, table.tombstone_gc) not in (at_best, None)
        ]
        if culprits:
            yield phrase("advice.also_tables" if applies_to_all else "advice.tables", names=listed(culprits))
