"""Keep students' names out of the runs that leave their class in a link or a file."""

import re
from collections.abc import Callable, Sequence

from msgspec import json

from engine.cluster.traffic import VALUES
from webapp.classroom.model.people import People, anonymous_name
from webapp.classroom.people.personal_data import change_value
from webapp.store.log_store import Entry, RoomRow

# An initial or a digit tells no one apart, and many values have one.
_WORD = re.compile(r"[^\W_]{2,}")
# "Zelda1" still has her name in it, and "4711" is still her ID.
_PART = re.compile(r"[^\W\d_]{2,}|\d{2,}")

# The fields of a command that people type.
_TYPED = ("key", "value", "expected")


def without_names(
    people: People, row: RoomRow, entries: Sequence[Entry], yield_control: Callable[[], None]
) -> list[Entry]:
    """Return a log in which the keys and values that students have typed contain no student's name or ID.

    A value changes in the same way whoever uses it, so the run stays the same in all other respects. The exception
    is a key with a name in it: the ring may give its new spelling to other replicas.
    """
    typed: set[str] = set()
    for entry in entries:
        yield_control()
        if entry.actor in people.members:
            command = json.decode(entry.command)
            typed.update(command[field] for field in _TYPED if isinstance(command.get(field), str))
    # These name no one, and a lesson's goal may need them, even if a student is called Berry.
    typed = {value for value in typed if value not in VALUES and f'"{value}"' not in row.scenario}
    if not typed:
        return list(entries)

    pseudonyms = {
        word.casefold(): anonymous_name(member.id)
        for member in people.members.values()
        if not member.is_erased
        for pattern in (_WORD, _PART)
        for word in pattern.findall(f"{member.name} {member.student_id}")
    }

    def anonymous_part(part: re.Match[str]) -> str:
        return pseudonyms.get(part[0].casefold(), part[0])

    def anonymous_word(word: re.Match[str]) -> str:
        return pseudonyms.get(word[0].casefold()) or _PART.sub(anonymous_part, word[0])

    def anonymous(value: str) -> str:
        if value not in typed:
            return value
        return _WORD.sub(anonymous_word, value)

    changed = []
    for entry in entries:
        yield_control()
        changed.append(change_value(entry, anonymous, _TYPED))
    return changed
