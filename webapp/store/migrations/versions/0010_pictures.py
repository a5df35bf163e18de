"""Store each picture once."""

from alembic import op
from sqlalchemy import Column, ForeignKey, Text

revision = "0010"
down_revision = "0009"


def upgrade() -> None:
    op.create_table(
        "pictures",
        Column("digest", Text, primary_key=True),
        Column("url", Text, nullable=False),
        sqlite_strict=True,
    )
    op.create_table(
        "class_pictures",
        Column("class", Text, ForeignKey("classes.id"), primary_key=True),
        Column("digest", Text, ForeignKey("pictures.digest"), primary_key=True),
        sqlite_strict=True,
        sqlite_with_rowid=False,
    )
    op.create_index("classes_by_picture", "class_pictures", ["digest"])
