"""A node as a replica: it answers reads and writes of records."""

from engine.cluster import Role, handles
from engine.protocols.quorum.hints import Hints
from engine.protocols.quorum.messages import (
    GetReply,
    GetRequest,
    PutAck,
    PutRequest,
    PutStale,
    RepairAck,
    RepairRequest,
)
from engine.protocols.quorum.rebalancing import Rebalancing
from engine.protocols.quorum.storage import Replica


class ReplicaStore(Role):
    """The part of a node that answers reads and writes of records.

    With ``versions=counter``, it only stores a write with a higher counter than the record it has
    (docs/decisions/0005).
    """

    host: Replica

    def __init__(self, host: Replica, rebalancing: Rebalancing, hints: Hints) -> None:
        super().__init__(host)
        self._rebalancing = rebalancing
        self._hints = hints

    @handles(PutRequest)
    def on_put_request(self, source: str, put: PutRequest) -> None:
        key, storage = put.key, self.host.storage
        if self.host.settings.versions == "counter":
            stored = storage.stored(key)
            if stored and stored != put.records and stored[-1].version.counter >= put.records[-1].version.counter:
                self.out.send(source, PutStale(operation=put.operation, key=key, records=stored, round=put.round))
                return
        # If the replica has left, no one would take its hint. A record finds its way to the current replicas.
        if put.hint_for is None or put.hint_for == self.host.id or not self.host.is_member(put.hint_for):
            self._rebalancing.store(key, put.records)
        else:
            self._hints.store(put.hint_for, key, put.records)
        self.out.send(source, PutAck(operation=put.operation, key=key, records=put.records, round=put.round))

    @handles(GetRequest)
    def on_get_request(self, source: str, get: GetRequest) -> None:
        key, epoch = get.key, self.host.placements[0].epoch
        records = self.host.storage.stored(key)
        self.out.send(source, GetReply(operation=get.operation, key=key, records=records, round=get.round, epoch=epoch))

    @handles(RepairRequest)
    def on_repair_request(self, source: str, repair: RepairRequest) -> None:
        key, records = repair.key, repair.records
        self._rebalancing.store(key, records)
        self.out.send(source, RepairAck(operation=repair.operation, key=key, records=records, round=repair.round))
