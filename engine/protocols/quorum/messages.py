"""The messages of leaderless replication. Unless they name another leg, they take as long as a write."""

from collections.abc import Collection
from typing import TypeAlias

from msgspec import UNSET, UnsetType

from engine.cluster import Message
from engine.model.changes import TransferCause
from engine.model.values import Siblings, Version

Flag: TypeAlias = bool | UnsetType
"""True or unset. An unset field adds nothing to a message's size, which is part of a run's digest."""


def _cause(is_catch_up: Flag, change: int = 0) -> TransferCause | None:
    """Return what an exchange is for, or None if it's gossip."""
    if change:
        return "move"
    return "catch_up" if is_catch_up is True else None


class RoundMessage(Message, frozen=True, gc=False, kw_only=True):
    """A request or reply in one round of an operation."""

    operation: str
    key: str
    round: int


class PutRequest(RoundMessage, frozen=True, gc=False, kw_only=True):
    """Store this record, unless you have one that supersedes it.

    If ``hint_for`` is set, store the record as a hint for that node.
    """

    hint_for: str | None = None


class PutAck(RoundMessage, frozen=True, gc=False, kw_only=True):
    """The record, or one that supersedes it, is on the sender's disk."""

    leg = "A"


class GetRequest(RoundMessage, frozen=True, gc=False, kw_only=True):
    """Ask for the records of a key."""

    leg = "R"


class GetReply(RoundMessage, frozen=True, gc=False, kw_only=True):
    """The sender's records of a key: several if they are siblings. ``epoch`` numbers the placement that it knows."""

    leg = "S"
    epoch: int


class RepairRequest(RoundMessage, frozen=True, gc=False, kw_only=True):
    """Store the newest records that a read found, because you lack them, or may lack them."""


class RepairAck(RoundMessage, frozen=True, gc=False, kw_only=True):
    """The sender has the records of a RepairRequest."""

    leg = "A"


class GossipDigest(Message, frozen=True, gc=False, kw_only=True):
    """The versions that the sender has.

    With ``pull``, the reply has the records that the sender lacks. With ``push``, it names the records that the
    recipient lacks. ``buckets`` limits the exchange to the keys in these leaves of the Merkle tree. If a change of
    replicas caused the request, ``change`` is its number, otherwise 0. The reply repeats it. With
    ``is_catch_up``, the sender has restarted, and the exchange belongs to no round.
    """

    leg = "R"
    counted = "versions"
    versions: dict[str, tuple[Version, ...]]
    pull: bool
    push: bool
    buckets: tuple[int, ...] | None = None
    change: int = 0
    is_catch_up: Flag = UNSET

    def batch_cause(self) -> TransferCause | None:
        return _cause(self.is_catch_up, self.change)


class GossipDelta(Message, frozen=True, gc=False, kw_only=True):
    """Records that the recipient lacks, by key. The sender lacks the ``requested`` ones."""

    leg = "S"
    counted = "missed"
    missed: dict[str, Siblings]
    requested: tuple[str, ...] = ()
    change: int = 0
    is_catch_up: Flag = UNSET

    def batch_keys(self) -> tuple[Collection[str], Collection[str]]:
        return self.missed, self.requested

    def batch_cause(self) -> TransferCause | None:
        return _cause(self.is_catch_up, self.change)


class GossipPush(Message, frozen=True, gc=False, kw_only=True):
    """Records that the recipient lacks.

    If they have ``moved``, it is their replica in the placement with that epoch, and has to confirm them.
    """

    counted = "missed"
    missed: dict[str, Siblings]
    moved: int | None = None

    def batch_keys(self) -> tuple[Collection[str], Collection[str]]:
        return self.missed, ()

    def batch_cause(self) -> TransferCause | None:
        return None if self.moved is None else "move"


class TransferAck(Message, frozen=True, gc=False, kw_only=True):
    """The sender has the records of these keys, in these versions. It repeats the request's ``moved``."""

    leg = "A"
    counted = "versions"
    versions: dict[str, tuple[Version, ...]]
    moved: int


class MerkleHashes(Message, frozen=True, gc=False, kw_only=True):
    """The sender's hashes of tree nodes, all on the same ``level``. The root is level 0."""

    leg = "R"
    counted = "hashes"
    level: int
    hashes: dict[int, int]
    is_catch_up: Flag = UNSET

    def batch_cause(self) -> TransferCause | None:
        return _cause(self.is_catch_up)


class MerkleDiffers(Message, frozen=True, gc=False, kw_only=True):
    """The tree nodes whose hashes are different at the sender."""

    leg = "S"
    counted = "nodes"
    level: int
    nodes: tuple[int, ...]
    is_catch_up: Flag = UNSET

    def batch_cause(self) -> TransferCause | None:
        return _cause(self.is_catch_up)


class Handoff(Message, frozen=True, gc=False, kw_only=True):
    """Deliver a hint that was stored while the recipient didn't answer."""

    key: str


class HandoffAck(Message, frozen=True, gc=False, kw_only=True):
    """The sender has the records of a hint."""

    leg = "A"
    key: str
