"""Give the logs a rowid in SQLite, so that a large row doesn't slow down every search that passes it.

Without one, the rows are their own index, and SQLite reads a whole row to compare its key.
"""

from alembic import op
from sqlalchemy import Column, ForeignKey, Text, text

from webapp.store.tables import Int64

revision = "0012"
down_revision = "0011"


def upgrade() -> None:
    if op.get_bind().dialect.name != "sqlite":
        return
    _rebuild(
        "log",
        Column("room", Text, ForeignKey("rooms.id"), primary_key=True),
        Column("seq", Int64, primary_key=True, autoincrement=False),
        Column("at_us", Int64, nullable=False),
        Column("actor", Text, nullable=False),
        Column("command", Text, nullable=False),
    )
    _rebuild(
        "class_log",
        Column("class", Text, ForeignKey("classes.id"), primary_key=True),
        Column("seq", Int64, primary_key=True, autoincrement=False),
        Column("wall_ms", Int64, nullable=False),
        Column("actor", Text, nullable=False),
        Column("room", Text, nullable=False),
        Column("at_us", Int64, nullable=False),
        Column("event", Text, nullable=False),
    )


def _rebuild(name: str, owner: Column[str], *others: Column[str] | Column[int]) -> None:
    """Move one log after another into a new table. Each reuses the pages of those before, so the file hardly grows."""
    op.rename_table(name, "old_log")
    op.create_table(name, owner, *others, sqlite_strict=True)

    fields = ", ".join(column.name for column in (owner, *others))
    copy = text(f"INSERT INTO {name} ({fields}) SELECT {fields} FROM old_log WHERE {owner.name} = :id ORDER BY seq")
    delete = text(f"DELETE FROM old_log WHERE {owner.name} = :id")
    connection = op.get_bind()
    while (owner_id := connection.scalar(text(f"SELECT min({owner.name}) FROM old_log"))) is not None:
        connection.execute(copy, {"id": owner_id})
        connection.execute(delete, {"id": owner_id})
    op.drop_table("old_log")
