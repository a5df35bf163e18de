"""The samples that earlier versions have made."""

import json
import sqlite3
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path

import pytest
from click.testing import CliRunner

from tests.support import ROOT
from tests.support.next_version import NextVersion
from tests.support.server import UNLIMITED, Server
from tests.support.services import Postgres
from webapp.cli import main

SAMPLES = ROOT / "tests" / "stability"
VERSION_2 = SAMPLES / "version_2.0.0"
VERSION_3 = SAMPLES / "version_3.0.0"
VERSION_4 = SAMPLES / "version_4.0.0"

# A site in the middle of a term, and its IDs and tokens. tests/stability/test_term.py tells its story.
TERM = VERSION_2 / "term"
TERM_SITE = json.loads((TERM / "site.json").read_bytes())

# The same for a class that's connected by LTI. Its story is in tests/stability/test_connected_term.py.
CONNECTED_TERM = VERSION_3 / "term"
CONNECTED_SITE = json.loads((CONNECTED_TERM / "site.json").read_bytes())

# The same for a graded class on Moodle. Its story is in tests/stability/test_moodle_term.py.
MOODLE_TERM = SAMPLES / "version_3.1.0" / "term"
MOODLE_SITE = json.loads((MOODLE_TERM / "site.json").read_bytes())

# The same for a site and its learners' browsers. Its story is in tests/stability/test_learners_term.py.
LEARNERS_TERM = VERSION_4 / "term"
LEARNERS_SITE = json.loads((LEARNERS_TERM / "site.json").read_bytes())

ON_POSTGRESQL = pytest.param("backup on PostgreSQL", marks=pytest.mark.release("postgresql"))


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


@contextmanager
def upgrade(sample: Path, way: str, folder: Path, **settings: str) -> Iterator[Server]:
    """Serve a sample site after an upgrade. The server must have nothing to complain about.

    The ``way`` is "database", "backup", "backup on PostgreSQL", or "new engine", which also keeps the database.
    """
    settings |= UNLIMITED
    if way == "new engine":
        settings |= NextVersion(folder / "later").with_new_engine().settings
    with ExitStack() as running:
        if "PostgreSQL" in way:
            settings["DATABASE_URL"] = running.enter_context(Postgres(folder)).create("term")
        server = Server(folder, **settings)
        if "backup" in way:
            done = CliRunner().invoke(main, ["restore", str(sample / "backup.jsonl.gz")], env=server.environment)
            assert done.exit_code == 0, done.output
        else:
            create_database(folder, sample)
        yield running.enter_context(server)
    assert server.complaints == "", server.complaints
