"""The clock of all rooms. Each tick advances them to the wall-clock time, and publishes what has changed.

A *moment* is everything that happens at one virtual time.
"""

import logging
import math
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from engine.model.outcomes import Refused
from webapp.rooms.ownership import UNLOAD_AFTER_S
from webapp.rooms.registry import Rooms
from webapp.rooms.room import Room
from webapp.runs.frames import Stall
from webapp.server.limits.usage import Turns
from webapp.store.log_store import SeqTaken

# Limit for changes per tick. A busier room runs in slow motion, so that the others don't have to wait.
CHANGES_PER_TICK = 1_000

# If a moment has more changes than this, show it in parts.
MOMENT_MAX = 4 * CHANGES_PER_TICK

# During a tick, publish a frame after this many changes.
CHANGES_PER_FRAME = 300

# After this long, a tick ends, and requests get their turn. The other rooms wait for the next one.
TICK_WORK_S = 0.03

# If a network's rooms have no memory left, this many of them can still finish what they do.
FINISHING_MAX = 3

# If a room's pause couldn't be stored, try again after this long.
RETRY_PAUSE_S = 1.0

_log = logging.getLogger(__name__)


@dataclass
class RoomTicker:
    """The clock of all rooms. Call ``tick`` about 30 times a second."""

    _rooms: Rooms
    unload_after_s: float = UNLOAD_AFTER_S
    _turns: Turns = field(default_factory=Turns)
    _ticks: int = 0

    def tick(self) -> None:
        """Advance all watched rooms to the wall-clock time, and unload rooms that no one has watched for a while."""
        self._advance_all()
        self._clean_up()

    def _advance_all(self) -> None:
        """Advance the rooms that are due, for as long as a tick may take. Those that miss it catch up later."""
        rooms = self._rooms
        turns = self._turns
        self._ticks += 1
        without_memory = self._without_memory()
        self._free_memory_of_traffic(without_memory)
        starved = self._starved(without_memory)
        began_s = rooms.clock()
        due = [room for room in rooms.loaded if room.idle_until_s <= began_s and not room.is_interrupted]
        for room in sorted(due, key=lambda room: (turns.rank(room.payer), room.last_tick)):
            # Read the clock again for each room, so that the last ones aren't behind.
            wall_s = rooms.clock()
            if room in starved:
                self._wait_for_memory(room, wall_s)
            elif wall_s - began_s < TICK_WORK_S and turns.comes_first(room.payer):
                room.last_tick = self._ticks
                with turns.charging(room.payer, "tick of a room"):
                    self._advance(room, wall_s)
                rooms.yield_now()

    def _without_memory(self) -> list[Room]:
        """Return the running rooms that may not grow, the largest first."""
        due = (room for room in self._rooms.loaded if room.idle_until_s < math.inf)
        without_memory = [room for room in due if not room.has_memory and room.is_running]
        return sorted(without_memory, key=lambda room: room.reservation.size, reverse=True)

    def _free_memory_of_traffic(self, without_memory: list[Room]) -> None:
        """Shrink the rooms with traffic. If that isn't enough, turn it off in as few as necessary.

        A room only gives up its memory once it rests, and traffic never does.
        """
        with_traffic = [room for room in without_memory if room.run.traffic]
        for free in (self._shrink, self._stop_traffic):
            for room in with_traffic:
                if not room.has_memory:
                    free(room)

    def _shrink(self, room: Room) -> None:
        with self._locked(room):
            if room.is_available:
                room.run.shrink(is_urgent=True)
                self._rooms.count_memory(room)
        self._rooms.yield_now()

    def _starved(self, without_memory: list[Room]) -> set[Room]:
        """Return the rooms that have to wait for memory. A few of each network continue: the largest ones."""
        starved = set()
        going_on: Counter[str] = Counter()
        for room in without_memory:
            network = room.reservation.network
            if room.has_memory or not room.is_running:
                continue
            if room.can_finish and going_on[network] < FINISHING_MAX:
                going_on[network] += 1
            else:
                starved.add(room)
        return starved

    def _stop_traffic(self, room: Room) -> None:
        """Stop a room's traffic, and offer its memory. If that can't be stored, the room waits like any other."""
        rooms = self._rooms
        wall_s = rooms.clock()
        if room.idle_until_s > wall_s and room.stall:
            return
        with self._locked(room):
            if not room.is_available or room.advance(room.now_us) is not None or not room.run.traffic:
                return
            try:
                room.stop_traffic(wall_s)
            except Refused, SeqTaken:
                self._wait_for_memory(room, wall_s)
                room.idle_until_s = wall_s + RETRY_PAUSE_S
                return
            rooms.publish_changes(room)
            room.skip()
            rooms.count_memory(room)

    def _wait_for_memory(self, room: Room, wall_s: float) -> None:
        """Hold a room's clock, and tell its viewers why. It won't catch up on this time."""
        room.anchor(wall_s)
        if room.stall != "memory":
            with self._rooms.lock:
                if room.is_available:
                    room.stall = "memory"
                    self._rooms.publish_changes(room)

    @contextmanager
    def _locked(self, room: Room) -> Iterator[None]:
        """Take the lock for work in a room, which may be interrupted. Check first that the room ``is_available``."""
        with self._rooms.lock, self._rooms.interruptible(room.interruption):
            yield

    def _clean_up(self) -> None:
        """Unload idle rooms. About once a second, also look for rooms that others have taken."""
        rooms = self._rooms
        wall_s = rooms.clock()
        loaded_before = rooms.loaded
        with rooms.lock:
            rooms.unload_evicted()
            idle_rooms = rooms.owned.idle(wall_s - self.unload_after_s)
            is_check_due = rooms.owned.is_check_due(wall_s)
            if idle_rooms or is_check_due:
                # The clocks are saved with each check. So a crash can turn a clock back by that much, but it loses no
                # commands, because they are in the log.
                rooms.save_clocks(rooms.loaded)
                rooms.owned.unload(idle_rooms)
        if is_check_due:
            rooms.unload_lost()
        # Freeing a large room takes a while, and happens with its last reference.
        while loaded_before:
            if loaded_before.pop().is_outdated:
                rooms.yield_now()

    def _advance(self, room: Room, wall_s: float) -> None:
        """Advance a room in slices, and let other tasks run in between."""
        spent = spent_at_last_frame = 0
        while True:
            with self._locked(room):
                if not room.is_available:
                    return
                try:
                    # Too late for this tick? Then stop at the end of the moment, unless that's very far away.
                    is_late = spent >= CHANGES_PER_TICK
                    cost = room.advance(room.now_us if is_late else room.due_us(wall_s))
                    spent += cost or 0
                    has_arrived = cost is None
                    is_done = has_arrived or spent >= MOMENT_MAX or not self._turns.comes_first(room.payer)
                    if is_done and is_late:
                        room.anchor(wall_s)  # It runs in slow motion instead of catching up.
                    room.stall = _submit_due(room, wall_s) if has_arrived else None

                    if is_done or spent - spent_at_last_frame >= CHANGES_PER_FRAME:
                        spent_at_last_frame = spent
                        self._rooms.publish_changes(room)
                    if room.stall:
                        room.idle_until_s = wall_s + RETRY_PAUSE_S
                    elif is_done:
                        room.skip()
                    if is_done:
                        self._rooms.count_memory(room)
                        return
                except Exception:
                    # An error in one room must not stop the others. Unload it; its log brings it back.
                    _log.exception("a room failed, and was unloaded")
                    self._rooms.owned.unload([room.row.id])
                    return
            self._rooms.yield_now()


def _submit_due(room: Room, wall_s: float) -> Stall | None:
    """Run a room's own commands. If one couldn't be stored, return why."""
    try:
        room.submit_due(wall_s)
    except Refused as refused:
        return "log" if refused.code == "log_full" else "store"
    except SeqTaken:
        return "store"
    return None
