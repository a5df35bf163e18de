"""A lesson's HTML has the elements and attributes that the page's scripts and styles rely on."""

from pathlib import Path

import pytest
from lxml import html

from tests.support.lesson_skeleton import EXPERIMENT, PROSE
from tests.support.recorded import assert_recorded
from webapp.lessons.lesson import Lesson, LessonFiles, built_in
from webapp.lessons.rendering import render

# The values of the other attributes are a lesson's own words and numbers.
FIXED_VALUES = ("class", "role", "type", "hidden", "data-applies", "data-on-paper", "data-side", "data-needs-scripts")


@pytest.mark.parametrize("medium", ["screen", "paper"])
def test_a_new_lesson(medium: str) -> None:
    lesson = Lesson(Path("22-mine"), LessonFiles(PROSE, EXPERIMENT))
    lines = render(lesson, printable=medium == "paper").splitlines()
    assert_recorded(__file__, medium, "\n".join(filter(None, map(str.strip, lines))))


def test_the_kinds_of_elements_in_the_course() -> None:
    kinds = set()
    for lesson in built_in():
        for element in html.fromstring(render(lesson, printable=True)).iter("*"):
            attributes = [f"{name}={value}" if name in FIXED_VALUES else name for name, value in element.items()]
            if attributes:
                kinds.add(" ".join([element.tag, *sorted(attributes)]))
    assert_recorded(__file__, "elements", "\n".join(sorted(kinds)))
