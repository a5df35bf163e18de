"""Solving an incident, with or without a server."""

from playwright.sync_api import Page, expect

LOST_ITEMS = "incidents/lost-items"


def solve_lost_items(page: Page) -> None:
    """Name the cause on the page ``LOST_ITEMS``, choose a wrong fix, watch the right one, and go on to the report."""
    # The timestamps decide this case.
    for timestamp in ("t=6", "t=11", "t=12"):
        expect(page.locator("g.node").filter(has_text=timestamp)).to_have_count(3)
    page.get_by_label("The tombstone beat it").check()
    page.click("#go")
    expect(page.locator("#verdict")).to_contain_text("That’s right.")
    page.click("#go")

    page.get_by_label("Wait for all three replicas").check()
    page.click("#go")
    expect(page.locator("#verdict")).to_contain_text("Not quite.")
    page.get_by_label("Keep the clocks in sync").check()
    expect(page.locator("#run")).to_have_text("Pause")
    page.locator("#scrub").press("End")
    expect(page.locator("#caption .headline")).to_have_text("Ben reads apple plum")
    page.click("#go")
    expect(page.get_by_role("link", name="From a report on ScyllaDB")).to_be_visible()
