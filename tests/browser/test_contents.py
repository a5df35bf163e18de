"""The course and the glossary without scripts, and a lesson that someone shares on another site."""

import re
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from urllib.parse import urljoin

import pytest
from playwright.sync_api import Browser, expect

from tests.support.browser.pages import Open, address_of
from tests.support.server import Server

pytestmark = pytest.mark.browser


def test_the_course_works_without_scripts(server: Server, browser: Browser) -> None:
    page = browser.new_page(java_script_enabled=False)
    page.goto(f"{server.address}course")
    link = page.get_by_role("link", name="Five nodes, no leader").get_attribute("href")
    assert urljoin(page.url, link).removesuffix("/") == f"{server.address}lessons/five-masters"
    expect(page.locator("#progress-open")).to_be_hidden()
    page.goto(f"{server.address}glossary")
    expect(page.locator("#quorum dd")).to_contain_text("The number of answers that an operation needs")
    page.context.close()


class CoursePage(BaseHTTPRequestHandler):
    """A page of another site."""

    snippet = ""

    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "text/html; charset=utf-8")
        self.end_headers()
        self.wfile.write(f"<!doctype html><title>A course</title>{self.snippet}".encode())

    def log_message(self, *_: object) -> None:
        """Don't log requests."""


@pytest.fixture
def course() -> Iterator[str]:
    """The page's address."""
    # Use threads, because browsers open connections that they don't use.
    with ThreadingHTTPServer(("localhost", 0), CoursePage) as site:
        thread = Thread(target=site.serve_forever)
        thread.start()
        yield f"http://localhost:{site.server_port}/"
        site.shutdown()
        thread.join()


@pytest.mark.release("pages")
def test_a_teacher_embeds_a_lesson_in_another_site(server: Server, open_page: Open, course: str) -> None:
    CoursePage.snippet = f'<iframe src="{server.address}embed/lessons/five-masters" width="100%" height="720"></iframe>'
    page = open_page(course, ready=lambda _: None)
    inside = page.frame_locator("iframe")
    inside.locator("#lesson-next").click()
    inside.locator("#stage .stage-actions[data-client=A] [data-do=write]").click()
    expect(inside.locator("[data-task=first].met")).to_be_visible()
    with page.context.expect_page() as opening:
        inside.get_by_role("link", name="Open full page").click()
    expect(opening.value).to_have_url(re.compile(f"^{server.address}lessons/five-masters"))
    assert address_of(page) == course
