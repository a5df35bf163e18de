"""Decide which records supersede others, with totally ordered versions or with version vectors.

With version vectors, a record has a dot, which is the event that created it, and a context, which is what its writer
had seen. A record supersedes another if the other's dot is in its context. The dot is separate from the context, so
that two writes through one coordinator stay siblings if neither saw the other (dotted version vectors: Preguica et al.,
"Dotted version vectors: efficient causality tracking", 2012).

A client may have seen only the later one of these writes. So a context can have gaps, like the vectors with exceptions
of Malkhi and Terry ("Concise version vectors in WinFS", 2005).
"""

from collections.abc import Iterable

from engine.model.values import Record, Siblings
from engine.model.vectors import has_seen


def supersedes(newer: Record, older: Record) -> bool:
    """Return True if ``newer`` is the same record as ``older`` or supersedes it."""
    if newer.context is None or older.context is None:
        return newer.version >= older.version
    return newer.version == older.version or has_seen(newer.context, older.version)


def merge(stored: Siblings, new: Record) -> Siblings:
    """Return what remains when a record is added. If it adds nothing, that's ``stored`` itself."""
    if not stored:
        return (new,)
    if len(stored) == 1 and new.context is None:
        # The higher version wins. The rest of this function is for version vectors.
        return stored if stored[0].version >= new.version else (new,)
    if any(supersedes(record, new) for record in stored):
        return stored
    remaining = [record for record in stored if not supersedes(new, record)]
    return tuple(sorted([*remaining, new], key=lambda record: record.version))


def merge_all(stored: Siblings, new: Iterable[Record]) -> Siblings:
    """Return what remains when several records are added. If they add nothing, that's ``stored`` itself."""
    for record in new:
        stored = merge(stored, record) if stored else (record,)
    return stored


def lacks(stored: Siblings, offered: Siblings) -> bool:
    """Return True if ``offered`` has something that ``stored`` doesn't have or supersede."""
    for new in offered:
        is_covered = any(supersedes(record, new) for record in stored)
        if not is_covered:
            return True
    return False


def largest_counter(records: Siblings) -> int:
    return max([record.version.counter for record in records]) if records else 0
