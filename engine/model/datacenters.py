"""Data centers: where nodes and clients are, and how many copies each place keeps."""

from collections.abc import Collection, Mapping, Sequence
from itertools import cycle
from typing import Annotated, TypeAlias

from msgspec import Meta, Struct, structs

from engine.model.outcomes import Refused, check_unique
from engine.model.values import ClientId, NodeId

DATACENTERS_MAX = 6

DatacenterName: TypeAlias = Annotated[str, Meta(min_length=1, max_length=32, description="A data center's name.")]
Rack: TypeAlias = Annotated[tuple[NodeId, ...], Meta(max_length=50)]


class Datacenter(Struct, frozen=True, forbid_unknown_fields=True):
    """A data center that keeps ``n`` copies of each key, spread over its ``racks``. Each rack lists its nodes.

    A rack is what fails together, so in a cloud it's an availability zone. A client that no data center lists is in the
    first one. Without ``gets_hints``, coordinators keep no hints for its nodes.
    """

    name: DatacenterName
    n: Annotated[int, Meta(ge=0, le=50)]
    racks: Annotated[tuple[Rack, ...], Meta(min_length=1, max_length=50)]
    clients: Annotated[tuple[ClientId, ...], Meta(max_length=26)] = ()
    gets_hints: bool = True

    @property
    def nodes(self) -> tuple[str, ...]:
        return tuple(node for rack in self.racks for node in rack)


Datacenters: TypeAlias = tuple[Datacenter, ...]


def lay_out(
    copies: Mapping[str, int], *, nodes: Sequence[int] = (), racks: int = 1, clients: Sequence[str] = ("A", "B")
) -> Datacenters:
    """Return data centers with these names and numbers of copies. Their nodes are numbered from n1.

    Args:
        nodes: How many nodes each one has. By default, as many as copies.
        racks: How many racks each one has, if it has enough nodes. Their sizes differ by at most one.
        clients: The first one is in the first data center, the second one in the last, and others in between.
    """
    # Clients take turns: the first data center, and then the others from the last one backward.
    homes = [0, *reversed(range(1, len(copies)))]
    node_counts = nodes or copies.values()

    datacenters: list[Datacenter] = []
    first_number = 1
    for place, (name, node_count) in enumerate(zip(copies, node_counts, strict=True)):
        members = [f"n{first_number + offset}" for offset in range(node_count)]
        local_clients = tuple(client for client, home in zip(clients, cycle(homes)) if home == place)
        datacenters.append(Datacenter(name, copies[name], _split_into_racks(members, racks), local_clients))
        first_number += node_count
    return tuple(datacenters)


def _split_into_racks(nodes: Sequence[str], racks_max: int) -> tuple[Rack, ...]:
    """Split nodes evenly, in their order. There's always one rack, even without any nodes."""
    rack_count = max(1, min(racks_max, len(nodes)))
    racks: list[list[str]] = [[] for _ in range(rack_count)]
    for index, node in enumerate(nodes):
        racks[index * rack_count // len(nodes)].append(node)
    return tuple(map(tuple, racks))


def datacenter_of(datacenters: Datacenters, actor: str) -> Datacenter | None:
    """Return the data center that lists a node or client, or None."""
    for datacenter in datacenters:
        if actor in datacenter.clients or actor in datacenter.nodes:
            return datacenter
    return None


def with_node(datacenters: Datacenters, node: str, name: str | None) -> Datacenters:
    """Add a node to the smallest rack of a data center. The default is the first one."""
    changed = []
    for datacenter in datacenters:
        racks = list(datacenter.racks)
        if datacenter.name == (name or datacenters[0].name):
            smallest = racks.index(min(racks, key=len))
            racks[smallest] = (*racks[smallest], node)
        changed.append(structs.replace(datacenter, racks=tuple(racks)))
    return tuple(changed)


def without_node(datacenters: Datacenters, node: str) -> Datacenters:
    """Remove a node. Its rack stays, even if it's empty, so that the others keep their numbers."""
    changed = []
    for datacenter in datacenters:
        racks = [tuple(other for other in rack if other != node) for rack in datacenter.racks]
        changed.append(structs.replace(datacenter, racks=tuple(racks)))
    return tuple(changed)


def spread(order: Sequence[str], datacenters: Datacenters) -> tuple[str, ...]:
    """Choose a key's replicas from all nodes, given in the order in which they follow it on the ring.

    Each data center takes the first node of each rack. A rack is only used again if there are more copies than racks
    (Cassandra, NetworkTopologyStrategy.calculateNaturalReplicas).
    """
    replicas: set[str] = set()
    for datacenter in datacenters:
        rack_of = {node: number for number, rack in enumerate(datacenter.racks) for node in rack}
        used_racks: set[int] = set()
        copies_left = datacenter.n
        repeats_left = datacenter.n - len(set(rack_of.values()))
        for node in order:
            if copies_left == 0 or node not in rack_of:
                continue
            if rack_of[node] in used_racks:
                if repeats_left <= 0:
                    continue
                repeats_left -= 1
            used_racks.add(rack_of[node])
            replicas.add(node)
            copies_left -= 1
    return tuple(node for node in order if node in replicas)


def check_datacenters(datacenters: Datacenters, nodes: Collection[str]) -> None:
    """Raise Refused unless each of these nodes is in exactly one rack, and each data center can hold its copies."""
    listed_nodes = [node for datacenter in datacenters for node in datacenter.nodes]
    listed_clients = [client for datacenter in datacenters for client in datacenter.clients]
    check_unique([datacenter.name for datacenter in datacenters], "datacenters")
    check_unique(listed_nodes + listed_clients, "datacenters")
    if datacenters and set(listed_nodes) != set(nodes):
        raise Refused("nodes_without_rack", "datacenters", nodes=", ".join(nodes))
    for datacenter in datacenters:
        if datacenter.n > len(datacenter.nodes):
            raise Refused(
                "too_many_copies", "datacenters", name=datacenter.name, n=datacenter.n, count=len(datacenter.nodes)
            )
