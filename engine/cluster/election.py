"""Automatic failover: followers that no longer hear from a leader hold an election (Raft, 5.2 and 5.4.1).

A candidate needs a majority. Nodes have one vote per term, and they don't vote for a candidate whose log lacks entries
of their own. So each term has at most one leader. But an old leader that is cut off continues until it learns about the
new term.
"""

from typing import TYPE_CHECKING

from engine.cluster.actor import Role, Timer
from engine.cluster.messages import VoteReply, VoteRequest
from engine.cluster.storage import NO_BALLOT, Ballot
from engine.settings import Settings, majority

if TYPE_CHECKING:
    from engine.cluster.replica import Replica

HEARTBEATS = 4
"""The number of heartbeats in the time after which followers replace a silent leader."""


class ElectionDue(Timer, frozen=True, gc=False):
    """The leader has been silent for too long. A new ``hope`` makes this timer void."""

    hope: int


class HeartbeatDue(Timer, frozen=True, gc=False):
    """Time for the leader's next heartbeat. A new ``hope`` makes this timer void."""

    hope: int


class Election(Role):
    """A node's part in elections. If ``failover_us`` is 0, there are none, and failover is by hand."""

    host: "Replica"

    def __init__(self, host: "Replica") -> None:
        super().__init__(host)
        self._hope = 0
        self._votes: tuple[str, ...] = ()
        self._voters = host.placements

    @property
    def term(self) -> int:
        """The newest term that this node knows about."""
        return max(self.host.storage.ballot[0], self.host.storage.vote[0])

    @property
    def next_ballot(self) -> Ballot:
        """The ballot with which this node would lead in the next term. Term 1 is reserved for the first leader."""
        return max(self.term, 1) + 1, self.host.id, self.host.storage.disk

    def configured(self, before: Settings) -> None:
        if before.failover_us != self.host.settings.failover_us and self.host.up:
            if self.host.leadership.role == "leader":
                self.begin_heartbeats()
            else:
                self.wait_for_leader()

    # As leader

    def begin_heartbeats(self) -> None:
        self._hope += 1
        if self.host.settings.failover_us:
            self._plan_heartbeat()

    def _plan_heartbeat(self) -> None:
        period_us = max(1, self.host.settings.failover_us // HEARTBEATS)
        self.out.wake_after(period_us, HeartbeatDue(self._hope))

    def on_heartbeat_due(self, timer: HeartbeatDue) -> None:
        self.host.leadership.tell_all()
        self._plan_heartbeat()

    # As follower or candidate

    def wait_for_leader(self) -> None:
        """Restart the wait for a sign of the leader."""
        self._hope += 1
        failover_us = self.host.settings.failover_us
        if failover_us and self.host.settings.strategy == "leader":
            # Nodes wait for different times, so that they rarely become candidates together.
            self.out.wake_after(failover_us + self.out.pick(failover_us, "election"), ElectionDue(self._hope))

    def on_election_due(self, timer: ElectionDue) -> None:
        storage, leadership = self.host.storage, self.host.leadership
        # A leaving node does stand: its log may be the only one that can win.
        if storage.has_lost_log or self.host.is_joining:
            self.wait_for_leader()
            return
        storage.vote = self.next_ballot
        leadership.role, leadership.leader = "candidate", None
        self._votes, self._voters = (self.host.id,), self.host.placements
        self.out.note("stands", node=self.host.id, term=storage.vote[0])
        self.host.show()
        self.wait_for_leader()
        last, length = self._log_end()
        for node in leadership.others:
            self.out.send(node, VoteRequest(ballot=storage.vote, last=last, length=length))
        self._count()

    def _log_end(self) -> tuple[Ballot, int]:
        log = self.host.storage.log
        return (log[-1].ballot if log else NO_BALLOT, len(log))

    def on_vote_request(self, source: str, request: VoteRequest) -> None:
        storage = self.host.storage
        deserves_vote = (request.last, request.length) >= self._log_end() and not storage.is_recovering
        granted = request.ballot[0] > self.term and deserves_vote
        if granted:
            storage.vote = request.ballot
            self.out.note("votes", node=self.host.id, candidate=source, term=request.ballot[0])
            # Refuse older leaders from now on. The candidate may win without the entries that they still add.
            undecided = (request.ballot[0], "", 0)
            if self.host.leadership.role == "leader":
                self.host.leadership.adopt(undecided)
            else:
                storage.ballot = undecided
                self.wait_for_leader()
        elif request.ballot[0] > self.term:
            # Deny the vote but adopt the term, so that the next candidate uses a later one.
            storage.vote = (request.ballot[0], "", 0)
        self.out.send(source, VoteReply(ballot=request.ballot, granted=granted, term=self.term))

    def on_vote_reply(self, source: str, reply: VoteReply) -> None:
        storage = self.host.storage
        if reply.term > self.term:
            storage.vote = (reply.term, "", 0)
        if self.host.leadership.role == "candidate" and reply.granted and reply.ballot == storage.vote:
            if source not in self._votes:
                self._votes += (source,)
            self._count()

    def _count(self) -> None:
        # If the members have changed, the votes are void: another node may have won this term before the change.
        if self._voters == self.host.placements and all(
            sum(node in self._votes for node in voters.members) >= majority(voters.n) for voters in self._voters
        ):
            self.host.leadership.lead(self.host.storage.vote)

    def expects(self, timer: ElectionDue | HeartbeatDue) -> bool:
        leads = self.host.leadership.role == "leader"
        return (
            timer.hope == self._hope
            and bool(self.host.settings.failover_us)
            and self.host.settings.strategy == "leader"
            and (leads == isinstance(timer, HeartbeatDue))
        )

    handlers = {VoteRequest: on_vote_request, VoteReply: on_vote_reply}  # noqa: RUF012
    timers = {ElectionDue: on_election_due, HeartbeatDue: on_heartbeat_due}  # noqa: RUF012
