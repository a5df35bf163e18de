"""Rooms that start at a lesson's step or at another given moment."""

from collections.abc import Iterator
from typing import Any

import msgspec
import pytest

from engine import SCENARIOS
from engine.model.changes import OperationState
from engine.model.outcomes import Refused
from engine.model.units import SECOND
from tests.support.clients import Client
from tests.support.custom_scenario import DONE, OWN, goals
from tests.support.lesson_skeleton import EXPERIMENT, PROSE
from tests.support.rooms import Site
from tests.support.server import Server
from webapp.rooms.room import REST_AFTER_S
from webapp.runs.commands import SPEED_DEFAULT, Pace
from webapp.runs.frames import Frame
from webapp.runs.scenarios import RoomStart

# Rooms that the test ticks


def outcomes(frame: Frame) -> dict[str, str]:
    return {change.id: change.fields.outcome for change in frame.changes if isinstance(change.fields, OperationState)}


def test_it_starts_at_the_right_time_and_speed(site: Site) -> None:
    room = site.rooms.begin(RoomStart(scenario=OWN, seed=1, clock_us=20_500, speed=0.0001))
    site.rooms.join(room, lambda frame: None)
    frame = site.keyframe(room)
    assert (frame.now_us, frame.pace, frame.seq) == (20_500, Pace(True, 0.0001), 1)
    assert outcomes(frame) == {"op1": "ok", "op2": "pending"}, "what the script does has happened"
    (entry,) = site.rooms.log(room)[1]
    assert (entry.at_us, entry.actor, entry.command) == (0, "lesson", '{"type":"set_speed","speed":0.0001}')
    site.pass_time(10.0)
    assert 21_400 <= site.keyframe(room).now_us <= 21_500
    site.pass_time(100.0)
    assert goals(site.keyframe(room).changes) == DONE, "the rest of the script runs automatically"


def test_at_normal_speed_its_log_is_empty(site: Site) -> None:
    room = site.rooms.begin(RoomStart(scenario=OWN, seed=1))
    row, entries = site.rooms.log(room)
    assert (row.clock_us, row.seed, row.tree_id, entries) == (0, 1, room, [])
    site.rooms.join(room, lambda frame: None)
    assert site.keyframe(room).pace == Pace(True, SPEED_DEFAULT)


def test_a_built_in_scenario_is_stored_by_name(site: Site) -> None:
    room = site.rooms.begin(RoomStart(scenario=SCENARIOS["overlap"], seed=1, clock_us=3_000))
    assert site.rooms.row(room).scenario == "overlap"


@pytest.mark.parametrize("clock_us", [0, 20_500, 40_000])
def test_after_a_restart_it_is_where_it_was(site: Site, clock_us: int) -> None:
    room = site.rooms.begin(RoomStart(scenario=OWN, seed=1, clock_us=clock_us, speed=0.01))
    before = site.keyframe(room)
    for _ in range(2):
        # Like after a crash: only the new room itself is stored.
        site = Site(site.path.parent)
        site.rooms.join(room, lambda frame: None)
        after = site.keyframe(room)
        assert (after.now_us, after.pace, after.changes) == (before.now_us, before.pace, before.changes)
    assert site.rooms.digest(room).at_us == clock_us


def test_an_invalid_start_creates_no_room(site: Site) -> None:
    twice = msgspec.structs.replace(OWN, clients=("A", "A"))
    for scenario in (msgspec.structs.replace(OWN, title="a" * 3_000), twice):
        with pytest.raises(Refused):
            site.rooms.begin(RoomStart(scenario=scenario, seed=1))
    assert site.count("rooms") == 0


# Over the network, with a custom lesson. Each of its scripts starts 0.4 ms after its step.


@pytest.fixture(scope="module")
def lessons(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    folder = tmp_path_factory.mktemp("lessons")
    (folder / "90-of-the-test.html").write_text(PROSE)
    (folder / "90-of-the-test.yaml").write_text(EXPERIMENT)
    with Server(tmp_path_factory.mktemp("data"), QUORUMSCOPE_LESSONS=str(folder)) as server:
        yield server
        assert server.stop() == 0
        assert "Traceback" not in server.errors, server.errors


@pytest.fixture
def learner(lessons: Server) -> Iterator[Client]:
    with Client(lessons) as client:
        yield client


def values_of(frame: dict[str, Any]) -> dict[str, Any]:
    return {
        change["id"]: change["fields"].get("done_us", change["fields"].get("value"))
        for change in frame["changes"]
        if change["kind"] in ("goal", "measure")
    }


def start(learner: Client, step: str, **more: bool) -> dict[str, Any]:
    return learner.enter("lesson", slug="of-the-test", step=step, **more)


def test_a_step_starts_with_all_earlier_steps_done(learner: Client) -> None:
    first = start(learner, "claim")
    assert (first["now_us"], first["seq"]) == (0, 0)
    assert values_of(first) == {
        "down": None,
        "written": None,
        "two-down": None,
        "failed": None,
        "acks": None,
        "early": 0,
    }
    later = start(learner, "change")
    assert later["room"] != first["room"]
    assert later["now_us"] == 5_400
    assert later["pace"] == {"running": True, "speed": SPEED_DEFAULT, "stops_left": 0}
    assert values_of(later) == {"down": 400, "written": 3_400, "two-down": None, "failed": None, "acks": 2, "early": 0}
    joined = learner.ask("resync", {})
    assert joined["title"] == "A majority is enough"
    assert joined["scenario"] == "lesson-of-the-test"


def test_a_task_is_ticked_off_when_the_learner_does_it(learner: Client) -> None:
    start(learner, "write")
    learner.do("set_speed", speed=0.1)
    learner.do("crash", node="n2")
    learner.until(lambda: learner.world()["goal", "down"]["by"] == "n2")
    learner.do("write", client="A", key="x", value="plum")
    learner.until(lambda: learner.world()["goal", "written"]["done_us"] is not None)
    assert learner.world()["goal", "written"]["by"] == "op1"
    learner.until(lambda: learner.world()["measure", "acks"]["value"] == 2)


def test_a_step_can_be_shown(learner: Client) -> None:
    frame = start(learner, "change", show=True)
    assert frame["now_us"] == 5_400
    learner.do("set_speed", speed=0.1)
    learner.until(lambda: learner.world()["goal", "failed"]["done_us"] is not None)
    world = learner.world()
    assert (world["goal", "two-down"]["done_us"], world["goal", "two-down"]["by"]) == (5_800, "n2")
    assert (world["goal", "failed"]["done_us"], world["goal", "failed"]["by"]) == (8_800, "op2")


def test_without_show_it_waits_for_the_learner(learner: Client) -> None:
    frame = start(learner, "change")
    assert frame["quiet_until_us"] == frame["now_us"] + REST_AFTER_S * frame["pace"]["speed"] * SECOND, "it rests"


def test_an_unknown_step_is_refused_and_the_room_stays(learner: Client) -> None:
    room = start(learner, "claim")["room"]
    for arguments, code, field in (
        ({"slug": "nowhere", "step": "claim"}, "unknown_lesson", "slug"),
        ({"slug": "of-the-test", "step": "nowhere"}, "unknown_step", "step"),
        ({"slug": "of-the-test"}, "invalid", None),
        ({"slug": "../x", "step": "claim"}, "invalid", "slug"),
        ({"slug": "a" * 65, "step": "claim"}, "invalid", "slug"),
        ({"slug": "of-the-test", "step": "a" * 41}, "invalid", "step"),
        ({"slug": "of-the-test", "step": ""}, "invalid", "step"),
        ({"slug": "of-the-test", "step": "claim", "show": 1}, "invalid", "show"),
        ({"slug": "of-the-test", "step": "claim", "more": 1}, "invalid", None),
    ):
        answer = learner.ask("lesson", arguments)
        assert (answer["error"]["code"], answer["error"]["field"]) == (code, field), arguments
    assert learner.resync()["room"] == room


def test_others_can_join_it(learner: Client, lessons: Server) -> None:
    room = start(learner, "change")["room"]
    with Client(lessons) as guest:
        whole = guest.join(str(room))
        assert values_of(whole)["written"] == 3_400
