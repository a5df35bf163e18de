"""Moving records when replicas change."""

from typing import Any

from msgspec import structs

from engine.cluster import Placement
from engine.cluster.placement import token_of
from engine.model.commands import AddNode, Configure, Crash, Freeze, RemoveNode, Restart, Thaw, Wipe
from engine.model.datacenters import lay_out
from engine.model.operations import TOMBSTONE
from engine.model.units import MS
from engine.model.values import Record, Siblings
from engine.protocols.cassandra.streaming import strict_transfers
from engine.protocols.quorum.messages import GossipDelta, GossipPush, TransferAck
from engine.protocols.quorum.rebalancing import Rebalancing, Transfer, ranges, transfers
from tests.support.traces import (
    APPLE,
    KEY,
    MOVING_KEY,
    PEAR,
    StoryStep,
    TracedCluster,
    arrives,
    lose,
    record,
    stored,
    write,
)


def with_moving_key(**settings: Any) -> TracedCluster:
    return TracedCluster(**settings).run(write("apple", key=MOVING_KEY), 5)


def ring(nodes: int, n: int, r: int = 1) -> Placement:
    """Return a placement with one token for each node. Their order on the ring is n1, n4, n2, n3."""
    return Placement(tuple(f"n{number + 1}" for number in range(nodes)), vnodes=1, n=n, w=1, r=r)


def described(moves: tuple[Transfer, ...]) -> list[str]:
    return [
        f"{move.enough} of {','.join(move.receivers)} from {move.quorum} of {','.join(move.sources)}" for move in moves
    ]


def misplaced(*records: Record) -> StoryStep:
    """Give n3 records that belong to n1 and n2, if n is 2."""
    return arrives("A", "n3", GossipPush(missed={KEY: records}))


def confirms(node: str, confirmed: Record, epoch: int = 0) -> StoryStep:
    return arrives(node, "n3", TransferAck(versions={KEY: (confirmed.version,)}, moved=epoch))


def test_usually_only_a_new_replica_needs_data_from_a_read_quorum() -> None:
    assert described(transfers(ring(2, n=2), ring(3, n=2), lost=())) == [
        "1 of n3 from 1 of n2,n1",
        "1 of n3 from 1 of n1,n2",
    ]
    assert described(transfers(ring(3, n=2, r=2), ring(2, n=2, r=2), lost=("n3",))) == [
        "1 of n1 from 1 of n2",
        "1 of n2 from 1 of n1",
    ]


def test_all_replicas_need_the_data_if_a_read_could_miss_it_afterward() -> None:
    assert described(transfers(ring(2, n=2, r=2), ring(2, n=1), lost=())) == [
        "1 of n1 from 2 of n1,n2",
        "1 of n2 from 2 of n2,n1",
    ]
    assert described(transfers(ring(3, n=3, r=3), ring(3, n=1), lost=()))[:1] == ["1 of n1 from 3 of n1,n2,n3"]
    assert described(transfers(ring(3, n=2, r=2), ring(3, n=3), lost=()))[:1] == ["3 of n1,n2,n3 from 2 of n1,n2"]


def test_no_receiver_is_required_if_enough_copies_stay() -> None:
    assert described(transfers(ring(3, n=2), ring(3, n=3, r=3), lost=()))[:1] == ["0 of n3 from 1 of n1,n2"]


def test_with_levels_a_new_replica_needs_the_data_of_the_one_that_it_replaces() -> None:
    assert described(strict_transfers(ring(2, n=2), ring(3, n=2), lost=())) == [
        "1 of n3 from 1 of n1",
        "1 of n3 from 1 of n2",
    ]
    assert described(strict_transfers(ring(3, n=2), ring(2, n=2), lost=("n3",))) == [
        "1 of n1 from 1 of n2",
        "1 of n2 from 1 of n1",
    ]
    assert described(strict_transfers(ring(3, n=2), ring(3, n=3), lost=("n2",)))[:1] == ["3 of n1,n2,n3 from 1 of n1"]


def test_moving_a_copy_to_another_data_center_takes_all_old_replicas() -> None:
    old = structs.replace(ring(4, n=3), datacenters=lay_out({"east": 2, "west": 1}, nodes=(2, 2)))
    new = structs.replace(old, datacenters=lay_out({"east": 1, "west": 2}, nodes=(2, 2)))
    assert {(move.quorum, move.enough) for move in strict_transfers(old, new, lost=())} == {(3, 3)}


def test_one_walk_around_the_ring_finds_the_replicas_of_every_key() -> None:
    keys = sorted((f"k{number}" for number in range(500)), key=token_of)
    for placement in (ring(7, n=3), structs.replace(ring(7, n=4), vnodes=16)):
        assert list(placement.replicas_at([*map(token_of, keys)])) == [*map(placement.replicas, keys)]


def test_ranges_with_the_same_nodes_are_transferred_together() -> None:
    everywhere = structs.replace(ring(50, n=50), vnodes=40)
    assert len(list(ranges(everywhere, structs.replace(everywhere, n=49)))) <= 50


def test_a_new_node_fetches_its_data_and_then_the_old_replica_hands_it_over() -> None:
    cluster = with_moving_key()
    assert cluster.trace(
        AddNode(), 10, only="gossip_digest gossip_same node_joined moves gossip_push transfer_ack record"
    ) == [
        "0 n4 > n1 n2: gossip_digest pull change=1",
        "2 record n4/i: apple@1",
        "2 moves node=n2 target=n1 records=1",
        "2 n2 > n1: gossip_push missed=i:apple@1 moved=1",
        "2 moves node=n2 target=n3 records=1",
        "2 n2 > n3: gossip_push missed=i:apple@1 moved=1",
        "2 moves node=n2 target=n4 records=1",
        "2 n2 > n4: gossip_push missed=i:apple@1 moved=1",
        "2 node_joined node=n4 records=1",
        "3 n1 > n2: transfer_ack versions=i:1.A moved=1",
        "3 n3 > n2: transfer_ack versions=i:1.A moved=1",
        "3 n4 > n2: transfer_ack versions=i:1.A moved=1",
        "4 record n2/i: gone",
    ]
    assert cluster.timers("n2") == cluster.timers("n4") == []


def test_a_new_node_asks_all_sources_that_have_not_answered_in_time() -> None:
    cluster = with_moving_key().run(Crash("n1"), Crash("n2"))
    assert cluster.trace(AddNode(), 150, Restart("n1"), 60, only="gossip_digest node_joined") == [
        "0 n4 > n1 n2: gossip_digest pull change=1",
        "100 n4 > n1 n2 n3: gossip_digest pull change=1",
        "200 n4 > n1 n2: gossip_digest versions=i:1.A pull change=1",
        "202 node_joined node=n4 records=1",
    ]


def test_a_new_node_starts_over_after_a_crash() -> None:
    cluster = with_moving_key().run(AddNode(), Crash("n4"), 10, Restart("n4"))
    assert cluster.timers("n4") == [(100, "MoveDue")]
    assert cluster.trace(5, only="node_joined") == ["2 node_joined node=n4 records=1"]


def test_an_answer_for_another_change_does_not_count() -> None:
    cluster = with_moving_key(r=1).run(lose("gossip_digest", "n1 n2 n3"), AddNode())
    rebalancing = cluster.actor("n4").role(Rebalancing)
    cluster.run(arrives("n1", "n4", GossipDelta(missed={}, change=7)))
    assert not rebalancing.has_data
    cluster.run(arrives("n1", "n4", GossipDelta(missed={}, change=1)))
    assert rebalancing.has_data


def test_a_change_waits_for_a_frozen_member_but_not_for_one_that_is_down() -> None:
    cluster = with_moving_key(n=2, r=1).run(Freeze("n3"), Configure(n=3, r=2), 150)
    assert len(cluster.sim.replicas_of(KEY)) == 2
    assert len(cluster.run(Crash("n3")).sim.replicas_of(KEY)) == 3


def test_a_change_waits_for_a_member_that_is_down_if_reads_depend_on_it() -> None:
    cluster = with_moving_key(n=2, r=1).run(Crash("n3"), Configure(n=3))
    assert cluster.timers("n3") == []
    assert len(cluster.run(150).sim.replicas_of(KEY)) == 2
    assert len(cluster.run(Restart("n3"), 5).sim.replicas_of(KEY)) == 3


def test_a_misplaced_record_is_offered_until_every_replica_has_confirmed_it() -> None:
    cluster = TracedCluster(n=2).run(Crash("n2"))
    assert cluster.trace(misplaced(APPLE), 150, Restart("n2"), 55, only="gossip_push record") == [
        "0 record n3/f: apple@1",
        "0 n3 > n1 n2: gossip_push missed=f:apple@1",
        "1 record n1/f: apple@1",
        "100 n3 > n2: gossip_push missed=f:apple@1",
        "200 n3 > n2: gossip_push missed=f:apple@1",
        "201 record n2/f: apple@1",
        "202 record n3/f: gone",
    ]
    assert cluster.timers("n3") == []


def test_a_confirmation_only_counts_for_the_current_record_and_placement() -> None:
    cluster = TracedCluster(n=2).run(misplaced(PEAR), confirms("n1", PEAR))
    assert cluster.trace(confirms("n2", APPLE), confirms("n2", PEAR, epoch=7), confirms("n1", PEAR)) == []
    assert cluster.timers("n3") == [(100, "MoveDue")]
    assert cluster.trace(confirms("n2", PEAR), confirms("n2", PEAR)) == ["0 record n3/f: gone"]
    assert cluster.trace(stored("n3", PEAR), confirms("n2", PEAR)) == ["0 record n3/f: pear@2"]


def test_a_restart_offers_misplaced_records_again() -> None:
    cluster = TracedCluster(n=2).run(misplaced(APPLE), Crash("n3"), 5)
    assert cluster.trace(Restart("n3"), only="gossip_push") == ["0 n3 > n1 n2: gossip_push missed=f:apple@1"]


def test_a_purged_tombstone_is_no_longer_offered() -> None:
    tombstone = record(TOMBSTONE, 1, deleted_us=0)
    cluster = TracedCluster(n=2, tombstone_gc="timeout", gc_grace_us=MS).run(misplaced(tombstone))
    assert cluster.trace(100, only="gossip_push") == []
    assert cluster.timers("n3") == []


def test_a_frozen_node_hands_over_after_it_thaws() -> None:
    cluster = with_moving_key().run(Freeze("n2"))
    assert cluster.trace(AddNode(), 300, Thaw("n2"), 5, only="gossip_push") == [
        "300 n2 > n1 n3 n4: gossip_push missed=i:apple@1 moved=1"
    ]


def test_a_leaving_node_stays_until_its_records_are_confirmed() -> None:
    cluster = with_moving_key(n=2)
    assert cluster.trace(RemoveNode("n3"), only="node_leaves") == ["0 node_leaves node=n3 records=1"]
    assert cluster.refusal(RemoveNode("n3")) == ("leaving", "node", {"node": "n3"})
    assert cluster.trace(10, only="record node_gone") == [
        "2 record n2/i: apple@1",
        "4 record n3/i: gone",
        "4 node_gone node=n3",
    ]


def test_a_node_that_is_down_can_only_be_removed_if_another_replica_has_its_values() -> None:
    cluster = with_moving_key(n=2).run(stored("n3", PEAR, key=MOVING_KEY), Crash("n3"))
    assert cluster.refusal(RemoveNode("n3")) == ("only_copy", "node", {"node": "n3", "key": "i"})
    assert cluster.trace(stored("n1", PEAR, key=MOVING_KEY), RemoveNode("n3"), 5, only="node_gone node_leaves") == [
        "0 node_gone node=n3"
    ]
    assert cluster.disks(MOVING_KEY) == ["pear@2", "pear@2"]


def test_a_hint_keeps_its_holder_in_the_cluster() -> None:
    cluster = TracedCluster(n=2, sloppy=True).run(lose("put_request", "n1 n2"), write("apple"), 55, Crash("n3"))
    assert cluster.refusal(RemoveNode("n3")) == ("only_copy", "node", {"node": "n3", "key": "f"})
    assert cluster.trace(Restart("n3"), RemoveNode("n3"), 110, only="hint node_gone") == [
        "102 hint n3/n1/f: gone",
        "102 node_gone node=n3",
    ]


def test_a_new_node_that_is_down_holds_up_the_change_even_if_reads_could_do_without_it() -> None:
    cluster = with_moving_key(r=1).run(AddNode(), Crash("n4"), Configure(r=3), 150)
    assert "n4" not in cluster.sim.replicas_of(MOVING_KEY)


def test_a_replica_counts_itself_as_a_source_and_asks_again_after_losing_its_disk() -> None:
    cluster = with_moving_key(nodes=2, r=2).run(Freeze("n2"))
    assert cluster.trace(Configure(n=1, w=1, r=1), only="gossip_digest") == [
        "0 n1 > n2: gossip_digest versions=i:1.A pull change=1"
    ]
    cluster = with_moving_key(r=3).run(Freeze("n3"), AddNode(), 5)
    assert cluster.trace(Wipe("n4"), only="gossip_digest") == ["0 n4 > n1 n2 n3: gossip_digest pull change=1"]


def test_a_change_that_needs_no_data_ends_immediately_even_right_after_another() -> None:
    cluster = with_moving_key(r=1, w=1).run(Configure(n=2), Configure(n=1))
    assert cluster.sim.replicas_of(KEY) == ("n1",)


def test_a_record_that_belongs_here_again_is_no_longer_offered() -> None:
    cluster = with_moving_key(r=1).run(lose("gossip_push", "n1 n3"), Configure(n=2), 5, Configure(n=3), 5)
    assert cluster.timers("n2") == []


def test_two_nodes_that_are_down_can_be_removed_in_a_row() -> None:
    cluster = with_moving_key(nodes=5, n=3).run(Crash("n3"), Crash("n4"), RemoveNode("n3"), RemoveNode("n4"), 300)
    assert cluster.disks(MOVING_KEY) == ["apple@1"] * 3


def test_each_key_of_a_confirmation_counts_on_its_own() -> None:
    apple = record("apple", 1, context=())
    pear = record("pear", 2, context=())
    # All of these keys belong to n1 and n2.
    batch: dict[str, Siblings] = {"f": (apple, pear), "j": (apple,), "q": (apple,)}
    ack = TransferAck(versions=dict.fromkeys(("unknown", *batch), (apple.version,)), moved=0)
    cluster = TracedCluster(n=2, versions="vector").run(arrives("A", "n3", GossipPush(missed=batch)))
    assert cluster.trace(arrives("n1", "n3", ack), arrives("n2", "n3", ack)) == [
        "0 record n3/j: gone",
        "0 record n3/q: gone",
    ]


def test_with_levels_one_lost_replica_of_two_that_leave_is_enough_to_ask_all_others() -> None:
    assert described(strict_transfers(ring(4, n=2), ring(2, n=2), lost=("n4",))) == [
        "1 of n2 from 1 of n1",
        "1 of n1 from 1 of n2",
        "1 of n1 from 1 of n3",
        "1 of n2 from 1 of n3",
    ]
    moves = strict_transfers(ring(4, n=2), structs.replace(ring(4, n=2), members=("n1", "n3")), lost=("n4",))
    assert all("n4" not in move.sources for move in moves)


def test_a_replica_prefers_itself_as_a_source_so_each_of_three_asks_one_other() -> None:
    cluster = with_moving_key(r=2)
    assert len(cluster.run(Configure(n=1, w=1, r=1)).network.in_flight) == 3
