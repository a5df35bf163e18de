"""The lab's page. It runs the learner's code in the browser, so the lab has no endpoints."""

import msgspec
from flask import abort

from webapp.lab.exercises import exercises
from webapp.server.feature import Feature
from webapp.server.http.responses import page

feature = Feature("lab")
feature.setup(lambda site: site.public_pages.extend(["lab", *(f"lab/{name}" for name in exercises())]))


@feature.get("/lab")
@feature.get("/lab/<name>")
def lab(name: str | None = None) -> str:
    """Show an exercise. Without a name, the page opens the one in its link, or the first one that isn't solved."""
    course = list(exercises().values())
    exercise = None if name is None else exercises().get(name) or abort(404)
    return page("lab/lab", {"course": msgspec.to_builtins(course)}, exercise=exercise, course=course)
