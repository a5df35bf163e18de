"""Notice a compare-and-set that was applied although its key no longer had the value that it expected.

That's the case if the writes alone, with the applied compare-and-sets, aren't linearizable. Reads may be stale.
"""

from collections.abc import Iterator

from engine.checks.breaches import Breach, Finding, GuaranteeCheck
from engine.checks.linearizability.monitor import Monitor
from engine.checks.recorder import Recorder
from engine.checks.verdict import Verdict
from engine.model.changes import Change, OperationState
from engine.model.guarantees import JudgedGuarantee
from engine.model.operations import reads


class LiveWinners(GuaranteeCheck):
    guarantees = ("one_winner",)
    kinds = ("operation", "cluster")

    def __init__(self) -> None:
        self._recorder = Recorder()
        self._monitor = Monitor()
        # The value of each compare-and-set, by its ID.
        self._values: dict[str, str] = {}

    def observe(self, change: Change) -> Iterator[Finding]:
        state = change.fields
        if type(state) is OperationState and reads(state.type):
            return
        events = [(kind, operation) for kind, operation in self._recorder.observe(change) if operation.writes]
        if not events:
            return
        self._values |= {operation.id: operation.label for _, operation in events if operation.compares}
        before = self._monitor.verdict
        verdict = self._monitor.add(events)
        if verdict != before:
            breach = Breach(verdict, self._values.get(verdict.witness[0], "")) if verdict.word == "violated" else None
            yield Finding("one_winner", "writes", breach)

    def verdict_without_breach(self, guarantee: JudgedGuarantee) -> Verdict:
        verdict = self._monitor.verdict
        return Verdict("ok", guarantee) if verdict.word == "ok" else verdict
