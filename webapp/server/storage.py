"""Limit what's stored: how much one address can write, and how much disk space must stay free.

Every insert into the database is checked here, so new tables can't be forgotten.
"""

import math
import os
from collections.abc import Callable
from contextvars import ContextVar
from pathlib import Path
from typing import Any

from sqlalchemy import event

from engine.outcomes import Refused
from webapp.store.database import Database
from webapp.store.log_store import DiskFull

# The IP address whose request is being answered. Background tasks have none.
writer: ContextVar[str | None] = ContextVar("writer", default=None)

# Rows in these tables are new things, or caches. All others belong to something that exists.
CREATED = frozenset({"rooms", "classes", "class_replays", "snapshots"})

# Only a part of the reserve is for commands. The rest is needed to delete data.
FOR_DELETING = 0.1


class StorageLimits:
    """The limits for a database.

    Args:
        count: Counts the bytes that an address writes. Raises Refused if there are too many.
        reserve_bytes: If less disk space is free, nothing new is created. PostgreSQL's disk isn't visible from here.
    """

    def __init__(self, database: Database, count: Callable[[str, int], None], reserve_bytes: int) -> None:
        self._folder = Path(database.url.database or "").parent if database.is_sqlite else None
        self._count = count
        self._reserve_bytes = reserve_bytes
        event.listen(database.engine, "before_cursor_execute", self._before)

    @property
    def free_bytes(self) -> float:
        """The free disk space, or NaN if it isn't known."""
        if self._folder is None:
            return math.nan
        disk = os.statvfs(self._folder)
        return disk.f_bavail * disk.f_frsize

    def _before(self, _connection: Any, cursor: Any, _sql: str, values: Any, context: Any, _many: bool) -> None:
        if context is None or not context.isinsert:
            return
        self._check_disk(cursor, context.compiled.statement.table.name)
        if (address := writer.get()) is not None:
            self._count(address, size(values))

    def _check_disk(self, cursor: Any, table: str) -> None:
        # Comparisons with NaN are false.
        if not (free_bytes := self.free_bytes) < self._reserve_bytes:
            return
        if free_bytes < FOR_DELETING * self._reserve_bytes:
            raise DiskFull("the disk is full")
        # SQLite reuses the pages of deleted rows.
        [(pages,), (page_bytes,)] = (
            cursor.connection.execute(f"PRAGMA {name}").fetchone() for name in ("freelist_count", "page_size")
        )
        if table in CREATED and free_bytes + pages * page_bytes < self._reserve_bytes:
            raise Refused("disk_low")


def size(values: Any) -> int:
    """Return about how many bytes the values of one or many rows need."""
    rows = values if isinstance(values, list) else [values]
    return sum(_size(value) for row in rows for value in (row.values() if isinstance(row, dict) else row))


def _size(value: object) -> int:
    if isinstance(value, str):
        return len(value) if value.isascii() else len(value.encode())
    return len(value) if isinstance(value, bytes) else 8
