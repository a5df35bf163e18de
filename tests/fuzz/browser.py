"""A server and a browser for one case of a fuzzer."""

import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

from playwright.sync_api import Browser, sync_playwright

from tests.fuzz.runner import CannotRun
from tests.support.browser.pages import mistakes
from tests.support.server import UNLIMITED, Server
from tools import chromium, programs


@contextmanager
def server_and_browser() -> Iterator[tuple[Server, Browser]]:
    """Start both. Raises CannotRun."""
    mistakes.clear()
    with sync_playwright() as playwright, tempfile.TemporaryDirectory() as folder:
        try:
            browser, _ = chromium.launch(playwright.chromium)
        except chromium.NoChromium:
            raise CannotRun(programs.NO_BROWSER) from None
        except chromium.BadSetting as error:
            raise CannotRun(str(error).splitlines()[0]) from None
        # A fuzzer presses faster than people. Its pages must end before the server does.
        with Server(Path(folder), **UNLIMITED) as server, closing(browser):
            yield server, browser
