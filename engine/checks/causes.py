"""Name the causes of a breach that no row of the card covers.

A fault only counts if it hit the breach's key, and no earlier than the write that got missed or lost. A wipe or a purge
also has to have removed that write, or one that may be newer.
"""

from math import inf
from typing import NamedTuple, get_args

from msgspec import Struct

from engine.checks.breaches import Breach
from engine.checks.copies import records_in
from engine.checks.forgetting import Needed
from engine.checks.guarantees import quorum_sum
from engine.checks.read_reports import MISSED
from engine.cluster import has_siblings, protocol_of
from engine.model.changes import (
    BreachCause,
    Change,
    ClusterState,
    ComparedWrite,
    NoteState,
    OperationState,
    ReadReportState,
)
from engine.model.commands import Misbehavior
from engine.model.guarantees import JudgedGuarantee
from engine.model.operations import TOMBSTONE, writes
from engine.model.units import Us
from engine.model.values import Version

# These notes come right after the records that they're about are gone.
_REMOVALS: dict[str, BreachCause] = {"disk_lost": "wiped", "disk_wiped": "wiped", "purged": "purged"}
_MISBEHAVIORS = get_args(Misbehavior)
_GOES_BACKWARD = ("monotonic_reads", "no_inversions")
_ANY_KEY = ""


class _Call(Struct, frozen=True, gc=False):
    client: str
    key: str
    start_us: Us
    ok_us: Us | None
    version: Version | None
    level: object


class _KnownWrite(NamedTuple):
    """A write that a client has known since ``at_us``."""

    at_us: Us
    id: str
    version: Version | None


def _last_before(known_writes: list[_KnownWrite], at_us: Us) -> int:
    """Return the index of the last write that was known before a time, or 0 if there's none."""
    earlier_count = sum(known.at_us < at_us for known in known_writes)
    return max(0, earlier_count - 1)


class CauseTracker:
    """Follow the faults of a run. It needs all changes from the start, in order, with the reports on reads."""

    _settings: ClusterState

    def __init__(self) -> None:
        self.has_operations = False
        self._calls: dict[str, _Call] = {}
        # By cause and key: a write that began until this time may have been hit.
        self._until_us: dict[tuple[BreachCause, str], float] = {}
        # By the ID of a stale read or of a lost write.
        self._of_operations: dict[str, set[BreachCause]] = {}
        # By key and value: the latest writes of it that a client has known. Only a register's reads can miss one.
        self._known_writes: dict[tuple[str, str], list[_KnownWrite]] = {}
        # By key: the highest version that a client has known, and when its write began.
        self._highest: dict[str, tuple[Version, Us]] = {}
        # By the ID of a record or a hint: its writes.
        self._stored: dict[str, tuple[str, ...]] = {}
        # The time and the write of each removal since the last note.
        self._removed: list[tuple[Us, str]] = []

    @property
    def has_promotion(self) -> bool:
        return ("promoted", _ANY_KEY) in self._until_us

    def client_of(self, operation_id: str) -> str:
        return self._calls[operation_id].client

    def add(self, cause: BreachCause, until_us: float, key: str = _ANY_KEY) -> None:
        """Add a fault that may have hit the writes that began until a time."""
        self._until_us[cause, key] = max(until_us, self._until_us.get((cause, key), 0))

    def observe(self, change: Change) -> None:
        """Add any change."""
        state = change.fields
        if type(state) is NoteState:
            self._observe_note(change.at_us, state)
        elif type(state) is OperationState:
            self._observe_operation(change, state)
        elif type(state) is ReadReportState:
            self._observe_report(change.id, state)
        elif type(state) is ClusterState:
            self._settings = state
        elif change.kind in ("record", "hint"):
            if state:
                self._stored[change.id] = tuple(record.write for record in records_in(state))
            else:
                self._removed += [(change.at_us, write_id) for write_id in self._stored.pop(change.id, ())]

    def forget(self, needed: Needed) -> None:
        """Forget the operations that no later breach can be about."""
        for known_writes in self._known_writes.values():
            del known_writes[: _last_before(known_writes, needed.since_us)]
            needed.operations.update(known.id for known in known_writes)
        needed.operations.update(name for name, call in self._calls.items() if (call.ok_us or 0) >= needed.since_us)
        needed.operations.update(write_id for _, write_id in self._removed)
        self._calls = needed.among(self._calls)
        self._of_operations = needed.among(self._of_operations)

    def explain(self, guarantee: JudgedGuarantee, breach: Breach) -> tuple[BreachCause, ...]:
        """Return the causes of a breach that has just been found. Those of a lost write also go for later reads."""
        call = self._calls[breach.operation]
        causes = {breach.cause}
        since_us = self._earliest_us(breach)
        if guarantee in ("fresh_reads", *_GOES_BACKWARD):
            causes |= self._of_operations.get(breach.operation, set())
            write_id, version = self._missed_write(call, breach.value)
            since_us = self._calls[write_id].start_us if write_id else 0
            causes |= self._of_operations.get(write_id, set())
            if self._outranks(call.version, version):
                causes.add("outranked")
        # A write that asks for versions is outranked because it hasn't heard of the winner.
        has_missed_winner = "outranked" in causes and self._settings.versions == "ask" and call.key in self._highest
        if has_missed_winner:
            _, winner_us = self._highest[call.key]
            since_us = min(since_us, winner_us)

        for cause in get_args(BreachCause):
            if any(self._until_us.get((cause, key), -inf) >= since_us for key in (call.key, _ANY_KEY)):
                causes.add(cause)
        if guarantee not in _GOES_BACKWARD and not has_missed_winner:
            causes.discard("not_applied")
        ordered = tuple(cause for cause in get_args(BreachCause) if cause in causes)
        if guarantee == "no_lost_writes":
            self._of_operations[breach.operation] = set(ordered)
        return ordered

    def _missed_write(self, read: _Call, value: str) -> tuple[str, Version | None]:
        """Return the ID and the version of the write that a read missed. Writes during the read don't count."""
        known_writes = self._known_writes.get((read.key, value))
        if not known_writes:
            return "", None
        missed = known_writes[_last_before(known_writes, read.start_us)]
        return missed.id, missed.version

    def _earliest_us(self, breach: Breach) -> Us:
        """Return when the first operation began that a fault had to hit."""
        if breach.since_us is not None:
            return breach.since_us
        verdict = breach.verdict
        if verdict.code in ("sum_too_low", "sum_too_high"):
            return 0  # Any increment may be the missing one.
        witness = (breach.operation,) if verdict.code == "resurrected" else verdict.witness
        return min(self._calls[name].start_us for name in witness if name in self._calls)

    def _outranks(self, version: Version | None, other: Version | None) -> bool:
        has_order = not has_siblings(self._settings) and not protocol_of(self._settings).has_leader
        return has_order and version is not None and other is not None and version > other

    def _observe_note(self, at_us: Us, note: NoteState) -> None:
        code = note.code
        if code == "promoted":
            self.add("promoted", inf)  # The old leader may still take writes.
        elif code in _MISBEHAVIORS:
            self.add("mishandled", at_us)
        elif code == "tombstone_omitted" and (delete := self._calls.get(str(note.facts["write"]))):
            self.add("purged", delete.ok_us or at_us, delete.key)  # To a read, that's the same.
        elif code in _REMOVALS:
            # The counters of a version vector start over after a purge, which hits later writes, too.
            is_lasting = code == "purged" and has_siblings(self._settings) and self._settings.tombstone_gc == "timeout"
            for removed_us, write_id in self._removed:
                if removed_us == at_us and (write := self._calls.get(write_id)):
                    self.add(_REMOVALS[code], inf if is_lasting else write.ok_us or at_us, write.key)
        self._removed.clear()

    def _observe_operation(self, change: Change, state: OperationState) -> None:
        self.has_operations = True
        earlier = self._calls.get(change.id)
        if earlier and (earlier.ok_us is not None or state.outcome != "ok"):
            return
        ok_us = state.responded_us if state.outcome == "ok" else None
        self._calls[change.id] = _Call(state.client, state.key, state.invoked_us, ok_us, state.version, state.level)
        if ok_us is None:
            return
        effect = state.effect
        write_id = change.id if writes(effect.type) else effect.write
        if write_id in self._calls:
            if self._settings.datatype == "register":
                known_writes = self._known_writes.setdefault((state.key, effect.value or TOMBSTONE), [])
                known_writes.append(_KnownWrite(ok_us, write_id, effect.version))
            if effect.version:
                known = effect.version, self._calls[write_id].start_us
                self._highest[state.key] = max(known, self._highest.get(state.key, known))
        if state.applied is False and not state.level:
            # Without Paxos, it returns what it has found, but doesn't write that back.
            self.add("not_applied", change.at_us, state.key)

    def _observe_report(self, read_id: str, report: ReadReportState) -> None:
        for write in report.writes:
            if write.relation not in MISSED:
                continue
            causes = self._of_operations.setdefault(read_id, set())
            if write.relation == "outranked":
                causes.add("outranked")
            elif write.relation == "expired" or "expired" in write.lacking.values():
                causes.add("expired")
            elif self._had_smaller_quorum(self._calls[read_id], write):
                causes.add("few_nodes")

    def _had_smaller_quorum(self, read: _Call, missed: ComparedWrite) -> bool:
        """Return True if a read, or the write that it missed, waited for fewer nodes than the settings say."""
        overlap = missed.overlap
        if overlap is None:
            return False
        if overlap.basis == "follower":
            return not self._settings.follower_reads
        quorums = quorum_sum(self._settings)
        if quorums is None or overlap.basis in ("sizes", "local"):
            return False
        if quorums.overlap == "always" and overlap.basis in ("too_small", "apart", "any"):
            return True
        # One level can have different sizes in different data centers.
        return overlap.r < quorums.replies and read.level != self._settings.read_level
