"""What an HTTP endpoint gets, and what it returns."""

from collections.abc import Callable, Mapping
from typing import Any, Literal, Protocol, TypeVar

import msgspec
from msgspec import Struct

from engine.outcomes import Refused, invalid
from engine.units import Us
from webapp.i18n.catalog import LANG, Language
from webapp.rooms.registry import Rooms
from webapp.server.jobs import Job, refusal_in
from webapp.server.protocol import rejected
from webapp.store.log_store import Entry, RoomRow

NDJSON = "application/x-ndjson"

JOB_BYTES_MAX = 4_000

A = TypeVar("A", bound=Struct)


class Arguments(Struct, frozen=True, forbid_unknown_fields=True):
    """Query parameters. Times are in microseconds of virtual time."""


class ApiCall(Protocol):
    """A request to an endpoint, and what the server or the worker offers for answering it."""

    rooms: Rooms
    language: Language

    def body(self, bytes_max: int, too_long: Refused) -> bytes:
        """Return the request's body. Raises ``too_long``."""

    def log(self, room: str, until_us: Us | None = None) -> tuple[RoomRow, list[Entry]]:
        """Return a room and its log, up to a time or until now.

        Raises:
            Refused: The room does not exist, or belongs to a class that the request has no access to.
        """

    def result(self, job: "JobStream") -> dict[str, Any]:
        """Run a job whose output is a single line, and return it. Raises Refused.

        Without a server, all rooms wait for it. So return a ``JobStream`` for a job that can take long.
        """


class JobStream(Struct, frozen=True):
    """A job's output as lines of JSON. If the client stops reading, the job stops.

    ``make_job`` is called when the job can start, so that waiting jobs need no memory. It may raise Refused. If a job
    ``is_short``, it takes a few seconds at most, whatever its input is, and never waits for long ones.
    """

    make_job: Callable[[], Job]
    is_short: bool = False


class Attachment(Struct, frozen=True):
    """A file of JSON lines to save."""

    name: str
    content: bytes


class Route(Struct, frozen=True):
    """An endpoint.

    Attributes:
        path: Each ``<name>`` stands for one segment.
        handler: Gets an ``ApiCall``, the ``arguments``, and the segments by name. It returns a ``JobStream``, an
            ``Attachment``, or any other value to send as JSON. It may raise Refused.
    """

    method: Literal["GET", "POST"]
    path: str
    handler: Callable[..., object]
    arguments: type[Struct] = Arguments


def parse_query(query: Mapping[str, str], form: type[A]) -> A:
    """Parse URL parameters, except for the language. Raises Refused("invalid") with the invalid one."""
    try:
        return msgspec.convert({name: value for name, value in query.items() if name != LANG}, form, strict=False)
    except msgspec.ValidationError as error:
        raise invalid(error) from None


def parse_json(content: bytes, form: type[A]) -> A:
    """Parse a request's body. Raises Refused("invalid")."""
    try:
        return msgspec.json.decode(content, type=form)
    except msgspec.ValidationError as error:
        raise invalid(error) from None
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
        raise Refused("invalid", reason=str(error)) from None


def posted_job(call: ApiCall, form: type[Job], *, is_short: bool = False) -> JobStream:
    """Stream the job that the request body describes. Raises Refused("invalid")."""
    too_long = Refused("invalid", reason=f"Expected at most {JOB_BYTES_MAX} bytes")
    job = parse_json(call.body(JOB_BYTES_MAX, too_long), form)
    return JobStream(lambda: job, is_short)


def error_body(refused: Refused, language: Language) -> bytes:
    """Return an error as ``{"error": {code, sentence, field}}``."""
    return msgspec.json.encode({"error": rejected(refused, language).error})


def translated(line: bytes, language: Language) -> bytes:
    """Return a line of a job's output, with its error or its run's title in a language."""
    if refused := refusal_in(line):
        return error_body(refused, language) + b"\n"
    if line.startswith(b'{"done"') and b'"title"' in line:
        run = msgspec.json.decode(line)
        if {"scenario", "title"} <= run.keys():
            run["title"] = language.title(run["scenario"], run["title"])
        return msgspec.json.encode(run) + b"\n"
    return line
