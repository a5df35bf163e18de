"""Which procedure a cluster gets, or why it gets none. Other advice for these clusters has lost real rows."""

from typing import Any

import pytest
from click.testing import CliRunner

import quorumscope as qs
from tests.support.placements import status_of
from tests.support.procedures import PrintedProcedure
from tests.support.recorded import assert_recorded
from webapp.cli import main
from webapp.mycluster.cluster import Choices, set_up

pytestmark = pytest.mark.usefixtures("few_samples")


def keyspace(name: str = "shop", **options: int) -> str:
    strategy = "SimpleStrategy" if "replication_factor" in options else "NetworkTopologyStrategy"
    return f"CREATE KEYSPACE {name} WITH replication = { {'class': strategy} | options };\n"


def assess(text: str, levels: str = "QUORUM QUORUM", **choices: Any) -> qs.Assessment:
    write_level, read_level = levels.split()
    return qs.assess(text, write_level=write_level, read_level=read_level, **choices)


def procedure_for(name: str, text: str, levels: str = "QUORUM QUORUM") -> PrintedProcedure:
    answer = assess(text, levels)
    return PrintedProcedure(answer, next(row.procedure for row in answer.promises if row.name == name))


def outline(procedure: PrintedProcedure) -> str:
    """Return the steps that change something, in a word or two each."""
    words = []
    for step in procedure.steps:
        words += ["start"] if step.text.startswith("Start") else []
        words += [f"{name[0]}={level}" for name, level in step.levels.items()]
        words += [command.split()[1] for command in step.commands if "repeat" not in step.text]
    return " ".join(words)


def link_of(text: str) -> str:
    return set_up(Choices(), text).text


THREE = status_of({"us": "abc"})
ONE_DOWN = status_of({"us": "abC"})
THREE_AND_TWO = status_of({"us": "abc", "eu": "ab"})
SIX = status_of({"us": "abc", "eu": "abc"})
NO_GRACE = "CREATE TABLE orders (id int PRIMARY KEY) WITH gc_grace_seconds = 0;\n"
NO_REPAIR = "CREATE TABLE carts (id int PRIMARY KEY) WITH read_repair = 'NONE';\n"
COUNTERS = "CREATE TABLE likes (id int PRIMARY KEY, n counter);\n"
VIEW = "CREATE MATERIALIZED VIEW v AS SELECT * FROM carts PRIMARY KEY (id) WITH read_repair = 'NONE';\n"
QUORUMS = "QUORUM QUORUM"
LOCAL = "LOCAL_QUORUM LOCAL_QUORUM"
ADVISED = {
    "a third copy": ("available", keyspace(us=2) + THREE, QUORUMS, "r=ALL KEYSPACE repair r=QUORUM"),
    "copies for quorums": (
        "fresh",
        keyspace(replication_factor=2) + THREE,
        "ONE ONE",
        "r=ALL w=QUORUM KEYSPACE repair r=QUORUM",
    ),
    "one copy was fresh": (
        "available",
        keyspace(us=1) + status_of({"us": "aabc"}),
        "LOCAL_ONE LOCAL_ONE",
        "r=ALL w=LOCAL_QUORUM KEYSPACE repair r=LOCAL_QUORUM",
    ),
    "serial reads stay": ("available", keyspace(us=2) + THREE, "QUORUM SERIAL", "r=ALL KEYSPACE repair r=SERIAL"),
    "old writes at ONE": ("available", keyspace(us=3) + THREE, "ONE ALL", "w=QUORUM repair r=QUORUM"),
    "old writes at ANY": ("available", keyspace(us=3) + THREE, "ANY ALL", "w=QUORUM repair r=QUORUM"),
    "copies may be empty": ("available", keyspace(us=3) + THREE, "QUORUM ALL", "repair r=QUORUM"),
    "old writes at ALL": ("available", keyspace(us=3) + THREE, "ALL ONE", "r=QUORUM w=QUORUM"),
    "stale already": ("fresh", keyspace(us=3) + THREE, "ONE ONE", "r=QUORUM w=QUORUM repair"),
    "a small data center": ("available", keyspace(us=3, eu=2) + THREE_AND_TWO, LOCAL, "r=ALL w=QUORUM repair r=QUORUM"),
    "local copies first": ("available", keyspace(us=3, eu=2) + SIX, LOCAL, "r=ALL KEYSPACE repair r=LOCAL_QUORUM"),
    "far readers": ("fresh", keyspace(us=3, eu=3) + SIX, LOCAL, "w=EACH_QUORUM repair"),
    "the only copy is down": ("available", keyspace(us=1) + ONE_DOWN, QUORUMS, "start"),
    "a node is down": ("available", keyspace(us=2) + ONE_DOWN, QUORUMS, "start repair"),
    "no grace": ("deleted", keyspace(us=3) + NO_GRACE + NO_REPAIR + THREE, QUORUMS, "TABLE"),
    "no read repair": ("monotonic", keyspace(us=3) + NO_REPAIR + VIEW + THREE, QUORUMS, "TABLE MATERIALIZED"),
}


@pytest.mark.parametrize("name", ADVISED)
def test_the_steps_come_in_a_safe_order(name: str) -> None:
    row, text, levels, expected = ADVISED[name]
    procedure = procedure_for(row, text, levels)
    assert outline(procedure) == expected
    assert_recorded(__file__, name, procedure.text)


UNADVISED = [
    (keyspace(us=1) + keyspace(us=2).replace("CREATE", "ALTER") + THREE, "new copies may be empty"),
    (keyspace(us=3, eu=1) + ONE_DOWN, "the status of every data center"),
    (keyspace(us=3) + NO_GRACE.replace("0", "10799") + ONE_DOWN, "under 3 hours"),
    (keyspace(replication_factor=1) + status_of({"us": "a"}), "There are fewer than 3 nodes."),
    (keyspace(us=2) + status_of({"us": "ab"}), "There are fewer than 3 nodes in us."),
    (keyspace(us=2, typo=1) + THREE, "Some copies have no node"),
    (keyspace(us=2), "we need the output of both"),
    (THREE, "we need the output of both"),
    (keyspace(us=2) + status_of({"us": "abca"}).replace("UN", "UJ", 1), "no change while nodes are joining"),
    (keyspace(us=2) + ONE_DOWN.replace("UN", "UL", 1), "no change while nodes are joining"),
    (keyspace(us=2) + status_of({"us": "abc", "eu": "A"}), "no change of settings while nodes are down"),
    (keyspace(us=2) + NO_GRACE + ONE_DOWN, "a node that returns can bring back deleted rows"),
    (keyspace(us=2) + VIEW.replace("NONE", "BLOCKING") + THREE, "a keyspace with materialized views"),
    (link_of(keyspace(us=3) + NO_GRACE + THREE), "A link doesn’t name your tables"),
    (keyspace("system_auth", us=1) + THREE, "None of the procedures"),
    (keyspace('"a; reboot"', us=2) + THREE, "None of the procedures"),
    (keyspace(us=2) + "ALTER TABLE t WITH tombstone_gc = {'mode': 'timeout'};\n" + THREE, "only tried procedures on"),
    (keyspace(us=2) + NO_REPAIR.replace(";", " AND tombstone_gc = {'mode': 'timeout'};") + THREE, "only tried"),
    (keyspace(us=2) + VIEW.replace("NONE", "BLOCKING") + status_of({"us": "ab"}), "None of the procedures"),
    (keyspace(us=3) + COUNTERS + THREE, "no setting protects against a wrong clock.\n"),
    (keyspace(us=3) + NO_GRACE.replace("0", "10800") + THREE, "can bring the value back.\n"),
]


@pytest.mark.parametrize(("text", "explanation"), UNADVISED, ids=range(len(UNADVISED)))
def test_if_no_procedure_fits_it_only_explains(text: str, explanation: str) -> None:
    answer = assess(text)
    assert not answer.procedures
    assert explanation in str(answer)


@pytest.mark.parametrize(("copies", "levels"), [(3, "ALL ONE"), (1, "ONE ONE")])
def test_no_procedure_lets_deleted_rows_come_back(copies: int, levels: str) -> None:
    assert not assess(keyspace(us=copies) + NO_GRACE + status_of({"us": "aaaa"}), levels).procedures


WARNINGS = [
    (keyspace(us=2) + THREE, QUORUMS, "list items, updates counters, or runs vector searches"),
    (keyspace(us=2, eu=2) + SIX, LOCAL, "go from 4 to 6"),
    (keyspace(us=2) + THREE, "ONE ONE", "a write at QUORUM has no replica to spare"),
    (keyspace(replication_factor=3) + SIX, "ONE ONE", "Replicas that can be down: 2 → 1"),
    (keyspace(replication_factor=3) + SIX, "ONE ONE", "Reads wait for another data center"),
    (keyspace(replication_factor=3) + SIX, LOCAL, "Writes wait for another data center"),
    (keyspace(eu=3) + SIX, LOCAL, "Reads wait for another data center"),
    (keyspace(us=3) + NO_GRACE.replace("0", "10800") + ONE_DOWN, QUORUMS, "within 3 hours"),
    (keyspace(us=3) + ONE_DOWN, QUORUMS, "so we assume the default"),
    (keyspace(us=2) + status_of({"us": "abc" * 7}), QUORUMS, "On every node in us, one at a time"),
]


@pytest.mark.parametrize(("text", "levels", "expected"), WARNINGS, ids=range(len(WARNINGS)))
def test_a_procedure_names_its_conditions_and_costs(text: str, levels: str, expected: str) -> None:
    assert expected in PrintedProcedure(assess(text, levels, datacenter="us"), 1).text


def test_nodes_without_copies_are_not_blamed() -> None:
    assert "down in these racks" not in str(assess(keyspace(us=2) + status_of({"us": "abc", "eu": "aB"})))


def test_nothing_advises_transactions() -> None:
    answer = assess(keyspace(us=2, eu=2) + COUNTERS + THREE_AND_TWO, LOCAL)
    durable = next(row for row in answer.promises if row.name == "durable")
    assert durable.procedure is None
    assert "SERIAL" not in str(answer).split("Which failures")[0]


def test_serial_reads_are_never_given_up() -> None:
    answer = assess(keyspace(us=3, eu=3) + SIX, "LOCAL_QUORUM LOCAL_SERIAL")
    assert "Read at" not in str(answer)


def test_two_of_three_copies_are_enough_to_repair() -> None:
    text = keyspace(replication_factor=3) + status_of({"us": "a", "eu": "A"})
    assert outline(procedure_for("available", text)) == "start repair"


def test_an_effect_names_its_row() -> None:
    [procedure] = assess(keyspace(us=2) + THREE).procedures
    assert [effect.row for effect in procedure.better] == ["available", "node", "zone"]
    assert procedure.worse[-1].row == "costs"


def test_rows_share_a_procedure() -> None:
    answer = assess(keyspace(us=3) + NO_GRACE + THREE, "ONE ONE")
    assert [row.procedure for row in answer.promises] == [None, 1, 1, None, 2]


def test_commands_keep_quotes_and_every_data_center() -> None:
    cql = """CREATE KEYSPACE "Shop" WITH replication = {'class': 'NetworkTopologyStrategy', 'o''hare': 2, 'eu': 4};"""
    status = status_of({"o'hare": "abc", "eu": "abcd", "unused": "a"})
    procedure = procedure_for("available", f"{cql}\n{keyspace('blog', eu=1)}{status}", LOCAL)
    alter, _, repair = procedure.commands
    assert alter == cql.replace("CREATE", "ALTER").replace("2", "3")
    assert repair == "nodetool repair --full -pr Shop"
    assert len(procedure.steps[-2].addresses) == 7


def test_a_link_has_the_same_commands_without_addresses() -> None:
    text = keyspace(us=2) + THREE
    procedure = procedure_for("available", link_of(text))
    assert procedure.commands == procedure_for("available", text).commands
    assert "On every node in us, one at a time" in procedure.text


@pytest.mark.parametrize(("options", "is_advised"), [([], True), (["--set", "read_level=ONE"], False)])
def test_the_command_line_only_advises_the_pasted_cluster(options: list[str], is_advised: bool) -> None:
    arguments = ["find", "--keyspace", "-", "--max-runs", "1", *options]
    output = CliRunner().invoke(main, arguments, input=keyspace(us=2) + THREE).output
    assert "What helps" in output
    assert ("nodetool repair --full -pr shop" in output) == is_advised


@pytest.mark.parametrize(
    ("status", "fails_now"),
    [(status_of({"us": "ABc"}), True), (ONE_DOWN, False), (THREE.replace("UN", "UJ", 2), True)],
    ids=range(3),
)
def test_a_cluster_that_fails_now_is_not_one_crash_away(status: str, fails_now: bool) -> None:
    report = str(assess(keyspace(us=3) + status))
    assert f"⚠  {'Requests can already fail' if fails_now else 'One crash can stop it'}" in report


@pytest.mark.parametrize(
    ("auth", "status", "warns"),
    [
        (keyspace("system_auth", replication_factor=1), THREE, True),
        (keyspace("system_auth", replication_factor=3), THREE, False),
        (keyspace("system_auth", replication_factor=3), SIX, True),
        (keyspace("system_auth", us=2), "", True),
        (keyspace("system_auth", us=3), SIX, True),
        (keyspace("system_auth", us=3, eu=3), SIX, False),
        (keyspace("system_auth").replace("NetworkTopology", "Everywhere"), THREE, False),
    ],
    ids=range(7),
)
def test_few_copies_of_system_auth_can_stop_logins(auth: str, status: str, warns: bool) -> None:
    text = auth + keyspace(us=3) + status
    for pasted in (text, link_of(text)):
        assert ("one crash can stop their logins" in str(assess(pasted))) == warns


@pytest.mark.parametrize(("other_table", "writes"), [("", "no"), (NO_GRACE, "yes")])
def test_counters_cannot_be_written_at_any(other_table: str, writes: str) -> None:
    text = keyspace(us=3) + COUNTERS + other_table + THREE
    for pasted in (text, link_of(text)):
        answer = assess(pasted, "ANY ONE")
        assert answer.failures[0].writes == answer.promises[0].holds == writes
        assert (answer.writes is None) == (writes == "no")
        assert "Counters can’t be written at ANY, so every write fails in" in str(answer)


@pytest.mark.parametrize(
    ("joining", "level", "home", "reads"),
    [
        (2, "SERIAL", "eu", "depends"),
        (2, "LOCAL_SERIAL", "us", "depends"),
        (2, "LOCAL_SERIAL", "eu", "yes"),
        (2, "QUORUM", "us", "yes"),
        (1, "SERIAL", "us", "yes"),
    ],
)
def test_two_joining_nodes_stop_serial_reads(joining: int, level: str, home: str, reads: str) -> None:
    status = status_of({"us": "ababc", "eu": "abc"}).replace("UN", "UJ", joining)
    answer = assess(keyspace(us=3, eu=3) + status, f"QUORUM {level}", datacenter=home)
    assert answer.failures[0].reads == reads
    assert ("While two nodes join" in str(answer)) == (joining == 2)
