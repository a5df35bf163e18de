"""A course's life inside Moodle's frame, in a browser that gives that frame no cookies."""

import subprocess
from collections.abc import Iterator
from contextlib import suppress

import pytest
from playwright.sync_api import Error, FrameLocator, Page, expect

from tests.support.assignments import CHAPTER, Assigned
from tests.support.browser.lecture_hall import open_grid, press, solve_slow_mail
from tests.support.browser.pages import Open, mistakes, shown_text
from tests.support.lti import connect, launch, register
from tests.support.moodle import Moodle
from tests.support.server import CONSOLE, UNLIMITED, StartServer, until
from tests.support.services import free_port

# The headless browser has no setting for this.
NO_STORAGE_IN_FRAMES = """if (window !== top)
  for (const name of ["localStorage", "sessionStorage", "indexedDB"])
    Object.defineProperty(window, name, { get() { throw new DOMException("Access is denied", "SecurityError"); } });"""


@pytest.fixture
def moodle() -> Iterator[Moodle]:
    with Moodle() as moodle:
        yield moodle


def block_third_parties(page: Page) -> None:
    page.add_init_script(NO_STORAGE_IN_FRAMES)
    devtools = page.context.new_cdp_session(page)
    devtools.send("Network.enable")
    switches = (
        "enableThirdPartyCookieRestriction",
        "disableThirdPartyCookieMetadata",
        "disableThirdPartyCookieHeuristics",
    )
    devtools.send("Network.setCookieControls", dict.fromkeys(switches, True))


def check_no_cookies(frame: FrameLocator) -> None:
    assert frame.locator("body").evaluate("document.cookie = 'a=1; SameSite=None; Secure', document.cookie") == ""


@pytest.mark.release("pages")
def test_register_add_chapters_hand_in_and_copy_the_course(
    moodle: Moodle, own_server: StartServer, open_page: Open
) -> None:
    port = free_port()
    server = own_server(**UNLIMITED, PORT=str(port), QUORUMSCOPE_SITE=f"http://127.0.0.1:{port}")
    week = Assigned(server)
    page = open_grid(open_page, week.known)
    block_third_parties(page)
    cookies = {cookie["name"] for cookie in page.context.cookies()}
    frame = page.frame_locator("#contentframe")
    work = frame.frame_locator("iframe")

    invitation = subprocess.check_output([CONSOLE, "lti", "invite"], env=server.environment, text=True)
    page.goto(moodle.registration_page(invitation.strip()))
    frame.locator("#lti-close").click()
    expect(shown_text(page, "Pending")).to_be_visible()
    tool = moodle.activate()

    page.goto(moodle.deep_linking_page(moodle.teacher, moodle.course, tool))
    with page.expect_popup() as popup:
        press(frame, "Find my class…")
    check_no_cookies(frame)
    # The window can close before the click has finished.
    with popup.value.expect_event("close"), suppress(Error):
        popup.value.click("#proofs button")
    press(frame, "Use this class")
    for chapter in (CHAPTER, "replication", "quorums"):
        frame.locator(f"[name=chapter][value={chapter}]").check()
    press(frame, "Add to the course")
    press(page, "Save and return to course")
    until(lambda: len(moodle.activities_of(moodle.course)) == 3)
    activities = {activity.custom["chapter"]: activity for activity in moodle.activities_of(moodle.course)}
    own_chapter = activities[f"{week.known.id}.{CHAPTER}"]

    # The own chapter is due first.
    page.goto(moodle.activity_page(moodle.dev, activities["quorums"]))
    expect(work.locator("[data-chapter]").first).to_have_attribute("data-chapter", "quorums")
    check_no_cookies(work)
    work.locator(f"[data-chapter={CHAPTER}]").get_by_role("link", name="Start: Slow mail").click()
    solve_slow_mail(work)
    until(lambda: moodle.grade(own_chapter, moodle.dev) == 1)
    work.locator(".assignment-link").click()
    expect(work.locator("[data-chapter]").first).to_have_attribute("data-chapter", "quorums")

    copied = moodle.activities_of(moodle.copy_course(moodle.course))[0]
    moodle.enroll(copied.course, moodle.fay)
    page.goto(moodle.activity_page(moodle.fay, copied))
    expect(shown_text(frame, "hasn’t set up this course yet")).to_be_visible()
    page.goto(moodle.activity_page(moodle.teacher, copied))
    press(frame, "Start a new term…")
    press(frame, "Start the term")
    expect(frame.get_by_role("link", name="Open the results in a new tab")).to_be_visible()
    page.goto(moodle.activity_page(moodle.fay, copied))
    expect(work.locator("#working-as")).to_contain_text("Fay Test")
    expect(work.locator("[data-chapter]")).to_have_count(3)
    # Moodle's header leaves a lesson less height than a window does.
    work.get_by_role("link", name="Start: 1.1").click()
    page.set_viewport_size({"width": 390, "height": 664})
    expect(work.get_by_role("button", name="Next", exact=True)).to_be_in_viewport(ratio=0.99)
    page.set_viewport_size({"width": 1366, "height": 650})
    work.get_by_role("button", name="Step 1 of").click()
    work.locator(".frame-steps .button").first.hover()
    assert list(week.results()) == ["Dev Test"]
    # Not even a partitioned one, which this browser would have allowed.
    assert {cookie["name"] for cookie in page.context.cookies()} == cookies


@pytest.mark.browser(quick=True)
def test_two_students_share_a_computer(
    moodle: Moodle, own_server: StartServer, open_page: Open, tmp_path_factory: pytest.TempPathFactory
) -> None:
    port = free_port()
    tool = moodle.add_tool(f"http://127.0.0.1:{port}/")
    settings = register(tmp_path_factory.mktemp("lti"), moodle.settings(tool))
    week = Assigned(own_server(**UNLIMITED, **settings, PORT=str(port)))
    activity = moodle.add_activity(moodle.course, tool, "Week", f"{week.known.id}.{CHAPTER}")
    connect(moodle, activity, week.known.token)

    page = open_page(moodle.activity_page(moodle.dev, activity), {"width": 1366, "height": 900}, ready=bool)
    work = page.frame_locator("#contentframe").frame_locator("iframe")
    work.get_by_role("link", name="Start: Slow mail").click()
    expect(work.locator(".assignment-link")).to_be_visible()
    with page.context.expect_page() as opened:
        work.get_by_role("link", name="Open in a new tab").click()
    tab = opened.value
    press(tab, "Continue as Dev Test")
    expect(tab.locator(".assignment-link")).to_be_visible()

    # Here, frames share their storage with tabs, as they do if a platform is on the same domain.
    page.goto(moodle.activity_page(moodle.fay, activity))
    work.get_by_role("link", name="Start: Slow mail").click()
    # If this fails, it prints what the frame shows instead.
    expect(work.locator("main")).to_contain_text("Ada → n2")
    solve_slow_mail(work)
    until(lambda: week.results()["Fay Test"])
    assert week.results()["Dev Test"] == {}
    tab.click(".assignment-link")
    expect(tab.locator("#working-as")).to_contain_text("Dev Test")
    fays_token = launch(moodle, moodle.claims(moodle.fay, activity)).headers["Location"].partition("#student=")[2]
    assert fays_token not in tab.evaluate("JSON.stringify(localStorage)")

    with Moodle() as stranger:
        page.goto(stranger.url)
        course_page = moodle.activity_page(moodle.fay, activity)
        page.set_content(f'<iframe width="390" height="664" src="{course_page}"></iframe>')
        frame = page.frame_locator("iframe").frame_locator("#contentframe")
        expect(frame.get_by_role("link", name="Open the assignment in a new tab")).to_be_visible()
        page.close()
    mistakes[:] = [mistake for mistake in mistakes if "frame-ancestors" not in mistake]
