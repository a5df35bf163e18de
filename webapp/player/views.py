"""The player for other pages, its script, and its examples."""

from typing import Any

import msgspec
from flask import Response, request

from engine import SCENARIOS
from engine.model.outcomes import Refused
from webapp.i18n.catalog import LANG
from webapp.player.embed import EmbedOptions, parse_options
from webapp.player.endpoints import BlankPlayers, endpoints
from webapp.player.files import blank_player_json
from webapp.rooms.registry import Rooms
from webapp.rooms.views import PACKED
from webapp.runs.scenarios import built_in
from webapp.server.feature import Feature
from webapp.server.http.responses import page
from webapp.server.http.static_files import assets
from webapp.server.site import Site, site

feature = Feature("player", endpoints)

# The script's address has no version, because authors paste it into their pages.
SCRIPT_CACHE_S = 600


@feature.setup
def _set_up(site: Site) -> None:
    site.add(BlankPlayers(blank_player_json))
    site.public_pages.append("examples")
    site.unlinked_pages += ["embed", *(f"embed/scenario/{name}" for name in SCENARIOS)]


@feature.get("/embed")
def player() -> str:
    return _player(_options(), run=PACKED)


@feature.get("/embed/<room_id>")
def embedded_room(room_id: str) -> str:
    site()[Rooms].row(room_id)
    options = _options()
    uses = {"controls": options.can_act, "running": options.running, "settings": options.settings, "goal": options.goal}
    for name, is_used in uses.items():
        if is_used:
            raise Refused("invalid", name, reason="a run that’s stored on the server can only be watched")
    return _player(options, room=room_id)


@feature.get("/embed/scenario/<name>")
def embedded_scenario(name: str) -> str:
    built_in(name)
    return _player(_options(), scenario=name)


@feature.get("/embed/quorum-scope.js")
def element() -> Response:
    script = assets.element()
    return Response(script, mimetype="text/javascript", headers={"Cache-Control": f"max-age={SCRIPT_CACHE_S}"})


@feature.get("/examples")
def examples() -> str:
    return page("player/examples")


def _options() -> EmbedOptions:
    return parse_options({name: value for name, value in request.args.items() if name != LANG})


def _player(options: EmbedOptions, **source: Any) -> str:
    boot = {"room": None, "scenario": None, "run": None, "embed": msgspec.to_builtins(options)}
    return page("player/embed", boot | source)
