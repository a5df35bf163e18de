"""Read translations from PO files, and find their errors: placeholders or markup that don't match."""

import gettext
import hashlib
import io
import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple, TypeAlias
from xml.etree import ElementTree

import msgspec
from babel import Locale, UnknownLocaleError
from babel.messages.pofile import PoFileError, read_po
from msgspec import Struct

from webapp.i18n.catalog import ENGLISH, Language, form_code
from webapp.paths import CONTENT, PARSED_TRANSLATIONS
from webapp.settings import TRANSLATION
from webapp.text_files import file_text

# A text, or its plural forms.
Forms: TypeAlias = tuple[str, ...]


class SourceText(NamedTuple):
    """A text with its context. If it has a count, ``text`` is the singular and ``plural`` the plural."""

    context: str
    text: str
    plural: str | None = None

    @property
    def key(self) -> tuple[str, Forms]:
        """What a translation belongs to. If any of it changes, readers get the English text."""
        return self.context, (self.text,) if self.plural is None else (self.text, self.plural)


# Only the teacher's pages have these sentences, and those pages stay in English.
_FOR_TEACHERS = ("editor.", "preparation.", "results.")


def sentences() -> Iterator[SourceText]:
    """Yield the sentences of the word catalog. Their context is their code, and those with a count have a plural."""
    for code, text in ENGLISH.words.items():
        if code.startswith(_FOR_TEACHERS):
            continue
        is_singular_form = code.endswith(".one") and "{count}" in ENGLISH.words.get(code.removesuffix(".one"), "")
        if "{count}" in text:
            yield SourceText(code, ENGLISH.words.get(f"{code}.one", text), plural=text)
        elif not is_singular_form:
            yield SourceText(code, text)


PLACEHOLDER = re.compile(r"\{\w*\}")
# These contain names or values, which are the same in all languages.
_DATA = frozenset({"q-node", "q-client", "q-value", "q-key", "code"})
# A translation can add the English term next to its own.
_ENGLISH_TERM = '<i lang="en">'
# The markup is checked as XML, but a browser reads these differently. A comment could hide any tag.
_ONLY_XML = re.compile(r"<[!?]|<(?!br\b|q-)[^>]*/>")


class BadTranslation(Exception):
    """A translation file that can't be read. The message says which one, and why."""


def fault(context: str, english: Forms, translated: Forms) -> str | None:
    """Return what's wrong with a translation, or None if it's correct.

    It needs the same placeholders as the English text and, in lessons, the same markup. Texts with a count have several
    forms.
    """
    placeholders_by_form = [set(PLACEHOLDER.findall(text)) for text in english]
    allowed = set.union(*placeholders_by_form)
    required = set.intersection(*placeholders_by_form)
    if len(english) > 1:
        # The forms for one and none can leave out the number.
        required.discard("{count}")
    has_markup = context == "essay" or context.startswith("lesson.")

    for text in translated:
        placeholders = set(PLACEHOLDER.findall(text))
        if missing := sorted(required - placeholders):
            return f"{', '.join(missing)} is missing"
        if unknown := sorted(placeholders - allowed):
            return f"unknown placeholder {', '.join(unknown)}"
        if _has_stray_sign(text, english[0]):
            return "a {, }, or % isn't part of a placeholder"
        markup_error = _markup_error(english[0], text) if has_markup else None
        if markup_error:
            return markup_error
    return None


def _has_stray_sign(translated: str, english: str) -> bool:
    """Return True if filling in the placeholders would fail. Those in the essay look like ``%(url)s``."""
    signs = "%" if "%(" in english else "{}"
    translated_rest = PLACEHOLDER.sub("", translated)
    english_rest = PLACEHOLDER.sub("", english)
    return any(translated_rest.count(sign) > english_rest.count(sign) for sign in signs)


def _markup_error(english: str, translated: str) -> str | None:
    """Return how a translation's tags differ from the English ones, or None. Their order doesn't matter."""
    if unsafe := _ONLY_XML.search(translated):
        return f"{unsafe[0]} isn't allowed"
    try:
        expected = Counter(_marks(english))
        marks = Counter(_marks(translated))
    except ElementTree.ParseError as error:
        return f"its markup is broken: {error}"
    if missing := expected - marks:
        return f"{', '.join(missing)} is missing"
    del marks[_ENGLISH_TERM]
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
TRANSLATIONS = CONTENT / "words"

_TAG = re.compile(r"[a-z]{2,3}(?:[-_][A-Za-z0-9]{2,8})*")

# Numbers that cover all plural forms of any language, the most common ones first.
_SAMPLES = (*range(200), 1_000, 1_000_000)


class Translation(Struct, frozen=True):
    """A translation and its quality.

    Attributes:
        faults: The context and reason for each incorrect text. These texts are shown in English.
        known: The translated forms, by ``SourceText.key``.
    """

    language: Language
    faults: list[tuple[str, str]]
    known: Mapping[tuple[str, Forms], Forms]


def read_all(folder: Path) -> list[Translation]:
    """Read every ``<language>/LC_MESSAGES/messages.po`` in a folder. Raises BadTranslation."""
    return [_read(path, path.parents[1].name) for path in sorted(folder.glob(f"*/{TRANSLATION}"))]


class _Entries(Struct, frozen=True):
    """A PO file. Each usable entry has its context, the English forms, and the translated ones."""

    plural_rule: str
    usable: list[tuple[str, Forms, Forms]]
    faults: list[tuple[str, str]]


def _parse(content: str, tag: str) -> _Entries:
    po_file = read_po(io.StringIO(content), locale=tag.replace("-", "_"), abort_invalid=True)
    entries = _Entries(po_file.plural_expr, [], [])
    for entry in po_file:
        context = entry.context or ""
        english = _texts(entry.id)
        translated = _texts(entry.string)
        if not entry.id or entry.fuzzy or not all(translated):
            continue
        if reason := fault(context, english, translated):
            entries.faults.append((context or english[0], reason))
        else:
            entries.usable.append((context, english, translated))
    return entries


def _cached(content: str, tag: str) -> _Entries:
    """Parsing a whole translation takes a second, so keep the result for the next start, if that's possible."""
    if PARSED_TRANSLATIONS is None:
        return _parse(content, tag)
    digest = hashlib.sha256(content.encode() + Path(__file__).read_bytes()).hexdigest()[:12]
    file = PARSED_TRANSLATIONS / f"{tag}-{digest}.json"
    with suppress(OSError, ValueError, msgspec.DecodeError):
        return msgspec.json.decode(file.read_bytes(), type=_Entries)
    entries = _parse(content, tag)
    with suppress(OSError):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(msgspec.json.encode(entries))
    return entries


def _read(path: Path, tag: str) -> Translation:
    """Read a translation. ``tag`` is its language, such as pt-BR or pt_BR. Raises BadTranslation."""
    if not _TAG.fullmatch(tag):
        raise BadTranslation(f"{path}: {tag!r} isn't a language tag, such as de or pt_BR")
    code = tag.replace("_", "-")
    locale = _locale(code)
    try:
        entries = _cached(file_text(path), tag)
        known = {(context, english): translated for context, english, translated in entries.usable}
        words = _words(known, locale, gettext.c2py(entries.plural_rule))
    except IndexError, ZeroDivisionError:
        raise BadTranslation(f"{path}: Plural-Forms doesn't choose one of the forms for each number") from None
    except (OSError, ValueError, PoFileError) as error:
        raise BadTranslation(f"{path}: {error}") from None

    def text(context: str, english: str) -> str:
        return known.get((context, (english,)), (english,))[0]

    # The language's own name for itself. Add the tag if Babel only knows a more general language.
    name = locale.get_display_name() or tag
    if str(locale) != tag.replace("-", "_"):
        name += f" ({tag})"
    direction = "rtl" if locale.text_direction == "rtl" else "ltr"
    # Until the offer is translated, the language's name has to do.
    if words["language.offer"] == ENGLISH.words["language.offer"]:
        words["language.offer"] = name
    # A reviewed translation leaves this notice empty. So only fall back to English if its English text has changed.
    if not any(context == "language.unreviewed" for context, _ in known):
        words["language.unreviewed"] = ""
    return Translation(Language(code, name, direction, words, locale.plural_form, text), entries.faults, known)


def _texts(text: str | Sequence[str] | None) -> Forms:
    """Return all forms of a text. Most have only one."""
    if text is None:
        return ("",)
    return (text,) if isinstance(text, str) else tuple(text)


def _words(known: Mapping[tuple[str, Forms], Forms], locale: Locale, form_of: Callable[[int], int]) -> dict[str, str]:
    """Return the word catalog in a language, with all forms of each sentence."""
    # A PO file numbers its plural forms, but the catalog names them by category, such as "few".
    index_by_category = {locale.plural_form(count): form_of(count) for count in reversed(_SAMPLES)}
    default_index = index_by_category.get("other", index_by_category.get("many", -1))
    # In some languages, the form "one" also covers 21. The English singular would be wrong for that.
    english_singular_fits = all(count == 1 for count in _SAMPLES if locale.plural_form(count) == "one")

    words = dict(ENGLISH.words)
    for source in sentences():
        code = source.context
        forms = known.get(source.key)
        if source.plural and (forms or not english_singular_fits):
            words.pop(f"{code}.one", None)
        if forms and source.plural:
            words[code] = forms[default_index]
            for category, index in index_by_category.items():
                if index != default_index:
                    words[form_code(code, category)] = forms[index]
        elif forms:
            words[code] = forms[0]
    return words


def _locale(tag: str) -> Locale:
    """Return the rules of a language. If Babel doesn't know it, use a more general one, such as en for en-XA."""
    parts = tag.split("-")
    for length in range(len(parts), 0, -1):
        with suppress(UnknownLocaleError, ValueError):
            return Locale.parse("-".join(parts[:length]), sep="-")
    return Locale("en")
