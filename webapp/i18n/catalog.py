"""The word catalog: sentences by code. All other code uses only codes and facts.

The English sentences are in webapp/content/words/en, and webapp.i18n adds other languages. In the browser,
static/js/lib/words.js does the same as this module.
"""

from collections import ChainMap
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Literal

import msgspec
from msgspec import Struct

from engine.cluster import PROTOCOLS
from engine.model.outcomes import Refused
from engine.model.units import DAY, HOUR
from webapp.paths import CONTENT

Facts = Mapping[str, str | int]

# The URL parameter that chooses a language.
LANG = "lang"

ENGLISH_FILES = CONTENT / "words" / "en"


def merged(folder: Path) -> dict[str, str]:
    """Return the sentences by code from all JSON files in a folder. Raises ValueError for duplicate codes."""
    words: dict[str, str] = {}
    for file in sorted(folder.glob("*.json")):
        more = msgspec.json.decode(file.read_bytes(), type=dict[str, str])
        if twice := sorted(words.keys() & more.keys()):
            raise ValueError(f"{file}: {', '.join(twice)}: already in another file of the catalog")
        words |= more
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
        own, english = (words.get(f"term.{term}.word", "") for words in (self.words, ENGLISH.words))
        return "" if english.casefold() in own.casefold() else self.words["language.term"].format(english=english)

    def title(self, scenario: str, english: str) -> str:
        """Return the title of a scenario, or of a lesson's cluster (``lesson-<slug>``)."""
        title = self.text(f"scenario.{scenario}.title", english)
        return title if title != english else self.text(f"lesson.{scenario.removeprefix('lesson-')}", english)


ENGLISH = Language("en", "English", "ltr", merged(ENGLISH_FILES))


def all_words(language: Language) -> Mapping[str, str]:
    """Return a language's sentences, and the English ones that protocols bring with them."""
    more: dict[str, str] = {}
    for protocol in PROTOCOLS.values():
        for one in protocol.own_settings:
            texts = {f"setting.{one.name}": one.label, f"setting.{one.name}.means": one.help}
            more |= {code: text for code, text in texts.items() if text}
        more |= protocol.words
    return ChainMap(language.words, more) if more else language.words  # type: ignore[arg-type]


def form_code(code: str, category: str) -> str:
    """Return the code of a plural form. ``code.zero`` is already used for exactly 0, in all languages."""
    return f"{code}.{'zero_form' if category == 'zero' else category}"


def sentence(code: str, facts: Facts | None = None, language: Language = ENGLISH) -> str:
    """Return the sentence for a code. Raises KeyError if the code or one of its facts is missing."""
    facts = facts or {}
    return _formed(code, facts, facts.get("count"), language).format_map(facts)


def key_name(key: str) -> str:
    """Name a key next to values, in English."""
    return _key_text(key, ENGLISH).format(key=key)


def _key_text(key: str | int, language: Language) -> str:
    """A number would look like a value, so 8 is "key 8"."""
    return language.words["value.key"] if str(key).removeprefix("-").isdecimal() else "{key}"


def explain(refused: Refused, *, with_field: bool = True) -> str:
    """Return the English sentence for a refusal, by default after the name of the wrong field."""
    field = f"{refused.field}: " if with_field and refused.field else ""
    return field + sentence(f"refused.{refused.code}", refused.facts)


def narrate(code: str, facts: Facts, language: Language = ENGLISH) -> str:
    """Return the text of a note in the narration. If it has none that fits, make one from its code and facts."""
    words = all_words(language)
    texts = {name: _show(name, value) for name, value in facts.items()}
    reason = words.get(f"reason.{facts.get('code')}")
    if reason is not None:
        texts["reason"] = reason
    if "type" in facts:
        texts["type"] = words.get(f"message.{facts['type']}", _readable(texts["type"]))
    if "latency" in facts:
        texts["latency"] = words.get(f"setting.latency.is_{facts['latency']}", texts["latency"])
    if code == "setting":
        name, value = str(facts["name"]), facts["value"]
        texts["name"] = words.get(f"setting.{name}", _readable(name))
        texts["value"] = words.get(f"setting.{name}.is_{value}") or words.get(f"settings.{value}") or _show(name, value)
    count = next((facts[name] for name in ("acks", "records", "count", "needed") if name in facts), None)
    try:
        return _formed(f"note.{code}", facts, count, language).format_map(texts)
    except (LookupError, ValueError):
        details = ", ".join(f"{_readable(name.removesuffix('_us'))} {_show(name, facts[name])}" for name in facts)
        return f"{_readable(code).capitalize()}{details and ': '}{details}."


def _readable(name: str) -> str:
    return name.replace("_", " ")


def _formed(code: str, facts: Facts, count: str | int | None, language: Language) -> str:
    """Choose the variant for a fact's value, such as ``code.name=value``, if there is one, and then the plural form."""
    words = all_words(language)
    code = next((variant for name in facts if (variant := f"{code}.{name}={facts[name]}") in words), code)
    # A sentence for exactly one can say something else, even in a language without plurals.
    special = words.get(f"{code}.{'one' if count else 'zero'}") if count in (0, 1) else None
    plural = words.get(form_code(code, language.category(count))) if isinstance(count, int) else None
    text = special or plural or words[code]
    if "key" in facts and (code.startswith("check.") or "{key} =" in text):
        return text.replace("{key}", _key_text(facts["key"], language))
    return text


def _show(name: str, value: str | int) -> str:
    if not name.endswith("_us") or not isinstance(value, int):
        return str(value)
    if value < HOUR:
        return f"{rounded(value / 1000)} ms"
    code, unit_us = ("value.hours", HOUR) if value < DAY else ("value.days", DAY)
    return sentence(code, {"count": 1 if value == unit_us else rounded(value / unit_us)})


def counted(number: int, noun: str) -> str:
    """Return "1 run" or "1,200 runs", for the command line and Python. These are only in English."""
    return f"{number:,} {noun}{'' if number == 1 else 'es' if noun.endswith('s') else 's'}"


def rounded(value: float) -> str:
    """Round a number to three significant digits: 0.123, 12.3, 1230."""
    return f"{float(f'{value:.3g}'):.15g}"
