"""Check the histories that people draw or paste."""

from engine.outcomes import Refused
from webapp import jobs
from webapp.api.routing import ApiCall, Arguments, JobStream

TEXT_BYTES_MAX = 1_000_000


def check_histories(call: ApiCall, _asked: Arguments) -> JobStream:
    """Return a chart with a verdict for each history in the request body."""
    too_long = Refused("invalid", "text", reason=f"expected at most {TEXT_BYTES_MAX:,} bytes")
    body = call.body(TEXT_BYTES_MAX, too_long)
    return JobStream(lambda: jobs.CheckHistories(body.decode(errors="replace")))
