"""The same log gives the same run: in a new process, with another hash seed, live, or from a file."""

import os
import subprocess
import sys
from pathlib import Path

import msgspec
import pytest
from click.testing import CliRunner
from msgspec.structs import replace

from engine import ENGINE_VERSION, SCENARIOS
from engine.kernel import copying
from engine.model.commands import Configure, Crash, Read, Write
from engine.model.outcomes import Refused
from tests.support.rooms import Site, busy_room
from tests.support.server import CONSOLE
from webapp.cli import main
from webapp.lessons.lesson import begins_us, built_in
from webapp.rooms.ownership import UNLOAD_AFTER_S
from webapp.runs.commands import Compare, RoomCommand
from webapp.runs.replay import replay, run_of, stream
from webapp.store.log_file import write_log
from webapp.store.log_store import Entry, RoomRow, StoreFailed
from webapp.store.sql_store import SqlLogStore

HASH_SEEDS = ("0", "4294967295")

LESSONS = built_in()


def digest_in_another_process(log: Path) -> str:
    environment = os.environ | {"PYTHONHASHSEED": HASH_SEEDS[-1]}
    return subprocess.check_output([CONSOLE, "run", log, "--digest"], env=environment, text=True).strip()


# Run every scenario and print its digest.
DIGESTS = """
from click.testing import CliRunner
from engine import SCENARIOS
from webapp.cli import main
for scenario in SCENARIOS:
    done = CliRunner().invoke(main, ["run", scenario, "--digest"])
    assert done.exit_code == 0, done.output
    print(scenario, done.stdout.strip())
"""


@pytest.fixture(scope="module")
def digests() -> list[dict[str, str]]:
    """The digests of all scenarios from several processes."""
    outputs = []
    for seed in HASH_SEEDS:
        done = subprocess.run(
            [sys.executable, "-c", DIGESTS],
            env=os.environ | {"PYTHONHASHSEED": seed},
            capture_output=True,
            text=True,
            timeout=120,
            check=True,
        )
        outputs.append(dict(line.split() for line in done.stdout.splitlines()))
    return outputs


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_a_scenario_has_the_same_digest_in_every_process(digests: list[dict[str, str]], scenario: str) -> None:
    found = {by_scenario[scenario] for by_scenario in digests}
    assert len(found) == 1
    assert len(found.pop()) == 32


@pytest.mark.slow
def test_a_log_has_the_same_digest_live_and_in_every_process(site: Site, tmp_path: Path) -> None:
    room = busy_room(site)
    live = site.rooms.owned[room].run.first.simulation
    site.rooms.close()
    done = CliRunner().invoke(main, ["export", room], env={"QUORUMSCOPE_DATA": str(tmp_path)})
    log = tmp_path / "room.jsonl"
    log.write_text(done.stdout)
    assert len(done.stdout.splitlines()) > 80
    assert digest_in_another_process(log) == live.digest()


def test_a_replay_gives_the_changes_that_were_sent(site: Site) -> None:
    room = busy_room(site)
    sent = [change for frame in site.frames for change in frame.changes]
    row, entries = site.store.room(room), site.store.entries(room)
    row = msgspec.structs.replace(row, clock_us=site.keyframe(room).now_us)
    replayed = [change for changes, _ in run_of(row, entries) for change in changes]
    assert sent == replayed[-len(sent) :]
    assert list(stream(row, entries)) == replayed
    assert replay(row, entries).digest() == site.rooms.owned[room].run.first.simulation.digest()


def test_frames_have_no_gaps_and_say_when_something_happens_next(site: Site) -> None:
    busy_room(site)
    assert [frame.number for frame in site.frames] == list(range(1, len(site.frames) + 1))
    assert not any(frame.is_keyframe for frame in site.frames)
    for frame, following in zip(site.frames, site.frames[1:], strict=False):
        later_changes = [change for change in following.changes if change.at_us > frame.now_us]
        if frame.quiet_until_us is None or not later_changes:
            continue
        happened_by_itself = min(change.at_us for change in later_changes)
        assert happened_by_itself >= min(frame.quiet_until_us, following.now_us)


def test_a_room_without_viewers_pauses_unloads_and_returns_unchanged(site: Site) -> None:
    room = site.rooms.open("five-masters", 1)
    site.rooms.join(room, lambda frame: None)
    site.rooms.submit(room, "t", Write("A", "x", "apple"))
    site.pass_time(2)
    before = site.keyframe(room)
    site.rooms.leave(room)
    site.pass_time(UNLOAD_AFTER_S + 1, tick_s=0.5)
    assert not site.rooms.owned, "it has left memory"
    after = site.keyframe(room)
    assert after.epoch != before.epoch
    assert (after.now_us, after.changes, after.pace) == (before.now_us, before.changes, before.pace)


def test_a_command_that_cannot_be_stored_is_not_applied(site: Site) -> None:
    class Full(SqlLogStore):
        def append(self, room_id: str, entry: Entry) -> None:
            raise StoreFailed("disk full")

    room = site.rooms.open("five-masters", 1)
    site.rooms.join(room, lambda frame: None)
    before = site.keyframe(room).changes
    site.rooms.store = Full(site.store.database)
    with pytest.raises(Refused, match="disk full"):
        site.rooms.submit(room, "t", Write("A", "x", "apple"))
    assert site.keyframe(room).changes == before
    assert site.store.entries(room) == []


def test_an_owner_is_refused_if_another_process_has_continued_the_log(site: Site, tmp_path: Path) -> None:
    room = site.rooms.open("five-masters", 1)
    site.rooms.join(room, lambda frame: None)
    other = Site(tmp_path)
    other.rooms.join(room, lambda frame: None)
    other.rooms.submit(room, "other", Crash("n1"))
    lost: list[str] = []
    site.rooms.on_lost.append(lost.extend)
    with pytest.raises(Refused, match="moved"):
        site.rooms.submit(room, "t", Crash("n2"))
    assert (lost, site.rooms.is_loaded(room)) == ([room], False)
    assert [entry.actor for entry in site.store.entries(room)] == ["other"]
    # The next viewer takes the room.
    assert site.keyframe(room).seq == 1
    site.rooms.submit(room, "t", Crash("n2"))
    assert [entry.seq for entry in site.store.entries(room)] == [1, 2]


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (["run", "nothing"], "neither a scenario"),
        (["run", "sleeping-node", "--until", "-1"], "--until"),
        (["run", __file__], "line 1: not the header of a log"),
        (["export", "nobody"], "no database in the data directory"),
        (["nonsense"], "Unknown command"),
    ],
)
def test_invalid_input_is_a_one_line_error_with_exit_code_2(
    tmp_path: Path, arguments: list[str], expected: str
) -> None:
    done = CliRunner().invoke(main, arguments, env={"QUORUMSCOPE_DATA": str(tmp_path / "none")})
    assert done.exit_code == 2
    assert expected in done.stderr.splitlines()[-1]
    assert "Traceback" not in done.stderr


@pytest.mark.slow
def test_a_damaged_log_file_is_refused_with_the_line(site: Site, tmp_path: Path) -> None:
    room = busy_room(site)
    lines = list(write_log(site.store.room(room), site.store.entries(room)))
    for broken, where in ((lines[:3] + lines[4:], "line 4"), ([*lines[:5], b"{\n"], "line 6")):
        file = tmp_path / "broken.jsonl"
        file.write_bytes(b"".join(broken))
        done = CliRunner().invoke(main, ["run", str(file), "--digest"])
        assert done.exit_code == 2
        assert where in done.stderr


def test_a_fork_continues_like_the_run_and_does_not_affect_it() -> None:
    row = RoomRow("r", ENGINE_VERSION, "five-masters", 7)
    commands: list[RoomCommand] = [Write("A", "x", "1"), Compare(Configure(w=1)), Write("B", "x", "2"), Read("A", "x")]
    entries = [
        Entry(seq, 500 * seq, "t", msgspec.json.encode(command).decode()) for seq, command in enumerate(commands, 1)
    ]
    run, same = replay(row, entries), replay(row, entries)
    fork = copying.fork(run)
    before = (run.present(), run.digest())
    for candidate in (fork, same):
        candidate.apply("t", Write("A", "y", "3"))
        assert list(candidate.advance(400_000))
    assert (run.present(), run.digest()) == before
    assert (fork.present(), fork.digest(), fork.seq) == (same.present(), same.digest(), same.seq)
    assert fork.drain() == same.drain()


@pytest.mark.parametrize(
    "slug",
    [
        pytest.param(lesson.slug, marks=pytest.mark.release("server") if place % 4 else ())
        for place, lesson in enumerate(LESSONS)
    ],
)
def test_a_fork_continues_the_goals_and_measures_of_a_lesson(slug: str) -> None:
    lesson = LESSONS.get(slug)
    steps = lesson.experiment.steps
    row, entries = replace(lesson.opening(steps[-1].id, show=True), clock_us=0).log()
    end_us = begins_us(lesson.experiment, len(steps))
    whole, part = replay(row, entries), replay(row, entries)
    for share in (0.1, 0.5, 0.9):
        list(part.advance(round(share * end_us)))
        part = copying.fork(part)
    for run in (whole, part):
        list(run.advance(end_us))
    assert (part.present(), part.digest()) == (whole.present(), whole.digest())
