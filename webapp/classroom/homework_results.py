"""Homework, its hand-ins, and what they're worth. Pure."""

from collections import defaultdict
from typing import Literal, TypeAlias

from msgspec import Struct, convert

from webapp.classroom import plan
from webapp.classroom.events import HandedIn, HomeworkSet, HomeworkTerms, Outcome
from webapp.classroom.plan import PlanItem

ResultWord: TypeAlias = Literal["open", "solved_after_watching", "self_reported_after_watching", Outcome]

_POINTS: dict[ResultWord, float] = {"solved": 1, "solved_after_watching": 0.5}
_AFTER_WATCHING: dict[Outcome, ResultWord] = {
    "solved": "solved_after_watching",
    "self_reported": "self_reported_after_watching",
}
_DONE = ("solved", "self_reported", "answered")


class Result(Struct, frozen=True):
    """How a student did in one item.

    Attributes:
        is_late: Whether the hand-in that has this result came after the deadline, or an open item is overdue.
        receipt: The code that confirms this hand-in. It arrived at ``at_ms``, in ms since 1970.
    """

    word: ResultWord = "open"
    points: float = 0
    is_late: bool = False
    receipt: str = ""
    at_ms: int = 0


def is_task(item: PlanItem) -> bool:
    """Return True if students hand something in for an item. The others are there to be read."""
    if isinstance(item, plan.LessonItem):
        return item.has_puzzle
    return not isinstance(item, plan.NoteItem | plan.ClusterItem | plan.ActivityItem)


def has_one_try(item: PlanItem) -> bool:
    """Return True if only the first answer counts. Otherwise, students could try every choice."""
    return isinstance(item, plan.QuestionItem | plan.HistoryItem)


def is_graded(item: PlanItem) -> bool:
    """Return True if an item has a point. Only a result that the server can check has one."""
    if isinstance(item, plan.QuestionItem):
        return item.ask.right is not None
    return is_task(item) and not isinstance(item, plan.ExerciseItem)


class Homework:
    """One assignment.

    Attributes:
        paths: For each item, the page where students work on it, or "".
        hand_ins: By student and by the item's place, in their order.
    """

    def __init__(self, given: HomeworkSet) -> None:
        self.id, self.title, self.paths = given.homework, given.title, given.paths
        self.terms: HomeworkTerms = given.terms
        self.items = convert(given.items, tuple[PlanItem, ...])
        self.hand_ins: defaultdict[str, dict[int, list[HandedIn]]] = defaultdict(dict)

    @property
    def points_max(self) -> int:
        return sum(map(is_graded, self.items))

    def hides_solutions(self, now_ms: int) -> bool:
        return self.terms.hides_solutions and now_ms <= self.terms.due_ms

    def add(self, hand_in: HandedIn) -> None:
        self.hand_ins[hand_in.member].setdefault(hand_in.place, []).append(hand_in)

    def attempts(self, member: str, place: int) -> list[HandedIn]:
        return self.hand_ins.get(member, {}).get(place, [])

    def decisive(self, member: str, place: int) -> HandedIn | None:
        """Return the hand-in that counts: a success before a failure, and one in time before a late one."""

        def rank(one: HandedIn) -> tuple[bool, bool, bool, int]:
            # The first solution counts, but the last code.
            order = -one.at_ms if one.outcome == "solved" else one.at_ms
            return one.outcome in _DONE, one.at_ms <= self.terms.due_ms, one.outcome == "watched", order

        return max(self.attempts(member, place), key=rank, default=None)

    def result(self, member: str, place: int, now_ms: int = 0) -> Result:
        if (found := self.decisive(member, place)) is None:
            return Result(is_late=now_ms > self.terms.due_ms)
        attempts, is_late = self.attempts(member, place), found.at_ms > self.terms.due_ms
        has_watched = any(one.outcome == "watched" for one in attempts[: attempts.index(found)])
        word = _AFTER_WATCHING.get(found.outcome, found.outcome) if has_watched else found.outcome
        return Result(word, 0 if is_late else _POINTS.get(word, 0), is_late, found.receipt, found.at_ms)

    def results(self, member: str, now_ms: int = 0) -> list[Result]:
        return [self.result(member, place, now_ms) for place in range(len(self.items))]

    def points(self, member: str) -> float:
        return sum(result.points for result in self.results(member))
