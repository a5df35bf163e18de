"""A real server and a real Chromium for every browser test."""

import os
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from functools import partial
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from tests.support.browser.pages import (
    DESKTOP,
    Look,
    Open,
    laid_out,
    live,
    mistakes,
    visit,
    watch,
)
from tests.support.browser.waiting import poll_without_eval
from tests.support.browser.webkit import WebKit, start_webkit
from tests.support.server import UNLIMITED, Server, StartServer
from tests.support.static_host import StaticHost

Ready = Callable[[Page], object]

# Tests share few cores with other programs. A passing test doesn't wait this long.
EXPECT_WITHIN_S = 30.0
expect.set_options(timeout=EXPECT_WITHIN_S * 1000)


poll_without_eval()


@pytest.fixture(scope="package")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server | StaticHost]:
    """A server, or the site without a server in the folder that TEST_SITE names."""
    if folder := os.environ.get("TEST_SITE"):
        # Otherwise, each test's new profile would download the whole site.
        with StaticHost(Path(folder), missing=("service-worker.js",)) as host:
            yield host
        return
    # Tests click faster than people.
    with Server(tmp_path_factory.mktemp("data"), **UNLIMITED) as server:
        yield server


@pytest.fixture
def contexts(browser: Browser) -> Iterator[list[BrowserContext]]:
    made: list[BrowserContext] = []
    yield made
    for context in made:
        context.close()


@pytest.fixture
def own_server(tmp_path: Path, contexts: list[BrowserContext]) -> Iterator[StartServer]:
    """Start a server for this test alone, with these arguments and settings. It ends after the test's pages."""
    with ExitStack() as servers:

        def own_server(*arguments: str, **settings: str) -> Server:
            server = Server(tmp_path, **settings)
            server.command = [*server.command, *arguments]
            return servers.enter_context(server)

        yield own_server
        # A page that's still loading a script would fail without its server.
        for context in contexts:
            context.close()


@pytest.fixture
def webkit(tmp_path_factory: pytest.TempPathFactory) -> Iterator[WebKit]:
    """WebKit with a new profile. An error on one of its pages fails the test."""
    with start_webkit(tmp_path_factory.mktemp("webkit")) as browser:
        yield browser
    assert browser.errors == []


@pytest.fixture(autouse=True)
def no_mistakes() -> Iterator[None]:
    mistakes.clear()
    yield
    assert not mistakes, "a page failed"


@pytest.fixture
def open_page(browser: Browser, contexts: list[BrowserContext]) -> Open:
    """Open an address in a new profile and wait until it's ``ready``. An error on the page fails the test."""

    return partial(_open, browser, contexts)


@pytest.fixture(scope="module")
def look_at(browser: Browser, server: Server) -> Iterator[Look]:
    """Like ``open_page``, for tests that only look: those of a module share one page for each path on the server.

    A test may resize the page or change its media. It must not press anything.
    """
    contexts: list[BrowserContext] = []
    pages: dict[str, Page] = {}

    def look_at(path: str, viewport: dict = DESKTOP, scheme: str = "light", ready: Ready = live) -> Page:
        if path not in pages:
            pages[path] = _open(browser, contexts, server.address + path, viewport, scheme, ready)
        page = pages[path]
        page.set_viewport_size(viewport)
        page.emulate_media(media="screen", color_scheme=scheme, forced_colors="none", reduced_motion="no-preference")
        laid_out(page)
        return page

    yield look_at
    for context in contexts:
        context.close()


def _open(
    browser: Browser,
    contexts: list[BrowserContext],
    address: str,
    viewport: dict = DESKTOP,
    scheme: str = "light",
    ready: Ready = live,
) -> Page:
    contexts.append(browser.new_context(viewport=viewport, color_scheme=scheme))
    page = contexts[-1].new_page()
    watch(page)
    visit(page, address)
    ready(page)
    return page
