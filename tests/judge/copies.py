"""Which reads and which copies of a key are stale, while a run goes on. Unlike in ``reads``, values may repeat."""

from bisect import bisect_left
from dataclasses import dataclass
from math import inf
from typing import Any

TOMBSTONE = "∅"


@dataclass(eq=False)
class Write:
    """``known`` is when a client first got OK for it, or read it. With retries, it can have several ``versions``."""

    value: str | None
    start: float
    versions: set[Any]
    has_ttl: bool
    acknowledged: float = inf
    known: float = inf


class Writes:
    """All writes of one key, by the names of their operations."""

    def __init__(self) -> None:
        self.by_name: dict[str, Write] = {}
        self.acknowledged: list[Write] = []

    def add(self, name: str, op: Any) -> None:
        """Take any state of a write."""
        write = self.by_name.setdefault(name, Write(op.value, op.invoked_us, set(), bool(op.ttl_us)))
        if op.outcome == "ok" and op.applied is not False and write.acknowledged == inf:
            write.acknowledged = op.responded_us
            write.known = min(write.known, op.responded_us)
            write.versions.add(op.version)
            self.acknowledged.append(write)

    def add_stored(self, record: Any) -> None:
        for part in record.siblings or [record]:
            self.by_name[part.write].versions.add(part.version)

    def add_read(self, read: Any) -> None:
        for part in _parts(read):
            write = self.by_name[part.write]
            write.known = min(write.known, read.responded_us)

    def is_stale(self, found: Any, since: float, *, versions_have_order: bool) -> bool | None:
        """Return True if a record or an answer lacks a write that was OK before ``since``, and has no newer one.

        None: that depends on versions without an order, or another write of the same value might excuse it.
        """
        held = [self.by_name[part.write] for part in _parts(found)]
        values = {part.value or TOMBSTONE for part in _parts(found)} or {TOMBSTONE}
        first = bisect_left(self.acknowledged, min((write.start for write in held), default=0), key=_acknowledged)
        others = [write for write in self.acknowledged[first:] if write.acknowledged < since and write not in held]
        if TOMBSTONE in values and any(write.has_ttl for write in self.by_name.values()):
            return None
        if not others:
            return False

        answers = {other: {_is_newer(other, write, versions_have_order) for write in held} for other in others}
        missed = [other for other in others if answers[other] <= {True}]
        if not missed:
            # Of several siblings, one can be older and another one newer.
            return False if all(answer == {False} for answer in answers.values()) else None
        last = max(missed, key=lambda write: write.start)
        excuses = (write for write in self.by_name.values() if write.value in values and write not in held)
        return None if any(write.known >= last.start for write in excuses) else True


def _parts(found: Any) -> list[Any]:
    return [*found.siblings] or [found] if found and found.write else []


def _acknowledged(write: Write) -> float:
    return write.acknowledged


def _is_newer(write: Write, other: Write, versions_have_order: bool) -> bool | None:
    if write.start > other.known:
        return True
    if other.start > write.known:
        return False
    answers = {version > others for version in write.versions for others in other.versions}
    return answers.pop() if versions_have_order and len(answers) == 1 else None
