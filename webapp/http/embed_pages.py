"""Clusters in other pages: the player, the script of ``<quorum-scope>``, its examples, and an essay that uses it."""

from typing import Any

import msgspec
from flask import Blueprint, Response, request

from engine.outcomes import Refused
from webapp.http.request_context import site
from webapp.http.room_pages import PACKED, check_scenario, page
from webapp.i18n.catalog import LANG
from webapp.paths import STATIC
from webapp.rooms.figure_options import FigureOptions, parse_options

embed_pages = Blueprint("embed", __name__)

# The script's address has no version, because authors paste it into their pages.
SCRIPT_CACHE_S = 600


@embed_pages.get("/embed")
def player() -> str:
    return _player(_options(), run=PACKED)


@embed_pages.get("/embed/<room_id>")
def room(room_id: str) -> str:
    site().rooms.row(room_id)
    options = _options()
    for name, is_used in (("controls", options.can_act), ("settings", options.settings), ("goal", options.goal)):
        if is_used:
            raise Refused("invalid", name, reason="a run that’s stored on the server can only be watched")
    return _player(options, room=room_id)


@embed_pages.get("/embed/scenario/<name>")
def scenario(name: str) -> str:
    check_scenario(name)
    return _player(_options(), scenario=name)


@embed_pages.get("/embed/quorum-scope.js")
def element() -> Response:
    script = (STATIC / "js" / "embed" / "element.js").read_bytes()
    return Response(script, mimetype="text/javascript", headers={"Cache-Control": f"max-age={SCRIPT_CACHE_S}"})


@embed_pages.get("/examples")
def examples() -> str:
    return page("examples.html", "js/embed/examples_page.js", {})


@embed_pages.get("/why-your-read-was-old")
def essay() -> str:
    return page("essay.html", "js/lessons/glossary_page.js", {})


def _options() -> FigureOptions:
    return parse_options({name: value for name, value in request.args.items() if name != LANG})


def _player(options: FigureOptions, **source: Any) -> str:
    boot = {"room": None, "scenario": None, "run": None, "embed": msgspec.to_builtins(options)}
    return page("embed.html", "js/embed/embed_page.js", boot | source)
