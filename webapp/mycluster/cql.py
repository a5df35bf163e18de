"""Read a keyspace's replication and its tables' options from CQL: ``CREATE``, ``ALTER``, or the output of ``DESCRIBE``.

The grammar follows Cassandra's Parser.g, with ScyllaDB's ``tablets`` and lists of racks. Unlike them, this accepts
the keys and the class in any case. Every refusal has the ``line`` and ``column`` of its place, both counted from 1.
"""

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise, takewhile

from msgspec import Struct, structs

from engine.model.cql import Token
from engine.model.datacenters import DATACENTERS_MAX
from engine.model.outcomes import Refused
from engine.model.settings import NODES_MAX
from webapp.mycluster.status import DATACENTER_NAME_MAX
from webapp.mycluster.tokens import mistake, printable, scan

# DESCRIBE prints about 1,000 characters for a table, and FULL SCHEMA adds 70,000 for the system's.
TEXT_MAX = 300_000
# UTF-8 has up to four bytes for a character.
BYTES_MAX = 4 * TEXT_MAX
# What Cassandra calls the data center of a node that wasn't given one.
UNNAMED = "datacenter1"
# What a link has in place of the names of tables.
ANY_TABLE = "any_table"

_FACTOR = "replication_factor"
_AUTH = "system_auth"
# The keyspaces of the database and its tools begin with one of these words.
_SYSTEMS = ("system", "dse", "solr", "cfs", "dsefs", "opscenter", "hivemetastore", "reaper", "audit")
_BOOLEANS = {"true": True, "yes": True, "1": True, "false": False, "no": False, "0": False}
_STATEMENT = re.compile(r"(?:CREATE|ALTER)\s+KEYSPACE", re.IGNORECASE)
_SUBJECTS = {
    "KEYSPACE": "keyspace",
    "SCHEMA": "keyspace",
    "TABLE": "table",
    "COLUMNFAMILY": "table",
    "VIEW": "view",
    "INDEX": "index",
    "TRIGGER": "trigger",
}
# The option of cqlsh that chooses a keyspace.
_KEYSPACE_OPTION = re.compile(r"""\s(?:-k|--keyspace)[ ='"\\]*+([\w$]+)""")
# Both from the weakest to the strongest.
_READ_REPAIRS = ("none", "blocking")
_GC_MODES = ("immediate", "timeout", "repair", "disabled")
_USED_OPTION = re.compile(r"(?:read_repair|gc_grace_seconds|tombstone_gc)\s*=", re.IGNORECASE)
# A name, and then the type. A column can be called "counter", too.
_COUNTER_COLUMN = re.compile(r'(?:[(,]|ADD|EXISTS) (?:\w+|"[^"]*") counter\b', re.IGNORECASE)
# These options of a table only affect how one node stores it.
_LOCAL_OPTIONS = {
    *("allow_auto_snapshot", "bloom_filter_fp_chance", "caching", "clustering", "comment", "compact"),
    *("compression", "crc_check_chance", "extensions", "id", "incremental_backups", "max_index_interval"),
    *("memtable", "memtable_flush_period_in_ms", "min_index_interval"),
}
# The features that we don't model. In a link, these statements stand for them, so that it names no tables.
FEATURES = {
    "view": "CREATE MATERIALIZED VIEW any_view WITH {options};",
    "index": "CREATE INDEX any_index ON {table} (any_column);",
    "trigger": "CREATE TRIGGER any_trigger ON {table};",
    "counter": "ALTER TABLE {table} ADD any_column counter;",
    "ttl": "ALTER TABLE {table} WITH default_time_to_live = 1;",
    "cdc": "ALTER TABLE {table} WITH cdc = true;",
    "only_purge": "ALTER TABLE {table} WITH compaction = {{'only_purge_repaired_tombstones': true}};",
}
# The option of a table that turns on a feature, and a pattern for the values that do, without quotes and spaces.
_FEATURE_OPTIONS = {
    "default_time_to_live": ("ttl", r"[1-9]"),
    "cdc": ("cdc", r"^true|enabled:true"),
    "compaction": ("only_purge", r"only_purge_repaired_tombstones:true"),
}


class CqlTable(Struct):
    """The options of a table that change its guarantees."""

    read_repair: str = "blocking"
    gc_grace_seconds: int = 864_000
    tombstone_gc: str = "timeout"

    @property
    def repair_option(self) -> str:
        return f"read_repair = '{self.read_repair.upper()}'"

    @property
    def purge_options(self) -> str:
        mode = "" if self.tombstone_gc == "timeout" else f" AND tombstone_gc = {{'mode': '{self.tombstone_gc}'}}"
        return f"gc_grace_seconds = {self.gc_grace_seconds}{mode}"

    def __str__(self) -> str:
        """Return the options as CQL. The default of read repair is left out, because ScyllaDB has no such option."""
        if self.read_repair == "blocking":
            return self.purge_options
        return f"{self.repair_option} AND {self.purge_options}"


class Keyspace(Struct, kw_only=True):
    """What the statements say about a keyspace.

    Attributes:
        copies: The replication factor of each data center. With SimpleStrategy, there's one, and its name is "".
        rack_lists: The racks of the data centers that name them.
        spellings: How the text writes its name and those of its tables, which may need quotes.
        auth_copies: The ``copies`` of system_auth, if the text has that keyspace.
        unused: The options of tables that may matter, but that we don't simulate or don't know.
        features: For each of the ``FEATURES``, the names of the tables that have it, or of the views, and so on.
        other_keyspaces: The names of the other keyspaces in the text.
        skipped: The first words of the statements and commands that we didn't use.
        dialects: The databases that some of its options are unique to: "cassandra" or "scylladb".
        statements: Statements that give the same cluster, without the names and columns of tables.
        notes: Codes for what was assumed or left out. The catalog has them as ``mycluster.note.<code>``.
    """

    name: str
    copies: dict[str, int] = {}
    rack_lists: dict[str, list[str]] = {}
    tables: dict[str, CqlTable] = {}
    spellings: dict[str, str] = {}
    auth_copies: dict[str, int] = {}
    unused: set[str] = set()
    features: dict[str, set[str]] = {}
    other_keyspaces: set[str] = set()
    skipped: list[str] = []
    dialects: set[str] = set()
    statements: list[str] = []
    notes: set[str] = set()

    @property
    def weakest(self) -> CqlTable:
        """A table that only has the guarantees that all tables have."""
        tables = [*self.tables.values()] or [CqlTable()]
        purges_first = min(tables, key=lambda table: (_GC_MODES.index(table.tombstone_gc), table.gc_grace_seconds))
        read_repair = min((table.read_repair for table in tables), key=_READ_REPAIRS.index)
        return structs.replace(purges_first, read_repair=read_repair)

    @property
    def has_only_counters(self) -> bool:
        return bool(self.tables) and self.features.get("counter") == self.tables.keys()

    def set_feature(self, feature: str, name: str, *, is_on: bool = True) -> None:
        names = self.features.setdefault(feature, set())
        if is_on:
            names.add(name)
        else:
            names.discard(name)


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


def read_keyspace(text: str, datacenters: Sequence[str] = ()) -> Keyspace:
    """Return the first keyspace in a text that isn't the system's, after all statements about it. Raises Refused.

    Args:
        datacenters: Those of the cluster, if they're known. A plain ``replication_factor`` applies to each.
    """
    return _SchemaParser(text, datacenters).read()


def check_length(text: str) -> None:
    if len(text) > TEXT_MAX:
        raise mistake(text, "too_long", Token("sign", text[TEXT_MAX], TEXT_MAX), max=TEXT_MAX)


def replication_map(copies: dict[str, int]) -> str:
    """Return a keyspace's copies as CQL. It names each data center, because a plain factor only affects new ones."""
    if "" in copies:
        return f"{{'class': 'SimpleStrategy', '{_FACTOR}': {copies['']}}}"
    escaped = {name.replace("'", "''"): n for name, n in copies.items()}
    factors = ", ".join(f"'{name}': {n}" for name, n in escaped.items())
    return f"{{'class': 'NetworkTopologyStrategy', {factors}}}"


def mentions_schema(text: str) -> bool:
    """Return True if a text has a part of a schema, even a mistyped one. Without its keyspace, that's a mistake."""
    return bool(re.search(r"\b(?:KEYSPACE|TABLE|VIEW|INDEX)\b|replication\s*=", text, re.IGNORECASE))


def _is_system_keyspace(name: str) -> bool:
    return name.lower().split("_")[0] in _SYSTEMS


def _summarize_tables(keyspace: Keyspace) -> None:
    """Add the statements that stand for all tables and their features, and a note if the tables differ."""
    weakest = keyspace.weakest
    features = [statement for feature, statement in FEATURES.items() if keyspace.features.get(feature)]
    if weakest != CqlTable() or features or keyspace.unused:
        quoted = (name.replace('"', '""') for name in sorted(keyspace.unused))
        unused = "".join(f' AND "{name}" = 0' for name in quoted)
        keyspace.statements.append(f"ALTER TABLE {ANY_TABLE} WITH {weakest}{unused};")
    keyspace.statements += [statement.format(table=ANY_TABLE, options=weakest) for statement in features]
    if keyspace.features.get("counter") and not keyspace.has_only_counters:
        keyspace.statements.append(f"ALTER TABLE any_other_table WITH {weakest};")
    if any(table != weakest for table in keyspace.tables.values()):
        keyspace.notes.add("tables_differ")


def _first_words(tokens: list[Token]) -> str:
    """Name a statement or a command by up to two words. The rest may be data, or a password."""
    first, *rest = tokens[:2]
    words = [first, *takewhile(lambda token: token.text.isalpha(), rest)]
    return printable(" ".join(word.text for word in words))


class _SchemaParser:
    """A recursive descent parser. ``place`` is the index of the next token. Its methods raise Refused("bad_cql")."""

    def __init__(self, text: str, datacenters: Sequence[str]) -> None:
        self.text = text
        self.datacenters = datacenters
        check_length(text)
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
        # The index of the first token of each statement that we have used.
        self.used_starts: set[int] = set()

    @property
    def next(self) -> Token:
        return self.tokens[self.place]

    @property
    def has_ended(self) -> bool:
        """Whether the current statement has no more tokens."""
        return self.next.text in (";", "")

    def refusal(self, code: str, token: Token, **facts: str | int) -> Refused:
        return mistake(self.text, code, token, **facts)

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

    def one_of(self, kinds: tuple[str, ...], expected: str) -> Token:
        """Take the next token, which must be of one of these kinds. For ``expected``, see ``mistake``."""
        if self.next.kind not in kinds:
            raise self.unexpected(expected)
        return self.take()

    # Statements

    def read(self) -> Keyspace:
        """Find the statements, and only read those about one keyspace. Others may use what we can't simulate."""
        heads = list(self.heads())
        last_definition = self.choose_keyspace(heads)
        name = last_definition.name.value
        keyspace = Keyspace(name=name)
        shell_selects_another = any(other.lower() != name.lower() for other in _KEYSPACE_OPTION.findall(self.text))

        other_keyspaces = set()
        for head in heads:
            self.place = head.end
            if head.keyspace is None and shell_selects_another:
                raise self.refusal("which_keyspace", head.name)
            if head.keyspace is not None and head.keyspace != name:
                other_keyspaces.add(head.keyspace)
            elif head.subject in ("table", "view"):
                self.read_table(keyspace, head)
            elif head.subject != "keyspace":
                keyspace.set_feature(head.subject, head.name.value, is_on=head.verb != "DROP")
            elif head.verb == "DROP":
                # It only matters if the keyspace is created again.
                if head.start > last_definition.start:
                    continue
                keyspace = Keyspace(name=name)
            elif head.verb == "ALTER" or not keyspace.statements:
                self.read_definition(keyspace, head)
            elif head.has_if:
                continue
            else:
                raise self.refusal("twice", head.name)
            self.used_starts.add(head.start)

        _summarize_tables(keyspace)
        keyspace.spellings[name] = last_definition.name.text
        keyspace.auth_copies = self.read_auth_copies(heads)
        if keyspace.auth_copies and name != _AUTH:
            replication = replication_map(keyspace.auth_copies)
            keyspace.statements.append(f"ALTER KEYSPACE {_AUTH} WITH replication = {replication};")
        keyspace.other_keyspaces = other_keyspaces
        keyspace.skipped = [*dict.fromkeys(map(_first_words, self.unused_statements(heads)))]
        return keyspace

    def read_auth_copies(self, heads: list[_Head]) -> dict[str, int]:
        """Return the copies of system_auth. If we can't read them, that's no reason to refuse another keyspace."""
        auth = Keyspace(name=_AUTH)
        for head in heads:
            if head.subject == "keyspace" and head.keyspace == _AUTH:
                self.place = head.end
                try:
                    self.read_keyspace_options(auth)
                except Refused:
                    return {}
        return auth.copies

    def unused_statements(self, heads: list[_Head]) -> Iterator[list[Token]]:
        """Yield the tokens of each statement that had no effect. Outside of CQL, a line that isn't indented is one."""
        starts = {0, *(head.start for head in heads)}
        for place, (previous, token) in enumerate(pairwise(self.tokens), 1):
            if previous.text == ";" or (previous.kind == "shell" and token.space.endswith("\n")):
                starts.add(place)
        for start, end in pairwise([*sorted(starts), len(self.tokens)]):
            words = [token for token in self.tokens[start:end] if token.text[:1].isalnum()]
            # A DESCRIBE is only the echo of the command whose output we have read.
            if words and start not in self.used_starts and words[0].text.upper() not in ("DESCRIBE", "DESC"):
                yield words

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
        """Yield the head of each statement about a keyspace, or about something in one."""
        current_keyspace = None
        while self.next.kind != "end":
            start = self.place
            first = self.take()
            verb = first.text.upper()
            self.accept("MATERIALIZED", "CUSTOM")
            if first.kind == "shell":
                current_keyspace = None  # Each command has its own connection.
            elif verb == "USE" and self.next.kind != "end" and self.tokens[self.place + 1].text == ";":
                current_keyspace = self.take().value
                self.used_starts.add(start)
            elif verb in ("CREATE", "ALTER", "DROP") and self.next.text.upper() in _SUBJECTS:
                subject = _SUBJECTS[self.take().text.upper()]
                has_if = self.accept("IF")
                if has_if:
                    if verb == "CREATE":
                        self.expect("NOT")
                    self.expect("EXISTS")
                name, keyspace = self.read_names(subject)
                yield _Head(verb, subject, has_if, keyspace or current_keyspace, name, start, self.place)

    def read_names(self, subject: str) -> tuple[Token, str | None]:
        """Return the name of what a statement is about, and its keyspace if it has one. An index may have no name."""
        if subject == "keyspace":
            name = self.read_name()
            return name, name.value
        if subject == "index" and self.accept("ON"):
            return self.read_names("table")
        name = self.read_name()
        if self.accept("."):
            return self.read_name(), name.value
        if subject in ("index", "trigger") and self.accept("ON"):
            _table, keyspace = self.read_names("table")
            return name, keyspace
        return name, None

    def read_name(self) -> Token:
        if self.next.text.upper() == "WITH":
            raise self.unexpected("name")
        return self.one_of(("word", "quoted"), "name")

    def options(self) -> Iterator[Token]:
        """Yield the name of each option, up to the end of the statement. The caller reads its value."""
        self.expect("WITH")
        seen: set[str] = set()
        while not seen or self.accept("AND"):
            option = self.one_of(("word", "quoted"), "option")
            if option.value in seen:
                raise self.refusal("twice", option)
            seen.add(option.value)
            if option.value not in ("clustering", "compact"):
                self.expect("=")
            yield option
        if not self.has_ended:
            raise self.unexpected("“AND” “;”")

    def read_keyspace_options(self, keyspace: Keyspace) -> None:
        for option in self.options():
            if option.value == "replication":
                brace = self.next
                self.replicate(keyspace, brace, self.read_map())
            elif option.value == "tablets":
                keyspace.dialects.add("scylladb")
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
            raise self.unexpected("“true” “false”")
        return _BOOLEANS[self.take().value.lower()]

    def read_map(self) -> _Map:
        self.expect("{")
        entries: _Map = {}
        while not self.accept("}"):
            if entries and not self.accept(","):
                raise self.unexpected("“,” “}”")
            key = self.one_of(("string",), "key")
            name = key.value.lower() if key.value.lower() in ("class", _FACTOR) else key.value
            if name in entries:
                raise self.refusal("twice", key)
            self.expect(":")
            entries[name] = key, self.read_map_value()
        return entries

    def read_map_value(self) -> list[Token]:
        """Return the token of a plain value. For a list, return its "[" and its items."""
        if self.next.text != "[":
            return [self.one_of(("string", "word"), "value")]
        bracket = self.take()
        racks: list[Token] = []
        while not self.accept("]"):
            if racks and not self.accept(","):
                raise self.unexpected("“,” “]”")
            racks.append(self.one_of(("string",), "rack"))
        return [bracket, *racks]

    # Tables

    def read_table(self, keyspace: Keyspace, head: _Head) -> None:
        """Apply the rest of a statement about a table or a view. Of its columns, only counters matter."""
        name = head.name.value
        if head.verb == "DROP":
            keyspace.tables.pop(name, None)
            for names in keyspace.features.values():
                names.discard(name)
            return
        if head.verb == "CREATE" and name in keyspace.tables:
            if not head.has_if:
                raise self.refusal("twice", head.name)
            return

        keyspace.tables.setdefault(name, CqlTable())
        keyspace.spellings[name] = head.name.text
        keyspace.set_feature("view", name, is_on=head.subject == "view")
        changes_columns = head.verb == "ALTER" and self.accept("ADD", "ALTER", "DROP", "RENAME")
        if self.next.text == "(":
            self.skip()
        elif changes_columns or self.accept("AS"):  # A view has the same options as a table, after its query.
            self.skip_until("WITH")
        columns = " ".join(token.text for token in self.tokens[head.end : self.place])
        if head.subject == "table" and _COUNTER_COLUMN.search(columns):
            keyspace.set_feature("counter", name)
        if not self.has_ended and not changes_columns:
            self.read_table_options(keyspace, name)

    def read_table_options(self, keyspace: Keyspace, name: str) -> None:
        """Set the options that we simulate, and note the others that may matter."""
        table = keyspace.tables[name]
        for option in self.options():
            value = self.next
            if option.value == "read_repair":
                table.read_repair = self.choice(self.one_of(("string", "word"), "value"), _READ_REPAIRS)
                keyspace.dialects.add("cassandra")
            elif option.value == "gc_grace_seconds":
                if not re.fullmatch("[0-9]{1,10}", value.value):
                    raise self.unexpected("seconds")
                table.gc_grace_seconds = int(self.take().value)
            elif option.value == "tombstone_gc":
                entries = {key: values[0] for key, (_, values) in self.read_map().items()}
                if "mode" not in entries:
                    raise self.refusal("missing", value, key="'mode'")
                table.tombstone_gc = self.choice(entries.pop("mode"), _GC_MODES)
                keyspace.unused.update(map(printable, entries))
                keyspace.dialects.add("scylladb")
            else:
                text = "".join(token.value for token in self.skip_until("AND", "="))
                if option.value in _FEATURE_OPTIONS:
                    feature, pattern = _FEATURE_OPTIONS[option.value]
                    keyspace.set_feature(feature, name, is_on=bool(re.search(pattern, text, re.IGNORECASE)))
                elif option.value not in _LOCAL_OPTIONS:
                    keyspace.unused.add(printable(option.value))

    def choice(self, token: Token, choices: tuple[str, ...]) -> str:
        if token.value.lower() not in choices:
            raise self.refusal("expected", token, expected=" ".join(map(repr, choices)))
        return token.value.lower()

    def skip_until(self, *words: str) -> list[Token]:
        """Skip to one of these words, or to the end of the statement. Return the skipped tokens."""
        start = self.place
        while not self.has_ended and self.next.text.upper() not in (*words, "CREATE", "ALTER"):
            self.skip()
        return self.tokens[start : self.place]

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
        keyspace.notes -= {"unnamed", "every_datacenter", "no_copies"}
        if factor is None:
            if not copies:
                raise self.refusal("missing", brace, key=f"'{_FACTOR}'")
        elif is_simple:
            copies = {"": factor}
        elif previous_copies and "" not in previous_copies:
            # The factor never changes the data centers that already have copies.
            copies = previous_copies | copies
        elif self.datacenters:
            copies = dict.fromkeys(self.datacenters, factor) | copies
            keyspace.notes.add("every_datacenter")
        else:
            copies = {UNNAMED: factor} | copies
            keyspace.notes.add("unnamed")
        self.set_copies(keyspace, copies, brace, entries)
        if previous_copies and any(n > previous_copies.get(name, 0) for name, n in keyspace.copies.items()):
            keyspace.notes.add("new_replicas")

    def stated_copies(self, entries: _Map, is_simple: bool) -> dict[str, int]:
        """Return the number for each key of a replication map: a data center, or ``replication_factor``."""
        copies: dict[str, int] = {}
        for name, (key, values) in entries.items():
            if is_simple and name != _FACTOR:
                raise self.refusal("simple", key)
            if not name.strip() or not name.isprintable() or len(name) > DATACENTER_NAME_MAX:
                raise self.refusal("name", key, max=DATACENTER_NAME_MAX)
            copies[name] = self.count(values)
            if sum(copies.values()) > NODES_MAX:
                raise self.refusal("copies", values[0], max=NODES_MAX)
        return copies

    def set_copies(self, keyspace: Keyspace, copies: dict[str, int], brace: Token, entries: _Map) -> None:
        """Give a keyspace its racks, and the data centers that have copies. There must be some, but not too many."""
        keyspace.copies = {name: n for name, n in copies.items() if n}
        keyspace.rack_lists = {
            name: [rack.value for rack in racks] for name, (_, (_bracket, *racks)) in entries.items() if racks
        }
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
            raise self.refusal("expected", first, expected="copies")
        copies, transient_copies = map(int, match.groups("0"))
        if transient_copies:
            raise self.refusal("transient", first)
        return copies
