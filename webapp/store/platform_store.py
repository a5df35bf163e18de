"""Store what LTI needs outside of a class's log: platforms, an index of classes, and values that work only once."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from hashlib import sha256
from typing import Any

import msgspec
from sqlalchemy import Connection, Table, delete, insert, select
from sqlalchemy.exc import IntegrityError

from webapp.store.database import Database
from webapp.store.log_store import DELETED
from webapp.store.sql_store import is_of_type
from webapp.store.tables import class_log, classes, platform_classes, platforms, secrets, spent_values

_KEY_NAME = "lti key"
_ORIGIN_PREFIX = "lti origin "
# A spent value is kept a little longer than it's valid, because the clocks of workers may differ.
_CLOCK_SKEW_MS = 60_000


class PlatformStore:
    """All changes are committed when a method returns, or else it raises StoreFailed. A server passes its ``lock``."""

    def __init__(
        self, database: Database, wall_ms: Callable[[], int], lock: AbstractContextManager[Any] | None = None
    ) -> None:
        self._database = database
        self.wall_ms = wall_ms
        self._lock = lock or nullcontext()

    @contextmanager
    def _connect(self) -> Iterator[Connection]:
        with self._lock, self._database.connect() as connection:
            yield connection

    def _insert(self, table: Table, row: dict[str, Any]) -> bool:
        """Insert a row, unless its key is taken. In a race, exactly one process gets True."""
        with self._connect() as connection:
            try:
                connection.execute(insert(table), row)
            except IntegrityError:
                return False
        return True

    # Platforms

    def add_platform(self, issuer: str, client_id: str, registration: str) -> bool:
        """Store a registration. If there already is one, keep that, and return False."""
        return self._insert(platforms, {"issuer": issuer, "client_id": client_id, "registration": registration})

    def registrations(self) -> list[str]:
        with self._connect() as connection:
            return list(connection.scalars(select(platforms.c.registration).order_by(*platforms.primary_key)))

    def remove_platform(self, issuer: str, client_id: str) -> None:
        with self._connect() as connection:
            connection.execute(delete(platforms).filter_by(issuer=issuer, client_id=client_id))
            connection.execute(delete(secrets).where(secrets.c.name.startswith(_origin_prefix(issuer, client_id))))

    def add_origin(self, issuer: str, client_id: str, origin: str) -> None:
        """Remember a site with a platform's pages. It's a named value, because the platform may only be in a file."""
        self._insert(secrets, {"name": _origin_prefix(issuer, client_id) + origin, "secret": origin.encode()})

    def origins(self, issuer: str, client_id: str) -> list[str]:
        found = select(secrets.c.secret).where(secrets.c.name.startswith(_origin_prefix(issuer, client_id)))
        with self._connect() as connection:
            return [origin.decode() for origin in connection.scalars(found)]

    def private_key(self) -> bytes | None:
        with self._connect() as connection:
            return connection.scalar(select(secrets.c.secret).where(secrets.c.name == _KEY_NAME))

    def add_private_key(self, pem: bytes) -> None:
        """Store the site's key, unless it has one."""
        self._insert(secrets, {"name": _KEY_NAME, "secret": pem})

    # The index of classes. A key is anything that JSON can hold, such as a platform's course.

    def index_class(self, key: object, class_id: str) -> None:
        """Let ``classes_of`` find a class. Call this before recording the event, so that a crash loses nothing."""
        if class_id not in self.classes_of(key):
            self._insert(platform_classes, {"digest": _digest(key), "class": class_id})

    def classes_of(self, key: object) -> list[str]:
        """Return the classes that ever had this key, the newest first. Their logs say whether they still do."""
        return self._indexed(platform_classes.c.digest == _digest(key))

    def indexed_classes(self) -> list[str]:
        """Return the classes that ever had any key, the newest first."""
        return self._indexed()

    def _indexed(self, *conditions: Any) -> list[str]:
        is_indexed = classes.c.id.in_(select(platform_classes.c["class"]).where(*conditions))
        is_kept = classes.c.code.is_(None) | ~classes.c.code.startswith(DELETED)
        found = select(classes.c.id).where(is_indexed, is_kept).order_by(classes.c.created_ns.desc(), classes.c.id)
        with self._connect() as connection:
            return list(connection.scalars(found))

    def events_of_type(self, event_type: str) -> list[tuple[str, str]]:
        """Return each such event as its class and its JSON. This reads all logs."""
        found = select(class_log.c["class"], class_log.c.event).where(is_of_type(event_type))
        with self._connect() as connection:
            return [(class_id, event) for class_id, event in connection.execute(found)]

    # Values that work only once

    def spend(self, value: str, valid_s: int) -> bool:
        """Return True only the first time. After ``valid_s``, the caller must refuse the value as expired."""
        now_ms = self.wall_ms()
        with self._connect() as connection:
            connection.execute(delete(spent_values).where(spent_values.c.expires_ms < now_ms - _CLOCK_SKEW_MS))
        return self._insert(spent_values, {"digest": _digest(value), "expires_ms": now_ms + 1000 * valid_s})

    def is_spent(self, value: str) -> bool:
        with self._connect() as connection:
            return connection.execute(select(spent_values).filter_by(digest=_digest(value))).first() is not None

    def refund(self, value: str) -> None:
        """Let a spent value work again, because what it was spent on has failed."""
        with self._connect() as connection:
            connection.execute(delete(spent_values).where(spent_values.c.digest == _digest(value)))


def _origin_prefix(issuer: str, client_id: str) -> str:
    return f"{_ORIGIN_PREFIX}{_digest([issuer, client_id])} "


def _digest(value: object) -> str:
    return sha256(msgspec.json.encode(value)).hexdigest()
