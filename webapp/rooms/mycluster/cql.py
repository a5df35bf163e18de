"""Read a keyspace's replication from CQL: ``CREATE KEYSPACE``, ``ALTER KEYSPACE``, or the output of ``DESCRIBE``.

The grammar follows Cassandra's Parser.g, with ScyllaDB's ``tablets`` and lists of racks. Unlike them, this accepts
the keys and the class in any case. Every refusal has the ``line`` and ``column`` of its place, both counted from 1.
"""

import re
from collections.abc import Iterator

from msgspec import Struct

from engine.datacenters import DATACENTERS_MAX
from engine.outcomes import Refused
from engine.settings import NODES_MAX
from webapp.i18n.catalog import sentence

TEXT_MAX = 100_000
# UTF-8 has up to four bytes for a character.
BYTES_MAX = 4 * TEXT_MAX
# What Cassandra calls the data center of a node that wasn't given one.
UNNAMED = "datacenter1"

_FACTOR = "replication_factor"
# The keyspaces of the database and its tools begin with one of these words.
_SYSTEMS = ("system", "dse", "solr", "cfs", "dsefs", "opscenter", "hivemetastore", "reaper")
_BOOLEANS = {"true": True, "yes": True, "1": True, "false": False, "no": False, "0": False}
_STATEMENT = re.compile(r"(?:CREATE|ALTER)\s+KEYSPACE", re.IGNORECASE)
_TOKEN = re.compile(
    r"""(?P<skip> [\s\ufeff]+ | (?:--|//)[^\n]* | /\*.*?\*/
                | (?:\w{1,64}@)?cqlsh(?::\w{1,64})?> | \.\.\.(?=\s) )  # the prompts of a copied session
      | (?P<string> '(?:[^']|'')*+' | \$\$.*?\$\$ )
      | (?P<quoted> "(?:[^"]|"")*+" )
      | (?P<unclosed> ['"] | /\* | \$\$ )
      | (?P<word> -?\w+(?:[./]\d+)? )
      | (?P<sign> . )""",
    re.VERBOSE | re.DOTALL,
)


class Keyspace(Struct, kw_only=True):
    """What the statements say about a keyspace.

    Attributes:
        copies: The replication factor of each data center. With SimpleStrategy, there's one, and its name is "".
        racks: The length of the longest list of racks, or 0.
        statements: The statements that were used, without anything else.
        notes: Codes for what was assumed or left out. The catalog has them as ``mycluster.note.<code>``.
    """

    name: str
    copies: dict[str, int] = {}
    racks: int = 0
    statements: list[str] = []
    notes: set[str] = set()


class _Token(Struct, frozen=True):
    kind: str
    text: str
    start: int

    @property
    def value(self) -> str:
        """The text without its quotes. A word is in lowercase, because its case doesn't matter."""
        if self.kind not in ("string", "quoted"):
            return self.text.lower()
        quote = self.text[0]
        return self.text[2:-2] if quote == "$" else self.text[1:-1].replace(quote * 2, quote)


_Map = dict[str, tuple[_Token, list[_Token]]]
"""Each key's token, and those of its value: one, or a "[" and the items of a list."""


def read_keyspace(text: str) -> Keyspace:
    """Return the first keyspace in a text that isn't the system's, after all statements about it. Raises Refused."""
    return _Reader(text).read()


class _Reader:
    def __init__(self, text: str) -> None:
        self.text = text
        if len(text) > TEXT_MAX:
            raise self.refusal("too_long", _Token("sign", text[TEXT_MAX], TEXT_MAX), max=TEXT_MAX)
        self.tokens = list(self.scan())
        self.place = 0

    @property
    def next(self) -> _Token:
        return self.tokens[self.place]

    def scan(self) -> Iterator[_Token]:
        end = 0
        for match in _TOKEN.finditer(self.text):
            token = _Token(match.lastgroup or "", match[0], match.start())
            if token.kind == "unclosed":
                raise self.refusal("unclosed", token)
            if token.kind != "skip":
                end = match.end()
                yield token
        yield _Token("end", "", end)

    def refusal(self, code: str, token: _Token, **facts: str | int) -> Refused:
        line, column = self.text.count("\n", 0, token.start) + 1, token.start - self.text.rfind("\n", 0, token.start)
        found = "".join(one if one.isprintable() else "�" for one in token.text[:60])
        facts |= {"found": found, "mistake": code}
        reason = sentence(f"mycluster.cql.{code}", facts)
        return Refused("bad_cql", "keyspace", line=line, column=column, reason=reason, **facts)

    def unexpected(self, expected: str) -> Refused:
        return self.refusal("ends" if self.next.kind == "end" else "expected", self.next, expected=expected)

    def take(self) -> _Token:
        self.place += 1
        return self.tokens[self.place - 1]

    def accept(self, *words: str) -> bool:
        """Take the next token if it's one of these keywords or signs."""
        is_next = self.next.text.upper() in words
        self.place += is_next
        return is_next

    def expect(self, word: str) -> None:
        if not self.accept(word):
            raise self.unexpected(f"“{word}”")

    def one_of(self, kinds: tuple[str, ...], example: str) -> _Token:
        if self.next.kind not in kinds:
            raise self.unexpected(example)
        return self.take()

    # Statements

    def read(self) -> Keyspace:
        """Find the statements about keyspaces, and only read those of one. Others may use what we can't simulate."""
        heads = list(self.heads())
        defining = [head for head in heads if self.tokens[head[0]].value != "drop"]
        if not defining:
            quoted = next((token for token in self.tokens if _STATEMENT.search(token.text)), None)
            raise self.refusal("in_quotes", quoted) if quoted else self.refusal("no_keyspace", self.tokens[0])
        chosen = min((name.value for _, name, _ in defining), key=lambda name: name.lower().split("_")[0] in _SYSTEMS)
        last_start = max(start for start, name, _ in defining if name.value == chosen)
        keyspace, unread = Keyspace(name=chosen), sum(token.text != ";" for token in self.tokens[:-1])
        for start, name, end in heads:
            verb, self.place = self.tokens[start], end
            if name.value != chosen:
                keyspace.notes.add("other_keyspaces")
            elif verb.value == "drop":
                # It only matters if the keyspace is created again.
                if start < last_start:
                    keyspace = Keyspace(name=chosen, notes=keyspace.notes & {"other_keyspaces"})
            elif verb.value == "alter" or not keyspace.statements:
                self.read_options(keyspace)
                last = self.tokens[self.place - 1]
                keyspace.statements.append(self.text[verb.start : last.start + len(last.text)] + ";")
                unread -= self.place - start
                if not keyspace.copies:
                    raise self.refusal("no_replication", name)
            elif self.tokens[end - 2].value != "exists":
                raise self.refusal("twice", name)
        keyspace.notes |= {"other_statements"} if unread else set()
        return keyspace

    def heads(self) -> Iterator[tuple[int, _Token, int]]:
        """Yield where each statement about a keyspace starts, the keyspace's name, and where its options start."""
        while self.next.kind != "end":
            start, verb = self.place, self.take().text.upper()
            if verb in ("CREATE", "ALTER", "DROP") and self.accept("KEYSPACE", "SCHEMA"):
                if self.accept("IF"):
                    for word in ("NOT", "EXISTS") if verb == "CREATE" else ("EXISTS",):
                        self.expect(word)
                name = self.one_of(() if self.next.text.upper() == "WITH" else ("word", "quoted"), "a name")
                yield start, name, self.place

    def read_options(self, keyspace: Keyspace) -> None:
        self.expect("WITH")
        seen: set[str] = set()
        while not seen or self.accept("AND"):
            option = self.one_of(("word", "quoted"), "“replication”")
            if option.value not in ("replication", "durable_writes", "tablets"):
                raise self.refusal("option", option)
            if option.value in seen:
                raise self.refusal("twice", option)
            seen.add(option.value)
            self.expect("=")
            if option.value == "replication":
                self.replicate(keyspace, self.next, self.read_map())
            elif option.value == "tablets":
                _, (enabled, *_) = self.read_map().get("enabled", (option, [option]))
                keyspace.notes |= {"tablets"} if _BOOLEANS.get(enabled.value.lower(), True) else set()
            elif self.next.value.lower() not in _BOOLEANS:
                raise self.unexpected("“true” or “false”")
            elif _BOOLEANS[self.take().value.lower()]:
                keyspace.notes.discard("not_durable")
            else:
                keyspace.notes.add("not_durable")
        if self.next.kind != "end" and self.next.text != ";":
            raise self.unexpected("“AND” or “;”")

    def read_map(self) -> _Map:
        self.expect("{")
        entries: _Map = {}
        while not self.accept("}"):
            if entries and not self.accept(","):
                raise self.unexpected("“,” or “}”")
            key = self.one_of(("string",), "a key in single quotes")
            name = key.value.lower() if key.value.lower() in ("class", _FACTOR) else key.value
            if name in entries:
                raise self.refusal("twice", key)
            self.expect(":")
            values = [self.take() if self.next.text == "[" else self.one_of(("string", "word"), "a value")]
            while values[0].text == "[" and not self.accept("]"):
                if len(values) > 1 and not self.accept(","):
                    raise self.unexpected("“,” or “]”")
                values.append(self.one_of(("string",), "a rack in single quotes"))
            entries[name] = key, values
        return entries

    # Replication

    def replicate(self, keyspace: Keyspace, brace: _Token, entries: _Map) -> None:
        """Replace a keyspace's replication, as ``prepareOptions`` does in both of Cassandra's strategies."""
        if "class" not in entries:
            raise self.refusal("missing", brace, key="'class'")
        _, (strategy, *_) = entries.pop("class")
        # Early versions of ScyllaDB's tablets had this option in the map. It isn't a data center.
        entries.pop("initial_tablets", None)
        kind = strategy.value.lower().removeprefix("org.apache.cassandra.locator.")
        if kind not in ("simplestrategy", "networktopologystrategy"):
            raise self.refusal("strategy", strategy)
        is_simple, before = kind == "simplestrategy", keyspace.copies
        copies: dict[str, int] = {}
        for name, (key, values) in entries.items():
            if is_simple and name != _FACTOR:
                raise self.refusal("simple", key)
            if not (name.strip() and name.isprintable() and len(name) <= 32):
                raise self.refusal("name", key, max=32)
            copies[name] = self.count(values)
            if sum(copies.values()) > NODES_MAX:
                raise self.refusal("copies", values[0], max=NODES_MAX)
        factor = copies.pop(_FACTOR, None if copies else before.get(""))
        keyspace.notes -= {"unnamed", "no_copies"}
        if factor is None and not copies:
            raise self.refusal("missing", brace, key=f"'{_FACTOR}'")
        if factor is not None and is_simple:
            copies = {"": factor}
        elif factor is not None and before and "" not in before:
            copies = before | copies  # It never changes the data centers that already have copies.
        elif factor is not None:
            copies = {UNNAMED: factor} | copies
            keyspace.notes.add("unnamed")
        keyspace.copies = {name: n for name, n in copies.items() if n}
        keyspace.racks = max((len(values) - 1 for _, values in entries.values()), default=0)
        keyspace.notes |= {"no_copies"} if keyspace.copies != copies else set()
        if not keyspace.copies:
            raise self.refusal("no_copies", brace)
        if len(keyspace.copies) > DATACENTERS_MAX:
            key, _ = entries.get(list(keyspace.copies)[DATACENTERS_MAX], (brace, []))
            raise self.refusal("datacenters", key, max=DATACENTERS_MAX)

    def count(self, values: list[_Token]) -> int:
        """Return a replication factor. A list has one copy for each of its racks."""
        first, *racks = values
        if first.text == "[":
            return len(racks)
        match = re.fullmatch(r"([0-9]{1,9})(?:/([0-9]{1,9}))?", first.value)
        if match is None:
            raise self.refusal("expected", first, expected="a number of copies")
        if int(match[2] or 0):
            raise self.refusal("transient", first)
        return int(match[1])
