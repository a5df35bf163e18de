"""Check the reads of a counter or a set against the changes that must and may have happened before them.

A change *must* count if it was OK before the read began, and *may* count if it began before the read ended. A read
outside these bounds isn't linearizable. If the bounds leave each read only one answer, every order of the changes
explains it. Otherwise, there's no verdict. Jepsen's checker for counters uses the same bounds.
"""

import re
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Callable, Iterable
from operator import attrgetter, itemgetter

from msgspec import Struct

from engine.checks.forgetting import Needed
from engine.checks.history import DATATYPES, READS, Operation
from engine.checks.linearizability.zones import LINEARIZABLE
from engine.checks.verdict import Verdict
from engine.model.changes import Fact
from engine.model.datatypes import items_of
from engine.model.operations import OPERATION_TYPES
from engine.model.units import Us

_NUMBER = re.compile(r"[+-]?[0-9]{1,20}")
# Each read of a set is compared with every item, and a file could have any number of them.
ITEMS_CHECKED = 50


class BoundsCheck:
    """The check of one key, with the interface of ``LiveRegister``. ``verdict`` names the latest violation."""

    def __init__(self) -> None:
        self.verdict = LINEARIZABLE
        # False once a value wasn't a number or a set, or there are too many items.
        self._is_readable = True
        # Each operation that began or ended, whether it ended, and the verdict before that.
        self._events: list[tuple[Operation, bool, Verdict]] = []
        self._of_last_read: list[Verdict] = []

    def begin(self, change: Operation) -> None:
        """Add the invocation of a change. Times that touch order nothing, so it comes before responses at its time."""
        tied = self._rewind(lambda operation, has_ended: has_ended and operation.end_us == change.start_us)
        self._play([(change, False), *tied])

    def respond(self, operation: Operation) -> None:
        """Add a change or a read that ended with OK."""
        self._play([(operation, True)])

    def violations_of(self, read: Operation) -> list[Verdict]:
        """Add a read that ended with OK, and return each way in which it's outside the bounds."""
        self.respond(read)
        return self._of_last_read

    def cancel(self, change: Operation) -> None:
        """Take back a change that has begun, but definitely has no effect."""
        later = self._rewind(lambda operation, _: operation.id != change.id)
        self._rewind(lambda operation, _: operation.id == change.id)
        self._play(later)

    def forget(self, needed: Needed) -> None:
        """Forget the events that can't be undone anymore, and the OKs that no read is compared with."""
        since_us = needed.since_us
        del self._events[: bisect_left(self._events, since_us, key=_time_of_event)]
        # A read that's judged again may have begun earlier.
        starts_us = [operation.start_us for operation, _, _ in self._events]
        self._forget_before(min([since_us, *starts_us]), needed)
        needed.operations.update(operation.id for operation, _, _ in self._events)

    def _forget_before(self, at_us: Us, needed: Needed) -> None:
        """Of the OKs before a time, keep only the last."""
        raise NotImplementedError

    def _play(self, events: list[tuple[Operation, bool]]) -> None:
        """Add events: each is an operation, and whether this is its response rather than its invocation."""
        for operation, has_ended in events:
            self._events.append((operation, has_ended, self.verdict))
            if operation.reads:
                self._of_last_read = []
                self._judge_read(operation)
            else:
                self._count(operation, has_ended, 1)

    def _rewind(self, should_undo: Callable[[Operation, bool], bool]) -> list[tuple[Operation, bool]]:
        """Undo the latest events while a condition holds, and return them in order."""
        undone: list[tuple[Operation, bool]] = []
        while self._events:
            operation, has_ended, verdict_before = self._events[-1]
            if not should_undo(operation, has_ended):
                break
            self._events.pop()
            self.verdict = verdict_before
            undone.append((operation, has_ended))
            if operation.writes:
                self._count(operation, has_ended, -1)
        return undone[::-1]

    def _count(self, change: Operation, has_ended: bool, sign: int) -> None:
        """Count the invocation or the response of a change. With the sign -1, undo that."""
        raise NotImplementedError

    def _judge_read(self, read: Operation) -> None:
        """Compare a read that has just ended with the bounds, and update the verdict."""
        raise NotImplementedError

    def _doubt(self, code: str, operation: Operation) -> None:
        """Make the verdict unknown, unless it already has something to report."""
        if self.verdict.word == "ok":
            self.verdict = Verdict("unknown", code, {"key": operation.key}, ())

    def _give_up(self, operation: Operation) -> None:
        self._is_readable = False
        self._doubt("not_merged", operation)

    def _violate(self, code: str, read: Operation, *witness: str, **facts: Fact) -> None:
        facts |= {"key": read.key, "reader": read.client}
        self.verdict = Verdict("violated", code, facts, (read.id, *witness))
        self._of_last_read.append(self.verdict)


def _time_of_event(event: tuple[Operation, bool, Verdict]) -> Us:
    operation, has_ended, _ = event
    return (operation.end_us or 0) if has_ended else operation.start_us


class _Sums(Struct, frozen=True, gc=False):
    """The sums of a counter's positive and negative amounts that had been acknowledged at a time."""

    at_us: Us = 0
    positive: int = 0
    negative: int = 0


class CounterBounds(BoundsCheck):
    """The check of a counter, whose increments may be negative."""

    def __init__(self) -> None:
        super().__init__()
        # The sums of all amounts that have begun.
        self._begun_positive = 0
        self._begun_negative = 0
        # The sums after each OK.
        self._acknowledged: list[_Sums] = []

    def _forget_before(self, at_us: Us, needed: Needed) -> None:
        count = bisect_left(self._acknowledged, at_us, key=attrgetter("at_us"))
        del self._acknowledged[: max(0, count - 1)]

    def _number(self, operation: Operation) -> int:
        """Return the number that an operation added or read. If it isn't one, give up, and return 0 from then on."""
        text = "0" if operation.value is None else str(operation.value)
        if not _NUMBER.fullmatch(text):
            self._give_up(operation)
        return int(text) if self._is_readable else 0

    def _count(self, change: Operation, has_ended: bool, sign: int) -> None:
        amount = self._number(change)
        positive = max(amount, 0)
        negative = min(amount, 0)
        if not has_ended:
            self._begun_positive += sign * positive
            self._begun_negative += sign * negative
        elif sign < 0:
            self._acknowledged.pop()
        else:
            sums = self._acknowledged[-1] if self._acknowledged else _Sums()
            self._acknowledged.append(_Sums(change.end_us or 0, sums.positive + positive, sums.negative + negative))

    def _judge_read(self, read: Operation) -> None:
        number = self._number(read)
        if not self._is_readable:
            return
        count = bisect_left(self._acknowledged, read.start_us, key=attrgetter("at_us"))
        must_count = self._acknowledged[count - 1] if count else _Sums()
        lowest = must_count.positive + self._begun_negative
        highest = must_count.negative + self._begun_positive

        if number > self._begun_positive:
            self._violate("counted_twice", read, value=number, sum=self._begun_positive)
        elif number < self._begun_negative:
            self._violate("counted_twice", read, value=number, sum=self._begun_negative)
        elif number < lowest:
            self._violate("sum_too_low", read, value=number, sum=lowest)
        elif number > highest:
            self._violate("sum_too_high", read, value=number, sum=highest)
        elif lowest < highest:
            self._doubt("within_bounds", read)


class _ItemChanges:
    """The adds or the removals of one item. ``pending`` counts those that have begun, but aren't acknowledged."""

    def __init__(self) -> None:
        self.pending = 0
        # After each OK: its time, and the acknowledged change that began last.
        self.acknowledged: list[tuple[Us, Operation]] = []

    def acknowledge(self, change: Operation) -> None:
        began_last = change
        if self.acknowledged:
            _, previous = self.acknowledged[-1]
            if previous.start_us > change.start_us:
                began_last = previous
        self.acknowledged.append((change.end_us or 0, began_last))

    def last_before(self, at_us: Us) -> Operation | None:
        """Of the changes that were acknowledged before a time, return the one that began last, or None."""
        count = bisect_left(self.acknowledged, at_us, key=itemgetter(0))
        return self.acknowledged[count - 1][1] if count else None

    def all_ended_before(self, at_us: Us) -> bool:
        return not self.pending and (not self.acknowledged or self.acknowledged[-1][0] < at_us)


class SetBounds(BoundsCheck):
    """The check of a set. Each item is judged separately."""

    def __init__(self) -> None:
        super().__init__()
        # By "+" for adds or "-" for removals, and by item. The item "" stands for all: its removal clears the set.
        self._changes: defaultdict[tuple[str, str], _ItemChanges] = defaultdict(_ItemChanges)

    def _forget_before(self, at_us: Us, needed: Needed) -> None:
        for changes in self._changes.values():
            count = bisect_left(changes.acknowledged, at_us, key=itemgetter(0))
            del changes.acknowledged[: max(0, count - 1)]
            needed.operations.update(change.id for _, change in changes.acknowledged)

    def _count(self, change: Operation, has_ended: bool, sign: int) -> None:
        direction = next(row.sign for kind, row in OPERATION_TYPES.items() if kind == change.kind)
        item = "" if change.value is None else str(change.value)
        changes = self._changes[direction, item]
        if not has_ended:
            changes.pending += sign
            return
        changes.pending -= sign
        if sign > 0:
            changes.acknowledge(change)
        else:
            changes.acknowledged.pop()

    def _judge_read(self, read: Operation) -> None:
        text = "{}" if read.value is None else str(read.value)
        is_set = text.startswith("{") and text.endswith("}")
        if not is_set or len(self._changes) > 2 * ITEMS_CHECKED:
            self._give_up(read)
        if not self._is_readable:
            return
        returned_items = set(items_of(text))
        changed_items = {item for _, item in self._changes if item}
        for item in sorted(returned_items | changed_items):
            self._judge_item(read, item, is_returned=item in returned_items)

    def _judge_item(self, read: Operation, item: str, *, is_returned: bool) -> None:
        """Check whether a read is right to have an item, or to lack it."""
        adds = self._changes["+", item]
        removals = self._changes["-", item]
        clears = self._changes["-", ""]
        if not adds.pending and not adds.acknowledged:
            if is_returned:
                self._violate("item_unknown", read, item=item)
            return

        # It must be there if an add came after all removals.
        add = adds.last_before(read.start_us)
        if add and removals.all_ended_before(add.start_us) and clears.all_ended_before(add.start_us):
            if not is_returned:
                self._violate("item_missing", read, add.id, item=item, writer=add.client)
            return

        # It must be gone if a removal came after all adds.
        for removal in (removals.last_before(read.start_us), clears.last_before(read.start_us)):
            if removal and adds.all_ended_before(removal.start_us):
                if is_returned:
                    self._violate("item_back", read, removal.id, item=item, writer=removal.client)
                return
        self._doubt("within_bounds", read)


BOUNDS: dict[str, type[BoundsCheck]] = {"counter": CounterBounds, "set": SetBounds}


def within_bounds(history: Iterable[Operation]) -> Verdict | None:
    """Return the verdict on one key, or None if it isn't a counter or a set."""
    operations = list(history)
    kinds_of_change = {operation.kind for operation in operations} - READS
    # None stands for a register.
    datatypes = {DATATYPES.get(kind) for kind in kinds_of_change}
    if datatypes <= {None}:
        return None
    if len(datatypes) > 1:
        return Verdict("unknown", "not_merged", {"key": operations[0].key})
    bounds = BOUNDS[str(datatypes.pop())]()
    events = [(op.start_us, False, op) for op in operations if op.writes]
    events += [(op.end_us, True, op) for op in operations if op.end_us is not None]
    for _, has_ended, operation in sorted(events, key=itemgetter(0, 1)):
        if has_ended:
            bounds.respond(operation)
        else:
            bounds.begin(operation)
    return bounds.verdict
