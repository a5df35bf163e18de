"""Decide which records supersede others, with totally ordered versions or with version vectors.

With version vectors, a record has a dot, which is the event that created it, and a context, which is what its writer
had seen. A record supersedes another if the other's dot is in its context. The dot is separate from the context, so
that two writes through one coordinator stay siblings if neither saw the other (dotted version vectors: Preguica et al.,
"Dotted version vectors: efficient causality tracking", 2012).

A client may have seen only the later one of these writes. So a context can have gaps, like the vectors with exceptions
of Malkhi and Terry ("Concise version vectors in WinFS", 2005).

A context lists *runs* of consecutive writes. (A, 5) ends a run with A's fifth write. It starts with A's first write,
unless a negative entry comes before it: (A, -3), (A, 5) are the third to fifth.
"""

from collections.abc import Iterable, Iterator
from itertools import chain

from engine.model.values import Context, Record, Siblings, Version


def supersedes(newer: Record, older: Record) -> bool:
    """Return True if ``newer`` is the same record as ``older`` or supersedes it."""
    if newer.context is None or older.context is None:
        return newer.version >= older.version
    return newer.version == older.version or has_seen(newer.context, older.version)


def has_seen(context: Context, version: Version) -> bool:
    """Return True if a context includes a write."""
    return any(writer == version.writer and first <= version.counter <= last for writer, first, last in _runs(context))


def merge(stored: Siblings, new: Record) -> Siblings:
    """Return what remains when a record is added. If it adds nothing, that's ``stored`` itself."""
    if not stored:
        return (new,)
    if len(stored) == 1 and new.context is None:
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


def context_of(records: Siblings) -> Context:
    """Return what a client that has read these records has seen: their dots and contexts together."""
    dots = [(record.version.writer, record.version.counter, record.version.counter) for record in records]
    return _context(chain(dots, *(_runs(record.context or ()) for record in records)))


def joined(context: Context, other: Context) -> Context:
    """Return the smallest context that includes both."""
    return _context(chain(_runs(context), _runs(other)))


def _runs(context: Context) -> Iterator[tuple[str, int, int]]:
    """Yield the runs of consecutive writes, each as its writer, first counter, and last counter."""
    first = 1
    for writer, number in context:
        if number < 0:
            first = -number
        else:
            yield writer, first, number
            first = 1


def _context(runs: Iterable[tuple[str, int, int]]) -> Context:
    """Encode runs as a context. A writer's runs that overlap or touch become one."""
    context: list[tuple[str, int]] = []
    for writer, first, last in sorted(runs):
        if context:
            previous_writer, previous_last = context[-1]
            if writer == previous_writer and first <= previous_last + 1:
                context[-1] = (writer, max(last, previous_last))
                continue
        if first > 1:
            context.append((writer, -first))
        context.append((writer, last))
    return tuple(context)


def largest_counter(records: Siblings) -> int:
    return max([record.version.counter for record in records]) if records else 0
