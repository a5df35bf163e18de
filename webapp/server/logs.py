"""Write the log to standard error, without any personal data.

Logs never contain addresses, names, access tokens, join codes, or the IDs of rooms and classes. Messages from other
libraries are logged without their arguments, and most exceptions only with their type and location.
"""

import logging
import sys
import time
import traceback
from collections import Counter
from collections.abc import Callable, Iterator
from typing import Any

import msgspec

from webapp.settings import SETTINGS, LogStyle, ServerSettings

# How often to log the same event. In between, it's only counted.
EVERY_S = 60.0

# Python creates the messages of these exceptions from types and names in the code. Other messages may contain user
# input.
_SAFE_ERRORS = (ArithmeticError, AttributeError, ImportError, MemoryError, NameError, RecursionError, TypeError)

_OURS = ("webapp", "engine")


def configure(style: LogStyle) -> None:
    """Log everything to standard error in this style."""
    handler = logging.StreamHandler(sys.stderr)
    handler.setFormatter(_JsonFormatter() if style == "json" else _PlainFormatter())
    logging.basicConfig(level=logging.ERROR, handlers=[handler], force=True)
    for name in _OURS:
        logging.getLogger(name).setLevel(logging.INFO)
    # These log single connections with their addresses. Errors in our own code have their own log messages.
    for name in ("engineio", "socketio", "eventlet.wsgi", "werkzeug"):
        logging.getLogger(name).setLevel(logging.CRITICAL)


def emit(log: logging.Logger, event: str, level: int = logging.INFO, **facts: Any) -> None:
    """Log an event with its facts, which must not contain personal data."""
    log.log(level, event, extra={"facts": facts})


def changed_settings(settings: ServerSettings) -> dict[str, Any]:
    """Return the settings that differ from their defaults. Secrets appear only as “set”."""
    default = ServerSettings()
    return {
        field: "set" if setting.secret else str(getattr(settings, field))
        for field, setting in SETTINGS.items()
        if getattr(settings, field) != getattr(default, field) and field != "port"
    }


class Throttled:
    """A log for frequent events: the first one is logged immediately, then a count once a minute."""

    def __init__(self, log: logging.Logger, event: str, clock: Callable[[], float] = time.monotonic) -> None:
        self._log = log
        self._event = event
        self._clock = clock
        self._counts: Counter[str] = Counter()
        self._logged_s: dict[str, float] = {}

    def count(self, code: str) -> None:
        """Count an event, and log it if it's time. ``code`` must be from a small fixed set."""
        self._counts[code] += 1
        now_s = self._clock()
        if now_s - self._logged_s.get(code, -EVERY_S) >= EVERY_S:
            self._logged_s[code] = now_s
            emit(self._log, self._event, logging.WARNING, code=code, times=self._counts.pop(code))


def _fields(record: logging.LogRecord) -> dict[str, Any]:
    """Return what to log: the time, level, event, and facts, and the traceback of an exception."""
    seconds = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(record.created))
    fields = {
        "time": f"{seconds}.{int(record.msecs):03}Z",
        "level": record.levelname.lower(),
        "event": record.getMessage() if record.name.partition(".")[0] in _OURS else str(record.msg),
        **getattr(record, "facts", {}),
    }
    if record.exc_info and record.exc_info[1]:
        fields["traceback"] = "".join(_traceback(record.exc_info[1])).rstrip()
    return fields


def _traceback(error: BaseException) -> Iterator[str]:
    """Yield a traceback in Python's format, without messages that may contain user input."""
    cause = error.__cause__ or (None if error.__suppress_context__ else error.__context__)
    if cause is not None:
        yield from _traceback(cause)
        yield "\nwhich led to:\n\n"
    yield "Traceback (most recent call last):\n"
    yield from traceback.format_tb(error.__traceback__)
    message = None
    if isinstance(error, OSError):
        message = error.strerror
    elif isinstance(error, _SAFE_ERRORS):
        message = error
    yield f"{type(error).__name__}: {message}\n" if message else f"{type(error).__name__}\n"


class _JsonFormatter(logging.Formatter):
    def format(self, record: logging.LogRecord) -> str:
        return msgspec.json.encode(_fields(record), enc_hook=str).decode()


class _PlainFormatter(logging.Formatter):
    def format(self, record: logging.LogRecord) -> str:
        fields = _fields(record)
        trace = fields.pop("traceback", None)
        line = " ".join([fields.pop("time"), fields.pop("level"), fields.pop("event")])
        line += "".join(f" {name}={_quoted(str(value))}" for name, value in fields.items())
        return line if trace is None else f"{line}\n{trace}"


def _quoted(text: str) -> str:
    return repr(text) if not text or any(character.isspace() for character in text) else text


def format_warnings() -> None:
    """Give warnings the plain format, in commands that don't call ``configure``."""
    if logging.lastResort is not None:
        logging.lastResort.setFormatter(_PlainFormatter())
