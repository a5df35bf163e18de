"""Real databases give the results in stories.py, and so does the engine. Only the first half needs the databases."""

import fcntl
import time
from pathlib import Path

import pytest

from tests.real_databases.cluster import RealCluster, eventually
from tests.real_databases.garage import Garage
from tests.real_databases.planted_bugs import BUGS, Bug
from tests.real_databases.simulated import surprises
from tests.real_databases.stories import STORIES, VERSIONS, Step, Story, compare, result_of
from tests.real_databases.swift import Swift
from tools import programs

DATABASES = {"garage": (Garage, programs.garage), "swift": (Swift, programs.swift_python)}
CASES = [(database, story) for database in DATABASES for story in STORIES if database in story.databases]
each_story = pytest.mark.parametrize(
    ("database", "story"), CASES, ids=[f"{name}: {story.title}" for name, story in CASES]
)

# Disks still change after the answer. A result must appear within the first time, and hold after the second.
APPEARS_WITHIN_S, HOLDS_FOR_S = 10, 0.2
ATTEMPTS = 3


@pytest.mark.release("garage-swift")
@programs.needs_linux
@each_story
def test_the_real_database(database: str, story: Story, tmp_path_factory: pytest.TempPathFactory) -> None:
    kind, install = DATABASES[database]
    # Only one worker installs at a time.
    with Path(__file__).open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        executable = install(VERSIONS[database])
    for attempt in range(1, ATTEMPTS + 1):
        with kind(executable, tmp_path_factory.mktemp(database), story.nodes) as cluster:
            cluster.start()
            surprise = next(filter(None, (real_surprise(cluster, database, step) for step in story.steps)), None)
            if not surprise:
                return
            if attempt == ATTEMPTS or not cluster.may_have_repaired_itself():
                pytest.fail(f"{surprise} The logs are in {cluster.folder}.")


@each_story
def test_the_engine(database: str, story: Story) -> None:
    assert list(surprises(database, story)) == []
    assert bool(story.why) == any(map(story.differs, story.databases))


@pytest.mark.parametrize("bug", BUGS, ids=lambda bug: bug.name)
def test_a_planted_bug_is_found(bug: Bug, monkeypatch: pytest.MonkeyPatch) -> None:
    bug.plant(monkeypatch)
    # If a database differs anyway, it confirms nothing.
    agreeing = [(database, story) for database, story in CASES if not story.differs(database)]
    witnesses = [f"{database}: {story.title}" for database, story in agreeing if any(surprises(database, story))]
    assert any(witness.startswith(bug.witness) for witness in witnesses), witnesses


def real_surprise(cluster: RealCluster, database: str, step: Step) -> str | None:
    answer, expected = cluster.apply(step.command), step.real(database)
    eventually(lambda: not compare(step, result_of(answer, cluster.disks()), expected), APPEARS_WITHIN_S)
    time.sleep(HOLDS_FOR_S)
    return compare(step, result_of(answer, cluster.disks()), expected)
