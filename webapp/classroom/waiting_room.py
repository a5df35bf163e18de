"""People who wait to be let into a class: newcomers while the waiting room is on, and students on another device.

Requests are only in memory. A browser repeats its request while it waits, so a restart loses no one.
"""

import secrets
from collections.abc import Collection

from msgspec import Struct

from engine.outcomes import Refused
from webapp.classroom.commands import WAITING_MAX

# A request expires if it isn't repeated for this long. Browsers in the background repeat it about once a minute.
EXPIRES_AFTER_S = 120.0

# With many requests for one student's name, a mistyped number would let in a stranger. The latest ones stay.
DEVICES_MAX = 3

_NUMBERS = frozenset(range(100, 1000))


class PendingJoin(Struct, frozen=True):
    """Someone in the waiting room.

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

    def ask(self, ticket: str, name: str, member: str | None, now_s: float) -> None:
        """Make or repeat a request, and return only if it was admitted. A ticket works once, and only for its name.

        Raises:
            MustWait: There's no answer yet.
            Refused: not_admitted or waiting_room_full.
        """
        entry = self._entries.get(ticket)
        if entry is None or (entry.request.name, entry.request.member) != (name, member):
            self.leave(ticket)
            self._make_room(member)
            number = secrets.choice(list(_NUMBERS - {other.request.number for other in self._entries.values()}))
            ticket = secrets.token_urlsafe(16)
            entry = self._entries[ticket] = _Entry(PendingJoin(number, name, member))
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
            declined = next((key for key, entry in entries if entry.is_admitted is False), None)
            if declined is None:
                raise Refused("waiting_room_full")
            self.leave(declined)

    def answer(self, numbers: Collection[int], admit: bool) -> None:
        """Admit or decline requests. Ignore those that have expired."""
        for entry in self._entries.values():
            if entry.request.number in numbers:
                entry.is_admitted = admit

    def confirm(self, number: int, member: str | None) -> None:
        """Admit a student's own other device. Raises Refused("unknown_number")."""
        if not any((request.number, request.member) == (number, member) for request in self.requests):
            raise Refused("unknown_number", "number")
        self.answer([number], True)

    def leave(self, ticket: str) -> None:
        self._entries.pop(ticket, None)

    def expire(self, now_s: float) -> None:
        self._entries = {key: entry for key, entry in self._entries.items() if now_s - entry.asked_s < EXPIRES_AFTER_S}
