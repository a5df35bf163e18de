"""What a worksheet says about a tap is true of the picture that the learner sees."""

import random
from collections.abc import Callable, Iterator, Sequence
from itertools import islice
from typing import Any, NamedTuple

import msgspec
import pytest

from engine.worksheets.histories import HistoryBar, JudgeHistory
from engine.worksheets.problem import Problem
from engine.worksheets.worksheet import GENERATORS, WorksheetView, generate, solution, work
from tests.engine.worksheets import judges
from tests.engine.worksheets.judges import Picture
from tests.support.seeds import with_seeds
from tests.support.worksheets import offered, random_tap
from webapp.content.worksheets import WORKSHEETS

pytestmark = pytest.mark.slow


class Answer(NamedTuple):
    """The ``reason`` is the code of the sentence, without its topic. ``before`` and ``after`` are pictures."""

    problem: Any
    tapped: str
    reason: str
    facts: dict[str, Any]
    about: str | None
    before: Picture
    after: Picture


def walk(problem: Problem, luck: random.Random) -> Iterator[WorksheetView]:
    """Yield the views on a way to the solution, with some detours."""
    view = work([problem], "")
    while view.next_tap:
        yield view
        view = after_tap(problem, view, random_tap(view, luck) if luck.random() < 0.3 else view.next_tap)


def after_tap(problem: Problem, view: WorksheetView, tap: str) -> WorksheetView:
    return work([problem], ".".join(filter(None, [view.taps, tap])))


def answers_of(problem: Problem, luck: random.Random) -> Iterator[Answer]:
    for view in islice(walk(problem, luck), 12):
        for tap in (*offered(view), random_tap(view, luck), view.next_tap):
            answered = after_tap(problem, view, tap or "")
            assert answered.feedback and answered.feedback.sentence and answered.tapped
            assert bool(answered.targets) == (answered.state == "open" and bool(view.targets))
            # This checks each field against its type, which the page relies on.
            msgspec.convert(msgspec.to_builtins(answered), WorksheetView)
            sentence = answered.feedback.sentence
            reason = sentence.code.removeprefix(f"worksheet.{problem.topic}.")
            before, after = msgspec.to_builtins([view.picture, answered.picture])
            yield Answer(problem, answered.tapped, reason, dict(sentence.facts), answered.feedback.about, before, after)


def true_of_build(answer: Answer) -> dict[str, object]:
    facts, picture = answer.facts, answer.before
    column = picture["rows"][-1]["numbers"].index(None)
    seen, unseen = (
        [row["numbers"][column] for row in picture["rows"] if row["role"] == role] for role in ("seen", "unseen")
    )
    assert (facts["writer"], facts["client"]) == (picture["writer"], picture["writers"][column])
    assert facts["highest"] == max(seen)
    entered = int(answer.tapped)
    is_own = facts["client"] == facts["writer"]
    earlier = entered - 1 if is_own else entered
    return {
        "own": is_own and facts.get("number") == entered == max(seen) + 1,
        "copied": not is_own and entered == max(seen),
        "forgets": entered < max(seen),
        "not_counted": is_own and entered == max(seen),
        "unseen": earlier > max(seen) and earlier in unseen,
        "added": earlier == sum(seen) and len(seen) == 2 and all(seen),
        "invents": not is_own and entered == max(seen) + 1,
        "too_high": earlier > max(seen),
    }


def true_of_compare(answer: Answer) -> dict[str, object]:
    facts, writers = answer.facts, answer.before["writers"]
    stored, arriving = (dict(zip(writers, row["numbers"], strict=True)) for row in answer.before["rows"])
    stored_ahead = [writer for writer in writers if stored[writer] > arriving[writer]]
    arriving_ahead = [writer for writer in writers if arriving[writer] > stored[writer]]
    assert [row["marked"] for row in answer.after["rows"]] == [stored_ahead, arriving_ahead]
    if answer.tapped == judges.node_decision(answer.before):
        fates = [row["role"] for row in answer.after["rows"]]
        assert fates == ["kept" if ahead else "dropped" for ahead in (stored_ahead, arriving_ahead)]
    writer = facts.get("writer")
    counts = facts.get("more"), facts.get("fewer")
    return {
        "siblings": facts.get("client") in stored_ahead and facts.get("other") in arriving_ahead,
        "right.replace": not stored_ahead,
        "right.ignore": not arriving_ahead,
        "no_siblings.stored": not stored_ahead,
        "no_siblings.arriving": not arriving_ahead,
        "loses.replace": writer in stored_ahead and counts == (stored[writer], arriving[writer]),
        "loses.ignore": writer in arriving_ahead and counts == (arriving[writer], stored[writer]),
    }


def value_at(picture: Picture, point: int) -> str:
    writes = [(bar["point"], bar["value"]) for bar in picture["bars"] if bar["writes"] and bar["point"] is not None]
    return max((write for write in writes if write[0] < point), default=(0, picture["first_value"]))[1]


def lacks_write(picture: Picture, read: Picture) -> bool:
    return any(bar["writes"] and bar["value"] == read["value"] and bar["point"] is None for bar in picture["bars"])


def check_points(picture: Picture) -> None:
    placed = [bar for bar in picture["bars"] if bar["point"] is not None]
    assert len({bar["point"] for bar in placed}) == len(placed)
    for bar in placed:
        assert bar["start"] < bar["point"] < bar["end"]
        is_judged = not (bar["writes"] or lacks_write(picture, bar))
        assert bar["fits"] == (bar["value"] == value_at(picture, bar["point"]) if is_judged else None)
    assert all(span["value"] == value_at(picture, span["end"]) for span in picture["spans"])


def true_of_history(answer: Answer) -> dict[str, object]:
    check_points(answer.after)
    return true_of_proof(answer) if answer.before["is_proving"] else true_of_points(answer)


def true_of_points(answer: Answer) -> dict[str, object]:
    facts, picture = answer.facts, answer.after
    bars = picture["bars"]
    if answer.tapped == "impossible":
        orders = judges.orders(bars, picture["first_value"])
        written = [[bar["value"] for bar in order if bar["writes"]] for order in orders]
        return {
            "prove": not orders,
            "possible.order": [facts.get("value"), facts.get("later")] in written,
            "possible.move": orders and len(written[0]) == 1,
        }
    bar = bars[int(answer.about or answer.tapped)]
    assert (facts.get("client", bar["client"]), facts.get("value", bar["value"])) == (bar["client"], bar["value"])
    return {
        "write": bar["writes"],
        "fits": bar["fits"],
        "needs_write": not bar["writes"] and lacks_write(picture, bar),
        "clash": bar["fits"] is False and facts.get("stored") == value_at(picture, bar["point"]),
        "linearizable": all(bar["point"] is not None if bar["writes"] else bar["fits"] for bar in bars),
    }


def true_of_proof(answer: Answer) -> dict[str, object]:
    facts, bars = answer.facts, answer.before["bars"]
    writes = [bar for bar in bars if bar["writes"]]
    chosen = [bar for bar in bars if bar["is_in_proof"]]
    if answer.tapped != "finish":
        bar = bars[int(answer.tapped)]
        others = [other for other in bars if other is not bar]
        return {
            "is_write": bar["writes"],
            "again": bar in chosen,
            "innocent": not bar["writes"] and not judges.orders(others, answer.before["first_value"]),
            "witness": facts == {"client": bar["client"], "value": bar["value"]},
        }
    is_satisfied = bool(judges.orders(writes + chosen, answer.before["first_value"]))
    firsts = [bar for bar in chosen if (bar["client"], bar["value"]) == (facts.get("client"), facts.get("value"))]
    seconds = [bar for bar in chosen if (bar["client"], bar["value"]) == (facts.get("other"), facts.get("later"))]
    write_of = {bar["value"]: bar for bar in writes}
    # The first value was there before any bar.
    its_write = write_of.get(facts.get("value"), {"start": -1, "end": -1})
    later_write = write_of.get(facts.get("later"), {"start": -1, "end": -1})
    return {
        "incomplete": is_satisfied and facts.get("count") == len(chosen),
        "proved.together": not is_satisfied,
        "proved.early": any(read["end"] < its_write["start"] for read in firsts),
        "proved.stale": any(
            its_write["end"] < write["start"] and write["end"] < read["start"] for write in writes for read in firsts
        ),
        "proved.inversion": any(
            first["end"] < second["start"]
            and (later_write["end"] < first["start"] or later_write["end"] < its_write["start"])
            for first in firsts
            for second in seconds
        ),
    }


def true_of_ring(answer: Answer) -> dict[str, object]:
    facts, places = answer.facts, answer.before["places"]
    owners = [place["node"] for place in places]
    rack_of = {place["node"]: place["rack"] for place in places}
    chosen = [place["node"] for place in places if place["state"] == "chosen"]
    full_racks = {rack_of[node] for node in chosen} - {None}
    node = owners[int(answer.tapped)]
    passed = owners[: owners.index(node)]
    passes_free_node = any(other not in chosen and rack_of[other] not in full_racks for other in passed)
    is_next = facts.get("node") == node and node not in chosen and not passes_free_node
    skipped = facts.get("skipped")
    return {
        "again": facts.get("node") == node and node in chosen,
        "same_node": facts.get("node") == node and node in chosen,
        "same_rack": facts.get("node") in chosen and facts.get("rack") == rack_of[facts["node"]] == rack_of[node],
        "backward": not chosen and int(answer.tapped) > len(places) / 2,
        "walked_past": passes_free_node,
        "later": facts.get("node") == node and passes_free_node,
        "is_first": is_next and not passed,
        "next": is_next and passed and rack_of[node] is None,
        "next.rack": is_next and passed and rack_of[node] is not None and rack_of[node] not in full_racks,
        "skips.node": is_next and passed[-1:] == [skipped] and skipped in chosen,
        "skips.rack": is_next and passed[-1:] == [skipped] and facts.get("rack") in full_racks & {rack_of[skipped]},
    }


def true_of_round(answer: Answer) -> dict[str, object]:
    nodes, mode = answer.before["nodes"], answer.problem.mode
    calls = {node["id"]: node["calls"] for node in nodes}
    knowing, tapped = ({node["id"] for node in nodes if node["state"] == state} for state in ("knows", "learns"))
    learners = judges.learners(knowing, calls, mode)
    node, peer = answer.facts.get("node"), answer.facts.get("peer")
    assert node == (answer.about if answer.tapped == "finish" else answer.tapped)
    is_called, is_caller = calls.get(peer) == node, calls.get(node) == peer
    is_pushed = peer in knowing and is_called and "push" in mode
    is_pulled = peer in knowing and is_caller and "pull" in mode
    return {
        "again": node in knowing | tapped,
        "pushed": is_pushed,
        "pulled": is_pulled,
        "missed.pushed": is_pushed and node not in tapped,
        "missed.pulled": is_pulled and node not in tapped,
        "never_asks": peer in knowing and is_caller and mode == "push",
        "never_tells": peer in knowing and is_called and mode == "pull",
        "too_soon": peer in learners and node in judges.learners({peer}, calls, mode),
        "no_news": is_caller and node not in judges.learners(knowing, calls, "push_pull"),
        f"complete.{mode}": tapped == learners,
    }


def true_of_stall(answer: Answer) -> dict[str, object]:
    nodes = answer.after["nodes"]
    assert all(node["calls"] not in (None, answer.facts["node"]) for node in nodes)
    knowing = {node["id"] for node in nodes if node["state"] == "knows"}
    is_start = knowing == {answer.facts["node"]}
    is_end = {node["id"] for node in nodes} - knowing == {answer.facts["node"]}
    return {"sure.start": is_start, "stalls.start": is_start, "sure.end": is_end, "stalls.end": is_end}


def true_of_trees(answer: Answer) -> dict[str, object]:
    sent = [fork for fork in answer.after["forks"] if fork["theirs"] is not None]
    has_found = any(fork["key"] and fork["state"] == "marked" for fork in sent)
    assert answer.after["compared"] == len(sent)
    assert answer.after["trips"] == len({fork["level"] for fork in sent}) + has_found
    forks = {fork["target"]: fork for fork in answer.before["forks"]}
    left = {
        target
        for target, fork in forks.items()
        if fork["state"] == "open" and fork["theirs"] not in (None, fork["own"])
    }
    if answer.tapped == "finish":
        return {"missed": answer.about in left, "complete": not left and answer.facts == {"compared": len(sent)}}
    fork = forks[answer.tapped]
    keys = [other["key"] for other in forks.values() if other["key"]]
    behind = sum(answer.tapped in judges.differing_forks(answer.before, {key}) for key in keys)
    return {
        "again": fork["state"] == "marked",
        "same": fork["own"] == fork["theirs"] and answer.facts == {"count": behind},
        "found": fork["key"] in answer.problem.changed and answer.facts == {"key": fork["key"]},
        "differs": answer.tapped in left and not fork["key"],
    }


def true_of_count(answer: Answer) -> dict[str, object]:
    branches, levels = answer.before["branches"], len(answer.before["path"])
    assert (answer.facts["branches"], answer.facts["levels"]) == (branches, levels)
    total = judges.comparisons(branches, levels)
    results = {
        "sum": answer.facts.get("total"),
        "no_root": levels * branches,
        "only_path": judges.comparisons(1, levels),
        "one_level": judges.comparisons(branches, 1),
        "missing_level": judges.comparisons(branches, levels - 1),
        "extra_level": judges.comparisons(branches, levels + 1),
        "both_trees": 2 * total,
        "all_leaves": branches**levels,
        "all_hashes": sum(branches**level for level in range(levels + 1)),
    }
    return {reason: result == int(answer.tapped) for reason, result in results.items()}


# For each topic: which of its reasons would be true.
TRUE_OF: dict[str, Callable[[Answer], dict[str, object]]] = {
    "build": true_of_build,
    "compare": true_of_compare,
    "history": true_of_history,
    "ring": true_of_ring,
    "round": true_of_round,
    "stall": true_of_stall,
    "trees": true_of_trees,
    "count": true_of_count,
}


def check_reasons(problems: Sequence[Problem], luck: random.Random) -> None:
    for problem in problems:
        # The other topics only show something.
        if problem.topic in TRUE_OF:
            for answer in answers_of(problem, luck):
                assert TRUE_OF[problem.topic](answer)[answer.reason], answer


@pytest.mark.parametrize("name", WORKSHEETS)
def test_the_reasons_in_the_lessons_are_true(name: str) -> None:
    check_reasons(WORKSHEETS[name], random.Random(name))


@with_seeds(3, fuzz=30)
@pytest.mark.parametrize("kind", GENERATORS)
def test_the_reasons_in_generated_worksheets_are_true(kind: str, seeds: range) -> None:
    for seed in seeds:
        check_reasons(generate(kind, seed), random.Random(seed))


@pytest.mark.parametrize(("value", "reason"), [("fig", "proved.early"), ("pear", "proved.stale")])
def test_a_single_read_is_too_early_or_stale(value: str, reason: str) -> None:
    writes = HistoryBar("A", True, "plum", 1, 10), HistoryBar("A", True, "fig", 28, 39)
    problem = JudgeHistory((*writes, HistoryBar("B", False, value, 14, 25)))
    feedback = work([problem], "impossible.2.finish").feedback
    assert feedback and feedback.sentence and feedback.sentence.code == f"worksheet.history.{reason}"


@pytest.mark.parametrize("name", WORKSHEETS)
def test_only_a_solved_problem_has_its_result_as_the_headline(name: str) -> None:
    for problem in WORKSHEETS[name]:
        assert ".solved" not in work([problem], "").asks.code
        assert ".solved" in work([problem], solution([problem])).asks.code


def test_a_solved_round_counts_the_nodes_that_know() -> None:
    for problem in WORKSHEETS["gossip-example"]:
        view = work([problem], solution([problem]))
        states = [node["state"] for node in msgspec.to_builtins(view.picture)["nodes"]]
        assert view.asks.facts == {"before": states.count("knows"), "after": len(states) - states.count("lacks")}


def test_the_growth_on_screen_is_that_of_the_chosen_size() -> None:
    problems = WORKSHEETS["gossip-growth"]
    guess = work(problems, "").next_tap
    pictures = [work(problems, taps).picture for taps in ("", f"{guess}", f"{guess}.4096", f"{guess}.4096.16")]
    assert [picture["nodes"] for picture in msgspec.to_builtins(pictures)] == [16, 256, 4096, 16]
