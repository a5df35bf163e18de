"""Which problems of a built-in lesson fail a test."""

from collections.abc import Iterable

from webapp.lessons.checking import length_advice
from webapp.lessons.experiment import LessonProblem
from webapp.lessons.lesson import Lesson


def except_about_length(lesson: Lesson, problems: Iterable[LessonProblem]) -> list[str]:
    """Return the problems as text. How long a text should be is only advice for its author."""
    advice = list(length_advice(lesson))
    return [str(problem) for problem in problems if problem not in advice]
