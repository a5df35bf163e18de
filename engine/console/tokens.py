"""The tokens of CQL."""

import re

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
