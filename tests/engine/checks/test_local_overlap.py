"""Levels can make quorums overlap in one data center, or keep them in different ones."""

import pytest

from engine.checks.overlap import QuorumTracker
from engine.model.changes import OperationState, QuorumOverlap
from engine.model.commands import Read, Write
from engine.model.datacenters import lay_out
from tests.support.engine import story_of


@pytest.mark.parametrize(
    ("write_level", "read_level", "reads_via", "expected"),
    [
        ("LOCAL_QUORUM", "LOCAL_QUORUM", "n2", QuorumOverlap("local", (), 3, 2, 2, ("us",))),
        ("EACH_QUORUM", "LOCAL_QUORUM", "n4", QuorumOverlap("local", (), 3, 2, 2, ("eu",))),
        ("LOCAL_QUORUM", "EACH_QUORUM", "n4", QuorumOverlap("local", (), 3, 2, 2, ("us",))),
        ("LOCAL_QUORUM", "LOCAL_ONE", "n4", QuorumOverlap("apart", (), 6, 2, 1, ("us", "eu"))),
        ("LOCAL_QUORUM", "LOCAL_ONE", "n2", QuorumOverlap("too_small", (), 6, 2, 1)),
        ("LOCAL_QUORUM", "QUORUM", "n4", QuorumOverlap("too_small", (), 6, 2, 4)),
        ("QUORUM", "THREE", "n4", QuorumOverlap("sizes", (), 6, 4, 3)),
        ("ANY", "ALL", "n4", QuorumOverlap("any", (), 6, 1, 6)),
    ],
)
def test_why_quorums_overlap(write_level: str, read_level: str, reads_via: str, expected: QuorumOverlap) -> None:
    story = story_of(6, strategy="cassandra", datacenters=lay_out({"us": 3, "eu": 3}), far_us=1_000)
    story.play(Write("A", "x", "fig", via="n1", level=write_level), Read("B", "x", via=reads_via, level=read_level))
    tracker = QuorumTracker()
    counted = {}
    for change in story.sim.take_changes():
        tracker.observe(change)
        if isinstance(change.fields, OperationState):
            counted[change.fields.type] = tracker.counted(change.id)
    assert tracker.overlap(counted["write"], counted["read"], (), was_ok=True) == expected
