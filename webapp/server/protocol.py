"""What all socket events share.

A request is a Socket.IO event with one object. Its acknowledgment is an answer such as ``Accepted``, or ``Rejected``.
"""

from typing import Any, TypeVar

import msgspec
from msgspec import Struct

from engine.outcomes import Refused, invalid
from webapp.i18n.catalog import ENGLISH, Language, sentence
from webapp.i18n.text_validation import clean, each_text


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
