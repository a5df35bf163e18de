"""HTTP responses that aren't pages: JSON, streams of JSON lines, and errors."""

import zlib
from collections.abc import Generator, Iterable, Iterator
from itertools import chain

import msgspec
from flask import Response, request

from engine.outcomes import Refused
from webapp.i18n.catalog import Language
from webapp.i18n.languages import current_language
from webapp.server.endpoints import NDJSON, error_body, translated
from webapp.server.errors import http_status
from webapp.server.jobs import first


def refusal(refused: Refused, language: Language | None = None) -> Response:
    """Return an error as ``{"error": {code, sentence, field}}``, with the matching status.

    Args:
        language: By default, the language of the current request.
    """
    content = error_body(refused, language or current_language())
    return Response(content, http_status(refused.code), retry_after(refused), mimetype="application/json")


def retry_after(refused: Refused) -> dict[str, str]:
    """Return the ``Retry-After`` header if it's known when to try again."""
    return {"Retry-After": str(refused.facts["retry_s"])} if "retry_s" in refused.facts else {}


def json(value: object) -> Response:
    return Response(msgspec.json.encode(value), mimetype="application/json")


def download(response: Response, filename: str) -> Response:
    """Return the response as a file to save."""
    response.headers.set("Content-Disposition", "attachment", filename=filename)
    return response


def no_store(response: Response) -> Response:
    """Keep a response out of caches, so the next person at this computer can't go back to it."""
    response.headers["Cache-Control"] = "no-store"
    return response


def stream(lines: Generator[bytes, None, None]) -> Response:
    """Stream a job's output as it arrives. If the client disconnects, the job stops. Raises Refused."""
    language = current_language()
    body = (translated(line, language) for line in chain([first(lines)], lines))
    zipped = request.accept_encodings.quality("gzip") > 0
    response = Response(_zipped(body) if zipped else body, mimetype=NDJSON)
    response.call_on_close(lines.close)
    # Keep proxies from buffering the lines.
    response.headers["X-Accel-Buffering"] = "no"
    response.vary.add("Accept-Encoding")
    if zipped:
        response.headers["Content-Encoding"] = "gzip"
    return no_store(response)


def _zipped(lines: Iterable[bytes]) -> Iterator[bytes]:
    """Compress the lines, but flush after each one, so that it's sent immediately."""
    compressor = zlib.compressobj(wbits=zlib.MAX_WBITS | 16)
    for line in lines:
        yield compressor.compress(line) + compressor.flush(zlib.Z_SYNC_FLUSH)
    yield compressor.flush()
