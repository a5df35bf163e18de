"""A branch is the same run up to its start, and then independent. The original doesn't change."""

from collections.abc import Callable

import pytest

from engine.model.commands import Configure, Crash, Read, Write
from engine.model.outcomes import Refused
from tests.support.clients import Client, fold, lasting
from tests.support.fixtures import entries, exported_log
from tests.support.rooms import Site, busy_room
from webapp.rooms.registry import BRANCHES_MAX
from webapp.runs.commands import Compare, Pause, RoomCommand, SetSpeed, Step
from webapp.runs.replay import replay

Make = Callable[..., Client]


@pytest.mark.slow
def test_a_branch_has_the_same_run_up_to_its_start(site: Site) -> None:
    room = busy_room(site)
    row, log = site.rooms.log(room)
    live = site.rooms.digest(room)
    for at_us in (0, log[40].at_us, row.clock_us // 2, row.clock_us, row.clock_us * 2):
        branch = site.sharing.fork(room, "t", at_us)
        came = site.rooms.digest(branch)
        assert came.digest == replay(row, log, until_us=min(at_us, row.clock_us)).digest()
        assert came.at_us == min(at_us, row.clock_us)
        forked, past = site.rooms.log(branch)
        assert past == [entry for entry in log if entry.at_us <= at_us]
        assert (forked.parent, forked.root, forked.forked_us) == (room, room, came.at_us)
    assert came.digest == live.digest
    assert site.rooms.digest(room) == live


def test_a_branch_and_the_original_are_independent(site: Site) -> None:
    room = busy_room(site)
    at_us = site.rooms.log(room)[1][60].at_us
    before = site.rooms.digest(room)
    branch = site.sharing.fork(room, "t", at_us, Write("A", "y", "other"), running=True)
    site.rooms.join(branch, lambda frame: None)
    site.rooms.submit(branch, "t", SetSpeed(1.0))
    site.rooms.leave(room)
    site.pass_time(1)
    assert site.rooms.digest(room) == before
    assert site.rooms.digest(branch).at_us > at_us
    row, log = site.rooms.log(branch)
    assert site.rooms.digest(branch).digest == replay(row, log).digest()
    assert log[-1].command == '{"type":"set_speed","speed":1.0}'


def test_a_branch_of_a_branch_is_in_the_same_tree(site: Site) -> None:
    room = busy_room(site)
    first = site.sharing.fork(room, "t", 1_000, name="one")
    second = site.sharing.fork(first, "t", 500, name="two")
    other = site.rooms.open("five-masters", 1)
    branches = site.sharing.branches(first).branches
    assert [(branch.room, branch.parent, branch.name, branch.forked_us) for branch in branches] == [
        (room, None, None, None),
        (first, room, "one", 1_000),
        (second, first, "two", 500),
    ]
    assert [branch.entries for branch in branches] == [len(site.store.entries(branch.room)) for branch in branches]
    assert branches[0].clock_us == site.keyframe(room).now_us
    assert [branch.room for branch in site.sharing.branches(other).branches] == [other]


def test_a_branch_from_before_a_comparison_keeps_the_comparison(site: Site) -> None:
    room = site.rooms.open("five-masters", 1)
    site.rooms.join(room, lambda frame: None)
    site.pass_time(1)
    site.rooms.submit(room, "t", Compare(Configure(w=1)))
    branch = site.sharing.fork(room, "t", 10, Write("A", "x", "apple"))
    first = site.rooms.log(branch)[1][0]
    assert first.command == '{"type":"compare","settings":{"type":"configure","w":1}}'
    assert site.keyframe(branch).comparison is not None
    site.rooms.submit(room, "t", Compare(None))
    assert site.keyframe(site.sharing.fork(room, "t", 10)).comparison is None


@pytest.mark.parametrize("was_running", [True, False])
@pytest.mark.parametrize("running", [None, True, False])
def test_the_clock_of_a_branch_can_start_running_or_paused(site: Site, was_running: bool, running: bool | None) -> None:
    room = site.rooms.open("five-masters", 1)
    if not was_running:
        site.rooms.submit(room, "t", Pause())
    branch = site.sharing.fork(room, "t", 0, Write("A", "x", "one"), running)
    assert site.keyframe(branch).pace.running is (was_running if running is None else running)
    log = site.store.entries(branch)
    assert len(log) == 1 + (not was_running) + (running not in (None, was_running))


def test_a_branch_can_start_with_a_step(site: Site) -> None:
    room = site.rooms.open("five-masters", 1)
    site.rooms.submit(room, "t", Write("A", "x", "one"))
    branch = site.sharing.fork(room, "t", 0, Step())
    row, log = site.rooms.log(branch)
    assert row.clock_us == log[-1].at_us > 0
    assert row.forked_us == 0


def test_a_comparison_is_copied_and_a_branch_can_start_one(site: Site) -> None:
    room = site.rooms.open("five-masters", 1)
    site.rooms.submit(room, "t", Write("A", "x", "one"))
    without = site.sharing.fork(room, "t", 0)
    site.rooms.submit(room, "t", Compare(Configure(w=1)))
    branches = [
        site.sharing.fork(room, "t", 0),
        site.sharing.fork(without, "t", 0, Compare(Configure(w=1))),
    ]
    assert site.keyframe(without).comparison is None
    assert [site.keyframe(branch).comparison for branch in branches] == [site.keyframe(room).comparison] * 2


@pytest.mark.parametrize(
    ("command", "code", "field"),
    [
        (Crash("n9"), "unknown_node", "node"),
        (Read("Z", "x"), "unknown_client", "client"),
        (Step(), "nothing_scheduled", None),
        (Compare(Configure(w=9)), "out_of_range", "settings.w"),
    ],
)
def test_a_refused_command_creates_no_branch(site: Site, command: RoomCommand, code: str, field: str | None) -> None:
    room = site.rooms.open("five-masters", 1)
    with pytest.raises(Refused) as refused:
        site.sharing.fork(room, "t", 0, command, name="x")
    assert (refused.value.code, refused.value.field) == (code, field)
    assert [row.id for row, _ in site.store.branch_tree(room)] == [room]


def test_a_branch_tree_has_a_limit(site: Site) -> None:
    room = site.rooms.open("five-masters", 1)
    for _ in range(BRANCHES_MAX - 1):
        site.sharing.fork(room, "t", 0)
    with pytest.raises(Refused, match="too_many_branches"):
        site.sharing.fork(room, "t", 0)
    assert len(site.sharing.branches(room).branches) == BRANCHES_MAX


def _ready(client: Make) -> tuple[Client, Client, str]:
    """Two viewers of a room with some activity."""
    first, second = client(), client()
    room = first.open()
    second.join(room)
    first.do("set_speed", speed=0.1)
    first.do("write", client="A", key="x", value="one")
    first.until(lambda: any(o["outcome"] == "ok" for o in first.operations()))
    first.do("pause")
    return first, second, room


def test_only_the_person_who_branches_moves_to_the_branch(client: Make) -> None:
    first, second, room = _ready(client)
    before, log = second.resync(), exported_log(second.server, room)
    digest_before = second.ask("digest", {})
    whole = first.enter("fork", at_us=before["now_us"], command={"type": "crash", "node": "n1"}, name="n1 down")
    assert whole["room"] != room
    assert (whole["seq"], whole["now_us"]) == (before["seq"] + 1, before["now_us"])
    assert fold([whole])["node", "n1"]["status"] == "down"
    first.do("run")
    first.do("write", client="B", key="x", value="two")
    first.until(lambda: len(first.operations()) == 2)
    assert lasting(fold([second.resync()])) == lasting(fold([before]))
    assert second.ask("digest", {}) == digest_before
    assert entries(exported_log(second.server, room)) == entries(log)
    assert {frame["room"] for frame in second.frames} == {room}


def test_everyone_in_the_tree_gets_new_branches_and_names(client: Make) -> None:
    first, second, _ = _ready(client)
    visitor = client()
    visitor.open()
    branch = first.enter("fork", at_us=0, running=False, name="one")["room"]
    for viewer in (first, second):
        viewer.until(lambda viewer=viewer: len(viewer.branches) == 1)
        assert [branch["name"] for branch in viewer.branches[0]["branches"]] == [None, "one"]
    answer = second.ask("rename", {"room": branch, "name": "Zwei 二"})
    assert [branch["name"] for branch in answer["branches"]] == [None, "Zwei 二"]
    for viewer in (first, second):
        viewer.until(lambda viewer=viewer: len(viewer.branches) == 2)
        assert viewer.branches[1] == viewer.ask("branches", {}) == answer
    assert second.ask("rename", {"room": visitor.room, "name": "mine"})["error"] == {
        "code": "other_branch_tree",
        "sentence": "That sandbox isn’t a branch of this one.",
        "field": "room",
        "retry_s": None,
    }
    assert visitor.ask("rename", {"room": "nosuchroom", "name": "x"})["error"]["code"] == "unknown_room"
    assert visitor.branches == []
    assert visitor.ask("branches", {})["branches"][0]["name"] is None


def test_after_a_refused_branch_everyone_stays(client: Make) -> None:
    first, second, room = _ready(client)
    answer = first.ask("fork", {"at_us": 0, "command": {"type": "restart", "node": "n1"}})
    assert (answer["error"]["code"], answer["error"]["field"]) == ("already_up", "node")
    assert first.ask("fork", {"at_us": -1})["error"]["field"] == "at_us"
    assert first.resync()["room"] == room
    assert len(first.ask("branches", {})["branches"]) == 1
    assert first.branches == second.branches == []


def test_peeking_is_not_joining(client: Make) -> None:
    first, second, room = _ready(client)
    visitor = client()
    for _ in range(2):
        frame = visitor.ask("peek", {"room": room})["frame"]
        assert frame["is_keyframe"]
        assert frame == first.resync()
    own = visitor.open()
    frames = len(visitor.frames)
    first.do("write", client="A", key="x", value="two")
    first.do("step")
    second.until(lambda: second.frames[-1]["seq"] == first.resync()["seq"])
    assert {frame["room"] for frame in visitor.frames[frames:]} <= {own}
    assert visitor.ask("peek", {"room": "nosuchroom"})["error"]["code"] == "unknown_room"


def test_peeking_does_not_start_the_clock(client: Make) -> None:
    viewer, visitor = client(), client()
    room = viewer.open()
    viewer.do("set_speed", speed=1.0)
    viewer.close()
    visitor.until(lambda: True)
    clocks = [visitor.ask("peek", {"room": room})["frame"]["now_us"]]
    visitor.open()
    clocks.append(visitor.ask("peek", {"room": room})["frame"]["now_us"])
    assert clocks[1] - clocks[0] < 400_000
