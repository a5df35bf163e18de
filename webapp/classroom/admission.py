"""Let students through the door of a class: join codes, names, and waiting for the teacher.

Requests that wait are only in memory. A browser repeats its request while it waits, so a restart loses no one.
"""

import secrets
from collections import Counter
from collections.abc import Collection
from hashlib import sha256
from itertools import count

from msgspec import Struct

from engine.model.outcomes import Refused
from webapp.classroom.commands import MEMBERS_MAX, NAME_MAX, WAITING_MAX
from webapp.classroom.events import ClaimChanged, Event, MemberJoined, MemberLinkReplaced
from webapp.classroom.state import ClassState, Member, anonymous_name
from webapp.i18n.text_validation import lookalike_key, name

# Join codes are easy to read from the back row or say out loud. They have no characters that look or sound alike (0 O,
# 1 I L, 5 S, 2 Z, 8 B), and no vowels, so they don't spell words.
CODE_LETTERS = "CDFGHJKMNPQRTVWXY34679"
CODE_LENGTH = 6

# An open door only lets in this many students, so that a stranger can't fill the class. The others have to wait.
OPEN_MAX = 900

# A request expires if it isn't repeated for this long. Browsers in the background repeat it about once a minute.
EXPIRES_AFTER_S = 120.0

# How many unconfirmed devices of one student get past a door that isn't open.
DEVICES_MAX = 3

_NUMBERS = frozenset(range(100, 1000))


class PendingJoin(Struct, frozen=True):
    """Someone who waits at the door.

    - `number`: Their screen shows it, too, so you can tell who is asking.
    """

    number: int
    name: str


class MustWait(Exception):
    """The request has no answer yet. Repeat it with the ``ticket``, a secret that only this browser gets."""

    def __init__(self, ticket: str, number: int) -> None:
        super().__init__(number)
        self.ticket = ticket
        self.number = number


class _WaitingPerson(Struct):
    request: PendingJoin
    network: str
    asked_s: float = 0.0
    is_admitted: bool | None = None


class WaitingRoom:
    """The requests to join one class. Times are seconds on the caller's clock."""

    def __init__(self) -> None:
        self._entries: dict[str, _WaitingPerson] = {}

    @property
    def requests(self) -> list[PendingJoin]:
        """The requests that have no answer yet, the oldest first."""
        return [entry.request for entry in self._entries.values() if entry.is_admitted is None]

    def ask(self, ticket: str, name: str, network: str, now_s: float) -> None:
        """Make or repeat a request, and return only if it was admitted. A ticket works once, and only for its name.

        Raises:
            MustWait: There's no answer yet.
            Refused: not_admitted.
        """
        entry = self._entries.get(ticket)
        if entry is None or entry.request.name != name:
            self.leave(ticket)
            self._make_room()
            number = secrets.choice(list(_NUMBERS - {other.request.number for other in self._entries.values()}))
            ticket = secrets.token_urlsafe(16)
            entry = self._entries[ticket] = _WaitingPerson(PendingJoin(number, name), network)
        entry.asked_s = now_s
        if entry.is_admitted is None:
            raise MustWait(ticket, entry.request.number)
        self.leave(ticket)
        if not entry.is_admitted:
            raise Refused("not_admitted")

    def _make_room(self) -> None:
        entries = self._entries.items()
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


def new_token_id() -> str:
    return secrets.token_urlsafe(16)


def as_typed(text: str) -> str:
    """Return the code in capitals, without spaces and dashes."""
    return "".join(character for character in text.upper() if character.isalnum())


class JoinRequest(Struct, frozen=True):
    """A request to join a class.

    Attributes:
        returning: Whether they say that they've joined under this name before.
        ticket: From the last ``MustWait``, or "".
        is_flood: Whether so many have joined from their ``network`` that an open door no longer lets them in.
        idempotency_key: A random text. If a request is repeated with it, that gets the same token, and adds no one.
    """

    name: str
    returning: bool = False
    ticket: str = ""
    network: str = ""
    is_flood: bool = False
    idempotency_key: str = ""


def join(
    state: ClassState, waiting: WaitingRoom, request: JoinRequest, now_s: float, *, is_taught: bool
) -> tuple[str, list[Event]]:
    """Let a student in. Return their ID, and the events to record.

    A returning student starts with an empty record, and a claim to their earlier one.

    Raises:
        MustWait: The student has to wait for the teacher.
        Refused: The door is closed, the name isn't allowed, the teacher has declined, or the class is full.
    """
    cleaned = name(request.name, NAME_MAX)
    token_id = _token_id(request.idempotency_key, cleaned)
    for member in state.members.values():
        if member.token_id == token_id:
            return member.id, []

    earlier = state.named(cleaned) if request.returning else None
    if earlier is None:
        if state.door == "closed":
            raise Refused("door_closed")
        free_name(state, cleaned)
        must_ask = state.door == "ask"
    else:
        # At home, no one would answer. But someone who was just removed from a lecture mustn't come back this way.
        has_many_devices = earlier.claim is not None or len(state.claimants(earlier)) >= DEVICES_MAX
        can_launch_again = earlier.id in state.users.values()
        must_ask = state.door != "open" and (is_taught or has_many_devices or can_launch_again)
    # A large lecture hall is one network.
    is_flood = request.is_flood and not is_taught
    must_wait = must_ask or is_flood or len(state.students) >= OPEN_MAX
    if must_wait:
        waiting.ask(request.ticket, cleaned, request.network, now_s)
    waiting.leave(request.ticket)
    joined = newcomer(state, cleaned, token_id)
    skipped_door = state.door != "open" and not must_wait
    claim = [ClaimChanged(joined.member, earlier.id, skipped_door)] if earlier else []
    return joined.member, [joined, *claim]


def _token_id(idempotency_key: str, student_name: str) -> str:
    if not idempotency_key:
        return new_token_id()
    # With the name, so that the next person at a shared computer is someone else.
    return sha256(f"{idempotency_key} {lookalike_key(student_name)}".encode()).hexdigest()[:32]


def newcomer(state: ClassState, valid_name: str, token_id: str) -> MemberJoined:
    """Return the event that adds a student. Raises Refused."""
    check_room_for_student(state)
    return MemberJoined(_next_id(state), numbered_name(state, valid_name), token_id)


def _next_id(state: ClassState) -> str:
    return f"m{len(state.members) + 1}"


def check_room_for_student(state: ClassState) -> None:
    if len(state.students) >= MEMBERS_MAX:
        raise Refused("class_full", max=MEMBERS_MAX)


def replace_links(state: ClassState, member_id: str) -> list[Event]:
    """Return the events that revoke all of a student's tokens. Raises Refused("unknown_member")."""
    return [MemberLinkReplaced(known, new_token_id()) for known in state.identities(state.student(member_id).id)]


def numbered_name(state: ClassState, valid_name: str) -> str:
    """Return a name, with a number after it if a student already has it."""
    taken = {lookalike_key(member.name) for member in state.students}
    endings = (f" {number}" if number > 1 else "" for number in count(1))
    names = (valid_name[: NAME_MAX - len(ending)].rstrip() + ending for ending in endings)
    return next(numbered for numbered in names if lookalike_key(numbered) not in taken)


def free_name(state: ClassState, typed: str, member: Member | None = None) -> str:
    """Return the name if only this member has it, or no one. Raises Refused."""
    cleaned = name(typed, NAME_MAX)
    # That name would mark them as erased.
    is_reserved = cleaned == anonymous_name(member.id if member else _next_id(state))
    if is_reserved or state.named(cleaned) not in (None, member):
        raise Refused("name_taken", "name")
    return cleaned
