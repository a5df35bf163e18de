"""The site's languages. Each has its own addresses: /course is in English, and /es/course in Spanish.

A browser's settings never decide. The page only offers that language (static/js/lib/languages.js).
"""

import logging
from collections.abc import Iterable
from pathlib import Path
from urllib.parse import quote, urlencode
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Flask, current_app, redirect, request
from werkzeug.wrappers import Response

from webapp.i18n.catalog import ENGLISH, LANG, Language, sentence
from webapp.i18n.translations import read_all

_log = logging.getLogger(__name__)

_IN_ADDRESS = "quorumscope.language"
_IN_CONTENT = "quorumscope.content_language"


class Languages(list[Language]):
    """English, and all translations in these folders. If a language has two translations, the later one is used."""

    def __init__(self, *folders: Path | None) -> None:
        """Load the translations. Raises BadTranslation."""
        self._by_code = {ENGLISH.code: ENGLISH}
        translations = [translation for folder in folders if folder for translation in read_all(folder)]
        for translation in translations:
            code = translation.language.code
            self._by_code[code] = translation.language
            for text, reason in translation.faults:
                _log.warning("the %s translation of %s isn't used: %s", code, text, reason)
        super().__init__(self._by_code.values())

    def get(self, code: str | None) -> Language | None:
        """Return the language for a tag. If there's none for all of it, the first part decides: es-MX gets es."""
        tag = (code or "").replace("_", "-")
        if tag in self._by_code:
            return self._by_code[tag]
        first_part = tag.split("-")[0].lower()
        return next((language for language in self if language.code.split("-")[0] == first_part), None)

    def split(self, path: str) -> tuple[Language, str]:
        """Return the language of a path such as ``es/course``, and the rest of the path."""
        code, _, rest = path.partition("/")
        if code in self._by_code and code != ENGLISH.code:
            return self._by_code[code], rest
        return ENGLISH, path

    def route(self, app: WSGIApplication, excluded: tuple[str, ...]) -> WSGIApplication:
        """Move the language from PATH_INFO to SCRIPT_NAME, so that Flask puts it in front of all URLs.

        Args:
            excluded: The starts of paths that have only one address, because proxies have rules for it.
        """

        def routed(environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
            language, rest = self.split(environ.get("PATH_INFO", "")[1:])
            # Flask ignores further slashes at the start.
            if language.folder and not f"/{rest.lstrip('/')}".startswith(excluded):
                root = f"{environ.get('SCRIPT_NAME', '')}/{language.code}"
                environ |= {"SCRIPT_NAME": root, "PATH_INFO": f"/{rest}", _IN_ADDRESS: language}
            return app(environ, start_response)

        return routed


def address_language() -> Language:
    """Return the language in the path of the current request."""
    return request.environ.get(_IN_ADDRESS, ENGLISH)


def current_language() -> Language:
    """Return the language to answer in. Sockets and scripts name it with ``?lang=``.

    The teacher's pages are in English at any address. But their links for students keep the address's language.
    """
    if _is_for_teachers():
        return ENGLISH
    return _requested() or request.environ.get(_IN_CONTENT) or address_language()


def answer_in(tag: str | None) -> None:
    """Use a language that the request's content names, if the site has it."""
    request.environ[_IN_CONTENT] = current_app.extensions["languages"].get(tag)


def _is_for_teachers() -> bool:
    return f"{request.path}/".startswith("/teach/")


def _requested() -> Language | None:
    return current_app.extensions["languages"].get(request.args[LANG]) if LANG in request.args else None


def site_root() -> str:
    """Return the path of the English home page, with a slash at both ends."""
    return f"{request.script_root}/".removesuffix(address_language().folder)


def _translate(code: str, **facts: str | int) -> str:
    return sentence(code, facts, current_language())


def _in_language(language: Language) -> str:
    """Return the current URL in another language."""
    query = urlencode([(name, value) for name, value in request.args.items(multi=True) if name != LANG])
    return site_root() + language.folder + quote(request.path[1:]) + (query and f"?{query}")


def add_languages(app: Flask, languages: Languages) -> None:
    """Add the languages to the app and its templates."""
    app.extensions["languages"] = languages
    app.jinja_env.add_extension("jinja2.ext.i18n")
    # Only the essay has its text in a template.
    app.add_template_global(lambda english: current_language().text("essay", english), "gettext")

    @app.context_processor
    def template_values() -> dict[str, object]:
        return {
            "language": current_language(),
            "address_language": address_language(),
            "languages": languages,
            "is_translated": not _is_for_teachers(),
            "site_root": site_root(),
            "t": _translate,
            "in_language": _in_language,
        }

    @app.before_request
    def go_to_requested() -> Response | None:
        """Lead a browser from a page with ``?lang=`` to that language's address."""
        requested = _requested()
        if requested and requested is not address_language() and "text/html" in request.headers.get("Accept", ""):
            return redirect(_in_language(requested), 307)
        return None
