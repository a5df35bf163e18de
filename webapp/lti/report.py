"""Name each difference between a platform's gradebook and a class's results, for its teacher. Pure."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import TypeAlias

from webapp.assignments import results
from webapp.assignments.answers import (
    ColumnNote,
    ColumnReason,
    GradebookReport,
    GradeDifference,
    GradeReason,
    ReleasedCell,
)
from webapp.classroom.model.grades import NO_SCORE, NOT_ENROLLED_STATUSES
from webapp.classroom.model.state import ClassState
from webapp.lti import canvas, comparison
from webapp.lti.comparison import Column, GradeCell, Reading, for_display

_ByChapter: TypeAlias = Mapping[str | None, list[Column]]

# If this share of a column's grades has the same fault, we blame the column. With a scale, a few are right by chance.
COMMON_SHARE = 0.75
# The students' differences that each cause of a whole column explains.
_EXPLAINS: dict[ColumnReason | None, tuple[GradeReason, ...]] = {
    None: (),
    "recalculated": ("overridden",),
    "all_closed": ("closed",),
    "all_locked": ("locked",),
}


def report_of(
    class_id: str,
    state: ClassState,
    latest: Reading | None,
    now_ms: int,
    yield_control: Callable[[], None] = lambda: None,
) -> GradebookReport:
    """Compare a class with the ``latest`` reading. Without one, only say what its log knows."""
    reading = latest or comparison.without_reading(state)
    columns = comparison.columns_by_chapter(class_id, state, reading)
    cells = list(comparison.cells(class_id, state, reading, now_ms, yield_control))
    causes = _common_causes(cells)
    differences = [
        *_of_cells(state, (cell for cell in cells if _reason(cell) not in _EXPLAINS[causes.get(cell.column)])),
        *_of_unlinked(state, now_ms, yield_control),
        *_of_removed(state, reading, columns),
    ]
    if latest is None:
        return GradebookReport("checking", differences=differences)

    warnings = [*_of_columns(columns, causes), *_warnings(state, reading, columns)]
    if differences or warnings:
        status = "differs"
    elif reading.is_listed and all(column.id in reading.results for column in reading.columns):
        status = "arrived"
    else:
        status = "unverified"
    learners = reading.learners or {}
    not_opened = learners.keys() - state.people.users.keys() - state.people.staff
    return GradebookReport(
        status,
        differences=differences,
        warnings=warnings,
        notes=list(_notes(state, columns, causes, now_ms)),
        not_opened=sorted(learners[user] or for_display(user) for user in not_opened),
    )


def _common_causes(cells: Iterable[GradeCell]) -> dict[str, ColumnReason]:
    """Return the cause by the URL of each column that differs as a whole."""
    sent: dict[str, list[GradeCell]] = {}
    for cell in cells:
        if cell.score.points is not None and cell.due_ms != 0 and not cell.is_theirs:
            sent.setdefault(cell.column, []).append(cell)

    causes: dict[str, ColumnReason] = {}
    for column, own in sent.items():
        counts = Counter(map(_reason, own))
        count_min = max(2, COMMON_SHARE * len(own))
        if any(cell.was_recalculated and cell.differs for cell in own):
            causes[column] = "recalculated"
        elif counts["closed"] and counts["closed"] >= COMMON_SHARE * len(own):
            causes[column] = "all_closed"
        elif counts["locked"] >= count_min:
            causes[column] = "all_locked"
    return causes


def _of_columns(columns: _ByChapter, causes: Mapping[str, ColumnReason]) -> Iterator[ColumnNote]:
    for chapter, own in columns.items():
        for column in own:
            if column.id in causes:
                yield _note(causes[column.id], chapter, [column])


def _of_cells(state: ClassState, cells: Iterable[GradeCell]) -> Iterator[GradeDifference]:
    accounts = Counter(state.people.users.values())
    for cell in cells:
        reason = _reason(cell)
        if reason is None and accounts[cell.member] > 1 and cell.score != NO_SCORE:
            reason = "two_accounts"
        if reason:
            status = None if reason == "waiting" else cell.refusal_status
            name = state.people.members[cell.member].name
            is_held = cell.is_theirs and not cell.is_verified
            release = ReleasedCell(cell.user, cell.column, cell.found) if is_held else None
            yield GradeDifference(reason, cell.member, name, cell.chapter, cell.column, status, release)


def _reason(cell: GradeCell) -> GradeReason | None:
    if cell.due_ms == 0:
        return "waiting"
    if cell.is_verified:
        return None
    refusal = cell.last and cell.last.refusal
    if refusal and cell.was_overridden and (cell.found == refusal.found or not cell.is_theirs):
        return "overridden"
    if cell.is_theirs:
        return "changed"
    match cell.refusal_status:
        case None:
            return None
        case 500:
            return "locked"
        case status if status in NOT_ENROLLED_STATUSES and cell.is_enrolled is False:
            return "not_enrolled"
        case 400 | 422 if cell.is_enrolled:
            return "closed"
    return "refused"


def _of_unlinked(state: ClassState, now_ms: int, yield_control: Callable[[], None]) -> Iterator[GradeDifference]:
    linked = set(state.people.users.values())
    unlinked = [member for member in state.people.students if member.id not in linked]
    for member in unlinked:
        yield_control()
        for chapter, items in comparison.graded_chapters(state).items():
            has_score = comparison.score_of(state, member, chapter, items, now_ms) != NO_SCORE
            if has_score and state.is_open(chapter, member.id, now_ms):
                yield GradeDifference("not_linked", member.id, member.name, chapter)


def _of_removed(state: ClassState, reading: Reading, columns: _ByChapter) -> Iterator[GradeDifference]:
    for chapter in comparison.graded_chapters(state):
        for column in columns.get(chapter, ()):
            for user in sorted(_graded_users(state, reading, column) & state.people.users.keys()):
                member = state.people.members[state.people.users[user]]
                if member.removed:
                    yield GradeDifference("removed", member.id, member.name, chapter, column.id)


def _grades(reading: Reading, column: Column) -> dict[str, float]:
    """Return the grades that we've read in a column, by user."""
    entries = reading.results.get(column.id, {}).items()
    return {user: own.score for user, own in entries if own.score is not None and not canvas.is_probe(own, column)}


def _graded_users(state: ClassState, reading: Reading, column: Column) -> set[str]:
    """Return who has a grade in a column. If we can't read it, that's everyone who got one from us."""
    if column.id in reading.results:
        return set(_grades(reading, column))
    return {user for (user, url), last in state.grades.deliveries.items() if url == column.id and last.has_grade}


def _warnings(state: ClassState, reading: Reading, columns: _ByChapter) -> Iterator[ColumnNote]:
    graded = comparison.graded_chapters(state)
    deleted = set[str]() if reading.is_listed else state.grades.missing_columns
    for chapter in graded:
        own = [column for column in columns.get(chapter, ()) if column.id not in deleted]
        if not own:
            # Adding an activity would be bad advice if it's already there.
            is_certain = reading.is_listed and None not in columns
            yield _note("no_column" if is_certain else "no_known_column", chapter)
        if _may_count_twice(state, reading, own):
            yield _note("two_columns", chapter, own)
        unanswered = (link for link in state.platform.activities_of(chapter) if link not in reading.excluded)
        if (own and reading.has_list_failed) or any(map(state.platform.is_restricted, unanswered)):
            yield _note("no_member_list", chapter, own)
        if mixed := [column for column in own if _graded_users(state, reading, column) - state.people.users.keys()]:
            yield _note("other_grades", chapter, mixed)

    for chapter, own in columns.items():
        if chapter is None:
            yield _note("unknown_column", None, own)
        elif chapter not in graded and any(_graded_users(state, reading, column) for column in own):
            yield _note("withdrawn", chapter, own)


def _may_count_twice(state: ClassState, reading: Reading, columns: Sequence[Column]) -> bool:
    """Return True if a student can get points in several of these columns. Each group may have its own."""
    links = {column.id: comparison.activity_of(state, column) for column in columns}
    grades = {column.id: _grades(reading, column) for column in columns}

    def counts(user: str, url: str) -> bool:
        return state.platform.may_open(user, links[url]) or bool(grades[url].get(user))

    open_to_all = sum(not state.platform.is_restricted(link) for link in links.values())
    of_each_user = (sum(counts(user, url) for url in links) for user in state.people.users)
    return max(of_each_user, default=open_to_all) > 1


def _notes(
    state: ClassState, columns: _ByChapter, causes: Mapping[str, ColumnReason], now_ms: int
) -> Iterator[ColumnNote]:
    for chapter, items in comparison.graded_chapters(state).items():
        own = columns.get(chapter, [])
        if own and any(results.is_hidden(state, chapter, item, now_ms) for item in items.values()):
            yield _note("hidden", chapter, own)
        if own and now_ms < state.coursework.assignments[chapter].opens_ms:
            yield _note("not_open", chapter, own)
        restricted = [column for column in own if state.platform.is_restricted(comparison.activity_of(state, column))]
        if restricted:
            yield _note("restricted", chapter, restricted)
        rescaled = (column for column in own if column.score_maximum not in (None, results.points_max(items)))
        if scaled := [column for column in rescaled if column.id not in causes]:
            yield _note("scaled", chapter, scaled)


def _note(reason: ColumnReason, chapter: str | None, columns: Sequence[Column] = ()) -> ColumnNote:
    labels = [for_display(column.label) for column in columns if column.label]
    return ColumnNote(reason, chapter, [column.id for column in columns], labels)
