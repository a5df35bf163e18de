"""Lessons and translations, prepared when the runtime is built. Their sources need YAML, lxml, and Babel."""

from collections.abc import Callable

import msgspec
from msgspec import Struct

from engine.model.outcomes import Refused
from webapp.i18n.catalog import ENGLISH, Language
from webapp.runs.scenarios import RoomStart

# Lists the files of all lessons and translations.
CONTENTS = "contents.json"


class Phrasebook(Struct, frozen=True):
    """A translation.

    Attributes:
        categories: The plural category of each number below 200. Larger ones follow their last two digits.
        titles: The titles of clusters, by their English title.
    """

    words: dict[str, str]
    categories: list[str]
    titles: dict[str, str]


def lesson_file(slug: str) -> str:
    """Return the file that has two ``RoomStart`` for each step: without its script, and with it."""
    return f"lesson-{slug}.json"


def language_file(code: str) -> str:
    return f"language-{code}.json"


def player_file(code: str) -> str:
    """Return the file that has a language's ``BlankPlayer``."""
    return f"player-{code}.json"


class PreparedContent:
    """The lessons and languages of a runtime. ``read`` returns one of its files."""

    def __init__(self, read: Callable[[str], bytes]) -> None:
        self._read = read
        self._files = msgspec.json.decode(read(CONTENTS), type=set[str])
        self._languages: dict[str, Language] = {}

    def opening(self, slug: str, step: str, show: bool) -> RoomStart:
        """Return a room for a step of a lesson. Raises Refused: unknown_lesson or unknown_step."""
        if lesson_file(slug) not in self._files:
            raise Refused("unknown_lesson", "slug")
        steps = msgspec.json.decode(self._read(lesson_file(slug)), type=dict[str, list[msgspec.Raw]])
        if step not in steps:
            raise Refused("unknown_step", "step")
        return msgspec.json.decode(steps[step][show], type=RoomStart)

    def language(self, code: str) -> Language:
        """Return a language, or English if there is no such translation."""
        if language_file(code) in self._files and code not in self._languages:
            book = msgspec.json.decode(self._read(language_file(code)), type=Phrasebook)
            self._languages[code] = msgspec.structs.replace(
                ENGLISH,
                code=code,
                words=book.words,
                category=lambda count: book.categories[min(abs(count), 100 + abs(count) % 100)],
                text=lambda _context, english: book.titles.get(english, english),
            )
        return self._languages.get(code, ENGLISH)
