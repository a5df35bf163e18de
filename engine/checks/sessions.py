"""Check the four session guarantees. A session is everything that one client does.

Source: Terry et al., "Session Guarantees for Weakly Consistent Replicated Data" (PDIS 1994, section 3).

Versions decide which value is newer, so they must be totally ordered. With version vectors, these checks don't apply.
Each key is checked separately, because versions of different keys have no order. In a session, an operation comes after
another one if that one had ended before it began. Concurrent operations have no order, not even if
their times only touch. Only acknowledged writes count, because the others promise nothing.
"""

from collections import deque
from collections.abc import Callable, Iterable
from operator import attrgetter
from typing import TypeAlias

from engine.changes import Fact
from engine.checks.history import Operation
from engine.checks.staleness import rank_of
from engine.checks.verdict import Verdict, distinct, initial, undecidable

_Selects: TypeAlias = Callable[[Operation], bool]
_Fails: TypeAlias = Callable[[Operation, Operation], bool]


def _older(later: Operation, earlier: Operation) -> bool:
    # A write that was sent in several rounds has several versions. It isn't older than itself.
    return later.value != earlier.value and rank_of(later.version) < rank_of(earlier.version)


def _not_newer(later: Operation, earlier: Operation) -> bool:
    return rank_of(later.version) <= rank_of(earlier.version)


_READ, _WRITE = attrgetter("reads"), attrgetter("writes")

# For each guarantee: an earlier and a later operation, the fact with the earlier value, and what violates it.
_GUARANTEES: dict[str, tuple[_Selects, _Selects, str, _Fails]] = {
    # A read returns the client's newest write that was acknowledged before, or something newer.
    "read_your_writes": (_WRITE, _READ, "own", _older),
    # A read returns what the client has read before, or something newer.
    "monotonic_reads": (_READ, _READ, "before", _older),
    # A write is newer than the client's earlier ones, so that no node can keep an earlier one instead.
    "monotonic_writes": (_WRITE, _WRITE, "before", _not_newer),
    # A write is newer than what the client has read, so that no one sees them in the wrong order.
    "writes_follow_reads": (_READ, _WRITE, "before", _not_newer),
}


def sessions(history: Iterable[Operation]) -> dict[str, Verdict]:
    """Return the verdict on each guarantee, in O(n log n)."""
    operations = list(history)
    return {code: _check(operations, code) for code in _GUARANTEES}


def _check(history: Iterable[Operation], code: str) -> Verdict:
    """Compare each ``later`` operation with the newest ``earlier`` one before it in its session.

    If there are several violations, the first offending response counts. ``name`` is the name of the fact with the
    earlier value.
    """
    earlier, later, name, _ = _GUARANTEES[code]
    by_session: dict[tuple[str, str], list[Operation]] = {}
    doubt: Verdict | None = None
    for operation in history:
        if operation.end_us is None or not (earlier(operation) or later(operation)):
            continue
        # These two have no place in the order of versions.
        if operation.siblings > 1:
            doubt = doubt or undecidable(operation)
        elif operation.value is not None and operation.version is None:
            facts: dict[str, Fact] = {"key": operation.key, "client": operation.client, "operation": operation.id}
            doubt = doubt or Verdict("unknown", "no_versions", facts, (operation.id,))
        else:
            by_session.setdefault((operation.client, operation.key), []).append(operation)
    found = [pair for session in by_session.values() if (pair := _first_failing(session, code))]
    if not found:
        return doubt or Verdict("ok", "session")
    offending, contradicted = min(found, key=lambda pair: pair[0].end_us or 0)
    facts = {"key": offending.key, "client": offending.client, name: contradicted.label}
    found_nothing = offending.reads and offending.value is None
    if not found_nothing:
        facts["value"] = offending.label
    return Verdict("violated", initial(code, found_nothing), facts, distinct(offending.id, contradicted.id))


def _first_failing(session: list[Operation], code: str) -> tuple[Operation, Operation] | None:
    """Return the first response that fails, and the operation that it contradicts."""
    earlier, later, _, fails = _GUARANTEES[code]
    ended = deque(sorted(filter(earlier, session), key=attrgetter("end_us")))
    newest: Operation | None = None
    failing: list[tuple[Operation, Operation]] = []
    for operation in sorted(filter(later, session), key=attrgetter("start_us")):
        while ended and (ended[0].end_us or 0) < operation.start_us:
            before = ended.popleft()
            if newest is None or rank_of(newest.version) < rank_of(before.version):
                newest = before
        if newest is not None and fails(operation, newest):
            failing.append((operation, newest))
    return min(failing, key=lambda pair: pair[0].end_us or 0, default=None)
