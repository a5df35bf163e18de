"""The essay, as a new visitor reads it."""

import json
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Page, expect

from engine.model.changes import NodeState, RecordState
from tests.support import ROOT
from tests.support.browser.firefox import firefox
from tests.support.browser.pages import DESKTOP, PHONE, Open
from tests.support.browser.virtual_time import play_until
from tests.support.browser.webkit import NARROW, WebKit
from tests.support.server import Server
from tools.essay.figures import figures
from webapp.runs.replay import replay_strictly, unpack

pytestmark = pytest.mark.browser

REQUESTS_MAX = 15
BYTES_MAX = 300_000

WALK = (ROOT / "tests/support/browser/essay_walk.js").read_text().replace("export ", "")


def is_loaded(page: Page) -> None:
    page.wait_for_selector("#promise.loaded")


def test_the_first_surprise_takes_two_clicks(server: Server, open_page: Open) -> None:
    page = open_page(server.address, PHONE, ready=lambda page: page.on("websocket", pytest.fail))
    figure = page.locator("[data-figure=opening]")
    for label in ("Crash a node", "Restart"):
        play_until(figure, "[data-move]", label)
        expect(figure.locator("[data-move]")).to_be_in_viewport(ratio=1)
        figure.locator("[data-move]").click()
    play_until(figure, ".caption", "Cleo ordered plum, but gets apple")
    expect(figure.locator(".caption")).to_be_in_viewport(ratio=1)
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    is_loaded(page)
    loaded = page.evaluate("performance.getEntries().flatMap((entry) => entry.encodedBodySize ?? [])")
    assert len(loaded) <= REQUESTS_MAX and not page.workers
    assert sum(loaded) <= BYTES_MAX or not isinstance(server, Server), "only a server compresses here"


def check_walk(seen: list[dict[str, Any]]) -> None:
    """Check that each clip was on screen, and that the log in its link leads to the nodes that it shows."""
    recorded = [(name, clip) for name, figure in figures().items() for clip in figure.clips()]
    # One clip only prepares the coordinator's cluster for others.
    assert len(seen) == len(recorded) - 1
    for shown_clip in seen:
        assert shown_clip["fits"] and "{" not in shown_clip["caption"] and "essay." not in shown_clip["caption"], (
            shown_clip
        )
        states = [
            change.fields for change in replay_strictly(*unpack(shown_clip["link"].partition("#")[2])).present()[0]
        ]
        records = sorted((state for state in states if isinstance(state, RecordState)), key=lambda state: state.node)
        nodes = sorted((state for state in states if isinstance(state, NodeState)), key=lambda state: state.place)
        pairs = zip(nodes, records, strict=True)
        expected = [f"{node.status} {record.value} v{record.version.counter}" for node, record in pairs]
        if (shown_clip["figure"], shown_clip["clip"]) == ("versions", 0):
            expected[:2] = ["down ? v3"] * 2
        assert shown_clip["nodes"] == expected, shown_clip


@pytest.mark.release("pages")
def test_clicks_reach_every_clip_and_its_link_has_the_same_run(server: Server, open_page: Open) -> None:
    check_walk(open_page(server.address, PHONE, ready=is_loaded).evaluate(f"({WALK})()"))


@pytest.mark.release("firefox")
def test_clicks_reach_every_clip_in_firefox(server: Server, tmp_path: Path) -> None:
    with firefox(tmp_path) as tab:
        tab.open(server.address, DESKTOP)
        check_walk(json.loads(tab.evaluate(f"({WALK})().then(JSON.stringify)")))
        assert tab.errors == []


@pytest.mark.release("webkit")
def test_clicks_reach_every_clip_in_webkit(server: Server, webkit: WebKit) -> None:
    webkit.open(server.address, NARROW)
    webkit.wait_for("#promise.loaded")
    # The driver limits the time of each script, and the whole walk can take longer.
    webkit.evaluate(f"void (window.walked = ({WALK})(window.endings = []).finally(() => (window.isOver = true)))")
    while not webkit.evaluate("window.isOver"):
        clip_count = webkit.evaluate("endings.length")
        webkit.wait(f"window.isOver || endings.length > {clip_count}")
    check_walk(webkit.evaluate("walked"))


def test_one_crash_only_stops_the_cluster_with_a_leader(server: Server, open_page: Open) -> None:
    page = open_page(server.address, PHONE, ready=is_loaded)
    page.emulate_media(reduced_motion="reduce")
    figure = page.locator("[data-figure=running]")
    figure.scroll_into_view_if_needed()
    leaderless, with_leader = (figure.locator(".strip-side").nth(side) for side in (0, 1))
    expect(with_leader).to_contain_text("8 OK")
    figure.get_by_role("button", name="Crash n1").press("Enter")
    expect(page.locator(":focus")).to_have_text("Start over")
    expect(leaderless).to_contain_text("1 of 5 down: 12 OK")
    expect(with_leader).to_contain_text("Leader down: 6 failed")
    with_leader.get_by_role("slider").press("ArrowLeft")
    expect(figure.locator(".caption")).to_contain_text("Ben")
    figure.get_by_role("link", name="Continue in the sandbox").click()
    expect(page.locator("#let-it-run")).to_be_checked()
    expect(page.locator("[data-switch=n1][aria-checked=false]")).to_have_count(2)
