"""Each tap in a worksheet gets the verdict that brute force gives, and every right answer is accepted."""

import random
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from itertools import count, permutations, product
from statistics import mean
from typing import Any

import msgspec
import pytest

from engine.model.changes import MessageState
from engine.model.commands import Crash, Gossip, Restart, Write
from engine.model.outcomes import Refused
from engine.model.sentence import Sentence
from engine.worksheets import gossip, merkle
from engine.worksheets.problem import Problem
from engine.worksheets.worksheet import GENERATORS, WorksheetView, generate, solution, work
from tests.engine.worksheets import judges
from tests.support.engine import story_of
from tests.support.seeds import with_seeds
from tests.support.worksheets import offered, tap_at_random
from webapp.content.worksheets import WORKSHEETS
from webapp.i18n.catalog import ENGLISH, sentence

pytestmark = pytest.mark.slow


def check(problem: Problem, taps: Sequence[object] = ()) -> WorksheetView:
    """Work a problem as in a check, and see that everything it says has a text with these facts."""
    view = work([problem], ".".join(map(str, taps)), is_check=True)
    for said in sentences_in(view):
        assert said.code in ENGLISH.words
        assert "{" not in sentence(said.code, said.facts)
    return view


def sentences_in(view: WorksheetView) -> list[Sentence]:
    feedback = [view.feedback.sentence] if view.feedback and view.feedback.sentence else []
    return [view.lead, view.asks, *(option.label for option in (*view.options, *view.claims)), *feedback]


def picture_of(problem: Problem) -> dict[str, Any]:
    return msgspec.to_builtins(check(problem).picture)


def wrong_taps(problem: Problem, taps: Sequence[object] = ()) -> set[str]:
    """Return the next taps that end a check. Each must say why."""
    views = {target: check(problem, [*taps, target]) for target in offered(check(problem, taps))}
    failed = {target: view for target, view in views.items() if view.state == "failed"}
    assert all(view.feedback and view.feedback.sentence for view in failed.values())
    return set(failed)


def assert_only(problem: Problem, *right: object) -> None:
    """Check that one sequence of options solves a problem, and that any other fails immediately."""
    for place, tap in enumerate(right):
        assert set(offered(check(problem, right[:place]))) - wrong_taps(problem, right[:place]) == {str(tap)}
    assert check(problem, right).state == "solved"


def judge_build(problem: Problem, _luck: random.Random) -> None:
    assert_only(problem, *judges.new_vector(picture_of(problem)))


def judge_compare(problem: Problem, _luck: random.Random) -> None:
    assert_only(problem, judges.node_decision(picture_of(problem)))


def judge_history(problem: Problem, luck: random.Random) -> None:
    picture = picture_of(problem)
    bars = picture["bars"]
    proofs = judges.proofs(picture)
    assert (check(problem, ["impossible"]).state == "failed") == (not proofs)
    for points in (*_random_points(bars, luck), *_earliest_points(picture)):
        order = [bars[place] for place in sorted(points, key=lambda place: points[place])]
        state = check(problem, [*(f"{place}-{point}" for place, point in points.items()), "finish"]).state
        assert state == ("solved" if judges.explains_reads(order, picture["first_value"]) else "failed")

    innocent = {
        str(place)
        for place, bar in enumerate(bars)
        if not bar["writes"] and all(place not in proof for proof in proofs)
    }
    for proof in proofs:
        witnesses = luck.sample(sorted(proof), len(proof))
        assert wrong_taps(problem, ["impossible", *witnesses[:-1]]) == {*innocent, "finish"}
        assert check(problem, ["impossible", *witnesses, "finish"]).state == "solved"


def _random_points(bars: list[dict[str, Any]], luck: random.Random) -> Iterator[dict[int, int]]:
    for _ in range(4):
        points: dict[int, int] = {}
        for place, bar in enumerate(bars):
            points[place] = luck.choice(
                [point for point in range(bar["start"] + 1, bar["end"]) if point not in points.values()]
            )
        yield points


def _earliest_points(picture: dict[str, Any]) -> Iterator[dict[int, int]]:
    """Yield points for each order that works, unless it's too tight for whole numbers."""
    for order in judges.orders(picture["bars"], picture["first_value"]):
        points: dict[int, int] = {}
        for bar in order:
            points[picture["bars"].index(bar)] = max([bar["start"], *points.values()]) + 1
        if all(point < picture["bars"][place]["end"] for place, point in points.items()):
            yield points


def judge_ring(problem: Problem, luck: random.Random) -> None:
    picture = picture_of(problem)
    owners = [place["node"] for place in picture["places"]]
    replicas = judges.replicas(picture)
    assert wrong_taps(problem) == {str(place) for place, node in enumerate(owners) if node not in replicas}
    for nodes in permutations(sorted(replicas)):
        taps = [luck.choice([place for place, owner in enumerate(owners) if owner == node]) for node in nodes]
        assert check(problem, taps).state == "solved"
    # A node's other place doesn't give it a second copy.
    first, second = (place for place, owner in enumerate(owners) if owner == owners[0])
    assert check(problem, [first, second]).state == "failed"
    # A double tap costs nothing.
    assert {check(problem, [place, place]).state for place in (first, second)} == {"open"}


def judge_round(problem: Any, luck: random.Random) -> None:
    nodes = picture_of(problem)["nodes"]
    knowing = {node["id"] for node in nodes if node["state"] == "knows"}
    learners = judges.learners(knowing, {node["id"]: node["calls"] for node in nodes}, problem.mode)
    others = {node["id"] for node in nodes} - knowing - learners
    taps = luck.sample(sorted(learners), len(learners))
    assert wrong_taps(problem, taps[:-1]) == {*others, "finish"}
    assert check(problem, [*taps, "finish"]).state == "solved"


def judge_stall(problem: Problem, _luck: random.Random) -> None:
    states = [node["state"] for node in picture_of(problem)["nodes"]]
    (mode,) = judges.sure_modes(states.count("knows"), len(states))
    assert_only(problem, mode)


def judge_trees(problem: Any, luck: random.Random) -> None:
    differing = judges.differing_forks(picture_of(problem), set(problem.changed))
    taps: list[str] = []
    while len(taps) < len(differing):
        view = check(problem, taps)
        sent = [fork for fork in msgspec.to_builtins(view.picture)["forks"] if fork["theirs"] is not None]
        assert [fork["target"] for fork in sent] == view.targets
        assert {fork["target"] for fork in sent if fork["own"] != fork["theirs"]} == differing & set(view.targets)
        assert wrong_taps(problem, taps) == {*view.targets, "finish"} - differing
        taps.append(luck.choice([target for target in view.targets if target in differing and target not in taps]))
    assert check(problem, [*taps, "finish"]).state == "solved"


def judge_count(problem: Problem, _luck: random.Random) -> None:
    picture = picture_of(problem)
    assert_only(problem, judges.comparisons(picture["branches"], len(picture["path"])))


JUDGES: dict[str, Callable[[Any, random.Random], None]] = {
    "build": judge_build,
    "compare": judge_compare,
    "history": judge_history,
    "ring": judge_ring,
    "round": judge_round,
    "stall": judge_stall,
    "trees": judge_trees,
    "count": judge_count,
}


@with_seeds(10, fuzz=100)
@pytest.mark.parametrize("kind", GENERATORS)
def test_verdicts_agree_with_brute_force(kind: str, seeds: range) -> None:
    for seed in seeds:
        problems = generate(kind, seed)
        for problem in problems:
            JUDGES[problem.topic](problem, random.Random(seed))
        assert work(problems, solution(problems)).state == "solved"


@pytest.mark.parametrize("name", WORKSHEETS)
def test_the_lessons_worksheets_agree_with_brute_force(name: str) -> None:
    for problem in WORKSHEETS[name]:
        # The others have nothing to judge, or begin with some points.
        if problem.topic in JUDGES and not getattr(problem, "given", ()):
            JUDGES[problem.topic](problem, random.Random(name))


@pytest.mark.parametrize("kind", GENERATORS)
def test_random_taps_hardly_ever_pass_a_check(kind: str) -> None:
    luck = random.Random(kind)
    endings = Counter(
        list(tap_at_random(generate(kind, number % 10), luck, is_check=True))[-1].state for number in range(100)
    )
    assert endings["solved"] <= 0.02 * endings.total()


@pytest.mark.parametrize("name", WORKSHEETS)
def test_after_any_taps_the_help_leads_to_the_end_and_everything_has_a_text(name: str) -> None:
    problems = WORKSHEETS[name]
    luck = random.Random(name)
    for _ in range(8):
        view = work(problems, "")
        for view, _ in zip(tap_at_random(problems, luck, is_check=False), range(luck.randint(1, 30)), strict=False):
            assert all("{" not in sentence(said.code, said.facts) for said in sentences_in(view))
            # What's sent again leads to the same place.
            again = work(problems, view.taps)
            assert (again.taps, again.state, again.asks) == (view.taps, view.state, view.asks)
        for helps in count():
            if view.next_tap is None:
                break
            assert helps < 30
            view = work(problems, ".".join(filter(None, [view.taps, view.next_tap])))
        assert view.state == "solved"


def test_no_answer_and_no_place_among_the_answers_is_usually_right() -> None:
    rights = defaultdict[str, Counter[int]](Counter)
    for kind, seed in product(("vectors", "push_or_pull", "merkle_trees"), range(25)):
        for problem in generate(kind, seed):
            view = work([problem], "")
            if view.options:
                rights[problem.topic][offered(view).index(view.next_tap or "")] += 1
    shares = {topic: max(places.values()) / places.total() for topic, places in rights.items()}
    assert shares.keys() == {"build", "compare", "stall", "count"}
    assert shares.pop("stall") < 0.65
    assert max(shares.values()) < 0.5


def test_a_check_gives_nothing_away() -> None:
    history, _ = generate("linearizable", 0)
    view = check(history, [f"{place}-20" for place in range(6)])
    picture = msgspec.to_builtins(view.picture)
    assert (view.state, view.next_tap, view.feedback and view.feedback.sentence) == ("open", None, None)
    assert picture["spans"] == []
    assert {bar["fits"] for bar in picture["bars"]} == {None}
    assert len({bar["point"] for bar in picture["bars"]}) == 6


def test_only_a_bar_has_positions() -> None:
    history = WORKSHEETS["history-by-hand"][0]
    assert check(history, ["1-10", "2-13", "0-19", "3-33", "finish-1"]).state == "solved"


@pytest.mark.parametrize("taps", ["next", "12", "0.", "0..1", "0-", "0-123", "finish", "N", "0.2.5.0", "٣"])
def test_a_tap_that_is_not_offered_is_refused(taps: str) -> None:
    with pytest.raises(Refused) as refused:
        work(WORKSHEETS["ring-by-hand"], taps)
    assert (refused.value.code, refused.value.field) == ("invalid", "taps")


def test_nothing_follows_the_wrong_tap_in_a_check() -> None:
    assert work(WORKSHEETS["ring-by-hand"], "1", is_check=True).taps == "1"
    # A refusal would give the mistake away, and not count it.
    ignored = work(WORKSHEETS["ring-by-hand"], "1.0", is_check=True)
    assert (ignored.taps, ignored.state) == ("1", "failed")


def rounds_by_chance(nodes: int, mode: str, luck: random.Random) -> int:
    knowing = {"0"}
    for rounds in count(1):
        calls = {str(node): str((node + luck.randrange(1, nodes)) % nodes) for node in range(nodes)}
        knowing |= judges.learners(knowing, calls, mode)
        if len(knowing) == nodes:
            return rounds
    raise AssertionError


@pytest.mark.parametrize("mode", gossip.MODES)
@pytest.mark.parametrize(("nodes", "runs"), [(16, 200), (256, 40)])
def test_the_expected_rounds_are_within_one_of_random_runs(nodes: int, runs: int, mode: gossip.Mode) -> None:
    luck = random.Random(mode)
    average = mean(rounds_by_chance(nodes, mode, luck) for _ in range(runs))
    assert len(gossip.expected_spread(nodes, mode)) == pytest.approx(average, abs=1)


@pytest.mark.parametrize("digest", ["versions", "merkle"])
def test_the_costs_are_those_of_a_real_exchange(digest: str) -> None:
    story = story_of(2, w=1, r=1, versions="counter", gossip_mode="push_pull", gossip_digest=digest)
    story.play(*(Write("A", merkle.key_name(number), "old") for number in range(16)))
    story.play(Crash("n2"), Write("A", merkle.key_name(0), "new"), Restart("n2"), Gossip("n1"))
    story.notes()
    sent = {change.id: change.fields for change in story.changes if isinstance(change.fields, MessageState)}
    search = [
        message for message in sent.values() if message.type in ("merkle_hashes", "merkle_differs", "gossip_digest")
    ]
    questions = [message for message in search if message.source == "n1"]

    costs = merkle.costs_of(16)
    cost = costs.with_tree if digest == "merkle" else costs.with_list
    assert cost.trips == len(questions)
    assert cost.comparisons == sum(message.count or 0 for message in questions)
    assert cost.bytes == pytest.approx(sum(message.bytes for message in search), rel=0.03)


def test_the_texts_about_costs_hold() -> None:
    few, some, many, million = map(merkle.costs_of, merkle.KEY_COUNTS)
    assert all(
        ours < trees for ours, trees in zip(*map(msgspec.structs.astuple, (few.with_list, few.with_tree)), strict=True)
    )
    assert (some.keys // few.keys, some.with_tree.comparisons) == (64, few.with_tree.comparisons)
    assert many.with_tree.comparisons > some.with_tree.comparisons
    assert million.with_tree.bytes < 10**6 < million.with_list.bytes
    assert (million.with_tree.trips, million.with_list.trips) == (5, 1)
