"""Store classes in the rooms' database, with the same connection."""

import secrets
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any

from msgspec import structs
from sqlalchemy import JSON, ColumnElement, Select, Text, cast, delete, func, insert, select, update
from sqlalchemy.exc import IntegrityError

from webapp.store.class_store import ClassEntry, ClassRow, CodeTaken, Extent
from webapp.store.log_store import RoomRow, SeqTaken
from webapp.store.sql_logs import (
    LENGTH,
    ROOM,
    SqlLogStore,
    SqlOwnership,
    batches,
    drop_rooms,
    has_owner,
    in_use,
    replace_entries,
    room_of,
)
from webapp.store.tables import account_classes, class_log, class_replays, classes, log, replaced_codes, rooms
from webapp.store.tables import secrets as secrets_

_CLASS = select(*(classes.c[field] for field in ClassRow.__struct_fields__))


class SqlClassStore(SqlOwnership):
    """A ClassStore. The rooms' lock ensures that only one thread at a time uses it or ``logs``."""

    table = classes

    def __init__(self, logs: SqlLogStore) -> None:
        super().__init__(logs.database, logs.owner, logs.clock_ns)

    def secret(self, name: str) -> bytes:
        stored = select(secrets_.c.secret).where(secrets_.c.name == name)
        with self.database.connect() as connection:
            if connection.execute(stored).first() is None:
                # Another process may insert it first.
                with suppress(IntegrityError):
                    connection.execute(insert(secrets_), {"name": name, "secret": secrets.token_bytes(32)})
            secret: bytes = connection.execute(stored).scalar_one()
        return secret

    def create_class(self, row: ClassRow) -> None:
        fields = {
            "id": row.id,
            "code": row.code,
            "created_at": self.created_at(),
            "created_ns": self.clock_ns(),
            "used_ms": self.now_ms(),
        }
        with self.database.connect() as connection:
            try:
                connection.execute(insert(classes), fields)
            except IntegrityError:
                raise CodeTaken(row.code) from None

    def class_row(self, class_id: str) -> ClassRow | None:
        return self._class(classes.c.id == class_id)

    def class_by_code(self, code: str) -> ClassRow | None:
        return self._class(classes.c.code == code)

    def class_by_replaced_code(self, code: str) -> ClassRow | None:
        return self._class(classes.c.id.in_(select(replaced_codes.c["class"]).where(replaced_codes.c.code == code)))

    def _class(self, which: ColumnElement[bool]) -> ClassRow | None:
        found = self.database.fetch_all(_CLASS.where(which))
        return ClassRow(*found[0]) if found else None

    def all_classes(self) -> list[ClassRow]:
        """Return all classes, the oldest first."""
        return [ClassRow(*row) for row in self.database.fetch_all(_CLASS.order_by(classes.c.created_ns, classes.c.id))]

    def class_entries(self, class_id: str) -> list[ClassEntry]:
        return [ClassEntry(*row) for row in self.database.fetch_all(_entries(class_id))]

    def append_to_class(
        self, class_id: str, entries: Sequence[ClassEntry], *, free_code: bool = False, new_code: str | None = None
    ) -> None:
        last = select(func.coalesce(func.max(class_log.c.seq), 0)).where(class_log.c["class"] == class_id)
        with self.database.transaction() as connection:
            owner = connection.execute(_lock(class_id)).scalar()
            if owner != self.owner or entries[0].seq != connection.execute(last).scalar_one() + 1:
                raise SeqTaken(f"seq {entries[0].seq} of class {class_id} is not the next one, or it is another's")
            connection.execute(insert(class_log), [{"class": class_id} | structs.asdict(entry) for entry in entries])
            if new_code is not None:
                old = select(classes.c.code, classes.c.id).where(classes.c.id == class_id)
                # By chance, another class may have had the same code.
                connection.execute(
                    delete(replaced_codes).where(replaced_codes.c.code.in_(old.with_only_columns(classes.c.code)))
                )
                connection.execute(insert(replaced_codes).from_select(["code", "class"], old))
            if new_code is not None or free_code:
                connection.execute(update(classes).where(classes.c.id == class_id).values(code=new_code))

    def rewrite_class(self, class_id: str, change: Callable[[list[ClassEntry]], list[ClassEntry]]) -> None:
        with self.database.transaction() as connection:
            connection.execute(update(classes).where(classes.c.id == class_id).values(owner=None))
            entries = [ClassEntry(*row) for row in connection.execute(_entries(class_id))]
            replace_entries(connection, class_log.c["class"], class_id, entries, change(entries))
        self.database.erase_deleted()

    def class_rooms(self, class_id: str) -> list[tuple[RoomRow, str, int]]:
        of_class = ROOM.add_columns(rooms.c.created_at, LENGTH).where(rooms.c.class_id == class_id)
        found = self.database.fetch_all(of_class.order_by(rooms.c.created_ns, rooms.c.id))
        return [(room_of(row), row.created_at, row.entries) for row in found]

    def class_extent(self, class_id: str) -> Extent:
        wall_ms, is_recording = class_log.c.wall_ms, rooms.c.is_recording
        times = select(func.coalesce(func.min(wall_ms), 0), func.coalesce(func.max(wall_ms), 0))
        latest_ms = func.coalesce(func.max(rooms.c.used_ms), 0)
        counts = select(func.count().filter(is_recording == 0), func.count().filter(is_recording == 1), latest_ms)
        [(first_ms, last_ms)] = self.database.fetch_all(times.where(class_log.c["class"] == class_id))
        [(rooms_, runs, room_ms)] = self.database.fetch_all(counts.where(rooms.c.class_id == class_id))
        class_ms = self.database.fetch_value(select(classes.c.used_ms).where(classes.c.id == class_id)) or 0
        return Extent(first_ms, last_ms, max(last_ms, room_ms, class_ms), rooms_, runs)

    def command_counts(self, class_id: str) -> list[tuple[str, str, int]]:
        # A copy's log begins with the original's log. Count commands that are the same in both only once.
        commands = (
            select(rooms.c.scenario, rooms.c.seed, log.c.seq, log.c.at_us, log.c.actor, log.c.command)
            .join_from(log, rooms, rooms.c.id == log.c.room)
            .where(rooms.c.class_id == class_id, rooms.c.is_recording == 0)
            .distinct()
            .subquery()
        )
        command: ColumnElement[Any] = cast(commands.c.command, JSON().with_variant(Text(), "sqlite"))
        typed = select(commands.c.actor, command["type"].as_string().label("type")).subquery()
        order = typed.c.actor, typed.c.type
        counts = self.database.fetch_all(select(*order, func.count()).group_by(*order).order_by(*order))
        return [(actor, kind, count) for actor, kind, count in counts]

    def store_replay(self, run_id: str, class_id: str, outline: str) -> None:
        fields = {"id": run_id, "class": class_id, "outline": outline, "created_ns": self.clock_ns()}
        self.database.execute(insert(class_replays).values(fields))

    def class_replay(self, run_id: str) -> str | None:
        outline: str | None = self.database.fetch_value(
            select(class_replays.c.outline).where(class_replays.c.id == run_id)
        )
        return outline

    def class_replays(self, class_id: str) -> list[tuple[str, str]]:
        runs = select(class_replays.c.id, class_replays.c.outline).where(class_replays.c["class"] == class_id)
        found = self.database.fetch_all(runs.order_by(class_replays.c.created_ns, class_replays.c.id))
        return [(run_id, outline) for run_id, outline in found]

    def unused_classes(self, before_ms: int) -> list[str]:
        """Return the classes that haven't been used since then and that no process has loaded."""
        now_ms = self.now_ms()
        events = select(class_log.c.seq).where(class_log.c["class"] == classes.c.id, class_log.c.wall_ms >= before_ms)
        used_rooms = select(rooms.c.id).where(rooms.c.class_id == classes.c.id, in_use(before_ms, now_ms))
        unused = select(classes.c.id).where(
            classes.c.used_ms < before_ms, ~has_owner(classes, now_ms), ~events.exists(), ~used_rooms.exists()
        )
        return [
            class_id for (class_id,) in self.database.fetch_all(unused.order_by(classes.c.created_ns, classes.c.id))
        ]

    def delete_class(self, class_id: str) -> None:
        with self.database.transaction() as connection:
            # Lock the row of the class first, so that no one adds to the class in the meantime.
            connection.execute(_lock(class_id))
            for ids in batches(connection.execute(select(rooms.c.id).where(rooms.c.class_id == class_id)).scalars()):
                drop_rooms(connection, ids)
            for table in (class_replays, class_log, account_classes, replaced_codes):
                connection.execute(delete(table).where(table.c["class"] == class_id))
            connection.execute(delete(classes).where(classes.c.id == class_id))
        self.database.erase_deleted()


def _entries(class_id: str) -> Select[*tuple[Any, ...]]:
    fields = (class_log.c[field] for field in ClassEntry.__struct_fields__)
    return select(*fields).where(class_log.c["class"] == class_id).order_by(class_log.c.seq)


def _lock(class_id: str) -> Select[Any]:
    """Select the owner of a class, and lock its row. Another process that claims the class has to wait."""
    return select(classes.c.owner).where(classes.c.id == class_id).with_for_update(key_share=True)
