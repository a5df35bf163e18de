"""Paxos in a cluster of Cassandra's kind: with its levels, its timestamps, and its hints."""

from msgspec import structs

from engine.changes import CoordinationState
from engine.cluster import ClientRequest, Invocation
from engine.protocols.cassandra.coordinator import CassandraCoordinator, known_down, level_quorums
from engine.protocols.cassandra.levels import LevelTally
from engine.protocols.paxos import Acceptor, Proposer, Transaction
from engine.protocols.quorum.merge import merge_all
from engine.protocols.quorum.rebalancing import Rebalancing
from engine.protocols.tally import Tally
from engine.values import Level, Siblings, Step, Version


class TransactionCoordinator(CassandraCoordinator):
    """A coordinator that leaves compare-and-set and serial reads to its node's proposer."""

    def on_client_request(self, client: str, request: ClientRequest) -> None:
        options = request.options
        if options and (options.serial_level or options.level in ("SERIAL", "LOCAL_SERIAL")):
            self.host.role(Proposer).begin(client, request)
        else:
            super().on_client_request(client, request)


class CassandraAcceptor(Acceptor):
    def store(self, key: str, records: Siblings) -> None:
        self.host.role(Rebalancing).store(key, records)


class CassandraProposer(Proposer):
    """Paxos needs a majority at the serial level, and one more for each pending replica (ReplicaPlans.forPaxos).

    The commit of a client's own record waits for its write level, and goes to all data centers.
    """

    def tally_for(self, transaction: Transaction, step: Step) -> Tally:
        return self._tally(transaction.key, _level(transaction, step), everywhere=step == "commit")

    def _tally(self, key: str, level: Level, *, everywhere: bool = False) -> LevelTally:
        host, down = self.host, known_down(self.host)
        local = host.datacenter.name if host.datacenter else None
        live = tuple(node for node in host.replicas(key) if node not in down)
        return LevelTally(
            level_quorums(level, key, host.placements, local, down, writes=True), live if everywhere else None
        )

    def is_available(self, transaction: Transaction) -> bool:
        """Also check the commit's level first, as Paxos v2 does. With v1, a chosen write could end as Unavailable."""
        for level in (_serial_level(transaction), transaction.options.level):
            if level and (tally := self._tally(transaction.key, level)).is_unavailable:
                short = next(quorum for quorum in tally.quorums if len(quorum.replicas) < quorum.needed)
                transaction.tally = LevelTally(tally.quorums, ())
                self.note("unavailable", transaction, level=level, up=len(short.replicas), needed=short.needed)
                return False
        return True

    def next_ballot(self, key: str, rival: Version) -> Version:
        """Use the clock, unless it's behind an earlier timestamp or a rival (ClientState.getTimestampForPaxos)."""
        storage = self.host.storage
        storage.issued[key] = max(self.out.clock_us, storage.issued.get(key, 0) + 1, rival.counter + 1)
        return Version(storage.issued[key], self.host.id if storage.disk == 1 else f"{self.host.id}.{storage.disk}")

    def merge(self, found: Siblings, more: Siblings) -> Siblings:
        return merge_all(found, more)

    def missed(self, transaction: Transaction, nodes: tuple[str, ...]) -> None:
        self.host.role(CassandraCoordinator).store_hints(transaction, transaction.proposal.records, nodes)

    def state_of(self, transaction: Transaction) -> CoordinationState:
        tally, level = transaction.tally, _level(transaction, transaction.step if transaction.steps else "prepare")
        counted = tally.counted if isinstance(tally, LevelTally) else tuple(tally.yes)
        return structs.replace(super().state_of(transaction), level=level, counted=counted)


def _serial_level(operation: Invocation) -> Level:
    return operation.options.serial_level or operation.options.level or "SERIAL"


def _level(transaction: Transaction, step: Step) -> Level:
    """Return the level that a round waits for."""
    level = transaction.options.level
    return level if level and step == "commit" and transaction.is_own else _serial_level(transaction)
