"""Learners who finish "You're on call" with only one kind of input."""

from abc import ABC, abstractmethod

from playwright.sync_api import Browser, BrowserContext, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import visit, watch
from webapp.course.on_call import STREAK, draw_ticket

IDLE = "#main[aria-busy=false]"

# What the page says after each line of a step.
INTRODUCTION = {
    "writetime": ["16 digits"],
    "example": ["All three", "Only two", "the cause", "run a repair", "Three copies"],
}

# Its first tickets need the longest lines.
SEED = 23

# Jobs only get idle CPU time, and a static site has to start Python first.
_WITHIN_MS = 120_000
_TAB_STOPS_MAX = 60


class OnCall(ABC):
    has_touch = False

    def __init__(self, browser: Browser, contexts: list[BrowserContext]) -> None:
        context = browser.new_context(viewport={"width": 375, "height": 628}, has_touch=self.has_touch)
        contexts.append(context)
        # Only the seed is a single number.
        context.add_init_script(f"""{{
          const random = crypto.getRandomValues.bind(crypto);
          crypto.getRandomValues = numbers => numbers.length === 1 ? numbers.fill({SEED}) : random(numbers);
        }}""")
        self.page = context.new_page()
        watch(self.page)

    @abstractmethod
    def press(self, selector: str) -> None: ...

    @abstractmethod
    def enter(self, line: str) -> None: ...

    def wait(self) -> None:
        self.page.wait_for_selector(IDLE, state="attached", timeout=_WITHIN_MS)

    def finish(self, address: str) -> None:
        page = self.page
        visit(page, address)
        self.wait()
        for explanations in INTRODUCTION.values():
            for explanation in explanations:
                self.press("#new-line")
                expect(page.locator("#ticket .feedback")).to_contain_text(explanation, timeout=_WITHIN_MS)
            self.press("#go")
        self.press("#go")

        for number in range(1, STREAK + 1):
            ticket, _guest = draw_ticket(SEED, number)
            for line in (*ticket.evidence, *ticket.fix):
                self.enter(line)
            expect(page.locator(".console-log")).to_contain_text(ticket.clues[-1])
            expect(page.locator("#stage")).to_be_hidden()
            if number == 1:
                self.press("#hint")
                expect(page.locator("#ticket .hint li").last).to_be_in_viewport()
                check_accessible(page)
            self.press("#go")
            expect(page.locator(".goal")).to_have_text(f"{number} of 3 in a row. Ticket closed.")
            expect(page.locator("#stage .node").first).to_be_visible()
            self.press("#go")
        expect(page.locator("#score")).to_be_focused()
        expect(page.locator("#ending [data-questions]")).to_have_attribute("data-state", "done")
        check_accessible(page)


class Tapper(OnCall):
    has_touch = True

    def press(self, selector: str) -> None:
        expect(self.page.locator(selector)).to_be_in_viewport(ratio=0.99)
        if selector == "#go":
            # It ignores the second tap of a double tap.
            self.page.tap(".frame-title .chip")
        self.page.tap(selector)
        self.wait()

    def enter(self, line: str) -> None:
        field = self.page.locator(".console textarea")
        while (so_far := field.input_value()).strip() != line:
            buttons = self.page.locator(".console-suggestions button")
            offers = buttons.evaluate_all("buttons => buttons.map(button => button.dataset.line)")
            fitting = [offer for offer in offers if f"{line} ".startswith(offer) and len(offer) > len(so_far)]
            assert fitting, (line, offers)
            self.press(f".console-suggestions button >> nth={offers.index(max(fitting, key=len))}")
        expect(field).not_to_be_focused()
        self.press(".console-run")


class Typist(OnCall):
    def press(self, selector: str) -> None:
        self._tab_to(selector)
        self.page.keyboard.press("Enter")
        self.wait()

    def enter(self, line: str) -> None:
        self._tab_to(".console textarea")
        self.page.keyboard.type(line)
        self.press(".console textarea")

    def _tab_to(self, selector: str) -> None:
        for _ in range(_TAB_STOPS_MAX):
            if self.page.evaluate("selector => document.activeElement.matches(selector)", selector):
                return
            self.page.keyboard.press("Tab")
        raise AssertionError(f"Tab never reaches {selector}")
