"""The pages of a class on a phone: they fit, and everyone can use them. tests/page checks what they do."""

from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import PHONE, Open, in_scheme, reveal
from tests.support.classroom import Person, new_class
from tests.support.server import Server

pytestmark = pytest.mark.browser


def fits(page: Page) -> None:
    """Wait until nothing is wider than the page. Elements that adapt to their width need a moment."""
    page.wait_for_function("() => document.documentElement.scrollWidth <= innerWidth")


@pytest.fixture
def check(subtests: pytest.Subtests) -> Callable[[Page, str], None]:
    def check(page: Page, what: str, scheme: str = "light") -> None:
        with subtests.test(what):
            in_scheme(page, scheme)
            fits(page)
            check_accessible(page)

    return check


@pytest.mark.slow
def test_a_teacher_can_use_every_page_on_a_phone(server: Server, open_page: Open, check: Callable[..., None]) -> None:
    week = new_class(server)
    page = open_page(f"{server.address}teach/{week.id}#owner={week.token}", viewport=PHONE)
    with Person(server, week.join("Anna")) as anna, Person(server, week.join("Ben")) as ben:
        ben.does("raise_hand", up=True)
        page.click("#class-people")
        page.locator(".member-name", has_text="Anna").click()
        check(page, "members", "dark")
        page.keyboard.press("Escape")
        page.click("#class-code")
        page.click("#invite-staff summary")
        page.wait_for_function("document.getElementById('invite-owner').value")
        check(page, "invitations")
        page.keyboard.press("Escape")

        page.locator("#poll-ask").press("Enter")
        expect(page.locator("#poll-form [name=question]")).to_be_focused()
        check(page, "a new question")
        page.locator("#poll-quick button").first.press("Enter")
        anna.until(lambda: anna.view["poll"] is not None)
        anna.does("answer_question", poll=anna.view["poll"]["id"], choice=0)
        page.get_by_role("button", name="Show results").click()
        expect(page.locator(".poll-number").first).to_contain_text("100%")

        page.click("#class-mode [data-mode=solo]")
        page.click("#plan-go")
        anna.until(lambda: anna.view["mode"] == "solo")
        for student in (anna, ben):
            student.takes_place()
        page.click("#show-gallery")
        expect(page.locator(".tile svg")).to_have_count(2)
        check(page, "results and copies", "dark")

    page.goto(f"{server.address}teach/{week.id}/report")
    page.click(".report-who summary")
    expect(page.locator(".report-who tbody tr")).to_have_count(2)
    check(page, "report")
    with page.expect_download() as saved:
        page.click("#report-csv")
    assert saved.value.suggested_filename == "Quorums-report.csv"
    page.click("#report-replay")
    page.click("#report-open")
    expect(page.locator(".chapter-go").first).to_have_attribute("aria-current", "step")
    check(page, "replay")

    page.goto(f"{server.address}teach")
    expect(page.locator(".class-row").first).to_be_visible()
    check(page, "classes", "dark")
    page.get_by_role("button", name="Delete Quorums").click()
    check(page, "deleting a class")
    # Pressing Enter without reading keeps the class.
    page.keyboard.press("Enter")
    expect(page.locator("#delete")).to_be_hidden()
    expect(page.locator(".class-row")).to_have_count(1)


@pytest.mark.long
def test_students_can_use_their_page_with_the_keyboard(
    server: Server, open_page: Open, check: Callable[..., None]
) -> None:
    week = new_class(server)
    page = open_page(f"{server.address}join/{week.code}", viewport=PHONE, ready=lambda page: None)
    expect(page.locator("#join-name")).to_be_focused()
    check(page, "join")
    page.keyboard.type("Anna")
    page.keyboard.press("Enter")
    page.wait_for_url("**/class/*")
    page.wait_for_selector("g.node")
    for hidden in (".stage-actions", "#network", "#clients", "#speed", "#branches", "#measure", "#gossip"):
        expect(page.locator(hidden)).to_be_hidden()

    page.keyboard.press("ArrowLeft")
    expect(page.locator("#attend-title")).to_have_text("You’re exploring on your own")
    page.locator("#attend-back").press("Enter")
    expect(page.locator("#attend-title")).to_be_focused()
    page.locator("#me").press("Enter")
    expect(page.locator("#me-field")).to_be_focused()
    check(page, "name")
    page.keyboard.press("Escape")
    with Person(server, week.token) as owner:
        # A question doesn't move the focus.
        page.locator("#hand").focus()
        owner.does("ask_question", question="Why?", choices=["Yes", "No"])
        expect(page.locator("#poll-choices input")).to_have_count(2)
        expect(page.locator("#hand")).to_be_focused()
        page.locator("#poll-choices input").first.focus()
        page.keyboard.press("ArrowDown")
        page.wait_for_function("quorumscope.classroom.ownView.answer === 1")
        owner.does("show_answer")
        owner.does("hide_question")
        owner.mode("together")
        expect(page.locator(".stage-actions")).to_be_in_viewport(ratio=1)
        reveal(page, "#clients input").fill("pear")
        page.keyboard.press("Enter")
        expect(page.locator("#stage .node .value", has_text="pear").first).to_be_visible()
        owner.does("pause_students", on=True)
        expect(page.locator("#attend")).to_have_attribute("data-state", "paused")
        check(page, "paused", "dark")
        owner.does("remove_member", member=owner.rows[0]["id"])
        expect(page.locator(".sandbox")).to_be_hidden()
        check(page, "removed")
