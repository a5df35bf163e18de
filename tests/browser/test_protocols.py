"""The example protocol, from the command that the docs give to a link in another browser."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.pages import PHONE, Open, arrived, reveal
from tests.support.browser.sandbox import open_dialog, until_versions, written
from tests.support.protocol_files import CHAIN
from tests.support.server import StartServer

pytestmark = pytest.mark.browser


def test_chain_replication_runs_steps_back_and_can_be_shared(own_server: StartServer, open_page: Open) -> None:
    server = own_server("--protocol", str(CHAIN))
    page = open_page(f"{server.sandbox}?strategy=chain&seed=1")
    expect(page.locator("#stage .pill.role")).to_have_text(["head", "middle", "middle", "middle", "tail"])
    written(page)
    reveal(page, "#fields-requests")
    page.get_by_role("slider", name="Resend after (ms)").press("End")
    expect(page.locator("#setting-resend_us")).to_have_value("100")
    open_dialog(page)
    other = open_page(page.locator("#share-run").input_value(), PHONE)
    arrived(other)
    until_versions(other, 1, 1, 1, 1, 1)
    expect(other.locator("#stage .pill.role").last).to_be_visible()
    reveal(other, "#fields-requests")
    expect(other.locator("#setting-resend_us")).to_have_value("100")
    page.keyboard.press("Escape")
    expect(page.locator("#verdict")).to_contain_text("Consistent so far")
    reveal(page, "#operations")
    page.locator("#log-lines").get_by_text("n2 passes the write of x on to n3.").click()
    until_versions(page, 1, 1, 0, 0, 0)
