"""Automatic failover: followers that no longer hear from a leader hold an election (Raft, 5.2 and 5.4.1).

A candidate needs a majority. Nodes have one vote per term, and they don't vote for a candidate whose log lacks entries
of their own. So each term has at most one leader. But an old leader that is cut off continues until it learns about the
new term.

A *ballot* is a term with its leader or candidate. A *placement* has the members. While they change, there are two.
"""

from engine.cluster import Role, Timer, handles
from engine.model.settings import majority
from engine.protocols.leader.log import NO_BALLOT, Ballot, LogNode, VoteReply, VoteRequest
from engine.protocols.leader.log_replication import ElectionDue, Leadership


class Election(Role):
    """A node's part in elections. If ``failover_us`` is 0, there are none, and failover is by hand."""

    host: LogNode

    def __init__(self, host: LogNode, leadership: Leadership) -> None:
        super().__init__(host)
        self._leadership = leadership
        self._votes: tuple[str, ...] = ()
        self._voters = host.placements

    def expects(self, timer: Timer) -> bool:
        return bool(self.host.settings.failover_us)

    @handles(ElectionDue)
    def on_election_due(self, timer: ElectionDue) -> None:
        """Become a candidate in the next term, and ask all other nodes for their votes."""
        storage = self.host.storage
        # A leaving node does stand: its log may be the only one that can win.
        if storage.has_lost_log or self.host.is_joining:
            self._leadership.restart_timer()
            return
        storage.vote = storage.next_ballot(self.host.id)
        self._leadership.role = "candidate"
        self._leadership.leader = None
        self._votes = (self.host.id,)
        self._voters = self.host.placements
        self.out.note("campaigns", node=self.host.id, term=storage.vote.term)
        self.host.show()
        self._leadership.restart_timer()
        last, length = self._log_end()
        for node in self._leadership.others:
            self.out.send(node, VoteRequest(ballot=storage.vote, last=last, length=length))
        self._lead_if_elected()

    def _log_end(self) -> tuple[Ballot, int]:
        """Return the last entry's ballot and the log's length. The log with the higher pair is more up to date."""
        log = self.host.storage.log
        return (log[-1].ballot if log else NO_BALLOT, len(log))

    @handles(VoteRequest)
    def on_vote_request(self, source: str, request: VoteRequest) -> None:
        """Vote for a candidate if its term is new, and its log is at least as up to date as this node's."""
        term = request.ballot.term
        storage = self.host.storage
        deserves_vote = (request.last, request.length) >= self._log_end() and not storage.is_recovering
        granted = term > storage.term and deserves_vote
        if granted:
            storage.vote = request.ballot
            self.out.note("votes", node=self.host.id, candidate=source, term=term)
            # Refuse older leaders from now on. The candidate may win without the entries that they still add.
            undecided = Ballot(term)
            if self._leadership.role == "leader":
                self._leadership.adopt(undecided)
            else:
                storage.ballot = undecided
                self._leadership.restart_timer()
        elif term > storage.term:
            # Deny the vote but adopt the term, so that the next candidate uses a later one.
            storage.vote = Ballot(term)
        self.out.send(source, VoteReply(ballot=request.ballot, granted=granted, term=storage.term))

    @handles(VoteReply)
    def on_vote_reply(self, source: str, reply: VoteReply) -> None:
        storage = self.host.storage
        if reply.term > storage.term:
            storage.vote = Ballot(reply.term)
        if self._leadership.role == "candidate" and reply.granted and reply.ballot == storage.vote:
            if source not in self._votes:
                self._votes += (source,)
            self._lead_if_elected()

    def _lead_if_elected(self) -> None:
        """Lead if a majority has voted for this node. While members change, that takes one of the old and the new."""
        # If the members have changed, the votes are void: another node may have won this term before the change.
        if self._voters != self.host.placements:
            return
        for placement in self._voters:
            votes = sum(node in self._votes for node in placement.members)
            if votes < majority(placement.n):
                return
        self._leadership.lead(self.host.storage.vote)
