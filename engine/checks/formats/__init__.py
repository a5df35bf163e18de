"""Read histories from other tools. The content of a file decides which format it is, not its name.

No reader skips anything silently. It understands a line, knows that it isn't an operation, or reports it: as an error,
or as a note on the history.
"""

import re
from collections.abc import Iterable, Iterator
from io import StringIO
from typing import TypeAlias

import msgspec

from engine.checks import History, HistoryError, from_json
from engine.checks.formats.drawing import read_drawings
from engine.checks.formats.jepsen import TYPES, events_in_edn, history_of_events
from engine.checks.formats.jepsen_log import EVENT_IN_LINE, RESEMBLES_EVENT, events_in
from engine.checks.formats.porcupine import read_picture
from engine.checks.history import DIGITS_MAX, Note, WriteId, json_error

# The line of a history or an error, and the history or the reason why it can't be read.
Found: TypeAlias = tuple[int, History | HistoryError]

_JSON = re.compile(r'[\[{][\[{\s]*+"')
_EDN_SPACE = r"(?:[\s,]++|;.*+)*+"
# Brackets, comments, and tags, and then the start of an event: a map, or a vector such as [0 :invoke :read nil].
_EDN_MAP = rf"(?:[\[(\s,]++|;.*+|#[\w./:$-]++)*+\{{{_EDN_SPACE}:"
_EDN_VECTOR = rf'{_EDN_SPACE}[\[(](?:[\[(\s,]++|;.*+)*+[\w:."-]++[\s,]++:(?:{"|".join(TYPES)})\b'
_EDN = re.compile(f"{_EDN_MAP}|{_EDN_VECTOR}")
_HTML = re.compile(r"<(?:!doctype html|html|head|body|script)\b", re.IGNORECASE)
_NOTHING = re.compile(r"(?:[\[\]()\s]++|;.*+)*+")
_DRAWING = re.compile(r'^[^{"\n]*\|(-(?!INFO|WARN|ERROR)|[WR][a-z]\w*+[|>])', re.MULTILINE)
_JSON_EVENT = re.compile(r'"(?:process|f)"\s*+:')
_JSON_OPERATION = re.compile(r'"client"\s*+:')
_JSON_LOG = re.compile(r'"logger_name"\s*+:')


def read_histories(lines: Iterable[str], name: str, initial: WriteId | None = None) -> Iterator[Found]:
    """Read the histories in a file, each with the line where it begins. The errors come last, each kind only once.

    A file of JSON lines is read line by line. ``name`` names a history if its format doesn't. ``initial`` is the value
    that all keys begin with, if it's not the one that the format has.
    """
    errors: dict[tuple[str, str], tuple[int, HistoryError]] = {}
    for line, parsed in _read(lines, name, initial):
        result = with_operations(parsed) if isinstance(parsed, History) else parsed
        if isinstance(result, History):
            yield line, result
            continue
        kind = _kind_of_error(result)
        if kind in errors:
            _, first_error = errors[kind]
            first_error.count += result.count
        else:
            errors[kind] = (result.line or line, result)
    yield from errors.values()


def _kind_of_error(error: HistoryError) -> tuple[str, str]:
    """Return what errors share if they count as the same. Indexes don't matter, nor does an unknown field's name."""
    field = "" if error.code == "unknown_field" else re.sub(r"\d+", "", error.field)
    return error.code, field


def with_operations(history: History) -> History | HistoryError:
    """Return a history, or an error if it has no operations."""
    return history if history.operations or history.failed else HistoryError("no_operations", "")


def parse_value(text: str) -> WriteId | None:
    """Return a value that someone typed: a whole number, nil or null, or else text, which may be in double quotes."""
    text = text.strip()
    if re.fullmatch(rf"-?[0-9]{{1,{DIGITS_MAX}}}", text):
        return int(text)
    if text in ("", "nil", "null"):
        return None
    is_quoted = len(text) > 1 and text[0] == text[-1] == '"'
    return text[1:-1] if is_quoted else text


def _read(lines: Iterable[str], name: str, initial: WriteId | None) -> Iterator[Found]:
    """Read a file line by line if its first line is a history in JSON, and otherwise as a whole."""
    numbered_lines = enumerate(lines, start=1)
    nonblank_lines = ((number, line) for number, line in numbered_lines if line.strip())
    first_number, first_line = next(nonblank_lines, (1, ""))
    if _is_history(first_line.encode()):
        yield first_number, _history_or_error(first_line.encode(), initial)
        for number, line in nonblank_lines:
            yield number, _history_or_error(line.encode(), initial)
        return

    # ``join`` would need 90 bytes for each line.
    whole = StringIO()
    whole.write("\n" * (first_number - 1) + first_line)
    whole.writelines(line for _, line in numbered_lines)
    text = whole.getvalue().replace("\r\n", "\n").replace("\r", "\n")
    whole.close()
    try:
        yield from _read_whole(text, name, initial)
    except HistoryError as error:
        yield first_number, error


def _line_at(data: bytes, offset: int) -> int:
    """Return the number of the line that has a byte."""
    return data.count(b"\n", 0, offset) + 1


def _read_whole(text: str, name: str, initial: WriteId | None) -> Iterator[Found]:
    """Read a file whose lines aren't histories. Raises HistoryError."""
    start = text.lstrip()
    notes: list[Note] = []
    if not start:
        raise HistoryError("empty", "")
    is_html = start.startswith("<") and _HTML.search(start)
    is_markup_or_data = is_html or _JSON.match(start) or _EDN.match(start)
    if not is_markup_or_data and EVENT_IN_LINE.search(text):
        yield 1, history_of_events(events_in(enumerate(text.split("\n"), start=1), notes), name, initial, notes)
    elif is_html:
        yield 1, read_picture(text, name, initial)
    elif _EDN.match(start):
        yield 1, history_of_events(events_in_edn(text), name, initial, notes)
    elif _JSON.match(start):
        yield from _read_json(text, name, initial)
    elif _DRAWING.search(text):
        yield from read_drawings(text, initial)
    elif ("jepsen" in text and not RESEMBLES_EVENT.search(text)) or _NOTHING.fullmatch(text):
        raise HistoryError("no_operations", "")
    else:
        raise HistoryError("unknown_format", "")


def _read_json(text: str, name: str, initial: WriteId | None) -> Iterator[Found]:
    """Read our own histories, Jepsen's events, or its log: in an array, one on each line, or one on several lines."""
    notes: list[Note] = []
    parts = _json_parts(text)
    has_jepsen_fields = _JSON_EVENT.search(text) or _JSON_LOG.search(text)
    if not has_jepsen_fields and '"ops"' not in text and _JSON_OPERATION.search(text):
        raise HistoryError("bare_operations", "")
    if not has_jepsen_fields or any(_is_history(part) for _, part in parts):
        yield from ((number, _history_or_error(part, initial)) for number, part in parts)
    elif _JSON_LOG.search(text):
        yield 1, history_of_events(events_in(_log_lines(parts), notes), name, initial, notes)
    else:
        yield 1, history_of_events(((number, _decoded(part)) for number, part in parts), name, initial, notes)


def _json_parts(text: str) -> list[tuple[int, bytes]]:
    """Return the items of an array, the lines, or the whole text, each with its line. Raises HistoryError."""
    data = text.encode()
    lines = [(number, line) for number, line in enumerate(data.split(b"\n"), start=1) if line.strip()]
    is_array = text.lstrip().startswith("[")
    try:
        whole = msgspec.json.decode(data, type=list[msgspec.Raw] if is_array else msgspec.Raw)
    except (msgspec.DecodeError, RecursionError) as error:
        if not is_array and any(line.startswith(b"{") and isinstance(_decoded(line), dict) for _, line in lines):
            return lines
        # jq prints one indented value after another.
        values = re.split(rb"\n(?=[\[{])", data.strip())
        if not any(isinstance(_decoded(value), HistoryError) for value in values):
            if is_array:
                raise HistoryError("unknown_format", "") from None
            return list(_with_line_numbers(values, data))
        offset = re.search(r"\(byte (\d+)\)", str(error))
        last_number, _ = lines[-1]
        raise json_error(error).at(_line_at(data, int(offset[1])) if offset else last_number) from None
    parts = whole if isinstance(whole, list) else [whole]
    return list(_with_line_numbers(map(bytes, parts), data))


def _with_line_numbers(parts: Iterable[bytes], data: bytes) -> Iterator[tuple[int, bytes]]:
    """Yield consecutive parts of the data, each with the line where it begins."""
    number = 1
    previous_end = 0
    for part in parts:
        start = data.index(part, previous_end)
        number += data.count(b"\n", previous_end, start)
        yield number, part
        number += part.count(b"\n")
        previous_end = start + len(part)


def _log_lines(parts: list[tuple[int, bytes]]) -> Iterator[tuple[int, str]]:
    """Yield the lines of a log that Jepsen wrote with ``--logging-json``, as in its usual log. Raises HistoryError."""
    for number, part in parts:
        record = _decoded(part)
        if isinstance(record, HistoryError):
            raise record.at(number)
        fields = record if isinstance(record, dict) else {}
        for field in ("logger_name", "message"):
            if not isinstance(fields.get(field), str):
                raise HistoryError("missing", field).at(number)
        yield from ((number, line) for line in f"INFO {fields['logger_name']}: {fields['message']}\n".split("\n"))


def _decoded(part: bytes) -> object:
    """Return what JSON stands for, or a HistoryError."""
    try:
        return msgspec.json.decode(part)
    except msgspec.ValidationError:
        return HistoryError("too_many_digits", "JSON", max=DIGITS_MAX)
    except (msgspec.DecodeError, RecursionError) as error:
        return json_error(error)


def _is_history(line: bytes) -> bool:
    """Return True for a JSON object with the field "ops", as in our own format."""
    if b'"ops"' not in line:
        return False
    fields = _decoded(line)
    return isinstance(fields, dict) and "ops" in fields


def _history_or_error(line: bytes, initial: WriteId | None) -> History | HistoryError:
    try:
        return from_json(line, initial)
    except HistoryError as error:
        return error
