"""The documentation site on a server. test_static_site.py tries it without one, offline, and below a path."""

import re

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.docs import search_and_play
from tests.support.browser.pages import Open, laid_out
from tests.support.server import Server

pytestmark = pytest.mark.browser


@pytest.mark.release("pages")
def test_the_search_leads_to_a_live_cluster(server: Server, open_page: Open) -> None:
    search_and_play(open_page("about:blank", ready=bool), server.address)


@pytest.mark.release("pages")
def test_the_first_result_answers_a_question_in_the_readers_words(server: Server, open_page: Open) -> None:
    page = open_page("about:blank", ready=bool)
    page.goto(f"{server.address}docs/")
    page.get_by_role("button", name="Search").click()
    for words, title in (
        ("What are tombstones?", "Tombstones: why"),
        ("different exam per student", "Can I use it for an exam?"),
        ("port already in use", "If the port is already in use"),
        ("iphone", "Browsers and systems"),
        ("how do I submit homework", "Join a class, or hand in an assignment"),
        ("extending deadlines", "Extend a deadline"),
        ("forgot password", "If a teacher forgot their password"),
        ("stale read rate", "Count stale reads"),
        ("quorum exception", "If a write or read misses its quorum"),
        ("share sandbox with class", "Share a sandbox with your class"),
        ("poll", "Ask the class, or run a poll"),
        ("quorum", "Quorums: why"),
        ("projector unplugged", "Teach a chapter live"),
        ("what is the CAP theorem", "Look up a term"),
        ("change language", "Change the language"),
        ("http api", "HTTP API"),
        ("run_until", "Simulation.run_until"),
        ("tombstine", "Tombstones: why"),
    ):
        page.get_by_role("combobox").fill(words)
        expect(page.get_by_role("option").first).to_have_accessible_name(re.compile(f"^{title}"))


@pytest.mark.release("pages")
def test_the_pages_fit_and_are_accessible(server: Server, open_page: Open) -> None:
    page = open_page("about:blank", {"width": 390, "height": 800}, "dark", ready=bool)
    for path in ("start/python/", "reference/settings/"):
        page.goto(f"{server.address}docs/{path}")
        laid_out(page)
        assert page.get_attribute("body", "data-md-color-scheme") == "slate"
        assert page.evaluate("document.documentElement.scrollWidth") <= 390
        check_accessible(page)
