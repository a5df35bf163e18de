"""What 1.0.0 has made still works or gets a clear message, as docs/reference/stability.md says.

Never change or regenerate the samples. If a test fails, fix the code.
tests/browser/test_stable_links.py opens the links.
"""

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
from tests.support.classroom import call, new_class, post
from tests.support.clients import Client
from tests.support.server import Server
from tests.support.stability import CLASS, CODE, OTHER_VERSION, SAMPLES, lines, restore_site
from tools import reference
from webapp.challenges.catalog import BREAK, BUILD
from webapp.cli import main
from webapp.lab.exercises import exercises
from webapp.lessons.lesson import built_in
from webapp.lessons.outline import OUTLINE
from webapp.rooms.replay import replay
from webapp.rooms.scenarios import row_of

REMOVED = [path.removeprefix("scenario/") for path in OUTLINE.moved if path.startswith("scenario/")]
# They take longer now, or have other nodes. Their transcripts say what happens in them.
CHANGED = ("three-datacenters", "node-joins")


def arguments(call: str) -> tuple[list[str], set[str]]:
    """Return the positional arguments in a signature, and the others."""
    positional, _, named = call.partition("(")[2][:-1].partition("*")
    # Defaults have commas, too.
    pattern = r"\*?\w+(?:=(?:\(.*?\)|[^,]+))?"
    return re.findall(pattern, positional), set(re.findall(pattern, named))


def test_every_call_of_the_python_api_still_works() -> None:
    for old in lines("api.txt"):
        name = old.partition("(")[0]
        thing = attrgetter(name)(quorumscope)
        if "(" in old:
            new = reference.signature(name, thing, typed=False)
            (old_positional, old_named), (positional, named) = arguments(old), arguments(new)
            added = {*positional, *named} - {*old_positional, *old_named}
            assert positional[: len(old_positional)] == old_positional, (old, new)
            assert old_named <= {*positional, *named} and all("=" in one for one in added), (old, new)


def test_built_in_things_keep_their_names_or_have_moved() -> None:
    names = {f"lesson {one.slug}" for one in built_in()} | {f"challenge {one.slug}" for one in (*BREAK, *BUILD)}
    names |= {path.replace("challenges/", "challenge ") for path in OUTLINE.moved}
    assert set(lines("names.txt")) - names - {f"exercise {name}" for name in exercises()} == set()


def test_built_in_scenarios_have_the_same_results() -> None:
    """A room stores only the name of such a scenario. To change what happens in one, add it under a new name."""
    for name, until_us, checksum in map(str.split, lines("scenarios.txt")):
        if name in (*REMOVED, *CHANGED):
            assert (name in SCENARIOS) == (name in CHANGED)
            assert f"`{name}`" in (ROOT / "docs/reference/stability.md").read_text()
            continue
        present, _ = replay(row_of(name, 1, int(until_us)), []).present()
        operations = (one.fields for one in present if isinstance(one.fields, OperationState))
        found = [f"{one.client} {one.type} {one.key} {one.value} {one.outcome}" for one in operations]
        assert zlib.crc32("\n".join(found).encode()) == int(checksum), (name, found)


def test_a_log_file_is_refused() -> None:
    for command in ("run", "check"):
        done = CliRunner().invoke(main, [command, str(SAMPLES / "room.jsonl")])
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
    with Server(tmp_path) as server, Client(server) as client:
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
            known.ask("POST", "chapters", json.loads((SAMPLES / "plan.json").read_bytes()))["error"]["code"]
            == "invalid"
        )


def test_a_lesson_still_passes_its_check() -> None:
    done = CliRunner().invoke(main, ["lessons", "check", str(SAMPLES / "90-majority.html")])
    assert done.exit_code == 0, done.output
