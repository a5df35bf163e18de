"""Compare the guarantees card and the reports on reads with the second judge, on a learner's random runs.

No row that the judge finds broken may show ✓, and a row may only be marked as broken for a cause that it doesn't cover.
"""

from collections import Counter
from collections.abc import Iterator
from typing import Any, TypeAlias

from engine.checks.broken_guarantees import LiveGuarantees
from engine.checks.guarantees import card_rows, promised_by
from engine.checks.read_reports import LiveReadReports
from engine.checks.sessions import LiveSessions
from engine.cluster import has_siblings
from engine.model.changes import Change, ComparedWrite, OperationState
from engine.model.commands import Configure, Promote, Skew
from tests.judge import disks
from tests.judge.observations import Key, observe
from tests.judge.reads import broken_rows, has_lost_a_write, kind_of_read
from tests.support.learner_runs import learner_run
from tests.support.observed_run import ObservedRun

NEVER_STORED = ("not_stored", "in_flight", "down", "lost", "hint")
NOTES_BY_CAUSE = {
    "purged": {"purged"},
    "omitted": {"tombstone_omitted"},
    "wiped": {"disk_lost", "disk_wiped"},
    "discarded": {"write_lost"},
}

# The name of a comparison, and its problem, or "" if it has none.
Comparison: TypeAlias = tuple[str, str]


def checked(changes: list[Change]) -> list[Change]:
    return LiveGuarantees().watch(LiveSessions().watch(LiveReadReports().watch(changes)))


def kinds_of_reads(run: ObservedRun) -> dict[str, str | None]:
    """Return what the second judge says about each read of a single value. Two leaders' versions have no order."""
    history = [change.fields for change in run.changes if change.kind == "cluster"]
    has_order = not any(has_siblings(settings) or settings.strategy == "leader" for settings in history)
    key = observe(run.changes).get("x", Key())
    reads = [call for call in key.calls if not call.writes and not call.versions[1:]]
    return {read.name: kind_of_read(read, key, versions_have_order=has_order) for read in reads}


def comparisons(run: ObservedRun) -> Iterator[Comparison]:
    entities = {(change.kind, change.id): change.fields for change in checked(run.changes)}
    key = observe(run.changes).get("x", Key())
    yield from _rows(run, key, entities)
    for read_id, judged in kinds_of_reads(run).items():
        stale = entities.get(("stale_read", read_id))
        reported = "fresh" if stale is None else "backward" if stale.reason == "inversion" else "stale"
        yield f"reads: {judged or 'undecided'}", "" if judged in (None, reported) else f"{read_id} is {reported}"
    for (kind, read_id), report in entities.items():
        for compared in report.writes if kind == "read_report" else ():
            yield from _explanation(run, entities["operation", read_id], compared)


def _rows(run: ObservedRun, key: Key, entities: dict[tuple[str, str], Any]) -> Iterator[Comparison]:
    rows = card_rows(run.settings)
    history = [change.fields for change in run.changes if change.kind == "cluster"]
    has_vectors = any(map(has_siblings, history))
    was_purged = any(change.kind == "note" and change.fields.code == "purged" for change in run.changes)
    has_sessions = "monotonic_reads" in rows and rows["monotonic_reads"].reason == "session"
    # After a purge, or with two kinds of versions, the disks don't show the judge what has replaced a write.
    judges_disks = not was_purged and has_vectors == all(map(has_siblings, history))
    judged = broken_rows(key, has_vectors=has_vectors, has_sessions=has_sessions)
    if judges_disks and has_lost_a_write(key, run.sim.now_us, has_vectors=has_vectors):
        judged.add("no_lost_writes")
    if not disks.stays_deleted(key, run.sim.replicas_of("x"), has_vectors=has_vectors):
        judged.add("stays_deleted")

    for name, row in rows.items():
        breaches = (entities.get(("broken_guarantee", promised)) for promised in promised_by(name, run.settings))
        breach = next(filter(None, breaches), None)
        if row.holds != "yes":
            continue
        if breach and breach.operation is None and name not in judged:
            yield "in doubt after a promotion", ""
            continue
        if name in judged:
            yield f"promised, but broken: {name}", "" if breach and breach.operation else "it isn't marked"
        elif breach is None:
            yield "rows that show ✓", ""
        else:
            # The judge doesn't order concurrent writes, and only sees the disks in the end.
            yield f"marked by the engine alone: {name}", ""
        if breach:
            yield (
                "marked rows",
                "" if breach.causes or breach.had_other_settings else f"{name} is broken without a cause",
            )


def _explanation(run: ObservedRun, read: OperationState, compared: ComparedWrite) -> Iterator[Comparison]:
    """Check what a report says against the disks, the notes, and the arithmetic."""
    overlap = compared.overlap
    if overlap and overlap.basis in ("sizes", "local"):
        is_large_enough = len(overlap.both) >= overlap.w + overlap.r - overlap.n > 0
        yield "guaranteed overlaps", "" if is_large_enough else str(compared)

    for node, cause in compared.lacking.items():
        stored_us = [
            change.at_us
            for change in run.changes
            if (change.kind, change.id) == ("record", f"{node}/x") and change.fields
            if compared.write in {record.write for record in change.fields.siblings or (change.fields,)}
        ]
        notes = {
            change.fields.code
            for change in run.changes
            if change.kind == "note" and change.fields.facts.get("node") == node and change.at_us <= read.responded_us
        }
        if cause in NEVER_STORED:
            is_true = all(at_us >= read.invoked_us for at_us in stored_us)
        else:
            is_true = bool(stored_us) and (cause not in NOTES_BY_CAUSE or bool(NOTES_BY_CAUSE[cause] & notes))
        yield f"lacking: {cause}", "" if is_true else str(compared)


def compare(seed: int) -> tuple[Counter[str], list[str]]:
    """Return how often a run has each kind of comparison and move, and a line for each disagreement."""
    run = learner_run(seed)
    results = list(comparisons(run))
    counts = Counter(name for name, _ in results)
    commands = [command for _, command in run.log]
    counts["runs with a switch"] += any(isinstance(command, Configure) and command.strategy for command in commands)
    counts["runs with a promotion"] += any(isinstance(command, Promote) for command in commands)
    counts["runs with a skewed clock"] += any(isinstance(command, Skew) for command in commands)
    counts["runs with a purge"] += any(
        change.kind == "note" and change.fields.code == "purged" for change in run.changes
    )
    return counts, [f"{name}: {problem}" for name, problem in results if problem]
