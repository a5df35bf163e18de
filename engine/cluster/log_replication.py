"""A single leader accepts all writes and puts them in order. The other nodes follow its log.

The log is replicated as in Raft (Ongaro and Ousterhout 2014, 5.3). But a write is acknowledged once it has w copies,
whatever w is, and followers apply entries immediately. So if w is below a majority, a new leader may lack acknowledged
writes. The old leader discards them when it learns about the new one, and a note reports each lost write.

A node that has lost its disk only follows until a leader has sent it the log again: it neither leads nor votes.
"""

from typing import TYPE_CHECKING, Literal

from engine.cluster.actor import Role, Timer
from engine.cluster.coordinator import coordination
from engine.cluster.messages import Append, AppendReply, CatchUp, ClientReply, ClientRequest
from engine.cluster.operation import QuorumOperation
from engine.cluster.quorum import Quorum, Tally
from engine.cluster.storage import NO_BALLOT, Ballot, LogEntry
from engine.operations import OPERATION_TYPES
from engine.settings import Settings
from engine.values import Record, Siblings, Version

if TYPE_CHECKING:
    from engine.cluster.replica import Replica


class LeaderTimeout(Timer, frozen=True, gc=False):
    """The followers have had enough time to acknowledge a write."""

    operation: str


class Leadership(Role):
    """A node as leader or follower.

    ``leader`` is the node that it believes to lead. Two nodes may both believe that they lead.
    """

    host: "Replica"

    def __init__(self, host: "Replica") -> None:
        super().__init__(host)
        self.role: Literal["leader", "follower", "candidate"] = "follower"
        self.leader: str | None = None
        # For each follower, how much of the log it was sent, how much it is known to have, and on which disk.
        self._sent: dict[str, int] = {}
        self._matched: dict[str, int] = {}
        self._disks: dict[str, int] = {}
        # Writes that wait for followers, by ID, each with the length of the log that a follower has to have.
        self._waiting: dict[str, tuple[int, QuorumOperation]] = {}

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
        self._start(is_setup=self.out.now_us == 0 and self.host.storage.disk == 1)

    def _start(self, *, is_setup: bool) -> None:
        if self.host.settings.strategy != "leader":
            return
        storage = self.host.storage
        if is_setup and storage.ballot == NO_BALLOT:
            # The first leader is part of the setup, as in a configuration file.
            storage.ballot = (1, self.host.members[0], 1)
        if storage.ballot[1:] == (self.host.id, storage.disk) and (is_setup or not self.host.settings.failover_us):
            # A leader that restarts still believes that it leads, because it doesn't know better.
            self._take_the_lead(storage.ballot)
        else:
            self._follow()
            if not is_setup:
                self.catch_up()

    def stop(self) -> None:
        self.role, self.leader = "follower", None
        self._sent, self._matched, self._disks, self._waiting = {}, {}, {}, {}

    def configured(self, before: Settings) -> None:
        if before.strategy != self.host.settings.strategy and self.host.up:
            self.stop()
            self._start(is_setup=True)
            self.host.show()

    def lead(self, ballot: Ballot) -> None:
        """Become the leader, and notify all other nodes."""
        self._take_the_lead(ballot)
        self.out.note("leads", node=self.host.id, term=ballot[0], entries=len(self._log))
        self.tell_all()
        self.host.show()

    def _take_the_lead(self, ballot: Ballot) -> None:
        self.host.storage.ballot, self.host.storage.is_recovering = ballot, False
        self.role, self.leader = "leader", self.host.id
        self._sent = {node: len(self._log) for node in self.others}
        self._matched = dict.fromkeys(self.others, 0)
        self.host.election.begin_heartbeats()
        self.host.reconfiguration.begin()

    def _follow(self) -> None:
        leader = self.host.storage.ballot[1]
        self.role, self.leader = "follower", leader if leader in self.others else None
        self._sent, self._matched = {}, {}
        self.host.election.wait_for_leader()

    def adopt(self, ballot: Ballot) -> None:
        """Follow the leader of a newer ballot. During an election, it names no leader."""
        led = self.role == "leader"
        self.host.storage.ballot = ballot
        self._follow()
        if led:
            if self.leader:
                self.out.note("steps_down", node=self.host.id, leader=ballot[1], term=ballot[0])
            for _, operation in list(self._waiting.values()):
                self._conclude(operation, "leader_changed")
        self.host.show()

    # Client requests

    def take(self, client: str, request: ClientRequest) -> None:
        operation, key = request.operation, request.key
        assert operation is not None and key is not None
        may_read = self.role == "leader" or (request.anyone and not self.host.is_joining)
        if may_read and not OPERATION_TYPES[request.kind].writes:
            self._reply(client, operation, key, "quorum_reached", self.host.storage.records.get(key, ()))
        elif self.role != "leader":
            self.out.send(client, ClientReply(operation=operation, key=key, code="not_leader", leader=self.leader))
        elif operation not in self._waiting:
            self._write(client, request)

    def _write(self, client: str, request: ClientRequest) -> None:
        assert request.operation is not None and request.key is not None and request.value is not None
        settings = self.host.settings
        operation = QuorumOperation(
            request.operation, client, request.kind, request.key, request.value, settings, (), None, self.out.now_us
        )
        own = request.own_quorum(settings)
        quorums = tuple(Quorum(one.members, min(own or one.w, one.n)) for one in self.host.placements)
        operation.begin_round("put", 1, Tally(quorums), self.out.now_us)
        # This may be a retry of a write that is already in the log.
        known = [entry for entry in self._log if entry.record.write == request.operation]
        operation.record = known[-1].record if known else self._next_record(request)
        if not known or known[-1].ballot != self.host.storage.ballot:
            # Copies of an earlier leader's entry don't make it safe (Raft, 5.4.2). So add an entry of this leader that
            # changes nothing. A follower that has this one has both.
            records = self.host.storage.records
            record = records[request.key][-1] if known else operation.record
            self._log.append(LogEntry(self.host.storage.ballot, request.key, record))
            self._apply({request.key})
        place = len(self._log)
        self.out.note(
            "leader_takes",
            node=self.host.id,
            operation=operation.id,
            key=request.key,
            value=request.value,
            counter=operation.record.version.counter,
            needed=operation.tally.needed,
        )
        self._waiting[operation.id] = place, operation
        self.out.wake_after(operation.settings.timeout_us, LeaderTimeout(operation.id))
        for node in self.others:
            self._tell(node)
            if self._matched.get(node, 0) >= place:
                operation.answer(node, "ack", 1, (), self.out.now_us)
        operation.answer(self.host.id, "ack", 1, (), self.out.now_us)
        self._settle(operation)

    def _next_record(self, request: ClientRequest) -> Record:
        assert request.operation is not None and request.key is not None and request.value is not None
        held = self.host.storage.records.get(request.key)
        version = Version(held[-1].version.counter + 1 if held else 1, self.host.id)
        return Record(request.value, version, request.operation)

    def _settle(self, operation: QuorumOperation) -> None:
        if operation.tally.verdict == "reached":
            self._conclude(operation, "quorum_reached")
        else:
            self._show(operation)

    def _conclude(self, operation: QuorumOperation, code: str) -> None:
        del self._waiting[operation.id]
        operation.conclude(code, self.out.now_us)
        self._show(operation)
        self._reply(operation.client, operation.id, operation.key, code, operation.result)

    def _reply(self, client: str, operation: str, key: str, code: str, records: Siblings) -> None:
        self.out.send(client, ClientReply(operation=operation, key=key, code=code, records=records))

    def _show(self, operation: QuorumOperation) -> None:
        self.out.show(f"{operation.id}@{self.host.id}", coordination(self.host.id, operation))

    def expects(self, timer: LeaderTimeout) -> bool:
        return timer.operation in self._waiting

    def on_leader_timeout(self, timer: LeaderTimeout) -> None:
        _, operation = self._waiting[timer.operation]
        self._conclude(operation, "timeout")

    # The log, on the leader

    def tell_all(self) -> None:
        for node in self.others:
            self._tell(node)

    def _tell(self, node: str) -> None:
        """Send a follower the entries that it hasn't been sent. An empty message is still a heartbeat."""
        sent = min(self._sent.get(node, 0), len(self._log))
        after = self._log[sent - 1].ballot if sent else NO_BALLOT
        entries = tuple(self._log[sent:])
        self._sent[node] = len(self._log)
        ballot, disk, epoch = self.host.storage.ballot, self._disks.get(node, 1), self.host.placements[-1].epoch
        self.out.send(node, Append(ballot=ballot, index=sent, after=after, entries=entries, disk=disk, epoch=epoch))

    def _is_on_known_disk(self, node: str, disk: int) -> bool:
        """Return False if a follower's message is about another disk. If that's a new one, send it the whole log."""
        known = self._disks.get(node, 1)
        if disk > known:
            self._disks[node], self._sent[node], self._matched[node] = disk, 0, 0
            self._tell(node)
        return disk == known

    def on_append_reply(self, source: str, reply: AppendReply) -> None:
        if reply.ballot > self.host.storage.ballot:
            self.adopt(reply.ballot)
            self.catch_up()
        is_current = self.role == "leader" and reply.ballot == self.host.storage.ballot
        if not is_current or not self._is_on_known_disk(source, reply.disk):
            return
        if not reply.taken:
            self._sent[source] = reply.matched
            self._tell(source)
            return
        self._matched[source] = max(self._matched.get(source, 0), reply.matched)
        self.host.reconfiguration.confirm(source, reply.epoch)
        for place, operation in list(self._waiting.values()):
            if place <= reply.matched and operation.answer(source, "ack", 1, (), self.out.now_us):
                self._settle(operation)

    def on_refused_append(self, source: str, append: Append) -> None:
        self._sent[source] = min(self._sent.get(source, 0), self._matched.get(source, 0))

    def on_catch_up(self, source: str, ask: CatchUp) -> None:
        if ask.ballot > self.host.storage.ballot:
            self.adopt(ask.ballot)
        if self.role == "leader" and self._is_on_known_disk(source, ask.disk):
            self._sent[source] = ask.length
            self._tell(source)

    # The log, on a follower

    def catch_up(self) -> None:
        """Ask the leader for missed entries, or ask all nodes if the leader is unknown. A leader sends its own log."""
        if self.role == "leader":
            self.tell_all()
            return
        storage = self.host.storage
        self.out.note("recovers" if storage.is_recovering else "catches_up", node=self.host.id, entries=len(self._log))
        for node in [self.leader] if self.leader else self.others:
            self.out.send(node, CatchUp(ballot=storage.ballot, length=len(self._log), disk=storage.disk))

    def on_append(self, source: str, append: Append) -> None:
        storage = self.host.storage
        taken, matched = self._append(append) if append.ballot >= storage.ballot else (False, 0)
        reply = AppendReply(ballot=storage.ballot, taken=taken, matched=matched, disk=storage.disk, epoch=append.epoch)
        self.out.send(source, reply)

    def _append(self, append: Append) -> tuple[bool, int]:
        """Follow the sender. Return whether its entries fit this log, and how much of the log may match its own."""
        storage, log, index = self.host.storage, self._log, append.index
        if append.ballot > storage.ballot or self.leader != append.ballot[1]:
            self.adopt(append.ballot)
        self.host.election.wait_for_leader()
        if index and (len(log) < index or log[index - 1].ballot != append.after):
            return False, min(len(log), index - 1)
        matched = index + len(append.entries)
        self._take_entries(index, append.entries)
        # A leader always sends everything that it has. So it lacks any older entries beyond that.
        if matched < len(log) and log[matched].ballot < append.ballot:
            self._apply(self._give_up(matched))
        # Entries that were sent to an earlier disk may be old, and lack what that disk has acknowledged since.
        if append.disk == storage.disk:
            storage.is_recovering = False
        return True, matched

    def _take_entries(self, index: int, entries: tuple[LogEntry, ...]) -> None:
        touched: set[str] = set()
        for place, entry in enumerate(entries, index):
            if place < len(self._log):
                if self._log[place].ballot == entry.ballot:
                    continue
                touched |= self._give_up(place)
            self._log.append(entry)
            touched.add(entry.key)
        self._apply(touched)

    def _give_up(self, place: int) -> set[str]:
        """Discard entries that the leader lacks, even acknowledged ones. Return their keys."""
        lost = self._log[place:]
        del self._log[place:]
        for entry in lost:
            self.out.note(
                "write_lost",
                node=self.host.id,
                operation=entry.record.write,
                key=entry.key,
                value=entry.record.value,
                counter=entry.record.version.counter,
            )
        return {entry.key for entry in lost}

    def _apply(self, keys: set[str]) -> None:
        """Update the records of these keys to match the log."""
        newest: dict[str, Record] = {}
        for entry in reversed(self._log):
            if entry.key in keys and entry.key not in newest:
                newest[entry.key] = entry.record
                if len(newest) == len(keys):
                    break
        records = self.host.storage.records
        for key in sorted(keys):
            held = (newest[key],) if key in newest else ()
            if records.get(key, ()) != held:
                records.pop(key, None)
                if held:
                    records[key] = held
                self.host.show_record(key)

    handlers = {  # noqa: RUF012
        Append: on_append,
        AppendReply: on_append_reply,
        CatchUp: on_catch_up,
    }
    refusals = {Append: on_refused_append}  # noqa: RUF012
    timers = {LeaderTimeout: on_leader_timeout}  # noqa: RUF012
