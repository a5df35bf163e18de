"""The teacher's page of a class: the door, the grid, and its dialogs."""

import csv

import pytest
from playwright.sync_api import expect

from tests.support.assignments import ATTACK, BEST_ATTACK, QUESTION, Assigned, now_ms
from tests.support.browser.lecture_hall import check_pages, dialog, knock, offers, open_assignments, open_grid, press
from tests.support.browser.pages import PHONE, Open
from tests.support.classroom import new_class
from tests.support.server import Server

pytestmark = pytest.mark.browser


def test_the_teacher_lets_in_newcomers(server: Server, open_page: Open) -> None:
    known = new_class(server)
    known.join("Ada")
    teacher = open_grid(open_page, known)
    press(teacher, "Ask me")
    expect(teacher.locator(".door [aria-pressed=true]")).to_have_text("Ask me")
    ben, eve, ada = (knock(open_page, known, name) for name in ("Ben", "Eve", "Ada"))
    expect(ada.locator("#join-name-problem")).to_contain_text("That name is taken")
    ada.fill("#join-name", "Ada L")
    press(ada, "Join")
    expect(teacher.locator("#announcer")).to_contain_text("3 are waiting…")
    expect(ada.locator("#join-waiting")).to_be_focused()
    number = ada.inner_text("#join-number")
    ada.reload()
    expect(ada.locator("#join-number")).to_have_text(number)

    press(teacher, "3 are waiting…")
    waiting = dialog(teacher).get_by_role("listitem")
    expect(waiting.filter(has_text="Ada")).to_contain_text(f"number {number}")
    for name, answer in (("Eve", "Decline"), ("Ben", "Let in"), ("Ada", "Let in")):
        press(waiting.filter(has_text=name), answer)
        expect(waiting.filter(has_text=name)).to_have_count(0)
    expect(eve.locator("#join .problem:not(:empty)")).to_be_visible()
    expect(ben.locator("#cover")).to_contain_text("You’re in, Ben")
    expect(ada.locator("#cover")).to_contain_text("You’re in, Ada")
    teacher.keyboard.press("Escape")
    expect(teacher.locator(".student span")).to_have_text(["Ada", "Ada L", "Ben"])

    press(teacher, "Closed")
    expect(teacher.locator(".door [aria-pressed=true]")).to_have_text("Closed")
    press(eve, "Join")
    expect(eve.locator("#join .problem:not(:empty)")).to_contain_text("closed")
    ben.goto(f"{server.address}join/{known.code}")
    press(ben, "Continue as Ben")
    expect(ben.locator("#cover")).to_contain_text("You’re in, Ben")


@pytest.mark.release("pages")
def test_the_grid_and_its_csv_file_have_the_results(server: Server, open_page: Open, subtests: pytest.Subtests) -> None:
    week = Assigned(server)
    ada, ben = week.known.join("Ada"), week.known.join("Ben")
    receipt = week.hand_in(ada, ATTACK, BEST_ATTACK)["receipt"]
    # Students get different questions, so someone's choice is bound to be wrong.
    for number in range(30):
        token = week.known.join(f"Student {number}")
        choice = week.known.ask("GET", f"assignments/c1/{QUESTION}", token=token)["card"]["choices"][number % 2][0]
        if week.hand_in(token, QUESTION, {"type": "choice", "choice": choice})["result"]["word"] == "wrong":
            break
    week.set_deadline(now_ms())
    week.hand_in(ben, ATTACK, BEST_ATTACK)

    page = open_grid(open_page, week.known)
    for name, word in (("Ada 1", "solved"), ("Ben 0", "late")):
        marks = page.get_by_role("row").filter(has=page.get_by_role("button", name=name)).locator(".mark")
        assert marks.evaluate_all("all => all.map((mark) => mark.dataset.word)") == [
            "open",
            word,
            "open",
            "open",
            "open",
        ]
    with page.expect_download() as saved:
        press(page, "Download CSV")
    assert saved.value.suggested_filename == "Quorums-results.csv"
    rows = list(csv.reader(saved.value.path().read_text(encoding="utf-8-sig").splitlines()))
    assert [row[:3] for row in rows[:3]] == [["Name", "Student ID", "Total (of 4)"], ["Ada", "", "1"], ["Ben", "", "0"]]
    check_pages(subtests, "grid", page)

    page.set_viewport_size(PHONE)
    press(page, "Ada 1")
    expect(dialog(page)).to_contain_text(receipt)
    page.keyboard.press("Escape")
    press(page, "Ask it live")
    offers(page, "Run it")


def test_a_teacher_merges_two_students_and_removes_many(server: Server, open_page: Open) -> None:
    week = Assigned(server)
    week.known.join("Ada")
    phone = week.known.join("Ada Phone")
    week.hand_in(phone, ATTACK, BEST_ATTACK)
    for number in range(60):
        week.known.join(f"Stranger {number}")
    page = open_grid(open_page, week.known)
    press(page, "Ada 0")
    press(page, "Merge two students…")
    page.get_by_label("Ada is the same person as").select_option(label="Ada Phone")
    press(page, "Merge two students")
    press(page, "Show all 61 students")
    expect(page.locator(".student")).to_have_count(61)

    press(page, "Remove students…")
    boxes = dialog(page).get_by_role("checkbox")
    boxes.nth(0).click()
    boxes.nth(9).click(modifiers=["Shift"])
    expect(dialog(page)).to_contain_text("Remove 10 students")
    press(page, "Select all 60 without results or attendance")
    press(page, "Remove 60 students")
    expect(page.locator(".student")).to_have_text(["Ada 1"])
    expect(page.locator(".door [aria-pressed=true]")).to_have_text("Ask me")
    expect(open_assignments(open_page, week.known, phone).locator(".result")).to_have_text("Solved")
