"""A line of the console is a move like any other in a room's log."""

import pytest

from engine.model.changes import LineState
from engine.model.commands import Configure, EnterLine
from engine.model.outcomes import Refused
from tests.support.rooms import Site
from webapp.cli.run import print_run
from webapp.runs.commands import Compare, SetSpeed


@pytest.fixture
def room(site: Site) -> str:
    room = site.rooms.open("console", 1)
    site.rooms.join(room, lambda frame: None)
    site.rooms.submit(room, "t", SetSpeed(0.1))
    for text in ("docker stop n3", "SELECT cake FROM shop.orders;", "x" * 10_000):
        site.rooms.submit(room, "t", EnterLine(text))
    site.pass_time(1)
    return room


def test_a_comparison_with_other_settings_runs_no_line(site: Site, room: str) -> None:
    with pytest.raises(Refused):
        site.rooms.submit(room, "t", Compare(Configure(strategy="leader")))
    site.rooms.submit(room, "t", Compare(Configure(read_repair="off")))
    keyframe = site.keyframe(room)
    shapes = [
        [change.fields.shape for change in changes if isinstance(change.fields, LineState)]
        for changes in (keyframe.changes, keyframe.comparison or [])
    ]
    assert shapes == [["stop", "select", "not_run"], ["not_run"] * 3]


def test_the_command_line_prints_lines_and_replies(site: Site, room: str, capsys: pytest.CaptureFixture[str]) -> None:
    print_run(change for frame in site.frames for change in frame.changes)
    printed = capsys.readouterr().out
    for text in ("$ docker stop n3", "(1 rows)", "Not run. This console takes up to 300 characters."):
        assert printed.count(text) == 1
