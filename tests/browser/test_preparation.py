"""A student's page gets a lesson's words only when the class has got there."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.pages import PHONE, Open, shown_text
from tests.support.classroom import new_class
from tests.support.server import Server

pytestmark = pytest.mark.browser


def test_a_students_page_gets_no_answer_before_its_vote_has_closed(server: Server, open_page: Open) -> None:
    known = new_class(server)
    known.do("go_to_item", chapter="replication", place=2, step="guess")
    address = f"{server.address}class/{known.id}/live#student={known.join('Mia')}"
    phone = open_page(address, PHONE, ready=lambda page: shown_text(page, "Apple. Most nodes say so.").last.wait_for())
    assert "never a vote" not in phone.content()
    # The page asks again if the words don't arrive.
    phone.route("**/words/why*", lambda route: route.fulfill(body="{"), times=1)
    known.do("go_to_step", step="why")
    expect(phone.locator("#step-why")).to_contain_text("Every write gets a version, so one new copy beats")
    assert "<!--words" not in phone.content()
