"""Check the four session guarantees. A session is everything that one client does.

Source: Terry et al., "Session Guarantees for Weakly Consistent Replicated Data" (PDIS 1994, section 3).

Versions decide which value is newer, so they must be totally ordered. With version vectors, these checks don't apply.
Each key is checked separately, because versions of different keys have no order. In a session, an operation comes after
another one if that one had ended before it began. Concurrent operations have no order, not even if
their times only touch. Only acknowledged writes count, because the others promise nothing.

A lower version isn't always older. A read that finds nothing is right if a delete or an expiry can explain it, and a
read may return any write that began later. If nodes can purge a tombstone, counters start over, so a write that began
after its delete may be newer, too. A history doesn't say what was purged: unless times decide, the verdict is unknown.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from operator import attrgetter, itemgetter
from typing import Literal, TypeAlias

from engine.changes import Change, ClusterState, Fact, OperationState, SessionState
from engine.checks.history import DATATYPES, Operation, Tombstones, WriteId, from_state
from engine.checks.staleness import rank_of
from engine.checks.verdict import Verdict, Word, distinct, initial, undecidable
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


def _precedes(one: Operation, other: Operation) -> bool:
    return one.end_us is not None and one.end_us < other.start_us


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


class _Sessions:
    """Check some guarantees for all clients. Add invocations and responses in order of time."""

    def __init__(self, codes: Iterable[str]) -> None:
        self._codes = tuple(codes)
        self._writes: dict[tuple[str, WriteId | None], Operation] = {}
        self._deletes: defaultdict[str, dict[str, Operation]] = defaultdict(dict)
        # By client, key, and guarantee: the operation with the highest version, and the one that ended last, which
        # differ once counters have started over. Times that touch order nothing, so the pair before that moment stays.
        self._known: dict[tuple[str, str, str], tuple[tuple[Operation, ...], tuple[Operation, ...]]] = {}
        # For each operation in progress, what it must not go back behind, by guarantee.
        self.pending: dict[str, list[tuple[Operation, ...]]] = {}

    def add(self, operation: Operation) -> None:
        """Add what an operation writes, if anything, or update that because it has ended."""
        if operation.writes and operation.value is None:
            self._deletes[operation.key][operation.id] = operation
        elif operation.writes:
            self._writes[operation.key, operation.value] = operation

    def begin(self, name: str, client: str, key: str, at_us: Us) -> None:
        self.pending[name] = [self._before(client, key, code, at_us) for code in self._codes]

    def end(self, operation: Operation) -> Iterator[tuple[str, Word, Operation]]:
        """Yield each guarantee that a response violates or may violate, and the operation that it contradicts."""
        self.add(operation)
        for code, before in zip(self._codes, self.pending[operation.id], strict=True):
            earlier, later, _, fails = _GUARANTEES[code]
            for other in before if later(operation) else ():
                if fails(operation, other) and (word := self._judge(operation, other)) != "ok":
                    yield code, word, other
                    if word == "violated":
                        break
            if earlier(operation):
                session = operation.client, operation.key, code
                highest = self._known[session][1][0] if session in self._known else operation
                now = operation if rank_of(operation.version) > rank_of(highest.version) else highest, operation
                self._known[session] = self._before(*session, operation.end_us), now

    def _before(self, client: str, key: str, code: str, at_us: Us | None) -> tuple[Operation, ...]:
        before, now = self._known.get((client, key, code), ((), ()))
        return before if now and now[-1].end_us == at_us else now

    def _judge(self, later: Operation, earlier: Operation) -> Word:
        """Return the verdict on an operation whose version is too low."""
        if later.reads and later.value is None:
            return "ok" if self._may_be_deleted(earlier, later, later.end_us or 0) else "violated"
        write = later if later.writes else self._writes.get((later.key, later.value))
        if write and later.reads and _precedes(earlier, write):
            return "ok"
        if not (write and later.may_purge and self._may_be_deleted(earlier, later, write.start_us)):
            return "violated"
        if later.writes or (source := self._source(earlier, later)) is None:
            return "unknown"
        return "ok" if _precedes(source, write) else "violated" if _precedes(write, source) else "unknown"

    def _source(self, earlier: Operation, later: Operation) -> Operation | None:
        """Return the write of what ``earlier`` wrote or read. A tombstone's must have ended, or its version is open."""
        if earlier.writes or earlier.value is not None:
            return earlier if earlier.writes else self._writes.get((earlier.key, earlier.value))
        sources = (self._writes.get((one.key, one.expires), one) for one in self._deletes[earlier.key].values())
        return next((one for one in sources if one.version == earlier.version and _precedes(one, later)), None)

    def _may_be_deleted(self, earlier: Operation, later: Operation, by_us: Us) -> bool:
        """Return True if a delete that began before a time may have replaced what ``earlier`` wrote or read."""
        write = self._writes.get((earlier.key, earlier.value))
        for delete in reversed(self._deletes[earlier.key].values()):
            # An expired value keeps its place in the order of writes.
            source = self._writes.get((delete.key, delete.expires), delete)
            if delete.start_us > by_us:
                continue
            if source.end_us is None or source.end_us >= (later.end_us or 0) or source.start_us > (earlier.end_us or 0):
                return True
            is_replaced = later.may_purge and write is not None and source.end_us < write.start_us
            if rank_of(source.version) >= rank_of(earlier.version) and not is_replaced:
                return True
        return False


def sessions(history: Iterable[Operation]) -> dict[str, Verdict]:
    """Return the verdict on each guarantee. Without deletes, that takes O(n log n).

    If there are several violations, the first offending response counts.
    """
    operations = list(history)
    if merged := next((operation for operation in operations if operation.kind in DATATYPES), None):
        return dict.fromkeys(_GUARANTEES, Verdict("unknown", "not_merged", {"key": merged.key}))
    check = _Sessions(_GUARANTEES)
    doubts: dict[str, Verdict] = {}
    events: list[tuple[Us, bool, Operation]] = []
    for op in operations:
        check.add(op)
        if op.end_us is None:
            continue
        if doubt := _unordered(op):
            doubts = {code: doubt for code, row in _GUARANTEES.items() if row[0](op) or row[1](op)} | doubts
        else:
            events += [(op.start_us, False, op), (op.end_us, True, op)]
    violations: dict[str, Verdict] = {}
    for at_us, has_ended, op in sorted(events, key=itemgetter(0, 1)):
        if not has_ended:
            check.begin(op.id, op.client, op.key, at_us)
        for code, word, other in check.end(op) if has_ended else ():
            if word == "violated":
                violations.setdefault(code, _violation(code, op, other))
            else:
                facts: dict[str, Fact] = {"key": op.key, "client": op.client, "operation": op.id}
                doubts.setdefault(code, Verdict("unknown", "maybe_purged", facts, (op.id, other.id)))
    return dict.fromkeys(_GUARANTEES, Verdict("ok", "session")) | doubts | violations


def _unordered(operation: Operation) -> Verdict | None:
    """Return why an operation has no place in the order of versions, or None if it has one."""
    if operation.siblings > 1:
        return undecidable(operation)
    if operation.value is None or operation.version is not None:
        return None
    facts: dict[str, Fact] = {"key": operation.key, "client": operation.client, "operation": operation.id}
    return Verdict("unknown", "no_versions", facts, (operation.id,))


def _violation(code: str, offending: Operation, contradicted: Operation) -> Verdict:
    facts: dict[str, Fact] = {"key": offending.key, "client": offending.client}
    facts[_GUARANTEES[code][2]] = contradicted.label
    found_nothing = offending.reads and offending.value is None
    if not found_nothing:
        facts["value"] = offending.label
    return Verdict("violated", initial(code, found_nothing), facts, distinct(offending.id, contradicted.id))


_LIVE: tuple[Literal["read_your_writes", "monotonic_reads"], ...] = ("read_your_writes", "monotonic_reads")


class LiveSessions:
    """Check each client's reads while a run continues. It needs all changes of a run from the start, in order."""

    def __init__(self) -> None:
        self._is_ordered = True
        self._sessions = _Sessions(_LIVE)
        self._tombstones = Tombstones()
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
                if change.id not in self._sessions.pending:
                    self._begin(change.id, state)
            elif change.id in self._sessions.pending:
                for violation in self._end(change.id, state):
                    name = f"{violation.client}/{violation.guarantee}"
                    self._latest[name] = Change(change.at_us, violation.kind, name, violation)
                    watched.append(self._latest[name])
        return watched

    def present(self) -> list[Change]:
        """Return the latest violation of each client's guarantees."""
        return list(self._latest.values())

    def _begin(self, name: str, state: OperationState) -> None:
        self._sessions.begin(name, state.client, state.key, state.invoked_us)
        self._tombstones.begin(name, state)
        if write := from_state(name, state, {}):
            self._sessions.add(write)

    def _end(self, name: str, state: OperationState) -> list[SessionState]:
        for expiry in self._tombstones.expiries(state):
            self._sessions.add(expiry)
        operation = from_state(name, state, {}) if state.outcome == "ok" else None
        judged = self._sessions.end(operation) if operation and operation.siblings == 1 else ()
        found = {code: other for code, word, other in judged if word == "violated"}
        del self._sessions.pending[name]
        labels = ((code, found[code].label or TOMBSTONE) for code in _LIVE if code in found)
        return [SessionState(state.client, code, name, state.key, str(label)) for code, label in labels]
