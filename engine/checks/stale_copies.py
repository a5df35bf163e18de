"""Say which nodes lack the last OK write of a key, while a run continues.

A copy is *fresh* if it has that write, or a newer one, even one that has failed. As in ``engine.checks.stale_reads``, a
write is newer if it began after that OK. If no client knew it when the OK one began, the higher version is newer.
"""

from msgspec import Struct

from engine.checks.copies import records_in
from engine.cluster import has_siblings, protocol_of
from engine.model.changes import Change, ClusterState, HintState, OperationState, RecordState
from engine.model.operations import TOMBSTONE, writes
from engine.model.values import Version


class _Before(Struct, frozen=True):
    """The state when a write began: unread writes in progress, and the highest known version."""

    unread: frozenset[str]
    highest_known: Version | None


class OkWrite(Struct, frozen=True):
    """A write that got OK.

    Attributes:
        last_begun: The number of the latest write that had begun by its OK.
        may_vanish: Whether a node can be right to have no record, after a delete or a TTL.
    """

    id: str
    value: str
    version: Version | None
    before: _Before
    last_begun: int
    may_vanish: bool


class StaleCopies:
    """The last OK write of each key. It needs all changes of operations from the start, in order."""

    def __init__(self) -> None:
        self._last_ok: dict[str, OkWrite] = {}
        # By key: the highest version that has been acknowledged or read.
        self._highest_known: dict[str, Version] = {}
        self._in_progress: dict[str, _Before] = {}
        # Those of them that no read has returned.
        self._unread: set[str] = set()
        self._last_begun = 0

    def observe(self, change: Change, state: OperationState, settings: ClusterState) -> bool:
        """Add a state of an operation. Return True if its key has a new last OK write."""
        if writes(state.type) and _number(change.id) > self._last_begun:
            self._last_begun = _number(change.id)
            self._in_progress[change.id] = _Before(frozenset(self._unread), self._highest_known.get(state.key))
            self._unread.add(change.id)
        if state.outcome == "ok" and state.version:
            self._unread.discard(state.write or "")
            self._highest_known[state.key] = max(state.version, self._highest_known.get(state.key, state.version))
        if state.outcome == "pending" or change.id not in self._in_progress:
            return False

        before = self._in_progress.pop(change.id)
        self._unread.discard(change.id)
        if state.outcome != "ok" or not writes(state.effect.type):
            return False
        last = self._last_ok.get(state.key)
        follows_last = last and _number(change.id) > _number(last.id) and last.id not in before.unread
        if last and not follows_last and not _is_as_new(change.id, state.version, last, settings):
            return False
        may_vanish = state.value == TOMBSTONE or bool(state.ttl_us)
        value = state.value or TOMBSTONE
        self._last_ok[state.key] = OkWrite(change.id, value, state.version, before, self._last_begun, may_vanish)
        return True

    def last_ok(self, key: str) -> OkWrite | None:
        return self._last_ok.get(key)

    def is_stale(self, key: str, record: RecordState | HintState | None, settings: ClusterState) -> bool:
        """Return True if a node with this record, or with none, lacks the key's last OK write."""
        last = self._last_ok.get(key)
        if last is None:
            return False
        if record is None:
            return not last.may_vanish
        return not any(_is_as_new(part.write, part.version, last, settings) for part in records_in(record))


def _is_as_new(write: str, version: Version | None, last: OkWrite, settings: ClusterState) -> bool:
    """Return True if a write is the last OK one, or newer."""
    if write == last.id or _number(write) > last.last_begun:
        return True
    if version is None or last.version is None:
        return False
    # Neither version vectors nor the counters of two leaders have an order.
    if has_siblings(settings) or (protocol_of(settings).has_leader and version.writer != last.version.writer):
        return _number(write) > _number(last.id)
    was_concurrent = write in last.before.unread or _number(write) > _number(last.id)
    # A write that has failed can arrive at any later time.
    was_unknown = last.before.highest_known is None or version > last.before.highest_known
    return (was_concurrent or was_unknown) and version > last.version


def _number(operation: str) -> int:
    """Return the number in an ID such as op12. A protocol from a file may name anything as a record's write."""
    digits = operation.removeprefix("op")
    return int(digits) if digits.isdecimal() else 0
