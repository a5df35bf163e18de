"""Access to a class: its tokens, and what their holders can do in the current situation.

A token names its class and its role, and has a random ID that the class stores. So it can be replaced, and never fits
someone else who gets the same student number after a restore. It's also signed, so a forged one doesn't load a class.

The IDs from version 2.0 aren't random: "" for a student, and for teachers, how often their link had been replaced.
"""

from typing import Any

from itsdangerous import BadData, URLSafeSerializer
from msgspec import Struct, structs

from engine.model.outcomes import Refused
from webapp.classroom.model.state import ClassState
from webapp.classroom.people.permissions import YES, Hold, Role, Situation, Where, why_not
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
    def principal(self) -> str:
        """The name that its time and memory count for. It has the token's ID, so a revoked token uses its own."""
        return f"{self.class_id} {self.role}/{self.actor}/{self.next_id or self.token_id}"


class Tokens:
    """The signer of access tokens. Anyone who has the site's ``secret`` can create them, too."""

    def __init__(self, secret: bytes) -> None:
        self._serializer = URLSafeSerializer(secret, salt="class")

    def sign(self, access: Access) -> str:
        """Return the token for an access. It has a letter for the role: m for a member, or one of ``_LINKS``."""
        if access.member is not None:
            return str(self._serializer.dumps([access.class_id, "m", access.author, access.token_id]))
        return str(self._serializer.dumps([access.class_id, access.role[0], access.token_id, access.next_id]))

    def issue(self, class_id: str, state: ClassState, role: Role, member: str | None = None) -> str:
        """Return the token that works now for a role or a student."""
        token_id = state.token_id if member is None else state.people.members[member].token_id
        return self.sign(Access(class_id, role, member, token_id))

    def read(self, token: str) -> Access:
        """Return the access that a token stands for, even if it's been revoked. Raises Refused("bad_token")."""
        match self._verified(token):
            case [str(class_id), "m", str(member), *token_id]:
                return Access(class_id, "student", member, *token_id)
            case [str(class_id), str(letter), token_id, *next_id] if letter in _LINKS:
                return Access(class_id, _LINKS[letter], None, str(token_id), *next_id)
        raise Refused("bad_token", "token")

    def seal(self, token: str, flags: list[bool]) -> str:
        """Return a cookie's value for a valid token. It lacks the token's signature, which only ``unseal`` can add."""
        payload = self._serializer.make_signer().unsign(token).decode()
        return str(self._serializer.dumps([payload, flags], salt="cookie"))

    def unseal(self, cookie: str) -> tuple[str, list[bool]]:
        """Return what ``seal`` was given. Raises Refused("bad_token")."""
        payload, flags = self._verified(cookie, salt="cookie")
        return self._serializer.make_signer().sign(payload).decode(), flags

    def sign_priority(self, token: str) -> str:
        """Return a cookie's value that says whose valid token this is. It gives no access."""
        return str(self._serializer.dumps(structs.astuple(self.read(token)), salt="priority"))

    def read_priority(self, cookie: str) -> Access:
        """Return whose cookie from ``sign_priority`` this is. Raises Refused("bad_token")."""
        return Access(*self._verified(cookie, salt="priority"))

    def _verified(self, signed: str, salt: str | None = None) -> Any:
        try:
            return self._serializer.loads(signed, salt=salt)
        except (BadData, UnicodeError) as error:
            # The library keeps it in a variable. That cycle would keep the whole request in memory.
            error.__traceback__ = None
            raise Refused("bad_token", "token") from None


def current(access: Access, state: ClassState) -> Access:
    """Return a token's access now: a student may have been merged into another. Raises Refused like ``check``."""
    if access.member is not None:
        member_now = state.people.merged(access.member)
        if member_now != access.member:
            access = structs.replace(access, member=member_now, merged_from=access.author)
    check(access, state)
    return access


def check(access: Access, state: ClassState) -> None:
    """Check that a token hasn't been replaced, and that its student wasn't removed, merged, or separated again.

    Raises:
        Refused: revoked, unknown_student, merged, or removed.
    """
    if access.member is None:
        if state.token_id not in (access.token_id, access.next_id):
            raise Refused("revoked", "token")
        return
    author = state.people.members.get(access.author)
    if author is None or author.token_id != access.token_id:
        raise Refused("unknown_student", "token")
    if state.people.merged(author.id) != access.member:
        raise Refused("merged", "token")
    if state.people.members[access.member].removed:
        raise Refused("removed", "token")


def allow(state: ClassState, rooms: Rooms, access: Access, action: str, room: str | None, client: str | None) -> None:
    """Raise Refused if the role or the situation doesn't allow an action.

    Args:
        action: An action from the table in ``permissions``.
        client: The client whose operation is requested.
    """
    check(access, state)
    live = state.live
    situation = Situation(
        mode=live.cluster_mode,
        where=_where(state, rooms, access, room),
        is_mine=client is not None and client == live.clients.get(access.actor),
        hold=_hold(state),
        is_live=live.is_on,
    )
    reason = why_not(access.role, action, situation)
    if reason != YES:
        raise Refused(reason)


def _hold(state: ClassState) -> Hold:
    """Return whether an open question about the class cluster's run keeps people from changing it, and its phase."""
    poll = state.live.poll
    if poll and poll.awaits_run:
        return "voting" if poll.is_voting else "running"
    interrupted = state.lectures.interrupted_vote
    return "interrupted" if interrupted and interrupted.awaits_run else "none"


def _where(state: ClassState, rooms: Rooms, access: Access, room: str | None) -> Where:
    """Return whether a room is the class cluster ("stage"), a branch of it, this student's own copy, or another."""
    stage = state.lectures.stage
    if room is None or room == stage:
        return "stage"
    own_copy = state.live.copies.get(access.actor) if state.live.cluster_mode == "solo" else None
    # Branches of a student's own copy belong to the student, too.
    if own_copy is not None and (room == own_copy or are_branches(rooms, room, own_copy)):
        return "own"
    return "branch" if are_branches(rooms, room, stage) else "other"


def are_branches(rooms: Rooms, room: str, other_room: str) -> bool:
    """Return True if two rooms are in the same branch tree. Raises Refused("unknown_room")."""
    return rooms.row(room).tree_id == rooms.row(other_room).tree_id
