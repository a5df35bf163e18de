"""Check an action against the table in ``permissions``, given the state of a class and its rooms."""

from engine.outcomes import Refused
from webapp.classroom.permissions import YES, Situation, Where, why_not
from webapp.classroom.state import ClassState, Member
from webapp.classroom.tokens import Access, check
from webapp.rooms.registry import Rooms


def allow(state: ClassState, rooms: Rooms, access: Access, action: str, room: str | None, client: str | None) -> None:
    """Raise Refused if the role or the situation doesn't allow an action.

    Args:
        action: An action from the table in ``permissions``.
        client: The client whose operation is requested.
    """
    check(access, state)
    member = state.members[access.member] if access.member is not None else None
    now = Situation(
        mode=state.mode_of(member) if member else state.mode,
        control=state.control,
        where=_where(state, rooms, member, room),
        is_mine=client is not None and member is not None and client == member.client,
        paused=state.paused,
        ended=state.ended,
        is_predicting=state.is_predicting,
    )
    if (reason := why_not(access.role, action, now)) != YES:
        raise Refused(reason)


def _where(state: ClassState, rooms: Rooms, member: Member | None, room: str | None) -> Where:
    if room is None:
        return "stage"
    if member is not None and room == state.room_of(member):
        return "own"
    if room == state.stage:
        return "stage"
    # Branches of a student's own copy belong to the student, too.
    copy = member.copy if member is not None and state.mode_of(member) == "solo" else None
    return "own" if copy is not None and are_branches(rooms, room, copy) else "other"


def are_branches(rooms: Rooms, one: str, other: str) -> bool:
    return rooms.row(one).tree_id == rooms.row(other).tree_id
