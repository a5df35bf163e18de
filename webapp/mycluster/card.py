"""The guarantees card of a real cluster: its rows, the tables behind each ⚠, and what helps."""

from collections.abc import Callable, Iterator

from msgspec import structs

from engine.checks.guarantees import CardRow, Fix, card_rows
from engine.model.changes import ClusterState
from engine.model.guarantees import Guarantee
from engine.model.sentence import Sentence
from engine.protocols.levels import is_local
from webapp.mycluster.cluster import MyCluster, copies_in, with_table
from webapp.mycluster.cql import CqlTable
from webapp.mycluster.failures import cases_of
from webapp.mycluster.layout import to_simulate
from webapp.mycluster.summary import listed, phrase
from webapp.mycluster.tokens import printable
from webapp.rooms.remedies import database_of, fixes_in, in_own_words, remedies

# The reason of a row that comes from the real layout, so that no run of the simulated cluster shows it.
_LAYOUT = "layout"
_SAFEST_TABLE = CqlTable(read_repair="blocking", tombstone_gc="repair")
_TABLE_OPTIONS: dict[Guarantee, Callable[[CqlTable], str]] = {
    "monotonic_reads": lambda table: table.repair_option,
    "stays_deleted": lambda table: table.purge_options,
}


def claim_of(row: CardRow) -> Sentence:
    return Sentence(f"guarantees.{row.holds}.{row.guarantee}", {"count": row.count, "reason": row.reason})


def real_rows(cluster: MyCluster, settings: ClusterState) -> list[CardRow]:
    """Return the rows of the simulated cluster, without any ✓ that the real one may not have."""
    rows = []
    for row in card_rows(settings).values():
        possible = _in_each_layout(row, cluster, settings)
        if row.guarantee == "availability" and not _is_like_simulation(cluster, settings):
            rows.append(_availability(cluster, settings))
        elif row.holds != "yes":
            rows.append(row)
        elif all(other.holds == "yes" for other in possible):
            rows.append(structs.replace(row, count=min(other.count for other in possible)))
        else:
            rows.append(CardRow(row.guarantee, "unproven", _LAYOUT, 0))
    return rows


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
    if not cluster.status:
        return True
    ignores_datacenters = not settings.datacenters and len(cluster.layouts[0].datacenters) > 1
    return not (ignores_datacenters or cluster.lacks_nodes or len(cluster.layouts) > 1 or cluster.keyspace is None)


def _availability(cluster: MyCluster, settings: ClusterState) -> CardRow:
    """Return the row from the arithmetic for one more node. As in the engine, a client can be near any copy."""
    with_copies = {datacenter.name for datacenter in settings.datacenters}
    results = set()
    for home, cases in cases_of(cluster, settings).items():
        if with_copies and home not in with_copies:
            continue
        node = next(failure for failure, _ in cases if failure.kind == "node")
        results |= {node.reads, node.writes}
    if results == {"yes"}:
        return CardRow("availability", "yes", _LAYOUT, 1)
    return CardRow("availability", "unproven" if results <= {"yes", "depends"} else "no", _LAYOUT, 0)


def advice(row: CardRow, cluster: MyCluster, settings: ClusterState) -> list[Sentence]:
    """Return the tables that are behind a row that doesn't hold, and what helps in the chosen database."""
    if row.holds == "yes":
        return []
    lines = list(_node_advice(cluster, settings)) if row.guarantee == "availability" else []
    if row.reason == _LAYOUT:
        # Other settings only help if the simulated cluster has the same problem.
        if card_rows(settings)[row.guarantee].holds == "yes":
            return lines
    else:
        lines += _tables_behind(row, cluster, settings)
        if any(other.holds == "yes" for other in _in_each_layout(row, cluster, settings)):
            lines.append(phrase("advice.nodes", nodes=settings.nodes))
    return lines + _settings_advice(row, cluster, settings)


def _node_advice(cluster: MyCluster, settings: ClusterState) -> Iterator[Sentence]:
    """Yield what to do about the nodes of a status, so that the cluster has more of them to spare."""
    if not cluster.status:
        return
    places = cluster.layouts[0].datacenters
    racks = [(place, rack) for place in places for rack in place.racks]
    down = [f"{place.name}/{printable(rack.name)} ({rack.down})" for place, rack in racks if rack.down]
    if down:
        yield phrase("advice.down", names=listed(down))
    if any(map(cluster.missing_copies, places)):
        yield phrase("advice.missing_copies")
    needs_local_copies = is_local(settings.write_level) or is_local(settings.read_level)
    if needs_local_copies and not settings.datacenters and len(places) > 1:
        yield phrase("advice.simple_strategy")


def _settings_advice(row: CardRow, cluster: MyCluster, settings: ClusterState) -> list[Sentence]:
    """Return the best fix that the chosen database has, its price, and other remedies."""
    database = database_of(cluster.preset, settings)
    if database is None:
        return []
    lines = []
    for fix in fixes_in(database, row.guarantee, settings)[:1]:
        lines.append(phrase("advice.fix", settings=in_own_words(database, fix, settings)))
        lines += _price(fix, cluster, settings)
    return lines + remedies(database, row.guarantee, settings)


def _price(fix: Fix, cluster: MyCluster, settings: ClusterState) -> list[Sentence]:
    """Return what a fix costs. If the real cluster is weaker than the simulated one, it may have no node to spare."""
    lost_rows = list(fix.price)
    if not _is_like_simulation(cluster, settings):
        fixed = structs.replace(settings, **fix.settings)
        if _fails_now(cluster, fixed) and not _fails_now(cluster, settings):
            return [phrase("advice.fails_now")]
        availability = _availability(cluster, fixed)
        is_named = any(row.guarantee == "availability" for row in lost_rows)
        if availability.holds == "no" and _availability(cluster, settings).holds == "yes" and not is_named:
            lost_rows.append(availability)
    return [phrase("advice.price", reason=row.reason, guarantee=row.guarantee) for row in lost_rows]


def _fails_now(cluster: MyCluster, settings: ClusterState) -> bool:
    """Return True if some of the client's reads or writes can fail with the nodes as they are now."""
    first, _ = cases_of(cluster, settings)[cluster.home][0]
    return first.kind == "now" and not {first.reads, first.writes} <= {"yes", "depends"}


def _tables_behind(row: CardRow, cluster: MyCluster, settings: ClusterState) -> Iterator[Sentence]:
    """Name the tables whose options make a row worse. If even the safest options don't help, it's about all."""
    if not cluster.keyspace or not cluster.keyspace.tables or row.guarantee == "availability":
        return
    tables = cluster.keyspace.tables

    def row_with(table: CqlTable) -> CardRow | None:
        return card_rows(with_table(settings, table)).get(row.guarantee)

    at_best = row_with(_SAFEST_TABLE)
    applies_to_all = at_best is not None and at_best.holds != "yes"
    if applies_to_all:
        yield phrase("advice.all_tables")
    if options_of := _TABLE_OPTIONS.get(row.guarantee):
        culprits = [
            f"{printable(name)} ({options_of(table)})"
            for name, table in sorted(tables.items(), key=lambda item: item[1].gc_grace_seconds)
            if row_with(table) not in (at_best, None)
        ]
        if culprits:
            yield phrase("advice.also_tables" if applies_to_all else "advice.tables", names=listed(culprits))
