"""Explain each read. The page only puts these reports into words.

A report compares a read with recent writes of its key: whether it returned them, whether the quorums had to overlap,
and why a node replied without one.
"""

from collections import defaultdict, deque
from collections.abc import Callable

from msgspec import UNSET, Struct, structs

from engine.checks.copies import CopyTracker
from engine.checks.forgetting import Lineup, Needed
from engine.checks.overlap import CountedAnswers, QuorumTracker
from engine.checks.stale_reads import FinishedRead, LiveStaleReads
from engine.cluster import has_siblings
from engine.kernel.journal import OPERATIONS_KEPT
from engine.kernel.packing import Packed, packed, unpacked
from engine.model.changes import (
    Answer,
    Change,
    ComparedWrite,
    LackCause,
    MessageState,
    NoteState,
    OperationState,
    ReadReportState,
    Relation,
    StaleReadState,
)
from engine.model.operations import TOMBSTONE, reads, writes
from engine.model.units import Us
from engine.model.values import Version

# Only this many of the latest writes can be explained.
WRITES_KEPT = 500
# A report has at most this many of the writes since the previous read.
UNREAD_MAX = 3

MISSED: tuple[Relation, ...] = ("missed", "outranked", "inversion", "expired")


class _ReportedWrite(Struct, frozen=True, gc=False):
    """A write. Once it has ended, ``quorum`` has its acknowledgments. ``ok_us`` is when it got OK."""

    value: str | None
    version: Version | None = None
    ok_us: Us | None = None
    quorum: CountedAnswers | None = None


class _ReportedRead(Struct):
    """A read, with the time at which each node first sent a reply. The other fields are set when it ends."""

    replied_us: dict[str, Us] = {}
    quorum: CountedAnswers | None = None
    unread_writes: tuple[str, ...] = ()

    def reply_us(self, node: str) -> Us:
        """Return when a node of its quorum replied. A coordinator's own reply is no message, and takes no time."""
        assert self.quorum
        arrived_us = self.quorum.answers[node].at_us
        return min(arrived_us, self.replied_us.get(node, arrived_us))


class LiveReadReports:
    """Judge and explain the reads of a run while it continues. It needs all changes from the start, in order."""

    def __init__(self) -> None:
        self._stale_reads = LiveStaleReads()
        self._quorums = QuorumTracker()
        self._copies = CopyTracker()
        self._writes = Lineup[_ReportedWrite]()
        # These stay for a while after they end, because a read may be judged again.
        self._reads = Lineup[_ReportedRead]()
        # By key: the writes that have begun since the last read ended.
        self._unread: defaultdict[str, list[str]] = defaultdict(list)
        self._in_progress: set[str] = set()
        self._latest: deque[Change | Packed[Change]] = deque(maxlen=2 * OPERATIONS_KEPT)

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, with a ``read_report`` after each OK read, and its ``stale_read`` if it has one."""
        watched: list[Change] = []
        for change in changes:
            watched.append(change)
            self._copies.observe(change)
            state = change.fields
            if type(state) is MessageState:
                if state.role == "reply" and state.operation in self._reads.entries:
                    self._reads.entries[state.operation].replied_us.setdefault(state.source, state.sent_us)
                continue
            if type(state) is NoteState:
                continue
            self._quorums.observe(change)
            if type(state) is OperationState:
                self._observe_operation(change.id, state)
            for read in self._stale_reads.observe(change):
                findings = [Change(change.at_us, found.kind, read.operation.id, found) for found in self._explain(read)]
                self._latest += findings
                watched += findings
        return watched

    def present(self) -> list[Change]:
        """Return what's known about the latest reads, at least as many as a snapshot has operations."""
        return list({(change.kind, change.id): change for change in map(unpacked, self._latest)}.values())

    @property
    def write_count(self) -> int:
        """How many writes it remembers."""
        return self._stale_reads.write_count

    def forget(self, needed: Needed) -> None:
        """Forget the operations that no later report can be about."""
        for writes_of_key in self._unread.values():
            needed.operations.update(writes_of_key)
        needed.operations.update(self._stale_reads.operations_in_use())
        for read_id, read in [*self._reads.entries.items()]:
            if read_id in needed.operations:
                needed.operations.update(read.unread_writes)
            else:
                self._reads.forget(read_id)
        for write_id in self._writes.entries.keys() - needed.operations:
            self._forget_write(write_id)
        self._stale_reads.forget(needed)

    def keep_findings(self, is_shown: Callable[[str], bool]) -> None:
        """Compress what ``present`` returns, and drop that of the operations which a late viewer no longer gets."""
        shown = [finding for finding in self._latest if is_shown(unpacked(finding).id)]
        self._latest = deque(packed(shown), self._latest.maxlen)

    def _observe_operation(self, operation_id: str, state: OperationState) -> None:
        if state.outcome == "pending" and operation_id not in self._in_progress:
            self._in_progress.add(operation_id)
            self._begin(operation_id, state)
        if operation_id not in self._in_progress:
            return
        if operation_id in self._writes.entries:
            self._writes.entries[operation_id] = _ReportedWrite(state.value, state.version)
        if state.outcome != "pending":
            self._end(operation_id, state)
            self._in_progress.remove(operation_id)
            self._quorums.forget(operation_id)

    def _begin(self, operation_id: str, state: OperationState) -> None:
        if reads(state.type):
            self._reads.append(operation_id, _ReportedRead())
            if oldest := self._reads.oldest_beyond(WRITES_KEPT):
                self._reads.forget(oldest)
            return
        self._writes.append(operation_id, _ReportedWrite(state.value))
        self._copies.follow(operation_id)
        self._unread[state.key] = [*self._unread[state.key], operation_id][-UNREAD_MAX:]
        if oldest := self._writes.oldest_beyond(WRITES_KEPT):
            self._forget_write(oldest)

    def _end(self, operation_id: str, state: OperationState) -> None:
        if read := self._reads.entries.get(operation_id):
            read.quorum = self._quorums.counted(operation_id)
            if state.outcome == "ok":
                read.unread_writes = tuple(self._unread.pop(state.key, ()))
        elif write := self._writes.entries.get(operation_id):
            if not writes(state.effect.type):
                self._writes.remove(operation_id)
                self._copies.forget(operation_id)
                return
            ok_us = state.responded_us if state.outcome == "ok" else None
            quorum = self._quorums.counted(operation_id)
            self._writes.entries[operation_id] = structs.replace(write, ok_us=ok_us, quorum=quorum)

    def _forget_write(self, write_id: str) -> None:
        self._writes.forget(write_id)
        self._copies.forget(write_id)

    def _explain(self, finished: FinishedRead) -> list[ReadReportState | StaleReadState]:
        """Return the report on a read, and what it has missed. A compare-and-set has no quorum of replies."""
        read = self._reads.entries.get(finished.operation.id) or _ReportedRead()
        stale = finished.stale
        if stale and stale.reason == "missed" and self._was_among_replies(stale.write, read):
            # Even with version vectors, a later write can lose: after a purge, its counter starts over.
            stale = structs.replace(stale, reason="outranked")
            finished = structs.replace(finished, stale=stale)

        missed_write = stale.write if stale else None
        candidates = [missed_write, *finished.writes[-1:], finished.newest, *reversed(read.unread_writes)]
        write_ids = [write_id for write_id in dict.fromkeys(candidates) if write_id in self._writes.entries]
        compared = [self._compare(finished, read, write_id) for write_id in write_ids]
        lacking = compared[0].lacking if compared and compared[0].write == missed_write else {}
        report = ReadReportState(tuple(compared), self._stale_reads.already_read(finished) or UNSET)
        if lacking:
            first = min(lacking, key=read.reply_us)
            report = structs.replace(report, replied_by=first, replied_us=read.reply_us(first))
        return [report, stale] if stale else [report]

    def _was_among_replies(self, write_id: str, read: _ReportedRead) -> bool:
        write = self._writes.entries.get(write_id)
        replies = read.quorum.answers.values() if read.quorum else ()
        return write is not None and any(
            (reply.value, reply.version) == (write.value, write.version) for reply in replies
        )

    def _compare(self, finished: FinishedRead, read: _ReportedRead, write_id: str) -> ComparedWrite:
        relation = self._stale_reads.relation(finished, write_id)
        write = self._writes.entries[write_id]
        write_quorum = write.quorum or self._quorums.counted(write_id)
        if read.quorum is None:
            return ComparedWrite(write_id, relation, None, {})

        lacking = self._lacking(read, write_id, relation)
        was_ok = write.ok_us is not None and write.ok_us < finished.operation.start_us
        acknowledgers = write_quorum.answers if write_quorum else {}
        # If the two are concurrent, a node may have replied before it got the write. That's not an overlap.
        both = [node for node in read.quorum.answers if node in acknowledgers and (was_ok or node not in lacking)]
        both.sort(key=lambda node: (len(node), node))  # n2 comes before n10.
        if relation not in MISSED:
            lacking = {node: cause for node, cause in lacking.items() if node in both}
        if write_quorum is None:
            return ComparedWrite(write_id, relation, None, lacking)
        overlap = self._quorums.overlap(write_quorum, read.quorum, tuple(both), was_ok=was_ok)
        return ComparedWrite(write_id, relation, overlap, lacking)

    def _lacking(self, read: _ReportedRead, write_id: str, relation: Relation) -> dict[str, LackCause]:
        """Return the nodes that replied without a write, each with the cause."""
        quorum = read.quorum
        assert quorum
        has_vectors = has_siblings(quorum.settings)
        lacking: dict[str, LackCause] = {}
        for node, reply in quorum.answers.items():
            if _lacks(reply, self._writes.entries[write_id], relation, has_vectors=has_vectors):
                cause = self._copies.why_lacking(write_id, node, read.reply_us(node))
                if cause:
                    lacking[node] = cause
        return lacking


def _lacks(reply: Answer, write: _ReportedWrite, relation: Relation, *, has_vectors: bool) -> bool:
    """Return True if a node's reply has neither a write nor a version that wins over it."""
    if reply.version is None or write.version is None:
        return True
    if reply.version == write.version:
        return relation in ("expired", "inversion") and reply.value in (None, TOMBSTONE)
    if has_vectors:
        # A reply only shows the last of its siblings.
        return relation in ("missed", "inversion", "not_yet_ok")
    # Two leaders count on their own, so even a higher version may not have replaced it.
    return reply.version < write.version or relation == "missed"
