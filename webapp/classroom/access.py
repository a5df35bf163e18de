"""Access to a class: its tokens, and what their holders can do in the current situation.

A token names its class and its role, and has a random ID that the class stores. So it can be replaced, and never fits
someone else who gets the same student number after a restore. It's also signed, so a forged one doesn't load a class.

The IDs from version 2.0 aren't random: "" for a student, and for teachers, how often their link had been replaced.
"""

from itsdangerous import BadData, URLSafeSerializer
from msgspec import Struct, structs

from engine.model.outcomes import Refused
from webapp.classroom.commands import TOKEN_MAX
from webapp.classroom.permissions import YES, Hold, Situation, Where, why_not
from webapp.classroom.projections import Role
from webapp.classroom.state import ClassState
from webapp.rooms.registry import Rooms

# The name of the secret that signs tokens.
TOKEN_SECRET = "class tokens"

_LINKS: dict[str, Role] = {"t": "teacher", "v": "viewer"}


class Access(Struct, frozen=True):
    """Someone's access to a class. Teachers and viewers, such as the projector, have no ``member``.

    Attributes:
        next_id: The token also works once the teachers' link has been replaced by one with this ID.
        merged_from: The student whose token this is, if they were merged into ``member``.
    """

    class_id: str
    role: Role
    member: str | None = None
    token_id: str = ""
    next_id: str = ""
    merged_from: str | None = None

    @property
    def author(self) -> str:
        """The student who keeps this person's work if a merge is undone."""
        return self.merged_from or self.actor

    @property
    def actor(self) -> str:
        """Their name in a log."""
        return self.member or self.role

    @property
    def holder(self) -> str:
        """An ID for counting the requests of this access. A revoked token can't use up those of its successor."""
        return f"{self.class_id}/{self.actor}/{self.next_id or self.token_id}"


class Tokens:
    """The signer of access tokens. Anyone who has the site's ``secret`` can create them, too."""

    def __init__(self, secret: bytes) -> None:
        self._serializer = URLSafeSerializer(secret, salt="class")

    def sign(self, access: Access) -> str:
        if access.member is not None:
            return str(self._serializer.dumps([access.class_id, "m", access.author, access.token_id]))
        return str(self._serializer.dumps([access.class_id, access.role[0], access.token_id, access.next_id]))

    def issue(self, class_id: str, state: ClassState, role: Role, member: str | None = None) -> str:
        """Return the token that works now for a role or a student."""
        token_id = state.token_id if member is None else state.members[member].token_id
        return self.sign(Access(class_id, role, member, token_id))

    def read(self, token: str) -> Access:
        """Return the access that a token stands for, even if it's been revoked. Raises Refused."""
        try:
            match self._serializer.loads(token):
                case [str(class_id), "m", str(member), *token_id]:
                    return Access(class_id, "student", member, *token_id)
                case [str(class_id), str(letter), token_id, *next_id] if letter in _LINKS:
                    return Access(class_id, _LINKS[letter], None, str(token_id), *next_id)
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
    if access.member is not None and (merged := state.merged(access.member)) != access.member:
        access = structs.replace(access, member=merged, merged_from=access.author)
    check(access, state)
    return access


def check(access: Access, state: ClassState) -> None:
    """Raise Refused if the token has been replaced, or its student removed, merged, or separated again."""
    if access.member is None:
        if state.token_id not in (access.token_id, access.next_id):
            raise Refused("revoked", "token")
        return
    author = state.members.get(access.author)
    if author is None or author.token_id != access.token_id:
        raise Refused("unknown_student", "token")
    if state.merged(author.id) != access.member:
        raise Refused("merged", "token")
    if state.members[access.member].removed:
        raise Refused("removed", "token")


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
