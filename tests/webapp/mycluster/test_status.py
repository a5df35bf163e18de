"""Read ``nodetool status`` as people paste it, and refuse it if nodes may be missing."""

import random

import pytest
from msgspec import structs

from engine.model.outcomes import Refused
from tests.support.placements import status_of
from webapp.i18n.catalog import explain
from webapp.mycluster.cluster import Choices, set_up
from webapp.mycluster.status import REAL_NODES_MAX, StatusRow, read_status, write_status

ID = "0d2ce3b6-dcc9-4d16-ab72-1b2789f82526"
HEAD = "Datacenter: us\n=====\nStatus=Up/Down\n|/ State=Normal\n--  Address  Load  Tokens  Owns  Host ID  Rack\n"
ROW = f"UN  10.0.0.1  1.5 GiB  16  ?  {ID}  r1\n"
CQL = "CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 3};\n"


@pytest.mark.parametrize(
    ("line", "row"),
    [
        (f"UN  127.0.0.1  47.66 KB   256     33.3%  {ID}  rack1", StatusRow("rack1", True, "N", True)),
        (f"DN  db-2.example.org  ?  16  ?  {ID}  us-east-1a\r", StatusRow("us-east-1a", False, "N", True)),
        (f"UJ  [2001:db8::1]:7000  1,5 TiB  16  100,0 %  {ID}  1", StatusRow("1", True, "J", True)),
        (f"UL  fe80:0:0:0:0:0:0:1  207670  256  ?  {ID}  Rack A", StatusRow("Rack A", True, "L", True)),
        (f"UM  10.0.0.1  194 KiB  100.0%  {ID}  -7676947935534642756  r2", StatusRow("r2", True, "M", True)),
        (f"UN  10.0.0.1  194 KiB  100.0%  {ID}  0  r2", StatusRow("r2", True, "N", True)),
        ("?N  10.0.0.1  ?  256  0.0%  null  r1", StatusRow("r1", False, "N", True)),
        (f"XN  10.0.0.1  0 bytes  256  ?  {ID}  r1", StatusRow("r1", False, "N", True)),
        (f"UN  10.0.0.1  300 KB  0  ?  {ID}  r1", StatusRow("r1", True, "N", False)),
        (f"DS  10.0.0.1  3 GB  8  ?  {ID}  r1  0.90", StatusRow("r1", False, "S", True)),
        (f"> UN\t10.0.0.1\t3 GB\t8\t?\t{ID}\tr1  ", StatusRow("r1", True, "N", True)),
    ],
)
def test_nodes_are_read(line: str, row: StatusRow) -> None:
    status, rest = read_status(f"$ nodetool status shop\n{HEAD}{ROW}{line}\n\nNote: Keyspaces don't match")
    first = StatusRow("r1", True, "N", True)
    address = line.removeprefix("> ").split()[1]
    with_addresses = [structs.replace(first, address="10.0.0.1"), structs.replace(row, address=address)]
    assert (status, rest.strip()) == ({"us": with_addresses}, "")
    assert read_status(write_status(status))[0] == {"us": [first, row]}


@pytest.mark.parametrize(
    ("marked", "code"),
    [
        (f"»{ROW}", "no_heading"),
        (f"»{HEAD}", "no_nodes"),
        (f"{HEAD}{ROW}»...\n", "status_row"),
        (f"{HEAD}{ROW}»(20 more)\n{ROW}", "status_row"),
        *((f"{HEAD}»{ROW[:end]}\n{ROW[end:]}", "status_row") for end in (20, 35, 45, -3)),
        (f"{HEAD}»{ROW[:-1]}  <- this one", "status_row"),
        (f"{HEAD}{ROW}»{HEAD}{ROW}", "twice"),
        (f"{HEAD}{ROW}{CQL}".replace("3}", "»three}"), "expected"),
        (f"{HEAD}{ROW}»CREATE TABLE t (id int);", "no_keyspace"),
        (HEAD + "UN a ? ? ? r\n" * REAL_NODES_MAX + "»UN a ? ? ? r", "nodes"),
    ],
    ids=lambda value: value[-12:],
)
def test_a_mistake_is_refused_at_its_place(marked: str, code: str) -> None:
    before = marked[: marked.index("»")].split("\n")
    with pytest.raises(Refused) as caught:
        set_up(Choices(), marked.replace("»", ""))
    assert caught.value.facts["mistake"] == code
    assert explain(caught.value).startswith(f"keyspace: Line {len(before)}, column {len(before[-1]) + 1}: ")


@pytest.mark.parametrize("shares", [["33.3"] * 3, ["76,0", "73,2", "74,7", "76,2"], ["4.3"] * 70])
def test_the_shares_show_that_a_row_is_missing(shares: list[str]) -> None:
    first, *others = (ROW.replace("?", f"{share}%") for share in shares)
    # With SimpleStrategy, only all data centers together own whole copies.
    assert read_status(HEAD + first + HEAD.replace(": us", ": eu") + "".join(others))[0].keys() == {"us", "eu"}
    with pytest.raises(Refused) as caught:
        read_status(HEAD + "".join(others[: len(shares) * 3 // 4]))
    assert "nodes seem to be missing" in explain(caught.value)


def test_cql_is_never_taken_for_a_part_of_the_status() -> None:
    cql = f'{CQL}CREATE TABLE users (\n  DN text -- from LDAP\n);\ncqlsh -e "DROP TABLE t" && nodetool status'
    assert read_status(cql) == ({}, cql)
    assert read_status(HEAD + ROW + cql)[1].strip() == cql


def test_a_large_cluster_is_simulated_with_50_nodes_and_its_racks() -> None:
    cluster = set_up(Choices(), status_of({"us": "abc" * 500, "eu": "aab"}) + CQL)
    places = cluster.scenario.settings.datacenters or ()
    assert [(place.n, [*map(len, place.racks)]) for place in places] == [(3, [16, 16, 15]), (3, [2, 1])]
    assert set_up(Choices(), cluster.text).layouts == cluster.layouts
    assert "10.0.0" not in cluster.text


def test_a_damaged_status_is_read_or_refused() -> None:
    draw = random.Random(1)
    whole = CQL + status_of({"us": "aB", "eu": "c"})
    for _ in range(500):
        start = draw.randrange(len(whole))
        text = whole[:start] + draw.choice(["", "\n", "0", "J", " ", "\0"]) + whole[start + draw.choice([0, 1, 60]) :]
        try:
            set_up(Choices(), text).sandbox().log()
        except Refused as refused:
            explain(refused)
