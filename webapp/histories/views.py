"""The page for drawing and checking histories."""

from webapp.histories.endpoints import endpoints
from webapp.server.feature import Feature
from webapp.server.http.responses import page

feature = Feature("histories", endpoints)
feature.setup(lambda site: site.public_pages.append("linearizability"))


@feature.get("/linearizability")
def linearizability() -> str:
    """Show the page for drawing and checking histories. The history is in the URL's fragment."""
    return page("histories/linearizability")
