"""Limit what visitors store, and keep the last part of the disk, the *reserve*, for classes in progress.

Without a class, a visitor can only store rooms. What else a class stores has its limits in ``webapp.classroom``.
"""

import math
import shutil
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from sqlalchemy import event, text

from engine.model.outcomes import Refused
from webapp.server.limits.usage import visitor
from webapp.store.database import Database
from webapp.store.log_store import DiskFull

# This fraction of the reserve always stays free, because deleting data needs space, too.
FOR_DELETING = 0.1
# A class's rooms can be large, so they may only use this fraction of the reserve. The rest is for votes and hand-ins.
FOR_ROOMS = 0.5

# SQLite reuses the pages of deleted rows.
_REUSABLE_BYTES = text("SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size")


class StorageLimits:
    """The limits for a database. Its methods need the database's lock.

    Args:
        count: Counts bytes for a realm, or else for an address. Raises Refused.
        reserve_bytes: The disk space that only classes in progress can use. PostgreSQL's disk isn't visible from here.
    """

    def __init__(self, database: Database, count: Callable[[str, str | None, int], None], reserve_bytes: int) -> None:
        self._database = database
        self._folder = Path(database.url.database or "").parent if database.is_sqlite else None
        self._count = count
        self._reserve_bytes = reserve_bytes
        # For every insert, so that a new table can't be forgotten.
        event.listen(database.engine, "before_cursor_execute", self._check_insert)

    def free_bytes(self) -> float:
        """Return the free disk space, or NaN if it isn't known."""
        # If the folder is gone, the database says so.
        with suppress(OSError):
            if self._folder is not None:
                return shutil.disk_usage(self._folder).free
        return math.nan

    def needs_reserve(self, size: int = 0) -> bool:
        """Return True if only the reserve has room for this many more bytes."""
        missing_bytes = self._reserve_bytes + size - self.free_bytes()
        return missing_bytes > 0 and missing_bytes > self._database.fetch_value(_REUSABLE_BYTES)

    def spare_reserve(self, size: int) -> None:
        """Refuse data that isn't urgent, such as a chapter, if it would need the reserve.

        Raises:
            Refused: disk_low or disk_full.
        """
        if self.needs_reserve(size):
            self._check_full()
            raise Refused("disk_low")

    def admit_to_room(self, realm: str | None, size: int) -> None:
        """Count the bytes of a new room or of a command. Only a realm's rooms can use a part of the reserve.

        Raises:
            Refused: Like ``spare_reserve`` and ``count``.
        """
        sender = visitor.get()
        # The server's own commands only pause or slow down a room.
        if sender is None:
            return
        if realm is None:
            self.spare_reserve(size)
        elif self.needs_reserve(size - int(FOR_ROOMS * self._reserve_bytes)):
            raise DiskFull("the rest of the disk is for votes and hand-ins")
        # A student's homework is in rooms outside of their class, but counts for it anyway.
        self._count(sender.address, realm or sender.realm, size)

    def _check_insert(self, _connection: Any, _cursor: Any, _sql: str, _values: Any, context: Any, _many: bool) -> None:
        if context is not None and context.isinsert:
            self._check_full()

    def _check_full(self) -> None:
        if self.free_bytes() < FOR_DELETING * self._reserve_bytes:
            raise DiskFull("the disk is full")
