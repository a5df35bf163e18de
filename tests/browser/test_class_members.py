"""A full class on a student's phone and on the teacher's screen."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import PHONE, Open
from tests.support.classroom import Person, new_class
from tests.support.server import Server

pytestmark = pytest.mark.browser


def test_a_phone_shows_the_nodes_and_its_own_client_and_the_others_on_request(server: Server, open_page: Open) -> None:
    week = new_class(server)
    with Person(server, week.token) as owner:
        owner.join(owner.view["stage"])
        for _ in range(10):
            owner.do("add_client")
        owner.mode("together")
        page = open_page(
            f"{server.address}class/{week.id}#student={week.join('Anna')}",
            PHONE,
            ready=lambda page: page.wait_for_selector("g.node"),
        )
        expect(page.locator("#stage g.client")).to_have_count(2)
        expect(page.locator(".stage-actions[data-client=A] [data-do=write]")).to_be_in_viewport(ratio=1)
        page.get_by_role("button", name="All 12 clients").press("Enter")
        expect(page.locator("#stage g.client")).to_have_count(12)
        owner.do("pause")
        owner.do("read", client="K", key="x")
        expect(page.locator("#stage g.message")).not_to_have_count(0)
        page.keyboard.press("Enter")
        # The client that acted last stays in view, next to the student's own.
        expect(page.locator("#stage g.client")).to_have_count(2)
        expect(page.locator("#stage g.client[data-client=K]")).to_be_visible()
        owner.do("read", client="J", key="x")
        expect(page.locator("#stage g.client[data-client=K]")).to_have_count(0)


@pytest.mark.long
def test_the_overview_of_150_students_and_the_waiting_room_are_accessible(server: Server, open_page: Open) -> None:
    week = new_class(server)
    tokens = [week.join(f"Student {number}") for number in range(150)]
    teacher = open_page(f"{server.address}teach/{week.id}#owner={week.token}")
    with Person(server, tokens[7]) as student:
        student.does("raise_hand", up=True)
        phone = open_page(
            f"{server.address}join/{week.code}", PHONE, "dark", lambda page: page.wait_for_selector("#join-name:focus")
        )
        expect(phone.locator(".join-outdated")).to_be_hidden()
        phone.keyboard.type("Student 3\n")
        phone.locator("#join-again:visible").press("Enter")
        expect(phone.locator("#join-waiting")).to_be_focused()
        expect(teacher.locator("#overview li").first).to_contain_text(phone.inner_text("#join-number"))
        expect(teacher.locator(".squares")).to_be_in_viewport(ratio=1)
        for page in (phone, teacher):
            check_accessible(page)
        teacher.get_by_role("button", name="Let in").press("Enter")
        expect(phone.locator("#me-name")).to_have_text("Student 3")
