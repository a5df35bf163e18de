"""Pages with a cluster: sandboxes, rooms, and recordings."""

from typing import Annotated, Any, get_args, get_type_hints

from flask import Blueprint, redirect, render_template, request, url_for
from msgspec import Meta, Struct
from msgspec import inspect as shapes
from werkzeug.exceptions import HTTPException
from werkzeug.wrappers import Response

from engine import SCENARIOS
from engine.kernel.latency import PROFILES
from engine.outcomes import Refused
from engine.scenario import Scenario
from engine.settings import Settings
from engine.simulation import SEED_MAX
from webapp import __version__
from webapp.http.request_context import arguments, site
from webapp.http.responses import retry_after, status
from webapp.http.static_files import assets
from webapp.i18n.catalog import sentence
from webapp.i18n.languages import spoken
from webapp.rooms.commands import SPEED_DEFAULT, SPEED_MAX, SPEED_MIN

pages = Blueprint("pages", __name__)

# The run is in the URL after the ``#``, so the server never gets it.
PACKED = "packed"

# While ``webapp.static_site`` renders a page, the WSGI environment has what the templates need under this name.
SERVERLESS = "quorumscope.serverless"

# The server sends whole codes with these first parts, so a page may need them even if no script names them.
SERVER_TOPICS = {"challenges", "check", "guarantees", "note", "walkthrough"}


class NewRoom(Struct, frozen=True, forbid_unknown_fields=True):
    """URL parameters for a new room."""

    seed: Annotated[int, Meta(ge=0, le=SEED_MAX)] | None = None


@pages.get("/sandbox")
def sandbox() -> str:
    """Show a private sandbox. Its room is created when the page connects, and the URL then changes to the room's."""
    return _sandbox()


@pages.get("/r/<room_id>")
def room(room_id: str) -> str | Response:
    """Show an existing room. Recordings and rooms of classes have their own pages."""
    row = site().rooms.row(room_id)
    if row.sealed:
        return redirect(url_for("pages.stored_run", run_id=room_id))
    if row.class_id is not None:
        return redirect(url_for("classes.attend", class_id=row.class_id))
    return _sandbox(room=room_id)


@pages.get("/scenario/<name>")
def scenario(name: str) -> str:
    """Show a new room with this scenario."""
    check_scenario(name)
    return _sandbox(scenario=name, seed=arguments(NewRoom).seed)


@pages.get("/run")
def packed_run() -> str:
    return _sandbox(run=PACKED)


@pages.get("/run/<run_id>")
def stored_run(run_id: str) -> str:
    """Show a recording. No one can change it, but anyone can copy it."""
    site().rooms.row(run_id)
    return _sandbox(run=run_id)


@pages.app_errorhandler(HTTPException)
def failed(error: HTTPException) -> tuple[str, int]:
    code = error.code or 500
    known = spoken().words.get(f"page.{code}")
    return _message(known or sentence("page.other", {"code": code}, spoken()), code)


@pages.app_errorhandler(Refused)
def refused(refused: Refused) -> tuple[str, int, dict[str, str]]:
    """Show an error page, for example if a URL doesn't exist or has invalid parameters."""
    key = "page.404" if refused.code == "unknown_room" else f"page.{refused.code}"
    if key not in spoken().words:
        key = f"refused.{refused.code}"
    text = sentence(key, refused.facts | {"field": refused.field or "?"}, spoken())
    return *_message(text, status(refused)), retry_after(refused)


def _message(text: str, status: int) -> tuple[str, int]:
    return render_template("error.html", words=spoken().words, text=text, modules=()), status


def check_scenario(name: str) -> None:
    if name not in SCENARIOS:
        raise Refused("unknown_scenario", "scenario")


def _sandbox(**boot: Any) -> str:
    return page("sandbox.html", "js/rooms/sandbox_page.js", sandbox_boot(**boot))


def sandbox_boot(**boot: Any) -> dict[str, Any]:
    """Return the initial data for the sandbox's scripts."""
    return {
        "room": None,
        "scenario": next(iter(SCENARIOS)),
        "seed": None,
        "run": None,
        "scenarios": [_told(one) for one in SCENARIOS.values()],
        "profiles": list(PROFILES),
        "settings": settings(),
        **boot,
    }


def _told(scenario: Scenario) -> dict[str, Any]:
    """Return a scenario in the language of the page."""
    words = {field: getattr(scenario, field) for field in ("title", "claim", "text")}
    told = {field: text and spoken().text(f"scenario.{scenario.name}.{field}", text) for field, text in words.items()}
    return {"name": scenario.name, "ends_us": scenario.ends_us} | told


def page(template: str, entry: str, boot: dict[str, Any], **more: Any) -> str:
    """Render a page with the initial data for its scripts. Browsers load all ``modules`` in parallel."""
    words, serverless = spoken().words, request.environ.get(SERVERLESS)
    # Without a server, all pages share one script that has the words.
    topics = () if serverless else assets.topics(entry) | SERVER_TOPICS
    boot |= {
        "speed": {"min": SPEED_MIN, "max": SPEED_MAX, "default": SPEED_DEFAULT},
        "words": {code: text for code, text in words.items() if code.partition(".")[0] in topics},
        "version": __version__,
    }
    modules = assets.modules(entry)
    return render_template(
        template, boot=boot, words=words, version=__version__, modules=modules, serverless=serverless, **more
    )


def settings() -> list[dict[str, Any]]:
    """Return all cluster settings with what their controls need: ``choices``, ``min`` and ``max``, or ``switch``."""
    shape = shapes.type_info(Settings)
    assert isinstance(shape, shapes.StructType)
    return [{"name": field.name} | _range(field.name, field.type) for field in shape.fields]


def _range(name: str, shape: shapes.Type) -> dict[str, Any]:
    match shape:
        case shapes.Metadata(type=inner):
            return _range(name, inner)
        case shapes.LiteralType():
            # In the order of the source, which is also the order in lessons. msgspec sorts them alphabetically.
            return {"choices": list(get_args(get_type_hints(Settings)[name]))}
        case shapes.BoolType():
            return {"switch": True}
        case shapes.IntType(ge=low, le=high):
            return {"min": low, "max": high}
        case shapes.StrType() if name == "latency":
            return {"choices": list(PROFILES)}
    raise TypeError(f"no control for {name}: {shape}")
