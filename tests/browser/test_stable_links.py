"""Links of each major version still open, also with a new engine. See tests/stability."""

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import Open, shown_text
from tests.support.http_client import fetch
from tests.support.next_version import NextVersion
from tests.support.server import Server, StartServer
from tests.support.stability import (
    MOODLE_SITE,
    MOODLE_TERM,
    TERM,
    TERM_SITE,
    create_database,
    lines,
    samples,
    upgrade,
)

pytestmark = pytest.mark.browser

# Each line has a link, and then a text that the page can only know from the link.
LINKS = [line for file in samples("links.txt") for line in lines(file)]


@pytest.mark.release("pages")
@pytest.mark.parametrize("line", LINKS, ids=lambda line: line[:24])
def test_a_link_shows_what_it_contains(server: Server, open_page: Open, line: str) -> None:
    link, text = line.split(" ", 1)
    open_page(server.address + link, ready=lambda page: expect(page.locator("body")).to_contain_text(text))


def test_the_shared_links_of_a_site_open(tmp_path: Path, open_page: Open) -> None:
    paths = ("r/{room}", "r/{branch}", "run/{recording}", "run#{packed}", "embed/{room}", "embed#run={packed}")
    with upgrade(MOODLE_TERM, "database", tmp_path) as server:
        for path in paths:
            open_page(server.address + path.format_map(MOODLE_SITE), ready=shows_five_nodes).close()


def shows_five_nodes(page: Page) -> None:
    expect(page.locator("#stage .node")).to_have_count(5)


def has_note(page: Page) -> None:
    expect(shown_text(page, "may end differently")).to_be_in_viewport()
    expect(page.locator("#stage")).to_contain_text("n5")


@pytest.mark.release("pages")
def test_with_a_new_engine_runs_have_a_note_and_a_room_continues_in_a_branch(
    tmp_path: Path, own_server: StartServer, open_page: Open
) -> None:
    create_database(tmp_path, TERM)
    server = own_server(**NextVersion(tmp_path / "later").with_new_engine().settings)
    for path in ("run#{packed}", "embed#run={packed}", "run/{recording}", "embed/{recording}"):
        open_page(server.address + path.format_map(TERM_SITE), ready=has_note).close()

    room = f"r/{TERM_SITE['room']}"
    original = fetch(server, f"{room}/log.jsonl").content
    page = open_page(server.address + room, ready=has_note)
    expect(page.locator("#announcer")).to_contain_text("may end differently")
    has_note(page)
    check_accessible(page)
    page.locator("[data-switch=n5]").click()
    expect(page).not_to_have_url(server.address + room)
    branch = page.url.removeprefix(server.address)
    assert fetch(server, f"{branch}/log.jsonl").lines[-1]["command"]["node"] == "n5"
    assert fetch(server, f"{room}/log.jsonl").content == original
