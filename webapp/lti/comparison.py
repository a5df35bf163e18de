"""Compare a platform's gradebook with a class's results. Pure.

A *column* is what LTI calls a line item, and is known by its URL. A *user* is the platform's ID for a student.
"""

import math
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from msgspec import Struct, structs

from webapp.assignments import results
from webapp.classroom.model.chapters import Item
from webapp.classroom.model.events import ColumnRead, Score
from webapp.classroom.model.grades import NO_ANSWER, NO_SCORE, OVERRIDDEN, UNWRITTEN, CellKey, OwnGrades, ScoreDelivery
from webapp.classroom.model.people import Member
from webapp.classroom.model.state import ClassState
from webapp.i18n.text_validation import mark_hidden

# These may go away without any change that we can see. Moodle answers 500 both for a fault and for a locked grade.
_TRANSIENT_STATUSES = (401, 403, 409, 500)
# After the last of these pauses, such a refusal waits for the next reading, like any other.
RETRY_PAUSES_MS = (2_000, 60_000, 3_600_000, 86_400_000)

# Platforms round to two decimals, or more.
_ROUNDING = 0.00501
_TEXT_MAX = 100


class Column(Struct, frozen=True, rename="camel"):
    """If the platform doesn't let us read it, it only has its ``id``."""

    id: str
    label: str | None = None
    score_maximum: float | None = None
    resource_id: str | None = None
    resource_link_id: str | int | None = None
    tag: str | None = None

    @property
    def has_our_maximum(self) -> bool:
        return self.tag == maximum_tag(self.score_maximum or 0)


class Result(Struct, frozen=True, gc=False):
    """An entry of a column. One that was cleared has no ``score``."""

    score: float | None
    maximum: float


class Reading(Struct, frozen=True):
    """What a platform has told us about a course.

    Attributes:
        is_listed: Whether these are all of our ``columns``, and not only those of opened activities.
        results: By column, and then by user. Unreadable columns and cells without an entry are left out.
        learners: Their names by user, if the platform lists them.
        excluded: By an activity's ID, the learners who can't open it. It's left out if the platform doesn't say.
        has_list_failed: Whether the member list has had an internal error, so that ``excluded`` is incomplete.
        deleted: The IDs of the activities that no longer exist.
        is_partial: Whether we've only taken a sample of the ``results``, and haven't asked who's ``excluded``.
        seq: The class's latest event when the reading began. The platform may not have known of later ones.
        column_seqs: The same for the columns that were read again since.
    """

    columns: list[Column]
    is_listed: bool = False
    results: dict[str, dict[str, Result]] = {}
    learners: dict[str, str] | None = None
    excluded: dict[str, frozenset[str]] = {}
    has_list_failed: bool = False
    deleted: frozenset[str] = frozenset()
    is_partial: bool = False
    seq: float = math.inf
    column_seqs: dict[str, int] = {}

    def is_enrolled(self, user: str) -> bool | None:
        return None if self.learners is None else user in self.learners

    def has(self, user: str, column: str, grade: float | None) -> bool:
        result = self.results.get(column, {}).get(user)
        return column in self.results and (result.score if result else None) == grade


class GradeCell(Struct, frozen=True):
    """A cell of the gradebook: the score that it should have, the ``last`` one that we sent, and its ``result``.

    Attributes:
        is_stale: Whether the ``result`` may be from before our latest score.
    """

    member: str
    user: str
    chapter: str
    column: str
    score: Score
    last: ScoreDelivery | None
    is_readable: bool = False
    result: Result | None = None
    is_enrolled: bool | None = None
    own: OwnGrades = UNWRITTEN
    column_max: float | None = None
    is_stale: bool = False

    @property
    def key(self) -> CellKey:
        return self.user, self.column

    @property
    def found(self) -> float | None:
        return self.result.score if self.result else None

    def as_in(self, reading: Reading) -> GradeCell:
        return structs.replace(
            self,
            is_readable=self.column in reading.results,
            result=reading.results.get(self.column, {}).get(self.user),
            is_enrolled=reading.is_enrolled(self.user),
            is_stale=self.own.seq > reading.column_seqs.get(self.column, reading.seq),
        )

    def _shows(self, score: Score, maximum: float | None = None) -> bool:
        """Return True if the result is a score, scaled to its own maximum or to this one."""
        if self.result is None or self.result.score is None or score.points is None:
            return self.found is None and score.points is None
        one_point = (maximum or self.result.maximum) / score.points_max
        # In Canvas, a result keeps our maximum. A small change in a column of 100 points is then much smaller.
        rounding = _ROUNDING * min(1, self.result.maximum / (self.column_max or self.result.maximum))
        return abs(self.result.score - score.points * one_point) <= min(rounding, one_point / 2)

    @property
    def is_verified(self) -> bool:
        """Whether we've read the right grade. Under a new maximum, Canvas reports our score, but keeps old points."""
        may_be_unscaled = self.has_new_maximum and bool(self.score.points)
        return self.is_readable and not (self.differs or may_be_unscaled)

    @property
    def has_new_maximum(self) -> bool:
        """Whether the column's maximum has changed since our score. The platform may not have scaled its grades."""
        return None not in (self.column_max, self.own.column_max) and self.column_max != self.own.column_max

    @property
    def is_theirs(self) -> bool:
        """Whether someone else has entered, changed, or cleared the grade. Then only a teacher can let us write."""
        own = self.own
        if not self.is_readable or self.is_stale or self.found in own.grades:
            return False
        if self.result is None and (own.may_be_gone or self.is_enrolled is False):
            return False
        is_in_new_scale = self.has_new_maximum and self.result is not None and self.result.maximum == self.column_max
        is_unscaled = is_in_new_scale and self._shows(own.scores[0], own.column_max)
        return not (is_unscaled or any(map(self._shows, own.possible_scores)))

    @property
    def is_first_hand_in(self) -> bool:
        return self.score.submitted_ms is not None and self.own.scores[0].submitted_ms is None

    @property
    def differs(self) -> bool:
        """Whether we've read another grade."""
        return self.is_readable and not self._shows(self.score)

    @property
    def refusal_status(self) -> int | None:
        return self.last.refusal.status if self.last and self.last.refusal else None

    @property
    def is_unanswered(self) -> bool:
        return self.refusal_status == NO_ANSWER

    @property
    def was_overridden(self) -> bool:
        return self.refusal_status == OVERRIDDEN

    @property
    def was_recalculated(self) -> bool:
        return bool(self.last and self.last.refusal and self.last.refusal.is_recalculated)

    @property
    def may_pass(self) -> bool:
        """Whether a refusal can end without any sign, as when a teacher publishes the activity or unlocks the cell."""
        if self.refusal_status in (None, NO_ANSWER, OVERRIDDEN) or self.is_enrolled is False:
            return False
        return self.is_readable or self.refusal_status != 404

    @property
    def due_ms(self) -> float:
        """When to send the score: 0 for now, and infinity for not until something changes."""
        last = self.last
        if self.is_theirs:
            return math.inf
        if last is None:
            return 0 if self.score != NO_SCORE or self.differs else math.inf
        if last.is_outdated or not _says_the_same(last.score, self.score):
            return 0
        if last.refusal is None:
            return 0 if self.is_readable and not self.is_verified else math.inf
        if self.is_unanswered:
            # A result doesn't show whether the time of the hand-in has arrived, so try again in any case.
            return math.inf if self.is_verified and last.refusals > 1 else 0
        if self.is_verified:
            return math.inf

        is_back = self.is_enrolled and not last.refusal.is_enrolled
        has_changed = self.is_readable and self.found != last.refusal.found
        if is_back or has_changed:
            return 0
        if last.refusal.status in _TRANSIENT_STATUSES and last.refusals <= len(RETRY_PAUSES_MS):
            return last.at_ms + RETRY_PAUSES_MS[last.refusals - 1]
        return math.inf


def for_display(text: str | None) -> str:
    return mark_hidden((text or "")[:_TEXT_MAX])


def _says_the_same(sent: Score, score: Score) -> bool:
    # Version 3.0 logged points without a time. An upgrade shouldn't write to the gradebooks of all earlier terms.
    if sent.points and sent.submitted_ms is None:
        return (sent.points, sent.points_max) == (score.points, score.points_max)
    return sent == score


def score_of(
    state: ClassState, member: Member, chapter: str, items: Mapping[str, Item], now_ms: int, until_ms: float = math.inf
) -> Score:
    """Return a student's score for their work up to ``until_ms``. Like their page, it doesn't show hidden results."""
    all_results = results.results(state, member, chapter, items, now_ms)
    item_results = {key: result for key, result in all_results.items() if result.at_ms <= until_ms}
    if not item_results:
        # Platforms leave empty grades out of their totals, so missing work needs a 0.
        is_open = state.coursework.assignments[chapter].is_on_time(now_ms)
        return NO_SCORE if is_open else Score(0, results.points_max(items))

    # Practice after the deadline mustn't make the earlier work look late.
    counting = [result for result in item_results.values() if result.is_counted or not result.is_late]
    submitted_ms = max(result.at_ms for result in counting or item_results.values())
    points = results.points(item_results)
    if points == 0 and any(result.word == "answered" for result in item_results.values()):
        return Score(None, 0, submitted_ms)
    return Score(points, results.points_max(items), submitted_ms)


def graded_chapters(state: ClassState) -> dict[str, dict[str, Item]]:
    """Return the items of the assignments that give points."""
    return {chapter: items for chapter, items in results.assigned(state).items() if results.points_max(items)}


def without_reading(state: ClassState) -> Reading:
    """Return what launches alone say about a course."""
    return Reading([Column(url) for url in state.platform.columns])


def columns_by_chapter(class_id: str, state: ClassState, reading: Reading) -> dict[str | None, list[Column]]:
    """Return the unknown columns under None. A label says nothing, because a teacher can type anything there."""
    by_chapter: dict[str | None, list[Column]] = {}
    for column in reading.columns:
        if column.id not in state.platform.ceded_columns:
            by_chapter.setdefault(_chapter_of(class_id, state, column), []).append(column)
    return by_chapter


def new_resource_ids(state: ClassState, reading: Reading) -> Iterator[ColumnRead]:
    """Yield the events that keep an earlier launch from deciding the chapter of an activity that has changed."""
    platform = state.platform
    for column in reading.columns:
        is_new = column.resource_id != platform.resource_ids.get(column.id)
        if is_new and column.resource_id is not None and column.id in platform.columns:
            yield ColumnRead(column.id, column.resource_id)


def _chapter_of(class_id: str, state: ClassState, column: Column) -> str | None:
    platform = state.platform
    link = str(column.resource_link_id)
    if opened := platform.columns.get(column.id) or platform.opened_activities.get(link):
        return opened
    reference = column.resource_id
    if not reference:
        # After one kind of reset, Moodle gives an activity a new column without a resource ID.
        return platform.activities[link].chapter if link in platform.activities else None
    # Version 3.0 let two classes share a course. They must not both write to one column.
    is_ours = reference.rpartition(".")[0] in ("", class_id) or reference in platform.aliases
    return platform.chapter_of(class_id, reference) if is_ours else None


def activity_of(state: ClassState, column: Column) -> str | None:
    """Return the ID of a column's activity, if the platform or a launch has named it."""
    if column.resource_link_id:
        return str(column.resource_link_id)
    return next((link for link, activity in state.platform.activities.items() if activity.column == column.id), None)


def cells(
    class_id: str, state: ClassState, reading: Reading, now_ms: int, yield_control: Callable[[], Any] = lambda: None
) -> Iterator[GradeCell]:
    """Yield a cell for each student from the platform in each column of each assignment."""
    columns = columns_by_chapter(class_id, state, reading)
    # If a tool is installed again, its columns keep their grades, but get new URLs.
    sent_before = {(user, last.score) for (user, _), last in state.grades.deliveries.items() if last.is_outdated}
    for chapter, items in graded_chapters(state).items():
        if chapter not in columns:
            continue
        for user, member_id in list(state.people.users.items()):
            yield_control()  # Other tasks may withdraw the assignment.
            member = state.people.members[member_id]
            if member.removed or chapter not in state.coursework.assignments:
                continue
            scores = _scores(state, user, chapter, items, columns[chapter], now_ms)
            for column in columns[chapter]:
                last = state.grades.deliveries.get((user, column.id))
                score = scores.get(column.id, NO_SCORE)
                if score.points == 0 and last is None and reading.has_list_failed:
                    score = NO_SCORE  # They may not be able to open it.
                unwritten = OwnGrades((NO_SCORE, score)) if (user, score) in sent_before else UNWRITTEN
                own = state.grades.own.get((user, column.id), unwritten)
                cell = GradeCell(
                    member_id, user, chapter, column.id, score, last, own=own, column_max=column.score_maximum
                )
                yield cell.as_in(reading)


def _scores(
    state: ClassState, user: str, chapter: str, items: Mapping[str, Item], columns: Sequence[Column], now_ms: int
) -> dict[str, Score]:
    """Return a user's score by the URL of each of a chapter's columns in which they get one.

    These are the ones whose activities they can open. Without any, they get no 0, but earned points stay.
    """
    platform = state.platform
    member = state.people.members[state.people.users[user]]
    has_opened = now_ms >= state.coursework.assignments[chapter].opens_ms
    admitting = [column.id for column in columns if platform.may_open(user, activity_of(state, column))]
    if has_opened and admitting:
        return dict.fromkeys(admitting, score_of(state, member, chapter, items, now_ms))

    deliveries = {column.id: state.grades.deliveries.get((user, column.id)) for column in columns}
    with_points = {url: last for url, last in deliveries.items() if last and last.score.points}
    ends_ms = [last.score.submitted_ms or last.at_ms for last in with_points.values()]
    if has_opened:
        # Their points may not have been sent before it closed.
        own_users = [own for own, member_id in state.people.users.items() if member_id == member.id]
        ends_ms += [platform.closed_ms[own, chapter] for own in own_users if (own, chapter) in platform.closed_ms]
    score = score_of(state, member, chapter, items, now_ms, until_ms=max(ends_ms, default=-math.inf))
    if score == NO_SCORE or score.points == 0:
        return {}
    return dict.fromkeys(with_points or [_closed_last(state, user, columns).id], score)


def _closed_last(state: ClassState, user: str, columns: Sequence[Column]) -> Column:
    def closing_seq(column: Column) -> int:
        access = state.platform.access.get(activity_of(state, column) or "", {}).get(user)
        return access.seq if access else 0

    return max(columns, key=closing_seq)


def lost_grades(state: ClassState, reading: Reading) -> tuple[set[CellKey], set[CellKey]]:
    """Return the grades that had arrived in the readable columns: those that are gone, and those that are kept.

    A cell that a teacher has cleared still has its entry, so it's no sign of a reset.
    """
    arrived = {(user, column) for user, column in _arrived(state) if column in reading.results}
    missing = {(user, column) for user, column in arrived if user not in reading.results[column]}
    lost = missing & _arrived(state, reading.seq)
    return lost, arrived - lost


def fullest_columns(state: ClassState) -> list[str]:
    """Return the columns that have our grades, starting with the one that has the most."""
    return [column for column, _ in Counter(column for _, column in _arrived(state)).most_common()]


def deleted_grades(state: ClassState, reading: Reading) -> set[CellKey]:
    """Return the grades that had arrived in columns that no longer exist."""
    existing = {column.id for column in reading.columns}
    return {(user, column) for user, column in _arrived(state, reading.seq) if column not in existing}


def _arrived(state: ClassState, until_seq: float = math.inf) -> set[CellKey]:
    """Return the cells that have our grade. One that was sent during a reading may be missing from it."""
    return {
        key
        for key, delivery in state.grades.deliveries.items()
        if delivery.has_grade and not delivery.is_outdated and delivery.seq <= until_seq
    }


def maximum_tag(points_max: float) -> str:
    """Return the tag with which a column remembers the maximum that we gave it, even in a copy of its course."""
    return f"max={points_max:g}"


def outdated_maxima(class_id: str, state: ClassState, reading: Reading) -> dict[str, int]:
    """Return the new maximum of each column whose chapter has changed, unless a teacher has set their own."""
    columns = columns_by_chapter(class_id, state, reading)
    maxima = {}
    for chapter, items in graded_chapters(state).items():
        for column in columns.get(chapter, ()):
            activity = state.platform.activities.get(activity_of(state, column) or "")
            # If an activity gets another chapter, Moodle takes the new tag, but keeps the old maximum.
            is_unchanged = activity is not None and activity.own_maximum == (column.score_maximum or 0)
            is_ours = column.has_our_maximum or is_unchanged
            if is_ours and column.score_maximum != results.points_max(items):
                maxima[column.id] = results.points_max(items)
    return maxima
