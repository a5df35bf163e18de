"""Check whether a command can run now. Nothing here changes the cluster."""

from collections.abc import Iterable
from functools import singledispatch

from msgspec import structs

from engine import commands
from engine.cluster.client import PENDING_MAX
from engine.cluster.cluster import Cluster
from engine.cluster.configuration import check_settings
from engine.cluster.replica import Replica
from engine.cluster.storage import NO_BALLOT
from engine.cluster.versions import lacks
from engine.kernel.network import MESSAGES_MAX
from engine.operations import OPERATION_TYPES
from engine.outcomes import Refused
from engine.settings import CLIENTS_MAX, FOUNDATIONS, NODES_MAX, majority, named


@singledispatch
def check(command: object, cluster: Cluster) -> None:
    """Raise Refused if the command can't run."""
    raise NotImplementedError(f"no conditions for {type(command).__name__}")


def _member(cluster: Cluster, node: str, field: str = "node") -> Replica:
    if node not in cluster.replicas:
        raise Refused("unknown_node", field, nodes=", ".join(cluster.replicas))
    return cluster.replicas[node]


def _check_actors(cluster: Cluster, actors: Iterable[str], field: str) -> None:
    if not cluster.actors.keys() >= set(actors):
        raise Refused("unknown_actor", field, actors=", ".join(cluster.actors))


def _check_room(cluster: Cluster) -> None:
    if cluster.network.is_full:
        raise Refused("too_many_messages", max=MESSAGES_MAX)


@check.register
def _(command: commands.Write | commands.Read, cluster: Cluster) -> None:
    client = cluster.clients.get(command.client)
    if client is None:
        raise Refused("unknown_client", "client", clients=", ".join(cluster.clients))
    if client.pending >= PENDING_MAX:
        raise Refused("too_many_pending", "client", client=command.client, max=PENDING_MAX)
    _check_room(cluster)
    if command.via is not None:
        _member(cluster, command.via, "via")
    if command.own_quorum is not None:
        field = OPERATION_TYPES[command.kind].quorum
        if field == "r" and cluster.settings.strategy == "leader":
            raise Refused("no_read_quorum", field)
        if command.own_quorum > cluster.settings.n:
            raise Refused("out_of_range", field, min=1, max=cluster.settings.n, value=command.own_quorum)


@check.register
def _(command: commands.Workload, cluster: Cluster) -> None:
    if not command.rate and cluster.load.workload is None:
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
    replica = _member(cluster, command.node)
    if not replica.up or replica.frozen:
        raise Refused("already_frozen" if replica.frozen else "node_down", "node", node=command.node)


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
    replica = _member(cluster, command.node)
    # A leaving node still has to transfer the records on that disk.
    if replica.frozen or (replica.leaving and replica.up):
        raise Refused("frozen" if replica.frozen else "leaving", "node", node=command.node)


@check.register
def _(command: commands.Gossip, cluster: Cluster) -> None:
    _check_room(cluster)
    if command.node is not None:
        _check_running(cluster, command.node)


def _check_running(cluster: Cluster, node: str) -> Replica:
    replica = _member(cluster, node)
    if not replica.up or replica.frozen:
        raise Refused("frozen" if replica.frozen else "node_down", "node", node=node)
    return replica


@check.register
def _(command: commands.Promote, cluster: Cluster) -> None:
    if cluster.settings.strategy != "leader":
        raise Refused("no_leader_here", strategy=cluster.settings.strategy)
    replica = _check_running(cluster, command.node)
    if replica.leadership.role == "leader":
        raise Refused("already_leader", "node", node=command.node)
    staying = [other for other in cluster.replicas.values() if not other.leaving and not other.is_joining]
    is_last_resort = replica.storage.log and all(other.storage.has_lost_log for other in staying)
    if replica not in staying and not is_last_resort:
        raise Refused("leaving" if replica.leaving else "joining", "node", node=command.node)
    kept = [node for node, other in cluster.replicas.items() if other.storage.log and not other.storage.has_lost_log]
    if replica.storage.has_lost_log and kept:
        raise Refused("lost_its_log", "node", node=command.node, nodes=", ".join(kept))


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
        _check_room(cluster)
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
    expected = "get_request" if command.mistake == "hide_record" else "put_request"
    if envelope.body.type != expected:
        raise Refused("invalid", "message", reason=f"Expected a {expected}")
    _check_running(cluster, envelope.target)


@check.register
def _(command: commands.AddNode, cluster: Cluster) -> None:
    if len(cluster.replicas) >= NODES_MAX:
        raise Refused("too_many_nodes", max=NODES_MAX)
    if cluster.settings.strategy == "leader":
        _check_reconfiguration(cluster)


@check.register
def _(command: commands.RemoveNode, cluster: Cluster) -> None:
    replica = _member(cluster, command.node)
    leads = cluster.settings.strategy == "leader"
    # A leaving node that's down can't hand over anything, so a second removal doesn't wait for it.
    if replica.leaving and (replica.up or leads):
        raise Refused("leaving", "node", node=command.node)
    if leads and (replica.leadership.role == "leader" or replica.id == _newest_leader(cluster)):
        raise Refused("leads", "node", node=command.node)
    needed = max(cluster.settings.w, cluster.settings.r) if leads else cluster.settings.n
    if len(cluster.members) <= needed and not replica.leaving:
        raise Refused("too_few_nodes", "node", needed=needed)
    if leads and not replica.is_joining:
        _check_reconfiguration(cluster)
    elif not leads and not replica.up:
        _check_other_copies(cluster, replica)


def _check_reconfiguration(cluster: Cluster) -> None:
    """Refuse to change a leader's members during another change, or without a leader and a majority."""
    leader = cluster.replicas.get(_newest_leader(cluster))
    if leader is None or leader.leadership.role != "leader":
        raise Refused("no_working_leader")
    if cluster.is_changing:
        changing = (node for node, replica in cluster.replicas.items() if replica.leaving or replica.is_joining)
        raise Refused("members_changing", node=next(changing, leader.id))
    needed = majority(len(cluster.members))
    if sum(replica.up for replica in cluster.replicas.values()) < needed:
        raise Refused("no_majority", needed=needed, nodes=len(cluster.members))


def _newest_leader(cluster: Cluster) -> str:
    """Return the leader with the newest ballot that any node knows, even if it's down, or "" if there's none."""
    ballots = (replica.storage.ballot for replica in cluster.replicas.values())
    return max((ballot for ballot in ballots if ballot[1]), default=NO_BALLOT)[1]


def _check_other_copies(cluster: Cluster, replica: Replica) -> None:
    """Refuse to remove a node that's down if it has a value that no other replica of the key has."""
    storage = replica.storage
    for key in (*storage.records, *(key for _, key in storage.hints)):
        others = (cluster.replicas.get(node) for node in cluster.replicas_of(key) if node != replica.id)
        copies = tuple(record for other in others if other for record in other.storage.records.get(key, ()))
        if lacks(copies, storage.held(key)):
            raise Refused("only_copy", "node", node=replica.id, key=key)


@check.register
def _(command: commands.Configure, cluster: Cluster) -> None:
    changed = named(command)
    if not changed:
        raise Refused("nothing_to_change")
    if cluster.operations:
        for field in FOUNDATIONS:
            if changed.get(field, getattr(cluster.settings, field)) != getattr(cluster.settings, field):
                raise Refused("too_late", field, setting=field)
    check_settings(structs.replace(cluster.settings, **changed))
