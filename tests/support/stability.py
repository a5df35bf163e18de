"""The samples that 2.0.0 has made."""

import json
import sqlite3
from contextlib import closing
from pathlib import Path

from tests.support import ROOT

VERSION_2 = ROOT / "tests" / "stability" / "version_2.0.0"

# A site in the middle of a term, and its IDs and tokens. tests/stability/test_term.py tells its story.
TERM = VERSION_2 / "term"
TERM_SITE = json.loads((TERM / "site.json").read_bytes())

# Otherwise, a server would delete the samples once they're old enough.
KEEP_ALL = {"QUORUMSCOPE_KEEP_ROOMS": "0", "QUORUMSCOPE_KEEP_RECORDINGS": "0", "QUORUMSCOPE_KEEP_CLASSES": "0"}


def lines(file: str) -> list[str]:
    return (VERSION_2 / file).read_text().splitlines()


def create_database(folder: Path, version: Path) -> None:
    with closing(sqlite3.connect(folder / "rooms.sqlite3")) as database:
        database.executescript((version / "site.sql").read_text())
