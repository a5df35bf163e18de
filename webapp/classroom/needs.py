"""Find the students who need their teacher. Pure. Times are in ms since 1970."""

from statistics import median_low
from typing import Literal, TypeAlias, get_args

from msgspec import Struct

from webapp.classroom.polls import Poll
from webapp.classroom.state import ClassState, Member

MINUTE_MS = 60_000

# A step of a lesson takes about a minute.
STUCK_AFTER_MINUTES = 3
BEHIND_BY_STEPS = 3

WRONG_IN_A_ROW = 3
SKIPPED_IN_A_ROW = 2

# The most urgent first.
NeedKind: TypeAlias = Literal["hand", "stuck", "behind", "offline"]
Cause: TypeAlias = Literal["questions", "activity"]


class StudentNeed(Struct, frozen=True):
    """Why a student needs attention.

    - `amount`: For `hand`, how many minutes it has been up. For `stuck`, the minutes since the student last reached a
      new step. For `behind`, the number of steps behind the median of the class. For `offline`, 0.
    - `cause`: Why a student is stuck or behind, or null in a solo lesson. For `questions`, `amount` counts wrong or
      skipped ones in a row. For `activity`, it counts the minutes since their group's last move.
    """

    member: str
    kind: NeedKind
    amount: int = 0
    cause: Cause | None = None


def find_needs(state: ClassState, here: set[str], now_ms: int) -> list[StudentNeed]:
    """Return at most one need per student, the most urgent first. ``here`` has the students who are connected."""
    if state.ended:
        return []
    solo = [one for one in state.students if one.id in here and state.mode_of(one) == "solo"]
    progress = {one.id: one.lessons[state.slug] for one in solo if state.slug and state.slug in one.lessons}
    median = median_low([one.reached for one in progress.values()] or [0])
    activity = state.activity
    shown = [poll for poll in state.polls.values() if poll.is_shown][-WRONG_IN_A_ROW:]

    def stuck(member: Member, since_ms: int, cause: Cause | None = None) -> StudentNeed | None:
        minutes = 0 if state.paused else (now_ms - max(since_ms, state.resumed_ms)) // MINUTE_MS
        return StudentNeed(member.id, "stuck", minutes, cause) if minutes >= STUCK_AFTER_MINUTES else None

    def need_of(member: Member) -> StudentNeed | None:
        if member.hand is not None:
            return StudentNeed(member.id, "hand", (now_ms - member.hand_ms) // MINUTE_MS)
        if member.id not in here:
            return StudentNeed(member.id, "offline")
        if activity is not None:
            player = activity.players.get(member.id)
            if player is None or activity.phase != "play" or activity.status(player.group) != "pending":
                return None
            return stuck(member, state.moved_ms.get(player.group, 0), "activity")
        if (own := progress.get(member.id)) is None:
            return _need_in_questions(member, shown, state.poll)
        if own.finished:
            return None
        behind = StudentNeed(member.id, "behind", median - own.reached)
        return stuck(member, member.advanced_ms) or (behind if behind.amount >= BEHIND_BY_STEPS else None)

    found = filter(None, map(need_of, sorted(state.students, key=lambda member: member.hand or 0)))
    return sorted(found, key=lambda need: (get_args(NeedKind).index(need.kind), -need.amount))


def _need_in_questions(member: Member, shown: list[Poll], current: Poll | None) -> StudentNeed | None:
    """Check a student's answers to the latest questions whose results the class has seen."""
    answers = [(poll, poll.votes[-1].get(member.id, poll.votes[0].get(member.id))) for poll in shown]
    if sum(poll.right is not None and given not in (None, poll.right) for poll, given in answers) == WRONG_IN_A_ROW:
        return StudentNeed(member.id, "stuck", WRONG_IN_A_ROW, "questions")
    skipped = sum(given is None and poll.since_ms >= member.joined_ms for poll, given in answers[-SKIPPED_IN_A_ROW:])
    is_back = current is not None and any(member.id in vote for vote in current.votes)
    is_behind = skipped == SKIPPED_IN_A_ROW and not is_back
    return StudentNeed(member.id, "behind", skipped, "questions") if is_behind else None
