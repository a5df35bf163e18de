"""A real server and a real Chromium for every browser test."""

import os
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, ConsoleMessage, Page, expect

from tests.support import ROOT
from tests.support.browser.strain import strain
from tests.support.browser.waiting import look_without_eval
from tests.support.server import UNLIMITED, Server
from tests.support.static_host import StaticHost

DESKTOP = {"width": 1280, "height": 800}
TABLET = {"width": 820, "height": 1180}
PHONE = {"width": 375, "height": 812}

# Tests share few cores with other programs. A passing test doesn't wait this long.
EXPECT_WITHIN_S = 30.0
expect.set_options(timeout=EXPECT_WITHIN_S * 1000)

Open = Callable[..., Page]

look_without_eval()

# Errors on this test's pages.
mistakes: list[str] = []


@pytest.fixture(scope="package")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server | StaticHost]:
    """A server, or the site without a server in the folder that TEST_SITE names."""
    if folder := os.environ.get("TEST_SITE"):
        # Otherwise, each test's new profile would download the whole site.
        with StaticHost(Path(folder), missing=("service-worker.js",)) as host:
            yield host
        return
    # Tests click faster than people.
    with Server(tmp_path_factory.mktemp("data"), **UNLIMITED) as server:
        yield server


@pytest.fixture
def contexts(browser: Browser) -> Iterator[list[BrowserContext]]:
    made: list[BrowserContext] = []
    yield made
    for context in made:
        context.close()


@pytest.fixture(autouse=True)
def no_mistakes() -> Iterator[None]:
    mistakes.clear()
    yield
    assert not mistakes, "a page failed"


# Draw at most 15 frames a second. Without a graphics card, drawing takes most of the browser's time.
_DRAW_LESS_OFTEN = (ROOT / "tests" / "support" / "page" / "frames.js").read_text().replace("export ", "")
_FEWER_FRAMES = f"""if (!window.drawsLessOften) ({_DRAW_LESS_OFTEN})(window, 50, requestAnimationFrame.bind(window));
window.drawsLessOften = true;"""


def watch(page: Page) -> None:
    """Fail the test if the page has an error, lacks a text, or violates its security policy.

    The test fails only at its end. Otherwise Playwright would lose its browser.
    """
    page.on("pageerror", lambda error: mistakes.append(f"{page.url}: {error.stack or error}"))
    page.on("console", lambda said: mistakes.append(f"{page.url}: {said.text}") if _is_mistake(said) else None)
    # This includes the windows that the page opens.
    page.context.add_init_script(_FEWER_FRAMES)
    strain(page)


def _is_mistake(said: ConsoleMessage) -> bool:
    return said.type == "error" and ("Content Security Policy" in said.text or "Missing text" in said.text)


@pytest.fixture
def open_page(browser: Browser, contexts: list[BrowserContext]) -> Open:
    """Open an address in a new profile and wait until it's ``ready``. An error on the page fails the test."""

    def open_page(
        address: str, viewport: dict = DESKTOP, scheme: str = "light", ready: Callable[[Page], object] = live
    ) -> Page:
        context = browser.new_context(viewport=viewport, color_scheme=scheme)
        contexts.append(context)
        page = context.new_page()
        watch(page)
        page.goto(address)
        ready(page)
        return page

    return open_page


def live(page: Page) -> None:
    """Wait until the page shows the room and has joined it. The first frame comes before the answer."""
    page.wait_for_selector("#gossip:not([disabled])")
    page.wait_for_selector("g.node")
    page.wait_for_function("() => window.quorumscope.joined !== null")


def take_lesson(teacher: Page, **lesson: str) -> None:
    """Start a lesson for the class. The teacher's page may navigate before it gets the answer."""
    with teacher.expect_navigation():
        teacher.evaluate("lesson => { void quorumscope.classroom.do({ type: 'lesson', ...lesson }); }", lesson)


def address_of(page: Page) -> str:
    """Return the page's own address. ``page.url`` may lag behind if a script changed it."""
    address: str = page.evaluate("location.href")
    return address


def gone_from(page: Page, address: str) -> None:
    """Wait until the page has left this address."""
    page.wait_for_function("address => location.href !== address", arg=address)


def drawn(page: Page) -> None:
    """Wait until the page has drawn everything. Hidden tabs may be drawn later."""
    # Redrawing may not have started yet.
    page.wait_for_function("(({ due, drawn }) => !due.size && drawn.changes >= 0)(window.quorumscope)")


def arrived(page: Page) -> None:
    """Wait until the animation reaches the clock of a paused room."""
    page.wait_for_function(
        """() => {
          const { playhead, view } = window.quorumscope;
          const stands = !playhead.pace.running && playhead.present() === playhead.limit_us;
          return stands && view.at_us === playhead.now();
        }"""
    )


def settled(page: Page) -> None:
    """Wait until everything is drawn and all animations have ended."""
    page.wait_for_function(
        """() => {
          const { due, drawn } = window.quorumscope ?? {};
          return !due?.size && !(drawn?.changes < 0) && document.getAnimations().every(
            ({ playState, effect }) => playState !== "running" || effect.getComputedTiming().endTime === Infinity
          );
        }"""
    )


def in_scheme(page: Page, scheme: str) -> None:
    """Switch the system to "light" or "dark"."""
    page.emulate_media(color_scheme=scheme)
    settled(page)


def faster(page: Page, log10: float = -2) -> None:
    """Set the speed slider: -2 is 1 ms in a tenth of a second."""
    page.locator("#speed").fill(str(log10))


def single_writer(page: Page) -> None:
    """Let writers use their own counters before the first write, so that a single writer needs one round trip."""
    page.evaluate("quorumscope.connection.command({ type: 'configure', versions: 'counter' })")
    page.wait_for_function("quorumscope.view?.scene.cluster.versions === 'counter'")
