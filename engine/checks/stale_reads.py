"""Find every read that returns old data, while a run continues. The verdict names only the first violation.

A write is *known* once it's acknowledged, or a read has returned it. Real time decides which write is *newer*: the one
that began after the other was known. So a wrong clock or a failover can't hide a lost write. Between concurrent writes,
the higher version is newer, as it is for the nodes. Only in that case can such a history still be linearizable.

A read is *stale* if a newer write was acknowledged before the read began. It *goes backward* if an earlier read had
returned a newer write.

Clients only see values, so a read is neither if it would have been right to return another write of the same value.
For a read that finds nothing, that's a delete, or a write whose TTL is over.

Counters and sets have no newest value, so ``engine.checks.linearizability.bounds`` judges their reads instead.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterator
from itertools import chain
from operator import attrgetter
from typing import Literal, TypeAlias

from msgspec import Struct, structs

from engine.checks.forgetting import Lineup, Needed
from engine.checks.history import Operation
from engine.checks.recorder import Recorder
from engine.cluster import has_siblings, protocol_of
from engine.kernel.journal import OPERATIONS_KEPT
from engine.model.changes import Change, ClusterState, OperationState, Relation, StaleReadState
from engine.model.operations import TOMBSTONE
from engine.model.units import Us
from engine.model.values import Version

Rank: TypeAlias = tuple[int, str, *tuple[int | str, ...]]
LOWEST: Rank = (-(2**60), "")

_AT_US = attrgetter("at_us")


def rank_of(version: Version | None) -> Rank:
    """Return a version's place in the order of versions. No version is lower than all of them."""
    return (version.counter, version.writer, *version.tie) if version else LOWEST


class _TrackedWrite(Struct, gc=False):
    """A write. If several coordinators sent it, ``rank`` is its highest known version."""

    began_us: Us
    known_us: Us | None = None
    rank: Rank = LOWEST
    acknowledgment: _Sighting | None = None
    has_ttl: bool = False

    def is_behind(self, later: _TrackedWrite) -> bool:
        """Return True if whatever is newer than a write that began later is also newer than this one."""
        is_known_sooner = later.known_us is None or (self.known_us is not None and self.known_us <= later.known_us)
        # The counters of two leaders can't be compared.
        has_same_writer = self.rank[1] in (later.rank[1], "")
        return is_known_sooner and has_same_writer and self.rank <= later.rank


class _Sighting(Struct, frozen=True, gc=False):
    """At ``at_us``, a client got OK for a write, or read its value."""

    write: str
    value: str
    client: str
    at_us: Us
    began_us: Us
    rank: Rank


class _NewestSightings(Struct):
    """Two sightings of a key: of the write that began last, and of the one with the highest version.

    ``now`` is the current pair, and ``earlier`` the pair before the moment ``changed_us``. At first, both are empty.
    """

    now: tuple[_Sighting, ...] = ()
    earlier: tuple[_Sighting, ...] = ()
    changed_us: Us = -1

    def add(self, new: _Sighting) -> None:
        if new.at_us > self.changed_us:
            self.earlier = self.now
            self.changed_us = new.at_us
        last, highest = self.now or (new, new)
        # A value's expiry takes its place.
        expired_write = new.write if new.value == TOMBSTONE else None
        if new.began_us > last.began_us or last.write == expired_write:
            last = new
        if new.rank > highest.rank or highest.write == expired_write:
            highest = new
        self.now = (last, highest)

    def before(self, now_us: Us) -> tuple[_Sighting, ...]:
        """Return the pair without the sightings of the current moment, because times that touch order nothing."""
        return self.now if now_us > self.changed_us else self.earlier


class FinishedRead(Struct, frozen=True):
    """A read that ended with OK: its values and their writes, and the other values that were known when it began.

    ``newest`` is the newest write that was acknowledged by then. ``stale`` is set if the read has missed something.
    ``tombstones`` has the writes whose tombstones it has found, even if they shouldn't have expired yet.
    """

    operation: Operation
    values: set[str]
    writes: list[str]
    tombstones: list[str]
    newest: str | None
    acknowledged: list[_Sighting]
    returned: list[_Sighting]
    stale: StaleReadState | None = None

    @property
    def is_stale(self) -> bool:
        """Whether it has missed an acknowledged write. A read that only goes backward isn't stale."""
        return self.stale is not None and self.stale.reason != "inversion"


class ReadStaleness(Struct, frozen=True):
    """How stale a read is (Bailis et al., "Probabilistically Bounded Staleness", VLDB 2012, sections 3.1 and 3.3).

    Attributes:
        missed: How many newer writes had been acknowledged when it began. That's 0 if it isn't stale.
        behind_us: How long before it began the first of them was acknowledged, or 0.
        since_us: How long before it began any write of its key was last acknowledged. None if there was none.
    """

    missed: int
    behind_us: Us
    since_us: Us | None


class LiveStaleReads:
    """A live check of each read. It needs all changes of a run from the start, in order."""

    def __init__(self) -> None:
        self._has_vectors = False
        self._has_leader = False
        self._is_register = True
        self._recorder = Recorder()
        # By key and value: the writes that can give the key this value, and from when on.
        self._sources: defaultdict[tuple[str, str], Lineup[Us]] = defaultdict(Lineup)
        # For each write in progress, the reads that may turn out to be stale if it has no effect.
        self._excused: dict[str, list[FinishedRead]] = {}
        self._writes: dict[str, _TrackedWrite] = {}
        # By key, in order of time.
        self._acknowledgments: defaultdict[str, list[_Sighting]] = defaultdict(list)
        self._acknowledged: defaultdict[str, _NewestSightings] = defaultdict(_NewestSightings)
        self._returned: defaultdict[str, _NewestSightings] = defaultdict(_NewestSightings)
        # The newest acknowledged and returned writes when each operation in progress began.
        self._pending: dict[str, tuple[tuple[_Sighting, ...], tuple[_Sighting, ...]]] = {}

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, with a ``stale_read`` as soon as a read is known to be stale or to go backward."""
        watched: list[Change] = []
        for change in changes:
            watched.append(change)
            watched += [
                Change(change.at_us, read.stale.kind, read.operation.id, read.stale)
                for read in self.observe(change)
                if read.stale
            ]
        return watched

    def observe(self, change: Change) -> list[FinishedRead]:
        """Add any change, and return the reads that it judges. A read is judged again if its excuse has no effect."""
        state = change.fields
        if type(state) is OperationState and self._is_register:
            return [structs.replace(read, stale=self._judge(read)) for read in self._observe(change, state)]
        if type(state) is ClusterState:
            for kind, expiry in self._recorder.observe(change):
                self._track(kind, expiry)
            self._has_leader = protocol_of(state).has_leader
            self._has_vectors = has_siblings(state)
            self._is_register = state.datatype == "register"
        return []

    def relation(self, read: FinishedRead, write_id: str) -> Relation:
        """Return what a read that was just judged did with a write of its key."""
        if read.stale and read.stale.write == write_id:
            return read.stale.reason
        if write_id in read.writes:
            return "saw"
        acknowledgment = self._writes[write_id].acknowledgment
        if acknowledgment is None or acknowledgment.at_us >= read.operation.start_us:
            return "not_yet_ok"
        if any(write_id in self._sources[read.operation.key, value].entries for value in read.values):
            return "same_value"
        if all(self._is_newer(acknowledgment, returned) for returned in read.writes):
            return self._reason_for_missing(read, acknowledgment) if read.is_stale else "excused"
        known_us = self._writes[write_id].known_us or 0
        has_later_write = any(self._writes[returned].began_us > known_us for returned in read.writes)
        return "newer" if has_later_write else "concurrent"

    def already_read(self, read: FinishedRead) -> str | None:
        """Return the newer value that an earlier read had returned, if a read that was just judged goes backward."""
        if read.stale is None:
            return None
        among_reads = structs.replace(read, acknowledged=[])
        sighting = self._missed(among_reads, read.writes)
        return sighting.value if sighting and self._excusing_write(among_reads) is None else None

    def staleness(self, read: FinishedRead) -> ReadStaleness:
        """Measure a read that was just judged.

        Only 100 writes are compared with what it returned. Any that were acknowledged after those count as newer. This
        needs all writes, so never call it after ``forget``.
        """
        start_us = read.operation.start_us
        acknowledgments = self._acknowledgments[read.operation.key]
        end = bisect_left(acknowledgments, start_us, key=_AT_US)
        since_us = start_us - acknowledgments[end - 1].at_us if end else None
        if read.stale is None or not read.is_stale:
            return ReadStaleness(0, 0, since_us)

        written_us = max((self._writes[write_id].began_us for write_id in read.writes), default=0)
        begin = bisect_left(acknowledgments, written_us, hi=end, key=_AT_US)
        compared = acknowledgments[begin : min(end, begin + OPERATIONS_KEPT)]
        others = [write for write in compared if write.value not in read.values]
        missed = [write for write in others if all(self._is_newer(write, returned) for returned in read.writes)]
        uncompared = end - begin - len(compared)
        first_us = missed[0].at_us if missed else read.stale.known_us
        return ReadStaleness(len(missed) + uncompared, start_us - first_us, since_us)

    @property
    def write_count(self) -> int:
        """How many writes it remembers."""
        return len(self._writes)

    def forget(self, needed: Needed) -> None:
        """Forget the writes that no read can return or miss anymore, and that can't be a read's only excuse."""
        self._recorder.forget(needed)
        self._acknowledgments.clear()
        needed.operations.update(self.operations_in_use())
        self._writes = needed.among(self._writes) | self._forget_sources(needed)

    def operations_in_use(self) -> Iterator[str]:
        """Yield the reads that may be judged again, and the writes that any read may be compared with."""
        for newest in (*self._acknowledged.values(), *self._returned.values()):
            yield from (sighting.write for sighting in (*newest.now, *newest.earlier))
        for acknowledged, returned in self._pending.values():
            yield from (sighting.write for sighting in (*acknowledged, *returned))
        for read in chain(*self._excused.values()):
            yield from (read.operation.id, *read.writes, *read.tombstones)
            yield from (sighting.write for sighting in (*read.acknowledged, *read.returned))
            if read.newest:
                yield read.newest

    def _forget_sources(self, needed: Needed) -> dict[str, _TrackedWrite]:
        """Forget each write that a later one of its value stands for, as an excuse. Return the other writes."""
        kept: dict[str, _TrackedWrite] = {}
        for sources in self._sources.values():
            excuses: list[_TrackedWrite] = []
            for write_id in reversed([*sources.entries]):
                write = self._writes[write_id]
                if write_id in needed.operations or write.has_ttl or write.began_us >= needed.since_us:
                    kept[write_id] = write
                elif any(write.is_behind(later) for later in excuses):
                    sources.forget(write_id)
                else:
                    kept[write_id] = write
                    excuses.append(write)
        return kept

    def _observe(self, change: Change, state: OperationState) -> list[FinishedRead]:
        """Add a state of an operation. Return the reads to judge."""
        known_at_start = None
        if state.outcome != "pending":
            known_at_start = self._pending.pop(change.id, None)
        elif change.id not in self._pending:
            self._pending[change.id] = (
                self._acknowledged[state.key].before(change.at_us),
                self._returned[state.key].before(change.at_us),
            )

        reads: list[FinishedRead] = []
        for kind, operation in self._recorder.observe(change):
            if operation.writes:
                reads += self._track(kind, operation)
            if state.ttl_us and operation.id == change.id:
                self._writes[change.id].has_ttl = True
            if kind == "ok" and known_at_start:
                write_ids = self._add_sightings(operation, state.effect)
                if operation.reads:
                    reads.append(self._finished(operation, state, write_ids, *known_at_start))
        return reads

    def _finished(
        self,
        read: Operation,
        state: OperationState,
        write_ids: list[str],
        acknowledged: tuple[_Sighting, ...],
        returned: tuple[_Sighting, ...],
    ) -> FinishedRead:
        """Return a read with what it has found, and with the sightings from before it began."""
        records = state.siblings or (state.effect,)
        values = {record.value or TOMBSTONE for record in records}
        return FinishedRead(
            operation=read,
            values=values,
            writes=write_ids,
            tombstones=[str(record.write) for record in records if record.value in (None, TOMBSTONE)],
            newest=self._newest_of(*acknowledged) if acknowledged else None,
            acknowledged=[sighting for sighting in acknowledged if sighting.value not in values],
            returned=[sighting for sighting in returned if sighting.value not in values],
        )

    def _newest_of(self, last: _Sighting, highest: _Sighting) -> str:
        """Return the ID of the newer of two writes: the one that began last, and the one with the highest version."""
        return highest.write if self._is_newer(highest, last.write) else last.write

    def _track(self, kind: str, write: Operation) -> list[FinishedRead]:
        """Add an event of a write or an expiry. Return the reads that it no longer explains."""
        # An expiry goes by the ID of its write.
        write_id = str(write.expires or write.id)
        sources = self._sources[write.key, str(write.value or TOMBSTONE)]
        if kind == "invoke":
            sources.append(write_id, write.start_us)
            if not write.expires:
                self._writes[write_id] = _TrackedWrite(write.start_us)
                self._excused[write_id] = []
            return []

        excused_reads = self._excused.pop(write_id, [])
        if kind == "fail":
            sources.remove(write_id)
            return excused_reads
        self._writes[write_id].rank = max(self._writes[write_id].rank, rank_of(write.version))
        return []

    def _add_sightings(self, operation: Operation, state: OperationState) -> list[str]:
        """Add an OK, and return the IDs of the writes that it makes known."""
        at_us = operation.end_us or 0
        newest = self._acknowledged[state.key] if operation.writes else self._returned[state.key]
        write_ids: list[str] = []
        for record in state.siblings or (state,):
            write_id = operation.id if operation.writes else record.write
            value = record.value or TOMBSTONE
            # A value can expire too early, and a broken protocol can return one that no one wrote.
            if write_id is None or write_id not in self._sources[state.key, value].entries:
                continue
            write_ids.append(write_id)
            write = self._writes[write_id]
            write.rank = max(write.rank, rank_of(record.version))
            if write.known_us is None:
                write.known_us = at_us
            sighting = _Sighting(write_id, value, state.client, at_us, write.began_us, write.rank)
            newest.add(sighting)
            if operation.writes:
                write.acknowledgment = sighting
                self._acknowledgments[state.key].append(sighting)
        return write_ids

    def _judge(self, read: FinishedRead) -> StaleReadState | None:
        """Return what a read has missed and why, or None if it isn't stale."""
        sighting = self._missed(read, read.writes)
        if sighting is None:
            return None
        excuse = self._excusing_write(read)
        if excuse is None:
            reason = self._reason_for_missing(read, sighting) if sighting in read.acknowledged else "inversion"
            return StaleReadState(reason, sighting.write, sighting.value, sighting.client, sighting.at_us)
        if excuse in self._excused:
            # That write is still in progress. If it fails, the read is judged again.
            self._excused[excuse].append(read)
        return None

    def _excusing_write(self, read: FinishedRead) -> str | None:
        """Return the ID of a recent write of the same value that a read would have been right to return, or None."""
        for value in sorted(read.values):
            sources = self._sources[read.operation.key, value]
            for write_id, since_us in sources.latest(OPERATIONS_KEPT):
                if since_us < (read.operation.end_us or 0) and not self._missed(read, [*read.writes, write_id]):
                    return write_id
        return None

    def _reason_for_missing(self, read: FinishedRead, missed: _Sighting) -> Literal["missed", "outranked", "expired"]:
        """Return why a read didn't return a write that was acknowledged."""
        # It found the tombstone of a write whose TTL wasn't over yet.
        if any(write_id in self._writes and write_id not in read.writes for write_id in read.tombstones):
            return "expired"
        if any(self._outranks(self._writes[write_id].rank, missed.rank) for write_id in read.writes):
            return "outranked"
        return "missed"

    def _missed(self, read: FinishedRead, writes: list[str]) -> _Sighting | None:
        """Return what was known before a read, and is newer than all of these writes."""
        for sighting in (*read.acknowledged, *read.returned):
            if all(self._is_newer(sighting, write_id) for write_id in writes):
                return sighting
        return None

    def _is_newer(self, sighting: _Sighting, write_id: str) -> bool:
        """Return True if what a client has seen is newer than a write."""
        write = self._writes[write_id]
        if sighting.write == write_id:
            # Only its own expiry is.
            return sighting.value == TOMBSTONE
        if self._has_vectors:
            # A write can't supersede a later one, so the read should have returned that one, at least as a sibling.
            return sighting.began_us > write.began_us
        if write.known_us is not None and sighting.began_us > write.known_us:
            return True
        are_concurrent = write.began_us <= (self._writes[sighting.write].known_us or 0)
        return are_concurrent and self._outranks(sighting.rank, write.rank)

    def _outranks(self, rank: Rank, other: Rank) -> bool:
        """Return True if nodes prefer the first version. The counters of two leaders can't be compared."""
        if self._has_vectors or rank <= other:
            return False
        writer = rank[1]
        other_writer = other[1]
        return not self._has_leader or other_writer in (writer, "")
