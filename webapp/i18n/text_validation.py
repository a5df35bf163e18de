"""Check texts that one person types and others see. They must not contain hidden characters."""

import re
import unicodedata
from base64 import b64decode
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Any, Literal

from engine.model.outcomes import Refused

# Combining marks that pile up on a letter would cover the lines above and below.
MARKS_MAX = 2

# Unicode normalization sorts combining marks in quadratic time. No field allows a text of this many characters.
NORMALIZED_MAX = 4_000
# ASCII needs no normalizing, but splitting it into words takes time, too.
ASCII_MAX = 1_000_000
# Limit for the characters of a field's path.
_PATH_MAX = 200

# These are invisible, although Unicode categorizes them as letters, marks, or symbols.
_BLANK = set("\u034f\u115f\u1160\u17b4\u17b5\u180b\u180c\u180d\u180f\u2800\u3164\uffa0")

# Joins two emoji.
_JOINER = "\u200d"
# Persian and the scripts of South Asia need these to spell words. In other scripts, they'd only be invisible.
_SPELLING_JOINER = re.compile("(?<=[\u0620-\u0dff])[\u200c\u200d](?=[\u0620-\u0dff])")
# The categories of emoji, their skin colors, and the mark that makes a symbol an emoji.
_EMOJI = ("So", "Sk", "Mn")

# Cyrillic and Greek letters that look like Latin ones, in lower or upper case.
_LOOKALIKES = str.maketrans(
    "авекмнорстухѕіјԁԛԝһӏαβεζηικμνορτυχϲϳ",
    "abekmhopctyxsijdqwhlabezhikmnoptyxcj",
    "\u200c\u200d",
)

# Allowed between the letters of a name.
_JOINERS = set(" .,،-_'’·・\u200c\u200d")

# In characters of its URL. That's a file of 75 kB.
PICTURE_MAX = 100_000
# How each kind of file begins. SVG isn't one of them, because it can contain scripts.
_SIGNATURES = {"png": rb"\x89PNG\r\n\x1a\n", "jpeg": rb"\xff\xd8\xff", "webp": rb"(?s)RIFF....WEBP"}


def normalized(form: Literal["NFC", "NFKC"], text: str, field: str | None, longest: int = NORMALIZED_MAX) -> str:
    """Return a text in a normal form of Unicode. Raises Refused("long_text"), which names ``longest`` as the limit."""
    if len(text) > (ASCII_MAX if text.isascii() else NORMALIZED_MAX):
        raise Refused("long_text", field, max=longest)
    return unicodedata.normalize(form, text)


def clean(text: str, field: str | None, longest: int = NORMALIZED_MAX) -> str:
    """Return the text on one line, with single spaces. It may be empty. Raises Refused: hidden_text or long_text."""
    clean_text = " ".join(normalized("NFC", text, field, longest).split())
    # Checking ASCII is much faster.
    has_hidden = not clean_text.isprintable() if clean_text.isascii() else any(_hidden(clean_text))
    if has_hidden:
        raise Refused("hidden_text", field)
    return clean_text


def line(text: str, field: str, longest: int) -> str:
    """Return the text as ``clean`` does. Raises Refused: empty_text, long_text, or hidden_text."""
    clean_text = clean(text, field, longest)
    if not clean_text:
        raise Refused("empty_text", field)
    if len(clean_text) > longest:
        raise Refused("long_text", field, max=longest)
    return clean_text


def picture(url: str, field: str | None) -> str:
    """Return the ``data:`` URL of a PNG, JPEG, or WebP file. Raises Refused("bad_picture") for any other text."""
    match = re.fullmatch(r"data:image/(png|jpeg|webp);base64,(.+)", url) if len(url) <= PICTURE_MAX else None
    if match:
        file_type, content = match.groups()
        with suppress(ValueError):
            if re.match(_SIGNATURES[file_type], b64decode(content, validate=True)):
                return url
    raise Refused("bad_picture", field, max=PICTURE_MAX * 3 // 4_000)


def mark_hidden(text: str) -> str:
    """Replace each hidden character by �, for texts that can't be refused."""
    if text.isascii() and text.isprintable():
        return text
    return "".join("�" if hidden else character for character, hidden in zip(text, _hidden(text), strict=True))


def each_text(value: Any, change: Callable[[str, str], str], field: str = "") -> Any:
    """Return a JSON value with all its texts changed. ``change`` gets each text and the path of its field."""
    match value:
        case str():
            return change(value, field)
        case dict():
            # Without the limit, a long name would be copied for each field below it.
            prefix = f"{field[:_PATH_MAX]}." if field else ""
            return {name: each_text(child, change, prefix + name) for name, child in value.items()}
        case list() | tuple():
            return [each_text(child, change, field) for child in value]
    return value


def _hidden(text: str) -> Iterator[bool]:
    """Tell for each character whether it's invisible, or changes the text around it."""
    # Don't allow a mark at the start: it would combine with whatever precedes the text.
    marks = MARKS_MAX
    categories = [unicodedata.category(character) for character in text]
    for place, (character, category) in enumerate(zip(text, categories, strict=True)):
        marks = marks + 1 if category in ("Mn", "Me") else 0
        # Many emoji consist of others, such as 👩‍💻.
        joins_emoji = (
            character == _JOINER
            and categories[place + 1 : place + 2] == ["So"]
            and place > 0
            and categories[place - 1] in _EMOJI
        )
        # Control and format characters can hide text or change its direction.
        is_control = category[0] == "C" and not character.isspace() and not joins_emoji
        is_control = is_control and not _SPELLING_JOINER.match(text, place)
        yield is_control or character in _BLANK or marks > MARKS_MAX


def name(text: str, longest: int) -> str:
    """Return a nickname, which can have letters and digits of any script.

    Raises:
        Refused: name_characters, empty_text, long_text, or hidden_text.
    """
    # NFKC replaces variants of a letter that only computers can tell apart.
    nickname = line(normalized("NFKC", text, "name", longest), "name", longest)
    # L: letters, M: marks, N: numbers
    categories = {unicodedata.category(character)[0] for character in nickname if character not in _JOINERS}
    if not categories <= set("LMN"):
        raise Refused("name_characters", "name")
    if not categories & set("LN"):
        raise Refused("empty_text", "name")
    return nickname


def lookalike_key(name: str) -> str:
    """Return a form that's the same for all names that look alike, whatever their case and script."""
    return unicodedata.normalize("NFKC", name.casefold()).translate(_LOOKALIKES)
