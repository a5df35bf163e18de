"""Answer what a page would fetch from a server, with the features' endpoints."""

import re
from collections.abc import Callable, Iterator
from io import BytesIO
from typing import TypeAlias
from urllib.parse import parse_qsl, unquote, urlsplit

import msgspec

from engine.outcomes import Refused
from webapp.lessons import endpoints as lessons
from webapp.rooms import endpoints as rooms
from webapp.rooms.jobs import StreamEmbed, StreamHistory, StreamPackedHistory
from webapp.server.endpoints import ApiCall, Attachment, JobStream, Route, error_body, translated
from webapp.server.errors import http_status
from webapp.server.jobs import Answer, Job, last_line, refusal_in
from webapp.static_site.browser.host import BrowserHost

# Gets each part of a response with an HTTP status. Only the first status counts.
Respond: TypeAlias = Callable[[int, str], None]

# Replaying a run with this many changes takes about a quarter of a second, much less than starting another Python.
SHORT_WORK_MAX = 20_000


def routes() -> Iterator[Route]:
    """Yield the endpoints of all features that work without a server. Most pages only need to import the first ones."""
    yield from rooms.endpoints.routes
    yield from lessons.endpoints.routes
    from webapp.challenges import endpoints as challenges
    from webapp.histories import endpoints as histories

    yield from challenges.endpoints.routes
    yield from histories.endpoints.routes


def _result(job: JobStream) -> Answer:
    return msgspec.json.decode(msgspec.json.encode(job.make_job().run(lambda _part: None)))


def fetch(host: BrowserHost, language: str, method: str, url: str, body: bytes, respond: Respond) -> str | None:
    """Answer a request for a path without its first slash.

    Returns:
        None, or a job that would delay the rooms. Then another worker must answer, with ``stream``.
    """
    parts = urlsplit(url)
    query = dict(parse_qsl(parts.query, keep_blank_values=True))
    call = ApiCall(host.parts, host.content.language(language), BytesIO(bytes(body)), _result)
    try:
        match _handle(call, method, f"/{unquote(parts.path)}", query):
            case JobStream(make_job):
                job = make_job()
                json = job.encode().decode()
                if not _is_short(host, job):
                    return json
                stream(host, language, json, respond)
            case Attachment(_, content):
                respond(200, content.decode())
            case value:
                respond(200, msgspec.json.encode(value).decode())
    except Refused as refused:
        respond(http_status(refused.code), error_body(refused, call.language).decode())
    return None


def _handle(call: ApiCall, method: str, path: str, query: dict[str, str]) -> object:
    for route in routes():
        pattern = re.sub(r"<\w+>", r"(?P\g<0>[^/]+)", re.escape(route.path))
        if route.method == method and (found := re.fullmatch(pattern, path)):
            return route.answer(call, query, found.groupdict())
    raise Refused("invalid", reason=f"{method} {path} needs a server")


def _is_short(host: BrowserHost, job: Job) -> bool:
    is_replay = isinstance(job, StreamHistory | StreamPackedHistory | StreamEmbed)
    return is_replay and all(room.run.work <= SHORT_WORK_MAX for room in host.rooms.loaded)


def stream(host: BrowserHost, language: str, job: str, respond: Respond) -> None:
    """Run a job, and respond with each line of its output."""

    def emit(answer: Answer) -> None:
        line = msgspec.json.encode(answer) + b"\n"
        refused = refusal_in(line)
        respond(
            http_status(refused.code) if refused else 200, translated(line, host.content.language(language)).decode()
        )

    emit(last_line(job.encode(), emit))
