"""What we have read about a cluster, what we assume, and the parts of the input that we don't model."""

from collections.abc import Iterable, Iterator

from engine.model.changes import ClusterState, Fact
from engine.model.sentence import Sentence
from engine.model.units import SECOND
from webapp.guarantees.remedies import ENOUGH_COPIES
from webapp.mycluster.cluster import GRACE_MAX_US, MyCluster, copies_in, has_levels
from webapp.mycluster.cql import FEATURES, Keyspace
from webapp.mycluster.layout import RealDatacenter, is_changing
from webapp.mycluster.tokens import printable

NAMES_MAX = 20


def phrase(code: str, **facts: Fact) -> Sentence:
    return Sentence(f"mycluster.{code}", facts)


def listed(items: Iterable[str]) -> str:
    """Return a list as text. A long one ends with the number of the items that are left out."""
    items = list(items)
    more = f", … (+{len(items) - NAMES_MAX})" if len(items) > NAMES_MAX else ""
    return ", ".join(items[:NAMES_MAX]) + more


def summary(cluster: MyCluster, settings: ClusterState, *, fails_now: bool = False) -> list[Sentence]:
    lines = [*_urgent_notes(cluster, settings, fails_now=fails_now)]
    if has_levels(settings):
        lines += [phrase("levels", write_level=settings.write_level, read_level=settings.read_level)]
    else:
        lines += [phrase("levels", write_level=f"w = {settings.w}", read_level=f"r = {settings.r}")]
    if cluster.status and cluster.keyspace and "" in cluster.keyspace.copies:
        lines += [phrase("simple_copies", n=settings.n)]
    lines += [_place(cluster, settings, place) for place in cluster.layouts[0].datacenters]
    if cluster.keyspace:
        lines += _warnings(cluster, cluster.keyspace, settings)
    if cluster.status:
        lines += _status_notes(cluster, settings)
    lines += _assumptions(cluster, settings)
    if cluster.keyspace:
        lines += _keyspace_notes(cluster.keyspace)
    return lines


def _urgent_notes(cluster: MyCluster, settings: ClusterState, *, fails_now: bool) -> Iterator[Sentence]:
    if fails_now:
        yield phrase("note.fails_now")
    if down := sum(not row.is_up for row in cluster.nodes if row.has_tokens):
        yield phrase("note.down", nodes=down)
    if cluster.keyspace and settings.n == 1:
        yield phrase("note.one_copy")


def _place(cluster: MyCluster, settings: ClusterState, place: RealDatacenter) -> Sentence:
    """Describe a data center, with a question mark for each number that we weren't told."""
    nodes: Fact = place.nodes if cluster.status or cluster.choices.nodes else "?"
    zones: Fact = len(place.racks) if cluster.status or cluster.choices.zones else "?"
    if cluster.status and place.racks:
        racks = listed(f"{printable(rack.name)}: {rack.nodes}" for rack in place.racks)
        zones = f"{zones} ({racks})"

    if place.name and not settings.datacenters:
        return phrase("place_without_copies", name=place.name, nodes=nodes, zones=zones)
    n = "?" if cluster.unknown == "keyspace" else copies_in(settings).get(place.name, 0)
    return phrase("place", name=place.name, n=n, nodes=nodes, zones=zones)


def _warnings(cluster: MyCluster, keyspace: Keyspace, settings: ClusterState) -> Iterator[Sentence]:
    """Yield what can fail even where the table of failures says that requests work."""
    counters = sorted(keyspace.features.get("counter", ()))
    if counters and settings.write_level == "ANY":
        yield phrase("note.counter_at_any", names=listed(map(printable, counters)))
    if keyspace.auth_copies and not _logins_can_spare_a_node(cluster, keyspace.auth_copies):
        yield phrase("note.auth_now" if cluster.has_down_nodes else "note.auth")


def _logins_can_spare_a_node(cluster: MyCluster, copies: dict[str, int]) -> bool:
    """Return True if each data center has enough copies. By default, Cassandra 5 reads roles at LOCAL_QUORUM."""
    names = [place.name for place in cluster.layouts[0].datacenters if place.racks]
    if "" in copies:
        return len(names) == 1 and copies[""] >= ENOUGH_COPIES
    return all(copies.get(name, 0) >= ENOUGH_COPIES for name in (names if cluster.status else copies))


def _status_notes(cluster: MyCluster, settings: ClusterState) -> Iterator[Sentence]:
    """Yield what is unusual about the nodes, and where they don't fit the keyspace."""
    places = cluster.layouts[0].datacenters
    copies = cluster.keyspace.copies if cluster.keyspace else {}
    if "" in copies:
        if missing := cluster.missing_copies(places[0]):
            yield phrase("note.missing_copies", name="", missing=missing)
        if len(places) > 1:
            yield phrase("note.datacenters_ignored")
    elif copies:
        for place in places:
            if place.name not in cluster.status:
                yield phrase("note.missing_datacenter", name=place.name, names=listed(cluster.status))
            elif missing := cluster.missing_copies(place):
                yield phrase("note.missing_copies", name=place.name, missing=missing)
            elif place.name not in copies:
                yield phrase("note.unused_datacenter", name=place.name)
            else:
                yield from _rack_notes(place, copies[place.name])

    rows = cluster.nodes
    counts = {
        "changing": sum(map(is_changing, rows)),
        "no_tokens": sum(not row.has_tokens for row in rows),
    }
    yield from (phrase(f"note.{code}", nodes=nodes) for code, nodes in counts.items() if nodes)
    if counts["changing"] > 1:
        yield phrase("note.two_pending")
    if cluster.choices.nodes or cluster.choices.zones:
        yield phrase("note.status_wins")
    if settings.nodes != sum(place.nodes for place in places) or cluster.lacks_nodes:
        yield phrase("note.stand_in", nodes=settings.nodes)


def _rack_notes(place: RealDatacenter, copies: int) -> Iterator[Sentence]:
    """Warn about racks over which NetworkTopologyStrategy can't spread this many copies evenly."""
    sizes = [rack.nodes for rack in place.racks if rack.gets_copies]
    if len(sizes) < copies:
        yield phrase("note.few_racks", name=place.name)
    # Racks don't matter for a single copy, or if every node has one.
    if len(set(sizes)) > 1 and 1 < copies < sum(sizes):
        yield phrase("note.uneven_racks", name=place.name)


def _assumptions(cluster: MyCluster, settings: ClusterState) -> Iterator[Sentence]:
    """Yield what we weren't told, and what we use in its place."""
    choices = cluster.choices
    places = cluster.layouts[0].datacenters
    if cluster.preset != choices.preset:
        yield phrase(f"note.is_{cluster.preset}")
    if has_levels(settings) and not (choices.write_level and choices.read_level):
        yield phrase("note.no_level")
    if sum(bool(place.racks) for place in places) > 1 and not choices.datacenter:
        yield phrase("note.no_home", name=cluster.home)
    if has_levels(settings) and not cluster.keyspace:
        yield phrase("note.no_keyspace")

    if not cluster.status:
        if not (choices.nodes and choices.zones):
            yield phrase("note.no_status" if has_levels(settings) else "note.no_numbers")
        if cluster.keyspace and not settings.datacenters:
            yield phrase("note.one_datacenter")
        if not choices.nodes:
            yield phrase("note.example", nodes=settings.nodes)
        elif settings.nodes < sum(place.nodes for place in places):
            yield phrase("note.stand_in", nodes=settings.nodes)
    if not settings.datacenters and settings.n > 1 and cluster.preset != "essay":
        yield phrase("note.zones_ignored", n=settings.n)


def _keyspace_notes(keyspace: Keyspace) -> Iterator[Sentence]:
    """Yield what the CQL says, and name each part of it that we don't model."""
    table = keyspace.weakest
    yield phrase("note.tables" if keyspace.tables else "note.no_tables", options=str(table))
    yield from (phrase(f"note.{code}") for code in sorted(keyspace.notes))
    if table.gc_grace_seconds * SECOND > GRACE_MAX_US:
        yield phrase("note.long_grace")

    parts = {feature: sorted(keyspace.features.get(feature, ())) for feature in FEATURES} | {
        "unused": sorted(keyspace.unused),
        "other_keyspaces": sorted(keyspace.other_keyspaces),
        "other_statements": keyspace.skipped,
    }
    yield from (phrase(f"note.{code}", names=listed(map(printable, names))) for code, names in parts.items() if names)
