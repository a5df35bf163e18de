"""Which nodes were in the quorums of a write and a read, and whether the two had to overlap.

An operation's *fan-out* is the state that has the replicas' answers: that of its coordinator, or the operation's own if
the client contacts the replicas. Its *main round* is the one in which it stores its value, or finds one.
"""

from typing import TypeAlias

from msgspec import UNSET, Struct, UnsetType

from engine.cluster import protocol_of
from engine.model.changes import (
    Answer,
    AnswerState,
    Change,
    ClusterState,
    CoordinationState,
    NodeState,
    OperationState,
    QuorumOverlap,
)
from engine.model.datacenters import datacenter_of
from engine.model.operations import reads
from engine.model.values import Level
from engine.protocols.levels import block_for, is_local

_FanOut: TypeAlias = OperationState | CoordinationState


class CountedAnswers(Struct, frozen=True, gc=False):
    """The answers that counted for an operation, by node, and what it had asked for.

    Attributes:
        contacted: The nodes that it asked, or heard from.
        coordinator: The node that asked them, or None if the client did.
        role: That node's role, such as leader.
        settings: Those of the cluster when the operation began.
        epoch: How often the replicas had changed by then.
    """

    answers: dict[str, Answer]
    needed: int
    contacted: tuple[str, ...]
    level: Level | UnsetType
    coordinator: str | None
    role: str | None
    settings: ClusterState
    epoch: int


class _Pending(Struct):
    """An operation in progress, the main round of each of its fan-outs by coordinator, and its coordinations by ID."""

    state: OperationState
    settings: ClusterState
    epoch: int
    fan_outs: dict[str | None, _FanOut] = {}
    coordinations: dict[str, CoordinationState] = {}


class QuorumTracker:
    """Follow the quorums of the operations in progress. It needs all changes of a run from the start, in order."""

    _settings: ClusterState

    def __init__(self) -> None:
        self._epoch = 0
        self._replicas: object = None
        self._nodes: dict[str, NodeState] = {}
        self._pending: dict[str, _Pending] = {}

    def observe(self, change: Change) -> None:
        """Add any change. An operation is followed until ``forget``."""
        state = change.fields
        if type(state) is AnswerState:
            state = self._answered(change.id, state)
        if type(state) is OperationState:
            if change.id not in self._pending and state.outcome == "pending":
                self._pending[change.id] = _Pending(state, self._settings, self._epoch)
            if change.id in self._pending:
                self._pending[change.id].state = state
                self._add_fan_out(change.id, None, state)
        elif type(state) is CoordinationState:
            if state.operation in self._pending:
                self._pending[state.operation].coordinations[change.id] = state
                self._add_fan_out(state.operation, state.node, state)
        elif type(state) is ClusterState:
            self._settings = state
            replicas = state.nodes, state.n, state.datacenters
            if replicas != self._replicas:
                self._replicas = replicas
                self._epoch += 1
        elif type(state) is NodeState:
            self._nodes[change.id] = state

    def _answered(self, entity: str, answer: AnswerState) -> _FanOut | None:
        """Return the state of an operation or a coordination after an answer, or None if it isn't followed."""
        pending = self._pending.get(entity.partition("@")[0])
        if pending is None:
            return None
        earlier = pending.state if answer.of == "operation" else pending.coordinations.get(entity)
        return earlier and answer.added_to(earlier)

    def _add_fan_out(self, operation_id: str, coordinator: str | None, state: _FanOut) -> None:
        """Keep the latest state of a main round. Answers that arrive after the outcome didn't count."""
        fan_outs = self._pending[operation_id].fan_outs
        earlier = fan_outs.get(coordinator)
        if _is_main_round(state) and (earlier is None or earlier.outcome == "pending"):
            fan_outs[coordinator] = state

    def forget(self, operation_id: str) -> None:
        self._pending.pop(operation_id, None)

    def counted(self, operation_id: str) -> CountedAnswers | None:
        """Return what has counted for an operation so far, or None if its protocol doesn't show that."""
        pending = self._pending.get(operation_id)
        if pending is None:
            return None
        state = pending.state
        protocol = protocol_of(pending.settings)
        coordinator = coordinator_of(state)
        role = self._nodes[coordinator].role if coordinator in self._nodes else None
        origin = coordinator, role, pending.settings, pending.epoch
        if protocol.has_leader and reads(state.type) and coordinator and state.outcome == "ok" and state.answers:
            return CountedAnswers({coordinator: state.answers[-1]}, 1, (coordinator,), UNSET, *origin)

        fan_out = pending.fan_outs.get(coordinator)
        has_quorums = "w" in protocol.settings or "write_level" in protocol.settings
        if fan_out is None or not has_quorums:
            return None
        contacted = tuple({*fan_out.asked, *(answer.node for answer in fan_out.answers)})
        return CountedAnswers(answers_that_count(fan_out), fan_out.needed, contacted, fan_out.level, *origin)

    def overlap(
        self, write: CountedAnswers, read: CountedAnswers, both: tuple[str, ...], *, was_ok: bool
    ) -> QuorumOverlap:
        """Say whether the quorums of a write and of a read that has just ended had to overlap.

        Args:
            both: The nodes that are in both quorums.
            was_ok: Whether the write was OK before the read began.
        """
        settings = read.settings
        n = max(write.settings.n, settings.n)
        w = write.needed
        r = read.needed
        if protocol_of(settings).has_leader:
            if read.role != "leader":
                return QuorumOverlap("follower", both, n, w, r)
            has_other_leader = write.role == "leader" and write.coordinator != read.coordinator
            return QuorumOverlap("other_leader" if has_other_leader else "leader", both, n, w, r)
        if not was_ok:
            return QuorumOverlap("not_yet_ok", both, n, w, r)
        if write.level == "ANY":
            return QuorumOverlap("any", both, n, w, r)

        # Any node can be a fallback for a replica.
        is_sloppy = _is_sloppy(write.settings) or _is_sloppy(settings)
        eligible_count = max(write.settings.nodes, settings.nodes) if is_sloppy else n
        contacted = {*write.contacted, *read.contacted}
        if write.epoch != self._epoch or len(contacted) > eligible_count:
            return QuorumOverlap("moved", both, n, w, r)
        if local := _local_overlap(write, read, both):
            return local
        if w + r > eligible_count:
            return QuorumOverlap("sizes", both, eligible_count, w, r)
        return QuorumOverlap("sloppy" if w + r > n else "too_small", both, n, w, r)


def coordinator_of(state: OperationState) -> str | None:
    """Return the node that has answered an operation, or else the one that it was sent to. None: there's none."""
    # A client that has already tried another node may still get its answer from the first one.
    has_answer = state.via and state.outcome == "ok" and state.answers
    return state.answers[-1].node if has_answer else state.via


def _is_main_round(state: _FanOut) -> bool:
    if isinstance(state, CoordinationState) and state.steps:
        return state.steps[-1] == ("read" if reads(state.type) else "commit")
    return state.round == 1


def answers_that_count(fan_out: _FanOut) -> dict[str, Answer]:
    """Return the answers of a fan-out's current round that count toward its quorum."""
    kind = "value" if reads(fan_out.type) else "ack"
    answers = [answer for answer in fan_out.answers if answer.reply_kind == kind and answer.round == fan_out.round]
    if isinstance(fan_out, CoordinationState) and fan_out.counted is not UNSET:
        answers = [answer for answer in answers if answer.node in fan_out.counted]
    return {answer.node: answer for answer in answers}


def _is_sloppy(settings: ClusterState) -> bool:
    return settings.sloppy and "sloppy" in protocol_of(settings).settings


def _local_overlap(write: CountedAnswers, read: CountedAnswers, both: tuple[str, ...]) -> QuorumOverlap | None:
    """Return the overlap if the levels decide it within a data center, or keep the two in different ones."""
    if not write.level or not read.level:
        return None
    datacenters = read.settings.datacenters
    write_home = datacenter_of(datacenters, write.coordinator or "")
    read_home = datacenter_of(datacenters, read.coordinator or "")
    if write_home is None or read_home is None:
        return None

    n = read.settings.n
    if is_local(write.level) and is_local(read.level) and write_home != read_home:
        return QuorumOverlap("apart", both, n, write.needed, read.needed, (write_home.name, read_home.name))
    acks = block_for(write.level, n, datacenters, write_home.name)
    replies = block_for(read.level, n, datacenters, read_home.name)
    for datacenter in datacenters:
        w = acks.get(datacenter.name, 0)
        r = replies.get(datacenter.name, 0)
        if w and r and w + r > datacenter.n:
            return QuorumOverlap("local", both, datacenter.n, w, r, (datacenter.name,))
    return None
