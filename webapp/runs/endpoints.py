"""Endpoints that replay a run without a room: a built-in scenario, or a packed log."""

from typing import Annotated

from msgspec import Meta

from engine.model.outcomes import Refused
from engine.model.units import SECOND, Us
from engine.simulation import SEED_MAX
from webapp.runs import jobs
from webapp.runs.run import WORK_MAX
from webapp.runs.scenarios import row_of
from webapp.server.endpoints import ApiCall, Arguments, Endpoints, JobStream

# Without new commands, a run has nothing new to show after this time.
UNTIL_MAX_US: Us = 3600 * SECOND
PACKED_BYTES_MAX = 1_000_000

Seed = Annotated[int, Meta(ge=0, le=SEED_MAX)]


endpoints = Endpoints()


class ScenarioArguments(Arguments, frozen=True):
    seed: Seed = 1
    until: Annotated[int, Meta(ge=0, le=UNTIL_MAX_US)] | None = None


@endpoints.route("GET", "/scenarios/<name>/history", ScenarioArguments)
def scenario_history(_call: ApiCall, query: ScenarioArguments, name: str) -> JobStream[jobs.StreamHistory]:
    """Stream a scenario's run without creating a room. By default, it ends with the scenario."""
    row = row_of(name, query.seed, query.until)
    return JobStream(lambda: jobs.StreamHistory(row, []), is_short=query.until is None)


@endpoints.route("POST", "/history")
def packed_history(call: ApiCall, _query: Arguments) -> JobStream[jobs.StreamPackedHistory]:
    """Stream the run of a packed log from the request body."""
    packed = call.body(PACKED_BYTES_MAX, Refused("too_long", "packed", max=WORK_MAX)).decode(errors="replace")
    return JobStream(lambda: jobs.StreamPackedHistory(packed.strip()), is_short=True)
