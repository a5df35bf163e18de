"""A node. It stores records, answers requests, and can be a coordinator, a leader, or a follower."""

from typing import Literal

from engine.changes import HintState, NodeState, RecordState
from engine.cluster.actor import Actor, Role, Timer
from engine.cluster.anti_entropy import AntiEntropy
from engine.cluster.coordinator import Coordinator
from engine.cluster.election import Election
from engine.cluster.hash_ring import Placement
from engine.cluster.hints import Hints
from engine.cluster.log_replication import Leadership
from engine.cluster.messages import (
    ClientRequest,
    GetReply,
    GetRequest,
    PutAck,
    PutRequest,
    PutStale,
    RepairAck,
    RepairRequest,
)
from engine.cluster.rebalancing import Rebalancing
from engine.cluster.reconfiguration import Reconfiguration
from engine.cluster.versions import merge_all, siblings
from engine.commands import Mistake
from engine.kernel.network import Body
from engine.settings import Settings
from engine.values import Siblings


class ReplicaStore(Role):
    """The part of a node that answers reads and writes of records.

    With ``versions=counter``, it only stores a write with a higher counter than the record it has
    (docs/decisions/0005).
    """

    host: "Replica"

    def on_put_request(self, source: str, put: PutRequest) -> None:
        key, storage = put.key, self.host.storage
        assert key is not None
        if self.host.settings.versions == "counter":
            held = storage.held(key)
            if held and held != put.records and held[-1].version.counter >= put.records[-1].version.counter:
                self.out.send(source, PutStale(operation=put.operation, key=key, records=held, round=put.round))
                return
        # If the replica has left, no one would take its hint. A record finds its way to the current replicas.
        if put.hint_for is None or put.hint_for == self.host.id or not self.host.is_member(put.hint_for):
            self.host.store(key, put.records)
        else:
            self.host.keep_hint(put.hint_for, key, put.records)
        self.out.send(source, PutAck(operation=put.operation, key=key, records=put.records, round=put.round))

    def on_get_request(self, source: str, get: GetRequest) -> None:
        assert get.key is not None
        records = self.host.storage.held(get.key)
        self.out.send(
            source,
            GetReply(
                operation=get.operation,
                key=get.key,
                records=records,
                round=get.round,
                epoch=self.host.placements[0].epoch,
            ),
        )

    def on_repair_request(self, source: str, repair: RepairRequest) -> None:
        assert repair.key is not None
        self.host.store(repair.key, repair.records)
        self.out.send(
            source,
            RepairAck(operation=repair.operation, key=repair.key, records=repair.records, round=repair.round),
        )

    def on_client_request(self, source: str, request: ClientRequest) -> None:
        if self.host.settings.strategy == "leader":
            self.host.leadership.take(source, request)
        else:
            self.host.coordinator.take(source, request)

    handlers = {  # noqa: RUF012
        PutRequest: on_put_request,
        GetRequest: on_get_request,
        RepairRequest: on_repair_request,
        ClientRequest: on_client_request,
    }


class Replica(Actor):
    """A node. ``place`` counts from 0, in the order in which the nodes joined."""

    def __init__(self, node: str, place: int, placements: tuple[Placement, ...], settings: Settings) -> None:
        super().__init__(node, placements, settings)
        self.place = place
        self.up = True
        self.frozen = False
        self.leaving = False
        self.slow = 1
        # What reached a frozen process, in order, and the settings from when it froze.
        self.waiting: list[tuple[str, Body] | Timer] = []
        self._froze_with = settings
        self.coordinator = Coordinator(self)
        self.anti_entropy = AntiEntropy(self)
        self.hints = Hints(self)
        self.rebalancing = Rebalancing(self)
        self.election = Election(self)
        self.leadership = Leadership(self)
        self.reconfiguration = Reconfiguration(self)
        self.roles = (
            ReplicaStore(self),
            self.coordinator,
            self.anti_entropy,
            self.hints,
            self.rebalancing,
            self.election,
            self.leadership,
            self.reconfiguration,
        )

    @property
    def is_joining(self) -> bool:
        """Whether the node is still receiving its data, and doesn't answer reads yet."""
        return self.id not in self.members and not self.leaving

    def configure(self, settings: Settings, placements: tuple[Placement, ...]) -> None:
        if self.frozen:
            # Its process finds out when it continues.
            self.settings, self.placements = settings, placements
        else:
            super().configure(settings, placements)

    # Starting and stopping

    def start(self) -> None:
        for role in self.roles:
            role.start()
        self.show()

    def crash(self, disk: Literal["kept", "lost"]) -> None:
        """End the process. Everything that it hadn't written to disk is lost."""
        self.up, self.frozen, self.listens = False, False, False
        self.incarnation += 1
        for role in self.roles:
            role.stop()
        self.show()
        if disk == "lost":
            self.lose_disk()
            self.out.note("disk_lost", node=self.id)
        else:
            self.out.note("node_down", node=self.id)

    def wipe(self) -> None:
        """Wipe the disk. If the node is up, its process restarts without data."""
        if self.up:
            self.crash("lost")
            self.restart()
        else:
            self.lose_disk()
            self.show()
            self.out.note("disk_wiped", node=self.id)

    def lose_disk(self) -> None:
        """Lose everything on the disk."""
        for key in self.storage.records:
            self.out.gone("record", f"{self.id}/{key}")
        for target, key in self.storage.hints:
            self.out.gone("hint", f"{self.id}/{target}/{key}")
        self.storage.lose()

    def restart(self) -> None:
        self.up, self.listens = True, True
        self.out.note("node_up", node=self.id, records=len(self.storage.records))
        self.start()
        if self.settings.gossip_every_us:
            self.step()

    def freeze(self) -> None:
        self.frozen, self.listens, self._froze_with = True, False, self.settings
        self.show()
        self.out.note("node_frozen", node=self.id)

    def thaw(self) -> None:
        """Continue with the messages and timers that have waited. Void timers are dropped."""
        self.frozen, self.listens = False, True
        for role in self.roles:
            role.configured(self._froze_with)
        self.show()
        waiting, self.waiting = self.waiting, []
        self.out.note("node_thawed", node=self.id, waiting=len(waiting))
        for one in waiting:
            if isinstance(one, tuple):
                self.receive(*one)
            elif self.expects(one):
                self.on_timer(one)

    def joined(self) -> None:
        """Report that the node has its data and answers reads from now on."""
        self.show()
        self.out.note("node_joined", node=self.id, records=len(self.storage.records))

    def leave(self) -> None:
        """Decommission the node: transfer its records, then remove it."""
        self.leaving = True
        self.show()
        if self.settings.strategy == "leader":
            self.out.note("follower_leaves", node=self.id)
        else:
            self.out.note("node_leaves", node=self.id, records=len(self.storage.records))

    @property
    def has_left(self) -> bool:
        """Whether the node is no longer needed. With a leader, the others have its log. Without, it has handed over."""
        has_data = self.settings.strategy != "leader" and bool(self.storage.records or self.storage.hints)
        return self.leaving and not has_data and not self.is_member(self.id)

    def vanish(self) -> None:
        """Remove the node, with everything on its disk."""
        self.lose_disk()
        self.out.gone("node", self.id)
        self.out.note("node_gone", node=self.id)

    def step(self) -> None:
        """Run a gossip round, or catch up with the leader's log."""
        if self.settings.strategy == "leader":
            self.leadership.catch_up()
        else:
            self.anti_entropy.step()

    def show(self) -> None:
        leads = self.settings.strategy == "leader"
        status: Literal["up", "down", "frozen", "joining", "leaving"] = "up"
        if not self.up or self.frozen:
            status = "frozen" if self.frozen else "down"
        elif self.leaving or self.is_joining:
            status = "leaving" if self.leaving else "joining"
        self.out.show(
            self.id,
            NodeState(
                place=self.place,
                status=status,
                slow=self.slow,
                skew_us=self.skew_us,
                role=self.leadership.role if leads else None,
                term=self.storage.ballot[0] if leads else None,
            ),
        )

    # Records

    def store(self, key: str, records: Siblings) -> bool:
        """Store records that aren't superseded, and show them. Return True if any were stored."""
        if not self.storage.put(key, records):
            return False
        self.show_record(key)
        self.rebalancing.stored(key)
        return True

    def mishandle(self, source: str, request: Body, mistake: Mistake) -> None:
        """Answer a request for a record against the rules."""
        assert isinstance(request, PutRequest | GetRequest)
        assert request.key is not None
        operation, key, number = request.operation, request.key, request.round
        self.out.note(mistake, node=self.id)
        if mistake == "hide_record":
            self.out.send(source, GetReply(operation=operation, key=key, round=number, epoch=self.placements[0].epoch))
            return
        if mistake == "overwrite":
            self.storage.records.pop(key, None)
            self.store(key, request.records)
        self.out.send(source, PutAck(operation=operation, key=key, records=request.records, round=number))

    def show_record(self, key: str) -> None:
        held = self.storage.records.get(key)
        entity = f"{self.id}/{key}"
        if held:
            newest = held[-1]
            state = RecordState(self.id, key, newest.value, newest.version, newest.write, siblings(held))
            self.out.show(entity, state)
        else:
            self.out.gone("record", entity)

    def keep_hint(self, target: str, key: str, records: Siblings) -> None:
        """Store records as a hint for another node."""
        kept = merge_all(self.storage.hints.get((target, key), ()), records)
        self.storage.hints[target, key] = kept
        newest = kept[-1]
        self.out.show(
            f"{self.id}/{target}/{key}",
            HintState(self.id, target, key, newest.value, newest.version, newest.write),
        )
        self.hints.plan()
