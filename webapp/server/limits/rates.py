"""Rate limits for connections and IP addresses, so that no one can overload the site.

Time windows are fixed: they start with the first request, and refused requests don't extend them. So a refusal can say
exactly when to try again. For the reasons behind the numbers, see docs/contribute/decisions.md.
"""

import ipaddress
import time
from collections.abc import Callable
from functools import lru_cache
from itertools import islice
from math import ceil

from limits import parse_many

from engine.model.outcomes import Refused
from webapp.settings import ServerSettings

# A connection that exceeds its limit this many times over gets closed.
FLOOD = 3

# An address needs about six entries. If there are too many addresses, the oldest entries are dropped, which resets
# their counts.
ENTRIES_MAX = 60_000


class Counters:
    """Counts that expire, in memory of a limited size. ``clock`` returns the time in seconds since 1970.

    The storage of the ``limits`` library keeps every entry until its window ends, and scans all of them in a thread up
    to 100 times a second.
    """

    def __init__(self, clock: Callable[[], float] = time.time, entries_max: int = ENTRIES_MAX) -> None:
        self.clock = clock
        self._entries_max = entries_max
        # The count and the end of its window by key, oldest windows first.
        self._counts: dict[str, tuple[int, float]] = {}

    def __len__(self) -> int:
        return len(self._counts)

    def incr(self, key: str, expiry: int, amount: int = 1) -> int:
        """Add to a key's count, and return it. If its window has ended, start a new one of ``expiry`` seconds."""
        now_s = self.clock()
        count, ends_s = self._counts.get(key, (0, 0.0))
        if ends_s > now_s:
            self._counts[key] = (count + amount, ends_s)
            return count + amount
        self._counts.pop(key, None)
        if len(self._counts) >= self._entries_max:
            self._evict(now_s)
        self._counts[key] = (amount, now_s + expiry)
        return amount

    def get(self, key: str) -> int:
        count, ends_s = self._counts.get(key, (0, 0.0))
        return count if ends_s > self.clock() else 0

    def get_expiry(self, key: str) -> float:
        """Return when a key's window ends, or the current time if it has none."""
        _, ends_s = self._counts.get(key, (0, self.clock()))
        return ends_s

    def clear(self, key: str) -> None:
        self._counts.pop(key, None)

    def _evict(self, now_s: float) -> None:
        """Drop expired windows. If that frees less than a tenth of the space, also drop the oldest ones."""
        self._counts = {key: (count, ends_s) for key, (count, ends_s) in self._counts.items() if ends_s > now_s}
        too_many = len(self._counts) - self._entries_max * 9 // 10
        for key in list(islice(self._counts, max(0, too_many))):
            del self._counts[key]


class RateLimit:
    """A limit such as "20/second;300/minute" for each address, connection, or person. "" means no limit.

    Its methods raise Refused with ``code``. That says that ``max`` are allowed in ``within_s`` seconds, and when to try
    again (``retry_s``).

    Args:
        unit: How many of what's counted make one in the limit, such as 1,000 bytes for a limit in kilobytes.
    """

    def __init__(self, code: str, limit: str, counters: Counters, unit: int = 1) -> None:
        self._code = code
        self._counters = counters
        items = sorted(parse_many(limit)) if limit else []
        # The prefix of its keys, the allowed amount, and the seconds of each window, shortest first.
        self._windows = [(f"{code}/{item}/", item.amount * unit, item.get_expiry()) for item in items]

    def hit(self, who: str, cost: int = 1) -> None:
        """Count something, and refuse it if it exceeds the limit."""
        for prefix, amount, window_s in self._windows:
            if self._counters.incr(prefix + who, window_s, cost) > amount:
                raise self._refusal(prefix + who, amount, window_s)

    def check(self, who: str, cost: int = 1) -> None:
        """Refuse something if it would exceed the limit, but don't count it."""
        for prefix, amount, window_s in self._windows:
            if self._counters.get(prefix + who) + cost > amount:
                raise self._refusal(prefix + who, amount, window_s)

    def count(self, who: str, cost: int = 1) -> None:
        """Count something that has passed ``check``."""
        for prefix, _, window_s in self._windows:
            self._counters.incr(prefix + who, window_s, cost)

    def is_flooded(self, who: str) -> bool:
        return any(self._counters.get(prefix + who) > FLOOD * amount for prefix, amount, _ in self._windows)

    def forget(self, who: str) -> None:
        for prefix, _, _ in self._windows:
            self._counters.clear(prefix + who)

    def restart_shortest_window(self, who: str) -> None:
        prefix, _, _ = self._windows[0]
        self._counters.clear(prefix + who)

    def _refusal(self, key: str, amount: int, within_s: int) -> Refused:
        retry_s = max(1, ceil(self._counters.get_expiry(key) - self._counters.clock()))
        minutes = {"within_min": ceil(within_s / 60), "retry_min": ceil(retry_s / 60)}
        return Refused(self._code, None, max=amount, within_s=within_s, retry_s=retry_s, **minutes)


class Limits:
    """The limits that all features share. Methods raise Refused, and addresses are counted by ``network``.

    Attributes:
        addresses: The counters by address, also for a feature's own ``RateLimit``. Each worker counts alone.
    """

    def __init__(self, settings: ServerSettings, clock: Callable[[], float] = time.time) -> None:
        # Separate counters, so that a flood of addresses can't evict those of connections.
        connections = Counters(clock)
        addresses = Counters(clock)
        self.addresses = addresses
        self._bytes = RateLimit("too_much", settings.kilobytes, connections, 1_000)
        self._events = RateLimit("too_fast", settings.commands, connections)
        self._created = RateLimit("too_many_rooms", settings.new_rooms, addresses)
        self._stored = RateLimit("too_much_stored", settings.megabytes_stored, addresses, 1_000_000)
        self._stored_per_class = RateLimit("class_stored_too_much", settings.megabytes_stored, addresses, 1_000_000)

    def count_event(self, connection: str, size: int) -> None:
        """Count a socket event of ``size`` bytes. Raises Refused: too_much or too_fast."""
        self._bytes.hit(connection, size)
        self._events.hit(connection)

    def floods(self, connection: str) -> bool:
        """Return True if a connection ignores its rate limit. Closing it is then cheaper than answering."""
        return self._bytes.is_flooded(connection) or self._events.is_flooded(connection)

    def restart_shortest_window(self, connection: str) -> None:
        """Let a connection that's too fast send the events of another second."""
        self._events.restart_shortest_window(connection)

    def forget(self, connection: str) -> None:
        """Forget a closed connection."""
        self._bytes.forget(connection)
        self._events.forget(connection)

    def count_created(self, address: str, realm: str | None = None) -> None:
        """Count a new room, class, or recording. A realm has its own count. Raises Refused("too_many_rooms")."""
        self._created.hit(realm or network(address))

    def count_stored(self, address: str, realm: str | None, size: int) -> None:
        """Count a room's bytes before they're stored. Those of a realm never count for the address.

        Raises:
            Refused: too_much_stored or class_stored_too_much.
        """
        limit = self._stored_per_class if realm else self._stored
        who = realm or network(address)
        # Check first, because a large copy that's refused must not keep others from sending their commands.
        limit.check(who, size)
        limit.count(who, size)


@lru_cache(maxsize=4_096)
def network(address: str) -> str:
    """Return the network that an address counts for. In IPv6, a single household or server has a whole /64."""
    try:
        parsed = ipaddress.ip_address(address)
    except ValueError:
        # Unix sockets have no IP address. Limit the length in any case.
        return address[:64]
    if isinstance(parsed, ipaddress.IPv4Address):
        return str(parsed)
    if parsed.ipv4_mapped is not None:
        return str(parsed.ipv4_mapped)
    first_64_bits = ipaddress.IPv6Address(parsed.packed[:8] + bytes(8))
    return f"{first_64_bits}/64"
