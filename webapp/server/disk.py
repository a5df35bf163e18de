"""Wait for the disk outside the event loop, and only once for everyone who's waiting.

A commit survives a crash of the server immediately, but a power failure only after a sync. PostgreSQL syncs each commit
itself, so there's nothing to do for it.
"""

import threading
import time
from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from typing import Any

from webapp.store.database import Database, Offload
from webapp.store.log_store import StoreFailed

# For the changes that no one waits for, such as votes, and the commands in a sandbox.
SYNC_EVERY_S = 1.0

# The server can't know what other processes have deleted, so it also empties the write-ahead log this often.
ERASE_EVERY_S = 60.0


class Disk:
    """The disk of a database, whose commits no longer wait for it.

    Args:
        lock: Guards the database.
        monitor: Wraps a function that may raise StoreFailed.
    """

    def __init__(
        self, database: Database, offload: Offload, lock: AbstractContextManager[object], monitor: Callable[[Any], Any]
    ) -> None:
        database.defer_syncs(offload)
        self._database = database
        self._lock = lock
        self._sync = monitor(database.sync)
        self._syncing = threading.Lock()
        # The last server may have been killed before its sync, and a page may ask for that receipt again.
        self._synced_changes = -1
        self._erase_at_s = 0.0
        self._is_stopped = False

    def wait(self) -> None:
        """Return once everything that's stored is on the disk. Call it without the lock. Raises StoreFailed."""
        needed = self._database.changes
        if self._synced_changes >= needed:
            return
        with self._syncing:
            # Everyone who came during the last sync has waited here. The first of them syncs for all.
            if self._synced_changes < needed:
                included = self._database.changes
                self._sync()
                self._synced_changes = included

    def erase_if_due(self) -> None:
        """Remove deleted data that's still in the files, for example because of a backup. Raises StoreFailed."""
        if self._database.has_deleted_data or time.monotonic() >= self._erase_at_s:
            self._erase_at_s = time.monotonic() + ERASE_EVERY_S
            self._database.prepare_to_erase()
            with self._lock:
                self._database.erase_deleted()

    def sync_forever(self, sleep: Callable[[float], object]) -> None:
        while True:
            sleep(SYNC_EVERY_S)
            if self._is_stopped:
                return
            # The next round tries again.
            with suppress(StoreFailed):
                self.wait()
            with suppress(StoreFailed):
                self.erase_if_due()

    def stop(self) -> None:
        """End ``sync_forever``, and let a sync finish. Otherwise, closing the database would look like a failure."""
        with self._syncing:
            self._is_stopped = True
