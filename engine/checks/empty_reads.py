"""Tell the checks why a read may be right to find nothing: a value has expired, or a tombstone was purged."""

from collections import defaultdict

from msgspec import UNSET, structs

from engine.changes import OperationState, Sibling
from engine.operations import TOMBSTONE, writes
from engine.units import Us
from engine.values import Version

_NEVER: Us = 2**64


class EmptyReads:
    """Attribute reads that found nothing to the write that has left their key empty.

    A value with a TTL is still the key's latest write after it has expired. So such a read counts as one of that write,
    and gets its ``write``, ``version``, and ``ttl_us``. If several writes could explain it, it gets them as siblings,
    which no check judges. After a purge, a read gets the version of the delete. Other states stay as they are.

    Add each write before it can be read, and reads in the order in which they end.
    """

    def __init__(self) -> None:
        self._writes: defaultdict[str, dict[str, OperationState]] = defaultdict(dict)
        self._emptying: defaultdict[str, dict[str, None]] = defaultdict(dict)
        self._expiring_keys: set[str] = set()
        # When a read first returned each write, and when one first found it expired.
        self._read_us: dict[str, Us] = {}
        self._expired_us: dict[str, Us] = {}

    def explained(self, name: str, state: OperationState) -> OperationState:
        """Add a state of an operation, and return it as the checks should see it."""
        if state.applied is False:
            self._writes[state.key].pop(name, None)
            state = state.effect
        if writes(state.type):
            if state.expected is None and state.key in self._expiring_keys:
                state = self._after_expiry(state)
            self._writes[state.key][name] = state
            if state.ttl_us:
                self._expiring_keys.add(state.key)
            if state.ttl_us or state.value == TOMBSTONE:
                self._emptying[state.key][name] = None
            return state
        if state.outcome != "ok" or state.siblings:
            return state
        if state.value is None and (state.key in self._expiring_keys or state.skipped_us is not UNSET):
            state = self._empty(state)
        elif state.write and self._expired_us.get(state.write, _NEVER) < state.invoked_us:
            # The nodes' clocks disagree about whether it has expired.
            return self._ambiguous(state, [state.write, state.write])
        if state.write and not state.siblings:
            self._read_us.setdefault(state.write, state.responded_us or 0)
        return state

    def _known_us(self, name: str, write: OperationState) -> Us:
        acknowledged_us = write.responded_us if write.outcome == "ok" else None
        return min(_NEVER if acknowledged_us is None else acknowledged_us, self._read_us.get(name, _NEVER))

    def _causes(self, read: OperationState, end_us: Us) -> list[str]:
        """Return the writes that may have emptied a key by a time, unless the latest known one has replaced them."""
        written = self._writes[read.key]
        known = (one for name, one in reversed(written.items()) if self._known_us(name, one) < read.invoked_us)
        if (latest := next(known, None)) is None:
            return []
        return [
            name
            for name in self._emptying[read.key]
            if self._known_us(name, write := written[name]) >= latest.invoked_us
            and write.invoked_us + (write.skipped_us or 0) + (write.ttl_us or 0) <= end_us + (read.skipped_us or 0)
            and write.invoked_us <= end_us
        ]

    def _after_expiry(self, cas: OperationState) -> OperationState:
        """Let a compare-and-set that needs an empty key expect the expired value instead, as with a lease."""
        written = self._writes[cas.key]
        causes = self._causes(cas, (cas.responded_us or 0) if cas.outcome == "ok" else _NEVER)
        last = written[causes[-1]] if causes else None
        return structs.replace(cas, expected=last.value) if last and last.ttl_us else cas

    def _empty(self, read: OperationState) -> OperationState:
        written, end_us = self._writes[read.key], read.responded_us or 0
        causes = self._causes(read, end_us)
        if not any(written[name].ttl_us for name in causes):
            deletes = [(version, name) for name in causes if (version := written[name].version)]
            if read.version or not deletes:
                return read
            return structs.replace(read, version=max(deletes)[0], write=max(deletes)[1])
        if len(causes) > 1:
            return self._ambiguous(read, causes)
        name, write = causes[0], written[causes[0]]
        # A compare-and-set that expects the value has to come before it expired, and no check knows that order.
        if any(other.expected == write.value for other in written.values()):
            return self._ambiguous(read, [name, name])
        self._expired_us.setdefault(name, end_us)
        return structs.replace(read, write=name, version=write.version or read.version, ttl_us=write.ttl_us)

    def _ambiguous(self, read: OperationState, causes: list[str]) -> OperationState:
        written = self._writes[read.key]
        siblings = tuple(Sibling(TOMBSTONE, written[name].version or Version(0, ""), name) for name in causes)
        return structs.replace(read, siblings=siblings, ttl_us=max(written[name].ttl_us or 0 for name in causes))
