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
# The option of cqlsh that chooses a keyspace.
_KEYSPACE_OPTION = re.compile(r"""\s(?:-k|--keyspace)[ ='"\\]*+([\w$]+)""")
_DATACENTER_NAME_MAX = 32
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
        purges_first = min(tables, key=lambda table: (_GC_MODES.index(table.tombstone_gc), table.gc_grace_seconds))
        read_repair = min((table.read_repair for table in tables), key=_READ_REPAIRS.index)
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
    return "".join(character if character.isprintable() else "�" for character in text[:60])


def _is_system_keyspace(name: str) -> bool:
    return name.lower().split("_")[0] in _SYSTEMS


def _summarize_tables(keyspace: Keyspace) -> None:
    """Add one statement that stands for all tables, and a note if they differ."""
    weakest = keyspace.weakest
    if weakest != CqlTable():
        keyspace.statements.append(f"ALTER TABLE any_table WITH {weakest};")
    if any(table != weakest for table in keyspace.tables.values()):
        keyspace.notes.add("tables_differ")


class _SchemaParser:
    """A recursive descent parser. ``place`` is the index of the next token. Its methods raise Refused("bad_cql")."""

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
        """Whether the current statement has no more tokens."""
        return self.next.text in (";", "")

    def refusal(self, code: str, token: Token, **facts: str | int) -> Refused:
        line = self.text.count("\n", 0, token.start) + 1
        column = token.start - self.text.rfind("\n", 0, token.start)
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
        if self.next.text.upper() not in words:
            return False
        self.place += 1
        return True

    def expect(self, word: str) -> None:
        if not self.accept(word):
            raise self.unexpected(f"“{word}”")

    def one_of(self, kinds: tuple[str, ...], example: str) -> Token:
        """Take the next token, which must be of one of these kinds. The refusal says that ``example`` was expected."""
        if self.next.kind not in kinds:
            raise self.unexpected(example)
        return self.take()

    # Statements

    def read(self) -> Keyspace:
        """Find the statements, and only read those about one keyspace. Others may use what we can't simulate."""
        heads = list(self.heads())
        last_definition = self.choose_keyspace(heads)
        name = last_definition.name.value
        keyspace = Keyspace(name=name)
        shell_selects_another = any(other.lower() != name.lower() for other in _KEYSPACE_OPTION.findall(self.text))

        tokens_read = 0
        for head in heads:
            self.place = head.end
            if head.keyspace is None and shell_selects_another:
                raise self.refusal("which_keyspace", head.name)
            if head.keyspace not in (name, None):
                keyspace.notes.add("other_keyspaces")
            elif head.subject == "table":
                self.read_table(keyspace, head)
                tokens_read += self.place - head.start
            elif head.verb == "DROP":
                # It only matters if the keyspace is created again.
                if head.start < last_definition.start:
                    keyspace = Keyspace(name=name, notes=keyspace.notes & {"other_keyspaces"})
            elif head.verb == "ALTER" or not keyspace.statements:
                self.read_definition(keyspace, head)
                tokens_read += self.place - head.start
            elif not head.has_if:
                raise self.refusal("twice", head.name)

        _summarize_tables(keyspace)
        token_count = sum(token.text != ";" for token in self.tokens[:-1])
        if tokens_read != token_count:
            keyspace.notes.add("other_statements")
        return keyspace

    def choose_keyspace(self, heads: list[_Head]) -> _Head:
        """Choose the first keyspace, but prefer one that isn't the system's. Return its last CREATE or ALTER."""
        definitions = [head for head in heads if head.subject == "keyspace" and head.verb != "DROP"]
        if not definitions:
            if quoted := _STATEMENT.search(self.text):
                raise self.refusal("in_quotes", Token("word", quoted[0], quoted.start()))
            raise self.refusal("no_keyspace", self.tokens[0])
        name = min((head.name.value for head in definitions), key=_is_system_keyspace)
        return next(head for head in reversed(definitions) if head.keyspace == name)

    def read_definition(self, keyspace: Keyspace, head: _Head) -> None:
        """Apply the rest of a CREATE KEYSPACE or an ALTER KEYSPACE, and keep its text."""
        self.read_keyspace_options(keyspace)
        if not keyspace.copies:
            raise self.refusal("no_replication", head.name)
        verb, *rest = self.tokens[head.start : self.place]
        keyspace.statements.append(verb.text + "".join(token.space + token.text for token in rest) + ";")

    def heads(self) -> Iterator[_Head]:
        """Yield the head of each statement about a keyspace or a table."""
        current_keyspace = None
        while self.next.kind != "end":
            start = self.place
            first = self.take()
            verb = first.text.upper()
            self.accept("MATERIALIZED")
            if first.kind == "shell":
                current_keyspace = None  # Each command has its own connection.
            elif verb == "USE" and self.next.kind != "end" and self.tokens[self.place + 1].text == ";":
                current_keyspace = self.take().value
            elif verb in ("CREATE", "ALTER", "DROP") and self.next.text.upper() in _SUBJECTS:
                subject = _SUBJECTS[self.take().text.upper()]
                has_if = self.accept("IF")
                if has_if:
                    if verb == "CREATE":
                        self.expect("NOT")
                    self.expect("EXISTS")
                name = self.read_name()
                keyspace = name.value if subject == "keyspace" else current_keyspace
                if subject == "table" and self.accept("."):
                    keyspace = name.value
                    name = self.read_name()
                yield _Head(verb, subject, has_if, keyspace, name, start, self.place)

    def read_name(self) -> Token:
        if self.next.text.upper() == "WITH":
            raise self.unexpected("a name")
        return self.one_of(("word", "quoted"), "a name")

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
            if option.value == "replication":
                brace = self.next
                self.replicate(keyspace, brace, self.read_map())
            elif option.value == "tablets":
                if self.read_tablets():
                    keyspace.notes.add("tablets")
            elif option.value == "durable_writes":
                if self.read_boolean():
                    keyspace.notes.discard("not_durable")
                else:
                    keyspace.notes.add("not_durable")
            else:
                raise self.refusal("option", option)

    def read_tablets(self) -> bool:
        """Read the map of the option ``tablets``, and return True unless it turns them off."""
        entries = self.read_map()
        if "enabled" not in entries:
            return True
        _, values = entries["enabled"]
        return _BOOLEANS.get(values[0].value.lower(), True)

    def read_boolean(self) -> bool:
        if self.next.value.lower() not in _BOOLEANS:
            raise self.unexpected("“true” or “false”")
        return _BOOLEANS[self.take().value.lower()]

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
            entries[name] = key, self.read_map_value()
        return entries

    def read_map_value(self) -> list[Token]:
        """Return the token of a plain value. For a list, return its "[" and its items."""
        if self.next.text != "[":
            return [self.one_of(("string", "word"), "a value")]
        bracket = self.take()
        racks: list[Token] = []
        while not self.accept("]"):
            if racks and not self.accept(","):
                raise self.unexpected("“,” or “]”")
            racks.append(self.one_of(("string",), "a rack in single quotes"))
        return [bracket, *racks]

    # Tables

    def read_table(self, keyspace: Keyspace, head: _Head) -> None:
        """Apply the rest of a statement about a table or a view. Its columns are skipped."""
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
        """Set the options that we simulate. Add the names of others that may matter to ``unused``."""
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
        if first.text != "(":
            return
        depth = 1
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
        is_simple = kind == "simplestrategy"

        previous_copies = keyspace.copies
        copies = self.stated_copies(entries, is_simple)
        # Without any number, a keyspace keeps the factor that it had with SimpleStrategy.
        factor = copies.pop(_FACTOR, None) if copies else previous_copies.get("")
        keyspace.notes -= {"unnamed", "no_copies"}
        if factor is None:
            if not copies:
                raise self.refusal("missing", brace, key=f"'{_FACTOR}'")
        elif is_simple:
            copies = {"": factor}
        elif previous_copies and "" not in previous_copies:
            # The factor never changes the data centers that already have copies.
            copies = previous_copies | copies
        else:
            copies = {UNNAMED: factor} | copies
            keyspace.notes.add("unnamed")
        self.set_copies(keyspace, copies, brace, entries)

    def stated_copies(self, entries: _Map, is_simple: bool) -> dict[str, int]:
        """Return the number for each key of a replication map: a data center, or ``replication_factor``."""
        copies: dict[str, int] = {}
        for name, (key, values) in entries.items():
            if is_simple and name != _FACTOR:
                raise self.refusal("simple", key)
            if not name.strip() or not name.isprintable() or len(name) > _DATACENTER_NAME_MAX:
                raise self.refusal("name", key, max=_DATACENTER_NAME_MAX)
            copies[name] = self.count(values)
            if sum(copies.values()) > NODES_MAX:
                raise self.refusal("copies", values[0], max=NODES_MAX)
        return copies

    def set_copies(self, keyspace: Keyspace, copies: dict[str, int], brace: Token, entries: _Map) -> None:
        """Give a keyspace its racks, and the data centers that have copies. There must be some, but not too many."""
        keyspace.copies = {name: n for name, n in copies.items() if n}
        keyspace.racks = max((len(racks) for _, (_bracket, *racks) in entries.values()), default=0)
        if keyspace.copies != copies:
            keyspace.notes.add("no_copies")
        if not keyspace.copies:
            raise self.refusal("no_copies", brace)
        if len(keyspace.copies) > DATACENTERS_MAX:
            first_excess = list(keyspace.copies)[DATACENTERS_MAX]
            key, _ = entries.get(first_excess, (brace, []))
            raise self.refusal("datacenters", key, max=DATACENTERS_MAX)

    def count(self, values: list[Token]) -> int:
        """Return a replication factor. A list has one copy for each of its racks."""
        first, *racks = values
        if first.text == "[":
            return len(racks)
        match = re.fullmatch(r"([0-9]{1,9})(?:/([0-9]{1,9}))?", first.value)
        if match is None:
            raise self.refusal("expected", first, expected="a number of copies")
        copies, transient_copies = map(int, match.groups("0"))
        if transient_copies:
            raise self.refusal("transient", first)
        return copies
