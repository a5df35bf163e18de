"""Links of 1.0.0 still open. See tests/stability/test_samples.py."""

import pytest
from playwright.sync_api import expect

from tests.support import ROOT
from tests.support.browser.pages import Open
from tests.support.server import Server

pytestmark = [pytest.mark.browser, pytest.mark.long]

# Each line has a link, and then a text that the page can only know from the link.
LINKS = (ROOT / "tests" / "stability" / "version_1.0.0" / "links.txt").read_text().splitlines()


@pytest.mark.parametrize("line", LINKS, ids=lambda line: line[:24])
def test_a_link_shows_what_it_contains(server: Server, open_page: Open, line: str) -> None:
    link, text = line.split(" ", 1)
    open_page(server.address + link, ready=lambda page: expect(page.locator("body")).to_contain_text(text))
