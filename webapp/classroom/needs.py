"""Find the students who need their teacher. Pure. Times are in ms since 1970."""

from statistics import median_low
from typing import Literal, TypeAlias, get_args

from msgspec import Struct

from webapp.classroom import events
from webapp.classroom.events import Event
from webapp.classroom.state import ClassState, Member

MINUTE_MS = 60_000

# A step of a lesson takes about a minute.
STUCK_AFTER_MINUTES = 3
BEHIND_BY_STEPS = 3

# The most urgent first.
NeedKind: TypeAlias = Literal["hand", "stuck", "behind", "offline"]


class StudentNeed(Struct, frozen=True):
    """Why a student needs attention. Only students who take a lesson solo can be stuck or behind.

    - `amount`: For `hand`, how many minutes it has been up. For `stuck`, the minutes since the student last reached a
      new step. For `behind`, the number of steps behind the median of the class. For `offline`, 0.
    """

    member: str
    kind: NeedKind
    amount: int = 0


class Needs:
    """When each student raised their hand, and when they last made progress."""

    def __init__(self) -> None:
        self._hand_ms: dict[str, int] = {}
        self._advanced_ms: dict[str, int] = {}
        self._reached: dict[str, tuple[str, int]] = {}
        # Time doesn't count while students can't work.
        self._resumed_ms = 0

    def apply(self, event: Event, wall_ms: int) -> None:
        match event:
            case events.HandChanged(member):
                self._hand_ms[member] = wall_ms
            case events.MemberJoined(member) | events.MemberCalledBack(member):
                self._advanced_ms[member] = wall_ms
            case events.ProgressReported(member, slug, reached=reached) if self._reached.get(member) != (slug, reached):
                self._reached[member], self._advanced_ms[member] = (slug, reached), wall_ms
            case events.ModeChanged() | events.StudentsPaused() | events.StepChanged():
                self._resumed_ms = wall_ms

    def find(self, state: ClassState, here: set[str], now_ms: int) -> list[StudentNeed]:
        """Return at most one need per student, the most urgent first. ``here`` has the students who are connected."""
        if state.ended:
            return []
        solo = [one for one in state.students if one.id in here and state.mode_of(one) == "own_copy"]
        progress = {one.id: one.lessons[state.slug] for one in solo if state.slug and state.slug in one.lessons}
        median = median_low([one.reached for one in progress.values()] or [0])

        def need_of(member: Member) -> StudentNeed | None:
            if member.hand is not None:
                return StudentNeed(member.id, "hand", (now_ms - self._hand_ms[member.id]) // MINUTE_MS)
            if member.id not in here:
                return StudentNeed(member.id, "offline")
            if (own := progress.get(member.id)) is None or own.finished:
                return None
            minutes = (now_ms - max(self._advanced_ms[member.id], self._resumed_ms)) // MINUTE_MS
            if minutes >= STUCK_AFTER_MINUTES and not state.frozen:
                return StudentNeed(member.id, "stuck", minutes)
            return (
                StudentNeed(member.id, "behind", median - own.reached)
                if median - own.reached >= BEHIND_BY_STEPS
                else None
            )

        found = filter(None, map(need_of, sorted(state.students, key=lambda member: member.hand or 0)))
        return sorted(found, key=lambda need: (get_args(NeedKind).index(need.kind), -need.amount))
