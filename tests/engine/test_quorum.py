"""Quorum writes and reads. Nodes only communicate by messages."""

import pytest

from engine.model.commands import Configure, Crash, Gossip, Read, Restart, Write
from engine.model.outcomes import Refused
from tests.support.engine import Story


def test_a_write_is_ok_after_w_acks_and_later_ones_still_arrive(story: Story) -> None:
    story.do(Write("A", "x", "apple"))
    story.wait(1)
    assert story.versions() == [1] * 5
    assert story.state("operation", "op1").outcome == "pending"
    story.wait(1)
    assert story.notes() == [
        (0, "write_begins"),
        (2, "ack"),
        (2, "ack"),
        (2, "ack"),
        (2, "write_ok"),
        (2, "late_ack"),
        (2, "late_ack"),
    ]
    assert story.state("operation", "op1").responded_us == 2000


def test_a_read_returns_the_highest_version_and_its_node(story: Story) -> None:
    story.do(Write("A", "x", "apple"))
    story.wait(5)
    story.do(Crash("n1"), Crash("n2"), Write("A", "x", "pear"))
    story.wait(5)
    story.do(Restart("n1"), Restart("n2"), Crash("n3"), Crash("n4"), Read("B", "x"))
    story.wait(5)
    read = story.state("operation", "op3")
    assert (read.outcome, read.value, read.winner, read.write) == ("ok", "pear", "n5", "op2")
    assert sorted((a.node, a.reply_kind) for a in read.answers) == [
        ("n1", "value"),
        ("n2", "value"),
        ("n3", "refused"),
        ("n4", "refused"),
        ("n5", "value"),
    ]


def test_with_three_nodes_down_a_write_fails_but_two_copies_exist(story: Story) -> None:
    story.do(Crash("n1"), Crash("n2"), Crash("n3"), Write("A", "x", "plum"))
    story.wait(1.5)
    assert story.state("operation", "op1").outcome == "pending", "the outcome is open until the refusals arrive"
    story.wait(1)
    write = story.state("operation", "op1")
    assert (write.outcome, write.code) == ("fail", "quorum_impossible")
    assert story.versions() == [0, 0, 0, 1, 1]
    story.do(Restart("n1"), Restart("n2"), Restart("n3"))
    for _ in range(20):
        story.do(Gossip())
        story.wait(2)
    assert story.versions() == [1] * 5, "the value of a failed write surfaces"


def test_a_message_to_a_node_that_crashes_is_refused(story: Story) -> None:
    story.do(Write("A", "x", "apple"))
    story.wait(0.5)
    story.do(Crash("n1"))
    story.wait(0.5)
    assert story.versions() == [0, 1, 1, 1, 1]
    story.wait(1)
    answers = {a.node: a.reply_kind for a in story.state("operation", "op1").answers}
    assert answers["n1"] == "refused"


def test_an_ack_arrives_even_if_its_sender_crashes(story: Story) -> None:
    story.do(Write("A", "x", "apple"))
    story.wait(1.5)
    story.do(*(Crash(f"n{place}") for place in range(1, 6)))
    story.wait(1)
    assert story.state("operation", "op1").outcome == "ok"


def test_a_write_without_a_quorum_times_out(story: Story) -> None:
    story.do(Configure(timeout_us=1500), Write("A", "x", "apple"))
    story.wait(1.5)
    write = story.state("operation", "op1")
    assert (write.outcome, write.code, write.responded_us) == ("fail", "timeout", 1500)
    assert story.versions() == [1] * 5
    story.wait(1)
    assert story.state("operation", "op1").outcome == "fail", "late acknowledgments do not change the outcome"
    assert len(story.state("operation", "op1").answers) == 5


def test_a_key_is_on_n_nodes(story: Story) -> None:
    story.do(Configure(n=3, w=2, r=2), Write("A", "x", "apple"))
    story.wait(5)
    assert sorted(story.versions()) == [0, 0, 1, 1, 1]
    assert len(story.state("operation", "op1").asked) == 3


def test_overlap_follows_from_w_r_and_n(story: Story) -> None:
    assert story.state("cluster", "cluster").overlap
    story.do(Configure(w=2))
    assert not story.state("cluster", "cluster").overlap
    story.do(Configure(n=3, w=2, r=2))
    assert story.state("cluster", "cluster").overlap


def test_writers_share_one_counter(story: Story) -> None:
    story.do(Write("A", "x", "apple"))
    story.wait(5)
    story.do(Write("A", "x", "pear"))
    story.wait(5)
    story.do(Write("B", "x", "plum"))
    story.wait(10)
    write = story.state("operation", "op3")
    assert (write.outcome, write.round, write.version.counter) == ("ok", 1, 3)
    assert story.versions() == [3] * 5
    story.do(Write("A", "x", "fig"))
    story.wait(10)
    assert story.versions() == [4] * 5


def test_two_concurrent_writers_both_finish_with_different_versions(story: Story) -> None:
    story.do(Write("A", "x", "apple"), Write("B", "x", "pear"))
    story.wait(50)
    first, other = story.state("operation", "op1"), story.state("operation", "op2")
    assert {first.outcome, other.outcome} == {"ok"}
    assert first.version.counter != other.version.counter
    assert story.versions() == [max(first.version.counter, other.version.counter)] * 5


def test_a_client_can_have_twenty_pending_operations(story: Story) -> None:

    for _ in range(20):
        story.do(Read("A", "x"))
    with pytest.raises(Refused, match="too_many_pending"):
        story.do(Read("A", "x"))
    story.do(Read("B", "x"))
    story.wait(5)
    story.do(Read("A", "x"))
