"""An acknowledgment says whether its node has stored a write, or kept its own record."""

from typing import Any

import pytest

from engine.model.changes import Kept, MessageState
from engine.model.commands import CompareAndSet, Crash, Duplicate, Hold, Read, Release, Restart, Write
from tests.support.checked_run import CheckedRun


def messages(run: CheckedRun) -> dict[str, MessageState]:
    """Return the messages that have changed since the last call."""
    return {change.id: change.fields for change in run.cluster.drain() if type(change.fields) is MessageState}


def in_flight(run: CheckedRun, kind: str, target: str) -> str:
    """Run until there's such a message, and return its ID."""
    simulation = run.cluster.simulation
    while True:
        for name, message in run.all("message").items():
            if (message.type, message.target) == (kind, target):
                return name
        assert simulation.step()


def summary(kept: Any) -> tuple[list[str], str | None] | None:
    if not isinstance(kept, Kept):
        return None
    return [winner.value for winner in kept.winners], kept.loser and kept.loser.value


def after_release(run: CheckedRun, message: str, kind: str) -> list[object]:
    messages(run)
    return [summary(ack.kept) for ack in messages(run.do(Release(message))).values() if ack.type == kind]


@pytest.mark.parametrize(
    ("settings", "request_type", "ack_type"),
    [
        ({"strategy": "client"}, "put_request", "put_ack"),
        ({"strategy": "client", "versions": "vector"}, "put_request", "put_ack"),
        ({"strategy": "coordinator"}, "put_request", "put_ack"),
        ({"strategy": "cassandra", "versions": "clock"}, "put_request", "put_ack"),
        ({"strategy": "leader"}, "append", "append_reply"),
    ],
)
def test_a_late_write_loses(settings: dict[str, Any], request_type: str, ack_type: str) -> None:
    via = None if settings["strategy"] in ("client", "leader") else "n1"
    run = CheckedRun(**settings).do(Write("A", "x", "apple", via=via), wait_us=0)
    late = in_flight(run, request_type, "n3")
    run.do(Hold(late), Read("B", "x"), Write("B", "x", "berry", via=via))
    assert [ack for ack in messages(run).values() if ack.type == ack_type and summary(ack.kept)] == []
    assert after_release(run, late, ack_type) == [(["berry"], "apple")]


def test_a_concurrent_write_is_stored_as_a_sibling() -> None:
    run = CheckedRun(versions="vector").do(Write("A", "x", "apple"), wait_us=0)
    late = in_flight(run, "put_request", "n3")
    run.do(Hold(late), Write("B", "x", "berry"))
    assert after_release(run, late, "put_ack") == [None]


def test_a_copy_of_a_write_has_no_loser() -> None:
    run = CheckedRun().do(Write("A", "x", "apple"), wait_us=0)
    run.do(Duplicate(in_flight(run, "put_request", "n3")))
    acks = [ack for ack in messages(run).values() if (ack.type, ack.source) == ("put_ack", "n3")]
    assert [summary(ack.kept) for ack in acks] == [None, (["apple"], None)]
    assert acks[0].bytes == acks[1].bytes


def test_a_late_repair_loses() -> None:
    run = CheckedRun(read_repair="async").do(Crash("n3"), Write("A", "x", "apple"), Restart("n3"))
    late = in_flight(run.do(Read("B", "x"), wait_us=0), "repair_request", "n3")
    run.do(Hold(late), Write("A", "x", "berry"))
    assert after_release(run, late, "repair_ack") == [(["berry"], "apple")]


def test_a_late_hint_loses() -> None:
    run = CheckedRun(strategy="cassandra", versions="clock", hint_window_us=10**9)
    run.do(Crash("n3"), Write("A", "x", "apple", via="n1")).do(Restart("n3"), wait_us=0)
    late = in_flight(run, "handoff", "n3")
    run.do(Hold(late), wait_us=0).do(Write("A", "x", "berry", via="n1"))
    assert after_release(run, late, "handoff_ack") == [(["berry"], "apple")]


def test_a_late_commit_loses() -> None:
    run = CheckedRun(strategy="cassandra", versions="clock")
    late = in_flight(run.do(CompareAndSet("A", "x", "apple", via="n1"), wait_us=0), "commit", "n3")
    run.do(Hold(late), Write("B", "x", "berry", via="n1"))
    assert after_release(run, late, "commit_ack") == [(["berry"], "apple")]
