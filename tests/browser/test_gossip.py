"""Gossip is easy to follow in a real browser. The tests in tests/page check that its picture agrees with the run."""

from collections import Counter
from collections.abc import Sequence
from typing import Any

import msgspec
import pytest
from playwright.sync_api import Page, expect

from engine import Scenario, Simulation
from engine.model.changes import MessageState, RecordState
from engine.model.commands import Command, Configure, Crash, Gossip, Partition, RestartAll, Write
from engine.model.units import MS
from tests.support.browser.axe import check_accessible
from tests.support.browser.layout import lesson_steps
from tests.support.browser.learner import ready
from tests.support.browser.pages import DESKTOP, PHONE, Open, faster, settled
from tests.support.browser.runs import link
from tests.support.browser.sandbox import act, resize, toggle, until_versions
from tests.support.browser.stage_geometry import SCREENS, check_geometry, hand_over
from tests.support.server import Server

pytestmark = pytest.mark.browser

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


@pytest.mark.parametrize(
    ("scene", "seeds", "limits"),
    [
        ("five", 6, (0.05, 0.05)),
        pytest.param("nine", 20, (0.15, 0.15), marks=pytest.mark.release("pages")),
        pytest.param("writers", 10, (0.22, 0.36), marks=pytest.mark.slow),
    ],
)
def test_each_message_is_on_its_own_line(page: Page, scene: str, seeds: int, limits: tuple[float, float]) -> None:
    runs = {str(seed): run_of(scene, seed, 17) for seed in range(1, seeds + 1)}
    hand_over(page, runs)
    for screen, astray_max in zip([(1366, 650), (375, 628)], limits, strict=True):
        resize(page, *screen)
        counts = Counter[str]()
        for name, run in runs.items():
            found = page.evaluate("name => flightsOf(runs[name])", name)
            assert sorted(found.pop("told")) == ([] if scene == "writers" else run["updated"])
            counts.update(found)
        print(f"{scene} at {screen[0]} px: {dict(counts)}")
        assert counts["messages"] > 40 * seeds
        assert counts["astray"] <= astray_max * counts["messages"]
        assert counts["hidden"] == counts["pathless"] == counts["versionless"] == 0


@pytest.mark.parametrize(
    "seeds", [pytest.param(1, marks=pytest.mark.slow), pytest.param(6, marks=pytest.mark.release("pages"))]
)
def test_nothing_overlaps(page: Page, seeds: int) -> None:
    runs = {f"{scene}, seed {seed}": run_of(scene, seed, 5) for scene in SCENES for seed in range(1, seeds + 1)}
    check_geometry(page, runs, SCREENS)


# A folded card has no sockets, and so no buttons on them.
PLACES = """() => [...document.querySelectorAll("#stage .node > .body, #stage button:not([data-ask])")]
  .map((element) => Object.values(element.getBoundingClientRect().toJSON()).map(Math.round))"""


def test_a_round_moves_no_button_is_announced_and_stays_until_the_next_move(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    faster(page)
    toggle(page, "n5")
    act(page, "A", "write")
    expect(page.locator("g.client[data-client=A]")).to_have_attribute("data-outcome", "ok")
    page.wait_for_function("quorumscope.timeline.flights.every(({ until_us }) => until_us < Infinity)")
    toggle(page, "n5")
    until_versions(page, 1, 1, 1, 1, 0)
    places = page.evaluate(PLACES)

    page.click("#gossip")
    expect(page.locator("#announcer")).to_contain_text(
        "n5 caught up to apple version 1. n5 got it from", timeout=30_000
    )
    expect(page.locator("g.client.folded")).to_have_count(2)
    assert page.evaluate(PLACES) == places
    page.reload()
    expect(page.locator("[data-told]")).to_have_attribute("data-told", "n5")
    settled(page)
    check_accessible(page)

    act(page, "B", "read")
    expect(page.locator("[data-told], g.client.folded")).to_have_count(0)


def test_with_reduced_motion_messages_stand_midway(page: Page) -> None:
    page.emulate_media(reduced_motion="reduce")
    run = run_of("five", 1, 100)
    hand_over(page, {"start": run | {"moments": run["moments"][:1]}})
    distances = page.evaluate("""async () => {
      await flightsOf(runs.start);
      return [...document.querySelectorAll("[data-message]")].map((message) => {
        const path = document.querySelector(`[data-path=${message.dataset.message}] .ahead`);
        const middle = path.getPointAtLength(path.getTotalLength() / 2);
        const { e: x, f: y } = message.transform.baseVal[0].matrix;
        return Math.round(Math.hypot(x - middle.x, y - middle.y));
      });
    }""")
    assert distances == [0] * 5


@pytest.mark.parametrize(("viewport", "names"), [(DESKTOP, 16), (PHONE, 0)])
def test_a_rumor_has_a_circle_a_curve_and_a_tree(server: Server, open_page: Open, viewport: dict, names: int) -> None:
    rounds = [(at_ms, Gossip()) for at_ms in range(10, 70, 10)]
    page = open_page(link(server, (0, PLUM), *rounds, until_ms=80, scenario="sixteen-nodes"), viewport)
    expect(page.locator("#stage .rumor .count").last).to_have_text("16")
    expect(page.locator("#stage .node > circle.body")).to_have_count(16)
    expect(page.locator("#stage [data-branch]")).to_have_count(15)
    expect(page.locator("#stage .rumor .holder")).to_have_count(names)
    settled(page)
    check_accessible(page)
    act(page, "A", "write")
    expect(page.locator("#stage .node > rect.body")).to_have_count(16)


def test_the_curve_agrees_with_the_numbers_that_a_lesson_measures(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}lessons/gossip-at-scale", ready=ready)
    assert "count" in lesson_steps(page)
    for selector in ("#stage .rumor .count", "[data-step=count] td [data-number]"):
        expect(page.locator(selector)).to_contain_text(["6", "15", "16"])


def test_a_small_cluster_has_room_for_whole_words(server: Server, open_page: Open) -> None:
    commands = (0, Configure(latency="EVEN")), (1, APPLE), (10, Gossip())
    for until_ms, words in (10.5, "have v1"), (11.5, "no news"):
        page = open_page(link(server, *commands, until_ms=until_ms), PHONE)
        expect(page.locator("#stage .message", has_text=words).first).to_be_visible()
