"""Activities fit on a phone and on the projector, and work with a keyboard. tests/page checks what they say."""

from contextlib import ExitStack

import pytest
from playwright.sync_api import Page, expect

from tests.browser.axe import check_accessible
from tests.browser.conftest import PHONE, Open, in_scheme
from tests.classroom.people import Person, new_class
from tests.server import Server

pytestmark = [pytest.mark.browser, pytest.mark.long]

FITS = "root => root.scrollHeight <= root.clientHeight && root.getBoundingClientRect().bottom <= innerHeight + 1"


def in_class(page: Page) -> None:
    page.wait_for_function("() => window.quorumscope?.classroom.seat")


def test_each_activity_fits_and_is_accessible(server: Server, open_page: Open) -> None:
    week = new_class(server)
    with ExitStack() as stack:
        owner = stack.enter_context(Person(server, week.key))
        address, viewer = f"{server.address}class/{week.id}", owner.does("invite", link="viewer")["key"]
        phone = open_page(f"{address}#student={week.join('Mia')}", PHONE, ready=in_class)
        board = open_page(f"{address}/board#viewer={viewer}", ready=in_class)
        teacher = open_page(f"{server.address}teach/{week.id}#owner={week.key}", ready=in_class)
        others = [stack.enter_context(Person(server, week.join(f"Student {number}"))) for number in range(46)]

        def check(text: str, scheme: str) -> None:
            expect(phone.locator("#activity")).to_contain_text(text)
            for page in (phone, board, teacher):
                in_scheme(page, scheme)
                expect(page.locator("#activity")).to_be_visible()
                check_accessible(page, "#activity")
                assert page is teacher or page.locator("#activity").evaluate(FITS)

        owner.does("activity_start", kind="be_the_node", variant="relaxed")
        owner.does("activity_next")
        check("Store pear", "light")
        phone.keyboard.press("Tab")
        phone.keyboard.press("Enter")
        expect(phone.locator(".node-inbox")).to_contain_text("Ada has your ack.")
        expect(phone.locator("#activity")).to_be_focused()

        owner.does("activity_start", kind="break_it")
        phone.locator(".break-node button").first.press("Enter")
        check("1 fault left", "dark")

        owner.does("activity_start", kind="design_it")
        check("Write quorum", "light")
        for number, other in enumerate(others[:10]):
            other.does("activity_design", w=1 + number % 5, r=2 + number // 5, read_repair="async")
        owner.does("activity_next")
        check("Your customer", "dark")
