"""The sandbox has what the README says that it has."""

import re

import pytest
from playwright.sync_api import Page, expect

from tests.support import ROOT
from tests.support.browser.pages import IS_QUIET, Open, faster, shown_text
from tests.support.browser.sandbox import run_for, toggle
from tests.support.server import Server

pytestmark = pytest.mark.browser

# Nodes are chosen at random.
TRIES_MAX = 30
BEATS = 30


def press_on_card(page: Page, client: str, label: str) -> None:
    count = "quorumscope.view.scene.operations[0]?.[0] ?? ''"
    latest = page.evaluate(count)
    page.locator(f".stage-actions[data-client={client}] button", has_text=label).click()
    page.wait_for_function(f"({count}) !== '{latest}' && {IS_QUIET}")


def test_the_steps_work(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    page.click("#let-it-run")
    run_for(page, beats=2)
    toggle(page, "n1", "n2")
    run_for(page, beats=3)
    expect(page.locator("#caption")).to_contain_text("n1 and n2 are down, and nothing fails")
    for name in ("w", "r"):
        page.locator(f"#set-{name}").fill("1")
        page.wait_for_function(f"quorumscope.view.scene.cluster.{name} === 1")
    run_for(page, beats=BEATS)
    expect(page.locator("#caption")).to_contain_text("reads are stale")

    page.click("#let-it-run")
    page.get_by_role("button", name="Play", exact=True).click()
    faster(page)
    page.wait_for_function(IS_QUIET)
    press_on_card(page, "A", "Write")
    press_on_card(page, "B", "Read")
    page.get_by_role("button", name="Restart all").click()
    expect(page.locator("g.node[data-status=down]")).to_have_count(0)
    behind = page.locator("g.node", has_text="behind")
    expect(behind).to_have_count(2)
    for _ in range(TRIES_MAX):
        sent = page.evaluate("quorumscope.timeline.flights.length")
        page.get_by_role("button", name="Gossip", exact=True).click()
        page.wait_for_function(
            f"quorumscope.timeline.flights[{sent}]?.until_us <= quorumscope.view.at_us && {IS_QUIET}"
        )
        if not behind.count():
            break
    assert len(set(page.locator("g.node").evaluate_all("nodes => nodes.map(node => node.dataset.version)"))) == 1


def test_the_sandbox_shows_each_idea_of_the_table(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    faster(page)
    press_on_card(page, "A", "Write")
    toggle(page, "n1", "n2")
    press_on_card(page, "A", "Write")
    page.get_by_role("button", name="Restart all").click()
    expect(page.locator("g.node[data-status=down]")).to_have_count(0)
    press_on_card(page, "B", "Read majority")
    expect(page.locator("g.client[data-client=B]")).to_contain_text("plum")

    places = re.findall(r"^\| \*\*.+ \| (.+) \| .+ \|$", (ROOT / "README.md").read_text(), re.M)
    labels = re.findall(r"[*“](.+?)[*”]", " ".join(places))
    assert len(labels) >= len(places) == 7
    for label in labels:
        expect(shown_text(page, re.compile(label)).filter(visible=True).first).to_be_in_viewport()
