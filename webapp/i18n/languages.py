"""The languages of the pages, and the choice of one for each request.

A URL can set the language (``?lang=de``), and the browser remembers it. Otherwise, the browser's settings decide.
"""

from collections.abc import Callable
from functools import partial
from pathlib import Path
from urllib.parse import urlencode

from flask import Flask, Response, current_app, g, request
from werkzeug.datastructures import LanguageAccept

from webapp.i18n.catalog import ENGLISH, LANG, Language, sentence
from webapp.i18n.translations import read_all

_COOKIE_S = 365 * 24 * 3600


class Languages(list[Language]):
    """English, and all translations in these folders. If a language has two translations, the later one is used."""

    def __init__(self, *folders: Path | None) -> None:
        """Load the translations. Raises BadTranslation."""
        found = [translation.language for folder in folders if folder for translation in read_all(folder)]
        self._known = {language.code: language for language in (ENGLISH, *found)}
        super().__init__(self._known.values())

    def get(self, code: str | None) -> Language | None:
        return self._known.get((code or "").replace("_", "-"))

    def choose(self, from_url: str | None, from_cookie: str | None, accepted: LanguageAccept) -> Language:
        """Return the first available language from the URL, the cookie, or the browser's settings."""
        best = self.get(accepted.best_match(list(self._known)))
        return self.get(from_url) or self.get(from_cookie) or best or ENGLISH


def current_language() -> Language:
    """Return the language of the current request."""
    if "language" not in g:
        languages: Languages = current_app.extensions["languages"]
        g.language = languages.choose(request.args.get(LANG), request.cookies.get(LANG), request.accept_languages)
    return g.language


def translating(context: str) -> Callable[[str], str]:
    """Return a function that translates a context's texts for the current request."""
    return partial(current_language().text, context)


def _translate(code: str, **facts: str | int) -> str:
    return sentence(code, facts, current_language())


def _in_language(code: str) -> str:
    """Return the current URL in another language, with its other parameters unchanged."""
    return f"?{urlencode(request.args.to_dict() | {LANG: code})}"


def add_languages(app: Flask, languages: Languages) -> None:
    """Add the languages to the app: choose one for each page, and remember choices from URLs."""
    app.extensions["languages"] = languages

    @app.context_processor
    def template_values() -> dict[str, object]:
        return {"language": current_language(), "languages": languages, "t": _translate, "in_language": _in_language}

    @app.after_request
    def remember_choice(response: Response) -> Response:
        # Only pages set the cookie. Requests from their scripts already use the page's language.
        if response.mimetype == "text/html":
            response.vary.update(("Accept-Language", "Cookie"))
            if (from_url := languages.get(request.args.get(LANG))) and from_url.code != request.cookies.get(LANG):
                response.set_cookie(
                    LANG,
                    from_url.code,
                    max_age=_COOKIE_S,
                    path=current_app.config["APPLICATION_ROOT"],
                    secure=current_app.config["SESSION_COOKIE_SECURE"],
                    httponly=True,
                    samesite="Lax",
                )
        return response
