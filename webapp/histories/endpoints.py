"""Check the histories that people draw or paste."""

from typing import Annotated

from msgspec import Meta

from engine.model.outcomes import Refused
from webapp.histories.jobs import CheckHistories
from webapp.server.endpoints import ApiCall, Arguments, Endpoints, JobStream

TEXT_BYTES_MAX = 10_000_000


endpoints = Endpoints()


class CheckArguments(Arguments, frozen=True):
    """``initial`` is the value that all keys begin with: a whole number, or text."""

    initial: Annotated[str, Meta(max_length=100)] = ""


@endpoints.route("POST", "/linearizability/check", CheckArguments)
def check_histories(call: ApiCall, query: CheckArguments) -> JobStream[CheckHistories]:
    """Return a chart with a verdict for each history in the request body."""
    too_long = Refused("invalid", "text", reason=f"expected at most {TEXT_BYTES_MAX:,} bytes")
    body = call.body(TEXT_BYTES_MAX, too_long)
    return JobStream(lambda: CheckHistories(body, query.initial))
