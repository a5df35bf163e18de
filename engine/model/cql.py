"""The tokens of CQL, for the console and for “Check my cluster”."""

import re

from msgspec import Struct

CQL_TOKEN = re.compile(
    r"""(?P<skip> [\s\ufeff]+ | (?:--|//)[^\n]* | /\*.*?\*/ | \\[n\r\n]
                | (?:\w{1,64}@)?cqlsh(?::\w{1,64})?> | \.\.\.(?=\s) )  # the prompts of a copied session
      | (?P<string> '(?:[^']|'')*+' | \$\$.*?\$\$ )
      | (?P<quoted> "(?:[^"]|"")*+" )
      | (?P<unclosed> ['"] | /\* | \$\$ )
      | (?P<word> -?\w+(?:[./]\d+)? )
      | (?P<sign> . )""",
    re.VERBOSE | re.DOTALL | re.IGNORECASE,
)


class Token(Struct, frozen=True):
    """A token, where it starts in the pasted text, and the space and comments before it."""

    kind: str
    text: str
    start: int
    space: str = ""

    @property
    def value(self) -> str:
        """The text without its quotes. A word is in lowercase, because its case doesn't matter."""
        if self.kind not in ("string", "quoted"):
            return self.text.lower()
        quote = self.text[0]
        return self.text[2:-2] if quote == "$" else self.text[1:-1].replace(quote * 2, quote)
