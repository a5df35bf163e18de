"""Leaderless replication as in Apache Cassandra and ScyllaDB: consistency levels, strict quorums, and hints.

It's the protocol ``coordinator`` with another coordinator and another client. Replicas, gossip, and changes of members
are the same (docs/contribute/decisions.md).
"""

from collections.abc import Sequence

from msgspec import structs

from engine.cluster import Client, ClientRole, Request, Role
from engine.model.changes import ClusterState, Thresholds
from engine.model.commands import OperationCommand, Options
from engine.model.operations import OPERATION_TYPES, writes
from engine.model.outcomes import Refused
from engine.model.settings import ROUNDS_MAX, Settings
from engine.model.units import MS, Us
from engine.model.values import Level, Siblings
from engine.protocols.cassandra.coordinator import CassandraCoordinator
from engine.protocols.cassandra.guarantees import CassandraGuarantees
from engine.protocols.cassandra.streaming import strict_transfers
from engine.protocols.levels import block_for, overlaps, write_thresholds
from engine.protocols.paxos import Acceptor, PaxosStorage, Proposer
from engine.protocols.quorum import Coordinated
from engine.protocols.quorum.client import CoordinatorClient
from engine.protocols.quorum.storage import Replica

_WITHOUT_LEVELS = ("w", "r", "write_to", "read_from", "sloppy", "suspect_after_us")


class CassandraStorage(PaxosStorage):
    omits_old_tombstones = True

    def stored(self, key: str) -> Siblings:
        """Return the records of a key. Hints are only for their targets."""
        return self.records.get(key, ())


class Driver(CoordinatorClient):
    """A client that only talks to nodes in its own data center, as the DataStax drivers do by default."""

    def nodes_for(self, request: Request) -> Sequence[str]:
        home = self.host.datacenter
        return [node for node in self.host.members if not home or node in home.nodes]

    def rounds_max(self, request: Request) -> int:
        """Allow for Paxos, and for a speculative retry."""
        if request.options.is_serial:
            return ROUNDS_MAX
        return super().rounds_max(request) + (1 if request.settings.speculate_after_us else 0)

    def check(self, command: OperationCommand) -> None:
        """Allow any coordinator, also a far one. Counters need a replica (ConsistencyLevel.validateCounterForWrite).

        Raises:
            Refused: "counter_level", "not_serial", or "needs_timestamps".
        """
        datatype = self.host.settings.datatype
        level = self.options(command).level
        if datatype == "counter" and level == "ANY":
            raise Refused("counter_level", "level")
        if datatype != "register" and level in ("SERIAL", "LOCAL_SERIAL"):
            raise Refused("not_serial", "level")
        if OPERATION_TYPES[command.kind].compares and self.host.settings.versions != "clock":
            raise Refused("needs_timestamps", "type")

    def conclude(self, request: Request, code: str) -> None:
        """Conclude an operation. Unavailable is only about one attempt: another one may store a write after all."""
        may_be_stored = code == "unavailable" and request.writes and request.may_have_begun
        super().conclude(request, "quorum_impossible" if may_be_stored else code)

    def options(self, command: OperationCommand) -> Options:
        """Return an operation's options, with the cluster's levels unless the command has its own."""
        options = super().options(command)
        settings = self.host.settings
        default_level = settings.write_level if writes(command.kind) else settings.read_level
        if OPERATION_TYPES[command.kind].compares:
            options = structs.replace(options, serial_level=options.serial_level or settings.serial_level)
        return structs.replace(options, level=options.level or default_level)


class Cassandra(Coordinated):
    """The client sends each operation to a node in its data center, with a consistency level."""

    name = "cassandra"
    settings = (
        *(name for name in Coordinated.settings if name not in _WITHOUT_LEVELS),
        *("write_level", "read_level", "hint_window_us", "detect_after_us", "speculate_after_us", "moves_data"),
        "serial_level",
    )
    # Its gossip only spreads the state of nodes. A replica that has missed a write needs a hint, a read, or a repair.
    gossips_data = False
    transfers = staticmethod(strict_transfers)
    storage = CassandraStorage
    guarantees = CassandraGuarantees()

    @classmethod
    def derive(cls, settings: ClusterState) -> ClusterState:
        """Set w and r to what the levels need in the first data center, as far as there are replicas."""
        n = settings.n
        datacenters = settings.datacenters
        local = datacenters[0].name if datacenters else None

        def size(level: Level) -> int:
            needed = sum(block_for(level, n, datacenters, local).values())
            return max(1, min(n, needed))

        sized = structs.replace(settings, w=size(settings.write_level), r=size(settings.read_level), sloppy=False)
        overlap = overlaps(settings, settings.write_level, settings.read_level)
        return structs.replace(super().derive(sized), overlap=overlap)

    @classmethod
    def thresholds(cls, settings: ClusterState) -> Thresholds:
        levels = write_thresholds(settings.n, settings.datacenters)
        return structs.replace(super().thresholds(settings), levels=levels)

    def recovery_us(self, settings: Settings) -> Us:
        """Return how long it takes to notice that a node is back: one interval of hinted handoff, at most 100 ms.

        In Cassandra, it takes a round of gossip and an echo (Gossiper.markAlive).
        """
        return min(settings.handoff_every_us, 100 * MS)

    def coordinators(self, node: Replica) -> tuple[Role, ...]:
        return CassandraCoordinator(node, self.shared_counter), Proposer(node), Acceptor(node)

    def client_role(self, client: Client) -> ClientRole:
        return Driver(client)
