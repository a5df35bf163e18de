"""Endpoints that judge an attempt at a challenge."""

from webapp.challenges.jobs import AssessDesign, PlayAttack
from webapp.server.endpoints import ApiCall, Arguments, JobStream, posted_job


def attack(call: ApiCall, _asked: Arguments) -> JobStream:
    """Play a search space with the learner's faults."""
    return posted_job(call, PlayAttack, is_short=True)


def design(call: ApiCall, _asked: Arguments) -> JobStream:
    """Test the learner's settings."""
    return posted_job(call, AssessDesign, is_short=True)
