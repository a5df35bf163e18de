"""The tables of every database. To change one, see ``schema.py``.

Times ``…_ms`` are in ms since 1970. ``created_ns`` is in ns, and sorts rows by their creation.

Only a table of nothing but IDs may do without a rowid. SQLite then reads each whole row that a search passes.
"""

from typing import Any

from sqlalchemy import Dialect, text
from sqlalchemy.schema import Column, ForeignKey, Index, MetaData, SchemaItem, Table
from sqlalchemy.types import BigInteger, Integer, LargeBinary, Text, TypeDecorator

metadata = MetaData()

# Strict tables in SQLite have a single type for integers, with 64 bits.
Int64 = BigInteger().with_variant(Integer(), "sqlite")


class SafeText(TypeDecorator[str]):
    """Text without NUL characters, because PostgreSQL can't store them."""

    impl = Text
    cache_ok = True

    def process_bind_param(self, value: str | None, dialect: Dialect) -> str | None:
        return value if value is None or "\0" not in value else value.replace("\0", "\ufffd")


def _partial_index(name: str, column: str) -> Index:
    """Return an index of the rows in which the column isn't NULL."""
    is_set = text(f"{column} IS NOT NULL")
    return Index(name, column, sqlite_where=is_set, postgresql_where=is_set)


def _table(name: str, *columns: SchemaItem, **options: Any) -> Table:
    return Table(name, metadata, *columns, sqlite_strict=True, **options)


rooms = _table(
    "rooms",
    Column("id", SafeText, primary_key=True),
    Column("engine_version", Int64, nullable=False),
    Column("scenario", SafeText, nullable=False),
    Column("seed", Int64, nullable=False),
    Column("clock_us", Int64, nullable=False),
    Column("created_at", SafeText, nullable=False),
    Column("root", SafeText, nullable=False),
    Column("parent", SafeText, ForeignKey("rooms.id")),
    Column("forked_us", Int64),
    Column("name", SafeText),
    Column("is_recording", Int64, nullable=False, server_default="0"),
    Column("class_id", SafeText, ForeignKey("classes.id")),
    Column("created_ns", Int64, nullable=False),
    # The process that has loaded the room. Only this one may append. It may have been killed.
    Column("owner", SafeText),
    # When a process last had it loaded.
    Column("used_ms", Int64, nullable=False),
    Index("rooms_by_root", "root"),
    _partial_index("rooms_by_class", "class_id"),
    _partial_index("rooms_by_parent", "parent"),
)

log = _table(
    "log",
    Column("room", SafeText, ForeignKey("rooms.id"), primary_key=True),
    Column("seq", Int64, primary_key=True, autoincrement=False),
    Column("at_us", Int64, nullable=False),
    Column("actor", SafeText, nullable=False),
    Column("command", SafeText, nullable=False),
)

classes = _table(
    "classes",
    Column("id", SafeText, primary_key=True),
    Column("code", SafeText, unique=True),
    Column("created_at", SafeText, nullable=False),
    Column("created_ns", Int64, nullable=False),
    Column("owner", SafeText),
    Column("used_ms", Int64, nullable=False),
)

# Nothing adds rows here or to class_replays anymore. The databases and backups of 2.0 have both tables.
replaced_codes = _table(
    "replaced_codes",
    Column("code", SafeText, primary_key=True),
    # The class that has replaced this code.
    Column("class", SafeText, ForeignKey("classes.id"), nullable=False),
    sqlite_with_rowid=False,
)

class_log = _table(
    "class_log",
    Column("class", SafeText, ForeignKey("classes.id"), primary_key=True),
    Column("seq", Int64, primary_key=True, autoincrement=False),
    Column("wall_ms", Int64, nullable=False),
    Column("actor", SafeText, nullable=False),
    Column("room", SafeText, nullable=False),
    Column("at_us", Int64, nullable=False),
    Column("event", SafeText, nullable=False),
)

pictures = _table(
    "pictures",
    Column("digest", SafeText, primary_key=True),
    # A data: URL.
    Column("url", SafeText, nullable=False),
)

class_pictures = _table(
    "class_pictures",
    Column("class", SafeText, ForeignKey("classes.id"), primary_key=True),
    Column("digest", SafeText, ForeignKey("pictures.digest"), primary_key=True),
    Index("classes_by_picture", "digest"),
    sqlite_with_rowid=False,
)

class_replays = _table(
    "class_replays",
    Column("id", SafeText, primary_key=True),
    Column("class", SafeText, ForeignKey("classes.id"), nullable=False),
    Column("outline", SafeText, nullable=False),
    Column("created_ns", Int64, nullable=False),
    Index("replays_by_class", "class"),
)

secrets = _table(
    "secrets",
    Column("name", SafeText, primary_key=True),
    Column("secret", LargeBinary, nullable=False),
)

accounts = _table(
    "accounts",
    Column("id", SafeText, primary_key=True),
    # As the teacher enters it. Names are compared without regard to case (``name_folded``).
    Column("name", SafeText, nullable=False),
    Column("name_folded", SafeText, nullable=False, unique=True),
    # An argon2 hash, or NULL if the teacher signs in as ``subject`` of ``issuer``.
    Column("password", SafeText),
    Column("issuer", SafeText),
    Column("subject", SafeText),
    # Increased to end all sessions of the account.
    Column("generation", Int64, nullable=False, server_default="1"),
    Column("created_ms", Int64, nullable=False),
    Column("deactivated", Int64, nullable=False, server_default="0"),
    Index("accounts_by_subject", "issuer", "subject", unique=True),
)

invitations = _table(
    "invitations",
    # The SHA-256 of the link in hex, so that no one can get the link from the database.
    Column("digest", SafeText, primary_key=True),
    Column("expires_ms", Int64, nullable=False),
    # The account whose password it resets, or NULL if it's for a new account. Used ones are deleted.
    Column("account", SafeText, ForeignKey("accounts.id")),
)

account_classes = _table(
    "account_classes",
    # A class belongs to at most one account. Otherwise, removed members could keep it through their own accounts.
    Column("class", SafeText, ForeignKey("classes.id"), primary_key=True),
    Column("account", SafeText, ForeignKey("accounts.id"), nullable=False),
    Index("classes_by_account", "account"),
    sqlite_with_rowid=False,
)

# The learning platforms that have registered themselves.
platforms = _table(
    "platforms",
    Column("issuer", SafeText, primary_key=True),
    Column("client_id", SafeText, primary_key=True),
    # JSON, with the same fields as a platform in the file QUORUMSCOPE_LTI.
    Column("registration", SafeText, nullable=False),
)

# An index of the classes' logs, to find the classes of a platform's course or teacher.
platform_classes = _table(
    "platform_classes",
    Column("digest", SafeText, primary_key=True),
    Column("class", SafeText, ForeignKey("classes.id"), primary_key=True),
)

# Values that no longer work: nonces that have been used, and the keys of sessions that have ended.
spent_values = _table(
    "spent_values",
    Column("digest", SafeText, primary_key=True),
    Column("expires_ms", Int64, nullable=False),
    Index("spent_by_expiry", "expires_ms"),
)

# The content of a backup, with parents before children.
BACKED_UP: tuple[Table, ...] = tuple(metadata.sorted_tables)
