"""Open pages, watch them for errors, and wait for what they show."""

import re
from collections.abc import Callable

from playwright.sync_api import ConsoleMessage, FrameLocator, Locator, Page

from tests.support.browser import virtual_time
from tests.support.browser.strain import strain

# What's left of common screens below a browser's toolbars.
DESKTOP = {"width": 1366, "height": 650}
PHONE = {"width": 390, "height": 664}

Open = Callable[..., Page]
Look = Callable[..., Page]

# Errors on this test's pages.
mistakes: list[str] = []


# Whether everything is drawn, no message is in flight, and no operation is pending.
IS_QUIET = """(({ view, due, timeline }) => !due.size && !timeline.inFlight(view.at_us).length
  && view.scene.operations.every(([, { outcome }]) => outcome !== "pending"))(quorumscope)"""

# As an init script, this counts the page's requests for an animation frame in `frameCount`.
COUNT_FRAMES = """window.frameCount = 0;
const requestFrame = window.requestAnimationFrame;
window.requestAnimationFrame = (draw) => (frameCount++, requestFrame(draw));"""


def watch(page: Page) -> None:
    """Prepare a page for virtual time. Fail the test if it has an error, lacks a text, or violates its security policy.

    The test fails only at its end. Otherwise Playwright would lose its browser.
    """
    page.on("pageerror", lambda error: mistakes.append(f"{page.url}: {error.stack or error}"))
    page.on("console", lambda message: mistakes.append(f"{page.url}: {message.text}") if _is_mistake(message) else None)
    # This includes the windows that the page opens.
    page.context.add_init_script(virtual_time.INSTALL)
    strain(page)


def _is_mistake(message: ConsoleMessage) -> bool:
    return message.type == "error" and ("Content Security Policy" in message.text or "Missing text" in message.text)


def visit(page: Page, address: str) -> None:
    """Open an address. If it's the link of a teacher or a student, agree to continue as them."""
    page.goto(address)
    if "#teacher=" in address or "#student=" in address:
        agree(page)


def agree(page: Page) -> None:
    """Agree to sign in, and wait until the browser has its cookie."""
    page.wait_for_selector("#class-dialog-yes")
    before = page.evaluate("localStorage['quorumscope.classes']")
    with page.expect_response("**/classes/cookies"):
        page.click("#class-dialog-yes")
    page.wait_for_function("before => localStorage['quorumscope.classes'] !== before", arg=before)


def live(page: Page) -> None:
    """Wait until the page shows the room and has joined it. The first frame comes before the answer."""
    # A protocol without gossip hides this button.
    page.wait_for_selector("#gossip:not([disabled])", state="attached")
    page.wait_for_selector("g.node")
    # A new room is only created once the visitor acts.
    page.evaluate("quorumscope.connection.want()")
    page.wait_for_function("() => window.quorumscope.joined !== null")


def shown_text(page: Page | FrameLocator, text: str | re.Pattern[str], *, exact: bool = False) -> Locator:
    """Find a text on the whole page, but not in the announcer, which repeats it a moment later for screen readers."""
    return page.get_by_text(text, exact=exact).and_(page.locator(":not(#announcer)"))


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
    has_view = "quorumscope.drawn.changes >= 0 && quorumscope.view.mode === quorumscope.mode"
    page.wait_for_function(f"window.quorumscope?.due.size === 0 && {has_view}")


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


def laid_out(page: Page) -> None:
    """Wait until the page has its fonts, and is drawn with them, so that it can be measured."""
    page.wait_for_function("document.fonts.ready.then(() => new Promise(requestAnimationFrame))")
    settled(page)


def in_scheme(page: Page, scheme: str) -> None:
    """Switch the system to "light" or "dark"."""
    page.emulate_media(color_scheme=scheme)
    settled(page)


def _click_at_start(control: Locator) -> None:
    """Click near the left edge. The middle of a row can have its own button, such as the verdict."""
    control.click(position={"x": 16, "y": 16})


def reveal(page: Page, selector: str, press: Callable[[Locator], None] = _click_at_start) -> Locator:
    """Return a control. If it's in a frame's details, a row of the panel, or among the time controls, open those."""
    control = page.locator(selector)
    # A control that the server has yet to announce would seem to be in no row.
    control.first.wait_for(state="attached")
    if page.locator(".frame:not([data-pane=details]) .frame-details", has=control).count():
        press(page.locator(".frame-opener"))
        press(page.locator(".frame-menu [data-opens=details]"))
    rows = page.locator(".rows details:not([open], .pop)", has=control).filter(
        has_not=page.locator("> summary").and_(control)
    )
    while rows.count():
        press(rows.first.locator("> summary"))
    if control.first.evaluate("element => element.closest('.time, .views') !== null") and not control.is_visible():
        press(page.locator("#time-toggle"))
    return control


def reveal_setting(page: Page, name: str, press: Callable[[Locator], None] = _click_at_start) -> Locator:
    """Open a setting's group, and return its field."""
    group = page.evaluate("name => quorumscope.boot.settings.find((setting) => setting.name === name).group", name)
    reveal(page, f"#fields-{group}", press)
    return page.locator(f"#setting-{name}")
