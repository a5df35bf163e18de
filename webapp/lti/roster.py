"""Decide which of a platform's users are students, and keep their names and IDs up to date. Pure.

A teacher who switches to the student role looks like any learner. So a class remembers its course's *staff*.
"""

import unicodedata
from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import Any

import msgspec
from msgspec import Struct, structs

from engine.model.outcomes import Refused
from webapp.classroom.model import events
from webapp.classroom.model.commands import NAME_MAX, STUDENT_ID_MAX
from webapp.classroom.model.events import Event
from webapp.classroom.model.people import Member
from webapp.classroom.model.state import ClassState
from webapp.classroom.people import admission, students
from webapp.i18n.text_validation import line, name
from webapp.lti.launches import STAFF_ROLES, Id, Launch, course_roles


class User(Struct, frozen=True):
    """What a platform says about someone, with the fields of its member list."""

    user_id: Id
    roles: tuple[str, ...] = ()
    name: str | None = None
    lis_person_sourcedid: str | None = None
    given_name: str | None = None
    family_name: str | None = None


def user_of(launch: Launch) -> User:
    return User(launch.sub, launch.roles, launch.name, launch.person.person_sourcedid)


def is_staff(roles: Iterable[str]) -> bool:
    in_course = course_roles(roles)
    return "Learner" not in in_course and bool(in_course & STAFF_ROLES)


def is_student(state: ClassState, launch: Launch) -> bool:
    """Return True for a learner who isn't staff. If the teacher has restored or removed them, that wins."""
    if launch.role != "learner":
        return False
    member = _member(state, launch.sub)
    return not member.is_staff if member else launch.sub not in state.people.staff


def is_newcomer(state: ClassState, launch: Launch) -> bool:
    """Return True if a launch would add a student."""
    return is_student(state, launch) and launch.sub not in state.people.users


def sign_in(state: ClassState, user: User) -> list[Event]:
    """Return the events that make a user a student, or bring their record up to date. The door doesn't matter.

    Raises:
        Refused: removed or class_full.
    """
    member = _member(state, user.user_id)
    if member is None:
        joined = admission.newcomer(state, _valid_name(user.name or "") or "Student", admission.new_token_id())
        linked = events.MemberLinked(joined.member, user.user_id)
        return [joined, linked, *_follow(state, Member(joined.member, joined.name, 0), user)]
    if member.is_staff:
        own_id = state.people.users_before_merges[user.user_id]
        return [*students.restore_member(state, member.id), events.MemberLinked(own_id, user.user_id)]
    if member.removed:
        raise Refused("removed")
    return _follow(state, member, user)


def staff_events(state: ClassState, user_id: str) -> list[Event]:
    """Return the events that note someone as staff. They lose their row only once, so the teacher can restore it."""
    if user_id in state.people.staff:
        return []
    member = _member(state, user_id)
    if member is None:
        return [events.StaffSeen(user_id)]
    if member.removed or len(_users(state, member)) > 1:
        return []
    return [events.StaffSeen(user_id, member.id), events.MemberRemoved(member.id)]


def follow_member(state: ClassState, listed: Mapping[str, Any]) -> list[Event]:
    """Return the events for an entry of the member list.

    It never makes anyone a student, because Moodle lists its non-editing teachers as learners.
    """
    try:
        user = msgspec.convert(listed, User)
    except msgspec.ValidationError:
        return []
    if is_staff(user.roles):
        return staff_events(state, user.user_id)
    member = _member(state, user.user_id)
    if member is None or member.removed:
        return []
    # Moodle's list puts the given name first, but a launch has the school's own format. They would take turns.
    if all(part and part in member.name for part in (user.given_name, user.family_name)):
        user = structs.replace(user, name=None)
    return _follow(state, member, user)


def _member(state: ClassState, user_id: str) -> Member | None:
    return state.people.members.get(state.people.users.get(user_id, ""))


def _users(state: ClassState, member: Member) -> list[str]:
    """Return a student's users. The one that they had before any merge comes first."""
    users = [user_id for user_id, member_id in state.people.users.items() if member_id == member.id]
    return sorted(users, key=lambda user_id: state.people.users_before_merges[user_id] != member.id)


def _follow(state: ClassState, member: Member, user: User) -> list[Event]:
    """Return the events that give a student the platform's name and ID, except for what the teacher has set."""
    # Two accounts that were merged would take turns.
    if user.user_id in _users(state, member)[1:]:
        return []
    new_name = _new_name(state, member, user)
    new_id = _new_id(state, member, user)
    if (new_name, new_id) == (member.name, member.student_id):
        return []

    edited = events.MemberEdited(member.id, new_name, new_id, by="platform")
    id_owner = state.people.with_id(new_id)
    if id_owner is None or id_owner is member:
        return [edited]
    # A student who has only typed this ID loses it. That's no proof of being the same person, so the teacher decides
    # whether to merge the two.
    return [events.MemberEdited(id_owner.id, id_owner.name, "", by="platform"), edited]


def _new_name(state: ClassState, member: Member, user: User) -> str:
    wanted = _valid_name(user.name or "")
    # Half of a student's names are left for the teacher.
    is_fixed = member.is_named_by_teacher or member.name_count >= students.NAMES_MAX // 2
    if is_fixed or wanted in ("", member.name):
        return member.name
    return admission.numbered_name(state, wanted, member)


def _new_id(state: ClassState, member: Member, user: User) -> str:
    try:
        wanted = line(user.lis_person_sourcedid or "", "student_id", STUDENT_ID_MAX)
    except Refused:
        return member.student_id  # An ID that we can't store is no reason to keep a student out.
    if member.has_id_from_teacher or wanted == member.student_id:
        return member.student_id
    id_owner = state.people.with_id(wanted)
    if id_owner and id_owner is not member and (id_owner.has_id_from_teacher or _users(state, id_owner)):
        return member.student_id
    return wanted


def _valid_name(given: str) -> str:
    """Return a valid name that's close to the given one, or an empty one."""
    with suppress(Refused):
        return name(given, NAME_MAX)
    normalized = unicodedata.normalize("NFKC", given[: 4 * NAME_MAX])
    without_symbols = "".join(character if _fits_in_name(character) else " " for character in normalized)
    with suppress(Refused):
        return name(" ".join(without_symbols.split())[:NAME_MAX], NAME_MAX)
    return ""


def _fits_in_name(character: str) -> bool:
    """Return True for letters, their marks, numbers, and the punctuation of names."""
    return unicodedata.category(character)[0] in "LMN" or character in ".-'’"
