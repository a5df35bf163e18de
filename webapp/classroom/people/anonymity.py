"""Keep students' names out of the runs that leave their class in a link or a file."""

import re
from collections.abc import Callable, Sequence

from msgspec import json

from engine.cluster.traffic import VALUES
from webapp.classroom.model.people import People, anonymous_name
from webapp.classroom.people.personal_data import change_value
from webapp.store.log_store import Entry, RoomRow

# An initial or a digit tells no one apart, and many values have one.
_WORD = re.compile(r"\w{2,}")


def without_names(
    people: People, row: RoomRow, entries: Sequence[Entry], yield_control: Callable[[], None]
) -> list[Entry]:
    """Return a log in which the values that students have typed contain no student's name or ID.

    A value changes in the same way whoever uses it, so the run stays the same in all other respects.
    """
    typed: set[str] = set()
    for entry in entries:
        yield_control()
        if entry.actor in people.members and isinstance(value := json.decode(entry.command).get("value"), str):
            typed.add(value)
    # These name no one, and a lesson's goal may need them, even if a student is called Berry.
    typed = {value for value in typed if value not in VALUES and f'"{value}"' not in row.scenario}
    if not typed:
        return list(entries)

    pseudonyms = {
        word.casefold(): anonymous_name(member.id)
        for member in people.members.values()
        if not member.is_erased
        for word in _WORD.findall(f"{member.name} {member.student_id}")
    }

    def anonymous(value: str) -> str:
        if value not in typed:
            return value
        return _WORD.sub(lambda word: pseudonyms.get(word[0].casefold(), word[0]), value)

    changed = []
    for entry in entries:
        yield_control()
        changed.append(change_value(entry, anonymous))
    return changed
