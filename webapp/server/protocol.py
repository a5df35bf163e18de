"""What all requests share: their error codes, and the form of socket events and their answers.

A socket event has one object. Its acknowledgment is an answer such as ``Accepted``, or ``Rejected``.
"""

from collections.abc import Mapping
from typing import Any, TypeVar

import msgspec
from msgspec import Struct

from engine.outcomes import REFUSALS, Refused, invalid
from webapp.i18n.catalog import ENGLISH, Language, sentence
from webapp.i18n.text_validation import clean, each_text

# The HTTP status and the meaning of each code. Most of the engine's codes are about invalid commands.
ERRORS = {code: (404 if code == "unknown_node" else 400, meaning) for code, meaning in REFUSALS.items()}
ERRORS |= {
    "malformed": (400, "The message is not a valid packet of the protocol."),
    "unknown_event": (400, "The server has no event with this name."),
    "wrong_worker": (
        400,
        "Another process serves this room or class. Connect again, with its ID as the query parameter `at`.",
    ),
    "not_stored": (503, "The command could not be stored, so it was not applied."),
    "disk_full": (503, "The server's disk is full. The command was not stored, so it was not applied."),
    "disk_low": (503, "The server has little disk space left, so it creates nothing new. Existing rooms still work."),
    "busy": (503, "Too many calculations are waiting. This one was not started."),
    "took_too_long": (503, "The calculation exceeded its time limit and was stopped."),
    "canceled": (400, "The client closed its connection, so the calculation was stopped."),
    "too_much_memory": (503, "The calculation exceeded its memory limit and was stopped."),
    "empty_text": (400, "The text is empty."),
    "long_text": (400, "The text is too long."),
    "hidden_text": (400, "The text contains characters that are invisible or change the text around them."),
    "name_characters": (400, "A name can contain only letters, digits, spaces, and a few punctuation marks."),
    "other_host": (400, "The request is for another host than the site's address."),
    "cross_site": (403, "The request comes from a page on another site."),
    "too_many_connections": (429, "The IP address has reached its limit of open connections."),
    "too_fast": (429, "The connection has exceeded its limit of requests."),
    "too_much": (429, "The connection has exceeded its limit of bytes."),
    "too_fast_together": (429, "All connections of the IP address together have exceeded their limit of requests."),
    "too_many_requests": (429, "The IP address has exceeded its limit of HTTP requests."),
    "too_many_rooms": (429, "The IP address has exceeded its limit of new rooms, classes, and recordings."),
    "too_much_stored": (429, "The IP address has exceeded its limit of stored bytes."),
    "internal": (500, "The server had an internal error. Its log has the details."),
}


def register_errors(errors: Mapping[str, tuple[int, str]]) -> None:
    """Add a feature's codes, each with its HTTP status and its meaning. Raises ValueError if one exists already."""
    if taken := errors.keys() & ERRORS.keys():
        raise ValueError(f"these error codes exist already: {', '.join(sorted(taken))}")
    ERRORS.update(errors)


def http_status(code: str) -> int:
    return ERRORS[code][0]


class SocketRequest(Struct, frozen=True, forbid_unknown_fields=True):
    pass


class Error(Struct, frozen=True):
    """The reason for a refusal.

    - `code`: One of the codes under “Refusals”.
    - `sentence`: A message for the user.
    - `field`: The invalid field, or null if it is not about a single one.
    - `retry_s`: How many seconds to wait before you try again.
    """

    code: str
    sentence: str
    field: str | None = None
    retry_s: int | None = None


class Rejected(Struct, frozen=True):
    """The answer to a refused request. Nothing has changed."""

    error: Error
    accepted: bool = False


class Reconnect(Struct, frozen=True):
    """Event `reconnect`: reconnect after `in_ms` milliseconds, then join the same room.

    Another process has the room now, or this one is about to stop. If there is an `at`, send it as the parameter `at`
    in the URL of the new connection.
    """

    in_ms: int
    at: str | None = None


class Done(Struct, frozen=True):
    """The answer to `class`. If you requested an access token, it is in `token`."""

    token: str | None = None
    accepted: bool = True


R = TypeVar("R", bound=SocketRequest)


def parse(request: type[R], args: tuple[Any, ...]) -> R:
    """Parse the arguments of an event, with each text on one line.

    Raises Refused with the field: invalid, or hidden_text if others couldn't see what someone typed.
    """
    if len(args) != 1 or not isinstance(args[0], dict):
        raise Refused("invalid", reason="expected exactly one object")
    try:
        # Check the form first, because it limits how deeply values are nested.
        parsed = msgspec.convert(args[0], request)
        cleaned = each_text(args[0], clean)
        return parsed if cleaned == args[0] else msgspec.convert(cleaned, request)
    except msgspec.ValidationError as error:
        raise invalid(error) from None


def rejected(refused: Refused, language: Language = ENGLISH) -> Rejected:
    text = sentence(f"refused.{refused.code}", refused.facts, language)
    retry_s = refused.facts.get("retry_s")
    return Rejected(Error(refused.code, text, refused.field, retry_s if isinstance(retry_s, int) else None))
