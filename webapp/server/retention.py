"""Delete rooms, runs, and classes after their retention period, and expire old snapshots."""

import logging
import time
from collections.abc import Callable
from functools import partial

from msgspec import Struct

from engine.outcomes import Refused
from webapp.classroom.classes import Classes
from webapp.rooms.registry import Rooms
from webapp.settings import ServerSettings
from webapp.store.sql_classes import SqlClassStore
from webapp.store.sql_logs import SqlLogStore

SWEEP_EVERY_S = 3_600.0

# Everyone has to wait while a batch is deleted, so batches are small, with pauses between them. After this many
# batches, the list of expired items is updated, so that it's never more than a second old.
ROOMS_AT_ONCE = 20
SNAPSHOTS_AT_ONCE = 3
BATCHES = 15
BETWEEN_S = 0.05

DAY_MS = 24 * 3_600 * 1_000
# Long enough for a class that meets once a week.
KEEP_SNAPSHOTS_DAYS = 8

_log = logging.getLogger(__name__)


class Swept(Struct, frozen=True):
    """The number of deleted items."""

    rooms: int = 0
    runs: int = 0
    classes: int = 0


class Retention:
    """The regular cleanup of expired data.

    Args:
        sleep: Waits for a number of seconds, and lets other tasks run.
        wall_ms: Returns the time of day in ms since 1970.
    """

    def __init__(
        self,
        settings: ServerSettings,
        logs: SqlLogStore,
        store: SqlClassStore,
        rooms: Rooms,
        classes: Classes,
        sleep: Callable[[float], object],
        wall_ms: Callable[[], int] = lambda: time.time_ns() // 1_000_000,
    ) -> None:
        self._settings = settings
        self._logs = logs
        self._store = store
        self._rooms = rooms
        self._classes = classes
        self._wall_ms = wall_ms
        self._sleep = sleep

    def for_ever(self) -> None:
        """Clean up every hour."""
        while True:
            try:
                swept = self.sweep()
            except Refused as failed:
                _log.warning("cannot delete expired rooms, recordings, and classes, will try again: %s", failed)
            else:
                # Log only the counts: anyone who has a room's ID can open it.
                if swept != Swept():
                    _log.info(
                        "deleted after their retention period: %d rooms, %d recordings, %d classes",
                        swept.rooms,
                        swept.runs,
                        swept.classes,
                    )
            self._sleep(SWEEP_EVERY_S)

    def sweep(self) -> Swept:
        """Delete expired data in small batches. Skip what's in memory. Raises Refused."""
        settings, rooms = self._settings, partial(self._logs.unused, is_recording=False)
        recordings = partial(self._logs.unused, is_recording=True)
        # Rooms without a snapshot can be loaded from their logs.
        self._delete(KEEP_SNAPSHOTS_DAYS, self._logs.old_snapshots, self._delete_snapshots, SNAPSHOTS_AT_ONCE)
        return Swept(
            rooms=self._delete(settings.keep_rooms_days, rooms, self._delete_rooms, ROOMS_AT_ONCE),
            runs=self._delete(settings.keep_runs_days, recordings, self._delete_rooms, ROOMS_AT_ONCE),
            classes=self._delete(settings.keep_classes_days, self._store.unused_classes, self._delete_classes, 1),
        )

    def _delete_snapshots(self, room_ids: list[str]) -> int:
        self._logs.drop_snapshots(room_ids)
        return len(room_ids)

    def _delete_rooms(self, room_ids: list[str]) -> int:
        # Someone may have opened the room in the meantime, here or in another process.
        unused = [room for room in room_ids if not self._rooms.is_loaded(room) and self._logs.owner_of(room) is None]
        self._logs.delete_rooms(unused)
        return len(unused)

    def _delete_classes(self, class_ids: list[str]) -> int:
        unused = [class_id for class_id in class_ids if not self._classes.is_loaded(class_id)]
        for class_id in unused:
            self._classes.delete(class_id)
        return len(unused)

    def _delete(
        self, days: int, expired: Callable[[int], list[str]], delete: Callable[[list[str]], int], size: int
    ) -> int:
        """Delete what no one has used for this many days, or nothing if it's 0. Return how much was deleted."""
        before_ms = self._wall_ms() - days * DAY_MS
        deleted, is_done = 0, days == 0
        while not is_done:
            with self._rooms.lock:
                # Limit the list, so that it's still current when the last batch is deleted.
                due = expired(before_ms)[: size * BATCHES]
            is_done = True
            for start in range(0, len(due), size):
                with self._rooms.lock:
                    count = delete(due[start : start + size])
                deleted, is_done = deleted + count, is_done and not count
                self._sleep(BETWEEN_S)
        return deleted
