"""Signing in: links, sessions, planted cookies, signing out, and undoing a leak."""

import json

import pytest
from playwright.sync_api import Page, expect

from tests.support.assignments import Assigned
from tests.support.browser.lecture_hall import (
    dialog,
    knock,
    offers,
    open_assignments,
    open_grid,
    press,
    sign_out,
    solve_slow_mail,
)
from tests.support.browser.pages import Open, address_of, agree, visit, watch
from tests.support.classroom import Class, new_class
from tests.support.server import Server
from webapp.classroom.people.cookies import PRIORITY

pytestmark = pytest.mark.browser

REMEMBER = "Remember me on this device"


def home(known: Class) -> str:
    return f"{known.server.address}class/{known.id}"


def new_tab(page: Page, address: str) -> Page:
    tab = page.context.new_page()
    watch(tab)
    tab.goto(address)
    return tab


def restart(page: Page, student: str) -> None:
    """Lose what a browser loses when it quits, and come back."""
    # The page only shows the name once its cookies are up to date.
    works_as(page, student)
    address = address_of(page)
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
    restart(page, "Fay")
    expect(page.locator("#assignments")).to_contain_text("hasn’t joined")

    page.goto(f"{home(known)}#student={token}")
    page.get_by_label(REMEMBER).check()
    agree(page)
    restart(page, "Fay")
    works_as(page, "Fay")


def sign_in_cookies(page: Page) -> list[str]:
    """Return the names of a browser's cookies, except for the one that only lets its requests go first."""
    return [cookie["name"] for cookie in page.context.cookies() if cookie["name"] != PRIORITY]


def test_a_planted_cookie_changes_nothing(server: Server, open_page: Open) -> None:
    known, other = new_class(server), new_class(server)
    page = open_assignments(open_page, known, known.join("Fay"))
    for target in (known, other):
        token = target.join("Dev")
        planted = open_assignments(open_page, target, token).context.storage_state()["cookies"]
        old = {"name": f"quorumscope_class.{target.id}.student", "value": token, "url": server.address}
        page.context.add_cookies([*planted, old])
    page.goto(home(other))
    expect(page.locator("#assignments")).to_contain_text("hasn’t joined")
    page.goto(home(known))
    works_as(page, "Fay")
    assert len(sign_in_cookies(page)) == 1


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
    live.click("#more > summary")
    expect(live.locator("#sign-out-place")).to_be_in_viewport()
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


def test_after_a_leak_all_students_get_back_in(server: Server, open_page: Open) -> None:
    known = new_class(server)
    leaked = [known.join(name) for name in ("Cam", "Dev", "Eli")]
    page, thief = open_grid(open_page, known), open_grid(open_page, known)
    press(page, "Class settings…")
    press(page, "Replace both links…")
    page.get_by_label("every student’s link").check()
    expect(dialog(page)).not_to_contain_text("Moodle")
    press(page, "Replace both links")
    expect(dialog(page)).to_contain_text("Save your new link")
    expect(thief.locator(".class-grid")).to_have_count(0)
    assert {known.call("GET", "me", token=token).status for token in leaked} == {403}

    form = {"code": known.code, "returning": True}
    cam, *_ = (known.ask("POST", "members", form | {"name": name})["token"] for name in ("Cam", "Dev", "Eli", "Eli"))
    page.reload()
    press(page, "Check new devices…")
    press(page, "Merge all 2 with a single claim…")
    expect(dialog(page).locator("label")).to_contain_text(["Cam 2", "Dev 2"])
    assert not known.ask("GET", "assignments", token=cam)["can_confirm"]
    press(page, "Merge")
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


def test_a_guest_does_not_take_the_owners_point(server: Server, open_page: Open) -> None:
    week = Assigned(server)
    link = f"{home(week.known)}#student={week.known.join('Eve')}"
    page = knock(open_page, week.known, "Gus")
    works_as(page, "Gus")
    visit(page, link)
    restart(page, "Eve")
    expect(dialog(page)).to_contain_text("Continue as Gus")
    page.goto(f"{server.address}challenges/slow_mail")
    solve_slow_mail(page)
    expect(page.locator(".toast")).to_contain_text("Not handed in yet")
    page.goto(link)
    expect(page.get_by_label("is mine")).not_to_be_checked()
    agree(page)
    press(page, "Switch to Gus…")
    expect(page.get_by_label("is mine")).to_be_checked()
    page.get_by_label("Also sign out Eve").check()
    agree(page)
    expect(page.locator(".result")).to_have_text("Solved")
    assert "Eve" not in page.evaluate("localStorage['quorumscope.classes']")
    assert week.results()["Eve"] == {}


def test_a_token_for_the_session_is_not_stored_while_its_cookie_fails(server: Server, open_page: Open) -> None:
    known = new_class(server)
    page = open_page("about:blank", ready=bool)
    page.goto(f"{server.address}teach/{known.id}#teacher={known.token}")
    expect(dialog(page)).to_be_visible()
    page.context.set_offline(True)
    press(page, "Continue as teacher")
    expect(page.locator(".toast")).to_contain_text("Still signing you in")
    assert known.token not in everything_in(page)
    page.context.set_offline(False)
    expect(page.locator(".class-grid")).to_be_visible()


def test_a_link_with_the_wrong_role_signs_no_one_in(server: Server, open_page: Open) -> None:
    known = new_class(server)
    page = open_page("about:blank", ready=bool)
    page.goto(f"{home(known)}#student={known.token}")
    expect(page.locator("#assignments")).to_contain_text("hasn’t joined")
    assert page.context.cookies() == []
