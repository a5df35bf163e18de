"""A notice says where the replay of an older version's log stops, and offers the original log."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.browser.conftest import DESKTOP, PHONE, Open, live
from tests.support.browser.axe import check_accessible
from tests.support.http_client import fetch
from tests.support.server import Server
from tests.webapp.store.test_migrations import old_file
from tests.webapp.store.test_older import OWNER

pytestmark = pytest.mark.browser

EXPORT = """key =>
  fetch("/classes/v6-class/export", { headers: { Authorization: `Bearer ${key}` } }).then((answer) => answer.json())
"""

TOLD = "Its replay stops at 100.0 ms, because this version refuses the next command, “promote”: n4 is still joining."


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    """A server with data from version 0.6.0."""
    folder = tmp_path_factory.mktemp("data")
    old_file(folder, 5)
    with Server(folder) as server:
        yield server


def download(page: Page) -> list[str]:
    with page.expect_download() as started:
        page.get_by_role("button", name="Download original log").click()
    return Path(started.value.path()).read_text().splitlines()


@pytest.mark.long
@pytest.mark.parametrize(
    ("viewport", "scheme"), [(PHONE, "dark"), pytest.param(DESKTOP, "light", marks=pytest.mark.long)]
)
def test_an_old_room_says_where_its_replay_stops(site: Server, open_page: Open, viewport: dict, scheme: str) -> None:
    page = open_page(f"{site.address}r/v6-stopped", viewport, scheme)
    notice = page.locator(".notice")
    expect(notice).to_contain_text(TOLD)
    check_accessible(page)
    log = download(page)
    assert len(log) == 1 + 6, "the header and all six commands"
    assert '{"type":"write","client":"A","key":"x","value":"pear"}' in log[5]
    page.get_by_role("button", name="Dismiss").click()
    expect(notice).to_have_count(0)
    page.reload()
    live(page)
    expect(notice).to_have_count(0)
    # Rooms that replay completely show no notice. Recordings and embedded players do.
    page.goto(f"{site.address}r/v6-first")
    live(page)
    expect(notice).to_have_count(0)
    page.goto(f"{site.address}run/v6-recording")
    expect(notice).to_contain_text(TOLD)
    page.goto(f"{site.address}embed/v6-recording?from=100")
    expect(page.locator("#caption")).to_contain_text(TOLD)


def test_in_a_class_only_members_get_the_original_log(site: Server, open_page: Open) -> None:
    page = open_page(f"{site.address}teach/v6-class#owner={OWNER}", ready=lambda page: None)
    expect(page.locator(".notice")).to_contain_text("this version refuses the next command, “promote”")
    log = download(page)
    assert len(log) == 1 + 6
    assert fetch(site, "r/v6-stage/original.jsonl").status == 403
    exported = page.evaluate(EXPORT, OWNER)
    (stage,) = [room for room in exported["rooms"] if room["id"] == "v6-stage"]
    assert stage["original_log"].splitlines() == log
