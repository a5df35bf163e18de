"""The search for a counterexample as a job: with progress, and with a limit in wall-clock time."""

import time
from collections.abc import Callable
from typing import Any

from msgspec import structs

from engine.counterexamples import SearchResult, SearchSpace, search

SEARCH_FAULTS_MAX = 10
SEARCH_RUNS_MAX = 20_000

# A class often shares one address, and its other long jobs wait during a search.
SEARCH_S_MAX = 10.0
PROGRESS_EVERY_S = 0.25


def search_with_progress(
    space: SearchSpace,
    emit: Callable[[dict[str, Any]], None],
    faults_max: int = SEARCH_FAULTS_MAX,
    runs_max: int = SEARCH_RUNS_MAX,
    seconds_max: float = SEARCH_S_MAX,
) -> SearchResult:
    """Search, and emit ``{runs, depth}`` from time to time. At the limit of runs or seconds, the status is out_of_runs.

    Raises:
        Refused: The search space is invalid, or its runs would be too long.
    """
    start_s = reported_s = time.monotonic()
    results = search(space, faults_max, runs_max)
    while (result := next(results)).status == "searching":
        now_s = time.monotonic()
        if now_s - start_s >= seconds_max:
            return structs.replace(result, status="out_of_runs")
        if now_s - reported_s >= PROGRESS_EVERY_S:
            reported_s = now_s
            emit({"runs": result.runs, "depth": result.depth})
    return result
