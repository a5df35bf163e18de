"""Replace keys and values in a room's log with *stand-ins*, such as ``anon_3f9a1c04``, so that its run stays the same.

Each text gets its own stand-in, in everyone's commands. A key's spelling also decides where it's stored, so its
stand-in is searched for: it lies between the same two tokens of the ring, and if the nodes compare Merkle trees, it
shares the same branches with the other keys. It keeps no more of the key's hashes, because they'd give a name away.
"""

import re
from bisect import bisect_left
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from hashlib import sha256
from typing import Any, Literal, NamedTuple, TypeAlias

from msgspec import json, structs, to_builtins

from engine.cluster.placement import HashRing, token_of
from engine.cluster.traffic import SPARE_VALUES, VALUES
from engine.cluster.workload import ITEMS
from engine.console.offers import EXAMPLES
from engine.console.shapes import KEYWORDS, is_plain
from engine.model.commands import LINE_LENGTH_MAX
from engine.model.outcomes import Refused
from engine.model.settings import Settings
from engine.protocols.quorum.merkle import LEVELS, leaf
from webapp.runs.scenarios import setup_of
from webapp.store.log_store import Entry, RoomRow

KEY_MAX = 32
VALUE_MAX = 64

# A key usually takes a hundred tries. Only hundreds of keys in a Merkle tree on a large ring need more than this.
TRIES_MAX = 1_000_000
_TRIES_AT_ONCE = 1_000

Kind: TypeAlias = Literal["key", "value"]

# The fields of a command that people type.
_KINDS: dict[str, Kind] = {"key": "key", "value": "value", "expected": "value"}

# The pieces of a console's line. A timestamp or a duration has to stay a number.
_PIECE = re.compile(r"'(?P<string>(?:[^']|'')*+)'|\b(?:timestamp|ttl|sleep)\s+\d+h?\b|(?P<word>\w+)", re.IGNORECASE)
# Such as the first row, which is Ada's.
_CONSOLE_STRINGS = {string for line in EXAMPLES for string in re.findall(r"'(.*?)'", line)}

_USUAL_VNODES = Settings(n=1, w=1, r=1).vnodes
_WORKLOAD_KEY = re.compile(r"k\d{1,3}")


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
        layout = _Layout(scenario, entries, {typed.text for typed in texts if typed.kind == "key"}, yield_control)
        for typed, seed in seeds.items():
            if _is_provided(typed.text, scenario_text):
                continue
            stem = f"anon_{sha256(seed.encode()).hexdigest()[:8]}"
            if typed.kind == "key":
                self._by_typed[typed] = layout.key_like(typed.text, stem)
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
        return f"'{stand_in}…'" if was_refused else f"'{stand_in}'"


class _Layout:
    """What a key's spelling decides in a log's run: its place on each ring, and in the Merkle trees."""

    def __init__(
        self, scenario: dict[str, Any], entries: Sequence[Entry], keys: set[str], yield_control: Callable[[], None]
    ) -> None:
        self._yield_control = yield_control
        nodes = scenario.get("nodes", 0)
        workload_keys = 0
        vnodes = {scenario.get("settings", {}).get("vnodes") or _USUAL_VNODES}
        has_trees = False
        script = [step["command"] for step in scenario.get("script", ())]
        for command in (scenario, *script, *(json.decode(entry.command) for entry in entries)):
            nodes += command.get("type") == "add_node"
            workload_keys = max(workload_keys, command.get("keys") or 0)
            # The scenario and a comparison have their settings in a field.
            settings = command.get("settings") or command
            if settings.get("vnodes"):
                vnodes.add(settings["vnodes"])
            has_trees |= settings.get("gossip_digest") == "merkle"

        # Any ring of the run has a part of these tokens. Only a node's single token isn't one of its many.
        members = tuple(f"n{number + 1}" for number in range(nodes))
        rings = (HashRing(members, count) for count in {max(vnodes)} | (vnodes & {1}))
        self._tokens = sorted(token for ring in rings for token in ring.tokens)

        generated = {"x", *(f"k{number + 1}" for number in range(workload_keys))}
        scripted = {command["key"] for command in script if "key" in command}
        self._keys_in_trees = keys | generated | scripted if has_trees else set()

    def key_like(self, key: str, stem: str) -> str:
        """Return the first key with this stem that the run can't tell from ``key``, or else the best one found."""
        arc = self._arc(key)
        # After an interruption, the stand-in may already be in the log.
        others = [other for other in self._keys_in_trees if other != key and not other.startswith(stem)]
        levels = _levels_apart(key, others)
        branch = leaf(key, levels=levels)
        best = stem
        for number in range(TRIES_MAX):
            if number % _TRIES_AT_ONCE == 0:
                self._yield_control()
            candidate = f"{stem}{number:x}"
            if self._arc(candidate) == arc:
                best = candidate
                if leaf(candidate, levels=levels) == branch:
                    break
        return best

    def _arc(self, key: str) -> int:
        place = bisect_left(self._tokens, token_of(key))
        return 0 if place == len(self._tokens) else place


def _levels_apart(key: str, others: list[str]) -> int:
    """Return how many levels of a Merkle tree it takes to set a key apart from the others, or else all of them."""
    for levels in range(LEVELS):
        if leaf(key, levels=levels) not in (leaf(other, levels=levels) for other in others):
            return levels
    return LEVELS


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
