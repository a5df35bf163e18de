"""Count the bytes that visitors make the server hold, and keep each network within its share.

Everything that a visitor can make large or numerous has a ``Reservation``. It's *in use*, or else *evictable*: an idle
connection, an unread answer, or a room that its log can bring back. If a network needs memory, its oldest evictable
reservations are evicted. New ones are only refused if that isn't enough.

Strangers must not push out a class at the same address. So each *principal*, the owner of an access token,
has an *allowance*, which isn't part of any network's share. A class's students have a limit together, and so
do its teachers, because anyone who has the join code can make up students.
"""

import math
import time
from collections import Counter, OrderedDict
from collections.abc import Callable

from msgspec import Struct, field

from engine.model.outcomes import Refused

# Fractions of the server's limit: for all reservations together, and for those of one network (its *share*). The rest
# is for garbage, temporary data, and the allocator's gaps. Including those, a network can add a quarter of the limit.
COUNTED = 0.8
SHARE = 0.14

# The fraction of a share that's always left for evictable reservations. A new connection is evictable, and has to
# survive until its headers show who it's from.
EVICTABLE_MIN = 0.08
# The fraction of a share that a network may have on top, in memory that was evicted or released, but isn't free yet.
NOT_YET_FREE = 0.12
# The fraction of its share that a network gets while the server is full. A class's limits shrink in the same way while
# classes fill the server.
SHARE_IF_FULL = 0.25
# The fraction of a share that idle rooms may keep when another room grows. Evicting them later wouldn't make space for
# sockets: Python reuses its memory only for small objects, not for their buffers.
IDLE_ROOMS_MAX = 0.6

# Reservations up to this size are never refused. Each belongs to a connection, whose own memory was checked already.
TINY_BYTES = 16_000
# Above this size, a reservation is also refused while too much evicted memory isn't free yet. Smaller ones can't pile
# up faster than evicted connections close.
SMALL_BYTES = 200_000

# After trimming the heap, wait this many times as long as it took.
_TRIMS_APART = 5

# An estimate, because no one knows when there will be room.
RETRY_S = 5


class Purpose(Struct, frozen=True, eq=False):
    """A reason to need memory.

    Attributes:
        ceiling: It's refused if the network would have more than this part of its share in use. So one purpose
            can't fill the share, and there's always room for those with a higher ceiling.
        allowance: How many bytes each principal has for this.
        of_group: The part of the server's limit that the allowances of a group, such as a class's students, can take.
        leaves_garbage: Whether its memory may stay with the process until we trim the heap.
        has_cycles: Whether that may need Python's collector, which counts objects instead of bytes. Rooms break their
            own cycles, but the libraries' errors can keep a connection or its body.
        is_transfer: Whether it's on its way to or from a client. If it's large, a full server refuses it.
    """

    ceiling: float
    allowance: float = 0
    of_group: float = 0.0
    leaves_garbage: bool = True
    has_cycles: bool = False
    is_transfer: bool = False


ROOM = Purpose(0.74)
# A class's rooms never use a network's share. If a person's rooms exceed their allowance, they can still grow until
# the class has used this ceiling of its limit.
CLASS_ROOM = Purpose(0.5, allowance=3_000_000, of_group=0.22)
# A class's own state has no limit here, because a hand-in must never be refused for memory. Its principal is the class.
CLASS = Purpose(1, allowance=math.inf, of_group=math.inf)
# Enough for seven tabs, and for the largest class.
SOCKET = Purpose(0.8, allowance=500_000, of_group=0.25, has_cycles=True)
UNREAD_PACKETS = Purpose(0.9, allowance=4_000_000, of_group=0.1, leaves_garbage=False)
LONG_WORK = Purpose(0.85, allowance=20_000_000, of_group=0.1, leaves_garbage=False)
BODY = Purpose(0.9, allowance=10_000_000, of_group=0.05, has_cycles=True, is_transfer=True)
MESSAGE = Purpose(0.9, allowance=200_000, of_group=0.05, leaves_garbage=False, is_transfer=True)
REQUEST = Purpose(0.9, allowance=500_000, of_group=0.15, leaves_garbage=False, is_transfer=True)


class _MemoryAccount(Struct):
    """The bytes of a network. ``held`` also has those that were evicted, until they're released."""

    held: int = 0
    in_use: int = 0
    evictable: int = 0
    idle_rooms: int = 0
    oldest_first: OrderedDict[Reservation, None] = field(default_factory=OrderedDict)


class Memory:
    """The reservations of a server that may use ``megabytes`` for its visitors. 0 means no limit.

    Attributes:
        held: The bytes of all reservations.
        full_share: How many bytes a network can have at most, outside of allowances.
    """

    def __init__(
        self,
        megabytes: float = 0,
        trim_heap: Callable[[], None] = lambda: None,
        collect: Callable[[], None] = lambda: None,
    ) -> None:
        self._trim_heap = trim_heap
        self._collect = collect
        self.held = 0
        self._limit = megabytes * 1_000_000 or math.inf
        self._held_max = COUNTED * self._limit
        self.full_share = SHARE * self._limit
        self._accounts: dict[str, _MemoryAccount] = {}
        # By principal, and by group.
        self._allowances_used: Counter[tuple[str, Purpose]] = Counter()
        self._in_allowances = 0
        self._in_use = 0
        self._evictable = 0
        self._garbage: Counter[str] = Counter()
        self._all_garbage = 0
        self._garbage_with_cycles = 0
        self._next_trim_s = 0.0

    @property
    def is_full(self) -> bool:
        return self._in_use > self._held_max

    def share(self, network: str) -> float:
        """Return how many bytes a network can have now, outside of allowances."""
        return self.full_share * (SHARE_IF_FULL if self.is_full else 1)

    def in_use(self, network: str) -> int:
        """Return the bytes that count for a network, and can't be evicted."""
        return self._account(network).in_use

    def _account(self, network: str) -> _MemoryAccount:
        return self._accounts.get(network) or _MemoryAccount()

    def _fits_allowance(self, reservation: Reservation, size: int, margin: float = 0.0) -> bool:
        if not reservation.principal or not reservation.purpose.allowance:
            return False
        purpose = reservation.purpose
        growth = size - reservation.size if reservation.uses_allowance else size
        is_within_own = self._allowances_used[reservation.principal, purpose] + growth <= purpose.allowance
        if not is_within_own and purpose is not CLASS_ROOM:
            return False
        ceiling = 1 if is_within_own else purpose.ceiling
        if self._in_allowances > self._held_max:
            ceiling *= SHARE_IF_FULL
        of_group = self._allowances_used[reservation.group, purpose] + growth
        return of_group <= (ceiling - margin) * purpose.of_group * self._limit

    def _book(self, reservation: Reservation, sign: int) -> None:
        """Add a reservation to all totals (1), or take it out (-1)."""
        change = sign * reservation.size
        if change == 0:
            return
        self.held += change
        if reservation.is_in_use:
            self._in_use += change
        if reservation.uses_allowance:
            self._book_allowance(reservation, change)
        else:
            self._book_share(reservation, change)

    def _book_allowance(self, reservation: Reservation, change: int) -> None:
        self._in_allowances += change
        for name in {reservation.principal, reservation.group}:
            allowance = name, reservation.purpose
            self._allowances_used[allowance] += change
            if self._allowances_used[allowance] == 0:
                del self._allowances_used[allowance]

    def _book_share(self, reservation: Reservation, change: int) -> None:
        account = self._accounts[reservation.network] = self._account(reservation.network)
        account.held += change
        if reservation.is_in_use:
            account.in_use += change
        elif not reservation.is_evicted:
            account.evictable += change
            self._evictable += change
            if reservation.purpose is ROOM:
                account.idle_rooms += change
            if change > 0:
                account.oldest_first[reservation] = None
            else:
                del account.oldest_first[reservation]
        if account.held == 0:
            del self._accounts[reservation.network]

    def _evict_for(self, newcomer: Reservation) -> None:
        """Evict what no longer fits into the share of the newcomer's network, or into the server."""
        account = self._account(newcomer.network)
        while newcomer.purpose is ROOM and account.idle_rooms > IDLE_ROOMS_MAX * self.full_share:
            if not _evict_oldest(account, newcomer, only=ROOM):
                break
        unused = self.share(newcomer.network) - account.in_use
        while account.evictable > max(EVICTABLE_MIN * self.full_share, unused):
            if not _evict_oldest(account, newcomer):
                break
        while self._evictable > max(EVICTABLE_MIN * self._held_max, self._held_max - self._in_use):
            largest = max(self._accounts.values(), key=lambda account: account.evictable)
            if not _evict_oldest(largest, newcomer):
                break

    def _add_garbage(self, network: str, size: int, purpose: Purpose) -> None:
        if size > TINY_BYTES and self._held_max < math.inf:
            self._garbage[network] += size
            self._all_garbage += size
            self._garbage_with_cycles += size if purpose.has_cycles else 0

    def spare_bytes(self, network: str) -> float:
        """Return how much more unfreed memory a network may have. It's negative if memory isn't freed fast enough."""
        account = self._account(network)
        bytes_max = max(self.share(network), account.in_use + account.evictable) + NOT_YET_FREE * self.full_share
        return bytes_max - account.held - self._garbage[network]

    def _trim_for(self, network: str) -> None:
        """Trim the heap if this network's garbage is in the way, or if all of them together have left much."""
        is_worth_it = self._garbage[network] > NOT_YET_FREE * self.full_share / 2
        is_needed = (is_worth_it and self.spare_bytes(network) < 0) or self._all_garbage > self.full_share
        if not is_needed or time.monotonic() < self._next_trim_s:
            return
        began_s = time.process_time()
        if self._garbage_with_cycles > NOT_YET_FREE * self.full_share:
            self._garbage_with_cycles = 0
            self._collect()
        # Large things don't fit into the gaps that small ones have left, so they would come on top of those.
        self._trim_heap()
        took_s = time.process_time() - began_s
        self._garbage.clear()
        self._all_garbage = 0
        self._next_trim_s = time.monotonic() + _TRIMS_APART * took_s


def _evict_oldest(account: _MemoryAccount, spared: Reservation, only: Purpose | None = None) -> bool:
    """Evict one of a network's reservations. Return False if there's none."""
    for reservation in account.oldest_first:
        if reservation is not spared and only in (None, reservation.purpose):
            reservation.evict()
            return True
    return False


class Reservation:
    """The memory of one thing, in bytes. In the end, ``release`` it.

    Attributes:
        principal: The name of its allowance, or "". That's usually the owner of an access token: "group/person".
        is_evicted: Whether its owner has been asked to release it.
    """

    __slots__ = ("_memory", "_on_evict", "is_evicted", "network", "principal", "purpose", "size", "uses_allowance")

    def __init__(self, memory: Memory, purpose: Purpose, network: str, principal: str = "") -> None:
        self._memory = memory
        self._on_evict: Callable[[], object] | None = None
        self.purpose = purpose
        self.network = network
        self.principal = principal
        self.size = 0
        self.is_evicted = False
        self.uses_allowance = False

    @property
    def group(self) -> str:
        """The name of the limit that its allowance shares with others, such as the students of a class."""
        return self.principal.partition("/")[0]

    @property
    def is_in_use(self) -> bool:
        return self.uses_allowance or self._on_evict is None

    @property
    def _needs_allowance(self) -> bool:
        """Whether it must stay in the allowance. A room that moved to the share would free allowance for the others."""
        return self.purpose is CLASS_ROOM and bool(self.principal)

    def fits(self, size: int, margin: float = 0.0) -> bool:
        """Return True if this many bytes can be in use, and a ``margin`` of the share is still left for others."""
        memory = self._memory
        if size <= TINY_BYTES or memory._fits_allowance(self, size, margin):
            return True
        if self._needs_allowance:
            return False
        others = memory.in_use(self.network) - (self.size if self.is_in_use and not self.uses_allowance else 0)
        return others + size <= (self.purpose.ceiling - margin) * memory.share(self.network)

    def resize(self, size: int, on_evict: Callable[[], object] | None = None) -> None:
        """Ask for this many bytes. With ``on_evict``, they're evictable, and otherwise in use.

        ``on_evict`` can be called from anywhere, so it must not wait. It has to lead to ``release`` soon.

        Raises:
            Refused: memory_full. The reservation stays as it was.
        """
        memory = self._memory
        if size > TINY_BYTES and not memory._fits_allowance(self, size):
            is_large = size > SMALL_BYTES
            fits = size <= memory.share(self.network) if on_evict else self.fits(size)
            if not fits or (is_large and self.purpose.is_transfer and memory.is_full):
                raise memory_full()
            memory._trim_for(self.network)
            if is_large and size > self.size and memory.spare_bytes(self.network) < 0:
                raise memory_full()
        self.record(size, on_evict)

    def record(self, size: int, on_evict: Callable[[], object] | None = None) -> None:
        """Count bytes that are there already, whether they fit or not. For ``on_evict``, see ``resize``."""
        memory = self._memory
        growth = size - self.size
        if growth < 0 and self.purpose.leaves_garbage:
            memory._add_garbage(self.network, -growth, self.purpose)
        self._update(size, on_evict)
        if growth > 0:
            memory._evict_for(self)
            memory._trim_for(self.network)

    def offer(self, size: int) -> None:
        """Count bytes as evictable, without a callback. Their owner checks ``is_evicted`` at each tick."""
        self.move(self.network, "")
        self.record(size, on_evict=lambda: None)

    def keep(self) -> None:
        """Mark it as in use."""
        if self._on_evict is not None:
            self._update(self.size, None)

    def move(self, network: str, principal: str) -> None:
        """Count it for someone else from now on."""
        if (network, principal) != (self.network, self.principal):
            size = self.size
            self._update(0, self._on_evict)
            self.network = network
            self.principal = principal
            self._update(size, self._on_evict)

    def release(self) -> None:
        self.record(0)

    def cancel(self) -> None:
        """Release memory that was never used, and so leaves no garbage."""
        self._update(0, None)

    def evict(self) -> None:
        """Tell its owner to give up the memory. It must be evictable."""
        assert self._on_evict is not None
        self._memory._book(self, -1)
        self.is_evicted = True
        self._memory._book(self, 1)
        self._on_evict()

    def _update(self, size: int, on_evict: Callable[[], object] | None) -> None:
        memory = self._memory
        uses_allowance = self._needs_allowance or memory._fits_allowance(self, size)
        memory._book(self, -1)
        self.size = size
        self._on_evict = on_evict
        self.uses_allowance = uses_allowance
        self.is_evicted = self.is_evicted and not self.is_in_use
        memory._book(self, 1)


def memory_full() -> Refused:
    return Refused("memory_full", retry_s=RETRY_S)
