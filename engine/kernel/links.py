"""Faults of links: partitions, one-way cuts, message loss, duplication, and reordering."""

from collections.abc import Collection
from itertools import permutations
from typing import TypeAlias

from engine.model.changes import LinkState, PartitionState
from engine.model.commands import Link
from engine.model.units import Us

Faults: TypeAlias = dict[tuple[str, str], Link]
Groups: TypeAlias = tuple[tuple[str, ...], ...]


class Links:
    """The faults of all links, by source and target, and the groups of the partition.

    ``faulty`` is False if none can affect a message, so that normal runs stay fast.
    """

    def __init__(self) -> None:
        self.faulty = False
        self.faults: Faults = {}
        self.groups: Groups = ()
        # When each cut ended. Messages that were in flight during the cut are lost, too.
        self._cut_until_us: dict[tuple[str, str], Us] = {}

    def is_cut(self, source: str, target: str, since_us: Us) -> bool:
        """Return True if the link is cut, or was cut at any time after ``since_us``."""
        return self._is_cut_now(source, target) or self._cut_until_us.get((source, target), -1) > since_us

    def _is_cut_now(self, source: str, target: str) -> bool:
        fault = self.faults.get((source, target))
        return (fault is not None and fault.cut) or self._is_partitioned(source, target)

    def _is_partitioned(self, source: str, target: str) -> bool:
        """Return True if two actors are in different groups. One that is in no group reaches everyone."""
        for group in self.groups:
            if source in group:
                return target not in group and any(target in other for other in self.groups)
        return False

    def change(self, now_us: Us, actors: Collection[str], faults: Faults, groups: Groups) -> None:
        """Replace all faults and the partition."""
        cut_before = [pair for pair in permutations(actors, 2) if self._is_cut_now(*pair)]
        self.faults = faults
        self.groups = groups
        self._cut_until_us |= {pair: now_us for pair in cut_before if not self._is_cut_now(*pair)}
        self.faulty = bool(self.faults or self.groups or self._cut_until_us)

    def states(self, actors: Collection[str]) -> dict[str, LinkState | PartitionState]:
        """Return the partition of these actors, and the state of every link between them that has a fault."""
        states: dict[str, LinkState | PartitionState] = {}
        # Nodes may have left since the partition began.
        groups = [tuple(actor for actor in group if actor in actors) for group in self.groups]
        sides = tuple(group for group in groups if group)
        if len(sides) > 1:
            states["partition"] = PartitionState(sides)

        for source, target in permutations(actors, 2):
            is_cut = self._is_cut_now(source, target)
            if is_cut or (source, target) in self.faults:
                link = self.faults.get((source, target), Link(source, target))
                states[f"{source}>{target}"] = LinkState(
                    source, target, is_cut, link.loss, link.duplicate, link.reorder
                )
        return states
