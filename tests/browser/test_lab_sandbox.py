"""Hostile code in a link to a server's lab. test_static_site.py has the same without a server."""

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.support.browser.firefox import firefox
from tests.support.browser.hostile import LOOP_IN_BUILTIN, Victim
from tests.support.browser.pages import DESKTOP
from tests.support.server import CONSOLE, UNLIMITED, Server

pytestmark = [pytest.mark.browser, pytest.mark.deploy]


@pytest.fixture
def fresh(tmp_path: Path) -> Iterator[Server]:
    """A server that has no runtime yet."""
    with Server(tmp_path / "data", **UNLIMITED) as server:
        yield server


@pytest.fixture
def page(browser: Browser, fresh: Server) -> Iterator[Page]:
    """The lab, without the usual watch for errors: the browser reports everything that it blocks."""
    with browser.new_context() as context:
        page = context.new_page()
        page.goto(f"{fresh.address}lab/one-node")
        yield page


def build_runtime(server: Server) -> None:
    subprocess.run([CONSOLE, "build-runtime"], env=server.environment, check=True)


def test_the_lab_starts_once_python_is_built_and_nothing_gets_out(fresh: Server, page: Page) -> None:
    notices = page.locator("#notices")
    expect(notices).to_contain_text("quorumscope build-runtime")
    with subprocess.Popen([CONSOLE, "build-runtime"], env=fresh.environment):
        expect(notices).to_contain_text("still preparing", timeout=60_000)
    expect(notices).to_be_empty()
    Victim(page.evaluate).suffer_everything(fresh.address)


@pytest.mark.long
def test_nothing_gets_out_in_firefox(fresh: Server, tmp_path: Path) -> None:
    build_runtime(fresh)
    with firefox(tmp_path) as tab:
        tab.open(f"{fresh.address}lab/one-node", DESKTOP)
        Victim(tab.evaluate).suffer_everything(fresh.address)


@pytest.mark.long
def test_a_silent_worker_is_replaced(fresh: Server, page: Page) -> None:
    build_runtime(fresh)
    victim = Victim(page.evaluate)
    victim.follow(LOOP_IN_BUILTIN)
    assert "didn’t respond for 30 seconds" in victim.run()
    victim.check_recovered()
