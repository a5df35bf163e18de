"""Access to a class: its tokens, and what their holders can do in the current situation.

A token names its class and its role, and has a random ID that the class stores. So it can be replaced, and never fits
someone else who gets the same student number after a restore. It's also signed, so a forged one doesn't load a class.

The token of a person's first link has no more than that. Their later links and their sessions add to it (``sessions``).
All of them have the same ending, by which a browser knows whose work it has stored.

The IDs from version 2.0 aren't random: "" for a student, and for teachers, how often their link had been replaced.
"""

import hmac
import re
from typing import Any

import msgspec
from itsdangerous import BadData, URLSafeSerializer
from msgspec import Struct, structs

from engine.model.outcomes import Refused
from webapp.classroom.model.state import ClassState
from webapp.classroom.people.permissions import YES, Hold, Role, Situation, Where, why_not
from webapp.rooms.registry import Rooms
from webapp.store.session_keys import session_key

# The name of the secret that signs tokens.
TOKEN_SECRET = "class tokens"

_LINKS: dict[str, Role] = {"t": "teacher", "v": "viewer"}

ENDING_LENGTH = 6
# What a browser keeps of a token in order to end it: the payload and the start of the signature. That gives no access.
_STUB = re.compile(r"(\.?[\w-]+)\.[\w-]{10}", re.ASCII)


class Access(Struct, frozen=True):
    """Someone's access to a class. Teachers and viewers, such as the projector, have no ``member``.

    Attributes:
        next_id: The token also works once the teachers' link has been replaced by one with this ID.
        merged_from: The student whose token this is, if they were merged into ``member``.
        link_number: Which of the person's links this is, counted from 0.
        session: The ID of a browser's session, or "" for a link.
        parents: The keys of the sessions that this one ends with, such as an account's.
    """

    class_id: str
    role: Role
    member: str | None = None
    token_id: str = ""
    next_id: str = ""
    merged_from: str | None = None
    link_number: int = 0
    session: str = ""
    parents: tuple[str, ...] = ()

    @property
    def key(self) -> str:
        """The key that ends this link or this session, and no other."""
        if self.session:
            return session_key("session", self.class_id, self.role, self.session)
        return session_key("link", self.class_id, self.author, self.next_id or self.token_id, self.link_number)

    @property
    def keys(self) -> tuple[str, ...]:
        """It works until one of these has ended."""
        return self.key, *self.parents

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

    def sign(self, access: Access, like: str = "") -> str:
        """Return the token for an access. Unless it's a first link, it ends ``like`` this token, or like that link."""
        if access.member is not None:
            person = [access.class_id, "m", access.author, access.token_id]
        else:
            person = [access.class_id, access.role[0], access.token_id, access.next_id]
        of_first_link = str(self._serializer.dumps(person))
        if not access.session and not access.link_number:
            return of_first_link
        ending = (like or of_first_link)[-ENDING_LENGTH:]
        signed = self._serializer.dumps([person, access.link_number, access.session, access.parents, ending])
        return f"{signed}.{ending}"

    def read(self, token: str) -> Access:
        """Return the access that a token stands for, even if it's been revoked. Raises Refused("bad_token")."""
        signed, suffix = _split(token)
        payload = self._verified(signed)
        if suffix != _suffix_of(payload):
            raise Refused("bad_token", "token")
        return _access_of(payload)

    def read_stub(self, stub: str) -> Access:
        """Return the access of a token that starts like this. Raises Refused("bad_token")."""
        found = _STUB.match(stub)
        signed = self._serializer.make_signer().sign(found[1]).decode() if found else ""
        if not found or not hmac.compare_digest(signed[: found.end()], found[0]):
            raise Refused("bad_token", "token")
        return _access_of(self._verified(signed))

    def seal(self, token: str, flags: list[bool]) -> str:
        """Return a cookie's value for a valid token. It lacks the token's signature, which only ``unseal`` can add."""
        signed, _ = _split(token)
        payload = self._serializer.make_signer().unsign(signed).decode()
        return str(self._serializer.dumps([payload, flags], salt="cookie"))

    def unseal(self, cookie: str) -> tuple[str, list[bool]]:
        """Return what ``seal`` was given. Raises Refused("bad_token")."""
        payload, flags = self._verified(cookie, salt="cookie")
        signed = self._serializer.make_signer().sign(payload).decode()
        return signed + _suffix_of(self._verified(signed)), flags

    def sign_priority(self, token: str) -> str:
        """Return a cookie's value that says whose valid token this is. It gives no access."""
        return str(self._serializer.dumps(structs.astuple(self.read(token)), salt="priority"))

    def read_priority(self, cookie: str) -> Access:
        """Return whose cookie from ``sign_priority`` this is. Raises Refused("bad_token")."""
        # The cookies of version 4.0 have fewer fields.
        fields = self._verified(cookie, salt="priority")
        return msgspec.convert(dict(zip(Access.__struct_fields__, fields, strict=False)), Access)

    def _verified(self, signed: str, salt: str | None = None) -> Any:
        try:
            return self._serializer.loads(signed, salt=salt)
        except (BadData, UnicodeError) as error:
            # The library keeps it in a variable. That cycle would keep the whole request in memory.
            error.__traceback__ = None
            raise Refused("bad_token", "token") from None


def _split(token: str) -> tuple[str, str]:
    """Return the signed part of a token, and the dot and the ending after it, if it has those."""
    signed, dot, ending = token.rpartition(".")
    return (signed, dot + ending) if len(ending) == ENDING_LENGTH else (token, "")


def _suffix_of(payload: Any) -> str:
    match payload:
        case [list(), *_, str(ending)]:
            return f".{ending}"
    return ""


def _access_of(payload: Any) -> Access:
    """Return the access in a token. It has a letter for the role: m for a member, or one of ``_LINKS``."""
    match payload:
        case [str(class_id), "m", str(member), *token_id]:
            return Access(class_id, "student", member, *token_id)
        case [str(class_id), str(letter), token_id, *next_id] if letter in _LINKS:
            return Access(class_id, _LINKS[letter], None, str(token_id), *next_id)
        case [list(person), int(link_number), str(session), list(parents), _]:
            return structs.replace(_access_of(person), link_number=link_number, session=session, parents=tuple(parents))
    raise Refused("bad_token", "token")


def first_link(class_id: str, state: ClassState, role: Role, member: str | None = None) -> Access:
    """Return the first link of a role or a student since it was last replaced. A sign-out may have ended it."""
    token_id = state.token_id if member is None else state.people.members[member].token_id
    return Access(class_id, role, member, token_id)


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
