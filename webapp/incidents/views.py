"""A page that plays each incident, and one for its fix."""

from flask import abort
from msgspec import structs

from webapp.i18n.languages import current_language
from webapp.incidents.catalog import INCIDENTS, RUNS, SEED, steps_of
from webapp.rooms.replay import pack
from webapp.rooms.scenarios import log_of
from webapp.rooms.views import scenario_summary
from webapp.server.feature import Feature
from webapp.server.http.responses import page

feature = Feature("incidents")
_PAGES = [f"incidents/{name}{run}" for name in INCIDENTS for run in ("", "/fix")]
feature.setup(lambda site: site.public_pages.extend(_PAGES))

# As in the glossary, only the menu needs a script.
_SCRIPT = "lessons/glossary"


@feature.get("/incidents/<name>")
def incident(name: str, is_fixed: bool = False) -> str:
    """Show an incident with a player. Its run is a packed log, so the sandbox doesn't have to list it."""
    broken_run, fixed_run = RUNS.get(name) or abort(404)
    texts = scenario_summary(broken_run)
    fix = scenario_summary(fixed_run)
    run = fixed_run if is_fixed else broken_run
    packed = pack(*log_of(structs.replace(run, claim="", text=""), SEED))
    steps = [current_language().text(code, step) for code, step in steps_of(name).items()]
    values = {"slug": name, "incident": INCIDENTS[name], "is_fixed": is_fixed, "packed": packed}
    return page("incidents/incident", script=_SCRIPT, texts=texts, fix=fix, steps=steps, **values)


@feature.get("/incidents/<name>/fix")
def fix(name: str) -> str:
    return incident(name, is_fixed=True)
