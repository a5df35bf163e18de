"""During a replay, others can request, leave, or fork the same room."""

import gc
import threading
import weakref

import pytest

from engine.model.commands import Write
from engine.model.outcomes import Refused
from tests.support.rooms import Site, busy_room
from webapp.rooms.ownership import UNLOAD_AFTER_S
from webapp.rooms.registry import BRANCHES_MAX
from webapp.runs.commands import Pause, SetSpeed, Step
from webapp.runs.frames import Frame


def test_a_room_is_replayed_once_for_everyone_who_needs_it(site: Site) -> None:
    room = busy_room(site)
    site.rooms.close()
    again = Site(site.path.parent)
    slices: list[str] = []
    second_replays = threading.Event()

    def yield_control() -> None:
        slices.append(threading.current_thread().name)
        if second.name in slices:
            second_replays.set()
        if len(slices) == 1:
            second.start()
            second_replays.wait(0.3)

    again.rooms.yield_control = yield_control
    second = threading.Thread(target=lambda: again.rooms.peek(room), name="second")
    first = again.rooms.peek(room)
    second.join()
    assert set(slices) == {threading.current_thread().name}
    assert again.rooms.peek(room) == first


def test_an_unloaded_room_frees_its_memory_without_garbage_collection(site: Site) -> None:
    room = busy_room(site)
    actors = [weakref.ref(actor) for actor in site.rooms.current_run(room).first.simulation._cluster.actors.values()]
    gc.collect()
    gc.disable()
    try:
        site.rooms.leave(room)
        site.pass_time(UNLOAD_AFTER_S + 1, tick_s=1)
        assert not site.rooms.is_loaded(room)
        assert not any(actor() for actor in actors)
    finally:
        gc.enable()


def test_people_who_left_before_the_room_was_loaded_are_not_viewers(site: Site) -> None:
    room = site.rooms.open("five-masters", 1)
    site.rooms.submit(room, "t", SetSpeed(1.0))

    def gone(frame: Frame) -> None:
        raise Refused("not_in_a_room")

    with pytest.raises(Refused, match="not_in_a_room"):
        site.rooms.join(room, gone)
    before = site.keyframe(room)
    site.pass_time(1)
    assert site.keyframe(room) == before, "without viewers, the room is paused"


def test_people_who_join_together_get_the_same_current_keyframe(site: Site) -> None:
    room = busy_room(site)
    shown: list[Frame] = []

    def come() -> Frame:
        site.rooms.join(room, shown.append)
        return shown[-1]

    first = come()
    assert come() is first
    site.rooms.submit(room, "teacher", Write("A", "x", "new"))
    second = come()
    assert (second.now_us, second.seq) == (first.now_us, first.seq + 1)
    assert any(getattr(change.fields, "value", None) == "new" for change in second.changes)
    site.pass_time(0.1)
    third = come()
    assert third.now_us > second.now_us
    assert come() is third


def test_two_parallel_forks_do_not_exceed_the_limit_of_branches(site: Site) -> None:
    room = site.rooms.open("five-masters", 1)
    for _ in range(BRANCHES_MAX - 2):
        site.sharing.fork(room, "t", 0)
    made: list[str] = []

    def yield_control() -> None:
        site.rooms.yield_control = lambda: None
        made.append(site.sharing.fork(room, "other", 0))

    site.rooms.yield_control = yield_control
    with pytest.raises(Refused, match="too_many_branches"):
        site.sharing.fork(room, "t", 0)
    assert made
    assert len(site.sharing.branches(room).branches) == BRANCHES_MAX


def test_after_a_crash_an_unloaded_room_is_at_its_last_command(site: Site) -> None:
    room = site.rooms.open("five-masters", 1)
    site.rooms.submit(room, "t", Pause())
    site.rooms.submit(room, "t", Write("A", "x", "one"))
    for _ in range(5):
        site.rooms.submit(room, "t", Step())
    before = site.rooms.digest(room)
    assert before.at_us > 0
    # No clock position was stored, as after a kill.
    after = Site(site.path.parent)
    assert after.sharing.branches(room).branches[0].clock_us == before.at_us
    assert after.rooms.digest(after.sharing.copy(room, None, "guest")) == before
    assert after.rooms.log(room)[1] == site.rooms.log(room)[1]
