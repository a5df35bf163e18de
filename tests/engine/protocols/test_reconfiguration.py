"""Promotions and changes of members with a single leader."""

from typing import Any

from engine.cluster import Placement
from engine.model.commands import AddNode, Configure, Crash, Promote, RemoveNode, Wipe
from engine.model.units import SECOND
from engine.protocols.leader.log import Append, Ballot
from engine.protocols.leader.log_replication import ElectionDue
from engine.protocols.leader.reconfiguration import Confirmations
from tests.support.traces import TracedCluster, arrives, due, lose, release, write


def with_data(**settings: Any) -> TracedCluster:
    return TracedCluster(strategy="leader", **settings).run(write("apple"), 5)


def suffice(followers: str, before: int, after: int, w: int = 1, epoch: int = 1) -> bool:
    """Return True if n1 and these followers can finish the change between two numbers of nodes."""
    nodes = ("n1", "n2", "n3", "n4", "n5")
    confirmations = Confirmations("n1", epoch)
    for node in followers.split():
        confirmations.add(node, epoch)
    confirmations.add("n3", epoch - 1)  # This one is about an earlier change.
    return confirmations.suffice(
        Placement(nodes[:before], 1, before, w, 1), Placement(nodes[:after], 1, after, w, 1, epoch=1)
    )


def test_a_change_needs_both_majorities_w_copies_and_the_new_node() -> None:
    assert suffice("n2 n4", before=3, after=4)
    assert not suffice("n2 n4", before=3, after=4, w=4)
    assert not suffice("n2 n4", before=3, after=4, epoch=2)
    assert not suffice("n2 n3", before=3, after=4)
    assert not suffice("n2", before=4, after=3)
    assert not suffice("n2 n5", before=5, after=4)


def test_the_leader_asks_for_confirmations_until_a_node_has_joined() -> None:
    cluster = with_data(nodes=1, w=1).run(lose("append", "n2"), lose("catch_up", "n1"))
    assert cluster.trace(AddNode(), 150, Configure(retries=1), release, 60, only="append node_joined") == [
        "0 n1 > n2: append ballot=1.n1 entries=apple@1 epoch=1",
        "100 n1 > n2: append ballot=1.n1 index=1 after=1.n1 epoch=1",
        "200 n1 > n2: append ballot=1.n1 index=1 after=1.n1 epoch=1",
        "202 n1 > n2: append ballot=1.n1 entries=apple@1 epoch=1",
        "204 node_joined node=n2 records=1",
    ]
    assert cluster.timers("n1") == cluster.timers("n2") == []


def test_a_new_leader_collects_its_own_confirmations() -> None:
    cluster = with_data().run(lose("append", "n4"), AddNode(), 5, Promote("n2"), 5)
    assert (cluster.timers("n1"), cluster.timers("n2")) == ([], [(95, "ConfirmationDue")])
    assert cluster.run(Promote("n1"), 5).timers("n1") == [(95, "ConfirmationDue")]
    assert cluster.trace(release, 110, only="node_joined") == ["99 node_joined node=n4 records=1"]


def test_a_follower_leaves_after_the_others_have_confirmed() -> None:
    cluster = with_data()
    assert cluster.trace(RemoveNode("n3"), 5, only="follower_leaves node_gone") == [
        "0 follower_leaves node=n3",
        "2 node_gone node=n3",
    ]


def test_an_own_w_is_at_most_the_number_of_members_before_or_after_a_change() -> None:
    cluster = with_data().run(AddNode())
    assert cluster.trace(write("pear", w=4), 10, only="outcome") == ["4 outcome op2: quorum_reached pear"]


def test_members_change_one_at_a_time_but_a_join_can_be_undone() -> None:
    cluster = with_data().run(AddNode())
    assert cluster.refusal(RemoveNode("n3")) == ("members_changing", None, {"node": "n4"})
    assert cluster.refusal(Promote("n4")) == ("joining", "node", {"node": "n4"})
    assert cluster.run(RemoveNode("n4"), RemoveNode("n3")).refusal(AddNode()) == (
        "members_changing",
        None,
        {"node": "n3"},
    )
    assert cluster.refusal(Promote("n3")) == ("leaving", "node", {"node": "n3"})
    assert with_data(w=1).run(RemoveNode("n3")).refusal(RemoveNode("n3")) == ("leaving", "node", {"node": "n3"})


def test_members_only_change_with_a_leader_and_a_majority() -> None:
    assert with_data().run(Crash("n2")).refusal(AddNode()) is None
    assert with_data().run(Crash("n2"), Crash("n3")).refusal(AddNode()) == (
        "no_majority",
        None,
        {"needed": 2, "nodes": 3},
    )
    assert with_data().run(Crash("n1")).refusal(AddNode()) == ("no_working_leader", None, {})
    assert with_data(nodes=1).run(Wipe("n1")).refusal(AddNode()) == ("no_working_leader", None, {})


def test_neither_an_old_nor_the_newest_leader_can_be_removed() -> None:
    cluster = with_data().run(Promote("n2"), Crash("n2"))
    for node in ("n1", "n2"):
        assert cluster.refusal(RemoveNode(node)) == ("leads", "node", {"node": node})
    assert cluster.refusal(Promote("n1")) == ("already_leader", "node", {"node": "n1"})


def test_an_undecided_election_does_not_replace_the_leader() -> None:
    cluster = with_data(failover_us=SECOND).run(lose("vote_request", "n1"), due("n2", ElectionDue()), 1)
    assert cluster.refusal(AddNode()) is None


def test_a_node_without_its_log_is_only_promoted_if_no_other_has_one() -> None:
    cluster = with_data().run(Wipe("n1"))
    assert cluster.refusal(Promote("n1")) == ("lost_its_log", "node", {"node": "n1", "nodes": "n2, n3"})
    assert cluster.trace(Wipe("n2"), Wipe("n3"), Promote("n1"), write("pear"), 5, only="leads outcome") == [
        "0 leads node=n1 term=2 entries=0",
        "4 outcome op2: quorum_reached pear",
    ]
    assert not cluster.actor("n1").storage.has_lost_log
    assert TracedCluster(strategy="leader").run(Wipe("n1")).refusal(Promote("n1")) is None


def test_a_leaving_or_joining_node_is_only_promoted_if_it_has_the_last_log() -> None:
    cluster = with_data().run(RemoveNode("n3"), Wipe("n1"))
    assert cluster.refusal(Promote("n3")) is not None
    assert cluster.run(Wipe("n2")).refusal(Promote("n3")) is None
    assert with_data(nodes=1).run(AddNode(), Wipe("n1")).refusal(Promote("n2")) == ("joining", "node", {"node": "n2"})


def test_a_node_joins_an_empty_cluster_immediately_unless_the_leader_has_changed() -> None:
    assert TracedCluster(strategy="leader").run(AddNode()).state("node", "n4").status == "up"
    assert TracedCluster(strategy="leader").run(Promote("n2"), AddNode()).state("node", "n4").status == "joining"


def test_a_log_that_is_not_fully_back_does_not_stand_in_the_way_of_a_promotion() -> None:
    cluster = with_data(nodes=2).run(lose("catch_up", "n1"), Wipe("n2"), lose("append_reply", "n2"))
    entries = tuple(cluster.actor("n1").storage.log)
    for_old_disk = Append(ballot=entries[0].ballot, index=0, after=Ballot(0), entries=entries, disk=1, epoch=0)
    assert cluster.run(arrives("n1", "n2", for_old_disk), Wipe("n1")).refusal(Promote("n1")) is None


def test_an_undone_join_with_another_w_is_still_a_change_in_progress() -> None:
    cluster = with_data().run(AddNode(), Configure(w=3), RemoveNode("n4"))
    assert cluster.refusal(AddNode()) == ("members_changing", None, {"node": "n1"})


def test_a_new_change_replaces_the_timer_of_the_last_one() -> None:
    cluster = with_data().run(lose("append", "n4"), AddNode(), 5, Configure(w=3))
    assert cluster.timers("n1") == [(100, "ConfirmationDue")]
