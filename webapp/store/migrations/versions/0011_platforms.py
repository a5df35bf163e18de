"""Store learning platforms, the classes of their courses and teachers, and spent values."""

from alembic import op
from sqlalchemy import Column, ForeignKey, Text

from webapp.store.tables import Int64

revision = "0011"
down_revision = "0010"


def upgrade() -> None:
    op.create_table(
        "platforms",
        Column("issuer", Text, primary_key=True),
        Column("client_id", Text, primary_key=True),
        Column("registration", Text, nullable=False),
        sqlite_strict=True,
    )
    op.create_table(
        "platform_classes",
        Column("digest", Text, primary_key=True),
        Column("class", Text, ForeignKey("classes.id"), primary_key=True),
        sqlite_strict=True,
    )
    op.create_table(
        "spent_values",
        Column("digest", Text, primary_key=True),
        Column("expires_ms", Int64, nullable=False),
        sqlite_strict=True,
    )
    op.create_index("spent_by_expiry", "spent_values", ["expires_ms"])
