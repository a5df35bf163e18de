"""Check the four session guarantees. A session is everything that one client does.

Source: Terry et al., "Session Guarantees for Weakly Consistent Replicated Data" (PDIS 1994, section 3).

Versions decide which value is newer, so they must be totally ordered. With version vectors, these checks don't apply.
Each key is checked separately, because versions of different keys have no order. In a session, an operation comes after
another one if that one had ended before it began. Concurrent operations have no order, not even if
their times only touch. Only acknowledged writes count, because the others promise nothing.

A lower version isn't always older. Nodes may purge a tombstone, so a read that finds nothing is right if a delete can
explain it. And versions can start over after a purge or a failover, so a read may return any write that began later.
"""

from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from operator import attrgetter
from typing import Literal, TypeAlias

from engine.changes import Change, ClusterState, Fact, OperationState, SessionState
from engine.checks.empty_reads import EmptyReads
from engine.checks.history import DATATYPES, Operation, WriteId, from_state
from engine.checks.staleness import rank_of
from engine.checks.verdict import Verdict, distinct, initial, undecidable
from engine.cluster import has_siblings
from engine.operations import TOMBSTONE
from engine.units import Us

_Selects: TypeAlias = Callable[[Operation], bool]
_Fails: TypeAlias = Callable[[Operation, Operation], bool]


def _older(later: Operation, earlier: Operation) -> bool:
    # A write that was sent in several rounds has several versions. It isn't older than itself.
    return later.value != earlier.value and rank_of(later.version) < rank_of(earlier.version)


def _not_newer(later: Operation, earlier: Operation) -> bool:
    return rank_of(later.version) <= rank_of(earlier.version)


class _Writes:
    """The writes that can explain why a read is right, although its version is lower than an earlier one."""

    def __init__(self, writes: Iterable[Operation] = ()) -> None:
        self._began_us: dict[tuple[str, WriteId], Us] = {}
        self._deletes: dict[str, dict[str, Operation]] = {}
        for write in writes:
            self.add(write)

    def add(self, write: Operation) -> None:
        """Add a write, or update it because it has ended."""
        if write.value is None:
            self._deletes.setdefault(write.key, {})[write.id] = write
        else:
            self._began_us[write.key, write.value] = write.start_us

    def explain(self, read: Operation, earlier: Operation) -> bool:
        """Return True if a read returned a later write, or nothing after a delete that wasn't known to be too old."""
        if not read.reads:
            return False
        if read.value is not None:
            began_us = self._began_us.get((read.key, read.value))
            return began_us is not None and began_us > (earlier.end_us or 0)
        end_us = read.end_us or 0
        for delete in reversed(self._deletes.get(read.key, {}).values()):
            is_acknowledged = delete.end_us is not None and delete.end_us < end_us
            is_older = rank_of(delete.version) < rank_of(earlier.version) and delete.start_us <= (earlier.end_us or 0)
            if delete.start_us < end_us and not (is_acknowledged and is_older):
                return True
        return False


def _has_seen(operation: Operation) -> bool:
    """Return True for a read that has told its client a version. One that found no record may just be stale."""
    return operation.reads and not operation.is_inferred


_READ, _WRITE = attrgetter("reads"), attrgetter("writes")

# For each guarantee: an earlier and a later operation, the fact with the earlier value, and what violates it.
_GUARANTEES: dict[str, tuple[_Selects, _Selects, str, _Fails]] = {
    # A read returns the client's newest write that was acknowledged before, or something newer.
    "read_your_writes": (_WRITE, _READ, "own", _older),
    # A read returns what the client has read before, or something newer.
    "monotonic_reads": (_has_seen, _READ, "before", _older),
    # A write is newer than the client's earlier ones, so that no node can keep an earlier one instead.
    "monotonic_writes": (_WRITE, _WRITE, "before", _not_newer),
    # A write is newer than what the client has read, so that no one sees them in the wrong order.
    "writes_follow_reads": (_has_seen, _WRITE, "before", _not_newer),
}


def sessions(history: Iterable[Operation]) -> dict[str, Verdict]:
    """Return the verdict on each guarantee. Without deletes, that takes O(n log n)."""
    operations = list(history)
    if merged := next((operation for operation in operations if operation.kind in DATATYPES), None):
        return dict.fromkeys(_GUARANTEES, Verdict("unknown", "not_merged", {"key": merged.key}))
    return {code: _check(operations, code) for code in _GUARANTEES}


def _check(history: Sequence[Operation], code: str) -> Verdict:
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
    writes = _Writes(filter(_WRITE, history))
    found = [pair for session in by_session.values() if (pair := _first_failing(session, code, writes))]
    if not found:
        return doubt or Verdict("ok", "session")
    offending, contradicted = min(found, key=lambda pair: pair[0].end_us or 0)
    facts = {"key": offending.key, "client": offending.client, name: contradicted.label}
    found_nothing = offending.reads and offending.value is None
    if not found_nothing:
        facts["value"] = offending.label
    return Verdict("violated", initial(code, found_nothing), facts, distinct(offending.id, contradicted.id))


def _first_failing(session: list[Operation], code: str, writes: _Writes) -> tuple[Operation, Operation] | None:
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
        if newest is not None and fails(operation, newest) and not writes.explain(operation, newest):
            failing.append((operation, newest))
    return min(failing, key=lambda pair: pair[0].end_us or 0, default=None)


_LIVE: tuple[Literal["read_your_writes", "monotonic_reads"], ...] = ("read_your_writes", "monotonic_reads")


class LiveSessions:
    """Check each client's reads while a run continues. It needs all changes of a run from the start, in order."""

    def __init__(self) -> None:
        self._is_ordered = True
        self._empty_reads = EmptyReads()
        # By client, key, and guarantee: the newest operation that has ended, after the newest from an earlier moment.
        self._newest: dict[tuple[str, str, str], tuple[Operation, ...]] = {}
        # For each operation in progress, what it must not go back behind, by guarantee.
        self._pending: dict[str, list[Operation | None]] = {}
        self._writes = _Writes()
        self._latest: dict[str, Change] = {}

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, with a ``session`` after the response of each read that violates a guarantee."""
        watched: list[Change] = []
        for change in changes:
            watched.append(change)
            state = change.fields
            if isinstance(state, ClusterState):
                self._is_ordered = not has_siblings(state) and state.datatype == "register"
            elif not isinstance(state, OperationState) or not self._is_ordered:
                continue
            elif state.outcome == "pending":
                if change.id not in self._pending:
                    self._begin(change.id, state)
            elif change.id in self._pending:
                for violation in self._end(change.id, state):
                    name = f"{violation.client}/{violation.guarantee}"
                    self._latest[name] = Change(change.at_us, violation.kind, name, violation)
                    watched.append(self._latest[name])
        return watched

    def present(self) -> list[Change]:
        """Return the latest violation of each client's guarantees."""
        return list(self._latest.values())

    def _begin(self, name: str, state: OperationState) -> None:
        known = (reversed(self._newest.get((state.client, state.key, code), ())) for code in _LIVE)
        self._pending[name] = [next((one for one in ended if one.end_us != state.invoked_us), None) for ended in known]
        if write := from_state(name, self._empty_reads.explained(name, state), {}):
            self._writes.add(write)

    def _end(self, name: str, state: OperationState) -> Iterator[SessionState]:
        before = self._pending.pop(name)
        operation = from_state(name, self._empty_reads.explained(name, state), {})
        if operation is None or operation.end_us is None or operation.siblings > 1:
            return
        if operation.writes:
            self._writes.add(operation)
        for code, newest in zip(_LIVE, before, strict=True):
            earlier, later, _, fails = _GUARANTEES[code]
            is_back = newest is not None and later(operation) and fails(operation, newest)
            if newest and is_back and not self._writes.explain(operation, newest):
                yield SessionState(state.client, code, name, state.key, str(newest.label or TOMBSTONE))
            known = self._newest.get((state.client, state.key, code), ())
            if earlier(operation) and (not known or rank_of(known[-1].version) < rank_of(operation.version)):
                older = [one for one in known if one.end_us != operation.end_us]
                self._newest[state.client, state.key, code] = (*older[-1:], operation)
