"""Follow a course's activities: which chapter each one opens, and who can open it. Pure.

A launch only names its own activity. A reading names those with a column, and the learners who are *excluded* from
each by a date or a group. It can be older than a launch, so it never changes what the log has learned since it began.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress

from msgspec import structs

from engine.model.outcomes import Refused
from webapp.classroom import handlers
from webapp.classroom.model.commands import Assign
from webapp.classroom.model.events import AccessChanged, ActivityDescribed, Event, PlatformActivity
from webapp.classroom.model.state import ClassState
from webapp.lti import comparison
from webapp.lti.comparison import Reading


def from_launch(state: ClassState, link: str, chapter: str | None, column: str | None) -> list[Event]:
    """Return the event for what's new about an activity that someone has opened."""
    known = state.platform.activities.get(link)
    if known is None and chapter is None:
        return []
    activity = structs.replace(known or PlatformActivity(), chapter=chapter, is_deleted=False)
    if column:
        activity = structs.replace(activity, column=column)
    return [] if activity == known else [ActivityDescribed(link, activity)]


def from_reading(class_id: str, state: ClassState, reading: Reading, now_ms: int) -> list[Event]:
    """Return the events for what's new about the activities, and about who can open them."""
    platform = state.platform
    activities = _as_read(class_id, state, reading)
    for link, seq in platform.activity_seqs.items():
        if seq > reading.seq and link in platform.activities:
            # A launch says everything about its activity, except whether that's restricted.
            activities[link] = structs.replace(platform.activities[link], is_restricted=activities[link].is_restricted)
    news: list[Event] = [
        ActivityDescribed(link, activity)
        for link, activity in activities.items()
        if activity != platform.activities.get(link)
    ]
    for link in activities.keys() & reading.excluded.keys():
        if activities[link].is_restricted:
            news += _changes_of_access(state, reading, link, activities[link].chapter, now_ms)
    return news


def _as_read(class_id: str, state: ClassState, reading: Reading) -> dict[str, PlatformActivity]:
    """Return the activities by their IDs. What a reading doesn't say stays as it was."""
    activities = dict(state.platform.activities)
    by_chapter = comparison.columns_by_chapter(class_id, state, reading)
    chapters = {column.id: chapter for chapter, columns in by_chapter.items() for column in columns}
    listed_ids = {column.id for column in reading.columns}
    for column in reading.columns:
        if not column.resource_link_id:
            continue
        link = str(column.resource_link_id)
        known = activities.get(link, PlatformActivity())
        # On other platforms than Moodle, an activity can have several columns.
        if known.column == column.id or known.column not in listed_ids:
            own_maximum = column.score_maximum if column.has_our_maximum else known.own_maximum
            activities[link] = PlatformActivity(chapters.get(column.id), column.id, own_maximum, known.is_restricted)

    for link, known in activities.items():
        if link in reading.excluded:
            activities[link] = structs.replace(known, is_restricted=bool(reading.excluded[link]))
        elif link in reading.deleted or _has_lost_column(state, reading, known):
            activities[link] = structs.replace(known, is_restricted=False, is_deleted=True)
    return activities


def _has_lost_column(state: ClassState, reading: Reading, activity: PlatformActivity) -> bool:
    """Without a member list, that's the only sign of a deleted activity."""
    is_listed = any(column.id == activity.column for column in reading.columns)
    return reading.is_listed and activity.column is not None and not is_listed and not state.platform.services.members


def _changes_of_access(
    state: ClassState, reading: Reading, link: str, chapter: str | None, now_ms: int
) -> Iterator[AccessChanged]:
    platform = state.platform
    assignment = state.coursework.assignments.get(chapter or "")
    has_opened = assignment is not None and assignment.opens_ms <= now_ms
    for user, member_id in state.people.users.items():
        access = platform.access.get(link, {}).get(user)
        # Someone who has just come may not be in the reading. A removed student's data may be being erased.
        is_newer = access is not None and access.seq > reading.seq
        if is_newer or state.people.members[member_id].removed:
            continue
        is_open = _is_admitted(reading, link, user)
        if platform.is_restricted(link):
            has_changed = is_open != platform.may_open(user, link)
        else:
            # For points that they've already earned, it matters whether the restriction takes the chapter away.
            has_changed = is_open or (has_opened and platform.admits(chapter or "", [user]))
        if has_changed:
            yield AccessChanged(state.people.users_before_merges[user], user, link, is_open)


def _is_admitted(reading: Reading, link: str, user: str) -> bool:
    return bool(reading.is_enrolled(user)) and link in reading.excluded and user not in reading.excluded[link]


def admit(state: ClassState, user: str, launched: str, reading: Reading | None) -> list[Event]:
    """Return the events that open restricted activities to a student who has just come through one."""
    opened = []
    for link, by_user in state.platform.access.items():
        is_listed = reading is not None and user not in by_user and _is_admitted(reading, link, user)
        if (link == launched or is_listed) and not state.platform.may_open(user, link):
            opened.append(link)
    return [AccessChanged(state.people.users_before_merges[user], user, link, is_open=True) for link in opened]


def assign_saved(state: ClassState, now_ms: int) -> list[Event]:
    """Return the events that assign the picked chapters whose activities the course now has."""
    assigned: list[Event] = []
    for chapter, picked in state.platform.picked.items():
        is_saved = any(link not in picked.earlier_activities for link in state.platform.activities_of(chapter))
        # The form may have been canceled long ago. That must not give zeros now.
        if is_saved and now_ms < picked.due_ms:
            with suppress(Refused):  # The teacher may have deleted or emptied the chapter.
                assigned += handlers.assign(state, Assign(chapter, picked.due_ms, opens_ms=picked.opens_ms))
    return assigned


def has_replaced_column(state: ClassState, link: str, columns: Iterable[str]) -> bool:
    """Return True if an activity now has these columns, and no longer the one that we knew."""
    known = state.platform.activities.get(link)
    return known is not None and known.column is not None and known.column not in columns
