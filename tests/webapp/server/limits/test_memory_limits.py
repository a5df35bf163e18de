"""Where exactly each limit of the memory lies. The server has 100 MB, so a network's share is 14 MB."""

from bisect import bisect_left

import pytest

from engine.model.outcomes import Refused
from tests.support.connections import ManualTime
from webapp.server import memory as accounting
from webapp.server.memory import (
    BODY,
    CLASS,
    CLASS_ROOM,
    LONG_WORK,
    ROOM,
    SMALL_BYTES,
    SOCKET,
    TINY_BYTES,
    Memory,
    Purpose,
    Reservation,
)

MB = 1_000_000


@pytest.fixture(autouse=True)
def clock(monkeypatch: pytest.MonkeyPatch) -> ManualTime:
    clock = ManualTime()
    monkeypatch.setattr(accounting, "time", clock)
    return clock


def holding(
    memory: Memory, size: int, purpose: Purpose = ROOM, principal: str = "", network: str = "here"
) -> Reservation:
    reservation = Reservation(memory, purpose, network, principal)
    reservation.record(size)
    return reservation


@pytest.mark.parametrize(
    ("purpose", "principal", "others", "margin", "most"),
    [
        (ROOM, "", [], 0, 10_360_000),
        (ROOM, "a/Mia", [(MB,)], 0.24, 6 * MB),
        (ROOM, "", [(14 * MB,)], 0, TINY_BYTES),
        (SOCKET, "", [(500_000, BODY, "a/Mia")], 0, 11_200_000),
        (SOCKET, "", [(MB, CLASS, "a"), (2 * MB, CLASS_ROOM, "a/Mia")], 0, 11_200_000),
        (SOCKET, "", [(80 * MB - 1_000, ROOM, "", "there")], 0, 11_200_000),
        (SOCKET, "", [(80 * MB - 999, ROOM, "", "there")], 0, 2_800_000),
        (SOCKET, "a/Mia", [(50_000, SOCKET, "a/Mia"), (14 * MB,)], 0, 450_000),
        (SOCKET, "a/Mia", [(300_000, BODY, "a/Leo"), (14 * MB,)], 0, 500_000),
        (BODY, "a/Mia", [(50_000, BODY, "a/Leo"), (17 * MB,)], 0, 4_950_000),
        (BODY, "a/Mia", [(50_000, BODY, "b/Leo"), (90 * MB,)], 0, 5 * MB),
        (BODY, "a/Mia", [(80 * MB, CLASS, "b"), (14 * MB,)], 0, 1_250_000),
        (CLASS_ROOM, "a/Mia", [(MB, CLASS_ROOM, "a/Leo")], 0.1, 7_800_000),
        (CLASS_ROOM, "a/Mia", [(20 * MB, CLASS_ROOM, "a/Leo")], 0, 2 * MB),
        (CLASS_ROOM, "a/Mia", [(25 * MB, CLASS_ROOM, "b/Leo")], 0, 11 * MB),
        (CLASS_ROOM, "", [], 0, 7 * MB),
    ],
)
def test_how_far_a_reservation_can_grow(
    purpose: Purpose, principal: str, others: list[tuple], margin: float, most: int
) -> None:
    memory = Memory(100)
    reservation = holding(memory, 1_000, purpose, principal)
    for other in others:
        holding(memory, *other)
    first_refused = bisect_left(range(100 * MB), 1, key=lambda size: not reservation.fits(size, margin))
    # The limits are floats, which can be a little too low.
    assert first_refused in (most, most + 1)


@pytest.mark.parametrize(
    ("in_use", "network", "kept"),
    [(10 * MB, "here", 8), (14 * MB, "here", 2), (72 * MB, "there", 16), (79 * MB, "there", 12)],
)
def test_the_newest_evictable_things_keep_what_is_left(in_use: int, network: str, kept: int) -> None:
    memory = Memory(100)
    holding(memory, in_use, network=network)
    rooms = [Reservation(memory, CLASS_ROOM, "here", "a/Mia") for _ in range(20)]
    for room in rooms:
        room.offer(MB // 2)
    assert [room for room in rooms if not room.is_evicted] == rooms[-kept:]
    rooms[0].keep()
    assert (rooms[0].is_evicted, memory.held) == (False, in_use + 10 * MB)


def test_a_full_server_refuses_only_large_transfers() -> None:
    memory = Memory(100)
    holding(memory, 81 * MB, network="there")
    holding(memory, 0).resize(SMALL_BYTES + 1)
    body = holding(memory, 0, BODY)
    body.resize(SMALL_BYTES)
    with pytest.raises(Refused) as refused:
        body.resize(SMALL_BYTES + 1)
    assert (refused.value.code, refused.value.facts, body.size) == ("memory_full", {"retry_s": 5}, SMALL_BYTES)


@pytest.mark.parametrize(
    ("garbage", "purpose", "network", "needed", "is_trimmed"),
    [
        (2 * MB, ROOM, "here", 13_679_999, False),
        (2 * MB, ROOM, "here", 13_680_001, True),
        (2 * MB, LONG_WORK, "here", 14 * MB, False),
        (MB, ROOM, "here", 20 * MB, False),
        (14 * MB, ROOM, "there", 1, False),
        (14 * MB + 1, ROOM, "there", 1, True),
    ],
)
def test_the_heap_is_only_trimmed_if_garbage_is_in_the_way(
    garbage: int, purpose: Purpose, network: str, needed: int, is_trimmed: bool
) -> None:
    trims = []
    memory = Memory(100, lambda: trims.append(1))
    holding(memory, 20 * MB).cancel()
    holding(memory, garbage, purpose, network=network).release()
    holding(memory, needed)
    assert bool(trims) == is_trimmed


def test_large_things_wait_for_the_next_trim(clock: ManualTime) -> None:
    def trim() -> None:
        clock.now_s += 2
        trims_s.append(clock.now_s)

    trims_s: list[float] = []
    memory = Memory(100, trim)
    room = holding(memory, MB)
    for _ in range(2):
        holding(memory, 16 * MB).release()
    clock.now_s = 111
    room.resize(MB)
    with pytest.raises(Refused):
        room.resize(MB + 1)
    for now_s in (112, 200):
        clock.now_s = now_s
        room.resize(2 * MB)
    assert trims_s == [102, 114]
