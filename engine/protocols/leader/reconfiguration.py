"""Add or remove a node of a cluster with a leader, by joint consensus (Ongaro and Ousterhout 2014, section 6).

During the change, writes and elections need a quorum of the old members and a quorum of the new ones. The change is
done when both have confirmed that they still follow the leader, and have its log. Unlike in Raft, the members aren't
an entry of the log: all nodes learn about a change at the same moment, as if from a configuration service.
"""

from engine.cluster import Placement
from engine.model.settings import majority


class Confirmations:
    """The nodes that have taken a leader's whole log during the change with this ``epoch``, including the leader."""

    def __init__(self, leader: str, epoch: int) -> None:
        self.epoch = epoch
        self._nodes: tuple[str, ...] = (leader,)

    def add(self, node: str, epoch: int) -> None:
        """Count a follower that has taken the whole log, if the leader sent it during this change."""
        if epoch == self.epoch and node not in self._nodes:
            self._nodes += (node,)

    def suffice(self, old: Placement, new: Placement) -> bool:
        """Return True if the new members can do without the old: enough of them have the log, including a new node."""
        have_old = sum(node in self._nodes for node in old.members)
        have_new = sum(node in self._nodes for node in new.members)
        return (
            self.epoch == new.epoch
            and have_old >= majority(old.n)
            and have_new >= max(majority(new.n), new.w)
            and all(node in self._nodes for node in new.members if node not in old.members)
        )
