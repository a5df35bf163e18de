"""The page for drawing and checking histories."""

from flask import Blueprint

from webapp.server.pages import page

history_pages = Blueprint("histories", __name__)


@history_pages.get("/linearizability")
def linearizability() -> str:
    """Show the page for drawing and checking histories. The history is in the URL's fragment."""
    return page("histories/linearizability.html", "js/histories/linearizability_page.js", {})
