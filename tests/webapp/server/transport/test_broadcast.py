"""Frames go directly to the sockets. A viewer who doesn't read them has a bounded backlog and delays no one else."""

import itertools
import json
import queue
import socket
import time
import urllib.request
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import msgspec
import pytest
import websocket
from msgspec import structs

from engine.model.changes import Change, NoteState
from engine.model.outcomes import Refused
from tests.support.clients import Client, Raw
from tests.support.server import UNLIMITED, Server
from webapp.i18n.catalog import ENGLISH
from webapp.rooms.broadcast import (
    BACKLOG_BYTES,
    BACKLOG_FRAMES,
    CHANGES_AT_ONCE,
    FRAME_MEGABYTES_MAX,
    POLL_BYTES,
    POLL_FRAMES,
    Broadcaster,
    Viewer,
    framed,
)
from webapp.runs.commands import Pace
from webapp.runs.frames import Frame
from webapp.server.monitoring import Metrics


class Line:
    """A connection like Engine.IO's. Messages stay in the queue until the other side reads them."""

    upgraded = True
    closed = False

    def __init__(self) -> None:
        self.queue: queue.Queue[Any] = queue.Queue()
        self.last = 0

    def send(self, packet: Any) -> None:
        self.queue.put(packet)

    def read(self) -> tuple[list[int], list[int]]:
        """Return the numbers of the frames, and the last number before each request for the viewer's position."""
        frames, seen_requests = [], []
        for _ in range(self.queue.qsize()):
            event, value = json.loads(self.queue.get().data[1:])
            if event == "frame":
                self.last = value["number"]
                frames.append(self.last)
            else:
                assert event == "request_seen"
                seen_requests.append(self.last)
        return frames, seen_requests


def frame(number: int, is_keyframe: bool = False, weight: int = 0) -> Frame:
    return Frame("room", "epoch" + "." * weight, number, is_keyframe, number, None, 0, Pace(), [], None)


def with_notes(frame: Frame, count: int, text: str) -> Frame:
    return structs.replace(frame, changes=count * [Change(0, "note", "note1", NoteState("said", {"text": text}))])


def watching(feeds: Broadcaster, sid: str) -> tuple[Viewer, Line]:
    """Add a viewer who has a keyframe and gets the next frames."""
    line = Line()
    viewer = Viewer(sid, line, line.send, ENGLISH, "127.0.0.1", "")
    feeds.join(viewer, frame(0, is_keyframe=True))
    return viewer, line


def test_a_viewer_who_does_not_read_has_a_limited_backlog_and_later_gets_a_keyframe() -> None:
    metrics = Metrics()
    feeds = Broadcaster(metrics)
    (slow, its), (quick, other) = watching(feeds, "slow"), watching(feeds, "quick")
    got = []
    for number in range(1, 3 * BACKLOG_FRAMES):
        feeds.publish(frame(number))
        frames, seen_requests = other.read()
        got += frames
        assert not any(feeds.seen(quick, "epoch", far) for far in seen_requests)
    assert got == list(range(3 * BACKLOG_FRAMES))
    read, seen_requests = its.read()
    assert read == list(range(BACKLOG_FRAMES + 1))
    assert (metrics.registry.get_sample_value("quorumscope_fell_behind_total"), feeds.behind) == (1, 1)
    # A viewer can't have read frames that weren't sent.
    assert not feeds.seen(slow, "epoch", 3 * BACKLOG_FRAMES)
    # It has read only some of them, or reports a position from before the room was reloaded.
    assert [feeds.seen(slow, "epoch", far) for far in seen_requests] == [False] * (len(seen_requests) - 1) + [True]
    assert not feeds.seen(slow, "other", read[-1])
    feeds.join(slow, frame(500, is_keyframe=True))
    assert feeds.behind == 0
    feeds.publish(frame(501))
    assert its.read()[0] == [500, 501]


def test_large_frames_count_toward_the_backlog_but_one_is_always_sent() -> None:
    feeds = Broadcaster(Metrics())
    slow, its = watching(feeds, "slow")
    for number in range(1, 6):
        feeds.publish(frame(number, weight=BACKLOG_BYTES * 2 // 3))
    read, seen_requests = its.read()
    assert read == [0, 1]
    # However few frames it got, the server asks again, so the viewer can catch up.
    assert seen_requests[-1] == 1
    assert feeds.seen(slow, slow.epoch, 1)
    feeds.join(slow, frame(5, is_keyframe=True))
    feeds.publish(frame(6, weight=BACKLOG_BYTES * 2))
    assert its.read()[0] == [5, 6]


def test_a_viewer_who_reads_everything_is_never_behind() -> None:
    feeds = Broadcaster(Metrics())
    first_viewer, its = watching(feeds, "one")
    for number in range(1, 100):
        feeds.publish(frame(number, weight=POLL_BYTES // 2))
        for far in its.read()[1]:
            assert not feeds.seen(first_viewer, first_viewer.epoch, far)
    assert its.last == 99


def test_viewers_who_join_together_are_asked_at_different_times() -> None:
    feeds = Broadcaster(Metrics())
    people = [watching(feeds, str(number)) for number in range(100)]
    for number in range(1, POLL_FRAMES + 2):
        feeds.publish(frame(number))
    seen_requests = [its.read()[1] for _, its in people]
    assert {len(times) for times in seen_requests} == {1}
    assert max(Counter(time for [time] in seen_requests).values()) <= 100 // 7


def test_viewers_who_left_get_no_more_frames() -> None:
    feeds = Broadcaster(Metrics())
    first_viewer, its = watching(feeds, "one")
    feeds.leave(first_viewer)
    feeds.publish(frame(1))
    assert its.read()[0] == [0]
    assert feeds.viewers(["room"]) == []


@pytest.mark.parametrize("size", [0, 1, 125, 126, 127, 65_535, 65_536, 200_000])
def test_messages_are_framed_like_the_protocol_says(size: int) -> None:
    ours, theirs = socket.socketpair()
    with ours, theirs:
        text = ("ä" + "x" * size)[:size]
        ours.sendall(framed(text.encode())[:100_000])
        reader = websocket.WebSocket()
        reader.sock = theirs
        ours.setblocking(False)
        rest = framed(text.encode())[100_000:]
        sent = ours.send(rest) if rest else 0
        assert sent == len(rest)
        assert reader.recv() == text


@pytest.fixture(scope="module")
def measured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("data"), QUORUMSCOPE_METRICS="on", **UNLIMITED) as server:
        yield server
        assert "Traceback" not in server.errors, server.errors


def metric(server: Server, name: str) -> float:
    with urllib.request.urlopen(f"{server.address}metrics") as response:
        return sum(
            float(line.rpartition(" ")[2])
            for line in response.read().decode().splitlines()
            if line.startswith((f"{name} ", f"{name}{{"))
        )


def lively(raw: Raw) -> str:
    """Create a room with changes in every tick, and return its ID."""
    room = raw.ask("open", {"seed": 3})["room"]
    for command in ({"type": "configure", "gossip_every_us": 1_000}, {"type": "set_speed", "speed": 0.1}):
        assert raw.ask("command", {"command": command})["accepted"]
    return str(room)


def test_frames_go_straight_to_the_sockets(measured: Server) -> None:
    """This relies on internals of the libraries. If they change, all frames would go through the queues."""
    with Client(measured) as client:
        client.open()
        client.do("configure", gossip_every_us=1_000)
        before = metric(measured, "quorumscope_frames_direct_total")
        count = len(client.frames)
        client.until(lambda: len(client.frames) >= count + 10)
        assert metric(measured, "quorumscope_frames_direct_total") >= before + 9


def test_requests_leave_nothing_for_the_garbage_collector(measured: Server) -> None:
    """Garbage collection pauses the server for everyone."""
    events = 2_000
    with Raw(measured) as line:
        epoch = "some other stay"
        line.ask("open", {"seed": 1})
        before = metric(measured, "python_gc_objects_collected_total")
        for number in range(events):
            line.send(f'42["seen",{json.dumps({"epoch": epoch, "number": number})}]')
        assert line.ask("digest", {})["seq"] == 0
        collected = metric(measured, "python_gc_objects_collected_total") - before
    assert collected < events, "less than one object for each"


@pytest.mark.release("server")
def test_only_the_viewer_who_stops_reading_falls_behind(measured: Server) -> None:
    with Raw(measured, small=True) as slow, Client(measured) as other:
        other.join(lively(slow))
        fell = metric(measured, "quorumscope_fell_behind_total")
        count = len(other.frames)
        # One viewer reads nothing. The other still gets every frame.
        for target in range(count, count + 2 * BACKLOG_FRAMES + 25, 25):
            other.until(lambda target=target: len(other.frames) > target, 60)
            # Without pongs, the server would close the connection after 20 s. On a busy machine, this takes longer.
            slow.send("3")
        other.world()
        assert metric(measured, "quorumscope_fell_behind_total") >= fell + 1
        frames = drained(slow)
        numbers = [received["number"] for received in frames]
        assert numbers == list(range(numbers[0], numbers[0] + len(numbers)))
        assert len(numbers) <= BACKLOG_FRAMES + 1
        slow.send("42" + json.dumps(["seen", {"epoch": frames[-1]["epoch"], "number": numbers[-1]}]))
        found = next(received for received in frames_of(slow) if received["number"] > numbers[-1])
        assert found["is_keyframe"]
        assert found["number"] > numbers[-1] + BACKLOG_FRAMES // 2


@pytest.mark.slow
def test_a_client_that_keeps_asking_without_reading_is_disconnected(measured: Server) -> None:
    """The server disconnects it immediately, and not only when its socket times out after 20 s."""
    with Raw(measured, small=True) as hostile, Client(measured) as other:
        other.join(lively(hostile))
        assert metric(measured, "quorumscope_connections") == 2
        deadline = time.monotonic() + 15
        while metric(measured, "quorumscope_connections") == 2:
            assert time.monotonic() < deadline, "it is still there"
            with suppress(OSError, websocket.WebSocketException):
                for _ in range(100):
                    hostile.send('42["resync",{}]')
        count = len(other.frames)
        other.until(lambda: len(other.frames) > count + 10)


def frames_of(raw: Raw) -> Iterator[dict[str, Any]]:
    for _ in itertools.count():
        raw._receive()
        yield from (event[1] for event in raw.events if event[0] == "frame")
        raw.events.clear()


def drained(raw: Raw) -> list[dict[str, Any]]:
    """Return all frames until no more arrive."""
    raw.socket.settimeout(1.0)
    frames: list[dict[str, Any]] = []
    deadline = time.monotonic() + 20
    try:
        for received_frame in frames_of(raw):
            frames.append(received_frame)
            assert time.monotonic() < deadline, "they do not end"
    except websocket.WebSocketTimeoutException:
        raw.socket.settimeout(10.0)
    return frames


@pytest.mark.parametrize("count", [0, 1, CHANGES_AT_ONCE, 2 * CHANGES_AT_ONCE + 1])
def test_a_frame_that_is_encoded_in_pieces_is_the_same_in_ascii(count: int) -> None:
    original = with_notes(frame(1), count, 'é梨 "🍐"\\')
    original = structs.replace(original, comparison=original.changes)
    encoded = bytes(Broadcaster(Metrics()).encoded(original))
    assert encoded.isascii()
    assert json.loads(encoded) == json.loads(msgspec.json.encode(original))


def test_a_large_frame_yields_for_each_piece_and_viewer_and_a_small_one_does_not() -> None:
    yields: list[None] = []
    feeds = Broadcaster(Metrics(), lambda: yields.append(None))
    for sid in "abc":
        watching(feeds, sid)
    feeds.publish(with_notes(frame(1), CHANGES_AT_ONCE, "x"))
    assert not yields
    feeds.publish(with_notes(frame(2), 4 * CHANGES_AT_ONCE, "x" * 1_000))
    assert len(yields) == 4 + 3


def test_a_frame_that_is_too_large_is_not_sent() -> None:
    feeds = Broadcaster(Metrics())
    missed: list[list[Viewer]] = []
    feeds.on_too_large.append(missed.append)
    viewer, line = watching(feeds, "a")
    too_large = with_notes(frame(1), 1_000 * FRAME_MEGABYTES_MAX, "x" * 1_000)
    feeds.publish(too_large)
    with pytest.raises(Refused) as refused:
        feeds.join(viewer, too_large)
    assert (refused.value.code, missed, line.read()) == ("too_large_to_show", [[viewer]], ([0], []))
