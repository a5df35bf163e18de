"""The word catalog: sentences by code. All other code uses only codes and facts.

The English sentences are in webapp/content/words/en, and webapp.i18n adds other languages. In the browser,
static/js/lib/words.js does the same as this module. Both run the cases in tests/support/data/notes.json.
"""

import re
from collections import ChainMap
from collections.abc import Callable, Mapping, Sequence
from decimal import ROUND_HALF_UP, Context, Decimal
from pathlib import Path
from typing import Literal

import msgspec
from msgspec import Struct

from engine.cluster import PROTOCOLS
from engine.model.outcomes import Refused
from engine.model.units import HOUR, SECOND
from webapp.paths import CONTENT

Facts = Mapping[str, str | int]

# The URL parameter that chooses a language.
LANG = "lang"

ENGLISH_FILES = CONTENT / "words" / "en"

# Chinese has no space between two characters or next to its punctuation.
_NEEDLESS_SPACE = re.compile(
    "(?<=[\u4e00-\u9fff]) (?=[\u4e00-\u9fff])|(?<=[、。！），：；？]) | (?=[、。！（，：；？])"
)
# This rounds like JavaScript's toPrecision(3).
_THREE_DIGITS = Context(prec=3, rounding=ROUND_HALF_UP)


def merged(folder: Path) -> dict[str, str]:
    """Return the sentences by code from all JSON files in a folder. Raises ValueError for duplicate codes."""
    words: dict[str, str] = {}
    for file in sorted(folder.glob("*.json")):
        file_words = msgspec.json.decode(file.read_bytes(), type=dict[str, str])
        if duplicates := sorted(words.keys() & file_words.keys()):
            raise ValueError(f"{file}: {', '.join(duplicates)}: already in another file of the catalog")
        words |= file_words
    return words


class Language(Struct, frozen=True):
    """A language of the user interface. The defaults are those of English.

    Attributes:
        code: The language tag, such as pt-BR.
        name: The language's own name for itself.
        words: The sentences by code, with placeholders like ``{name}``. Some have plural forms, such as ``code.few``.
        category: Returns the plural category of a number (Unicode CLDR). For "other", the form is ``code`` itself.
        text: Translates texts without a code, by their context and the English text.
    """

    code: str
    name: str
    direction: Literal["ltr", "rtl"]
    words: Mapping[str, str]
    category: Callable[[int], str] = lambda count: "one" if count == 1 else "other"
    text: Callable[[str, str], str] = lambda _context, english: english

    @property
    def folder(self) -> str:
        """What the paths of its pages begin with, such as ``es/``."""
        return "" if self.code == "en" else f"{self.code}/"

    def english_term(self, term: str) -> str:
        """Return what follows the first use of a glossary term, such as " (quorum)". People search for that word."""
        translation = self.words.get(f"term.{term}.word", "")
        english = ENGLISH.words.get(f"term.{term}.word", "")
        if english.casefold() in translation.casefold():
            return ""
        return self.words["language.term"].format(english=english)

    def title(self, scenario: str, english: str) -> str:
        """Return the title of a scenario, or of a lesson's cluster (``lesson-<slug>``)."""
        title = self.text(f"scenario.{scenario}.title", english)
        return title if title != english else self.text(f"lesson.{scenario.removeprefix('lesson-')}", english)


ENGLISH = Language("en", "English", "ltr", merged(ENGLISH_FILES))


def all_words(language: Language) -> Mapping[str, str]:
    """Return a language's sentences, and the English ones that protocols bring with them."""
    extra_words: dict[str, str] = {}
    for protocol in PROTOCOLS.values():
        for setting in protocol.own_settings:
            texts = {f"setting.{setting.name}": setting.label, f"setting.{setting.name}.means": setting.help}
            extra_words |= {code: text for code, text in texts.items() if text}
        extra_words |= protocol.words
    return ChainMap(language.words, extra_words) if extra_words else language.words  # type: ignore[arg-type]


def form_code(code: str, category: str) -> str:
    """Return the code of a plural form. ``code.zero`` is already used for exactly 0, in all languages."""
    return f"{code}.{'zero_form' if category == 'zero' else category}"


def sentence(code: str, facts: Facts | None = None, language: Language = ENGLISH) -> str:
    """Return the sentence for a code. Raises KeyError if the code or one of its facts is missing."""
    facts = facts or {}
    return _filled(_choose_text(code, facts, facts.get("count"), language), facts)


def _filled(text: str, facts: Facts) -> str:
    return _NEEDLESS_SPACE.sub("", text.format_map(facts)) if "{" in text else text


def listed(names: Sequence[str], language: Language = ENGLISH) -> str:
    """Join one or more names, as in "a, b, and c"."""
    *others, last = names
    conjunction = language.words["language.and" if len(others) == 1 else "language.last_and"]
    return language.words["language.comma"].join(others) + conjunction + last if others else last


def key_name(key: str) -> str:
    """Name a key next to values, in English."""
    return _key_text(key, ENGLISH).format(key=key)


def _key_text(key: str | int, language: Language) -> str:
    """A number would look like a value, so 8 is "key 8"."""
    return language.words["value.key"] if re.fullmatch("-?[0-9]+", str(key)) else "{key}"


def explain(refused: Refused, *, with_field: bool = True) -> str:
    """Return the English sentence for a refusal, by default after the name of the wrong field."""
    field = f"{refused.field}: " if with_field and refused.field else ""
    return field + sentence(f"refused.{refused.code}", refused.facts)


def narrate(code: str, facts: Facts, language: Language = ENGLISH) -> str:
    """Return the text of a note in the narration. If it has none that fits, make one from its code and facts."""
    words = all_words(language)
    if re.fullmatch("∅(, ∅)+", str(facts.get("values"))):
        # Siblings that are all tombstones have one variant, however many there are.
        facts = {**facts, "values": "∅, ∅"}
    texts = {name: _show(name, value, language) for name, value in facts.items()}
    if "code" in facts:
        texts["reason"] = words.get(f"reason.{facts['code']}", _readable(texts["code"]))
    if "type" in facts:
        texts["type"] = words.get(f"message.{facts['type']}", _readable(texts["type"]))
    if "latency" in facts:
        texts["latency"] = words.get(f"setting.latency.is_{facts['latency']}", _readable(texts["latency"]))
    if code == "setting":
        name = str(facts["name"])
        value = facts["value"]
        value_name = words.get(f"setting.{name}.is_{value}") or words.get(f"settings.{value}")
        texts["name"] = words.get(f"setting.{name}", _readable(name))
        texts["value"] = value_name or _show(name, value, language)
    count = next((facts[name] for name in ("acks", "records", "count", "needed") if name in facts), None)
    if count is not None:
        texts.setdefault("count", str(count))
    try:
        return _filled(_choose_text(f"note.{code}", facts, count, language), texts)
    except LookupError, ValueError:
        return _plain_note(code, facts, language)


def _plain_note(code: str, facts: Facts, language: Language) -> str:
    """Make a sentence for a note that has none: Tail commits: node n5, key x."""
    details = [f"{_readable(name.removesuffix('_us'))} {_show(name, value, language)}" for name, value in facts.items()]
    title = code[:1].upper() + _readable(code[1:])
    return f"{title}: {', '.join(details)}." if details else f"{title}."


def _readable(name: str) -> str:
    return name.replace("_", " ")


def _choose_text(code: str, facts: Facts, count: str | int | None, language: Language) -> str:
    """Choose the variant for a fact's value, such as ``code.name=value``, if there is one, and then the plural form."""
    words = all_words(language)
    for name, value in facts.items():
        variant = f"{code}.{name}={value}"
        if variant in words:
            code = variant
            break

    text = None
    if count == 0:
        text = words.get(f"{code}.zero")
    elif count == 1:
        # A sentence for exactly one can say something else, even in a language without plurals.
        text = words.get(f"{code}.one")
    if not text and isinstance(count, int):
        text = words.get(form_code(code, language.category(count)))
    text = text or words[code]

    if "key" in facts and (code.startswith("check.") or "{key} =" in text):
        return text.replace("{key}", _key_text(facts["key"], language))
    return text


def _show(name: str, value: str | int, language: Language) -> str:
    """Return a fact as text. A time, whose name ends in ``_us``, becomes milliseconds, seconds, hours, or days."""
    if not name.endswith("_us") or not isinstance(value, int):
        return str(value)
    hours = float(rounded(value / HOUR))
    if abs(value) < SECOND:
        return f"{rounded(value / 1000)} ms"
    if hours < 1:
        return f"{rounded(value / SECOND)} s"
    code, amount = ("value.hours", rounded(hours)) if hours < 24 else ("value.days", rounded(hours / 24))
    return sentence(code, {"count": int(amount) if amount.isdecimal() else amount}, language)


def counted(number: int, noun: str) -> str:
    """Return "1 run" or "1,200 runs", for the command line and Python. These are only in English."""
    if number == 1:
        return f"1 {noun}"
    ending = "es" if noun.endswith("s") else "s"
    return f"{number:,} {noun}{ending}"


def rounded(value: float) -> str:
    """Round a number to three significant digits: 0.123, 12.3, 1230."""
    return f"{float(_THREE_DIGITS.plus(Decimal(value))):.15g}"
