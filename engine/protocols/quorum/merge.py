"""Decide which records supersede others, with totally ordered versions or with version vectors.

With version vectors, a record has a dot, which is the event that created it, and a past, which is what its writer had
seen. A record supersedes another if the other's dot is in its past. The dot is separate from the past, so that two
writes through one coordinator stay siblings if neither saw the other (dotted version vectors: Preguica et al., "Dotted
version vectors: efficient causality tracking", 2012).

A client may have seen only the later one of these writes. So a past can have gaps, like the vectors with exceptions of
Malkhi and Terry ("Concise version vectors in WinFS", 2005).
"""

from collections.abc import Iterable, Iterator
from itertools import chain

from engine.values import Past, Record, Siblings, Version


def covers(newer: Record, older: Record) -> bool:
    """Return True if ``newer`` is the same record as ``older`` or supersedes it."""
    if newer.past is None or older.past is None:
        return newer.version >= older.version
    if newer.version == older.version:
        return True
    return has_seen(newer.past, older.version)


def has_seen(past: Past, version: Version) -> bool:
    """Return True if a past includes a write."""
    return any(writer == version.writer and first <= version.counter <= last for writer, first, last in _runs(past))


def merge(held: Siblings, new: Record) -> Siblings:
    """Return what remains when a record is added. If it adds nothing, that's ``held`` itself."""
    if not held:
        return (new,)
    if len(held) == 1 and new.past is None:
        return held if held[0].version >= new.version else (new,)
    if any(covers(record, new) for record in held):
        return held
    kept = [record for record in held if not covers(new, record)]
    if not kept:
        return (new,)
    return tuple(sorted([*kept, new], key=lambda record: record.version))


def merge_all(held: Siblings, new: Iterable[Record]) -> Siblings:
    """Return what remains when several records are added. If they add nothing, that's ``held`` itself."""
    for record in new:
        held = merge(held, record)
    return held


def lacks(held: Siblings, offered: Siblings) -> bool:
    """Return True if ``offered`` has something that ``held`` doesn't cover."""
    return any(not any(covers(record, new) for record in held) for new in offered)


def context(records: Siblings) -> Past:
    """Return what a client that has read these records has seen: their dots and pasts together."""
    dots = [(record.version.writer, record.version.counter, record.version.counter) for record in records]
    return _past(chain(dots, *(_runs(record.past or ()) for record in records)))


def joined(one: Past, other: Past) -> Past:
    """Return the smallest past that includes both."""
    return _past(chain(_runs(one), _runs(other)))


def _runs(past: Past) -> Iterator[tuple[str, int, int]]:
    """Yield the runs of consecutive writes, each as its writer, first counter, and last counter."""
    first = 1
    for writer, number in past:
        if number < 0:
            first = -number
        else:
            yield writer, first, number
            first = 1


def _past(runs: Iterable[tuple[str, int, int]]) -> Past:
    whole: list[tuple[str, int, int]] = []
    for writer, first, last in sorted(runs):
        if whole and whole[-1][0] == writer and first <= whole[-1][2] + 1:
            whole[-1] = writer, whole[-1][1], max(last, whole[-1][2])
        else:
            whole.append((writer, first, last))
    past: list[tuple[str, int]] = []
    for writer, first, last in whole:
        if first > 1:
            past.append((writer, -first))
        past.append((writer, last))
    return tuple(past)


def largest_counter(records: Siblings) -> int:
    return max((record.version.counter for record in records), default=0)
