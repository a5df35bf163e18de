"""HTTP endpoints that work both with and without a server, so they don't use Flask. See docs/reference/http.md."""

from collections.abc import Callable, Mapping
from enum import Flag, auto
from typing import IO, Any

import msgspec
from msgspec import Raw, Struct

from engine.model.outcomes import Refused, invalid, validated
from webapp.i18n.catalog import LANG, Language
from webapp.server.jobs import DONE, Answer, Job, refusal_in
from webapp.server.policy import Policy
from webapp.server.requests import ErrorAnswer, rejected

NDJSON = "application/x-ndjson"

JSON_BYTES_MAX = 4_000


class Arguments(Struct, frozen=True, forbid_unknown_fields=True):
    """Query parameters. Times are in microseconds of virtual time."""


class Parts:
    """The objects that features share, by their type: ``parts[Rooms]``."""

    def __init__(self) -> None:
        self._parts: dict[type, Any] = {}

    def add[T](self, part: T) -> T:
        self._parts[type(part)] = part
        return part

    def __getitem__[T](self, kind: type[T]) -> T:
        return self._parts[kind]

    def __contains__(self, kind: type) -> bool:
        return kind in self._parts


class Cost(Flag):
    """What a request costs the server, beyond the usual. This decides which limits apply."""

    LONG = auto()  # It can keep the server's own process busy, so visitors take turns.


def costs[F: Callable[..., object]](cost: Cost) -> Callable[[F], F]:
    """Return a decorator that marks a view, or the handler of an endpoint."""

    def mark(view: F) -> F:
        view.cost = cost  # type: ignore[attr-defined]
        return view

    return mark


class JobStream[J: Job](Struct, frozen=True):
    """A job's output as lines of JSON. If the client stops reading, the job stops.

    ``make_job`` is called when the job can start, so that waiting jobs need no memory. It may raise Refused. If a job
    ``is_short``, it takes a few seconds at most, whatever its input is, and never waits for long ones.
    """

    make_job: Callable[[], J]
    is_short: bool = False


class Attachment(Struct, frozen=True):
    """A file to save."""

    name: str
    content: bytes
    media_type: str = NDJSON


class ApiCall(Struct, frozen=True):
    """A request to an endpoint, and what the server or the browser's worker offers for answering it.

    Attributes:
        result: Runs a job whose output is a single line, and returns it. Raises Refused. Without a server, all rooms
            wait for it. So return a ``JobStream`` for a job that can take long.
        token: The request's access token, or "".
    """

    parts: Parts
    policy: Policy[Any]
    language: Language
    stream: IO[bytes]
    result: Callable[[JobStream], Answer]
    token: str = ""

    def body(self, bytes_max: int, too_long: Refused) -> bytes:
        """Return the request's body. Raises ``too_long``."""
        content = self.stream.read(bytes_max + 1)
        if len(content) > bytes_max:
            # A copy, because the traceback and this variable would keep each other, and the body, in memory.
            raise Refused(too_long.code, too_long.field, **too_long.facts)
        return content


class Route(Struct, frozen=True):
    """An endpoint. Each ``<name>`` in its path stands for one segment."""

    method: str
    path: str
    handler: Callable[..., object]
    arguments: type[Struct]
    json: type[Struct] | None

    def answer(self, call: ApiCall, query: Mapping[str, str], segments: Mapping[str, str]) -> object:
        """Parse a request, and return what the handler returns. Raises Refused."""
        parsed = parse_query(query, self.arguments)
        if self.json is not None:
            too_long = Refused("invalid", reason=f"Expected at most {JSON_BYTES_MAX} bytes")
            parsed = parse_json(call.body(JSON_BYTES_MAX, too_long), self.json)
        return self.handler(call, parsed, **segments)


class Endpoints:
    """A feature's endpoints."""

    def __init__(self) -> None:
        self.routes: list[Route] = []

    def route[F: Callable[..., object]](
        self, method: str, path: str, arguments: type[Struct] = Arguments, *, json: type[Struct] | None = None
    ) -> Callable[[F], F]:
        """Return a decorator that adds an endpoint.

        Its handler gets an ``ApiCall``, the ``json`` body or else the URL's ``arguments``, and the path's segments by
        name. It returns a ``JobStream``, an ``Attachment``, or a struct to send as JSON. It may raise Refused.
        The page's types are generated from its return type, such as ``JobStream[PlayAttack]``.
        """

        def add(handler: F) -> F:
            self.routes.append(Route(method, path, handler, arguments, json))
            return handler

        return add


def parse_query[A: Struct](query: Mapping[str, str], form: type[A]) -> A:
    """Parse URL parameters, except for the language. Raises Refused("invalid") with the invalid one."""
    return validated({name: value for name, value in query.items() if name != LANG}, form, strict=False)


def parse_json[A: Struct](content: bytes, form: type[A]) -> A:
    """Parse a request's body. Raises Refused("invalid")."""
    try:
        return msgspec.json.decode(content, type=form)
    except msgspec.ValidationError as error:
        raise invalid(error) from None
    except (msgspec.DecodeError, RecursionError) as error:
        raise Refused("invalid", reason=str(error)) from None


def error_body(refused: Refused, language: Language) -> bytes:
    """Return an error as ``{"error": {code, sentence, field}}``."""
    return msgspec.json.encode(ErrorAnswer(rejected(refused, language).error))


def translated(line: bytes, language: Language) -> bytes:
    """Return a line of a job's output, with its error or its run's title in a language."""
    if refused := refusal_in(line):
        return error_body(refused, language) + b"\n"
    if not line.startswith(DONE):
        return line
    # The values can be large, so only look at the names first.
    fields = msgspec.json.decode(line, type=dict[str, Raw])
    if "scenario" not in fields or "title" not in fields:
        return line
    run = msgspec.json.decode(line)
    run["title"] = language.title(run["scenario"], run["title"])
    return msgspec.json.encode(run) + b"\n"
