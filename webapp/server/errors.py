"""The reasons why the server refuses requests, each with a code. Features register their own."""

from collections.abc import Mapping

from engine.outcomes import REFUSALS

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
