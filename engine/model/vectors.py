"""Version vectors: which writes a context includes, and the form in which vectors are shown.

A context lists *runs* of consecutive writes. (A, 5) ends a run with A's fifth write. It starts with A's first write,
unless a negative entry comes before it: (A, -3), (A, 5) are the third to fifth.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import lru_cache
from itertools import chain

from msgspec import UNSET, Struct, UnsetType

from engine.model.values import Context, Record, Siblings, Version

# No node has room for the vectors of more siblings or writers, and they would make every change large.
SIBLINGS_MAX = 4
WRITERS_MAX = 9
# If clients never read, their contexts get more and more gaps. Merging those for every change would be slow.
ENTRIES_MAX = 32


class Vector(Struct, frozen=True, gc=False):
    """A version vector as it's shown: the ``highest`` write of each writer that it includes.

    It includes their earlier writes, too, except for the writers in ``gaps``. So the numbers alone can't tell whether
    one vector includes another.
    """

    highest: dict[str, int]
    gaps: tuple[str, ...]


class ValueVector(Struct, frozen=True, gc=False):
    """A value, and a vector that covers its write and everything its writer had seen."""

    value: str
    vector: Vector


class Vectors(Struct, frozen=True, gc=False):
    """The version vectors of a record or an operation, and how they compare.

    ``kept`` has its value or its siblings, none of which includes another. ``merged`` includes them all.
    ``replaced`` has the values that a node has just dropped, because one of the kept ones includes them.
    """

    kept: tuple[ValueVector, ...]
    merged: Vector
    replaced: tuple[ValueVector, ...]


def vectors_of(records: Siblings, before: Siblings = ()) -> Vectors | UnsetType:
    """Return the vectors of records with contexts, which take the place of those ``before``. UNSET: none are shown."""
    # The parts of a counter or a set also have contexts, but aren't shown as siblings.
    if type(records[0]) is not Record or len(records) > SIBLINGS_MAX:
        return UNSET
    if any(len(record.context or ()) > ENTRIES_MAX for record in records):
        return UNSET
    merged = _vector(records)
    if len(merged.highest) > WRITERS_MAX:
        return UNSET
    replaced = [old for old in before if any(has_seen(new.context or (), old.version) for new in records)]
    kept = _with_vectors(records) if len(records) > 1 else (ValueVector(records[0].value, merged),)
    return Vectors(kept, merged, _with_vectors(replaced))


def _with_vectors(records: Iterable[Record]) -> tuple[ValueVector, ...]:
    return tuple(ValueVector(record.value, _vector((record,))) for record in records)


def _vector(records: Siblings) -> Vector:
    context = context_of(records)
    gaps = {writer for writer, number in context if number < 0}
    # A writer's last entry is its highest.
    return Vector(dict(context), tuple(sorted(gaps)))


def has_seen(context: Context, version: Version) -> bool:
    """Return True if a context includes a write."""
    return any(writer == version.writer and first <= version.counter <= last for writer, first, last in _runs(context))


def context_of(records: Siblings) -> Context:
    """Return what a client that has read these records has seen: their dots and contexts together."""
    dots = [(record.version.writer, record.version.counter, record.version.counter) for record in records]
    return _context(chain(dots, *(_runs(record.context or ()) for record in records)))


def superseded_writes(disks: Iterable[Siblings]) -> tuple[str, ...]:
    """Return the writes in these copies of a key that another write in them has seen."""
    # Most disks share the same objects, and hashing a long context is slow.
    records = {id(record): record for disk in disks for record in disk}
    return _superseded_among(frozenset(records.values()))


# Copying a record to another node usually leaves the set as it is.
@lru_cache(maxsize=4)
def _superseded_among(records: frozenset[Record]) -> tuple[str, ...]:
    versions_by_writer = defaultdict(list)
    for record in records:
        versions_by_writer[record.version.writer].append(record.version)

    superseded = set()
    for record in records:
        for writer, first, last in _runs(record.context or ()):
            for version in versions_by_writer[writer]:
                # The context of a counter's part includes the part itself.
                if first <= version.counter <= last and version != record.version:
                    superseded.add(version)

    # A write that was retried can have two versions.
    current_writes = {record.write for record in records if record.version not in superseded}
    return tuple(sorted({record.write for record in records} - current_writes))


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
