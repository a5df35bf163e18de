"""The sandbox has what the README says that it has."""

import re

import pytest
from playwright.sync_api import expect

from tests.support import ROOT
from tests.support.browser.pages import IS_QUIET, Open, faster, shown_text
from tests.support.browser.sandbox import toggle
from tests.support.server import Server

pytestmark = [pytest.mark.browser, pytest.mark.slow]

# Nodes are chosen at random.
TRIES_MAX = 30


def test_the_steps_work_and_show_each_idea_of_the_table(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    faster(page)
    ben = page.locator("g.client[data-client=B]")
    behind = page.locator("g.node[data-version='1']")

    def run(label: str, client: str, number: int) -> None:
        page.locator(f".stage-actions[data-client={client}] button", has_text=label).click()
        page.wait_for_function(f"quorumscope.view.scene.operations[0]?.[0] === 'op{number}' && {IS_QUIET}")

    run("Write", "A", 1)
    toggle(page, "n1", "n2")
    run("Write", "A", 2)
    expect(page.locator("g.client[data-client=A][data-outcome=ok]")).to_contain_text("plum")
    page.get_by_role("button", name="Restart all").click()
    expect(page.locator("g.node[data-status=down]")).to_have_count(0)
    run("Read majority", "B", 3)
    expect(ben).to_contain_text("plum")

    places = re.findall(r"^\| \*\*.+ \| (.+) \| .+ \|$", (ROOT / "README.md").read_text(), re.M)
    labels = re.findall(r"[*“](.+?)[*”]", " ".join(places))
    assert len(labels) >= len(places) == 7
    for label in labels:
        expect(shown_text(page, re.compile(label)).filter(visible=True).first).to_be_in_viewport()

    for number in range(4, 4 + TRIES_MAX):
        run("Read one", "B", number)
        if ben.get_attribute("data-outcome") == "stale":
            break
    expect(ben).to_have_attribute("data-outcome", "stale")

    expect(behind).to_have_count(2)
    for _ in range(TRIES_MAX):
        sent = page.evaluate("quorumscope.timeline.flights.length")
        page.get_by_role("button", name="Gossip", exact=True).click()
        page.wait_for_function(
            f"quorumscope.timeline.flights[{sent}]?.until_us <= quorumscope.view.at_us && {IS_QUIET}"
        )
        if not behind.count():
            break
    expect(page.locator("g.node[data-version='2']")).to_have_count(5)
