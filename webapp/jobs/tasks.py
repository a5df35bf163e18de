"""Run the jobs in a child process, or in a browser's worker."""

import traceback
from bisect import bisect_left, insort
from collections.abc import Callable, Iterable
from functools import singledispatch
from typing import Any, TypeAlias

import msgspec

from engine.changes import Change, ClusterState
from engine.checks import from_changes, to_json
from engine.checks.staleness import read_staleness
from engine.outcomes import Refused, invalid
from engine.units import Us
from webapp import jobs
from webapp.jobs.searching import search_with_progress
from webapp.rooms import replay
from webapp.rooms.figure import figure_log
from webapp.rooms.figure_options import parse_options
from webapp.rooms.link_codec import blaming_lines, pack, unpack
from webapp.rooms.prepared_cluster import describe
from webapp.rooms.run import WORK_MAX, Run
from webapp.rooms.scenarios import log_of
from webapp.store.log_store import Entry, RoomRow

# The map shows its values as colors, so it needs fewer trials.
MAP_TRIALS_MAX = 50_000
# The most trials times replicas without numpy. That takes a browser a few seconds.
PLAIN_SAMPLES_MAX = 60_000

Answer: TypeAlias = dict[str, Any]
Emit: TypeAlias = Callable[[Answer], None]


def last_line(line: bytes, emit: Emit) -> Answer:
    """Run a job from its JSON, and return the last line of its output. Raises MemoryError."""
    try:
        return {"done": True} | run_job(msgspec.json.decode(line, type=jobs.Job), emit)
    except Refused as error:
        refused = error
    except msgspec.ValidationError as error:
        # The job or a command in its log is invalid.
        refused = invalid(error)
    except MemoryError:
        raise
    except Exception:
        traceback.print_exc()
        refused = Refused("internal")
    return {"error": jobs.Failure(refused.code, refused.facts, refused.field)}


@singledispatch
def run_job(job: jobs.Job, emit: Emit) -> Answer:
    """Run a job. Raises Refused.

    Args:
        emit: Called with each partial answer.

    Returns:
        The rest of the answer.
    """
    raise TypeError(f"no such job: {type(job).__name__}")


@run_job.register
def _stream_history(job: jobs.StreamHistory, emit: Emit) -> Answer:
    return _replay(job.row, job.entries, emit, job.seq)


@run_job.register
def _stream_packed_history(job: jobs.StreamPackedHistory, emit: Emit) -> Answer:
    row, entries = unpack(job.packed)
    with blaming_lines(entries) as numbered:
        return _replay(row, numbered, emit, work_max=WORK_MAX)


@run_job.register
def _stream_figure(job: jobs.StreamFigure, emit: Emit) -> Answer:
    options = parse_options(job.request.options)
    row, entries = figure_log(options, job.request.moves)
    with blaming_lines(entries) as numbered:
        ending = _replay(row, numbered, emit, work_max=WORK_MAX)
    is_built_in = row.scenario == options.scenario and not entries
    return ending | {"options": options, "packed": None if is_built_in else pack(row, entries)}


def _replay(
    row: RoomRow, entries: Iterable[Entry], emit: Emit, seq: int | None = None, work_max: int | None = None
) -> Answer:
    run = Run(row)
    for changes, twin in replay.run_of(row, entries, seq, run=run, work_max=work_max):
        emit({"changes": changes, "twin": twin})
    return {
        "digest": run.digest(),
        "at_us": run.now_us,
        "pace": run.pace,
        "scenario": run.scenario.name,
        "title": run.scenario.title,
        "seed": run.first.simulation.seed,
        "stopped": run.stopped,
    }


@run_job.register
def _export_operations(job: jobs.ExportOperations, _emit: Emit) -> Answer:
    operations = from_changes(replay.stream(job.row, job.entries))
    return {"history": to_json(job.row.id, operations).decode()}


@run_job.register
def _check_histories(job: jobs.CheckHistories, _emit: Emit) -> Answer:
    # Only one page needs this, so the others don't wait for the import.
    from webapp.histories import parse_value
    from webapp.histories.charts import charts_of

    charts, problems = charts_of(job.text, parse_value(job.initial))
    return {"charts": charts, "problems": problems}


@run_job.register
def _inspect_node(job: jobs.InspectNode, _emit: Emit) -> Answer:
    run = replay.replay(job.row, job.entries, job.seq)
    return {"inspection": run.first.simulation.inspect(job.node)}


@run_job.register
def _describe_cluster(job: jobs.DescribeCluster, _emit: Emit) -> Answer:
    return {"description": describe(job.cluster, job.action)}


@run_job.register
def _find_counterexample(job: jobs.FindCounterexample, emit: Emit) -> Answer:
    result = search_with_progress(job.space, emit, job.faults_max, job.runs_max)
    answer: Answer = {"status": result.status, "runs": result.runs, "depth": result.depth}
    if found := result.counterexample:
        answer |= {
            "faults": found.faults,
            "verdict": found.verdict,
            "packed": pack(*log_of(found.scenario, found.seed)),
        }
    return answer


@run_job.register
def _break_promise(job: jobs.BreakPromise, emit: Emit) -> Answer:
    # Without a server, every import delays the first picture.
    from webapp.jobs.counterexamples import break_promise

    return break_promise(job.promise, job.settings, emit)


@run_job.register
def _play_attack(job: jobs.PlayAttack, _emit: Emit) -> Answer:
    from webapp.challenges.breaking import attack

    return msgspec.structs.asdict(attack(job.space, job.faults))


@run_job.register
def _assess_design(job: jobs.AssessDesign, _emit: Emit) -> Answer:
    from webapp.challenges.building import assess
    from webapp.challenges.catalog import BUILD

    challenges = {one.slug: one for one in BUILD}
    if job.challenge not in challenges:
        raise Refused("invalid", "challenge", reason=f"Expected one of {', '.join(challenges)}")
    return msgspec.structs.asdict(assess(challenges[job.challenge], job.design))


@run_job.register
def _predict_staleness(job: jobs.PredictStaleness, emit: Emit) -> Answer:
    # Importing numpy takes longer than most jobs, so only this one does it.
    from engine.pbs import HAS_NUMPY, cells, checked, staleness

    try:
        checked(job.latency, job.n, job.r, job.w, job.trials, job.seed)
    except Refused as refused:
        field = "latency" if refused.field == "profile" else refused.field
        raise Refused(refused.code, field, **refused.facts) from None
    trials = job.trials if HAS_NUMPY else min(job.trials, PLAIN_SAMPLES_MAX // job.n)
    map_trials = min(trials, MAP_TRIALS_MAX)
    total = trials + map_trials
    done = 0

    def progress(count: int) -> None:
        nonlocal done
        done += count
        emit({"progress": round(done / total, 4)})

    # Start with the map: it's fast, and already gives a rough answer.
    for cell in cells(job.latency, n=job.n, trials=map_trials, seed=job.seed, progress=progress):
        emit({"cells": [cell]})
    found = staleness(
        job.latency, n=job.n, r=job.r, w=job.w, trials=trials, seed=job.seed, at_ms=None, progress=progress
    )
    emit(
        {
            "curve": [(float(at), share, found.margin[at]) for at, share in found.consistent_at.items()],
            "t_visibility_ms": found.t_visibility_ms,
            "read_ms": found.read_ms,
            "write_ms": found.write_ms,
        }
    )
    if job.row is not None:
        emit({"measured": _measured(replay.stream(job.row, job.entries))})
    return {}


def _measured(changes: Iterable[Change]) -> list[Answer]:
    """Judge each read that follows an acknowledged write.

    Returns:
        The time between the acknowledgment and the read, and whether the read was fresh.
    """
    changes = list(changes)
    # Version vectors have no total order.
    ordered = not any(isinstance(c.fields, ClusterState) and c.fields.versions == "vector" for c in changes)
    history = from_changes(changes)
    start_us = {operation.id: operation.start_us for operation in history}
    ends_us: dict[str, list[Us]] = {}
    for operation in history:
        if operation.kind == "write" and operation.end_us is not None:
            insort(ends_us.setdefault(operation.key, []), operation.end_us)
    measured: list[Answer] = []
    for read in read_staleness(history, by_version=ordered):
        before = ends_us.get(read.key, [])
        if count := bisect_left(before, start_us[read.read]):
            since_us = start_us[read.read] - before[count - 1]
            measured.append({"since_us": since_us, "fresh": read.versions == 0, "read": read.read})
    return measured
