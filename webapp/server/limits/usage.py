"""Track how much time each class or network has used lately, to decide whose work goes first.

Work is charged to an *account*: its class, or else its network. Classes go first. Among accounts, the one that has
used least goes first, and so does the group of requests that has used least within an account.
"""

import time
from collections.abc import Callable, Hashable
from contextlib import AbstractContextManager, nullcontext
from contextvars import ContextVar

from msgspec import Struct

# Visitors outside of classes go first while they've had less than this fraction of the classes' time. Otherwise, one
# busy student could keep out everyone who hasn't joined yet.
OTHERS_MIN = 0.1

# Forget accounts and groups that have used less than this.
_NEGLIGIBLE_S = 0.000_01


class Sender(Struct, frozen=True):
    """Someone who has requested work.

    Attributes:
        address: The network that the request comes from.
        group: The same for similar requests. A lecture hall often has one account, so its groups take turns, too.
            Visitors must not be able to make up new ones.
        has_left: Returns True if no one is waiting for the answer anymore.
        principal: The owner of the request's access token, if it has one. See ``Policy.principal``.
        on_close: Functions that the server calls if it closes their connection, to get its memory back.
    """

    address: str = ""
    group: str = ""
    has_left: Callable[[], bool] = lambda: False
    principal: str = ""
    on_close: list[Callable[[], None]] = []

    @property
    def realm(self) -> str:
        """The ID of their class, or ""."""
        return self.principal.partition(" ")[0]

    @property
    def account(self) -> str:
        return self.realm or self.address


# The server's own work that people are waiting for, such as the clock of the rooms. It has no account, and goes first.
SERVER = Sender()

# The sender of the request that this task answers. The server's own tasks have no visitor.
visitor: ContextVar[Sender | None] = ContextVar("visitor", default=None)


class Usage:
    """The seconds that each account has used. They count half as much after each ``half_life_s``.

    A newcomer goes first until it has caught up, so the others can wait for about a half-life.
    """

    def __init__(self, half_life_s: float, clock: Callable[[], float] = time.monotonic) -> None:
        self._half_life_s = half_life_s
        self._clock = clock
        self._faded_s = clock()
        # The keys are True (all classes), False (all others), each account, and each pair of an account and a group.
        self._seconds: dict[Hashable, float] = {}

    def charge(self, sender: Sender, seconds: float) -> None:
        account = sender.account
        if not account:
            return
        self._fade()
        for key in (bool(sender.principal), account, (account, sender.group)):
            self._seconds[key] = self._seconds.get(key, 0.0) + seconds

    def of_account(self, account: str) -> float:
        return self._seconds.get(account, 0.0)

    def of_group(self, account: str, group: str) -> float:
        return self._seconds.get((account, group), 0.0)

    @property
    def classes_go_first(self) -> bool:
        return self._seconds.get(False, 0.0) >= OTHERS_MIN * self._seconds.get(True, 0.0)

    def rank(self, sender: Sender) -> tuple[bool, float]:
        """Return a key by which accounts sort, the next one first."""
        is_second = bool(sender.principal) != self.classes_go_first
        return is_second, self.of_account(sender.account)

    def _fade(self) -> None:
        half_lives = (self._clock() - self._faded_s) / self._half_life_s
        if half_lives < 0.5:
            return
        self._faded_s = self._clock()
        factor = 0.5**half_lives
        faded = ((key, factor * seconds) for key, seconds in self._seconds.items())
        self._seconds = {key: seconds for key, seconds in faded if seconds > _NEGLIGIBLE_S}


class Turns:
    """How work without a request, such as a room's tick, shares the processor. The *payer* is charged for it.

    This base class never makes anyone wait, which suits a single visitor. The server uses ``Processor``.
    """

    def rank(self, _payer: Sender, /) -> tuple[bool, float]:
        """See ``Usage.rank``."""
        return False, 0.0

    def comes_first(self, _payer: Sender, /) -> bool:
        """Return False if another account's request is waiting, and should go before this payer's work."""
        return True

    def charging(self, _payer: Sender, _cause: str, /) -> AbstractContextManager[None]:
        """Return a context whose time is charged to this payer."""
        return nullcontext()


def visitor_address() -> str:
    """Return the network that the current request comes from, or "" in the server's own tasks."""
    return (visitor.get() or SERVER).address


def visitor_principal() -> str:
    """Return the owner of the current request's access token, or ""."""
    return (visitor.get() or SERVER).principal


def visitor_realm() -> str:
    """Return the ID of the class that the current request counts for, or ""."""
    return (visitor.get() or SERVER).realm
