"""The samples that 1.0.0 has made."""

import sqlite3
from contextlib import closing
from pathlib import Path

from itsdangerous import URLSafeSerializer

from tests.support import ROOT
from webapp.store.opening import open_file
from webapp.store.sql_store import SqlClassStore, SqlLogStore

SAMPLES = ROOT / "tests" / "stability" / "version_1.0.0"

# The class in site.sql, and its join code.
CLASS, CODE = "A3B0Fkr6rzfK", "CMWTTC"

OTHER_VERSION = "is from another version of Quorumscope"


def lines(file: str) -> list[str]:
    return (SAMPLES / file).read_text().splitlines()


def restore_site(folder: Path) -> str:
    """Create the sample's database in a data folder. Return the access token that 1.0.0 gave its class's teacher."""
    with closing(sqlite3.connect(folder / "rooms.sqlite3")) as database:
        database.executescript((SAMPLES / "site.sql").read_text())
    with closing(SqlLogStore(open_file(folder / "rooms.sqlite3"))) as store:
        return str(URLSafeSerializer(SqlClassStore(store).secret("class tokens"), salt="class").dumps([CLASS, "o", 0]))
