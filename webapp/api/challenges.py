"""Endpoints that judge an attempt at a challenge."""

from webapp import jobs
from webapp.api.routing import ApiCall, Arguments, JobStream, posted_job


def attack(call: ApiCall, _asked: Arguments) -> JobStream:
    """Play a search space with the learner's faults."""
    return posted_job(call, jobs.PlayAttack, is_short=True)


def design(call: ApiCall, _asked: Arguments) -> JobStream:
    """Test the learner's settings."""
    return posted_job(call, jobs.AssessDesign, is_short=True)
