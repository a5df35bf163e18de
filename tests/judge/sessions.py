"""The session guarantees (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994).

The versions in the answers are the paper's WriteOrder. If a read's version is too low, try every write that could have
given it the same value. But no version makes a write newer than one that began after it was known.
"""

from collections.abc import Iterator
from itertools import permutations, product
from math import inf
from typing import Any, NamedTuple

from tests.judge.observations import Call


class Position(NamedTuple):
    """A place in the order of writes, and when a client first knew it. An expiry comes right after its write."""

    versions: tuple[Any, ...]
    has_expired: bool
    known: float

    @property
    def rank(self) -> tuple[tuple[Any, ...], bool]:
        return self.versions, self.has_expired


def read_your_writes(calls: list[Call]) -> bool:
    pairs = [(write, read) for write, read in permutations(calls, 2) if write.writes and _follows(write, read)]
    return reads_highest_own_version(calls) and not any(is_older(read, write, calls) for write, read in pairs)


def monotonic_reads(calls: list[Call]) -> bool:
    pairs = [(first, read) for first, read in permutations(calls, 2) if not first.writes and _follows(first, read)]
    return versions_never_fall(calls) and not any(is_older(read, first, calls) for first, read in pairs)


def is_older(read: Call, other: Call, calls: list[Call]) -> bool:
    """Was every write that can explain a read known before the value that another call wrote or read was written?"""
    if read.writes or read.end == inf:
        return False
    sources = [write for write, _ in _sources(read, calls)]
    origins = [other] if other.writes else [write for write, _ in _sources(other, calls)]
    if not sources or not origins or (other.value is None and not other.writes):
        return False
    known = max(_known(write.value, write.versions, calls) if write.versions else inf for write in sources)
    if len(sources) == 1 and read.value is not None:
        known = min(known, _known(read.value, read.versions, calls))
    return known < min(origin.start for origin in origins)


def reads_highest_own_version(calls: list[Call]) -> bool:
    own = {call: _own_position(call, calls) for call in calls if call.writes}
    reads = [call for call in calls if not call.writes]
    missed = [(write, read) for read in reads for write in _before(read, own) if read.versions <= write.versions]
    for (write, first), second in product(missed, reads):
        # If the write is still there after a read has missed it, then nothing had replaced it.
        is_there = (
            not first.is_after_purge
            and _follows(first, second)
            and (second.value, second.versions) == (write.value, write.versions)
        )
        if is_there and not any(_positions(second, {write: own[write]}, calls)):
            return False
    return all(any(_positions(read, _before(read, own), calls)) for read in reads)


def versions_never_fall(calls: list[Call]) -> bool:
    def can_continue(reads: list[Call], chosen: dict[Call, Position]) -> bool:
        if not reads:
            return True
        read = reads[0]
        others = _before(read, chosen)
        # To read the same value again is only harmless if no other one came in between.
        others |= {call: chosen[call] for call in chosen if any(call.end < other.start for other in others)}
        return any(
            can_continue(reads[1:], chosen | {read: position}) for position in set(_positions(read, others, calls))
        )

    reads = sorted((call for call in calls if not call.writes), key=lambda call: call.end)
    clients = {read.client for read in reads}
    return all(can_continue([read for read in reads if read.client == client], {}) for client in clients)


def monotonic_writes(calls: list[Call]) -> bool:
    return all(first.versions < write.versions for first, write in _followed_by_writes(calls) if first.writes)


def writes_follow_reads(calls: list[Call]) -> bool:
    return all(first.versions < write.versions for first, write in _followed_by_writes(calls) if not first.writes)


def is_stale(read: Call, calls: list[Call]) -> bool | None:
    """Judge a read as Lamport's regular register does. None: it depends on versions, not on times alone."""
    others = [call for call in calls if call.end < read.start and (call.value != read.value or call.versions[1:])]
    sources = [write for write, _ in _sources(read, calls)]
    if any(other.writes and all(write.end < other.start for write in sources) for other in others):
        return True
    is_latest = any(all(other.end < write.start < read.end != write.due for other in others) for write in sources)
    return False if is_latest or not others else None


def _follows(earlier: Call, later: Call) -> bool:
    return earlier.client == later.client and earlier.end < later.start and earlier.value != later.value


def _before(read: Call, positions: dict[Call, Position]) -> dict[Call, Position]:
    return {call: position for call, position in positions.items() if _follows(call, read)}


def _followed_by_writes(calls: list[Call]) -> Iterator[tuple[Call, Call]]:
    return (
        (first, write)
        for first, write in permutations(calls, 2)
        if write.writes and write.end < inf and _follows(first, write)
    )


def _known(value: Any, versions: tuple[Any, ...], calls: list[Call]) -> float:
    return min((call.end for call in calls if (call.value, call.versions) == (value, versions)), default=inf)


def _own_position(call: Call, calls: list[Call]) -> Position:
    return Position(call.versions, False, _known(call.value, call.versions, calls))


def _sources(read: Call, calls: list[Call]) -> list[tuple[Call, bool]]:
    """Return the writes that could have given a read its value, and whether they'd have to expire for that."""
    writes = [call for call in calls if call.writes and call.start <= read.end]
    expired = [(write, True) for write in writes if read.value is None and write.due <= read.end]
    return [(write, False) for write in writes if write.value == read.value] + expired


def _positions(read: Call, earlier: dict[Call, Position], calls: list[Call]) -> Iterator[Position]:
    """Yield the positions that a read can have, if it must be newer than some earlier calls."""
    own_position = _own_position(read, calls)
    sources = _sources(read, calls)

    def replaces(write: Call, expires: bool, call: Call) -> bool:
        position = earlier[call]
        if write.start > position.known or (expires and write.value == call.value and not write.versions):
            return True
        origins = [call] if call.writes else [origin for origin, _ in _sources(call, calls)]
        is_earlier = (call.writes or call.value is not None) and all(write.end < origin.start for origin in origins)
        # Otherwise, two of three have to agree: the version that was read, the one that was written, and the times.
        votes = [own_position.rank > position.rank, (write.versions, expires) > position.rank, not is_earlier]
        return votes.count(True) >= 2

    fitting = [
        (write, expires) for write, expires in sources if all(replaces(write, expires, call) for call in earlier)
    ]
    if all(fitting and own_position.rank > position.rank for position in earlier.values()):
        yield own_position
        return
    for write, expires in fitting:
        known = _known(read.value, write.versions, calls) if write.versions else inf
        yield Position(*max(own_position.rank, (write.versions, expires)), min(known, read.end))
