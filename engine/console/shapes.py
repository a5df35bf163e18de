"""Recognize the console's lines. There is no grammar: a line has one of these shapes, or it isn't run.

For other lines, we name what the console lacks, or offer one with the same verb. We never say whether Cassandra
accepts them.
"""

import re

from engine.console.offers import EXAMPLES, offer_for
from engine.console.tokens import CQL_TOKEN
from engine.model.changes import Fact, LineShape
from engine.model.commands import LINE_LENGTH_MAX

# These match an *outline*: the tokens in lowercase, with one space between them, and $0 for the first string.
_TABLE = r"(?P<table>(?:shop \. )?orders)"
_WHERE = r" where name = (?P<key>\$\d)"
_USING = r"(?: using timestamp (?P<timestamp>[0-9]{1,16}))?"
_COLUMN = r"(?:name|cake|writetime \( cake \))"
_REPLICATION = r"\{ (?P<option>\$0) : (?P<strategy>\$1) , (?P<datacenter>\$2) : (?P<copies>\$3|[0-9]) \}"
_CQL_SHAPES: dict[str, LineShape] = {
    rf"select (?P<columns>\*|{_COLUMN}(?: , {_COLUMN})*) from {_TABLE}(?:{_WHERE})? ;": "select",
    rf"update {_TABLE}{_USING} set cake = (?P<value>\$0){_WHERE} ;": "write",
    rf"insert into {_TABLE} \( name , cake \) values \( (?P<key>\$0) , (?P<value>\$1) \){_USING} ;": "write",
    rf"insert into {_TABLE} \( cake , name \) values \( (?P<value>\$0) , (?P<key>\$1) \){_USING} ;": "write",
    rf"delete from {_TABLE}{_USING}{_WHERE} ;": "write",
    r"consistency(?: (?P<level>any|one|two|three|quorum|all|local_one|local_quorum))?(?: ;)?": "consistency",
    r"use shop ;": "use",
    r"desc(?:ribe)? (?:keyspace )?shop(?: ;)?": "describe",
    rf"desc(?:ribe)? (?:(?P<what>table) )?{_TABLE}(?: ;)?": "describe",
    r"desc(?:ribe)? (?P<what>keyspace|keyspaces|tables)(?: ;)?": "describe",
    rf"alter keyspace shop with replication = {_REPLICATION} ;": "alter",
    # cqlsh waits for the rest of any statement. We only do so if all its words can be in ours.
    r"(?:select|update|insert|delete|use|alter)(?: (?:[*.,=(){}:]|\$?[0-9]+|shop|orders|name|cake|writetime|from|where"
    r"|using|timestamp|set|into|values|keyspace|with|replication))*": "incomplete",
}
_NODETOOL = r"(?:docker exec (?:-it )?(?P<node>n[123]) )?nodetool"
_REPAIRED = r"(?: shop(?: orders)?)?"
_NODES = r"(?P<nodes>(?: n[123])+)"
_SHELL_SHAPES: dict[str, LineShape] = {
    rf"{_NODETOOL} status(?: shop)?": "status",
    rf"{_NODETOOL} repair (?P<full>--?full){_REPAIRED}": "repair",
    rf"{_NODETOOL} repair{_REPAIRED}(?: (?P<full>--?full))?": "repair",
    rf"{_NODETOOL} getendpoints shop orders (?P<key>[A-Za-z0-9_]{{1,32}})": "endpoints",
    rf"{_NODETOOL} enablehandoff": "enablehandoff",
    rf"{_NODETOOL} disablehandoff": "disablehandoff",
    rf"{_NODETOOL} statushandoff": "statushandoff",
    rf"{_NODETOOL} getmaxhintwindow": "window",
    r"docker exec -it (?P<node>n[123]) cqlsh": "connect",
    rf"docker stop{_NODES}": "stop",
    rf"docker start{_NODES}": "start",
    rf"docker pause{_NODES}": "pause",
    rf"docker unpause{_NODES}": "unpause",
    r"sleep (?P<count>[1-9][0-9]?)(?P<unit>h?)": "sleep",
}

# cqlsh escapes backslashes, removes /* */ even from some strings, and gives other letters other widths.
_PLAIN_STRING = re.compile(r"'[A-Za-zÀ-ÿ0-9 _.,:;!?&@#%+=()'-]+'")
_FINAL_COMMENT = re.compile(r"(?:--|//)[\w .,!?-]*")

_FEATURES = re.compile(
    r"""^(?:create|drop|truncate|begin|copy|grant|tracing|expand|paging|capture|source|alter\ table)\b
      | ^desc(?:ribe)?\ (?:cluster|schema)\b
      | \b(?:if\ not\ exists|if|ttl|allow\ filtering|limit|order\ by|count|token|in|json)\b
      | \b(?:serial|local_serial|each_quorum)\b
      | nodetool\ (?:ring|info|flush|compact|cleanup|drain|decommission|describecluster|gossipinfo|tablestats)\b
      | nodetool\ (?:tpstats|listpendinghints)\b""",
    re.VERBOSE,
)
_ADVICE = {
    "[\"'‘’“”]": "quotes",
    "nodetool repair": "other_repair",
    " ; ": "one_statement",
    "^(help|exit|quit)": "help",
    "^(select|insert|update|delete|use|desc)": "one_table",
    "": "unknown",
}

# Without their escapes and sets of characters, the patterns spell out the words that they know.
_SPELLED_OUT = re.sub(r"\\.|\[.*?\]", " ", " ".join((*_CQL_SHAPES, *_SHELL_SHAPES, _FEATURES.pattern, *_ADVICE)))
KEYWORDS = frozenset(re.findall(r"\w+", " ".join((_SPELLED_OUT, *EXAMPLES, "n2 n3")).lower()))
"""The words that can mean something to the console outside a string, in lowercase."""


class NotRun(Exception):
    """A line that the console doesn't run. The text ``console.note.<note>`` says why, and ``offer`` is one to try.

    An offer either changes nothing, or has the verb of the line. So it never starts a node to make a read work.
    """

    def __init__(self, note: str, offer: str | None = None, **facts: Fact) -> None:
        super().__init__(note)
        self.note = note
        self.offer = offer
        self.facts = facts


def is_shell(text: str) -> bool:
    """Return True if a line is for the shell. On a real cluster, cqlsh has another window."""
    return bool(re.match(r"\s*(nodetool|docker|sleep|cqlsh)\b", text))


def is_plain(string: str) -> bool:
    """Return True if the console accepts the characters of a string, which is given with its quotes."""
    return bool(_PLAIN_STRING.fullmatch(string))


def recognize(text: str) -> tuple[LineShape, dict[str, str]]:
    """Return a line's shape and parts, such as ``("sleep", {"count": "6", "unit": "h"})``. Raises NotRun."""
    if len(text) > LINE_LENGTH_MAX:
        raise NotRun("too_long", max=LINE_LENGTH_MAX)
    if not text.isprintable():
        raise NotRun("characters")
    strings: dict[str, str] = {}
    if is_shell(text):
        shapes = _SHELL_SHAPES
        outline = " ".join(text.split())
    else:
        shapes = _CQL_SHAPES
        outline, strings = _outline(text)

    for pattern, shape in shapes.items():
        if match := re.fullmatch(pattern, outline):
            parts = match.groupdict().items()
            return shape, {name: strings.get(part, part) for name, part in parts if part is not None}
    raise _why_not(outline, text)


def _outline(statement: str) -> tuple[str, dict[str, str]]:
    """Return the outline of a statement, and the strings that its placeholders stand for."""
    words: list[str] = []
    strings: dict[str, str] = {}
    for match in CQL_TOKEN.finditer(statement):
        kind, text = match.lastgroup, match[0]
        if kind == "string":
            if not is_plain(text):
                raise NotRun("limits")
            words.append(f"${len(strings)}")
            strings[words[-1]] = text[1:-1].replace("''", "'")
        elif kind != "skip":
            # In lowercase, the Kelvin sign would be a k.
            words.append(text.lower() if text.isascii() else text)
        elif not text.isspace() and not (";" in words and _FINAL_COMMENT.fullmatch(text)):
            raise NotRun("comment")
    return " ".join(words), strings


def _why_not(outline: str, text: str) -> NotRun:
    if feature := _FEATURES.search(outline):
        name = feature[0] if is_shell(feature[0]) else feature[0].upper()
        return NotRun("tracing") if name == "TRACING" else NotRun("feature", name=name)
    note = next(note for pattern, note in _ADVICE.items() if re.search(pattern, outline))
    return NotRun(note, offer_for(text))
