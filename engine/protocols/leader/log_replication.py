"""A single leader accepts all writes and puts them in order. The other nodes follow its log.

The log is replicated as in Raft (Ongaro and Ousterhout 2014, 5.3). But a write is acknowledged once it has w copies,
whatever w is, and followers apply entries immediately. So if w is below a majority, a new leader may lack acknowledged
writes. The old leader discards them when it learns about the new one, and a note reports each lost write.

With ``confirmed_reads``, a read is Raft's ReadIndex (Ongaro, "Consensus: Bridging Theory and Practice", 6.4), as in
etcd: the leader answers once a majority has replied to a new heartbeat, and has its log up to the read.

A node that has lost its disk only follows until a leader has sent it the log again: it neither leads nor votes.

A *ballot* is a term with its leader. A node's *disk* is a number, which begins at 1 and grows with each lost disk.
A *placement* has the members, and an *epoch* numbers it. While the members change, there's an old and a new one.
"""

from collections.abc import Mapping
from typing import Any, Literal

from msgspec import UNSET

from engine.cluster import ClientReply, ClientRequest, Invocation, Role, Timer, handles, handles_refusal
from engine.model.changes import kept_instead
from engine.model.settings import Settings, majority
from engine.model.units import Us
from engine.model.values import Record, Siblings, Version
from engine.protocols.leader.log import NO_BALLOT, Append, AppendReply, Ballot, CatchUp, LogEntry, LogNode
from engine.protocols.leader.reconfiguration import Confirmations
from engine.protocols.tally import Quorum, TalliedOperation, Tally

HEARTBEATS = 4
"""The number of heartbeats in the time after which followers replace a silent leader."""


class LeaderTimeout(Timer, frozen=True, gc=False):
    """The followers have had enough time to acknowledge a write, or to confirm a read."""

    operation: str


class HeartbeatDue(Timer, frozen=True, gc=False):
    """Time for the leader's next heartbeat."""


class ElectionDue(Timer, frozen=True, gc=False):
    """The leader has been silent for too long."""


class ConfirmationDue(Timer, frozen=True, gc=False):
    """Time to ask the followers again to confirm a change of members."""


class LeaderOperation(TalliedOperation, eq=False, kw_only=True):
    """An operation that waits for followers. A follower has its ``records`` if its log has this ``length``.

    For a read, a follower only counts if it has also ``confirmed`` the leader since the read began.
    """

    records: Siblings
    length: int
    confirmed: tuple[str, ...] = ()

    @property
    def result(self) -> Siblings:
        return self.records if self.type.writes or self.code in ("pending", "quorum_reached") else ()

    def acknowledge(self, node: str, at_us: Us) -> bool:
        """Count a node that has the records. Return False if it was already counted."""
        is_new = self.tally.count(node, positive=True)
        if is_new:
            self.add_answer(node, at_us, 1, self.type.reply_kind, self.records)
        return is_new


class Leadership(Role):
    """A node as leader or follower.

    ``leader`` is the node that it believes to lead. Two nodes may both believe that they lead.
    """

    host: LogNode

    def __init__(self, host: LogNode, shared_counter: dict[str, int], earlier_versions: Mapping[str, int]) -> None:
        super().__init__(host)
        self._shared_counter = shared_counter
        # The last version of each key before the cluster had a leader.
        self._earlier_versions = earlier_versions
        self.role: Literal["leader", "follower", "candidate"] = "follower"
        self.leader: str | None = None
        # For each follower, how much of the log it was sent, how much it is known to have, and on which disk.
        self._sent: dict[str, int] = {}
        self._matched: dict[str, int] = {}
        self._disks: dict[str, int] = {}
        self._waiting: dict[str, LeaderOperation] = {}
        # The last operation that was OK. The picture shows its late answers.
        self._last_ok: tuple[LeaderOperation, ...] = ()
        self.confirmations = Confirmations(host.id, 0)

    def describe(self) -> dict[str, Any]:
        host = self.host
        ballot = host.storage.ballot
        # Until it learns about a newer ballot, its disk says that it leads.
        role = "leader" if not host.up and self._has_own_ballot else self.role
        fields = {"role": role, "term": ballot.term}
        if role == "follower" and ballot.leader not in ("", host.id):
            fields["leader"] = ballot.leader
        return fields

    @property
    def _has_own_ballot(self) -> bool:
        """Whether the newest ballot that it knows names this node, with the disk that it has now."""
        storage = self.host.storage
        return storage.ballot.leader == self.host.id and storage.ballot.disk == storage.disk

    def inspect(self) -> dict[str, Any]:
        return {"log": len(self._log), "term": self.host.storage.ballot.term, "leader": self.leader}

    @property
    def _log(self) -> list[LogEntry]:
        return self.host.storage.log

    @property
    def others(self) -> list[str]:
        """The other nodes that get the log, including those that are joining or leaving."""
        nodes = dict.fromkeys(node for placement in self.host.placements for node in placement.members)
        return [node for node in nodes if node != self.host.id]

    # Starting, stopping, and changing the leader

    def start(self) -> None:
        """Lead or follow, as the disk says. With automatic failover, a leader restarts as a follower."""
        storage = self.host.storage
        is_setup = self.out.now_us == self.host.set_up_us and storage.disk == storage.first_disk
        if is_setup and storage.ballot == NO_BALLOT:
            # The first leader is part of the setup, as in a configuration file.
            storage.ballot = Ballot(term=1, leader=self.host.members[0], disk=1)
        if self._has_own_ballot and (is_setup or not self.host.settings.failover_us):
            # A leader that restarts still believes that it leads, because it doesn't know better.
            self._become_leader(storage.ballot)
        else:
            self._follow()
            if not is_setup:
                self.gossip()

    def stop(self) -> None:
        self.role = "follower"
        self.leader = None
        self._sent = {}
        self._matched = {}
        self._disks = {}
        self._waiting = {}
        self._last_ok = ()

    def configured(self, before: Settings) -> None:
        if before.election_timeout_us != self.host.settings.election_timeout_us and self.host.up:
            self.restart_timer()
        if self._is_reconfiguring and self.confirmations.epoch != self.host.placements[-1].epoch:
            self._collect_confirmations()
            self.send_log_to_all()

    def lead(self, ballot: Ballot) -> None:
        """Become the leader, and notify all other nodes."""
        self._become_leader(ballot)
        self.out.note("leads", node=self.host.id, term=ballot.term, entries=len(self._log))
        self.send_log_to_all()
        self.host.show()

    def _become_leader(self, ballot: Ballot) -> None:
        self.host.storage.ballot = ballot
        self.host.storage.is_recovering = False
        self.role = "leader"
        self.leader = self.host.id
        self._sent = dict.fromkeys(self.others, len(self._log))
        self._matched = dict.fromkeys(self.others, 0)
        self.restart_timer()
        self._collect_confirmations()

    def _follow(self) -> None:
        leader = self.host.storage.ballot.leader
        self.role = "follower"
        self.leader = leader if leader in self.others else None
        self._sent = {}
        self._matched = {}
        self._last_ok = ()
        self.restart_timer()

    def adopt(self, ballot: Ballot) -> None:
        """Follow the leader of a newer ballot. During an election, it names no leader."""
        was_leader = self.role == "leader"
        self.host.storage.ballot = ballot
        self._follow()
        if was_leader:
            if self.leader:
                self.out.note("steps_down", node=self.host.id, leader=ballot.leader, term=ballot.term)
            for operation in list(self._waiting.values()):
                self._conclude(operation, "leader_changed")
        self.host.show()

    # Heartbeats, and changes of members

    def restart_timer(self) -> None:
        """With automatic failover, wait for the next heartbeat to be due, or for a sign of the leader."""
        self.out.cancel(HeartbeatDue, ElectionDue)
        failover_us = self.host.settings.failover_us
        if failover_us and self.role == "leader":
            self.out.wake_after(max(1, failover_us // HEARTBEATS), HeartbeatDue())
        elif failover_us:
            timeout_us = self.host.settings.election_timeout_us
            # Nodes wait for different times, so that they rarely become candidates together.
            self.out.wake_within(timeout_us, timeout_us, ElectionDue(), "election")

    @handles(HeartbeatDue)
    def on_heartbeat_due(self, timer: HeartbeatDue) -> None:
        self.send_log_to_all()
        self.restart_timer()

    @property
    def _is_reconfiguring(self) -> bool:
        return len(self.host.placements) > 1 and self.role == "leader"

    def _collect_confirmations(self) -> None:
        """Begin a new count of the followers that confirm a change of members. During one, plan to ask them again."""
        self.confirmations = Confirmations(self.host.id, self.host.placements[-1].epoch)
        self.out.cancel(ConfirmationDue)
        if self._is_reconfiguring:
            self.out.wake_after(self.host.settings.handoff_every_us, ConfirmationDue())

    @handles(ConfirmationDue)
    def on_confirmation_due(self, timer: ConfirmationDue) -> None:
        self.send_log_to_all()
        self.out.wake_after(self.host.settings.handoff_every_us, timer)

    def expects(self, timer: Timer) -> bool:
        if isinstance(timer, LeaderTimeout):
            return timer.operation in self._waiting
        if isinstance(timer, ConfirmationDue):
            return self._is_reconfiguring
        return bool(self.host.settings.failover_us)

    # Client requests

    @handles(ClientRequest)
    def on_client_request(self, client: str, request: ClientRequest) -> None:
        """Answer a read from the disk, redirect the client, or begin an operation that needs the followers."""
        may_read = self.role == "leader" or (request.anyone and not self.host.is_joining)
        needs_followers = request.writes or (self.host.settings.confirmed_reads and not request.anyone)
        if may_read and not needs_followers:
            self.out.send(client, request.reply(self.host.storage.records.get(request.key, ())))
        elif self.role != "leader":
            redirect = ClientReply(operation=request.operation, key=request.key, code="not_leader", leader=self.leader)
            self.out.send(client, redirect)
        elif request.operation in self._waiting:
            return  # It's a retry of an operation in progress.
        elif request.writes:
            self._write(client, request)
        else:
            self._begin_confirmed_read(client, request)

    def _begin_confirmed_read(self, client: str, request: ClientRequest) -> None:
        """Begin a read that returns what the log has now, once it's sure that this log is the newest and will stay."""
        host = self.host
        log = self._log
        now_us = self.out.now_us
        if log and log[-1].ballot != host.storage.ballot:
            # An earlier leader's entries are only safe once a majority has an entry of this one (Raft, 5.4.2).
            log.append(LogEntry(host.storage.ballot, "", log[-1].record))
        tally = Tally(tuple(Quorum(placement.members, majority(placement.n)) for placement in host.placements))
        invocation = request.invocation(client, host.settings, now_us)
        records = host.storage.records.get(request.key, ())
        read = LeaderOperation(*invocation, records=records, length=len(log), tally=tally)

        self.out.note("leader_confirms", node=host.id, operation=read.id, needed=tally.needed)
        self._wait(read)
        for node in self.others:
            self._send_log(node, read.id)
        read.acknowledge(host.id, now_us)
        if not self._settle(read):
            read.show_at(host)

    def _log_write(self, request: ClientRequest) -> Record:
        """Add a write to the log, unless it's a retry that is already there. Return its record."""
        key = request.key
        ballot = self.host.storage.ballot
        stored = self.host.storage.records.get(key)
        earlier_entries = [entry for entry in self._log if entry.record.write == request.operation]
        if earlier_entries:
            entry = earlier_entries[-1]
            if entry.ballot != ballot:
                # Copies of an earlier leader's entry don't make it safe (Raft, 5.4.2). So add an entry of this leader
                # that changes nothing. A follower that has this one has both.
                self._log.append(LogEntry(ballot, key, stored[-1] if stored else entry.record))
                self._apply({key})
            return entry.record

        record = request.record(self._next_version(key))
        self._log.append(LogEntry(ballot, key, record))
        self._apply({key})
        return record

    def _next_version(self, key: str) -> Version:
        """Count on from the key's version on this node, or from the shared counter if the cluster has one."""
        storage = self.host.storage
        stored = storage.records.get(key)
        issued = self._shared_counter if self.host.settings.versions == "counter" else self._earlier_versions
        counter = max(stored[-1].version.counter if stored else 0, issued.get(key, 0)) + 1
        self._shared_counter[key] = max(counter, self._shared_counter.get(key, 0))
        # A node that leads again may repeat a number, and after it has lost its disk, even a term.
        tie = (storage.ballot.term, storage.disk) if storage.ballot.term > 1 else ()
        return Version(counter, self.host.id, tie)

    def _write(self, client: str, request: ClientRequest) -> None:
        """Log a write, send it to the followers, and wait until w nodes have it."""
        host = self.host
        now_us = self.out.now_us
        record = self._log_write(request)

        invocation = request.invocation(client, host.settings, now_us)
        own_w = Invocation(*invocation).quorum
        quorums = [Quorum(placement.members, min(own_w or placement.w, placement.n)) for placement in host.placements]
        write = LeaderOperation(*invocation, records=(record,), length=len(self._log), tally=Tally(tuple(quorums)))
        self._note_record("leader_accepts", request.key, record, needed=write.tally.needed)
        self._wait(write)

        for node in self.others:
            self._send_log(node)
            if self._matched.get(node, 0) >= write.length:
                write.acknowledge(node, now_us)  # It has the entry from an earlier attempt.
        write.acknowledge(host.id, now_us)
        if not self._settle(write):
            write.show_at(host)

    def _wait(self, operation: LeaderOperation) -> None:
        """Wait for the followers, until the operation times out."""
        self._waiting[operation.id] = operation
        operation.extension_us = operation.settings.crossing_us()
        self.out.wake_after(operation.settings.timeout_us, LeaderTimeout(operation.id))

    def _note_record(self, code: str, key: str, record: Record, **facts: int) -> None:
        node = self.host.id
        counter = record.version.counter
        self.out.note(code, node=node, operation=record.write, key=key, value=record.value, counter=counter, **facts)

    def _settle(self, operation: LeaderOperation) -> bool:
        """Answer the client if an operation has just reached its quorum. Return whether it has."""
        if not operation.pending or operation.tally.verdict != "reached":
            return False
        self._conclude(operation, "quorum_reached")
        self._last_ok = (operation,)
        return True

    def _conclude(self, operation: LeaderOperation, code: str) -> None:
        del self._waiting[operation.id]
        operation.conclude(code, self.out.now_us)
        operation.show_at(self.host)
        self.out.send(operation.client, operation.reply())

    @handles(LeaderTimeout)
    def on_leader_timeout(self, timer: LeaderTimeout) -> None:
        operation = self._waiting[timer.operation]
        if not operation.extends(timer, self.out):
            self._conclude(operation, "timeout")

    # The log, on the leader

    def send_log_to_all(self) -> None:
        for node in self.others:
            self._send_log(node)

    def _send_log(self, node: str, read: str | None = None) -> None:
        """Send a follower the entries that it hasn't been sent. An empty message is still a heartbeat."""
        sent = min(self._sent.get(node, 0), len(self._log))
        after = self._log[sent - 1].ballot if sent else NO_BALLOT
        entries = tuple(self._log[sent:])
        self._sent[node] = len(self._log)
        last_write = entries[-1].record.write if entries and entries[-1].key else None
        append = Append(
            operation=read or last_write,
            ballot=self.host.storage.ballot,
            index=sent,
            after=after,
            entries=entries,
            disk=self._disks.get(node, 1),
            epoch=self.host.placements[-1].epoch,
        )
        self.out.send(node, append)

    def _is_on_known_disk(self, node: str, disk: int) -> bool:
        """Return False if a follower's message is about another disk. If that's a new one, send it the whole log."""
        known_disk = self._disks.get(node, 1)
        if disk > known_disk:
            self._disks[node] = disk
            self._sent[node] = 0
            self._matched[node] = 0
            self._send_log(node)
        return disk == known_disk

    @handles(AppendReply)
    def on_append_reply(self, source: str, reply: AppendReply) -> None:
        """Step down for a newer ballot, resend entries that didn't fit, or count the follower for what it now has."""
        if reply.ballot > self.host.storage.ballot:
            self.adopt(reply.ballot)
            self.gossip()
        is_current = self.role == "leader" and reply.ballot == self.host.storage.ballot
        if not is_current or not self._is_on_known_disk(source, reply.disk):
            return

        operations = [*self._last_ok, *self._waiting.values()]
        for operation in operations:
            if operation.id == reply.operation:
                operation.confirmed += (source,)
        if not reply.accepted:
            self._sent[source] = reply.matched
            self._send_log(source)
            for operation in self._waiting.values():
                operation.extension_us += self.host.settings.crossing_us()
            return
        self._matched[source] = max(self._matched.get(source, 0), reply.matched)
        self.confirmations.add(source, reply.epoch)
        for operation in operations:
            has_entries = operation.length <= reply.matched
            is_confirmed = operation.type.writes or source in operation.confirmed
            is_counted = has_entries and is_confirmed and operation.acknowledge(source, self.out.now_us)
            if is_counted and not self._settle(operation):
                operation.show_answer_at(self.host)

    @handles_refusal(Append)
    def on_refused_append(self, source: str, append: Append) -> None:
        """The follower is down. Next time, send everything that it isn't known to have."""
        self._sent[source] = min(self._sent.get(source, 0), self._matched.get(source, 0))

    @handles(CatchUp)
    def on_catch_up(self, source: str, request: CatchUp) -> None:
        """Adopt a newer ballot. If this node still leads, send the follower the entries after those that it has."""
        if request.ballot > self.host.storage.ballot:
            self.adopt(request.ballot)
        if self.role == "leader" and self._is_on_known_disk(source, request.disk):
            self._sent[source] = request.length
            self._send_log(source)

    # The log, on a follower

    def gossip(self) -> None:
        """Ask the leader for missed entries, or ask all nodes if the leader is unknown. A leader sends its own log."""
        if self.role == "leader":
            self.send_log_to_all()
            return
        storage = self.host.storage
        self.out.note("recovers" if storage.is_recovering else "catches_up", node=self.host.id, entries=len(self._log))
        targets = [self.leader] if self.leader else self.others
        for node in targets:
            self.out.send(node, CatchUp(ballot=storage.ballot, length=len(self._log), disk=storage.disk))

    @handles(Append)
    def on_append(self, source: str, append: Append) -> None:
        storage = self.host.storage
        entry = next((entry for entry in reversed(append.entries) if entry.key), None)
        before = storage.records.get(entry.key, ()) if entry else ()
        accepted, matched = self._append(append)
        # Entries that others have overtaken are in the log already.
        has_kept = entry is not None and accepted and storage.records.get(entry.key) == before
        reply = AppendReply(
            operation=append.operation,
            ballot=storage.ballot,
            accepted=accepted,
            matched=matched,
            disk=storage.disk,
            epoch=append.epoch,
            kept=kept_instead(entry.key, before, (entry.record,)) if entry and has_kept else UNSET,
        )
        self.out.send(source, reply)

    def _append(self, append: Append) -> tuple[bool, int]:
        """Follow the sender. Return whether its entries fit this log, and how much of the log may match its own."""
        storage = self.host.storage
        log = self._log
        index = append.index
        if append.ballot < storage.ballot:
            return False, 0  # The sender has been replaced.
        if append.ballot > storage.ballot or self.leader != append.ballot.leader:
            self.adopt(append.ballot)
        self.restart_timer()

        has_previous_entry = index == 0 or (index <= len(log) and log[index - 1].ballot == append.after)
        if not has_previous_entry:
            return False, min(len(log), index - 1)

        matched = index + len(append.entries)
        self._store_entries(index, append.entries)
        # A leader always sends everything that it has. So it lacks any older entries beyond that.
        if matched < len(log) and log[matched].ballot < append.ballot:
            self._apply(self._discard_entries(matched))
        # Entries that were sent to an earlier disk may be old, and lack what that disk has acknowledged since.
        if append.disk == storage.disk:
            storage.is_recovering = False
        return True, matched

    def _store_entries(self, index: int, entries: tuple[LogEntry, ...]) -> None:
        """Put the leader's entries into the log from ``index``. A conflicting entry goes, with all that follow it."""
        changed_keys: set[str] = set()
        for place, entry in enumerate(entries, index):
            if place < len(self._log):
                if self._log[place].ballot == entry.ballot:
                    continue
                changed_keys |= self._discard_entries(place)
            self._log.append(entry)
            changed_keys.add(entry.key)
        self._apply(changed_keys)

    def _discard_entries(self, place: int) -> set[str]:
        """Discard entries that the leader lacks, even acknowledged ones. Return their keys."""
        lost = [entry for entry in self._log[place:] if entry.key]
        del self._log[place:]
        for entry in lost:
            self._note_record("write_lost", entry.key, entry.record)
        return {entry.key for entry in lost}

    def _apply(self, keys: set[str]) -> None:
        """Update the records of these keys to match the log."""
        newest: dict[str, Record] = {}
        for entry in reversed(self._log):
            if entry.key in keys and entry.key not in newest:
                newest[entry.key] = entry.record
                if len(newest) == len(keys):
                    break
        for key in sorted(keys - {""}):  # An entry without a key only marks the start of a term.
            records = (newest[key],) if key in newest else ()
            if self.host.storage.records.get(key, ()) != records:
                self.host.store(key, records)
