"""What all requests share: their error codes, and the form of socket events and their answers.

A socket event has one object. Its acknowledgment is an answer such as ``Accepted``, or ``Rejected``.
"""

from typing import Any

import msgspec
from msgspec import Struct

from engine.model.outcomes import Refused, invalid
from webapp.i18n.catalog import ENGLISH, Language, sentence
from webapp.i18n.text_validation import clean, each_text

# The HTTP status of each error code that doesn't have 400. A code's sentence is ``refused.CODE`` in the catalog.
STATUSES: dict[str, int] = {}


def register_status(status: int, *codes: str) -> None:
    """Set the HTTP status of error codes. Raises ValueError if one has a status already."""
    if duplicates := STATUSES.keys() & codes:
        raise ValueError(f"these error codes exist already: {', '.join(sorted(duplicates))}")
    STATUSES.update(dict.fromkeys(codes, status))


def http_status(code: str) -> int:
    return STATUSES.get(code, 400)


register_status(403, "cross_site")
register_status(404, "unknown_node")
register_status(429, "too_fast", "too_much", "too_much_stored", "class_stored_too_much", "too_many_rooms")
register_status(500, "internal")
register_status(503, "restart_needed", "not_on_disk")
register_status(503, "not_stored", "disk_full", "disk_low", "busy", "memory_full", "took_too_long", "too_much_memory")


class SocketRequest(Struct, frozen=True, forbid_unknown_fields=True):
    @property
    def needs_disk(self) -> bool:
        """Whether the answer is a receipt, and so waits for the disk. Other changes follow within a second."""
        return False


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


class ErrorAnswer(Struct, frozen=True):
    """The answer to a refused HTTP request, or the last line of a stream that has failed."""

    error: Error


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


def parse[R: SocketRequest](request: type[R], args: tuple[Any, ...]) -> R:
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
