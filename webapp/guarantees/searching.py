"""The search for a counterexample as a job: with progress, and with a limit in wall-clock time."""

import time
from typing import Annotated, Literal

from msgspec import Meta, Struct

from engine.checks import Verdict
from engine.counterexamples import Claim, InjectedFault, SearchResult, SearchSpace, find, search
from webapp.runs.replay import pack
from webapp.runs.scenarios import log_of
from webapp.server.jobs import Emit, Job

SEARCH_FAULTS_MAX = 10
SEARCH_RUNS_MAX = 20_000

# A lecture hall often shares one address, and its other long jobs wait during a search.
SEARCH_S_MAX = 10.0
PROGRESS_EVERY_S = 0.25


class SearchProgress(Struct, frozen=True):
    """How many ``runs`` a search has tried. No run with up to ``depth`` faults violates the guarantee."""

    runs: int
    depth: int


class SearchEnd(SearchProgress, frozen=True, omit_defaults=True):
    """The last line of a search. If it has found a run, it has its ``faults``, ``verdict``, and ``packed`` log."""

    status: Literal["searching", "found", "none", "out_of_runs"]
    faults: tuple[InjectedFault, ...] | None = None
    has_fewest_faults: bool | None = None
    verdict: Verdict | None = None
    packed: str | None = None


class FindCounterexample(Job, frozen=True, forbid_unknown_fields=True):
    """Search for a run that violates a guarantee. With ``needs_fewest``, a known violation doesn't end it early."""

    space: SearchSpace
    faults_max: Annotated[int, Meta(ge=0, le=SEARCH_FAULTS_MAX)] = SEARCH_FAULTS_MAX
    runs_max: Annotated[int, Meta(ge=1, le=SEARCH_RUNS_MAX)] = SEARCH_RUNS_MAX
    needs_fewest: bool = False

    def run(self, emit: Emit[SearchProgress]) -> SearchEnd:
        result = search_in_time(self.space, emit, self.faults_max, self.runs_max, needs_fewest=self.needs_fewest)
        found = result.counterexample
        if found is None:
            return SearchEnd(result.runs, result.depth, result.status)
        packed = pack(*log_of(found.scenario, found.seed))
        return SearchEnd(
            result.runs, result.depth, result.status, found.faults, found.has_fewest_faults, found.verdict, packed
        )


def search_in_time(
    target: SearchSpace | Claim,
    emit: Emit[SearchProgress],
    faults_max: int = SEARCH_FAULTS_MAX,
    runs_max: int = SEARCH_RUNS_MAX,
    *,
    needs_fewest: bool = False,
) -> SearchResult:
    """Search, and emit the progress from time to time.

    At the limit of runs or seconds, the status is out_of_runs, unless there's a known violation.

    Raises:
        Refused: The search space is invalid, or its runs would be too long.
    """
    results = search(target, faults_max, runs_max, needs_fewest=needs_fewest)
    # Known violations come before the first result. They have their own limit, and don't use up the search's time.
    result = next(results)
    start_s = reported_s = time.monotonic()
    while result.status == "searching":
        now_s = time.monotonic()
        if now_s - start_s >= SEARCH_S_MAX:
            known = find(target, faults_max, runs_max=0)
            status = "found" if known.counterexample else "out_of_runs"
            return SearchResult(status, result.runs, result.depth, known.counterexample)
        if now_s - reported_s >= PROGRESS_EVERY_S:
            reported_s = now_s
            emit(SearchProgress(result.runs, result.depth))
        result = next(results)
    return result
