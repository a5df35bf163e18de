"""What 2.0.0 has made still works (docs/reference/stability.md).

Never change or regenerate the samples. If a test fails, fix the code.
tests/browser/test_stable_links.py opens the links.
"""

import io
import json
import re
import zlib
from operator import attrgetter
from pathlib import Path

import pytest
from click.testing import CliRunner

import quorumscope.lab
from engine.model.changes import OperationState
from tests.support.classroom import Class, call, new_class
from tests.support.server import Server
from tests.support.stability import (
    KEEP_ALL,
    VERSION_2,
    create_database,
    lines,
)
from tools import reference
from webapp.challenges.catalog import BREAK, BUILD
from webapp.classroom.chapters import BUILT_IN
from webapp.cli import main
from webapp.course.question_kinds import KINDS
from webapp.lab.exercises import exercises, read_exercise
from webapp.lessons.lesson import built_in
from webapp.rooms.replay import replay, unpack
from webapp.rooms.scenarios import row_of
from webapp.store.log_file import read_log
from webapp.store.log_store import Entry, RoomRow


def arguments(call: str) -> tuple[list[str], set[str]]:
    """Return the positional arguments in a signature, and the others."""
    positional, _, named = call.partition("(")[2][:-1].partition("*")
    # Defaults have commas, too.
    pattern = r"\*?\w+(?:=(?:\(.*?\)|[^,]+))?"
    return re.findall(pattern, positional), set(re.findall(pattern, named))


# The calls that are now written differently. tests/test_python_habits.py shows that the old names work, and warn.
# None still limits the search to 3 faults, but lets a known violation have more.
REWRITTEN = {
    'check(subject, condition="linearizability")': 'check(subject, guarantee="linearizability")',
    "find(space, faults_max=3, runs_max=20000)": "find(scenario=None, faults_max=None, runs_max=20000)",
    "search(space, faults_max=3, runs_max=20000)": "search(scenario=None, faults_max=None, runs_max=20000)",
    "staleness(profile, *, n=3, r=1, w=1, trials=1000000, seed=1, at_ms=(0, 10), progress=...)": (
        'staleness(latency="LNKD-DISK", *, n=3, r=1, w=1, trials=1000000, seed=1, at_ms=(0, 10), progress=...)'
    ),
}


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_every_call_of_the_python_api_still_works() -> None:
    for line in lines("api.txt"):
        name = line.partition("(")[0]
        thing = attrgetter(name)(quorumscope)
        old = REWRITTEN.get(line, line)
        if "(" in old:
            new = reference.signature(name, thing)
            (old_positional, old_named), (positional, named) = arguments(old), arguments(new)
            added = {*positional, *named} - {*old_positional, *old_named}
            assert positional[: len(old_positional)] == old_positional, (old, new)
            assert old_named <= {*positional, *named}, (old, new)
            assert all("=" in parameter or f"**{parameter.lstrip('*')}" in new for parameter in added), (old, new)


def test_built_in_things_keep_their_names() -> None:
    names = {f"lesson {content.slug}" for content in built_in()} | {
        f"challenge {content.slug}" for content in (*BREAK, *BUILD)
    }
    names |= {f"exercise {name}" for name in exercises()} | {f"question {name}" for name in KINDS}
    names |= {f"chapter {name}" for name in BUILT_IN}
    assert set(lines("names.txt")) <= names


def results(row: RoomRow, entries: list[Entry]) -> list[str]:
    present, _ = replay(row, entries).present()
    operations = (change.fields for change in present if isinstance(change.fields, OperationState))
    return [
        f"{operation.client} {operation.type} {operation.key} {operation.value} {operation.outcome}"
        for operation in operations
    ]


def test_built_in_scenarios_have_the_same_results() -> None:
    """A room stores only the name of such a scenario. To change what happens in one, add it under a new name."""
    for name, until_us, checksum in map(str.split, lines("scenarios.txt")):
        found = results(row_of(name, 1, int(until_us)), [])
        assert zlib.crc32("\n".join(found).encode()) == int(checksum), (name, found)


def test_a_log_file_and_a_link_have_the_same_results() -> None:
    expected = lines("results.txt")
    with (VERSION_2 / "room.jsonl").open("rb") as file:
        assert results(*read_log(file, "room.jsonl")) == expected
    assert results(*unpack(lines("links.txt")[0].split()[0].removeprefix("run#"))) == expected


@pytest.mark.server
def test_a_database_keeps_its_room_and_its_points_and_a_chapter_file_opens(tmp_path: Path) -> None:
    create_database(tmp_path, VERSION_2)
    site, chapter = (json.loads((VERSION_2 / name).read_bytes()) for name in ("site.json", "chapter.json"))
    with Server(tmp_path, **KEEP_ALL) as server:
        log = call(server, "GET", f"r/{site['room']}/log.jsonl").content
        assert results(*read_log(io.BytesIO(log), "log")) == lines("results.txt")
        known = Class(server, site["class"], site["code"], site["token"])
        anna = known.ask("GET", "results")["students"][0]["results"]["c1"]
        assert {key: result["receipt"] for key, result in anna.items()} == site["receipts"]
        assert sum(result["points"] for result in anna.values()) == 4
        assert known.join("Cleo")
        assert "id" in new_class(server).ask("POST", "chapters", chapter)


@pytest.mark.slow
def test_an_exercise_file_tells_a_wrong_solution_from_a_right_one(tmp_path: Path) -> None:
    # The sample doesn't end in .py, so that no formatter changes it.
    exercise, mine = tmp_path / "exercise.py", tmp_path / "mine.py"
    exercise.write_text((VERSION_2 / "exercise.txt").read_text())
    start = read_exercise(exercise.read_text()).start
    for source, word in ((start, "violated"), (start.replace("= {}", "= self.disk"), "ok")):
        mine.write_text(source)
        assert quorumscope.lab.check(mine, str(exercise)).word == word


def test_a_lesson_still_passes_its_check() -> None:
    done = CliRunner().invoke(main, ["lessons", "check", str(VERSION_2 / "90-majority.html")])
    assert done.exit_code == 0, done.output
