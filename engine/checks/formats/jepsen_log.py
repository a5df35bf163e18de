"""Read the events in Jepsen's ``history.txt`` and ``jepsen.log``.

An event is a line with a process, a type, a function, a value, and maybe an error. In a log, it has a prefix, whose
form depends on the version and its settings:

    0   :invoke :read   nil
    INFO  jepsen.util - 0   :invoke :read   nil
    INFO [2023-01-30 20:00:09,733] jepsen worker 0 - jepsen.util 0  :invoke :read   nil
    2024-01-01 10:00:00,001{GMT}    INFO    [jepsen worker 0] jepsen.print: 0   :invoke :read   nil

Other log messages aren't events, and may have more lines, such as a stack trace. So may an event's error. But if
such a line resembles an event, or comes from the logger of events, a note says that it was skipped.
"""

import re
from collections.abc import Iterable, Iterator
from functools import lru_cache
from typing import Any

from engine.checks import HistoryError
from engine.checks.formats.edn import Keyword, read_forms
from engine.checks.formats.jepsen import KINDS, TYPES, Event
from engine.checks.history import Note, clipped

# Only text that is shorter than this goes into the cache, which keeps the cache small.
_CACHED_LENGTH = 30

_F = "|".join(KINDS)
_TYPE = "|".join(TYPES)
_LOGGER = re.compile(r"\bjepsen\.(?:util|print)\b[\]:]?+(?:[ \t]++-(?!\S))?+(?!\S)")
_EVENT = re.compile(r"[ \t]*+(?P<process>:?[^\s:]++)[ \t]++:(?P<type>\S++)[ \t]++:?(?P<f>\S++)[ \t]*+(?P<rest>.*)")
# An event after any prefix, or what's left of one.
EVENT_IN_LINE = re.compile(
    rf"""(?<!\S) (?: \d++ [ \t]++ :(?:{_TYPE}) [ \t]++ :                  # a numbered process, and any function
                  | \S++ [ \t]++ :(?:{_TYPE}) (?:\t: | [ \t]++ :(?:{_F})(?!\S))  # any process
                  | \S++ [ \t]++ :[\w-]++ [ \t]++ :(?:{_F}) [ \t]++ (?!:) )  # an unknown type""",
    re.VERBOSE,
)
_REMAINS = re.compile(rf"[ \t]*+(?:\d++(?:[ \t]++:|[ \t]*+$)|:(?:{_TYPE})(?:\t|[ ]++:(?:{_F})\b))")
# A type and a function, with any punctuation.
RESEMBLES_EVENT = re.compile(rf'\b(?:{_TYPE})\W{{1,9}}(?:f\W{{1,9}})?(?:{_F})\b|[:"]f\W{{1,9}}(?:{_F})\b')
# From here on, Jepsen prints its checkers' results, which quote events.
_ANALYSIS = re.compile(r"\bjepsen\.core\W++(?:Run complete|Analyzing|valid\?)")
_COLOR = re.compile(r"\x1b\[[0-9;]{0,20}m")
_LEVEL = re.compile(r"\b(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL)\b")
# The name of a logger, and the start of its message.
_MESSAGE = re.compile(r"(?<!\S)[a-z][\w-]*+\.[\w.$-]++(?::|[ \t]++-(?!\S)|[ \t]++\S)")


def events_in(lines: Iterable[tuple[int, str]], notes: list[Note]) -> Iterator[tuple[int, Event | HistoryError]]:
    """Yield the events in numbered lines, or an error for each damaged one. Add what else is odd to ``notes``."""
    scanner = _LogScanner()
    for number, line in lines:
        if event := scanner.scan(number, line):
            yield number, event

    if not scanner.is_log:
        # A history.txt has nothing but events.
        for number, line in scanner.stray_lines:
            yield number, _damaged(line)
    elif scanner.stray_lines:
        number, line = scanner.stray_lines[0]
        notes.append(Note("skipped_lines", {"count": len(scanner.stray_lines), "line": number, "value": clipped(line)}))
    if scanner.last_read:
        # No line break follows it, so it may have lost digits.
        number, line = scanner.last_read
        notes.append(Note("no_line_break", {"line": number, "value": clipped(line)}))


class _LogScanner:
    """Tells events from other lines, which depends on the lines before them.

    Attributes:
        is_log: Whether any line had the prefix of a logger.
        stray_lines: The skipped lines that may have been events, with their numbers.
        last_read: The latest line's number and event, if it ends with a number that a read returned.
    """

    def __init__(self) -> None:
        self.is_log = False
        self.stray_lines: list[tuple[int, str]] = []
        self.last_read: tuple[int, str] | None = None
        # The kind of prefix of the first event. A mix may be a second copy of the history.
        self._first_prefix: str | None = None
        # Whether the next line may continue a log message, or an event's error.
        self._may_continue = False
        self._is_in_analysis = False

    def scan(self, number: int, line: str) -> Event | HistoryError | None:
        """Return the event in the next line, an error if it's damaged, or None if the line is something else."""
        self.last_read = None
        if "\x1b" in line:
            line = _COLOR.sub("", line)
        if not line or line.isspace():
            return None

        logger = _LOGGER.search(line)
        start = logger.end() if logger else 0
        prefix, match = _find_event(line, start)
        if match:
            return self._accept(number, prefix, match)
        if _is_damaged(line, start) and (logger or not self._may_continue):
            return _damaged(line)
        self._skip(number, line, has_event_logger=bool(logger))
        return None

    def _resembles_event(self, line: str) -> bool:
        return not self._is_in_analysis and bool(RESEMBLES_EVENT.search(line))

    def _accept(self, number: int, prefix: str, match: re.Match[str]) -> Event | HistoryError:
        """Return the event that was found after a kind of prefix, or an error."""
        event, self._may_continue = _event(match)
        self._is_in_analysis = False
        if prefix != "none":
            self.is_log = True
        if match["type"] == "ok" and match["f"] in ("read", "get") and match["rest"].isdecimal():
            self.last_read = (number, match[0].strip())

        if self._first_prefix is None:
            self._first_prefix = prefix
        if prefix != self._first_prefix:
            return HistoryError("other_prefix", "", value=clipped(match[0].strip()))
        return event

    def _skip(self, number: int, line: str, has_event_logger: bool) -> None:
        """Pass over a line without an event. It's stray unless it's clearly another log message, or continues one."""
        if _ANALYSIS.search(line):
            self._is_in_analysis = True
        level = _LEVEL.search(line)
        if level and _MESSAGE.search(line):
            self.is_log = True
            self._may_continue = True
            is_harmless = not has_event_logger
        else:
            # Events are logged at this level, so the line may be what's left of one.
            has_info_level = level is not None and level[0] == "INFO"
            is_harmless = self._may_continue and not has_info_level

        if self._resembles_event(line) or not is_harmless:
            self.stray_lines.append((number, line.strip()))


def _find_event(line: str, start: int) -> tuple[str, re.Match[str] | None]:
    """Return the kind of prefix, and the event in a line. Jepsen's logger ends at ``start``, if that isn't 0."""
    for prefix, offset in (("none", 0), ("jepsen", start)):
        match = _EVENT.match(line, offset)
        if not match:
            continue
        if match["process"].isdecimal():
            return prefix, match
        # In a log, Jepsen's analysis prints maps, which have lines such as ":type :ok :f :read".
        if match["type"] in TYPES and match["process"].lstrip("{[(") != ":type":
            return prefix, match
    anywhere = EVENT_IN_LINE.search(line)
    return "other", _EVENT.match(line, anywhere.start()) if anywhere else None


def _is_damaged(line: str, start: int) -> bool:
    """Return True if a line has the remains of an event, or nothing after the prefix that ends at ``start``."""
    return not line[start:].strip() or bool(_REMAINS.match(line, start) or EVENT_IN_LINE.search(line))


def _damaged(text: str) -> HistoryError:
    return HistoryError("damaged_event", "", value=clipped(text.strip()))


def _event(match: re.Match[str]) -> tuple[Event | HistoryError, bool]:
    """Return an event, and whether the client's error message follows its value."""
    process, event_type, f, rest = match.groups()
    # The line was cut off, or two lines have become one.
    if not rest or EVENT_IN_LINE.search(rest):
        return _damaged(match[0]), False

    value, _, message = rest.partition("\t")
    try:
        event = {"process": _forms(process)[0], "type": Keyword(event_type), "f": Keyword(f)}
        if event_type in ("invoke", "ok"):
            event["value"], *extra_forms = _forms(value)
            if extra_forms:
                return _damaged(match[0]), False
            return event, bool(message)
    except HistoryError as error:
        # If the whole line is EDN, no bracket is missing: it has an event in a notation that we don't know.
        is_foreign = error.code == "not_edn" and _count_forms(match.string) > 0
        return HistoryError("unknown_format", "") if is_foreign else error, False
    # Only the values of invocations and successes have to be EDN. Anything but one form includes an error message.
    return event, bool(message) or _count_forms(value) != 1


def _count_forms(text: str) -> int:
    """Return the number of EDN forms in a text, or 0 if it isn't EDN."""
    try:
        return len(_forms(text))
    except HistoryError:
        return 0


def _forms(text: str) -> list[Any]:
    """Return the EDN forms in a text. Raises HistoryError if it isn't EDN, or has none."""
    forms = _cached_forms(text) if len(text) < _CACHED_LENGTH else _cached_forms.__wrapped__(text)
    if not forms:
        raise HistoryError("damaged_event", "", value=clipped(text))
    return forms


# Most tests only have a few different values.
@lru_cache(maxsize=4096)
def _cached_forms(text: str) -> list[Any]:
    return [form for _, form in read_forms(text)]
