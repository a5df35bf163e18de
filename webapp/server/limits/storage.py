"""Limits for writes to the database."""

import math
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

from sqlalchemy import event

from engine.model.outcomes import Refused
from webapp.server.limits.scheduling import current_allowance, visitor
from webapp.store.database import Database
from webapp.store.log_store import DiskFull

# Rows in these tables are new things. All others belong to something that exists.
CREATED = frozenset({"rooms", "classes"})

# Only a part of the reserve is for commands. The rest is needed to delete data.
FOR_DELETING = 0.1


class StorageLimits:
    """The limits for a database. Every insert is checked here, so new tables can't be forgotten.

    Args:
        count: Counts the bytes that an address writes, with their ``storage_allowance``. Raises Refused.
        reserve_bytes: If less disk space is free, nothing new is created. PostgreSQL's disk isn't visible from here.
    """

    def __init__(self, database: Database, count: Callable[[str, int, str], None], reserve_bytes: int) -> None:
        self._folder = Path(database.url.database or "").parent if database.is_sqlite else None
        self._count = count
        self._reserve_bytes = reserve_bytes
        event.listen(database.engine, "before_cursor_execute", self._check_insert)

    def free_bytes(self) -> float:
        """Return the free disk space, or NaN if it isn't known."""
        if self._folder is None:
            return math.nan
        return shutil.disk_usage(self._folder).free

    def _check_insert(self, _connection: Any, cursor: Any, _sql: str, values: Any, context: Any, _many: bool) -> None:
        if context is None or not context.isinsert:
            return
        self._check_disk(cursor, context.compiled.statement.table.name)
        # Background tasks have no visitor.
        if (sender := visitor.get()) is not None:
            self._count(sender.address, size(values), current_allowance.get())

    def _check_disk(self, cursor: Any, table: str) -> None:
        """Raise DiskFull if there's no space for any row, or Refused("disk_low") if there's none for new things."""
        free_bytes = self.free_bytes()
        if math.isnan(free_bytes) or free_bytes >= self._reserve_bytes:
            return
        if free_bytes < FOR_DELETING * self._reserve_bytes:
            raise DiskFull("the disk is full")

        # SQLite reuses the pages of deleted rows.
        (free_pages,) = cursor.connection.execute("PRAGMA freelist_count").fetchone()
        (page_bytes,) = cursor.connection.execute("PRAGMA page_size").fetchone()
        if table in CREATED and free_bytes + free_pages * page_bytes < self._reserve_bytes:
            raise Refused("disk_low")


def size(values: Any) -> int:
    """Return about how many bytes the values of one or many rows need."""
    rows = values if isinstance(values, list) else [values]
    total = 0
    for row in rows:
        row_values = row.values() if isinstance(row, dict) else row
        total += sum(_size(value) for value in row_values)
    return total


def _size(value: object) -> int:
    if isinstance(value, str):
        return len(value) if value.isascii() else len(value.encode())
    return len(value) if isinstance(value, bytes) else 8
