"""A room that's left running: its pace, its memory, its history, and what a class gets of a fast-forward."""

from collections.abc import Iterable
from itertools import pairwise
from pathlib import Path
from typing import Any

import msgspec
import pytest

from engine.model.changes import Change, operations_in
from engine.model.commands import Configure, Crash, Traffic, Workload
from engine.model.outcomes import Refused
from tests.support.rooms import Site
from webapp.i18n.catalog import ENGLISH
from webapp.runs.commands import Compare, Pause, RunClock, SetSpeed
from webapp.runs.frames import Frame
from webapp.runs.jobs import HistoryPart, StreamHistory
from webapp.server.requests import rejected
from webapp.store.log_store import ClassRow
from webapp.store.sql_store import SqlClassStore

pytestmark = pytest.mark.slow

# Seconds of virtual time for each second: a beat of 7.5 ms in 5 s.
STEADY = 0.0015
LEADER = Compare(Configure(strategy="leader"))


@pytest.fixture
def site(tmp_path: Path) -> Site:
    return Site(tmp_path)


def running(site: Site, realm: str | None = None) -> str:
    if realm:
        SqlClassStore(site.store).create_class(ClassRow(realm, "CODE"))
    room = site.rooms.open("five-masters", 7, realm)
    site.rooms.join(room, site.frames.append)
    site.rooms.submit(room, "t", Traffic("steady"))
    return room


def speed_of(site: Site, room: str) -> float:
    """Measure how far the room's clock gets in a second."""
    site.pass_time(0.1)
    before_us = site.rooms.clock_us(room)
    site.pass_time(1)
    return (site.rooms.clock_us(room) - before_us) / 1e6


def state_after(changes: Iterable[Change]) -> dict[tuple[str, str], Any]:
    latest = {(change.kind, change.id): change.fields for change in changes}
    return {entity: fields for entity, fields in latest.items() if fields}


def of_kinds(changes: Iterable[Change], *kinds: str) -> dict[tuple[str, str], Any]:
    return state_after(change for change in changes if change.kind in kinds)


def latest_writes_us(changes: list[Change] | None) -> list[int]:
    return sorted(mark.from_us for mark in of_kinds(changes or [], "mark").values() if not mark.is_read)[-2:]


def test_the_clock_follows_the_pace_and_then_returns_to_the_chosen_speed(site: Site) -> None:
    room = running(site)
    assert speed_of(site, room) == pytest.approx(STEADY, rel=0.01)
    site.rooms.submit(room, "t", Traffic("fast"))
    assert speed_of(site, room) == pytest.approx(60 * STEADY, rel=0.01)
    site.pass_time(9)
    assert speed_of(site, room) == pytest.approx(STEADY, rel=0.01)
    [phase] = of_kinds(site.keyframe(room).changes, "phase").values()
    assert 200 <= phase.writes.total + phase.reads.total <= 204

    site.rooms.submit(room, "t", SetSpeed(2 * STEADY))
    assert speed_of(site, room) == pytest.approx(2 * STEADY, rel=0.01)
    site.rooms.submit(room, "t", Traffic("off"))
    assert site.frames[-1].pace.speed == pytest.approx(0.002)


def test_a_speed_that_is_set_during_a_fast_forward_ends_with_it(site: Site) -> None:
    room = running(site)
    site.rooms.submit(room, "t", Traffic("fast"))
    site.rooms.submit(room, "t", SetSpeed(0.002))
    assert speed_of(site, room) == pytest.approx(0.002, rel=0.01)
    site.rooms.submit(room, "t", Traffic("steady"))
    assert speed_of(site, room) == pytest.approx(STEADY, rel=0.01)
    site.rooms.submit(room, "t", Traffic("fast"))
    assert speed_of(site, room) == pytest.approx(60 * STEADY, rel=0.01)


@pytest.mark.parametrize(("first", "compared"), [("client", "coordinator"), ("coordinator", "client")])
def test_if_one_cluster_has_had_its_beats_both_stop_and_say_so(
    site: Site, monkeypatch: pytest.MonkeyPatch, first: str, compared: str
) -> None:
    monkeypatch.setattr("engine.cluster.traffic.BEATS_MAX", 12)
    room = site.rooms.open("five-nodes", None)
    site.rooms.join(room, site.frames.append)
    site.rooms.submit(room, "t", Configure(strategy=first))
    site.rooms.submit(room, "t", Traffic("steady"))
    site.pass_time(45, tick_s=1)
    site.rooms.submit(room, "t", Compare(Configure(strategy=compared)))
    site.pass_time(90, tick_s=1)
    frame = site.keyframe(room)
    for changes in (frame.changes, frame.comparison or []):
        assert [state.reason for state in of_kinds(changes, "traffic", "traffic_stop").values()] == ["beats"]
    # A coordinator's requests take longer, so it has had fewer.
    counts = sorted(cluster.simulation.operation_count for cluster in site.rooms.current_run(room).clusters)
    assert counts[0] < counts[1] == 24
    site.rooms.owned.clear()
    assert of_kinds(site.keyframe(room).changes, "traffic_stop") == of_kinds(frame.changes, "traffic_stop")


def test_a_run_that_is_too_long_for_a_comparison_says_what_to_do(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("webapp.runs.run.WORK_MAX", 100)
    room = running(site)
    site.pass_time(20, tick_s=1)
    with pytest.raises(Refused, match="too_long") as refused:
        site.rooms.submit(room, "t", LEADER)
    assert rejected(refused.value, ENGLISH).error.sentence.endswith("Start over, and then compare.")


def test_compared_clusters_share_a_beat_whenever_the_comparison_begins(site: Site) -> None:
    room = running(site)
    site.pass_time(12)
    before_comparison_us = site.rooms.clock_us(room)
    site.rooms.submit(room, "t", LEADER)
    site.pass_time(30, tick_s=1)
    branch = site.sharing.fork(room, "t", before_comparison_us - 1)
    site.rooms.join(branch, lambda _: None)
    site.pass_time(30, tick_s=1)
    for compared in (room, branch):
        frame = site.keyframe(compared)
        writes_us = latest_writes_us(frame.changes) + latest_writes_us(frame.comparison)
        assert [at_us % 12_500 for at_us in writes_us] == [0, 0, 0, 0]

    site.rooms.submit(room, "t", Compare())
    site.pass_time(20, tick_s=1)
    first_us, second_us = latest_writes_us(site.keyframe(room).changes)
    assert 7_500 <= second_us - first_us < 12_500


def test_a_room_that_is_loaded_again_continues_a_fast_forward_with_the_same_counts(site: Site, tmp_path: Path) -> None:
    room = running(site)
    site.rooms.submit(room, "t", LEADER)
    site.rooms.submit(room, "t", Traffic("fast"))
    site.pass_time(1)
    before = site.keyframe(room)
    site.rooms.close()

    restarted = Site(tmp_path)
    restarted.rooms.join(room, restarted.frames.append)
    [after] = restarted.frames
    assert of_kinds(after.changes, "phase", "bar") == of_kinds(before.changes, "phase", "bar")
    assert speed_of(restarted, room) == pytest.approx(60 * STEADY, rel=0.01)


def test_only_the_room_gives_a_reason_or_a_shared_beat(site: Site) -> None:
    room = running(site)
    site.rooms.submit(room, "t", Traffic("steady", shared_beat_us=20_000))
    assert of_kinds(site.keyframe(room).changes, "traffic")["traffic", "traffic"].shared_beat_us is None
    branch = site.sharing.fork(room, "t", 0, Traffic("off", reason="memory"))
    site.rooms.submit(room, "t", Traffic("off", reason="memory"))
    for stopped in (room, branch):
        assert not of_kinds(site.keyframe(stopped).changes, "traffic", "traffic_stop")


def shrink_memory(site: Site, share: float) -> None:
    """Let the server have this part of what its rooms need."""
    memory = site.rooms.quotas.memory
    needed = sum(room.reservation.size for room in site.rooms.loaded)
    memory.full_share = share * needed / site.rooms.loaded[0].reservation.purpose.ceiling


def test_if_memory_is_short_only_as_many_rooms_stop_as_necessary_and_none_freezes(site: Site) -> None:
    rooms = [running(site) for _ in range(4)]
    site.pass_time(10, tick_s=0.5)
    shrink_memory(site, 0.7)
    site.pass_time(1)
    stops = {frame.room: stop for frame in site.frames for stop in of_kinds(frame.changes, "traffic_stop").values()}
    assert [stop.reason for stop in stops.values()] == ["memory", "memory"]
    assert {frame.awaits for frame in site.frames} == {"time", "command"}
    going_on = next(room for room in rooms if room not in stops)
    assert speed_of(site, going_on) == pytest.approx(STEADY, rel=0.01)


def test_a_room_frees_what_it_can_before_its_traffic_has_to_stop(site: Site) -> None:
    room = site.rooms.open("five-nodes", None)
    site.rooms.join(room, site.frames.append)
    site.rooms.submit(room, "t", Traffic("steady"))
    run = site.rooms.current_run(room)
    while run.first.forgot_at == 0 or run.first.simulation.operation_count < run.first.forgot_at + 7:
        site.pass_time(0.5, tick_s=0.5)
    shrink_memory(site, 0.95)
    site.pass_time(1)
    assert run.traffic
    assert site.frames[-1].awaits == "time"


def test_a_room_whose_traffic_cannot_be_turned_off_says_that_it_waits(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    room = running(site)
    monkeypatch.setattr("webapp.runs.run.LOG_MAX", 1)
    shrink_memory(site, 0.5)
    site.pass_time(2)
    assert site.frames[-1].awaits == "memory"
    shrink_memory(site, 5)
    site.pass_time(1)
    assert speed_of(site, room) == pytest.approx(STEADY, rel=0.01)
    assert site.frames[-1].awaits == "time"


def test_a_workload_without_memory_says_so_until_it_goes_on(site: Site) -> None:
    room = site.rooms.open("five-masters", 7)
    site.rooms.join(room, site.frames.append)
    site.rooms.submit(room, "t", Workload(rate=500))
    site.pass_time(5)
    assert site.frames[-1].awaits == "time"
    shrink_memory(site, 0.5)
    site.pass_time(1)
    assert site.frames[-1].awaits == site.keyframe(room).awaits == "memory"
    shrink_memory(site, 5)
    site.pass_time(1)
    assert site.frames[-1].awaits == "time"


def test_a_history_from_a_snapshot_continues_like_the_whole_one(site: Site) -> None:
    room = running(site)
    site.rooms.submit(room, "t", LEADER)
    site.pass_time(22, tick_s=1)
    site.rooms.submit(room, "t", Crash("n2"))
    site.pass_time(22, tick_s=1)
    after_us = 20_000

    def history(from_us: int | None) -> list[HistoryPart]:
        parts: list[HistoryPart] = []
        StreamHistory(*site.rooms.log(room), from_us=from_us).run(parts.append)
        return parts

    snapshot, *later = history(after_us)
    assert snapshot.snapshot_us == after_us
    for side in ("changes", "comparison"):
        whole = [change for part in history(None) for change in getattr(part, side) or ()]
        assert [change for part in later for change in getattr(part, side)] == [
            change for change in whole if change.at_us > after_us
        ]
        earlier = [change for change in whole if change.at_us <= after_us]
        assert of_kinds(getattr(snapshot, side), "record", "mark") == of_kinds(earlier, "record", "mark")


def test_pages_load_less_history_after_much_traffic_and_none_in_a_class(site: Site) -> None:
    room = running(site)
    assert site.keyframe(room).history == "all"
    site.rooms.submit(room, "t", Traffic("fast"))
    site.pass_time(9)
    site.rooms.submit(room, "t", Traffic("off"))
    assert site.keyframe(room).history == "recent"
    assert site.keyframe(running(site, "class")).history == "none"


def fast_forward(site: Site, realm: str | None) -> list[Frame]:
    """Return the frames of a fast-forward with a crash, a pause, and a latecomer, and those of the next beats."""
    room = running(site, realm)
    site.rooms.submit(room, "t", Configure(w=1, r=1))
    site.rooms.submit(room, "t", LEADER)
    site.pass_time(6)
    for command in (Traffic("fast"), Crash("n2"), Pause(), RunClock()):
        site.rooms.submit(room, "t", command)
        site.pass_time(1.5)
    site.rooms.join(room, site.frames.append)
    site.pass_time(16)
    site.rooms.submit(room, "t", Traffic("off"))
    site.pass_time(30, tick_s=1)
    return [frame for frame in site.frames if frame.room == room]


@pytest.mark.parametrize("pause_s", [0.5, 0.53, 0.56, 0.59])
def test_a_class_sees_the_last_write_and_read_if_a_fast_forward_is_paused(site: Site, pause_s: float) -> None:
    room = running(site, "class")
    site.rooms.submit(room, "t", Traffic("fast"))
    site.pass_time(pause_s, tick_s=0.01)
    site.rooms.submit(room, "t", Pause())
    seen = operations_in([change for frame in site.frames for change in frame.changes])
    truth = operations_in(site.keyframe(room).changes)
    for operation in sorted(truth, key=lambda name: truth[name].invoked_us)[-2:]:
        assert seen[operation] == truth[operation]


def test_a_class_gets_a_summary_of_a_fast_forward(tmp_path: Path) -> None:
    whole = fast_forward(Site(tmp_path / "sandbox"), None)
    summed_up = fast_forward(Site(tmp_path / "class"), "class")
    for side in ("changes", "comparison"):
        check_summary(whole, summed_up, side)


def check_summary(whole: list[Frame], summed_up: list[Frame], side: str) -> None:
    def changes_in(frames: list[Frame]) -> list[Change]:
        return [change for frame in frames if not frame.is_keyframe for change in getattr(frame, side) or ()]

    truth, got = changes_in(whole), changes_in(summed_up)
    assert sum(frame.is_keyframe for frame in summed_up) == 2
    assert all(before.at_us <= after.at_us for before, after in pairwise(got))
    kinds = "phase", "bar", "lane", "mark", "strip", "record", "node", "verdict"
    assert of_kinds(got, *kinds) == of_kinds(truth, *kinds)
    summaries = [frame for frame in summed_up if frame.is_summary]
    assert len(msgspec.json.encode(summaries)) < len(msgspec.json.encode(whole)) / 8

    def in_flight(changes: list[Change]) -> set[tuple[str, str]]:
        return {entity for entity, message in of_kinds(changes, "message").items() if message.fate == "in_flight"}

    # Nothing stays unfinished, for an early viewer or for the latecomer.
    joined = max(place for place, frame in enumerate(summed_up) if frame.is_keyframe)
    for seen in (got, getattr(summed_up[joined], side) + changes_in(summed_up[joined:])):
        assert in_flight(seen) == in_flight(truth)
        assert all(operation.outcome != "pending" for operation in of_kinds(seen, "operation").values())

    # About once a second, there's a read whose whole story is true.
    operations = of_kinds(changes_in(summaries), "operation").values()
    shown = [read for read in operations if read.type == "read" and read.responded_us]
    assert 6 <= len(shown) <= 16

    def records_at(changes: list[Change], at_us: int) -> object:
        return of_kinds((change for change in changes if change.at_us <= at_us), "record")

    for read in shown:
        for at_us in (read.invoked_us, read.responded_us):
            assert records_at(got, at_us) == records_at(truth, at_us)
