"""Each rule of the challenges, in a small cluster. Messages take 1 ms, and an operation starts every 3 ms."""

from collections.abc import Callable
from typing import Any

import msgspec
import pytest
from msgspec.structs import replace

from engine import Scenario, Scripted
from engine.checks import Verdict
from engine.counterexamples import InjectedFault, SearchSpace
from engine.counterexamples.trial import Trial
from engine.model.commands import Crash, Delete, Drop, Hold, Increment, OperationCommand, Read, Release, Write
from engine.model.outcomes import Refused
from engine.model.sentence import Sentence
from webapp.challenges.rules import (
    AttackResult,
    Availability,
    BuildChallenge,
    Playthrough,
    Safety,
    attack,
    cluster_of,
    halfway,
    judge_design,
    violation,
    with_operations,
)
from webapp.guarantees.walkthrough import Walkthrough
from webapp.runs.replay import unpack

pytestmark = pytest.mark.slow

WRITE = Write("A", "x", "pear")
READ = Read("B", "x")
PEAR = {"reader": "B", "writer": "A", "value": "pear"}


def challenge(
    *operations: OperationCommand, offers: str = "crash", guarantee: str = "linearizability", **settings: Any
) -> SearchSpace:
    cluster = replace(cluster_of({"nodes": 3} | settings), guarantee=guarantee, faults=tuple(offers.split()))
    return with_operations(cluster, operations)


def play(space: SearchSpace, *moves: str) -> AttackResult:
    """Attack with moves such as "crash n1 0": a kind, a target, and a turn."""
    return attack(space, [InjectedFault(kind, target, int(turn)) for kind, target, turn in map(str.split, moves)])


def choices(result: AttackResult) -> list[tuple[int, int, str]]:
    return [(point.at_us, point.turn, " ".join(fault.target for fault in point.options)) for point in result.points]


def refusal(function: Callable[..., object], *arguments: object) -> tuple[str, str | None]:
    with pytest.raises(Refused) as refused:
        function(*arguments)
    return refused.value.code, refused.value.field


def story(walkthrough: Walkthrough) -> list[str]:
    """Return a run's operations and crashes."""
    _, entries = unpack(walkthrough.packed)
    commands = [msgspec.json.decode(entry.command) for entry in entries]
    return [
        f"{command['type']} {command.get('node') or command['client']}"
        for command in commands
        if command["type"] in ("crash", "read", "write")
    ]


# Break it


def test_an_attack_wins_if_it_violates_the_guarantee_and_its_score_is_its_number_of_faults() -> None:
    space = challenge(WRITE, READ, nodes=2, w=1, r=1)
    stale = play(space, "crash n1 0", "crash n2 1")
    assert (stale.won, stale.score, stale.feedback.code) == (True, 2, "challenges.stale")
    assert stale.walkthrough.steps[-1].sentences == (stale.feedback,)
    fresh = play(space, "crash n2 1")
    assert (fresh.won, fresh.score, fresh.feedback) == (False, 1, Sentence("challenges.held.fresh", PEAR, ("n1",)))


def test_a_challenge_has_one_to_six_operations() -> None:
    for count in (1, 6):
        assert not play(challenge(*[READ] * count)).won
    for count in (0, 7):
        assert refusal(play, challenge(*[READ] * count)) == ("invalid", "space.operations")


@pytest.mark.parametrize("option", [{"latency": "EVEN"}, {"offers": "crash link_delay"}, {"offers": "node_delay"}])
def test_a_challenge_has_no_latency_profile_and_no_lasting_delays(option: dict[str, str]) -> None:
    assert refusal(play, challenge(WRITE, READ, **option)) == ("invalid", "space")


def test_a_run_can_have_as_many_changes_as_the_limit_but_no_more(monkeypatch: pytest.MonkeyPatch) -> None:
    space = challenge(WRITE)
    changes = len(Trial(space, space.operations, (), has_details=True).take_changes())
    monkeypatch.setattr("webapp.challenges.rules.CHANGES_MAX", changes)
    assert not play(space).won
    monkeypatch.setattr("webapp.challenges.rules.CHANGES_MAX", changes - 1)
    with pytest.raises(Refused) as refused:
        play(space)
    assert (refused.value.code, refused.value.facts) == ("too_long", {"max": changes - 1})


def test_a_node_can_have_two_faults_at_the_same_time_but_a_message_only_one() -> None:
    space = challenge(WRITE, READ, offers="crash wipe loss delay")
    assert play(space, "wipe n1 0", "crash n1 1").score == 2
    assert refusal(play, space, "loss m7 0", "delay m7 1") == ("invalid", "faults")
    assert refusal(play, space, "crash n1 1", "crash n1 1") == ("invalid", "faults")


def test_a_crash_is_offered_just_before_its_operation_and_a_wipe_after_it() -> None:
    assert choices(play(challenge(WRITE, READ))) == [(2999, 0, "n1 n2 n3"), (5999, 1, "n1 n2 n3")]
    assert choices(play(challenge(WRITE, READ, offers="wipe"))) == [(5999, 1, "n1 n2 n3")]


def test_a_wipe_after_the_last_operation_is_only_offered_if_the_disks_are_checked() -> None:
    assert choices(play(challenge(WRITE, offers="wipe"))) == []
    space = challenge(WRITE, offers="wipe", guarantee="convergence")
    assert choices(play(space)) == [(5999, 1, "n1 n2 n3")]
    assert play(space, "wipe n1 0").won


def test_messages_that_are_sent_together_are_offered_together_halfway() -> None:
    space = challenge(WRITE, READ, offers="loss", guarantee="convergence", read_repair="async")
    assert choices(play(space)) == [(3500, 0, "m7 m8 m9"), (4500, 0, "m10 m11 m12"), (6500, 1, "m13 m14 m15")]
    # A lost request gets no reply.
    assert choices(play(space, "loss m7 0"))[1] == (4500, 0, "m10 m11")


def test_only_commands_for_messages_move_halfway() -> None:
    script = (
        Scripted(0, Drop("m1")),
        Scripted(0, Hold("m2")),
        Scripted(100, Crash("n1")),
        Scripted(900, Release("m2")),
    )
    moved = halfway(Scenario(name="", title="", claim="", nodes=3, script=script)).script
    assert [(step.at_us, type(step.command)) for step in moved] == [
        (100, Crash),
        (500, Drop),
        (500, Hold),
        (1400, Release),
    ]


def test_the_result_is_certain_at_the_last_response_unless_the_disks_are_checked() -> None:
    assert play(challenge(WRITE, READ)).ends_us == 8000
    assert play(challenge(WRITE, READ, guarantee="convergence")).ends_us == 9000


def test_only_a_register_with_a_single_write_begins_with_an_old_value() -> None:
    assert challenge(WRITE, READ).old_value == challenge(WRITE, datatype="register").old_value == "apple"
    assert challenge(READ).old_value is None
    assert challenge(WRITE, WRITE).old_value is None
    assert challenge(Increment("A", "x"), datatype="counter").old_value is None


def test_the_write_of_the_old_value_is_not_a_turn() -> None:
    for operations in ((WRITE, READ), (WRITE, WRITE)):
        run = Playthrough(challenge(*operations), ())
        assert [operation.value for operation in run.operations.values()] == ["pear", "pear"]


@pytest.mark.parametrize(
    ("verdict", "text"),
    [
        ("siblings", "challenges.siblings"),
        ("stale_read", "challenges.stale"),
        ("lost_write", "challenges.stale"),
        ("diverged", "check.diverged"),
    ],
)
def test_some_violations_have_a_simpler_text(verdict: str, text: str) -> None:
    assert violation(Verdict("violated", verdict, {"key": "x"})) == Sentence(text, {"key": "x"})


@pytest.mark.parametrize("strategy", ["client", "coordinator"])
def test_a_fresh_read_names_the_nodes_that_had_the_value(strategy: str) -> None:
    via = "n1" if strategy == "coordinator" else None
    space = challenge(WRITE, replace(READ, via=via), strategy=strategy)
    assert play(space, "crash n1 0", "crash n2 1").feedback == Sentence("challenges.held.fresh", PEAR, ("n3",))


def test_a_fresh_read_does_not_name_late_replies() -> None:
    assert len(play(challenge(WRITE, READ, w=3, r=2)).feedback.nodes) == 2


def test_a_fresh_read_from_a_leader_names_the_leader() -> None:
    assert play(challenge(WRITE, READ, strategy="leader")).feedback == Sentence("challenges.held.fresh", PEAR, ("n1",))


def test_if_no_reply_has_the_merged_value_its_source_is_the_coordinator() -> None:
    increments = (Increment("A", "x", via="n1"), Increment("B", "x", via="n2"))
    space = challenge(
        *increments,
        replace(READ, via="n2"),
        nodes=2,
        w=1,
        r=2,
        strategy="coordinator",
        datatype="counter",
        merge="crdt",
        versions="vector",
    )
    run = Playthrough(space, (InjectedFault("crash", "n2", 0), InjectedFault("crash", "n1", 1)))
    assert (run.operations["op3"].value, run.sources("op3")) == ("2", ("n2",))


def test_a_read_that_fails_violates_nothing() -> None:
    assert play(challenge(WRITE, READ, r=3), "crash n1 1").feedback == Sentence("challenges.held.no_answer", PEAR)


def test_a_write_that_fails_promises_nothing() -> None:
    space = challenge(WRITE, READ, nodes=2, w=2, r=1)
    assert play(space, "crash n1 0", "crash n2 1").feedback == Sentence("challenges.held.no_promise", PEAR)


def test_a_write_without_an_ok_may_take_effect_after_a_later_one() -> None:
    """A is cut off with the old leader, which still has its write."""
    space = challenge(
        WRITE, Write("B", "x", "plum"), Read("A", "x"), offers="partition", strategy="leader", failover_us=20_000
    )
    assert play(space, "partition n1 0").feedback == Sentence("challenges.held.late_write", PEAR | {"reader": "A"})


@pytest.mark.parametrize("writer", ["A", "B"])
def test_monotonic_reads_are_only_about_what_the_same_client_has_read(writer: str) -> None:
    space = challenge(Write(writer, "x", "pear"), Read("A", "x"), READ, guarantee="monotonic_reads", nodes=2, w=1, r=1)
    feedback = play(space, "crash n1 0", "crash n1 1", "crash n2 2").feedback
    assert feedback == Sentence("challenges.held.never_seen", PEAR | {"writer": writer})


def test_convergence_names_the_nodes_that_were_repaired() -> None:
    space = challenge(WRITE, READ, guarantee="convergence", w=1, r=3, read_repair="async")
    assert play(space, "crash n1 0", "crash n3 0").feedback == Sentence("challenges.held.repaired", nodes=("n1", "n3"))
    assert play(space).feedback == Sentence("check.converged")


@pytest.mark.parametrize(
    ("space", "moves"),
    [
        (challenge(READ), []),
        (challenge(READ, WRITE), []),
        (challenge(WRITE, Delete("A", "x"), READ, guarantee="stays_deleted"), []),
        (
            challenge(WRITE, Write("A", "x", "plum"), READ, guarantee="read_your_writes", nodes=2, w=1, r=1),
            ["crash n1 1", "crash n2 2"],
        ),
        (
            challenge(WRITE, Write("A", "x", "plum"), READ, guarantee="read_your_writes", w=2, r=1),
            ["crash n1 0", "crash n2 0", "crash n1 1", "crash n2 2", "crash n3 2"],
        ),
    ],
    ids=["no write", "no last read", "deleted", "an older write", "no value"],
)
def test_without_a_simple_reason_the_feedback_is_the_verdict(space: SearchSpace, moves: list[str]) -> None:
    result = play(space, *moves)
    assert not result.won
    assert result.feedback.code.startswith("check.")


# Build it

FRESH = Safety("fresh", "read_your_writes", ("delay",), (WRITE, Read("A", "x")))
SHOP = BuildChallenge(
    "shop",
    fixed={"nodes": 3},
    prices={"w": ((1, 10), (2, 20), (3, 30)), "r": ((1, 1), (2, 2), (3, 3))},
    requirements=(Availability("write", 1), Availability("read", 1), FRESH),
    best={"w": 2, "r": 2},
)


@pytest.mark.parametrize(
    ("w", "r", "expected"),
    [
        (3, 1, (False, 31, 0, "challenges.unavailable.write")),
        (1, 3, (False, 13, 1, "challenges.unavailable.read")),
        (1, 2, (False, 12, 2, "check.read_your_writes")),
        (2, 2, (True, 22, 3, "challenges.holds")),
    ],
)
def test_a_design_wins_if_it_meets_all_requirements_and_its_score_is_its_price(w: int, r: int, expected: tuple) -> None:
    result = judge_design(SHOP, {"w": w, "r": r})
    assert (result.won, result.score, result.met, result.feedback.code) == expected
    assert result.walkthrough.steps[-1].sentences == (result.feedback,)


@pytest.mark.parametrize(
    ("design", "field"),
    [
        ({"w": 2}, "design"),
        ({"w": 2, "r": 2, "nodes": 5}, "design"),
        ({"w": 2, "r": 4}, "design.r"),
        ({"w": True, "r": 2}, "design.w"),
    ],
)
def test_a_design_has_one_offered_value_for_each_setting(design: dict[str, int], field: str) -> None:
    assert refusal(SHOP.price, design) == ("invalid", field)


@pytest.mark.parametrize(
    ("attempt", "reason"),
    [
        (lambda: SHOP.price({}), "Expected w, r"),
        (lambda: SHOP.price({"w": 9, "r": 1}), "Expected a value that this challenge offers"),
        (
            lambda: play(challenge(WRITE), "wipe n1 0"),
            "Expected only faults that this run offers, at most one per message",
        ),
        (
            lambda: play(challenge(WRITE, latency="EVEN")),
            "Expected no latency profile, and no delays of whole links or nodes",
        ),
    ],
)
def test_a_refusal_says_what_was_expected(attempt: Callable[[], object], reason: str) -> None:
    with pytest.raises(Refused) as refused:
        attempt()
    assert refused.value.facts == {"reason": reason}


def test_availability_is_refuted_with_the_fewest_crashes_during_its_own_operation() -> None:
    cluster = cluster_of({"nodes": 3, "w": 2, "r": 3})
    assert Availability("write", 1).refute(cluster) is None
    failure = Availability("write", 2).refute(cluster)
    assert story(failure) == ["crash n1", "crash n2", "write A"]
    assert failure.steps[-1].sentences == (Sentence("challenges.unavailable.write", nodes=("n1", "n2")),)
    assert Availability("read", 0).refute(cluster) is None
    assert story(Availability("read", 2).refute(cluster)) == ["write A", "crash n1", "read B"]


def test_a_winning_design_is_shown_with_the_crashes_that_it_has_to_survive() -> None:
    def shown(*requirements: Availability | Safety) -> list[str]:
        return story(judge_design(replace(SHOP, requirements=requirements), {"w": 1, "r": 1}).walkthrough)

    assert shown() == ["write A", "read B"]
    assert shown(Availability("write", 2)) == ["crash n1", "crash n2", "write A", "read B"]
    assert shown(Availability("read", 2)) == ["write A", "crash n3", "crash n2", "read B"]


def test_overlapping_quorums_prove_fresh_reads_unless_disks_are_wiped() -> None:
    majorities = cluster_of({"nodes": 3, "w": 2, "r": 2})
    assert FRESH.is_proven(majorities)
    assert not FRESH.is_proven(cluster_of({"nodes": 3, "w": 2, "r": 1}))
    assert not replace(FRESH, faults=("wipe",)).is_proven(majorities)


def test_gossip_proves_convergence_even_if_disks_are_wiped() -> None:
    assert Safety("converges", "convergence", ("wipe",)).is_proven(cluster_of({"nodes": 3, "gossip_every_us": 50_000}))


def test_a_requirement_holds_if_its_own_faults_cannot_break_it() -> None:
    assert replace(FRESH, faults=()).refute(cluster_of({"nodes": 3, "w": 1, "r": 1})) is None


def test_fresh_reads_are_required_for_other_clients_too_but_monotonic_reads_are_not() -> None:
    cluster = cluster_of({"nodes": 2, "w": 1, "r": 1})
    shared = replace(FRESH, guarantee="fresh_reads", operations=(WRITE, READ))
    (conclusion,) = shared.refute(cluster).steps[-1].sentences
    assert (conclusion.code, conclusion.facts["value"]) == ("check.missed_write", "pear")
    assert replace(shared, guarantee="monotonic_reads").refute(cluster) is None


def test_a_design_fails_even_if_that_takes_four_faults() -> None:
    """With w = r = n, every disk has to be wiped."""
    wipes = replace(FRESH, faults=("wipe",))
    assert wipes.refute(cluster_of({"nodes": 4, "w": 4, "r": 4})) is not None
