"""Decide which nodes store the keys, and when a change of replicas is done."""

from collections.abc import Mapping

from msgspec import structs

from engine.changes import ClusterState
from engine.cluster.hash_ring import Placement, Transfer, same_replicas, transfers
from engine.cluster.replica import Replica


class Topology:
    """The current replicas, and a change in progress.

    Attributes:
        placements: Where the keys are stored. During a change, there are two: reads use the old one, writes both.
        transfers: The data that new replicas still need before the change is done.
        epoch: The number of changes so far that had to move data.
    """

    def __init__(self, members: tuple[str, ...], settings: ClusterState) -> None:
        self.placements: tuple[Placement, ...] = (_placement(members, settings),)
        self.transfers: tuple[Transfer, ...] = ()
        self.epoch = 0
        self._lost: list[str] = []
        self._progress: tuple[tuple[bool, bool], ...] = ()

    @property
    def is_changing(self) -> bool:
        return len(self.placements) > 1

    def change(
        self, members: tuple[str, ...], settings: ClusterState, replicas: Mapping[str, Replica], *, has_data: bool
    ) -> None:
        """Switch to other members or settings: immediately if no data has to move, otherwise once it has moved."""
        old, latest, wanted = self.placements[0], self.placements[-1], _placement(members, settings)
        lost = [node for node in old.members if node not in replicas]
        if not has_data or (not self.is_changing and same_replicas(old, wanted)) or _is_same(old, wanted):
            self.placements, self.transfers = (structs.replace(wanted, epoch=old.epoch),), ()
        elif not _is_same(latest, wanted) or lost != self._lost:
            self.epoch += 1
            self._lost, self._progress = lost, ()
            self.placements = (old, structs.replace(wanted, epoch=self.epoch))
            self.transfers = () if settings.strategy == "leader" else transfers(old, wanted, lost)

    def finish(self, settings: ClusterState, replicas: Mapping[str, Replica]) -> tuple[str, ...] | None:
        """End the change if the new replicas have their data. Return the nodes that have joined, or None."""
        if not self.is_changing:
            return None
        if settings.strategy == "leader":
            if not any(replica.reconfiguration.is_done for replica in replicas.values()):
                return None
        else:
            before = self._progress
            self._progress = tuple((replica.up, replica.rebalancing.has_data) for replica in replicas.values())
            if before == self._progress or not all(_is_done(transfer, replicas) for transfer in self.transfers):
                return None
        old, new = self.placements
        self.placements, self.transfers = (new,), ()
        return tuple(node for node in new.members if node not in old.members)


def _placement(members: tuple[str, ...], settings: ClusterState) -> Placement:
    return Placement(members, settings.vnodes, settings.n, settings.w, settings.r)


def _is_same(one: Placement, other: Placement) -> bool:
    return one == structs.replace(other, epoch=one.epoch)


def _is_done(transfer: Transfer, replicas: Mapping[str, Replica]) -> bool:
    """Return True if enough receivers have the data, and no other can answer a read without it.

    A member that's down doesn't hold up the others, because reads can do without it. A new node must have its data.
    """
    receivers = [replicas[node] for node in transfer.receivers if node in replicas]
    ready = [replica for replica in receivers if replica.rebalancing.has_data]
    return len(ready) >= transfer.enough and not any(
        replica.up or replica.is_joining for replica in receivers if replica not in ready
    )
