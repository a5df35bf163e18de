"""A long log is read once, and read or deleted in small steps, between which others can run."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from itertools import pairwise
from typing import Any

import pytest
from msgspec import structs
from sqlalchemy import event

from engine.model.outcomes import Refused
from tests.support.school import Hall
from tests.support.server import ANSWER_WITHIN_S
from tests.support.store import class_entry
from webapp.app import create_app
from webapp.classroom.model.events import ClassNamed
from webapp.classroom.own_chapters.own_lessons import slug_in
from webapp.classroom.registry import Classes
from webapp.classroom.views import retention_rules
from webapp.server.limits.retention import Retention
from webapp.settings import ServerSettings

EVENTS = 3_000
STEP_MAX = 500


@pytest.fixture(autouse=True)
def long_log(hall: Hall) -> None:
    hall.classes.record(hall.id, "teacher", [ClassNamed("Long")] * (EVENTS - hall.state.seq))


def watch_reads(classes: Classes) -> list[int]:
    """Return a list that gets the number of rows of each query for events."""
    sizes: list[int] = []

    @event.listens_for(classes.store.database.engine, "before_cursor_execute")
    def count(_connection: object, cursor: Any, statement: str, parameters: object, *_: object) -> None:
        if statement.startswith("SELECT") and "class_log.event" in statement:
            sizes.append(len(cursor.connection.execute(statement, parameters).fetchall()))

    return sizes


@pytest.mark.slow
def test_many_requests_read_a_log_once_and_in_batches(hall: Hall) -> None:
    app, site = create_app(ServerSettings(data_dir=hall.folder), "threading")
    sizes, token = watch_reads(site[Classes]), hall.classes.tokens.sign(hall.teacher)

    def visit(_number: int) -> None:
        client = app.test_client()
        assert client.get(f"/lessons/{slug_in(hall.id, 'c1', 'guessed')}").status_code == 404
        assert client.post("/classes/mine", json={"tokens": [token] * 10}).text.count('"Long"') == 10
        assert client.get(f"/classes/{hall.id}", headers={"Authorization": f"Bearer {token}"}).status_code == 200

    with closing(site), ThreadPoolExecutor(8) as threads:
        list(threads.map(visit, range(8)))
    assert sum(sizes) == EVENTS
    assert max(sizes) <= STEP_MAX


def test_a_batch_does_not_measure_the_large_events_after_it(hall: Hall) -> None:
    store = hall.classes.store
    large = [structs.replace(class_entry(EVENTS + number), event="x" * 600_000) for number in range(1, 9)]
    store.append_to_class(hall.id, large)
    measured: list[int] = []

    def length(text: str) -> int:
        measured.append(len(text))
        return len(text)

    @event.listens_for(store.database.engine, "before_cursor_execute")
    def watch_length(_connection: object, cursor: Any, *_: object) -> None:
        cursor.connection.create_function("length", 1, length)

    assert store.class_entries(hall.id, EVENTS, count=8) == large[:2]
    # Each is measured for its limit, and again for the total.
    assert 0 < len(measured) <= 4


def test_the_last_batch_of_a_long_log_is_no_more_work_than_the_first(hall: Hall) -> None:
    store = hall.classes.store
    instructions: list[None] = []

    @event.listens_for(store.database.engine, "before_cursor_execute")
    def count_instructions(_connection: object, cursor: Any, *_: object) -> None:
        cursor.connection.set_progress_handler(lambda: instructions.append(None), 10)

    def work_after(seq: int) -> int:
        instructions.clear()
        assert len(store.class_entries(hall.id, seq, count=100)) == 100
        return len(instructions)

    assert 0 < work_after(EVENTS - 100) < 2 * work_after(0)


def test_another_class_goes_on_while_a_log_is_read(hall: Hall) -> None:
    classes = hall.restart()
    other_id, _, _ = hall.open()
    sizes, read = watch_reads(classes), [0]

    def let_others_run() -> None:
        thread.submit(classes.record, other_id, "teacher", [ClassNamed("Other")]).result(ANSWER_WITHIN_S)
        read.append(sum(sizes))

    classes.time_slice = let_others_run
    with ThreadPoolExecutor(1) as thread:
        assert classes.preload(hall.id).state.seq == EVENTS
    assert max(after - before for before, after in pairwise([*read, EVENTS])) <= STEP_MAX


def test_a_class_is_deleted_in_steps_and_never_opens_in_between(hall: Hall) -> None:
    deleting, other_worker, left = hall.classes, hall.restart(), [EVENTS]
    other_worker.preload(hall.id)

    def let_others_run() -> None:
        left.append(hall.site.count("class_log"))
        for classes in (deleting, other_worker):
            with pytest.raises(Refused, match="unknown_class"):
                classes.read(hall.id)

    deleting.time_slice = let_others_run
    deleting.delete(hall.id)
    assert max(before - after for before, after in pairwise([*left, 0])) <= STEP_MAX
    assert hall.site.count("classes") == 0


def test_an_interrupted_deletion_is_finished_later(hall: Hall) -> None:
    def crash_halfway() -> None:
        if hall.site.count("class_log") < EVENTS / 2:
            raise SystemExit

    hall.classes.time_slice = crash_halfway
    with pytest.raises(SystemExit):
        hall.classes.delete(hall.id)
    retention = Retention(lambda _: None, hall.now_ms)
    retention.rules = retention_rules(ServerSettings(), hall.restart())
    assert retention.sweep() == {"half_deleted_classes": 1}
    assert [hall.site.count(table) for table in ("classes", "class_log", "rooms")] == [0, 0, 0]
