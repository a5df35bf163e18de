"""Read from and write to a quorum of replicas: one state machine, for clients and for coordinators.

A write may first *ask* a quorum for its versions, and then *puts*. A read *gets*, and may *write back* what it found
before it answers. These are the two phases of ABD (Attiya, Bar-Noy, Dolev 1995), which Lynch and Shvartsman (1997)
extended to several writers. Each phase is a round with its own tally.

A compare-and-set always asks first, and only puts if it finds what it expects. Nothing keeps another write from coming
in between: quorums can't implement it (Herlihy, "Wait-Free Synchronization", 1991).

A *tally* counts a round's answers. A *placement* says which nodes store each key, and an *epoch* numbers it. While the
replicas change, there's an old and a new one. A *note* is a line of the narration on the page.
"""

from bisect import insort
from collections.abc import Collection

from engine.cluster import Actor, Invocation, Timer, handles, handles_refusal
from engine.model.changes import Fact
from engine.model.datatypes import as_read
from engine.model.settings import Settings
from engine.model.units import Us
from engine.model.values import Record, ReplyKind, Siblings, Version
from engine.protocols.quorum import messages
from engine.protocols.quorum.merge import largest_counter
from engine.protocols.quorum.operation import Phase, QuorumOperation
from engine.protocols.quorum.parts import MergingRole, new_part
from engine.protocols.quorum.storage import QuorumStorage
from engine.protocols.quorum.tombstones import dated, is_purgeable, position, with_tie
from engine.protocols.tally import Quorum, Tally

# An operation is kept after its outcome, to show late answers. Those may never come, so there's a limit.
OPERATIONS_KEPT = 100


class AttemptTimeout(Timer, frozen=True, gc=False):
    operation: str
    attempt: int


class SuspectDue(Timer, frozen=True, gc=False):
    """Time to replace the nodes that are still silent."""

    operation: str
    round: int
    nodes: tuple[str, ...]


class QuorumRequest[Op: QuorumOperation](MergingRole):
    """Run operations on the replicas. Subclasses decide who hears about the outcome.

    Attributes:
        shared_counter: The highest version number of each key. With ``versions=counter``, all writers count on from
            it, in place of clocks that agree perfectly (docs/contribute/decisions.md).
    """

    host: Actor[QuorumStorage]
    shared_counter: dict[str, int]

    def __init__(self, host: Actor[QuorumStorage]) -> None:
        super().__init__(host)
        self.operations: dict[str, Op] = {}
        self._begun = 0
        # The places of those that ``tidy`` has dropped, in order. They still count toward OPERATIONS_KEPT.
        self._dropped: list[int] = []

    # For subclasses

    def show(self, operation: Op) -> None:
        """Publish the operation's state."""
        raise NotImplementedError

    def show_answer(self, operation: Op) -> None:
        """Publish the operation's latest answer."""
        raise NotImplementedError

    def concluded(self, operation: Op) -> None:
        """Report an operation's outcome."""
        raise NotImplementedError

    def home(self, read: Invocation) -> str:
        """Return the replica that a sticky session's read has to ask. Its client has chosen this coordinator."""
        return self.host.id

    # Beginning

    def run(self, operation: Op) -> None:
        """Begin an operation. A write gets a version, unless it already has a record, chosen before a crash."""
        settings = operation.settings
        self.operations[operation.id] = operation
        operation.place = self._begun
        self._begun += 1
        if len(self.operations) + len(self._dropped) > OPERATIONS_KEPT:
            self._forget_oldest_concluded()
        self.out.wake_after(settings.timeout_us, AttemptTimeout(operation.id, 1))
        if operation.type.reads:
            self._begin_round(operation, "get", 1, sampled=operation.read_from != "all")
            self._announce("read_begins", operation)
        elif operation.record is None and (settings.versions == "ask" or operation.type.compares):
            self._begin_round(operation, "ask", 0)
            self._announce("compares_first" if operation.type.compares else "asks_first", operation)
        else:
            self._put(operation)

    def _forget_oldest_concluded(self) -> None:
        oldest = next((operation for operation in self.operations.values() if not operation.pending), None)
        if self._dropped and (oldest is None or self._dropped[0] < oldest.place):
            del self._dropped[0]
        elif oldest is not None:
            del self.operations[oldest.id]

    def tidy(self, awaited: Collection[str]) -> None:
        """Drop the operations whose missing answers were lost."""
        for name, operation in [*self.operations.items()]:
            if not operation.pending and name not in awaited:
                del self.operations[name]
                insort(self._dropped, operation.place)

    def _begin_round(self, operation: Op, phase: Phase, number: int, *, sampled: bool = False) -> None:
        operation.begin_round(phase, number, self.tally_for(operation, phase, sampled=sampled))

    def tally_for(self, operation: Op, phase: Phase, *, sampled: bool) -> Tally:
        """Ask the replicas that the phase needs, or a random sample of them that's just large enough."""
        quorums = operation.quorums(phase)
        if phase == "get" and operation.settings.session == "sticky":
            tally = Tally(quorums, ())
            tally.ask_more([quorum.needed for quorum in quorums], (self.home(operation),))
            return tally
        if sampled:
            quorums = tuple(
                Quorum(self.out.sample(quorum.replicas, quorum.needed, "replicas"), quorum.needed) for quorum in quorums
            )
        return Tally(quorums)

    def choose(self, operation: Op) -> None:
        """Give the write its version, unless it already has one."""
        if operation.record is None:
            operation.record = self._new_record(operation)

    def _new_record(self, operation: Op) -> Record:
        """Return the record that a write stores, with a new version, and with dates if it needs them."""
        settings = operation.settings
        writer = self.host.storage.writer(self.host.id)
        if operation.options.draft:
            return new_part(operation, writer, self.host.storage)

        timestamp_us = operation.options.timestamp_us
        if timestamp_us is None:
            # After a purge, a counter may repeat. Version vectors ignore the tie, so they fall for that as Riak's did.
            resets = self.host.storage.counter_resets.get(operation.key)
            version = Version(self._next_counter(operation, writer), writer, (resets,) if resets else ())
        else:
            # Two writes can bring the same timestamp. With equal versions, each replica would keep the one it has.
            version = Version(timestamp_us, operation.client, (position(operation.id),))
        assert operation.value is not None
        context = operation.context if settings.versions == "vector" else None
        record = Record(operation.value, version, operation.id, context)

        has_ties = settings.versions == "clock" and settings.ties == "cassandra"
        if has_ties or operation.options.ttl_us or settings.tombstone_gc != "never":
            record = dated(record, self.out.date_us, operation.options.ttl_us)
        return with_tie(record) if has_ties else record

    def _next_counter(self, operation: Op, writer: str) -> int:
        """Choose a write's counter in one of the four ways of ``Settings.versions``."""
        key = operation.key
        storage = self.host.storage
        match operation.settings.versions:
            case "counter":
                # The disk also issues ballots, which mustn't make its versions skip ahead of the shared counter.
                self.shared_counter[key] = self.shared_counter.get(key, 0) + 1
                return self.shared_counter[key]
            case "ask":
                counter = storage.issue(key, least=largest_counter(operation.found) + 1)
                self.shared_counter[key] = max(counter, self.shared_counter.get(key, 0))
                return counter
            case "clock":
                return storage.issue(key, least=self.out.clock_us)
            case "vector":
                if key in storage.issued:
                    return storage.issue(key)
                # A purge may have erased the counter that the client has seen.
                last_seen = max((counter for name, counter in operation.context if name == writer), default=0)
                return storage.issue(key, least=last_seen + 1)

    def _put(self, operation: Op) -> None:
        self.choose(operation)
        self._begin_round(operation, "put", 1, sampled=operation.settings.write_to == "exact")
        self._announce("write_begins", operation, value=operation.value or "", counter=operation.counter)

    # Sending

    def _announce(self, code: str, operation: Op, **facts: Fact) -> None:
        """Note that a phase begins, and send its request."""
        tally = operation.tally
        if self.out.has_details:
            self.note(code, operation, key=operation.key, **facts, asked=len(tally.asked), needed=tally.needed)
        self.send_to(operation, tally.silent)

    def send_to(self, operation: Op, nodes: tuple[str, ...]) -> None:
        """Show who was asked, and send the round's request to these of them."""
        self.show(operation)
        plain_request = operation.request()
        for node in nodes:
            replica = operation.tally.fallback_for.get(node)
            self.out.send(node, operation.request(replica) if replica else plain_request)
        if not nodes:
            return
        crossing_us = self.host.settings.crossing_us(only_reads=plain_request.leg == "R")
        operation.extension_us += crossing_us
        if patience_us := self.patience_us(operation):
            self.out.wake_after(patience_us + crossing_us, SuspectDue(operation.id, operation.round, nodes))

    def patience_us(self, operation: Op) -> Us:
        """Return how long the current round waits for a node before ``replace``. 0: until it times out."""
        settings = operation.settings
        return settings.suspect_after_us if settings.sloppy or operation.phase == "write_back" else 0

    # Answers

    @handles(messages.PutAck)
    def on_put_ack(self, node: str, ack: messages.PutAck) -> None:
        operation = self._add_answer(node, ack, "ack")
        if operation is None:
            return
        if self.out.has_details:
            code = "ack" if operation.pending and operation.round == ack.round else "late_ack"
            self.note(code, operation, node=node, have=operation.tally.have, needed=operation.tally.needed)
        self._settle(operation)

    @handles(messages.GetReply)
    def on_get_reply(self, node: str, reply: messages.GetReply) -> None:
        """Count a node's records toward the quorum. A reply after a read's OK can still lead to a read repair."""
        operation = self.operations.get(reply.operation)
        if operation is not None and operation.pending and operation.placements[0].epoch != reply.epoch:
            return  # It was sent before the replicas changed, and may lack what they have now. They're asked again.
        operation = self._add_answer(node, reply, "value")
        if operation is None:
            return

        if operation.pending and operation.round == reply.round:
            self._note_reply(operation, node, reply.records)
        else:
            self.note("late_reply", operation, node=node)
            if operation.type.reads and operation.code == "quorum_reached":
                operation.replies[node] = reply.records
                self._repair(operation, (node,))
        self._settle(operation)

    def _note_reply(self, operation: Op, node: str, records: Siblings) -> None:
        if not self.out.has_details:
            return
        records = as_read(records)
        have = operation.tally.have
        needed = operation.tally.needed
        if not records:
            self.note("reply_empty", operation, node=node, have=have, needed=needed)
        elif len(records) > 1:
            values = ", ".join(record.value for record in records)
            self.note("reply_siblings", operation, node=node, values=values, have=have, needed=needed)
        else:
            counter = records[0].version.counter
            self.note("reply", operation, node=node, value=records[0].value, counter=counter, have=have, needed=needed)

    @handles(messages.RepairAck)
    def on_repair_ack(self, node: str, ack: messages.RepairAck) -> None:
        if ack.round == 0:
            return  # No round waits for a repair in the background.
        operation = self._add_answer(node, ack, "ack")
        if operation is not None:
            self.note("repaired", operation, node=node)
            self._settle(operation)

    @handles_refusal(messages.PutRequest, messages.GetRequest, messages.RepairRequest)
    def on_refusal(self, node: str, request: messages.RoundMessage) -> None:
        operation = self._add_answer(node, request, "refused")
        if operation is not None:
            self.note("refused", operation, node=node)
            if request.round == operation.round:
                self.replace(operation, (node,))
            self._settle(operation)

    def _add_answer(self, node: str, message: messages.RoundMessage, kind: ReplyKind) -> Op | None:
        """Add an answer to its operation, and return that. None: it's forgotten, or has no use for the answer."""
        operation = self.operations.get(message.operation)
        if operation is None or not operation.answer(node, kind, message.round, message.records, self.out.now_us):
            return None
        if self.out.has_details:
            self.show_answer(operation)
        return operation

    # Replicas that don't answer

    def replace(self, operation: Op, nodes: tuple[str, ...]) -> None:
        """Ask others instead of nodes that refused, or have been silent for too long.

        A sticky read, and what a read writes back, go to another replica. With sloppy quorums, a replica gets a
        fallback: the next node on the ring that wasn't asked.
        A replica that missed a write gets its hint even if the write is already OK. A read that names its replica
        asks no other.
        """
        tally = operation.tally
        settings = operation.settings
        if operation.phase == "get" and operation.options.replica:
            return
        is_sticky = operation.phase == "get" and settings.session == "sticky" and not settings.sloppy
        if operation.phase == "write_back" or is_sticky:
            replacements = tally.ask_instead(nodes, operation.replies) if operation.pending else ()
        elif settings.sloppy and (operation.pending or operation.phase == "put"):
            replacements = tally.ask_fallbacks(nodes, operation.placements[-1].ring.order(operation.key))
            code = "write_fallback" if operation.phase == "put" else "read_fallback"
            for node in replacements:
                self.note(code, operation, node=node, silent=tally.replica(node))
        else:
            return
        if replacements:
            self.send_to(operation, replacements)

    # Outcomes

    def _settle(self, operation: Op) -> None:
        """Conclude the operation if its outcome is certain, and forget it after its last answer."""
        if operation.pending:
            verdict = operation.tally.verdict
            if verdict == "open":
                return
            if verdict == "reached":
                self._reached(operation)
            else:
                self._impossible(operation)
        if not operation.pending and operation.tally.complete:
            self.operations.pop(operation.id, None)

    def _reached(self, operation: Op) -> None:
        """The round has its quorum. Begin the next one, or say OK."""
        if operation.phase == "ask" and operation.allows(operation.found):
            self._put(operation)
            return
        if operation.options.at_least and operation.is_too_old:
            self._ask_further(operation)
            return
        if operation.phase == "get" and operation.settings.read_repair == "blocking" and self._may_repair(operation):
            too_few_holders = operation.holders()
            if too_few_holders:
                self._write_back(operation, too_few_holders)
                return
        self.conclude(operation, "quorum_reached")

    def _may_repair(self, operation: Op) -> bool:
        """Return False if a read found a tombstone that may be purged. Replicas would hand it back and forth forever.

        It still wins this read, as in ScyllaDB (scylladb/scylladb#8970). Cassandra's replicas don't even send it.
        """
        return not is_purgeable(self.host, operation.key, operation.found)

    def _ask_further(self, operation: Op) -> None:
        """Wait for one more reply, from any replica, because the session has seen something newer."""
        tally = operation.tally
        replicas = operation.placements[0].replicas(operation.key)
        replies_so_far = tally.have_of(Quorum(replicas, needed=0))
        needed = replies_so_far + 1
        reachable = [replica for replica in replicas if not tally.is_lost(replica)]
        if len(reachable) < needed:
            self.conclude(operation, "too_old")
            return

        asked_before = len(tally.asked)
        tally.ask_all((Quorum(replicas, needed),))
        self.note("session_waits", operation)
        self.send_to(operation, tally.asked[asked_before:])

    def _write_back(self, operation: Op, tally: Tally) -> None:
        """Write the result to just enough replicas that the next read can't miss it."""
        operation.begin_round("write_back", 2, tally)
        self.note("writes_back", operation, **newest(operation.found), have=tally.have, needed=tally.needed)
        missing_copies = [quorum.needed - tally.have_of(quorum) for quorum in tally.quorums]
        self.send_to(operation, tally.ask_more(missing_copies, preferred=operation.replies))

    def _impossible(self, operation: Op) -> None:
        """The round can't get its quorum. Fail, or leave the next attempt to the timeout."""
        if operation.attempt > operation.settings.retries:
            self.conclude(operation, "too_old" if operation.replies and operation.is_too_old else "quorum_impossible")

    def conclude(self, operation: Op, code: str) -> None:
        operation.conclude(code, self.out.now_us)
        self.show(operation)
        self.concluded(operation)
        if operation.type.reads and code == "quorum_reached":
            self._repair(operation, tuple(operation.replies))

    def _repair(self, operation: Op, nodes: tuple[str, ...]) -> None:
        """Read repair in the background: send what was found to the nodes that replied with less."""
        if operation.settings.read_repair != "async" or not self._may_repair(operation):
            return
        for node in filter(operation.lags, nodes):
            self.note("repairs", operation, node=node, **newest(operation.found))
            repair = messages.RepairRequest(operation=operation.id, key=operation.key, records=operation.found, round=0)
            self.out.send(node, repair)

    # Timeouts

    def expects(self, timer: AttemptTimeout | SuspectDue) -> bool:
        """Return True if a timer still matters. After its outcome, only a write still replaces silent nodes."""
        operation = self.operations.get(timer.operation)
        if operation is None:
            return False
        if isinstance(timer, SuspectDue):
            is_open = timer.round == operation.round and (operation.pending or operation.phase == "put")
            return is_open and any(map(operation.tally.is_missing, timer.nodes))
        return operation.pending and timer.attempt == operation.attempt

    @handles(AttemptTimeout)
    def on_attempt_timeout(self, timer: AttemptTimeout) -> None:
        operation = self.operations[timer.operation]
        if not operation.extends(timer, self.out):
            self.time_out(operation)

    def time_out(self, operation: Op) -> None:
        """Fail if no retry is left. Otherwise, ask every replica that hasn't answered positively."""
        if operation.attempt > operation.settings.retries:
            self.conclude(operation, "timeout")
            return
        operation.attempt += 1
        operation.tally.ask_again()
        operation.tally.ask_all(operation.quorums(operation.phase))
        self.note("retries", operation, attempt=operation.attempt)
        self.out.wake_after(operation.settings.timeout_us, AttemptTimeout(operation.id, operation.attempt))
        self.send_to(operation, operation.tally.silent)

    @handles(SuspectDue)
    def on_suspect_due(self, timer: SuspectDue) -> None:
        operation = self.operations[timer.operation]
        self.replace(operation, tuple(filter(operation.tally.is_missing, timer.nodes)))

    # Changes of the cluster

    def configured(self, before: Settings) -> None:
        """Switch to the current replicas. Otherwise, a late write could count on a node that no read asks."""
        epochs = [placement.epoch for placement in self.host.placements]
        pending = [operation for operation in self.operations.values() if operation.pending]
        for operation in pending:
            old_epochs = [placement.epoch for placement in operation.placements]
            if old_epochs == epochs:
                continue
            operation.placements = self.host.placements
            if old_epochs[0] != epochs[0] and operation.phase in ("ask", "get"):
                # Other replicas answer reads now, so the replies so far don't count.
                operation.start_over()
                self._begin_round(operation, operation.phase, operation.round)
                self.send_to(operation, operation.tally.silent)
            else:
                asked_before = operation.tally.asked
                operation.tally.ask_all(operation.quorums(operation.phase))
                self.send_to(operation, tuple(node for node in operation.tally.asked if node not in asked_before))
                self._settle(operation)

    def stop(self) -> None:
        self.operations = {}
        self._dropped = []


def newest(records: Siblings) -> dict[str, Fact]:
    """Return the facts of a note about these records."""
    return {"value": as_read(records)[-1].value, "counter": records[-1].version.counter}
