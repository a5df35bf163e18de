"""Replace keys and values in a room's log with *stand-ins*, such as ``anon_3f9a1c04``, so that its run stays the same.

Each text gets its own stand-in, in everyone's commands. A key's spelling decides where it's stored (``key_layout``),
and a value's can decide a tie (``value_order``), so their stand-ins are chosen to fit.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from hashlib import sha256
from typing import Any, Literal, NamedTuple, TypeAlias

from msgspec import json, structs, to_builtins

from engine.cluster.traffic import SPARE_VALUES, VALUES
from engine.cluster.workload import ITEMS
from engine.console.offers import EXAMPLES
from engine.console.shapes import KEYWORDS, is_plain
from engine.model.commands import LINE_LENGTH_MAX
from engine.model.outcomes import Refused
from webapp.classroom.people.key_layout import KeyLayout
from webapp.classroom.people.value_order import may_have_ties, prefixes_in_order
from webapp.runs.scenarios import setup_of
from webapp.store.log_store import Entry, RoomRow

KEY_MAX = 32
VALUE_MAX = 64

Kind: TypeAlias = Literal["key", "value"]

# The fields of a command that people type.
_KINDS: dict[str, Kind] = {"key": "key", "value": "value", "expected": "value"}

# The pieces of a console's line. A timestamp or a duration has to stay a number.
_PIECE = re.compile(r"'(?P<string>(?:[^']|'')*+)'|\b(?:timestamp|ttl|sleep)\s+\d+h?\b|(?P<word>\w+)", re.IGNORECASE)
# Such as the first row, which is Ada's.
_CONSOLE_STRINGS = {string for line in EXAMPLES for string in re.findall(r"'(.*?)'", line)}

_WORKLOAD_KEY = re.compile(r"k\d{1,3}")

_STEM = re.compile(r"anon_[0-9a-f]{8}")


class Typed(NamedTuple):
    """A text in a command that its author was free to choose. Any piece of a console's line may be a key."""

    kind: Kind
    text: str


def typed_in(entry: Entry) -> Iterator[Typed]:
    # Whatever its type is, because it may be from another version of the engine.
    command = json.decode(entry.command)
    for field, kind in _KINDS.items():
        if isinstance(command.get(field), str):
            yield Typed(kind, command[field])
    if command.get("type") == "line":
        texts = map(_free_text, _PIECE.finditer(command["text"]))
        yield from (Typed("key", text) for text in texts if text)


class StandIns:
    """The stand-ins for one log.

    Args:
        seed_of: Returns what a text's stand-in is made from, or None if the text stays. It must differ for each text,
            and no one who gets the changed log may be able to work it out from a name.
        yield_control: Called every few milliseconds.
    """

    def __init__(
        self,
        row: RoomRow,
        entries: Sequence[Entry],
        seed_of: Callable[[Typed], str | None],
        yield_control: Callable[[], None],
    ) -> None:
        self._by_typed: dict[Typed, str] = {}
        texts: dict[Typed, None] = {}
        for entry in entries:
            yield_control()
            texts.update(dict.fromkeys(typed_in(entry)))
        seeds = {typed: seed for typed in texts if (seed := seed_of(typed)) is not None}
        if not seeds:
            return

        scenario = _scenario_fields(row)
        scenario_text = json.encode(scenario).decode()
        stems = {
            typed.text: f"anon_{sha256(seed.encode()).hexdigest()[:8]}"
            for typed, seed in seeds.items()
            if not _is_provided(typed.text, scenario_text)
        }
        commands = [step["command"] for step in scenario.get("script", ())]
        commands += [json.decode(entry.command) for entry in entries]
        keys = {typed.text for typed in texts if typed.kind == "key"}
        layout = KeyLayout(scenario, commands, keys, yield_control)
        values = _values_in(commands) if may_have_ties(scenario, commands, entries) else set()
        prefixes = prefixes_in_order(values, stems, yield_control)

        # After an interrupted erasure, a stand-in may already be in a part of the log.
        staying = (typed for typed in texts if typed.text not in stems)
        earlier = {(typed.kind, match[0]): typed.text for typed in staying if (match := _STEM.search(typed.text))}
        for typed in seeds:
            if typed.text not in stems:
                continue
            stem = prefixes.get(typed.text, "") + stems[typed.text]
            if stand_in := earlier.get((typed.kind, stems[typed.text])):
                self._by_typed[typed] = stand_in
            elif typed.kind == "key":
                self._by_typed[typed] = layout.replace(typed.text, stem)
            else:
                # A workload puts the number of each write in place of this sign.
                self._by_typed[typed] = f"{stem}#" if "#" in typed.text else stem

    def __bool__(self) -> bool:
        return bool(self._by_typed)

    def of(self, kind: Kind, text: str) -> str:
        """Return a text's stand-in, or else the text."""
        # A value from a console's line counts as a key.
        return self._by_typed.get(Typed(kind, text)) or self._by_typed.get(Typed("key", text), text)

    @property
    def replaced(self) -> list[str]:
        """The texts that have a stand-in."""
        return [typed.text for typed in self._by_typed]

    def in_entry(self, entry: Entry) -> Entry:
        """Return an entry with the stand-ins."""
        command = json.decode(entry.command)
        typed_fields = (field for field in _KINDS if isinstance(command.get(field), str))
        changed = command | {field: self.of(_KINDS[field], command[field]) for field in typed_fields}
        if command.get("type") == "line":
            changed["text"] = self._in_line(command["text"])
        return entry if changed == command else structs.replace(entry, command=json.encode(changed).decode())

    def _in_line(self, line: str) -> str:
        """Return a console's line with the stand-ins. It runs if it ran before, and only then."""
        changed = _PIECE.sub(self._in_piece, line)
        if changed == line:
            return line
        return changed.ljust(LINE_LENGTH_MAX + 1) if len(line) > LINE_LENGTH_MAX else changed[:LINE_LENGTH_MAX]

    def _in_piece(self, piece: re.Match[str]) -> str:
        text = _free_text(piece)
        stand_in = self.of("key", text)
        if stand_in == text:
            return piece[0]
        if len(text) > KEY_MAX:
            # It was too long for a key.
            stand_in = stand_in.ljust(KEY_MAX + 1, "_")
        if piece["word"]:
            return stand_in
        # The console has refused this string. It refuses an ellipsis, too, so the replay writes nothing either.
        was_refused = len(text) > VALUE_MAX or not is_plain(piece[0])
        content = stand_in.replace("'", "''")
        return f"'{content}…'" if was_refused else f"'{content}'"


def _values_in(commands: list[dict[str, Any]]) -> set[str]:
    """Return the texts that these commands may write."""
    values = {command["value"] for command in commands if isinstance(command.get("value"), str)}
    lines = (command["text"] for command in commands if command.get("type") == "line")
    strings = (piece["string"] for line in lines for piece in _PIECE.finditer(line))
    return values | {string.replace("''", "'") for string in strings if string}


def _scenario_fields(row: RoomRow) -> dict[str, Any]:
    """Return a log's scenario as plain data. A name must also be erased from a log that no longer opens."""
    with suppress(Refused):
        scenario = setup_of(row).scenario
        return to_builtins(scenario) | {"nodes": scenario.nodes}
    return {}


def _is_provided(text: str, scenario: str) -> bool:
    """Return True for the site's own words. A run uses them, too, even if a student is called Berry."""
    is_generated = text in (*VALUES, *SPARE_VALUES, *ITEMS) or _WORKLOAD_KEY.fullmatch(text) is not None
    return is_generated or f'"{text}"' in scenario


def _free_text(piece: re.Match[str]) -> str:
    """Return the text of a line's piece, or "" if it belongs to the console, even if a student is called Select."""
    if word := piece["word"]:
        return "" if word.lower() in KEYWORDS else word
    string = piece["string"] or ""
    return "" if string in _CONSOLE_STRINGS else string.replace("''", "'")
