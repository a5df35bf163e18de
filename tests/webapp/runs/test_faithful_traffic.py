"""Traffic in a log of version 4.0 gossips with Cassandra. Nothing that anyone does today continues that."""

from pathlib import Path

import pytest
from msgspec.structs import replace

import quorumscope as qs
from engine import ENGINE_VERSION, Scripted
from engine.model.changes import Change, MessageState
from engine.model.commands import Crash, Traffic
from tests.support.embedded import EmbeddedRun
from tests.support.lesson_skeleton import PROSE
from tests.support.rooms import Site
from webapp.lessons.lesson import Lesson, LessonFiles
from webapp.runs.replay import pack, run_of
from webapp.store.log_store import Entry, RoomRow

OLD_US = 20_000
NEW_US = 40_000
ROW = RoomRow("r", ENGINE_VERSION, "cassandra", 1, clock_us=OLD_US)
STEADY = "{type: traffic, pace: steady}"
OLD_LOG = [Entry(1, 0, "t", '{"type":"traffic","pace":"steady"}')]


def gossip_times(changes: list[Change]) -> list[int]:
    messages = (change.fields for change in changes if isinstance(change.fields, MessageState))
    return [message.sent_us for message in messages if message.type == "gossip_digest"]


def gossip_times_in(site: Site, room: str) -> list[int]:
    row, entries = site.rooms.log(room)
    return gossip_times([change for changes, _ in run_of(row, entries, NEW_US) for change in changes])


def test_a_new_room_has_none(tmp_path: Path) -> None:
    site = Site(tmp_path)
    room = site.rooms.open("cassandra", 1)
    site.rooms.submit(room, "t", Traffic("steady"))
    assert gossip_times_in(site, room) == []


def test_an_old_log_keeps_its_gossip_until_a_move_or_a_branch(tmp_path: Path) -> None:
    site = Site(tmp_path)
    room = site.sharing.unpack(pack(ROW, OLD_LOG), "t")
    assert max(gossip_times_in(site, room)) > OLD_US
    branch = site.sharing.fork(room, "t", OLD_US)
    site.rooms.submit(room, "t", Crash("n1"))
    for continued in (room, branch):
        assert max(gossip_times_in(site, continued)) < OLD_US


@pytest.mark.parametrize(("prepared", "script"), [(STEADY, ""), ("", f"{{at_ms: 0, command: {STEADY}}}")])
def test_a_lesson_has_none(tmp_path: Path, prepared: str, script: str) -> None:
    experiment = f"""
        scenario: {{nodes: 3, settings: {{strategy: cassandra, versions: clock}}, prepared: [{prepared}]}}
        steps: [{{id: claim, kind: claim}}, {{id: try, kind: do, script: [{script}], lasts_ms: 20}}]
    """
    lesson = Lesson(Path("22-traffic"), LessonFiles(PROSE, experiment))
    site = Site(tmp_path)
    room = site.rooms.begin(lesson.opening("try", show=True))
    assert gossip_times_in(site, room) == []
    assert site.rooms.current_run(room).traffic_renewal is None, "a puzzle would count it as a move"


@pytest.mark.slow
def test_an_embed_only_has_the_gossip_of_its_recording() -> None:
    assert gossip_times(EmbeddedRun({"scenario": "cassandra", "running": ""}).changes) == []
    moved = EmbeddedRun({"run": pack(ROW, OLD_LOG)}, Scripted(OLD_US, Crash("n1")))
    assert max(gossip_times(moved.changes)) < OLD_US


def test_python_has_none() -> None:
    by_hand = qs.Simulation("cassandra")
    by_hand.apply(qs.Traffic("steady"))
    scripted = qs.Simulation(replace(by_hand.scenario, script=(Scripted(0, qs.Traffic("steady")),)))
    for sim in (by_hand, scripted):
        sim.run_until(NEW_US)
        assert len(sim.operations) > 4 and gossip_times(sim.take_changes()) == []
