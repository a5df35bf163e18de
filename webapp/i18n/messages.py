"""The texts for translators: each with its context."""

from collections.abc import Iterator

import msgspec
from msgspec import Struct

from webapp.i18n.catalog import ENGLISH
from webapp.paths import STATIC


class SourceText(Struct, frozen=True):
    """A text with its context and file. If it has a count, ``text`` is the singular and ``plural`` the plural."""

    context: str
    text: str
    where: str
    plural: str | None = None


def sentences() -> Iterator[SourceText]:
    """Yield the sentences of the word catalog. Their context is their code, and those with a count have a plural."""
    all_codes = ENGLISH.words
    for file in sorted((STATIC / "words" / "en").glob("*.json")):
        where = f"static/words/en/{file.name}"
        words = msgspec.json.decode(file.read_bytes(), type=dict[str, str])
        for code, text in words.items():
            if is_counted(text):
                yield SourceText(code, all_codes.get(f"{code}.one", text), where, plural=text)
            elif not (code.endswith(".one") and is_counted(all_codes.get(code.removesuffix(".one"), ""))):
                yield SourceText(code, text, where)


def is_counted(text: str) -> bool:
    return "{count}" in text
