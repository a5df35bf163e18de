"""Serve the documentation site. Zensical builds it from docs/."""

import os
import re

from flask import Blueprint, redirect, send_from_directory, url_for
from flask.typing import ResponseReturnValue
from markupsafe import Markup
from werkzeug.security import safe_join

from webapp.i18n.languages import current_language
from webapp.paths import DOCS
from webapp.server.http.responses import message_page
from webapp.server.http.security import allow_inline
from webapp.server.http.static_files import FOREVER

INLINE_SCRIPT = re.compile(rb"<script>(.*?)</script>", re.S)

blueprint = Blueprint("docs", __name__)


@blueprint.get("/docs/", defaults={"path": ""})
@blueprint.get("/docs/<path:path>")
def file(path: str) -> ResponseReturnValue:
    """Send a page, or a file that it needs."""
    if not (DOCS / "index.html").is_file():
        return message_page(current_language().words["page.no_docs"], 503)
    is_page = not path or path.endswith("/")
    if not is_page and os.path.isdir(safe_join(str(DOCS), path) or ""):  # noqa: PTH112 (Path raises for a long name)
        # The links of a page are relative to its folder.
        return redirect(url_for("docs.file", path=f"{path}/"))
    name = f"{path}index.html" if is_page else path
    # A browser would download a Caddyfile or a .service file instead of showing it.
    is_recipe = name.startswith("recipes/") and not name.endswith(".html")
    response = send_from_directory(DOCS, name, mimetype="text/plain" if is_recipe else None, conditional=False)
    # Read the whole file, so that it can be compressed.
    response.direct_passthrough = False
    response.set_data(response.get_data())
    if response.mimetype == "text/html":
        for script in INLINE_SCRIPT.findall(response.get_data()):
            allow_inline(Markup(script.decode()))
    # The theme's scripts and styles have a hash in their names.
    if path.endswith((".min.js", ".min.css")):
        response.headers["Cache-Control"] = FOREVER
    return response
