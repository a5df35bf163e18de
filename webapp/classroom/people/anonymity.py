"""Find students' names in what people have typed, and keep them out of the runs that leave their class."""

import re
from collections.abc import Callable, Sequence
from itertools import pairwise

from webapp.classroom.model.people import People
from webapp.classroom.people.stand_ins import StandIns, typed_in
from webapp.store.log_store import Entry, RoomRow

# An initial or a digit tells no one apart, and many values have one.
_WORD = re.compile(r"[^\W_]{2,}")
# "Zelda1" still contains her name, and "4711" is still her ID.
_PART = re.compile(r"[^\W\d_]{2,}|\d{2,}")


def without_names(
    people: People, row: RoomRow, entries: Sequence[Entry], yield_control: Callable[[], None]
) -> list[Entry]:
    """Return a log of the same run, with a stand-in for each text in which a student has typed any name or ID."""
    # Each text's seed is where it first appears. That's new, even if the log began with a run that has stand-ins.
    typed: dict[str, str] = {}
    for entry in entries:
        yield_control()
        if entry.actor in people.members:
            for place, (_, text) in enumerate(typed_in(entry)):
                typed.setdefault(text, f"{entry.seq}/{place}")
    if not typed:
        return list(entries)

    private_words = {
        word
        for member in people.members.values()
        if not member.is_erased
        for name in (*member.former_names, member.name)
        for word in spellings(name, member.student_id)
    }
    seeds = {text: seed for text, seed in typed.items() if private_words & words_in(text)}
    stand_ins = StandIns(row, entries, lambda typed: seeds.get(typed.text), yield_control)
    changed = []
    for entry in entries:
        yield_control()
        changed.append(stand_ins.in_entry(entry))
    return changed


def spellings(name: str, student_id: str) -> set[str]:
    """Return the words that give a student away, as in ``words_in``. They include their name without its spaces."""
    words = _WORD.findall(name)
    orders = (words, words[::-1], words[:1] + words[-1:], words[-1:] + words[:1])
    both = f"{name} {student_id}"
    return set(map(str.casefold, (*_WORD.findall(both), *_PART.findall(both), *map("".join, orders))))


def has_all_of(text: str, name_or_id: str) -> bool:
    """Return True if a text has each word of a name or an ID, in any order, with or without spaces."""
    words = [word.casefold() for word in _WORD.findall(name_or_id)]
    found = words_in(text)
    return bool(words) and (found.issuperset(words) or "".join(words) in found)


def words_in(text: str) -> set[str]:
    """Return a text's words and their parts, case-folded: "HiZelda1" has "hi" and "zelda"."""
    parts = _PART.findall(text)
    humps = (hump for part in parts for hump in _humps(part))
    return set(map(str.casefold, (*_WORD.findall(text), *parts, *humps)))


def _humps(word: str) -> list[str]:
    """Split a word in camel case, such as "HiZelda"."""
    starts = [place for place in range(1, len(word)) if word[place - 1].islower() and word[place].isupper()]
    return [word[start:end] for start, end in pairwise((0, *starts, len(word)))]
