"""Access to a class: its tokens, and what their holders can do in the current situation.

Tokens are signed, so no one else can create valid ones. Each names its class. A student's token also names the student.
The others have a generation, and replacing the teachers' link starts a new one.
"""

from itsdangerous import BadData, URLSafeSerializer
from msgspec import Struct, structs

from engine.model.outcomes import Refused
from webapp.classroom.permissions import YES, Hold, Situation, Where, why_not
from webapp.classroom.projections import Role
from webapp.classroom.state import ClassState
from webapp.rooms.registry import Rooms

TOKEN_MAX = 200

_LINKS: dict[str, Role] = {"t": "teacher", "v": "viewer"}


class Access(Struct, frozen=True):
    """Someone's access to a class. Teachers and viewers, such as the projector, have no ``member``."""

    class_id: str
    role: Role
    member: str | None = None
    generation: int = 0

    @property
    def actor(self) -> str:
        """Their name in a log."""
        return self.member or self.role

    @property
    def holder(self) -> str:
        """An ID for counting the requests of this access."""
        return f"{self.class_id}/{self.actor}"


class Tokens:
    """The signer of access tokens. Anyone who has the site's ``secret`` can create them, too."""

    def __init__(self, secret: bytes) -> None:
        self._serializer = URLSafeSerializer(secret, salt="class")

    def sign(self, access: Access) -> str:
        kind = ("m", access.member) if access.member is not None else (access.role[0], access.generation)
        return str(self._serializer.dumps([access.class_id, *kind]))

    def read(self, token: str) -> Access:
        """Return the access that a token stands for, even if it's been revoked. Raises Refused."""
        try:
            match self._serializer.loads(token):
                case [str(class_id), "m", str(member)]:
                    return Access(class_id, "student", member)
                case [str(class_id), str(letter), int(generation)] if letter in _LINKS:
                    return Access(class_id, _LINKS[letter], None, generation)
                case [str(), "o" | "a", int()]:
                    raise Refused("class_outdated")  # An owner or an assistant in version 1.0.
        except (BadData, UnicodeError):
            pass
        raise Refused("bad_token", "token")

    def holder(self, token: object) -> str:
        """Return who has a token, even if it's been revoked, or "" if it's invalid."""
        try:
            return self.read(str(token)[:TOKEN_MAX]).holder
        except Refused:
            return ""


def current(access: Access, state: ClassState) -> Access:
    """Return a token's access now: a student may have been merged into another. Raises Refused like ``check``."""
    access = structs.replace(access, member=access.member and state.merged(access.member))
    check(access, state)
    return access


def check(access: Access, state: ClassState) -> None:
    """Raise Refused if the access has been revoked or the student removed."""
    if access.member is not None:
        member = state.members.get(access.member)
        if member is None or member.removed:
            raise Refused("merged" if member and member.into else "removed", "token")
    elif access.generation != state.generation:
        raise Refused("revoked", "token")


def allow(state: ClassState, rooms: Rooms, access: Access, action: str, room: str | None, client: str | None) -> None:
    """Raise Refused if the role or the situation doesn't allow an action.

    Args:
        action: An action from the table in ``permissions``.
        client: The client whose operation is requested.
    """
    check(access, state)
    live, hold = state.live, _hold(state)
    is_mine = client is not None and client == live.clients.get(access.actor)
    now = Situation(live.cluster_mode, _where(state, rooms, access, room), is_mine, hold, live.is_on)
    if (reason := why_not(access.role, action, now)) != YES:
        raise Refused(reason)


def _hold(state: ClassState) -> Hold:
    poll = state.live.poll
    if poll is None or poll.asked.until_us is None or poll.is_answered:
        return "none"
    return "voting" if poll.is_voting else "running"


def _where(state: ClassState, rooms: Rooms, access: Access, room: str | None) -> Where:
    copy = state.live.copies.get(access.actor) if state.live.cluster_mode == "solo" else None
    if room is None or room == state.stage:
        return "stage"
    # Branches of a student's own copy belong to the student, too.
    return "own" if copy is not None and (room == copy or are_branches(rooms, room, copy)) else "other"


def are_branches(rooms: Rooms, one: str, other: str) -> bool:
    return rooms.row(one).tree_id == rooms.row(other).tree_id
