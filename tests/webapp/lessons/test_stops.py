"""A lesson's room stops its own clock. No viewer has to send anything, and it doesn't matter how late the ticks are."""

from pathlib import Path

import pytest

from engine.model.changes import MessageState
from engine.model.outcomes import Refused
from tests.support.rooms import Site
from webapp.lessons.lesson import Lesson, built_in
from webapp.runs.commands import SPEED_MAX, RunClock, SetSpeed, SetStops

# These take most of the time, and their stops work like the others.
WITH_WORKLOADS = ("tune-w-r-n", "how-stale")
STOPS = [
    pytest.param(lesson, place, id=f"{lesson.slug}-{step.id}")
    for lesson in built_in()
    for place, step in enumerate(lesson.experiment.steps)
    if step.stops and lesson.slug not in WITH_WORKLOADS
]


def watch(site: Site, room: str) -> str:
    site.rooms.join(room, lambda _frame: None)
    return room


def is_met(site: Site, room: str, goal_id: str) -> bool:
    goal = site.rooms.current_run(room).first.goal(goal_id)
    assert goal is not None
    return goal.done_us is not None


def shown(site: Site, slug: str = "one-leader", step: str = "dies") -> str:
    """Return a room in which a step's tasks are about to be done."""
    return watch(site, site.rooms.begin(built_in().opening(slug, step, show=True)))


@pytest.mark.slow
@pytest.mark.parametrize(("lesson", "place"), STOPS)
def test_every_stop_comes_after_its_tasks_and_before_the_answer(tmp_path: Path, lesson: Lesson, place: int) -> None:
    site = Site(tmp_path)
    step, *later = lesson.experiment.steps[place:]
    room = shown(site, lesson.slug, step.id)
    site.rooms.submit(room, "learner", SetSpeed(SPEED_MAX))
    while site.frames[-1].pace.running:
        assert site.wall_s < 3_000
        site.pass_time(3, tick_s=3)
    assert all(is_met(site, room, task.id) for task in step.tasks)
    assert not any(is_met(site, room, ahead.proof) for ahead in later if ahead.proof)
    if later and later[0].proof and later[0].lasts_ms:
        stopped = site.keyframe(room)
        messages = [change.fields for change in stopped.changes if isinstance(change.fields, MessageState)]
        assert any(message.sent_us + 100 < stopped.now_us < message.due_us for message in messages)
        site.rooms.submit(room, "learner", RunClock())
        site.pass_time(1)
        assert is_met(site, room, later[0].proof)


def test_no_frame_lets_a_page_draw_beyond_the_stop(tmp_path: Path) -> None:
    site = Site(tmp_path)
    shown(site)
    site.pass_time(20)
    *running, stopped = site.frames
    assert not stopped.pace.running
    assert max(frame.quiet_until_us or 0 for frame in running) == stopped.now_us


def test_a_branch_and_a_restarted_server_stop_at_the_same_moment_and_only_once(tmp_path: Path) -> None:
    site = Site(tmp_path)
    room = shown(site)
    site.pass_time(20)
    stop_us = site.keyframe(room).now_us
    branch = site.sharing.fork(room, "learner", stop_us - 100)
    site.rooms.close()

    site = Site(tmp_path)
    for room_id in (room, branch):
        watch(site, room_id)
        site.pass_time(20, tick_s=10)
        assert site.keyframe(room_id).now_us == stop_us
        site.rooms.submit(room_id, "learner", RunClock())
        site.pass_time(20)
        assert is_met(site, room_id, "gone")


def test_the_clock_waits_at_a_stop_that_cannot_be_stored(tmp_path: Path) -> None:
    site = Site(tmp_path)
    room = shown(site)
    with site.store.database.connect() as connection:
        connection.exec_driver_sql("PRAGMA query_only = ON")
    site.pass_time(20)
    assert site.keyframe(room).pace.running
    with site.store.database.connect() as connection:
        connection.exec_driver_sql("PRAGMA query_only = OFF")
    site.pass_time(2)
    assert not site.frames[-1].pace.running
    assert not is_met(site, room, "gone")


@pytest.mark.parametrize("goals", [("unknown",), ("gone", "gone")])
def test_a_stop_needs_goals_of_its_room(tmp_path: Path, goals: tuple[str, ...]) -> None:
    site = Site(tmp_path)
    with pytest.raises(Refused) as refused:
        site.rooms.submit(shown(site), "learner", SetStops((goals,)))
    assert (refused.value.code, refused.value.field) == ("invalid", "stops")
