"""Render and compress a page once, if it's the same for everyone. Those are the pages that a static site has, too."""

from collections.abc import Hashable
from dataclasses import dataclass

from flask import Response, g, request

from webapp.paths import DOCS
from webapp.server.http.network import is_forwarded, shared_origin
from webapp.server.http.responses import SERVERLESS
from webapp.server.http.static_files import assets, best_encoding
from webapp.server.site import site

# Enough for all compressed pages in two languages. A visitor can invent any number of addresses for one page.
CACHED_BYTES_MAX = 8_000_000
_BYTES_PER_PAGE = 2_000

# Like the site's listed pages, these only depend on their address, and on the files of the installation.
_FILES = ("docs.file", "server.texts", "player.element")

# Only these are cached. The other headers are added to each response later.
_KEPT_HEADERS = ("Content-Type", "Content-Encoding", "Content-Disposition", "Cache-Control", "ETag", "Last-Modified")


@dataclass(frozen=True)
class _Page:
    content: bytes
    headers: dict[str, str]
    inline_scripts: list[str]
    size: int


class PageCache:
    """The pages that were requested last. It replaces only their views, so all checks and limits still apply."""

    def __init__(self) -> None:
        # The most recently used one is last.
        self._pages: dict[Hashable, _Page] = {}
        self.size = 0

    def answer(self) -> Response | None:
        """Return the response to the current request, or None if its view has to run."""
        if not _is_unchanging():
            return None
        key = _key()
        page = self._pages.pop(key, None)
        if page is None:
            g.page_key = key
            return None
        self._pages[key] = page
        g.inline_scripts = page.inline_scripts
        response = Response(page.content, headers=page.headers)
        response.make_conditional(request)
        return response

    def keep(self, response: Response) -> None:
        """Remember the finished response to the current request, if ``answer`` has missed it."""
        if "page_key" not in g or g.page_key in self._pages or response.status_code != 200:
            return
        content = response.get_data()
        headers = {name: response.headers[name] for name in _KEPT_HEADERS if name in response.headers}
        size = len(content) + len(request.url) + _BYTES_PER_PAGE
        self._pages[g.page_key] = _Page(content, headers, g.get("inline_scripts", []), size)
        self.size += size
        while self.size > CACHED_BYTES_MAX:
            self.size -= self._pages.pop(next(iter(self._pages))).size


def _is_unchanging() -> bool:
    if request.method not in ("GET", "HEAD") or SERVERLESS in request.environ:
        return False
    path = request.path[1:]
    return request.endpoint in _FILES or path in site().public_pages or path in site().unlinked_pages


def _key() -> Hashable:
    """Return everything that can make a difference to a page."""
    encoding = best_encoding(request.headers.get("Accept-Encoding", ""))
    # Otherwise, Flask-Compress could understand an odd header differently.
    request.environ["HTTP_ACCEPT_ENCODING"] = encoding
    # `make run` builds the docs while the server is already running.
    docs_index = DOCS / "search.json"
    docs_version = docs_index.is_file() and docs_index.stat().st_mtime_ns
    origin = shared_origin(), is_forwarded()
    return request.url, encoding, assets.version(), docs_version, origin, g.get("is_in_platform")
