"""Back up the whole database as lines of JSON, and restore it.

The format is the same for SQLite and PostgreSQL, so a backup can also move a site from one to the other.

The first line is a ``BackupHeader``. Then each table has a ``TableHeader``, and a list for each row. Bytes are base64.
The last line counts the rows. If it's missing, the file is incomplete.
"""

import base64
from collections.abc import Iterable, Iterator
from contextlib import closing, suppress
from datetime import UTC, datetime
from itertools import islice
from typing import Any

import msgspec
from msgspec import Struct
from sqlalchemy import Connection, LargeBinary, Table, bindparam, delete, insert, select, update

from webapp.store.database import BATCH, Database, read_in_batches
from webapp.store.log_store import StoreFailed
from webapp.store.schema import REVISION, TABLES, revision_of, upgrade
from webapp.store.tables import BACKED_UP, SafeText, accounts, classes, rooms

FORMAT = 1


class BackupHeader(Struct, frozen=True):
    """The first line. ``schema`` is the revision of the tables. Other versions may have other fields."""

    quorumscope_backup: int
    schema: str
    created_at: str = ""


class TableHeader(Struct, frozen=True, forbid_unknown_fields=True):
    """The beginning of a table. Its rows follow."""

    table: str
    columns: list[str]


class BackupEnd(Struct, frozen=True, forbid_unknown_fields=True):
    """The last line: how many rows each table has."""

    rows: dict[str, int]


class BackupError(Exception):
    """The file isn't a complete backup. The message says in which line the problem is."""


class NotEmpty(Exception):
    """The site already has rooms, classes, or accounts."""


def write_backup(database: Database, counts: dict[str, int] | None = None) -> Iterator[bytes]:
    """Yield the lines of a backup, and put the number of each table's rows into ``counts``. Raises StoreFailed."""
    try:
        yield from _backup_lines(database, {} if counts is None else counts)
    finally:
        # What others have deleted in the meantime had to stay in the files, because the backup needed it.
        with suppress(StoreFailed):
            database.erase_deleted()


def _backup_lines(database: Database, counts: dict[str, int]) -> Iterator[bytes]:
    # Read the whole database in a single state, whatever others write in the meantime.
    begin = "BEGIN" if database.is_sqlite else "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY"
    with closing(Database(database.url, long_timeouts=True)) as slow, slow.transaction(begin) as connection:
        # Until a server has upgraded the database, the version before can restore the backup, too.
        revision = revision_of(connection)
        yield _line(BackupHeader(FORMAT, revision, datetime.now(UTC).strftime("%Y-%m-%d %H:%M:%S")))
        for table in TABLES[revision]:
            name = str(table.name)
            columns = [str(column.name) for column in table.columns]
            yield _line(TableHeader(name, columns))
            counts[name] = 0
            rows = read_in_batches(lambda query: connection.execute(query).all(), select(table), *table.primary_key)
            for row in rows:
                counts[name] += 1
                # The owner is a running process, so it means nothing in a restored database.
                yield _line([None if column == "owner" else value for column, value in zip(columns, row, strict=True)])
        yield _line(BackupEnd(counts))


def _line(value: Any) -> bytes:
    return msgspec.json.encode(value) + b"\n"


def read_backup(database: Database, lines: Iterable[bytes]) -> dict[str, int]:
    """Restore a backup, all or nothing, and return how many rows each table has.

    Raises BackupError, NotEmpty, or StoreFailed.
    """
    reader = _BackupReader(lines)
    header = reader.next(BackupHeader, "not the header of a backup")
    if header.quorumscope_backup != FORMAT:
        raise reader.error(f"backup format {header.quorumscope_backup} is not supported, only format {FORMAT}")
    if header.schema not in TABLES:
        raise reader.error(f"the backup has schema {header.schema}, but this version needs {REVISION}")
    with closing(Database(database.url, long_timeouts=True)) as slow, slow.transaction() as connection:
        upgrade(connection)
        if not slow.is_sqlite:
            # Other writers have to wait, or their rows are seen below.
            tables = ", ".join(table.name for table in BACKED_UP)
            connection.exec_driver_sql(f"LOCK TABLE {tables} IN EXCLUSIVE MODE")
        if any(connection.execute(select(table).limit(1)).first() for table in (rooms, classes, accounts)):
            raise NotEmpty
        # A server that has been started here has already created its secrets.
        for table in reversed(BACKED_UP):
            connection.execute(delete(table))
        return _restore(connection, reader, TABLES[header.schema])


def _restore(connection: Connection, reader: _BackupReader, tables: Iterable[Table]) -> dict[str, int]:
    """Read all tables into the database, and compare their sizes with the last line. Return those sizes."""
    counts: dict[str, int] = {}
    for table in tables:
        header = reader.next(TableHeader, f"expected the table {table.name}")
        if (header.table, header.columns) != (table.name, [column.name for column in table.columns]):
            raise reader.error(f"expected the table {table.name} with its columns")
        counts[header.table] = _insert_rows(connection, table, _rows(reader, table))
    end = reader.next(BackupEnd, "expected the last line, with the number of rows")
    if end.rows != counts:
        raise reader.error(f"expected {end.rows} rows, but found {counts}")
    if reader.next_line:
        raise reader.error("there is more data after the last line")
    return counts


def _insert_rows(connection: Connection, table: Table, rows: Iterator[dict[str, Any]]) -> int:
    """Insert a table's rows in batches, and return their number."""
    count = 0
    parents: list[dict[str, str]] = []
    while batch := list(islice(rows, BATCH)):
        if table is rooms:
            # A branch may come before its parent, so set the parents at the end.
            parents += [{"id_": row["id"], "parent_": row["parent"]} for row in batch if row["parent"] is not None]
            batch = [row | {"parent": None} for row in batch]
        connection.execute(insert(table), batch)
        count += len(batch)
    if parents:
        set_parent = update(rooms).where(rooms.c.id == bindparam("id_")).values(parent=bindparam("parent_"))
        connection.execute(set_parent, parents)
    return count


def _rows(reader: _BackupReader, table: Table) -> Iterator[dict[str, Any]]:
    """Read the rows of a table, up to the header of the next one."""
    columns = list(table.columns)
    while reader.next_line.startswith(b"["):
        row = reader.next(list[Any], "not a row")
        if len(row) != len(columns):
            raise reader.error(f"{len(row)} values, but {table.name} has {len(columns)} columns")
        yield {column.name: _decode(value, column, reader) for column, value in zip(columns, row, strict=True)}


def _decode(value: Any, column: Any, reader: _BackupReader) -> Any:
    """Return a value from the file as its column stores it. Raises BackupError if it has another type."""
    if value is None and column.nullable:
        return None
    if isinstance(column.type, LargeBinary):
        try:
            return base64.b64decode(value, validate=True)
        except TypeError, ValueError:
            raise reader.error(f"{column.name} must be base64") from None
    if isinstance(column.type, SafeText):
        if not isinstance(value, str):
            raise reader.error(f"{column.name} must be text")
    elif type(value) is not int or not -(2**63) <= value < 2**63:
        raise reader.error(f"{column.name} must be a whole number of 64 bits")
    return value


class _BackupReader:
    """The lines of a backup. ``next_line`` is the next one, or empty at the end."""

    def __init__(self, lines: Iterable[bytes]) -> None:
        self._lines = iter(lines)
        self._number = 0
        self.next_line = self._read()

    def error(self, reason: str) -> BackupError:
        return BackupError(f"line {self._number}: {reason}")

    def _read(self) -> bytes:
        try:
            return next(self._lines, b"")
        except (OSError, EOFError) as error:
            # From gzip, if it can't read the file or the file is incomplete.
            raise BackupError(f"line {self._number + 1}: the file cannot be read: {error}") from None

    def next(self, kind: type[Any], problem: str) -> Any:
        """Read the next line, which must be of this type."""
        self._number += 1
        if not self.next_line:
            raise self.error("the file is incomplete")
        try:
            value = msgspec.json.decode(self.next_line, type=kind)
        except (msgspec.DecodeError, RecursionError) as error:
            raise self.error(f"{problem}: {error}") from None
        self.next_line = self._read()
        return value
