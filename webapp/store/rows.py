"""Turn the rows of a query into structs."""

from typing import Any

from msgspec import Struct, convert
from sqlalchemy import Row


def struct_of[S: Struct](row: Row[Any], kind: type[S]) -> S:
    """Return a struct with the columns that it has fields for."""
    # From version 0.23 on, msgspec can't read a row itself. It also refuses SQLAlchemy's subclass of str as a key.
    return convert({str(name): value for name, value in row._mapping.items()}, kind, strict=False)
