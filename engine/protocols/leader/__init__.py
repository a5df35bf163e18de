"""Single-leader replication: one node puts all writes in order, and the others follow its log."""

from bisect import bisect_right
from collections.abc import Collection, Iterable, Mapping

from engine.cluster import Actor, Client, ClientRole, GossipTimer, Message, Protocol, Role, Topology
from engine.model.commands import AddNode, Command, Promote, RemoveNode
from engine.model.outcomes import Refused
from engine.model.settings import Settings, majority
from engine.model.values import Record
from engine.protocols.leader.client import LeaderClient
from engine.protocols.leader.election import Election
from engine.protocols.leader.guarantees import LeaderGuarantees
from engine.protocols.leader.log import NO_BALLOT, Append, Ballot, LogEntry, LogNode, LogStorage
from engine.protocols.leader.log_replication import Leadership
from engine.protocols.leader.switching import fit_one_log, is_up_to_date_with, obstacle_in_records, shared_log


class SingleLeader(Protocol):
    """Every node has all keys. A write is OK when w nodes have it, including the leader."""

    name = "leader"
    settings = (
        *Protocol.settings,
        "w",
        "follower_reads",
        "confirmed_reads",
        "session",
        "failover_us",
        "gossip_every_us",
    )
    has_leader = True
    can_change_members = True
    is_portable = True
    storage = LogStorage
    archived = (LogEntry,)
    guarantees = LeaderGuarantees()

    def __init__(self, nodes: Mapping[str, LogNode], topology: Topology) -> None:
        super().__init__(nodes, topology)
        # After a switch from another protocol: the leader, which the clients know, and the last version of each key.
        self._first_leader: str | None = None
        self._earlier_versions: dict[str, int] = {}

    # Switching

    def obstacle_to_hand_over(self, after: Settings) -> str | None:
        """Object if the leader would discard a write that, without terms, would win."""
        leader = self.nodes.get(self._newest_leader)
        is_behind = leader and not all(is_up_to_date_with(leader, node) for node in self.nodes.values())
        if is_behind and not leader.storage.has_lost_log:
            return "replaced_leader"
        return obstacle_in_records(self.nodes.values(), after)

    @classmethod
    def obstacle_to_take_over(cls, previous: Protocol, after: Settings) -> str | None:
        nodes = previous.nodes.values()
        return obstacle_in_records(nodes, after) or (None if fit_one_log(nodes) else "diverged")

    def take_over(self, previous: Protocol, actors: Iterable[Actor[LogStorage]]) -> None:
        """Give each node the part of one log that leads to its records. A node with the whole log leads."""
        logs = shared_log(self.nodes.values())
        leader = max(self.nodes.values(), key=lambda node: (len(logs[node.id]), node.listens))
        self._first_leader = leader.id
        self._earlier_versions = self.shared_counter.copy()
        ballot = Ballot(term=1, leader=leader.id, disk=leader.storage.disk)
        for node in self.nodes.values():
            node.storage.first_disk = node.storage.disk
            node.storage.ballot = ballot
            node.storage.log = [LogEntry(ballot, key, record) for key, record in logs[node.id]]

    # Roles

    def node_roles(self, node: LogNode) -> tuple[Role, ...]:
        leadership = Leadership(node, self.shared_counter, self._earlier_versions)
        return GossipTimer(node), leadership, Election(node, leadership)

    def client_role(self, client: Client) -> ClientRole:
        return LeaderClient(client, self._first_leader)

    def promote(self, node: LogNode) -> None:
        node.role(Leadership).lead(node.storage.next_ballot(node.id))

    def revivable(self, messages: Iterable[Message]) -> Collection[Record]:
        """Return each key's last record before each place where the entries of a message begin or end.

        A message leaves a follower with the log, and so the records, that its sender had. That log is made of a
        beginning of the follower's, and of the entries of messages.
        """
        appends = [message for message in messages if isinstance(message, Append)]
        if not appends:
            return ()
        cuts = sorted({place for append in appends for place in (append.index, append.index + len(append.entries))})
        pieces: list[tuple[int, Iterable[LogEntry]]] = [(0, node.storage.log) for node in self.nodes.values()]
        pieces += [(append.index, append.entries) for append in appends]
        records: list[Record] = []
        for start, entries in pieces:
            last = {(bisect_right(cuts, place), entry.key): entry.record for place, entry in enumerate(entries, start)}
            records += last.values()
        return records

    # Preconditions

    def check(self, command: Command) -> None:
        """Check whether a promotion or a change of members can happen now.

        Raises:
            Refused: "already_leader", "leaving", "joining", or "lost_its_log" for a promotion. "leaving" or "leads" for
                a removal. "no_working_leader", "members_changing", or "no_majority" for any change of members.
        """
        match command:
            case Promote():
                self._check_promotion(self.nodes[command.node])
            case AddNode():
                self._check_reconfiguration()
            case RemoveNode():
                self._check_removal(self.nodes[command.node])

    def _check_removal(self, node: LogNode) -> None:
        if node.leaving:
            raise Refused("leaving", "node", node=node.id)
        if _leads(node) or node.id == self._newest_leader:
            raise Refused("leads", "node", node=node.id)
        # Removing a node that is still joining only undoes that change.
        if not node.is_joining:
            self._check_reconfiguration()

    def _check_promotion(self, node: LogNode) -> None:
        """Refuse a node that leads. One that is joining, leaving, or without its log only leads if no other can."""
        if _leads(node):
            raise Refused("already_leader", "node", node=node.id)
        staying = [other for other in self.nodes.values() if not other.leaving and not other.is_joining]
        is_last_resort = node.storage.log and all(other.storage.has_lost_log for other in staying)
        if node not in staying and not is_last_resort:
            raise Refused("leaving" if node.leaving else "joining", "node", node=node.id)
        intact = [other.id for other in self.nodes.values() if other.storage.log and not other.storage.has_lost_log]
        if node.storage.has_lost_log and intact:
            raise Refused("lost_its_log", "node", node=node.id, nodes=", ".join(intact))

    def _check_reconfiguration(self) -> None:
        """Refuse to change the members during another change, or without a leader and a majority."""
        leader = self.nodes.get(self._newest_leader)
        if leader is None or not _leads(leader):
            raise Refused("no_working_leader")
        changing = [node.id for node in self.nodes.values() if node.leaving or node.is_joining]
        if changing or self.topology.is_changing:
            raise Refused("members_changing", node=changing[0] if changing else leader.id)
        members = len(self.topology.members)
        if sum(node.up for node in self.nodes.values()) < majority(members):
            raise Refused("no_majority", needed=majority(members), nodes=members)

    @property
    def _newest_leader(self) -> str:
        """The leader with the newest ballot that any node knows, even if it's down, or "" if there's none."""
        ballots = (node.storage.ballot for node in self.nodes.values())
        return max((ballot for ballot in ballots if ballot.leader), default=NO_BALLOT).leader

    # Changes of members

    @property
    def has_state(self) -> bool:
        # After an election, other members could give an old leader a second majority.
        return any(node.storage.term > 1 for node in self.nodes.values())

    def is_rebalanced(self) -> bool:
        leaders = (node.role(Leadership) for node in self.nodes.values() if _leads(node))
        return any(leader.confirmations.suffice(*self.topology.placements) for leader in leaders)

    def decommission(self, node: LogNode) -> bool:
        node.leave()
        node.out.note("follower_leaves", node=node.id)
        return True


def _leads(node: LogNode) -> bool:
    return node.role(Leadership).role == "leader"
