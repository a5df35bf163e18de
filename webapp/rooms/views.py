"""Pages with a cluster: sandboxes, rooms, recordings, and the player for other pages."""

from typing import Annotated, Any, get_args, get_type_hints

import msgspec
from flask import Blueprint, Response, redirect, request, url_for
from msgspec import Meta, Struct
from msgspec import inspect as shapes
from werkzeug.exceptions import HTTPException
from werkzeug.wrappers import Response as AnyResponse

from engine import SCENARIOS
from engine.cluster import PROTOCOLS
from engine.kernel.latency import PROFILES
from engine.outcomes import Refused
from engine.scenario import Scenario
from engine.settings import SETTINGS, Settings
from engine.simulation import SEED_MAX
from webapp.i18n.catalog import LANG
from webapp.i18n.languages import current_language
from webapp.paths import STATIC
from webapp.rooms.embed import EmbedOptions, parse_options
from webapp.server.pages import failed, page, refused_page
from webapp.server.request_context import arguments, site

pages = Blueprint("pages", __name__)
pages.app_errorhandler(HTTPException)(failed)
pages.app_errorhandler(Refused)(refused_page)

# The run is in the URL after the ``#``, so the server never gets it.
PACKED = "packed"


class NewRoom(Struct, frozen=True, forbid_unknown_fields=True):
    """URL parameters for a new room."""

    seed: Annotated[int, Meta(ge=0, le=SEED_MAX)] | None = None


@pages.get("/sandbox")
def sandbox() -> str:
    """Show a private sandbox. Its room is created when the page connects, and the URL then changes to the room's."""
    return _sandbox()


@pages.get("/r/<room_id>")
def room(room_id: str) -> str | AnyResponse:
    """Show an existing room. Recordings and rooms of classes have their own pages."""
    row = site().rooms.row(room_id)
    if row.is_recording:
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


def check_scenario(name: str) -> None:
    if name not in SCENARIOS:
        raise Refused("unknown_scenario", "scenario")


def _sandbox(**boot: Any) -> str:
    return page("rooms/sandbox.html", "js/rooms/sandbox_page.js", sandbox_boot(**boot))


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
    told = {
        field: text and current_language().text(f"scenario.{scenario.name}.{field}", text)
        for field, text in words.items()
    }
    return {"name": scenario.name, "ends_us": scenario.ends_us} | told


def settings() -> list[dict[str, Any]]:
    """Return all cluster settings as they're declared, with ``choices``, ``min`` and ``max``, or ``switch``."""
    return [{"name": name} | declared.extra | _range(name, declared.type) for name, declared in SETTINGS.items()]


def _range(name: str, shape: shapes.Type) -> dict[str, Any]:
    match shape:
        case shapes.LiteralType():
            # In the order of the source, which is also the order in lessons. msgspec sorts them alphabetically.
            return {"choices": list(get_args(get_type_hints(Settings)[name]))}
        case shapes.BoolType():
            return {"switch": True}
        case shapes.IntType(ge=low, le=high):
            return {"min": low, "max": high}
        case shapes.StrType():
            return {"choices": list({"latency": PROFILES, "strategy": PROTOCOLS}[name])}
    raise TypeError(f"no control for {name}: {shape}")


embed_pages = Blueprint("embed", __name__)

# The script's address has no version, because authors paste it into their pages.
SCRIPT_CACHE_S = 600


@embed_pages.get("/embed")
def player() -> str:
    return _player(_options(), run=PACKED)


@embed_pages.get("/embed/<room_id>")
def embedded_room(room_id: str) -> str:
    site().rooms.row(room_id)
    options = _options()
    for name, is_used in (("controls", options.can_act), ("settings", options.settings), ("goal", options.goal)):
        if is_used:
            raise Refused("invalid", name, reason="a run that’s stored on the server can only be watched")
    return _player(options, room=room_id)


@embed_pages.get("/embed/scenario/<name>")
def embedded_scenario(name: str) -> str:
    check_scenario(name)
    return _player(_options(), scenario=name)


@embed_pages.get("/embed/quorum-scope.js")
def element() -> Response:
    script = (STATIC / "js" / "embed" / "element.js").read_bytes()
    return Response(script, mimetype="text/javascript", headers={"Cache-Control": f"max-age={SCRIPT_CACHE_S}"})


@embed_pages.get("/examples")
def examples() -> str:
    return page("rooms/examples.html", "js/embed/examples_page.js", {})


@embed_pages.get("/why-your-read-was-old")
def essay() -> str:
    return page("rooms/essay.html", "js/lessons/glossary_page.js", {})


def _options() -> EmbedOptions:
    return parse_options({name: value for name, value in request.args.items() if name != LANG})


def _player(options: EmbedOptions, **source: Any) -> str:
    boot = {"room": None, "scenario": None, "run": None, "embed": msgspec.to_builtins(options)}
    return page("rooms/embed.html", "js/embed/embed_page.js", boot | source)
