"""Notice a counter or a set whose value doesn't fit its changes.

A read that lacks a change may just be stale. So that only counts if the read is *complete*: the nodes that it heard
from had everything that was on any disk when it began.
"""

from collections import defaultdict
from collections.abc import Iterator

from msgspec import Struct

from engine.checks.breaches import Breach, BreachUpdate, GuaranteeCheck
from engine.checks.copies import records_in
from engine.checks.forgetting import Needed
from engine.checks.history import Operation
from engine.checks.linearizability.bounds import BOUNDS, BoundsCheck
from engine.checks.recorder import Recorder
from engine.checks.verdict import Verdict
from engine.model.changes import Change, ClusterState, CoordinationState, OperationState
from engine.model.guarantees import JudgedGuarantee
from engine.model.operations import OPERATION_TYPES, reads
from engine.model.units import Us
from engine.model.values import Version

# No stale read explains these.
_TOO_MUCH = ("counted_twice", "item_unknown")


class _PendingRead(Struct):
    """The versions ``stored`` when a read began, and the nodes that each coordinator has ``heard`` from."""

    stored: dict[str, frozenset[Version]]
    heard: dict[str, list[str]] = {}

    def is_complete(self, result: OperationState) -> bool:
        nodes = self.heard.get(result.answers[-1].node, []) if result.via else _repliers(result)
        found = {version for node in nodes for version in self.stored.get(f"{node}/{result.key}", ())}
        return all(versions <= found for versions in self.stored.values())


def _repliers(fan_out: OperationState | CoordinationState) -> list[str]:
    return [answer.node for answer in fan_out.answers if answer.reply_kind == "value"]


class LiveMiscounts(GuaranteeCheck):
    guarantees = ("changes_count_once",)
    kinds = ("operation", "coordination", "record", "hint", "cluster")

    def __init__(self) -> None:
        self._datatype = "register"
        self._recorder = Recorder()
        self._bounds: dict[str, BoundsCheck] = {}
        self._reads: dict[str, _PendingRead] = {}
        # By key, and by the ID of a record or a hint.
        self._stored: defaultdict[str, dict[str, frozenset[Version]]] = defaultdict(dict)
        # By key: the item of each add that no OK removal has seen.
        self._standing: defaultdict[str, dict[str, object]] = defaultdict(dict)
        # The standing adds that each client has seen of a key, and those that each removal in progress undoes.
        self._seen: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
        self._undoes: dict[str, set[str]] = {}
        # The keys that have changed since their last complete read, each with the time.
        self._unread: dict[str, Us] = {}

    def observe(self, change: Change) -> Iterator[BreachUpdate]:
        state = change.fields
        if type(state) is ClusterState:
            self._datatype = state.datatype
        elif self._datatype == "register":
            return
        elif type(state) is OperationState:
            yield from self._observe_operation(change, state)
        elif type(state) is CoordinationState:
            if state.outcome == "ok" and state.operation in self._reads:
                self._reads[state.operation].heard.setdefault(state.node, _repliers(state))
        else:
            self._observe_disk(change)

    def forget(self, needed: Needed) -> None:
        self._recorder.forget(needed)
        for bounds in self._bounds.values():
            bounds.forget(needed)
        for (key, _), seen in self._seen.items():
            seen.intersection_update(needed.operations | self._standing[key].keys())

    def verdict_without_breach(self, guarantee: JudgedGuarantee) -> Verdict:
        for key in self._unread:
            return Verdict("unknown", "no_complete_read", {"key": key})
        unreadable = (bounds.verdict for bounds in self._bounds.values() if bounds.verdict.code == "not_merged")
        return next(unreadable, Verdict("ok", "complete_read"))

    def _observe_disk(self, change: Change) -> None:
        # The ID is node/key, or holder/target/key.
        *_, key = change.id.split("/", 1 if change.kind == "record" else 2)
        self._stored[key][change.id] = frozenset(record.version for record in records_in(change.fields))
        if change.fields is None and change.kind == "record":
            self._unread[key] = change.at_us

    def _observe_operation(self, change: Change, state: OperationState) -> Iterator[BreachUpdate]:
        if state.key not in self._bounds:
            self._bounds[state.key] = BOUNDS[self._datatype]()
        if reads(state.type) and change.id not in self._reads:
            self._reads[change.id] = _PendingRead(self._stored[state.key].copy())
        for kind, operation in self._recorder.observe(change):
            if self._datatype == "set":
                self._follow_adds(kind, operation, state)
            if operation.writes:
                self._count(kind, operation)
                self._unread[state.key] = change.at_us
            elif verdict := self._judge(operation, is_complete=self._reads[change.id].is_complete(state)):
                yield BreachUpdate("changes_count_once", "reads", Breach(verdict, ""))
        if state.outcome != "pending":
            self._reads.pop(change.id, None)

    def _count(self, kind: str, write: Operation) -> None:
        bounds = self._bounds[write.key]
        if kind == "invoke":
            bounds.begin(write)
        elif kind == "fail":
            bounds.cancel(write)
        elif kind == "ok":
            bounds.respond(write)

    def _follow_adds(self, kind: str, operation: Operation, state: OperationState) -> None:
        standing = self._standing[operation.key]
        seen = self._seen[operation.key, operation.client]
        if operation.reads:
            seen.update(part.write for part in state.parts or ())
        elif OPERATION_TYPES[state.type].sign == "+":
            if kind == "ok":
                standing[operation.id] = operation.value
                seen.add(operation.id)
        elif kind == "invoke":
            seen.intersection_update(standing)
            self._undoes[operation.id] = {add for add in seen if operation.value in (None, standing[add])}
        else:
            undone = self._undoes.pop(operation.id)
            for add in undone if kind == "ok" else ():
                standing.pop(add, None)

    def _judge(self, read: Operation, *, is_complete: bool) -> Verdict | None:
        """Return how a read shows that a change didn't count once, or None."""
        if is_complete and self._unread.get(read.key, 0) < read.start_us:
            self._unread.pop(read.key, None)
        for verdict in self._bounds[read.key].violations_of(read):
            if verdict.code in _TOO_MUCH or (is_complete and not self._may_be_an_unseen_add(verdict)):
                return verdict
        return None

    def _may_be_an_unseen_add(self, verdict: Verdict) -> bool:
        """A removal only has to undo the adds that its client has seen."""
        facts = verdict.facts
        return verdict.code == "item_back" and facts["item"] in self._standing[str(facts["key"])].values()
