"""The tickets by touch and by keyboard. tests/page/course/on_call.test.js has the rest."""

import re

import pytest
from playwright.sync_api import Browser, BrowserContext, expect

from tests.support.browser.lecture_hall import join_as, open_assignments
from tests.support.browser.on_call import IDLE, OnCall, Tapper, Typist
from tests.support.browser.pages import PHONE, Open
from tests.support.classroom import new_class
from tests.support.server import UNLIMITED, Server
from webapp.classroom.model.chapters import BUILT_IN

pytestmark = pytest.mark.browser

SETTINGS = UNLIMITED


@pytest.mark.release("keyboard")
@pytest.mark.parametrize("learner", [Tapper, Typist])
def test_one_kind_of_input_is_enough(
    server: Server, browser: Browser, contexts: list[BrowserContext], learner: type[OnCall]
) -> None:
    learner(browser, contexts).finish(f"{server.address}course/on-call")


def test_a_student_gets_the_tickets_of_their_assignment(server: Server, open_page: Open) -> None:
    known = new_class(server)
    known.do("assign", chapter="cassandra", due_ms=2**41)
    page = open_page(f"{server.address}join/{known.code}", PHONE, ready=lambda page: join_as(page, "Ada"))
    page.click("a[href*='/course/on-call']")
    for _ in range(3):
        page.wait_for_selector(IDLE)
        page.click("#go")
    text = page.locator("#ticket")
    expect(text).to_contain_text("Tickets left in your assignment: 9.")
    page.click("#hint")
    expect(text).to_contain_text("Who’s up?")
    page.click("#go")
    expect(page.locator("#go")).to_have_text("Next ticket")
    page.click("#undo")
    expect(text).to_contain_text("Just for practice.")
    page.reload()
    expect(text).to_contain_text("Just for practice.")
    page.click("#go")
    expect(page.locator("#go")).to_have_text("Next ticket")
    page.click("#go")
    expect(text).to_contain_text("Tickets left in your assignment: 8.")
    page.click("#switch")
    expect(text).to_contain_text("gives no point")


def test_a_lecture_sends_students_to_the_tickets(server: Server, open_page: Open) -> None:
    known = new_class(server)
    known.do("assign", chapter="cassandra", due_ms=2**41)
    known.do("go_to_item", chapter="cassandra", place=len(BUILT_IN["cassandra"].items) - 1)
    page = open_assignments(open_page, known, known.join("Ada"))
    page.goto(f"{page.url}/live")
    expect(page.locator("#live-panel")).to_contain_text("three tickets in a row")
    expect(page.get_by_role("link", name="Open the tickets")).to_have_attribute("href", re.compile("/course/on-call$"))
