"""The rules for permissions, and for whose work goes first. ``webapp.app`` chooses the site's policy.

Rooms and connections can belong to a *realm*. That's a class, but this package doesn't know about classes. The policy
is only asked about realms and access tokens. All other rooms are open to anyone who knows their ID.
"""

from collections.abc import Callable
from typing import Any, Protocol, TypeAlias

from msgspec import Struct

from webapp.store.log_store import Entry, RoomRow

# Gets a connection and its request, and returns the answer. Raises Refused.
Handler: TypeAlias = Callable[[Any, Any], Struct]


class Policy[C](Protocol):
    """The rules for realms, for a type of connection. A method raises Refused to forbid something."""

    def answer(self, viewer: C, event: str, request: Struct, handle: Handler) -> Struct:
        """Answer a socket event of a connection in a realm, if it is allowed."""
        return handle(viewer, request)

    def check_watch(self, viewer: C, row: RoomRow) -> None:
        """Check that a viewer may watch a room. One of them, or both, are in a realm."""
        return

    def check_log(self, row: RoomRow, action: str, token: str) -> None:
        """Check that an access token allows "history" or "download" for the log of a room in a realm."""
        return

    def anonymized(self, row: RoomRow, entries: list[Entry]) -> list[Entry]:
        """Return a room's log for a link or a file, without the names of the realm's people."""
        return entries

    def page_of(self, realm: str) -> str | None:
        """Return the URL of the page that shows a realm's rooms, or None for the sandbox's page."""
        return None

    def principal(self, token: object) -> str:
        """Return who has an access token, as "realm role/person". Return "" if the token is invalid."""
        return ""

    def principal_of_cookies(self, header: str) -> str:
        """Return the same for a Cookie header. Browsers send no token with a page, its files, or a new socket."""
        return ""


class OpenPolicy(Policy[Any]):
    """The default: anyone may do anything, and no token is valid."""
