"""A blind student takes the course, with a keyboard and the screen reader Orca. These tests only know what it says."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.browser.orca import Orca, orca
from tests.support.server import Server

pytestmark = pytest.mark.release("orca")


@pytest.fixture
def reader(server: Server, tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Orca]:
    """Orca on the page whose path is the test's parameter."""
    with orca(tmp_path, server.address + request.param) as reader:
        yield reader
        print(*reader.speech, sep="\n")
        assert not re.search(r"status ?bar", " ".join(reader.speech))


def go_on(reader: Orca, text: str) -> str:
    """Open a lesson's next step, and listen until a part of its text."""
    reader.press_until("Tab", r"(Next|Find out) push button")
    return reader.press("Return", text)


def enter_cluster(reader: Orca) -> None:
    reader.press_until("shift+Tab", "Nodes and clients")


def switch(reader: Orca, nodes: str, result: str) -> None:
    """Crash or restart nodes that come after the focus, and listen to what that does."""
    for node in nodes.split():
        reader.press_until("Right", f"Database on {node} switch")
        reader.press("space", f"{node} {result}")


def operate(reader: Orca, button: str, result: str) -> str:
    reader.press_until("Right", f"{button} push button")
    return reader.press("Return", result)


@pytest.mark.parametrize("reader", ["lessons/read-by-majority"], indirect=True)
def test_solve_a_lesson(reader: Orca) -> None:
    reader.press_until("h", "heading level 2")
    go_on(reader, "Goal: Get Ada an OK for pear")
    enter_cluster(reader)
    switch(reader, "n1 n2", "is down. It keeps")
    operate(reader, "Write pear", r"(?=.*Goal reached: an OK for pear)(?=.*Ada’s write of pear version 2 is OK)")

    go_on(reader, "Ada has her OK, and n1 and n2 still say nut.*Make Ben read nut")
    assert "n1 and n2 still say nut" in reader.press("Down") + " " + reader.press("Down")
    enter_cluster(reader)
    switch(reader, "n1 n2", "is back, but it missed pear")
    operate(reader, "Read", r"(?=.*because n\d replied with it)(?=.*Ben reads pear)")
    reader.press("Tab", "Goal: Make Ben read nut")
    reader.press("Tab", "Actions")
    reader.press_until("Left", "It can’t be done")
    reader.press("Return", "Why not?")

    reader.press("Tab", "radio button")
    reader.press_until("Down", "Any three replies include a pear")
    reader.press("space", "selected")
    go_on(reader, "You called it.*Replies that said pear: 1 of 3")

    go_on(reader, "let Ben try to read")
    enter_cluster(reader)
    switch(reader, "n3 n4 n5", "is down. It keeps")
    operate(reader, "Read", r"(?=.*Goal reached)(?=.*Ben’s read fails)")
    go_on(reader, "With 3 nodes down")

    go_on(reader, r"Can you pull them apart.*Press Shift\+Tab")
    reader.press_until("shift+Tab", "2 nodes")
    reader.press("Return", "just enough room to miss each other")
    reader.press_until("shift+Tab", "Read quorum")
    reader.press("End", "The quorums share n4")
    reader.press("shift+Tab", "Write quorum")
    reader.press("Home", "The quorums share no node, so Ben reads nut")
    go_on(reader, "at least one node is in both groups")

    go_on(reader, r"(?=.*n3 and n5 missed Ada’s change)(?=.*4 actions left)")
    enter_cluster(reader)
    switch(reader, "n1 n2 n4", "is down. It keeps")
    operate(reader, "Read", "Nut, and no error!")


@pytest.mark.parametrize("reader", ["course/replication/questions"], indirect=True)
def test_answer_a_question(reader: Orca) -> None:
    reader.press_until("h", "heading level 2")
    reader.press_until("Down", r"n\d ha(s|ve) ")
    reader.press_until("Tab", "radio button")
    reader.press("space", "selected")
    reader.press_until("Tab", "Check push button")
    reader.press("Return", "That’s right|Not quite")
    reader.press_until("Tab", "Next push button")
    reader.press("Return", r"n\d ha(s|ve) ")


@pytest.mark.parametrize("reader", [""], indirect=True)
def test_play_three_figures_of_the_essay(reader: Orca) -> None:
    reader.press_until("Tab", "Crash a node push button")
    reader.press("Return", "Ada sees OK. The order is plum. Two nodes were enough to save it. Now bring n3 back.")
    reader.press("Return", "Cleo ordered plum, but gets apple. All nodes are up")
    assert " ".join(reader.speech).count("Cleo ordered plum, but gets apple") == 1

    for start, saved, down, result in [
        ("n1 is the leader", "The leader saved plum", "The leader is down", "Four healthy nodes, and the write fails"),
        ("Five equal nodes", "OK, as soon as three reply", "n1 is down again", "OK, even without n1"),
    ]:
        reader.press_until("h", "heading level 2")
        reader.press_until("Down", start)
        reader.press_until("Tab", "Write plum push button")
        reader.press("Return", saved)
        reader.press("shift+Tab", "n1")
        reader.press_until("Right", "Database on n1 switch on")
        reader.press("space", down)
        reader.press("Tab", "Write mango push button")
        reader.press("Return", result)
