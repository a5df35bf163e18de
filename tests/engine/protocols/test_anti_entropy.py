"""What two nodes exchange in a gossip round."""

from typing import Any

from engine.model.commands import Crash, Gossip, Restart
from engine.model.values import Version
from engine.protocols.quorum.merkle import Tree, children, leaf
from engine.protocols.quorum.messages import GossipDelta, GossipDigest, GossipPush, MerkleDiffers
from tests.support.traces import APPLE, KEY, PEAR, TracedCluster, arrives, record, stored


def diverged(**settings: Any) -> TracedCluster:
    """Return two nodes. n1 is ahead for the key a, n2 is ahead for b, and they agree on c."""
    cluster = TracedCluster(nodes=2, **settings).run(stored("n1 n2", APPLE, key="a"), stored("n1 n2", APPLE, key="c"))
    return cluster.run(stored("n1", PEAR, key="a"), stored("n2", PEAR, key="b"))


def test_a_pull_fetches_what_is_missing_here() -> None:
    cluster = diverged()
    assert cluster.trace(Gossip("n1"), 5) == [
        "0 gossip_asks node=n1 peer=n2",
        "0 n1 > n2: gossip_digest versions=a:2.Z;c:1.Z pull",
        "1 n2 > n1: gossip_delta missed=b:pear@2",
        "2 record n1/b: pear@2",
        "2 gossip_pulled node=n1 peer=n2 records=1",
    ]
    assert cluster.trace(Gossip("n1"), 5, only="gossip_same gossip_pulled") == ["2 gossip_same node=n1 peer=n2"]


def test_a_push_sends_what_is_missing_there() -> None:
    cluster = diverged(gossip_mode="push")
    assert cluster.trace(Gossip("n1"), 5) == [
        "0 gossip_asks node=n1 peer=n2",
        "0 n1 > n2: gossip_digest versions=a:2.Z;c:1.Z push",
        "1 n2 > n1: gossip_delta requested=a",
        "2 gossip_pushes node=n1 peer=n2 records=1",
        "2 n1 > n2: gossip_push missed=a:pear@2",
        "3 record n2/a: pear@2",
        "3 gossip_received node=n2 peer=n1 records=1",
    ]


def test_push_and_pull_do_both_in_one_round() -> None:
    cluster = diverged(gossip_mode="push_pull")
    assert cluster.trace(Gossip("n1"), 5, only="gossip_pulled gossip_received record") == [
        "2 record n1/b: pear@2",
        "2 gossip_pulled node=n1 peer=n2 records=1",
        "3 record n2/a: pear@2",
        "3 gossip_received node=n2 peer=n1 records=1",
    ]


def test_a_push_that_brings_nothing_new_is_not_reported() -> None:
    assert diverged().trace(arrives("n2", "n1", GossipPush(missed={"a": (APPLE,)}))) == []


def test_a_requested_key_that_is_gone_is_not_pushed() -> None:
    assert diverged().trace(arrives("n2", "n1", GossipDelta(missed={}, requested=("b",))), only="gossip_push") == []


def test_with_vectors_any_unknown_dot_is_worth_sending() -> None:
    siblings = record("apple", 1, context=()), record("pear", 2, context=())
    cluster = TracedCluster(nodes=2, versions="vector").run(stored("n1", siblings[1]), stored("n2", *siblings))
    assert cluster.trace(Gossip("n1"), 5, Gossip("n1"), 5, only="gossip_delta") == [
        "1 n2 > n1: gossip_delta missed=f:apple@1,pear@2",
        "6 n2 > n1: gossip_delta",
    ]


def test_nodes_only_compare_the_keys_that_belong_to_both() -> None:
    cluster = TracedCluster(nodes=2, n=1).run(stored("n1 n2", APPLE))
    assert cluster.trace(Gossip(), only="gossip_digest") == [
        "0 n1 > n2: gossip_digest pull",
        "0 n2 > n1: gossip_digest pull",
    ]
    assert cluster.trace(arrives("n1", "n2", GossipDigest(versions={KEY: (PEAR.version,)}, pull=True, push=True))) == [
        "0 n2 > n1: gossip_delta"
    ]


def test_merkle_trees_narrow_the_digest_to_the_leaves_that_differ() -> None:
    cluster = diverged(gossip_digest="merkle", gossip_mode="push_pull")
    assert cluster.trace(Gossip("n1"), 15, only="merkle_hashes merkle_differs gossip_digest record") == [
        "0 n1 > n2: merkle_hashes",
        "1 n2 > n1: merkle_differs nodes=0",
        "2 n1 > n2: merkle_hashes level=1",
        "3 n2 > n1: merkle_differs level=1 nodes=1,7",
        "4 n1 > n2: merkle_hashes level=2",
        "5 n2 > n1: merkle_differs level=2 nodes=30,122",
        "6 n1 > n2: merkle_hashes level=3",
        "7 n2 > n1: merkle_differs level=3 nodes=481,1957",
        "8 n1 > n2: gossip_digest versions=a:2.Z pull push buckets=481,1957",
        "10 record n1/b: pear@2",
        "11 record n2/a: pear@2",
    ]
    assert cluster.trace(Gossip("n1"), 15, only="merkle_differs gossip_digest gossip_same") == [
        "1 n2 > n1: merkle_differs",
        "2 gossip_same node=n1 peer=n2",
    ]


def test_a_reply_is_ignored_after_its_round_or_a_crash() -> None:
    late_reply = arrives("n2", "n1", MerkleDiffers(level=0, nodes=(0,)))
    assert diverged().run(Gossip("n1"), 5).trace(late_reply) == []
    assert diverged().run(Gossip("n1"), Crash("n1"), Restart("n1")).trace(late_reply) == []


def test_a_node_is_alone_once_every_peer_has_refused_in_this_round() -> None:
    cluster = diverged().run(Crash("n2"), Gossip("n1"), Gossip("n1"))
    assert cluster.trace(5, only="gossip_refused gossip_alone") == [
        "2 gossip_refused node=n1 peer=n2",
        "2 gossip_alone node=n1",
    ]


def test_the_fanout_is_the_number_of_peers_as_far_as_there_are_any() -> None:
    for fanout, peers in ((1, 1), (2, 2), (5, 3)):
        notes = TracedCluster(nodes=4, gossip_fanout=fanout).trace(Gossip("n1"), only="gossip_asks gossip_alone")
        assert len(set(notes)) == len(notes) == peers


def test_an_inspection_shows_the_path_from_the_root_to_each_key() -> None:
    inspection = TracedCluster().run(stored("n1", APPLE)).sim.inspect("n1")
    assert inspection.merkle_root == "49fedfd717d5"
    assert [(shown.leaf, shown.hash, shown.keys) for shown in inspection.merkle_leaves] == [
        (2137, "49fedfd717d5", ("f",))
    ]
    assert inspection.merkle_branches == {"8": "49fedfd717d5", "85": "49fedfd717d5", "859": "49fedfd717d5"}


def test_a_hash_covers_the_whole_version_of_every_key_below_it() -> None:
    def root(**versions: Version) -> int:
        return Tree({key: (version,) for key, version in versions.items()}).hashes(0, [0])[0]

    first = Version(1, "A")
    assert len({root(a=version) for version in (first, Version(2, "A"), Version(1, "B"), Version(1, "A", (1,)))}) == 4
    assert root(a=first, b=first) == root(a=first) ^ root(b=first)
    assert root() == 0
    assert children([2]) == list(range(32, 48))


def test_a_reply_only_covers_the_leaves_that_were_asked_about() -> None:
    digest = GossipDigest(versions={}, pull=True, push=False, buckets=(leaf("b"),))
    assert diverged().trace(arrives("n1", "n2", digest)) == ["0 n2 > n1: gossip_delta missed=b:pear@2"]


def test_with_vectors_each_side_gets_a_key_that_it_has_never_had() -> None:
    apple = record("apple", 1, context=())
    cluster = TracedCluster(nodes=2, versions="vector", gossip_mode="push_pull").run(
        stored("n1", apple, key="a"), stored("n2", apple, key="b")
    )
    assert cluster.trace(Gossip("n1"), 5, only="record") == [
        "2 record n1/b: apple@1",
        "3 record n2/a: apple@1",
    ]
