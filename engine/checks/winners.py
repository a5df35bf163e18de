"""Notice a compare-and-set that was applied although its key no longer had the value that it expected.

That's the case if the writes alone, with the applied compare-and-sets, aren't linearizable. Reads may be stale.
"""

import pickle
from collections.abc import Iterable, Iterator
from typing import cast

from engine.checks.breaches import Breach, BreachUpdate, GuaranteeCheck
from engine.checks.forgetting import Needed
from engine.checks.history import Operation
from engine.checks.linearizability.monitor import Monitor, linearizable
from engine.checks.linearizability.zones import LINEARIZABLE
from engine.checks.recorder import Event, Recorder
from engine.checks.verdict import Verdict
from engine.model.changes import Change, OperationState
from engine.model.guarantees import JudgedGuarantee
from engine.model.operations import reads


def one_winner(history: Iterable[Operation]) -> Verdict:
    """Return the verdict on a history that has no run."""
    return _as_one_winner(linearizable(operation for operation in history if operation.writes))


def _as_one_winner(of_writes: Verdict) -> Verdict:
    return Verdict("ok", "one_winner") if of_writes.word == "ok" else of_writes


class LiveWinners(GuaranteeCheck):
    guarantees = ("one_winner",)
    kinds = ("operation", "cluster")

    def __init__(self) -> None:
        self._recorder = Recorder()
        # Most runs have no compare-and-set. Then only ``forget`` needs the monitor, and pickles it to save memory.
        self._stored_monitor: Monitor | bytes = Monitor()
        # The writes wait here until the first compare-and-set, or until ``forget``.
        self._unchecked: list[Event] = []
        self._verdict = LINEARIZABLE
        # The value of each compare-and-set, by its ID.
        self._values: dict[str, str] = {}

    def observe(self, change: Change) -> Iterator[BreachUpdate]:
        state = change.fields
        if type(state) is OperationState and reads(state.type):
            return
        events = [(kind, operation) for kind, operation in self._recorder.observe(change) if operation.writes]
        if not events:
            return
        self._values |= {operation.id: str(operation.label) for _, operation in events if operation.compares}
        self._unchecked += events
        if not self._values:
            return
        verdict = self._check()
        if verdict != self._verdict:
            self._verdict = verdict
            yield BreachUpdate("one_winner", "writes", self._breach(verdict) if verdict.word == "violated" else None)

    @property
    def _monitor(self) -> Monitor:
        if isinstance(self._stored_monitor, bytes):
            self._stored_monitor = cast("Monitor", pickle.loads(self._stored_monitor))
        return self._stored_monitor

    def _check(self) -> Verdict:
        verdict = self._monitor.add(self._unchecked)
        self._unchecked = []
        return verdict

    def _breach(self, verdict: Verdict) -> Breach:
        writes = self._monitor.operations_of(str(verdict.facts["key"])).values()
        starts_us = [write.start_us for write in writes if write.id in verdict.witness and not write.expires]
        return Breach(verdict, self._values.get(verdict.witness[0], ""), since_us=min(starts_us, default=None))

    def forget(self, needed: Needed) -> None:
        self._recorder.forget(needed)
        self._check()
        self._monitor.forget(needed)
        needed.operations.update(self._values)
        if not self._values:
            self._stored_monitor = pickle.dumps(self._monitor, pickle.HIGHEST_PROTOCOL)

    def verdict_without_breach(self, guarantee: JudgedGuarantee) -> Verdict:
        return _as_one_winner(self._verdict)
