"""Whole reports for clusters of each kind. The other files check the rules behind them."""

import pytest

from tests.support.placements import status_of
from tests.support.recorded import assert_recorded
from webapp.mycluster.assessment import assess
from webapp.mycluster.cluster import Choices, set_up

pytestmark = pytest.mark.usefixtures("few_samples")


def keyspace(strategy: str = "NetworkTopologyStrategy", **options: int) -> str:
    return f"CREATE KEYSPACE shop WITH replication = { {'class': strategy} | options };\n"


SIMPLE = keyspace("SimpleStrategy", replication_factor=3)
TABLES = """
CREATE TABLE shop.carts (id int PRIMARY KEY, items set<text>) WITH read_repair = 'NONE' AND gc_grace_seconds = 60;
CREATE TABLE shop.visits (id int PRIMARY KEY, total counter) WITH speculative_retry = 'NONE';
CREATE TABLE shop.sessions (id int PRIMARY KEY, pages list<text>) WITH default_time_to_live = 3600;
CREATE INDEX by_item ON shop.carts (items);
CREATE TABLE blog.posts (id int PRIMARY KEY);
GRANT SELECT ON shop.carts TO ada;
"""
CHANGING = status_of({"us": "abcab"}).replace("UN", "UJ", 1).replace("UN", "UL", 1)
CLUSTERS = {
    "nothing known": (None, Choices()),
    "tables": (SIMPLE + TABLES, Choices(write_level="ANY", read_level="ONE", nodes=4, zones=2)),
    "two data centers": (keyspace(us=3, eu=1), Choices(write_level="EACH_QUORUM", read_level="LOCAL_QUORUM", zones=3)),
    "uneven racks": (keyspace(us=3, eu=2, typo=1) + status_of({"us": "aaBb", "eu": "a", "asia": "a"}), Choices()),
    "changing members": (keyspace(us=3) + CHANGING, Choices(nodes=3, read_level="ALL")),
    "ignored data centers": (SIMPLE + status_of({"us": "a", "eu": "A"}), Choices(datacenter="us")),
    "only a status": (status_of({"us": "aab"}), Choices(preset="scylladb")),
    "riak": (None, Choices(preset="riak", write_level="ALL", read_level="ONE", nodes=5, zones=4)),
    "dynamo": (None, Choices(preset="dynamo", nodes=6, zones=3)),
    "essay": (None, Choices(preset="essay", zones=3)),
}


@pytest.mark.parametrize("name", CLUSTERS)
def test_a_report(name: str) -> None:
    text, choices = CLUSTERS[name]
    assessment = assess(set_up(choices, text))
    advice = {row.name: row.advice for row in assessment.promises if row.advice}
    assert_recorded(__file__, name, {"scenario": assessment.scenario, **assessment.report, "advice": advice})


def test_the_summary_begins_with_what_is_urgent() -> None:
    text = keyspace("SimpleStrategy", replication_factor=1) + status_of({"us": "aaA"})
    lines = assess(set_up(Choices(), text)).report["summary"].lines
    codes = [line.code.removeprefix("mycluster.") for line in lines]
    assert codes[:5] == ["note.fails_now", "note.down", "note.one_copy", "levels", "simple_copies"]


def test_a_report_as_text() -> None:
    assert_recorded(__file__, "text", str(assess(set_up(Choices(), SIMPLE + TABLES))))
