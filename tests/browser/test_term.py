"""What happens in browsers during a term: lost storage, lost answers, new devices, and a teacher's slips."""

import re

import pytest
from playwright.sync_api import Page, Route, expect

from tests.support.assignments import ATTACK, BEST_ATTACK, Assigned
from tests.support.browser.lecture_hall import (
    dialog,
    open_assignments,
    open_grid,
    press,
    sign_out,
)
from tests.support.browser.pages import Open, agree
from tests.support.classroom import new_class
from tests.support.server import Server

pytestmark = pytest.mark.browser


def lose_storage(page: Page) -> None:
    page.evaluate("localStorage.clear(); sessionStorage.clear()")
    page.reload()


def lose_answer(route: Route) -> None:
    route.fetch()
    route.abort()


def test_two_students_share_a_computer(server: Server, open_page: Open) -> None:
    week = Assigned(server)
    page = open_assignments(open_page, week.known, week.known.join("Eli"))
    lose_storage(page)
    agree(page)
    expect(page.locator("#working-as")).to_contain_text("Eli")
    page.goto(f"{server.address}join")
    page.locator("#join-code:focus").fill(week.known.code)
    page.fill("#join-name", "Fay")
    page.check("#join-remember")
    press(page, "Join")
    expect(page.locator("#join-who")).to_contain_text("Continue as Eli, or join as Fay?")
    page.route(re.compile("/members"), lose_answer, times=1)
    press(page, "Join as Fay")
    expect(page.locator("#join-problem")).to_contain_text("didn’t answer")
    press(page, "Join")
    expect(page.locator("#working-as")).to_contain_text("Fay")
    assert list(week.results()) == ["Eli", "Fay"]
    lose_storage(page)
    agree(page)
    expect(page.locator("#working-as")).to_contain_text("Fay")

    sign_out(page)
    assert page.context.cookies() == []
    page.goto(f"{server.address}class/{week.known.id}")
    expect(page.locator("#assignments")).to_contain_text("hasn’t joined")


def test_a_teacher_undoes_a_removal_a_merge_and_a_wrong_date(server: Server, open_page: Open) -> None:
    week = Assigned(server)
    cam, dev = week.known.join("Cam"), week.known.join("Dev")
    week.hand_in(cam, ATTACK, BEST_ATTACK)
    phone = open_assignments(open_page, week.known, cam)
    week.known.do("remove_members", members=["m1"])
    phone.reload()
    expect(phone.locator("#assignments")).to_contain_text("has removed you")
    page = open_grid(open_page, week.known)
    press(page, "Removed students…")
    press(page, "Bring back")
    expect(page.locator(".student")).to_have_text(["Cam 1", "Dev 0"])
    phone.reload()
    expect(phone.locator(".result")).to_have_text("Solved")

    week.known.do("merge_members", member="m1", into="m2")
    page.reload()
    press(page, "Dev 1")
    press(page, "Separate again…")
    press(page, "Separate again")
    expect(page.locator(".student")).to_have_text(["Cam 1", "Dev 0"])

    page.get_by_role("button", name="Due").click()
    page.get_by_label("Deadline").fill("2020-01-01T12:00")
    press(dialog(page), "Save")
    press(dialog(page), "Cancel")
    expect(page.get_by_label("Deadline")).to_have_value("2020-01-01T12:00")
    press(dialog(page), "Save")
    press(page, "End it now")
    expect(page.get_by_role("button", name="Was due")).to_be_visible()
    week.hand_in(dev, ATTACK, BEST_ATTACK)
    page.reload()
    press(page, "Dev 0")
    press(page, "Count it anyway")
    expect(page.locator(".student")).to_have_text(["Cam 1", "Dev 1"])
    press(page, "Don’t count it")
    expect(page.locator(".student")).to_have_text(["Cam 1", "Dev 0"])


def test_a_chapter_survives_two_tabs_an_edit_its_deletion_and_the_term(server: Server, open_page: Open) -> None:
    known = new_class(server)
    known.add_chapter({"kind": "be_the_node"})
    page, other = (open_grid(open_page, known) for _ in range(2))
    for tab, title in ((page, "Typo"), (other, "Stale")):
        tab.get_by_role("link", name="Week 3").click()
        tab.wait_for_selector(".editor-items")
        tab.fill("#chapter-title", title)
    press(page, "Save chapter")
    page.get_by_role("link", name="Typo").click()
    press(other, "Save chapter")
    expect(other.locator(".editor-head .problem")).to_contain_text("Nothing was saved")

    page.locator(".versions select").select_option("1")
    expect(page.locator("#chapter-title")).to_have_value("Week 3")
    press(page, "Save chapter")
    page.get_by_role("link", name="Week 3").click()
    press(page, "Delete chapter…")
    press(page, "Delete chapter")
    press(page, "Class settings…")
    press(page, "Bring back")
    press(page, "Class settings…")
    press(page, "Copy for next term…")
    page.get_by_label("Class name").fill("Spring")
    press(page, "Create class")
    expect(page.get_by_role("heading", name="Spring")).to_be_visible()
    expect(page.get_by_role("link", name="Week 3")).to_be_visible()
