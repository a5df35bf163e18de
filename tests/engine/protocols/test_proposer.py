"""The rounds of a transaction. Without trouble, they begin after 1, 3, 5, and 7 ms."""

from functools import partial
from typing import Any

from msgspec import UNSET

from engine.cluster import ClientRequest
from engine.model.changes import Answer
from engine.model.commands import (
    AddNode,
    CompareAndSet,
    Configure,
    Crash,
    Freeze,
    Link,
    Options,
    Restart,
    SkipTime,
    Wipe,
)
from engine.model.operations import OperationKind
from engine.model.units import DAY, HOUR, MS, SECOND
from engine.model.values import Version
from engine.protocols.paxos.messages import Prepare, Proposal
from engine.protocols.paxos.proposer import Proposer
from tests.support.traces import (
    APPLE,
    KEY,
    MOVING_KEY,
    PEAR,
    StoryStep,
    TracedCluster,
    arrives,
    hold,
    lose,
    read,
    record,
    release,
    stored,
)

cassandra = partial(TracedCluster, strategy="cassandra", versions="clock")
SERIAL_READ = read(level="SERIAL")


def claim(value: str = "apple", **options: Any) -> CompareAndSet:
    return CompareAndSet("A", KEY, value, **options)


def rival(nodes: str, ballot: int = 900_000) -> StoryStep:
    """Let these nodes promise a high ballot to another coordinator."""
    prepare = Prepare(operation="op9", key=KEY, round=1, ballot=Version(ballot, "n3"))
    return lambda cluster: cluster.run(*(arrives("n3", node, prepare) for node in nodes.split()))


def retry(kind: OperationKind = "cas", attempt: int = 2) -> StoryStep:
    options = Options(level="QUORUM", serial_level="SERIAL")
    return arrives(
        "A", "n1", ClientRequest(operation="op1", key=KEY, kind=kind, value="apple", attempt=attempt, options=options)
    )


def steps(cluster: TracedCluster, operation: str = "op1") -> str:
    state = cluster.state("coordination", f"{operation}@n1")
    return f"{' '.join(state.steps)}: {state.code}"


def test_a_compare_and_set_prepares_reads_proposes_and_commits() -> None:
    cluster = cassandra()
    assert cluster.trace(
        claim(level="ALL"), 10, only="paxos prepare paxos_read propose commit coordinator_answers client_reply"
    ) == [
        "1 paxos client=n1 key=f step=prepare value= needed=2",
        "1 n1 > n2 n3: prepare ballot=1000.n1",
        "3 paxos client=n1 key=f step=read value= needed=2",
        "3 n1 > n2: paxos_read ballot=1000.n1",
        "5 paxos client=n1 key=f step=propose value=apple needed=2",
        "5 n1 > n2 n3: propose apple@1000 ballot=1000.n1",
        "7 paxos client=n1 key=f step=commit value=apple needed=3",
        "7 n1 > n2 n3: commit apple@1000 ballot=1000.n1 chosen=1000.n1",
        "9 coordinator_answers client=n1 key=f code=quorum_reached acks=3",
        "9 n1 > A: client_reply apple@1000 code=quorum_reached",
    ]
    assert cluster.timers("n1") == []


def test_the_coordinator_shows_the_level_and_the_answers_of_each_round() -> None:
    cluster = cassandra().run(claim(level="ONE"), 1)
    state = cluster.state("coordination", "op1@n1")
    assert (state.level, state.round, state.version, state.counted) == ("SERIAL", 1, None, ("n1",))
    state = cluster.run(9).state("coordination", "op1@n1")
    assert (state.level, state.round, state.version, state.counted) == ("ONE", 4, Version(1000, "n1"), ("n1",))
    assert state.ballots == (Version(1000, "n1"),) * 4
    assert [(answer.round, answer.reply_kind) for answer in state.answers if answer.node == "n2"] == [
        (1, "ack"),
        (2, "value"),
        (3, "ack"),
        (4, "ack"),
    ]


def test_a_failed_condition_and_a_serial_read_propose_nothing() -> None:
    for command, rounds in ((claim("pear"), "prepare read propose"), (SERIAL_READ, "prepare propose read")):
        cluster = cassandra().run(stored("n1 n2", APPLE))
        assert cluster.trace(command, 9, only="commit client_reply") == [
            "7 n1 > A: client_reply apple@1 code=quorum_reached"
        ]
        assert steps(cluster) == f"{rounds}: quorum_reached"
        assert cluster.actor("n2").storage.paxos[KEY].accepted == Proposal(Version(1000, "n1"))


def test_an_unfinished_proposal_is_finished_first_at_the_level_of_the_new_transaction() -> None:
    cluster = cassandra().run(lose("propose", "n2 n3"), claim(), 300, release)
    assert cluster.trace(claim("pear", level="ALL"), 20, only="paxos commit client_reply") == [
        "1 paxos client=n1 key=f step=prepare value= needed=2",
        "3 paxos client=n1 key=f step=finish value=apple needed=2",
        "5 paxos client=n1 key=f step=commit value=apple needed=3",
        "5 n1 > n2 n3: commit apple@301000 ballot=301000.n1 chosen=301000.n1",
        "7 paxos client=n1 key=f step=prepare value= needed=2",
        "9 paxos client=n1 key=f step=read value= needed=2",
        "11 paxos client=n1 key=f step=propose_nothing value= needed=2",
        "13 n1 > A: client_reply apple@301000 code=quorum_reached",
    ]


def test_an_empty_proposal_buries_an_older_one() -> None:
    cluster = cassandra().run(lose("propose", "n1 n2"), claim(via="n3"), 300, release)
    cluster.run(lose("propose", "n3"), SERIAL_READ, 10)
    cluster.run(release, Crash("n2"), SERIAL_READ, 20)
    assert steps(cluster, "op3") == "prepare propose read: quorum_reached"


def test_a_replica_that_missed_the_last_commit_gets_it_before_a_new_prepare() -> None:
    cluster = cassandra().run(lose("commit", "n2"), claim(), 10, release)
    assert cluster.trace(SERIAL_READ, 20, only="paxos commit") == [
        "1 paxos client=n1 key=f step=prepare value= needed=2",
        "3 paxos client=n1 key=f step=catch_up value=apple needed=1",
        "3 n1 > n2: commit apple@1000 ballot=11000.n1 chosen=1000.n1",
        "5 paxos client=n1 key=f step=prepare value= needed=2",
        "7 paxos client=n1 key=f step=propose_nothing value= needed=2",
        "9 paxos client=n1 key=f step=read value= needed=2",
    ]


def test_another_majority_can_promise_if_a_replica_never_catches_up() -> None:
    for timeout_ms, prepared_ms in ((200, 4), (50, 2)):
        cluster = cassandra(timeout_us=timeout_ms * MS).run(lose("commit", "n2"), claim(), 10, SERIAL_READ, 3)
        assert cluster.timers("n1")[0] == (prepared_ms, "RoundDue")
        cluster.run(lose("prepare", "n2"), 20)
        assert steps(cluster, "op2") == "prepare catch_up prepare propose read: quorum_reached"


def test_a_catch_up_also_waits_for_the_distance_to_the_farthest_replica() -> None:
    cluster = cassandra(timeout_us=200 * MS, distance_us=MS).run(lose("commit", "n2"), claim(), 30, SERIAL_READ)
    assert any("catch_up" in steps(cluster.run(1), "op2") for _ in range(10))
    # Without the distance, the wait is 4 ms.
    assert cluster.timers("n1")[0] == (5, "RoundDue")


def test_the_read_repairs_a_missed_plain_write_unless_repair_is_off() -> None:
    cluster = cassandra(read_repair="async").run(stored("n1 n3", PEAR), stored("n2", APPLE))
    assert cluster.trace(SERIAL_READ, 20, only="commit paxos_repair outcome") == [
        "7 n1 > n2: paxos_repair pear@2 ballot=1000.n1",
        "10 outcome op1: quorum_reached pear",
    ]
    assert steps(cluster.run(SERIAL_READ, 20), "op2") == "prepare propose read: quorum_reached"
    assert steps(cassandra().run(stored("n1", PEAR), SERIAL_READ, 20)) == "prepare propose read: quorum_reached"


def test_a_replica_that_has_not_promised_can_be_read_and_repaired() -> None:
    cluster = cassandra(read_repair="blocking").run(stored("n1 n3", PEAR), lose("prepare", "n2"), claim(), 20)
    assert steps(cluster) == "prepare read repair propose: quorum_reached"
    assert cluster.disks() == ["pear@2"] * 3


def test_a_repair_goes_to_all_other_replicas_if_one_is_silent() -> None:
    cluster = cassandra(nodes=5, read_repair="blocking", speculate_after_us=10 * MS).run(stored("n1", PEAR), claim(), 3)
    _, silent, _ = cluster.state("coordination", "op1@n1").asked
    cluster.run(lose("paxos_repair", silent), 30)
    assert steps(cluster) == "prepare read repair propose: quorum_reached"
    assert cluster.disks().count("pear@2") == 4


def test_a_proposal_expires_after_the_grace_period_but_at_least_half_an_hour() -> None:
    def second_step(age_us: int, lost: str = "n1 n2", **settings: Any) -> str:
        cluster = cassandra(**settings).run(SkipTime(DAY), lose("commit", lost), claim(via="n3"), 10)
        # The ballot is from 1 ms, and the next promises arrive at 13 ms.
        return cluster.run(SkipTime(age_us - 12 * MS), SERIAL_READ, 3).state("coordination", "op2@n1").steps[1]

    assert second_step(99 * DAY) == "finish"
    for grace_us, kept_us in ((0, HOUR // 2), (DAY, DAY)):
        purging: dict[str, Any] = {"tombstone_gc": "timeout", "gc_grace_us": grace_us}
        assert second_step(kept_us - 1, **purging) == "finish"
        assert second_step(kept_us - 1, lost="n2", **purging) == "catch_up"
        assert second_step(kept_us, **purging) == second_step(kept_us, lost="n2", **purging) == "propose"


def test_a_ballot_that_ties_with_the_stored_value_is_replaced_if_values_break_ties() -> None:
    for ties, counter in (("writer", 1000), ("cassandra", 5000)):
        cluster = cassandra(ties=ties).run(stored("n1 n2", record("pear", 1000)), claim(expected="pear"), 20)
        version = cluster.records("n3")[0].version
        assert (version.counter, bool(version.tie)) == (counter, ties == "cassandra")


def test_one_rejected_prepare_leads_to_a_pause_and_a_ballot_above_the_rival() -> None:
    cluster = cassandra().run(rival("n1"), claim(), 30)
    assert steps(cluster) == "prepare back_off prepare read propose commit: quorum_reached"
    assert cluster.disks() == ["apple@900001"] * 3
    assert cluster.state("coordination", "op1@n1").answers[0] == Answer(
        "n1", MS, 1, "stale", None, Version(900_000, "n3")
    )


def test_a_pause_is_at_most_four_times_the_time_spent_and_a_quarter_of_the_timeout() -> None:
    for timeout_us, longest_us in ((200 * MS, 8 * MS), (12 * MS, 3 * MS)):
        same_seed = cassandra()
        pause_us = 1 + same_seed.actor("n1").out.pick(1 + longest_us, "back off")
        # Its own replica rejects the ballot immediately, which counts like a round trip.
        for rejecting, after_ms in (("n2", 3), ("n1", 1)):
            cluster = cassandra(timeout_us=timeout_us).run(rival(rejecting), claim(), after_ms)
            assert cluster.timers("n1")[0] == (pause_us / MS, "RoundDue")


def test_a_proposal_is_only_tried_again_if_every_replica_has_rejected_it() -> None:
    def after_proposing(rivals: str, *trouble: StoryStep) -> str:
        cluster = cassandra().run(claim(), 4.5, rival(rivals), 0.5, *trouble, 2)
        return steps(cluster).removeprefix("prepare read ")

    assert after_proposing("n1 n2 n3") == "propose back_off: pending"
    assert after_proposing("n1") == "propose commit: pending"
    assert after_proposing("n1 n2") == after_proposing("n1 n2", Crash("n3")) == "propose: preempted"
    assert after_proposing("n1 n2", Freeze("n3")) == "propose: pending"
    assert after_proposing("", Crash("n2"), Crash("n3"), 200) == "propose: timeout"


def test_a_second_try_outbids_the_highest_rival_and_reads_again() -> None:
    cluster = cassandra().run(stored("n1", PEAR), claim(expected="pear"), 4.5)
    cluster.run(rival("n1"), rival("n2 n3", 800_000), 2.5)
    assert cluster.state("coordination", "op1@n1").version is None
    assert cluster.run(stored("n1"), 40).state("operation", "op1").applied is False
    assert cluster.state("coordination", "op1@n1").ballots[4] == Version(900_001, "n1")


def test_the_read_asks_another_replica_after_a_refusal_or_a_speculative_wait() -> None:
    cluster = cassandra(speculate_after_us=10 * MS)
    assert cluster.trace(SERIAL_READ, 5, Crash("n2"), 20, only="paxos_read outcome") == [
        "5 n1 > n2: paxos_read ballot=1000.n1",
        "7 n1 > n3: paxos_read ballot=1000.n1",
        "10 outcome op1: quorum_reached",
    ]
    cluster = cassandra(speculate_after_us=10 * MS).run(lose("paxos_read", "n2"))
    assert cluster.trace(SERIAL_READ, 30, only="paxos_read outcome") == [
        "5 n1 > n2: paxos_read ballot=1000.n1",
        "15 n1 > n3: paxos_read ballot=1000.n1",
        "18 outcome op1: quorum_reached",
    ]
    assert cluster.run(release, claim(), 5).timers("n1") == [(196, "TransactionTimeout")]


def test_the_read_speculates_at_most_once() -> None:
    for patience_us, asked in ((0, 3), (10 * MS, 4)):
        cluster = cassandra(nodes=5, speculate_after_us=patience_us)
        cluster.run(claim(), 3, *map(Crash, ("n2", "n3", "n4", "n5")), 205)
        assert (steps(cluster), len(cluster.state("coordination", "op1@n1").asked)) == ("prepare read: timeout", asked)


def test_a_transaction_that_times_out_returns_nothing_and_ignores_late_replies() -> None:
    cluster = cassandra().run(stored("n1 n2", APPLE), hold("propose", "n2 n3"))
    assert cluster.trace(SERIAL_READ, 250, release, 10, only="client_reply") == [
        "201 n1 > A: client_reply code=timeout"
    ]
    assert steps(cassandra().run(lose("prepare", "n2 n3"), claim(), 250)) == "prepare: timeout"


def test_the_serial_level_is_checked_first_and_that_of_the_commit_only_once_the_value_is_chosen() -> None:
    cluster = cassandra().run(Crash("n3"))
    assert cluster.trace(
        claim(level="ALL"), 10, Crash("n2"), claim(level="ONE"), 5, only="prepare commit hint unavailable outcome"
    ) == [
        "1 n1 > n2: prepare ballot=1000.n1",
        "7 unavailable client=n1 key=f level=ALL up=2 needed=3",
        "8 outcome op1: commit_unavailable apple",
        "11 unavailable client=n1 key=f level=SERIAL up=1 needed=2",
        "12 outcome op2: unavailable apple",
    ]


def test_only_a_commit_leaves_hints_for_replicas_that_are_down_or_silent() -> None:
    cluster = cassandra(nodes=5).run(Crash("n4"), lose("commit", "n5"))
    assert cluster.trace(claim(), 205, only="commit hint client_reply") == [
        "7 n1 > n2 n3 n5: commit apple@1000 ballot=1000.n1 chosen=1000.n1",
        "7 hint n1/n4/f: apple@1000",
        "9 n1 > A: client_reply apple@1000 code=quorum_reached",
        "201 hint n1/n5/f: apple@1000",
    ]
    cluster = cassandra().run(lose("propose", "n2 n3"))
    assert cluster.trace(claim(), 205, only="hint") == []


def test_the_commit_of_an_earlier_proposal_only_leaves_hints_for_silent_replicas() -> None:
    cluster = cassandra(nodes=5).run(lose("propose", "n2 n3 n4 n5"), claim(), 205, release)
    assert cluster.trace(Crash("n4"), lose("commit", "n5"), claim("pear", level="ONE"), 205, only="hint") == [
        "201 hint n1/n5/f: apple@206000"
    ]


def test_a_commit_at_any_waits_for_no_replica_and_leaves_no_hint_for_a_silent_one() -> None:
    cluster = cassandra(nodes=5).run(Crash("n4"), lose("commit", "n5"))
    assert cluster.trace(claim(level="ANY"), 205, only="client_reply hint") == [
        "7 hint n1/n4/f: apple@1000",
        "7 n1 > A: client_reply apple@1000 code=quorum_reached",
    ]


def test_a_local_transaction_still_commits_everywhere() -> None:
    cluster = cassandra(copies=(2, 1), serial_level="LOCAL_SERIAL")
    assert cluster.trace(claim(level="LOCAL_ONE"), 20, read(level="LOCAL_SERIAL"), 1, only="prepare commit") == [
        "1 n1 > n2: prepare ballot=1000.n1",
        "7 n1 > n2 n3: commit apple@1000 ballot=1000.n1 chosen=1000.n1",
        "21 n1 > n2: prepare ballot=21000.n1",
    ]


def test_a_retry_waits_for_the_first_attempt_or_gets_its_reply() -> None:
    cluster = cassandra().run(claim(), 1)
    assert cluster.trace(retry()) == []
    assert cluster.run(10, Crash("n1"), Restart("n1")).trace(retry()) == [
        "0 n1 > A: client_reply apple@1000 code=quorum_reached"
    ]


def test_a_retry_is_preempted_if_an_earlier_attempt_may_have_proposed() -> None:
    assert steps(cassandra().run(claim(), 5, Crash("n1"), Restart("n1"), retry())) == ": preempted"
    assert steps(cassandra().run(claim(), 3, Wipe("n1"), retry())) == ": preempted"
    assert steps(cassandra().run(claim(), 3, Crash("n1"), Restart("n1"), retry())) == "prepare: pending"
    assert steps(cassandra().run(claim(), Wipe("n1"), 1)) == "prepare: pending"
    assert steps(cassandra().run(SERIAL_READ, 3, Wipe("n1"), retry("read"))) == "prepare: pending"


def test_promises_from_before_a_crash_and_copies_do_not_count() -> None:
    cluster = cassandra().run(claim(), 2, Crash("n1"), Restart("n1"), lose("prepare", "n3"), retry())
    cluster.run(Link("n2", "n1", duplicate=1), 10)
    answers = cluster.state("coordination", "op1@n1").answers
    assert [(answer.node, answer.at_us) for answer in answers if answer.round == 1] == [("n1", 2 * MS), ("n2", 4 * MS)]


def test_a_change_of_replicas_ends_pending_transactions_and_the_next_includes_the_new_replica() -> None:
    cluster = cassandra().run(SERIAL_READ, 10, lose("gossip_digest", "n1 n2 n3"), claim(), 1)
    assert cluster.trace(Configure(retries=1), 1, AddNode(), only="client_reply") == [
        "1 n1 > A: client_reply code=quorum_impossible"
    ]
    assert cluster.trace(
        read(key=MOVING_KEY, level="SERIAL"), 1, Configure(retries=0), only="prepare client_reply"
    ) == ["1 n1 > n3 n2 n4: prepare ballot=13000.n1"]


def test_a_proposer_only_forgets_what_is_finished_and_cannot_be_retried() -> None:
    cluster = cassandra().run(claim(), 10, claim("pear", expected="apple"), 10)
    cluster.run(lose("commit", "n3"), claim("plum", expected="pear"), 10, SERIAL_READ, 1)
    proposer = cluster.actor("n1").role(Proposer)
    proposer.forget_except({"op2"})
    assert list(proposer.transactions) == ["op2", "op3", "op4"]
    assert cluster.actor("n1").storage.proposed == {"op2"}


def test_only_a_tie_costs_a_second_prepare() -> None:
    assert steps(cassandra(ties="cassandra").run(claim(), 20)) == "prepare read propose commit: quorum_reached"
    cluster = cassandra(ties="cassandra").run(stored("n1 n2", record("pear", 1000)), claim(expected="pear"), 20)
    assert steps(cluster) == "prepare read prepare read propose commit: quorum_reached"


def test_a_proposal_only_carries_skipped_time_if_there_is_any() -> None:
    cluster = cassandra().run(claim(), 6)
    assert cluster.actor("n2").storage.paxos[KEY].accepted.skipped_us is UNSET


def test_no_timer_is_left_of_a_transaction_that_is_over() -> None:
    cluster = cassandra(speculate_after_us=SECOND).run(lose("paxos_read", "n2"), SERIAL_READ, 205)
    assert cluster.timers("n1") == []
    cluster.actor("n1").role(Proposer).forget_except(())
    assert cluster.timers("n1") == []


def test_a_refused_prepare_is_only_counted() -> None:
    cluster = cassandra().run(claim(), 1, Crash("n2"), Freeze("n3"))
    assert cluster.trace(5, only="coordination") == ["2 coordination op1@n1: pending, round 1, 1 of 2, asked n1,n2,n3"]


def test_each_key_has_its_own_ballots() -> None:
    cluster = cassandra().run(read(key="other", level="SERIAL"), claim(), 10)
    assert cluster.disks()[0] == "apple@1000"


def test_a_rejection_is_added_to_the_earlier_answers() -> None:
    cluster = cassandra().run(rival("n2"), claim(), 3)
    assert [answer.reply_kind for answer in cluster.state("coordination", "op1@n1").answers] == ["ack", "stale"]


def test_forgetting_marks_nothing_as_proposed() -> None:
    cluster = cassandra().run(claim())
    cluster.actor("n1").role(Proposer).forget_except({"op1"})
    assert steps(cluster.run(1)) == "prepare: pending"
