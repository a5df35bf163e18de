"""Paste a real cluster into “Check my cluster”, and follow each procedure as it's printed.

Hints are off, and a node has missed writes. Restarts are slow, so all keyspaces go through the same outages.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import cycle

import pytest

import quorumscope as qs
from tests.real_databases.cassandra.nodes import Node, Ring
from tests.real_databases.cluster import eventually
from tests.support.procedures import PrintedProcedure, PrintedStep

pytestmark = pytest.mark.release("cassandra")

PLACES = ("dc1/a", "dc1/a", "dc1/b", "dc1/c", "dc2/a", "dc2/b", "dc2/c")
# A read can repair a row, which would hide a missing step. So some rows aren't read until the end.
WATCHED = range(200)
UNWATCHED = range(200, 400)
VIEW = """CREATE MATERIALIZED VIEW {name}.by_v AS SELECT * FROM {name}."Rows" WHERE k IS NOT NULL AND v IS NOT NULL
    PRIMARY KEY (v, k) WITH read_repair = 'NONE'"""


@dataclass
class Case:
    """A keyspace, its levels for writes and reads, a row of its card, and the title of that row's procedure."""

    name: str
    copies: int | dict[str, int]
    levels: str
    row: str
    title: str
    column_type: str = "int"
    options: str = "comment = ''"
    statement: str = ""


QUORUMS = "Write at QUORUM · Read at QUORUM"
WHILE_DOWN = [
    Case("down", {"dc1": 3}, "QUORUM QUORUM", "available", "Bring back the nodes that are down"),
    Case("only_copy", {"dc1": 1}, "ONE ONE", "available", "Bring back the nodes that are down"),
]
AFTER_OUTAGE = [
    Case(
        '"OneCopy"',
        {"dc1": 1},
        "LOCAL_ONE LOCAL_ONE",
        "available",
        "Add copies · Write at LOCAL_QUORUM · Read at LOCAL_QUORUM",
    ),
    Case("simple", 2, "ONE ONE", "fresh", f"Add copies · {QUORUMS}"),
    Case("counters", {"dc1": 2}, "QUORUM QUORUM", "available", "Add copies", column_type="counter"),
    Case("serial", {"dc1": 1, "dc2": 1}, "QUORUM SERIAL", "available", "Add copies"),
    Case("reads_all", {"dc1": 3}, "ONE ALL", "available", QUORUMS),
    Case("writes_all", {"dc1": 3}, "ALL ONE", "available", QUORUMS),
    Case("small_dc", {"dc1": 3, "dc2": 2}, "LOCAL_QUORUM LOCAL_QUORUM", "available", "Add copies"),
    Case("worldwide", {"dc1": 3, "dc2": 3}, "LOCAL_QUORUM LOCAL_QUORUM", "monotonic", QUORUMS),
    Case("each", {"dc1": 3, "dc2": 3}, "LOCAL_QUORUM LOCAL_QUORUM", "fresh", "Write at EACH_QUORUM"),
    Case(
        "with_view",
        {"dc1": 3},
        "ONE ONE",
        "monotonic",
        f"{QUORUMS} · Turn on read repair",
        options="read_repair = 'NONE'",
        statement=VIEW,
    ),
    Case(
        "grace", {"dc1": 3}, "QUORUM QUORUM", "deleted", "Keep tombstones for 10 days", options="gc_grace_seconds = 0"
    ),
]


@pytest.fixture(scope="module")
def ring(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Ring]:
    timeouts = {f"{kind}request_timeout": "60s" for kind in ("", "read_", "write_", "counter_write_")}
    with Ring(
        tmp_path_factory.mktemp("cassandra"),
        PLACES,
        num_tokens=4,
        hinted_handoff_enabled=False,
        materialized_views_enabled=True,
        # A busy machine mustn't look like a failure.
        phi_convict_threshold=16,
        cas_contention_timeout="60s",
        **timeouts,
    ) as ring:
        ring.start()
        yield ring


def paste(ring: Ring, subject: str) -> str:
    node = ring.running[0]
    return "\n\n".join([*(row.create_statement for row in node.cql(f"DESCRIBE {subject}")), node.nodetool("status")])


class Application:
    """The clients of a keyspace, and the values that they have seen OK for. None means deleted."""

    def __init__(self, ring: Ring, case: Case) -> None:
        self.ring = ring
        self.case = case
        self.table = f'{case.name}."Rows"'
        self.levels = dict(zip(("write_level", "read_level"), case.levels.split(), strict=True))
        self.values: dict[int, int | None] = {}

        if isinstance(case.copies, int):
            replication = {"class": "SimpleStrategy", "replication_factor": case.copies}
        else:
            replication = {"class": "NetworkTopologyStrategy", **case.copies}
        ring.change_schema(f"CREATE KEYSPACE {case.name} WITH replication = {replication}")
        ring.change_schema(f"CREATE TABLE {self.table} (k int PRIMARY KEY, v {case.column_type}) WITH {case.options}")
        if case.statement:
            ring.change_schema(case.statement.format(name=case.name))

    def coordinators(self) -> list[Node]:
        return [node for node in self.ring.running if node.datacenter == "dc1"]

    def assess(self) -> qs.Assessment:
        return qs.assess(paste(self.ring, f"KEYSPACE {self.case.name}"), datacenter="dc1", **self.levels)

    def procedure(self) -> PrintedProcedure:
        answer = self.assess()
        procedure = PrintedProcedure(
            answer, next(row.procedure for row in answer.promises if row.name == self.case.row)
        )
        assert procedure.title == self.case.title
        return procedure

    def write(self, keys: Iterable[int]) -> list[int]:
        """Increase the values of these keys, and return those that were unavailable."""
        from cassandra import Unavailable

        unavailable = []
        for key, node in zip(keys, cycle(self.coordinators())):
            value = (self.values.get(key) or 0) + 1
            term = "v + 1" if self.case.column_type == "counter" else value
            try:
                node.cql(f"UPDATE {self.table} SET v = {term} WHERE k = {key}", self.levels["write_level"])
                self.values[key] = value
            except Unavailable:
                unavailable.append(key)
        return unavailable

    def delete(self, keys: Iterable[int]) -> None:
        for key in keys:
            self.coordinators()[0].cql(f"DELETE FROM {self.table} WHERE k = {key}", self.levels["write_level"])
            self.values[key] = None

    def check_reads(self, keys: Sequence[int], nodes: list[Node], level: str | None = None) -> None:
        level = level or self.levels["read_level"]
        # Paxos only reads one key at a time.
        queries = len(keys) if level == "SERIAL" else len(nodes)
        found: dict[int, int] = {}
        for number, node in zip(range(queries), cycle(nodes)):
            share = ", ".join(map(str, keys[number::queries]))
            found.update(node.cql(f"SELECT k, v FROM {self.table} WHERE k IN ({share})", level))
        wrong = [key for key in keys if found.get(key) != self.values[key]]
        assert not wrong, f"{self.case.name}: {len(wrong)} wrong reads at {level}"

    def check_copies(self, keys: range) -> None:
        """Read single copies through every node, which repairs nothing."""
        for node in self.ring.running:
            self.check_reads(keys, [node], "ONE")

    def follow(self, procedure: PrintedProcedure) -> None:
        print(f"{self.case.name}: {procedure.text}")
        for number, step in enumerate(procedure.steps):
            self.do(step)
            assert not self.write(WATCHED[number::20])
            if not procedure.admits_stale_reads:
                self.check_reads(WATCHED, self.coordinators())
        self.check_reads(WATCHED, self.coordinators())
        if any("nodetool repair" in command for command in procedure.commands):
            self.check_copies(UNWATCHED)

    def do(self, step: PrintedStep) -> None:
        named = [node for node in self.ring.nodes if node.address in step.addresses]
        any_node = self.ring.running[-1]
        if step.levels:
            self.levels |= step.levels
        elif step.text.startswith("Start Cassandra"):
            for node in named:
                if not node.is_running:
                    self.ring.start(node)
        elif "in cqlsh" in step.text:
            for statement in step.commands:
                any_node.cql(statement)
        elif "every node as UN" in step.text:
            assert eventually(lambda: any_node.ask(*step.commands).count("\nUN ") == len(PLACES))
        elif "one schema version" in step.text:
            assert eventually(lambda: len(re.findall(r"[0-9a-f-]{36}: \[", any_node.ask(*step.commands))) == 1)
        else:
            assert named, step
            for node in named:
                node.ask(*step.commands)


def test_each_procedure_keeps_every_row_and_its_promise(ring: Ring) -> None:
    n1, n2, n3, n4, n5, *_ = ring.nodes
    applications = {case.name: Application(ring, case) for case in WHILE_DOWN + AFTER_OUTAGE}
    for application in applications.values():
        assert not application.write([*WATCHED, *UNWATCHED])
    ring.stop(n3)
    for application in applications.values():
        application.write([*WATCHED, *UNWATCHED])

    for cases in (WHILE_DOWN, AFTER_OUTAGE):
        procedures = {case.name: applications[case.name].procedure() for case in cases}
        for name, procedure in procedures.items():
            applications[name].follow(procedure)

    survivors: dict[str, list[Application]] = {"node": [], "zone": []}
    for name, application in applications.items():
        answer = application.assess()
        row = next(row for row in answer.promises if row.name == application.case.row)
        assert row.holds == "yes" or name in ("only_copy", "grace"), answer
        for failure in answer.failures:
            if failure.kind in survivors and failure.reads == failure.writes == "yes":
                survivors[failure.kind].append(application)
    assert len(survivors["node"]) == len(applications) - len(["only_copy"])
    assert survivors["zone"]

    for number, (kind, nodes) in enumerate([("node", [n4]), ("node", [n5]), ("zone", [n1, n2])]):
        ring.stop(*nodes)
        # Without the longer grace period, the compaction would purge these tombstones.
        applications["grace"].delete(UNWATCHED[number::10])
        for application in survivors[kind]:
            application.check_reads(UNWATCHED, application.coordinators())
            assert not application.write(WATCHED[::4])
        in_dc2 = [node for node in ring.running if node.datacenter == "dc2"]
        for name in ("small_dc", "each", "worldwide"):
            applications[name].check_reads(UNWATCHED, in_dc2)
        for node in ring.running:
            node.nodetool("flush", "grace")
            node.nodetool("compact", "grace")
        ring.start()

    for application in applications.values():
        application.check_reads([*WATCHED, *UNWATCHED], ring.running, "ALL")
    # Only read repair can have delivered the writes from the last outage.
    applications["with_view"].check_copies(WATCHED)


def test_a_full_schema_with_100_tables_is_read(ring: Ring) -> None:
    # Every node would work on every table.
    ring.stop(*ring.running[1:])
    ring.change_schema("""CREATE KEYSPACE "App" WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}""")
    columns = ", ".join(f"some_column_{number} text" for number in range(20))
    for number in range(100):
        options = f"gc_grace_seconds = {1000 - number}"
        ring.change_schema(f'CREATE TABLE "App".table_{number} (k int PRIMARY KEY, {columns}) WITH {options}')
    text = paste(ring, "FULL SCHEMA")
    report = str(qs.assess(text))
    assert "table_99 (gc_grace_seconds = 901)" in report
    assert "(+80)" in report
    assert "logins may already fail" in report
