"""What workers send to each other."""

from typing import TypeAlias

from msgspec import Raw, Struct

from webapp.classroom.tokens import Access


class RelayRequest(Struct, frozen=True, tag="request"):
    """A request for the updates of a class, from a worker with viewers who have this access.

    Workers repeat it every second. With ``needs_state``, the class's worker also sends the current state.
    """

    access: Access
    needs_state: bool


class RelayUpdate(Struct, frozen=True, tag="update"):
    """Events for the viewers with this access. Without events, it only shows that the class's worker is running.

    Attributes:
        number: Updates are numbered without gaps.
        is_state: Whether this is the current state, for viewers who don't have it yet.
    """

    access: Access
    number: int
    events: list[tuple[str, Raw]]
    is_state: bool


class RelayRefusal(Struct, frozen=True, tag="refusal"):
    """The access is no longer valid."""

    access: Access
    code: str


RelayMessage: TypeAlias = RelayRequest | RelayUpdate | RelayRefusal
