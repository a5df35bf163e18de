"""Which links and sessions of classes still work.

A browser trades a *link* for its own *session*, so that it can sign out while the person's other devices stay. The link
is then in that browser's history, so the person can choose to end it, too. Their next link takes its place.
"""

import secrets
from collections.abc import Iterable, Iterator
from contextlib import AbstractContextManager
from typing import TYPE_CHECKING

from msgspec import structs

from engine.model.outcomes import Refused
from webapp.classroom.people.access import Access

if TYPE_CHECKING:
    from webapp.store.session_store import SessionStore

# How many ended keys a process keeps in memory. The store has all of them.
_KNOWN_MAX = 10_000

# How many links of a person can end, until a teacher replaces them. Each is stored, and passed over to find the next.
ENDED_LINKS_MAX = 100


def begin(access: Access) -> Access:
    """Return a new session for a link. A session stays itself, or else a copy of it could outlive its sign-out."""
    return access if access.session else structs.replace(access, link_number=0, session=secrets.token_urlsafe(9))


class Sessions:
    """The ended links and sessions. ``lock`` guards the store, and methods that use it raise StoreFailed."""

    def __init__(self, store: SessionStore, lock: AbstractContextManager[object]) -> None:
        self._store = store
        self._lock = lock
        self._known_ended: dict[str, None] = {}

    def end(self, accesses: Iterable[Access]) -> None:
        keys = [access.key for access in accesses if access.link_number < ENDED_LINKS_MAX]
        with self._lock:
            self._store.end(keys)
            self._remember(keys)

    def refresh(self, accesses: Iterable[Access]) -> bool:
        """Find out which of these have ended, also in another process. Return True if any has."""
        keys = {key for access in accesses for key in access.keys}
        with self._lock:
            ended = self._store.ended(keys) if keys else set()
            self._remember(ended)
        return bool(ended)

    def check(self, access: Access) -> None:
        """Raise Refused if an access is known to have ended: signed_out or link_ended. This doesn't read the store."""
        if not self._known_ended.keys().isdisjoint(access.keys):
            raise Refused("signed_out" if access.session else "link_ended", "token")

    def links(self, first: Access) -> Iterator[Access]:
        """Yield a person's links that work. We hand out the earliest of them. The last one always works."""
        for number in range(ENDED_LINKS_MAX + 1):
            link = structs.replace(first, link_number=number)
            if link.key not in self._known_ended and not self.refresh([link]):
                yield link

    def _remember(self, keys: Iterable[str]) -> None:
        while len(self._known_ended) > _KNOWN_MAX:
            del self._known_ended[next(iter(self._known_ended))]
        self._known_ended.update(dict.fromkeys(keys))
