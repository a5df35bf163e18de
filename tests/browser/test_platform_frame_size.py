"""On a phone, Moodle's frame is too small for lessons and questions, so they open in a new tab."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Frame, Locator, Page, expect

from tests.support.assignments import now_ms
from tests.support.browser.lecture_hall import press
from tests.support.browser.pages import DESKTOP, PHONE, Open
from tests.support.classroom import new_class
from tests.support.lti import connect, register
from tests.support.moodle import Moodle
from tests.support.server import UNLIMITED, StartServer
from tests.support.services import free_port

pytestmark = pytest.mark.browser

QUESTION_LINKS = "a[href*='/questions/']"


@pytest.fixture
def page(own_server: StartServer, open_page: Open, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Page]:
    """Moodle's page on a phone, with a student's assignments. All chapters of the course are assigned."""
    port = free_port()
    with Moodle() as moodle:
        tool = moodle.add_tool(f"http://127.0.0.1:{port}/")
        settings = register(tmp_path_factory.mktemp("lti"), moodle.settings(tool))
        known = new_class(own_server(**UNLIMITED, **settings, PORT=str(port)))
        for chapter in known.ask("GET")["chapters"]:
            known.do("assign", chapter=chapter["id"], due_ms=now_ms() + 3_600_000)
        activity = moodle.add_activity(moodle.course, tool, "Replication", f"{known.id}.replication")
        connect(moodle, activity, known.token)
        yield open_page(moodle.activity_page(moodle.dev, activity), PHONE, ready=work_frame)


def work_frame(page: Page) -> Frame:
    """Wait for the list of assignments, and return the inner frame that shows it."""
    page.frame_locator("#contentframe").frame_locator("iframe").locator("#working-as").wait_for()
    return page.frames[-1]


def new_tab_offer(page: Page) -> Locator:
    return page.frame_locator("#contentframe").get_by_role("button", name="Open in a new tab")


def test_a_small_frame_leads_to_a_new_tab_first(page: Page) -> None:
    work = work_frame(page)
    start = work.get_by_role("link", name="Start: 1.1")
    expect(page.frame_locator("#contentframe").get_by_text("so it opens in a new tab")).to_be_in_viewport()
    expect(work.get_by_role("link", name="Open in a new tab")).to_have_count(0)
    with page.context.expect_page() as opened:
        start.click()
    press(opened.value, "Continue as Dev Test")
    expect(opened.value.locator("#lesson-next")).to_be_in_viewport(ratio=0.99)
    expect(opened.value.locator(".assignment-link")).to_be_visible()
    with page.context.expect_page() as opened:
        work.locator(QUESTION_LINKS).first.click()
    expect(opened.value.locator("#go")).to_be_in_viewport(ratio=0.99)

    # A frame can also shrink while it shows a lesson.
    page.set_viewport_size(DESKTOP)
    expect(new_tab_offer(page)).to_be_hidden()
    start.click()
    work.wait_for_selector("#stage g.node")
    page.set_viewport_size(PHONE)
    with page.context.expect_page() as opened:
        new_tab_offer(page).click()
    expect(opened.value.locator(".frame-title h1")).to_have_text("One leader")
    work.locator(".assignment-link").click()
    expect(work.locator("#working-as")).to_be_visible()
