"""Say which guarantees a read has broken. ``stale_reads`` and ``sessions`` find the write that it missed.

Sessions compare versions, and version vectors have no single order. With those, a client has only provably broken a
session guarantee if the write that it missed is one that it had written or read itself.
"""

from collections.abc import Iterator
from typing import get_args

from msgspec import Struct

from engine.checks.breaches import Breach, BreachUpdate, GuaranteeCheck
from engine.checks.forgetting import Needed
from engine.checks.verdict import Verdict, distinct
from engine.cluster import has_siblings
from engine.model.changes import Change, ClusterState, OperationState, ReadReportState, SessionState, StaleReadState
from engine.model.guarantees import JudgedGuarantee, SessionGuarantee
from engine.model.operations import writes
from engine.model.units import Us

_CODES: dict[JudgedGuarantee, str] = {
    "fresh_reads": "missed_write",
    "read_your_writes": "missed_write",
    "no_inversions": "went_backward",
    "monotonic_reads": "went_backward",
}
_OWN_READS: tuple[SessionGuarantee, ...] = ("read_your_writes", "monotonic_reads")


class _OkRead(Struct, frozen=True, gc=False):
    client: str
    key: str
    start_us: Us


class LiveMissedWrites(GuaranteeCheck):
    guarantees = ("fresh_reads", "no_inversions", *get_args(SessionGuarantee))
    kinds = ("operation", "cluster", "read_report", "stale_read", "session")

    def __init__(self) -> None:
        self._has_vectors = False
        self._reads: dict[str, _OkRead] = {}
        # With version vectors: since when a guarantee has promised a client a write.
        self._promised_us: dict[tuple[SessionGuarantee, str, str | None], Us] = {}
        self._first_siblings: Verdict | None = None

    def observe(self, change: Change) -> Iterator[BreachUpdate]:
        state = change.fields
        if type(state) is OperationState:
            if state.outcome == "ok":
                self._observe_ok(change, state.effect)
        elif type(state) is ClusterState:
            self._has_vectors = has_siblings(state)
        elif type(state) is ReadReportState:
            if state.already_read:
                yield self._missed("no_inversions", "reads", change.id, state.already_read)
        elif type(state) is StaleReadState:
            yield from self._observe_stale_read(change.id, state)
        elif type(state) is SessionState:
            yield self._missed(state.guarantee, change.id, state.operation, state.value)
        else:
            # A late answer has explained the read of a session.
            yield from (BreachUpdate(guarantee, change.id, None) for guarantee in _OWN_READS)

    def forget(self, needed: Needed) -> None:
        self._reads = needed.among(self._reads)
        self._promised_us = {
            (guarantee, client, write_id): at_us
            for (guarantee, client, write_id), at_us in self._promised_us.items()
            if write_id in needed.operations
        }

    def verdict_without_breach(self, guarantee: JudgedGuarantee) -> Verdict:
        if guarantee in get_args(SessionGuarantee):
            return self._first_siblings or Verdict("unknown", "no_order")
        return Verdict("ok", guarantee)

    def _observe_ok(self, change: Change, state: OperationState) -> None:
        is_write = writes(state.type)
        if not is_write:
            self._reads[change.id] = _OkRead(state.client, state.key, state.invoked_us)
        if not self._has_vectors:
            return
        guarantee = "read_your_writes" if is_write else "monotonic_reads"
        for record in state.siblings or (state,):
            self._promised_us.setdefault((guarantee, state.client, record.write), change.at_us)
        if state.siblings and not self._first_siblings:
            facts = {"key": state.key, "reader": state.client, "count": len(state.siblings)}
            self._first_siblings = Verdict("unknown", "siblings", facts, (change.id,))

    def _observe_stale_read(self, read_id: str, stale: StaleReadState) -> Iterator[BreachUpdate]:
        if stale.reason != "inversion":
            yield self._missed("fresh_reads", "reads", read_id, stale.value, stale.write)
        read = self._reads[read_id]
        for guarantee in _OWN_READS:
            if self._promised_us.get((guarantee, read.client, stale.write), read.start_us) < read.start_us:
                yield self._missed(guarantee, "reads", read_id, stale.value, stale.write)

    def _missed(
        self, guarantee: JudgedGuarantee, subject: str, read_id: str, value: str, write_id: str | None = None
    ) -> BreachUpdate:
        read = self._reads[read_id]
        witness = distinct(read_id, write_id)
        verdict = Verdict(
            "violated", _CODES[guarantee], {"key": read.key, "client": read.client, "value": value}, witness
        )
        return BreachUpdate(guarantee, subject, Breach(verdict, value))
