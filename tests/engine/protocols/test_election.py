"""Standing for election, voting, and winning."""

from functools import partial

from msgspec import UNSET

from engine.model.commands import AddNode, Configure, Crash, Freeze, Promote, Restart, Wipe
from engine.model.units import MS, SECOND
from engine.protocols.leader.log import NO_BALLOT, Ballot, VoteReply, VoteRequest
from engine.protocols.leader.log_replication import ElectionDue
from tests.support.traces import StoryStep, TracedCluster, arrives, due, hold, read, release, write

# The timeout is so long that only the story starts elections.
electing = partial(TracedCluster, strategy="leader", failover_us=10 * SECOND)
FIRST_BALLOT = Ballot(1, "n1", 1)


def stands(node: str) -> StoryStep:
    return due(node, ElectionDue())


def asks_n3(candidate: str, term: int, last: Ballot = NO_BALLOT, length: int = 0) -> StoryStep:
    return arrives(candidate, "n3", VoteRequest(ballot=Ballot(term, candidate, 1), last=last, length=length))


def votes_for_n2(voter: str, term: int) -> StoryStep:
    return arrives(voter, "n2", VoteReply(ballot=Ballot(term, "n2", 1), granted=True, term=term))


def test_a_candidate_leads_once_a_majority_has_voted() -> None:
    cluster = electing().run(write("apple"), 5)
    assert cluster.trace(stands("n2"), 3) == [
        "0 campaigns node=n2 term=2",
        "0 node n2: up candidate term=1 follows=None",
        "0 n2 > n1 n3: vote_request ballot=2.n2 last=1.n1 length=1",
        "1 votes node=n1 candidate=n2 term=2",
        "1 node n1: up follower term=2 follows=None",
        "1 n1 > n2: vote_reply ballot=2.n2 granted term=2",
        "1 votes node=n3 candidate=n2 term=2",
        "1 n3 > n2: vote_reply ballot=2.n2 granted term=2",
        "2 leads node=n2 term=2 entries=1",
        "2 n2 > n1 n3: append ballot=2.n2 index=1 after=1.n1",
        "2 node n2: up leader term=2 follows=None",
        "3 node n1: up follower term=2 follows=n2",
        "3 n1 > n2: append_reply ballot=2.n2 accepted matched=1",
        "3 node n3: up follower term=2 follows=n2",
        "3 n3 > n2: append_reply ballot=2.n2 accepted matched=1",
    ]


def test_a_follower_waits_between_one_and_two_timeouts_and_the_leader_sends_four_heartbeats_in_one() -> None:
    cluster = electing(nodes=9, failover_us=40 * MS)
    waits_ms = [wait_ms for number in range(2, 10) for wait_ms, _ in cluster.timers(f"n{number}")]
    assert len(waits_ms) == 8
    assert 40 <= min(waits_ms) < max(waits_ms) < 80
    assert cluster.timers("n1") == [(10, "HeartbeatDue")]
    assert cluster.trace(100, only="campaigns") == []


def test_timers_follow_the_setting_on_nodes_that_are_up() -> None:
    cluster = electing(failover_us=0).run(Crash("n3"), Configure(failover_us=40 * MS), 3, Configure(w=3))
    assert (cluster.timers("n1"), cluster.timers("n3")) == ([(7, "HeartbeatDue")], [])
    assert cluster.run(Configure(failover_us=1)).timers("n1") == [(0.001, "HeartbeatDue")]
    cluster.run(Freeze("n1"), Freeze("n2"), Configure(failover_us=0))
    assert cluster.timers("n1") == cluster.timers("n2") == []


def test_a_node_has_one_vote_in_each_term_even_after_a_restart() -> None:
    cluster = electing()
    assert cluster.trace(
        asks_n3("n1", 2), Crash("n3"), Restart("n3"), asks_n3("n2", 2), asks_n3("n2", 3), only="vote_reply"
    ) == [
        "0 n3 > n1: vote_reply ballot=2.n1 granted term=2",
        "0 n3 > n2: vote_reply ballot=2.n2 term=2",
        "0 n3 > n2: vote_reply ballot=3.n2 granted term=3",
    ]


def test_a_log_is_compared_by_its_last_ballot_and_then_by_its_length() -> None:
    cluster = electing().run(write("apple"), write("pear"), 5)
    assert cluster.trace(asks_n3("n2", 2, FIRST_BALLOT, length=1), only="vote_reply") == [
        "0 n3 > n2: vote_reply ballot=2.n2 term=2"
    ]
    assert cluster.trace(asks_n3("n2", 3, FIRST_BALLOT, length=2), only="vote_reply") == [
        "0 n3 > n2: vote_reply ballot=3.n2 granted term=3"
    ]
    assert cluster.trace(asks_n3("n2", 4, Ballot(2, "n2", 1), length=1), only="vote_reply") == [
        "0 n3 > n2: vote_reply ballot=4.n2 granted term=4"
    ]


def test_a_candidate_names_the_ballot_of_its_last_entry() -> None:
    cluster = electing().run(write("apple"), 5, Promote("n3"), write("pear", via="n3"), 5)
    assert cluster.trace(stands("n2"), only="vote_request") == [
        "0 n2 > n1 n3: vote_request ballot=3.n2 last=2.n3 length=2"
    ]


def test_a_voter_refuses_the_old_leader() -> None:
    cluster = electing().run(asks_n3("n2", 2))
    assert cluster.trace(write("apple", w=3), 4, only="append_reply outcome steps_down") == [
        "2 n2 > n1: append_reply ballot=1.n1 accepted matched=1",
        "2 n3 > n1: append_reply ballot=2.?",
        "4 outcome op1: leader_changed apple",
    ]


def test_voting_and_standing_restart_the_wait() -> None:
    for step in (asks_n3("n2", 2), stands("n3")):
        cluster = electing(failover_us=40 * MS).run(Crash("n1"), Crash("n2"), 39.999, step)
        [(wait_ms, _)] = cluster.timers("n3")
        assert wait_ms > 40


def test_a_candidate_adopts_the_higher_term_of_a_reply() -> None:
    denial = VoteReply(ballot=Ballot(2, "n2", 1), granted=False, term=7)
    cluster = electing().run(stands("n2"), arrives("n3", "n2", denial))
    assert cluster.trace(votes_for_n2("n1", 2), only="leads") == []
    assert cluster.trace(stands("n2"), only="campaigns") == ["0 campaigns node=n2 term=8"]


def test_two_candidates_of_a_term_deny_each_other_and_the_third_node_decides() -> None:
    cluster = electing().run(hold("vote_request", "n1"), stands("n2"), stands("n3"))
    assert cluster.sim.inspect("n2").leader is None
    assert cluster.trace(5, release, 5, only="leads") == ["7 leads node=n2 term=2 entries=0"]


def test_copies_and_votes_of_earlier_terms_do_not_count() -> None:
    cluster = electing(nodes=5).run(stands("n2"), votes_for_n2("n5", 2), stands("n2"))
    assert cluster.trace(votes_for_n2("n3", 3), votes_for_n2("n3", 3), votes_for_n2("n4", 2), only="leads") == []
    assert cluster.trace(votes_for_n2("n4", 3), only="leads") == ["0 leads node=n2 term=3 entries=0"]


def test_a_single_node_elects_itself() -> None:
    cluster = electing(nodes=1).run(1, Crash("n1"), Restart("n1"))
    assert cluster.trace(stands("n1"), only="leads") == ["0 leads node=n1 term=2 entries=0"]


def test_a_node_without_its_log_neither_votes_nor_stands() -> None:
    cluster = electing(failover_us=40 * MS).run(Crash("n1"), Crash("n2"), Wipe("n3"))
    assert cluster.trace(asks_n3("n2", 2), 200, only="vote_reply campaigns") == [
        "0 n3 > n2: vote_reply ballot=2.n2 term=2"
    ]
    assert [name for _, name in cluster.timers("n3")] == ["ElectionDue"]


def test_during_a_change_a_candidate_needs_both_majorities_and_a_joining_node_does_not_stand() -> None:
    cluster = electing().run(read(), 5, AddNode())
    assert cluster.trace(stands("n4")) == []
    assert cluster.trace(stands("n2"), votes_for_n2("n3", 2), only="leads") == []
    assert cluster.trace(votes_for_n2("n4", 2), only="leads") == ["0 leads node=n2 term=2 entries=0"]


def test_a_change_of_members_voids_the_votes() -> None:
    cluster = electing().run(stands("n2"), AddNode())
    assert cluster.trace(votes_for_n2("n3", 2), votes_for_n2("n4", 2), only="leads") == []


def test_a_candidate_that_votes_for_a_later_one_cannot_win_anymore() -> None:
    later = VoteRequest(ballot=Ballot(3, "n3", 1), last=NO_BALLOT, length=0)
    cluster = electing().run(stands("n2"), arrives("n3", "n2", later))
    assert cluster.trace(votes_for_n2("n1", 2), only="leads") == []


def test_a_voter_shows_no_leader_while_the_election_is_open() -> None:
    assert electing().run(stands("n2"), 1).state("node", "n1").leader is UNSET
