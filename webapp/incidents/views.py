"""The gallery of incidents, and a page that plays each one."""

from flask import abort
from msgspec import structs

from webapp.incidents.catalog import INCIDENTS, TOPICS
from webapp.incidents.incident import SEED
from webapp.rooms.replay import pack
from webapp.rooms.scenarios import log_of
from webapp.rooms.views import scenario_summary
from webapp.server.feature import Feature
from webapp.server.responses import page

feature = Feature("incidents")

# As in the glossary, only the menu needs a script.
_SCRIPT = "lessons/glossary"


@feature.get("/incidents")
def gallery() -> str:
    return page("incidents/gallery", script=_SCRIPT, topics=TOPICS, texts_of=scenario_summary)


@feature.get("/incidents/<name>")
def incident(name: str) -> str:
    return _playing(name, is_fixed=False)


@feature.get("/incidents/<name>/fix")
def fix(name: str) -> str:
    return _playing(name, is_fixed=True)


def _playing(name: str, *, is_fixed: bool) -> str:
    """Show an incident with a player. Its run is a packed log, so the sandbox doesn't have to list it."""
    found = INCIDENTS.get(name) or abort(404)
    shown = structs.replace(found.fixed_run if is_fixed else found.run, claim="", text="")
    values = {"incident": found, "is_fixed": is_fixed, "packed": pack(*log_of(shown, SEED))}
    return page("incidents/incident", script=_SCRIPT, texts_of=scenario_summary, **values)
