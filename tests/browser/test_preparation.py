"""A teacher's notes fit the screen: in class, and on a lesson's own page."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.lecture_hall import LAPTOP, offers
from tests.support.browser.pages import PHONE, Open, shown_text
from tests.support.classroom import new_class
from tests.support.server import Server

pytestmark = pytest.mark.browser


def test_a_split_vote_and_its_notes_are_in_sight_together(server: Server, open_page: Open) -> None:
    known = new_class(server)
    known.do("go_to_item", chapter="replication", place=1, step="reason")
    for choice, name in enumerate(("Mia", "Lou")):
        known.ask("POST", "commands", {"command": {"type": "vote", "number": 1, "choice": choice}}, known.join(name))
    address = f"{server.address}teach/{known.id}/live#teacher={known.token}"
    teacher = open_page(address, LAPTOP, ready=lambda page: offers(page, "Show the answer"))
    expect(teacher.locator("#live-step-notes p")).to_have_count(3)
    for part in (".votes", ".advice p", "#live-notes"):
        expect(teacher.locator(part)).to_be_in_viewport(ratio=1)


def test_a_lessons_page_fits_a_phone_and_is_accessible(server: Server, open_page: Open) -> None:
    known = new_class(server)
    address = f"{server.address}teach/{known.id}/lessons/two-writers#teacher={known.token}"
    page = open_page(address, PHONE, "dark", lambda page: page.wait_for_selector("#print:enabled"))
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    check_accessible(page)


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


def test_a_student_who_comes_during_a_later_vote_gets_its_words_and_those_after_it(
    server: Server, open_page: Open
) -> None:
    known = new_class(server)
    known.do("go_to_item", chapter="replication", place=1, step="reason")
    address = f"{server.address}class/{known.id}/live#student={known.join('Mia')}"
    phone = open_page(address, PHONE, ready=lambda page: page.wait_for_selector("#step-reason h2", state="attached"))
    expect(phone.locator("#step-reason h2")).not_to_be_empty()
    expect(phone.locator("#step-why h2")).to_be_empty()
    known.do("go_to_step", step="why")
    expect(phone.locator("#step-why h2")).not_to_be_empty()
