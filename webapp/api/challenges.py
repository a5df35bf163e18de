"""Endpoints that judge an attempt at a challenge."""

from engine.outcomes import Refused
from webapp import jobs
from webapp.api.routing import ApiCall, Arguments, JobStream, parse_json

ATTEMPT_BYTES_MAX = 4_000


def attack(call: ApiCall, _asked: Arguments) -> JobStream:
    """Play a search space with the learner's faults."""
    return _judge(call, jobs.PlayAttack)


def design(call: ApiCall, _asked: Arguments) -> JobStream:
    """Test the learner's settings."""
    return _judge(call, jobs.AssessDesign)


def _judge(call: ApiCall, form: type[jobs.PlayAttack] | type[jobs.AssessDesign]) -> JobStream:
    too_long = Refused("invalid", reason=f"Expected at most {ATTEMPT_BYTES_MAX} bytes")
    job = parse_json(call.body(ATTEMPT_BYTES_MAX, too_long), form)
    return JobStream(lambda: job)
