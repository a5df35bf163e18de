"""Let students into a class."""

from engine.outcomes import Refused
from webapp.classroom import codes, events
from webapp.classroom.classroom import Classroom
from webapp.classroom.commands import NAME_MAX
from webapp.classroom.events import Event, MemberJoined
from webapp.classroom.state import ClassState, Member
from webapp.i18n.text_validation import name
from webapp.store.class_store import ClassStore

MEMBERS_MAX = 1_000

# After these events, some access tokens may no longer work.
ENDS_ACCESS = (events.MemberRemoved, events.CodeReplaced, events.LinksRevoked)


def by_code(store: ClassStore, code: str) -> str:
    """Return the ID of the class with this join code. Raises Refused: unknown_code, old_code, or class_ended."""
    typed = codes.as_typed(code)
    if len(typed) != codes.LENGTH:
        raise Refused("unknown_code", "code")
    if (row := store.class_by_code(typed)) is not None:
        return row.id
    if (row := store.class_by_replaced_code(typed)) is None:
        raise Refused("unknown_code", "code")
    raise Refused("old_code" if row.code is not None else "class_ended", "code")


def free_code(store: ClassStore) -> str:
    """Return a join code that no class has."""
    while store.class_by_code(code := codes.new_code()) is not None:
        pass
    return code


def join(classroom: Classroom, typed: str, returning: bool, ticket: str, now_s: float) -> tuple[str, list[Event]]:
    """Let a student in. Return their ID, and the events to record.

    Args:
        returning: Whether the student says that they've joined under this name before. Someone has to confirm that.
        ticket: From the last ``MustWait``, or "".

    Raises:
        MustWait: The student is in the waiting room.
        Refused: The class has ended or is locked or full, the name isn't allowed, or the teacher has declined.
    """
    state, waiting = classroom.state, classroom.waiting
    if state.ended:
        raise Refused("class_ended")
    if returning and (member := state.named(name(typed, NAME_MAX))) is not None:
        waiting.ask(ticket, member.name, member.id, now_s)
        return member.id, []
    if state.locked:
        raise Refused("class_locked")
    if len(state.students) >= MEMBERS_MAX:
        raise Refused("class_full", max=MEMBERS_MAX)
    joined = MemberJoined(f"m{len(state.members) + 1}", free_name(state, typed))
    if state.waiting_room:
        waiting.ask(ticket, joined.name, None, now_s)
    waiting.leave(ticket)
    return joined.member, [joined]


def free_name(state: ClassState, typed: str, member: Member | None = None) -> str:
    """Return the name if only this member has it, or no one. Raises Refused."""
    cleaned = name(typed, NAME_MAX)
    if state.named(cleaned) not in (None, member):
        raise Refused("name_taken", "name")
    return cleaned
