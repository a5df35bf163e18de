"""The benchmarks' simulated clients see what real ones see, and their verdicts can fail."""

import asyncio
import math
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from tests.bench.bots import attack
from tests.bench.crowd import Crowd, NotAccepted, act
from tests.bench.soak import slope, verdict
from tests.support.classroom import new_class
from tests.support.server import Server


async def a_lesson(server: Server) -> None:
    crowd = Crowd(server.address)
    one = new_class(server)
    teacher = await crowd.member(one.token)
    students = [await crowd.member(one.join(f"Student {number}")) for number in range(2)]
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


def test_a_crowd_sees_every_frame_and_measures_its_delay(tmp_path: Path) -> None:
    # Use a new thread: a browser test may have left an event loop in this one.
    with Server(tmp_path) as server, ThreadPoolExecutor(1) as thread:
        thread.submit(asyncio.run, a_lesson(server)).result()


def test_a_new_code_stops_an_attack_from_the_address_of_the_class(tmp_path: Path) -> None:
    with Server(tmp_path) as server, ThreadPoolExecutor(1) as thread:
        outcome = thread.submit(asyncio.run, attack(server, students_count=4, bots_count=20, phase_s=0.3)).result()
    assert outcome.names == {f"Student {number}" for number in range(4)}


def test_growth_is_distinguished_from_stable_values_and_noise() -> None:
    minutes = [number / 2 for number in range(40)]
    noise = [(-1) ** number for number in range(40)]
    flat = slope(minutes, [100 + 0.5 * one for one in noise])
    leak = slope(minutes, [100 + minute + one for minute, one in zip(minutes, noise, strict=True)])
    loud = slope(minutes[:8], [100 + 30 * one for one in noise[:8]])
    assert math.isclose(leak[0], 60, rel_tol=0.1)
    assert [verdict(*each, bound=20) for each in (flat, leak, loud)] == ["flat", "grows", "inconclusive"]
