"""A test language, en-XA: English with accents on every letter, in ⟦brackets⟧, and 40% longer.

Text without brackets on a page isn't from the catalog. Text that doesn't fit wouldn't fit in German, either.
"""

import math
import re
from pathlib import Path

from babel.messages.catalog import Catalog
from babel.messages.pofile import write_po

from webapp.cli.translations import messages

TAG = "en-XA"

_ACCENTS = str.maketrans(
    "AaBbCcDdEeFfGgHhIiJjKkLlMmNnOoRrSsTtUuWwYyZz",
    "ÅåßƀÇçĐđÉéƑƒĜĝĤĥÎîĴĵĶķĻļṀṁÑñÖöŔŕŠšŢţÛûŴŵÝýŽž",
)

# Don't change facts, tags, entities, and the text in tags that hold data.
_UNTRANSLATED = re.compile(
    r"(\{\w+\}|<(?P<mark>q-node|q-client|q-value|q-key|code)\b[^>]*>.*?</(?P=mark)>|<[^>]*>|&#?\w+;)"
)


def pseudo(text: str) -> str:
    """Translate a text into the test language."""
    parts = _UNTRANSLATED.split(text)
    # split() repeats three parts: text, something to keep, and the name of its tag.
    accented = "".join(
        part.translate(_ACCENTS) if place % 3 == 0 else part for place, part in enumerate(parts) if place % 3 < 2
    )
    letters = sum(len(part) for part in parts[::3])
    return f"⟦{accented}{_padding(math.ceil(0.4 * letters))}⟧"


def _padding(length: int) -> str:
    """Return filler words. Several short ones, because lines only break between words."""
    return "".join(" " if place % 6 == 0 else "ẋ" for place in range(length)) if length > 2 else "ẋ" * length


def write_translation(folder: Path) -> None:
    """Write this language into a folder for QUORUMSCOPE_TRANSLATIONS."""
    translation = Catalog(charset="utf-8")
    for source in messages():
        english = (source.text, source.plural) if source.plural else source.text
        forms = tuple(map(pseudo, english)) if source.plural else pseudo(source.text)
        translation.add(english, forms, context=source.context)
    path = folder / TAG / "LC_MESSAGES" / "messages.po"
    path.parent.mkdir(parents=True)
    with path.open("wb") as file:
        file.write(
            b'msgid ""\nmsgstr ""\n"Content-Type: text/plain; charset=UTF-8\\n"\n'
            b'"Plural-Forms: nplurals=2; plural=(n != 1);\\n"\n\n'
        )
        write_po(file, translation, width=0, omit_header=True)
