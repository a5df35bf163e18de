"""HTTP responses: pages, JSON, streams of JSON lines, and errors."""

import hashlib
import sys
import zlib
from bisect import bisect_left
from collections.abc import Generator, Iterable, Iterator, Mapping
from functools import partial
from itertools import chain
from typing import Any, cast

import msgspec
from flask import Response, copy_current_request_context, render_template, request, url_for
from flask.typing import ResponseReturnValue
from markupsafe import escape
from werkzeug.exceptions import BadHost, HTTPException

from engine.model.outcomes import Refused
from webapp import __version__
from webapp.i18n.catalog import ENGLISH, Language, all_words, sentence
from webapp.i18n.languages import current_language
from webapp.server import CONNECTION
from webapp.server.endpoints import NDJSON, error_body, translated
from webapp.server.http.network import is_forwarded, shared_origin
from webapp.server.http.security import shared_address
from webapp.server.http.static_files import assets
from webapp.server.installation import RETRY_S, installation, restart_needed
from webapp.server.jobs import first
from webapp.server.jobs.plugins import described_protocols
from webapp.server.pieces import json_pieces
from webapp.server.requests import http_status
from webapp.server.site import PageTexts, site

# While ``webapp.static_site`` renders a page, the WSGI environment has what the templates need under this name.
SERVERLESS = "quorumscope.serverless"

# A larger response is streamed. Compressing this much takes a few milliseconds.
CHUNK_BYTES = 200_000

# What a stream holds between two of its chunks.
_COMPRESSOR_BYTES = 200_000
_PIECES_BYTES = 1_000_000


class JsonResponse[T](Response):
    """A response with a value as JSON. The page's types are generated from the views that return one."""

    default_mimetype = "application/json"

    def __init__(self, value: T) -> None:
        super().__init__(msgspec.json.encode(value))


def page(
    name: str, boot: Mapping[str, Any] = {}, *, script: str | None = None, may_show_console: bool = True, **values: Any
) -> str:
    """Render templates/NAME.html with these values. Browsers load its script and its texts in parallel.

    Args:
        boot: The initial data for the script.
        script: The script is static/js/SCRIPT_page.js. By default, it has the page's name.
        may_show_console: False leaves out the console's texts, even if the script can load the console.
    """
    script = script or name
    language = current_language()
    serverless = request.environ.get(SERVERLESS)
    boot = {**boot, **site().boot, "protocols": described_protocols(), "version": __version__}
    texts = texts_of(script, language)
    later_version = texts_of(script, language, may_show_console=may_show_console).version
    texts_url = partial(url_for, "server.texts", version=texts.version, language=language.code, script=script)
    return render_template(
        f"{name}.html",
        boot=boot,
        words=all_words(language),
        modules=assets.modules(f"js/{script}_page.js"),
        version=assets.page_version(),
        texts_url=texts_url(suffix="js"),
        later_texts_url=texts.later and texts_url(suffix="json", version=later_version),
        serverless=serverless,
        is_public=request.path[1:] in site().public_pages,
        public_url=public_url,
        shared_origin=None if serverless else shared_origin(),
        is_forwarded=not serverless and is_forwarded(),
        picture_url=_picture_url,
        **values,
    )


def public_url(path: str, language: Language = ENGLISH) -> str | None:
    """Return the full URL of a path below the site's own. Return None if a static site doesn't know its address."""
    if serverless := request.environ.get(SERVERLESS):
        return serverless["public_url"](path, language)
    return shared_address("server.robots", language).removesuffix("robots.txt") + path


def _picture_url(name: str) -> str | None:
    """Return the URL of a picture in static/, or None if there's none, as for a site's own lessons."""
    return url_for("static", filename=name) if name in assets.files() else None


def texts_of(script: str, language: Language, *, may_show_console: bool = True) -> PageTexts:
    """Return all texts that a page's script may ever need."""
    # The first request for a page reads all of its scripts.
    site().interrupts.yield_if_due()
    spelled = assets.code_prefixes(f"js/{script}_page.js")
    site().interrupts.yield_if_due()
    if not may_show_console:
        spelled = frozenset(code for code in spelled if not code.startswith(("console.", "terminal.")))
    spelled_at_start = assets.code_prefixes(f"js/{script}_page.js", at_start=True)
    if request.environ.get(SERVERLESS):
        # Each page then has one more script, for the engine in the browser.
        local = {code for code in assets.code_prefixes("js/static_site/serverless.js") if code.startswith("local.")}
        spelled |= local
        spelled_at_start |= local
    cache_key = (spelled, spelled_at_start, language.code)
    if cache_key not in site().texts:
        words = _starting_with(_needed_prefixes(spelled), all_words(language))
        # A topic stays together, because the page only reports a missing text if it lacks the whole topic.
        first_topics = {prefix.partition(".")[0] for prefix in _needed_prefixes(spelled_at_start)}
        first = {code: text for code, text in words.items() if _topic_of(code) in first_topics}
        later = {code: text for code, text in words.items() if code not in first}
        site().texts[cache_key] = PageTexts(
            version=hashlib.sha256(msgspec.json.encode([first, later])).hexdigest()[:12],
            first=b"window.quorumscopeWords = %b;\n" % msgspec.json.encode(first),
            later=msgspec.json.encode(later) if later else None,
        )
    return site().texts[cache_key]


def _starting_with(prefixes: Iterable[str], words: Mapping[str, str]) -> dict[str, str]:
    """Return the texts whose codes start with any of the prefixes. There are thousands of both."""
    codes = sorted(words)
    found = set()
    for prefix in prefixes:
        found.update(codes[bisect_left(codes, prefix) : bisect_left(codes, prefix + chr(sys.maxunicode))])
    return {code: text for code, text in words.items() if code in found}


def texts_url_of(script: str) -> str:
    """Return the URL of the texts for a second script, which a page only loads when it needs it."""
    language = current_language()
    version = texts_of(script, language).version
    return url_for("server.texts", version=version, language=language.code, script=script, suffix="js")


def _topic_of(code: str) -> str:
    """Return the first part of a code. The settings' help has none: it's long, and only read in their open groups."""
    return "" if code.startswith("setting.") and code.endswith(".means") else code.partition(".")[0]


def _needed_prefixes(spelled: frozenset[str]) -> tuple[str, ...]:
    """Return the starts of codes that a script spells out, and those of the texts that the server picks for it."""
    needed = tuple(spelled)
    for key, picked in site().picked_texts.items():
        if any(code.startswith(key) for code in spelled):
            needed += tuple(picked)
    return needed


def failed_page(error: HTTPException) -> ResponseReturnValue:
    code = error.code or 500
    if code == 500 and installation.check():
        return _restart_page()
    own_text = current_language().words.get(f"page.{code}")
    return message_page(own_text or sentence("page.other", {"code": code}, current_language()), code)


def refused_page(refused: Refused) -> ResponseReturnValue:
    """Show an error page, for example if a URL doesn't exist or has invalid parameters."""
    if installation.explained(refused).code == "restart_needed":
        return _restart_page()
    key = "page.404" if refused.code == "unknown_room" else f"page.{refused.code}"
    if key not in current_language().words:
        key = f"refused.{refused.code}"
    text = sentence(key, refused.facts | {"field": refused.field or "?"}, current_language())
    return *message_page(text, http_status(refused.code)), retry_after(refused)


def _restart_page() -> Response:
    """Say that the server needs a restart. The page uses no other files, because those may be gone."""
    if "text/html" not in request.headers.get("Accept", ""):
        return refusal(restart_needed())
    return Response(render_template("server/restart.html"), 503, {"Refresh": str(RETRY_S)})


def message_page(text: str, status: int) -> tuple[str, int]:
    # With an invalid host, Flask can't build the page's links.
    if isinstance(request.routing_exception, BadHost):
        return escape(text), status
    try:
        return render_template("server/error.html", words=current_language().words, text=text, modules=()), status
    except Refused:
        # Its style sheet is gone until the server is restarted.
        return escape(text), status


def refusal(refused: Refused, language: Language | None = None) -> Response:
    """Return an error as ``{"error": {code, sentence, field}}``, with the matching status.

    Args:
        language: By default, the language of the current request.
    """
    refused = installation.explained(refused)
    content = error_body(refused, language or current_language())
    return Response(content, http_status(refused.code), retry_after(refused), mimetype="application/json")


def retry_after(refused: Refused) -> dict[str, str]:
    """Return the ``Retry-After`` header if it's known when to try again."""
    return {"Retry-After": str(refused.facts["retry_s"])} if "retry_s" in refused.facts else {}


def large_json[T](value: T) -> JsonResponse[T]:
    """Return JSON like ``large``. Its long lists should be ``lazy``."""
    return cast(JsonResponse[T], large(json_pieces(value), "application/json"))


def large(pieces: Iterator[bytes], mimetype: str, held_bytes: int = 0) -> Response:
    """Return a response of any size. Beyond its first chunk, it's only computed as fast as the client reads it.

    A client can take forever, so ``pieces`` should hold little between two of them, apart from ``held_bytes``. If it
    raises an error after the first chunk, the connection breaks, so the client knows that the response is incomplete.
    """
    first_chunk = _chunk(pieces)
    if len(first_chunk) < CHUNK_BYTES:
        return Response(first_chunk, mimetype=mimetype)

    if connection := request.environ.get(CONNECTION):
        connection.stream_bytes = _COMPRESSOR_BYTES + _PIECES_BYTES + held_bytes

    @copy_current_request_context
    def next_chunk() -> bytes:
        with site().long_work.turn(can_stop=False):
            return _chunk(pieces)

    # Unlike a list, an iterator releases its values at its end.
    chunks = chain(iter([first_chunk]), iter(next_chunk, b""))
    if mimetype != "application/json" or request.accept_encodings.quality("gzip") == 0:
        # Otherwise, Flask-Compress may choose Brotli, which holds megabytes for each unread response.
        request.environ.pop("HTTP_ACCEPT_ENCODING", None)
        return Response(chunks, mimetype=mimetype)
    return Response(_zipped(chunks), headers={"Content-Encoding": "gzip"}, mimetype=mimetype)


def _chunk(pieces: Iterator[bytes]) -> bytes:
    chunk = bytearray()
    for piece in pieces:
        chunk += piece
        if len(chunk) >= CHUNK_BYTES:
            break
    return bytes(chunk)


def download(response: Response, filename: str) -> Response:
    """Return the response as a file to save."""
    response.headers.set("Content-Disposition", "attachment", filename=filename)
    return response


def no_store(response: Response) -> Response:
    """Keep a response out of caches, so the next person at this computer can't go back to it."""
    response.headers["Cache-Control"] = "no-store"
    return response


def stream(lines: Generator[bytes]) -> Response:
    """Stream a job's output as it arrives. If the client disconnects, the job stops. Raises Refused."""
    language = current_language()
    connection = request.environ.get(CONNECTION)

    def counted(line: bytes) -> bytes:
        if connection:
            connection.stream_bytes = _COMPRESSOR_BYTES + 2 * len(line)
        return translated(line, language)

    # Unlike a list, an iterator releases its values at its end.
    body = map(counted, chain(iter([first(lines)]), lines))
    accepts_gzip = request.accept_encodings.quality("gzip") > 0
    response = Response(_zipped(body) if accepts_gzip else body, mimetype=NDJSON)
    response.call_on_close(lines.close)
    # Keep proxies from buffering the lines.
    response.headers["X-Accel-Buffering"] = "no"
    response.vary.add("Accept-Encoding")
    if accepts_gzip:
        response.headers["Content-Encoding"] = "gzip"
    return no_store(response)


def _zipped(lines: Iterable[bytes]) -> Iterator[bytes]:
    """Compress the lines, but flush after each one, so that it's sent immediately."""
    compressor = zlib.compressobj(wbits=zlib.MAX_WBITS | 16)
    for line in lines:
        yield compressor.compress(line) + compressor.flush(zlib.Z_SYNC_FLUSH)
    yield compressor.flush()
