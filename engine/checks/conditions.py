"""Follow what requests meet: the settings, the nodes, and the network. Say what changes, and what stops a client."""

from msgspec import Struct, structs

from engine.cluster import protocol_of
from engine.model.changes import (
    Change,
    ClientState,
    ClusterState,
    LinkState,
    NodeState,
    NoteState,
    PartitionState,
    ReplicasState,
)
from engine.model.settings import named
from engine.model.traffic import Conditions, Obstacle, Subject
from engine.model.units import Us

KINDS = frozenset({"cluster", "node", "client", "link", "partition", "replicas"})
WIPES = ("disk_lost", "disk_wiped")

# These have subjects of their own, or follow from other settings.
_NOT_AMONG_SETTINGS = frozenset(
    {"strategy", "n", "w", "r", "write_level", "read_level", "datacenters"}
    | {"nodes", "overlap", "skipped_us", "earlier_operations"}
)


class Snapshot(Struct, frozen=True):
    """The conditions at one moment, with the details that only matter for finding a change."""

    conditions: Conditions
    settings: ClusterState
    links: frozenset[LinkState]
    slowdowns: dict[str, int]
    skews_us: dict[str, Us]

    @property
    def quorums(self) -> tuple[object, ...]:
        conditions = self.conditions
        copies = [datacenter.n for datacenter in self.settings.datacenters]
        return conditions.n, conditions.w, conditions.r, conditions.levels, copies

    @property
    def faults(self) -> set[object]:
        conditions = self.conditions
        out = {*conditions.down, *conditions.frozen}
        faults: set[object] = {*out, *self.links, *self.slowdowns.items(), *self.skews_us.items()}
        if conditions.leader in out:
            faults.add("leader")
        return faults


class Difference(Struct, frozen=True):
    """A change, or several in a row. It ``harms`` if it adds a fault, and ``helps`` if it ends one."""

    subjects: tuple[Subject, ...] = ()
    settings: tuple[str, ...] = ()
    wiped: tuple[str, ...] = ()
    harms: bool = False
    helps: bool = False

    def then(self, later: Difference) -> Difference:
        return Difference(
            tuple(dict.fromkeys(self.subjects + later.subjects)),
            tuple(dict.fromkeys(self.settings + later.settings)),
            tuple(dict.fromkeys(self.wiped + later.wiped)),
            self.harms or later.harms,
            self.helps or later.helps,
        )


def wipe_in(note: NoteState) -> Difference:
    """Return the change that one of the ``WIPES`` reports."""
    return Difference(("disks",), wiped=(str(note.facts["node"]),), harms=True)


def difference(before: Snapshot, after: Snapshot) -> Difference:
    """Return what has changed. Without any ``subjects``, nothing has."""
    old = before.conditions
    new = after.conditions
    old_settings = named(before.settings)
    changed = [name for name, value in named(after.settings).items() if value != old_settings.get(name)]
    settings = tuple(name for name in changed if name not in _NOT_AMONG_SETTINGS)
    has_changed: dict[Subject, bool] = {
        "strategy": old.strategy != new.strategy,
        "quorums": before.quorums != after.quorums,
        "leader": old.leader != new.leader,
        "nodes": (old.down, old.frozen) != (new.down, new.frozen),
        "members": old.nodes != new.nodes,
        "network": before.links != after.links,
        "slow": before.slowdowns != after.slowdowns,
        "settings": bool(settings),
        "clocks": before.skews_us != after.skews_us or "skipped_us" in changed,
    }
    helps = bool(before.faults - after.faults)
    # Another strategy interrupts all requests, and so may a new leader while the old one works.
    interrupts = has_changed["strategy"] or (has_changed["leader"] and not helps)
    harms = interrupts or bool(after.faults - before.faults)
    subjects = tuple(subject for subject, is_changed in has_changed.items() if is_changed)
    return Difference(subjects, settings, harms=harms, helps=helps)


class LiveConditions:
    """The latest state of the ``KINDS`` of entities. It needs all their changes from the start, in order."""

    settings: ClusterState

    def __init__(self) -> None:
        self.nodes: dict[str, NodeState] = {}
        self.partition: PartitionState | None = None
        self._clients: dict[str, ClientState] = {}
        self._links: dict[str, LinkState] = {}
        self._replicas: dict[str, ReplicasState] = {}

    def observe(self, change: Change) -> None:
        match change.fields:
            case ClusterState() as settings:
                self.settings = settings
            case NodeState() as node:
                self.nodes[change.id] = node
            case ClientState() as client:
                self._clients[change.id] = client
            case LinkState() as link:
                self._links[change.id] = link
            case ReplicasState() as replicas:
                self._replicas[change.id] = replicas
            case PartitionState() as partition:
                self.partition = partition
            case None if change.kind == "partition":
                self.partition = None
            case None if change.kind == "node":
                self.nodes.pop(change.id, None)
            case None if change.kind == "link":
                self._links.pop(change.id, None)

    def is_replica(self, node: str, key: str) -> bool:
        """Return True if a node answers reads of a key."""
        listed = self._replicas.get(key)
        if listed and "n" in protocol_of(self.settings).settings:
            return node in listed.nodes
        # A node that crashes while it joins no longer says so.
        return self.nodes[node].status != "joining" and not (listed and node in listed.pending)

    def _replicas_of(self, key: str) -> list[str]:
        """Return the nodes that answer reads of a key. One that has left stays among them until its data has moved."""
        listed = self._replicas.get(key)
        return list(listed.nodes) if listed else [node for node in self.nodes if self.is_replica(node, key)]

    def read_sizes(self, key: str) -> tuple[int, int]:
        """Return the n and r that a read of a key uses. While data moves, these are the old ones."""
        listed = self._replicas.get(key)
        return len(self._replicas_of(key)), (listed and listed.r) or self.settings.r

    def snapshot(self) -> Snapshot:
        settings = self.settings
        has_levels = "write_level" in protocol_of(settings).settings
        actors = self.nodes | self._clients
        slowdowns = {name: node.slow for name, node in self.nodes.items() if node.slow > 1}
        conditions = Conditions(
            strategy=settings.strategy,
            nodes=len(self.nodes),
            n=settings.n,
            w=settings.w,
            r=self._read_quorum,
            levels=(settings.write_level, settings.read_level) if has_levels else (),
            leader=self._leader,
            down=self._with_status("down"),
            frozen=self._with_status("frozen"),
            slow=tuple(slowdowns),
            network="cut" if self.partition else "faulty_links" if self._links else "whole",
        )
        skews_us = {name: actor.skew_us for name, actor in actors.items() if actor.skew_us}
        return Snapshot(conditions, settings, frozenset(self._links.values()), slowdowns, skews_us)

    def _with_status(self, status: str) -> tuple[str, ...]:
        return tuple(name for name, node in self.nodes.items() if node.status == status)

    @property
    def _leader(self) -> str | None:
        """The node that believes that it leads, or of several the one with the highest term."""
        leaders = [name for name, node in self.nodes.items() if node.role == "leader"]
        return max(leaders, key=lambda name: self.nodes[name].term or 0, default=None)

    @property
    def _read_quorum(self) -> int | None:
        used = protocol_of(self.settings).settings
        if "read_from" in used and self.settings.read_from == "one":
            return 1
        return self.settings.r if "r" in used or "read_level" in used else None

    def obstacle(self, client: str, key: str, *, is_read: bool) -> Obstacle | None:
        """Return why none of a client's reads, or none of its writes, can succeed. None: a count can't show that."""
        settings = self.settings
        protocol = protocol_of(settings)
        if protocol.has_leader:
            return self._obstacle_with_leader(client, is_read=is_read)
        needed = self._read_quorum if is_read else settings.thresholds.write
        has_quorums = "w" in protocol.settings or "write_level" in protocol.settings
        if needed is None or not has_quorums or (not is_read and settings.write_level == "ANY"):
            return None
        is_sloppy = settings.sloppy and "sloppy" in protocol.settings
        candidates = list(self.nodes) if is_sloppy else self._replicas_of(key)
        senders = self._reached(client, list(self.nodes)) if protocol.has_coordinator else [client]
        return self._shortage(client, senders, candidates, needed)

    def _obstacle_with_leader(self, client: str, *, is_read: bool) -> Obstacle | None:
        leader = self._leader
        if leader is None or (is_read and self.settings.follower_reads):
            return None
        if not self._is_up(leader):
            return Obstacle("leader_down", client)
        if not self._reached(client, [leader]):
            return Obstacle("leader_cut_off", client)
        return None if is_read else self._shortage(client, [leader], list(self.nodes), self.settings.w)

    def _shortage(self, client: str, senders: list[str], candidates: list[str], needed: int) -> Obstacle | None:
        """Return the obstacle if no sender can get answers from enough of the candidates."""
        up = sum(map(self._is_up, candidates))
        obstacle = Obstacle("too_few_up", client, up, len(candidates), needed)
        if up < needed:
            return obstacle
        reached = max((len(self._reached(sender, candidates)) for sender in senders), default=0)
        return structs.replace(obstacle, code="too_few_reached", count=reached) if reached < needed else None

    def _is_up(self, node: str) -> bool:
        return node in self.nodes and self.nodes[node].status not in ("down", "frozen")

    def _reached(self, sender: str, nodes: list[str]) -> list[str]:
        """Return those of the nodes that can answer a sender."""
        return [node for node in nodes if self._is_up(node) and not self._is_cut(sender, node)]

    def _is_cut(self, one: str, other: str) -> bool:
        links = (self._links.get(f"{one}>{other}"), self._links.get(f"{other}>{one}"))
        return any(link and link.cut for link in links)
