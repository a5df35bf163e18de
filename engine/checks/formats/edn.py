"""Read and write EDN, Clojure's notation for data (https://github.com/edn-format/edn), in linear time.

A history only needs nil, whole numbers, text, keywords, and collections. Anything else that Clojure prints, for example
in an exception, stays as it's written, and is never evaluated. A tag is dropped, and its element stays.
"""

import json
import re
from collections.abc import Iterator
from typing import Any, TypeGuard

from msgspec import Struct

from engine.checks import HistoryError
from engine.checks.history import DIGITS_MAX, clipped

DEPTH_MAX = 100
_NUMBER_LIMIT = 10**DIGITS_MAX

# Most events are *flat maps*, such as {:type :ok, :value "a"}, where commas only separate the fields, and no field can
# be an error. Reading them field by field is faster than atom by atom.
_FLAT_FIELD = r""":[a-z-]++ [ ] (?: [a-zA-Z0-9:-]++ | "[^"\\,]*+" )"""
_FLAT_MAP = rf"\{{ {_FLAT_FIELD} (?: ,[ ] {_FLAT_FIELD} ){{0,20}} \}}"
# After white space and comments: a flat map, #_ or #{, a string, an atom, a bracket or a lone quote, or the end.
_TOKEN = re.compile(
    rf"""(?: [\s,]++ | ;[^\n]*+ )*+
        ( {_FLAT_MAP} | \#[_{{] | \#?"(?:[^"\\]++|\\.)*+"
        | (?:\\.|[^\s,;"()\[\]{{}}])[^\s,;"()\[\]{{}}]*+ | . | \Z )""",
    re.DOTALL | re.VERBOSE,
)
_WHOLE_NUMBER = re.compile(rf"[-+]?(?:0|[1-9][0-9]{{0,{DIGITS_MAX - 1}}})N?")
_CLOSERS = {"(": ")", "[": "]", "{": "}", "#{": "}"}
_TEXT = json.JSONDecoder(strict=False)


class Keyword(str):
    """A keyword, without its colon. It's equal to the same text, so maps from EDN and JSON have the same keys."""

    __slots__ = ()


class Other(str):
    """Anything else, as it's written: a symbol, a fraction, a very large number. A set is only ``#{…}``."""

    __slots__ = ()


class Map(dict[str, Any]):
    """A map, and the line where it begins. It only has the keys that are keywords or text."""

    __slots__ = ("line",)
    line: int


class _List(list[Any]):
    """A vector or a list, and the line where it begins."""

    __slots__ = ("line",)
    line: int


class _OpenCollection(Struct):
    """A collection whose closing bracket hasn't come yet. ``outer_items`` belong to the collection around it."""

    bracket: str
    line: int
    outer_items: list[Any]


class _FlatFields(dict[str, tuple[str, object]]):
    """The name and the value of each field of flat maps, by its text. Most fields occur many times."""

    def __missing__(self, field: str) -> tuple[str, object]:
        name, _, token = field[1:].partition(" ")
        self[field] = name, None if token == "nil" else _atom(token, line=0)
        return self[field]


# The mark that discards the next form, and any tag, such as #inst.
_DISCARD = Other("#_")
_TAG = Other("#")


def read_forms(text: str) -> Iterator[tuple[int, Any]]:
    """Yield each form at the top level, with the line where it begins.

    Vectors and lists become lists. Raises HistoryError, which has the line.
    """
    atoms: dict[str, Any] = {"nil": None, "#_": _DISCARD}
    flat_fields = _FlatFields()
    stack: list[_OpenCollection] = []
    items: list[Any] = []
    line = 1
    counted_until = 0
    for match in _TOKEN.finditer(text):
        token = match[1]
        if token in atoms and stack:
            # Most tokens are atoms that came before. Inside a collection, their line doesn't matter.
            form = atoms[token]
        else:
            offset = match.start(1)
            line += text.count("\n", counted_until, offset)
            counted_until = offset
            form_line = line
            if len(stack) == DEPTH_MAX and token.startswith(tuple(_CLOSERS)):
                raise HistoryError("too_deep", "").at(line)
            if token in _CLOSERS:
                # It's an opening bracket.
                stack.append(_OpenCollection(token, line, items))
                items = []
                continue
            if stack and token == _CLOSERS[stack[-1].bracket]:
                collection = stack.pop()
                form = _collection(collection.bracket, items, collection.line)
                form_line = collection.line
                items = collection.outer_items
            elif not token:
                break
            elif token[0] == "{":
                form = _map([flat_fields[field] for field in token[1:-1].split(", ")], line)
            elif token in (")", "]", "}", '"'):
                raise HistoryError("not_edn", "", value=token).at(stack[-1].line if stack else line)
            else:
                if token not in atoms:
                    atoms[token] = _atom(token, line)
                form = atoms[token]

        if form is _TAG:
            continue
        if items and items[-1] is _DISCARD and form is not _DISCARD:
            # Drop both the mark and this form.
            items.pop()
        elif stack or form is _DISCARD:
            items.append(form)
        else:
            yield form_line, form
    if stack:
        raise HistoryError("not_edn", "", value=stack[-1].bracket).at(stack[-1].line)


def _collection(bracket: str, items: list[Any], line: int) -> object:
    """Return the set, list, or map with this opening bracket. Raises HistoryError."""
    if bracket == "#{":
        return Other("#{…}")
    if bracket != "{":
        sequence = _List(items)
        sequence.line = line
        return sequence
    if len(items) % 2:
        raise HistoryError("odd_map", "").at(line)
    pairs = zip(items[::2], items[1::2], strict=True)
    return _map([pair for pair in pairs if isinstance(pair[0], str)], line)


def _map(pairs: list[tuple[str, Any]], line: int) -> Map:
    """Return the map with these names and values. Raises HistoryError."""
    fields = Map(pairs)
    fields.line = line
    if len(fields) < len(pairs):
        # In an event, a field comes twice if two lines have become one. But :type and "type" are different keys.
        seen: set[tuple[type, str]] = set()
        for name, value in pairs:
            if (type(name), name) in seen and name in ("process", "type", "f", "value"):
                raise HistoryError("field_twice", f":{name}").at(line)
            seen.add((type(name), name))
            if type(name) is Keyword:
                fields[name] = value
    return fields


def _atom(token: str, line: int) -> object:
    """Return a keyword, text, a tag, a whole number, or else the token as it's written. Raises HistoryError."""
    if token[0] == ":":
        return Keyword(token[1:])
    if token[0] == '"':
        if token.isascii() and "\\" not in token:
            return token[1:-1]
        try:
            # EDN has the escapes of JSON. Half of a surrogate pair can't be encoded, so it stays an escape.
            return _TEXT.decode(token).encode(errors="backslashreplace").decode()
        except ValueError:
            raise HistoryError("bad_escape", "", value=clipped(token)).at(line) from None
    if token[0] == "#" and (token[1:2].isalpha() or token[1:2] == ":"):
        return _TAG
    return int(token.removesuffix("N")) if _WHOLE_NUMBER.fullmatch(token) else Other(token)


def is_number(form: object) -> TypeGuard[int]:
    """Return True for a whole number with at most DIGITS_MAX digits. JSON may have longer ones."""
    return type(form) is int and abs(form) < _NUMBER_LIMIT


def written(form: object, depth: int = 3) -> str:
    """Return a form as EDN. Collections below ``depth`` levels lose their content."""
    if isinstance(form, dict):
        pairs = (f":{name} {written(value, depth - 1)}" for name, value in form.items())
        return "{" + ", ".join(pairs) + "}" if depth else "{…}"
    if isinstance(form, list):
        items = (written(item, depth - 1) for item in form)
        return "[" + " ".join(items) + "]" if depth else "[…]"
    if isinstance(form, Keyword):
        return f":{form}"
    if isinstance(form, Other):
        return str(form)
    return "nil" if form is None else json.dumps(form, ensure_ascii=False)
