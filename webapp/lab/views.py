"""The lab's page. It runs the learner's code in the browser, so the lab has no endpoints."""

from functools import partial

import msgspec
from flask import abort

from webapp.i18n.languages import current_language
from webapp.lab.exercises import exercises, quoted_texts
from webapp.server.feature import Feature
from webapp.server.http.responses import page

feature = Feature("lab")
feature.setup(lambda site: site.public_pages.extend(["lab", *(f"lab/{name}" for name in exercises())]))


@feature.get("/lab")
@feature.get("/lab/<name>")
def lab(name: str | None = None) -> str:
    """Show an exercise. Without a name, the page opens the one in its link, or the first one that isn't solved."""
    translate = partial(current_language().text, "exercise")
    course = {exercise.name: exercise.translated(translate) for exercise in exercises().values()}
    if name is not None and name not in course:
        abort(404)
    exercise = course[name] if name else None
    quoted = {text: translate(text) for text in quoted_texts() if translate(text) != text}
    boot = {"course": msgspec.to_builtins([*course.values()]), "quoted": quoted}
    return page("lab/lab", boot, exercise=exercise, course=course.values())
