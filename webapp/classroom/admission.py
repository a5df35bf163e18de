"""Let students through the door of a class: join codes, names, and waiting for the teacher.

Requests that wait are only in memory. A browser repeats its request while it waits, so a restart loses no one.
"""

import secrets
from collections import Counter
from collections.abc import Collection

from msgspec import Struct

from engine.model.outcomes import Refused
from webapp.classroom.commands import MEMBERS_MAX, NAME_MAX, WAITING_MAX
from webapp.classroom.events import Event, MemberJoined
from webapp.classroom.state import ClassState, Member
from webapp.i18n.text_validation import name

# Join codes are easy to read from the back row or say out loud. They have no characters that look or sound alike (0 O,
# 1 I L, 5 S, 2 Z, 8 B), and no vowels, so they don't spell words.
CODE_LETTERS = "CDFGHJKMNPQRTVWXY34679"
CODE_LENGTH = 6

# An open door only lets in this many students, so that a stranger can't fill the class. The others have to wait.
OPEN_MAX = 900

# A request expires if it isn't repeated for this long. Browsers in the background repeat it about once a minute.
EXPIRES_AFTER_S = 120.0

# With many requests for one student's name, a mistyped number would let in a stranger. The latest ones stay.
DEVICES_MAX = 3

_NUMBERS = frozenset(range(100, 1000))


class PendingJoin(Struct, frozen=True):
    """Someone who waits at the door.

    - `number`: Their screen shows it, too, so you can tell who is asking.
    - `member`: The student who they say they are, or null for a newcomer.
    """

    number: int
    name: str
    member: str | None


class MustWait(Exception):
    """The request has no answer yet. Repeat it with the ``ticket``, a secret that only this browser gets."""

    def __init__(self, ticket: str, number: int) -> None:
        super().__init__(number)
        self.ticket = ticket
        self.number = number


class _Entry(Struct):
    request: PendingJoin
    network: str
    asked_s: float = 0.0
    is_admitted: bool | None = None


class WaitingRoom:
    """The requests to join one class. Times are seconds on the caller's clock."""

    def __init__(self) -> None:
        self._entries: dict[str, _Entry] = {}

    @property
    def requests(self) -> list[PendingJoin]:
        """The requests that have no answer yet, the oldest first."""
        return [entry.request for entry in self._entries.values() if entry.is_admitted is None]

    def ask(self, ticket: str, name: str, member: str | None, network: str, now_s: float) -> None:
        """Make or repeat a request, and return only if it was admitted. A ticket works once, and only for its name.

        Raises:
            MustWait: There's no answer yet.
            Refused: not_admitted.
        """
        entry = self._entries.get(ticket)
        if entry is None or (entry.request.name, entry.request.member) != (name, member):
            self.leave(ticket)
            self._make_room(member)
            number = secrets.choice(list(_NUMBERS - {other.request.number for other in self._entries.values()}))
            ticket = secrets.token_urlsafe(16)
            entry = self._entries[ticket] = _Entry(PendingJoin(number, name, member), network)
        entry.asked_s = now_s
        if entry.is_admitted is None:
            raise MustWait(ticket, entry.request.number)
        self.leave(ticket)
        if not entry.is_admitted:
            raise Refused("not_admitted")

    def _make_room(self, member: str | None) -> None:
        entries = self._entries.items()
        rivals = [key for key, entry in entries if member and entry.request.member == member and not entry.is_admitted]
        if len(rivals) >= DEVICES_MAX:
            self.leave(rivals[0])
        if len(entries) >= WAITING_MAX:
            # The network with the most requests loses its oldest one. So a flood keeps no one else from the door.
            counts = Counter(entry.network for entry in self._entries.values())
            self.leave(max(entries, key=lambda one: (not one[1].is_admitted, counts[one[1].network]))[0])

    def answer(self, numbers: Collection[int], admit: bool) -> None:
        """Admit or decline requests. Ignore those that have expired."""
        for entry in self._entries.values():
            if entry.request.number in numbers:
                entry.is_admitted = admit

    def leave(self, ticket: str) -> None:
        self._entries.pop(ticket, None)

    def expire(self, now_s: float) -> None:
        self._entries = {key: entry for key, entry in self._entries.items() if now_s - entry.asked_s < EXPIRES_AFTER_S}


def new_code() -> str:
    return "".join(secrets.choice(CODE_LETTERS) for _ in range(CODE_LENGTH))


def as_typed(text: str) -> str:
    """Return the code in capitals, without spaces and dashes."""
    return "".join(character for character in text.upper() if character.isalnum())


class JoinRequest(Struct, frozen=True):
    """A request to join a class.

    Attributes:
        returning: Whether they say that they've joined under this name before. The teacher has to confirm that.
        ticket: From the last ``MustWait``, or "".
        is_flood: Whether so many have joined from their ``network`` that an open door no longer lets them in.
    """

    name: str
    returning: bool = False
    ticket: str = ""
    network: str = ""
    is_flood: bool = False


def join(state: ClassState, waiting: WaitingRoom, request: JoinRequest, now_s: float) -> tuple[str, list[Event]]:
    """Let a student in. Return their ID, and the events to record.

    Raises:
        MustWait: The student has to wait for the teacher.
        Refused: The door is closed, the name isn't allowed, the teacher has declined, or the class is full.
    """
    cleaned = name(request.name, NAME_MAX)
    if request.returning and (member := state.named(cleaned)) is not None:
        waiting.ask(request.ticket, member.name, member.id, request.network, now_s)
        return member.id, []
    if state.door == "closed":
        raise Refused("door_closed")
    free_name(state, cleaned)
    if state.door == "ask" or request.is_flood or len(state.students) >= OPEN_MAX:
        waiting.ask(request.ticket, cleaned, None, request.network, now_s)
    waiting.leave(request.ticket)
    joined = newcomer(state, cleaned)
    return joined.member, [joined]


def newcomer(state: ClassState, typed: str) -> MemberJoined:
    """Return the event that adds a student. Raises Refused."""
    if len(state.students) >= MEMBERS_MAX:
        raise Refused("class_full", max=MEMBERS_MAX)
    return MemberJoined(f"m{len(state.members) + 1}", free_name(state, typed))


def free_name(state: ClassState, typed: str, member: Member | None = None) -> str:
    """Return the name if only this member has it, or no one. Raises Refused."""
    cleaned = name(typed, NAME_MAX)
    if state.named(cleaned) not in (None, member):
        raise Refused("name_taken", "name")
    return cleaned
