"""What each guarantee of a search means at the end of a run."""

from collections.abc import Mapping, Sequence
from functools import partial

from engine.checks import Operation, Verdict, converged, durable, linearizable, sessions, stays_deleted
from engine.cluster import has_siblings, protocol_of
from engine.model.changes import ClusterState, CoordinationState, NodeState, OperationState
from engine.model.guarantees import CheckedGuarantee
from engine.model.values import Version
from engine.protocols.quorum.merge import has_seen
from engine.simulation import Simulation


def verdict_of(guarantee: CheckedGuarantee, history: Sequence[Operation], simulation: Simulation) -> Verdict:
    """Judge a run as it is now."""
    match guarantee:
        case "linearizability" | "one_winner":
            return linearizable(history)
        case "monotonic_reads" | "read_your_writes":
            return sessions(history)[guarantee]
        case "stays_deleted":
            return stays_deleted(history, simulation.snapshot(), simulation.replicas_of)
        case "convergence":
            return converged(simulation.snapshot(), simulation.replicas_of)
        case "no_lost_writes" | "changes_count_once":
            return _keeps_writes(history, simulation)


def is_violation(verdict: Verdict) -> bool:
    """Return True if a verdict makes a counterexample. A read that returns siblings counts."""
    return verdict.word == "violated" or verdict.code == "siblings"


def has_concurrent_values(settings: ClusterState) -> bool:
    """Return True if a read of all replicas may return several values, so that it can't show a lost write."""
    return has_siblings(settings) and settings.datatype == "register"


def _keeps_writes(history: Sequence[Operation], simulation: Simulation) -> Verdict:
    """Check that acknowledged writes are on a disk. If the run ends with a read of all copies, check that read."""
    writes = [operation for operation in history if operation.writes]
    snapshot = simulation.snapshot()
    settings = next(change.fields for change in snapshot if isinstance(change.fields, ClusterState))
    if has_concurrent_values(settings):
        keys = {write.key for write in writes}
        contexts = {record.version: record.context or () for key in keys for record in simulation.records_of(key)}
        return durable(writes, snapshot, lambda stored, lost: has_seen(contexts[stored], lost))

    last = max(history, key=lambda operation: operation.start_us, default=None)
    if last is None or last.writes or not _has_read_all_copies(last, simulation, settings):
        return durable(writes, snapshot, partial(_replaces, {write.version: write for write in writes}))
    return linearizable([*writes, last])


def _replaces(writes: Mapping[Version | None, Operation], stored: Version, lost: Version) -> bool:
    """Return True if a version is higher, unless its write ended before the other began, as with a fast clock."""
    return stored > lost and not (stored in writes and writes[stored].precedes(writes[lost]))


def _has_read_all_copies(read: Operation, simulation: Simulation, settings: ClusterState) -> bool:
    """Return True if a read has heard from every replica, or from the only leader."""
    if "follower_reads" in protocol_of(settings).settings:
        nodes = [change.fields for change in simulation.snapshot() if isinstance(change.fields, NodeState)]
        return not settings.follower_reads and sum(node.role == "leader" for node in nodes) == 1

    state = simulation.get("operation", read.id)
    if not isinstance(state, OperationState):
        return False
    if state.level:
        return state.level == "ALL"
    coordination = simulation.get("coordination", f"{read.id}@{state.via}")
    fan_out = coordination if isinstance(coordination, CoordinationState) else state
    return fan_out.needed >= settings.n
