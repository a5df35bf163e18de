"""The home page. Its figures play recordings (tools/essay), so a reader needs no room."""

import msgspec
from flask import redirect, request, url_for
from werkzeug.wrappers import Response

from webapp.paths import STATIC
from webapp.server.feature import Feature
from webapp.server.http.responses import page, texts_url_of
from webapp.server.site import Site

feature = Feature("essay")


@feature.setup
def _set_up(site: Site) -> None:
    site.public_pages.insert(0, "")
    site.moved["why-your-read-was-old"] = ""


@feature.get("/")
def home() -> str | Response:
    """Show the essay. A link that names a scenario opens it in a sandbox."""
    query = request.args
    if name := query.get("scenario"):
        return redirect(url_for("rooms.scenario", name=name, seed=query.get("seed")))
    opening = msgspec.json.decode((STATIC / "essay" / "opening.json").read_bytes())
    return page("essay/essay", {"opening": opening}, running_texts_url=texts_url_of("essay/running"))
