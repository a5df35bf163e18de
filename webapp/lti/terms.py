"""Notice that a course may be in a new term, and suggest that term's deadlines. Pure.

A reset keeps all of a course's IDs, so there are only signs of it. The teacher decides.
"""

import math
from collections.abc import Collection, Mapping
from datetime import UTC, datetime

from webapp.classroom.model.events import Event, MemberListed, NewTermSuspected
from webapp.classroom.model.grades import CellKey
from webapp.classroom.model.state import ClassState
from webapp.lti import activities, comparison
from webapp.lti.comparison import Reading
from webapp.lti.launches import Launch

WEEK_MS = 7 * 86_400_000
# A smaller move of the start date is a correction.
START_MOVED_MS = 2 * WEEK_MS
# A few students may take the course again.
GONE_SHARE = 0.75


def start_ms(launch: Launch) -> int | None:
    """Return when a launch's course begins, if it says so."""
    try:
        start = datetime.fromisoformat(launch.parameter("course_start"))
    except ValueError:
        return None
    return int(1000 * start.replace(tzinfo=start.tzinfo or UTC).timestamp())


def overdue(state: ClassState, now_ms: int) -> int:
    """Return for how many chapters a new student would get 0 right away."""
    return sum(assignment.due_ms < now_ms for assignment in state.coursework.assignments.values())


def is_over(state: ClassState, now_ms: int) -> bool:
    """Return True if a new student would get nothing but zeros."""
    return 0 < overdue(state, now_ms) == len(state.coursework.assignments)


def suspect_start(state: ClassState, new_start_ms: int | None, now_ms: int) -> list[Event]:
    """Return the event that asks the teacher, if the course of a class that's in use now begins much later."""
    platform = state.platform
    if platform.new_term_sign or platform.start_ms is None or new_start_ms is None:
        return []
    has_moved = new_start_ms - platform.start_ms >= START_MOVED_MS
    return [NewTermSuspected("start_moved")] if _is_in_use(state, now_ms) and has_moved else []


def suspect_columns(state: ClassState, columns: Mapping[str, Collection[str]], now_ms: int) -> list[Event]:
    """Return the event that asks the teacher, if an activity has a new column. ``columns`` has each one's URLs.

    Moodle replaces them in a reset that removes all of the gradebook's items.
    """
    is_replaced = any(activities.has_replaced_column(state, link, urls) for link, urls in columns.items())
    must_ask = is_replaced and _is_in_use(state, now_ms) and not state.platform.new_term_sign
    return [NewTermSuspected("columns_replaced")] if must_ask else []


def _is_in_use(state: ClassState, now_ms: int) -> bool:
    return bool(state.people.students or overdue(state, now_ms))


def suspect(state: ClassState, reading: Reading, now_ms: int, for_newcomer: bool = False) -> list[Event]:
    """Return the event that asks the teacher, if the platform has lost our columns, or most students or grades.

    Only what happened since the teacher's latest choice counts, so they're never asked twice about the same loss.
    """
    if state.platform.new_term_sign:
        return []
    if suspicion := suspect_columns(state, _columns_by_activity(state, reading), now_ms):
        return suspicion

    people = state.people
    students = _student_users(state)
    lost, kept = comparison.lost_grades(state, reading)
    deleted = comparison.deleted_grades(state, reading)
    if deleted and not kept and _may_have_replaced_columns(state, reading, deleted, now_ms):
        return [NewTermSuspected("columns_replaced")]
    if for_newcomer and not state.platform.services.members and reading.results and overdue(state, now_ms):
        # Usually, a deleted column means nothing. But without a member list, it's the only trace of an emptied course.
        lost |= deleted
    graded = students & {user for user, _ in lost | kept}
    # A grade doesn't show that its student was in the course. Moodle also accepts those of suspended students.
    seen_seqs = state.platform.seen_students
    seen = {user for user in students if people.users_before_merges[user] in seen_seqs}
    just_seen = {user for user in seen if seen_seqs[people.users_before_merges[user]] > reading.seq}
    # Before the first deadline, a single student who leaves was probably the teacher's test.
    gone_min = 1 if overdue(state, now_ms) else 2

    def are_gone(users: set[str], remaining: Collection[str]) -> bool:
        return len(users.difference(remaining)) >= max(gone_min, GONE_SHARE * len(users))

    if reading.learners is not None and are_gone(seen, just_seen.union(reading.learners)):
        return [NewTermSuspected("students_gone")]
    if are_gone(graded, {user for user, _ in kept}):
        return [NewTermSuspected("grades_gone")]
    return []


def _columns_by_activity(state: ClassState, reading: Reading) -> dict[str, list[str]]:
    """Return the URLs of each activity's columns, unless a launch has said more about it since the reading began."""
    by_activity: dict[str, list[str]] = {}
    for column in reading.columns:
        link = str(column.resource_link_id)
        if column.resource_link_id and state.platform.activity_seqs.get(link, 0) <= reading.seq:
            by_activity.setdefault(link, []).append(column.id)
    return by_activity


def _may_have_replaced_columns(state: ClassState, reading: Reading, deleted: set[CellKey], now_ms: int) -> bool:
    """Return True if a column without our grades may take the place of those with the ``deleted`` ones."""
    platform = state.platform
    written = {column for _, column in state.grades.deliveries}
    unwritten = [column for column in reading.columns if column.id not in written]

    # Version 3.1 didn't log the activity of a column.
    is_from_3_1 = written.isdisjoint(activity.column for activity in platform.activities.values())
    if is_from_3_1 and reading.is_listed and any(not column.resource_id for column in unwritten):
        return True

    sent_seq = max(state.grades.deliveries[key].seq for key in deleted)
    seqs = (platform.activity_seqs.get(str(column.resource_link_id), math.inf) for column in unwritten)
    # During a term, a teacher may well delete an activity, and add it again.
    return is_over(state, now_ms) and any(seq > sent_seq for seq in seqs)


def newly_listed(state: ClassState, reading: Reading) -> list[Event]:
    """Return the events that note who is still in the course after the teacher's choice, so that they can be missed."""
    listed = {state.people.users_before_merges[user] for user in _student_users(state) if reading.is_enrolled(user)}
    return [MemberListed(member_id) for member_id in sorted(listed - state.platform.seen_students.keys())]


def _student_users(state: ClassState) -> set[str]:
    people = state.people
    return {user for user, member_id in people.users.items() if not people.members[member_id].removed}


def weeks_to_move(state: ClassState, new_start_ms: int | None, now_ms: int) -> int:
    """Return by how many weeks a new term moves all deadlines. That keeps their weekdays and their order.

    Students get at least a week for the first one.
    """
    earliest_ms = max(now_ms, new_start_ms or 0) + WEEK_MS
    first_ms = min((assignment.due_ms for assignment in state.coursework.assignments.values()), default=earliest_ms)
    return max(0, math.ceil((earliest_ms - first_ms) / WEEK_MS))
