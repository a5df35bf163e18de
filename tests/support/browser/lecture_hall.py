"""The pages of a class, and a live class with a teacher, a projector, and students."""

from contextlib import ExitStack

import pytest
from playwright.sync_api import FrameLocator, Locator, Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.layout import faults_of
from tests.support.browser.learner import painted, undo
from tests.support.browser.pages import DESKTOP, PHONE, Open, in_scheme, watch
from tests.support.browser.virtual_time import play_until, run_until_quiet
from tests.support.classroom import Class, Person

LAPTOP = {"width": 1366, "height": 650}
PROJECTOR = {"width": 1280, "height": 720}
# More than any lesson needs.
PRESSES_MAX = 40

# No one can scroll a projector.
_FITS = """() => document.documentElement.scrollWidth <= innerWidth
  && [...document.querySelectorAll("#projector-main > *")].every(
    (box) => box.scrollHeight <= box.clientHeight && box.getBoundingClientRect().bottom <= innerHeight + 1)"""


def press(place: Page | Locator | FrameLocator, name: str) -> None:
    place.get_by_role("button", name=name, exact=True).click()


def dialog(page: Page) -> Locator:
    return page.locator("#class-dialog")


def open_grid(open_page: Open, known: Class, viewport: dict = LAPTOP, scheme: str = "light") -> Page:
    """Open the teacher's page of a class in a new profile."""
    address = f"{known.server.address}teach/{known.id}#teacher={known.token}"
    return open_page(address, viewport, scheme, lambda page: page.wait_for_selector(".class-grid"))


def open_assignments(open_page: Open, known: Class, token: str, viewport: dict = DESKTOP) -> Page:
    address = f"{known.server.address}class/{known.id}#student={token}"
    return open_page(address, viewport, ready=lambda page: page.wait_for_selector("#own-link"))


def knock(open_page: Open, known: Class, name: str, viewport: dict = PHONE) -> Page:
    """Follow the join link in a new profile, and enter a name."""
    address = f"{known.server.address}join/{known.code}"
    page = open_page(address, viewport, ready=lambda page: page.wait_for_selector("#join-name:focus"))
    join_as(page, name)
    return page


def join_as(page: Page, name: str) -> None:
    """Fill in the form for joining, on the student's own device."""
    page.wait_for_selector("#join-name:focus")
    page.check("#join-remember")
    page.locator("#join-name").press_sequentially(f"{name}\n")


def sign_out(page: Page) -> None:
    """Sign everyone out, from the menu that every page has."""
    page.click("#more > summary")
    page.click("#sign-out-place")
    page.wait_for_selector("#sign-out form")
    for student in page.locator("#sign-out [type=checkbox]:not([name=progress])").all():
        student.check()
    for link in page.locator("#sign-out [value=keep]").all():
        link.check()
    press(page, "Sign out")
    expect(page.locator("#sign-out")).to_contain_text("No one is signed in")


def solve_the_puzzle(page: Page) -> None:
    """Solve the puzzle of the lesson sleeping-node, after taking back an action."""
    page.click("[data-switch=n2]")
    undo(page)
    page.click("[data-switch=n2]")
    press(page, "Write pear")
    run_until_quiet(page)


def solve_slow_mail(page: Page | FrameLocator) -> None:
    page.get_by_role("group", name="Delay a message").get_by_role("button", name="n2").press("Space")
    press(page, "Run to the end")
    play_until(page.locator("body"), ".challenge-result[data-won]")
    expect(page.locator(".challenge-result")).to_have_attribute("data-won", "true")


def check_pages(subtests: pytest.Subtests, what: str, *pages: Page, scheme: str = "light") -> None:
    """Check that the pages fit their screens and are accessible."""
    for page in pages:
        with subtests.test(what, page=page.url):
            in_scheme(page, scheme)
            painted(page)
            check_accessible(page)
            page.wait_for_function(_FITS, timeout=5_000)


def check_frame(subtests: pytest.Subtests, what: str, phone: Page) -> None:
    """Check that a student's screen has no layout fault on a small phone, upright and sideways."""
    for width, height in ((360, 640), (844, 390)):
        with subtests.test(what, width=width):
            phone.set_viewport_size({"width": width, "height": height})
            painted(phone)
            expect(phone.locator("#hand")).to_be_in_viewport(ratio=1)
            assert faults_of(phone, "main:not([hidden])") == {}
    phone.set_viewport_size(PHONE)


def offers(teacher: Page, label: str) -> None:
    """Wait until the large button has this label, and works."""
    expect(teacher.locator("#live-next[aria-disabled=false]")).to_contain_text(label)


class LectureHall(ExitStack):
    """A class that's live, with its teacher, its projector, and Mia's phone."""

    def __init__(self, open_page: Open, known: Class) -> None:
        super().__init__()
        self.known = known
        address = f"{known.server.address}teach/{known.id}/live#teacher={known.token}"
        self.teacher = open_page(address, LAPTOP, ready=lambda page: offers(page, ""))
        with self.teacher.expect_popup() as opened:
            self.teacher.click("#projector")
        self.projector = opened.value
        watch(self.projector)
        self.projector.set_viewport_size(PROJECTOR)
        self.phone = knock(open_page, known, "Mia")
        expect(self.phone.locator(".frame-title > .chip").first).to_have_text("Mia")
        self.pages = self.teacher, self.projector, self.phone

    def add(self, name: str) -> Person:
        """Add a student who has a connection, but no page."""
        return self.enter_context(Person(self.known.server, self.known.join(name)))

    def press(self, *labels: str) -> None:
        """Press the large button with the space bar, once it has each of these labels."""
        for label in labels:
            offers(self.teacher, label)
            self.teacher.keyboard.press("Space")

    def press_until(self, label: str) -> None:
        """Press the large button, whatever it says, until it has this label."""
        button = self.teacher.locator("#live-next[aria-disabled=false]")
        pressed: list[str] = []
        while label not in (offered := button.inner_text()):
            assert len(pressed) < PRESSES_MAX, pressed
            pressed.append(offered)
            self.teacher.keyboard.press("Space")
            painted(self.teacher)

    def go_to(self, title: str) -> None:
        self.teacher.click("#live-outline > summary")
        self.teacher.locator("#live-items > button", has_text=title).click()
