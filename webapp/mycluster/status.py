"""Read the nodes of a cluster from the output of ``nodetool status``, which may be anywhere in a text.

It follows Status.java in Cassandra 2 to 5, and the tables of ScyllaDB and DSE. A node that we miss would change the
answers, so a table that is cut off or wrapped is refused.
"""

import re

from msgspec import Struct

from engine.model.cql import Token
from engine.model.outcomes import Refused
from webapp.mycluster.tokens import mistake, printable

REAL_NODES_MAX = 5_000
DATACENTER_NAME_MAX = 32
_REAL_DATACENTERS_MAX = 20
# nodetool prints no longer lines, and the patterns would be slow on them.
_LINE_MAX = 500
# What a link has in place of an address.
_NO_ADDRESS = "node"

# What quotes a line in a mail, or comments it out.
_MARGIN = re.compile(r"[\s\ufeff>#/|-]*")
_HEADING = re.compile(r"Datacenter:\s*(.*)")
_COLUMNS = re.compile(r"Address\s+Load\s")
_LEGEND = re.compile(rf"=+$|Status=Up|State=Normal|{_COLUMNS.pattern}")
# The command and its remarks.
_AROUND = re.compile(r"Note: |(?!.*(?:CREATE|ALTER|DROP)\s).*\bnodetool\b.*\bstatus\b[\w .-]*$", re.IGNORECASE)
_SHARE = re.compile(r"\d{1,3}[.,]\d")
_ROW_START = re.compile(r"[UDX?][NJLMS?]\s")
_ROW = re.compile(
    r"""(?P<status>[UDX?]) (?P<state>[NJLMS?]) \s+ (?P<address>\S+) \s+
        \S+ (?:\s+[A-Za-z]+)? \s+                   # the load, and its unit
        (?: (?P<tokens>\d+|\?) \s+ )?
        (?: \? | (?P<owns>[\d.,]+)\s?% ) \s+
        \S+ \s+                                     # the host ID
        (?: -?\d+ \s+ )?                            # without virtual nodes, its token
        (?! [0-9a-f]{8}\b | -?\d{10} )              # The line doesn't end before the rack.
        (?P<rack> \w[\w.:/-]* (?:\ \w[\w.-]*)*? )
        (?: \s+ [01][.,]\d\d )?                     # DSE's health
    """,
    re.VERBOSE,
)


class StatusRow(Struct, frozen=True):
    """A node. Its ``state`` is J, L, or M while it's joining, leaving, or moving. Without tokens, it stores nothing."""

    rack: str
    is_up: bool
    state: str
    has_tokens: bool
    address: str = ""


Status = dict[str, list[StatusRow]]
"""The nodes of each data center."""


def read_status(text: str) -> tuple[Status, str]:
    """Return the status in a text, and the text with empty lines in its place. Raises Refused("bad_cql")."""
    return _StatusReader(text).read()


def storing(status: Status) -> list[str]:
    """Return the names of the data centers that have nodes which store data now."""
    return [name for name, rows in status.items() if any(row.has_tokens and row.state != "J" for row in rows)]


def write_status(status: Status) -> str:
    """Return a text that gives the same status, without addresses and host IDs."""
    lines = []
    for name, rows in status.items():
        lines.append(f"Datacenter: {name}")
        for row in rows:
            tokens = "?" if row.has_tokens else "0"
            lines.append(f"{'U' if row.is_up else 'D'}{row.state} {_NO_ADDRESS} ? {tokens} ? ? {row.rack}")
    return "\n".join(lines)


class _StatusReader:
    def __init__(self, text: str) -> None:
        self.text = text
        self.status: Status = {}
        # The nodes of the current data center, and the first line after its heading that isn't part of a status.
        self.rows: list[StatusRow] | None = None
        self.interruption: Token | None = None
        self.headings: list[Token] = []
        self.shares: list[str] = []

    def read(self) -> tuple[Status, str]:
        lines = self.text.split("\n")
        contents = [_content(line) for line in re.finditer("^.*$", self.text, re.MULTILINE)]
        if not any(_ROW.fullmatch(line.text) or _COLUMNS.match(line.text) for line in contents):
            return {}, self.text

        rest = ["" if self.read_line(content) else line for line, content in zip(lines, contents, strict=True)]
        for heading, rows in zip(self.headings, self.status.values(), strict=True):
            if not rows:
                raise self.refusal("no_nodes", heading)
        if self.headings and not storing(self.status):
            raise self.refusal("no_nodes", self.headings[0])
        if _lacks_nodes(self.shares):
            raise self.refusal("missing_nodes", self.headings[0])
        return self.status, "\n".join(rest)

    def refusal(self, code: str, line: Token, **facts: int) -> Refused:
        return mistake(self.text, code, line, **facts)

    def read_line(self, line: Token) -> bool:
        """Return True if a line belongs to the status."""
        is_in_table = self.rows is not None and self.interruption is None
        if heading := _HEADING.match(line.text):
            self.begin_datacenter(heading[1], line)
        elif _ROW.fullmatch(line.text) or (is_in_table and _ROW_START.match(line.text)):
            self.add_node(line)
        elif not (_LEGEND.match(line.text) or _AROUND.match(line.text)):
            if line.text and is_in_table:
                self.interruption = line
                if line.text.strip("[]()") in ("...", "…"):
                    raise self.refusal("status_row", line)
            return False
        return True

    def begin_datacenter(self, name: str, line: Token) -> None:
        if name in self.status:
            raise self.refusal("twice", line)
        if not name or not name.isprintable() or len(name) > DATACENTER_NAME_MAX:
            raise self.refusal("name", line, max=DATACENTER_NAME_MAX)
        if len(self.status) == _REAL_DATACENTERS_MAX:
            raise self.refusal("datacenters", line, max=_REAL_DATACENTERS_MAX)
        self.rows = self.status[name] = []
        self.headings.append(line)
        self.interruption = None

    def add_node(self, line: Token) -> None:
        if self.rows is None:
            raise self.refusal("no_heading", line)
        row = _ROW.fullmatch(line.text)
        if self.interruption or row is None:
            raise self.refusal("status_row", self.interruption or line)
        if sum(map(len, self.status.values())) == REAL_NODES_MAX:
            raise self.refusal("nodes", line, max=REAL_NODES_MAX)
        self.shares.append(row["owns"] or "?")
        # A node only gets its tokens while it joins.
        has_tokens = row["tokens"] != "0" or row["state"] == "J"
        address = "" if row["address"] == _NO_ADDRESS else printable(row["address"])
        self.rows.append(StatusRow(row["rack"], row["status"] == "U", row["state"], has_tokens, address))


def _lacks_nodes(shares: list[str]) -> bool:
    """Return True if all nodes say which percentage they own, and that doesn't add up to whole copies of the data."""
    if not all(map(_SHARE.fullmatch, shares)):
        return False
    total = sum(float(share.replace(",", ".")) for share in shares)
    # Each share is rounded to a tenth.
    return abs(total - round(total, -2)) > 0.1 * len(shares)


def _content(line: re.Match[str]) -> Token:
    """Return a line without its margin."""
    content = _MARGIN.sub("", line[0], count=1)
    return Token("line", content[:_LINE_MAX].rstrip(), line.end() - len(content))
