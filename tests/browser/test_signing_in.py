"""Who a browser is: links, sessions, planted cookies, signing out, and undoing a leak."""

import json
import re

import pytest
from playwright.sync_api import Page, expect

from tests.support.assignments import Assigned
from tests.support.browser.lecture_hall import (
    check_pages,
    dialog,
    knock,
    offers,
    open_assignments,
    open_grid,
    press,
    sign_out,
    solve_slow_mail,
    solve_the_puzzle,
)
from tests.support.browser.pages import Open, address_of, agree, visit, watch
from tests.support.classroom import Class, new_class
from tests.support.server import Server

pytestmark = pytest.mark.browser

REMEMBER = "Remember me on this device"


def home(known: Class) -> str:
    return f"{known.server.address}class/{known.id}"


def new_tab(page: Page, address: str) -> Page:
    tab = page.context.new_page()
    watch(tab)
    tab.goto(address)
    return tab


def restart(page: Page) -> None:
    """Lose what a browser loses when it quits, and come back."""
    address = address_of(page)
    page.wait_for_load_state("networkidle")
    page.evaluate("sessionStorage.clear()")
    page.goto("about:blank")
    for cookie in page.context.cookies():
        if cookie["expires"] < 0:
            page.context.clear_cookies(name=cookie["name"])
    page.goto(address)


def works_as(page: Page, name: str) -> None:
    expect(page.locator("#working-as")).to_contain_text(f"working as {name}.")


def everything_in(page: Page) -> str:
    return json.dumps(page.context.storage_state())


def test_a_link_lasts_for_the_session_unless_you_say_so(below_path: Server, open_page: Open) -> None:
    known = new_class(below_path)
    token = known.join("Fay")
    page = open_assignments(open_page, known, token)
    assert token not in everything_in(page) + address_of(page)
    assert page.evaluate("document.cookie") == ""
    with new_tab(page, f"{below_path.address}es/class/{known.id}") as tab:
        expect(tab.locator("#working-as")).to_contain_text("Fay")
    restart(page)
    expect(page.locator("#assignments")).to_contain_text("hasn’t joined")

    page.goto(f"{home(known)}#student={token}")
    page.get_by_label(REMEMBER).check()
    agree(page)
    restart(page)
    works_as(page, "Fay")


def test_a_student_can_join_for_one_session_and_be_remembered_later(server: Server, open_page: Open) -> None:
    known = Assigned(server).known
    page = open_page(f"{server.address}join/{known.code}", ready=lambda page: page.get_by_label(REMEMBER).uncheck())
    page.fill("#join-name", "Fay")
    press(page, "Join")
    press(page, "Remember me")
    expect(page.locator(".toast")).to_contain_text("remembers you")
    restart(page)
    works_as(page, "Fay")


@pytest.mark.parametrize("path", ["", "/live"])
def test_a_classmates_link_asks_first(server: Server, open_page: Open, subtests: pytest.Subtests, path: str) -> None:
    week = Assigned(server)
    link = f"{home(week.known)}{path}#student={week.known.join('Dev')}"
    page = knock(open_page, week.known, "Fay")
    works_as(page, "Fay")
    page.goto(link)
    expect(dialog(page)).to_contain_text("You’re working as Fay")
    check_pages(subtests, "link", page)
    press(page, "Stay Fay")
    page.goto(f"{server.address}challenges/slow_mail")
    solve_slow_mail(page)
    expect(page.locator(".assignment-link span")).to_have_text("Solved")

    visit(page, link)
    page.goto(home(week.known))
    works_as(page, "Dev")
    press(page, "Switch to Fay…")
    expect(page.get_by_label(REMEMBER)).to_be_checked()
    agree(page)
    works_as(page, "Fay")
    assert week.results()["Dev"] == {}


@pytest.mark.parametrize("is_same_person", [True, False])
def test_a_point_only_goes_to_two_names_of_one_person(server: Server, open_page: Open, is_same_person: bool) -> None:
    first, second = Assigned(server), Assigned(server)
    page = open_assignments(open_page, first.known, first.known.join("Fay"))
    page.goto(f"{server.address}join/{second.known.code}")
    page.locator("#join-name:focus").fill("Dev")
    press(page, "Join")
    press(page, "Yes, that’s me" if is_same_person else "No")
    works_as(page, "Dev")
    page.goto(f"{server.address}challenges/slow_mail")
    solve_slow_mail(page)
    expect(page.locator(".assignment-link span")).to_have_text("Solved")
    page.wait_for_function("() => localStorage['quorumscope.hand-ins'] === '[]'")
    assert bool(first.results()["Fay"]) == is_same_person


def test_the_next_student_does_not_inherit_a_solved_lesson(server: Server, open_page: Open) -> None:
    known = new_class(server)
    page = open_assignments(open_page, known, known.join("Fay"))
    page.goto(f"{server.address}lessons/sleeping-node#!puzzle")
    with page.expect_response(re.compile("/solutions/")):
        solve_the_puzzle(page)
    solved_room = page.evaluate("quorumscope.run.room")
    tab = new_tab(page, "about:blank")
    with page.expect_navigation():
        visit(tab, f"{home(known)}#student={known.join('Dev')}")
    page.wait_for_function("() => window.quorumscope?.joined")
    assert page.evaluate("quorumscope.joined.room") != solved_room


def test_a_planted_cookie_changes_nothing(server: Server, open_page: Open) -> None:
    known, other = new_class(server), new_class(server)
    page = open_assignments(open_page, known, known.join("Fay"))
    for target in (known, other):
        token = target.join("Dev")
        planted = open_assignments(open_page, target, token).context.storage_state()["cookies"]
        old = {"name": f"quorumscope_class.{target.id}.student", "value": token, "url": server.address}
        page.context.add_cookies([*planted, old])  # type: ignore[list-item]
    page.goto(home(other))
    expect(page.locator("#assignments")).to_contain_text("hasn’t joined")
    page.goto(home(known))
    works_as(page, "Fay")
    assert len(page.context.cookies()) == 1


def test_signing_out_ends_every_tab_of_a_teacher(server: Server, open_page: Open) -> None:
    known = new_class(server)
    known.go_live()
    page = open_grid(open_page, known)
    editor = new_tab(page, f"{server.address}teach/{known.id}/chapter")
    editor.click("#chapter-title")
    editor.keyboard.type("Unsaved")
    editor.on("dialog", lambda warning: warning.dismiss())
    live = new_tab(page, f"{server.address}teach/{known.id}/live")
    offers(live, "")
    with live.expect_popup() as opened:
        live.click("#projector")
    expect(opened.value.locator("#class-title")).to_have_text("Quorums")

    sign_out(page)
    expect(opened.value.locator("#projector-out")).to_be_visible()
    page.go_back()
    for tab in (page, editor, live):
        expect(tab.locator("#class-problem")).to_contain_text("can’t open this class")
    assert page.context.cookies() == []
    assert known.id not in everything_in(page)


def test_a_teacher_is_warned_of_losing_a_class(server: Server, open_page: Open, subtests: pytest.Subtests) -> None:
    page = open_page(f"{server.address}teach", ready=lambda page: press(page, "Create class"))
    page.locator(".class-top").get_by_role("link", name="Sign out…").click()
    expect(page.locator("#sign-out")).to_contain_text("your only way")
    check_pages(subtests, "sign out", page, scheme="dark")
    link = page.get_by_label("Link for teachers").input_value()
    page.route("**/classes/cookies", lambda route: route.abort(), times=1)
    press(page, "Sign out")
    expect(page.locator("#sign-out-problem")).to_contain_text("aren’t fully signed out")
    press(page, "Sign out")
    expect(page.locator("#sign-out")).to_contain_text("No one is signed in")
    visit(page, link)
    expect(page.locator(".class-grid")).to_be_visible()


def test_signing_out_warns_of_unsent_work_and_leaves_none(server: Server, open_page: Open) -> None:
    known = Assigned(server).known
    token = known.join("Fay")
    page = open_assignments(open_page, known, token)
    page.route(re.compile("/solutions/"), lambda route: route.abort())
    page.goto(f"{server.address}challenges/slow_mail")
    solve_slow_mail(page)
    expect(page.locator(".assignment-link span")).to_have_text("Sending…")
    assert token not in everything_in(page)
    page.goto(f"{server.address}sign-out")
    expect(page.locator("#sign-out")).to_contain_text("One hand-in hasn’t reached")
    press(page, "Sign out")
    expect(page.locator("#sign-out")).to_contain_text("No one is signed in")
    assert page.evaluate("({ ...localStorage })") == {"quorumscope.classes": "[]"}


def test_after_a_leak_all_students_get_back_in(server: Server, open_page: Open, subtests: pytest.Subtests) -> None:
    known = new_class(server)
    leaked = [known.join(name) for name in ("Cam", "Dev", "Eli")]
    page, thief = open_grid(open_page, known), open_grid(open_page, known)
    press(page, "Class settings…")
    press(page, "Replace both links…")
    page.get_by_label("every student’s link").check()
    check_pages(subtests, "leak", page)
    press(page, "Replace both links")
    expect(thief.locator(".class-grid")).to_have_count(0)
    assert {known.call("GET", "me", token=token).status for token in leaked} == {403}

    form = {"code": known.code, "returning": True}
    cam, *_ = (known.ask("POST", "members", form | {"name": name})["token"] for name in ("Cam", "Dev", "Eli", "Eli"))
    page.reload()
    press(page, "Check new devices…")
    press(page, "Merge all 2 with a single claim")
    expect(page.locator(".student span")).to_have_text(["Cam", "Dev", "Eli", "Eli 2", "Eli 3"])

    # Cam's new device was a stranger's, and has let in another.
    accomplice = known.ask("POST", "members", form | {"name": "Cam"})["token"]
    known.ask("POST", "commands", {"command": {"type": "answer_claim", "member": "m8", "is_same": True}}, cam)
    page.reload()
    press(page, "Cam 0")
    page.get_by_role("button", name="Separate again…").first.click()
    page.get_by_label("Also replace").check()
    page.get_by_label("Also remove").check()
    press(page, "Separate again")
    expect(page.locator("#student-link")).to_be_visible()
    assert {known.call("GET", "me", token=token).status for token in (cam, accomplice)} == {403}
