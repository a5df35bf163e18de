"""A lecturer, a projector, and students with phones or only with sockets."""

import os
from contextlib import ExitStack
from itertools import count
from pathlib import Path

from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.learner import painted
from tests.support.browser.pages import PHONE, Open, in_scheme, watch
from tests.support.classroom import Class, Person
from tests.support.server import Server

PROJECTOR = {"width": 1280, "height": 720}

# The cluster may have a hundred reads to show first.
NEXT_WITHIN_MS = 120_000

_FITS = """() => document.documentElement.scrollWidth <= innerWidth
  && [...document.querySelectorAll(".board-main > *, .on-phone")].every(
    (one) => one.scrollHeight <= one.clientHeight && one.getBoundingClientRect().bottom <= innerHeight + 1)"""
_IS_WITH_CLASS = """(stage) => {
  const { classroom, run, joined, boot } = window.quorumscope ?? {};
  const { classView, ownView } = classroom ?? {};
  const hasLesson = ownView?.role === "viewer" || (boot?.lesson?.slug ?? null) === classView?.slug;
  return classView?.stage === stage && hasLesson && [run.room, joined?.room].every((room) => room === ownView?.room);
}"""


class LectureHall(ExitStack):
    """The class of the plan that's open in the lecturer's editor. Each name joins with a phone."""

    def __init__(self, server: Server, open_page: Open, lecturer: Page, *names: str) -> None:
        super().__init__()
        self.lecturer = lecturer
        lecturer.click("#plan-start")
        with lecturer.expect_popup() as opened:
            lecturer.click("#projector")
        self.projector = opened.value
        self.projector.set_viewport_size(PROJECTOR)
        watch(self.projector)
        self._class = Class(server, self.view["id"], self.view["code"], "")
        self._steps = count(1)
        self.sockets: list[Person] = []
        self.phones: list[Page] = []
        for name in names:
            address = f"{server.address}join/{self._class.code}"
            phone = open_page(address, PHONE, ready=lambda page: page.wait_for_selector("#join-name:focus"))
            phone.keyboard.type(f"{name}\n")
            phone.wait_for_selector("g.node")
            self.phones.append(phone)

    @property
    def view(self) -> dict:
        """The class, as the lecturer's page knows it."""
        self.lecturer.wait_for_function("window.quorumscope?.classroom?.classView")
        return self.lecturer.evaluate("quorumscope.classroom.classView")

    def fill(self, students: int) -> None:
        """Add students without a page until the class has this size."""
        for number in range(len(self.phones) + len(self.sockets), students):
            token = self._class.join(f"Student {number + 1}")
            self.sockets.append(self.enter_context(Person(self._class.server, token)))
        expect(self.lecturer.locator("#class-here")).to_have_text(f"{students} here")

    def offers(self, label: str) -> None:
        button = self.lecturer.locator("#lecture-next[aria-disabled=false]")
        expect(button).to_contain_text(label, timeout=NEXT_WITHIN_MS)

    def press(self, *labels: str) -> None:
        for label in labels:
            self.offers(label)
            self.lecturer.keyboard.press("Space")

    def step(self, name: str, label: str) -> None:
        """Wait until the large button has this label, check all screens, and press it."""
        self.offers(label)
        self.check(name)
        self.press(label)

    def vote(self, on_phones: int | str, others: list) -> None:
        """Let everyone answer, with a choice's position or with a text. ``others`` repeats as often as necessary."""
        self.lecturer.wait_for_function("window.quorumscope?.classroom?.classView?.poll?.phase === 'open'")
        poll = self.view["poll"]
        for phone in self.phones:
            self._wait_for(phone)
            if isinstance(on_phones, str):
                phone.fill("#poll-typed", on_phones)
                phone.keyboard.press("Enter")
            else:
                phone.locator(".choice input:visible").nth(on_phones).check()
        for place, student in enumerate(self.sockets):
            student.does("answer_question", poll=poll["id"], vote=poll["vote"], choice=others[place % len(others)])
        everyone = len(self.phones) + len(self.sockets)
        expect(self.lecturer.locator("#poll-count")).to_have_text(f"{everyone} of {everyone} answered")

    def _wait_for(self, page: Page) -> None:
        page.wait_for_function(_IS_WITH_CLASS, arg=self.view["stage"])

    def check(self, name: str) -> None:
        """Check the three kinds of screens. Steps take turns in ending with light or dark mode."""
        number = next(self._steps)
        for screen, page in (("lecturer", self.lecturer), ("projector", self.projector), ("phone", self.phones[0])):
            self._wait_for(page)
            check_page(page, f"{number:02}-{name}-{screen}", ("light", "dark") if number % 2 else ("dark", "light"))


def check_page(page: Page, name: str, schemes: tuple[str, str] = ("dark", "light"), *, whole: bool = False) -> None:
    """Check that a page fits and is accessible in the last scheme. Save both if TEST_LECTURE_PICTURES is a folder."""
    painted(page)
    for scheme in schemes:
        in_scheme(page, scheme)
        if folder := os.environ.get("TEST_LECTURE_PICTURES"):
            page.screenshot(path=Path(folder) / f"{name}-{scheme}.png", full_page=whole)
    check_accessible(page)
    assert page.evaluate(_FITS), f"{name} doesn't fit"
