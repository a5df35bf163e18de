"""Let students through the door of a class: join codes, names, and waiting for the teacher.

Requests that wait are only in memory. A browser repeats its request while it waits, so a restart loses no one.
"""

import secrets
from collections import Counter
from collections.abc import Collection, Iterable
from hashlib import sha256

from msgspec import Struct

from engine.model.outcomes import Refused
from webapp.classroom.model.commands import MEMBERS_MAX, NAME_MAX, WAITING_MAX, ReplaceLink
from webapp.classroom.model.events import ClaimChanged, Event, MemberJoined, MemberLinkReplaced, PlatformDisconnected
from webapp.classroom.model.people import Member, anonymous_name
from webapp.classroom.model.state import ClassState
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
    """Someone at the door, and when they last asked. ``is_admitted`` is None until the teacher answers."""

    request: PendingJoin
    network: str
    asked_s: float = 0.0
    is_admitted: bool | None = None


class WaitingRoom:
    """The requests to join one class. Times are seconds on the caller's clock."""

    def __init__(self) -> None:
        self._by_ticket: dict[str, _WaitingPerson] = {}

    @property
    def requests(self) -> list[PendingJoin]:
        """The requests that have no answer yet, the oldest first."""
        return [person.request for person in self._by_ticket.values() if person.is_admitted is None]

    def ask(self, ticket: str, name: str, network: str, now_s: float) -> None:
        """Make or repeat a request, and return only if it was admitted. A ticket works once, and only for its name.

        Raises:
            MustWait: There's no answer yet.
            Refused: not_admitted.
        """
        person = self._by_ticket.get(ticket)
        if person is None or person.request.name != name:
            self.leave(ticket)
            self._drop_oldest_if_full()
            numbers_in_use = {other.request.number for other in self._by_ticket.values()}
            number = secrets.choice(list(_NUMBERS - numbers_in_use))
            ticket = secrets.token_urlsafe(16)
            person = self._by_ticket[ticket] = _WaitingPerson(PendingJoin(number, name), network)
        person.asked_s = now_s
        if person.is_admitted is None:
            raise MustWait(ticket, person.request.number)
        self.leave(ticket)
        if not person.is_admitted:
            raise Refused("not_admitted")

    def _drop_oldest_if_full(self) -> None:
        """If too many wait, drop the oldest request of the network with the most. So a flood keeps no one else out."""
        if len(self._by_ticket) < WAITING_MAX:
            return
        requests_by_network = Counter(person.network for person in self._by_ticket.values())
        not_admitted = [ticket for ticket, person in self._by_ticket.items() if not person.is_admitted]
        candidates = not_admitted or list(self._by_ticket)
        self.leave(max(candidates, key=lambda ticket: requests_by_network[self._by_ticket[ticket].network]))

    def answer(self, numbers: Collection[int], admit: bool) -> None:
        """Admit or decline requests. Ignore those that have expired."""
        for person in self._by_ticket.values():
            if person.request.number in numbers:
                person.is_admitted = admit

    def leave(self, ticket: str) -> None:
        self._by_ticket.pop(ticket, None)

    def expire(self, now_s: float) -> None:
        """Drop the requests that haven't been repeated for a while."""
        self._by_ticket = {
            ticket: person for ticket, person in self._by_ticket.items() if now_s - person.asked_s < EXPIRES_AFTER_S
        }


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
        Refused: door_closed, not_admitted, class_full, or like ``free_name``.
    """
    valid_name = name(request.name, NAME_MAX)
    token_id = _token_id(request.idempotency_key, valid_name)
    for member in state.people.members.values():
        if member.token_id == token_id:
            return member.id, []  # The request was repeated.

    earlier = state.people.named(valid_name) if request.returning else None
    if earlier is None:
        if state.people.door == "closed":
            raise Refused("door_closed")
        free_name(state, valid_name)  # Refuses a name that's taken.
        must_ask = state.people.door == "ask"
    else:
        must_ask = _must_ask_to_return(state, earlier, is_taught=is_taught)
    # A large lecture hall is one network.
    is_flood = request.is_flood and not is_taught
    must_wait = must_ask or is_flood or len(state.people.students) >= OPEN_MAX
    if must_wait:
        waiting.ask(request.ticket, valid_name, request.network, now_s)
    waiting.leave(request.ticket)

    joined = newcomer(state, valid_name, token_id)
    if earlier is None:
        return joined.member, [joined]
    skipped_door = state.people.door != "open" and not must_wait
    return joined.member, [joined, ClaimChanged(joined.member, earlier.id, skipped_door)]


def _must_ask_to_return(state: ClassState, earlier: Member, *, is_taught: bool) -> bool:
    """Return True if someone who says that they're an earlier student has to wait for the teacher."""
    if state.people.door == "open":
        return False
    has_many_devices = earlier.claim is not None or len(state.people.claimants(earlier)) >= DEVICES_MAX
    can_come_from_platform = earlier.id in state.people.users.values()
    # At home, no one would answer. But someone who was removed mustn't come back under a classmate's name.
    has_removed = any(member.is_kept_out for member in state.people.members.values())
    return is_taught or has_many_devices or can_come_from_platform or has_removed


def _token_id(idempotency_key: str, student_name: str) -> str:
    if not idempotency_key:
        return new_token_id()
    # With the name, so that the next person at a shared computer is someone else.
    return sha256(f"{idempotency_key} {lookalike_key(student_name)}".encode()).hexdigest()[:32]


def newcomer(state: ClassState, valid_name: str, token_id: str) -> MemberJoined:
    """Return the event that adds a student. Raises Refused("class_full")."""
    check_student_limit(state)
    return MemberJoined(_next_id(state), numbered_name(state, valid_name), token_id)


def _next_id(state: ClassState) -> str:
    return f"m{len(state.people.members) + 1}"


def check_student_limit(state: ClassState) -> None:
    """Raise Refused("class_full") if the class can't take another student."""
    if len(state.people.students) >= MEMBERS_MAX:
        raise Refused("class_full", max=MEMBERS_MAX)


def replace_links(state: ClassState, member_id: str) -> list[Event]:
    """Return the events that revoke all of a student's tokens. Raises Refused("unknown_member")."""
    return _new_links(state.people.identities(state.people.student(member_id).id))


def _new_links(member_ids: Iterable[str]) -> list[Event]:
    return [MemberLinkReplaced(member_id, new_token_id()) for member_id in member_ids]


def end_leaked_access(state: ClassState, command: ReplaceLink) -> list[Event]:
    """Return the events that end what someone may have got with the link for teachers."""
    new_events = disconnect_platform(state, students=False) if command.platform else []
    if command.students:
        # A removed student's link would work again if they were brought back.
        new_events += _new_links(member.id for member in state.people.members.values() if not member.is_erased)
    return new_events


def disconnect_platform(state: ClassState, *, students: bool) -> list[Event]:
    """Return the events that disconnect a class's platform, and perhaps revoke the tokens of its ``students``."""
    if state.platform.course is None:
        return []
    from_platform = set(state.people.users.values()) if students else set()
    devices = (member_id for member_id in state.people.members if state.people.merged(member_id) in from_platform)
    return [PlatformDisconnected(), *_new_links(devices)]


def numbered_name(state: ClassState, valid_name: str, member: Member | None = None) -> str:
    """Return a name, with a number after it if a student other than ``member`` already has it."""
    taken = {lookalike_key(other.name) for other in state.people.students if other is not member}
    candidate = valid_name[:NAME_MAX].rstrip()
    number = 1
    while lookalike_key(candidate) in taken:
        number += 1
        ending = f" {number}"
        candidate = valid_name[: NAME_MAX - len(ending)].rstrip() + ending
    return candidate


def free_name(state: ClassState, typed: str, member: Member | None = None) -> str:
    """Return the name if only this member has it, or no one.

    Raises:
        Refused: name_taken, name_characters, empty_text, long_text, or hidden_text.
    """
    cleaned = name(typed, NAME_MAX)
    # That name would mark them as erased.
    is_reserved = cleaned == anonymous_name(member.id if member else _next_id(state))
    if is_reserved or state.people.named(cleaned) not in (None, member):
        raise Refused("name_taken", "name")
    return cleaned
