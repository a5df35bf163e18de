"""What a verified launch says, and what it changes in a class. Pure."""

import unicodedata
from contextlib import suppress
from typing import Annotated, Literal

from msgspec import Meta, Struct, field

from engine.model.outcomes import Refused
from webapp.classroom.model import events
from webapp.classroom.model.commands import NAME_MAX, STUDENT_ID_MAX
from webapp.classroom.model.state import ClassState
from webapp.classroom.people import admission
from webapp.i18n.text_validation import line, name

CLAIM = "https://purl.imsglobal.org/spec/lti/claim/"
SCORE_SCOPE = "https://purl.imsglobal.org/spec/lti-ags/scope/score"

Id = Annotated[str, Meta(min_length=1, max_length=255)]
Url = Annotated[str, Meta(pattern=r"^https?://\S+$", max_length=2_000)]


class Context(Struct, frozen=True):
    id: Id
    title: str | None = None


class Person(Struct, frozen=True):
    person_sourcedid: str | None = None


class GradeService(Struct, frozen=True):
    scope: tuple[str, ...] = ()
    lineitem: Url | None = None


class Launch(Struct, frozen=True):
    """The claims of an ID token that we use."""

    sub: Id
    nonce: Id
    message_type: Literal["LtiResourceLinkRequest"] = field(name=f"{CLAIM}message_type")
    deployment: Id = field(name=f"{CLAIM}deployment_id")
    context: Context = field(name=f"{CLAIM}context")
    roles: tuple[str, ...] = field(name=f"{CLAIM}roles")
    name: str | None = None
    person: Person = field(name=f"{CLAIM}lis", default=Person())
    grades: GradeService = field(name="https://purl.imsglobal.org/spec/lti-ags/claim/endpoint", default=GradeService())

    @property
    def line_item(self) -> str | None:
        """Where to send points, if the platform takes them."""
        return self.grades.lineitem if SCORE_SCOPE in self.grades.scope else None

    @property
    def is_teacher(self) -> bool:
        """Someone who teaches elsewhere at the school has that role, too, but is a learner in this course."""
        roles = {role.rpartition("#")[2] for role in self.roles}
        return "Learner" not in roles and bool(roles & {"Instructor", "Administrator"})


def sign_in(state: ClassState, launch: Launch) -> tuple[str, list[events.Event]]:
    """Return the student of a launch, and the events to record. The door doesn't matter.

    Raises:
        Refused: removed or class_full.
    """
    if launch.sub in state.people.users:
        member = state.people.members[state.people.users[launch.sub]]
        if member.removed:
            raise Refused("removed")
        return member.id, _set_student_id(state, launch, member.id, member.name)

    joined = admission.newcomer(state, _valid_name(launch.name or ""), admission.new_token_id())
    linked = events.MemberLinked(joined.member, launch.sub)
    return joined.member, [joined, linked, *_set_student_id(state, launch, joined.member, joined.name)]


def _set_student_id(state: ClassState, launch: Launch, member_id: str, member_name: str) -> list[events.Event]:
    """Return the events that give a student their ID from a launch, unless one of the platform's users has it."""
    try:
        student_id = line(launch.person.person_sourcedid or "", "student_id", STUDENT_ID_MAX)
    except Refused:
        return []  # An ID that we can't store is no reason to keep a student out.

    edited = events.MemberEdited(member_id, member_name, student_id)
    holder = state.people.with_id(student_id)
    if holder is None:
        return [edited]
    if holder.id in state.people.users.values():
        return []
    # A student who has only typed this ID loses it. That's no proof of being the same person, so the teacher decides
    # whether to merge the two.
    return [events.MemberEdited(holder.id, holder.name, ""), edited]


def _valid_name(given: str) -> str:
    """Return a valid name that's close to the given one."""
    with suppress(Refused):
        return name(given, NAME_MAX)
    normalized = unicodedata.normalize("NFKC", given[: 4 * NAME_MAX])
    without_symbols = "".join(character if _fits_in_name(character) else " " for character in normalized)
    with suppress(Refused):
        return name(" ".join(without_symbols.split())[:NAME_MAX], NAME_MAX)
    return "Student"


def _fits_in_name(character: str) -> bool:
    """Return True for letters, their marks, numbers, and the punctuation of names."""
    return unicodedata.category(character)[0] in "LMN" or character in ".-'’"
