"""The rooms of one address can't take the processor or the memory from others."""

import gc
import itertools
import tracemalloc
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from msgspec import json

from engine import ENGINE_VERSION, Scenario, Scripted
from engine.cluster import PROTOCOLS
from engine.model.commands import AddClient, AddNode, Command, Configure, Read, Workload, Write
from engine.model.outcomes import Refused
from tests.support.clients import fold, lasting
from tests.support.rooms import Site
from webapp.rooms.clock import TICK_WORK_S, RoomTicker
from webapp.runs.commands import Pause, SetSpeed
from webapp.runs.replay import replay
from webapp.runs.run import GuardedSimulation
from webapp.runs.scenarios import entries_of, text_of
from webapp.server.limits.usage import Sender, Turns, Usage
from webapp.server.memory import CLASS_ROOM, SOCKET, Memory, Reservation
from webapp.store.log_store import ClassRow, RoomRow
from webapp.store.sql_store import SqlClassStore, SqlLogStore

pytestmark = pytest.mark.slow


def busy_rooms(site: Site, address: str, count: int, realm: str | None = None) -> list[str]:
    site.rooms.quotas.address = lambda: address
    rooms = [site.rooms.open("five-masters", 1, realm) for _ in range(count)]
    for room in rooms:
        site.rooms.join(room, lambda _frame: None)
        site.rooms.submit(room, "t", SetSpeed(1.0))
        site.rooms.submit(room, "t", Workload(20_000))
    return rooms


@pytest.fixture
def realm(site: Site) -> str:
    SqlClassStore(site.store).create_class(ClassRow("class", "ABCDEF"))
    return "class"


def work(site: Site, rooms: list[str]) -> list[int]:
    return [site.rooms.current_run(room).work for room in rooms]


class SlowTurns(Turns):
    """Each room takes a little more than half of a tick."""

    def __init__(self, site: Site) -> None:
        self._site = site
        self._usage = Usage(0.5, lambda: site.wall_s)
        self.waiting: Sender | None = None
        site.ticker = RoomTicker(site.rooms, _turns=self)

    def rank(self, payer: Sender, /) -> tuple[bool, float]:
        return self._usage.rank(payer)

    def comes_first(self, payer: Sender, /) -> bool:
        return self.waiting is None or self.rank(payer) <= self.rank(self.waiting)

    @contextmanager
    def charging(self, payer: Sender, _cause: str, /) -> Iterator[None]:
        yield
        self._site.wall_s += 0.6 * TICK_WORK_S
        self._usage.charge(payer, 0.6 * TICK_WORK_S)


def test_many_busy_rooms_share_the_time_of_one_address(site: Site) -> None:
    SlowTurns(site)
    many, modest = busy_rooms(site, "greedy", 5), busy_rooms(site, "modest", 1)
    for _ in range(15):
        site.ticker.tick()
    assert 1_000 < min(work(site, many)) < max(work(site, many)) < 2 * min(work(site, many))
    assert sum(work(site, many)) < 2.5 * work(site, modest)[0]


def test_the_rooms_of_a_class_go_first_and_others_wait_for_its_requests(site: Site, realm: str) -> None:
    turns = SlowTurns(site)
    strangers = [room for address in "abc" for room in busy_rooms(site, address, 1)]
    lecture = busy_rooms(site, "a", 2, realm)
    for _ in range(10):
        site.ticker.tick()
    assert 0 < sum(work(site, strangers)) < sum(work(site, lecture)) / 2

    turns.waiting = Sender("a", "vote", principal=f"{realm} student/Mia")
    site.wall_s += 0.1
    for room in strangers:
        turns._usage.charge(site.rooms.owned[room].payer, 1)
    before = work(site, strangers + lecture)
    for _ in range(3):
        site.ticker.tick()
    has_moved = [now > then for now, then in zip(work(site, strangers + lecture), before, strict=True)]
    assert has_moved == [False, False, False, True, True]


def test_only_the_address_with_too_much_memory_waits(site: Site, realm: str) -> None:
    site.rooms.quotas.memory = Memory(megabytes=19)
    unwatched, *many = busy_rooms(site, "greedy", 10)
    site.rooms.leave(unwatched)
    site.pass_time(0.5)
    modest = busy_rooms(site, "modest", 1)
    before = work(site, many + modest)
    site.pass_time(0.05)
    assert [now > then for now, then in zip(work(site, many + modest), before, strict=True)] == [False] * 9 + [True]

    site.rooms.quotas.address = lambda: "greedy"
    site.rooms.owned.unload([unwatched])
    for request in (
        lambda: site.rooms.open("five-masters", 1),
        lambda: site.rooms.load(unwatched),
        lambda: site.rooms.submit(many[0], "t", Write("A", "x", "pear")),
    ):
        with pytest.raises(Refused, match="memory_full"):
            request()

    site.rooms.quotas.principal = lambda: "student"
    in_class = busy_rooms(site, "greedy", 1, realm)
    site.pass_time(0.1)
    assert work(site, in_class)[0] > 1_500, "a class at the same address goes on"

    for room in many[1:]:
        site.rooms.submit(room, "t", Pause())
    site.pass_time(0.2)
    assert work(site, many[:1])[0] > before[0]


def test_rooms_that_run_out_of_memory_together_finish_one_after_another(site: Site) -> None:
    site.rooms.quotas.memory = memory = Memory(megabytes=40)
    rooms = [site.rooms.open("five-nodes", seed) for seed in range(8)]
    for room in rooms:
        site.rooms.join(room, lambda _frame: None)
        site.rooms.submit(room, "t", Write("A", "x", "plum"))
    sockets = Reservation(memory, SOCKET, "")
    sockets.resize(int(SOCKET.ceiling * memory.share("")) - memory.held - 1)
    site.pass_time(100, tick_s=5)
    sockets.release()
    assert all(site.outcomes(room) == [("plum", "ok")] for room in rooms)


@pytest.mark.parametrize("is_class", [False, True])
def test_a_hall_with_more_rooms_than_memory_takes_turns(site: Site, realm: str, is_class: bool) -> None:
    quotas = site.rooms.quotas
    quotas.memory = memory = Memory(megabytes=10)
    quotas.sleep = lambda seconds: site.pass_time(seconds, tick_s=1)
    students = itertools.count()
    quotas.principal = lambda: f"students/{next(students)}" if is_class else ""
    rooms = []
    for seed in range(50):
        rooms.append(room := site.rooms.open("five-nodes", seed, realm if is_class else None))
        site.rooms.join(room, lambda _frame: None)
        site.pass_time(3, tick_s=1)
    # The latest ones are still loaded.
    for room in reversed(rooms):
        site.rooms.submit(room, "t", Write("A", "x", "plum"))
        assert memory.held < 10_000_000 * (0.45 if is_class else 0.25)
    site.pass_time(30, tick_s=5)
    assert all(site.outcomes(room) == [("plum", "ok")] for room in rooms)


def test_a_cluster_that_a_class_watches_is_never_evicted(site: Site, realm: str) -> None:
    site.rooms.quotas.memory = memory = Memory(megabytes=7)
    lecture, solo = (site.rooms.open("five-nodes", 1, realm) for _ in range(2))
    for room in (lecture, lecture, solo):
        site.rooms.join(room, lambda _frame: None)
    Reservation(memory, SOCKET, "").record(400_000)
    site.pass_time(3, tick_s=1)
    Reservation(memory, SOCKET, "").offer(7_000_000)
    site.pass_time(0.05)
    assert (site.rooms.is_loaded(lecture), site.rooms.is_loaded(solo)) == (True, False)


def test_the_rooms_of_a_class_only_compete_with_each_other(site: Site, realm: str) -> None:
    quotas = site.rooms.quotas
    quotas.memory = memory = Memory(megabytes=40)
    quotas.principal = lambda: "students/Mia"
    Reservation(memory, SOCKET, "").record(int(memory.full_share))
    with pytest.raises(Refused, match="memory_full"):
        site.rooms.open("five-nodes", 1)

    room = site.rooms.open("five-nodes", 1, realm)
    site.rooms.join(room, lambda _frame: None)
    reservation = site.rooms.owned[room].reservation
    site.pass_time(3, tick_s=1)
    assert reservation.is_in_use

    for classmate in range(3):
        Reservation(memory, CLASS_ROOM, "", f"students/{classmate}").resize(2_500_000)
    for _ in range(2):
        site.rooms.submit(room, "t", Write("A", "x", "plum"))
        site.pass_time(30, tick_s=5)
        assert not reservation.is_in_use

    Reservation(memory, CLASS_ROOM, "", "students/Ben").resize(1_200_000)
    quotas.sleep = lambda _seconds: pytest.fail("All other students would wait for this one.")
    with pytest.raises(Refused, match="memory_full"):
        site.rooms.open("five-nodes", 1, realm)


def test_viewers_do_not_notice_that_their_resting_room_was_evicted(site: Site) -> None:
    site.rooms.quotas.memory = memory = Memory(megabytes=7)
    rooms = []
    for seed in range(15):
        rooms.append(room := site.rooms.open("five-nodes", seed))
        site.rooms.join(room, site.frames.append)
        site.rooms.submit(room, "t", Write("A", "x", "plum"))
        site.pass_time(30, tick_s=5)
    first, second, *_, last = rooms
    assert [site.rooms.is_loaded(room) for room in (first, second, last)] == [False, False, True]
    assert memory.held <= memory.share("")
    assert site.rooms.is_private(first)

    site.rooms.submit(first, "t", Read("B", "x"))
    site.pass_time(30, tick_s=5)
    assert site.outcomes(first) == [("plum", "ok"), ("plum", "ok")]
    frames = [json.decode(json.encode(frame)) for frame in site.frames if frame.room == first]
    assert not any(frame["is_keyframe"] for frame in frames[1:])
    assert lasting(fold(frames)) == lasting(fold([json.decode(json.encode(site.keyframe(first)))]))

    lost: list[str] = []
    site.rooms.on_lost.append(lost.extend)
    SqlLogStore(site.store.database).claim(rooms[2])
    site.pass_time(2, tick_s=1)
    assert lost == [rooms[2]]

    for room in rooms:
        site.rooms.leave(room)
    site.pass_time(0.05)
    site.rooms.load(second)
    site.pass_time(200, tick_s=100)
    assert (site.rooms.loaded, memory.held) == ([], 0)


@pytest.mark.parametrize(
    ("strategy", "nodes", "until_us"),
    [
        ("client", 5, 0),
        ("coordinator", 5, 10_000),
        pytest.param("leader", 5, 10_000, marks=pytest.mark.slow),
        pytest.param("cassandra", 30, 0, marks=pytest.mark.slow),
    ],
)
def test_the_estimate_of_a_room_is_close_to_its_memory(strategy: str, nodes: int, until_us: int) -> None:
    scenario = Scenario(name="t", title="", claim="", nodes=nodes, settings=Configure(strategy=strategy))
    row = RoomRow("room", ENGINE_VERSION, text_of(scenario), 1, until_us)
    entries = entries_of([Scripted(0, Workload(5_000, keys=100))])
    # The first one also fills caches. And Python gives the first 30 instances of a class room for more attributes.
    replay(row, entries)
    for _ in range(30):
        replay(RoomRow("room", ENGINE_VERSION, text_of(scenario), 1), entries)
    # This empties Python's free lists. Objects that came from there wouldn't be measured.
    gc.collect()
    tracemalloc.start()
    run = replay(row, entries)
    run.drain()
    gc.collect()
    measured, _peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert 0.9 < run.memory_bytes / measured < 2


@pytest.mark.parametrize(("command", "method"), [(AddNode(), "node_roles"), (AddClient(), "client_role")])
def test_a_cluster_can_be_counted_after_its_protocol_failed_to_set_up_an_actor(
    command: Command, method: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    simulation = GuardedSimulation(Scenario(name="t", title="", claim=""), 1)
    handlers = simulation.counts()["handlers"]
    monkeypatch.setattr(PROTOCOLS["client"], method, lambda *_: 1 / 0)
    simulation.apply(command)
    with pytest.raises(Refused, match="protocol_failed"):
        simulation.raise_if_failed()
    assert simulation.counts()["handlers"] == handlers
