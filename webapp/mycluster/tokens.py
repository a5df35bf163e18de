"""Split pasted text into the tokens of CQL. The statements may be inside shell commands.

Quotes and dashes mean different things in the two languages. So from a statement's verb to its semicolon, CQL's
rules apply, and everywhere else a shell's.
"""

import re
from collections.abc import Iterator, Sequence

from engine.model.cql import CQL_TOKEN, Token
from engine.model.outcomes import Refused
from webapp.i18n.catalog import ENGLISH, sentence

_FLAGS = re.VERBOSE | re.DOTALL | re.IGNORECASE
_SUBJECT = r"\s+(?:KEYSPACE|SCHEMA|TABLE|COLUMNFAMILY|MATERIALIZED\s+VIEW|(?:CUSTOM\s+)?INDEX|TRIGGER)\b"
_HEAD = re.compile(rf"(?:CREATE|ALTER|DROP){_SUBJECT}", _FLAGS)
# More than a head, which may be a script's message: echo "Create keyspace failed".
_STATEMENT = re.compile(rf"(?:CREATE|ALTER){_SUBJECT}[^=(]{{0,300}}[=(] | ['\";]\s*+DROP{_SUBJECT}\s", _FLAGS)
# A verb isn't enough, because prose has no semicolon to end it: Use HELP for help.
_BEGINNING = re.compile(
    r"""(?:CREATE|ALTER|DROP) \s+ (?: /\* | -- | TYPE | INDEX | CUSTOM | FUNCTION | OR\s+REPLACE )
      | INSERT\s+INTO | (?:SELECT|DELETE)\s[^;\n]{0,100}FROM
      | UPDATE\s+\S{1,100}\s+(?:SET|USING) | USE\s+"?\w+"?\s*;""",
    _FLAGS,
)
_SHELL = re.compile(
    r"""(?P<skip> \s | \\\r?\n | (?<!\S)\#[^\n]* )
      | (?P<argument> (?=['"]) (?: '[^']*' | "(?:[^"\\]|\\.)*" | \\. | [^\s'"\\;|&<>(),\]] )+ )
      | (?P<unclosed> ['"] )
      | (?P<sign> ; )
      | (?P<shell> \w+(?:\ *=)? | \\?. )""",
    _FLAGS,
)
# shlex does the same, but it takes seconds for a long argument.
_QUOTING = re.compile(r"""'(?P<single>[^']*)' | "(?P<double>(?:[^"\\]|\\.)*)" | \\(?P<escaped>.)""", _FLAGS)


def printable(text: str) -> str:
    """Return the beginning of a pasted text, without characters that could control a terminal."""
    return "".join(character if character.isprintable() else "�" for character in text[:60])


def mistake(text: str, code: str, token: Token, **facts: str | int) -> Refused:
    """Return the refusal "bad_cql", with the ``line`` and ``column`` of a token, both counted from 1.

    The fact ``expected`` has alternatives with spaces between them. Each is in quotes, or names a kind of token.
    """
    line = text.count("\n", 0, token.start) + 1
    column = token.start - text.rfind("\n", 0, token.start)
    facts |= {"found": printable(token.text), "mistake": code}
    alternatives = [
        ENGLISH.words.get(f"mycluster.cql.token.{word}", word) for word in str(facts.get("expected", "")).split()
    ]
    expected = sentence("mycluster.cql.or").join(alternatives)
    reason = sentence(f"mycluster.cql.{code}", facts | {"expected": expected})
    return Refused("bad_cql", "keyspace", line=line, column=column, reason=reason, **facts)


def scan(text: str, places: Sequence[int]) -> Iterator[Token]:
    """Yield the tokens. Those that aren't CQL have the kind "shell". ``places`` has where each character was pasted."""
    language = None  # Between two commands, it's not known yet.
    start = 0
    previous_end = 0
    while match := (language or CQL_TOKEN).match(text, start):
        if language is None and match.lastgroup != "skip" and match[0] != "/*":
            language = CQL_TOKEN if _BEGINNING.match(text, start) else _SHELL
            continue
        if language is _SHELL and _HEAD.match(text, start):
            language = CQL_TOKEN
            continue
        kind = match.lastgroup or ""
        if kind == "argument" and _STATEMENT.search(match[0]):
            yield from _scan_argument(match[0], places[start : match.end()])
        elif kind != "skip":
            yield Token("shell" if kind == "argument" else kind, match[0], places[start], text[previous_end:start])
            previous_end = match.end()
        if match[0] == ";" or (language is _SHELL and match[0] == "\n"):
            language = None
        start = match.end()


def _unquoted(part: re.Match[str]) -> str:
    if part["double"]:
        return re.sub(r'\\(["\\])', r"\1", part["double"])
    return part["single"] or part["escaped"] or ""


def _scan_argument(quoted: str, places: Sequence[int]) -> Iterator[Token]:
    """Yield the tokens in an argument. It may be another command, as for ssh."""
    text = _QUOTING.sub(_unquoted, quoted)
    # Unquoting only removes characters, so the others can be found in order.
    remaining = zip(quoted, places, strict=True)
    unquoted_places = [next(place for pasted, place in remaining if pasted == character) for character in text]
    yield from scan(text, unquoted_places)
    yield Token("sign", ";", places[-1])
