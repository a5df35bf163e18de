"""A node: a process with a disk, which can crash, freeze, join, and leave. Its roles decide what it does."""

from collections.abc import Iterable
from typing import Any, Literal

from engine.cluster.actor import Actor, Role, Storage, Timer, Wake, handles
from engine.cluster.placement import Placement
from engine.kernel.network import Message
from engine.model.changes import NodeState, TransferState, record_state
from engine.model.outcomes import ProtocolError
from engine.model.settings import Settings
from engine.model.units import Us
from engine.model.values import Siblings

_OWN_FIELDS = ("place", "status", "slow", "skew_us", "datacenter", "rack")
_ROLE_FIELDS = tuple(name for name in NodeState.__struct_fields__ if name not in _OWN_FIELDS)


class Node[S: Storage](Actor[S]):
    """A node in the simulation: a disk, and the roles that its protocol gives it.

    Attributes:
        place: Counts from 0, in the order in which the nodes joined.
        set_up_us: When the cluster's protocol was set up: at the beginning, or when the strategy changed.
        unreachable: Since when it hasn't been able to reach each of these nodes. See ``downtime_us``.
        stopped_peers: Those of them that announced their stop, so that it takes no time to detect.
        last_outages: For each peer, the end and the beginning of its last outage that this node knew of.
        restarted_us: The date of its last restart, if any.
    """

    def __init__(self, node: str, place: int, placements: tuple[Placement, ...], settings: Settings) -> None:
        super().__init__(node, placements, settings)
        self.place = place
        self.set_up_us = 0
        self.restarted_us: Us | None = None
        self.up = True
        self.frozen = False
        self.leaving = False
        self.slow = 1
        self.unreachable: dict[str, Us] = {}
        self.stopped_peers: list[str] = []
        self.last_outages: dict[str, tuple[Us, Us]] = {}
        self._location: dict[str, Any] = {}
        # What reached a frozen process, in order, and the settings from when it froze.
        self.waiting: list[tuple[str, Message] | Wake] = []
        self._froze_with = settings

    @property
    def is_joining(self) -> bool:
        """Whether the node is still receiving its data, and doesn't answer reads yet."""
        return self.id not in self.members and not self.leaving

    def downtime_us(self, peer: str) -> Us | None:
        """Return for how long this node has known that a peer is down, or None if it believes that the peer is up.

        It only knows that in a protocol that uses ``detect_after_us``. Real nodes find out from missing heartbeats,
        as with the phi accrual detector (Hayashibara et al. 2004). These would fill the picture, so the cluster tells
        its nodes instead. A peer that is frozen or cut off looks the same as one that has crashed.
        """
        if peer not in self.unreachable:
            return None
        delay_us = 0 if peer in self.stopped_peers else self.settings.detect_after_us
        downtime_us = self.out.now_us - self.unreachable[peer] - delay_us
        return downtime_us if downtime_us >= 0 else None

    @property
    def believed_down(self) -> tuple[str, ...]:
        """The peers that this node believes to be down. See ``downtime_us``."""
        return tuple(peer for peer in self.unreachable if self.downtime_us(peer) is not None)

    def detect(self, unreachable: Iterable[str], recovery_us: Us) -> None:
        """Set which peers this node can't reach. An outage only ends if its peer is back for ``recovery_us``."""
        now_us = self.out.now_us
        # When each outage began that may continue: the recent ones, and the current ones.
        began_us = {}
        for peer, (end_us, since_us) in self.last_outages.items():
            if now_us < end_us + recovery_us:
                began_us[peer] = since_us
        began_us |= self.unreachable

        for peer, since_us in began_us.items():
            if self.downtime_us(peer) is not None:
                self.last_outages[peer] = (now_us, since_us)
        self.unreachable = {peer: began_us.get(peer, now_us) for peer in unreachable}
        self.stopped_peers = [peer for peer in self.stopped_peers if peer in self.unreachable]

    def store(self, key: str, records: Siblings, transfer: TransferState | None = None) -> None:
        """Replace the records of a key on the disk and in the picture. An empty tuple removes the key.

        If no write has sent them, ``transfer`` says why they have changed.

        Raises:
            KeyError: The key to remove isn't stored.
        """
        entity = f"{self.id}/{key}"
        before = self.storage.records.get(key, ())
        self.out.compare_copies(key, records or before)
        if transfer and self.out.has_details:
            self.out.show(self.id, transfer)
        if records:
            self.storage.records[key] = records
            self.out.show(entity, record_state(self.id, key, records, before))
        else:
            del self.storage.records[key]
            self.out.gone("record", entity)

    def show(self) -> None:
        """Update the node in the picture. Call this when the result of a role's ``describe`` has changed.

        Raises:
            ProtocolError: A role describes something that isn't a field of ``NodeState``, or that the node sets.
        """
        fields = {name: value for role in self.roles for name, value in role.describe().items()}
        if fields.keys() - _ROLE_FIELDS:
            raise ProtocolError(f"describe can only return {', '.join(_ROLE_FIELDS)}")
        # A node that has left the ring is still drawn where it was.
        if not self.leaving:
            self._location = self._find_location()
        fields |= self._location
        state = NodeState(place=self.place, status=self._status(), slow=self.slow, skew_us=self.skew_us, **fields)
        self.out.show(self.id, state)

    def _status(self) -> Literal["up", "down", "frozen", "joining", "leaving"]:
        if self.frozen:
            return "frozen"
        if not self.up:
            return "down"
        if self.leaving:
            return "leaving"
        return "joining" if self.is_joining else "up"

    def _find_location(self) -> dict[str, Any]:
        """Return the node's ``datacenter`` and the number of its ``rack``, or nothing without data centers."""
        datacenter = self.datacenter
        if datacenter is None:
            return {}
        rack = next((number for number, nodes in enumerate(datacenter.racks) if self.id in nodes), 0)
        return {"datacenter": datacenter.name, "rack": rack}

    def leave(self) -> None:
        """Mark the node as leaving. The cluster removes it when the protocol no longer needs it."""
        self.leaving = True
        self.show()

    # For the cluster

    def waiting_messages(self) -> list[tuple[str, Message]]:
        """Return the messages that have reached the frozen process, each after its sender."""
        return [event for event in self.waiting if not isinstance(event, Wake)]

    def configure(self, settings: Settings, placements: tuple[Placement, ...]) -> None:
        if self.frozen:
            # Its process finds out when it continues.
            self.settings = settings
            self.placements = placements
        else:
            super().configure(settings, placements)

    def wake(self, wake: Wake) -> None:
        if self.frozen:
            self.waiting.append(wake)
        else:
            super().wake(wake)

    def gossip(self) -> None:
        for role in self.roles:
            role.gossip()

    def start(self) -> None:
        if self.up:
            for role in self.roles:
                role.start()
        self.show()

    def crash(self, disk: Literal["kept", "lost"]) -> None:
        """End the process. Everything that it hadn't written to disk is lost."""
        self.up = False
        self.frozen = False
        self.listens = False
        self.cancel_timers()
        for role in self.roles:
            role.stop()
        self.show()
        if disk == "lost":
            self.lose_disk()
        self.out.note("disk_lost" if disk == "lost" else "node_down", node=self.id)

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
        """Replace the disk with an empty one."""
        for kind, entity in self.storage.entities(self.id):
            self.out.gone(kind, entity)
        for key, records in self.storage.records.items():
            self.out.compare_copies(key, records)
        self.storage.disk += 1
        self.storage.clear()

    def restart(self) -> None:
        """Start a new process with the data on the disk."""
        self.up = True
        self.listens = True
        self.restarted_us = self.out.date_us
        self.out.note("node_up", node=self.id, records=len(self.storage.records))
        self.start()
        for role in self.roles:
            role.after_restart()

    def freeze(self) -> None:
        """Pause the process, as a long garbage collection would. Unlike in a crash, no one gets a refusal."""
        self.frozen = True
        self.listens = False
        self._froze_with = self.settings
        self.show()
        self.out.note("node_frozen", node=self.id)

    def thaw(self) -> None:
        """Continue with the messages and timers that have waited. Void timers are dropped."""
        self.frozen = False
        self.listens = True
        for role in self.roles:
            role.configured(self._froze_with)
        self.show()
        waiting = self.waiting
        self.waiting = []
        self.out.note("node_thawed", node=self.id, waiting=len(waiting))
        for event in waiting:
            if isinstance(event, tuple):
                self.receive(*event)
            elif self.expects(event):
                self.wake(event)


class GossipDue(Timer, frozen=True, gc=False):
    """Time for the next gossip round."""


class GossipTimer(Role):
    """Call ``gossip`` of the node's other roles every ``gossip_every_us``."""

    host: Node

    def start(self) -> None:
        if every_us := self.host.settings.gossip_every_us:
            # Start at a random time in the first period, so that the nodes don't all gossip together.
            self.out.wake_within(1, every_us, GossipDue(), "gossip phase")

    def configured(self, before: Settings) -> None:
        if before.gossip_every_us != self.host.settings.gossip_every_us:
            self.out.cancel(GossipDue)
            if self.host.up:
                self.start()

    @handles(GossipDue)
    def on_gossip_due(self, timer: GossipDue) -> None:
        self.host.gossip()
        self.out.wake_after(self.host.settings.gossip_every_us, timer)
