"""The scores that a class has sent to a learning platform, and their outcomes."""

from typing import TypeAlias

from msgspec import Struct, structs

from webapp.classroom.model import events
from webapp.classroom.model.events import Event, GradeOffered, GradeRefused, GradeReleased, GradeSent, Score

CellKey: TypeAlias = tuple[str, str]
"""The platform's ID for a student, and the URL of a column."""

# Two special statuses of a refusal. Without an answer, the score may have arrived.
NO_ANSWER = 0
# The platform has accepted the score, but shows another grade.
OVERRIDDEN = 200
# How platforms refuse a score for someone who isn't in the course.
NOT_ENROLLED_STATUSES = (400, 404, 422)

NO_SCORE = Score(None, 0)

# These change no grade, and a lecture has thousands of them.
_UNRELATED = (
    events.Voted | events.Attended | events.MemberPlaced | events.StepChanged | events.StageChanged
    | events.ModeChanged | events.GroupJoined | events.MessageAnswered | events.ActivityAdvanced | events.MemberEdited
    | events.StaffSeen | events.MemberListed | events.ColumnRead | events.ChapterPicked
)  # fmt: skip


class ScoreDelivery(Struct, frozen=True, gc=False):
    """The latest attempt to write one cell of the gradebook.

    Attributes:
        seq: The number of the event that has recorded it.
        has_grade: Whether the cell had a grade from us afterward.
        refusals: How often in a row the platform has given this ``refusal`` for this score.
        is_outdated: Whether a teacher has since connected the class again, or has asked us to write the cell.
    """

    score: Score
    seq: int
    at_ms: int
    has_grade: bool
    refusal: events.ScoreRefusal | None = None
    refusals: int = 0
    is_outdated: bool = False


class OwnGrades(Struct, frozen=True, gc=False):
    """What we may replace in a cell. Anything else there is someone else's.

    Attributes:
        scores: The latest one that the platform has accepted, and the later ones that may have arrived.
        offered: The score that's being sent.
        grades: What the platform has made from our score, and what a teacher has released.
        may_be_gone: Whether the platform may have deleted our grade, with its student or in a reset.
        column_max: The column's maximum when it accepted the score, and ``seq`` the event that says so.
    """

    scores: tuple[Score, ...] = (NO_SCORE,)
    offered: Score | None = None
    grades: tuple[float | None, ...] = ()
    may_be_gone: bool = False
    column_max: float | None = None
    seq: int = 0

    @property
    def possible_scores(self) -> tuple[Score, ...]:
        is_new = self.offered not in self.scores
        return (*self.scores, self.offered) if self.offered and is_new else self.scores

    def after(self, event: GradeOffered | GradeSent | GradeRefused | GradeReleased, seq: int) -> OwnGrades:
        match event:
            case GradeOffered(score=score):
                return structs.replace(self, scores=self.possible_scores, offered=score)
            case GradeSent(_, _, _, points, points_max, submitted_ms, column_max):
                return OwnGrades((Score(points, points_max, submitted_ms),), column_max=column_max, seq=seq)
            case GradeReleased(found=found):
                return structs.replace(self, grades=(found,))
            case GradeRefused(score=score, refusal=refusal):
                return self._after_refusal(score, refusal)

    def _after_refusal(self, score: Score, refusal: events.ScoreRefusal) -> OwnGrades:
        if refusal.status == OVERRIDDEN:
            return OwnGrades((score,), grades=(refusal.found,) if refusal.is_recalculated else (), seq=self.seq)
        may_have_arrived = refusal.status == NO_ANSWER or refusal.status >= 500
        scores = structs.replace(self, offered=score).possible_scores if may_have_arrived else self.scores
        has_left = refusal.status in NOT_ENROLLED_STATUSES and not refusal.is_enrolled and refusal.found is None
        return structs.replace(self, scores=scores, offered=None, may_be_gone=self.may_be_gone or has_left)


# We may fill a cell that's empty.
UNWRITTEN = OwnGrades()


class SentGrades:
    def __init__(self) -> None:
        self.deliveries: dict[CellKey, ScoreDelivery] = {}
        self.own: dict[CellKey, OwnGrades] = {}
        # The columns whose latest answer was 404.
        self.missing_columns: set[str] = set()
        # The latest event that may have changed a grade, and when someone last did anything like that.
        self.changed_seq = 0
        self.changed_ms = 0
        # The latest event after which earlier readings of the platform say nothing.
        self.course_seq = 0
        self._texts: dict[str, str] = {}

    def _key(self, user: str, line_item: str) -> CellKey:
        """Return a key that shares its texts with the others. Unlike ``sys.intern``, this is freed with the class."""
        return self._texts.setdefault(user, user), self._texts.setdefault(line_item, line_item)

    def repeats(self, event: GradeRefused) -> int:
        """Return how often in a row the same has already happened."""
        last = self.deliveries.get((event.user, event.line_item))
        is_same = last and not last.is_outdated and (last.score, last.refusal) == (event.score, event.refusal)
        return last.refusals if last and is_same else 0

    def apply(self, event: Event, seq: int, wall_ms: int) -> None:
        """Apply what the event with the number ``seq`` means for grades, if anything."""
        if isinstance(event, GradeOffered | GradeSent | GradeRefused | GradeReleased):
            key = self._key(event.user, event.line_item)
            self.own[key] = self.own.get(key, UNWRITTEN).after(event, seq)
        match event:
            case GradeSent(_, user, line_item, points):
                [score] = self.own[user, line_item].scores
                self.deliveries[self._key(user, line_item)] = ScoreDelivery(score, seq, wall_ms, points is not None)
                self.missing_columns.discard(line_item)
            case GradeRefused(_, user, line_item, score, refusal):
                last = self.deliveries.get((user, line_item))
                had_grade = last is not None and last.has_grade and not last.is_outdated
                is_ours = refusal.is_recalculated or (had_grade and refusal.status != OVERRIDDEN)
                has_grade = is_ours and None not in (refusal.found, score.points)
                delivery = ScoreDelivery(score, seq, wall_ms, has_grade, refusal, self.repeats(event) + 1)
                self.deliveries[self._key(user, line_item)] = delivery
                if refusal.status == 404:
                    self.missing_columns.add(line_item)
            case GradeReleased(_, user, line_item) if (user, line_item) in self.deliveries:
                self.deliveries[user, line_item] = structs.replace(self.deliveries[user, line_item], is_outdated=True)
            case events.PlatformConnected():
                for key, own in self.own.items():
                    self.own[key] = structs.replace(own, may_be_gone=True)
                for key, delivery in self.deliveries.items():
                    self.deliveries[key] = structs.replace(delivery, is_outdated=True)
                self.course_seq = seq
            case events.CourseDescribed():
                self.course_seq = seq
        if not isinstance(event, (GradeOffered, GradeSent, GradeRefused, _UNRELATED)):
            self.changed_seq = seq
            # Otherwise, each reading of an old term could be the reason for the next.
            if not isinstance(event, events.ActivityDescribed | events.AccessChanged):
                self.changed_ms = wall_ms
