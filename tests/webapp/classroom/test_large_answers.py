"""However large a class is, a request builds little at a time, and an unread answer doesn't keep it in memory."""

import gc
import gzip
import io
import json
import random
import tracemalloc
import weakref
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from pathlib import Path
from unittest.mock import Mock
from zipfile import ZipFile

import pytest
from werkzeug.test import TestResponse

from webapp.app import create_app
from webapp.classroom.model import commands as c
from webapp.classroom.model import events
from webapp.classroom.model.chapters import ChallengeItem, ClassChapter, ExerciseItem, LessonItem
from webapp.classroom.people.admission import JoinRequest
from webapp.classroom.registry import Classes
from webapp.server.http import responses
from webapp.server.limits import garbage
from webapp.server.limits.usage import Sender
from webapp.server.pieces import ZIP_BYTES_PER_FILE
from webapp.settings import ServerSettings
from webapp.store.log_store import Entry

pytestmark = pytest.mark.slow

PATHS = ["", "/assignments", "/results", "/results.csv", "/code.zip", "/export", "/members/m1", "/members/m1/results"]


class FilledClass:
    """A class whose answers are much larger than its state. The first student has all the code, as after merges."""

    def __init__(self, folder: Path, chapters: int, students: int) -> None:
        app, self.site = create_app(ServerSettings(data_dir=folder), "threading")
        self.client = app.test_client()
        self.classes = self.site[Classes]
        row, self.token = self.classes.create("Large")
        self.id = row.id
        self.teacher = self.classes.access(self.token)
        self.student_token = self.classes.join(self.id, JoinRequest("Ada"))
        lessons = [LessonItem(name=f"l{number}", title="😀" * 280, notes="😀" * 2_000) for number in range(20)]
        exercises = [ExerciseItem(name=f"e{number}", title="Code") for number in range(15)]
        custom = {"space": {"note": "?>" * 7_000}, "best": []}
        challenges = [ChallengeItem(id=str(number), custom=custom) for number in range(15)]
        code = "😀" + random.Random(1).randbytes(9_999).hex()
        for _ in range(chapters):
            chapter = self.classes.save_chapter(
                self.teacher, None, ClassChapter(1, "W", (*lessons, *exercises, *challenges))
            )
            self.classes.do(self.teacher, c.Assign(chapter, 2**41))
            self._record([events.HandedIn("m1", chapter, item.key, 1, "R", "not_passing", code) for item in exercises])
        for member in (f"m{number + 2}" for number in range(students)):
            solved = [events.HandedIn(member, events.ANY_CHAPTER, item.key, 1, "R", "solved") for item in lessons]
            self._record([events.MemberJoined(member, member), *solved])
        self._record([events.QuestionAsked(("A", "B"), "Why?"), events.Voted("m1", 0)] * 5)
        writes = (
            json.dumps({"type": "write", "client": "A", "key": "x", "value": f"{number:064}"})
            for number in range(200 * chapters)
        )
        room = self.classes.state(self.id).lectures.stage
        self.site.store.extend(room, (Entry(seq, seq, "m1", write) for seq, write in enumerate(writes, 1)))

    def _record(self, new_events: list[events.Event]) -> None:
        self.classes.record(self.id, "class", new_events)

    def open(self, path: str, method: str = "GET", encoding: str = "identity") -> TestResponse:
        token = self.student_token if path == "/assignments" else self.token
        headers = {"Authorization": f"Bearer {token}", "Accept-Encoding": encoding}
        response = self.client.open(f"/classes/{self.id}{path}", method=method, headers=headers)
        assert response.status_code == 200, response.text
        return response


@pytest.fixture(scope="module")
def small(tmp_path_factory: pytest.TempPathFactory) -> Iterator[FilledClass]:
    filled = FilledClass(tmp_path_factory.mktemp("data"), chapters=2, students=3)
    with closing(filled.site):
        yield filled


def content(response: TestResponse) -> object:
    """Return a response's content without what differs each time."""
    with response:
        data = gzip.decompress(response.data) if response.content_encoding else response.data
    if response.is_json:
        return json.loads(data) | {"now_ms": 0, "next_token": "", "own_projector": ""}
    if response.mimetype == "text/csv":
        return data
    with ZipFile(io.BytesIO(data)) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


@pytest.mark.parametrize("path", PATHS)
def test_an_unread_answer_lets_its_class_go_and_still_ends_the_same(
    small: FilledClass, monkeypatch: pytest.MonkeyPatch, path: str
) -> None:
    monkeypatch.setattr(responses, "CHUNK_BYTES", 10**9)
    whole = small.open(path)
    monkeypatch.setattr(responses, "CHUNK_BYTES", len(whole.data) // 3)
    streamed = small.open(path, encoding="gzip")
    assert streamed.content_length is None

    state = weakref.ref(small.classes.state(small.id))
    small.classes.reload(small.id)
    if state():
        gc.collect()
    assert state() is None
    assert content(streamed) == content(whole)


@pytest.mark.parametrize("path", PATHS)
def test_a_chapter_can_go_while_an_answer_is_read(
    small: FilledClass, monkeypatch: pytest.MonkeyPatch, path: str
) -> None:
    monkeypatch.setattr(responses, "CHUNK_BYTES", 100)
    streamed = small.open(path, encoding="br")
    assert streamed.content_encoding is None
    small.classes.do(small.teacher, c.DeleteChapter("c2"))
    assert content(streamed)
    small.classes.do(small.teacher, c.RestoreChapter("c2"))


def test_an_unread_archive_counts_the_memory_of_its_directory(
    small: FilledClass, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(responses, "CHUNK_BYTES", 100)

    def counted(path: str) -> int:
        connection = Mock(is_closed=False, has_left=lambda: False)
        connection.wait_for_turn.return_value = Sender("127.0.0.1", "download", lambda: False)
        headers = {"Authorization": f"Bearer {small.token}"}
        small.client.get(f"/classes/{small.id}{path}", headers=headers, environ_base={responses.CONNECTION: connection})
        return connection.stream_bytes

    exercises, students = 30, 4
    assert counted("/code.zip") - counted("/results.csv") == exercises * students * ZIP_BYTES_PER_FILE


@pytest.mark.release("server")
def test_no_request_builds_much_at_a_time(tmp_path: Path, request: pytest.FixtureRequest) -> None:
    # Collect garbage as often as a server does. The other tests seldom do that.
    request.addfinalizer(partial(gc.set_threshold, *gc.get_threshold()))
    gc.set_threshold(garbage._YOUNG_AFTER, garbage._MIDDLE_AFTER)
    large = FilledClass(tmp_path, chapters=30, students=200)
    with closing(large.site):
        for method, path in [*(("GET", path) for path in PATHS), ("DELETE", "/members/m1")]:
            tracemalloc.start()
            try:
                with large.open(path, method) as response:
                    held_bytes = max(tracemalloc.get_traced_memory()[0] for _ in response.iter_encoded())
                _, peak_bytes = tracemalloc.get_traced_memory()
            finally:
                tracemalloc.stop()
            assert peak_bytes < 15_000_000, (method, path)
            assert held_bytes < 4_000_000, (method, path)
