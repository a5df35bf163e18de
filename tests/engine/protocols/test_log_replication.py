"""How a leader copies its log, and answers clients."""

from functools import partial
from typing import Any

from msgspec import structs

from engine.cluster import ClientRequest
from engine.model.commands import AddNode, Configure, Crash, Gossip, Link, Promote, Restart, Wipe
from engine.model.units import MS, SECOND
from engine.model.values import Version
from engine.protocols.leader.log import NO_BALLOT, Append, AppendReply, Ballot, CatchUp, LogEntry
from engine.protocols.leader.log_replication import ElectionDue
from tests.support.traces import APPLE, KEY, PEAR, StoryStep, TracedCluster, arrives, due, lose, read, release, write

led = partial(TracedCluster, strategy="leader")
FIRST_BALLOT = Ballot(1, "n1", 1)
SECOND_BALLOT = Ballot(2, "n2", 1)
RETRY = ClientRequest(operation="op1", key=KEY, kind="write", value="apple", attempt=2)


def append_to_n3(
    ballot: Ballot, *entries: LogEntry, index: int = 0, after: Ballot = NO_BALLOT, disk: int = 1
) -> StoryStep:
    append = Append(ballot=ballot, index=index, after=after, entries=entries, disk=disk, epoch=0)
    return arrives(ballot.leader, "n3", append)


def n2_has(length: int, disk: int = 1) -> StoryStep:
    return arrives("n2", "n1", AppendReply(ballot=FIRST_BALLOT, accepted=True, matched=length, disk=disk, epoch=0))


def with_two_writes(**settings: Any) -> TracedCluster:
    return led(**settings).run(write("apple"), write("pear"), 5)


def test_a_write_is_ok_with_w_copies_and_only_new_entries_are_sent() -> None:
    cluster = led().run(write("apple"), 5)
    assert cluster.trace(write("pear"), 4) == [
        "0 requests client=A node=n1 key=f",
        "0 A > n1: client_request kind=write value=pear",
        "1 record n1/f: pear@2",
        "1 leader_accepts node=n1 key=f value=pear counter=2 needed=2",
        "1 n1 > n2 n3: append ballot=1.n1 index=1 after=1.n1 entries=pear@2",
        "2 record n2/f: pear@2",
        "2 n2 > n1: append_reply ballot=1.n1 accepted matched=2",
        "2 record n3/f: pear@2",
        "2 n3 > n1: append_reply ballot=1.n1 accepted matched=2",
        "3 n1 > A: client_reply pear@2 code=quorum_reached",
        "4 outcome op2: quorum_reached pear",
        "4 result_ok client=A key=f value=pear counter=2 node=n1",
    ]
    assert cluster.timers("n1") == []
    assert cluster.records("n3")[0].version == Version(2, "n1")
    inspection = cluster.sim.inspect("n3")
    assert (inspection.log, inspection.term, inspection.leader) == (2, 1, "n1")


def test_the_leader_shows_each_ack_once_even_a_late_one() -> None:
    cluster = led().run(Link("n2", "n1", duplicate=1))
    assert cluster.trace(write("apple"), 4, only="coordination") == [
        "1 coordination op1@n1: pending, round 1, 1 of 2, asked n1,n2,n3",
        "3 coordination op1@n1: quorum_reached, round 1, 2 of 2, asked n1,n2,n3",
        "3 coordination op1@n1: quorum_reached, round 1, 3 of 2, asked n1,n2,n3",
    ]
    state = cluster.state("coordination", "op1@n1")
    assert [(answer.node, answer.at_us, answer.round, answer.reply_kind) for answer in state.answers] == [
        ("n1", 1000, 1, "ack"),
        ("n2", 3000, 1, "ack"),
        ("n3", 3000, 1, "ack"),
    ]
    assert state.version == Version(1, "n1")


def test_a_write_can_have_its_own_w_and_times_out_without_it() -> None:
    cluster = led().run(Crash("n3"))
    assert cluster.trace(write("apple", w=1), write("pear", w=3), 300, only="client_reply") == [
        "1 n1 > A: client_reply apple@1 code=quorum_reached",
        "201 n1 > A: client_reply pear@2 code=timeout",
    ]


def test_an_append_shows_its_last_write_and_a_rejection_its_reason() -> None:
    cluster = led(nodes=2).run(Crash("n2"), write("apple"), write("pear"), 5, Gossip("n1"))
    [message] = [cluster.state("message", name) for name in cluster.network.in_flight]
    assert (message.operation, message.value, message.version, message.count) == ("op2", "pear", Version(2, "n1"), 2)
    reply = AppendReply(ballot=FIRST_BALLOT, accepted=True, matched=0, disk=1, epoch=0)
    assert (reply.objection(), structs.replace(reply, accepted=False).objection()) == (None, "append_rejected")


def test_a_follower_with_a_gap_gets_the_missing_entries() -> None:
    cluster = led(nodes=2, w=1).run(write("apple"), 5, lose("append", "n2"), write("pear"), write("plum"), 5, release)
    assert cluster.trace(write("fig"), 5, only="append append_reply") == [
        "1 n1 > n2: append ballot=1.n1 index=3 after=1.n1 entries=fig@4",
        "2 n2 > n1: append_reply ballot=1.n1 matched=1",
        "3 n1 > n2: append ballot=1.n1 index=1 after=1.n1 entries=pear@2,plum@3,fig@4",
        "4 n2 > n1: append_reply ballot=1.n1 accepted matched=4",
    ]


def test_after_a_refusal_the_leader_resends_what_is_not_known_to_have_arrived() -> None:
    cluster = with_two_writes(nodes=2).run(n2_has(1), Crash("n2"), write("plum"), 5)
    assert cluster.trace(Gossip("n1"), only="append") == [
        "0 n1 > n2: append ballot=1.n1 index=2 after=1.n1 entries=plum@3"
    ]


def test_a_follower_that_restarts_asks_its_leader_for_the_rest() -> None:
    cluster = with_two_writes().run(Crash("n3"), lose("append", "n3"), write("plum"), 5, release)
    assert cluster.trace(Restart("n3"), 2, only="catches_up catch_up append record") == [
        "0 catches_up node=n3 entries=2",
        "0 n3 > n1: catch_up ballot=1.n1 length=2",
        "1 n1 > n3: append ballot=1.n1 index=2 after=1.n1 entries=plum@3",
        "2 record n3/f: plum@3",
    ]


def test_a_follower_with_a_new_disk_asks_everyone_and_gets_the_whole_log() -> None:
    cluster = with_two_writes()
    assert cluster.trace(Wipe("n3"), 5, only="recovers catch_up append record") == [
        "0 record n3/f: gone",
        "0 recovers node=n3 entries=0",
        "0 n3 > n1 n2: catch_up disk=2",
        "1 n1 > n3: append ballot=1.n1 entries=apple@1,pear@2 disk=2",
        "2 record n3/f: pear@2",
    ]
    assert not cluster.actor("n3").storage.has_lost_log


def test_only_entries_for_the_new_disk_bring_a_lost_log_back() -> None:
    entry = LogEntry(FIRST_BALLOT, KEY, APPLE)
    for append in (append_to_n3(FIRST_BALLOT, entry, disk=1), append_to_n3(FIRST_BALLOT, disk=2)):
        cluster = led().run(Wipe("n3"), append)
        assert cluster.actor("n3").storage.has_lost_log


def test_the_acks_of_a_lost_disk_no_longer_count() -> None:
    cluster = with_two_writes(nodes=2).run(lose("append", "n2"), Wipe("n2"), 2)
    assert cluster.trace(arrives("A", "n1", RETRY), n2_has(2, disk=1), n2_has(1, disk=2), only="client_reply") == []
    assert cluster.trace(n2_has(2, disk=2), only="client_reply") == [
        "0 n1 > A: client_reply apple@1 code=quorum_reached"
    ]


def test_an_ack_for_an_earlier_ballot_or_after_a_crash_does_not_count() -> None:
    cluster = led().run(Promote("n2"), 5, Promote("n1"), write("apple"), 1)
    assert cluster.trace(n2_has(1)) == []
    cluster = led().run(write("apple"), 1, Crash("n1"), Restart("n1"))
    assert cluster.trace(n2_has(1)) == []


def test_a_late_append_does_not_shorten_the_log() -> None:
    cluster = with_two_writes()
    assert cluster.trace(append_to_n3(FIRST_BALLOT, LogEntry(FIRST_BALLOT, KEY, APPLE))) == [
        "0 n3 > n1: append_reply kept=pear@2 ballot=1.n1 accepted matched=1"
    ]


def test_a_follower_steps_back_if_the_previous_entry_has_another_ballot() -> None:
    cluster = with_two_writes()
    assert cluster.trace(append_to_n3(SECOND_BALLOT, index=2, after=SECOND_BALLOT), only="append_reply record") == [
        "0 n3 > n2: append_reply ballot=2.n2 matched=1"
    ]


def test_a_conflicting_entry_goes_with_all_that_follow_it() -> None:
    cluster = with_two_writes()
    assert cluster.trace(
        append_to_n3(SECOND_BALLOT, LogEntry(SECOND_BALLOT, "other", PEAR)), only="write_lost record"
    ) == [
        "0 write_lost node=n3 key=f value=apple counter=1",
        "0 write_lost node=n3 key=f value=pear counter=2",
        "0 record n3/f: gone",
        "0 record n3/other: pear@2",
    ]


def test_a_new_leader_removes_the_entries_that_it_lacks() -> None:
    cluster = with_two_writes().run(write("fig", key="other"), 5)
    assert cluster.trace(append_to_n3(SECOND_BALLOT, index=1, after=FIRST_BALLOT), only="write_lost record") == [
        "0 write_lost node=n3 key=f value=pear counter=2",
        "0 write_lost node=n3 key=other value=fig counter=1",
        "0 record n3/f: apple@1",
        "0 record n3/other: gone",
    ]


def test_a_batch_leaves_the_newest_record_of_each_key() -> None:
    cluster = led()
    entries = [LogEntry(FIRST_BALLOT, key, value) for key, value in (("a", APPLE), ("b", APPLE), ("b", PEAR))]
    assert cluster.trace(append_to_n3(FIRST_BALLOT, *entries), only="record") == [
        "0 record n3/a: apple@1",
        "0 record n3/b: pear@2",
    ]


def test_an_old_leader_learns_from_a_reply_that_it_is_replaced() -> None:
    cluster = led(nodes=2).run(lose("append", "n1"), Promote("n2"), release, write("apple"), 1)
    assert cluster.trace(4) == [
        "1 n2 > n1: append_reply ballot=2.n2",
        "2 steps_down node=n1 leader=n2 term=2",
        "2 n1 > A: client_reply apple@1 code=leader_changed",
        "2 node n1: up follower term=2 follows=n2",
        "2 catches_up node=n1 entries=1",
        "2 n1 > n2: catch_up ballot=2.n2 length=1",
        "3 outcome op1: leader_changed apple",
        "3 result_fail client=A key=f node=n1 code=leader_changed",
        "3 n2 > n1: append ballot=2.n2",
        "4 write_lost node=n1 key=f value=apple counter=1",
        "4 record n1/f: gone",
        "4 n1 > n2: append_reply ballot=2.n2 accepted",
    ]


def test_an_old_leader_also_learns_it_from_a_request_to_catch_up() -> None:
    cluster = led()
    assert cluster.trace(arrives("n3", "n1", CatchUp(ballot=SECOND_BALLOT, length=0, disk=1))) == [
        "0 steps_down node=n1 leader=n2 term=2",
        "0 node n1: up follower term=2 follows=n2",
    ]


def test_a_follower_adopts_a_new_term_of_the_same_leader() -> None:
    cluster = led()
    assert cluster.trace(append_to_n3(Ballot(5, "n1", 1)), only="node steps_down") == [
        "0 node n3: up follower term=5 follows=n1"
    ]


def test_a_candidate_follows_again_when_its_leader_is_back() -> None:
    cluster = led(failover_us=SECOND).run(due("n3", ElectionDue()))
    assert cluster.trace(append_to_n3(FIRST_BALLOT), only="node") == ["0 node n3: up follower term=1 follows=n1"]


def test_a_leader_only_leads_after_a_restart_with_its_disk_and_without_elections() -> None:
    assert led().trace(1, Crash("n1"), Restart("n1"), Crash("n2"), only="node") == [
        "1 node n1: down leader term=1 follows=None",
        "1 node n1: up leader term=1 follows=None",
        "1 node n2: down follower term=1 follows=n1",
    ]
    assert led(failover_us=SECOND).run(1, Crash("n1")).trace(Restart("n1"), only="node catch_up") == [
        "0 n1 > n2 n3: catch_up ballot=1.n1",
        "0 node n1: up follower term=1 follows=None",
    ]
    assert led().run(Crash("n1", "lost")).trace(Restart("n1"), only="node") == [
        "0 node n1: up follower term=0 follows=None"
    ]


def test_a_wiped_leader_does_not_take_its_old_ballot_for_its_own() -> None:
    cluster = led().run(Wipe("n1"), Gossip("n2"), 5)
    assert cluster.trace(Crash("n1"), Restart("n1"), only="node") == [
        "0 node n1: down follower term=1 follows=None",
        "0 node n1: up follower term=1 follows=None",
    ]
    assert cluster.sim.inspect("n1").leader is None


def test_a_retry_adds_no_second_entry() -> None:
    cluster = led().run(write("apple"), 1)
    assert cluster.trace(arrives("A", "n1", RETRY)) == []
    assert cluster.trace(5, arrives("A", "n1", RETRY), only="client_reply") == [
        "2 n1 > A: client_reply apple@1 code=quorum_reached",
        "5 n1 > A: client_reply apple@1 code=quorum_reached",
    ]
    assert cluster.sim.inspect("n1").log == 1


def test_a_retry_at_a_new_leader_waits_for_one_entry_that_changes_nothing() -> None:
    cluster = with_two_writes().run(Promote("n2"), 5)
    assert cluster.trace(arrives("A", "n2", RETRY), 5, only="append client_reply record") == [
        "0 n2 > n1 n3: append ballot=2.n2 index=2 after=1.n1 entries=pear@2",
        "2 n2 > A: client_reply apple@1 code=quorum_reached",
    ]
    cluster = led().run(write("apple"), 5, Promote("n2"), arrives("A", "n2", RETRY), 5, arrives("A", "n2", RETRY))
    assert cluster.sim.inspect("n2").log == 2


def test_a_version_of_a_later_term_has_the_term_and_the_disk_as_its_tie() -> None:
    cluster = with_two_writes().run(Promote("n2"), write("plum", via="n2"), 5)
    assert cluster.records("n1")[0].version == Version(3, "n2", (2, 1))


def test_a_follower_redirects_unless_it_may_answer_reads() -> None:
    cluster = with_two_writes()
    assert cluster.trace(read(via="n2"), 4, only="client_reply redirected") == [
        "1 n2 > A: client_reply code=not_leader leader=n1",
        "2 redirected client=A node=n2 leader=n1",
        "3 n1 > A: client_reply pear@2 code=quorum_reached",
    ]
    cluster.run(Configure(follower_reads=True, confirmed_reads=True))
    assert cluster.trace(read(via="n2"), 2, write("plum", via="n2"), 1, only="client_reply") == [
        "1 n2 > A: client_reply pear@2 code=quorum_reached",
        "3 n2 > A: client_reply code=not_leader leader=n1",
    ]


def test_a_joining_node_answers_no_reads() -> None:
    cluster = with_two_writes(follower_reads=True).run(lose("append", "n4"), AddNode())
    assert cluster.trace(read(via="n4"), 2, only="client_reply no_leader_known outcome") == [
        "1 n4 > A: client_reply code=not_leader",
        "2 no_leader_known client=A node=n4",
        "2 outcome op3: no_leader",
    ]


def test_a_confirmed_read_needs_a_majority_of_replies_to_its_own_heartbeat() -> None:
    cluster = with_two_writes(confirmed_reads=True, w=1)
    assert cluster.trace(read(), 1, n2_has(2), only="leader_confirms append coordination") == [
        "1 leader_confirms node=n1 needed=2",
        "1 n1 > n2 n3: append ballot=1.n1 index=2 after=1.n1",
        "1 coordination op3@n1: pending, round 1, 1 of 2, asked n1,n2,n3",
    ]
    assert cluster.state("coordination", "op3@n1").version == Version(2, "n1")
    assert cluster.trace(2, only="client_reply") == ["2 n1 > A: client_reply pear@2 code=quorum_reached"]
    assert cluster.trace(Crash("n2"), Crash("n3"), read(), 300, only="client_reply") == [
        "201 n1 > A: client_reply code=timeout"
    ]


def test_a_new_leader_adds_an_empty_entry_before_its_first_confirmed_read() -> None:
    cluster = with_two_writes(confirmed_reads=True, nodes=2).run(Promote("n2"), 5)
    assert cluster.trace(read(via="n2"), 5, read(via="n2"), 5, only="append record outcome") == [
        "1 n2 > n1: append ballot=2.n2 index=2 after=1.n1 entries=no-op",
        "4 outcome op3: quorum_reached pear",
        "6 n2 > n1: append ballot=2.n2 index=3 after=2.n2",
        "9 outcome op4: quorum_reached pear",
    ]
    assert led(confirmed_reads=True).run(read(), 5).sim.inspect("n1").log == 0


def test_an_empty_entry_is_neither_shown_nor_lost_as_a_write() -> None:
    cluster = with_two_writes(confirmed_reads=True, nodes=2).run(
        Promote("n2"), 5, Crash("n1"), read(via="n2"), 5, Gossip("n2")
    )
    [message] = [cluster.state("message", name) for name in cluster.network.in_flight]
    assert (message.operation, message.value, message.count) == (None, None, 1)
    assert cluster.trace(lose("append", "n1"), Restart("n1"), Promote("n1"), 5, only="write_lost record") == []
    assert cluster.sim.inspect("n2").log == 2


def test_a_leader_knows_that_it_leads_until_it_crashes() -> None:
    cluster = led()
    assert cluster.sim.inspect("n1").leader == "n1"
    assert cluster.run(Crash("n1")).sim.inspect("n1").leader is None


def test_a_leader_forgets_the_disks_of_its_followers_in_a_crash() -> None:
    cluster = with_two_writes(nodes=2).run(Wipe("n2"), 5, Crash("n1"), Restart("n1"))
    assert cluster.trace(Gossip("n1"), 2, only="append") == [
        "0 n1 > n2: append ballot=1.n1 index=2 after=1.n1",
        "2 n1 > n2: append ballot=1.n1 entries=apple@1,pear@2 disk=2",
    ]


def test_a_late_ack_is_not_shown_after_the_leader_has_crashed_or_stepped_down() -> None:
    for interruption in ((Crash("n1"), Restart("n1")), (Promote("n2"), 5, Promote("n1"))):
        cluster = led().run(lose("append", "n3"), write("apple"), 5, *interruption, release)
        assert cluster.trace(Gossip("n1"), 10, only="coordination") == []


def test_an_append_that_overlaps_the_log_still_adds_its_new_entries() -> None:
    cluster = led().run(write("apple"), 5)
    assert cluster.trace(
        append_to_n3(FIRST_BALLOT, LogEntry(FIRST_BALLOT, KEY, APPLE), LogEntry(FIRST_BALLOT, KEY, PEAR)), only="record"
    ) == ["0 record n3/f: pear@2"]


def test_a_discarded_write_uncovers_the_older_one_behind_other_keys() -> None:
    cluster = led().run(write("apple"), write("fig", key="other"), write("pear"), 5)
    assert cluster.trace(append_to_n3(SECOND_BALLOT, index=2, after=FIRST_BALLOT), only="record") == [
        "0 record n3/f: apple@1"
    ]


def test_a_new_follower_is_assumed_to_have_nothing() -> None:
    cluster = led(nodes=1).run(AddNode(), Configure(w=2), Crash("n2"))
    assert cluster.trace(write("apple"), 5, Gossip("n1"), only="append client_reply") == [
        "1 n1 > n2: append ballot=1.n1 entries=apple@1",
        "5 n1 > n2: append ballot=1.n1 entries=apple@1",
    ]
    cluster = led(nodes=1).run(AddNode(), Configure(w=2), Gossip("n1"), 5, Crash("n2"))
    assert cluster.trace(write("apple"), 5, only="client_reply") == []


def test_a_new_leader_confirms_a_read_of_a_log_with_a_single_entry() -> None:
    cluster = led(confirmed_reads=True).run(write("apple"), 5, Promote("n2"))
    assert cluster.trace(read(via="n2"), 5, only="outcome") == ["4 outcome op2: quorum_reached apple"]


def test_a_conflict_keeps_the_entries_before_it() -> None:
    cluster = with_two_writes()
    assert cluster.trace(
        append_to_n3(SECOND_BALLOT, LogEntry(SECOND_BALLOT, "other", PEAR), index=1, after=FIRST_BALLOT), only="record"
    ) == [
        "0 record n3/f: apple@1",
        "0 record n3/other: pear@2",
    ]


def test_a_retry_counts_the_followers_that_already_have_the_write() -> None:
    cluster = with_two_writes().run(arrives("A", "n1", RETRY))
    assert [answer.at_us for answer in cluster.state("coordination", "op1@n1").answers] == [5 * MS] * 3


def test_a_follower_that_has_confirmed_a_read_counts_once_it_has_caught_up() -> None:
    cluster = led(nodes=4, w=1, confirmed_reads=True).run(Crash("n4"), lose("append", "n2"), write("apple"), 5, release)
    assert cluster.trace(read(), 10, only="outcome") == ["6 outcome op2: quorum_reached apple"]
