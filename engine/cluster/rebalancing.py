"""Move records when nodes join or leave, or when n changes.

New replicas get all writes from the beginning, but answer reads only once they have the data. Until then, reads ask the
old replicas (Cassandra calls the new ones *pending*). Afterward, a node that is no longer a replica of a key offers its
record to the nodes that are, and deletes it when they have it. Refused and lost messages are sent again.
"""

from typing import TYPE_CHECKING

from engine.cluster.actor import Role, Timer
from engine.cluster.hash_ring import Transfer
from engine.cluster.messages import GossipKept, GossipPush
from engine.values import Siblings, Version

if TYPE_CHECKING:
    from engine.cluster.replica import Replica


class MoveDue(Timer, frozen=True, gc=False):
    """Time to repeat unanswered requests. A new ``plan`` makes this timer void."""

    plan: int


class Rebalancing(Role):
    """The part of a node that receives and transfers records when replicas change.

    Attributes:
        has_data: Whether this node has received what it needs for the current change of replicas.
    """

    host: "Replica"

    def __init__(self, host: "Replica") -> None:
        super().__init__(host)
        self.has_data = True
        self._change = 0
        self._transfers: tuple[Transfer, ...] = ()
        self._heard: tuple[str, ...] = ()
        # For each key that is stored here but belongs elsewhere, the replicas that haven't confirmed that they have it.
        self._owed: dict[str, tuple[str, ...]] = {}
        self._planned = False
        self._plan = 0

    def start(self) -> None:
        self._unplan()
        self.receive(self._change, self._transfers)
        self.hand_over()

    def stop(self) -> None:
        self._owed = {}

    # Receiving

    def receive(self, change: int, transfers: tuple[Transfer, ...]) -> None:
        """Request the data that this node needs for a change of replicas. ``change`` is its number."""
        here = self.host.id
        self._change = change
        self._transfers = tuple(transfer for transfer in transfers if here in transfer.receivers)
        self._heard = (here,)
        self._check()
        if not self.has_data and self.host.up:
            # Start with as few nodes as possible. If they don't answer, ``on_move_due`` asks all of them.
            asked = dict.fromkeys(self._heard)
            for transfer in self._missing():
                asked |= dict.fromkeys(sorted(transfer.sources, key=lambda node: node not in asked)[: transfer.quorum])
            self._ask(list(asked))

    def _missing(self) -> list[Transfer]:
        return [
            transfer
            for transfer in self._transfers
            if sum(node in self._heard for node in transfer.sources) < transfer.quorum
        ]

    def _check(self) -> None:
        self.has_data = not self._missing()

    def _ask(self, nodes: list[str]) -> None:
        asked = dict.fromkeys(node for node in nodes if node not in self._heard)
        for node in asked if self.host.listens else ():
            self.host.anti_entropy.ask_for_change(node, self._change)
        self._schedule()

    def received(self, source: str, change: int) -> None:
        """Note that a node has sent everything that it had for this one when the change began."""
        if change == self._change and source not in self._heard:
            self._heard += (source,)
            self._check()

    # Transferring

    def hand_over(self) -> None:
        """Offer the records that belong to other nodes, now that the replicas have changed."""
        if self.host.settings.strategy != "leader":
            self._owed = {
                key: replicas
                for key in self.host.storage.records
                if self.host.id not in (replicas := self.host.replicas(key))
            }
        self._offer(list(self._owed))

    def stored(self, key: str) -> None:
        """Offer a record that was just stored here but belongs elsewhere. It may have been sent before a change."""
        if self.host.id not in (replicas := self.host.replicas(key)):
            self._owed[key] = replicas
            self._offer([key])

    def _offer(self, keys: list[str]) -> None:
        parcels: dict[str, dict[str, Siblings]] = {}
        for key in keys if self.host.listens else ():
            for node in self._owed[key]:
                parcels.setdefault(node, {})[key] = self.host.storage.records[key]
        for node, records in parcels.items():
            self.out.note("moves", node=self.host.id, target=node, records=len(records))
            self.out.send(node, GossipPush(missed=records, moved=self.host.placements[0].epoch))
        self._schedule()

    def on_gossip_kept(self, source: str, kept: GossipKept) -> None:
        if kept.moved != self.host.placements[0].epoch:
            return  # The sender may since have stopped being a replica, and have handed these records back.
        for key, versions in kept.kept.items():
            held = self.host.storage.records.get(key)
            if key not in self._owed or held is None or not _is_all(held, versions):
                continue
            left = tuple(node for node in self._owed[key] if node != source)
            if left:
                self._owed[key] = left
                continue
            del self._owed[key]
            if self.host.id not in self.host.replicas(key):
                del self.host.storage.records[key]
                self.host.show_record(key)
        self._schedule()

    # Timeouts

    def _schedule(self) -> None:
        """Schedule another try if anything is unfinished."""
        if not self._owed and self.has_data:
            self._unplan()
        elif not self._planned:
            self._planned = True
            self.out.wake_after(self.host.settings.handoff_every_us, MoveDue(self._plan))

    def _unplan(self) -> None:
        self._planned = False
        self._plan += 1

    def expects(self, timer: MoveDue) -> bool:
        return self._planned and timer.plan == self._plan

    def on_move_due(self, timer: MoveDue) -> None:
        self._unplan()
        self._ask([node for transfer in self._missing() for node in transfer.sources])
        self._offer(list(self._owed))

    handlers = {GossipKept: on_gossip_kept}  # noqa: RUF012
    timers = {MoveDue: on_move_due}  # noqa: RUF012


def _is_all(held: Siblings, versions: tuple[Version, ...]) -> bool:
    return all(record.version in versions for record in held)
