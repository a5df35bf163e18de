"""A large room is stored, read, copied, and sent in parts. tests/bench/large_rooms.py measures the delays."""

from collections.abc import Callable
from functools import partial

import pytest

from engine import ENGINE_VERSION, Scripted
from engine.kernel.copying import fork
from engine.model.commands import AddNode, Configure, Write
from engine.model.outcomes import Refused
from engine.model.units import MS
from tests.support.rooms import Site
from webapp.rooms.registry import ENTRIES_PER_READ, ENTRIES_PER_WRITE, Rooms
from webapp.runs.commands import Compare
from webapp.runs.replay import pack, replay
from webapp.runs.run import KEYS_MAX
from webapp.runs.scenarios import entries_of
from webapp.store.log_store import Entry, RoomRow

ROOM = RoomRow("large", ENGINE_VERSION, "five-masters", 1)


def writes(keys: int) -> list[Entry]:
    return entries_of(Scripted(number * 20 * MS, Write("A", f"key{number}", "pear")) for number in range(keys))


def test_a_long_log_is_stored_in_parts(site: Site) -> None:
    stored: list[int] = []
    log = writes(2 * ENTRIES_PER_WRITE + 1)
    Rooms(site.store, print, float, lambda: stored.append(site.count("log"))).create(ROOM, log)
    assert stored == [ENTRIES_PER_WRITE, 2 * ENTRIES_PER_WRITE]
    assert site.store.entries(ROOM.id) == log


def test_a_room_whose_log_is_cut_short_is_deleted(site: Site) -> None:
    def leave() -> None:
        raise Refused("canceled")

    with pytest.raises(Refused):
        Rooms(site.store, print, float, leave).create(ROOM, writes(ENTRIES_PER_WRITE + 1))
    assert (site.count("rooms"), site.count("log")) == (0, 0)


def test_a_log_that_grows_while_it_is_read_fits_its_clock(site: Site) -> None:
    log = writes(ENTRIES_PER_READ + 2)
    site.store.create(ROOM, log[:-1], claim=True)
    row, entries = Rooms(site.store, print, float, lambda: site.store.append(ROOM.id, log[-1])).log(ROOM.id)
    assert (row.clock_us, entries) == (log[-1].at_us, log)


def test_copying_a_run_yields_more_often_the_larger_it_is() -> None:
    yields: list[int] = []
    for keys in (1, KEYS_MAX):
        run = replay(ROOM, writes(keys))
        assert fork(run, lambda keys=keys: yields.append(keys)).present() == run.present()
    assert yields.count(KEYS_MAX) > 2 * yields.count(1)


@pytest.mark.slow
def test_neither_a_command_nor_a_link_adds_too_many_keys_but_a_stored_room_keeps_them(site: Site) -> None:
    room = site.sharing.unpack(pack(ROOM, writes(KEYS_MAX)) or "", "learner")
    with pytest.raises(Refused) as command:
        site.rooms.submit(room, "learner", Write("A", "another", "plum"))
    with pytest.raises(Refused) as link:
        site.sharing.unpack(pack(ROOM, writes(KEYS_MAX + 1)) or "", "learner")
    assert command.value.code == link.value.code == "too_many_keys"
    site.store.create(ROOM, writes(KEYS_MAX + 1))
    assert site.rooms.submit(ROOM.id, "learner", Write("A", "key0", "plum")).seq == KEYS_MAX + 2


def test_neither_a_command_nor_a_link_makes_the_ring_too_large_but_a_stored_room_keeps_it(site: Site) -> None:
    def refusal(action: Callable[..., object], *arguments: object) -> tuple[str, str | None]:
        with pytest.raises(Refused) as refused:
            action(*arguments)
        return refused.value.code, refused.value.field

    room = site.rooms.open("five-masters", 1)
    submit = partial(site.rooms.submit, room, "learner")
    for command in (Compare(Configure(vnodes=256)), AddNode(), AddNode(), AddNode()):
        submit(command)
    assert refusal(submit, AddNode()) == ("too_many_vnodes", "type")
    submit(Compare())
    submit(AddNode())
    assert refusal(submit, Configure(vnodes=256)) == ("too_many_vnodes", "vnodes")
    assert refusal(submit, Compare(Configure(vnodes=256))) == ("too_many_vnodes", "settings.vnodes")

    log = entries_of(Scripted(0, command) for command in (Configure(vnodes=256), *4 * [AddNode()]))
    assert refusal(site.sharing.unpack, pack(ROOM, log), "learner") == ("too_many_vnodes", "packed")
    site.store.create(ROOM, log)
    assert site.rooms.submit(ROOM.id, "learner", Write("A", "x", "plum")).seq == 6


@pytest.mark.slow
def test_a_keyframe_replaces_the_long_history_of_a_comparison(site: Site) -> None:
    site.store.create(ROOM, writes(2 * KEYS_MAX))
    site.rooms.submit(ROOM.id, "learner", Compare(Configure(w=1)))
    (frame,) = (frame for frame in site.frames if frame.comparison)
    assert frame.is_keyframe
