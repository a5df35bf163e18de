"""Viewers of another worker's class: slow ones don't hold up the others, and everyone catches up."""

from collections.abc import Iterator
from pathlib import Path
from queue import Queue
from types import SimpleNamespace

import pytest
from engineio.packet import Packet
from msgspec import Raw, structs

from engine import ENGINE_VERSION
from tests.support.school import Hall, School, hall
from webapp.classroom.access import Access
from webapp.classroom.commands import GoToItem
from webapp.classroom.relay import SILENT_S, Channel, Receiver, Relay, RelayMessage, RelayRequest, RelayUpdate
from webapp.i18n.catalog import ENGLISH
from webapp.rooms.replay import pack
from webapp.rooms.requests import Join
from webapp.rooms.scenarios import row_of
from webapp.rooms.sockets import BACKLOG_BYTES, Viewer

__all__ = ["hall"]

ACCESS = Access("a-class", "viewer")


class Outbox(Channel):
    """A channel that only stores what's sent, and receives the given messages once."""

    def __init__(self, *incoming: RelayMessage) -> None:
        self.incoming = incoming
        self.sent: list[RelayMessage] = []

    def send(self, message: RelayMessage) -> None:
        self.sent.append(message)

    def receive(self, timeout_s: float) -> Iterator[RelayMessage]:
        yield from self.incoming


class Worker:
    """A worker with viewers of another worker's class. The test answers its requests."""

    def __init__(self, folder: Path) -> None:
        school = School(folder)
        self.outbox = Outbox()
        self.now_s = 0.0
        self.receiver = Receiver(self.outbox, school.classes, lambda: self.now_s)
        self.number = 0

    def viewer(self, sid: str) -> Viewer:
        queue: Queue[Packet] = Queue()
        viewer = Viewer(sid, SimpleNamespace(queue=queue), queue.put, ENGLISH, "", "b")
        self.receiver.enter(viewer, ACCESS)
        return viewer

    def requests(self) -> list[RelayMessage]:
        """Return what the worker requests within a second."""
        self.outbox.sent.clear()
        self.now_s += 1.0
        self.receiver.tick()
        return self.outbox.sent

    def update(self, text: str, *, is_state: bool = False) -> None:
        self.number += 1
        self.receiver.update(RelayUpdate(ACCESS, self.number, [("frame", Raw(f'"{text}"'.encode()))], is_state))


def read(viewer: Viewer) -> list[str]:
    """Read everything that a viewer was sent, without the envelopes."""
    queue = viewer.socket.queue
    return [queue.get().data.removeprefix('2["frame","').removesuffix('"]') for _ in range(queue.qsize())]


@pytest.fixture
def worker(tmp_path: Path) -> Worker:
    return Worker(tmp_path)


def test_a_slow_viewer_gets_the_current_state_after_reading_everything(worker: Worker) -> None:
    slow, fast = worker.viewer("slow"), worker.viewer("fast")
    assert worker.requests() == [RelayRequest(ACCESS, needs_state=True)]
    worker.update("state", is_state=True)
    assert worker.requests() == [RelayRequest(ACCESS, needs_state=False)]
    large = "x" * (BACKLOG_BYTES // 2)
    for text in (large, large, "missed"):
        worker.update(text)
        assert read(fast)[-1] == text
    assert slow.waiting < 2 * BACKLOG_BYTES
    # It gets nothing new before it has read everything.
    assert worker.requests() == [RelayRequest(ACCESS, needs_state=False)]
    worker.update("too early", is_state=True)
    assert read(slow) == ["state", large, large]
    assert worker.requests() == [RelayRequest(ACCESS, needs_state=True)]
    worker.update("state again", is_state=True)
    worker.update("new")
    assert (read(slow), read(fast)) == (["state again", "new"], ["new"])


def test_after_a_lost_update_everyone_gets_the_current_state(worker: Worker) -> None:
    viewer = worker.viewer("one")
    worker.update("state", is_state=True)
    worker.number += 1
    worker.update("after the gap")
    assert read(viewer) == ["state"]
    assert worker.requests() == [RelayRequest(ACCESS, needs_state=True)]
    worker.update("state again", is_state=True)
    assert read(viewer) == ["state again"]


def test_a_viewer_who_has_left_gets_nothing_however_late_the_answer_comes(worker: Worker) -> None:
    left, stayed = worker.viewer("left"), worker.viewer("stayed")
    worker.receiver.leave(left, ACCESS)
    worker.update("state", is_state=True)
    assert (read(left), read(stayed)) == ([], ["state"])


def test_if_the_class_s_worker_is_silent_its_viewers_go_there(worker: Worker) -> None:
    viewer = worker.viewer("one")
    moved: list[str] = []
    worker.receiver.classes.on_lost.append(moved.extend)
    while worker.now_s <= SILENT_S:
        assert moved == []
        worker.requests()
    assert moved == ["one"]
    assert not viewer.is_relayed
    assert worker.requests() == []


def test_a_relayed_viewer_learns_that_the_run_is_from_another_version(hall: Hall) -> None:
    old_row = structs.replace(row_of("five-nodes", 1, 0), engine_version=ENGINE_VERSION - 1)
    hall.teach(GoToItem(hall.save({"kind": "sandbox", "packed": pack(old_row, [])}), 0))
    channel = Outbox(RelayRequest(hall.viewer, needs_state=True))
    Relay(channel, hall.classes).receive_forever()

    receiver = Receiver(Outbox(), hall.classes, lambda: 0.0)
    queue: Queue[Packet] = Queue()
    viewer = Viewer("projector", SimpleNamespace(queue=queue), queue.put, ENGLISH, "", "b")
    receiver.enter(viewer, hall.viewer)
    for update in channel.sent:
        assert isinstance(update, RelayUpdate)
        receiver.update(update)
    joined = receiver.answer(viewer, hall.viewer, Join(hall.state.stage))
    assert [note.code for note in joined.notes] == ["other_engine"]
