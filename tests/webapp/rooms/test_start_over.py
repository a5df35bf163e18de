"""Starting over keeps a room's setup, but not its history."""

import pytest

from engine.model.commands import AddNode, Configure, Crash, Promote, RemoveNode, Write
from tests.support.rooms import Site
from webapp.runs.commands import COMMAND_DECODER, Compare, Pause, RoomCommand, SetSpeed


@pytest.mark.parametrize(
    "setup",
    [
        [],
        [Configure(w=1), AddNode(), Configure(n=6), Compare(Configure(r=1))],
        [Configure(strategy="leader"), AddNode(), AddNode(), RemoveNode("n2")],
        [Configure(n=3), RemoveNode("n5"), RemoveNode("n4"), Configure(strategy="leader")],
    ],
)
def test_only_the_setup_is_kept(site: Site, setup: list[RoomCommand]) -> None:
    room = site.rooms.open("five-masters", 1)
    site.rooms.join(room, lambda frame: None)
    # Even the run's first moment has a write.
    for command in (Write("A", "x", "apple"), SetSpeed(1.0), *setup, Crash("n3"), Pause()):
        site.rooms.submit(room, "t", command)
        site.pass_time(0.5)
    before = site.rooms.digest(room)

    again, notes = site.sharing.start_over(room, "t")
    assert not notes
    _, log = site.rooms.log(again)
    assert [COMMAND_DECODER.decode(entry.command) for entry in log] == [SetSpeed(1.0), *setup]
    assert site.outcomes(again) == []
    assert site.rooms.digest(site.sharing.copy(again, None, "t")).digest == site.rooms.digest(again).digest
    assert site.rooms.digest(room) == before


def test_a_note_says_if_the_setup_does_not_fit_a_new_run(site: Site) -> None:
    room = site.rooms.open("five-masters", 1)
    site.rooms.join(room, lambda frame: None)
    for command in (SetSpeed(1.0), Configure(strategy="leader"), Promote("n2"), RemoveNode("n1")):
        site.rooms.submit(room, "t", command)
        site.pass_time(0.5)
    _, notes = site.sharing.start_over(room, "t")
    assert [note.code for note in notes] == ["setup_incomplete"]
