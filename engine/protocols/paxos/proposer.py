"""A coordinator's side of Paxos.

A transaction is a series of rounds. The usual steps are *prepare*, *read*, *propose*, and *commit*. Others come in
between if needed: *finish* proposes an earlier transaction's record again, *catch_up* repeats the last commit for
replicas that missed it, *repair* is a read repair, and *back_off* is a pause after a rejection. A serial read
has no condition to check, so it proposes nothing first, and then reads.
"""

from collections.abc import Collection
from operator import attrgetter
from typing import Any

from msgspec import UNSET, field, structs

from engine.cluster import ClientRequest, Invocation, Node, OperationRole, Timer, handles, handles_refusal
from engine.model.changes import Answer, AnswerState, CoordinationState, Fact
from engine.model.settings import ROUNDS_MAX, Settings
from engine.model.units import MS, SECOND, Us
from engine.model.values import Level, Record, ReplyKind, Siblings, Step, Version
from engine.protocols.levels import (
    LevelTally,
    counted,
    is_unavailable,
    level_quorums,
    nearest,
    read_tally,
    surroundings,
    with_counts,
)
from engine.protocols.paxos import messages
from engine.protocols.paxos.acceptor import PaxosStorage
from engine.protocols.paxos.messages import NO_BALLOT, PaxosMessage, Proposal
from engine.protocols.quorum.hints import Hints
from engine.protocols.quorum.merge import merge_all
from engine.protocols.quorum.tombstones import with_tie
from engine.protocols.tally import Quorum, TalliedOperation, Tally

# Cassandra keeps proposals for at least 3 hours. This has to be less than the hour that a purge after a repair waits.
KEPT_MIN_US = 30 * 60 * SECOND
# About as long as a round takes within a data center.
ROUND_TRIP_US = 2 * MS
# How many times a transaction can repeat a commit that never arrives, before it times out.
CATCH_UPS_MAX = 50


class Transaction(TalliedOperation, eq=False):
    """A compare-and-set or a serial read, as its coordinator knows it.

    Attributes:
        steps: What each round so far was for.
        ballots: The ballot of each of these rounds.
        proposal: What the current round proposes or commits.
        replies: The replies of this round, by node.
        found: The newest records that the read has found.
        rival: The highest ballot of any rejection.
        unconfirmed: The records of each commit that is still unacknowledged, by replica and ballot. They become hints.
    """

    steps: tuple[Step, ...] = ()
    ballots: tuple[Version, ...] = ()
    round: int = 0
    ballot: Version = NO_BALLOT
    proposal: Proposal = Proposal()
    replies: dict[str, Any] = field(default_factory=dict)
    found: Siblings = ()
    rival: Version = NO_BALLOT
    unconfirmed: dict[tuple[str, Version], Siblings] = field(default_factory=dict)

    @property
    def step(self) -> Step:
        return self.steps[-1] if self.steps else "prepare"

    @property
    def is_own(self) -> bool:
        """Whether the proposal has this transaction's record."""
        return any(record.write == self.id for record in self.proposal.records)

    @property
    def serial_level(self) -> Level:
        """The majority that decides. A serial read has it as its ``level``."""
        return self.options.serial_level or self.options.level or "SERIAL"

    @property
    def commit_level(self) -> Level:
        """The client's level. It also goes for the commit of an earlier transaction's record."""
        return self.options.level or self.serial_level

    @property
    def result(self) -> Siblings:
        if self.is_own:
            return self.proposal.records
        return self.found if self.code == "quorum_reached" else ()

    @property
    def version(self) -> Version | None:
        return self.proposal.records[0].version if self.is_own else None

    def begin_round(self, step: Step, tally: Tally) -> None:
        self.steps += (step,)
        self.ballots += (self.ballot,)
        self.round += 1
        self.tally = tally
        self.replies = {}

    def request(self) -> PaxosMessage:
        """Return the current round's request."""
        proposal = self.proposal
        fields: dict[str, Any] = {"operation": self.id, "key": self.key, "round": self.round, "ballot": self.ballot}
        if self.step == "prepare":
            return messages.Prepare(**fields)
        if self.step == "read":
            return messages.PaxosRead(**fields)
        if self.step == "repair":
            return messages.PaxosRepair(**fields, records=self.found)
        fields |= {"records": proposal.records, "skipped_us": proposal.skipped_us}
        if self.step in ("propose", "finish"):
            return messages.Propose(**fields)
        return messages.Commit(**fields, chosen=proposal.ballot)

    def state_at(self, node: str) -> CoordinationState:
        level = self.commit_level if self.step == "commit" else self.serial_level
        state = super().state_at(node)
        return structs.replace(state, level=level, counted=counted(self.tally), steps=self.steps, ballots=self.ballots)

    def last_answer(self) -> AnswerState:
        return with_counts(super().last_answer(), self)


class TransactionTimeout(Timer, frozen=True, gc=False):
    operation: str


class RoundDue(Timer, frozen=True, gc=False):
    """Time to prepare again, or to ask more replicas for a read or its repair."""

    operation: str
    round: int


class Proposer(OperationRole):
    """Run transactions for clients.

    "Not applied" and "unavailable" are only reported if no replica can have accepted the transaction's record.
    Otherwise, a later transaction may still finish it, so the failure is indeterminate (CASSANDRA-15350).
    That includes "commit_unavailable", which Cassandra also reports as Unavailable.
    """

    host: Node[PaxosStorage]

    def __init__(self, host: Node[Any]) -> None:
        super().__init__(host)
        self.transactions: dict[str, Transaction] = {}
        self._epochs = [placement.epoch for placement in host.placements]

    # Replicas

    def _tally(self, transaction: Transaction, level: Level, *, is_commit: bool = False) -> Tally:
        """Return the replicas that a round waits for. Pending ones count, too (ReplicaPlans.forPaxos).

        A commit goes to all replicas that are up, in all data centers.
        """
        local, down = surroundings(self.host)
        quorums = level_quorums(level, transaction.key, self.host.placements, local, down, writes=True)
        live = tuple(node for node in self.host.replicas(transaction.key) if node not in down)
        return LevelTally(quorums, live if is_commit else None)

    def _is_unavailable(self, transaction: Transaction, level: Level) -> bool:
        """Return True, and add a note, if too few replicas are up for a level."""
        return level != "ANY" and is_unavailable(self, transaction, level, self._tally(transaction, level).quorums)

    # The rounds

    def begin(self, client: str, request: ClientRequest) -> None:
        """Handle a client's request. A repeated request doesn't start a second transaction."""
        storage = self.host.storage
        if request.operation in storage.replies:
            self.out.send(client, storage.replies[request.operation])
            return
        if request.operation in self.transactions:
            return
        transaction = Transaction(*request.invocation(client, self.host.settings, self.out.now_us))
        self.transactions[transaction.id] = transaction
        may_have_forgotten = request.writes and request.attempt > 1 and storage.disk > 1
        if transaction.id in storage.proposed or may_have_forgotten:
            # An attempt before a crash may have been chosen. Comparing again could apply it twice, or deny it.
            self.conclude(transaction, "preempted")
        elif self._is_unavailable(transaction, transaction.serial_level):
            self.conclude(transaction, "unavailable")
        else:
            # Rivals can make it begin again any number of times, so it can't get an extension for every round.
            timeout_us = transaction.settings.timeout_us + ROUNDS_MAX * transaction.settings.crossing_us()
            self.out.wake_after(timeout_us, TransactionTimeout(transaction.id))
            self.prepare(transaction)

    def prepare(self, transaction: Transaction) -> None:
        """Take a ballot from the clock, but above any rival's and earlier one (ClientState.getTimestampForPaxos)."""
        storage = self.host.storage
        least = max(self.out.clock_us, transaction.rival.counter + 1)
        transaction.ballot = Version(storage.issue(transaction.key, least), storage.writer(self.host.id))
        transaction.proposal = Proposal()
        transaction.found = ()
        self._begin_round(transaction, "prepare", self._tally(transaction, transaction.serial_level))

    def promised(self, transaction: Transaction) -> None:
        """Make sure that a majority has stored everything that was chosen before."""
        promises = {node: transaction.replies[node] for node in transaction.tally.yes}
        accepted = max((promise.accepted for promise in promises.values()), key=attrgetter("ballot"))
        committed = max((promise.committed for promise in promises.values()), key=attrgetter("ballot"))
        behind = tuple(node for node, promise in promises.items() if promise.committed != committed)
        if accepted.records and accepted.ballot > committed.ballot and not self._has_expired(accepted):
            # It may have been chosen, so its client may be right to think that it happened.
            self.propose(transaction, accepted.records[0], "finish")
        elif behind and not self._has_expired(committed):
            self._catch_up(transaction, committed, behind)
        elif transaction.writes:
            self.read(transaction)
        else:
            self.propose(transaction, None, "propose")

    def _catch_up(self, transaction: Transaction, committed: Proposal, behind: tuple[str, ...]) -> None:
        """Repeat the last commit, and then prepare again, even without an answer: another majority may have it.

        Cassandra doesn't wait at all. Here, messages can overtake each other, so the commit gets a head start.
        """
        transaction.proposal = committed
        self._begin_round(transaction, "catch_up", Tally((Quorum(behind, len(behind)),)))
        patience_us = max(ROUND_TRIP_US, transaction.settings.timeout_us // CATCH_UPS_MAX)
        self._end_round_after(patience_us, transaction)

    def _end_round_after(self, patience_us: Us, transaction: Transaction) -> None:
        crossing_us = self.host.settings.crossing_us()
        self.out.wake_after(patience_us + crossing_us, RoundDue(transaction.id, transaction.round))

    def _has_expired(self, proposal: Proposal) -> bool:
        """Return True after the grace period. Storing the record again could bring a deleted value back.

        That's the TTL of Cassandra's table system.paxos (SystemKeyspace.legacyPaxosTtlSec, CASSANDRA-12043).
        """
        settings = self.host.settings
        proposed_us = proposal.ballot.counter + (proposal.skipped_us or 0)
        age_us = self.out.date_us - proposed_us
        return settings.tombstone_gc != "never" and age_us >= max(settings.gc_grace_us, KEPT_MIN_US)

    def read(self, transaction: Transaction) -> None:
        """Read as at QUORUM or LOCAL_QUORUM. It doesn't matter which replicas have promised."""
        quorums = self._tally(transaction, transaction.serial_level).quorums
        transaction.proposal = Proposal()
        self._begin_round(transaction, "read", read_tally(self.host, quorums))

    def _repair(self, transaction: Transaction) -> None:
        """Update the replicas that replied with less, as any read does. They may have missed a plain write."""
        replies = {node: transaction.replies[node].records for node in transaction.tally.yes}
        for records in replies.values():
            transaction.found = merge_all(transaction.found, records)
        behind = tuple(node for node, records in replies.items() if records != transaction.found)
        if behind and transaction.settings.read_repair != "off":
            # Any replica that didn't reply can take the place of one that is behind.
            others = tuple(node for node in transaction.tally.replicas if node not in replies)
            self._begin_round(transaction, "repair", Tally((Quorum(behind + others, len(behind)),), asked=behind))
        else:
            self._finish_read(transaction)

    def _finish_read(self, transaction: Transaction) -> None:
        if transaction.writes:
            self.compare(transaction)
        else:
            self.conclude(transaction, "quorum_reached")

    def compare(self, transaction: Transaction) -> None:
        """Propose the transaction's record if the condition holds, and otherwise nothing.

        Without that empty proposal, a record that only a minority has accepted could be finished after a serial read or
        a failed condition has reported that it isn't there (CASSANDRA-12126).
        """
        record = None
        if transaction.value is not None and transaction.allows(transaction.found):
            is_tie = any(stored.version.counter == transaction.ballot.counter for stored in transaction.found)
            if is_tie and transaction.settings.ties == "cassandra":
                # The greater value would win, even if it was chosen first.
                self.prepare(transaction)
                return
            record = Record(transaction.value, transaction.ballot, transaction.id)
            self.host.storage.proposed.add(transaction.id)
        self.propose(transaction, record, "propose")

    def propose(self, transaction: Transaction, record: Record | None, step: Step) -> None:
        """Propose a record. Its timestamp is the ballot's, whatever the key had before (ScyllaDB's issue 7975)."""
        records = (structs.replace(record, version=transaction.ballot),) if record else ()
        if transaction.settings.ties == "cassandra":
            records = tuple(map(with_tie, records))
        skipped_us = self.out.date_us - self.out.clock_us
        transaction.proposal = Proposal(transaction.ballot, records, skipped_us or UNSET)
        self._begin_round(transaction, step, self._tally(transaction, transaction.serial_level))

    def _commit(self, transaction: Transaction) -> None:
        """Send the chosen record to all replicas, if enough are up for the level (StorageProxy.commitPaxos).

        Otherwise, it stays chosen, and the next transaction finishes it. A real client can't tell whose record that
        was, so the outcome is the same for an earlier transaction's. That one leaves no hints for down nodes.
        """
        level = transaction.commit_level
        if self._is_unavailable(transaction, level):
            transaction.begin_round("commit", transaction.tally)
            self.conclude(transaction, "commit_unavailable")
            return

        records = transaction.proposal.records
        tally = self._tally(transaction, level, is_commit=True)
        self._begin_round(transaction, "commit", tally)
        if transaction.is_own:
            down = tuple(node for node in self.host.replicas(transaction.key) if node not in tally.asked)
            self.host.role(Hints).keep(transaction, records, down)
        if level == "ANY":
            self._reached(transaction)  # It waits for no replica, so it doesn't notice a silent one.
        else:
            transaction.unconfirmed |= {(node, transaction.ballot): records for node in tally.asked}

    def _reached(self, transaction: Transaction) -> None:
        """The round has its quorum. Begin the next step, or say OK."""
        match transaction.step:
            case "prepare":
                self.promised(transaction)
            case "catch_up":
                self.prepare(transaction)
            case "read":
                self._repair(transaction)
            case "repair":
                self._finish_read(transaction)
            case "propose" | "finish" if transaction.proposal.records:
                self._commit(transaction)
            case "propose" if not transaction.writes:
                self.read(transaction)
            case "commit" if not transaction.is_own:
                self.prepare(transaction)
            case _:
                self.conclude(transaction, "quorum_reached")

    def rejected(self, transaction: Transaction) -> None:
        """Try again after a random pause, unless a replica may have accepted the transaction's record."""
        tally = transaction.tally
        rejections = sum(isinstance(reply, messages.Reject) for reply in transaction.replies.values())
        # A node that refuses this request may have accepted a copy of it before its crash.
        may_be_accepted = len(tally.yes) + len(tally.no) > rejections
        if not transaction.is_own or rejections == len(tally.asked):
            self.back_off(transaction)
        elif tally.verdict == "impossible" and may_be_accepted:
            self.conclude(transaction, "preempted")

    def back_off(self, transaction: Transaction) -> None:
        """Let the rival finish. Cassandra waits for up to 100 ms. Here, the pause grows with the time spent so far."""
        # The coordinator's own replica can reject a ballot in no time, and the rival needs a pause even then.
        spent_us = max(self.out.now_us - transaction.invoked_us, ROUND_TRIP_US)
        # A quarter of the timeout leaves time for a few more tries.
        longest_us = 1 + min(4 * spent_us, transaction.settings.timeout_us // 4)
        transaction.proposal = Proposal()
        self._begin_round(transaction, "back_off", Tally(transaction.tally.quorums, asked=()))
        self.out.wake_within(1, longest_us, RoundDue(transaction.id, transaction.round), "back off")

    # Messages

    def _begin_round(self, transaction: Transaction, step: Step, tally: Tally) -> None:
        transaction.begin_round(step, tally)
        patience_us = transaction.settings.speculate_after_us
        if patience_us and step in ("read", "repair"):
            self._end_round_after(patience_us, transaction)
        records = transaction.proposal.records
        name = "propose_nothing" if step == "propose" and not records else step
        self.note("paxos", transaction, step=name, value=records[-1].value if records else "", needed=tally.needed)
        self._send(transaction, tally.asked)

    def _send(self, transaction: Transaction, nodes: tuple[str, ...]) -> None:
        transaction.show_at(self.host)
        for node in nodes:
            self.out.send(node, transaction.request())

    @handles(messages.Promise, messages.Reject, messages.PaxosValue, messages.PaxosRepairAck, messages.Accept)
    def on_reply(self, node: str, reply: PaxosMessage) -> None:
        self._count(node, reply, _REPLY_KINDS.get(type(reply), "ack"))

    @handles(messages.CommitAck)
    def on_commit_ack(self, node: str, ack: messages.CommitAck) -> None:
        """Count an acknowledgment. Even after its round, it saves a hint."""
        if transaction := self.transactions.get(ack.operation):
            transaction.unconfirmed.pop((node, ack.ballot), None)
        self._count(node, ack, "ack")

    @handles_refusal(messages.Prepare, messages.PaxosRead, messages.PaxosRepair, messages.Propose, messages.Commit)
    def on_refusal(self, node: str, request: PaxosMessage) -> None:
        self._count(node, request, "refused")

    def _count(self, node: str, message: PaxosMessage, kind: ReplyKind) -> None:
        """Record a node's reply or refusal, if it's new and belongs to the current round."""
        transaction = self.transactions.get(message.operation)
        # After a crash, rounds have the same numbers again, but not the same ballots.
        if transaction is None or (message.round, message.ballot) != (transaction.round, transaction.ballot):
            return
        tally = transaction.tally
        if not tally.count(node, positive=kind in ("ack", "value")):
            return
        transaction.replies[node] = message
        if isinstance(message, messages.Reject):
            transaction.rival = max(transaction.rival, message.promised)
            transaction.answers += (Answer(node, self.out.now_us, message.round, kind, None, message.promised),)
        else:
            transaction.add_answer(node, self.out.now_us, message.round, kind, message.records)
        transaction.show_answer_at(self.host)
        if transaction.pending:
            self._advance(transaction, kind)

    def _advance(self, transaction: Transaction, kind: ReplyKind) -> None:
        """Decide how to continue after an answer of this kind. Too many refusals end in the timeout."""
        tally = transaction.tally
        if tally.verdict == "reached":
            self._reached(transaction)
        elif any(isinstance(reply, messages.Reject) for reply in transaction.replies.values()):
            self.rejected(transaction)
        elif kind == "refused" and transaction.step in ("read", "repair"):
            self._speculate(transaction)

    def _speculate(self, transaction: Transaction) -> None:
        """Ask one more replica for a read, and all others for its repair (BlockingPartitionRepair), but only once."""
        tally = transaction.tally
        if not transaction.settings.speculate_after_us or len(tally.asked) > tally.needed:
            return
        others = tuple(node for node in tally.replicas if node not in tally.asked)
        if transaction.step == "read":
            others = tuple(nearest(self.host, others, 1))
        tally.ask(others)
        self._send(transaction, others)

    # Timeouts

    def expects(self, timer: TransactionTimeout | RoundDue) -> bool:
        """Return True if a timer still matters. After the outcome, the timeout still leaves hints for a commit."""
        transaction = self.transactions.get(timer.operation)
        if transaction is None:
            return False
        if isinstance(timer, RoundDue):
            return transaction.pending and timer.round == transaction.round
        return transaction.pending or bool(transaction.unconfirmed)

    @handles(RoundDue)
    def on_round_due(self, timer: RoundDue) -> None:
        transaction = self.transactions[timer.operation]
        if transaction.step in ("back_off", "catch_up"):
            self.prepare(transaction)
        else:
            self._speculate(transaction)

    @handles(TransactionTimeout)
    def on_transaction_timeout(self, timer: TransactionTimeout) -> None:
        transaction = self.transactions[timer.operation]
        for (node, _), records in transaction.unconfirmed.items():
            self.host.role(Hints).keep(transaction, records, (node,))
        transaction.unconfirmed = {}
        if transaction.pending:
            self.conclude(transaction, "timeout")

    def configured(self, before: Settings) -> None:
        """Give up if the replicas change. Their promises don't move with the data, as in Cassandra before 4.1."""
        epochs = [placement.epoch for placement in self.host.placements]
        if epochs == self._epochs:
            return
        self._epochs = epochs
        for transaction in self.transactions.values():
            if transaction.pending:
                self.conclude(transaction, "quorum_impossible")

    # Outcomes

    def conclude(self, transaction: Transaction, code: str) -> None:
        transaction.conclude(code, self.out.now_us)
        transaction.show_at(self.host)
        self.note("coordinator_answers", transaction, code=code, acks=transaction.tally.have)
        reply = self.host.storage.replies[transaction.id] = transaction.reply()
        self.out.send(transaction.client, reply)

    def note(self, code: str, operation: Invocation, /, **facts: Fact) -> None:
        super().note(code, operation, key=operation.key, **facts)

    def forget_except(self, operations: Collection[str]) -> None:
        self.host.storage.proposed &= set(operations)
        self.transactions = {
            name: transaction
            for name, transaction in self.transactions.items()
            if name in operations or transaction.pending or transaction.unconfirmed
        }

    def stop(self) -> None:
        self.transactions = {}


_REPLY_KINDS: dict[type[PaxosMessage], ReplyKind] = {messages.Reject: "stale", messages.PaxosValue: "value"}
