"""Find every read that returns old data, while a run continues. The verdict names only the first violation.

A write is *known* once it's acknowledged, or a read has returned it. A read is stale if a newer write was known before
the read began. Real time decides which write is newer: the one that began after the other was known. So a wrong clock
or a failover can't hide a lost write. Between concurrent writes, the higher version is newer, as it is for the nodes.
Only in that case can a history with a stale read still be linearizable.

A delete is a write. But a read that finds nothing isn't stale if it would have been right to find some tombstone.
Counters and sets have no newest value, so ``engine.checks.linearizability.bounds`` judges their reads instead.
"""

from collections import defaultdict, deque

from msgspec import Struct

from engine.changes import Change, ClusterState, OperationState, StaleReadState
from engine.checks.history import Tombstones
from engine.checks.staleness import LOWEST, Rank, rank_of
from engine.cluster import has_siblings, protocol_of
from engine.journal import OPERATIONS_KEPT
from engine.operations import TOMBSTONE, reads, writes
from engine.units import Us


class _Write(Struct, gc=False):
    """A write. If it was sent in several rounds, ``rank`` is its highest known version."""

    began_us: Us
    known_us: Us | None = None
    rank: Rank = LOWEST


class _Sighting(Struct, frozen=True, gc=False):
    """At ``at_us``, a client got OK for a write, or read its value."""

    write: str
    value: str
    client: str
    at_us: Us
    began_us: Us
    rank: Rank


class _Newest(Struct):
    """Two sightings of a key: of the write that began last, and of the one with the highest version."""

    now: tuple[_Sighting, ...] = ()
    earlier: tuple[_Sighting, ...] = ()
    changed_us: Us = -1

    def add(self, new: _Sighting) -> None:
        if new.at_us > self.changed_us:
            self.earlier, self.changed_us = self.now, new.at_us
        last, highest = self.now or (new, new)
        self.now = (new if new.began_us > last.began_us else last, new if new.rank > highest.rank else highest)

    def before(self, now_us: Us) -> tuple[_Sighting, ...]:
        """Leave out the current moment, because times that touch order nothing."""
        return self.now if now_us > self.changed_us else self.earlier


class LiveStaleReads:
    """A live check of each read, in constant time. It needs all changes of a run from the start, in order."""

    def __init__(self) -> None:
        self._has_vectors = False
        self._has_leader = False
        self._is_register = True
        self._tombstones = Tombstones()
        self._writes: dict[str, _Write] = {}
        self._acknowledged: defaultdict[str, _Newest] = defaultdict(_Newest)
        self._returned: defaultdict[str, _Newest] = defaultdict(_Newest)
        # The newest acknowledged and returned writes when each operation in progress began.
        self._pending: dict[str, tuple[tuple[_Sighting, ...], tuple[_Sighting, ...]]] = {}
        self._latest: deque[Change] = deque(maxlen=OPERATIONS_KEPT)

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, with a ``stale_read`` after the response of each stale read."""
        watched: list[Change] = []
        for change in changes:
            watched.append(change)
            state = change.fields
            if isinstance(state, OperationState) and self._is_register:
                if stale := self._observe(change.id, state, change.at_us):
                    self._latest.append(Change(change.at_us, stale.kind, change.id, stale))
                    watched.append(self._latest[-1])
            elif isinstance(state, ClusterState):
                self._has_leader = protocol_of(state).has_leader
                self._has_vectors = has_siblings(state)
                self._is_register = state.datatype == "register"
        return watched

    def present(self) -> list[Change]:
        """Return the latest stale reads, at most as many as a snapshot has operations."""
        return list(self._latest)

    def _observe(self, operation: str, state: OperationState, at_us: Us) -> StaleReadState | None:
        state = state.effect
        acknowledged, returned = self._acknowledged[state.key], self._returned[state.key]
        if writes(state.type) and operation not in self._writes:
            self._writes[operation] = _Write(state.invoked_us)
            self._tombstones.begin(operation, state)
        if state.outcome == "pending":
            if operation not in self._pending:
                self._pending[operation] = acknowledged.before(at_us), returned.before(at_us)
            return None
        known = self._pending.pop(operation, None)
        if known is None or state.outcome != "ok":
            return None
        self._tombstones.expiries(state)
        got: dict[str, _Write] = {}
        for record in state.siblings or (state,):
            name = operation if writes(state.type) else record.write
            # A broken protocol can return a value that no one wrote. The verdict reports that.
            if name is None or name not in self._writes:
                continue
            write = got[name] = self._writes[name]
            write.rank = max(write.rank, rank_of(record.version))
            if write.known_us is None:
                write.known_us = at_us
            newest = acknowledged if writes(state.type) else returned
            newest.add(_Sighting(name, record.value or TOMBSTONE, state.client, at_us, write.began_us, write.rank))
        stale = self._judge(got, *known) if reads(state.type) else None
        found_nothing = all(record.value in (None, TOMBSTONE) for record in state.siblings or (state,))
        if stale and found_nothing and (deletes := self._tombstones.writes[state.key]):
            values = (tuple(seen for seen in sightings if seen.value != TOMBSTONE) for sightings in known)
            return self._judge(got | {name: self._writes[name] for name in deletes}, *values)
        return stale

    def _judge(
        self, got: dict[str, _Write], acknowledged: tuple[_Sighting, ...], returned: tuple[_Sighting, ...]
    ) -> StaleReadState | None:
        for seen in (*acknowledged, *returned):
            if seen.write not in got and all(self._is_newer(seen, write) for write in got.values()):
                has_lost = any(self._outranks(write.rank, seen.rank) for write in got.values())
                reason = "inversion" if seen not in acknowledged else "outranked" if has_lost else "missed"
                return StaleReadState(reason, seen.write, seen.value, seen.client, seen.at_us)
        return None

    def _is_newer(self, seen: _Sighting, write: _Write) -> bool:
        if self._has_vectors:
            # A write can't supersede a later one, so the read should have returned that one, at least as a sibling.
            return seen.began_us > write.began_us
        if write.known_us is not None and seen.began_us > write.known_us:
            return True
        return write.began_us <= (self._writes[seen.write].known_us or 0) and self._outranks(seen.rank, write.rank)

    def _outranks(self, one: Rank, other: Rank) -> bool:
        """Return True if nodes prefer the first version. The counters of two leaders can't be compared."""
        return one > other and not self._has_vectors and (not self._has_leader or one[1] == other[1])
