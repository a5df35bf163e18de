"""Store which sessions have ended. That's how all signing out works.

A session begins without a trace in the database: its cookie or its token is signed, and names some *keys*. It works
until one of those has ended. So signing in needs no write, and every process gets the same answer.
"""

from collections.abc import Iterable
from itertools import batched

from sqlalchemy import Connection, bindparam, select, text

from webapp.store.database import BATCH, Database
from webapp.store.tables import spent_values

# Tokens don't expire, so neither does their end.
_NEVER_MS = 2**62

_END = text(f"INSERT INTO spent_values (digest, expires_ms) VALUES (:key, {_NEVER_MS}) ON CONFLICT DO NOTHING")
_ENDED = select(spent_values.c.digest).where(spent_values.c.digest.in_(bindparam("keys", expanding=True)))


def end_keys(connection: Connection, keys: Iterable[str]) -> None:
    """End keys as a part of a transaction."""
    for key in keys:
        connection.execute(_END, {"key": key})


class SessionStore:
    """All changes are committed when a method returns, or else it raises StoreFailed."""

    def __init__(self, database: Database) -> None:
        self._database = database

    def end(self, keys: Iterable[str]) -> None:
        with self._database.transaction() as connection:
            end_keys(connection, keys)

    def ended(self, keys: Iterable[str]) -> set[str]:
        """Return those of these keys that have ended."""
        found: set[str] = set()
        with self._database.connect() as connection:
            for batch in batched(keys, BATCH, strict=False):
                found.update(connection.scalars(_ENDED, {"keys": batch}))
        return found
