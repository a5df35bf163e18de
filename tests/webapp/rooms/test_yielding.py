"""Long tasks yield often. The tests count changes between two yields, not seconds."""

from itertools import pairwise

import pytest

from engine import ENGINE_VERSION, Scenario
from engine.checks.monitored import SLICE
from engine.kernel.network import MESSAGES_MAX
from engine.model.changes import MessageState
from engine.model.commands import Configure, Freeze, Gossip, Thaw, Write
from engine.model.outcomes import Refused
from engine.model.units import MS
from tests.bench.engine import hour
from tests.support.rooms import Site
from webapp.rooms.clock import CHANGES_PER_FRAME, CHANGES_PER_TICK
from webapp.runs import replay as replays
from webapp.runs.commands import Compare, Pause, SetSpeed, Step
from webapp.runs.run import Run
from webapp.runs.scenarios import text_of
from webapp.store.log_store import RoomRow

# One event in a cluster of 50 nodes can send a message to each node, with notes.
OVER = 120


def cluster(**settings: object) -> Scenario:
    """Create a cluster with 50 nodes and equal latencies, so that all messages arrive at the same time."""
    usual = {"latency": "EVEN", "n": 40, "w": 21, "r": 21, "strategy": "coordinator"} | settings
    return Scenario(name="dense", title="", claim="", nodes=50, settings=Configure(**usual))


@pytest.fixture
def dense(site: Site) -> str:
    row = RoomRow("dense", ENGINE_VERSION, text_of(cluster(gossip_fanout=49)), 1)
    site.rooms.create(row)
    site.rooms.join(row.id, lambda frame: None)
    return row.id


def test_a_replay_yields_after_every_few_changes(monkeypatch: pytest.MonkeyPatch) -> None:
    row, entries = hour(300)
    pieces: list[int] = []
    drain = Run.drain

    def counted(run: Run) -> object:
        news = drain(run)
        pieces.append(len(news[0]) + len(news[1] or ()))
        return news

    monkeypatch.setattr(Run, "drain", counted)
    turns: list[int] = []
    run = replays.replay(row, entries, yield_control=lambda: turns.append(sum(pieces)))
    assert run.digest() == replays.replay(row, entries).digest()
    assert len(turns) >= len(entries)
    between = [after - before for before, after in pairwise(turns)]
    assert max(between) <= SLICE + OVER
    assert sum(pieces) > 20 * max(between)


@pytest.mark.parametrize("task", ["load", "fork", "copy", "unpack"])
def test_every_task_that_replays_a_log_yields(site: Site, task: str) -> None:
    row, entries = hour(50)
    site.rooms.create(row, entries)
    tasks = {
        "load": lambda: site.rooms.load(row.id),
        "fork": lambda: site.sharing.fork(row.id, "t", row.clock_us),
        "copy": lambda: site.rooms.load(site.sharing.copy(row.id, None, "t")),
        "unpack": lambda: site.sharing.unpack(replays.pack(row, entries), "t"),
    }
    turns: list[None] = []
    site.rooms.yield_control = lambda: turns.append(None)
    tasks[task]()
    assert len(turns) >= len(entries)


@pytest.mark.slow
def test_a_moment_with_many_events_is_processed_in_slices(site: Site, dense: str) -> None:
    rests: list[int] = []
    site.rooms.submit(dense, "t", Pause())
    site.rooms.submit(dense, "t", Write("A", "x", "v"))
    site.rooms.submit(dense, "t", Gossip())
    site.rooms.yield_now = lambda: rests.append(site.rooms.owned[dense].run.first.work)
    before = len(site.frames)
    while (next_us := site.rooms.current_run(dense).next_event_us) is not None and next_us < 50 * MS:
        site.rooms.submit(dense, "t", Step())
        site.ticker.tick()
        site.ticker.tick()
    # A command waits until all events of the current moment are done.
    site.rooms.submit(dense, "t", Gossip())
    assert site.rooms.current_run(dense).first.simulation.moment_is_over
    pieces = [after - before for before, after in pairwise(rests)]
    assert max(pieces) <= SLICE + OVER
    largest = max(len(frame.changes) for frame in site.frames[before:-1])
    assert largest <= CHANGES_PER_FRAME + SLICE + OVER
    shown = site.rooms.digest(dense)
    row, entries = site.rooms.log(dense)
    assert replays.replay(row, entries).digest() == shown.digest
    assert [frame.number for frame in site.frames] == list(range(1, len(site.frames) + 1))


@pytest.mark.slow
def test_an_overloaded_room_runs_in_slow_motion_and_stays_consistent(site: Site, dense: str) -> None:
    site.rooms.submit(dense, "t", SetSpeed(1.0))
    site.rooms.submit(dense, "t", Configure(gossip_every_us=1_000))
    site.rooms.submit(dense, "t", Compare(Configure(gossip_fanout=3)))
    for number in range(12):
        work = site.rooms.current_run(dense).first.work
        site.pass_time(0.03, tick_s=0.03)
        assert site.rooms.current_run(dense).first.work - work <= 6 * CHANGES_PER_TICK
        if number % 4 == 0:
            site.rooms.submit(dense, "t", Write("A", "x", f"v{number}"))
    assert site.rooms.row(dense).clock_us < 12 * 30 * MS, "it is in slow motion"
    shown = site.rooms.digest(dense)
    row, entries = site.rooms.log(dense)
    run = replays.replay(row, entries)
    assert run.digest() == shown.digest
    live = site.rooms.current_run(dense).comparison
    assert run.comparison is not None
    assert live is not None
    assert run.comparison.simulation.digest() == live.simulation.digest()
    branch = site.sharing.fork(dense, "t", row.clock_us, Write("B", "y", "w"))
    row, entries = site.rooms.log(branch)
    assert replays.replay(row, entries).digest() == site.rooms.digest(branch).digest


@pytest.mark.slow
def test_messages_in_flight_are_limited(site: Site, dense: str) -> None:
    site.rooms.submit(dense, "t", Pause())
    site.rooms.submit(dense, "t", Freeze("n2"))
    given = 0
    while not site.rooms.current_run(dense).first.simulation._cluster.network.is_full:
        site.rooms.submit(dense, "t", Gossip())
        given += 1
    with pytest.raises(Refused, match="too_many_messages"):
        site.rooms.submit(dense, "t", Gossip())
    with pytest.raises(Refused, match="too_many_messages"):
        site.rooms.submit(dense, "t", Write("A", "x", "v"))
    assert 5 < given < 20
    assert len(site.rooms.log(dense)[1]) == given + 2, "what is refused is in no log"
    under_way = [change for change in site.keyframe(dense).changes if isinstance(change.fields, MessageState)]
    assert len(under_way) == MESSAGES_MAX
    site.rooms.submit(dense, "t", Thaw("n2"))
    row, entries = site.rooms.log(dense)
    assert replays.replay(row, entries).digest() == site.rooms.digest(dense).digest
