"""Every challenge can be solved, its par is true, and a wrong attempt learns why it didn't work."""

from collections.abc import Iterable, Iterator
from itertools import product
from typing import Any

import pytest
from msgspec import structs

from engine.counterexamples import InjectedFault, SearchSpace, find
from engine.counterexamples.trial import Trial
from engine.model.changes import Change
from engine.model.commands import Configure, OperationCommand, Read, Write
from engine.model.guarantees import SearchableGuarantee
from engine.model.outcomes import Refused
from engine.model.sentence import Sentence
from webapp.challenges.catalog import BREAK, BUILD
from webapp.challenges.rules import (
    Availability,
    BreakChallenge,
    BuildChallenge,
    Design,
    Safety,
    attack,
    cluster_of,
    judge_design,
    with_operations,
)
from webapp.i18n.catalog import ENGLISH, sentence
from webapp.runs import replay
from webapp.runs.replay import unpack

pytestmark = pytest.mark.slow

WRITE, READ = Write("A", "x", "pear"), Read("B", "x")


def space_of(
    *operations: OperationCommand, guarantee: SearchableGuarantee = "linearizability", **settings: Any
) -> SearchSpace:
    space = structs.replace(cluster_of({"nodes": 3} | settings), guarantee=guarantee, faults=("crash", "partition"))
    return with_operations(space, operations)


# The built-in challenges, and some that a teacher could make.
SPACES = {challenge.slug: challenge.space for challenge in BREAK} | {
    "halves": space_of(WRITE, READ, nodes=4, w=2, r=2),
    "two_leaders": space_of(WRITE, Write("B", "x", "plum"), Read("A", "x"), strategy="leader", failover_us=20_000),
    "followers": space_of(WRITE, Read("A", "x"), guarantee="read_your_writes", strategy="leader", follower_reads=True),
    "two_reads": space_of(WRITE, READ, READ, guarantee="monotonic_reads"),
    "sticky": space_of(WRITE, READ, READ, guarantee="monotonic_reads", w=1, r=1, session="sticky"),
}
ONE_SPARE = BuildChallenge(
    "one_spare",
    fixed={},
    prices=dict.fromkeys(("nodes", "w", "r"), ((1, 1), (2, 2), (3, 3), (4, 4))),
    requirements=(
        Availability("write", 1),
        Availability("read", 1),
        Safety("fresh", "read_your_writes", ("delay",), (WRITE, Read("A", "x"))),
    ),
    best={"nodes": 3, "w": 2, "r": 2},
)
each_break = pytest.mark.parametrize("challenge", BREAK, ids=lambda challenge: challenge.slug)
each_build = pytest.mark.parametrize("challenge", BUILD, ids=lambda challenge: challenge.slug)


def sample_of(challenges: tuple, count: int) -> pytest.MarkDecorator:
    """Test the first few challenges always, and the others with the long tests."""
    cases = [
        pytest.param(challenge, id=challenge.slug, marks=[pytest.mark.release("course")] * (i >= count))
        for i, challenge in enumerate(challenges)
    ]
    return pytest.mark.parametrize("challenge", cases)


def text(feedback: Sentence) -> str:
    return sentence(feedback.code, {"nodes": " and ".join(feedback.nodes)} | feedback.facts)


def effects(changes: Iterable[Change]) -> list[Change]:
    return [change for change in changes if change.kind in ("operation", "record")]


def faults(*moves: str) -> list[InjectedFault]:
    return [InjectedFault(kind, target, int(turn)) for kind, target, turn in map(str.split, moves)]


def designs(challenge: BuildChallenge) -> Iterator[Design]:
    """Yield everything that the learner can choose."""
    for values in product(*(dict(prices) for prices in challenge.prices.values())):
        design = dict(zip(challenge.prices, values, strict=True))
        if "nodes" not in design or max(design["w"], design.get("r", 1)) <= design["nodes"]:
            yield design


def test_each_challenge_has_its_texts() -> None:
    required = {
        f"challenge.{challenge.slug}.{part}"
        for challenge in BREAK + BUILD
        for part in ("title", "goal", "hint", "takeaway")
    }
    required |= {f"challenge.{challenge.slug}.story" for challenge in BREAK}
    assert {code for code in ENGLISH.words if code.startswith("challenge.")} == required
    names = {need.name for challenge in BUILD for need in challenge.requirements if isinstance(need, Safety)}
    assert {f"challenges.requirement.{name}" for name in names} <= ENGLISH.words.keys()


@each_break
def test_the_search_confirms_the_par_with_moves_that_the_learner_has(challenge: BreakChallenge) -> None:
    found = find(challenge.space, len(challenge.best), needs_fewest=True).counterexample
    assert found.has_fewest_faults
    assert len(found.faults) == len(challenge.best)
    assert attack(challenge.space, found.faults).won


@sample_of(BREAK, 4)
def test_no_moves_of_the_learner_beat_the_par(challenge: BreakChallenge) -> None:
    """Walk through the game itself, without the search. The first attempt is to do nothing."""
    attempts: list[tuple[InjectedFault, ...]] = [()]
    for moves in attempts:
        result = attack(challenge.space, moves)
        assert not result.won, moves
        assert text(result.feedback)
        assert effects(result.changes) == effects(
            Trial(challenge.space, challenge.space.operations, moves, has_details=True).take_changes()
        )
        if len(moves) + 1 < len(challenge.best):
            options = [fault for point in result.points for fault in point.options]
            attempts += [(*moves, fault) for fault in options[options.index(moves[-1]) + 1 if moves else 0 :]]


@each_break
def test_the_best_attack_wins_and_its_log_replays_the_same_run(challenge: BreakChallenge) -> None:
    result = attack(challenge.space, challenge.best[::-1])
    assert result.won
    assert text(result.feedback)
    assert not result.feedback.code.endswith("_initial"), "a stale read should return an old value"
    replayed = replay.stream(*unpack(result.walkthrough.packed))
    searched = Trial(challenge.space, challenge.space.operations, challenge.best, has_details=True).take_changes()
    assert effects(replayed) == effects(searched) == effects(result.changes)


@pytest.mark.parametrize(
    ("slug", "moves", "expected"),
    [
        ("halves", ["crash n1 0"], "B got pear from n2."),
        ("halves", ["crash n1 1"], "B got pear from n2 and n4."),
        ("halves", ["crash n1 0", "crash n2 0", "crash n3 0"], "A never got an OK for pear"),
        ("halves", ["crash n1 1", "crash n2 1", "crash n3 1"], "B’s last read didn’t succeed"),
        ("two_leaders", ["partition n1 0"], "A never got an OK for pear. Such a write may still take effect"),
        ("followers", [], "A got pear from n3."),
        ("beyond_repair", ["loss m7 0"], "Read repair brought n2 up to date"),
        ("two_reads", ["crash n1 0", "crash n2 0"], "it had never read pear before"),
    ],
)
def test_a_wrong_attack_learns_what_stood_in_its_way(slug: str, moves: list[str], expected: str) -> None:
    result = attack(SPACES[slug], faults(*moves))
    assert not result.won
    assert expected in text(result.feedback)


@pytest.mark.parametrize("moves", [["crash n1 0"], ["delay m99 1"], ["delay m7 0"], ["delay m7 1", "delay m7 2"]])
def test_moves_outside_of_the_search_space_are_refused(moves: list[str]) -> None:
    with pytest.raises(Refused) as refused:
        attack(SPACES["slow_mail"], faults(*moves))
    assert refused.value.field == "faults"


@pytest.mark.parametrize(
    "change",
    [{"operations": ()}, {"operations": (Read("A", "x"),) * 7}, {"settings": Configure(gossip_every_us=1)}],
)
def test_a_challenge_that_is_empty_or_too_large_is_refused(change: dict) -> None:
    with pytest.raises(Refused):
        attack(structs.replace(SPACES["slow_mail"], **change), ())


def test_a_node_that_crashes_right_after_its_reply_is_mentioned_in_that_order() -> None:
    step = attack(SPACES["sticky"], faults("crash n2 0", "crash n3 2")).walkthrough.steps[2]
    assert [line.code for line in step.sentences] == ["walkthrough.read", "walkthrough.answered", "note.node_down"]


@pytest.mark.parametrize("strategy", ["client", "coordinator", "leader"])
def test_the_learner_can_repeat_what_the_search_finds_in_any_cluster(strategy: str) -> None:
    settings = Configure(strategy=strategy, w=1, r=1, follower_reads=True, gossip_every_us=50_000)
    space = SearchSpace(settings=settings, operations=(Write("A", "x", "a"), Read("B", "x")), faults=("loss", "wipe"))
    assert attack(space, find(space).counterexample.faults).won


@each_build
def test_the_best_design_wins_and_the_first_one_does_not(challenge: BuildChallenge) -> None:
    best = judge_design(challenge, challenge.best)
    assert best.won
    changes = replay.stream(*unpack(best.walkthrough.packed))
    assert {change.id: change.fields.outcome for change in changes if change.kind == "operation"}.popitem()[1] == "ok"
    assert not judge_design(challenge, next(designs(challenge))).won


@sample_of(BUILD, 1)
def test_each_cheaper_design_fails_and_each_winner_is_safe_in_all_runs(challenge: BuildChallenge) -> None:
    for design in designs(challenge):
        result = judge_design(challenge, design)
        assert text(result.feedback)
        assert not result.won or result.score >= challenge.price(challenge.best), design
        for need in challenge.requirements[: result.met]:
            if isinstance(need, Safety):
                assert need.is_proven(cluster_of({**challenge.fixed, **design})), design


def test_a_wrong_design_learns_which_requirement_failed_and_how() -> None:
    fragile, stale = (judge_design(ONE_SPARE, {"nodes": 3, "w": 1, "r": r}) for r in (3, 2))
    assert (fragile.met, text(fragile.feedback)) == (1, "With n1 down, the read didn’t succeed.")
    assert (stale.met, stale.feedback.code) == (2, "check.read_your_writes")


@pytest.mark.parametrize("change", [{"w": 9}, {"w": True}, {"w": 4}, {"sloppy": True}])
def test_a_design_that_is_not_offered_is_refused(change: Design) -> None:
    with pytest.raises(Refused):
        judge_design(ONE_SPARE, {**ONE_SPARE.best, **change})
