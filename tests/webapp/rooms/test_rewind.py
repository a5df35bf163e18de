"""Rewinding leads to a copy without the later commands. It replaces the room, unless someone else may need that."""

from collections.abc import Callable
from io import BytesIO

import pytest

from tests.support.clients import Client, fold
from tests.support.fixtures import exported_log
from webapp.lessons.lesson import built_in
from webapp.lessons.puzzle import puzzle_of
from webapp.store.log_file import read_log

Make = Callable[..., Client]

PUZZLE = {"slug": "five-masters", "step": "puzzle"}


def undo(learner: Client, accepted: dict[str, int]) -> None:
    learner.enter("rewind", at_us=accepted["at_us"], seq=accepted["seq"] - 1, running=True)


def exists(viewer: Client, room: str) -> bool:
    return viewer.ask("peek", {"room": room})["accepted"]


def test_the_copy_is_the_run_before_a_command_even_if_others_had_the_same_time(client: Make) -> None:
    learner = client()
    learner.enter("lesson", **PUZZLE)
    learner.do("pause")
    learner.do("crash", node="n1")
    before = learner.ask("digest", {})
    crash = learner.command("crash", node="n2")
    assert crash["at_us"] == before["at_us"]

    keyframe = learner.enter("rewind", at_us=crash["at_us"], seq=crash["seq"] - 1, running=False)
    assert learner.ask("digest", {}) == before
    assert [fold([keyframe])["node", node]["status"] for node in ("n1", "n2")] == ["down", "up"]
    assert learner.enter("rewind", at_us=2**53 - 1, running=True)["pace"]["running"]


def test_an_undone_action_does_not_count_in_a_puzzle(client: Make) -> None:
    learner = client()
    learner.enter("lesson", **PUZZLE)
    for node in ("n1", "n2", "n3"):
        undo(learner, learner.command("read", client="B", key="x"))
        learner.do("crash", node=node)
    learner.do("write", client="A", key="x", value="fig")
    log = read_log(BytesIO(exported_log(learner.server, learner.room)), "log")
    result = puzzle_of(built_in().get("five-masters")).judge(*log)
    assert (result.is_solved, result.actions) == (True, 4)


@pytest.mark.parametrize(
    ("event", "fields", "is_kept"),
    [
        ("rewind", {"at_us": 0, "running": True}, False),
        ("lesson", PUZZLE | {"replaces": True}, False),
        ("lesson", PUZZLE, True),
    ],
)
def test_the_new_room_replaces_the_old_one(client: Make, event: str, fields: dict[str, object], is_kept: bool) -> None:
    learner = client()
    old = learner.enter("lesson", **PUZZLE)["room"]
    learner.enter(event, **fields)
    assert exists(learner, old) == is_kept


@pytest.mark.parametrize("reason", ["a sandbox", "not its creator", "another viewer", "a branch"])
def test_a_room_stays_if_someone_may_need_it(client: Make, reason: str) -> None:
    learner, other = client(), client()
    room = learner.open() if reason == "a sandbox" else learner.enter("lesson", **PUZZLE)["room"]
    if reason != "a sandbox":
        other.join(room)
    if reason == "a branch":
        other.enter("fork", at_us=0)
    if reason == "not its creator":
        learner.open()
        learner = other
    learner.enter("rewind", at_us=0, running=True)
    assert exists(learner, room)
