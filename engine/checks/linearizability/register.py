"""Check one register: with the zone test if that can decide, and otherwise with the search.

The zone test is fast because it knows which write each read returned. If it finds an order, that order also explains
the values. But clients can't tell two writes of the same value apart, so its violations only count if they don't depend
on that. It also ignores conditions, so after a compare-and-set or an expiry, finding an order isn't enough.
"""

from collections.abc import Sequence
from itertools import takewhile
from operator import attrgetter
from typing import Any

from msgspec import structs

from engine.checks.forgetting import Needed
from engine.checks.history import TIME_MAX, HistoryError, Operation
from engine.checks.linearizability.search import search, search_order
from engine.checks.linearizability.zones import LINEARIZABLE, Zones
from engine.checks.verdict import Verdict, undecidable
from engine.kernel.packing import Pack
from engine.model.operations import OPERATION_TYPES
from engine.model.units import Us

# The limits of searching during a run: the operations of a key, and the steps of one search.
OPERATIONS_MAX = 2_000
STEPS_MAX = 200_000
# How many operations at the end of an order a new response is likely to rearrange.
_RECENT = 16
# Fewer operations than this don't compress well.
PACK_MIN = 48


def check_register(history: Sequence[Operation], budget: int) -> Verdict:
    """Return the verdict on the operations of one key. A search stops after ``budget`` steps."""
    zones = zones_of(history)
    if zones and (zones.verdict.word != "violated" or zones.is_proven()):
        return zones.verdict
    verdict = search(history, budget)
    if zones and verdict.word == "violated" and verdict.witness[0] == zones.verdict.witness[0]:
        # The zone test has the more exact sentence, if it doesn't name two writes of the same value.
        values = [op.value for op in history if op.writes and op.id in zones.verdict.witness]
        if values and len(set(values)) == len(values):
            return zones.verdict
    return verdict


def zones_of(history: Sequence[Operation]) -> Zones | None:
    """Return the finished zone test of a key, or None if it has conditions, or its writes can't be told apart."""
    zones = Zones()
    try:
        for operation in history:
            has_condition = operation.compares or operation.expires or operation.expected is not None
            if operation.kind not in OPERATION_TYPES or has_condition:
                return None
            if operation.writes:
                zones.begin(operation)
    except HistoryError:
        return None
    for operation in sorted((op for op in history if op.end_us is not None), key=attrgetter("end_us")):
        zones.respond(operation)
    return zones


class _History:
    """The operations of a key, in order. Only a search needs the old ones, and that's rare, so they're compressed."""

    def __init__(self) -> None:
        self.recent: dict[str, Operation] = {}
        # Each has a column for each field, which compresses better than operations do.
        self._packs: list[Pack[tuple[Any, ...]]] = []
        self._packed_count = 0

    def __len__(self) -> int:
        return self._packed_count + len(self.recent)

    def pack(self, before_us: Us) -> None:
        """Compress the first operations that began before a time. They must never change again."""
        old = [*takewhile(lambda operation: operation.start_us < before_us, self.recent.values())]
        if len(old) < PACK_MIN:
            return
        self._packs.append(Pack.of(zip(*map(structs.astuple, old), strict=True)))
        self._packed_count += len(old)
        self.recent = dict([*self.recent.items()][len(old) :])

    def discard(self) -> None:
        """Keep only the number of operations."""
        self._packed_count = len(self)
        self._packs = []
        self.recent = {}

    def unpacked(self) -> dict[str, Operation]:
        """Return all operations, by ID."""
        old = (operation for pack in self._packs for operation in map(Operation, *pack.values, strict=True))
        return {operation.id: operation for operation in old} | self.recent


class LiveRegister:
    """The check of one key during a run. Add its events in order of time.

    Once the zone test isn't enough, each response needs a search. To keep that short, the beginning of the last order
    that was found counts as *settled*, and the next search first tries to order only the rest.
    """

    def __init__(self) -> None:
        self._zones = Zones()
        self._needs_search = False
        # Whether the zone test's violation holds whichever write each read returned. None until it finds one.
        self._is_proven: bool | None = None
        self._search_verdict = LINEARIZABLE
        self._siblings_verdict: Verdict | None = None
        self._judged_us: Us | None = None
        # All operations, up to one more than the limit.
        self._history = _History()
        # Those without a settled place in the last order found. None stands for all.
        self._unsettled: dict[str, Operation] | None = None
        # Whether its verdict can no longer change, apart from the zone test's wording.
        self._is_final = False

    @property
    def verdict(self) -> Verdict:
        if self._is_proven:
            return self._zones.verdict
        if self._search_verdict.word == "violated":
            return self._search_verdict
        return self._siblings_verdict or self._search_verdict

    def begin(self, write: Operation) -> None:
        """Add a write that has begun."""
        if self._is_final:
            return
        # Times that touch order nothing, so this write may explain a response that has just arrived.
        # Ask first, because the zone test may take its violation back.
        may_excuse_violation = write.start_us == self._judged_us and self.verdict.word == "violated"
        self._zones.begin(write)
        self._add(write)
        if write.compares or write.expires:
            self._needs_search = True
        if may_excuse_violation:
            self._is_proven = None
            self._search_verdict = LINEARIZABLE
            self._judge(write.key)

    def cancel(self, write: Operation) -> None:
        """Take back a write that has begun, but definitely has no effect."""
        if self._is_final:
            return
        if not self._zones.cancel(write):
            self._needs_search = True
        if len(self._history) <= OPERATIONS_MAX:
            del self._history.recent[write.id]
            unsettled_write = self._unsettled.pop(write.id, None) if self._unsettled else None
            # With an end, it's the stand-in for the settled operations.
            was_settled = unsettled_write is None or unsettled_write.end_us is not None
            if was_settled:
                self._unsettled = None
        if self.verdict.word != "violated":
            self._judge(write.key)

    def respond(self, operation: Operation) -> None:
        """Add an operation that has ended with OK."""
        was_violated = self.verdict.word == "violated"
        if not self._is_final or (self._is_proven and operation.reads):
            self._zones.respond(operation)
        if operation.siblings > 1:
            self._siblings_verdict = self._siblings_verdict or undecidable(operation)
        if operation.siblings > 1 or self._is_final:
            return
        self._add(operation)
        if not was_violated:
            self._judged_us = operation.end_us
            self._judge(operation.key)

    def operations(self) -> dict[str, Operation]:
        """Return those that a search would use, by ID."""
        return self._history.unpacked()

    def forget(self, needed: Needed) -> None:
        """Free the memory of old operations. No later verdict changes."""
        was_judged_before = self._judged_us is not None and self._judged_us < needed.since_us
        if self.verdict.word == "violated" and was_judged_before:
            self._is_final = True
        if self._is_final or len(self._history) > OPERATIONS_MAX:
            self._history.discard()
            self._unsettled = None
        else:
            self._history.pack(needed.since_us)
        self._zones.forget(needed)

    def _add(self, operation: Operation) -> None:
        """Store an operation, or its new state, for later searches. A write that is already settled stays so."""
        if len(self._history) > OPERATIONS_MAX:
            return
        unsettled = self._unsettled
        if unsettled is not None and unsettled.get(operation.id) is self._history.recent.get(operation.id):
            unsettled[operation.id] = operation
        self._history.recent[operation.id] = operation

    def _judge(self, key: str) -> None:
        """Update the verdict, with a search if the zone test can't decide."""
        if self._is_proven is None and self._zones.verdict.word == "violated":
            self._is_proven = self._zones.is_proven()
            if not self._is_proven:
                self._needs_search = True
        if self._is_proven or not self._needs_search or self._search_verdict.word != "ok":
            return

        if len(self._history) > OPERATIONS_MAX:
            self._search_verdict = Verdict("unknown", "too_many_operations", {"key": key, "count": OPERATIONS_MAX})
            return
        if self._unsettled is not None and self._settle(self._unsettled):
            return
        operations = self.operations()
        if not self._settle(operations):
            self._search_verdict = check_register([*operations.values()], STEPS_MAX)

    def _settle(self, operations: dict[str, Operation]) -> bool:
        """Return True if there's an order. Its beginning then stays as it is, unless a later search gets stuck."""
        order = search_order([*operations.values()], STEPS_MAX)
        if order is None:
            return False
        settled = {op.id: op for op in order[:-_RECENT]}
        rest = {op.id: op for op in operations.values() if op.id not in settled}

        # Of the settled operations, only the value that they leave matters. A write before all others stands for them.
        last_write = next((op for op in reversed(settled.values()) if op.writes), None)
        if last_write and last_write.value is not None:
            stand_in = structs.replace(last_write, kind="write", expected=None, start_us=-TIME_MAX, end_us=-TIME_MAX)
            rest[stand_in.id] = stand_in

        # A write that has been replaced can no longer expire.
        self._unsettled = {op.id: op for op in rest.values() if not op.expires or op.expires in rest}
        return True
