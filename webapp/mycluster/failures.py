"""Which failures a real cluster survives, by arithmetic, for the unluckiest key on any ring. A zone is a rack.

Replicas are placed as in Cassandra's SimpleStrategy.java and NetworkTopologyStrategy.java. Nodes that are already
down stay down.
"""

from collections.abc import Iterable, Iterator
from typing import Literal, NamedTuple, TypeAlias, get_args

from msgspec import Struct, structs

from engine.model.changes import ClusterState
from engine.model.datacenters import Datacenter
from engine.model.sentence import Sentence
from engine.model.values import Level
from engine.protocols.levels import block_for, is_local
from webapp.mycluster.cluster import MyCluster, has_levels
from webapp.mycluster.layout import RealDatacenter, RealRack

Survival: TypeAlias = Literal["yes", "failover", "maybe", "no"]
"""From best to worst. "failover": only for a client in another data center. "maybe": a read may find nothing."""
FailureKind: TypeAlias = Literal["now", "node", "zone", "datacenter"]

_Datacenters: TypeAlias = tuple[RealDatacenter, ...]
_USUAL_COPIES = Sentence("mycluster.case.usual_copies")


class Failure(Struct, frozen=True):
    """Whether reads and writes of every key still work if any one node or zone is down, or this ``datacenter``.

    With the kind "now", only the nodes are down that the status lists as down. "depends" means that the input leaves
    the answer open.
    """

    kind: FailureKind
    datacenter: str
    reads: Survival | Literal["depends"]
    writes: Survival | Literal["depends"]


_ExamplesByFailure: TypeAlias = dict[tuple[FailureKind, str], dict[Failure, Sentence]]


class _Result(NamedTuple):
    reads: Survival
    writes: Survival


class FailureCases(NamedTuple):
    """What holds for a failure in all possible layouts. If they differ, each result with the label of a layout."""

    common: Failure
    examples: dict[Failure, Sentence]


def cases_of(cluster: MyCluster, settings: ClusterState) -> dict[str, list[FailureCases]]:
    """Return what each failure does to a client, for each data center that it can be in. Its own comes first.

    The kind "now" is only included if nodes are missing, or if something doesn't work.
    """
    homes = [place.name for place in cluster.layouts[0].datacenters if place.racks]
    examples: dict[str, _ExamplesByFailure] = {home: {} for home in homes}
    refuses_writes = cluster.refuses_writes(settings)
    for layout in cluster.layouts:
        for kind, name, outages in _failures(layout.datacenters):
            results = [_results(settings, outage, homes) for outage in outages]
            for home in homes:
                worst = _worst(result[home] for result in results)
                if refuses_writes:
                    worst = worst._replace(writes="no")
                labels = examples[home].setdefault((kind, name), {})
                # The first layout with a result is its example.
                labels.setdefault(Failure(kind, name, worst.reads, worst.writes), layout.label)
    return {home: _cases(cluster, examples[home]) for home in homes}


def _worst(results: Iterable[_Result]) -> _Result:
    reads, writes = zip(*results, strict=True)
    severity = get_args(Survival).index
    return _Result(max(reads, key=severity), max(writes, key=severity))


def _cases(cluster: MyCluster, examples_by_failure: _ExamplesByFailure) -> list[FailureCases]:
    """Return the cases of each failure, for a client in one data center."""
    if cluster.unknown == "keyspace":
        now, *others = map(_without_keyspace, examples_by_failure.values())
    else:
        now, *others = map(_across_layouts, examples_by_failure.values())
    is_healthy = all(failure.reads == failure.writes == "yes" for failure in now.examples or [now.common])
    return others if is_healthy and not cluster.lacks_nodes else [now, *others]


def _across_layouts(examples: dict[Failure, Sentence]) -> FailureCases:
    """Return what all layouts agree on, and "depends" for the rest."""
    first, *others = examples
    reads = first.reads if all(other.reads == first.reads for other in others) else "depends"
    writes = first.writes if all(other.writes == first.writes for other in others) else "depends"
    return FailureCases(structs.replace(first, reads=reads, writes=writes), examples if others else {})


def _without_keyspace(examples: dict[Failure, Sentence]) -> FailureCases:
    """Leave the answer open. The number of copies is our own, so its result is only an example."""
    common = _across_layouts(examples).common
    return FailureCases(structs.replace(common, reads="depends", writes="depends"), {common: _USUAL_COPIES})


def _failures(now: _Datacenters) -> Iterator[tuple[FailureKind, str, list[_Datacenters]]]:
    """Yield each kind of failure, the name of its data center if it has one, and what it can leave of the cluster."""
    yield "now", "", [now]
    yield "node", "", [*_rack_outages(now, whole_rack=False)] or [now]
    yield "zone", "", [*_rack_outages(now, whole_rack=True)] or [now]
    for place in now:
        if place.racks:
            yield "datacenter", place.name, [_without(now, place)]


def _rack_outages(datacenters: _Datacenters, *, whole_rack: bool) -> Iterator[_Datacenters]:
    """Yield the cluster after the loss of each rack, or of one node in it. Of racks that are alike, one is enough."""
    for place in datacenters:
        one_of_each = {(rack.nodes, rack.down, rack.gets_copies): number for number, rack in enumerate(place.racks)}
        for number in one_of_each.values():
            racks = list(place.racks)
            rack = racks[number]
            racks[number] = structs.replace(rack, down=rack.nodes if whole_rack else min(rack.nodes, rack.down + 1))
            yield _with_racks(datacenters, place, racks)


def _without(datacenters: _Datacenters, lost: RealDatacenter) -> _Datacenters:
    return _with_racks(datacenters, lost, [structs.replace(rack, down=rack.nodes) for rack in lost.racks])


def _with_racks(datacenters: _Datacenters, changed: RealDatacenter, racks: list[RealRack]) -> _Datacenters:
    return tuple(structs.replace(place, racks=tuple(racks)) if place is changed else place for place in datacenters)


def _results(settings: ClusterState, datacenters: _Datacenters, homes: list[str]) -> dict[str, _Result]:
    """Return what works for a client in each of these data centers."""
    settled = _Survivors(settings, tuple(structs.replace(place, pending=0) for place in datacenters))
    if not has_levels(settings):
        return dict.fromkeys(homes, settled.result_with_quorums())
    # Only writes and Paxos go to pending replicas.
    with_pending = _Survivors(settings, datacenters) if any(place.pending for place in datacenters) else settled
    for_reads = with_pending if settings.read_level.endswith("SERIAL") else settled
    reads = for_reads.survival(settings.read_level)
    writes = with_pending.survival(settings.write_level)
    return {home: _Result(reads[home], writes[home]) for home in homes}


class _Survivors:
    """The nodes that are up, and the fewest replicas of a key among them. Both by data center, or None for all."""

    def __init__(self, settings: ClusterState, datacenters: _Datacenters) -> None:
        self.settings = settings
        self.names = [place.name for place in datacenters]
        self.nodes: dict[str | None, int] = {place.name: place.nodes - place.down for place in datacenters}
        self.nodes[None] = sum(self.nodes.values())

        copies = {datacenter.name: datacenter.n for datacenter in settings.datacenters}
        # The engine only knows the data centers that have copies or clients.
        self.copies = tuple(Datacenter(name, copies.get(name, 0), racks=()) for name in self.names if copies)
        self.pending = {place.name: place.pending for place in datacenters if not copies or copies.get(place.name)}
        self.replicas: dict[str | None, int]
        if copies:
            self.replicas = {place.name: _replicas_up(place, copies.get(place.name, 0)) for place in datacenters}
            self.replicas[None] = sum(self.replicas.values())
        else:
            # Any nodes can follow a key on the ring, so all that don't count can be its replicas.
            all_nodes = sum(place.nodes for place in datacenters)
            placed = min(settings.n, all_nodes - sum(place.pending for place in datacenters))
            self.replicas = {name: max(0, placed - (all_nodes - up)) for name, up in self.nodes.items()}

    def survival(self, level: Level) -> dict[str, Survival]:
        """Return whether a level works, by the client's data center."""
        working = {name for name in self.names if self.works(level, name)}
        elsewhere: Survival = "failover" if working else "no"
        return {name: "yes" if name in working else elsewhere for name in self.names}

    def works(self, level: Level, home: str) -> bool:
        """Return True if a client has a coordinator in its data center, and the replicas that its level needs."""
        if level.endswith("SERIAL"):
            pending = self.pending.get(home, 0) if is_local(level) else sum(self.pending.values())
            # Paxos refuses a key with two pending replicas (ReplicaPlans.forPaxos).
            if pending > 1:
                return False
        needs = {} if level == "ANY" else block_for(level, self.settings.n, self.copies, home)
        if is_local(level) and not self.copies:
            # With SimpleStrategy, it's a share of all copies, but only local replicas count.
            needs = {home: needs[None]}
        return self.nodes[home] > 0 and all(self.replicas[name] >= needed for name, needed in needs.items())

    def result_with_quorums(self) -> _Result:
        """Return whether reads and writes get enough answers. Fallback nodes have no value, and may answer first."""
        settings = self.settings
        replicas = self.replicas[None]
        answers = min(settings.n, self.nodes[None]) if settings.sloppy else replicas
        fallbacks = answers - replicas

        reads: Survival = "yes"
        if answers < settings.r or not replicas:
            reads = "no"
        elif fallbacks >= settings.r:
            reads = "maybe"

        # A write that asks for the version first needs a read quorum, too.
        write_needs = max(settings.w, settings.r) if settings.versions == "ask" else settings.w
        return _Result(reads, "yes" if answers >= write_needs else "no")


def _replicas_up(datacenter: RealDatacenter, copies: int) -> int:
    """Return the fewest replicas of a key that are up, with NetworkTopologyStrategy.

    Each rack gets one copy. Only those that are left over go to racks that already have one. A write waits for one
    more answer for each pending replica, so each of those that may be down counts as minus one.
    """
    if not copies:
        return 0
    racks = [rack for rack in datacenter.racks if rack.gets_copies]
    repeats = 0 if datacenter.has_rack_list else max(0, copies - len(racks))
    placed = min(copies, len(racks) + repeats, datacenter.nodes - datacenter.pending)

    down = sum(rack.down for rack in racks)
    racks_hit = sum(rack.down > 0 for rack in racks)
    lost = min(copies, racks_hit + repeats) + datacenter.pending
    return placed - min(lost, down)
