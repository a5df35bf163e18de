"""Read keyspaces as people paste them, and refuse everything else at its place."""

import random
import time
from shlex import quote

import pytest

from engine.model.outcomes import Refused
from tests.support.placements import status_of
from webapp.i18n.catalog import explain
from webapp.mycluster.assessment import assess
from webapp.mycluster.cluster import Choices, set_up
from webapp.mycluster.cql import TEXT_MAX, CqlTable, read_keyspace

CREATE = "CREATE KEYSPACE shop WITH replication = "
SIMPLE = CREATE + "{'class': 'SimpleStrategy', 'replication_factor': 3}"
TOPOLOGY = "{'class': 'NetworkTopologyStrategy'"
TWO = CREATE + TOPOLOGY + ", 'us': 3, 'eu': 2}"
ALTER = ";\nALTER KEYSPACE shop WITH replication = " + TOPOLOGY
TABLE = SIMPLE + ";\nCREATE TABLE shop.orders (id int, card text MASKED WITH mask_null(), PRIMARY KEY (id)) WITH "
NONE, REPAIR = "read_repair = 'NONE'", "tombstone_gc = {'mode': 'repair'}"
DESCRIBED = """ada@cqlsh:shop> DESCRIBE SCHEMA;

CREATE KEYSPACE system_schema WITH replication = {'class': 'LocalStrategy'}  AND durable_writes = true;
CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'us': '3'}  AND durable_writes = true;
CREATE TABLE shop.carts (id uuid PRIMARY KEY, items map<text, int>) WITH bloom_filter_fp_chance = 0.01
    AND comment = 'Ada''s; ALTER KEYSPACE shop' AND gc_grace_seconds = 864000 AND speculative_retry = '99p';
CREATE FUNCTION shop.f() CALLED ON NULL INPUT RETURNS text LANGUAGE java AS $$ return "'"; $$;
"""
READABLE: list[tuple[str, dict[str, int], set[str]]] = [
    (SIMPLE, {"": 3}, set()),
    (TWO + ";;", {"us": 3, "eu": 2}, set()),
    (
        '\ufeff-- ours\r\ncreate /* a ; b */ schema if not exists "My ""Shop""" // it\'s\n with REPLICATION={'
        "'CLASS':'org.apache.cassandra.locator.NetworkTopologyStrategy','US-East':'3/0','it''s':'02'};",
        {"US-East": 3, "it's": 2},
        set(),
    ),
    ("cqlsh> " + SIMPLE.replace("WITH", "\n   ... WITH"), {"": 3}, set()),
    (CREATE + TOPOLOGY + ", 'replication_factor': 3}", {"datacenter1": 3}, {"unnamed"}),
    (CREATE + TOPOLOGY + ", 'replication_factor': 3, 'eu': 2}", {"datacenter1": 3, "eu": 2}, {"unnamed"}),
    (CREATE + TOPOLOGY + ", 'us': 3, 'eu': 0}", {"us": 3}, {"no_copies"}),
    (CREATE + TOPOLOGY + ", 'us': ['a', 'b']} AND tablets = {'enabled': true}", {"us": 2}, {"tablets"}),
    (TWO + " AND tablets = {'enabled': false} AND DURABLE_WRITES = 'FALSE'", {"us": 3, "eu": 2}, {"not_durable"}),
    (SIMPLE + " AND durable_writes = false; ALTER KEYSPACE SHOP WITH durable_writes = true", {"": 3}, set()),
    (ALTER + ", 'us': 5}", {"us": 5}, set()),
    (ALTER + ", 'us': 5, 'initial_tablets': 8}", {"us": 5}, set()),
    (f"{SIMPLE}; DROP KEYSPACE IF EXISTS shop; {TWO}; DROP KEYSPACE shop", {"us": 3, "eu": 2}, {"other_statements"}),
    (SIMPLE.replace("shop", '"OpsCenter"') + "; " + TWO, {"us": 3, "eu": 2}, {"other_keyspaces"}),
    (TWO + ALTER + ", 'us': 5}", {"us": 5}, {"new_replicas"}),
    (TWO + ALTER + ", 'replication_factor': 1, 'us': 5}", {"us": 5, "eu": 2}, {"new_replicas"}),
    (SIMPLE + ALTER + "}", {"datacenter1": 3}, {"unnamed", "new_replicas"}),
    (SIMPLE + ";" + TWO.replace("shop", "IF NOT EXISTS shop"), {"": 3}, {"other_statements"}),
    (f"{TABLE}{NONE} AND {REPAIR} AND gc_grace_seconds = 0", {"": 3}, set()),
    ("ssh db " + quote(f'cqlsh -e "{TABLE}{NONE}"'), {"": 3}, {"other_statements"}),
    (DESCRIBED, {"us": 3}, {"other_keyspaces", "other_statements"}),
]
# » marks the place of the mistake.
UNREADABLE = [
    (SIMPLE + ';\ncqlsh -k other -e "DROP TABLE »t"', "which_keyspace"),
    ("»", "no_keyspace"),
    ("»DROP KEYSPACE shop", "no_keyspace"),
    (f"-- »{SIMPLE}", "in_quotes"),
    (f"INSERT INTO log (line) VALUES ($$»{SIMPLE}$$)", "in_quotes"),
    (f'cqlsh -e »"{SIMPLE}', "unclosed"),
    (f'cqlsh -e "{SIMPLE}"'.replace("3", "»$COPIES"), "expected"),
    ("ssh db " + quote("cqlsh -e " + quote(SIMPLE.replace("3", "\n»three"))), "expected"),
    (TABLE + "read_repair = »'ASYNC'", "expected"),
    (TABLE + "gc_grace_seconds = »-1", "expected"),
    (TABLE + "tombstone_gc = {'mode': »'soon'}", "expected"),
    (TABLE + "tombstone_gc = »{}", "missing"),
    (TABLE + "comment = '' read_repair »= 'NONE'", "expected"),
    (TABLE + "comment = ''; AND »read_repair = 'NONE'", "stray_option"),
    (TABLE + "comment = ''; CREATE TABLE »orders (id int)", "twice"),
    (SIMPLE + "; CREATE TABLE t »(id int WITH read_repair = 'NONE'", "unclosed"),
    (SIMPLE + "; CREATE TABLE t »LIKE other.t", "expected"),
    ("\n »CREAT KEYSPACE shop", "no_keyspace"),
    ("CREATE KEYSPACE »WITH replication = {}", "expected"),
    ("CREATE KEYSPACE IF »EXISTS shop", "expected"),
    ("CREATE KEYSPACE shop» \n", "ends"),
    ("CREATE KEYSPACE shop WITH »replicaton = {}", "option"),
    ("ALTER KEYSPACE »shop WITH durable_writes = true", "no_replication"),
    (CREATE + '{»"class": 1}', "expected"),
    (CREATE + "{»‘class’: 1}", "expected"),
    (CREATE + "{'class': »'Simple}", "unclosed"),
    (SIMPLE + " »/* open", "unclosed"),
    (CREATE + "»{'us': 3}", "missing"),
    (CREATE + "»{'class': 'SimpleStrategy'}", "missing"),
    (CREATE + "{'class': »'EverywhereStrategy'}", "strategy"),
    (CREATE + "{'class': 'SimpleStrategy', »'us': 3}", "simple"),
    (CREATE + TOPOLOGY + ",\n\t'🍐': 3 »'eu': 3}", "expected"),
    (CREATE + TOPOLOGY + ", 'us': 3, »}", "expected"),
    (CREATE + TOPOLOGY + ",\r\n 'us': »'3/1'}", "transient"),
    (CREATE + TOPOLOGY + ", 'us': 3, »'us': 2}", "twice"),
    (CREATE + TOPOLOGY + ", 'us': 30, 'eu': »21}", "copies"),
    (CREATE + "»" + TOPOLOGY + ", 'us': 0}", "no_copies"),
    (CREATE + TOPOLOGY + ", »'': 3}", "name"),
    (CREATE + TOPOLOGY + "".join(f", '{name}': 1" for name in "abcdef") + ", »'g': 1}", "datacenters"),
    *((CREATE + TOPOLOGY + f", 'us': »{number}}}", "expected") for number in ("-1", "2.5", "'three'", "²", "9" * 5000)),
    (SIMPLE + " AND durable_writes = »maybe", "expected"),
    (SIMPLE + " AND »replication = {}", "twice"),
    (SIMPLE + " »durable_writes = true", "expected"),
    (SIMPLE + ";" + SIMPLE.replace("shop", "»shop"), "twice"),
    (" " * TEXT_MAX + "»x", "too_long"),
]


@pytest.mark.parametrize(("text", "copies", "notes"), READABLE, ids=range(len(READABLE)))
def test_statements_are_read(text: str, copies: dict[str, int], notes: set[str]) -> None:
    keyspace = read_keyspace(text)
    left_out = {"other_keyspaces": keyspace.other_keyspaces, "other_statements": keyspace.skipped}
    assert (keyspace.copies, keyspace.notes | {code for code in left_out if left_out[code]}) == (copies, notes)
    # A link has only these statements.
    again = read_keyspace("\n".join(keyspace.statements))
    assert (again.name, again.copies) == (keyspace.name, copies)
    assert again.notes == notes - {"other_keyspaces", "other_statements"}


@pytest.mark.parametrize(
    ("rest", "table"),
    [
        ("CLUSTERING ORDER BY (a DESC) AND COMPACT STORAGE AND READ_REPAIR = 'none'", CqlTable("none")),
        ("comment = 'read_repair = NONE' AND gc_grace_seconds = '0'", CqlTable(gc_grace_seconds=0)),
        (f"{NONE} AND {REPAIR}; ALTER TABLE orders WITH read_repair = 'BLOCKING'", CqlTable(tombstone_gc="repair")),
        (f"{NONE}; ALTER TABLE \"Orders\" WITH read_repair = 'BLOCKING'", CqlTable("none")),
        (f"{NONE}; ALTER TABLE orders ALTER card MASKED WITH mask_default()", CqlTable("none")),
        (f"{NONE}; CREATE TABLE IF NOT EXISTS orders (id int)", CqlTable("none")),
        (f"{NONE}; DROP TABLE IF EXISTS orders", CqlTable()),
        (f"{NONE}; DROP KEYSPACE shop; {SIMPLE}", CqlTable()),
        (f"{NONE} AND {REPAIR}; CREATE TABLE carts (id int)", CqlTable("none")),
        (f"cdc = true; ALTER TABLE other.orders WITH {NONE}; USE other; ALTER TABLE orders WITH {NONE}", CqlTable()),
        (f'cdc = true; USE other;\ncqlsh -k shop -e "ALTER TABLE orders WITH {NONE}"', CqlTable("none")),
    ],
)
def test_the_weakest_options_of_the_tables_count(rest: str, table: CqlTable) -> None:
    keyspace = read_keyspace(TABLE + rest)
    link = "\n".join(keyspace.statements)
    assert keyspace.weakest == read_keyspace(link).weakest == table
    assert "orders" not in link


@pytest.mark.parametrize(
    "command",
    [
        'kubectl exec -it db-0 -- cqlsh -e "{cql}"',
        '$ docker exec db cqlsh \\\r\n  --ssl --execute="{cql};" && echo "Create keyspace done"',
        "cqlsh -u ada -p 'a;b' -e{quoted} 2>&1",
        'echo "{cql};"|cqlsh --ssl',
        'printf "USE system;\\n{cql};\\n" | cqlsh',
        'Use this to\ncreate it:\nkubectl exec db -- cqlsh -e "{cql}"',
        "cqlsh <<<{quoted}",
        "#!/bin/sh\n# Ada's\nrm logs/*\nkubectl exec -i db -- cqlsh <<'EOF'\n-- it's ours\n{cql};\nEOF",
        'kubectl create job j -- sh -c "cqlsh -e \\"{cql}\\""',
        'command: ["cqlsh", "--execute", "{cql}"]',
    ],
)
def test_statements_are_found_in_shell_commands(command: str) -> None:
    cql = TABLE + NONE
    text = command.format(cql=cql, quoted=quote(cql))
    for pasted in (text, f"ssh db -- {quote(text)}"):
        assert read_keyspace(pasted).statements == read_keyspace(cql).statements


@pytest.mark.parametrize(
    "view",
    [
        "CREATE MATERIALIZED VIEW v AS SELECT * FROM t WHERE id IS NOT NULL PRIMARY KEY (id) WITH {option};",
        "CREATE MATERIALIZED VIEW v AS SELECT * FROM t PRIMARY KEY (id); ALTER MATERIALIZED VIEW v WITH {option}",
        'cqlsh -e "alter materialized view v with {option}"',
    ],
)
def test_the_options_of_a_view_count_like_a_tables(view: str) -> None:
    assert read_keyspace(f"{SIMPLE};\n" + view.format(option="read_repair = 'NONE'")).weakest.read_repair == "none"


@pytest.mark.parametrize(
    ("rest", "features"),
    [
        ("default_time_to_live = 0 AND cdc = false; CREATE TABLE t (counter int, b counters)", {}),
        ("default_time_to_live = 60 AND cdc = {'enabled': 'true'}", {"ttl": {"orders"}, "cdc": {"orders"}}),
        ("cdc = true; ALTER TABLE orders WITH cdc = {'enabled': false, 'preimage': true}", {}),
        ("compaction = {'only_purge_repaired_tombstones': 'true'}", {"only_purge": {"orders"}}),
        ("id = 1; CREATE TABLE a (k int, n COUNTER); ALTER TABLE b ADD n counter", {"counter": {"a", "b"}}),
        ("id = 1; CREATE MATERIALIZED VIEW shop.v AS SELECT * FROM orders PRIMARY KEY (id)", {"view": {"v"}}),
        ("id = 1; CREATE MATERIALIZED VIEW v AS SELECT * FROM orders; DROP MATERIALIZED VIEW v", {}),
        ("id = 1; CREATE INDEX ON orders (a); CREATE CUSTOM INDEX i ON shop.orders (b)", {"index": {"orders", "i"}}),
        ("id = 1; CREATE INDEX i ON other.t (a); CREATE INDEX j ON orders (a); DROP INDEX shop.j", {}),
        ('id = 1;\ncqlsh -e "CREATE INDEX IF NOT EXISTS i ON orders (a)"', {"index": {"i"}}),
        ("id = 1; CREATE TRIGGER audit ON orders USING 'a.B'", {"trigger": {"audit"}}),
    ],
)
def test_features_that_we_do_not_model_are_named_and_stay_in_a_link(rest: str, features: dict[str, set[str]]) -> None:
    keyspace = read_keyspace(TABLE + rest)
    assert {feature: names for feature, names in keyspace.features.items() if names} == features
    link = "\n".join(keyspace.statements)
    assert {feature for feature, names in read_keyspace(link).features.items() if names} == features.keys()
    assert "orders" not in link


@pytest.mark.parametrize("echo", ["cqlsh> DESCRIBE KEYSPACE shop;", "ada@cqlsh:shop> desc shop"])
def test_the_command_that_printed_the_schema_is_not_called_unused(echo: str) -> None:
    assert read_keyspace(f"{echo}\n\n{SIMPLE};").skipped == []


def test_other_statements_are_named_without_their_data() -> None:
    others = "CREATE ROLE ada\n  WITH PASSWORD = 'secret';\nCONSISTENCY ONE\nINSERT INTO t (a) VALUES (1);"
    keyspace = read_keyspace(f"{SIMPLE};\nUSE shop;\n{others}\nCREATE TABLE other.t (id int);")
    assert keyspace.skipped == ["CREATE ROLE", "CONSISTENCY ONE", "INSERT INTO"]
    assert keyspace.other_keyspaces == {"other"}


@pytest.mark.parametrize("line", ['echo "To undo, run: DROP TABLE t"', "SELECT * FROM u WHERE q = 'DROP TABLE t';"])
def test_a_table_is_not_dropped_by_mentioning_it(line: str) -> None:
    cql = f"{SIMPLE};\nCREATE TABLE t (id int PRIMARY KEY) WITH read_repair = 'NONE';\n"
    assert read_keyspace(cql + line).weakest.read_repair == "none"


@pytest.mark.parametrize(("marked", "code"), UNREADABLE, ids=[code for _, code in UNREADABLE])
def test_a_mistake_is_refused_at_its_place(marked: str, code: str) -> None:
    before = marked[: marked.index("»")].split("\n")
    with pytest.raises(Refused) as caught:
        read_keyspace(marked.replace("»", ""))
    assert (caught.value.code, caught.value.facts["mistake"]) == ("bad_cql", code)
    assert explain(caught.value).startswith(f"keyspace: Line {len(before)}, column {len(before[-1]) + 1}: ")


@pytest.mark.slow
@pytest.mark.parametrize("count", [2_000, pytest.param(50_000, marks=pytest.mark.release("server"))])
def test_damaged_statements_are_read_or_refused(count: int) -> None:
    draw, read = random.Random(count), 0
    pieces = [*"'\"{}[],:;=$/*-\n\0\ud800İ٣ 0", "$$", "''", "/*", " AND ", " IF ", "'class'", "'replication_factor'"]
    for _ in range(count):
        text = draw.choice(READABLE)[0]
        for _ in range(draw.randint(1, 3)):
            start, other = draw.randint(0, len(text)), draw.choice(READABLE)[0]
            piece = draw.choice(["", draw.choice(pieces), other[draw.randrange(len(other)) :][: draw.randrange(60)]])
            text = text[:start] + piece + text[start + draw.choice([0, 1, 5, 1000]) :]
        try:
            set_up(Choices(), text).sandbox().log()
            read += 1
        except Refused as refused:
            explain(refused).encode()
            facts = refused.facts
            if refused.field == "keyspace":
                assert 1 <= int(facts["column"]) <= len(text.split("\n")[int(facts["line"]) - 1]) + 1, text
    assert count / 20 < read < count / 2


@pytest.mark.slow
@pytest.mark.release("server")
@pytest.mark.parametrize(
    "piece",
    ["a@", "'", "''x", "/*", "$", "a", ". ", "CREATE KEYSPACE a ", "x /* ", "'DROP TABLE a'", SIMPLE + ALTER + "};"],
)
def test_no_text_takes_long(piece: str) -> None:
    began_s = time.process_time()
    with pytest.raises(Refused):
        read_keyspace(piece * (TEXT_MAX // len(piece)))
    assert time.process_time() - began_s < 2


@pytest.mark.slow
@pytest.mark.usefixtures("few_samples")
def test_thousands_of_tables_are_assessed_quickly() -> None:
    tables = "".join(f"ALTER TABLE t{number} WITH gc_grace_seconds = {number};" for number in range(TEXT_MAX // 48))
    began_s = time.process_time()
    [procedure] = assess(set_up(Choices(), f"{status_of({'us': 'abc'})}{SIMPLE};{tables}")).procedures
    assert time.process_time() - began_s < 5
    assert len(procedure.steps[0].commands) == tables.count(";")


def test_a_keyspace_can_be_exactly_at_each_limit() -> None:
    assert read_keyspace(CREATE + TOPOLOGY + ", 'us': 30, 'eu': 20}").copies == {"us": 30, "eu": 20}
    six_datacenters = "".join(f", '{name}': 1" for name in "abcdef")
    assert len(read_keyspace(CREATE + TOPOLOGY + six_datacenters + "}").copies) == 6
    longest_name = "a" * 32
    assert read_keyspace(CREATE + TOPOLOGY + f", '{longest_name}': 1}}").copies == {longest_name: 1}
    assert read_keyspace(SIMPLE.ljust(TEXT_MAX)).copies == {"": 3}
