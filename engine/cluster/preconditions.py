"""Check whether a command can run now. Nothing here changes the cluster."""

from collections.abc import Iterable
from typing import Any

from msgspec import structs

from engine.cluster.client import PENDING_MAX
from engine.cluster.cluster import Cluster
from engine.cluster.node import Node
from engine.cluster.protocol import changed_settings, declared_settings, has_siblings, protocol_of
from engine.kernel.network import MESSAGES_MAX
from engine.model import commands
from engine.model.changes import ClusterState
from engine.model.datacenters import datacenter_of
from engine.model.operations import OPERATION_TYPES
from engine.model.outcomes import Refused, check_unique
from engine.model.settings import CLIENTS_MAX, NODES_MAX, is_fixed, named

_NEEDS_PROCESS = commands.Gossip | commands.Promote | commands.ProtocolCommand


def check(command: commands.Command, cluster: Cluster) -> None:
    """Raise Refused if the command can't run. The protocol has the last word."""
    protocol = cluster.protocol
    settings = cluster.settings
    node = getattr(command, "node", None)
    if node is not None:
        _check_node(command, _member(cluster, node))

    match command:
        case _ if isinstance(command, commands.OperationCommand):
            _check_operation(command, cluster)
        case _ if isinstance(command, commands.MessageCommand):
            _check_message(command, cluster)
        case commands.Workload(rate=0) if cluster.generator.workload is None:
            raise Refused("no_workload", "rate")
        case commands.AddClient() if len(cluster.clients) >= CLIENTS_MAX:
            raise Refused("too_many_clients", max=CLIENTS_MAX)
        case commands.RestartAll() if all(node.up for node in cluster.nodes.values()):
            raise Refused("no_node_down")
        case commands.Gossip():
            _check_support(cluster, "gossip_every_us" in protocol.settings)
            _check_capacity(cluster)
        case _ if isinstance(command, commands.ProtocolCommand):
            _check_support(cluster, type(command) in protocol.commands)
            _check_capacity(cluster)
        case commands.SkipTime():
            _check_support(cluster, protocol.has_dates)
            _check_capacity(cluster)
        case commands.Promote() if not protocol.has_leader:
            raise Refused("no_leader_here", strategy=settings.strategy)
        case commands.Skew():
            _check_actors(cluster, (command.actor,), "actor")
        case commands.Link(source, target):
            check_unique((source, target), "target")
            _check_actors(cluster, (source,), "source")
            _check_actors(cluster, (target,), "target")
        case commands.Partition():
            actors = [actor for group in command.groups for actor in group]
            check_unique(actors, "groups")
            _check_actors(cluster, actors, "groups")
        case commands.AddNode():
            _check_add_node(command, cluster)
        case commands.RemoveNode():
            _check_remove_node(command, cluster)
        case commands.Configure():
            _check_configure(command, cluster)
    protocol.check(command)


def _check_node(command: commands.Command, node: Node[Any]) -> None:
    """Check that a node is in a state that allows a command."""
    match command:
        case commands.Crash() if not node.up:
            code = "already_down"
        case commands.Restart() if node.up:
            code = "already_up"
        case commands.Freeze() if not node.listens:
            code = "already_frozen" if node.frozen else "node_down"
        case commands.Thaw() if not node.frozen:
            code = "not_frozen"
        # A leaving node still has to transfer the records on that disk.
        case commands.Wipe() if node.frozen or (node.leaving and node.up):
            code = "frozen" if node.frozen else "leaving"
        case _ if isinstance(command, _NEEDS_PROCESS) and not node.listens:
            code = "frozen" if node.frozen else "node_down"
        case _:
            return
    raise Refused(code, "node", node=node.id)


def _check_add_node(command: commands.AddNode, cluster: Cluster) -> None:
    _check_support(cluster, cluster.protocol.can_change_members)
    if len(cluster.nodes) >= NODES_MAX:
        raise Refused("too_many_nodes", max=NODES_MAX)
    names = [datacenter.name for datacenter in cluster.settings.datacenters]
    if command.datacenter and command.datacenter not in names:
        raise Refused("unknown_datacenter", "datacenter", name=command.datacenter)


def _check_remove_node(command: commands.RemoveNode, cluster: Cluster) -> None:
    """Check that enough nodes remain, in the node's data center and in the whole cluster."""
    _check_support(cluster, cluster.protocol.can_change_members)
    settings = cluster.settings
    datacenter = datacenter_of(settings.datacenters, command.node)
    if datacenter and len(datacenter.nodes) <= datacenter.n:
        raise Refused("too_many_copies", "node", name=datacenter.name, n=datacenter.n, count=len(datacenter.nodes) - 1)
    needed = cluster.protocol.thresholds(settings).nodes_min
    # A node that is already leaving no longer counts in ``settings.nodes``.
    if settings.nodes <= needed and not cluster.nodes[command.node].leaving:
        raise Refused("too_few_nodes", "node", needed=needed)


def _check_message(command: commands.MessageCommand, cluster: Cluster) -> None:
    message = command.message
    envelope = cluster.network.find(message)
    if envelope is None:
        raise Refused("unknown_message", "message", message=message)
    match command:
        case commands.Duplicate():
            _check_capacity(cluster)
        case commands.Hold() if cluster.network.is_held(message):
            raise Refused("already_held", "message", message=message)
        case commands.Release() if not cluster.network.is_held(message):
            raise Refused("not_held", "message", message=message)
        case _ if isinstance(command, commands.ProtocolCommand):
            _check_support(cluster, type(command) in cluster.protocol.commands)
            _check_node(command, _member(cluster, envelope.target))


def _check_operation(command: commands.OperationCommand, cluster: Cluster) -> None:
    client = cluster.clients.get(command.client)
    if client is None:
        raise Refused("unknown_client", "client", clients=", ".join(cluster.clients))
    if len(client.driver.pending) >= PENDING_MAX:
        raise Refused("too_many_pending", "client", client=command.client, max=PENDING_MAX)
    _check_capacity(cluster)
    if command.via is not None:
        _member(cluster, command.via, "via")
    datatype = OPERATION_TYPES[command.kind].datatype
    if datatype not in (None, cluster.settings.datatype):
        raise Refused("wrong_datatype", "type", operation=command.kind, datatype=cluster.settings.datatype)
    client.driver.check(command)
    options = command.options
    if options is not commands.NO_OPTIONS:
        _check_options(options, cluster)
    if OPERATION_TYPES[command.kind].compares:
        _check_support(cluster, cluster.protocol.has_compare_and_set, "type")
        if has_siblings(cluster.settings):
            raise Refused("no_single_value", "type")
    if command.asks_one:
        _check_read_from_one(command, cluster)
    if command.own_quorum is not None:
        _check_own_quorum(OPERATION_TYPES[command.kind].quorum, command.own_quorum, cluster)


def _check_own_quorum(field: str, size: int, cluster: Cluster) -> None:
    """Check an operation's own w or r."""
    has_quorum = field in cluster.protocol.settings
    if field == "r" and cluster.protocol.has_leader and not has_quorum:
        raise Refused("no_read_quorum", field)
    _check_support(cluster, has_quorum, field)
    if size > cluster.settings.n:
        raise Refused("out_of_range", field, min=1, max=cluster.settings.n, value=size)


# The setting that a protocol has if it offers an option.
_OFFERED_WITH = {"level": "write_level", "serial_level": "serial_level", "timestamp_us": "ties"}


def _check_options(options: commands.Options, cluster: Cluster) -> None:
    for field, setting in _OFFERED_WITH.items():
        if getattr(options, field) is not None:
            _check_support(cluster, setting in cluster.protocol.settings, field)
    if options.ttl_us is not None:
        _check_support(cluster, cluster.protocol.has_dates, "ttl_us")


def _check_read_from_one(command: commands.OperationCommand, cluster: Cluster) -> None:
    if command.own_quorum is not None:
        raise Refused("invalid", "r", reason="A read from one replica can't have an r")
    if "follower_reads" not in cluster.protocol.settings:
        _check_support(cluster, "read_from" in cluster.protocol.settings, "read_from")
    if node := command.options.replica:
        _member(cluster, node, "read_from")
        if cluster.protocol.has_leader and command.via not in (None, node):
            raise Refused("invalid", "via", reason="With a leader, via and read_from must name the same node")
        if cluster.settings.session == "sticky":
            raise Refused("sticky_session", "read_from", client=command.client)
        replicas = cluster.topology.placements[0].replicas(command.key)
        if node not in replicas:
            raise Refused("not_replica", "read_from", node=node, key=command.key, nodes=", ".join(sorted(replicas)))


def _check_configure(command: commands.Configure, cluster: Cluster) -> None:
    changed = named(command)
    if not changed:
        raise Refused("nothing_to_change")
    has_data = cluster.operations > 0
    if has_data:
        _check_fixed_settings(named(cluster.settings), changed)
    strategy = changed.get("strategy", cluster.settings.strategy)
    is_switch = strategy != cluster.settings.strategy
    if is_switch and "n" not in changed:
        _check_n_can_stay(cluster.settings, strategy)
    after = changed_settings(cluster.settings, changed, cluster.topology.members)
    if is_switch and has_data and (obstacle := _obstacle_to_switch(cluster, after)):
        raise Refused("not_portable", "strategy", strategy=strategy, obstacle=obstacle)


def _check_n_can_stay(settings: ClusterState, strategy: str) -> None:
    """Refuse a protocol in which every node stores every key, if only some do now."""
    protocol = protocol_of(structs.replace(settings, strategy=strategy))
    if "n" not in protocol.settings and settings.n < settings.nodes:
        facts = {"strategy": strategy, "n": settings.n, "nodes": settings.nodes}
        raise Refused("not_portable", "strategy", obstacle="too_few_copies", **facts)


def _check_fixed_settings(before: dict[str, Any], changed: dict[str, Any]) -> None:
    """Refuse to change how data is stored, or where the nodes are. The number of copies in a place may change."""
    for field, declaration in declared_settings().items():
        if field in changed and is_fixed(declaration) and changed[field] != before.get(field):
            raise Refused("too_late", field, setting=field)
    if "datacenters" in changed:
        old_layout = [(datacenter.name, datacenter.racks) for datacenter in before["datacenters"]]
        new_layout = [(datacenter.name, datacenter.racks) for datacenter in changed["datacenters"]]
        if new_layout != old_layout:
            raise Refused("too_late", "datacenters", setting="datacenters")


def _obstacle_to_switch(cluster: Cluster, after: ClusterState) -> str | None:
    """Return the code for why another protocol can't use the data as it is and where it is, or None if it can."""
    old = cluster.protocol
    new = protocol_of(after)
    if not (old.is_portable and new.is_portable):
        return "protocol"
    if cluster.is_changing:
        return "members_changing"
    if (after.n, after.datacenters) != (cluster.settings.n, cluster.settings.datacenters):
        return "other_replicas"
    for node in cluster.nodes.values():
        for kind, _ in node.storage.entities(node.id):
            if kind not in new.storage.kinds:
                return kind
    return old.obstacle_to_hand_over(after) or new.obstacle_to_take_over(old, after)


def _member(cluster: Cluster, node: str, field: str = "node") -> Node[Any]:
    if node not in cluster.nodes:
        raise Refused("unknown_node", field, nodes=", ".join(cluster.nodes))
    return cluster.nodes[node]


def _check_actors(cluster: Cluster, actors: Iterable[str], field: str) -> None:
    if not cluster.actors.keys() >= set(actors):
        raise Refused("unknown_actor", field, actors=", ".join(cluster.actors))


def _check_support(cluster: Cluster, is_supported: bool, field: str | None = None) -> None:
    if not is_supported:
        raise Refused("unsupported", field, strategy=cluster.settings.strategy)


def _check_capacity(cluster: Cluster) -> None:
    if cluster.network.is_full:
        raise Refused("too_many_messages", max=MESSAGES_MAX)
