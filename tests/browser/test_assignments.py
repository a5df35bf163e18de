"""Students do an assignment in their browsers, and get their receipts."""

import re
from zipfile import ZipFile

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.support.assignments import ATTACK, EXERCISE, ITEMS, LESSON, QUESTION, Assigned
from tests.support.browser.lecture_hall import (
    check_pages,
    dialog,
    join_as,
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
    teacher.get_by_role("button", name="Assign for a week").first.click()
    teacher.get_by_role("button", name="Due").click()
    teacher.get_by_label("Slow mail").check()
    teacher.get_by_label("Deadline").fill("2099-03-04T12:30")
    check_pages(subtests, "assignment", teacher)
    press(dialog(teacher), "Save")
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


def test_work_from_the_course_counts_even_from_before_joining(server: Server, open_page: Open) -> None:
    known = new_class(server)
    known.do("assign", chapter="replication", due_ms=2**41, extras=[ATTACK])
    page = open_page(f"{server.address}challenges/slow_mail", PHONE, ready=solve_slow_mail)
    page.goto(f"{server.address}join/{known.code}")
    join_as(page, "Ada")
    expect(item(page, ATTACK).locator(".result")).to_have_text("Solved")
    own_link = page.input_value("#own-link")

    page.goto(f"{server.address}course")
    expect(page.locator("#due")).to_contain_text("10 to do")
    expect(page.locator("[data-lesson=sleeping-node]")).to_contain_text("Due Sep 7")
    page.goto(f"{server.address}lessons/sleeping-node#!puzzle")
    solve_the_puzzle(page)
    come_back(page, LESSON, "Solved")
    page.goto(f"{server.address}course/replication/questions")
    page.wait_for_url("**/class/*/questions/**")
    answer(page)
    expect(page.locator("#verdict b")).to_be_visible()

    laptop = open_page(own_link, ready=lambda page: page.wait_for_selector("#own-link"))
    laptop.goto(server.address)
    expect(laptop.get_by_role("link", name="Your assignments")).to_be_visible()
    laptop.goto(f"{server.address}course")
    expect(laptop.locator("#due")).to_contain_text("8 to do")
    expect(laptop.locator("[data-lesson=sleeping-node]")).to_have_attribute("data-state", "done")


@pytest.mark.usefixtures("built_lab")
def test_a_student_hands_in_lab_code(server: Server, open_page: Open) -> None:
    week = Assigned(server)
    page = open_assignments(open_page, week.known, week.known.join("Ada"))
    work_on(page, EXERCISE)
    press(page, "Hand in")
    expect(page.locator("#toasts")).to_contain_text("haven’t changed")
    page.locator(".cm-content").press("ControlOrMeta+End")
    page.keyboard.insert_text("\n# By Ada")
    press(page, "Hand in")
    come_back(page, EXERCISE, "Not passed (self-reported)")
    with page.expect_download() as own:
        press(page, "Download your code")
    assert own.value.path().read_text().endswith("# By Ada")
    teacher = open_grid(open_page, week.known)
    with teacher.expect_download() as saved:
        press(teacher, "Download lab code")
    with ZipFile(saved.value.path()) as archive:
        assert b"# By Ada" in archive.read("hand-ins/c1-one-node/Ada-m1.py")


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


def test_a_hand_in_that_fails_holds_up_no_later_one(server: Server, open_page: Open) -> None:
    """It arrives in the end, under its author's name, even though the computer has a new user by then."""
    week = Assigned(server, [ITEMS[1], ITEMS[4]])
    page = open_assignments(open_page, week.known, week.known.join("Ada"))
    address = re.compile(f"/solutions/{ATTACK}")
    page.route(address, lambda route: route.abort())
    work_on(page, ATTACK)
    solve_slow_mail(page)
    expect(page.locator(".assignment-link span")).to_have_text("Sending…")
    page.click(".assignment-link")
    link_to(page, QUESTION).click()
    answer(page)
    expect(page.locator("#verdict b")).to_be_visible()
    assert list(week.results()["Ada"]) == [QUESTION]
    page.click(".assignment-link")
    expect(page.locator("#assignments-note")).to_contain_text("isn’t handed in yet")
    page.goto(f"{server.address}join/{week.known.code}")
    page.unroute(address)
    press(page, "Join as someone else")
    page.locator("#join-name:focus").fill("Ben")
    page.check("#join-remember")
    with page.expect_response(address):
        press(page, "Join")
    assert {name: set(found) for name, found in week.results().items()} == {"Ada": {ATTACK, QUESTION}, "Ben": set()}
