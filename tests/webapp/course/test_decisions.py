"""Each choice of a decision or a cause has a run that does what its explanation says, and only one is right."""

import re
from collections import ChainMap, Counter
from collections.abc import Callable, Iterator
from functools import cache
from typing import Any

import pytest

from engine.checks.races import lucks
from engine.kernel.copying import forks
from engine.model.changes import Change, RecordState, operations_in
from engine.model.commands import OperationCommand
from engine.simulation import Simulation
from tests.support.recorded import assert_recorded, checksum
from tests.support.seeds import with_seeds
from webapp.course.decisions import DECISIONS, Decision
from webapp.course.question_kinds import draw
from webapp.i18n.catalog import ENGLISH, sentence
from webapp.lessons.outline import OUTLINE
from webapp.lessons.question import KEY

# Each kind has at most this many variants.
VARIANTS = 4

shared_draw = cache(draw)
each_kind = pytest.mark.parametrize("kind", DECISIONS)


class Seen:
    """What a viewer of some changes sees. The other attributes are the facts of the explanation."""

    def __init__(self, changes: list[Change], facts: dict[str, Any]) -> None:
        self.facts = facts
        self.operations = list(operations_in(changes).values())
        # The value of each OK read, and otherwise the outcome.
        self.results = [
            one.value if one.type == "read" and one.outcome == "ok" else one.outcome for one in self.operations
        ]
        self.replies = [answer.value for last in self.operations[-1:] for answer in last.answers if answer.version]
        self.applied = [one.applied for one in self.operations]
        records = {change.id: change.fields for change in changes if change.kind == "record"}
        self.stored = {record.node: record.value for record in records.values() if isinstance(record, RecordState)}

    def __getattr__(self, name: str) -> Any:
        return self.facts[name]

    def ends(self, *results: str) -> bool:
        return tuple(self.results[-len(results) :]) == results

    def all_store(self, value: str) -> bool:
        return [*self.stored.values()] == [value] * 3

    def only_node_has_new(self) -> bool:
        return [node for node, value in self.stored.items() if value == self.new] == [self.node]


# What each explanation claims, by its topic and its name.
CLAIMS: dict[str, Callable[[Seen], bool]] = {
    "failover.stale": lambda s: s.ends("ok", s.old) and s.stored[s.heir] == s.old and s.stored["n1"] == s.new,
    "failover.works": lambda s: s.ends("ok", s.new) and s.stored[s.heir] == s.new,
    "failover.write_fails": lambda s: s.ends("fail", s.old) and s.w == 2 and s.stored[s.heir] == s.old,
    "stale_read.outvoted": lambda s: s.ends("ok", s.new) and Counter(s.replies) == {s.old: 2, s.new: 1},
    "stale_read.two_replies": lambda s: s.ends("ok", s.old) and s.replies == [s.old, s.old],
    "stale_read.no_gossip": lambda s: s.ends("ok", s.new) and [*s.stored.values()].count(s.old) == 2,
    "caught_up.restarted": lambda s: s.stored[s.node] == s.old,
    "caught_up.read": lambda s: s.ends(s.new) and s.stored[s.node] == s.old,
    "caught_up.gossiped": lambda s: s.all_store(s.new),
    "failed_read.disagreed": lambda s: s.ends("ok", s.new) and {*s.replies} == {s.old, s.new},
    "failed_read.two_down": lambda s: s.ends("ok", s.new) and s.replies.count(s.new) == 1,
    "failed_read.three_down": lambda s: s.ends("ok", "fail") and s.new not in s.replies,
    "quorums_for.write_fails": lambda s: s.results[-2] == "fail" and s.w == s.n,
    "quorums_for.read_fails": lambda s: s.ends("ok", "fail") and s.r == s.n,
    "quorums_for.stale": lambda s: s.ends("ok", s.old) and s.w + s.r <= s.n,
    "quorums_for.slower": lambda s: s.ends("ok", s.new) and s.w + s.r > s.n and s.fewest == s.n + 1 - s.up,
    "quorums_for.works": lambda s: s.ends("ok", s.new) and sorted([s.w, s.r]) == [s.n + 1 - s.up, s.up],
    "error.nothing": lambda s: s.ends(s.error.lower(), s.unwanted) and s.only_node_has_new(),
    "error.read": lambda s: s.ends(s.error.lower(), s.wanted, s.unwanted) and s.only_node_has_new(),
    "error.write": lambda s: s.ends(s.error.lower(), "ok", s.wanted),
    "error.enough": lambda s: s.ends("fail", s.new) and s.only_node_has_new(),
    "error.needless": lambda s: s.results[-3] == "fail" and s.ends(s.new) and s.stored[s.node] == s.new,
    "error.silence": lambda s: s.ends("unknown") and s.only_node_has_new(),
    "error.found": lambda s: s.ends("unknown", s.new) and s.only_node_has_new(),
    "error.hidden": lambda s: s.ends("unknown", "ok") and s.all_store(s.new),
    "lost_write.ada_ahead": lambda s: s.ends("ok", "ok") and s.all_store(s.old),
    "lost_write.ben_ahead": lambda s: s.all_store(s.new),
    "lost_write.purged": lambda s: s.all_store(s.new),
    "undeleted.early": lambda s: s.all_store("∅"),
    "undeleted.late": lambda s: s.all_store(s.old),
    "undeleted.wiped": lambda s: not s.stored,
    "unremoved.unseen": lambda s: s.old in s.results[-1] and s.new in s.results[-1],
    "unremoved.clock": lambda s: s.ends("{}", "ok", f"{{{s.new}}}"),
    "unremoved.missed": lambda s: s.ends("{}", "ok", f"{{{s.new}}}"),
    "unique.blocking": lambda s: s.applied == [True, True],
    "unique.session": lambda s: s.applied == [True, True],
    "unique.paxos": lambda s: Counter(s.applied) == {True: 1, False: 1},
    "own_write.sticky": lambda s: s.ends("ok", s.old) and s.only_node_has_new(),
    "own_write.repair": lambda s: s.ends("ok", s.old) and s.only_node_has_new(),
    "own_write.session": lambda s: s.ends("ok", "fail") and s.only_node_has_new(),
    "no_going_back.majorities": lambda s: s.ends("fail", s.new, s.old),
    "no_going_back.session": lambda s: s.ends("fail", s.new, s.old),
    "no_going_back.blocking": lambda s: s.ends("fail", s.new, s.new),
    "levels.write_fails": lambda s: s.ends("fail", s.old) and s.writes == "EACH_QUORUM",
    "levels.read_fails": lambda s: s.ends("ok", "fail") and s.reads == "QUORUM",
    "levels.stale": lambda s: s.ends("ok", s.old) and s.reads == "LOCAL_QUORUM",
}


def decisions(kind: str, seeds: range) -> Iterator[Decision]:
    for seed in seeds:
        question = shared_draw(kind, seed) if seed < VARIANTS else draw(kind, seed)
        assert isinstance(question, Decision)
        yield question


def variant_of(question: Decision) -> tuple[object, ...]:
    """Return what makes a question new. Other fruit or another node don't."""
    facts = question.facts
    keeps_old = facts.get("wanted") == facts["old"]
    return (
        question.topic,
        keeps_old,
        *(facts.get(name) for name in ("n", "fast", "error", "accepted", "ending", "case")),
    )


def claim_of(code: str) -> Callable[[Seen], bool]:
    return CLAIMS[code.removeprefix("question.").replace(".why.", ".")]


@with_seeds(VARIANTS, fuzz=12)
@each_kind
def test_each_choice_does_what_its_explanation_says(kind: str, seeds: range) -> None:
    lesson = ChainMap(OUTLINE.retired_questions, *(chapter.questions for chapter in OUTLINE.chapters))[kind]
    (chapter,) = (chapter for chapter in OUTLINE.chapters if lesson in (one.slug for one in chapter.lessons))
    for question in decisions(kind, seeds):
        card, answer = question.card, question.answer
        assert {*answer.wrong, answer.right} == {*dict(card.choices)} and len(answer.wrong) == len(card.choices) - 1
        assert {wrong.lesson for wrong in answer.wrong.values()} <= {None, *(one.slug for one in chapter.lessons)}
        assert "pending" not in Seen(card.changes, {}).results
        for option in question.options:
            run = answer.wrong.get(option.name, answer)
            assert run.why and card.situation
            shown = Seen([change for change in run.changes if change.at_us <= run.until_us], run.why.facts)
            assert claim_of(run.why.code)(shown), run.why
            # A scenario skips a command that's refused.
            script = option.run.start.scenario.script
            assert len(shown.operations) == sum(isinstance(step.command, OperationCommand) for step in script)
            # The paused cluster can't give the answer away.
            assert [change for change in run.changes if change.at_us <= card.at_us] == card.changes
            for said in (card.asks, card.situation, run.why, *dict(card.choices).values()):
                assert not re.search(r"\{|question\.", sentence(said.code, said.facts)), said


@pytest.mark.release("course")
@each_kind
def test_no_luck_changes_what_a_choice_does(kind: str) -> None:
    for question in decisions(kind, range(VARIANTS)):
        answer = question.answer
        for option in question.options:
            why = answer.wrong.get(option.name, answer).why
            assert why
            start = option.run.start
            paused = Simulation(start.scenario, start.seed)
            paused.run_until(start.clock_us)
            past = paused.take_changes()
            for luck, copy in zip(lucks(paused.snapshot(), KEY), forks(paused), strict=False):
                copy.reroll(luck)
                copy.run_until(start.scenario.ends_us)
                assert claim_of(why.code)(Seen(past + copy.take_changes(), why.facts)), why


@pytest.mark.slow
@each_kind
def test_a_second_try_is_another_question_and_the_right_choice_moves(kind: str) -> None:
    questions = list(decisions(kind, range(12)))
    stated = [variant_of(question) for question in questions]
    assert all(len({*stated[first : first + 3]}) == 3 for first in range(10))
    assert len({question.options.index(question.right) for question in questions}) >= 3


def test_every_explanation_is_used_and_has_its_claim() -> None:
    answers = [question.answer for kind in DECISIONS for question in decisions(kind, range(VARIANTS))]
    used = {run.why.code for answer in answers for run in (answer, *answer.wrong.values()) if run.why}
    written = {re.sub(r"\.\w+=\w+$", "", code) for code in ENGLISH.words if re.match(r"question\.\w+\.why\.", code)}
    assert used == written and len(used) == len(CLAIMS)


@each_kind
def test_a_seed_keeps_its_question(kind: str) -> None:
    """A student's answer is only stored with the seed of its question."""
    questions = [
        (question.card, question.answer, [option.run.start for option in question.options])
        for question in decisions(kind, range(VARIANTS))
    ]
    assert_recorded(__file__, kind, {"first": questions[0], "all": " ".join(map(checksum, questions))})
