"""The player in other pages (tests/page/rooms/share.test.js tests what it does)."""

import pytest
from playwright.sync_api import expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import DESKTOP, PHONE, Open, drawn
from tests.support.server import Server

pytestmark = pytest.mark.browser

VARIANTS = [
    (PHONE, "dark", "both"),
    *((DESKTOP, "light", view) for view in ("stage", "both")),
    (PHONE, "dark", "stage"),
]
UNTIL_DRAWN_IN_VIEW = """async (element) => {
  await new Promise((resolve) => {
    new IntersectionObserver((entries) => entries.at(-1).isIntersecting && resolve()).observe(element);
  });
  for (let count = 0; count < 3; count++) await new Promise(requestAnimationFrame);
}"""


@pytest.mark.parametrize(
    ("viewport", "scheme", "view"),
    [VARIANTS[0], *(pytest.param(*variant, marks=pytest.mark.release("pages")) for variant in VARIANTS[1:])],
)
def test_it_fits_is_accessible_and_respects_reduced_motion(
    server: Server, open_page: Open, viewport: dict, scheme: str, view: str
) -> None:
    page = open_page(server.sandbox, viewport, scheme)
    page.emulate_media(reduced_motion="reduce")
    page.goto(f"{server.address}embed/scenario/partition?speed=0.02&from=2&to=9&view={view}")
    clock, play = page.locator("#clock"), page.locator("#run")
    # It waits for the user.
    expect(clock).to_have_text("2.00 ms")
    expect(play).to_have_text("Play")
    play.focus()
    page.keyboard.press("Space")
    expect(clock).to_have_text("9.00 ms")
    expect(play).to_have_text("Play")
    width, height = page.evaluate("[document.documentElement.scrollWidth, document.documentElement.scrollHeight]")
    assert width <= viewport["width"] and height <= viewport["height"]
    check_accessible(page)


def test_it_plays_in_a_frame_and_opens_a_copy(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox).context.new_page()
    player = f"{server.address}embed/scenario/partition?speed=0.01"
    page.set_content(f'<h1>A lecture</h1><iframe src="{player}" width="640" height="480"></iframe>')
    frame = page.frame_locator("iframe")
    expect(frame.locator("g.node")).to_have_count(5)
    frame.locator("#open").focus()
    with page.context.expect_page() as opening:
        page.keyboard.press("Enter")
    copy = opening.value
    copy.wait_for_url("**/r/*")
    copy.wait_for_function("window.quorumscope?.joined?.scenario === 'partition'")
    drawn(copy)


def test_it_stays_where_a_reader_has_moved_it_before_it_could_start(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox).context.new_page()
    player = f"{server.address}embed/scenario/partition?speed=0.001&from=2&to=9"
    # It starts when its middle comes into view.
    page.set_content(f'<iframe src="{player}" width="640" height="480" style="position: fixed; top: -360px"></iframe>')
    frame = page.frame_locator("iframe")
    clock = frame.locator("#clock")
    expect(clock).to_have_text("2.00 ms")
    frame.get_by_role("slider").press("End")
    expect(clock).to_have_text("9.00 ms")

    page.locator("iframe").evaluate("frame => (frame.style.top = 0)")
    frame.locator("#middle").evaluate(UNTIL_DRAWN_IN_VIEW)
    assert clock.text_content() == "9.00 ms"
    expect(frame.locator("#run")).to_have_text("Play")
