"""Check whether a command can run now. Nothing here changes the cluster."""

from collections.abc import Iterable
from functools import singledispatch
from typing import Any

from msgspec import structs

from engine import commands
from engine.cluster.client import PENDING_MAX
from engine.cluster.cluster import Cluster
from engine.cluster.node import Node
from engine.cluster.protocol import check_settings
from engine.kernel.network import MESSAGES_MAX
from engine.operations import OPERATION_TYPES
from engine.outcomes import Refused
from engine.settings import CLIENTS_MAX, FIXED_SETTINGS, NODES_MAX, named


@singledispatch
def check(command: object, cluster: Cluster) -> None:
    """Raise Refused if the command can't run."""
    raise NotImplementedError(f"no conditions for {type(command).__name__}")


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


@check.register
def _(command: commands.OperationCommand, cluster: Cluster) -> None:
    client = cluster.clients.get(command.client)
    if client is None:
        raise Refused("unknown_client", "client", clients=", ".join(cluster.clients))
    if len(client.driver.pending) >= PENDING_MAX:
        raise Refused("too_many_pending", "client", client=command.client, max=PENDING_MAX)
    _check_capacity(cluster)
    if command.via is not None:
        _member(cluster, command.via, "via")
    client.driver.check(command)
    cluster.protocol.check(command)
    if command.own_quorum is not None:
        field = OPERATION_TYPES[command.kind].quorum
        _check_support(cluster, field in cluster.protocol.settings, field)
        if command.own_quorum > cluster.settings.n:
            raise Refused("out_of_range", field, min=1, max=cluster.settings.n, value=command.own_quorum)


@check.register
def _(command: commands.Workload, cluster: Cluster) -> None:
    if not command.rate and cluster.generator.workload is None:
        raise Refused("no_workload", "rate")


@check.register
def _(command: commands.AddClient, cluster: Cluster) -> None:
    if len(cluster.clients) >= CLIENTS_MAX:
        raise Refused("too_many_clients", max=CLIENTS_MAX)


@check.register
def _(command: commands.Crash, cluster: Cluster) -> None:
    if not _member(cluster, command.node).up:
        raise Refused("already_down", "node", node=command.node)


@check.register
def _(command: commands.Freeze, cluster: Cluster) -> None:
    node = _member(cluster, command.node)
    if not node.up or node.frozen:
        raise Refused("already_frozen" if node.frozen else "node_down", "node", node=command.node)


@check.register
def _(command: commands.Restart, cluster: Cluster) -> None:
    if _member(cluster, command.node).up:
        raise Refused("already_up", "node", node=command.node)


@check.register
def _(command: commands.Thaw, cluster: Cluster) -> None:
    if not _member(cluster, command.node).frozen:
        raise Refused("not_frozen", "node", node=command.node)


@check.register
def _(command: commands.Wipe, cluster: Cluster) -> None:
    node = _member(cluster, command.node)
    # A leaving node still has to transfer the records on that disk.
    if node.frozen or (node.leaving and node.up):
        raise Refused("frozen" if node.frozen else "leaving", "node", node=command.node)


@check.register
def _(command: commands.Gossip, cluster: Cluster) -> None:
    _check_support(cluster, "gossip_every_us" in cluster.protocol.settings)
    _check_capacity(cluster)
    if command.node is not None:
        _check_running(cluster, command.node)


def _check_running(cluster: Cluster, name: str) -> None:
    node = _member(cluster, name)
    if not node.listens:
        raise Refused("frozen" if node.frozen else "node_down", "node", node=name)


@check.register
def _(command: commands.Promote, cluster: Cluster) -> None:
    if not cluster.protocol.has_leader:
        raise Refused("no_leader_here", strategy=cluster.settings.strategy)
    _check_running(cluster, command.node)
    cluster.protocol.check(command)


@check.register
def _(command: commands.Slow, cluster: Cluster) -> None:
    _member(cluster, command.node)


@check.register
def _(command: commands.Skew, cluster: Cluster) -> None:
    _check_actors(cluster, (command.actor,), "actor")


@check.register
def _(command: commands.Link, cluster: Cluster) -> None:
    if command.source == command.target:
        raise Refused("named_twice", "target", actor=command.target)
    _check_actors(cluster, (command.source,), "source")
    _check_actors(cluster, (command.target,), "target")


@check.register
def _(command: commands.Partition, cluster: Cluster) -> None:
    actors = [actor for group in command.groups for actor in group]
    for place, actor in enumerate(actors):
        if actor in actors[:place]:
            raise Refused("named_twice", "groups", actor=actor)
    _check_actors(cluster, actors, "groups")


@check.register
def _(command: commands.Heal, cluster: Cluster) -> None:
    """Allow it at any time."""


@check.register
def _(
    command: commands.Hold | commands.Release | commands.Drop | commands.Duplicate | commands.Deliver, cluster: Cluster
) -> None:
    if cluster.network.find(command.message) is None:
        raise Refused("unknown_message", "message", message=command.message)
    if isinstance(command, commands.Duplicate):
        _check_capacity(cluster)
    held = cluster.network.is_held(command.message)
    if isinstance(command, commands.Hold) and held:
        raise Refused("already_held", "message", message=command.message)
    if isinstance(command, commands.Release) and not held:
        raise Refused("not_held", "message", message=command.message)


@check.register
def _(command: commands.Mishandle, cluster: Cluster) -> None:
    envelope = cluster.network.find(command.message)
    if envelope is None:
        raise Refused("unknown_message", "message", message=command.message)
    _check_support(cluster, command.mistake in cluster.protocol.mistakes, "mistake")
    expected = cluster.protocol.mistakes[command.mistake]
    if type(envelope.body) is not expected:
        raise Refused("invalid", "message", reason=f"Expected a {expected.type}")
    _check_running(cluster, envelope.target)


@check.register
def _(command: commands.AddNode, cluster: Cluster) -> None:
    _check_support(cluster, cluster.protocol.can_change_members)
    if len(cluster.nodes) >= NODES_MAX:
        raise Refused("too_many_nodes", max=NODES_MAX)
    cluster.protocol.check(command)


@check.register
def _(command: commands.RemoveNode, cluster: Cluster) -> None:
    node, settings = _member(cluster, command.node), cluster.settings
    _check_support(cluster, cluster.protocol.can_change_members)
    needed = settings.n if "n" in cluster.protocol.settings else max(settings.w, settings.r)
    if settings.nodes <= needed and not node.leaving:
        raise Refused("too_few_nodes", "node", needed=needed)
    cluster.protocol.check(command)


@check.register
def _(command: commands.Configure, cluster: Cluster) -> None:
    changed = named(command)
    if not changed:
        raise Refused("nothing_to_change")
    if cluster.operations:
        for field in FIXED_SETTINGS:
            if changed.get(field, getattr(cluster.settings, field)) != getattr(cluster.settings, field):
                raise Refused("too_late", field, setting=field)
    check_settings(structs.replace(cluster.settings, **changed))
