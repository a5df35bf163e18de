"""The tickets by touch and by keyboard. tests/page/on_call.test.js has the rest."""

import pytest
from playwright.sync_api import Browser, BrowserContext

from tests.support.browser.on_call import OnCall, Tapper, Typist
from tests.support.server import UNLIMITED, Server

pytestmark = [pytest.mark.browser, pytest.mark.slow]

SETTINGS = UNLIMITED


@pytest.mark.parametrize("learner", [Tapper, Typist])
def test_one_kind_of_input_is_enough(
    server: Server, browser: Browser, contexts: list[BrowserContext], learner: type[OnCall]
) -> None:
    learner(browser, contexts).finish(f"{server.address}course/on-call")
