"""The benchmarks' simulated clients see what real ones see."""

import asyncio
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from tests.bench.crowd import Crowd, NotAccepted, act
from tests.support.classroom import new_class
from tests.support.server import Server
from webapp.rooms.room import REST_AFTER_S


async def a_lesson(server: Server) -> None:
    crowd = Crowd(server.address)
    known = new_class(server)
    known.go_live()
    teacher = await crowd.member(known.token)
    students = [await crowd.member(known.join(f"Student {number}")) for number in range(2)]
    acting = asyncio.create_task(act(crowd, teacher, "A", every_s=0.2))
    async with asyncio.timeout(60):
        while students[0].number < 25:
            await asyncio.sleep(0.05)
    acting.cancel()
    waited_ms = await acting
    assert len(waited_ms) >= 2 and min(waited_ms) > 0
    assert not crowd.refused
    for student in students:
        assert student.room == teacher.room
        assert student.frames > 20 and student.wholes == 1 and student.gaps == 0
        assert student.bytes > 100 * student.frames
    watched = crowd.rooms[str(teacher.room)]
    late_ms, under_way_ms = watched.late_ms(), watched.under_way_ms()
    assert len(late_ms) == len(under_way_ms) > 0
    assert min(under_way_ms) == 0
    assert all(late >= under_way for late, under_way in zip(late_ms, under_way_ms, strict=True))
    # The crowd reports that students can't change the class cluster.
    with pytest.raises(NotAccepted, match="watch_only"):
        await students[0].does("read", client="A", key="x")
    students[0].drop()
    again = await crowd.line()
    await again.switch_room("open")
    assert again.room != teacher.room
    for line in (again, teacher, students[1]):
        line.drop()


async def a_rest(server: Server) -> None:
    crowd = Crowd(server.address)
    line = await crowd.line()
    await line.switch_room("open")
    await line.does("configure", latency="EVEN")
    await line.does("set_speed", speed=0.1)
    watched = crowd.rooms[str(line.room)]
    for value in ("plum", "pear"):
        watched.restart()
        await line.does("write", client="A", key="x", value=value)
        await asyncio.sleep(REST_AFTER_S + 1)
    # If the rest counted as a delay, no frame of the second write would be on time.
    assert min(watched.under_way_ms()) == 0
    line.drop()


@pytest.mark.slow
@pytest.mark.parametrize("story", [a_lesson, pytest.param(a_rest, marks=pytest.mark.slow)])
def test_a_crowd_sees_every_frame_and_measures_its_delay(tmp_path: Path, story: Callable[[Server], Any]) -> None:
    # Use a new thread: a browser test may have left an event loop in this one.
    with Server(tmp_path) as server, ThreadPoolExecutor(1) as thread:
        thread.submit(asyncio.run, story(server)).result()
