"""Check whether reads and writes are linearizable, in O(n log n). Each read must name its write, by ID or by value.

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

A delete is a zone that no read belongs to. Clients can't tell which delete left a key empty, or whether it was ever
written, so ``_EmptyReads`` checks the reads that find nothing after a delete has begun.
"""

from bisect import bisect_left, bisect_right, insort
from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import compress

from msgspec import Struct, structs

from engine.checks.forgetting import Needed
from engine.checks.history import INITIAL, HistoryError, Operation, WriteId, quoted
from engine.checks.verdict import Verdict, distinct, initial, undecidable
from engine.model.changes import Fact
from engine.model.units import Us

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
    # Its index among the responses of ``_EmptyReads``.
    place: int = 0


def _new_zone(write: Operation | None) -> Zone:
    """Return a new zone, in which nothing has ended yet. Without a write, it's that of the initial value."""
    if write is None:
        return Zone(write=None, last=None, first_us=_BEFORE, last_us=_BEFORE)
    return Zone(write, last=write, first_us=_NEVER, last_us=write.start_us)


def _zone_name(operation: Operation) -> WriteId | tuple[str] | None:
    """Return the name of an operation's zone: the ID of its write, or else its value. A delete has its own."""
    if operation.value is None:
        return (operation.id,) if operation.writes else None
    return operation.source or operation.value


class _OrderEnd(Struct, gc=False):
    """How the best order of the responses so far ends.

    Attributes:
        empty_until_us: The last moment at which the key was empty, or _NEVER if it still is.
        deleted_us: When the latest delete took effect.
        deletes: How many deletes have taken effect.
        forward_us: The latest forward zone. Nothing else can take effect inside it.
        borrowed_us: When the latest response made a pending delete take effect, if it did.
        returned_us: The same for the delete that has ended with the latest response.
    """

    empty_until_us: Us = _NEVER
    deleted_us: Us = _BEFORE
    deletes: int = 0
    forward_us: tuple[Us, Us] = (_BEFORE, _BEFORE)
    borrowed_us: Us | None = None
    returned_us: Us | None = None


class _EmptyReads:
    """Check that each read that found nothing can follow a delete, with no write in between.

    The order is greedy. Everything takes effect as late as possible, because a later delete explains more reads. A
    write takes effect just before a delete if it can, where it does no harm. If a read needs a delete, it borrows a
    pending one, and the first to end counts as that one (earliest deadline first). When a zone grows, only the order
    from its first response on is rebuilt.
    """

    def __init__(self) -> None:
        self.deletes_began_us: list[Us] = []
        # The empty reads, and each zone at its first response, in order of time.
        self.responses: list[Zone | Operation] = []
        self._last_read = -1
        # The order after each of the first responses, and when the deletes that are then borrowed took effect.
        self._orders: list[_OrderEnd] = []
        self._borrowed_us: list[Us] = []

    def add(self, response: Zone | Operation) -> None:
        if isinstance(response, Zone):
            response.place = len(self.responses)
        else:
            self._last_read = len(self.responses)
        self.responses.append(response)

    def forget(self, kept: set[Zone], since_us: Us) -> None:
        """Forget zones that don't matter for the order. Add the others to ``kept``, which has the latest zones.

        After a delete or an empty read, it only matters which value is the first that can't hide before that.
        """
        place = len(self.responses)
        while place and _is_value(self.responses[place - 1]):
            place -= 1
        empty_us = _end_us(self.responses[place - 1]) if place else _BEFORE
        kept.update(response for response in self.responses[:place] if isinstance(response, Zone))

        values = [response for response in self.responses[place:] if isinstance(response, Zone)]
        for zone in values:
            kept.add(zone)
            if zone.last_us > empty_us:
                break
        # A later verdict may name the last value before its read.
        kept.update([zone for zone in values if zone.first_us < since_us][-1:])
        del self.responses[place:]
        for zone in values:
            if zone in kept:
                self.add(zone)

    def has_read_since(self, at_us: Us) -> bool:
        """Return True if an empty read has ended at this time or later."""
        last = self.responses[self._last_read] if self._last_read >= 0 else None
        return isinstance(last, Operation) and (last.end_us or 0) >= at_us

    def rewind(self, zone: Zone) -> None:
        """Forget the part of the order that depends on a zone."""
        while len(self._orders) > zone.place:
            order = self._orders.pop()
            if order.borrowed_us is not None:
                self._borrowed_us.pop()
            if order.returned_us is not None:
                insort(self._borrowed_us, order.returned_us)

    def unexplained(self) -> tuple[Operation, Zone] | None:
        """Return the first read that no delete explains, and the last value that was in effect before it began."""
        while len(self._orders) <= self._last_read:
            response = self.responses[len(self._orders)]
            order = (
                structs.replace(self._orders[-1], borrowed_us=None, returned_us=None) if self._orders else _OrderEnd()
            )
            if isinstance(response, Zone):
                self._place(order, response)
            elif not self._explain(order, response):
                return response, self._last_value_before(response)
            self._orders.append(order)
        return None

    def _last_value_before(self, read: Operation) -> Zone:
        zones = (response for response in reversed(self.responses) if isinstance(response, Zone))
        return next(zone for zone in zones if not _is_delete(zone) and zone.first_us < read.start_us)

    def _place(self, order: _OrderEnd, zone: Zone) -> None:
        """Let a zone's write or delete take effect in the order."""
        if _is_delete(zone):
            # If a read has borrowed a delete since this one began, it was this one.
            place = bisect_left(self._borrowed_us, zone.last_us)
            if place < len(self._borrowed_us):
                order.returned_us = self._borrowed_us.pop(place)
            else:
                self._delete(order, zone.first_us)
        elif zone.last_us > order.deleted_us:
            # The value can't hide before the latest delete, so the key is no longer empty.
            order.empty_until_us = min(order.empty_until_us, zone.first_us)
            if zone.last_us > zone.first_us:
                order.forward_us = zone.first_us, zone.last_us

    def _explain(self, order: _OrderEnd, read: Operation) -> bool:
        """Return True if the key was empty during a read, if necessary by borrowing a delete."""
        if read.start_us <= order.empty_until_us:
            return True
        self._delete(order, read.end_us or 0)
        deletes_begun = bisect_right(self.deletes_began_us, order.deleted_us)
        if order.deleted_us < read.start_us or order.deletes > deletes_begun:
            return False
        order.borrowed_us = order.deleted_us
        self._borrowed_us.append(order.deleted_us)
        return True

    @staticmethod
    def _delete(order: _OrderEnd, deadline_us: Us) -> None:
        """Let a delete take effect at a deadline, or before the forward zone that contains the deadline."""
        first_us, last_us = order.forward_us
        if deadline_us < last_us:
            order.deleted_us = first_us
            order.empty_until_us = first_us
        else:
            order.deleted_us = deadline_us
            order.empty_until_us = _NEVER
        order.deletes += 1


def _is_delete(zone: Zone) -> bool:
    return zone.write is not None and zone.write.value is None


def _is_value(response: Zone | Operation) -> bool:
    return isinstance(response, Zone) and not _is_delete(response)


def _end_us(response: Zone | Operation) -> Us:
    return response.first_us if isinstance(response, Zone) else response.end_us or 0


class Zones:
    """The zone test of one key. ``verdict`` covers everything so far. Once time has passed, a violation is final."""

    def __init__(self) -> None:
        self.verdict = LINEARIZABLE
        self._zones: dict[WriteId | tuple[str] | None, Zone] = {None: _new_zone(None)}
        # Forward zones by first_us. They don't overlap, so they are also sorted by last_us.
        self._forward: list[Zone] = []
        self._forward_firsts: list[Us] = []
        # Backward zones that no other one covers, with a first_us no later and a last_us no earlier. So both lists
        # increase. A zone that has become a forward zone may stay here with its old, smaller last_us: it contradicts
        # the same zones as before.
        self._backward: list[Zone] = []
        self._backward_firsts: list[Us] = []
        self._backward_lasts: list[Us] = []
        # While the verdict is lost_write: the value of that write.
        self._lost_value: WriteId | None = None
        self._empty_reads = _EmptyReads()
        # The reads that ended at the moment of the violation, from the offending one on, and the verdict before them.
        self._tied_reads: list[Operation] = []
        self._verdict_before = LINEARIZABLE

    def begin(self, write: Operation) -> None:
        """Add a write that has begun. Raises HistoryError (written_twice)."""
        zone = self._zones.setdefault(_zone_name(write), _new_zone(write))
        if zone.write is not write:
            first = zone.write.id if zone.write else ""
            raise HistoryError("written_twice", "value", value=write.label, first=first)
        if write.value is None:
            insort(self._empty_reads.deletes_began_us, write.start_us)
            # Times that touch order nothing, so a delete may explain a read that has just ended.
            if self._tied_reads and self._tied_reads[0].end_us == write.start_us:
                self._judge_tied_reads_again()

    def _judge_tied_reads_again(self) -> None:
        """Take back the violation, and repeat the reads that ended at its moment."""
        reads = self._tied_reads
        self._tied_reads = []
        self._lost_value = None
        self.verdict = self._verdict_before
        for read in reads:
            self.respond(read)

    def respond(self, operation: Operation) -> None:
        """Add an operation that has ended, in order of time. Raises HistoryError (written_twice)."""
        if operation.writes:
            zone = self._zones.get(_zone_name(operation))
            if zone is None or zone.write is None or zone.write.id != operation.id:
                self.begin(operation)
                zone = self._zones[_zone_name(operation)]
            zone.write = operation
            if zone.first_us == _NEVER:
                self._add_first_response(zone, operation)
        elif self.verdict.word == "violated":
            if operation.end_us == self._tied_reads[0].end_us:
                self._tied_reads.append(operation)
            if self._lost_value is not None and operation.value == self._lost_value and operation.siblings == 1:
                self._downgrade_to_stale()
        else:
            self._verdict_before = self.verdict
            self._add_read(operation)
            unexplained = None if self.verdict.word == "violated" else self._empty_reads.unexplained()
            if unexplained:
                self.verdict = _not_deleted(operation, self._zones[_zone_name(operation)], *unexplained)
            if self.verdict.word == "violated":
                self._tied_reads = [operation]

    def cancel(self, write: Operation) -> bool:
        """Take back a write that has begun. If a read may depend on it, keep it, and return False."""
        zone = self._zones[_zone_name(write)]
        if zone.first or (write.value is None and self._empty_reads.has_read_since(zone.last_us)):
            return False
        del self._zones[_zone_name(write)]
        if write.value is None:
            self._empty_reads.deletes_began_us.remove(zone.last_us)
        return True

    def forget(self, needed: Needed) -> None:
        """Forget the zones that no read can extend anymore, unless a later verdict may name or count them.

        A zone that's extended is only compared with the newest zones before its read began.
        """
        since_us = needed.since_us
        kept = {self._zones[None], *self._witnesses_of_values()}
        for zone in self._zones.values():
            is_recent = since_us <= zone.first_us < _NEVER or zone.last_us >= since_us
            if is_recent or _is_delete(zone) or (zone.write and zone.write.id in needed.operations):
                kept.add(zone)
        for zones, firsts in ((self._forward, self._forward_firsts), (self._backward, self._backward_firsts)):
            kept.update(zones[max(0, bisect_left(firsts, since_us) - 1) :])
        self._empty_reads.forget(kept, since_us)

        self._zones = {name: zone for name, zone in self._zones.items() if zone in kept}
        self._forward = [zone for zone in self._forward if zone in kept]
        self._forward_firsts = [zone.first_us for zone in self._forward]
        is_kept = [zone in kept for zone in self._backward]
        self._backward = [*compress(self._backward, is_kept)]
        self._backward_firsts = [*compress(self._backward_firsts, is_kept)]
        self._backward_lasts = [*compress(self._backward_lasts, is_kept)]

    def _witnesses_of_values(self) -> Iterator[Zone]:
        """Yield the first zones of each value: two that show that it was written twice, and one that it was read."""
        written = Counter[object]()
        read: set[object] = set()
        for zone in self._zones.values():
            value = zone.write and zone.write.value
            written[value] += 1
            if written[value] <= 2 or (zone.first_read and value not in read):
                yield zone
            if zone.first_read:
                read.add(value)

    def is_proven(self) -> bool:
        """Return True if the violation holds whichever write of its value each read returned. This takes O(n)."""
        read = self._tied_reads[0]
        writes = [write for write in self._writes() if not read.precedes(write)]
        counts = Counter[object](write.value for write in writes if write.value is not None)
        if self.verdict.code in ("value_from_nowhere", "other_type"):
            return read.value not in counts
        # Whether a delete is left for an empty read depends on all zones. Any other violation only involves two.
        if self.verdict.kind not in ("changed_back", "vanished", "unexplained_read"):
            writes = [write for write in writes if write.id in self.verdict.witness]
        return all(counts[write.value] < 2 for write in writes)

    def _writes(self) -> list[Operation]:
        return [zone.write for zone in self._zones.values() if zone.write]

    def _downgrade_to_stale(self) -> None:
        """A read has returned the value that seemed lost, so the offending read was only stale."""
        code = self.verdict.code.replace("lost_write", "stale_read")
        self.verdict = structs.replace(self.verdict, code=code)
        self._lost_value = None

    def _add_read(self, read: Operation) -> None:
        """Add a read to the zone of its value, or to the empty reads. Update the verdict if it doesn't fit."""
        if read.siblings > 1:
            if self.verdict.word == "ok":
                self.verdict = undecidable(read)
            return

        end_us = read.end_us or 0
        deletes_began_us = self._empty_reads.deletes_began_us
        if read.value is None and deletes_began_us and deletes_began_us[0] <= end_us:
            self._empty_reads.add(read)
            return

        zone = self._zones.get(_zone_name(read))
        write = zone.write if zone else None
        is_wrong_write = write and (write.start_us > end_us or write.value != read.value)
        if zone is None or is_wrong_write:
            self.verdict = from_nowhere(read, self._writes())
            return

        if zone.first_read is None:
            zone.first_read = read
        if zone.first_us == _NEVER:
            if read.start_us > zone.last_us:
                zone.last = read
                zone.last_us = read.start_us
            self._add_first_response(zone, read)
        elif read.start_us > zone.last_us:
            self._extend(zone, read)

    def _add_first_response(self, zone: Zone, operation: Operation) -> None:
        """Add a zone's first operation that has ended. Nothing that began later has ended, so it always fits."""
        assert operation.end_us is not None
        zone.first = operation
        zone.first_us = operation.end_us
        self._add_backward(zone)
        self._empty_reads.add(zone)

    def _extend(self, zone: Zone, read: Operation) -> None:
        """Add a read that began later than the rest of its zone. Only such a read can extend a zone."""
        was_forward = zone.last_us > zone.first_us
        previous_end = zone.last, zone.last_us
        zone.last = read
        zone.last_us = read.start_us
        self._empty_reads.rewind(zone)

        is_forward = zone.last_us > zone.first_us
        conflict = self._against_forward(zone, was_forward) if is_forward else self._around_backward(zone)
        if conflict is not None:
            self._report_conflict(read, zone, conflict)
            zone.last, zone.last_us = previous_end
        elif not is_forward:
            self._add_backward(zone)

    def _report_conflict(self, read: Operation, seen: Zone, newer: Zone) -> None:
        """Set the verdict for two zones that contradict each other. A write isn't lost if its value was ever read."""
        self.verdict = explain(read, seen, newer)
        if self.verdict.kind == "lost_write" and newer.write:
            self._lost_value = newer.write.value
            if any(zone.first_read and zone.first_read.value == self._lost_value for zone in self._zones.values()):
                self._downgrade_to_stale()

    def _around_backward(self, zone: Zone) -> Zone | None:
        """Return the forward zone that contains a backward zone, or None."""
        index = bisect_left(self._forward_firsts, zone.last_us) - 1
        if index >= 0 and self._forward[index].last_us > zone.first_us:
            return self._forward[index]
        return None

    def _against_forward(self, zone: Zone, was_forward: bool) -> Zone | None:
        """Return the newest zone that a forward zone overlaps or contains. If there is none, add the forward zone."""
        # A backward zone inside it?
        contained: Zone | None = None
        index = bisect_left(self._backward_firsts, zone.last_us) - 1
        if index >= 0 and self._backward_lasts[index] > zone.first_us:
            contained = self._backward[index]

        # A forward zone that begins inside it, or else one that reaches into it?
        overlapping: Zone | None = None
        own_index = bisect_left(self._forward_firsts, zone.first_us)
        next_index = own_index + 1 if was_forward else own_index
        newest_index = bisect_left(self._forward_firsts, zone.last_us) - 1
        if newest_index >= next_index:
            overlapping = self._forward[newest_index]
        elif own_index > 0 and self._forward[own_index - 1].last_us > zone.first_us:
            overlapping = self._forward[own_index - 1]

        if contained and overlapping:
            return overlapping if overlapping.last_us > contained.last_us else contained
        conflict = contained or overlapping
        if conflict is None and not was_forward:
            self._forward.insert(own_index, zone)
            self._forward_firsts.insert(own_index, zone.first_us)
        return conflict

    def _add_backward(self, zone: Zone) -> None:
        """Add a backward zone in place of those that it covers, unless another one covers it.

        A zone covers another if its first_us is no later and its last_us no earlier. Then each forward zone that
        contains the other one contains it, too.
        """
        firsts = self._backward_firsts
        lasts = self._backward_lasts
        start = bisect_left(firsts, zone.first_us)
        if start > 0 and lasts[start - 1] >= zone.last_us:
            return
        end = start
        while end < len(lasts) and lasts[end] <= zone.last_us:
            end += 1
        if end < len(lasts) and firsts[end] == zone.first_us:
            return
        self._backward[start:end] = [zone]
        firsts[start:end] = [zone.first_us]
        lasts[start:end] = [zone.last_us]


def zone_order(history: Iterable[Operation]) -> list[Operation]:
    """Return the reads and writes of one key in an order that explains them. They must have passed the zone test.

    If zone a must come before b, and b needn't come before a, then first_us + last_us is smaller for a. So that sum
    sorts the zones.
    """
    zones: dict[object, list[Operation]] = {}
    for operation in sorted(history, key=lambda op: (op.reads, op.start_us)):
        if operation.writes or operation.end_us is not None:
            zones.setdefault(_zone_name(operation), []).append(operation)

    # The reads of the initial value come first. A zone in which nothing has ended is left out.
    order = zones.pop(None, [])
    sums_us: dict[object, Us] = {}
    for name, operations in zones.items():
        ends_us = [op.end_us for op in operations if op.end_us is not None]
        if ends_us:
            sums_us[name] = min(ends_us) + max(op.start_us for op in operations)
    for name in sorted(sums_us, key=sums_us.__getitem__):
        order += zones[name]
    return order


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
    write = newer.write
    assert write is not None
    facts: dict[str, Fact] = {"key": read.key, "reader": read.client, "newer": write.label, "writer": write.client}
    found_nothing = seen.write is None or (seen.write.id == INITIAL and seen.write.value == "")
    if seen.write and not found_nothing:
        facts["value"] = seen.write.label

    writes_show_order = seen.first_us < write.start_us
    if writes_show_order and write.precedes(read):
        code = "stale_read" if newer.first_read or _is_delete(newer) else "lost_write"
        witness = distinct(read.id, write.id, *_proof_before(write, seen))
        return Verdict("violated", initial(code, found_nothing), facts, witness)

    first_read = newer.first_read
    assert first_read is not None
    # Name no more reads than the proof needs.
    if writes_show_order and len(_proof_before(write, seen)) <= len(_proof_before(first_read, seen)):
        facts["other"] = first_read.client
        witness = distinct(read.id, first_read.id, write.id, *_proof_before(write, seen))
        return Verdict("violated", initial("new_old_inversion", found_nothing), facts, witness)
    return _explain_by_reads(read, seen, newer, facts)


def _explain_by_reads(read: Operation, seen: Zone, newer: Zone, facts: dict[str, Fact]) -> Verdict:
    """Finish ``explain`` if it takes other reads to show which value is newer.

    The first read of ``newer`` shows that it was in effect before ``read``, and the last that it was after ``seen``.
    If one of them shows both, the verdict only names that one.
    """
    write = newer.write
    first = newer.first_read
    last = newer.last
    assert write is not None and first is not None and last is not None
    if first.start_us > seen.first_us and first.precedes(read):
        last = first
    if last.precedes(read):
        first = last
    elif write.precedes(read):
        facts["other"] = last.client
        return Verdict(
            "violated", "disagreement", facts, distinct(read.id, last.id, write.id, *_proof_before(last, seen))
        )
    facts |= {"other": first.client, "last": last.client}
    witness = distinct(read.id, first.id, write.id, last.id, *_proof_before(last, seen))
    return Verdict("violated", "new_old_inversion_by_read", facts, witness)


def _not_deleted(read: Operation, seen: Zone, empty_read: Operation, stored: Zone) -> Verdict:
    """Explain why no delete is left for a read that found nothing after ``stored`` was in effect.

    ``read`` is that read, or a later one that shows that the key had the value ``seen`` for longer.
    """
    assert stored.write is not None and stored.last is not None
    facts: dict[str, Fact] = {"key": read.key}
    if read.value is None:
        witness = distinct(read.id, stored.last.id, *_proof_before(empty_read, stored))
        facts |= {"reader": read.client, "newer": stored.write.label}
        return Verdict("violated", "changed_back_initial", facts, witness)
    facts["value"] = read.label
    witness = distinct(read.id, empty_read.id, *_proof_before(empty_read, seen))
    if seen.first_us < empty_read.start_us and empty_read.precedes(read):
        return Verdict("violated", "vanished", facts | {"reader": read.client, "other": empty_read.client}, witness)
    witness = distinct(*witness, *_proof_before(empty_read, stored))
    return Verdict("violated", "unexplained_read", facts | {"client": read.client}, witness)


def _proof_before(operation: Operation, seen: Zone) -> tuple[str, ...]:
    """Return the operations that show that ``seen`` was in effect before another one began.

    If its write shows that, the write is enough.
    """
    write = seen.write
    if write is None:
        return ()
    if write.precedes(operation) or seen.first is None:
        return (write.id,)
    return (seen.first.id, write.id)


def from_nowhere(read: Operation, writes: Iterable[Operation]) -> Verdict:
    """Explain a read of a value that no one wrote. 1 and "1" are easily confused."""
    facts: dict[str, Fact] = {"key": read.key, "reader": read.client, "value": read.label}
    text = str(read.value)
    for write in writes:
        differs_only_in_type = write.value != read.value and str(write.value) == text
        if differs_only_in_type and not read.precedes(write):
            return Verdict("violated", "other_type", facts | {"other": quoted(write.value)}, (read.id, write.id))
    return Verdict("violated", "value_from_nowhere", facts, (read.id,))
