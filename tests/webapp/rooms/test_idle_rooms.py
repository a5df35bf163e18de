"""Idle rooms cost nothing, and viewers don't notice."""

from pathlib import Path

import pytest

from engine.model.commands import Configure, Write
from engine.model.units import MS, SECOND, Us
from tests.support.rooms import Site, busy_room
from webapp.rooms.room import REST_AFTER_S, Room
from webapp.runs.commands import SPEED_DEFAULT, Pause, RunClock
from webapp.runs.frames import Frame


def settled(site: Site) -> str:
    """A room with a viewer and nothing left to do."""
    room = site.rooms.open("five-masters", 42)
    site.rooms.join(room, lambda frame: None)
    site.rooms.submit(room, "t", Write("A", "x", "apple"))
    while site.rooms.current_run(room).next_event_us is not None:
        site.pass_time(1)
    site.pass_time(1)
    return room


def waiting(site: Site) -> str:
    """A room whose next event is far away."""
    room = settled(site)
    site.rooms.submit(room, "t", Configure(gossip_every_us=10 * SECOND))
    site.pass_time(1)
    return room


def test_the_clock_rests_while_nothing_is_scheduled(site: Site) -> None:
    room = settled(site)
    last = site.frames[-1]
    site.pass_time(100)
    assert site.keyframe(room).now_us == last.quiet_until_us == last.now_us + REST_AFTER_S * MS
    # It resumes from there, and doesn't catch up on the time that has passed.
    at_us = site.rooms.submit(room, "t", Write("A", "x", "pear")).at_us
    site.pass_time(0.5)
    assert at_us == last.quiet_until_us
    assert site.keyframe(room).now_us == pytest.approx(at_us + MS / 2, abs=1)


def test_an_idle_room_is_skipped_but_its_clock_is_right(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    room = waiting(site)
    before_us, frames = site.keyframe(room).now_us, len(site.frames)
    site.pass_time(0.05)
    with monkeypatch.context() as alone:
        alone.delattr(Room, "new_frames")
        site.pass_time(100)
    assert len(site.frames) == frames
    assert site.keyframe(room).now_us == pytest.approx(before_us + 100.05 * SPEED_DEFAULT * SECOND, abs=1)
    assert site.rooms.submit(room, "t", Write("A", "x", "pear")).at_us == site.keyframe(room).now_us
    site.pass_time(5)
    assert len(site.frames) > frames + 1, "it has woken up"


def test_the_clock_stops_without_viewers_and_while_paused(site: Site) -> None:
    room = waiting(site)
    site.pass_time(3)
    site.rooms.leave(room)
    left_us = site.rooms.row(room).clock_us
    site.pass_time(20)
    assert site.rooms.row(room).clock_us == left_us
    site.rooms.join(room, lambda frame: None)
    site.pass_time(1)
    assert site.rooms.row(room).clock_us == left_us + MS
    site.rooms.submit(room, "t", Pause())
    site.pass_time(5)
    assert site.rooms.row(room).clock_us == left_us + MS
    site.rooms.submit(room, "t", RunClock())
    site.pass_time(5)
    # Each period loses less than a microsecond.
    assert site.rooms.row(room).clock_us == pytest.approx(left_us + 6 * MS, abs=3)


def test_skipping_a_room_does_not_change_what_it_shows(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def summary(frame: Frame) -> tuple[Us, Us | None, int, object]:
        return frame.now_us, frame.quiet_until_us, frame.seq, frame.changes

    (tmp_path / "rests").mkdir()
    (tmp_path / "never").mkdir()
    rests, never = Site(tmp_path / "rests"), Site(tmp_path / "never")
    room = busy_room(rests)
    with monkeypatch.context() as awake:
        awake.setattr(Room, "skip", lambda room: None)
        other = busy_room(never)
    assert [summary(frame) for frame in rests.frames] == [summary(frame) for frame in never.frames]
    assert rests.rooms.digest(room) == never.rooms.digest(other)
