"""Watching an incident, with or without a server."""

from playwright.sync_api import Page, expect

# A step takes up to nine seconds.
WATCH_MS = 60_000

DELETED_ROW = "incidents/deleted-row-returns"


def watch_a_deleted_value_return(page: Page, *, is_patient: bool) -> None:
    """Go through the steps of the page ``DELETED_ROW``, up to the value's return.

    Args:
        is_patient: Wait for the end of the last step. Otherwise, jump there once it's playing.
    """
    expect(page.locator("g.node")).to_have_count(3)
    for _ in range(2):
        page.get_by_role("button", name="Next").click()
    expect(page.locator("#run")).to_have_text("Pause")
    if is_patient:
        expect(page.locator("#caption")).to_contain_text("is back on n1 and n2", timeout=WATCH_MS)
    else:
        page.locator("#scrub").press("End")
    expect(page.locator("#run")).to_have_text("Play", timeout=WATCH_MS)
    expect(page.locator("g.node").filter(has_text="plum")).to_have_count(3)
    expect(page.locator("#caption")).to_contain_text("plum")
    expect(page.locator("#clock")).to_contain_text("11 days + 28")
