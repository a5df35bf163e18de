"""What earlier versions have made still works (docs/reference/stability.md).

Never change or regenerate the samples. If a test fails, fix the code.
tests/browser/test_stable_links.py opens the links.
"""

import io
import json
import re
import zlib
from operator import attrgetter
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

import quorumscope.lab
from engine.model.changes import OperationState
from tests.support.classroom import Class, Person, call, new_class
from tests.support.server import Server
from tests.support.stability import VERSION_2, VERSION_3, VERSION_4, create_database, lines, samples
from tools import reference
from webapp.challenges.catalog import BREAK, BUILD
from webapp.classroom.model.chapters import BUILT_IN
from webapp.cli import main
from webapp.course.question_kinds import ALL_KINDS
from webapp.lab.exercises import exercises, read_exercise
from webapp.lessons.lesson import built_in
from webapp.runs.replay import replay, unpack
from webapp.runs.scenarios import row_of
from webapp.store.log_file import read_log
from webapp.store.log_store import Entry, RoomRow


def each_sample(pattern: str) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("sample", samples(pattern), ids=lambda file: file.parent.name)


def arguments(call: str) -> tuple[list[str], set[str]]:
    """Return the positional arguments in a signature, and the others."""
    positional, _, named = call.partition("(")[2][:-1].partition("*")
    # Defaults have commas, too.
    pattern = r"\*?\w+(?:=(?:\(.*?\)|[^,]+))?"
    return re.findall(pattern, positional), set(re.findall(pattern, named))


# What 4.0 has removed ("Removed features" in docs/reference/stability.md). Nothing else may be missing.
REMOVED_NAMES = {"Assessment", "assess", "SearchSpace", "Simulation.check"}

# The calls of 2.0 whose arguments have had other names since 3.0. By position, they still work.
# None still limits the search to 3 faults, but lets a known violation have more.
REWRITTEN = {
    'check(subject, condition="linearizability")': 'check(subject, guarantee="linearizability")',
    "find(space, faults_max=3, runs_max=20000)": "find(scenario=None, faults_max=None, runs_max=20000)",
    "search(space, faults_max=3, runs_max=20000)": "search(scenario=None, faults_max=None, runs_max=20000)",
    "staleness(profile, *, n=3, r=1, w=1, trials=1000000, seed=1, at_ms=(0, 10), progress=...)": (
        'staleness(latency="LNKD-DISK", *, n=3, r=1, w=1, trials=1000000, seed=1, at_ms=(0, 10), progress=...)'
    ),
}

# The other spellings that 4.0 has removed, and a part of each one's error.
REMOVED_SPELLINGS = {
    "qs.check(sim, condition='convergence')": "There's no argument condition. Choose from subject, guarantee",
    "qs.find(space=sim)": "space: Unknown setting",
    "qs.search(space=sim)": "space: Unknown setting",
    "qs.staleness(profile='EVEN')": "There's no argument profile. Did you mean latency?",
    "qs.staleness(trials=10).consistent_at['10']": "only for the numbers 0, 10",
    "qs.Node": "quorumscope.protocol.Node",
    "from quorumscope import handles": "quorumscope.protocol.handles",
}


@pytest.mark.parametrize("spelling", REMOVED_SPELLINGS)
def test_a_removed_spelling_is_an_error(spelling: str) -> None:
    with pytest.raises((AttributeError, ImportError, KeyError, TypeError, quorumscope.Refused)) as raised:
        exec(spelling, {"qs": quorumscope, "sim": quorumscope.Simulation()})
    assert REMOVED_SPELLINGS[spelling] in str(raised.value)


@each_sample("api.txt")
def test_every_call_of_the_python_api_still_works(sample: Path) -> None:
    for line in lines(sample):
        name = line.partition("(")[0]
        if name in REMOVED_NAMES:
            with pytest.raises(AttributeError):
                attrgetter(name)(quorumscope)
            continue
        thing = attrgetter(name)(quorumscope)
        old = REWRITTEN.get(line, line)
        if "(" in old:
            new = reference.signature(name, thing)
            (old_positional, old_named), (positional, named) = arguments(old), arguments(new)
            added = {*positional, *named} - {*old_positional, *old_named}
            assert positional[: len(old_positional)] == old_positional, (old, new)
            assert old_named <= {*positional, *named}, (old, new)
            assert all("=" in parameter or f"**{parameter.lstrip('*')}" in new for parameter in added), (old, new)


@each_sample("names.txt")
def test_built_in_things_keep_their_names(sample: Path) -> None:
    names = {f"lesson {content.slug}" for content in built_in()} | {
        f"challenge {content.slug}" for content in (*BREAK, *BUILD)
    }
    names |= {f"exercise {name}" for name in exercises()} | {f"question {name}" for name in ALL_KINDS}
    names |= {f"chapter {name}" for name in BUILT_IN}
    assert set(lines(sample)) <= names


def results(row: RoomRow, entries: list[Entry]) -> list[str]:
    present, _ = replay(row, entries).present()
    operations = (change.fields for change in present if isinstance(change.fields, OperationState))
    return [
        f"{operation.client} {operation.type} {operation.key} {operation.value} {operation.outcome}"
        for operation in operations
    ]


@each_sample("scenarios.txt")
def test_built_in_scenarios_have_the_same_results(sample: Path) -> None:
    """A room stores only the name of such a scenario. To change what happens in one, add it under a new name."""
    for name, until_us, checksum in map(str.split, lines(sample)):
        found = results(row_of(name, 1, int(until_us)), [])
        assert zlib.crc32("\n".join(found).encode()) == int(checksum), (name, found)


@each_sample("room.jsonl")
def test_a_log_file_and_a_link_have_the_same_results(sample: Path) -> None:
    expected = lines(sample.with_name("results.txt"))
    with sample.open("rb") as file:
        assert results(*read_log(file, "room.jsonl")) == expected
    link = lines(sample.with_name("links.txt"))[0].split()[0]
    assert results(*unpack(link.removeprefix("run#"))) == expected


@pytest.mark.slow
@pytest.mark.server
@pytest.mark.parametrize(("version", "points"), [(VERSION_2, 4), (VERSION_3, 3)], ids=[VERSION_2.name, VERSION_3.name])
def test_a_database_keeps_its_room_and_its_points_and_a_chapter_file_opens(
    tmp_path: Path, version: Path, points: int
) -> None:
    create_database(tmp_path, version)
    site, chapter = (json.loads((version / name).read_bytes()) for name in ("site.json", "chapter.json"))
    with Server(tmp_path) as server:
        log = call(server, "GET", f"r/{site['room']}/log.jsonl").content
        assert results(*read_log(io.BytesIO(log), "log")) == lines(version / "results.txt")
        known = Class(server, site["class"], site["code"], site["token"])
        anna = known.ask("GET", "results")["students"][0]["results"]["c1"]
        assert {key: result["receipt"] for key, result in anna.items()} == site["receipts"]
        assert sum(result["points"] for result in anna.values()) == points
        assert known.join("Cleo")
        assert "id" in new_class(server).ask("POST", "chapters", chapter)


@pytest.mark.server
def test_a_copied_class_keeps_its_late_work_its_code_and_its_replaced_links(tmp_path: Path) -> None:
    """Its original was deleted. Ben and Dev were late, but Ben's work counts. His link and the teachers' are new."""
    create_database(tmp_path, VERSION_3)
    site = json.loads((VERSION_3 / "site.json").read_bytes())
    with Server(tmp_path) as server, Person(server) as visitor:
        known = Class(server, site["class"], site["code"], site["token"])
        students = known.ask("GET", "results")["students"]
        assert {student["name"]: points_by_item(student["results"]) for student in students} == site["points"]

        for name, token in site["students"].items():
            assert known.ask("GET", "assignments", token=token)["name"] == name
        for name, token in site["revoked"].items():
            assert not visitor.enter_class(token)["accepted"], name

        (exercise,) = (key for key in site["receipts"] if key.startswith("exercise-"))
        code = known.call("GET", f"assignments/c1/{exercise}", token=site["students"]["Anna"])
        assert "self.values = self.disk" in code.text


@pytest.mark.server
def test_a_lecture_keeps_its_votes_and_its_sent_run_and_an_assignment_its_opening_date(tmp_path: Path) -> None:
    """The teacher paged back so that Ben could vote, and sent a What if? without n3. Chapter 2 opens in 2100."""
    create_database(tmp_path, VERSION_4)
    site = json.loads((VERSION_4 / "site.json").read_bytes())
    with Server(tmp_path) as server, Person(server) as visitor:
        known = Class(server, site["class"], site["code"], site["token"])
        assert known.call("GET", "results.csv").content == (VERSION_4 / "results.csv").read_bytes()
        (question,) = known.ask("GET", "lectures/1")["questions"]
        assert (question["tally"]["counts"], question["has_replay"]) == ([1, 1, 0, 0], True)

        ada = site["students"]["Ada"]
        assert known.ask("GET", "assignments", token=ada)["assignments"] == []
        (sent,) = known.ask("GET", "lectures/1/answers", token=ada)["sent_runs"]
        visitor.enter("copy", room=sent["recording"])
        assert visitor.world()["node", "n3"]["status"] == "down"


def points_by_item(by_chapter: dict[str, dict[str, Any]]) -> dict[str, int]:
    return {
        f"{chapter}/{key}": result["points"] for chapter, by_key in by_chapter.items() for key, result in by_key.items()
    }


@pytest.mark.slow
@pytest.mark.parametrize(
    ("sample", "storage", "word"),
    [
        *((sample, "{}", "violated") for sample in samples("exercise.txt")),
        (VERSION_2 / "exercise.txt", "self.disk", "ok"),
    ],
)
def test_an_exercise_file_tells_a_wrong_solution_from_a_right_one(
    tmp_path: Path, sample: Path, storage: str, word: str
) -> None:
    # The sample doesn't end in .py, so that no formatter changes it.
    exercise, mine = tmp_path / "exercise.py", tmp_path / "mine.py"
    exercise.write_bytes(sample.read_bytes())
    start = read_exercise(exercise.read_text(encoding="utf-8")).start
    mine.write_bytes(start.replace("= {}", f"= {storage}").encode())
    assert quorumscope.lab.check(mine, str(exercise)).word == word


@each_sample("*.html")
def test_a_lesson_still_passes_its_check(sample: Path) -> None:
    done = CliRunner().invoke(main, ["lessons", "check", str(sample)])
    assert done.exit_code == 0, done.output
