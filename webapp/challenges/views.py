"""A page for each challenge. A teacher's challenge or a solution is in the URL's fragment."""

import msgspec
from flask import abort

from webapp.challenges.catalog import BREAK, BUILD
from webapp.challenges.endpoints import endpoints
from webapp.server.feature import Feature
from webapp.server.http.responses import page
from webapp.server.site import Site

feature = Feature("challenges", endpoints)

_SLUGS = [challenge.slug for challenge in BREAK + BUILD]


@feature.setup
def _set_up(site: Site) -> None:
    site.picked_texts["challenges."] = ["challenges."]
    site.public_pages += [f"challenges/{slug}" for slug in _SLUGS]
    site.unlinked_pages.append("challenges")


@feature.get("/challenges")
@feature.get("/challenges/<slug>")
def challenges(slug: str | None = None) -> str:
    if slug and slug not in _SLUGS:
        abort(404)
    return page("challenges/challenges", {"challenges": msgspec.to_builtins(BREAK + BUILD)}, slug=slug)
