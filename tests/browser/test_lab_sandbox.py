"""Hostile code and exercises in a link to a server's lab. test_static_site.py has the same without a server."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.support.browser.firefox import firefox
from tests.support.browser.hostile import HOSTILE_PARTS, LOOP_IN_BUILTIN, Victim
from tests.support.browser.pages import DESKTOP
from tests.support.server import Server

pytestmark = [pytest.mark.browser, pytest.mark.deploy, pytest.mark.usefixtures("built_lab")]


@pytest.fixture
def page(browser: Browser, server: Server) -> Iterator[Page]:
    """The lab, without the usual watch for errors: the browser reports everything that it blocks."""
    with browser.new_context() as context:
        page = context.new_page()
        page.goto(f"{server.address}lab/one-node")
        yield page


@pytest.mark.serial
@pytest.mark.parametrize("part", HOSTILE_PARTS)
def test_the_lab_starts_once_python_is_built_and_nothing_gets_out(server: Server, page: Page, part: str) -> None:
    page.route("**/python", lambda route: route.fulfill(json={"folder": None}))
    page.reload()
    notices = page.locator("#notices")
    expect(notices).to_contain_text("builds it in the background")
    page.unroute("**/python")
    expect(notices).to_be_empty()
    Victim(page.evaluate).suffer_everything(server.address, part)


@pytest.mark.long
@pytest.mark.parametrize("part", HOSTILE_PARTS)
def test_nothing_gets_out_in_firefox(server: Server, tmp_path: Path, part: str) -> None:
    with firefox(tmp_path) as tab:
        tab.open(f"{server.address}lab/one-node", DESKTOP)
        Victim(tab.evaluate).suffer_everything(server.address, part)


@pytest.mark.long
def test_a_silent_worker_is_replaced(page: Page) -> None:
    victim = Victim(page.evaluate)
    victim.follow(LOOP_IN_BUILTIN)
    assert "didn’t respond for 30 seconds" in victim.run()
    victim.check_recovered()
