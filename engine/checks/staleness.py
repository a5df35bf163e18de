"""Measure how stale each read was: by how many versions, and how long after a write.

A read misses every newer write of its key that had been acknowledged before it began. This is the t- and k-staleness of
Bailis et al., "Probabilistically Bounded Staleness for Practical Partial Quorums" (VLDB 2012, sections 3.1 and 3.3),
but measured instead of predicted.

Which of two writes is newer? Their versions decide, if every acknowledged write of the key and every value that was
read has one. Otherwise, real time decides: a write is newer than a value if it began after the value was known to be in
effect, which is the earliest end of its write and of the reads that returned it. Concurrent writes are then not newer
than each other, so no read is called stale on a guess.
"""

from bisect import bisect_right, insort
from collections import defaultdict, deque
from collections.abc import Iterable, Iterator
from operator import attrgetter, itemgetter
from typing import TypeAlias

from msgspec import Struct

from engine.checks.history import DATATYPES, Operation, WriteId
from engine.model.units import Us
from engine.model.values import Version

# The order of writes: by the fields of a version, or by (start_us, "") in real time.
Rank: TypeAlias = tuple[int, str, *tuple[int | str, ...]]

LOWEST: Rank = (-(2**60), "")


def rank_of(version: Version | None) -> Rank:
    """Return a version's place in the order of writes. No version is lower than all of them."""
    return (version.counter, version.writer, *version.tie) if version else LOWEST


class Acknowledged:
    """The acknowledged writes of one key. Add them in order of time."""

    def __init__(self) -> None:
        self._ranks: list[Rank] = []
        self._by_time: list[tuple[Us, Rank]] = []
        # The writes that had the highest rank so far.
        self._highest: list[tuple[Rank, Us]] = []

    def add(self, at_us: Us, rank: Rank) -> None:
        insort(self._ranks, rank)
        self._by_time.append((at_us, rank))
        if not self._highest or rank > self._highest[-1][0]:
            self._highest.append((rank, at_us))

    def newer(self, rank: Rank, before_us: Us) -> tuple[int, Us]:
        """Return how many writes with a higher rank had been acknowledged before a recent time.

        Also return when the first of them was. Without any, that's ``before_us``.
        """
        count = len(self._ranks) - bisect_right(self._ranks, rank)
        # Leave out those that were acknowledged since then.
        for at_us, recent_rank in reversed(self._by_time):
            if at_us < before_us:
                break
            if recent_rank > rank:
                count -= 1
        if not count:
            return 0, before_us
        _, first_us = self._highest[bisect_right(self._highest, rank, key=itemgetter(0))]
        return count, first_us


class ReadStaleness(Struct, frozen=True, gc=False):
    """The staleness of one read.

    When it began, ``versions`` newer writes had been acknowledged. For a fresh read, that's 0. ``since_us`` is the time
    from the latest acknowledgment of any write of its key to its start, or None if there was none.
    """

    read: str
    key: str
    versions: int
    since_us: Us | None


def read_staleness(history: Iterable[Operation], by_version: bool = True) -> tuple[ReadStaleness, ...]:
    """Measure every read that has ended, in order of invocation, except those of siblings, counters, and sets.

    This takes O(n log n).

    Args:
        by_version: Order writes by version if possible. Use False if versions aren't totally ordered.
    """
    operations = list(history)
    counters_and_sets = {op.key for op in operations if op.kind in DATATYPES}
    ended = [op for op in operations if op.end_us is not None and op.key not in counters_and_sets]
    reads = sorted((op for op in ended if op.reads and op.siblings == 1), key=attrgetter("start_us"))
    writes = sorted((op for op in ended if op.writes), key=attrgetter("end_us"))

    order = _WriteOrder([*writes, *reads], by_version)
    read_ranks = _read_ranks(reads, operations, order)
    return tuple(_measure(reads, read_ranks, writes, order))


class _WriteOrder:
    """The ranks of writes and values, given the operations that have ended: by version, or else by real time."""

    def __init__(self, ended: list[Operation], by_version: bool) -> None:
        self._keys_by_time = {op.key for op in ended if not by_version or (op.value is not None and op.version is None)}
        self._ranks: dict[object, Rank] = {}
        for op in ended:
            if op.value is None and op.version is None:
                continue
            origin = _origin(op)
            if op.key in self._keys_by_time:
                known_since: Rank = (op.end_us or 0, "")
                self._ranks[origin] = min(known_since, self._ranks.get(origin, known_since))
            else:
                # If several coordinators sent a write, its highest version counts.
                self._ranks[origin] = max(rank_of(op.version), self._ranks.get(origin, LOWEST))

    def rank_of_write(self, write: Operation) -> Rank:
        """Return a write's own rank. It's newer than the values with a lower one."""
        return (write.start_us, "") if write.key in self._keys_by_time else rank_of(write.version)

    def rank_of_value(self, operation: Operation) -> Rank:
        """Return the rank of the value that an operation wrote or read."""
        return self._ranks.get(_origin(operation), LOWEST)


def _origin(operation: Operation) -> tuple[str, WriteId | Version | None]:
    """Return what identifies the write that an operation made or saw. A tombstone only has its version."""
    if operation.value is None:
        return operation.key, operation.version
    return operation.key, operation.source or operation.value


def _read_ranks(reads: list[Operation], history: list[Operation], order: _WriteOrder) -> dict[str, Rank]:
    """Return the rank of each read, by its ID.

    Clients only see values, so a read counts as the newest write of its value that had begun when it ended.
    """
    upcoming_writes = deque(sorted((op for op in history if op.writes), key=attrgetter("start_us")))
    writes_by_id: dict[WriteId | None, Operation] = {write.id: write for write in upcoming_writes}
    newest: dict[tuple[str, WriteId | None], Rank] = defaultdict(lambda: LOWEST)
    ranks: dict[str, Rank] = {}
    for read in sorted(reads, key=attrgetter("end_us")):
        while upcoming_writes and upcoming_writes[0].start_us <= (read.end_us or 0):
            source = upcoming_writes.popleft()
            # An expiry has the rank of the write that expires.
            write = writes_by_id.get(source.expires, source)
            key_and_value = source.key, source.value
            newest[key_and_value] = max(newest[key_and_value], order.rank_of_write(write), order.rank_of_value(write))
        ranks[read.id] = max(newest[read.key, read.value], order.rank_of_value(read))
    return ranks


def _measure(
    reads: list[Operation], read_ranks: dict[str, Rank], writes: list[Operation], order: _WriteOrder
) -> Iterator[ReadStaleness]:
    """Compare each read with the writes that had ended before it. Reads are sorted by start, and writes by end."""
    upcoming_writes = deque(writes)
    acknowledged: dict[str, Acknowledged] = defaultdict(Acknowledged)
    last_ack_us: dict[str, Us] = {}
    for read in reads:
        while upcoming_writes and upcoming_writes[0].precedes(read):
            write = upcoming_writes.popleft()
            last_ack_us[write.key] = write.end_us or 0
            acknowledged[write.key].add(last_ack_us[write.key], order.rank_of_write(write))
        versions, _ = acknowledged[read.key].newer(read_ranks[read.id], read.start_us)
        since_us = read.start_us - last_ack_us[read.key] if read.key in last_ack_us else None
        yield ReadStaleness(read.id, read.key, versions, since_us)
