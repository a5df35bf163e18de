"""The panel and the controls around the stage: clients, settings, scenarios, tables, and colors."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import DESKTOP, PHONE, Open, drawn, in_scheme, reveal, reveal_setting
from tests.support.server import Server

pytestmark = pytest.mark.browser

SMALL = {"width": 320, "height": 640}
GROUPS = ("settings-requests", "settings-repair", "settings-conflicts", "settings-network")

# The controls in the window, even the disabled ones. The site's menu, the nodes' labels on the clients' cards, and the
# strip's marks don't count.
FIRST_SCREEN = """() => [...document.querySelectorAll("button, summary, select, textarea, input, a[href]")]
  .filter((control) => !control.closest(".places, .brand, .skip, #search-open, [data-ask], .strip"))
  .filter((control) => control.checkVisibility({ visibilityProperty: true }))
  .filter((control) => control.getBoundingClientRect().top < innerHeight)
  .map((control) => control.id || control.ariaLabel || control.value || control.textContent.trim())"""
CONTROLS_IN_3_1 = 39


def until(page: Page, condition: str) -> None:
    """Wait until the current scene meets a condition."""
    page.wait_for_function(f"() => {{ const scene = window.quorumscope?.view?.scene; return scene && ({condition}); }}")


def open_card(page: Page, card: str) -> None:
    # Late content would move the card away from the mouse.
    drawn(page)
    reveal(page, f"#{card} > summary").click()


# Clients


@pytest.mark.release("pages")
@pytest.mark.parametrize("viewport", [SMALL, DESKTOP], ids=["small", "desktop"])
def test_the_panel_is_usable_with_many_clients_and_nodes(server: Server, open_page: Open, viewport: dict) -> None:
    page = open_page(server.sandbox, viewport)
    page.evaluate(
        """async () => {
          for (let i = 0; i < 24; i++) await quorumscope.actions.send({ type: "add_client" });
          for (let i = 0; i < 45; i++) await quorumscope.actions.send({ type: "add_node" });
        }"""
    )
    expect(page.locator("#stage g.client")).to_have_count(26)
    expect(page.locator("#set-n")).to_have_attribute("max", "50")
    assert page.evaluate("document.documentElement.scrollWidth") <= viewport["width"]
    page.locator("#stage g.client[data-client=Z]").press("w")
    expect(page.locator("#value")).to_be_focused()
    expect(page.locator("form[data-client=Z]")).to_be_in_viewport()
    page.keyboard.press("Enter")
    until(page, "scene.operations[0]?.[1].client === 'Z'")
    check_accessible(page, "#panel")


# Settings


def test_the_first_screen_has_no_more_controls_than_it_had_in_3_1(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    expect(page.locator(".guarantee-rows")).to_be_visible()
    expect(page.locator("#more-rows > summary")).to_be_in_viewport(ratio=1)
    controls = page.evaluate(FIRST_SCREEN)
    assert len(controls) <= CONTROLS_IN_3_1, controls


@pytest.mark.parametrize("start", ["dynamo", "cassandra"])
def test_each_group_is_two_clicks_away_and_fits_a_laptop(server: Server, open_page: Open, start: str) -> None:
    page = open_page(f"{server.address}scenario/{start}")
    # These bring more fields.
    page.evaluate("quorumscope.actions.configure({ gossip_every_us: 60e6, tombstone_gc: 'timeout', gc_grace_us: 1e9 })")
    page.click("#more-rows > summary")
    for group in GROUPS:
        expect(page.locator(f"#{group} > summary")).to_be_in_viewport(ratio=1)
    for group in GROUPS:
        page.click(f"#{group} > summary")
        expect(page.locator(f"#{group} [data-explained]")).to_be_visible()
        expect(page.locator(f"#{group}")).to_be_in_viewport(ratio=1)
        expect(page.locator("#more-rows > [open]")).to_have_count(1)


def test_an_open_group_stays_in_place_when_the_guarantees_above_it_grow(server: Server, open_page: Open) -> None:
    page = open_page(f"{server.address}scenario/dynamo")
    page.click("#more-rows > summary")
    page.click("#settings-requests > summary")
    group = page.locator("#settings-requests")
    expect(group.locator("[data-explained]")).to_be_visible()
    expect(group).to_be_in_viewport(ratio=1)
    drawn(page)
    top = group.evaluate("(group) => group.getBoundingClientRect().top")
    height = page.locator(".guarantee-rows").evaluate("(rows) => rows.offsetHeight")

    page.evaluate("quorumscope.actions.configure({ tombstone_gc: 'timeout', gc_grace_us: 1e9 })")
    page.wait_for_function("(height) => document.querySelector('.guarantee-rows').offsetHeight > height", arg=height)
    drawn(page)
    assert group.evaluate("(group) => group.getBoundingClientRect().top") == pytest.approx(top, abs=2)


def test_the_keyboard_alone_opens_each_group_and_changes_its_settings(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)

    def tab_to(selector: str) -> None:
        target = page.locator(selector)
        expect(target).to_be_attached()
        for _ in range(CONTROLS_IN_3_1):
            page.keyboard.press("Tab")
            if target.evaluate("(element) => element === document.activeElement"):
                expect(target).to_be_in_viewport()
                return
        pytest.fail(f"Tab doesn't reach {selector}")

    tab_to("#more-rows > summary")
    page.keyboard.press("Enter")
    fields = ["#setting-sloppy", "#gossip-run", "#setting-versions", "#setting-latency"]
    keys = ["Space", "Space", "ArrowDown", "ArrowUp"]
    for changed, (group, field, key) in enumerate(zip(GROUPS, fields, keys, strict=True), 1):
        tab_to(f"#{group} > summary")
        page.keyboard.press("Enter")
        tab_to(field)
        page.keyboard.press(key)
        expect(page.locator("#changed-settings li")).to_have_count(changed)
        expect(page.locator(field)).to_be_focused()


# Around the stage


def test_a_dialog_closes_with_escape_or_a_click_outside(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    dialog = page.locator("#scenarios")
    reveal(page, "#scenario").focus()
    page.keyboard.press("Enter")
    expect(dialog.get_by_role("button", name="Close")).to_be_focused()
    page.keyboard.press("Escape")
    expect(dialog).to_be_hidden()
    expect(page.locator("#scenario")).to_be_focused()
    page.click("#scenario")
    box = dialog.bounding_box()
    assert box is not None
    page.mouse.click(box["x"] + 6, box["y"] + box["height"] / 2)
    expect(dialog).to_be_visible()
    page.mouse.click(box["x"] - 20, box["y"] + box["height"] / 2)
    expect(dialog).to_be_hidden()


def test_colors_are_chosen_and_remembered(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    paper = "getComputedStyle(document.body).backgroundColor"
    light = page.evaluate(paper)
    page.click("#more > summary")
    page.locator("#theme").select_option("dark")
    dark = page.evaluate(paper)
    assert dark != light
    page.reload()
    page.wait_for_selector("g.node")
    body = page.locator("body")
    expect(body).to_have_css("background-color", dark)
    page.locator("#more > summary").focus()
    page.keyboard.press("Enter")
    page.keyboard.press("Tab")
    expect(page.locator(".more-places a").first).to_be_focused()
    page.locator("#theme").focus()
    page.keyboard.press("ArrowDown")
    expect(body).to_have_css("background-color", "rgb(255, 255, 255)")
    page.keyboard.press("Home")
    expect(body).to_have_css("background-color", light)
    page.keyboard.press("Escape")
    expect(page.locator("#more > summary")).to_be_focused()


def test_a_row_expands_into_view_and_the_stage_stays(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    before = page.locator("#stage").bounding_box()
    expect(page.locator("#log")).to_be_hidden()
    page.locator("#history > summary").focus()
    page.keyboard.press("Enter")
    expect(page.locator("#log")).to_be_in_viewport()
    page.keyboard.press("3")
    expect(page.locator("#staleness-title")).to_be_in_viewport()
    assert page.locator("#stage").bounding_box() == before


@pytest.mark.parametrize("theme", ["system", pytest.param("contrast", marks=pytest.mark.release("pages"))])
def test_the_panel_and_its_dialogs_are_accessible(
    server: Server, open_page: Open, subtests: pytest.Subtests, theme: str
) -> None:
    page = open_page(f"{server.address}scenario/sloppy-quorum")

    def check(part: str) -> None:
        # Only the colors differ.
        for scheme, rules in (("light", ()), ("dark", ("color-contrast",))):
            with subtests.test(part=part, scheme=scheme):
                in_scheme(page, scheme)
                check_accessible(page, part, rules=rules)

    page.click("#more > summary")
    page.locator("#theme").select_option(theme)
    check("header")
    page.keyboard.press("Escape")
    for card in ("measure", "faults", "settings-repair"):
        open_card(page, card)
        check(f"#{card}")
    page.locator("#about summary").click()
    page.locator("#set-w").fill("1")
    reveal_setting(page, "latency").select_option("WAN")
    expect(page.get_by_role("button", name="Back to: ")).to_be_visible()
    check("#panel")
    page.click("#scenario")
    check("#scenarios")
    page.keyboard.press("Escape")
    page.click("#more > summary")
    page.click("#open-tables")
    expect(page.locator("#tables table")).not_to_have_count(0)
    check("#tables")


@pytest.mark.parametrize(
    "viewport", [SMALL, pytest.param(PHONE, marks=pytest.mark.release("pages"))], ids=["small", "phone"]
)
def test_the_header_fits(server: Server, open_page: Open, viewport: dict) -> None:
    page = open_page(f"{server.address}scenario/new-old-inversion", viewport)
    expect(reveal(page, "#scenario")).to_contain_text("First the new value, then the old")
    assert page.evaluate("document.documentElement.scrollWidth") <= viewport["width"]
    for name in ("#scenario", "#share", "#more > summary"):
        box = page.locator(name).bounding_box()
        assert box is not None
        assert box["x"] >= 0 and box["x"] + box["width"] <= viewport["width"]
        assert min(box["width"], box["height"]) >= 36
    # Labels that a narrow header hides are still there for screen readers.
    expect(page.get_by_role("button", name="Share")).to_be_visible()
    for card in ("measure", "faults", *GROUPS):
        open_card(page, card)
        drawn(page)
        assert page.evaluate("document.documentElement.scrollWidth") <= viewport["width"]
