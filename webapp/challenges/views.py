"""The page with all challenges. The URL's fragment says which one is open."""

import msgspec
from flask import Blueprint

from webapp.challenges.catalog import BREAK, BUILD
from webapp.server.pages import page

challenge_page = Blueprint("challenges", __name__)


@challenge_page.get("/challenges")
def challenges() -> str:
    return page(
        "challenges/challenges.html",
        "js/challenges/challenges_page.js",
        {"challenges": msgspec.to_builtins(BREAK + BUILD)},
    )
