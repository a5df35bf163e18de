"""What students hand in, and the jobs that judge it. No result comes from a browser, except that of the lab."""

import io
from typing import Annotated, Any, TypeAlias

import msgspec
from msgspec import Meta, Struct, convert

from engine.checks.formats import parse_value
from engine.counterexamples import InjectedFault, SearchSpace
from engine.model.outcomes import Refused
from webapp.challenges.catalog import BREAK, BUILD
from webapp.challenges.rules import BreakChallenge, BuildChallenge, attack, judge_design
from webapp.classroom import plan
from webapp.classroom.commands import Choice
from webapp.classroom.events import Outcome
from webapp.histories.charts import charts_of
from webapp.lessons.puzzle import Puzzle
from webapp.rooms.replay import pack
from webapp.rooms.searching import SEARCH_FAULTS_MAX
from webapp.server.jobs import Answer, Emit, Job
from webapp.store.log_file import LogFileError, read_log

# In characters.
LOG_MAX = 100_000
CODE_MAX = 20_000

CHALLENGES = {one.slug: one for one in (*BREAK, *BUILD)}

_Faults: TypeAlias = Annotated[tuple[InjectedFault, ...], Meta(max_length=SEARCH_FAULTS_MAX)]


class _Proof(Struct, frozen=True, forbid_unknown_fields=True, tag_field="type"):
    pass


class LogProof(_Proof, frozen=True, tag="log"):
    """The log of a room with a lesson's puzzle, as in its file."""

    log: Annotated[str, Meta(max_length=LOG_MAX)]


class SolutionProof(_Proof, frozen=True, tag="solution"):
    """The faults or the settings for a challenge."""

    solution: _Faults | Annotated[dict[str, bool | int | str], Meta(max_length=20)]


class AnswerProof(_Proof, frozen=True, tag="answer"):
    """The answer to a question, or ``ok`` or ``violated`` for a history."""

    answer: Choice


class CodeProof(_Proof, frozen=True, tag="code"):
    """A protocol for the lab, and whether it has passed in the student's browser. The server never runs it."""

    source: Annotated[str, Meta(max_length=CODE_MAX)]
    passes: bool


class WatchedProof(_Proof, frozen=True, tag="watched"):
    """The student has asked for the solution."""


Proof: TypeAlias = LogProof | SolutionProof | AnswerProof | CodeProof | WatchedProof


class Judgment(Struct, frozen=True):
    """The fields of ``HandedIn`` that follow from a proof."""

    outcome: Outcome
    answer: str = ""
    path: str = ""


class JudgePuzzle(Job, frozen=True):
    puzzle: Puzzle
    log: str

    def run(self, emit: Emit) -> Answer:
        try:
            attempt = self.puzzle.judge(*read_log(io.BytesIO(self.log.encode()), "log"))
        except LogFileError as error:
            raise Refused("bad_log", "log", line=error.line, reason=error.reason) from None
        answer = " ".join(entry.command for entry in attempt.actions)
        return {"judgment": Judgment(attempt.outcome, answer, f"run#{pack(attempt.row, attempt.actions)}")}


class JudgeChallenge(Job, frozen=True):
    item: plan.ChallengeItem
    proof: SolutionProof

    def run(self, emit: Emit) -> Answer:
        challenge, solution = challenge_of(self.item), self.proof.solution
        if isinstance(challenge, BuildChallenge) and isinstance(solution, dict):
            solution = dict(sorted(solution.items()))
            won = judge_design(challenge, solution).won
        elif isinstance(challenge, BreakChallenge) and isinstance(solution, tuple):
            won = attack(challenge.space, solution).won
        else:
            raise Refused("wrong_proof", "solution")
        path = f"{self.item.path}{'#' if self.item.custom is None else '&'}solution={plan.encoded(solution)}"
        answer = msgspec.json.encode(solution).decode()
        return {"judgment": Judgment("solved" if won else "wrong", answer, path)}


class CheckItem(Job, frozen=True):
    """Check that a challenge can be won, or that a history has a verdict. Return that as the ``right`` answer."""

    item: plan.ChallengeItem | plan.HistoryItem

    def run(self, emit: Emit) -> Answer:
        if isinstance(self.item, plan.ChallengeItem):
            challenge = challenge_of(self.item)
            if isinstance(challenge, BreakChallenge) and not attack(challenge.space, challenge.best).won:
                raise Refused("unsolvable", "custom")
            return {"right": None}
        charts, problems = charts_of(self.item.text, parse_value(self.item.initial))
        if problems or len(charts) != 1 or charts[0].verdict.word == "unknown":
            raise Refused("not_one_history", "text")
        return {"right": charts[0].verdict.word}


class _Custom(Struct):
    space: SearchSpace
    best: _Faults


def challenge_of(item: plan.ChallengeItem) -> BreakChallenge | BuildChallenge:
    """Raises Refused, or msgspec.ValidationError for a teacher's own challenge."""
    if item.custom is not None:
        custom: Any = convert(item.custom, _Custom)
        return BreakChallenge("", custom.space, custom.best)
    if item.slug not in CHALLENGES:
        raise Refused("invalid", "slug", reason=f"Expected one of {', '.join(CHALLENGES)}")
    return CHALLENGES[item.slug]
