"""The replication log on a node's disk, and the messages that copy it and choose its leader."""

from typing import NamedTuple, TypeAlias

from msgspec import Struct

from engine.cluster import Message, Node, Storage
from engine.model.units import Us
from engine.model.values import Record, Version


class Ballot(NamedTuple):
    """A term, the node that leads in it, and that node's disk. Terms are compared first.

    A node that has lost its disk may use a term again. Its new disk keeps followers from confusing the two logs.
    ``Ballot(term)`` is a term whose leader isn't known yet. It's lower than that of any leader of the term.
    """

    term: int
    leader: str = ""
    disk: int = 0


NO_BALLOT = Ballot(0)


class LogEntry(Struct, frozen=True, gc=False):
    """An entry of the replication log: a record, and the ballot of the leader that accepted it.

    An entry without a ``key`` changes nothing. It only marks the start of a leader's term.
    """

    ballot: Ballot
    key: str
    record: Record


class LogStorage(Storage):
    """The log, the newest known ballot, and the latest vote.

    Attributes:
        first_disk: The disk that the node had when the cluster got its first leader. Earlier ones had no log to lose.
    """

    first_disk = 1

    def clear(self) -> None:
        super().clear()
        self.log: list[LogEntry] = []
        self.ballot = NO_BALLOT
        self.vote = NO_BALLOT
        # Whether the node has lost its log, and no leader has replaced it yet.
        self.is_recovering = self.disk > self.first_disk

    @property
    def has_lost_log(self) -> bool:
        """Whether the log is lost and not back. An empty log from a leader doesn't count: that leader may be old."""
        return self.is_recovering or (self.disk > self.first_disk and not self.log)

    @property
    def term(self) -> int:
        """The newest term that this node knows about."""
        return max(self.ballot.term, self.vote.term)

    def next_ballot(self, node: str) -> Ballot:
        """Return the ballot with which this node would lead in the next term. Term 1 is the first leader's."""
        return Ballot(max(self.term, 1) + 1, node, self.disk)


LogNode: TypeAlias = Node[LogStorage]


class Append(Message, frozen=True, gc=False, kw_only=True):
    """Log entries from the leader of ``ballot``. They follow entry ``index``, which has the ballot ``after``.

    ``disk`` is the recipient's disk, and ``epoch`` the latest change of members, as far as the leader knows. The
    ``operation`` is the write of the last entry, or the read for which this is a heartbeat. The reply repeats it.
    """

    counted = "entries"
    ballot: Ballot
    index: int
    after: Ballot
    entries: tuple[LogEntry, ...] = ()
    disk: int
    epoch: int

    def shown(self) -> tuple[str | None, Version | None]:
        records = [entry.record for entry in self.entries if entry.key]
        return (records[-1].value, records[-1].version) if records else (None, None)

    def crossing_us(self, distance_us: Us) -> Us:
        """Don't delay the news of a new leader. Far followers would send clients to the old one, which fails them."""
        is_announcement = not self.entries and self.after != self.ballot
        return 0 if is_announcement else distance_us


class AppendReply(Message, frozen=True, gc=False, kw_only=True):
    """A follower's answer to the leader's log entries.

    If they were ``accepted``, its log matches the leader's up to ``matched``. If not, the logs differ, or it knows a
    newer ``ballot``. ``disk`` is the follower's, and ``epoch`` is copied from the request.
    """

    leg = "A"
    ballot: Ballot
    accepted: bool
    matched: int
    disk: int
    epoch: int

    def objection(self) -> str | None:
        return None if self.accepted else "append_rejected"


class CatchUp(Message, frozen=True, gc=False, kw_only=True):
    """Ask for the log entries after the first ``length``, which the sender has on this ``disk``."""

    leg = "R"
    ballot: Ballot
    length: int
    disk: int


class VoteRequest(Message, frozen=True, gc=False, kw_only=True):
    """Ask for a vote to lead with ``ballot``. The log has ``length`` entries, and the last one has ballot ``last``."""

    leg = "R"
    ballot: Ballot
    last: Ballot
    length: int


class VoteReply(Message, frozen=True, gc=False, kw_only=True):
    """Grant or deny a vote. ``term`` is the newest one that the voter knows."""

    leg = "S"
    ballot: Ballot
    granted: bool
    term: int
