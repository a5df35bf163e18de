"""A worksheet: a few problems in a row. What it shows is a pure function of those and of the learner's taps.

The taps are a text with dots between them, such as ``2.0.next.1-17``. A number after a dash is a position.
"""

import re
from collections.abc import Callable, Sequence
from functools import lru_cache
from typing import Annotated, Literal, TypeAlias, cast

from msgspec import Meta, Struct

from engine.model.outcomes import Refused
from engine.model.sentence import Sentence
from engine.worksheets import gossip, histories, merkle, ring, vectors
from engine.worksheets.problem import Feedback, Problem, Tap, TapOption, Taps, WorksheetDraft

# The tap that leads from a solved problem to the one after it.
NEXT = "next"

# A solution has fewer than 200 characters. Only taps that lead somewhere are sent again.
TapsText: TypeAlias = Annotated[str, Meta(max_length=400)]

WorksheetPicture: TypeAlias = (
    vectors.VectorsPicture
    | histories.HistoryPicture
    | ring.RingPicture
    | gossip.RoundPicture
    | gossip.GrowthPicture
    | merkle.TreesPicture
    | merkle.FanPicture
    | merkle.CostsPicture
)

GENERATORS: dict[str, Callable[[WorksheetDraft], list[Problem]]] = {
    "vectors": vectors.draw_vectors,
    "linearizable": histories.draw_histories,
    "ring_walk": ring.draw_rings,
    "push_or_pull": gossip.draw_rounds,
    "merkle_trees": merkle.draw_trees,
}
"""The kinds of worksheet that have new numbers for each seed."""

_TAP = re.compile(r"(?P<target>[a-z0-9]{1,12})(?:-(?P<at>[0-9]{1,2}))?")


class WorksheetView(Struct, frozen=True, kw_only=True):
    """A worksheet after some taps.

    Attributes:
        taps: The taps that lead here, without those that changed nothing. Add the next one to these.
        place: Which of the ``count`` problems this is, from 0.
        state: With ``next``, only this problem is solved. Only a check can have ``failed``.
        targets: The parts of the picture that can be tapped.
        options: The answers to choose from, below the picture. Unless it ``takes_options``, they're only shown.
        claims: What the learner can say about the whole problem.
        feedback: The answer to the last tap, which was on the target ``tapped``.
        next_tap: One that leads toward a solution. A check has none.
    """

    taps: str
    place: int
    count: int
    state: Literal["open", "next", "solved", "failed"]
    lead: Sentence
    asks: Sentence
    picture: WorksheetPicture
    targets: Sequence[str]
    options: Sequence[TapOption]
    takes_options: bool
    claims: Sequence[TapOption]
    feedback: Feedback | None
    tapped: str | None
    next_tap: str | None


@lru_cache(maxsize=512)
def generate(kind: str, seed: int) -> tuple[Problem, ...]:
    """Return the problems of one of the ``GENERATORS``. The same seed always gives the same ones."""
    return tuple(GENERATORS[kind](WorksheetDraft(kind, seed)))


def work(problems: Sequence[Problem], taps: str, *, is_check: bool = False) -> WorksheetView:
    """Make the taps. In a check, the first wrong one ends it, and the rest are ignored.

    Raises:
        Refused: invalid, for a tap that isn't offered.
    """
    attempt = _Attempt(problems, is_check)
    for text in taps.split(".") if taps else ():
        parts = _TAP.fullmatch(text)
        if parts is None or parts["target"] not in attempt.offered:
            reason = f"Expected one of these taps: {', '.join(attempt.offered) or 'none'}"
            raise Refused("invalid", "taps", reason=reason)
        attempt.tap(Tap(parts["target"], int(parts["at"]) if parts["at"] else None))
        # To refuse a later tap would tell a student that this one is wrong, without counting it.
        if attempt.state == "failed":
            break
    return attempt.view()


def solution(problems: Sequence[Problem]) -> str:
    """Return the taps that solve a worksheet."""
    attempt = _Attempt(problems, is_check=False)
    while attempt.state != "solved":
        attempt.tap(attempt.next_tap())
    return attempt.view().taps


class _Attempt:
    """A learner's way through a worksheet."""

    def __init__(self, problems: Sequence[Problem], is_check: bool) -> None:
        self._problems = problems
        self._is_check = is_check
        # The kept taps of each problem so far.
        self._done: list[Taps] = [()]
        self._last: tuple[Tap, Feedback] | None = None
        self.state: Literal["open", "next", "solved", "failed"] = "open"

    @property
    def _problem(self) -> Problem:
        return self._problems[len(self._done) - 1]

    @property
    def _takes_options(self) -> bool:
        return self.state == "open" or self._problem.stays_open

    @property
    def offered(self) -> list[str]:
        """The targets of all possible taps."""
        problem, done = self._problem, self._done[-1]
        options = [option.target for option in problem.options(done)] if self._takes_options else []
        if self.state != "open":
            return [*options, NEXT] if self.state == "next" else options
        return [*problem.targets(done), *options, *(claim.target for claim in problem.claims(done, self._is_check))]

    def next_tap(self) -> Tap:
        return Tap(NEXT) if self.state == "next" else self._problem.next_tap(self._done[-1])

    def tap(self, tap: Tap) -> None:
        if tap.target == NEXT:
            self._done.append(())
            self._last = None
            self.state = "open"
            return
        problem = self._problem
        is_on_bar = problem.has_positions and tap.target in problem.targets(self._done[-1])
        feedback = problem.judge(self._done[-1], tap if is_on_bar else Tap(tap.target), self._is_check)
        self._last = tap, feedback
        if feedback.kept:
            self._done[-1] = problem.with_tap(self._done[-1], feedback.kept)
        if self._is_check and feedback.verdict == "wrong":
            self.state = "failed"
        elif problem.is_solved(self._done[-1], self._is_check):
            self.state = "next" if len(self._done) < len(self._problems) else "solved"

    def view(self) -> WorksheetView:
        problem, done = self._problem, self._done[-1]
        tap, feedback = self._last or (None, None)
        is_open = self.state == "open"
        first, *later = self._done
        taps = [str(kept) for kept in first]
        for problem_taps in later:
            taps += [NEXT, *map(str, problem_taps)]
        return WorksheetView(
            taps=".".join([*taps, str(tap)] if self.state == "failed" else taps),
            place=len(self._done) - 1,
            count=len(self._problems),
            state=self.state,
            lead=problem.introduction(),
            asks=problem.asks(done, self.state in ("next", "solved")),
            picture=cast(WorksheetPicture, problem.picture(done, feedback, self._is_check and is_open)),
            targets=problem.targets(done) if is_open else (),
            options=problem.options(done),
            takes_options=self._takes_options,
            claims=problem.claims(done, self._is_check) if is_open else (),
            feedback=feedback,
            tapped=tap.target if tap else None,
            next_tap=None if self._is_check or self.state == "solved" else str(self.next_tap()),
        )
