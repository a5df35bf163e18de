"""What the engine reports about a write: what was counted, and what kept nodes from answering."""

from typing import Any

import pytest

from engine.model.changes import WriteQuorum, WriteReportState
from engine.model.commands import CompareAndSet, Crash, Freeze, Heal, Link, Partition, Read, Restart, Slow, Write
from engine.model.units import MS, SECOND
from tests.support.checked_run import CheckedRun

APPLE = Write("A", "x", "apple")
CASSANDRA: dict[str, Any] = {"strategy": "cassandra", "versions": "clock"}


def report_of(run: CheckedRun) -> WriteReportState:
    list(run.cluster.advance(run.cluster.simulation.now_us + 10 * SECOND))
    (report,) = run.all("write_report").values()
    return report


def test_acknowledgments_after_the_outcome_do_not_count_even_in_the_same_moment() -> None:
    run = CheckedRun().do(APPLE, Read("B", "x"))
    assert report_of(run) == WriteReportState(WriteQuorum("acks", ("n1", "n2"), 2, 2), "A", {})


def test_each_node_that_did_not_answer_has_its_cause() -> None:
    run = CheckedRun(nodes=5, n=5, w=3, timeout_us=10 * MS)
    run.do(Crash("n2"), Freeze("n3"), Link("n4", "A", cut=True), Slow("n5", 100), APPLE)
    hindrances = {"n2": "down", "n3": "frozen", "n4": "cut", "n5": "silent"}
    assert report_of(run) == WriteReportState(WriteQuorum("acks", ("n1",), 1, 3), "A", hindrances)


def test_a_fault_counts_if_it_has_ended_during_the_write() -> None:
    run = CheckedRun(w=3).do(APPLE, Partition((("A", "n1", "n2"), ("n3",))), wait_us=MS // 2)
    assert report_of(run.do(Heal())).hindrances == {"n3": "cut"}


def test_a_fault_does_not_count_if_it_has_ended_as_the_write_began() -> None:
    run = CheckedRun().do(Crash("n3"), APPLE, Restart("n3"), wait_us=0)
    assert report_of(run).hindrances == {}


def test_a_write_can_fail_before_it_has_a_version() -> None:
    run = CheckedRun(versions="ask").do(Crash("n2"), Crash("n3"), APPLE)
    assert report_of(run).quorum == WriteQuorum("versions", (), 1, 2)


def test_a_coordinator_is_the_sender_unless_the_client_has_heard_nothing() -> None:
    via_n1 = Write("A", "x", "apple", via="n1")
    report = report_of(CheckedRun(strategy="coordinator").do(Link("n1", "n3", cut=True), via_n1))
    assert (report.sender, report.hindrances) == ("n1", {"n3": "cut"})
    report = report_of(CheckedRun(strategy="coordinator").do(Link("n1", "A", cut=True), via_n1))
    assert (report.sender, report.hindrances, report.quorum.have) == ("A", {"n1": "cut"}, 2)


@pytest.mark.parametrize(("level", "counted"), [("ANY", "hint"), ("ONE", "acks"), ("ALL", None)])
def test_a_level_decides_what_is_counted(level: str, counted: str | None) -> None:
    quorum = report_of(CheckedRun(**CASSANDRA, write_level=level).do(Crash("n3"), APPLE)).quorum
    assert (quorum and quorum.counted) == counted


def test_a_compare_and_set_only_has_a_report_if_it_writes() -> None:
    run = CheckedRun(**CASSANDRA).do(CompareAndSet("A", "x", "apple", None), CompareAndSet("A", "x", "fig", None))
    assert list(run.all("write_report")) == ["op1"]
