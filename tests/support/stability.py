"""The samples that each major version has made."""

import json
import sqlite3
from contextlib import closing
from pathlib import Path

from tests.support import ROOT

SAMPLES = ROOT / "tests" / "stability"
VERSION_2 = SAMPLES / "version_2.0.0"
VERSION_3 = SAMPLES / "version_3.0.0"

# A site in the middle of a term, and its IDs and tokens. tests/stability/test_term.py tells its story.
TERM = VERSION_2 / "term"
TERM_SITE = json.loads((TERM / "site.json").read_bytes())

# Otherwise, a server would delete the samples once they're old enough.
KEEP_ALL = {"QUORUMSCOPE_KEEP_ROOMS": "0", "QUORUMSCOPE_KEEP_RECORDINGS": "0", "QUORUMSCOPE_KEEP_CLASSES": "0"}


def samples(pattern: str) -> list[Path]:
    """Return the matching files of all versions. A version leaves out those that would equal an earlier one's."""
    files = sorted(SAMPLES.glob(f"version_*/{pattern}"))
    assert files, pattern
    return files


def lines(file: Path) -> list[str]:
    return file.read_text(encoding="utf-8").splitlines()


def create_database(folder: Path, version: Path) -> None:
    with closing(sqlite3.connect(folder / "rooms.sqlite3")) as database:
        database.executescript((version / "site.sql").read_text(encoding="utf-8"))
