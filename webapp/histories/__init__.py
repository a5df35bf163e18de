"""Read histories from other tools. The content of a file decides which format it is, not its name."""

import re
from collections.abc import Iterable, Iterator
from typing import TypeAlias

import msgspec

from engine.checks import History, HistoryError, from_json
from webapp.histories.drawing import read_drawings
from webapp.histories.porcupine import read_picture

# The line where a history begins, and the history or the reason why it can't be read.
Found: TypeAlias = tuple[int, History | HistoryError]

_JSON = re.compile(r'[\[{][\[{\s]*"')
_EDN = re.compile(r"[\[({][\[({\s]*[:;#]|[;#]")
_DRAWING = re.compile(r'^[^{"\n]*\|(-|[WR][a-z]\w*[|>])', re.MULTILINE)


def read_histories(lines: Iterable[bytes], name: str) -> Iterator[Found]:
    """Read the histories in a file, each with the line where it begins. After an error, the others still follow.

    A file of JSON lines is read line by line. ``name`` names a history if its format doesn't.
    """
    numbered = iter(enumerate(lines, start=1))
    number, first = next(((number, line) for number, line in numbered if line.strip()), (1, b""))
    if _is_history(first):
        yield number, _attempt(first)
        yield from ((number, _attempt(line)) for number, line in numbered if line.strip())
        return
    data = b"\n" * (number - 1) + first + b"".join(line for _, line in numbered)
    try:
        yield from _whole(data.decode("utf-8-sig"), name)
    except UnicodeDecodeError as error:
        yield data.count(b"\n", 0, error.start) + 1, HistoryError("no_history", "", reason="not text in UTF-8")
    except HistoryError as error:
        yield number, error


def _whole(text: str, name: str) -> Iterator[Found]:
    """Read a file whose lines aren't histories. Raises HistoryError."""
    start = text.lstrip()
    if not start:
        raise HistoryError("empty", "")
    if start.startswith("<"):
        yield 1, read_picture(text, name)
    elif _JSON.match(start):
        yield from _json(text)
    elif _DRAWING.search(text):
        yield from read_drawings(text)
    elif _EDN.match(start):
        # The library takes a moment to load.
        from webapp.histories.jepsen import read_edn

        yield 1, read_edn(text, name)
    elif "jepsen.util" in text:
        from webapp.histories.jepsen import read_log

        yield 1, read_log(text, name)
    else:
        raise HistoryError("unknown_format", "")


def _json(text: str) -> Iterator[Found]:
    """Read JSON lines after a bad first line, an array of histories, or one history on several lines."""
    lines = [(number, line.encode()) for number, line in enumerate(text.splitlines(), start=1) if line.strip()]
    if any(_is_history(line) for _, line in lines[1:]):
        yield from ((number, _attempt(line)) for number, line in lines)
    elif text.lstrip().startswith("["):
        try:
            parts = msgspec.json.decode(text, type=list[msgspec.Raw])
        except msgspec.DecodeError as error:
            raise HistoryError("no_history", "", reason=str(error)) from None
        yield from ((lines[0][0], _attempt(bytes(part))) for part in parts)
    else:
        yield lines[0][0], from_json(text)


def _is_history(line: bytes) -> bool:
    try:
        decoded = msgspec.json.decode(line)
    except (msgspec.DecodeError, UnicodeDecodeError):
        return False
    return isinstance(decoded, dict) and "ops" in decoded


def _attempt(line: bytes) -> History | HistoryError:
    try:
        return from_json(line)
    except HistoryError as error:
        return error
