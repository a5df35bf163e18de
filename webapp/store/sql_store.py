"""Store rooms, classes, and their logs in SQLite or PostgreSQL.

The *owner* of a room or class is the process that has loaded it. Only the owner can append to its log. An entry's *seq*
is its position in the log, from 1. A ``step`` surrounds each short part of long work, so that others can run after it.
"""

import itertools
import secrets
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import nullcontext, suppress
from datetime import UTC, datetime
from functools import partial
from typing import Any, TypeAlias

from msgspec import Struct, structs, to_builtins
from sqlalchemy import Connection, bindparam, case, cast, delete, func, insert, inspect, or_, select, update
from sqlalchemy.exc import IntegrityError
from sqlalchemy.schema import Column, MetaData, Table
from sqlalchemy.sql import ColumnElement, FromClause, Insert, Select
from sqlalchemy.types import BigInteger

from engine.model.units import Us
from webapp.store import tables
from webapp.store.database import BATCH, ConnectionBroke, Database, read_in_batches
from webapp.store.log_store import (
    DELETED,
    ENTRY_BYTES,
    ClassEntry,
    ClassRow,
    CodeTaken,
    DiskFull,
    Entry,
    RoomInfo,
    RoomRow,
    SeqTaken,
    Step,
    StoreFailed,
)
from webapp.store.pictures import add_pictures, drop_pictures, picture_bytes, picture_digests
from webapp.store.rows import struct_of
from webapp.store.tables import (
    SafeText,
    class_log,
    class_replays,
    classes,
    log,
    platform_classes,
    replaced_codes,
    rooms,
)

# How often a process marks its rooms and classes as used. If an owner hasn't done that for a day, it no longer exists.
_USED_EVERY_MS = 3_600_000
_OWNER_GONE_MS = 24 * _USED_EVERY_MS
# Opening something marks it as used, too, unless that has happened less than this long ago.
_OPENED_EVERY_MS = 60_000

# Deleting this many rooms with this many entries each takes a few milliseconds.
_ROOMS_AT_ONCE = 25
_SHORT_LOG = 50
_PICTURES_AT_ONCE = 10

# One saved chapter can be this large.
_CHARACTERS_AT_ONCE = 1_000_000
_REWRITES_AT_ONCE = 100

_Query: TypeAlias = Select[*tuple[Any, ...]]

_LAST_US = select(log.c.at_us).where(log.c.room == rooms.c.id).order_by(log.c.seq.desc()).limit(1).scalar_subquery()
_LENGTH = select(func.coalesce(func.max(log.c.seq), 0)).where(log.c.room == rooms.c.id).scalar_subquery()

# The fields of a room, and the time of its last log entry.
_ROOM = select(*(rooms.c[field] for field in RoomRow.__struct_encode_fields__), _LAST_US.label("last_us"))
_ENTRY_COUNT = _LENGTH.label("entries")

_CLASS = select(*(classes.c[field] for field in ClassRow.__struct_fields__))
_ENTRIES: _Query = select(*(log.c[field] for field in Entry.__struct_fields__)).order_by(log.c.seq)
_CLASS_LOG: _Query = select(*(class_log.c[field] for field in ClassEntry.__struct_fields__)).order_by(class_log.c.seq)


def _is_own(table: Table) -> ColumnElement[bool]:
    """Select the room or class ``id_``, if its owner is ``me``."""
    return (table.c.id == bindparam("id_", type_=SafeText)) & (table.c.owner == bindparam("me", type_=SafeText))


def _append_statement(owned: Table, column: Column[str], fields: Sequence[str]) -> Insert:
    """Return the statement that appends to the log of a room or class. Its ID is in this ``column`` of the log.

    It's a single statement, so that nothing can come between the check of seq and owner and the insert. In PostgreSQL,
    it locks the owned row. So a process that claims that row waits, and then reads the new entry, too.
    """
    entries = column.table
    length = select(func.coalesce(func.max(entries.c.seq), 0)).where(column == owned.c.id).scalar_subquery()
    is_next = bindparam("seq_", type_=BigInteger) == 1 + length
    values = [bindparam(f"{field}_", type_=entries.c[field].type) for field in fields]
    new_entry = select(owned.c.id, *values).where(_is_own(owned), is_next).with_for_update(of=owned, key_share=True)
    return insert(entries).from_select([column.name, *fields], new_entry)


def _batch_length(class_id: str, after: int, count: int) -> ColumnElement[int]:
    """Count the entries of a batch. It ends with the one that takes the total of their sizes over the limit.

    It goes from one entry to the next, because a window function would read all ``count`` of them to get their sizes.
    """
    first = select(cast(after + 1, BigInteger).label("seq"), cast(0, BigInteger).label("size_before"))
    batch = first.cte("batch", recursive=True, nesting=True)
    is_latest = (class_log.c["class"] == class_id) & (class_log.c.seq == batch.c.seq)
    # With a join, SQLite may go through the whole log before this entry to find it.
    latest_size = select(func.length(class_log.c.event)).where(is_latest).correlate(batch).scalar_subquery()
    total_size = batch.c.size_before + latest_size
    has_room = (batch.c.seq < after + count) & (total_size < _CHARACTERS_AT_ONCE)
    following = select(batch.c.seq + 1, total_size).where(has_room)
    return select(func.count()).select_from(batch.union_all(following)).scalar_subquery()


# These run often, so SQLAlchemy prepares them only once.
_ROOM_BY_ID = _ROOM.add_columns(rooms.c.used_ms).where(rooms.c.id == bindparam("id_", type_=SafeText))
_APPEND = _append_statement(rooms, log.c.room, Entry.__struct_fields__)
_APPEND_TO_CLASS = _append_statement(classes, class_log.c["class"], ClassEntry.__struct_fields__)
_CLOCK = bindparam("clock_us_", type_=BigInteger)
_LATER_CLOCK = case((rooms.c.clock_us < _CLOCK, _CLOCK), else_=rooms.c.clock_us)
_SAVE_CLOCK = (
    update(rooms).where(_is_own(rooms)).values(clock_us=_LATER_CLOCK, used_ms=bindparam("now_ms", type_=BigInteger))
)


class SqlOwnership:
    """An OwnerStore for the rows of ``table``. ``clock_ns`` returns ns since 1970."""

    def __init__(self, table: Table, database: Database, owner: str, clock_ns: Callable[[], int]) -> None:
        self.table = table
        self.database = database
        self.owner = owner
        self.clock_ns = clock_ns
        self._use_again_ms = self.now_ms() + _USED_EVERY_MS

    def now_ms(self) -> int:
        return self.clock_ns() // 1_000_000

    def created_at(self) -> str:
        return datetime.fromtimestamp(self.clock_ns() // 1_000_000_000, UTC).strftime("%Y-%m-%d %H:%M:%S")

    def _timestamps(self) -> dict[str, Any]:
        return {"created_at": self.created_at(), "created_ns": self.clock_ns(), "used_ms": self.now_ms()}

    def claim(self, name: str) -> bool:
        claim = update(self.table).where(self.table.c.id == name).values(owner=self.owner, used_ms=self.now_ms())
        return self.database.execute(claim) == 1

    def release(self, names: Iterable[str]) -> None:
        for ids in _batches(names):
            is_owned_here = self.table.c.id.in_(ids) & (self.table.c.owner == self.owner)
            self.database.execute(update(self.table).where(is_owned_here).values(owner=None, used_ms=self.now_ms()))

    def lost(self, names: Iterable[str]) -> set[str]:
        """Return the logs that this process no longer owns. Once an hour, also mark its own as used."""
        is_owned_here = self.table.c.owner == self.owner
        now_ms = self.now_ms()
        if now_ms >= self._use_again_ms:
            self.database.execute(update(self.table).where(is_owned_here).values(used_ms=now_ms))
            self._use_again_ms = now_ms + _USED_EVERY_MS
        lost = set(names)
        for ids in _batches(lost):
            still_owned = select(self.table.c.id).where(self.table.c.id.in_(ids), is_owned_here)
            lost -= set(self.database.fetch_column(still_owned))
        return lost

    def mark_used(self, name: str) -> None:
        """Start the retention period again. If that fails, for example on a full disk, it can still be opened."""
        now_ms = self.now_ms()
        is_due = (self.table.c.id == name) & (self.table.c.used_ms < now_ms - _OPENED_EVERY_MS)
        with suppress(StoreFailed):
            self.database.execute(update(self.table).where(is_due).values(used_ms=now_ms))

    def owner_of(self, name: str) -> str | None:
        return self.database.fetch_value(select(self.table.c.owner).where(self.table.c.id == name))

    def _try_append(self, connection: Connection, statement: Insert, name: str, entry: Entry | ClassEntry) -> bool:
        """Run an ``_append_statement``. Return False if the seq isn't the next one, or the log has another owner."""
        fields = {f"{field}_": value for field, value in structs.asdict(entry).items()}
        fields |= {"id_": name, "me": self.owner}
        try:
            return connection.execute(statement, fields).rowcount == 1
        except IntegrityError:
            # Another process stored an entry with the same seq at the same moment.
            return False


class SqlLogStore(SqlOwnership):
    """A LogStore. The rooms' lock ensures that one thread at a time uses it."""

    def __init__(self, database: Database, clock_ns: Callable[[], int] = time.time_ns) -> None:
        super().__init__(rooms, database, secrets.token_urlsafe(12), clock_ns)

    def create(self, room: RoomRow, entries: Iterable[Entry] = (), *, claim: bool = False) -> None:
        fields = {"root": room.tree_id, "is_recording": int(room.is_recording), "owner": self.owner if claim else None}
        with self.database.transaction() as connection:
            connection.execute(insert(rooms), to_builtins(room) | fields | self._timestamps())
            if rows := [{"room": room.id} | structs.asdict(entry) for entry in entries]:
                connection.execute(insert(log), rows)

    def extend(self, room_id: str, entries: Iterable[Entry]) -> None:
        with self.database.transaction() as connection:
            connection.execute(insert(log), [{"room": room_id} | structs.asdict(entry) for entry in entries])

    def discard(self, room_id: str) -> None:
        with self.database.transaction() as connection:
            _drop_rooms(connection, [room_id])

    def room(self, room_id: str) -> RoomRow | None:
        """Return a room or a recording. Every way to open one needs this, so it counts as use."""
        with self.database.connect() as connection:
            row = connection.execute(_ROOM_BY_ID, {"id_": room_id}).first()
        if row is None:
            return None
        if row.used_ms < self.now_ms() - _OPENED_EVERY_MS:
            self.mark_used(room_id)
        return _room_of(row)

    def branch_tree(self, root: str) -> list[tuple[RoomRow, int]]:
        of_tree = _ROOM.add_columns(_ENTRY_COUNT).where(rooms.c.root == root).order_by(rooms.c.created_ns, rooms.c.id)
        return [(_room_of(row), row.entries) for row in self.database.fetch_all(of_tree)]

    def rename(self, room_id: str, name: str) -> None:
        self.database.execute(update(rooms).where(rooms.c.id == room_id).values(name=name))

    def entries(self, room_id: str, after_seq: int = 0, limit: int | None = None) -> list[Entry]:
        page = _ENTRIES.where(log.c.room == room_id, log.c.seq > after_seq).limit(limit)
        return [Entry(*row) for row in self.database.fetch_all(page)]

    def append(self, room_id: str, entry: Entry) -> None:
        """Append an entry. Raises SeqTaken if its seq isn't the next one, or if another process owns the room."""
        try:
            with self.database.connect() as connection:
                if self._try_append(connection, _APPEND, room_id, entry):
                    return
        except ConnectionBroke:
            # The entry may have been stored or not, so look for it.
            if entry in self.entries(room_id):
                return
            raise
        raise SeqTaken(f"seq {entry.seq} of room {room_id} is not the next one, or the room is another's")

    def mark_clocks(self, clocks: Mapping[str, Us]) -> None:
        """Save the virtual times of the rooms that this process owns. A saved time never goes back."""
        if not clocks:
            return
        now_ms = self.now_ms()
        parameters = [
            {"id_": room_id, "clock_us_": clock_us, "me": self.owner, "now_ms": now_ms}
            for room_id, clock_us in sorted(clocks.items())
        ]
        with self.database.transaction() as connection:
            connection.execute(_SAVE_CLOCK, parameters)

    def all_rooms(self) -> Iterator[RoomInfo]:
        """Yield all rooms and recordings, the oldest first."""
        infos = _ROOM.add_columns(rooms.c.created_at, rooms.c.used_ms, _ENTRY_COUNT, rooms.c.owner, rooms.c.created_ns)
        for row in read_in_batches(self.database.fetch_all, infos, rooms.c.created_ns, rooms.c.id):
            yield RoomInfo(_room_of(row), row.created_at, row.used_ms, row.entries, row.owner)

    def count_other_engines(self, version: int) -> int:
        """Return how many rooms and recordings aren't from this engine version."""
        return self.database.fetch_value(select(func.count()).where(rooms.c.engine_version != version))

    def delete_rooms(self, room_ids: Iterable[str]) -> None:
        """Delete rooms and their logs permanently. Their branches stay, as roots of their own trees."""
        with self.database.transaction() as connection:
            for ids in _batches(room_ids):
                _drop_rooms(connection, ids)
        self.database.erase_deleted()

    def rewrite(
        self, room_id: str, change: Callable[[Entry], Entry], rename: Callable[[str], str], step: Step = nullcontext
    ) -> None:
        """Change the entries of a room's log and the room's name, for example to erase data.

        If something has changed, no process owns the room afterwards.
        """
        is_this_room = rooms.c.id == room_id
        for after_seq in itertools.count(0, _REWRITES_AT_ONCE):
            batch = _ENTRIES.where(log.c.room == room_id, log.c.seq > after_seq).limit(_REWRITES_AT_ONCE)
            with step(), self.database.transaction() as connection:
                name = connection.execute(select(rooms.c.name).where(is_this_room).with_for_update()).scalar()
                new_name = rename(name) if name and after_seq == 0 else name
                entries = [Entry(*row) for row in connection.execute(batch)]
                changed = [change(entry) for entry in entries]
                if (changed, new_name) != (entries, name):
                    connection.execute(update(rooms).where(is_this_room).values(owner=None, name=new_name))
                    _erase_leftovers(connection, [room_id])
                    _replace_entries(connection, log.c.room, room_id, entries, changed)
            if len(entries) < _REWRITES_AT_ONCE:
                return

    def unused(self, before_ms: int, among: Sequence[str] | None = None, *, is_recording: bool) -> list[str]:
        """Return the unused rooms, or recordings, that belong to no class: all of them, or those ``among`` these.

        A whole branch tree is in use if one of its rooms was opened since ``before_ms``, or is loaded by a process.
        """
        relatives = rooms.alias()
        used_relatives = select(relatives.c.id).where(
            relatives.c.root == rooms.c.root, _in_use(relatives, before_ms, self.now_ms())
        )
        unused = select(rooms.c.id).where(
            rooms.c.class_id.is_(None), rooms.c.is_recording == int(is_recording), ~used_relatives.exists()
        )
        if among is not None:
            unused = unused.where(rooms.c.id.in_(among))
        return self.database.fetch_column(unused.order_by(rooms.c.created_ns, rooms.c.id))

    def check(self) -> None:
        name = f"check {self.owner}"
        with self.database.transaction() as connection:
            # A short value could still fit into the last page.
            connection.execute(insert(tables.secrets), {"name": name, "secret": secrets.token_bytes(10_000)})
            connection.execute(delete(tables.secrets).where(tables.secrets.c.name == name))

    def close(self) -> None:
        self.database.close()


class Extent(Struct, frozen=True):
    """When a class had its last event (ms since 1970), its rooms and recordings, and about its size."""

    last_ms: int
    rooms: int
    runs: int
    stored_bytes: int


class SqlClassStore(SqlOwnership):
    """A store of classes. All changes are committed when a method returns, or else it raises StoreFailed.

    The rooms' lock ensures that only one thread at a time uses it or ``logs``.
    """

    def __init__(self, logs: SqlLogStore) -> None:
        super().__init__(classes, logs.database, logs.owner, logs.clock_ns)

    def secret(self, name: str) -> bytes:
        """Return 32 random bytes. They are created on the first request, and stay the same."""
        stored = select(tables.secrets.c.secret).where(tables.secrets.c.name == name)
        with self.database.connect() as connection:
            if connection.execute(stored).first() is None:
                # Another process may insert it first.
                with suppress(IntegrityError):
                    connection.execute(insert(tables.secrets), {"name": name, "secret": secrets.token_bytes(32)})
            return connection.execute(stored).scalar_one()

    def create_class(self, row: ClassRow) -> None:
        """Store a new class. Raises CodeTaken."""
        with self.database.connect() as connection:
            try:
                connection.execute(insert(classes), structs.asdict(row) | self._timestamps())
            except IntegrityError:
                raise CodeTaken(row.code) from None

    def class_row(self, class_id: str) -> ClassRow | None:
        return self._class(classes.c.id == class_id)

    def class_by_code(self, code: str) -> ClassRow | None:
        return self._class(classes.c.code == code)

    def _class(self, condition: ColumnElement[bool]) -> ClassRow | None:
        rows = self.database.fetch_all(_CLASS.where(condition))
        return ClassRow(*rows[0]) if rows else None

    def all_classes(self) -> list[ClassRow]:
        """Return all classes, the oldest first."""
        return [ClassRow(*row) for row in self.database.fetch_all(_CLASS.order_by(classes.c.created_ns, classes.c.id))]

    def class_length(self, class_id: str) -> int:
        return self.database.fetch_value(_class_length(class_id))

    def class_event(self, class_id: str, seq: int) -> str | None:
        is_this_entry = (class_log.c["class"] == class_id) & (class_log.c.seq == seq)
        return self.database.fetch_value(select(class_log.c.event).where(is_this_entry))

    def class_entries(self, class_id: str, after: int = 0, count: int | None = None) -> list[ClassEntry]:
        """Return the entries that follow the seq ``after``: all, or up to ``count`` of them, and fewer large ones."""
        entries = _CLASS_LOG.where(class_log.c["class"] == class_id, class_log.c.seq > after)
        if count is not None:
            entries = entries.limit(_batch_length(class_id, after, count))
        return [ClassEntry(*row) for row in self.database.fetch_all(entries)]

    def append_to_class(self, class_id: str, entries: Sequence[ClassEntry], pictures: Mapping[str, str] = {}) -> None:
        """Append entries with the URLs of their pictures by digest, all or nothing. Raises SeqTaken like ``append``."""
        first, *others = entries
        # Most events come alone, such as votes, and a single statement needs no transaction.
        connect = self.database.transaction if others or pictures else self.database.connect
        with connect() as connection:
            if not self._try_append(connection, _APPEND_TO_CLASS, class_id, first):
                raise SeqTaken(f"seq {first.seq} of class {class_id} is not the next one, or it is another's")
            if others:
                connection.execute(insert(class_log), [{"class": class_id} | structs.asdict(entry) for entry in others])
            if pictures:
                add_pictures(connection, class_id, pictures)

    def picture(self, class_id: str, digest: str) -> str | None:
        """Return the URL of a picture, if this class has it."""
        of_class = (
            select(tables.pictures.c.url)
            .join(tables.class_pictures)
            .where(tables.class_pictures.c["class"] == class_id)
        )
        return self.database.fetch_value(of_class.where(tables.pictures.c.digest == digest))

    def append_as_operator(self, class_id: str, events: Iterable[str]) -> None:
        """Append events without owning the class. Its owner loses it, and so reads them."""
        with self.database.transaction() as connection:
            connection.execute(update(classes).where(classes.c.id == class_id).values(owner=None))
            length = connection.execute(_class_length(class_id)).scalar_one()
            is_last = (class_log.c["class"] == class_id) & (class_log.c.seq == length)
            last = connection.execute(select(class_log).where(is_last)).one()._asdict()
            for seq, event in enumerate(events, length + 1):
                fields = {"seq": seq, "wall_ms": self.now_ms(), "actor": "teacher", "event": event}
                connection.execute(insert(class_log), last | fields)

    def rewrite_class(self, class_id: str, changed: list[ClassEntry]) -> None:
        """Replace some entries of a class's log, all or nothing."""
        with self.database.transaction() as connection:
            _replace_entries(connection, class_log.c["class"], class_id, [], changed)

    def class_room_ids(self, class_id: str) -> list[str]:
        """Return the rooms of a class, the oldest first. A term can have many thousands."""
        of_class = select(rooms.c.id).where(rooms.c.class_id == class_id)
        return self.database.fetch_column(of_class.order_by(rooms.c.created_ns, rooms.c.id))

    def room_creation_and_length(self, room_id: str) -> tuple[str | None, int]:
        rows = self.database.fetch_all(select(rooms.c.created_at, _ENTRY_COUNT).where(rooms.c.id == room_id))
        return (rows[0].created_at, rows[0].entries) if rows else (None, 0)

    def class_extent(self, class_id: str) -> Extent:
        last_event_ms = select(func.max(class_log.c.wall_ms)).where(class_log.c["class"] == class_id)
        counts = select(func.count().filter(rooms.c.is_recording == 0), func.count().filter(rooms.c.is_recording == 1))
        [(room_count, recording_count)] = self.database.fetch_all(counts.where(rooms.c.class_id == class_id))
        last_ms = self.database.fetch_value(last_event_ms) or 0
        return Extent(last_ms, room_count, recording_count, self._stored_bytes(class_id))

    def _stored_bytes(self, class_id: str) -> int:
        """Return about how much a class's logs and pictures need. A picture counts for each class that has it."""
        events = select(func.sum(ENTRY_BYTES + func.length(class_log.c.event)))
        commands = select(func.sum(ENTRY_BYTES + func.length(log.c.command))).select_from(log.join(rooms))
        sizes = [events.where(class_log.c["class"] == class_id), commands.where(rooms.c.class_id == class_id)]
        with self.database.connect() as connection:
            return sum(connection.scalar(size) or 0 for size in sizes) + picture_bytes(connection, class_id)

    def last_event_of_type(self, class_id: str, event_type: str) -> str | None:
        events = select(class_log.c.event).where(class_log.c["class"] == class_id, is_of_type(event_type))
        return self.database.fetch_value(events.order_by(class_log.c.seq.desc()).limit(1))

    def unused_classes(
        self, before_ms: int, among: Sequence[str] | None = None, *, without: Iterable[str] = ()
    ) -> list[str]:
        """Return the classes that haven't been used since then and that no process has loaded.

        Args:
            among: Only look at these classes.
            without: Only classes whose log has no event of these types.
        """
        now_ms = self.now_ms()
        keeps_class = or_(class_log.c.wall_ms >= before_ms, *map(is_of_type, without))
        keeping_events = select(class_log.c.seq).where(class_log.c["class"] == classes.c.id, keeps_class)
        used_rooms = select(rooms.c.id).where(rooms.c.class_id == classes.c.id, _in_use(rooms, before_ms, now_ms))
        is_idle = (classes.c.used_ms < before_ms) & ~_has_owner(classes, now_ms)
        is_half_deleted = classes.c.code.startswith(DELETED)
        unused = select(classes.c.id).where(
            is_half_deleted | (is_idle & ~keeping_events.exists() & ~used_rooms.exists())
        )
        if among is not None:
            unused = unused.where(classes.c.id.in_(among))
        return self.database.fetch_column(unused.order_by(classes.c.created_ns, classes.c.id))

    def mark_deleted(self, class_id: str) -> None:
        """Close a class permanently. It then counts as unused, so an interrupted deletion is finished later."""
        marked = update(classes).where(classes.c.id == class_id).values(owner=None, code=DELETED + class_id)
        try:
            self.database.execute(marked)
        except DiskFull:
            self.database.erase_deleted()
            self.database.execute(marked)

    def delete_class(self, class_id: str, step: Step = nullcontext) -> None:
        """Delete a class permanently, with its log, its pictures, its rooms, and their logs.

        That happens in pieces. One transaction would hold up everyone, and need as much free space as the class has.
        """
        with step():
            self.mark_deleted(class_id)
            length = self.class_length(class_id)
            class_rooms = self.database.fetch_all(select(rooms.c.id, _ENTRY_COUNT).where(rooms.c.class_id == class_id))
            with self.database.connect() as connection:
                digests = picture_digests(connection, class_id)
        self._delete_log(class_log.c["class"], class_id, length, step)
        self._in_pieces(partial(drop_pictures, class_id), digests, _PICTURES_AT_ONCE, step)
        for room in class_rooms:
            if room.entries > _SHORT_LOG:
                self._delete_log(log.c.room, room.id, room.entries, step)
        self._in_pieces(_drop_rooms, [room.id for room in class_rooms], _ROOMS_AT_ONCE, step)
        with step():
            self.database.erase_deleted()
            self._delete_rest(class_id)

    def _delete_log(self, column: Column[str], name: str, length: int, step: Step) -> None:
        """Delete a log in pieces, from its end. Its ``name`` is in this ``column`` of its table."""

        def drop(connection: Connection, seqs: list[int]) -> None:
            connection.execute(delete(column.table).where(column == name, column.table.c.seq >= min(seqs)))

        self._in_pieces(drop, range(length, 0, -1), BATCH, step)

    def _in_pieces[T](
        self, drop: Callable[[Connection, list[T]], None], items: Sequence[T], most: int, step: Step
    ) -> None:
        """Delete up to ``most`` items in each transaction, and fewer if the disk has no room for that."""
        size = most
        while items:
            with step():
                try:
                    with self.database.transaction() as connection:
                        drop(connection, list(items[:size]))
                    items = items[size:]
                    size = min(most, 2 * size)
                except DiskFull:
                    if size == 1:
                        raise
                    size //= 2
                    self.database.erase_deleted()

    def _delete_rest(self, class_id: str) -> None:
        with self.database.transaction() as connection:
            # Lock the row of the class first, so that no one adds to the class in the meantime.
            connection.execute(_lock(class_id))
            for ids in _batches(connection.execute(select(rooms.c.id).where(rooms.c.class_id == class_id)).scalars()):
                _drop_rooms(connection, ids)
            for digests in _batches(picture_digests(connection, class_id)):
                drop_pictures(class_id, connection, digests)
            for table in (class_replays, class_log, tables.account_classes, replaced_codes):
                connection.execute(delete(table).where(table.c["class"] == class_id))
            # The command line also works on a database that no server has upgraded yet.
            if inspect(connection).has_table(platform_classes.name):
                connection.execute(delete(platform_classes).where(platform_classes.c["class"] == class_id))
            connection.execute(delete(classes).where(classes.c.id == class_id))
        self.database.erase_deleted()


def is_of_type(event_type: str) -> ColumnElement[bool]:
    """Select the entries of class logs that have this type of event."""
    return class_log.c.event.startswith(f'{{"type":"{event_type}"', autoescape=True)


def _class_length(class_id: str) -> Select[Any]:
    return select(func.coalesce(func.max(class_log.c.seq), 0)).where(class_log.c["class"] == class_id)


def _lock(class_id: str) -> Select[Any]:
    """Select the owner of a class, and lock its row. Another process that claims the class has to wait."""
    return select(classes.c.owner).where(classes.c.id == class_id).with_for_update(key_share=True)


def _replace_entries[E: (Entry, ClassEntry)](
    connection: Connection, column: Column[str], name: str, before: list[E], after: list[E]
) -> None:
    """Store the entries of a log that are new or different. Its ``name`` is in this ``column`` of the table."""
    table = column.table
    unchanged = set(before)
    for changed in _batches(entry for entry in after if entry not in unchanged):
        connection.execute(delete(table).where(column == name, table.c.seq.in_([entry.seq for entry in changed])))
        connection.execute(insert(table), [structs.asdict(entry) | {column.name: name} for entry in changed])


def _room_of(row: Any) -> RoomRow:
    """Convert a row that ``_ROOM`` has selected.

    Clocks are saved only occasionally, but commands immediately. So after a crash, the last command may be later than
    the clock.
    """
    room = struct_of(row, RoomRow)
    return structs.replace(room, clock_us=max(room.clock_us, row.last_us or 0))


def _in_use(table: FromClause, before_ms: int, now_ms: int) -> ColumnElement[bool]:
    """Select rooms that were used since ``before_ms``, or that a running process has loaded."""
    return (table.c.used_ms >= before_ms) | _has_owner(table, now_ms)


def _has_owner(table: FromClause, now_ms: int) -> ColumnElement[bool]:
    return table.c.owner.is_not(None) & (table.c.used_ms >= now_ms - _OWNER_GONE_MS)


def _batches[T](items: Iterable[T]) -> Iterator[list[T]]:
    all_items = list(items)
    for start in range(0, len(all_items), BATCH):
        yield all_items[start : start + BATCH]


def _erase_leftovers(connection: Connection, ids: list[str]) -> None:
    """Erase rooms from a cache that some sites of 2.0 still have. Its foreign key would block deletes."""
    if inspect(connection).has_table("snapshots"):
        cache = Table("snapshots", MetaData(), Column("room", SafeText))
        connection.execute(delete(cache).where(cache.c.room.in_(ids)))


def _drop_rooms(connection: Connection, ids: list[str]) -> None:
    """Delete rooms and their logs. Their branches become the roots of new branch trees."""
    roots = connection.execute(select(rooms.c.root).where(rooms.c.id.in_(ids)).distinct()).scalars().all()
    _erase_leftovers(connection, ids)
    connection.execute(delete(log).where(log.c.room.in_(ids)))
    connection.execute(update(rooms).where(rooms.c.parent.in_(ids)).values(parent=None, forked_us=None))
    connection.execute(delete(rooms).where(rooms.c.id.in_(ids)))
    branches = select(rooms.c.id, rooms.c.parent, rooms.c.root).where(rooms.c.root.in_(roots))
    remaining = {row.id: row for row in connection.execute(branches)}
    for room in remaining.values():
        root = room
        while root.parent in remaining:
            root = remaining[root.parent]
        if root.id != room.root:
            connection.execute(update(rooms).where(rooms.c.id == room.id).values(root=root.id))
