"""Rate limits for connections and IP addresses, so that no one can overload the site.

Time windows are fixed: they start with the first request, and refused requests don't extend them. So a refusal can say
exactly when to try again. For the reasons behind the numbers, see docs/decisions/0020-limits.md.
"""

import ipaddress
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import lru_cache
from math import ceil

from limits import RateLimitItem, RateLimitItemPerSecond, parse_many
from limits.strategies import FixedWindowRateLimiter

from engine.outcomes import Refused
from webapp.server.counters import Counters, SharedCounters
from webapp.settings import ServerSettings

# An estimate, because no one knows when a connection will end.
RETRY_CONNECTION_S = 10

# A polling client's session expires after this time without a request.
SESSION_S = 20

# Everyone in a class can send this much, whatever others at the same address do. Only the rest counts for the address.
OF_MEMBER = "5/second;150/minute"

# If an address sends many join codes that don't work, each answer takes longer. Bots then wait, instead of keeping the
# server busy.
PROMPT_REFUSALS = 30
REFUSAL_MAX_S = 8.0
JOIN_PAUSE_S = 0.002

# A connection that exceeds its limit this many times over gets closed.
FLOOD = 3


class Limits:
    """The counters for all rate limits. Methods raise Refused if there are too many requests.

    The refusal says that ``max`` requests are allowed in ``within_s`` seconds, and when to try again (``retry_s``).
    Addresses are counted by ``network``.
    """

    def __init__(self, settings: ServerSettings, clock: Callable[[], float] = time.time) -> None:
        """Create the limits. ``clock`` returns the time in seconds since 1970."""
        # Separate counters, so that a flood of addresses can't evict those of connections.
        self._connections = Counters(clock)
        self._of_connection = FixedWindowRateLimiter(self._connections)
        self._of_address = FixedWindowRateLimiter(Counters(clock))
        self._refusals = Counters(clock)
        self._joining = threading.Lock()
        # Several workers share their counts of new rooms and wrong codes.
        self._of_all = (
            FixedWindowRateLimiter(SharedCounters(settings.redis_url)) if settings.redis_url else self._of_address
        )
        self._clock = clock
        self._commands = _items(settings.commands)
        self._commands_of_address = _items(settings.commands_of_address)
        self._bytes = _items(settings.kilobytes, times=1_000)
        self._requests = _items(settings.requests)
        self._rooms_made = _items(settings.rooms_made)
        self._wrong_codes = _items(settings.wrong_codes)
        self._stored = _items(settings.megabytes_stored, times=1_000_000)
        self._of_member = _items(OF_MEMBER)
        self._connections_max = settings.connections
        self._sessions = [RateLimitItemPerSecond(settings.connections, SESSION_S)] if settings.connections else []
        self._connected: Counter[str] = Counter()
        self._open: Counter[str] = Counter()

    # Connections

    def connected(self, address: str) -> None:
        """Count a new socket. If it's accepted, call ``disconnected`` when it closes."""
        _one_more(self._connected, address, self._connections_max, "too_many_connections", RETRY_CONNECTION_S)

    def disconnected(self, address: str) -> None:
        _one_less(self._connected, address)

    def asked(self, connection: str, address: str | None, size: int, member: str = "") -> None:
        """Count a request of ``size`` bytes. Without an address, only the connection's own limits apply.

        Args:
            member: Who sends it, if they have an access token for a class.
        """
        self._hit(self._of_connection, self._bytes, "too_much", connection, size)
        self._hit(self._of_connection, self._commands, "too_fast", connection)
        # Refused requests have stopped above, so they don't count for others at the same address.
        if address is not None and not self._is_for_member(member):
            self._hit(self._of_address, self._commands_of_address, "too_fast_together", network(address))

    def floods(self, connection: str) -> bool:
        """Return True if a connection ignores its rate limit. Closing it is then cheaper than answering."""
        return any(
            self._connections.get(item.key_for(code, connection)) > FLOOD * item.amount
            for code, items in (("too_much", self._bytes), ("too_fast", self._commands))
            for item in items
        )

    def forget(self, connection: str) -> None:
        """Forget a closed connection."""
        for code, items in (("too_much", self._bytes), ("too_fast", self._commands)):
            for item in items:
                self._connections.clear(item.key_for(code, connection))

    # Stored data

    def made(self, address: str) -> None:
        """Count a new room, class, or recording."""
        self._hit(self._of_all, self._rooms_made, "too_many_rooms", network(address))

    def stored(self, address: str, size: int) -> None:
        """Count bytes before they're written to the database."""
        who = network(address)
        for item in self._stored:
            # A large copy that's refused must not keep others from sending their commands.
            if not self._of_address.test(item, "too_much_stored", who, cost=size):
                self._refuse(self._of_address, item, "too_much_stored", who)
        for item in self._stored:
            self._of_address.hit(item, "too_much_stored", who, cost=size)

    def may_guess(self, address: str) -> None:
        """Check whether an address can try a join code. If the code turns out to be wrong, call ``missed``."""
        for item in self._wrong_codes:
            if not self._of_all.test(item, "too_many_guesses", network(address)):
                self._refuse(self._of_all, item, "too_many_guesses", network(address))

    def missed(self, address: str) -> None:
        for item in self._wrong_codes:
            self._of_all.hit(item, "too_many_guesses", network(address))

    @contextmanager
    def in_turn(self) -> Iterator[None]:
        """Let people join one after another, with pauses for everyone else. So hundreds of bots don't delay a class."""
        with self._joining:
            try:
                yield
            finally:
                time.sleep(JOIN_PAUSE_S)

    def refusal_delay_s(self, address: str) -> float:
        """Count a refused attempt to join a class, and return how long its answer should take."""
        count = self._refusals.incr(network(address), expiry=60)
        return min(REFUSAL_MAX_S, max(0, count - PROMPT_REFUSALS) / PROMPT_REFUSALS)

    # HTTP

    def requested(self, address: str, member: str = "") -> None:
        """Count an HTTP request, except for static files. For ``member``, see ``asked``."""
        if not self._is_for_member(member):
            self._hit(self._of_address, self._requests, "too_many_requests", network(address))

    def began(self, address: str) -> None:
        """Count an open request or WebSocket. If it's accepted, call ``ended`` when it's over."""
        _one_more(self._open, address, 2 * self._connections_max, "too_many_connections", RETRY_CONNECTION_S)

    def ended(self, address: str) -> None:
        _one_less(self._open, address)

    def polls(self, address: str) -> None:
        """Count a new session of a client that uses long polling."""
        self._hit(self._of_address, self._sessions, "too_many_connections", network(address))

    def _is_for_member(self, member: str) -> bool:
        """Count a request for a member of a class. Return False if it exceeds their own allowance."""
        return bool(member) and all(self._of_address.hit(item, "member", member) for item in self._of_member)

    def _hit(
        self, limiter: FixedWindowRateLimiter, items: Sequence[RateLimitItem], code: str, who: str, cost: int = 1
    ) -> None:
        for item in items:
            if not limiter.hit(item, code, who, cost=cost):
                self._refuse(limiter, item, code, who)

    def _refuse(self, limiter: FixedWindowRateLimiter, item: RateLimitItem, code: str, who: str) -> None:
        ends_s = limiter.get_window_stats(item, code, who).reset_time
        retry_s = max(1, ceil(ends_s - self._clock()))
        within_s = item.get_expiry()
        raise Refused(
            code,
            max=item.amount,
            within_s=within_s,
            within_min=ceil(within_s / 60),
            retry_s=retry_s,
            retry_min=ceil(retry_s / 60),
        )


@lru_cache(maxsize=4_096)
def network(address: str) -> str:
    """Return the network that an address counts for. In IPv6, a single household or server has a whole /64."""
    try:
        read = ipaddress.ip_address(address)
    except ValueError:
        # Unix sockets have no IP address. Limit the length in any case.
        return address[:64]
    if isinstance(read, ipaddress.IPv4Address):
        return str(read)
    if read.ipv4_mapped is not None:
        return str(read.ipv4_mapped)
    return f"{ipaddress.IPv6Address(read.packed[:8] + bytes(8))}/64"


def _items(limit: str, times: int = 1) -> list[RateLimitItem]:
    """Parse a setting's limits, shortest window first. Returns an empty list if there's no limit."""
    read = sorted(parse_many(limit)) if limit else []
    return [type(item)(item.amount * times, item.multiples) for item in read]


def _one_more(counted: Counter[str], address: str, most: int, code: str, retry_s: int) -> None:
    who = network(address)
    if most and counted[who] >= most:
        raise Refused(code, max=most, retry_s=retry_s)
    counted[who] += 1


def _one_less(counted: Counter[str], address: str) -> None:
    who = network(address)
    counted[who] -= 1
    if counted[who] <= 0:
        del counted[who]
