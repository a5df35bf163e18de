"""What Canvas needs in a score, beyond the standard. The paths are in instructure/canvas-lms."""

import math

from pylti1p3.grade import Grade

from webapp.lti.comparison import Column, Result

# The standard allows such extensions, and other platforms ignore them.
_SUBMISSION = "https://canvas.instructure.com/lti/submission"

# How a probe reads if no person has graded its cell. No column has such a maximum, and no score such points.
UNTOUCHED = Result(0.123, 9_973)


def without_attempt(grade: Grade) -> Grade:
    """Keep a score from counting as another of the student's attempts, which a teacher can limit."""
    return grade.set_extra_claims({_SUBMISSION: {"new_submission": False}})


def is_probe(result: Result, column: Column) -> bool:
    """Return True if a result only says that a person has graded its cell, and not with how many points."""
    unscaled = (result.score or 0) * (column.score_maximum or 0) / result.maximum
    return result.maximum == UNTOUCHED.maximum and math.isclose(unscaled, UNTOUCHED.score or 0)


def probe() -> Grade:
    """Return a message that shows whether a person has graded a cell that looks empty. It changes no grade.

    If a teacher excuses a student who has no grade yet, the results don't show it, and any score would end the excuse.
    With ``preserve_score``, Canvas stores this result and leaves the gradebook alone (``ims/scores_controller.rb``).
    If the cell's last grader is a person, it then reports that result scaled (``models/lti/result.rb``).
    """
    grade = Grade().set_activity_progress("Initialized").set_grading_progress("NotReady")
    grade.set_score_given(UNTOUCHED.score or 0).set_score_maximum(UNTOUCHED.maximum)
    return grade.set_extra_claims({_SUBMISSION: {"new_submission": False, "preserve_score": True}})
