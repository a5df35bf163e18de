"""Gossip is easy to follow in a real browser. The tests in tests/page check that its picture agrees with the run."""

from collections import Counter
from collections.abc import Sequence
from typing import Any

import msgspec
import pytest
from playwright.sync_api import Page

from engine import Scenario, Simulation
from engine.model.changes import MessageState, RecordState
from engine.model.commands import Command, Configure, Crash, Gossip, Partition, RestartAll, Write
from engine.model.units import MS
from tests.support.browser.pages import Open
from tests.support.browser.runs import link
from tests.support.browser.sandbox import resize
from tests.support.browser.stage_geometry import SCREENS, check_geometry, hand_over
from tests.support.server import Server

pytestmark = pytest.mark.browser

# With fewer runs, the share of messages that are off their lines depends on luck.
SEEDS = 6

Moves = Sequence[Sequence[Command]]

APPLE = Write("A", "x", "apple")
PLUM = Write("A", "x", "plum")
ROUND = [Gossip()]
RUMOR = [Configure(w=1, r=1, write_to="exact", gossip_mode="push_pull"), PLUM]


def missed_by(*nodes: str) -> Moves:
    return [[APPLE], [*map(Crash, nodes), PLUM], [RestartAll()]]


# The number of nodes, and the moves. The commands of a move run at the same moment.
SCENES: dict[str, tuple[int, Moves]] = {
    "five": (5, [*missed_by("n1", "n4"), ROUND]),
    "nine": (9, [*missed_by("n2", "n5", "n9"), ROUND]),
    "writers": (5, [[APPLE], [PLUM, Write("B", "x", "berry")]]),
    "agreeing": (5, [[APPLE], ROUND]),
    "cut": (5, [*missed_by("n1", "n2"), [Partition((("n1", "n2", "A"), ("n3", "n4", "n5", "B")))], ROUND]),
    "down": (5, [*missed_by("n1", "n4"), [Crash("n3")], ROUND]),
    "restart": (5, [[Configure(catch_up_on_restart=True)], *missed_by("n2", "n5")]),
    "interrupted": (5, [*missed_by("n1", "n4"), [Gossip(), Write("B", "x", "berry")]]),
    "coordinator": (5, [[Configure(strategy="coordinator", gossip_mode="push_pull")], *missed_by("n4"), ROUND]),
    "sixteen": (16, [RUMOR, ROUND, ROUND]),
    "fifty": (50, [RUMOR, ROUND, ROUND, ROUND, ROUND]),
}


def run_of(scene: str, seed: int, moment_count: int) -> dict[str, Any]:
    """Return a scene's changes, evenly spaced moments up to the end of its last move, and the nodes that it updates."""
    node_count, moves = SCENES[scene]
    settings = Configure(versions="counter", latency="EVEN")
    simulation = Simulation(Scenario(name="t", title="", claim="", nodes=node_count, settings=settings), seed)
    began_us = 0
    for commands in moves:
        began_us = simulation.now_us
        for command in commands:
            simulation.apply(command)
        simulation.run_until(began_us + 500 * MS)
    changes = simulation.take_changes()
    latest = [change for change in changes if change.at_us >= began_us]
    lasts_us = max(change.at_us for change in latest if isinstance(change.fields, MessageState)) - began_us
    return {
        "changes": msgspec.to_builtins(changes),
        "moments": [began_us + lasts_us * (i + 1) // moment_count for i in range(moment_count)],
        "updated": sorted({change.fields.node for change in latest if isinstance(change.fields, RecordState)}),
    }


@pytest.fixture
def page(server: Server, open_page: Open) -> Page:
    page = open_page(link(server, until_ms=1))
    page.emulate_media(reduced_motion="no-preference")
    return page


@pytest.mark.release("layout")
def test_each_message_is_on_its_own_line(page: Page) -> None:
    runs = {str(seed): run_of("five", seed, 17) for seed in range(1, SEEDS + 1)}
    hand_over(page, runs)
    for screen in [(1366, 650), (375, 628)]:
        resize(page, *screen)
        counts = Counter[str]()
        for name, run in runs.items():
            found = page.evaluate("name => flightsOf(runs[name])", name)
            assert sorted(found.pop("told")) == run["updated"]
            counts.update(found)
        assert counts["messages"] > 40 * SEEDS
        assert counts["astray"] <= 0.05 * counts["messages"]
        assert counts["hidden"] == counts["pathless"] == counts["versionless"] == 0


@pytest.mark.release("layout")
def test_nothing_overlaps(page: Page) -> None:
    runs = {scene: run_of(scene, 1, 3) for scene in SCENES}

    check_geometry(page, runs, [SCREENS[-1]])
