"""The samples that 1.0.0 and 2.0.0 have made."""

import json
import sqlite3
from contextlib import closing
from pathlib import Path

from itsdangerous import URLSafeSerializer

from tests.support import ROOT
from webapp.store.opening import open_file
from webapp.store.sql_store import SqlClassStore, SqlLogStore

VERSION_1 = ROOT / "tests" / "stability" / "version_1.0.0"
VERSION_2 = VERSION_1.with_name("version_2.0.0")

# A site in the middle of a term, and its IDs and tokens. tests/stability/test_term.py says what has happened in it.
TERM = VERSION_2 / "term"
TERM_SITE = json.loads((TERM / "site.json").read_bytes())

# The class in the site.sql of 1.0.0, and its join code.
CLASS, CODE = "A3B0Fkr6rzfK", "CMWTTC"

OTHER_VERSION = "is from another version of Quorumscope"

# Otherwise, a server would delete the samples once they're old enough.
KEEP_ALL = {"QUORUMSCOPE_KEEP_ROOMS": "0", "QUORUMSCOPE_KEEP_RECORDINGS": "0", "QUORUMSCOPE_KEEP_CLASSES": "0"}


def lines(file: str, version: Path = VERSION_1) -> list[str]:
    return (version / file).read_text().splitlines()


def create_database(folder: Path, version: Path) -> None:
    with closing(sqlite3.connect(folder / "rooms.sqlite3")) as database:
        database.executescript((version / "site.sql").read_text())


def restore_site(folder: Path) -> str:
    """Create the sample's database in a data folder. Return the access token that 1.0.0 gave its class's teacher."""
    create_database(folder, VERSION_1)
    with closing(SqlLogStore(open_file(folder / "rooms.sqlite3"))) as store:
        return str(URLSafeSerializer(SqlClassStore(store).secret("class tokens"), salt="class").dumps([CLASS, "o", 0]))
