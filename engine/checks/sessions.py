"""Check the four session guarantees. A session is everything that one client does with one key.

Source: Terry et al., "Session Guarantees for Weakly Consistent Replicated Data" (PDIS 1994, section 3).

An operation comes after another one if that one had ended with OK before it began. Times that touch order nothing.
A write is newer than another if it began after that one was *known*: acknowledged, or returned by a read. So a wrong
clock can't hide that a client has missed its own write. Otherwise, the versions that clients were told decide, so these
checks don't apply to version vectors. If a retry gets another version, as at a new leader, it counts as another write.

A read with a lower version is still right if it could have come from a newer write of the same value. For a read that
finds nothing, that's a delete or an expiry. Such a write either began after the earlier value was known, or it has a
higher version, and didn't end before the earlier value was written. The session then continues from that write.
And a higher version doesn't help a write that was acknowledged with a lower one, before the earlier value was written.

A read's *sources* are the writes and expiries that could have given it its value. A read whose version is too low is
*excused* if one of its sources is newer after all.
"""

from bisect import bisect_left, bisect_right, insort
from collections import defaultdict
from collections.abc import Iterable, Iterator
from operator import attrgetter, itemgetter
from typing import Literal, TypeAlias

from msgspec import Struct

from engine.checks.forgetting import Needed
from engine.checks.history import DATATYPES, TIME_MAX, Operation, WriteId
from engine.checks.recorder import Recorder
from engine.checks.stale_reads import Rank, rank_of
from engine.checks.verdict import Verdict, distinct, undecidable
from engine.cluster import has_siblings
from engine.kernel.packing import Pack
from engine.model.changes import Change, ClusterState, Fact, SessionState
from engine.model.operations import TOMBSTONE
from engine.model.units import Us
from engine.model.values import Version


class _Comparison(Struct, frozen=True):
    """Which two operations of a session a guarantee compares, and the name of the fact with the earlier value."""

    earlier_reads: bool
    later_reads: bool
    fact: str


_GUARANTEES = {
    # A read returns what the client has written, or something newer.
    "read_your_writes": _Comparison(earlier_reads=False, later_reads=True, fact="own"),
    # A read returns what the client has read before, or something newer.
    "monotonic_reads": _Comparison(earlier_reads=True, later_reads=True, fact="before"),
    # A write is newer than the client's earlier ones, so that no node can keep an earlier one instead.
    "monotonic_writes": _Comparison(earlier_reads=False, later_reads=False, fact="before"),
    # A write is newer than what the client has read, so that no one sees them in the wrong order.
    "writes_follow_reads": _Comparison(earlier_reads=True, later_reads=False, fact="before"),
}
# An operation is compared with the highest version before it, and with the latest operations: more than a client can
# have in progress. Those have been compared with the ones before them. As many writes of a value can explain a read.
_LATEST = 24

_HELD = Verdict("ok", "session")

_Position: TypeAlias = tuple[Rank, bool]
"""A position in the order of writes: a version, and whether its value has expired, which puts it right after that."""


class _SeenValue(Struct, gc=False):
    """A value that a client has written or read. Its later operations must not go back behind it.

    Attributes:
        position: The lowest position that the value may have.
        known_us: The earliest time from which any client may have known it.
        highest: The value with the highest position in the session so far, or None if that's this one.
    """

    operation: Operation
    position: _Position
    known_us: Us
    highest: _SeenValue | None = None


def _highest(until: _SeenValue) -> _SeenValue:
    return until.highest or until


class _SessionFinding(Struct, frozen=True):
    """A verdict other than ok, and the operation whose response led to it."""

    operation: Operation
    verdict: Verdict


class _ExcusedRead(Struct, frozen=True):
    """A read that missed its client's own write, which is only right if another write has replaced that."""

    read: Operation
    own_write: _SeenValue


class _OldWrites(Struct, frozen=True, gc=False):
    """The latest writes of a value that can't change anymore, each with the time at which it was first known.

    ``first_us`` is when the very first write of the value began.
    """

    first_us: Us
    writes: Pack[tuple[Operation, Us]]


class _KeyHistory:
    """What all clients have done with one key."""

    def __init__(self) -> None:
        # The start and the ID of each write of a value, in order.
        self._starts: defaultdict[WriteId | None, list[tuple[Us, str]]] = defaultdict(list)
        self._writes: dict[WriteId | None, Operation] = {}
        # By value and version: the first time that a client got them in a response.
        self._known_us: dict[tuple[WriteId | None, Version | None], Us] = {}
        # By value: the writes that ``forget`` has taken out of the above.
        self._old: dict[WriteId | None, _OldWrites] = {}
        # When the latest write began.
        self.last_start_us: Us = -TIME_MAX

    def add(self, operation: Operation) -> None:
        """Add an operation, or its new state."""
        if operation.writes:
            if operation.id not in self._writes:
                self.last_start_us = max(self.last_start_us, operation.start_us)
                insort(self._starts[operation.value], (operation.start_us, operation.id))
            self._writes[operation.id] = operation
        if operation.end_us is not None:
            response = operation.value, operation.version
            self._known_us[response] = min(operation.end_us, self._first_known_us(*response))

    def cancel(self, write_id: str) -> None:
        """Take back a write that has begun, but definitely has no effect."""
        write = self._writes.pop(write_id)
        self._starts[write.value].remove((write.start_us, write_id))

    def forget(self, needed: Needed) -> None:
        """Pack the old writes of each value that repeats, and forget those that are too old to be a source."""
        for value, starts in self._starts.items():
            old_count = bisect_left(starts, needed.since_us, key=itemgetter(0))
            repeats = old_count > 1 or value in self._old
            if value and old_count and repeats:
                self._pack(value, [self._writes[write_id] for _, write_id in starts[:old_count]])
                del starts[:old_count]
        kept = {write_id for starts in self._starts.values() for _, write_id in starts}
        expired = {write.expires for write in self._writes.values() if write.expires}
        # A write that may still expire is among the needed operations.
        kept |= expired | needed.operations
        self._writes = {name: write for name, write in self._writes.items() if name in kept}

        versions = {write.version for write in self._writes.values()} | needed.versions | {None}
        for value, version in [*self._known_us]:
            if version not in versions:
                self._forget_response(value, version)

    def _forget_response(self, value: WriteId | None, version: Version | None) -> None:
        # A write without an OK may have become known after it was packed.
        if any(write.version == version and known_us == TIME_MAX for write, known_us in self._old_writes(value)):
            self._pack(value, [])
        del self._known_us[value, version]

    def _pack(self, value: WriteId | None, writes: list[Operation]) -> None:
        first_us = self._old[value].first_us if value in self._old else writes[0].start_us
        writes = [write for write, _ in self._old_writes(value)] + writes
        latest = [(write, self._first_known_us(value, write.version)) for write in writes[-_LATEST:]]
        self._old[value] = _OldWrites(first_us, Pack.of(latest))

    def sources(self, read: Operation) -> list[Operation]:
        """Return the latest writes and expiries that could have given a read its value, in order."""
        starts = self._starts[read.value]
        count = bisect_right(starts, read.end_us or 0, key=itemgetter(0))
        sources = [self._writes[write_id] for _, write_id in starts[max(0, count - _LATEST) : count]]
        old_sources = [write for write, _ in self._old_writes(read.value)]
        return (old_sources + sources)[-_LATEST:]

    def _old_writes(self, value: WriteId | None) -> tuple[tuple[Operation, Us], ...]:
        return self._old[value].writes.values if value in self._old else ()

    def _first_known_us(self, value: WriteId | None, version: Version | None) -> Us:
        if (value, version) in self._known_us:
            return self._known_us[value, version]
        return next((known_us for write, known_us in self._old_writes(value) if write.version == version), TIME_MAX)

    def write_of(self, source: Operation) -> Operation:
        """Return the write that an expiry belongs to. Any other operation is returned as it is."""
        return self._writes.get(source.expires, source)

    def vouches_for(self, read: Operation) -> bool:
        """Return True if a write can have had a read's version. Paxos can give an old value a new one."""
        sources = self.sources(read)
        if not sources:
            # The history may lack the write of a value.
            return read.value is not None
        if len(sources) == _LATEST:
            # There may be older ones.
            return True
        writes = map(self.write_of, sources)
        return any(write.end_us is None or rank_of(write.version) >= rank_of(read.version) for write in writes)

    def known_by_us(self, read: Operation) -> Us:
        """Return the time by which all of a read's sources were known, or TIME_MAX if that's open."""
        sources = self.sources(read)
        # At the limit, there may be older ones.
        if not sources or len(sources) == _LATEST:
            return TIME_MAX
        known_us = max(self.locate(self.write_of(source)).known_us for source in sources)
        if len(sources) == 1 and read.value is not None:
            # Its writer may never learn the version, but another read can have returned the same one.
            return min(known_us, self.locate(read).known_us)
        return known_us

    def locate(self, operation: Operation) -> _SeenValue:
        """Return where an operation's version puts it in the order. An expiry has the version of its write."""
        version = self.write_of(operation).version
        position = rank_of(version), bool(operation.expires)
        if version is None and operation.writes:
            return _SeenValue(operation, position, TIME_MAX)
        return _SeenValue(operation, position, self._first_known_us(operation.value, version))

    def is_newer(self, source: Operation, read: Operation, earlier: _SeenValue) -> bool:
        """Return True if a read is newer than an earlier value, supposing that it got its value from this source."""
        write = self.write_of(source)
        if write.start_us > earlier.known_us:
            return True
        # The earlier value itself may have expired, even if its writer was never told a version.
        if source.expires and write.value == earlier.operation.value and write.version is None:
            return True

        # Otherwise, two of three have to agree: the version that was read, the one that was written, and the times.
        has_higher_version = self.locate(source).position > earlier.position
        is_late_enough = write.end_us is None or write.end_us >= self.written_from_us(earlier.operation)
        if self.locate(read).position > earlier.position:
            return has_higher_version or is_late_enough
        return has_higher_version and is_late_enough

    def written_from_us(self, operation: Operation) -> Us:
        """Return the earliest time at which the value that an operation wrote or read can have been written."""
        if operation.writes:
            return operation.start_us
        if operation.value in self._old:
            return self._old[operation.value].first_us
        if not operation.value or not self._starts[operation.value]:
            return -TIME_MAX
        start_us, _ = self._starts[operation.value][0]
        return start_us


class _SessionCheck:
    """The check of one guarantee in one session. ``findings`` has each response that isn't ok, in order."""

    def __init__(self, guarantee: str, key: _KeyHistory) -> None:
        self._guarantee = guarantee
        self._key = key
        self._responses: list[Operation] = []
        self._seen: list[_SeenValue] = []
        self._excused: list[_ExcusedRead] = []
        # The time of the last response whose verdict may change when more is known about a write.
        self._last_doubt_us: Us = -TIME_MAX
        self.findings: list[_SessionFinding] = []

    def add(self, operation: Operation) -> None:
        """Judge an operation that has ended. Add them in order of time."""
        comparison = _GUARANTEES[self._guarantee]
        self._responses.append(operation)
        # A write in progress vouches for any version, but it may yet fail or get a lower one.
        if operation.reads and any(source.end_us is None for source in self._key.sources(operation)):
            self._last_doubt_us = operation.end_us or 0

        seen = self._key.locate(operation)
        verdict = _HELD
        earlier_values = self._may_be_behind(seen) if operation.reads == comparison.later_reads else []
        if earlier_values:
            self._last_doubt_us = operation.end_us or 0
            if operation.reads:
                verdict = self._judge_read(seen, earlier_values)
            else:
                verdict = self._judge_write(operation, earlier_values)
        if self._excused and operation.reads and verdict.word == "ok":
            verdict = self._refute_excuses(operation)
        if operation.reads and comparison.later_reads and verdict.word != "violated":
            verdict = self._judge_by_time(operation) or verdict

        if verdict.word != "ok":
            self.findings.append(_SessionFinding(operation, verdict))
        elif operation.reads == comparison.earlier_reads:
            seen.highest = None if self._is_highest(seen) else _highest(self._seen[-1])
            self._seen.append(seen)

    def revise(self, since_us: Us) -> None:
        """Judge the responses from a time on again, because more is known about a write that began then."""
        if self._last_doubt_us < since_us:
            return
        undone: list[Operation] = []
        while self._responses and (self._responses[-1].end_us or 0) >= since_us:
            undone.append(self._undo_last())
        for operation in reversed(undone):
            self.add(operation)

    def forget(self, needed: Needed) -> None:
        """Forget the responses that can't be judged again, except those that later ones are compared with."""
        since_us = needed.since_us
        del self._responses[: bisect_left(self._responses, since_us, key=attrgetter("end_us"))]
        first_start_us = min([since_us, *(operation.start_us for operation in self._responses)])
        ended_us = attrgetter("operation.end_us")
        del self._seen[: max(0, bisect_left(self._seen, first_start_us, key=ended_us) - _LATEST)]
        del self._excused[: max(0, bisect_left(self._excused, since_us, key=attrgetter("read.end_us")) - _LATEST)]

        final_count = bisect_left(self.findings, since_us, key=ended_us)
        violations = [finding for finding in self.findings[:final_count] if finding.verdict.word == "violated"]
        self.findings[:final_count] = violations[-1:]

        needed.operations.update(operation.id for operation in self._responses)
        needed.operations.update(excused.read.id for excused in self._excused)
        needed.operations.update(finding.verdict.witness[0] for finding in self.findings)
        needed.versions.update(operation.version for operation in self._responses)

    def _undo_last(self) -> Operation:
        """Forget the latest response and everything that followed from it. Return its operation."""
        operation = self._responses.pop()
        if self._seen and self._seen[-1].operation is operation:
            self._seen.pop()
        if self.findings and self.findings[-1].operation is operation:
            self.findings.pop()
        while self._excused and self._excused[-1].read is operation:
            self._excused.pop()
        return operation

    def _is_highest(self, new: _SeenValue) -> bool:
        """Return True if a value has a higher position than everything that the session has seen."""
        return not self._seen or new.position > _highest(self._seen[-1]).position

    def _may_be_behind(self, new: _SeenValue) -> list[_SeenValue]:
        """Return the earlier values that a new one has to be newer than, or none if its version shows that it is."""
        is_version_credible = new.operation.writes or self._key.vouches_for(new.operation)
        if is_version_credible and self._is_highest(new):
            return []
        earlier_values = self._must_follow(new.operation)
        if is_version_credible and all(new.position > earlier.position for earlier in earlier_values):
            return []
        return earlier_values

    def _must_follow(self, operation: Operation) -> list[_SeenValue]:
        """Return the values to compare an operation with: the latest ones before it began, and the highest."""
        count = len(self._seen)
        while count and not self._seen[count - 1].operation.precedes(operation):
            count -= 1
        if not count:
            return []
        latest = self._seen[max(0, count - _LATEST) : count]
        candidates = [*reversed(latest), _highest(latest[-1])]
        other_values = [seen for seen in candidates if seen.operation.value != operation.value]
        if not other_values or self._guarantee != "monotonic_reads":
            return other_values

        # Once a session has moved on from a value, it takes a newer write to return to it.
        moved_on_us = max(seen.operation.start_us for seen in other_values)
        same_value = [seen for seen in candidates if seen.operation.value == operation.value]
        return [seen for seen in same_value if (seen.operation.end_us or 0) < moved_on_us] + other_values

    def _judge_read(self, new: _SeenValue, earlier_values: list[_SeenValue]) -> Verdict:
        """Look for sources that make a read newer than all earlier values. If it needs them, ``new`` moves to them."""
        read = new.operation
        sources = self._key.sources(read)
        newer_sources = sources
        for earlier in earlier_values:
            newer_sources = [source for source in newer_sources if self._key.is_newer(source, read, earlier)]
            if newer_sources:
                continue
            if self._may_follow_purged_delete(read, sources):
                return _maybe_purged(read, earlier.operation)
            return self._violation(read, earlier, earlier_values)

        missed_values = [earlier for earlier in earlier_values if new.position <= earlier.position]
        if self._guarantee == "read_your_writes" and not read.may_purge:
            self._excused += [_ExcusedRead(read, own_write) for own_write in missed_values]

        # If even the oldest of the latest sources explains the read, an older one may, so its position stays open.
        may_have_older_source = len(sources) == _LATEST and newer_sources[0] is sources[0]
        if missed_values and not may_have_older_source:
            self._move_to_sources(new, newer_sources)
        return _HELD

    def _judge_by_time(self, read: Operation) -> Verdict | None:
        """Return the violation if a read's value was known before an earlier one was written, whatever its version."""
        known_us = self._key.known_by_us(read)
        if known_us >= self._key.last_start_us:
            return None
        earlier_values = self._must_follow(read)
        for earlier in earlier_values:
            if self._key.written_from_us(earlier.operation) > known_us:
                self._last_doubt_us = read.end_us or 0
                return self._violation(read, earlier, earlier_values)
        return None

    def _move_to_sources(self, seen: _SeenValue, sources: list[Operation]) -> None:
        """Let the session continue from an excused read's source. It may be any of these, so assume the oldest."""
        candidates = [self._key.locate(source) for source in sources]
        seen.position = max(seen.position, min(source.position for source in candidates))
        seen.known_us = min(seen.operation.end_us or 0, *(source.known_us for source in candidates))

    def _may_follow_purged_delete(self, read: Operation, sources: list[Operation]) -> bool:
        """Without a version, a delete has no position. Once its tombstone is purged, no read can show one."""
        if not read.may_purge or read.value is not None:
            return False
        return any(self._key.write_of(source).version is None for source in sources)

    def _refute_excuses(self, read: Operation) -> Verdict:
        """Blame an earlier read that missed a write, if this one shows that nothing had replaced that write."""
        for excused in self._excused[-_LATEST:]:
            write = excused.own_write.operation
            returns_that_write = (read.value, read.version) == (write.value, write.version)
            if excused.read.precedes(read) and returns_that_write:
                self._last_doubt_us = read.end_us or 0
                sources = self._key.sources(read)
                was_written_again = any(self._key.is_newer(source, read, excused.own_write) for source in sources)
                if not was_written_again:
                    return self._violation(excused.read, excused.own_write, [])
        return _HELD

    def _judge_write(self, write: Operation, earlier_values: list[_SeenValue]) -> Verdict:
        """Return the verdict on a write whose version isn't higher than all earlier ones."""
        highest = max(earlier_values, key=attrgetter("position"))
        if write.may_purge:
            # After a purge, counters start over.
            return _maybe_purged(write, highest.operation)
        return self._violation(write, highest, earlier_values)

    def _violation(self, offending: Operation, contradicted: _SeenValue, earlier_values: list[_SeenValue]) -> Verdict:
        """Return the verdict on an operation that isn't newer than ``contradicted``.

        If both have the same value, the session has gone back to it, and the verdict names the value in between.
        """
        candidates = [seen.operation for seen in (contradicted, *earlier_values)]
        other = next(operation for operation in candidates if operation.value != offending.value)
        witness = distinct(offending.id, other.id, contradicted.operation.id)
        facts: dict[str, Fact] = {"key": offending.key, "client": offending.client}
        facts[_GUARANTEES[self._guarantee].fact] = other.label
        if offending.reads and offending.value is None:
            return Verdict("violated", f"{self._guarantee}_initial", facts, witness)

        facts["value"] = offending.label
        has_gone_back = contradicted.operation.value == offending.value
        code = f"{self._guarantee}_again" if has_gone_back else self._guarantee
        return Verdict("violated", code, facts, witness)


def _maybe_purged(later: Operation, earlier: Operation) -> Verdict:
    facts: dict[str, Fact] = {"key": later.key, "client": later.client, "operation": later.id}
    return Verdict("unknown", "maybe_purged", facts, (later.id, earlier.id))


def _unordered(operation: Operation) -> Verdict | None:
    """Return why an operation has no place in the order of versions, or None if it has one."""
    if operation.siblings > 1:
        return undecidable(operation)
    if operation.value is None or operation.version is not None:
        return None
    facts: dict[str, Fact] = {"key": operation.key, "client": operation.client, "operation": operation.id}
    return Verdict("unknown", "no_versions", facts, (operation.id,))


def sessions(history: Iterable[Operation]) -> dict[str, Verdict]:
    """Return the verdict on each guarantee. If there are several violations, the first offending response counts."""
    operations = list(history)
    keys: defaultdict[str, _KeyHistory] = defaultdict(_KeyHistory)
    for operation in operations:
        if operation.kind in DATATYPES:
            return dict.fromkeys(_GUARANTEES, Verdict("unknown", "not_merged", {"key": operation.key}))
        keys[operation.key].add(operation)
    ended = sorted((op for op in operations if op.end_us is not None), key=attrgetter("end_us"))
    return {guarantee: _check_guarantee(guarantee, ended, keys) for guarantee in _GUARANTEES}


def _check_guarantee(guarantee: str, ended: list[Operation], keys: dict[str, _KeyHistory]) -> Verdict:
    """Return the first violation in any session. Without one, the first response that can't be judged, or else ok."""
    comparison = _GUARANTEES[guarantee]
    checks: dict[tuple[str, str], _SessionCheck] = {}
    findings: list[_SessionFinding] = []
    for operation in ended:
        if operation.reads not in (comparison.earlier_reads, comparison.later_reads):
            continue
        if doubt := _unordered(operation):
            findings.append(_SessionFinding(operation, doubt))
            continue
        session = operation.client, operation.key
        if session not in checks:
            checks[session] = _SessionCheck(guarantee, keys[operation.key])
        checks[session].add(operation)

    for check in checks.values():
        findings += check.findings
    if not findings:
        return _HELD
    violations = [finding for finding in findings if finding.verdict.word == "violated"]
    return min(violations or findings, key=attrgetter("operation.end_us")).verdict


_LiveGuarantee: TypeAlias = Literal["read_your_writes", "monotonic_reads"]
_LIVE: tuple[_LiveGuarantee, ...] = ("read_your_writes", "monotonic_reads")


class LiveSessions:
    """Check each client's reads while a run continues. It needs all changes of a run from the start, in order."""

    def __init__(self) -> None:
        self._is_ordered = True
        self._recorder = Recorder()
        self._keys: defaultdict[str, _KeyHistory] = defaultdict(_KeyHistory)
        # By key, and then by client and guarantee.
        self._checks: defaultdict[str, dict[tuple[str, _LiveGuarantee], _SessionCheck]] = defaultdict(dict)
        self._latest: dict[str, Change] = {}

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, with a ``session`` after each one that changes a client's latest violation."""
        watched: list[Change] = []
        for change in changes:
            watched.append(change)
            if change.kind in ("message", "answer"):
                continue
            state = change.fields
            if type(state) is ClusterState:
                self._is_ordered = not has_siblings(state) and state.datatype == "register"
            for kind, operation in self._recorder.observe(change):
                if self._is_ordered and operation.siblings == 1:
                    watched += self._add(change.at_us, kind, operation)
        return watched

    def present(self) -> list[Change]:
        """Return the latest violation of each client's guarantees."""
        return [change for change in self._latest.values() if change.fields]

    def forget(self, needed: Needed) -> None:
        self._recorder.forget(needed)
        for key, checks in self._checks.items():
            for check in checks.values():
                check.forget(needed)
            self._keys[key].forget(needed)

    def _add(self, at_us: Us, kind: str, operation: Operation) -> Iterator[Change]:
        """Add an event of the recorder to all sessions of its key. Yield the changes to their latest violations."""
        key = self._keys[operation.key]
        if kind == "fail":
            key.cancel(operation.id)
        else:
            key.add(operation)

        checks = self._checks[operation.key]
        if kind == "ok" and (operation.client, _LIVE[0]) not in checks:
            for guarantee in _LIVE:
                checks[operation.client, guarantee] = _SessionCheck(guarantee, key)

        for (client, guarantee), check in checks.items():
            findings_before = len(check.findings), check.findings[-1:]
            if operation.writes:
                check.revise(operation.start_us)
            if kind == "ok" and client == operation.client:
                check.add(operation)
            if (len(check.findings), check.findings[-1:]) != findings_before:
                yield from self._report(at_us, client, guarantee)

    def _report(self, at_us: Us, client: str, guarantee: _LiveGuarantee) -> Iterator[Change]:
        """Yield a change if a client's latest violation of a guarantee isn't the one that was last reported."""
        entity = f"{client}/{guarantee}"
        reported_state = self._latest[entity].fields if entity in self._latest else None
        state = self._latest_violation(client, guarantee)
        if state != reported_state:
            self._latest[entity] = Change(at_us, SessionState.kind, entity, state)
            yield self._latest[entity]

    def _latest_violation(self, client: str, guarantee: _LiveGuarantee) -> SessionState | None:
        """Return a client's latest violation of a guarantee on any key, or None."""
        latest_of_each_key: list[_SessionFinding] = []
        for checks in self._checks.values():
            if (client, guarantee) not in checks:
                continue
            for finding in reversed(checks[client, guarantee].findings):
                if finding.verdict.word == "violated":
                    latest_of_each_key.append(finding)
                    break
        if not latest_of_each_key:
            return None
        latest = max(latest_of_each_key, key=attrgetter("operation.end_us"))
        missed_value = latest.verdict.facts[_GUARANTEES[guarantee].fact] or TOMBSTONE
        return SessionState(client, guarantee, latest.verdict.witness[0], latest.operation.key, str(missed_value))
