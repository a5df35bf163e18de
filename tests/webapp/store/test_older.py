"""Rooms, links, and classes of version 0.6.0 still open. Its engine was version 2, with the default `versions=counter`.

Version 0.6.0 created the samples. In some rooms, a node is promoted right after it was added, which is refused now.
"""

import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import msgspec
import pytest

from engine import ENGINE_VERSION
from engine.changes import ClusterState
from engine.commands import Write
from engine.outcomes import Refused
from tests.support.rooms import Site
from tests.support.server import CONSOLE
from tests.webapp.classroom.test_state import School
from tests.webapp.store.test_migrations import SAMPLES, old_file
from webapp.classroom import commands as c
from webapp.rooms.frames import Joined
from webapp.rooms.replay import stream
from webapp.rooms.scenarios import OLDER_DEFAULTS
from webapp.store.log_file import write_log
from webapp.store.log_store import RoomRow, Stopped

LINK, STOPPED_LINK = (SAMPLES / "links_0.6.0.txt").read_text().splitlines()
OWNER = "WyJ2Ni1jbGFzcyIsIm8iLDBd.xTBRQHZOoEeY6naV6I-h7vKrx_c"

STOPPED = Stopped(100_000, "promote", "joining", {"node": "n4"})


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    old_file(tmp_path, 5)
    site = Site(tmp_path)
    yield site
    site.rooms.close()


def joined(site: Site, room: str) -> Joined:
    return site.rooms.join(room, lambda frame: None)


def versions(site: Site, room: str) -> list[str]:
    """Return the setting of each cluster in the room."""
    run = site.rooms.look_at(room)
    states = [each.simulation.get("cluster", "cluster") for each in (run.first, run.twin) if each]
    return [state.versions for state in states if isinstance(state, ClusterState)]


def test_a_room_its_branch_and_its_link_run_as_before(site: Site) -> None:
    linked = site.sharing.unpack(LINK, "t")
    for room in ("v6-first", linked, site.sharing.copy("v6-first", None, "t")):
        assert joined(site, room).stopped is None
        assert site.outcomes(room) == [("apple", "ok"), ("pear", "ok"), ("pear", "ok")]
        assert versions(site, room) == ["counter", "counter"], "the comparison has it as well"
    assert joined(site, "v6-branch").stopped is None
    assert versions(site, "v6-branch") == ["counter", "counter"]
    assert versions(site, site.rooms.open("five-masters", 42)) == ["ask"]


def test_a_room_continues_after_the_last_command_that_is_still_accepted(site: Site) -> None:
    original = b"".join(write_log(*site.rooms.log("v6-stopped")))
    assert joined(site, "v6-stopped").stopped == STOPPED
    site.pass_time(1)
    assert site.rooms.row("v6-stopped").clock_us == STOPPED.at_us, "it is paused"
    assert site.outcomes("v6-stopped") == [("apple", "ok")]
    site.rooms.submit("v6-stopped", "t", Write("A", "x", "plum"))
    digest = site.rooms.digest("v6-stopped")
    site.rooms.close()

    again = Site(site.path.parent)
    assert joined(again, "v6-stopped").stopped == STOPPED, "the notice is still there later"
    assert again.rooms.digest("v6-stopped") == digest
    assert again.rooms.originals("v6-stopped") == original
    again.store.delete_rooms(["v6-stopped"])
    assert (again.store.room("v6-stopped"), again.count("original_logs")) == (None, 0)
    again.rooms.close()


def entries_of(file: bytes) -> list[Any]:
    return [msgspec.json.decode(line) for line in file.splitlines()]


def test_a_copy_of_a_recording_or_link_keeps_the_original_log(site: Site) -> None:
    recorded = b"".join(write_log(*site.rooms.log("v6-recording")))
    copied, unpacked = site.sharing.copy("v6-recording", None, "t"), site.sharing.unpack(STOPPED_LINK, "t")
    assert joined(site, copied).stopped == joined(site, unpacked).stopped == STOPPED
    head, *entries = entries_of(recorded)
    assert entries_of(site.rooms.originals(copied)) == [head, *entries]
    # A link can come from anywhere, so it names no one.
    assert entries_of(site.rooms.originals(unpacked)) == [head, *(entry | {"actor": "someone"} for entry in entries)]
    assert b"".join(write_log(*site.rooms.log("v6-recording"))) == recorded, "recordings never change"


def test_a_class_continues(tmp_path: Path) -> None:
    old_file(tmp_path, 5)
    school = School(tmp_path)
    assert school.classes.access(OWNER).role == "owner"
    for room in ("v6-stage", "v6-copy"):
        stopped = joined(school.site, room).stopped
        assert stopped is not None
        assert (stopped.command, stopped.code) == ("promote", "joining")
        assert versions(school.site, room) == ["counter"]
    _, key = school.classes.join("X9XH7W", "Ben")
    ben = school.classes.access(key)
    school.classes.do(ben, c.RequestPlace())
    assert ben.member is not None
    copy = school.classes.state("v6-class").members[ben.member].copy
    assert copy is not None
    assert joined(school.site, copy).stopped is None, "it begins with what the stage shows"
    assert school.site.outcomes(copy) == school.site.outcomes("v6-stage")
    school.close()


def test_every_older_version_has_its_defaults() -> None:
    assert sorted(OLDER_DEFAULTS) == list(range(2, ENGINE_VERSION)), (
        "an engine that computes other things is a new version"
    )


def test_the_same_log_with_the_current_version_is_refused(site: Site) -> None:
    row, entries = site.rooms.log("v6-stopped")
    here = RoomRow("here", ENGINE_VERSION, row.scenario, row.seed)
    with pytest.raises(Refused) as refused:
        list(stream(here, entries))
    assert refused.value.code == "joining"


def test_the_command_line_says_where_a_log_stops(site: Site, tmp_path: Path) -> None:
    file = tmp_path / "old.jsonl"
    file.write_bytes(b"".join(write_log(*site.rooms.log("v6-stopped"))))
    for arguments in (["run", str(file)], ["run", "--digest", str(file)], ["check", str(file)]):
        done = subprocess.run([CONSOLE, *arguments], capture_output=True, text=True, check=True, timeout=60)
        assert (
            "stops at 100 ms, because this version refuses the next command, “promote”: n4 is still joining."
            in (done.stdout if "check" in arguments else done.stderr)  # A note belongs to its verdict.
        )
    done = subprocess.run(
        [CONSOLE, "run", "--until", "99", str(file)], capture_output=True, text=True, check=True, timeout=60
    )
    assert "refused" not in done.stderr
