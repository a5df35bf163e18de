"""What 2.0.0 has made still works. What 1.0.0 has made does, or gets a clear message (docs/reference/stability.md).

Never change or regenerate the samples. If a test fails, fix the code.
tests/browser/test_stable_links.py opens the links.
"""

import io
import json
import re
import sqlite3
import zlib
from contextlib import closing
from operator import attrgetter
from pathlib import Path

import pytest
from click.testing import CliRunner

import quorumscope.lab
from engine import SCENARIOS
from engine.model.changes import OperationState
from tests.support import ROOT
from tests.support.classroom import Class, call, new_class, post
from tests.support.clients import Client
from tests.support.server import Server
from tests.support.stability import (
    CLASS,
    CODE,
    KEEP_ALL,
    OTHER_VERSION,
    VERSION_1,
    VERSION_2,
    create_database,
    lines,
    restore_site,
)
from tools import reference
from webapp.challenges.catalog import BREAK, BUILD
from webapp.classroom.chapters import BUILT_IN
from webapp.cli import main
from webapp.course.question_kinds import KINDS
from webapp.lab.exercises import exercises, read_exercise
from webapp.lessons.lesson import built_in
from webapp.lessons.outline import OUTLINE
from webapp.rooms.replay import replay, unpack
from webapp.rooms.scenarios import row_of
from webapp.store.log_file import read_log
from webapp.store.log_store import Entry, RoomRow

REMOVED = [path.removeprefix("scenario/") for path in OUTLINE.moved if path.startswith("scenario/")]
# They take longer now, or have other nodes. Their transcripts say what happens in them.
CHANGED = ("three-datacenters", "node-joins")

each_version = pytest.mark.parametrize("version", [VERSION_1, VERSION_2], ids=attrgetter("name"))


def arguments(call: str) -> tuple[list[str], set[str]]:
    """Return the positional arguments in a signature, and the others."""
    positional, _, named = call.partition("(")[2][:-1].partition("*")
    # Defaults have commas, too.
    pattern = r"\*?\w+(?:=(?:\(.*?\)|[^,]+))?"
    return re.findall(pattern, positional), set(re.findall(pattern, named))


def test_every_call_of_the_python_api_still_works() -> None:
    for old in lines("api.txt") + lines("api.txt", VERSION_2):
        name = old.partition("(")[0]
        thing = attrgetter(name)(quorumscope)
        if "(" in old:
            new = reference.signature(name, thing)
            (old_positional, old_named), (positional, named) = arguments(old), arguments(new)
            added = {*positional, *named} - {*old_positional, *old_named}
            assert positional[: len(old_positional)] == old_positional, (old, new)
            assert old_named <= {*positional, *named} and all("=" in one for one in added), (old, new)


def test_built_in_things_keep_their_names_or_have_moved() -> None:
    names = {f"lesson {one.slug}" for one in built_in()} | {f"challenge {one.slug}" for one in (*BREAK, *BUILD)}
    names |= {f"exercise {name}" for name in exercises()} | {f"question {name}" for name in KINDS}
    names |= {f"chapter {name}" for name in BUILT_IN}
    assert set(lines("names.txt", VERSION_2)) <= names
    assert set(lines("names.txt")) <= names | {path.replace("challenges/", "challenge ") for path in OUTLINE.moved}


def results(row: RoomRow, entries: list[Entry]) -> list[str]:
    present, _ = replay(row, entries).present()
    operations = (one.fields for one in present if isinstance(one.fields, OperationState))
    return [f"{one.client} {one.type} {one.key} {one.value} {one.outcome}" for one in operations]


@each_version
def test_built_in_scenarios_have_the_same_results(version: Path) -> None:
    """A room stores only the name of such a scenario. To change what happens in one, add it under a new name."""
    for name, until_us, checksum in map(str.split, lines("scenarios.txt", version)):
        if version == VERSION_1 and name in (*REMOVED, *CHANGED):
            assert (name in SCENARIOS) == (name in CHANGED)
            assert f"`{name}`" in (ROOT / "docs/reference/stability.md").read_text()
            continue
        found = results(row_of(name, 1, int(until_us)), [])
        assert zlib.crc32("\n".join(found).encode()) == int(checksum), (name, found)


def test_a_log_file_and_a_link_have_the_same_results() -> None:
    expected = lines("results.txt", VERSION_2)
    with (VERSION_2 / "room.jsonl").open("rb") as file:
        assert results(*read_log(file, "room.jsonl")) == expected
    assert results(*unpack(lines("links.txt", VERSION_2)[0].split()[0].removeprefix("run#"))) == expected


@pytest.mark.server
def test_a_database_keeps_its_room_and_its_points_and_a_chapter_file_opens(tmp_path: Path) -> None:
    create_database(tmp_path, VERSION_2)
    site, chapter = (json.loads((VERSION_2 / name).read_bytes()) for name in ("site.json", "chapter.json"))
    with Server(tmp_path, **KEEP_ALL) as server:
        log = call(server, "GET", f"r/{site['room']}/log.jsonl").content
        assert results(*read_log(io.BytesIO(log), "log")) == lines("results.txt", VERSION_2)
        known = Class(server, site["class"], site["code"], site["token"])
        anna = known.ask("GET", "results")["students"][0]["results"]["c1"]
        assert {key: one["receipt"] for key, one in anna.items()} == site["receipts"]
        assert sum(one["points"] for one in anna.values()) == 4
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


def test_an_old_log_file_is_refused() -> None:
    for command in ("run", "check"):
        done = CliRunner().invoke(main, [command, str(VERSION_1 / "room.jsonl")])
        assert (done.exit_code, OTHER_VERSION in done.output) == (2, True), done.output


def dump(folder: Path) -> list[str]:
    with closing(sqlite3.connect(folder / "rooms.sqlite3")) as database:
        # The server adds a secret that 1.0.0 didn't have.
        return [row for row in database.iterdump() if "VALUES('questions'," not in row]


@pytest.mark.server
def test_a_room_a_link_and_a_class_are_refused_and_the_database_is_unchanged(tmp_path: Path) -> None:
    token = restore_site(tmp_path)
    before = dump(tmp_path)
    (link,) = [one.split()[0].removeprefix("run#") for one in lines("links.txt") if one.startswith("run#")]
    with Server(tmp_path, **KEEP_ALL) as server, Client(server) as client:
        for answer in (
            client.ask("join", {"room": "sample"}),
            client.ask("copy", {"room": "sample"}),
            client.ask("unpack", {"packed": link}),
            client.ask("enter", {"token": token}),
            post(server, f"classes/{CLASS}/members", {"code": CODE, "name": "Ben"}),
            json.loads(call(server, "GET", f"classes/{CLASS}", token=token).content),
            json.loads(call(server, "POST", "classes/mine", {"tokens": [token]}).content)[0],
        ):
            assert OTHER_VERSION in answer["error"]["sentence"]
    assert (dump(tmp_path), server.complaints) == (before, "")


def test_the_site_operator_can_list_and_delete_a_class_but_not_read_it(tmp_path: Path) -> None:
    restore_site(tmp_path)
    runner = CliRunner(env={"QUORUMSCOPE_DATA": str(tmp_path)})
    assert CLASS in runner.invoke(main, ["classes", "list"]).stdout
    for command in (["show", CLASS], ["export-student", CLASS, "Anna"], ["delete-student", CLASS, "Anna", "--yes"]):
        done = runner.invoke(main, ["classes", *command])
        assert (done.exit_code, OTHER_VERSION in done.output) == (1, True), done.output
    assert "Anna" in "".join(dump(tmp_path))
    assert runner.invoke(main, ["classes", "delete", CLASS, "--yes"]).exit_code == 0
    assert "Anna" not in "".join(dump(tmp_path))


@pytest.mark.server
def test_a_restored_backup_has_everything_and_takes_a_new_class(tmp_path: Path) -> None:
    restore_site(tmp_path)
    backup, again = str(tmp_path / "backup.gz"), tmp_path / "again"
    for command, folder in (("backup", tmp_path), ("restore", again)):
        done = CliRunner().invoke(main, [command, backup], env={"QUORUMSCOPE_DATA": str(folder)})
        assert done.exit_code == 0, done.output
    rows = [{row for row in dump(folder) if row.startswith("INSERT")} for folder in (tmp_path, again)]
    assert rows[0] == rows[1]
    with Server(again) as server:
        known = new_class(server)
        assert known.join("Anna")
        assert (
            known.ask("POST", "chapters", json.loads((VERSION_1 / "plan.json").read_bytes()))["error"]["code"]
            == "invalid"
        )


@each_version
def test_a_lesson_still_passes_its_check(version: Path) -> None:
    done = CliRunner().invoke(main, ["lessons", "check", str(version / "90-majority.html")])
    assert done.exit_code == 0, done.output
