"""A page that plays each incident, and one for its fix."""

from functools import cache
from typing import Any

from flask import abort
from msgspec import structs, to_builtins

from engine.model.units import MS
from webapp.i18n.languages import current_language
from webapp.incidents.catalog import INCIDENTS, RUNS, SEED, steps_of
from webapp.runs.replay import pack, stream
from webapp.runs.scenarios import log_of
from webapp.runs.views import scenario_summary
from webapp.server.feature import Feature
from webapp.server.http.responses import page

feature = Feature("incidents")
_PAGES = [f"incidents/{name}{run}" for name in INCIDENTS for run in ("", "/fix")]
feature.setup(lambda site: site.public_pages.extend(_PAGES))


@feature.get("/incidents/<name>")
def incident(name: str, is_fixed: bool = False) -> str:
    """Show an incident step by step, and then its fix. The page has both runs, so it needs no engine."""
    broken_run, fixed_run = RUNS.get(name) or abort(404)
    broken, fixed = _recordings(name)
    step_ends_us = [round(step.until_ms * MS) for step in INCIDENTS[name].steps]
    return page(
        "incidents/incident",
        {"broken": broken, "fixed": fixed, "step_ends_us": step_ends_us, "is_fixed": is_fixed},
        slug=name,
        incident=INCIDENTS[name],
        is_fixed=is_fixed,
        texts=scenario_summary(broken_run),
        fix=scenario_summary(fixed_run),
        steps=[current_language().text(code, step) for code, step in steps_of(name).items()],
    )


@feature.get("/incidents/<name>/fix")
def fix(name: str) -> str:
    return incident(name, is_fixed=True)


@cache
def _recordings(name: str) -> list[dict[str, Any]]:
    """Return the changes of an incident's run and of its fix, each with a packed log that the sandbox can open."""
    logs = [log_of(structs.replace(run, claim="", text=""), SEED) for run in RUNS[name]]
    return [{"changes": to_builtins(list(stream(*log))), "packed": pack(*log)} for log in logs]
