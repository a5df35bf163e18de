"""What it means that the run of a plan breaks a row of the card. Only its last operation counts."""

from engine.checks import from_changes, linearizable, stays_deleted
from engine.checks.copies import records_in
from engine.checks.stale_reads import LiveStaleReads
from engine.counterexamples.fault_plan import PlayedRun
from engine.model.changes import Fact, StaleReadState
from engine.model.guarantees import Guarantee
from engine.model.operations import reads, writes


def breach(name: Guarantee, run: PlayedRun) -> dict[str, Fact] | None:
    """Return the facts of how a run breaks a guarantee in the end, such as ``client`` and ``value``, or None."""
    match name:
        case "availability":
            return _failed_operation(run)
        case "no_lost_writes":
            return _lost_write(run)
        case "stays_deleted":
            verdict = stays_deleted(from_changes(run.changes), run.simulation.snapshot(), run.simulation.replicas_of)
        case "one_winner" | "changes_count_once":
            verdict = linearizable(from_changes(run.changes))
        case _:
            return _missed_write(name, run)
    return verdict.facts if verdict.word == "violated" else None


def _failed_operation(run: PlayedRun) -> dict[str, Fact] | None:
    """Return the last operation's client if it got no OK. If there are several, the first one must have worked."""
    *earlier, last = run.operations.values()
    has_worked = not earlier or earlier[0].outcome == "ok"
    return {"client": last.client} if last.outcome != "ok" and has_worked else None


def _lost_write(run: PlayedRun) -> dict[str, Fact] | None:
    """Return the last write's client and value if it was OK, but no disk has it, or an older write outranks it."""
    write = [operation for operation in run.operations.values() if writes(operation.type)][-1]
    if write.outcome != "ok":
        return None

    snapshot = run.simulation.snapshot()
    on_disk = {(record.write, record.value) for change in snapshot for record in records_in(change.fields)}
    stale = _last_read_if_stale(run)
    is_outranked = stale is not None and stale.reason == "outranked"
    if is_outranked or (write.write, write.value) not in on_disk:
        return {"client": write.client, "value": write.value or ""}
    return None


def _missed_write(name: Guarantee, run: PlayedRun) -> dict[str, Fact] | None:
    """Return the last read's client, and the value that it missed, if the guarantee promises it that value."""
    stale = _last_read_if_stale(run)
    if stale is None:
        return None
    *earlier, last = run.operations.values()
    if name == "monotonic_reads":
        earlier_reads = [operation for operation in earlier if reads(operation.type) and operation.outcome == "ok"]
        was_promised = any(read.write == stale.write for read in earlier_reads)
    else:
        # In an inversion, the missed write had only been read, not acknowledged.
        was_promised = stale.reason != "inversion"
    return {"client": last.client, "value": stale.value} if was_promised else None


def _last_read_if_stale(run: PlayedRun) -> StaleReadState | None:
    """Return what the last operation has missed, or None if it isn't a stale read."""
    *_, last_id = run.operations
    for change in LiveStaleReads().watch(run.changes):
        if change.id == last_id and isinstance(change.fields, StaleReadState):
            return change.fields
    return None
