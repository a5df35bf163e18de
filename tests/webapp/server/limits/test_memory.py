"""Each network stays within its share of memory, whatever it asks for."""

import gc
import random
from contextlib import suppress

import pytest

from engine.model.outcomes import Refused
from webapp.server.memory import (
    BODY,
    CLASS,
    CLASS_ROOM,
    LONG_WORK,
    MESSAGE,
    REQUEST,
    ROOM,
    SOCKET,
    UNREAD_PACKETS,
    Memory,
    Purpose,
    Reservation,
)

MB = 1_000_000


def fill(memory: Memory, purpose: Purpose, network: str = "here", principal: str = "") -> list[Reservation]:
    """Reserve 100 kB at a time until that's refused."""
    made: list[Reservation] = []
    with pytest.raises(Refused, match="memory_full"):  # noqa: PT012
        for _ in range(10_000):
            reservation = Reservation(memory, purpose, network, principal)
            reservation.resize(100_000)
            made.append(reservation)
    return made


def evictable(memory: Memory, size: int, network: str = "here") -> Reservation:
    reservation = Reservation(memory, REQUEST, network)
    reservation.resize(size, reservation.release)
    return reservation


def test_rooms_leave_space_for_sockets_and_those_for_requests() -> None:
    memory = Memory(400)
    assert all(len(fill(memory, purpose)) > 30 for purpose in (ROOM, SOCKET, REQUEST))
    assert 45 * MB < memory.held < 60 * MB
    assert len(fill(memory, ROOM, "elsewhere")) > 400


def test_a_principal_has_an_allowance_and_no_more() -> None:
    memory = Memory(400)
    fill(memory, REQUEST)
    assert [len(fill(memory, REQUEST, principal=principal)) for principal in ("Mia", "Mia", "Ben")] == [5, 0, 5]


def test_the_oldest_evictable_things_of_the_same_network_make_room() -> None:
    memory = Memory(400)
    other = evictable(memory, 20 * MB, "elsewhere")
    kept, oldest, newer = (evictable(memory, 15 * MB) for _ in range(3))
    kept.keep()
    Reservation(memory, ROOM, "here").resize(15 * MB)
    assert [reservation.size > 0 for reservation in (other, kept, oldest, newer)] == [True, True, False, True]


def test_idle_rooms_leave_space_for_the_buffers_of_sockets() -> None:
    memory = Memory(400)
    idle = [Reservation(memory, ROOM, "here") for _ in range(1_000)]
    for room in idle:
        room.offer(100_000)
    assert 30 * MB < sum(room.size for room in idle if not room.is_evicted) < 35 * MB


def test_idle_rooms_push_out_nothing_else_while_the_share_has_space() -> None:
    memory = Memory(400)
    connection = evictable(memory, 20_000)
    idle_class = Reservation(memory, CLASS, "here")
    idle_class.offer(20 * MB)
    for _ in range(1_000):
        Reservation(memory, ROOM, "here").offer(100_000)
    assert not connection.is_evicted
    assert not idle_class.is_evicted


def test_a_large_idle_class_stays_while_requests_come_and_go() -> None:
    memory = Memory(400)
    idle = Reservation(memory, CLASS, "here")
    idle.offer(50 * MB)
    evictable(memory, MB).release()
    assert not idle.is_evicted


def test_large_things_wait_until_evicted_ones_are_gone() -> None:
    memory = Memory(400)
    unread = [Reservation(memory, REQUEST, "here") for _ in range(200)]
    for reservation in unread:
        with suppress(Refused):
            reservation.resize(MB, lambda: None)
    assert memory.held < 65 * MB
    evictable(memory, 50_000)
    for reservation in unread:
        if reservation.is_evicted:
            reservation.release()
    evictable(memory, MB)


def test_a_full_server_only_takes_small_things() -> None:
    memory = Memory(400)
    idle = [evictable(memory, 10 * MB, f"idle {number}") for number in range(20)]
    counts = [len(fill(memory, REQUEST, str(network))) for network in range(9)]
    assert 0 < counts[-1] < counts[0] / 3
    assert sum(reservation.size for reservation in idle) < 30 * MB
    with pytest.raises(Refused, match="memory_full"):
        evictable(memory, MB, "new")


def test_made_up_students_only_use_up_the_memory_of_their_own_class() -> None:
    memory = Memory(400)
    for purpose in (ROOM, SOCKET, REQUEST):
        for student in range(1_000):
            fill(memory, purpose, principal=f"a student/{student}")
    assert 200 * MB < memory.held < 220 * MB
    assert Reservation(memory, ROOM, "elsewhere").fits(3 * MB)
    assert [len(fill(memory, SOCKET, principal=other)) for other in ("a teacher/Ada", "b student/Mia")] == [5, 5]


def test_classes_get_less_only_while_they_fill_the_server_themselves() -> None:
    def sockets_of(class_id: str) -> int:
        return sum(len(fill(memory, SOCKET, principal=f"{class_id}/{student}")) for student in range(250))

    memory = Memory(400)
    for network in ("here", *"abcdefghij"):
        fill(memory, REQUEST, network)
    assert memory.is_full
    assert [sockets_of(class_id) for class_id in "ABCDE"] == [1_000, 1_000, 1_000, 250, 250]


def test_the_rooms_of_a_hall_have_a_limit_and_leave_enough_for_its_teacher_and_its_pages() -> None:
    memory = Memory(400)
    for student in range(490):
        Reservation(memory, SOCKET, "here", f"students/{student}").resize(70_000)
        Reservation(memory, CLASS_ROOM, "here", f"students/{student}").resize(170_000)
    for student in range(490):
        fill(memory, CLASS_ROOM, principal=f"students/{student}")
    assert memory.held < 140 * MB
    assert Reservation(memory, CLASS_ROOM, "here", "teachers/teacher").fits(3 * MB)
    assert len(fill(memory, SOCKET)) > 30
    for student in range(490):
        Reservation(memory, UNREAD_PACKETS, "here", f"students/{student}").resize(30_000, pytest.fail)


@pytest.mark.parametrize("count", [1, 20, 60, 490])
def test_rooms_of_a_class_that_keep_growing_stop_at_their_limit(count: int) -> None:
    memory = Memory(400)
    rooms = [Reservation(memory, CLASS_ROOM, "here", f"students/{student}") for student in range(count)]
    for room in rooms:
        room.record(100_000)
    while any(room.fits(room.size) for room in rooms):
        for room in rooms:
            if room.fits(room.size):
                room.record(room.size + 200_000)
    assert 40 * MB < memory.held < 90 * MB
    assert memory.in_use("here") == 0


def test_a_class_takes_nothing_from_the_share_of_its_network() -> None:
    memory = Memory(400)
    idle = evictable(memory, 50 * MB)
    Reservation(memory, CLASS, "here", "class").resize(65 * MB)
    for student in range(500):
        Reservation(memory, SOCKET, "here", f"class student/{student}").resize(100_000)
    assert (idle.is_evicted, memory.in_use("here")) == (False, 0)


@pytest.mark.parametrize("purpose", [SOCKET, REQUEST, BODY, MESSAGE, UNREAD_PACKETS, LONG_WORK, CLASS_ROOM])
def test_a_student_has_memory_whatever_strangers_hold(purpose: Purpose) -> None:
    memory = Memory(400)
    for network in ("here", *"abcdefghij"):
        fill(memory, REQUEST, network)
    Reservation(memory, purpose, "here", "class student/Mia").resize(150_000)


@pytest.mark.parametrize("purpose", [ROOM, CLASS_ROOM, SOCKET])
def test_released_memory_comes_back_without_a_collection(purpose: Purpose) -> None:
    def full_collections() -> int:
        return gc.get_stats()[-1]["collections"]

    at_each_trim: list[int] = []
    memory = Memory(400, trim_heap=lambda: at_each_trim.append(full_collections()))
    gc.disable()
    try:
        before = full_collections()
        for _ in range(100):
            room = Reservation(memory, purpose, "here")
            room.record(MB)
            room.release()
    finally:
        gc.enable()
    assert at_each_trim == [before]


@pytest.mark.parametrize("seed", range(5))
def test_the_totals_are_those_of_the_reservations(seed: int) -> None:
    rng = random.Random(seed)
    memory = Memory(40)
    made = [Reservation(memory, rng.choice((REQUEST, UNREAD_PACKETS)), "a") for _ in range(40)]
    for _ in range(1_000):
        reservation = rng.choice(made)
        with suppress(Refused):
            match rng.randrange(5):
                case 0:
                    reservation.move(rng.choice("ab"), rng.choice(("", "", "class/Mia", "class/Ben")))
                case 1:
                    rng.choice((reservation.keep, reservation.release))()
                case _:
                    size = rng.choice((100, 90_000, 2 * MB))
                    reservation.resize(size, rng.choice((None, reservation.release, lambda: None)))
        counted = [other for other in made if other.is_in_use and not other.uses_allowance]
        assert memory.in_use("a") == sum(other.size for other in counted if other.network == "a")
        assert memory.held == sum(other.size for other in made)
    for reservation in made:
        reservation.release()
    assert vars(memory) == vars(Memory(40))


@pytest.mark.parametrize(("purpose", "is_collected"), [(ROOM, False), (SOCKET, True), (BODY, True)])
def test_only_connections_and_bodies_may_need_a_collection(purpose: Purpose, is_collected: bool) -> None:
    collections: list[int] = []
    memory = Memory(400, collect=lambda: collections.append(1))
    for _ in range(100):
        reservation = Reservation(memory, purpose, "here")
        reservation.record(MB)
        reservation.release()
    assert bool(collections) == is_collected
