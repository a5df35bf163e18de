"""Serve static files. Their URLs change with the content, so browsers can cache them forever.

A whole class may open a page within a minute. So ``StaticCache`` answers most requests from memory, before any other
code handles them.
"""

import mimetypes
import os
import posixpath
import re
import time
from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import cast
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Flask, Response, abort, request, send_file
from flask_compress import Compress
from markupsafe import Markup
from werkzeug.http import parse_accept_header

from engine.model.outcomes import Refused
from webapp import __version__
from webapp.bundles import ELEMENT, OLDEST_BROWSERS, PREFIX_OF_CODE, CannotBundle, bundles_of
from webapp.paths import BUNDLES, STATIC
from webapp.server.installation import installation, restart_needed

# Matches what a bundle imports at its start, and also what it loads on demand.
_IMPORT = re.compile(r'\b(?:from|import)"(\.[^"]+)"')
_ANY_IMPORT = re.compile(r'\b(?:from|import\(?)"(\.[^"]+)"')

PREFIX = "/static/"
# Bundles have the paths of their sources, below this one.
BUNDLED = "bundles/"

FOREVER = f"public, max-age={365 * 24 * 3600}, immutable"

# Streams of lines aren't compressed, because each line must be sent immediately (see webapp.server.http.responses).
_COMPRESSED = ["text/html", "text/css", "text/javascript", "application/json", "image/svg+xml", "text/plain"]

# Python asks the system, which may not know a type. On Windows, any program can change them, and browsers refuse a
# script or a style sheet with the wrong one.
_TYPES = {
    ".css": "text/css",
    ".html": "text/html",
    ".js": "text/javascript",
    ".json": "application/json",
    ".png": "image/png",
    ".svg": "image/svg+xml",
    ".wasm": "application/wasm",
    ".woff2": "font/woff2",
}

_ENCODINGS = ("br", "gzip")

# How often to check whether files have changed, at most. A page asks many times.
REFRESH_EVERY_S = 0.2

# With one of these, the request isn't for the whole file.
_PARTIAL = ("HTTP_RANGE", "HTTP_IF_RANGE", "QUERY_STRING")


class Assets:
    """The files of a folder, and their bundles. Results are cached until a file changes."""

    def __init__(self, folder: Path, bundles: Path = BUNDLES, refresh_every_s: float = REFRESH_EVERY_S) -> None:
        self._folder = folder
        self._bundles = bundles
        self._refresh_every_s = refresh_every_s
        self._refreshed_s = -refresh_every_s
        self._stamps: dict[str, tuple[int, int]] = {}
        self._files: dict[str, Path] = {}
        self._failure: tuple[dict[str, tuple[int, int]], str] | None = None
        self._version = ""
        self._modules: dict[tuple[str, re.Pattern[str]], list[str]] = {}
        self._code_prefixes: dict[tuple[str, bool], frozenset[str]] = {}

    def version(self) -> str:
        """Return a hash of all files. Like most methods, it raises CannotBundle, or Refused("restart_needed")."""
        self._refresh()
        return self._version

    def page_version(self) -> str:
        """Return the version of the pages that were served last. An open page with another one needs a reload."""
        if not self._version:
            with suppress(CannotBundle, Refused):
                self._refresh()
        return f"{__version__}-{self._version}"

    def files(self) -> dict[str, Path]:
        """Return all files by the path that they're served at."""
        self._refresh()
        return self._files

    def element(self) -> bytes:
        """Return the script of ``<quorum-scope>``. Other sites link to it, so its address has no version."""
        return self.files()[BUNDLED + ELEMENT].read_bytes()

    def modules(self, entry: str, imports: re.Pattern[str] = _IMPORT) -> list[str]:
        """Return the paths of a script's bundle, and of the files that it needs from the start."""
        files = self.files()
        if (entry, imports) not in self._modules:
            needed = [BUNDLED + entry]
            # The list grows while imports are found.
            for name in needed:
                targets = imports.findall(files[name].read_text(encoding="utf-8"))
                paths = (posixpath.normpath(f"{name}/../{target}") for target in targets)
                needed += [path for path in dict.fromkeys(paths) if path not in needed]
            self._modules[entry, imports] = needed
        return self._modules[entry, imports]

    def code_prefixes(self, entry: str, *, at_start: bool = False) -> frozenset[str]:
        """Return the text codes, or their starts, in everything a script can load, or only loads ``at_start``."""
        names = self.modules(entry, _IMPORT if at_start else _ANY_IMPORT)
        if (entry, at_start) not in self._code_prefixes:
            texts = (self._files[name].read_text(encoding="utf-8") for name in names)
            self._code_prefixes[entry, at_start] = frozenset(PREFIX_OF_CODE.findall(" ".join(texts)))
        return self._code_prefixes[entry, at_start]

    def _refresh(self) -> None:
        """Bundle the files again if any has changed."""
        if time.monotonic() - self._refreshed_s < self._refresh_every_s:
            return
        if not installation.is_replaced:
            stamps = dict(_stamps(str(self._folder), ""))
            has_changed = stamps != self._stamps or not self._has_bundles()
            # After an upgrade, the new scripts don't fit the running code, so the old bundles stay.
            if has_changed and not installation.check():
                self._bundle(stamps)
        if not self._has_bundles():
            raise restart_needed()
        self._refreshed_s = time.monotonic()

    def _has_bundles(self) -> bool:
        return bool(self._version) and (self._bundles / self._version).is_dir()

    def _bundle(self, stamps: dict[str, tuple[int, int]]) -> None:
        """Bundle these files. After a failure, raise the same error until the next change."""
        if self._failure:
            failed_stamps, reason = self._failure
            if stamps == failed_stamps:
                raise CannotBundle(reason)
        try:
            bundles = bundles_of(self._folder, self._bundles)
        except CannotBundle as error:
            self._failure = stamps, str(error)
            raise
        sources = {name: self._folder / name for name in stamps}
        # In one assignment, because another request may read them at any time.
        self._files = sources | {BUNDLED + name: bundles / name for name, _ in _stamps(str(bundles), "")}
        self._stamps = stamps
        self._failure = None
        self._version = bundles.name
        self._modules = {}
        self._code_prefixes = {}


def _stamps(folder: str, prefix: str) -> Iterator[tuple[str, tuple[int, int]]]:
    """Yield the path of every file below a folder, with its modification time and size."""
    with os.scandir(folder) as entries:
        for entry in sorted(entries, key=lambda entry: entry.name):
            if entry.is_dir():
                yield from _stamps(entry.path, f"{prefix}{entry.name}/")
            else:
                status = entry.stat()
                yield prefix + entry.name, (status.st_mtime_ns, status.st_size)


assets = Assets(STATIC)


def serve_assets(app: Flask) -> None:
    """Serve the files as the endpoint ``static``, and compress responses where it helps."""
    for suffix, kind in _TYPES.items():
        mimetypes.add_type(kind, suffix)

    @app.get(f"{PREFIX}<version>/<path:filename>")
    def static(version: str, filename: str) -> Response:
        file = assets.files().get(filename) or abort(404)
        response = send_file(file, conditional=False)
        # Read the whole file, so that it can be compressed and cached.
        response.direct_passthrough = False
        response.close()
        response.set_data(file.read_bytes())
        response.headers["Cache-Control"] = FOREVER if version == assets.version() else "no-cache"
        return response

    @app.after_request
    def add_page_version(response: Response) -> Response:
        """Let a page without a socket notice an upgrade. Its requests name their language."""
        # An answer from a cache would have an old version.
        if "lang" in request.args and not response.cache_control.max_age:
            response.headers["Quorumscope-Version"] = assets.page_version()
        return response

    @app.errorhandler(CannotBundle)
    def show_error(error: CannotBundle) -> Response:
        """Show a contributor what's wrong with a file. The usual error page would need the bundles."""
        return Response(str(error), 500, mimetype="text/plain")

    @app.template_global()
    def bundled(script: str) -> Markup:
        return Markup(assets.files()[BUNDLED + script].read_text(encoding="utf-8"))

    @app.context_processor
    def add_browsers() -> dict[str, object]:
        return {"oldest_browsers": OLDEST_BROWSERS}

    @app.url_defaults
    def add_version(endpoint: str, values: dict[str, object]) -> None:
        if endpoint == "static":
            values.setdefault("version", assets.version())
            if (bundled := f"{BUNDLED}{values.get('filename')}") in assets.files():
                values["filename"] = bundled

    app.config.update(COMPRESS_MIMETYPES=_COMPRESSED, COMPRESS_ALGORITHM=list(_ENCODINGS), COMPRESS_BR_LEVEL=5)
    Compress(app)


class StaticCache:
    """Middleware that caches responses that never change."""

    def __init__(self, app: WSGIApplication, assets: Assets) -> None:
        self._app = app
        self._assets = assets
        self._version = ""
        # Status, headers, and content, by encoding and path.
        self._cached: dict[str, dict[str, tuple[str, list[tuple[str, str]], bytes]]] = {}

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        path = environ.get("PATH_INFO", "")
        is_static_file = path.startswith(PREFIX) and environ["REQUEST_METHOD"] == "GET"
        if not is_static_file or any(environ.get(name) for name in _PARTIAL):
            return self._app(environ, start_response)
        # Any number of different headers ask for the same few encodings.
        encoding = best_encoding(environ.get("HTTP_ACCEPT_ENCODING", ""))
        answer = self._cached.get(encoding, {}).get(path)
        if answer is not None:
            status, headers, content = answer
            start_response(status, list(headers))
            # A memoryview isn't counted as this request's memory, because all requests share the content.
            return [cast(bytes, memoryview(content))]
        environ["HTTP_ACCEPT_ENCODING"] = encoding
        response = Response.from_app(self._app, environ, buffered=True)
        answer = status, headers, content = response.status, response.headers.to_wsgi_list(), response.get_data()
        if response.status_code == 200 and response.cache_control.immutable:
            self._add(path, encoding, answer)
        start_response(status, list(headers))
        return [content]

    def _add(self, path: str, encoding: str, answer: tuple[str, list[tuple[str, str]], bytes]) -> None:
        """Cache a response. A new version of the files empties the cache first."""
        version, _, name = path.removeprefix(PREFIX).partition("/")
        if version != self._version:
            self._version = version
            self._cached = {}
        if name in self._assets.files():
            self._cached.setdefault(encoding, {})[path] = answer


@lru_cache(maxsize=16)
def best_encoding(accepted: str) -> str:
    return parse_accept_header(accepted).best_match(_ENCODINGS) or "identity"
