"""Explain why each write ended as it did. The page only puts these reports into words."""

from collections.abc import Callable
from typing import Any

from msgspec import Struct

from engine.checks.overlap import answers_that_count, coordinator_of
from engine.kernel.journal import OPERATIONS_KEPT
from engine.kernel.packing import Packed, packed, unpacked
from engine.model.changes import (
    AnswerState,
    Change,
    CoordinationState,
    Hindrance,
    LinkState,
    NodeState,
    OperationState,
    WriteQuorum,
    WriteReportState,
)
from engine.model.operations import writes

_KINDS = frozenset({"operation", "coordination", "answer", "node", "link"})


class _Faults(Struct):
    """Nodes that are down or frozen, and the IDs of links that are cut."""

    nodes: dict[str, Hindrance] = {}
    cut_links: set[str] = set()

    def update(self, change: Change, *, keeps_ended: bool = False) -> None:
        """Add or remove the fault of a node or a link."""
        match change.fields:
            case NodeState(status="down" | "frozen" as status):
                self.nodes[change.id] = status
            case LinkState(cut=True):
                self.cut_links.add(change.id)
            case _ if not keeps_ended:
                self.nodes.pop(change.id, None)
                self.cut_links.discard(change.id)

    def between(self, sender: str, node: str) -> Hindrance | None:
        """Return why a node can't answer a sender, or None if it can."""
        is_cut = f"{sender}>{node}" in self.cut_links or f"{node}>{sender}" in self.cut_links
        return self.nodes.get(node, "cut" if is_cut else None)


class _PendingWrite(Struct):
    """A write in progress, and all faults since it began.

    Attributes:
        coordinations: By coordinator: its view, up to its outcome.
        hindrances: By coordinator: those at the moment of its outcome.
    """

    state: OperationState
    faults: _Faults
    coordinations: dict[str, CoordinationState] = {}
    hindrances: dict[str, dict[str, Hindrance]] = {}


class LiveWriteReports:
    """Explain the writes of a run while it continues. It needs all changes from the start, in order."""

    def __init__(self) -> None:
        self._faults = _Faults()
        self._pending: dict[str, _PendingWrite] = {}
        self._latest: list[Change | Packed[Change]] = []

    def watch(self, changes: list[Change]) -> list[Change]:
        """Return the changes, with a ``write_report`` after the end of each write."""
        watched: list[Change] = []
        for change in changes:
            watched.append(change)
            if change.kind in _KINDS and (report := self._observe(change)):
                watched.append(Change(change.at_us, report.kind, change.id, report))
                self._latest.append(watched[-1])
        del self._latest[:-OPERATIONS_KEPT]
        return watched

    def present(self) -> list[Change]:
        """Return the reports on the latest writes, at least as many as a snapshot has operations."""
        return [*map(unpacked, self._latest)]

    def keep_findings(self, is_shown: Callable[[str], bool]) -> None:
        """Compress what ``present`` returns, and drop that of the operations which a late viewer no longer gets."""
        self._latest = [*packed([report for report in self._latest if is_shown(unpacked(report).id)])]

    def _observe(self, change: Change) -> WriteReportState | None:
        state: Any = change.fields
        if change.kind in ("node", "link"):
            self._observe_fault(change)
        elif type(state) is OperationState:
            return self._observe_operation(change.id, state)
        elif write := self._pending.get(change.id.partition("@")[0]):
            if type(state) is AnswerState and state.of == "operation":
                write.state = state.added_to(write.state)
            elif state:
                self._observe_coordination(write, change.id.partition("@")[2], state)
        return None

    def _observe_fault(self, change: Change) -> None:
        self._faults.update(change)
        for write in self._pending.values():
            # A fault that ends in the moment when a write begins hasn't met any of its messages.
            write.faults.update(change, keeps_ended=change.at_us > write.state.invoked_us)

    def _observe_operation(self, write_id: str, state: OperationState) -> WriteReportState | None:
        if state.outcome == "pending" and writes(state.type) and write_id not in self._pending:
            faults = _Faults(dict(self._faults.nodes), set(self._faults.cut_links))
            self._pending[write_id] = _PendingWrite(state, faults)
        write = self._pending.get(write_id)
        if write is None:
            return None
        write.state = state
        if state.outcome == "pending":
            return None
        del self._pending[write_id]
        return _report(write, self._faults) if writes(state.effect.type) else None

    def _observe_coordination(self, write: _PendingWrite, node: str, update: CoordinationState | AnswerState) -> None:
        earlier = write.coordinations.get(node)
        if isinstance(update, AnswerState):
            if earlier and earlier.outcome == "pending":
                write.coordinations[node] = update.added_to(earlier)
        # Answers that arrive after the outcome didn't count.
        elif earlier is None or earlier.outcome != update.outcome or update.outcome == "pending":
            write.coordinations[node] = update
            write.hindrances.pop(node, None)
            if update.outcome != "pending":
                write.hindrances[node] = _hindrances(write, self._faults, node, update)


def _report(write: _PendingWrite, faults_now: _Faults) -> WriteReportState:
    """Return the report on a write that has just ended."""
    state = write.state
    coordination = write.coordinations.get(coordinator_of(state) or "") or write.coordinations.get(state.via or "")
    quorum = _quorum(state, coordination)
    if coordination is None:
        # A client that asks a single node needs no other one once it has its OK.
        needs_no_more = state.via and state.outcome == "ok"
        hindrances = {} if needs_no_more else _hindrances(write, faults_now, state.client, state)
        return WriteReportState(quorum, state.client, hindrances)
    sender = coordination.node
    if coordination.steps:
        # Each round of Paxos asks again, so no node's silence explains the outcome.
        return WriteReportState(quorum, sender, {})
    if state.outcome == "unknown":
        # The client has heard nothing, so the trouble is between it and the nodes that it has asked.
        return WriteReportState(quorum, state.client, _hindrances(write, faults_now, state.client, state))
    if sender in write.hindrances:
        return WriteReportState(quorum, sender, write.hindrances[sender])
    return WriteReportState(quorum, sender, _hindrances(write, faults_now, sender, coordination))


def _hindrances(
    write: _PendingWrite, faults_now: _Faults, sender: str, fan_out: OperationState | CoordinationState
) -> dict[str, Hindrance]:
    """Return what has kept nodes from answering a sender in the current round."""
    replies = {answer.node: answer.reply_kind for answer in fan_out.answers if answer.round == fan_out.round}
    hindrances: dict[str, Hindrance] = {}
    for node in (*fan_out.asked, *(answer.node for answer in fan_out.answers)):
        if replies.get(node) == "refused":
            hindrances[node] = "down"
        elif node in replies:
            continue
        elif fault := faults_now.between(sender, node) or write.faults.between(sender, node):
            hindrances[node] = fault
        elif fan_out.code == "timeout":
            hindrances[node] = "silent"
    return hindrances


def _quorum(state: OperationState, coordination: CoordinationState | None) -> WriteQuorum | None:
    """Return what was counted for a write, or None if nothing was, or if its outcome rests on something else."""
    fan_out = coordination or state
    coordinator = coordination.node if coordination else None
    is_unfinished_paxos = coordination and coordination.steps and state.outcome != "ok"
    if coordinator != state.via or fan_out.code == "unavailable" or is_unfinished_paxos:
        return None
    acks = sorted(answers_that_count(fan_out), key=lambda node: (len(node), node))  # n2 comes before n10.
    if fan_out.round == 0:
        return WriteQuorum("versions", (), fan_out.have, fan_out.needed)
    is_hinted = state.outcome == "ok" and fan_out.level == "ANY" and not acks
    counted = "hint" if is_hinted else "acks"
    return WriteQuorum(counted, tuple(acks), fan_out.have, fan_out.needed, fan_out.level or None)
