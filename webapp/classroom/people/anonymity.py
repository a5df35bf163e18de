"""Keep students' names out of the runs that leave their class in a link or a file."""

import re
from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise

from msgspec import json, structs

from engine.cluster.traffic import VALUES
from engine.console.offers import EXAMPLES
from engine.console.shapes import KEYWORDS, is_plain
from engine.model.commands import LINE_LENGTH_MAX
from webapp.classroom.model.people import People, anonymous_name
from webapp.store.log_store import Entry, RoomRow

KEY_MAX = 32
VALUE_MAX = 64

# An initial or a digit tells no one apart, and many values have one.
_WORD = re.compile(r"[^\W_]{2,}")
# "Zelda1" still has her name in it, and "4711" is still her ID.
_PART = re.compile(r"[^\W\d_]{2,}|\d{2,}")

# The fields of a command that people type.
_TYPED = ("key", "value", "expected")

# The pieces of a console's line. A timestamp or a duration has to stay a number.
_PIECE = re.compile(r"'(?P<string>(?:[^']|'')*+)'|\b(?:timestamp|sleep)\s+\d+h?\b|(?P<word>\w+)", re.IGNORECASE)
# Such as the first row, which is Ada's.
_CONSOLE_STRINGS = {string for line in EXAMPLES for string in re.findall(r"'(.*?)'", line)}


def without_names(
    people: People, row: RoomRow, entries: Sequence[Entry], yield_control: Callable[[], None]
) -> list[Entry]:
    """Return a log in which the keys, values, and lines that students have typed contain no student's name or ID.

    Each text gets the same replacement in everyone's commands, so the run otherwise stays the same. The exception
    is a key that contains a name: the ring may give its new spelling to other replicas.
    """
    typed: set[str] = set()
    for entry in entries:
        yield_control()
        if entry.actor in people.members:
            typed.update(typed_in(entry))
    typed = {value for value in typed if not is_provided(value, row.scenario)}
    if not typed:
        return list(entries)

    pseudonyms = {
        word.casefold(): anonymous_name(member.id)
        for member in people.members.values()
        if not member.is_erased
        for name in (*member.former_names, member.name)
        for word in spellings(name, member.student_id)
    }
    line_pseudonyms = for_lines(pseudonyms)

    def anonymous(value: str) -> str:
        return replace_names(value, pseudonyms) if value in typed else value

    def anonymous_in_line(text: str) -> str:
        return replace_names(text, line_pseudonyms) if text in typed else text

    changed = []
    for entry in entries:
        yield_control()
        changed.append(change_typed(entry, anonymous, anonymous_in_line))
    return changed


def is_provided(text: str, scenario: str) -> bool:
    """Return True for the site's own words. A lesson's goal may need them, even if a student is called Berry."""
    return text in VALUES or f'"{text}"' in scenario


def for_lines(pseudonyms: dict[str, str]) -> dict[str, str]:
    """Return pseudonyms for the console. There, a hyphen would split a word, and nodetool takes no key that has one."""
    return {word: pseudonym.replace("-", "_") for word, pseudonym in pseudonyms.items()}


def change_typed(entry: Entry, change: Callable[[str], str], change_in_line: Callable[[str], str]) -> Entry:
    """Change each text of an entry that ``typed_in`` yields."""
    return _change_line(change_value(entry, change, _TYPED), change_in_line)


def change_value(entry: Entry, change: Callable[[str], str], fields: Sequence[str] = ("value",)) -> Entry:
    """Change the value that an entry of a room's log writes, if any, or its texts in these ``fields``."""
    # Whatever its type is, because it may be from another version of the engine.
    command = json.decode(entry.command)
    texts = {field: command[field] for field in fields if isinstance(command.get(field), str)}
    changed = {field: change(text)[: KEY_MAX if field == "key" else VALUE_MAX] for field, text in texts.items()}
    return entry if changed == texts else structs.replace(entry, command=json.encode(command | changed).decode())


def typed_in(entry: Entry) -> Iterator[str]:
    """Yield the texts in a command that its author was free to choose."""
    command = json.decode(entry.command)
    yield from (command[field] for field in _TYPED if isinstance(command.get(field), str))
    if command.get("type") == "line":
        yield from filter(None, map(_free_text, _PIECE.finditer(command["text"])))


def spellings(name: str, student_id: str) -> list[str]:
    """Return the words that give a student away, which include their name without its spaces."""
    words = _WORD.findall(name)
    orders = (words, words[::-1], words[:1] + words[-1:], words[-1:] + words[:1])
    both = f"{name} {student_id}"
    return [*_WORD.findall(both), *_PART.findall(both), *map("".join, orders)]


def replace_names(text: str, pseudonyms: dict[str, str]) -> str:
    def in_part(part: re.Match[str]) -> str:
        humps = (pseudonyms.get(hump.casefold(), hump) for hump in _humps(part[0]))
        return pseudonyms.get(part[0].casefold()) or "".join(humps)

    def in_word(word: re.Match[str]) -> str:
        return pseudonyms.get(word[0].casefold()) or _PART.sub(in_part, word[0])

    return _WORD.sub(in_word, text)


def _humps(word: str) -> list[str]:
    """Split a word in camel case, such as "HiZelda"."""
    starts = [place for place in range(1, len(word)) if word[place - 1].islower() and word[place].isupper()]
    return [word[start:end] for start, end in pairwise((0, *starts, len(word)))]


def _free_text(piece: re.Match[str]) -> str:
    """Return the text of a line's piece, or "" if it belongs to the console, even if a student is called Select."""
    if word := piece["word"]:
        return "" if word.lower() in KEYWORDS else word
    string = piece["string"] or ""
    return "" if string in _CONSOLE_STRINGS else string.replace("''", "'")


def _change_line(entry: Entry, change: Callable[[str], str]) -> Entry:
    """Change the free texts in a console's line, if the entry has one. A line that ran still runs."""
    command = json.decode(entry.command)
    if command.get("type") != "line":
        return entry

    def change_piece(piece: re.Match[str]) -> str:
        text = _free_text(piece)
        changed = change(text)
        if changed == text:
            return piece[0]
        # It may be a key.
        changed = changed[: KEY_MAX if len(text) <= KEY_MAX else VALUE_MAX]
        if piece["word"]:
            return changed
        # The console has refused this string. It refuses an ellipsis, too, so the replay writes nothing either.
        if len(text) > VALUE_MAX or not is_plain(piece[0]):
            changed += "…"
        return "'" + changed.replace("'", "''") + "'"

    line = _PIECE.sub(change_piece, command["text"])
    if line == command["text"]:
        return entry
    is_too_long = len(command["text"]) > LINE_LENGTH_MAX
    line = line.ljust(LINE_LENGTH_MAX + 1) if is_too_long else line[:LINE_LENGTH_MAX]
    return structs.replace(entry, command=json.encode(command | {"text": line}).decode())
