"""Students do an assignment in their browsers, and get their receipts."""

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.support.assignments import ATTACK, LESSON, QUESTION, Assigned
from tests.support.browser.lecture_hall import (
    check_pages,
    dialog,
    knock,
    open_assignments,
    open_grid,
    press,
    solve_slow_mail,
    solve_the_puzzle,
)
from tests.support.browser.pages import PHONE, Open, laid_out
from tests.support.classroom import new_class
from tests.support.server import Server, StartServer

pytestmark = pytest.mark.browser


def link_to(page: Page, key: str) -> Locator:
    return page.locator(f".assignment-items a[href$='{key}']")


def item(page: Page, key: str) -> Locator:
    return page.locator(".assignment-items li").filter(has=page.locator(f"a[href$='{key}']"))


def work_on(page: Page, key: str, fragment: str = "") -> None:
    page.goto(f"{link_to(page, key).get_attribute('href')}{fragment}")
    expect(page.locator(".assignment-link span")).not_to_be_empty()


def come_back(page: Page, key: str, result: str) -> None:
    expect(page.locator(".assignment-link span")).to_have_text(result)
    expect(page.locator(".assignment-link")).to_be_in_viewport(ratio=1)
    page.click(".assignment-link")
    expect(item(page, key).locator(".result")).to_have_text(result)


def answer(page: Page) -> None:
    page.locator(".choice").first.click()
    page.click("#go")


def test_a_student_does_an_assigned_chapter_on_a_phone(
    server: Server, open_page: Open, subtests: pytest.Subtests
) -> None:
    known = new_class(server)
    teacher = open_grid(open_page, known)
    teacher.get_by_role("button", name="Assign…").first.click()
    teacher.get_by_label("Slow mail").check()
    teacher.get_by_label("Deadline").fill("2099-03-04T12:30")
    check_pages(subtests, "assignment", teacher)
    press(dialog(teacher), "Assign")
    expect(teacher.get_by_role("button", name="Due Mar 4")).to_be_visible()

    page = knock(open_page, known, "Ada")
    expect(page.locator("[data-chapter]")).to_contain_text("Due Mar 4, 2099, 12:30 PM · 0 of 11 points")
    work_on(page, LESSON, "#!puzzle")
    expect(page.locator("[data-switch=n2]")).to_be_visible()
    page.click(".frame-opener")
    expect(page.locator("#lesson-again")).to_be_visible()
    expect(page.locator("#lesson-show")).to_be_hidden()
    page.click(".frame-opener")
    solve_the_puzzle(page)
    come_back(page, LESSON, "Solved")
    work_on(page, ATTACK)
    solve_slow_mail(page)
    expect(page.get_by_role("button", name="Compare with the best")).to_have_count(0)
    come_back(page, ATTACK, "Solved")
    link_to(page, "question-failover_cause").click()
    for _ in range(5):
        answer(page)
        expect(page.locator("#verdict b")).to_be_visible()
        page.click("#go")
        expect(page.locator("#verdict b")).to_have_count(0)
    expect(page.locator(".result")).to_have_count(7)
    page.get_by_label("Student ID").press_sequentially("S-1815\n")
    expect(page.get_by_role("heading", name="Ada S-1815")).to_be_visible()
    expect(page.get_by_label("Student ID")).to_have_count(0)
    check_pages(subtests, "assignments", page)

    with page.expect_download() as saved:
        press(page, "Download receipts")
    results = known.ask("GET", "results")["students"][0]["results"]["replication"]
    assert len(results) == 7
    for key, result in results.items():
        expect(item(page, key)).to_contain_text(result["receipt"])
        assert result["receipt"] in saved.value.path().read_text(encoding="utf-8")
    expect(teacher.locator(".student")).to_have_text(f"Ada {sum(result['points'] for result in results.values())}")
    teacher.get_by_role("button", name="Due").click()
    press(teacher, "Withdraw")
    expect(teacher.locator(".student")).to_have_text("Ada 0")


@pytest.mark.release("pages")
def test_a_hand_in_outlasts_the_server_and_shows_on_another_device(own_server: StartServer, open_page: Open) -> None:
    server = own_server()
    week = Assigned(server)
    page = open_assignments(open_page, week.known, week.known.join("Ada"), PHONE)
    own_link = page.input_value("#own-link")
    link_to(page, QUESTION).click()
    expect(page.locator("g.node").first).to_be_visible()
    expect(page.locator(".choice").first).to_be_visible()
    laid_out(page)
    server.kill()
    answer(page)
    expect(page.locator(".toast").first).to_contain_text("isn’t handed in yet")
    server.start()
    expect(page.locator("#verdict b")).to_be_visible()
    other = open_page(own_link, ready=bool)
    expect(item(other, QUESTION)).to_contain_text(week.results()["Ada"][QUESTION]["receipt"])
