"""Advance the rooms of this process with the wall clock, and unload those that no one watches."""

import logging
import math
from collections import Counter
from collections.abc import Callable, Iterable

from webapp.rooms.registry import Rooms
from webapp.rooms.room import CHANGES_PER_TICK, Room
from webapp.rooms.shares import Payer
from webapp.rooms.snapshots import LastSnapshot, is_due, snapshot

# Unload a room after it had no viewers for this long. Its log brings it back.
UNLOAD_AFTER_S = 60.0

# How often to save the clocks of running rooms, and to look for rooms that another process has taken. So a crash can
# turn a clock back by this much, but it loses no commands, because they are in the log.
MARK_EVERY_S = 1.0

# If a moment has more changes than this, show it in parts.
MOMENT_MAX = 4 * CHANGES_PER_TICK

# During a tick, publish a frame after this many changes.
CHANGES_PER_FRAME = 300

# Limit for the changes per tick in all rooms of one payer. The rest of its rooms come first in the next tick.
CHANGES_OF_PAYER = 2 * CHANGES_PER_TICK

# If the process is short of memory, no payer gets more than this many bytes.
BYTES_OF_PAYER = 50_000_000

# The time from one snapshot to the next, as a multiple of what the first one took.
SNAPSHOTS_APART = 10

_log = logging.getLogger(__name__)


class RoomTicker:
    """The clock of all rooms. Call ``tick`` about 30 times a second."""

    def __init__(
        self, rooms: Rooms, unload_after_s: float = UNLOAD_AFTER_S, is_short_of_memory: Callable[[], bool] = bool
    ) -> None:
        self._is_short_of_memory = is_short_of_memory
        self._ticks = 0
        self._rooms = rooms
        self._unload_after_s = unload_after_s
        self._next_mark_s = 0.0
        self._next_snapshot_s = 0.0

    def tick(self) -> None:
        """Advance all watched rooms to the wall-clock time, and unload rooms that no one has watched for a while."""
        rooms = self._rooms
        busy = []
        spent: Counter[Payer] = Counter()
        self._ticks += 1
        for room in sorted(rooms.loaded, key=lambda room: room.last_tick):
            # Read the clock again for each room, so that the last ones aren't behind.
            wall_s = rooms.clock()
            if room.payer in rooms.shares.over_limit:
                room.slow_down(wall_s)
            elif room.idle_until_s <= wall_s and spent[room.payer] < CHANGES_OF_PAYER:
                room.last_tick = self._ticks
                spent[room.payer] += self._advance(room, wall_s)
                rooms.yield_now()
                busy.append(room)
        self._make_snapshot(busy)
        wall_s = rooms.clock()
        with rooms.lock:
            unused = [
                room.row.id
                for room in rooms.loaded
                if room.is_unused and wall_s - room.idle_since_s > self._unload_after_s
            ]
            if unused or wall_s >= self._next_mark_s:
                rooms.save_clocks()
            if unused:
                rooms.unload(unused)
            if wall_s < self._next_mark_s:
                return
            self._next_mark_s = wall_s + MARK_EVERY_S
            self._limit_memory()
        rooms.unload_lost()

    def _limit_memory(self) -> None:
        """If memory is short, unload the unwatched rooms of large payers, and stop their others. Needs the lock."""
        rooms = self._rooms
        if not self._is_short_of_memory():
            rooms.shares.over_limit = set()
            return
        payers = self._large_payers()
        rooms.unload([room.row.id for room in rooms.loaded if room.payer in payers and room.is_unused])
        rooms.shares.over_limit = self._large_payers()

    def _large_payers(self) -> set[Payer]:
        sizes: Counter[Payer] = Counter()
        for room in self._rooms.loaded:
            sizes[room.payer] += room.size
        return {payer for payer, size in sizes.items() if size > BYTES_OF_PAYER}

    def _advance(self, room: Room, wall_s: float) -> int:
        """Advance a room in slices, and let other tasks run in between. Return the cost."""
        spent = published = 0
        while True:
            with self._rooms.lock:
                if room.is_outdated:
                    return spent
                try:
                    # Too late for this tick? Then stop at the end of the moment, unless that's very far away.
                    is_late = spent >= CHANGES_PER_TICK
                    cost = room.advance(room.now_us if is_late else room.due_us(wall_s))
                    spent += cost or 0
                    is_done = cost is None or spent >= MOMENT_MAX
                    if is_done and is_late:
                        room.slow_down(wall_s)
                    if is_done or spent - published >= CHANGES_PER_FRAME:
                        published = spent
                        self._rooms.publish_changes(room)
                    if is_done:
                        room.skip()
                        return spent
                except Exception:
                    # An error in one room must not stop the others. Unload it; its log brings it back.
                    _log.exception("a room failed, and was unloaded")
                    self._rooms.unload([room.row.id])
                    return spent
            self._rooms.yield_now()

    def _make_snapshot(self, rooms: Iterable[Room]) -> None:
        """Make a snapshot of one of these rooms, but not soon after another one that was slow.

        Everyone waits for a snapshot, and many rooms may need one at the same time.
        """
        with self._rooms.lock:
            own = [room for room in rooms if not room.is_outdated and not room.row.is_recording]
            due = [room for room in own if is_due(room.run, room.last_snapshot)]
            for room in due:
                room.idle_until_s = 0.0
            began_s = self._rooms.clock()
            if due and began_s >= self._next_snapshot_s:
                room = due[0]
                # Do this first. Otherwise, a snapshot that fails would be tried again with every tick, and stop the
                # other rooms.
                room.last_snapshot = LastSnapshot(room.run.changes, math.inf)
                if state := snapshot(room.run, self._rooms.snapshot_key):
                    room.store_snapshot(state)
                self._next_snapshot_s = began_s + SNAPSHOTS_APART * (self._rooms.clock() - began_s)
