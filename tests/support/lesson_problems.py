"""Which problems of a built-in lesson fail a test."""

from collections.abc import Iterable

from webapp.lessons.checking import wording_problems
from webapp.lessons.experiment import LessonProblem
from webapp.lessons.lesson import Lesson


def except_about_length(lesson: Lesson, problems: Iterable[LessonProblem]) -> list[str]:
    """Return the problems as text. How long a text should be is only advice for its author."""
    advice = [problem for problem in wording_problems(lesson) if not problem.reason.endswith("is empty")]
    return [str(problem) for problem in problems if problem not in advice]
