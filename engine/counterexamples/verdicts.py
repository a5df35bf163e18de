"""What each guarantee of a search means at the end of a run."""

from collections.abc import Mapping, Sequence
from functools import partial
from itertools import takewhile
from operator import attrgetter

from engine.checks import Operation, Verdict, converged, durable, linearizable, sessions, stays_deleted
from engine.cluster import has_siblings, protocol_of
from engine.model.changes import ClusterState, CoordinationState, NodeState, OperationState
from engine.model.guarantees import CheckedGuarantee
from engine.model.values import Version
from engine.model.vectors import has_seen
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
    """Check that acknowledged writes are on a disk. If the run ends with reads of all copies, check those instead."""
    writes = [operation for operation in history if operation.writes]
    snapshot = simulation.snapshot()
    settings = next(change.fields for change in snapshot if isinstance(change.fields, ClusterState))
    if has_concurrent_values(settings):
        keys = {write.key for write in writes}
        contexts = {record.version: record.context or () for key in keys for record in simulation.records_of(key)}
        return durable(writes, snapshot, lambda stored, lost: has_seen(contexts[stored], lost))

    latest_first = sorted(history, key=attrgetter("start_us"), reverse=True)
    final_reads = takewhile(lambda operation: not operation.writes, latest_first)
    last_reads = {read.key: read for read in reversed(list(final_reads))}
    nodes = [change.fields for change in snapshot if isinstance(change.fields, NodeState)]
    complete_reads = {
        key: read for key, read in last_reads.items() if _has_read_all_copies(read, simulation, settings, nodes)
    }
    unread = [write for write in writes if write.key not in complete_reads]
    on_disks = durable(unread, snapshot, partial(_replaces, {write.version: write for write in unread}))
    if not complete_reads or on_disks.word == "violated":
        return on_disks

    were_read = [write for write in writes if write.key in complete_reads]
    in_reads = linearizable([*were_read, *complete_reads.values()])
    if in_reads.word != "ok":
        return in_reads
    return on_disks if unread else Verdict("ok", "complete_read")


def _replaces(writes: Mapping[Version | None, Operation], stored: Version, lost: Version) -> bool:
    """Return True if a version is higher, unless its write ended before the other began, as with a fast clock."""
    return stored > lost and not (stored in writes and writes[stored].precedes(writes[lost]))


def _has_read_all_copies(
    read: Operation, simulation: Simulation, settings: ClusterState, nodes: Sequence[NodeState]
) -> bool:
    """Return True if a read has heard from every replica, or from the only leader."""
    if "follower_reads" in protocol_of(settings).settings:
        return not settings.follower_reads and sum(node.role == "leader" for node in nodes) == 1

    state = simulation.get("operation", read.id)
    if not isinstance(state, OperationState):
        return False
    if state.level:
        return state.level == "ALL"
    coordination = simulation.get("coordination", f"{read.id}@{state.via}")
    fan_out = coordination if isinstance(coordination, CoordinationState) else state
    return fan_out.needed >= settings.n
