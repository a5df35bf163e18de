"""The home page. Its figures play recordings (tools/essay), so a reader needs no room."""

import msgspec

from webapp.paths import STATIC
from webapp.server.feature import Feature
from webapp.server.http.responses import page, texts_url_of
from webapp.server.site import Site

feature = Feature("essay")


@feature.setup
def _set_up(site: Site) -> None:
    site.public_pages.insert(0, "")


@feature.get("/")
def home() -> str:
    """Show the essay."""
    opening = msgspec.json.decode((STATIC / "essay" / "opening.json").read_bytes())
    return page("essay/essay", {"opening": opening}, running_texts_url=texts_url_of("essay/running"))
