"""Check whether reads and writes are linearizable, in O(n log n). All values written to a key must be distinct.

This is the zone test of Gibbons and Korach, "Testing Shared Memories" (SIAM J. Comput. 26(4), 1997, section 4, where
every read says which write it saw). A *zone* belongs to one value: its write and all reads that returned it. Let
``first_us`` be the earliest end of these operations, and ``last_us`` the latest start. The value was in effect at some
moment up to ``first_us``, and at some moment from ``last_us`` on. So zone a must come before zone b if an operation of
a ends before an operation of b begins: first_us of a < last_us of b. The history is linearizable if no two zones must
each come before the other, and no read ends before its write begins. There's no need to look for longer cycles, because
each contains a cycle of two.

If first_us < last_us, the key has the value for all of that time: a *forward* zone. In any other, a *backward* zone,
all operations are concurrent, and one moment between last_us and first_us is enough. Two zones contradict each other if
both are forward and overlap, or if a backward zone is inside a forward one. Ties order nothing, so zones that only
touch don't overlap.

Responses are added in order of time, each in O(log n), apart from moving the tail of a list, which is a fast memory
copy. That finds the first response that no order of the operations explains, and it also works while a run continues.
"""

from bisect import bisect_left
from collections.abc import Iterable

from msgspec import Struct

from engine.changes import Fact
from engine.checks.history import INITIAL, HistoryError, Operation, WriteId, quoted
from engine.checks.verdict import Verdict, distinct, initial
from engine.units import Us

# Before and after every time that an operation may have.
_BEFORE: Us = -(2**64)
_NEVER: Us = 2**64

LINEARIZABLE = Verdict("ok", "linearizable")


class Zone(Struct, eq=False):
    """One value: its write and the reads that returned it. The initial value has no write.

    ``first_us`` and ``last_us`` come from the operations ``first`` and ``last``. Before an operation has ended, the
    value isn't known to be in effect, and first_us is _NEVER.
    """

    write: Operation | None
    last: Operation | None
    first_us: Us
    last_us: Us
    first: Operation | None = None
    first_read: Operation | None = None


def _zone(write: Operation | None) -> Zone:
    """Return a new zone, in which nothing has ended yet."""
    return Zone(write, write, _NEVER, write.start_us) if write else Zone(None, None, _BEFORE, _BEFORE)


class Register:
    """The check of one key. ``verdict`` covers everything so far. Once violated, it stays violated."""

    def __init__(self) -> None:
        self.verdict = LINEARIZABLE
        self._zones: dict[WriteId | None, Zone] = {None: _zone(None)}
        # Forward zones by first_us. They don't overlap, so they are also sorted by last_us.
        self._forward: list[Zone] = []
        self._forward_firsts: list[Us] = []
        # Backward zones that no other one covers, with a first_us no later and a last_us no earlier. So both lists
        # increase. A zone that has become a forward zone may stay here with its old, smaller last_us: it contradicts
        # the same zones as before.
        self._backward: list[Zone] = []
        self._backward_firsts: list[Us] = []
        self._backward_lasts: list[Us] = []
        self._lost: Zone | None = None
        self._violation: tuple[Operation, Zone, Zone] | None = None

    def begin(self, write: Operation) -> None:
        """Add a write that has begun. Raises HistoryError (written_twice)."""
        known = self._zones.setdefault(write.value, _zone(write))
        if known.write is not write:
            first = known.write.id if known.write else ""
            raise HistoryError("written_twice", "value", value=write.label, first=first)

    def respond(self, operation: Operation) -> None:
        """Add an operation that has ended, in order of time. Raises HistoryError (written_twice)."""
        zone = self._zones.get(operation.value)
        if operation.writes:
            if zone is None or zone.write is None or zone.write.id != operation.id:
                self.begin(operation)
                zone = self._zones[operation.value]
            zone.write = operation
            if zone.first_us == _NEVER:
                self._add_first_response(zone, operation)
        elif self.verdict.word == "violated":
            if zone is not None and zone is self._lost:
                self._reclassify_as_stale(operation)
        elif operation.siblings > 1:
            if self.verdict.word == "ok":
                self.verdict = undecidable(operation)
        elif zone is None or (zone.write is not None and zone.write.start_us > (operation.end_us or 0)):
            self.verdict = from_nowhere(operation, (one.write for one in self._zones.values() if one.write))
        else:
            if zone.first_read is None:
                zone.first_read = operation
            if zone.first_us == _NEVER:
                if operation.start_us > zone.last_us:
                    zone.last, zone.last_us = operation, operation.start_us
                self._add_first_response(zone, operation)
            elif operation.start_us > zone.last_us:
                self._extend(zone, operation)

    def _add_first_response(self, zone: Zone, operation: Operation) -> None:
        """Add a zone's first operation that has ended. Nothing that began later has ended, so it always fits."""
        assert operation.end_us is not None
        zone.first, zone.first_us = operation, operation.end_us
        self._add_backward(zone)

    def _extend(self, zone: Zone, read: Operation) -> None:
        """Add a read that began later than the rest of its zone. Only such a read can extend a zone."""
        was_forward = zone.last_us > zone.first_us
        zone.last, zone.last_us = read, read.start_us
        if zone.last_us > zone.first_us:
            against = self._against_forward(zone, was_forward)
        else:
            against = self._around_backward(zone)
        if against is not None:
            self._violated(read, zone, against)
        elif zone.last_us <= zone.first_us:
            self._add_backward(zone)

    def _around_backward(self, zone: Zone) -> Zone | None:
        """Return the forward zone that contains a backward zone, or None."""
        place = bisect_left(self._forward_firsts, zone.last_us) - 1
        if place >= 0 and self._forward[place].last_us > zone.first_us:
            return self._forward[place]
        return None

    def _against_forward(self, zone: Zone, was_forward: bool) -> Zone | None:
        """Return the newest zone that a forward zone overlaps or contains. If there is none, add the forward zone."""
        found: Zone | None = None
        place = bisect_left(self._backward_firsts, zone.last_us) - 1
        if place >= 0 and self._backward_lasts[place] > zone.first_us:
            found = self._backward[place]
        own = bisect_left(self._forward_firsts, zone.first_us)
        newest = bisect_left(self._forward_firsts, zone.last_us) - 1
        overlapping: Zone | None = None
        if newest >= own + was_forward:
            overlapping = self._forward[newest]
        elif own > 0 and self._forward[own - 1].last_us > zone.first_us:
            overlapping = self._forward[own - 1]
        if overlapping is not None and (found is None or overlapping.last_us > found.last_us):
            found = overlapping
        if found is None and not was_forward:
            self._forward.insert(own, zone)
            self._forward_firsts.insert(own, zone.first_us)
        return found

    def _add_backward(self, zone: Zone) -> None:
        lasts = self._backward_lasts
        place = end = bisect_left(self._backward_firsts, zone.first_us)
        if place > 0 and lasts[place - 1] >= zone.last_us:
            return
        while end < len(lasts) and lasts[end] <= zone.last_us:
            end += 1
        if end < len(lasts) and self._backward_firsts[end] == zone.first_us:
            return
        self._backward[place:end] = [zone]
        self._backward_firsts[place:end] = [zone.first_us]
        lasts[place:end] = [zone.last_us]

    # Reasons

    def _violated(self, read: Operation, seen: Zone, newer: Zone) -> None:
        self._violation = (read, seen, newer)
        self.verdict = explain(read, seen, newer)
        if self.verdict.kind == "lost_write":
            self._lost = newer

    def _reclassify_as_stale(self, read: Operation) -> None:
        """Correct the verdict: a read has returned the write that seemed lost, so the offending read was only stale."""
        assert self._lost is not None and self._violation is not None
        self._lost.first_read = read
        self._lost = None
        self.verdict = explain(*self._violation)


def zone_order(history: Iterable[Operation]) -> list[Operation]:
    """Return the reads and writes of one key in an order that explains them. They must have passed the zone test.

    If zone a must come before b, and b needn't come before a, then first_us + last_us is smaller for a. So that sum
    sorts the zones.
    """
    zones: dict[WriteId | None, list[Operation]] = {}
    for operation in sorted(history, key=lambda op: (op.reads, op.start_us)):
        if operation.writes or operation.end_us is not None:
            zones.setdefault(operation.value, []).append(operation)
    order = zones.pop(None, [])
    sums_us = {
        value: min(ends_us) + max(op.start_us for op in zone)
        for value, zone in zones.items()
        if (ends_us := [op.end_us for op in zone if op.end_us is not None])
    }
    return order + [op for value in sorted(sums_us, key=sums_us.__getitem__) for op in zones[value]]


def explain(read: Operation, seen: Zone, newer: Zone) -> Verdict:
    """Why ``read`` can't have returned ``seen``: each of the two values would have to come before the other.

    ``newer`` was in effect before the read began, and ``seen`` before some operation of ``newer`` began.

    - stale_read: the newer write was acknowledged before the read began, and began only after the value that
      was read had been in effect. The writes alone show which is newer.
    - lost_write: the same, and no read so far has returned the newer write. If one does later, this becomes a
      stale_read: the write was late, not lost.
    - new_old_inversion: the writes were concurrent, or the newer one wasn't acknowledged yet, but another read
      had returned the newer value before this one began. ``_by_read``: only that read, or one after it, shows
      which of the values is newer.
    - disagreement: the writes were concurrent, and two concurrent reads differ about which came last.
      Either read would be right without the other.
    """
    write, first, last = newer.write, newer.first_read, newer.last
    assert write is not None
    facts: dict[str, Fact] = {"key": read.key, "reader": read.client, "newer": write.label, "writer": write.client}
    missing = seen.write is None or (seen.write.id == INITIAL and seen.write.value == "")
    if seen.write and not missing:
        facts["value"] = seen.write.label
    # The writes alone show which value is newer.
    in_order = seen.first_us < write.start_us
    if in_order and write.end_us is not None and write.end_us < read.start_us:
        code = "stale_read" if first else "lost_write"
        return Verdict("violated", initial(code, missing), facts, distinct(read.id, write.id, *_before(write, seen)))
    assert first is not None and first.end_us is not None and last is not None
    if first.end_us >= read.start_us:
        facts["other"] = last.client
        return Verdict("violated", "disagreement", facts, distinct(read.id, last.id, write.id, *_before(last, seen)))
    facts["other"] = first.client
    if in_order:
        witness = distinct(read.id, first.id, write.id, *_before(write, seen))
        return Verdict("violated", initial("new_old_inversion", missing), facts, witness)
    if first.start_us > seen.first_us:
        last = first
    facts["last"] = last.client
    witness = distinct(read.id, first.id, write.id, last.id, *_before(last, seen))
    return Verdict("violated", "new_old_inversion_by_read", facts, witness)


def _before(operation: Operation, seen: Zone) -> tuple[str, ...]:
    """Return the operations that show that ``seen`` was in effect before another one began.

    If its write shows that, the write is enough.
    """
    write = seen.write
    if write is None:
        return ()
    has_ended = write.end_us is not None and write.end_us < operation.start_us
    return (write.id,) if has_ended or seen.first is None else (seen.first.id, write.id)


def from_nowhere(read: Operation, writes: Iterable[Operation]) -> Verdict:
    """Explain a read of a value that no one wrote. 1 and "1" are easily confused."""
    facts: dict[str, Fact] = {"key": read.key, "reader": read.client, "value": read.label}
    text, end_us = str(read.value), read.end_us or 0
    for write in writes:
        if write.start_us <= end_us and write.value != read.value and str(write.value) == text:
            return Verdict("violated", "other_type", facts | {"other": quoted(write.value)}, (read.id, write.id))
    return Verdict("violated", "value_from_nowhere", facts, (read.id,))


def undecidable(read: Operation) -> Verdict:
    facts: dict[str, Fact] = {"key": read.key, "reader": read.client, "count": read.siblings}
    return Verdict("unknown", "siblings", facts, (read.id,))
