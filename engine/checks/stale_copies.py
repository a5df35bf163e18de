"""Say which nodes lack the last OK write of a key, while a run continues.

A copy is *fresh* if it has that write, or a newer one, even one that has failed. A write is newer if it began after
that OK. Between writes that were in progress together, the higher version is newer, as it is for the nodes.
"""

from collections import defaultdict

from msgspec import Struct

from engine.checks.copies import records_in
from engine.model.changes import Change, OperationState, RecordState
from engine.model.operations import TOMBSTONE, writes
from engine.model.values import Version


class _OkWrite(Struct, frozen=True):
    """A write that got OK.

    Attributes:
        rivals: The other writes that were in progress at some time while it was.
        last_begun: The number of the latest write that had begun by its OK.
        may_vanish: Whether a node can be right to have no record, after a delete or a TTL.
    """

    id: str
    version: Version | None
    rivals: frozenset[str]
    last_begun: int
    may_vanish: bool


class StaleCopies:
    """The last OK write of each key. It needs all changes of operations from the start, in order."""

    def __init__(self) -> None:
        self._last_ok: dict[str, _OkWrite] = {}
        # By key: each write in progress, and its rivals so far.
        self._in_progress: defaultdict[str, dict[str, set[str]]] = defaultdict(dict)
        self._last_begun = 0

    def observe(self, change: Change, state: OperationState, *, has_vectors: bool) -> bool:
        """Add a state of an operation. Return True if its key has a new last OK write."""
        if not writes(state.type):
            return False
        in_progress = self._in_progress[state.key]
        if _number(change.id) > self._last_begun:
            self._last_begun = _number(change.id)
            for rivals in in_progress.values():
                rivals.add(change.id)
            in_progress[change.id] = set(in_progress)
        if state.outcome == "pending" or change.id not in in_progress:
            return False

        rivals = frozenset(in_progress.pop(change.id))
        if state.outcome != "ok" or not writes(state.effect.type):
            return False
        last = self._last_ok.get(state.key)
        if last and not _is_as_new(change.id, state.version, last, has_vectors=has_vectors):
            return False
        may_vanish = state.value == TOMBSTONE or bool(state.ttl_us)
        self._last_ok[state.key] = _OkWrite(change.id, state.version, rivals, self._last_begun, may_vanish)
        return True

    def is_stale(self, key: str, record: RecordState | None, *, has_vectors: bool) -> bool:
        """Return True if a node with this record, or with none, lacks the key's last OK write."""
        last = self._last_ok.get(key)
        if last is None:
            return False
        if record is None:
            return not last.may_vanish
        return not any(
            _is_as_new(part.write, part.version, last, has_vectors=has_vectors) for part in records_in(record)
        )


def _is_as_new(write: str, version: Version | None, last: _OkWrite, *, has_vectors: bool) -> bool:
    """Return True if a write is the last OK one, or newer."""
    if write == last.id or _number(write) > last.last_begun:
        return True
    if has_vectors:
        # Such versions have no order.
        return _number(write) > _number(last.id)
    return write in last.rivals and version is not None and last.version is not None and version > last.version


def _number(operation: str) -> int:
    """Return the number in an ID such as op12. A protocol from a file may name anything as a record's write."""
    digits = operation.removeprefix("op")
    return int(digits) if digits.isdecimal() else 0
