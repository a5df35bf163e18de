"""Render pages, and the page for errors."""

from typing import Any

from flask import Flask, render_template, request
from werkzeug.exceptions import HTTPException

from engine.outcomes import Refused
from webapp import __version__
from webapp.i18n.catalog import all_words, sentence
from webapp.i18n.languages import current_language
from webapp.server.errors import http_status
from webapp.server.plugins import described_protocols
from webapp.server.responses import retry_after
from webapp.server.site import site
from webapp.server.static_files import assets

# While ``webapp.static_site`` renders a page, the WSGI environment has what the templates need under this name.
# Pages add their scripts to its set ``scripts``, so that they get bundled.
SERVERLESS = "quorumscope.serverless"


def page(template: str, entry: str, boot: dict[str, Any], **more: Any) -> str:
    """Render a page with the initial data for its scripts. Browsers load all ``modules`` in parallel."""
    words, serverless = all_words(current_language()), request.environ.get(SERVERLESS)
    # Without a server, all pages share one script that has the words.
    topics = () if serverless else assets.topics(entry) | site().topics
    boot |= {
        **site().boot,
        "words": {code: text for code, text in words.items() if code.partition(".")[0] in topics},
        "protocols": described_protocols(),
        "version": __version__,
    }
    if serverless:
        serverless["scripts"].add(entry)
    modules = assets.modules(entry)
    return render_template(
        template, boot=boot, words=words, version=__version__, modules=modules, serverless=serverless, **more
    )


def add_error_pages(app: Flask) -> None:
    app.register_error_handler(HTTPException, _failed)
    app.register_error_handler(Refused, refused_page)


def _failed(error: HTTPException) -> tuple[str, int]:
    code = error.code or 500
    known = current_language().words.get(f"page.{code}")
    return _message(known or sentence("page.other", {"code": code}, current_language()), code)


def refused_page(refused: Refused) -> tuple[str, int, dict[str, str]]:
    """Show an error page, for example if a URL doesn't exist or has invalid parameters."""
    key = "page.404" if refused.code == "unknown_room" else f"page.{refused.code}"
    if key not in current_language().words:
        key = f"refused.{refused.code}"
    text = sentence(key, refused.facts | {"field": refused.field or "?"}, current_language())
    return *_message(text, http_status(refused.code)), retry_after(refused)


def _message(text: str, status: int) -> tuple[str, int]:
    return render_template("server/error.html", words=current_language().words, text=text, modules=()), status
