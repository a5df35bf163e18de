"""Before an upgrade, the new version's doctor says what it will affect."""

import re
import subprocess
from pathlib import Path

import pytest

from engine import ENGINE_VERSION
from tests.support.next_version import NextVersion
from tests.support.rooms import Site
from tests.support.server import CONSOLE, Server
from tests.support.stability import TERM, TERM_SITE, create_database
from webapp.store.log_store import RoomRow
from webapp.store.opening import open_file

pytestmark = pytest.mark.slow


def doctors_notes(data_dir: Path, later: NextVersion) -> list[str]:
    environment = Server(data_dir, **later.settings).environment
    done = subprocess.run([CONSOLE, "doctor"], env=environment, capture_output=True, text=True, check=False)
    assert "Traceback" not in done.stderr, done.stderr
    return [line for line in done.stdout.splitlines() if line.startswith("NOTE")]


def test_doctor_lists_the_effects_and_changes_nothing(tmp_path: Path) -> None:
    create_database(tmp_path, TERM)
    database = tmp_path / "rooms.sqlite3"
    open_file(database).close()
    before = database.read_bytes()
    later = NextVersion(tmp_path / "later").with_new_engine()
    later.replace("webapp/runs/commands.py", 'tag="pause"', 'tag="wait"')
    later.replace("webapp/content/challenges.py", '"slow_mail"', '"late_mail"')
    notes = doctors_notes(tmp_path, later)
    expected = [
        "The server will change tables",
        "item 8 of the chapter c1 no longer applies",
        "item 9 of the chapter c1 no longer applies",
        f"{TERM_SITE['class']} has assigned items that this site no longer has: challenge slow_mail.",
        "9 rooms, 1 recording, 2 chapter items.",
        "1 live class.",
    ]
    assert len(notes) == len(expected), notes
    for text, note in zip(expected, notes, strict=True):
        assert text in note
    assert database.read_bytes() == before


def test_doctor_names_a_teachers_own_items_that_no_longer_work(tmp_path: Path) -> None:
    create_database(tmp_path, TERM)
    later = NextVersion(tmp_path / "later").with_new_engine()
    ignore_writes = "def on_put_request(self, *_): pass\n    def unused("
    later.replace("engine/protocols/quorum/replica.py", "def on_put_request(", ignore_writes)
    broken = re.findall(r"the (\w+) in item \d+ of the chapter c1 no longer works", str(doctors_notes(tmp_path, later)))
    assert sorted(broken) == ["challenge", "lesson"]


def test_the_servers_log_counts_the_runs_from_another_engine(site: Site, tmp_path: Path) -> None:
    for room, version in (("older", ENGINE_VERSION - 1), ("same", ENGINE_VERSION), ("newer", ENGINE_VERSION + 1)):
        site.store.create(RoomRow(room, version, "five-masters", 1))
    with Server(tmp_path) as server:
        pass
    assert "info other_engine runs=2\n" in server.errors
