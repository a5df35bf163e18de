"""Answer what a page would fetch from a server, with the endpoints of ``webapp.api``."""

import re
from collections.abc import Callable
from typing import Any, TypeAlias
from urllib.parse import parse_qsl, unquote, urlsplit

import msgspec

from engine.outcomes import Refused
from webapp.rooms.jobs import StreamEmbed, StreamHistory, StreamPackedHistory
from webapp.server.endpoints import Attachment, JobStream, error_body, parse_query, translated
from webapp.server.errors import HTTP_STATUS
from webapp.server.jobs import Answer, Job, last_line, refusal_in
from webapp.server.routes import ROUTES
from webapp.static_site.browser.host import BrowserHost

# Gets each part of a response with an HTTP status. Only the first status counts.
Respond: TypeAlias = Callable[[int, str], None]

# Replaying a run with this many changes takes about a quarter of a second, much less than starting another Python.
SHORT_WORK_MAX = 20_000


class _Call:
    """An ``ApiCall``."""

    def __init__(self, host: BrowserHost, language: str, body: bytes) -> None:
        self.rooms = host.rooms
        self.language = host.content.language(language)
        self.log = lambda room, until_us=None: host.rooms.log(room, until_us)
        self._body = body

    def body(self, bytes_max: int, too_long: Refused) -> bytes:
        if len(self._body) > bytes_max:
            raise too_long
        return self._body

    def result(self, job: JobStream) -> dict[str, Any]:
        return msgspec.json.decode(msgspec.json.encode({"done": True} | job.make_job().run(lambda _part: None)))


def fetch(host: BrowserHost, language: str, method: str, url: str, body: bytes, respond: Respond) -> str | None:
    """Answer a request for a path without its first slash.

    Returns:
        None, or a job that would delay the rooms. Then another worker must answer, with ``stream``.
    """
    parts = urlsplit(url)
    query = dict(parse_qsl(parts.query, keep_blank_values=True))
    call = _Call(host, language, bytes(body))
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
        respond(HTTP_STATUS[refused.code], error_body(refused, call.language).decode())
    return None


def _handle(call: _Call, method: str, path: str, query: dict[str, str]) -> object:
    for route in ROUTES:
        pattern = re.sub(r"<\w+>", r"(?P\g<0>[^/]+)", re.escape(route.path))
        if route.method == method and (found := re.fullmatch(pattern, path)):
            return route.handler(call, parse_query(query, route.arguments), **found.groupdict())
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
            HTTP_STATUS[refused.code] if refused else 200, translated(line, host.content.language(language)).decode()
        )

    emit(last_line(job.encode(), emit))
