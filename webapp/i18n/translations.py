"""Read translations from PO files, and find their errors: placeholders or markup that don't match."""

import gettext
import io
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

import msgspec
from babel import Locale, UnknownLocaleError
from babel.messages.catalog import Catalog
from babel.messages.mofile import write_mo
from babel.messages.pofile import PoFileError, read_po
from msgspec import Struct

from webapp.i18n.catalog import ENGLISH, ENGLISH_FILES, Language, form_code
from webapp.settings import TRANSLATION


class SourceText(NamedTuple):
    """A text with its context and file. If it has a count, ``text`` is the singular and ``plural`` the plural."""

    context: str
    text: str
    where: str
    plural: str | None = None


def sentences() -> Iterator[SourceText]:
    """Yield the sentences of the word catalog. Their context is their code, and those with a count have a plural."""
    for file in sorted(ENGLISH_FILES.glob("*.json")):
        where = f"static/words/en/{file.name}"
        for code, text in msgspec.json.decode(file.read_bytes(), type=dict[str, str]).items():
            if "{count}" in text:
                yield SourceText(code, ENGLISH.words.get(f"{code}.one", text), where, plural=text)
            elif not (code.endswith(".one") and "{count}" in ENGLISH.words.get(code.removesuffix(".one"), "")):
                yield SourceText(code, text, where)


PLACEHOLDER = re.compile(r"\{\w*\}")
# These contain names or values, which are the same in all languages.
_DATA = frozenset({"q-node", "q-client", "q-value", "q-key", "code"})


class BadTranslation(Exception):
    """A translation file that can't be read. The message says which one, and why."""


def fault(context: str, english: tuple[str, ...], translated: tuple[str, ...]) -> str | None:
    """Return what's wrong with a translation, or None if it's correct.

    It needs the same placeholders as the English text and, in lessons, the same markup. Texts with a count have several
    forms.
    """
    known = [set(PLACEHOLDER.findall(text)) for text in english]
    # The forms for one and none can leave out the number.
    needed = known[0] if len(known) == 1 else set.intersection(*known) - {"{count}"}
    for text in translated:
        facts = set(PLACEHOLDER.findall(text))
        if missing := sorted(needed - facts):
            return f"{', '.join(missing)} is missing"
        if unknown := sorted(facts - set.union(*known)):
            return f"unknown placeholder {', '.join(unknown)}"
        # Texts from lessons contain markup.
        if context.startswith("lesson.") and (wrong := _marks_wrong(english[0], text)):
            return wrong
    return None


def _marks_wrong(english: str, translated: str) -> str | None:
    try:
        expected = Counter(_marks(english))
    except ElementTree.ParseError:
        return None  # a label of the lesson page, not a text with markup
    try:
        marks = Counter(_marks(translated))
    except ElementTree.ParseError as error:
        return f"its markup is broken: {error}"
    if missing := expected - marks:
        return f"{', '.join(missing)} is missing"
    if unknown := marks - expected:
        return f"{', '.join(unknown)} is not in the English text"
    return None


def _marks(text: str) -> Iterator[str]:
    """Yield each tag of a text with its attributes. Raises ElementTree.ParseError."""
    for mark in ElementTree.fromstring(f"<x>{text}</x>").iterfind(".//*"):
        attributes = "".join(f' {name}="{value}"' for name, value in sorted(mark.attrib.items()))
        inside = "".join(mark.itertext()).strip() if mark.tag in _DATA else ""
        yield f"<{mark.tag}{attributes}>{inside}"


# The built-in translations.
TRANSLATIONS = Path(__file__).parent

_TAG = re.compile(r"[a-z]{2,3}(?:[-_][A-Za-z0-9]{2,8})*")

# Numbers that cover all plural forms of any language, the most common ones first.
_SAMPLES = (*range(200), 1_000, 1_000_000)


class Translation(Struct, frozen=True):
    """A translation and its quality.

    Attributes:
        faults: The context and reason for each incorrect text. These texts are shown in English.
        known: The context and English text of everything that is translated.
    """

    language: Language
    faults: tuple[tuple[str, str], ...]
    known: frozenset[tuple[str, str]]


def read_all(folder: Path) -> list[Translation]:
    """Read every ``<language>/LC_MESSAGES/messages.po`` in a folder. Raises BadTranslation."""
    return [_read(path, path.parents[1].name) for path in sorted(folder.glob(f"*/{TRANSLATION}"))]


def _read(path: Path, tag: str) -> Translation:
    """Read a translation. ``tag`` is its language, such as pt-BR or pt_BR. Raises BadTranslation."""
    if not _TAG.fullmatch(tag):
        raise BadTranslation(f"{path}: {tag!r} isn't a language tag, such as de or pt_BR")
    try:
        with path.open("rb") as file:
            found = read_po(file, locale=tag.replace("-", "_"), abort_invalid=True)
        faults = tuple(_without_faults(found))
        known = frozenset((entry.context or "", _texts(entry.id)[0]) for entry in found if entry.id and entry.string)
        mo = io.BytesIO()
        write_mo(mo, found)
        mo.seek(0)
        translated = gettext.GNUTranslations(mo)
    except (OSError, ValueError, PoFileError) as error:
        raise BadTranslation(f"{path}: {error}") from None
    code = tag.replace("_", "-")
    locale = _locale(code)
    # The language's own name for itself. Add the tag if Babel only knows a more general language.
    name = (locale.get_display_name() or tag) + ("" if str(locale) == tag.replace("-", "_") else f" ({tag})")
    direction = "rtl" if locale.text_direction == "rtl" else "ltr"
    words = _words(translated, locale, known)
    return Translation(Language(code, name, direction, words, locale.plural_form, translated.pgettext), faults, known)


def _without_faults(found: Catalog) -> Iterator[tuple[str, str]]:
    """Remove unfinished and incorrect translations. Yield the incorrect ones with the reason."""
    for entry in [entry for entry in found if entry.id]:
        translated = _texts(entry.string)
        if entry.fuzzy or not all(translated):
            found.delete(entry.id, entry.context)
        elif reason := fault(entry.context or "", _texts(entry.id), translated):
            found.delete(entry.id, entry.context)
            yield entry.context or _texts(entry.id)[0], reason


def _texts(text: str | Sequence[str] | None) -> tuple[str, ...]:
    """Return all forms of a text. Most have only one."""
    return (text or "",) if isinstance(text, str) or text is None else tuple(text)


def _words(translated: gettext.GNUTranslations, locale: Locale, known: frozenset[tuple[str, str]]) -> dict[str, str]:
    """Return the word catalog in a language, with all forms of each sentence."""
    words = dict(ENGLISH.words)
    samples = {locale.plural_form(count): count for count in reversed(_SAMPLES)}
    other = samples.get("other", samples.get("many", _SAMPLES[-1]))
    ones = [count for count in _SAMPLES if locale.plural_form(count) == "one"]
    for code, one, _, plural in sentences():
        if plural is None:
            words[code] = translated.pgettext(code, one)
        elif (code, one) in known:
            words.pop(f"{code}.one", None)
            for category, count in samples.items():
                words[form_code(code, category)] = translated.npgettext(code, one, plural, count)
            words[code] = translated.npgettext(code, one, plural, other)
        elif ones != [1]:
            # The English singular is only for 1. In some languages, the form "one" also covers 21, so remove it there.
            words.pop(f"{code}.one", None)
    return words


def _locale(tag: str) -> Locale:
    """Return the rules of a language. If Babel doesn't know it, use a more general one, such as en for en-XA."""
    parts = tag.split("-")
    for length in range(len(parts), 0, -1):
        with suppress(UnknownLocaleError, ValueError):
            return Locale.parse("-".join(parts[:length]), sep="-")
    return Locale("en")
