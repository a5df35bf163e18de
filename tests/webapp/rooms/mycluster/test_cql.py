"""Read keyspaces as people paste them, and refuse everything else at its place."""

import random
import time

import pytest

from engine.outcomes import Refused
from webapp.i18n.catalog import explain
from webapp.rooms.mycluster.cluster import Choices, set_up
from webapp.rooms.mycluster.cql import TEXT_MAX, read_keyspace

CREATE = "CREATE KEYSPACE shop WITH replication = "
SIMPLE = CREATE + "{'class': 'SimpleStrategy', 'replication_factor': 3}"
TOPOLOGY = "{'class': 'NetworkTopologyStrategy'"
TWO = CREATE + TOPOLOGY + ", 'us': 3, 'eu': 2}"
ALTER = ";\nALTER KEYSPACE shop WITH replication = " + TOPOLOGY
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
    (SIMPLE.replace("shop", '"OpsCenter"') + "; " + TWO, {"us": 3, "eu": 2}, {"other_keyspaces", "other_statements"}),
    (TWO + ALTER + ", 'us': 5}", {"us": 5}, set()),
    (TWO + ALTER + ", 'replication_factor': 1, 'us': 5}", {"us": 5, "eu": 2}, set()),
    (SIMPLE + ALTER + "}", {"datacenter1": 3}, {"unnamed"}),
    (SIMPLE + ";" + TWO.replace("shop", "IF NOT EXISTS shop"), {"": 3}, {"other_statements"}),
    (DESCRIBED, {"us": 3}, {"other_keyspaces", "other_statements"}),
]
# » marks the place of the mistake.
UNREADABLE = [
    ("»", "no_keyspace"),
    ("»DROP KEYSPACE shop", "no_keyspace"),
    (f'cqlsh -e »"{SIMPLE}"', "in_quotes"),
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
    assert (keyspace.copies, keyspace.notes) == (copies, notes)
    # A link has only these statements.
    again = read_keyspace("\n".join(keyspace.statements))
    assert (again.name, again.copies) == (keyspace.name, copies)
    assert again.notes == notes - {"other_keyspaces", "other_statements"}


@pytest.mark.parametrize(("marked", "code"), UNREADABLE, ids=[code for _, code in UNREADABLE])
def test_a_mistake_is_refused_at_its_place(marked: str, code: str) -> None:
    before = marked[: marked.index("»")].split("\n")
    with pytest.raises(Refused) as caught:
        read_keyspace(marked.replace("»", ""))
    assert (caught.value.code, caught.value.facts["mistake"]) == ("bad_cql", code)
    assert explain(caught.value).startswith(f"keyspace: Line {len(before)}, column {len(before[-1]) + 1}: ")


@pytest.mark.parametrize("count", [2_000, pytest.param(50_000, marks=pytest.mark.long)])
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


@pytest.mark.long
@pytest.mark.parametrize("piece", ["a@", "'", "''x", "/*", "$", "a", ". ", "CREATE KEYSPACE a ", SIMPLE + ALTER + "};"])
def test_no_text_takes_long(piece: str) -> None:
    began_s = time.process_time()
    with pytest.raises(Refused):
        read_keyspace(piece * (TEXT_MAX // len(piece)))
    assert time.process_time() - began_s < 2
