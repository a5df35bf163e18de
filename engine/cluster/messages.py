"""The messages between actors. Each one names the leg that determines its latency."""

from msgspec import UNSET, UnsetType

from engine.cluster.storage import Ballot, LogEntry
from engine.kernel.network import Body
from engine.operations import OperationKind
from engine.settings import Settings
from engine.values import Past, Siblings, Version


class PutRequest(Body, frozen=True, gc=False, kw_only=True):
    """Store this record, unless you have one that supersedes it.

    ``round`` counts the versions that the write was sent with. If ``hint_for`` is set, store the record as a hint for
    that node.
    """

    leg = "W"
    round: int
    hint_for: str | None = None


class PutAck(Body, frozen=True, gc=False, kw_only=True):
    """The record, or one that supersedes it, is on the sender's disk."""

    leg = "A"
    round: int


class PutStale(Body, frozen=True, gc=False, kw_only=True):
    """The write was not stored, because the sender's ``records`` have an equal or higher counter."""

    leg = "A"
    round: int


class GetRequest(Body, frozen=True, gc=False, kw_only=True):
    """Ask for the records of a key."""

    leg = "R"
    round: int


class GetReply(Body, frozen=True, gc=False, kw_only=True):
    """The sender's records of a key: several if they are siblings. ``epoch`` numbers the placement that it knows."""

    leg = "S"
    round: int
    epoch: int


class RepairRequest(Body, frozen=True, gc=False, kw_only=True):
    """Store the newest records that a read found, because you lack them, or may lack them."""

    leg = "W"
    round: int


class RepairAck(Body, frozen=True, gc=False, kw_only=True):
    """The sender has the records of a RepairRequest."""

    leg = "A"
    round: int


class ClientRequest(Body, frozen=True, gc=False, kw_only=True):
    """Handle an operation for a client.

    ``past`` is what the client has seen of the key, and ``attempt`` counts how many times it has sent the operation.
    With ``anyone``, a follower may answer. ``quorum`` replaces the cluster's w or r, if its n, w, and r are still
    those of ``chosen_for``.
    """

    leg = "W"
    kind: OperationKind
    value: str | None = None
    past: Past = ()
    attempt: int = 1
    anyone: bool = False
    quorum: int | UnsetType = UNSET
    chosen_for: tuple[int, int, int] | UnsetType = UNSET

    def own_quorum(self, settings: Settings) -> int | None:
        """Return the quorum of this operation, or None if the cluster's applies."""
        return self.quorum if isinstance(self.quorum, int) and self.chosen_for == settings.quorums else None


class ClientReply(Body, frozen=True, gc=False, kw_only=True):
    """The outcome of a client's operation, and the records that it read or wrote.

    If the code is ``not_leader``, the client should ask ``leader``.
    """

    leg = "A"
    code: str
    leader: str | None = None


class GossipDigest(Body, frozen=True, gc=False, kw_only=True):
    """The versions that the sender has.

    With ``pull``, the reply has the records that the sender lacks. With ``push``, it names the records that the
    recipient lacks. ``buckets`` limits the exchange to the keys in these leaves of the Merkle tree. If a change of
    replicas caused the request, ``change`` is its number, otherwise 0. The reply repeats it.
    """

    leg = "R"
    versions: dict[str, tuple[Version, ...]]
    pull: bool
    push: bool
    buckets: tuple[int, ...] | None = None
    change: int = 0

    def count(self) -> int:
        return len(self.versions)


class GossipDelta(Body, frozen=True, gc=False, kw_only=True):
    """Records that the recipient lacks, by key. The sender lacks the ``wanted`` ones."""

    leg = "S"
    missed: dict[str, Siblings]
    wanted: tuple[str, ...] = ()
    change: int = 0

    def count(self) -> int:
        return len(self.missed)


class GossipPush(Body, frozen=True, gc=False, kw_only=True):
    """Records that the recipient lacks.

    If they have ``moved``, it is their replica in the placement with that epoch, and has to confirm them.
    """

    leg = "W"
    missed: dict[str, Siblings]
    moved: int | None = None

    def count(self) -> int:
        return len(self.missed)


class GossipKept(Body, frozen=True, gc=False, kw_only=True):
    """The sender has the records of these keys, in these versions. It repeats the request's ``moved``."""

    leg = "A"
    kept: dict[str, tuple[Version, ...]]
    moved: int

    def count(self) -> int:
        return len(self.kept)


class MerkleHashes(Body, frozen=True, gc=False, kw_only=True):
    """The sender's hashes of tree nodes, all on the same ``level``. The root is level 0."""

    leg = "R"
    level: int
    hashes: dict[int, int]

    def count(self) -> int:
        return len(self.hashes)


class MerkleDiffers(Body, frozen=True, gc=False, kw_only=True):
    """The tree nodes whose hashes are different at the sender."""

    leg = "S"
    level: int
    nodes: tuple[int, ...]

    def count(self) -> int:
        return len(self.nodes)


class Handoff(Body, frozen=True, gc=False, kw_only=True):
    """Deliver a hint that was stored while the recipient didn't answer."""

    leg = "W"


class HandoffAck(Body, frozen=True, gc=False, kw_only=True):
    """The sender has the records of a hint."""

    leg = "A"


class Refusal(Body, frozen=True, gc=False, kw_only=True):
    """The node's process is down, so its host refuses a request."""

    leg = "A"
    request: Body


class Append(Body, frozen=True, gc=False, kw_only=True):
    """Log entries from the leader of ``ballot``. They follow entry ``index``, which has the ballot ``after``.

    ``disk`` is the recipient's disk, and ``epoch`` the latest change of members, as far as the leader knows.
    """

    leg = "W"
    ballot: Ballot
    index: int
    after: Ballot
    entries: tuple[LogEntry, ...] = ()
    disk: int
    epoch: int

    def count(self) -> int:
        return len(self.entries)


class AppendReply(Body, frozen=True, gc=False, kw_only=True):
    """A follower's answer to the leader's log entries.

    If they were ``taken``, its log matches the leader's up to ``matched``. If not, the logs differ, or it knows a newer
    ``ballot``. ``disk`` is the follower's, and ``epoch`` is copied from the request.
    """

    leg = "A"
    ballot: Ballot
    taken: bool
    matched: int
    disk: int
    epoch: int


class CatchUp(Body, frozen=True, gc=False, kw_only=True):
    """Ask for the log entries after the first ``length``, which the sender has on this ``disk``."""

    leg = "R"
    ballot: Ballot
    length: int
    disk: int


class VoteRequest(Body, frozen=True, gc=False, kw_only=True):
    """Ask for a vote to lead with ``ballot``. The log has ``length`` entries, and the last one has ballot ``last``."""

    leg = "R"
    ballot: Ballot
    last: Ballot
    length: int


class VoteReply(Body, frozen=True, gc=False, kw_only=True):
    """Grant or deny a vote. ``term`` is the newest one that the voter knows."""

    leg = "S"
    ballot: Ballot
    granted: bool
    term: int
