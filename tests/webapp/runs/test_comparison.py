"""The comparison cluster runs the same log with other settings, from the start."""

from collections.abc import Callable, Iterable

import msgspec
import pytest

from engine import SCENARIOS, Simulation
from engine.model.changes import Change, ClusterState
from engine.model.commands import AddNode, Command, Configure, Crash, Drop, Gossip, Read, Restart, Write
from engine.model.outcomes import Refused
from tests.support.clients import Client, fold, lasting
from tests.support.rooms import Site, busy_room
from webapp.rooms.room import COMPARISON_CHANGES_MAX
from webapp.runs.commands import Compare, Pause, SetSpeed, Step
from webapp.runs.frames import Frame
from webapp.runs.replay import BATCH, replay, run_of, stream
from webapp.runs.run import Run
from webapp.store.log_store import Entry, RoomRow

OTHERS = Configure(w=1, r=1)


def begun(site: Site, scenario: str = "five-masters") -> str:
    room = site.rooms.open(scenario, 42)
    site.rooms.join(room, lambda frame: None)
    site.rooms.submit(room, "t", SetSpeed(0.1))
    return room


def do(site: Site, room: str, *commands: Command | Compare) -> None:
    for command in commands:
        site.rooms.submit(room, "t", command)
        site.pass_time(0.3, tick_s=0.013)


def comparisons(frames: Iterable[Frame]) -> list[list[Change]]:
    """Return the changes of each comparison cluster."""
    emitted: list[list[Change]] = []
    before = None
    for frame in frames:
        if frame.comparison is not None:
            if before is None:
                emitted.append([])
            emitted[-1].extend(frame.comparison)
        before = frame.comparison
    return emitted


def history(row: RoomRow, entries: list[Entry], settings: Configure | None = None) -> list[Change]:
    """Return all changes of the main cluster."""
    return [change for changes, _ in run_of(row, entries, run=Run(row, settings)) for change in changes]


def without_verdict(changes: Iterable[Change]) -> list[Change]:
    findings = "verdict", "stale_read", "read_report", "write_report", "broken_guarantee"
    return [change for change in changes if change.kind not in findings]


def test_it_is_a_new_run_with_these_settings(site: Site) -> None:
    room = begun(site)
    do(site, room, Write("A", "x", "one"), Crash("n2"), Write("B", "x", "two"), Read("A", "x"))
    do(site, room, Compare(OTHERS), Write("A", "x", "three"), Restart("n2"), Gossip(), AddNode(), Read("B", "x"))
    (emitted,) = comparisons(site.frames)
    row, entries = site.rooms.log(room)
    fresh = history(row, [entry for entry in entries if "compare" not in entry.command], OTHERS)
    assert emitted == fresh
    assert emitted != history(row, entries)
    assert emitted[0].at_us == 0


def test_the_first_cluster_is_not_affected(site: Site) -> None:
    room = begun(site)
    do(site, room, Write("A", "x", "one"), Compare(OTHERS), Write("B", "x", "two"), Compare(None), Read("A", "x"))
    row, entries = site.rooms.log(room)
    alone = [entry for entry in entries if "compare" not in entry.command]
    assert site.rooms.digest(room).digest == replay(row, alone).digest() == replay(row, entries).digest()


def test_refused_commands_are_skipped_and_compared_settings_stay(site: Site) -> None:
    room = begun(site)
    do(site, room, Write("A", "x", "one"), Compare(Configure(w=5, strategy="coordinator")))
    do(site, room, Configure(n=3), Configure(w=2, timeout_us=50_000), Configure(w=1), Write("A", "x", "two"))
    settings = [change.fields for change in comparisons(site.frames)[0] if isinstance(change.fields, ClusterState)]
    assert {(state.n, state.w, state.strategy) for state in settings} == {(5, 5, "coordinator")}
    assert settings[-1].timeout_us == 50_000
    first = next(change.fields for change in site.keyframe(room).changes if change.kind == "cluster")
    assert isinstance(first, ClusterState)
    assert (first.n, first.w) == (3, 1)


def test_commands_about_a_message_apply_only_to_the_same_message(site: Site) -> None:
    room = begun(site)
    site.rooms.submit(room, "t", Compare(Configure(strategy="coordinator")))
    site.rooms.submit(room, "t", Pause())
    # In the first cluster, client A sends m1 to m5 to the nodes. In the second, it only sends m1, to a coordinator.
    site.rooms.submit(room, "t", Write("A", "x", "apple"))
    first, second = (
        {change.id: change.fields for change in changes if change.kind == "message"}
        for changes in (site.keyframe(room).changes, site.keyframe(room).comparison or [])
    )
    assert (len(first), len(second)) == (5, 1)
    assert first["m1"].type != second["m1"].type
    site.rooms.submit(room, "t", Drop("m1"))
    assert "m1" not in {change.id for change in site.keyframe(room).changes}
    assert second["m1"] in [change.fields for change in site.keyframe(room).comparison or []]


def test_settings_from_the_script_do_not_change_the_compared_ones(site: Site) -> None:
    scripted = [
        (name, step.command)
        for name, scenario in SCENARIOS.items()
        for step in scenario.script
        if isinstance(step.command, Configure) and step.command.w is not None
    ]
    for name, command in scripted:
        other = 1 if command.w != 1 else 2
        room = site.rooms.open(name, 1)
        site.rooms.join(room, lambda frame: None)
        site.rooms.submit(room, "t", Compare(Configure(w=other)))
        site.rooms.submit(room, "t", SetSpeed(1.0))
        site.pass_time(SCENARIOS[name].ends_us / 1e6)
        emitted = [f.comparison for f in site.frames if f.room == room and f.comparison]
        states = [change.fields for changes in emitted for change in changes if isinstance(change.fields, ClusterState)]
        assert {state.w for state in states} == {other}


def test_a_new_comparison_replaces_the_old_one_and_null_ends_it(site: Site) -> None:
    room = begun(site)
    do(site, room, Write("A", "x", "one"))
    count = len(site.frames)
    do(site, room, Compare(OTHERS))
    site.rooms.submit(room, "t", Compare(Configure(w=5)))
    assert [frame.comparison is None for frame in site.frames[-2:]] == [True, False], "null comes between the two"
    do(site, room, Write("A", "x", "two"), Compare(None))
    assert site.frames[-1].comparison is None
    first, second = comparisons(site.frames[count:])
    assert first[0].at_us == second[0].at_us == 0
    assert [emitted[1].fields.w for emitted in (first, second)] == [1, 5]
    assert site.keyframe(room).comparison is None
    assert [frame.number for frame in site.frames] == list(range(1, len(site.frames) + 1))


def test_latecomers_see_its_current_state(site: Site) -> None:
    room = begun(site)
    do(site, room, Write("A", "x", "one"), Compare(OTHERS), Crash("n1"), Write("B", "y", "two"))
    whole = site.keyframe(room)
    assert whole.comparison is not None
    emitted = fold(
        [{"is_keyframe": True, "epoch": "", "number": 0, "changes": msgspec.to_builtins(comparisons(site.frames)[0])}]
    )
    seen = fold([{"is_keyframe": True, "epoch": "", "number": 0, "changes": msgspec.to_builtins(whole.comparison)}])
    assert lasting(seen) == lasting(emitted)
    assert ("verdict", "verdict") in seen


def test_it_returns_with_its_room(site: Site) -> None:
    room = begun(site)
    do(site, room, Write("A", "x", "one"), Compare(OTHERS), Write("B", "x", "two"), Pause(), Compare(Configure(w=4)))
    before = site.keyframe(room)
    site.rooms.leave(room)
    site.pass_time(70, tick_s=1)
    after = site.keyframe(room)
    assert after.epoch != before.epoch
    assert (after.changes, after.comparison, after.seq, after.now_us) == (
        before.changes,
        before.comparison,
        before.seq,
        before.now_us,
    )


def test_a_step_goes_to_the_next_event_of_either_cluster(site: Site) -> None:
    room = begun(site)
    do(site, room, Compare(Configure(gossip_every_us=7_000)), Pause())
    now_us = site.keyframe(room).now_us
    accepted = site.rooms.submit(room, "t", Step())
    assert now_us < accepted.at_us <= now_us + 7_000


REFUSED: list[tuple[Compare, str, str | None]] = [
    (Compare(None), "nothing_compared", None),
    (Compare(Configure()), "nothing_to_change", "settings"),
    (Compare(Configure(w=6)), "out_of_range", "settings.w"),
    (Compare(Configure(n=50)), "out_of_range", "settings.n"),
    (Compare(Configure(latency="warp")), "unknown_latency", "settings.latency"),
]


@pytest.mark.parametrize(("command", "code", "field"), REFUSED)
def test_a_refused_comparison_changes_nothing(site: Site, command: Compare, code: str, field: str | None) -> None:
    room = begun(site)
    before = site.keyframe(room)
    with pytest.raises(Refused) as refused:
        site.rooms.submit(room, "t", command)
    assert (refused.value.code, refused.value.field) == (code, field)
    assert site.keyframe(room) == before
    assert len(site.store.entries(room)) == 1


def test_a_comparison_that_costs_too_much_is_refused(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("webapp.runs.run.WORK_MAX", 10_000)
    room = begun(site)
    site.rooms.submit(room, "t", SetSpeed(1.0))
    site.pass_time(2)
    with pytest.raises(Refused, match="too_long"):
        site.rooms.submit(room, "t", Compare(Configure(gossip_every_us=1)))
    assert site.keyframe(room).comparison is None


def test_both_clusters_stop_at_the_same_moment_under_load(site: Site) -> None:
    room = begun(site)
    site.rooms.submit(room, "t", SetSpeed(1.0))
    site.rooms.submit(room, "t", Compare(Configure(gossip_every_us=50)))
    clusters = site.rooms.owned[room].run
    for _ in range(20):
        site.pass_time(0.05)
        assert clusters.comparison is not None
        assert clusters.comparison.simulation.now_us == clusters.now_us
    assert clusters.now_us < 1_000_000, "it is shown in slow motion"


@pytest.mark.slow
def test_a_long_history_is_sent_in_several_frames(site: Site) -> None:
    room = begun(site)
    site.rooms.submit(room, "t", Configure(gossip_every_us=1_000))
    site.pass_time(8)
    count = len(site.frames)
    site.rooms.submit(room, "t", Compare(OTHERS))
    came = [frame for frame in site.frames[count:] if frame.comparison is not None]
    assert len(came) > 1
    assert max(len(frame.comparison or ()) for frame in came) == COMPARISON_CHANGES_MAX
    row, entries = site.rooms.log(room)
    assert comparisons(site.frames)[0] == history(row, entries[:-1], OTHERS)


def test_the_history_of_a_log_matches_the_frames(site: Site) -> None:
    room = begun(site)
    do(site, room, Write("A", "x", "one"), Compare(OTHERS), Write("B", "x", "two"))
    site.rooms.submit(room, "t", Compare(Configure(gossip_every_us=2_000)))
    do(site, room, Write("B", "x", "three"), Pause(), Compare(None), Read("A", "x"))
    row, entries = site.rooms.log(room)
    batches = list(run_of(row, entries))
    assert max(len(changes) for changes, _ in batches) <= BATCH
    assert max(len(comparison or ()) for _, comparison in batches) <= BATCH
    assert [change for changes, _ in batches for change in changes] == list(stream(row, entries))
    emitted: list[list[Change]] = []
    before = None
    for _, comparison in batches:
        if comparison is not None:
            if before is None:
                emitted.append([])
            emitted[-1].extend(comparison)
        before = comparison
    assert emitted == comparisons(site.frames)
    assert batches[-1][1] is None


def test_the_history_can_end_at_an_entry_or_a_time(site: Site) -> None:
    room = busy_room(site)
    row, entries = site.rooms.log(room)
    whole = history(row, entries)
    until_us = row.clock_us // 2
    cut = [change for changes, _ in run_of(row, entries, until_us=until_us) for change in changes]
    assert cut == [change for change in whole if change.at_us <= until_us]
    seq = len(entries) // 2
    shorter = [change for changes, _ in run_of(row, entries[:seq], until_us=entries[seq].at_us) for change in changes]
    assert shorter == list(stream(row, entries[:seq], until_us=entries[seq].at_us))


def test_a_separate_simulation_gives_the_same_result(site: Site) -> None:
    """Without the rooms' code: run the scenario with other settings, and the commands at their times."""
    room = begun(site)
    do(site, room, Write("A", "x", "one"), Compare(OTHERS), Crash("n3"), Read("B", "x"))
    scenario = SCENARIOS["five-masters"]
    settings = msgspec.structs.replace(scenario.settings, w=1, r=1)
    simulation = Simulation(msgspec.structs.replace(scenario, settings=settings), 42)
    row, entries = site.rooms.log(room)
    for entry in entries:
        simulation.run_until(entry.at_us)
        if "compare" not in entry.command and "set_speed" not in entry.command:
            simulation.apply(msgspec.json.decode(entry.command, type=Write | Crash | Read))
    simulation.run_until(row.clock_us)
    assert without_verdict(comparisons(site.frames)[0]) == simulation.take_changes()


def test_viewers_see_both_clusters(client: Callable[..., Client]) -> None:
    first, second = client(), client()
    second.join(first.open())
    first.do("set_speed", speed=0.1)
    first.do("write", client="A", key="x", value="one")
    first.until(lambda: any(o["outcome"] == "ok" for o in first.operations()))
    assert all(frame["comparison"] is None for frame in first.frames)
    first.do("compare", settings={"w": 1})
    for viewer in (first, second):
        viewer.until(lambda viewer=viewer: bool(viewer.frames[-1]["comparison"]))
        history = next(frame["comparison"] for frame in viewer.frames if frame["comparison"])
        assert history[0]["at_us"] == 0
        assert history[1]["fields"]["w"] == 1
    assert client().join(first.room)["comparison"]
    assert first.resync()["seq"] == 3
    first.do("compare", settings=None)
    first.until(lambda: first.frames[-1]["comparison"] is None)
    assert first.command("compare")["error"]["code"] == "nothing_compared"
