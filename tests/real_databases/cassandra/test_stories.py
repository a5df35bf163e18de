"""Cassandra gives the results of the written stories. The engine gives those, and the recorded ones, without Java."""

from collections.abc import Iterator

import pytest

from engine.model.commands import Delete
from tests.real_databases.cassandra import stories
from tests.real_databases.cassandra.random_stories import random_story
from tests.real_databases.cassandra.real import Cassandra
from tests.real_databases.cassandra.recordings import RECORDINGS, as_text, disagreement, forced_steps, read_recordings
from tests.real_databases.cassandra.stories import ALL_UP, MISSED_WRITE, STORIES, lose, read
from tests.real_databases.planted_bugs import CASSANDRA_BUGS, Bug
from tests.real_databases.simulated import surprises
from tests.real_databases.stories import KEY, Step, Story, compare
from tools import programs

RECORDED = read_recordings()
SEEDS = 2
# Each recording agrees within this many seeds. So if none of them gives it, a planted bug is the reason.
SEEDS_MAX = 30
each_story = pytest.mark.parametrize("story", STORIES, ids=lambda story: story.title)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cassandra]:
    with Cassandra(tmp_path_factory.mktemp("cassandra")) as cluster:
        cluster.warm_up()
        yield cluster


@pytest.mark.release("cassandra")
@programs.needs_linux
@each_story
def test_the_real_database(story: Story, cluster: Cassandra) -> None:
    played = zip(story.steps, cluster.play(story).steps, strict=True)
    found = [compare(step, recorded.real("cassandra"), step.real("cassandra")) for step, recorded in played]
    assert list(filter(None, found)) == []


@each_story
def test_every_seed_gives_a_written_story(story: Story) -> None:
    assert [surprise for seed in range(SEEDS) for surprise in surprises("cassandra", story, seed)] == []
    assert bool(story.why) == story.differs("cassandra")


@pytest.mark.parametrize("story", RECORDED, ids=lambda story: story.title)
def test_the_engine_agrees_with_a_recording(story: Story) -> None:
    assert disagreement(story, SEEDS, SEEDS_MAX) is None


@pytest.mark.parametrize("bug", CASSANDRA_BUGS, ids=lambda bug: bug.name)
def test_a_recording_notices_a_planted_bug(bug: Bug, monkeypatch: pytest.MonkeyPatch) -> None:
    [witness] = (story for story in RECORDED if f"cassandra: {story.title}".startswith(bug.witness))
    bug.plant(monkeypatch)
    assert disagreement(witness, SEEDS, SEEDS_MAX)


def test_recordings_are_saved_as_they_are_read() -> None:
    assert "".join(map(as_text, RECORDED)) == RECORDINGS.read_text(encoding="utf-8")


def test_the_engine_accepts_every_command_of_a_random_story() -> None:
    results = [result for seed in range(10) for _, result in surprises("cassandra", random_story(seed))]
    assert results
    assert [result for result in results if "refused" in result] == []


DELETED = Step(Delete("A", KEY), "ok: ∅ ∅ ∅")
ONE_SILENT = [*ALL_UP, Step(lose("get_request", "n2"), "apple apple apple")]


@pytest.mark.parametrize(
    ("before", "level", "is_forced"),
    [
        (ALL_UP, "QUORUM", True),
        (MISSED_WRITE, "ONE", True),
        (MISSED_WRITE, "QUORUM", False),
        (MISSED_WRITE, "ALL", True),
        (ONE_SILENT, "QUORUM", True),
        (ONE_SILENT, "EACH_QUORUM", False),
        ([DELETED], "QUORUM", True),
        ([DELETED, DELETED], "QUORUM", False),
    ],
)
def test_a_read_is_forced_unless_its_replicas_matter(before: list[Step], level: str, is_forced: bool) -> None:
    story = stories.story("", [*before, Step(read(level, "n1"), "nothing: - - -")])
    assert forced_steps(story) == len(before) + is_forced
