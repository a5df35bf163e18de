"""Press random controls in real pages, and check the pages and their server after each press.

A seed fixes the monkey's choices. What the pages offer also depends on timing, so a run may differ when it's repeated.
"""

import json
import random
import re
import time
from collections import Counter
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from playwright.sync_api import Browser, BrowserContext, ConsoleMessage, Error, Page, Response

from tests.support.browser.pages import PHONE, mistakes, visit, watch
from tests.support.server import Server

_SCRIPT = Path(__file__).with_suffix(".js")

STUCK_AFTER_S = 30.0
PRESSES_SHOWN = 30

KEYS = (
    *("Tab", "Shift+Tab", "Enter", "Space", "Escape", "Home", "End", "PageUp", "PageDown", "Shift+F10"),
    *("ArrowLeft", "ArrowRight", "ArrowUp", "ArrowDown", "Shift+ArrowLeft", "Shift+ArrowRight"),
    *"+-?<>123bcdfghilmnoprsuvwx",
)
TEXTS = ("", " ", "0", "1", "3", "-1", "2.5", "1e9", "99999999999", "pear", "y", "<b>&\"'", "梨 🍐", "שלום", "W" * 70)

# The chances for each turn. Otherwise, the monkey presses a control.
INTERRUPTION_CHANCE = 0.025
KEY_CHANCE = 0.12
# Without a liking for the main button, it would seldom reach the end of a lesson.
PRIMARY_CHANCE = 0.15

# The browser logs these itself if the network is down, or if the server refuses a request.
_NETWORK_ERROR = re.compile("Failed to load resource|WebSocket connection to")
_SERVER_ERROR = re.compile(r"^\S+Z (error|critical) .*|^Traceback ", re.MULTILINE)
_NAVIGATED = re.compile("context was destroyed|Cannot find context|navigat")


class Control(NamedTuple):
    name: str
    kind: str
    is_primary: bool


class Visitor:
    """A person's page. ``paths`` is a pattern for the paths that the monkey stays on."""

    def __init__(self, role: str, page: Page, address: str, paths: str) -> None:
        self.role = role
        self.page = page
        self.address = address
        self.paths = paths
        self.is_online = True
        self.controls: list[Control] = []


class Monkey:
    """Let it ``visit`` pages, then ``run``. A fault raises an ``AssertionError`` with the seed and the last presses.

    Attributes:
        presses: How often it has pressed each kind of control. Interruptions, such as reloads, don't count.
        used: How often it has pressed each control or key, by its name.
    """

    def __init__(self, browser: Browser, contexts: list[BrowserContext], server: Server, seed: int) -> None:
        self.presses: Counter[str] = Counter()
        self.used: Counter[str] = Counter()
        self.stuck_after_s = STUCK_AFTER_S
        self._browser = browser
        self._contexts = contexts
        self._server = server
        self._seed = seed
        self._random = random.Random(seed)
        self._visitors: list[Visitor] = []
        self._log: list[str] = []
        self._faults: list[str] = []
        self._checked_s = time.monotonic()

    def visit(self, role: str, path: str, paths: str, viewport: dict) -> Page:
        """Open a page in a new profile. A phone has a touch screen."""
        context = self._browser.new_context(viewport=viewport, has_touch=viewport == PHONE)
        self._contexts.append(context)
        context.add_init_script(path=_SCRIPT)
        context.on("response", self._note_response)
        page = context.new_page()
        watch(page)
        page.on("console", self._note_message)
        page.on("popup", lambda popup: popup.close())
        visitor = Visitor(role, page, self._server.address + path, paths)
        self._visitors.append(visitor)
        visit(page, visitor.address)
        return page

    def run(self, presses: int) -> None:
        """Go on until there have been this many presses."""
        self._checked_s = time.monotonic()
        # Playwright waits forever for a page in an endless loop. A second page keeps calling us in the meantime.
        with self._browser.new_page() as timer:
            timer.on("console", lambda _: self._close_frozen_pages())
            timer.evaluate("setInterval(console.log, 1000, 'tick')")
            try:
                self._check()
                while self.presses.total() < presses:
                    self._take_turn(self._random.choice(self._visitors), presses)
                self._check_commands()
            except (AssertionError, Error) as error:
                raise AssertionError(self._report(error)) from None

    def _report(self, error: Exception) -> str:
        faults = [*self._faults, *mistakes] or [str(error)]
        mistakes.clear()
        pages = [f"{visitor.role}: {visitor.page.url}" for visitor in self._visitors]
        heading = f"Seed {self._seed} failed after {self.presses.total()} presses:"
        return "\n".join([heading, *dict.fromkeys(faults), *pages, "The last presses:", *self._log[-PRESSES_SHOWN:]])

    # Input

    def _take_turn(self, visitor: Visitor, presses: int) -> None:
        if self._random.random() < INTERRUPTION_CHANCE:
            self._interrupt(visitor, self._random.choice(("reload", "back", "offline", "restart")), presses)
        else:
            self._press(visitor)

    def _interrupt(self, visitor: Visitor, kind: str, presses: int) -> None:
        """Reload, go back, go offline for a few presses, or kill and restart the server."""
        self._log.append(f"{visitor.role}: {kind}")
        page = visitor.page
        if kind == "restart":
            self._server.kill()
            self._server.start()
        elif kind == "offline":
            self._set_online(visitor, False)
            for _ in range(min(self._random.randint(1, 6), presses - self.presses.total())):
                self._press(self._random.choice(self._visitors))
            self._set_online(visitor, True)
            self._log.append(f"{visitor.role}: online")
        else:
            navigate = page.reload if kind == "reload" else page.go_back
            try:
                navigate(wait_until="commit")
            except Error as error:
                # The last press may open another page in the meantime. That page is checked instead.
                if "net::ERR_ABORTED" not in str(error):
                    raise
        self._check()
        self._check_commands()

    def _set_online(self, visitor: Visitor, is_online: bool) -> None:
        visitor.page.context.set_offline(not is_online)
        visitor.is_online = is_online

    def _press(self, visitor: Visitor) -> None:
        if self._random.random() < KEY_CHANCE or not self._press_control(visitor):
            key = self._random.choice(KEYS)
            self._note_press(visitor, "key", key)
            visitor.page.keyboard.press(key)
        self._check()

    def _note_press(self, visitor: Visitor, kind: str, name: str) -> None:
        self._log.append(f"{visitor.role}: {kind} {name}")
        self.presses[kind] += 1
        self.used[name] += 1

    def _press_control(self, visitor: Visitor) -> bool:
        """Press a control, most likely a new one. Return false if none can be reached."""
        controls = visitor.controls
        alike = Counter(control.name for control in controls)
        wants_primary = self._random.random() < PRIMARY_CHANCE

        def waiting_time(index: int) -> float:
            name, _, is_primary = controls[index]
            weight = 1000 if wants_primary and is_primary else 1 / alike[name] / (1 + self.used[name]) ** 2
            return self._random.expovariate(weight)

        for index in sorted(range(len(controls)), key=waiting_time):
            where = [index, self._random.uniform(0.1, 0.9), self._random.uniform(0.1, 0.9)]
            if point := self._ask(visitor, "pointOn", where):
                self._note_press(visitor, controls[index].kind, controls[index].name)
                self._use(visitor.page, controls[index].kind, *point)
                return True
        return False

    def _use(self, page: Page, kind: str, x: float, y: float) -> None:
        chance = self._random.random()
        if kind in ("drawing", "slider") and chance < 0.5:
            self._log[-1] += " (drag)"
            page.mouse.move(x, y)
            page.mouse.down()
            page.mouse.move(x + self._random.uniform(-200, 200), y + self._random.uniform(-200, 200), steps=2)
            page.mouse.up()
        elif kind in ("drawing", "node", "client", "message") and chance > 0.7:
            self._log[-1] += " (right click)"
            page.mouse.click(x, y, button="right")
        elif page.viewport_size == PHONE:
            page.touchscreen.tap(x, y)
        elif chance < 0.05:
            self._log[-1] += " (double click)"
            page.mouse.dblclick(x, y)
        else:
            page.mouse.click(x, y)

        if kind == "select":
            for key in (*[self._random.choice(("ArrowUp", "ArrowDown"))] * self._random.randint(1, 3), "Enter"):
                page.keyboard.press(key)
        elif kind == "field":
            text = self._random.choice(TEXTS)
            self._log[-1] += f" {text!r}"
            page.keyboard.press("ControlOrMeta+a")
            page.keyboard.press("Delete")
            page.keyboard.insert_text(text)
            page.keyboard.press(self._random.choice(("Enter", "Tab")))

    # Checks

    def _ask(self, visitor: Visitor, function: str, argument: object = None) -> Any:
        """Call a function of monkey.js. Return None if the page navigates in the meantime."""
        try:
            return visitor.page.evaluate(f"argument => window.monkey?.{function}(argument)", argument)
        except Error as error:
            if not _NAVIGATED.search(str(error)):
                raise
            return None

    def _look(self, visitor: Visitor) -> dict[str, Any]:
        options = {"paths": visitor.paths, "isOnline": visitor.is_online, "within_ms": self.stuck_after_s * 1000}
        while (answer := self._ask(visitor, "look", options)) is None:
            visitor.page.wait_for_timeout(50)
        return json.loads(answer)

    def _check(self) -> None:
        for visitor in self._visitors:
            seen = self._look(visitor)
            # Back or a button has left the feature, or the browser shows its own page because it's offline.
            if seen["isAway"]:
                self._log.append(f"{visitor.role}: returns from {visitor.page.url}")
                self._set_online(visitor, True)
                visitor.page.goto(visitor.address)
                seen = self._look(visitor)
            visitor.controls = [Control(*control) for control in seen["controls"]]
            self._faults += [f"raw text: {text}" for text in seen["raw"]]
            if seen["stuck"]:
                self._faults.append(f"stuck: the {visitor.role}'s page, because {seen['stuck']}")
            self._checked_s = time.monotonic()
        if found := _SERVER_ERROR.search(self._server.errors):
            self._faults.append(f"server error: {self._server.errors[found.start() :]}")
        assert not (self._faults or mistakes)

    def _check_commands(self) -> None:
        for visitor in self._visitors:
            end_s = time.monotonic() + self.stuck_after_s
            while not self._ask(visitor, "sendsCommand"):
                assert time.monotonic() < end_s, f"stuck: the {visitor.role}'s commands don't get through"
                visitor.page.wait_for_timeout(50)
        self._check()

    def _close_frozen_pages(self) -> None:
        if time.monotonic() - self._checked_s > 3 * self.stuck_after_s:
            self._faults.append("stuck: a page doesn't answer")
            for visitor in self._visitors:
                with suppress(Error):
                    visitor.page.context.close()

    def _note_response(self, response: Response) -> None:
        if response.status >= 500:
            self._faults.append(f"server error: {response.status} for {response.url}")

    def _note_message(self, message: ConsoleMessage) -> None:
        if message.type == "error" and not _NETWORK_ERROR.search(message.text):
            self._faults.append(f"script error: {message.text}")
