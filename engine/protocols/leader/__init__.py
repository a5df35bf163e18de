"""Single-leader replication: one node puts all writes in order, and the others follow its log."""

from collections.abc import Iterable

from engine.cluster import Actor, Client, ClientRole, GossipTimer, Protocol, Role
from engine.model.commands import AddNode, Command, Promote, RemoveNode
from engine.model.outcomes import Refused
from engine.model.settings import majority
from engine.model.values import Record, Version
from engine.protocols.leader.client import LeaderClient
from engine.protocols.leader.election import Election
from engine.protocols.leader.guarantees import LeaderGuarantees
from engine.protocols.leader.log import NO_BALLOT, Ballot, LogEntry, LogNode, LogStorage
from engine.protocols.leader.log_replication import Leadership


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
    guarantees = LeaderGuarantees()

    # The node that a switch from another protocol has made the leader. The clients know it.
    _first_leader: str | None = None

    def take_over(self, previous: Protocol, actors: Iterable[Actor[LogStorage]]) -> None:
        """Make one log of all records, the oldest first. A node with the whole log leads, so that no write is lost.

        Each node gets the log up to its newest record. With several keys, that can bring it others that it lacked.
        """
        nodes = self.nodes.values()
        records: dict[tuple[Version, str], Record] = {}
        for node in nodes:
            for key, (record,) in node.storage.records.items():
                records[record.version, key] = record
        positions = {version_and_key: position for position, version_and_key in enumerate(sorted(records), 1)}

        def log_length(node: LogNode) -> int:
            return max((positions[record.version, key] for key, (record,) in node.storage.records.items()), default=0)

        self._first_leader = max(nodes, key=lambda node: (log_length(node), node.listens)).id
        ballot = Ballot(term=1, leader=self._first_leader, disk=1)
        log = [LogEntry(ballot, key, records[version, key]) for version, key in positions]

        for node in nodes:
            node.storage.ballot = ballot
            node.storage.log = log[: log_length(node)]
            newest_records = {entry.key: entry.record for entry in node.storage.log}
            for key, record in newest_records.items():
                if node.storage.records.get(key) != (record,):
                    node.store(key, (record,))

    def hand_over(self) -> None:
        """Discard what the newest leader would discard. Without terms, those writes could beat its own."""
        leader = self.nodes.get(self._newest_leader)
        if leader is None or leader.storage.has_lost_log:
            return
        for node in self.nodes.values():
            node.role(Leadership).keep_only(leader.storage.log)

    def node_roles(self, node: LogNode) -> tuple[Role, ...]:
        leadership = Leadership(node, self.shared_counter)
        return GossipTimer(node), leadership, Election(node, leadership)

    def client_role(self, client: Client) -> ClientRole:
        return LeaderClient(client, self._first_leader)

    def promote(self, node: LogNode) -> None:
        node.role(Leadership).lead(node.storage.next_ballot(node.id))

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
