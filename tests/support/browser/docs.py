"""Use the documentation site, with or without a server."""

from playwright.sync_api import Page, expect


def search_and_play(page: Page, address: str) -> None:
    """Find a page with the search, wait for its first cluster, and go back to the app at ``address``."""
    requested: list[str] = []
    page.context.on("request", lambda request: requested.append(request.url))
    page.goto(f"{address}docs/start/teachers")
    page.get_by_role("button", name="Search").click()
    page.get_by_role("combobox").fill("how a node catches up")
    page.get_by_role("option", name="Repair: how a node catches up").click()
    page.locator("quorum-scope").first.scroll_into_view_if_needed()
    expect(page.frame_locator("quorum-scope iframe").first.locator("g.node")).to_have_count(4, timeout=60_000)
    page.locator("header .md-logo").click()
    expect(page.get_by_role("heading", level=1)).to_contain_text("Leaderless replication")
    assert [url for url in requested if not url.startswith((address, "blob:", "data:"))] == []
