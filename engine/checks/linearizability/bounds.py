"""Check the reads of a counter or a set against the changes that must and may have happened before them.

A change *must* count if it was OK before the read began, and *may* count if it began before the read ended. A read
outside these bounds isn't linearizable. If the bounds leave each read only one answer, every order of the changes
explains it. Otherwise, there's no verdict. Jepsen's checker for counters uses the same bounds.
"""

import re
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable
from operator import itemgetter

from engine.changes import Fact
from engine.checks.history import DATATYPES, Operation
from engine.checks.linearizability.zones import LINEARIZABLE
from engine.checks.verdict import Verdict
from engine.datatypes import items_of
from engine.operations import OPERATION_TYPES
from engine.units import Us

_NUMBER = re.compile(r"[+-]?[0-9]{1,20}")
# Each read of a set is compared with every item, and a file could have any number of them.
ITEMS_CHECKED = 50


class Bounds:
    """The check of one key, with the interface of ``Register``. ``verdict`` names the latest violation."""

    def __init__(self) -> None:
        self.verdict = LINEARIZABLE
        self._is_readable = True

    def begin(self, change: Operation) -> None:
        """Add the invocation of a change."""
        raise NotImplementedError

    def respond(self, operation: Operation) -> None:
        """Add a change or a read that ended with OK."""
        raise NotImplementedError

    def _doubt(self, code: str, operation: Operation) -> None:
        if self.verdict.word == "ok":
            self.verdict = Verdict("unknown", code, {"key": operation.key}, ())

    def _give_up(self, operation: Operation) -> None:
        self._is_readable = False
        self._doubt("not_merged", operation)

    def _violate(self, code: str, read: Operation, *witness: str, **facts: Fact) -> None:
        facts |= {"key": read.key, "reader": read.client}
        self.verdict = Verdict("violated", code, facts, (read.id, *witness))


class CounterBounds(Bounds):
    def __init__(self) -> None:
        super().__init__()
        # The sums of the positive and of the negative amounts: of all that began, and after each OK.
        self._begun = (0, 0)
        self._acknowledged: list[tuple[Us, int, int]] = []

    def _number(self, operation: Operation) -> int:
        text = "0" if operation.value is None else str(operation.value)
        if not _NUMBER.fullmatch(text):
            self._give_up(operation)
        return int(text) if self._is_readable else 0

    def begin(self, change: Operation) -> None:
        amount, (up, down) = self._number(change), self._begun
        self._begun = up + max(amount, 0), down + min(amount, 0)

    def respond(self, operation: Operation) -> None:
        number, known = self._number(operation), self._acknowledged
        count = len(known) if operation.writes else bisect_left(known, operation.start_us, key=itemgetter(0))
        _, up, down = known[count - 1] if count else (0, 0, 0)
        most, least = self._begun
        low, high = up + least, most + down
        if operation.writes:
            known.append((operation.end_us or 0, up + max(number, 0), down + min(number, 0)))
        elif not self._is_readable:
            return
        elif not least <= number <= most:
            self._violate("counted_twice", operation, value=number, sum=most if number > most else least)
        elif not low <= number <= high:
            code = "sum_too_low" if number < low else "sum_too_high"
            self._violate(code, operation, value=number, sum=low if number < low else high)
        elif low < high:
            self._doubt("within_bounds", operation)


class _Changes:
    """The adds or the removals of one item."""

    def __init__(self) -> None:
        self.open = 0
        # After each OK: its time, and the acknowledged change that began last.
        self.acknowledged: list[tuple[Us, Operation]] = []

    def end(self, change: Operation) -> None:
        self.open -= 1
        last = self.acknowledged[-1][1] if self.acknowledged else change
        self.acknowledged.append((change.end_us or 0, change if change.start_us >= last.start_us else last))

    def last_before(self, at_us: Us) -> Operation | None:
        count = bisect_left(self.acknowledged, at_us, key=itemgetter(0))
        return self.acknowledged[count - 1][1] if count else None

    def ended_before(self, at_us: Us) -> bool:
        return not self.open and (not self.acknowledged or self.acknowledged[-1][0] < at_us)


class SetBounds(Bounds):
    def __init__(self) -> None:
        super().__init__()
        # By sign and item. The item "" stands for all.
        self._changes: defaultdict[tuple[str, str], _Changes] = defaultdict(_Changes)

    def _of(self, change: Operation) -> _Changes:
        sign = next(row.sign for kind, row in OPERATION_TYPES.items() if kind == change.kind)
        return self._changes[sign, "" if change.value is None else str(change.value)]

    def begin(self, change: Operation) -> None:
        self._of(change).open += 1

    def respond(self, operation: Operation) -> None:
        if operation.writes:
            self._of(operation).end(operation)
            return
        text = "{}" if operation.value is None else str(operation.value)
        if text[:1] + text[-1:] != "{}" or len(self._changes) > 2 * ITEMS_CHECKED:
            self._give_up(operation)
        found = set(items_of(text))
        for item in sorted(found | {item for _, item in self._changes if item}) if self._is_readable else ():
            self._judge(operation, item, is_found=item in found)

    def _judge(self, read: Operation, item: str, *, is_found: bool) -> None:
        adds, removals = self._changes["+", item], (self._changes["-", item], self._changes["-", ""])
        add = adds.last_before(read.start_us)
        removed = (one.last_before(read.start_us) for one in removals)
        removal = next((one for one in removed if one and adds.ended_before(one.start_us)), None)
        if add and all(one.ended_before(add.start_us) for one in removals):
            if not is_found:
                self._violate("item_missing", read, add.id, item=item, writer=add.client)
        elif not (adds.open or adds.acknowledged):
            if is_found:
                self._violate("item_unknown", read, item=item)
        elif not removal:
            self._doubt("within_bounds", read)
        elif is_found:
            self._violate("item_back", read, removal.id, item=item, writer=removal.client)


BOUNDS: dict[str, type[Bounds]] = {"counter": CounterBounds, "set": SetBounds}


def within_bounds(history: Iterable[Operation]) -> Verdict | None:
    """Return the verdict on one key, or None if it isn't a counter or a set."""
    operations = list(history)
    datatypes = {DATATYPES.get(operation.kind) for operation in operations if not operation.reads}
    if datatypes <= {None}:
        return None
    if len(datatypes) > 1:
        return Verdict("unknown", "not_merged", {"key": operations[0].key})
    bounds = BOUNDS[str(datatypes.pop())]()
    events = [(op.start_us, False, op) for op in operations if op.writes]
    events += [(op.end_us, True, op) for op in operations if op.end_us is not None]
    for _, has_ended, operation in sorted(events, key=itemgetter(0, 1)):
        (bounds.respond if has_ended else bounds.begin)(operation)
    return bounds.verdict
