"""Each network's share of a process's time and memory for rooms."""

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from typing import TypeAlias

from engine.outcomes import Refused
from webapp.store.log_store import RoomRow

# The account that a room counts for: the network that has loaded it, and whether it belongs to a class. So sandboxes in
# a lecture hall can't take anything from its class.
Payer: TypeAlias = tuple[str, bool]


class Shares:
    """The shares of all visitors. By default, there's only one visitor, who never waits.

    Attributes:
        turn: Returns the context for a replay. It waits for the visitor's turn, and inside it, ``yield_control`` may
            raise Refused. Don't load a room in there: another request may be loading it, and waiting for this turn.
        address: Returns the network that the current request comes from.
        over_limit: The payers whose rooms use too much memory. Their rooms wait, and they get no new ones.
    """

    def __init__(self) -> None:
        self.turn: Callable[..., AbstractContextManager[None]] = lambda **_options: nullcontext()
        self.address: Callable[[], str] = str
        self.over_limit: set[Payer] = set()

    def payer(self, row: RoomRow) -> Payer:
        """Return the payer for a room that the current request needs. Raises Refused like ``check``."""
        payer = self.address(), row.class_id is not None
        self.check(payer)
        return payer

    def check(self, payer: Payer) -> None:
        """Raise Refused("memory_full") if a payer is over the limit."""
        if payer in self.over_limit:
            raise Refused("memory_full")
