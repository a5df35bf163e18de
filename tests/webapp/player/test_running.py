"""Embedded clusters that run by themselves."""

from functools import partial

import pytest

from engine import ENGINE_VERSION, SCENARIOS, Scripted
from engine.model.changes import operations_in
from engine.model.commands import Command, Configure, Crash, Read, Traffic, Write
from tests.support.embedded import EmbeddedRun
from webapp.player import jobs
from webapp.player.embed import Window
from webapp.player.standalone import Playable
from webapp.runs.replay import pack
from webapp.runs.run import Run
from webapp.runs.scenarios import RoomStart
from webapp.store.log_store import Entry, RoomRow

pytestmark = pytest.mark.slow

RUNNING = {"scenario": "five-nodes", "running": ""}
BEAT_US = 7_500


def outcomes_after(embedded: EmbeddedRun, at_us: int) -> list[str]:
    operations = embedded.all("operation").values()
    return [operation.outcome for operation in operations if operation.invoked_us > at_us and operation.responded_us]


def test_only_small_quorums_give_stale_reads_from_the_start() -> None:
    small, usual = EmbeddedRun(RUNNING | {"settings": "w=1 r=1"}), EmbeddedRun(RUNNING)
    assert len(small.all("stale_read")) > 5 and not usual.all("stale_read")
    assert len(usual.operations("read")) >= 20 and usual.ending.at_end == "goes_on"


def test_the_traffic_begins_when_the_scenario_has_ended_even_after_an_earlier_move() -> None:
    ends_us = SCENARIOS["overlap"].ends_us
    embedded = EmbeddedRun(RUNNING | {"scenario": "overlap"}, Scripted(5, Crash("n1")))
    assert [change.at_us for change in embedded.changes if change.kind == "traffic"] == [ends_us]


@pytest.mark.parametrize("move", [Crash("n1"), Configure(w=4), Write("A", "x", "fig"), Read("B", "x")])
def test_a_move_does_not_end_it(move: Command) -> None:
    embedded = EmbeddedRun(RUNNING, Scripted(100_000, move))
    assert outcomes_after(embedded, 100_000)[:30] == ["ok"] * 30 and embedded.ending.at_end == "goes_on"


def test_a_reader_turns_it_on_and_off_and_gets_all_of_a_fast_forward() -> None:
    options = {"scenario": "five-nodes", "controls": "running fast"}
    assert EmbeddedRun(options).ending.at_end == "stops"
    fast = EmbeddedRun(options, Scripted(1, Traffic("fast")))
    assert fast.all("traffic")["traffic"].pace == "steady" and len(outcomes_after(fast, 0)) > 230
    off = EmbeddedRun(options, Scripted(1, Traffic("steady")), Scripted(10_000, Traffic("off")))
    assert off.ending.at_end == "stops" and off.ending.at_us < 3 * BEAT_US


def test_a_window_has_the_same_changes_as_the_whole_run_and_reaches_further() -> None:
    move = Scripted(60_000, Crash("n1"))
    whole = EmbeddedRun(RUNNING, move)
    part = EmbeddedRun(RUNNING, move, window=Window(from_us=40_000, at_us=whole.ending.at_us))
    shared = range(40_001, whole.ending.at_us + 1)
    whole_changes, part_changes = ([c for c in run.changes if c.at_us in shared] for run in (whole, part))
    assert part_changes == whole_changes
    assert len(part.all("node")) == 5 and "m1" in whole.all("message").keys() - part.all("message").keys()
    assert part.ending.at_us > whole.ending.at_us + 20 * BEAT_US


def test_it_starts_over_before_a_request_gets_too_expensive(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(jobs, "TRAFFIC_WORK_MAX", 4_000)
    first = EmbeddedRun(RUNNING)
    second = EmbeddedRun(RUNNING, window=Window(first.ending.at_us, first.ending.at_us))
    assert (first.ending.at_end, second.ending.at_end) == ("goes_on", "starts_over")


def test_two_clusters_write_at_the_same_moments() -> None:
    start = RoomStart(scenario=SCENARIOS["five-nodes"], seed=1, comparison=Configure(latency="LNKD-DISK", w=5))
    embedded = EmbeddedRun({"run": pack(*start.log()) or "", "running": ""})
    first, second = (
        {operation.invoked_us for operation in operations_in(changes).values() if operation.type == "write"}
        for changes in (embedded.changes, embedded.compared)
    )
    assert len(second) > 3 and second <= first


@pytest.mark.parametrize("began_ms", [0, 1_000])
def test_a_saved_file_has_the_end_of_a_run_that_is_too_long_for_it(
    monkeypatch: pytest.MonkeyPatch, began_ms: int
) -> None:
    monkeypatch.setattr("webapp.player.standalone.CHANGES_MAX", 2_000)
    until_us = 1_000 * began_ms + 60 * BEAT_US
    row = RoomRow("room", ENGINE_VERSION, "five-nodes", 1)
    entries = [Entry(1, 1_000 * began_ms, "t", '{"type":"traffic","pace":"steady"}')]
    part = Playable(row, entries, until_us, partial(Run, row)).record_with(None)
    assert 1_000 * began_ms < part.from_us < until_us - 3 * BEAT_US
    assert part.to_us == until_us
