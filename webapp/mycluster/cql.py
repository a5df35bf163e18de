"""Read a keyspace's replication and its tables' options from CQL: ``CREATE``, ``ALTER``, or the output of ``DESCRIBE``.

The grammar follows Cassandra's Parser.g, with ScyllaDB's ``tablets`` and lists of racks. Unlike them, this accepts
the keys and the class in any case. Every refusal has the ``line`` and ``column`` of its place, both counted from 1.
"""

import re
from collections.abc import Iterator

from msgspec import Struct, structs

from engine.model.datacenters import DATACENTERS_MAX
from engine.model.outcomes import Refused
from engine.model.settings import NODES_MAX
from webapp.i18n.catalog import sentence
from webapp.mycluster.tokens import Token, scan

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
_SUBJECTS = {"KEYSPACE": "keyspace", "SCHEMA": "keyspace", "TABLE": "table", "COLUMNFAMILY": "table", "VIEW": "table"}
# Both from the weakest to the strongest.
_READ_REPAIRS = ("none", "blocking")
_GC_MODES = ("immediate", "timeout", "repair", "disabled")
_USED_OPTION = re.compile(r"(?:read_repair|gc_grace_seconds|tombstone_gc)\s*=", re.IGNORECASE)
# These options of a table only affect how one node stores it.
_LOCAL_OPTIONS = {
    *("allow_auto_snapshot", "bloom_filter_fp_chance", "caching", "cdc", "clustering", "comment", "compact"),
    *("compression", "crc_check_chance", "extensions", "id", "incremental_backups", "max_index_interval"),
    *("memtable", "memtable_flush_period_in_ms", "min_index_interval"),
}


class CqlTable(Struct):
    """The options of a table that change its guarantees."""

    read_repair: str = "blocking"
    gc_grace_seconds: int = 864_000
    tombstone_gc: str = "timeout"

    def __str__(self) -> str:
        mode = "" if self.tombstone_gc == "timeout" else f" AND tombstone_gc = {{'mode': '{self.tombstone_gc}'}}"
        return f"read_repair = '{self.read_repair.upper()}' AND gc_grace_seconds = {self.gc_grace_seconds}{mode}"


class Keyspace(Struct, kw_only=True):
    """What the statements say about a keyspace.

    Attributes:
        copies: The replication factor of each data center. With SimpleStrategy, there's one, and its name is "".
        racks: The length of the longest list of racks, or 0.
        unused: The options of tables that may matter, but that we don't simulate or don't know.
        statements: Statements that give the same cluster, without the names and columns of tables.
        notes: Codes for what was assumed or left out. The catalog has them as ``mycluster.note.<code>``.
    """

    name: str
    copies: dict[str, int] = {}
    racks: int = 0
    tables: dict[str, CqlTable] = {}
    unused: set[str] = set()
    statements: list[str] = []
    notes: set[str] = set()

    @property
    def weakest(self) -> CqlTable:
        """A table that only has the guarantees that all tables have."""
        tables = [*self.tables.values()] or [CqlTable()]
        purges_first = min(tables, key=lambda one: (_GC_MODES.index(one.tombstone_gc), one.gc_grace_seconds))
        read_repair = min((one.read_repair for one in tables), key=_READ_REPAIRS.index)
        return structs.replace(purges_first, read_repair=read_repair)


class _Head(Struct, frozen=True):
    """The tokens of a statement up to its ``name``. If the text doesn't name a table's ``keyspace``, that's None."""

    verb: str
    subject: str
    has_if: bool
    keyspace: str | None
    name: Token
    start: int
    end: int


_Map = dict[str, tuple[Token, list[Token]]]
"""Each key's token, and those of its value: one, or a "[" and the items of a list."""


def read_keyspace(text: str) -> Keyspace:
    """Return the first keyspace in a text that isn't the system's, after all statements about it. Raises Refused."""
    return _SchemaParser(text).read()


def _printable(text: str) -> str:
    return "".join(one if one.isprintable() else "�" for one in text[:60])


class _SchemaParser:
    def __init__(self, text: str) -> None:
        self.text = text
        if len(text) > TEXT_MAX:
            raise self.refusal("too_long", Token("sign", text[TEXT_MAX], TEXT_MAX), max=TEXT_MAX)
        self.tokens: list[Token] = []
        end = 0
        for token in scan(text, range(len(text))):
            if token.kind == "unclosed":
                raise self.refusal("unclosed", token)
            if token.kind == "shell" and _USED_OPTION.search(token.text):
                raise self.refusal("stray_option", token)
            self.tokens.append(token)
            end = token.start + len(token.text)
        self.tokens.append(Token("end", "", end))
        self.place = 0

    @property
    def next(self) -> Token:
        return self.tokens[self.place]

    @property
    def has_ended(self) -> bool:
        return self.next.text in (";", "")

    def refusal(self, code: str, token: Token, **facts: str | int) -> Refused:
        line, column = self.text.count("\n", 0, token.start) + 1, token.start - self.text.rfind("\n", 0, token.start)
        facts |= {"found": _printable(token.text), "mistake": code}
        reason = sentence(f"mycluster.cql.{code}", facts)
        return Refused("bad_cql", "keyspace", line=line, column=column, reason=reason, **facts)

    def unexpected(self, expected: str) -> Refused:
        return self.refusal("ends" if self.next.kind == "end" else "expected", self.next, expected=expected)

    def take(self) -> Token:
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

    def one_of(self, kinds: tuple[str, ...], example: str) -> Token:
        if self.next.kind not in kinds:
            raise self.unexpected(example)
        return self.take()

    # Statements

    def read(self) -> Keyspace:
        """Find the statements, and only read those about one keyspace. Others may use what we can't simulate."""
        heads = list(self.heads())
        defining = [head for head in heads if head.subject == "keyspace" and head.verb != "DROP"]
        if not defining and (hidden := _STATEMENT.search(self.text)):
            raise self.refusal("in_quotes", Token("word", hidden[0], hidden.start()))
        if not defining:
            raise self.refusal("no_keyspace", self.tokens[0])
        chosen = min((head.name.value for head in defining), key=lambda name: name.lower().split("_")[0] in _SYSTEMS)
        last_start = max(head.start for head in defining if head.keyspace == chosen)
        keyspace, unread = Keyspace(name=chosen), sum(token.text != ";" for token in self.tokens[:-1])
        selected = {name.lower() for name in re.findall(r"""\s(?:-k|--keyspace)[ ='"\\]*+([\w$]+)""", self.text)}
        for head in heads:
            self.place = head.end
            if head.keyspace is None and selected - {chosen.lower()}:
                raise self.refusal("which_keyspace", head.name)
            if head.keyspace not in (chosen, None):
                keyspace.notes.add("other_keyspaces")
            elif head.subject == "table":
                self.read_table(keyspace, head)
                unread -= self.place - head.start
            elif head.verb == "DROP":
                # It only matters if the keyspace is created again.
                if head.start < last_start:
                    keyspace = Keyspace(name=chosen, notes=keyspace.notes & {"other_keyspaces"})
            elif head.verb == "ALTER" or not keyspace.statements:
                self.read_keyspace_options(keyspace)
                verb, *rest = self.tokens[head.start : self.place]
                keyspace.statements.append(verb.text + "".join(one.space + one.text for one in rest) + ";")
                unread -= self.place - head.start
                if not keyspace.copies:
                    raise self.refusal("no_replication", head.name)
            elif not head.has_if:
                raise self.refusal("twice", head.name)
        weakest = keyspace.weakest
        keyspace.statements += [f"ALTER TABLE any_table WITH {weakest};"] if weakest != CqlTable() else []
        keyspace.notes |= {"tables_differ"} if any(one != weakest for one in keyspace.tables.values()) else set()
        keyspace.notes |= {"other_statements"} if unread else set()
        return keyspace

    def heads(self) -> Iterator[_Head]:
        """Yield the head of each statement about a keyspace or a table."""
        used = None
        while self.next.kind != "end":
            start, first = self.place, self.take()
            verb = first.text.upper()
            self.accept("MATERIALIZED")
            if first.kind == "shell":
                used = None  # Each command has its own connection.
            elif verb == "USE" and self.next.kind != "end" and self.tokens[self.place + 1].text == ";":
                used = self.take().value
            elif verb in ("CREATE", "ALTER", "DROP") and self.next.text.upper() in _SUBJECTS:
                subject = _SUBJECTS[self.take().text.upper()]
                if has_if := self.accept("IF"):
                    for word in ("NOT", "EXISTS") if verb == "CREATE" else ("EXISTS",):
                        self.expect(word)
                name = self.read_name()
                keyspace = name.value if subject == "keyspace" else used
                if subject == "table" and self.accept("."):
                    keyspace, name = name.value, self.read_name()
                yield _Head(verb, subject, has_if, keyspace, name, start, self.place)

    def read_name(self) -> Token:
        return self.one_of(() if self.next.text.upper() == "WITH" else ("word", "quoted"), "a name")

    def options(self) -> Iterator[Token]:
        """Yield the name of each option, up to the end of the statement. The caller reads its value."""
        self.expect("WITH")
        seen: set[str] = set()
        while not seen or self.accept("AND"):
            option = self.one_of(("word", "quoted"), "an option")
            if option.value in seen:
                raise self.refusal("twice", option)
            seen.add(option.value)
            if option.value not in ("clustering", "compact"):
                self.expect("=")
            yield option
        if not self.has_ended:
            raise self.unexpected("“AND” or “;”")

    def read_keyspace_options(self, keyspace: Keyspace) -> None:
        for option in self.options():
            if option.value not in ("replication", "durable_writes", "tablets"):
                raise self.refusal("option", option)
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

    # Tables

    def read_table(self, keyspace: Keyspace, head: _Head) -> None:
        name = head.name.value
        if head.verb == "DROP":
            keyspace.tables.pop(name, None)
        elif head.verb == "CREATE" and name in keyspace.tables:
            if not head.has_if:
                raise self.refusal("twice", head.name)
        else:
            table = keyspace.tables.setdefault(name, CqlTable())
            if self.next.text == "(":
                self.skip()
            elif self.accept("AS"):  # A view has the same options as a table, after its query.
                while not self.has_ended and self.next.text.upper() not in ("WITH", "CREATE", "ALTER"):
                    self.skip()
            changes_columns = head.verb == "ALTER" and self.accept("ADD", "ALTER", "DROP", "RENAME")
            if not self.has_ended and not changes_columns:
                self.read_table_options(table, keyspace.unused)

    def read_table_options(self, table: CqlTable, unused: set[str]) -> None:
        for option in self.options():
            value = self.next
            if option.value == "read_repair":
                table.read_repair = self.choice(self.one_of(("string", "word"), "a value"), _READ_REPAIRS)
            elif option.value == "gc_grace_seconds":
                if not re.fullmatch("[0-9]{1,10}", value.value):
                    raise self.unexpected("a number of seconds")
                table.gc_grace_seconds = int(self.take().value)
            elif option.value == "tombstone_gc":
                entries = {key: values[0] for key, (_, values) in self.read_map().items()}
                if "mode" not in entries:
                    raise self.refusal("missing", value, key="'mode'")
                table.tombstone_gc = self.choice(entries.pop("mode"), _GC_MODES)
                unused.update(map(_printable, entries))
            else:
                unused.update({_printable(option.value)} - _LOCAL_OPTIONS)
                while not self.has_ended and self.next.text.upper() not in ("AND", "=", "CREATE", "ALTER"):
                    self.skip()

    def choice(self, token: Token, choices: tuple[str, ...]) -> str:
        if token.value.lower() not in choices:
            raise self.refusal("expected", token, expected=" or ".join(map(repr, choices)))
        return token.value.lower()

    def skip(self) -> None:
        """Skip a token. If it opens a parenthesis, skip to where that's closed."""
        first = self.take()
        depth = int(first.text == "(")
        while depth:
            if self.has_ended or self.next.text.upper() in ("CREATE", "ALTER"):
                raise self.refusal("unclosed", first)
            depth += {"(": 1, ")": -1}.get(self.take().text, 0)

    # Replication

    def replicate(self, keyspace: Keyspace, brace: Token, entries: _Map) -> None:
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

    def count(self, values: list[Token]) -> int:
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
