"""“Let it run” in the sandbox. What the strip and the headline say is tested without a browser."""

import re

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import DESKTOP, PHONE, Open, live, settled
from tests.support.browser.sandbox import card_of, moment, resize, run_for, toggle, where
from tests.support.server import Server

pytestmark = pytest.mark.browser

CONTROLS = """() => [...document.querySelectorAll(".world > .controls :is(button, input), .panel :is(button, input)")]
  .filter((control) => control.id && control.offsetWidth).map(({ id }) => id)"""
BOXES = """() => [...document.querySelectorAll("#stage .node, .stage-actions button, .controls > .button, #run")]
  .map((part) => part.getBoundingClientRect()).map(({ x, y }) => [Math.round(x), Math.round(y + scrollY)])"""
LISTEN = """window.heard = [];
  const hear = (changes) => heard.push(...changes.flatMap(({ addedNodes }) => [...addedNodes].map(({ data }) => data)));
  new MutationObserver(hear).observe(document.querySelector("#announcer"), { childList: true })"""


def running(open_page: Open, server: Server, viewport: dict = DESKTOP) -> Page:
    page = open_page(server.sandbox, viewport)
    page.click("#let-it-run")
    return page


def with_stale_reads(open_page: Open, server: Server, viewport: dict = DESKTOP) -> Page:
    page = running(open_page, server, viewport)
    for slider in ("#set-w", "#set-r"):
        page.locator(slider).fill("1")
    run_for(page, beats=12)
    return page


def titles(page: Page) -> list[str]:
    return page.locator(".strip .phase").all_text_contents()


def test_two_crashes_cost_nothing_and_three_stop_everything(server: Server, open_page: Open) -> None:
    page = running(open_page, server)
    run_for(page, beats=1)
    toggle(page, "n4", "n5")
    run_for(page, beats=3)
    expect(page.locator(".headline")).to_have_text("n4 and n5 are down, and nothing fails")
    toggle(page, "n3")
    run_for(page, beats=3)
    expect(page.locator(".headline")).to_have_text("Every request fails: 2 of 5 nodes are up, and 3 are needed")
    before = titles(page)[-2:]
    assert re.fullmatch(r"2 (of 5 )?down \d+ OK, 3 of 5 down \d+ failed", ", ".join(before))
    check_accessible(page, ".world")

    page.reload()
    live(page)
    expect(page.locator(".strip .phase").last).to_be_visible()
    assert titles(page)[-2:] == before


def test_a_stale_mark_shows_its_cause_and_holds_the_strip(server: Server, open_page: Open) -> None:
    page = with_stale_reads(open_page, server)
    mark = page.locator(".strip .request.stale").last
    box = mark.bounding_box()
    mark.click()
    expect(page.locator(".headline")).to_have_text(re.compile(r"n\d (answers|has no value for) Ben’s read"))
    expect(page.locator("#stage .node.blamed")).to_contain_text("behind")
    expect(page.locator("#why")).to_contain_text("The write was still in flight")
    assert page.locator(".strip .request.selected rect").bounding_box() == pytest.approx(box, abs=3)
    page.click("#inspector-close")
    expect(where(page)).to_have_text("Paused")
    expect(page.locator(".headline")).to_have_text("Some reads are stale")


def test_going_back_to_live_ends_an_explanation_from_the_stage(server: Server, open_page: Open) -> None:
    page = with_stale_reads(open_page, server)
    stale = page.locator(".strip .request.stale").first.get_attribute("data-operation")
    # This is what a card's “Why?” does. That button is only there for a moment.
    page.evaluate("operation => quorumscope.revisit(operation, false)", stale)
    expect(page.locator(".headline")).to_contain_text("Ben’s read")
    page.click("#back-to-live")
    expect(page.locator(".headline")).to_have_text("Some reads are stale")


def test_an_explanation_on_a_phone_brings_the_stage_into_sight(server: Server, open_page: Open) -> None:
    page = with_stale_reads(open_page, server, PHONE)
    page.locator(".strip .request.stale").last.click()
    expect(page.locator("#inspector")).to_be_in_viewport(ratio=1)
    expect(page.locator(".headline")).to_be_in_viewport(ratio=0.99)
    page.click("#inspector-close")
    for part in (".headline", ".strip svg"):
        expect(page.locator(part)).to_be_in_viewport(ratio=0.99)


def test_the_first_stale_read_is_not_called_linearizable(server: Server, open_page: Open) -> None:
    page = with_stale_reads(open_page, server)
    page.locator(".strip .request.stale").first.click()
    expect(page.locator("#why")).to_contain_text("Stale read")
    expect(page.locator("#why")).not_to_contain_text("linearizable")


def test_a_write_by_hand_never_repeats_the_value_of_the_traffic(server: Server, open_page: Open) -> None:
    page = running(open_page, server)
    for _ in range(3):
        run_for(page, beats=1)
        stored = page.evaluate("quorumscope.view.scene.records.map(({ value }) => value)")
        assert stored
        assert card_of(page, "A").locator("#value").get_attribute("placeholder") not in stored
        page.keyboard.press("Escape")


def test_a_phone_shows_the_strips_of_a_comparison_when_it_starts(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, PHONE)
    page.click("#open-compare")
    page.locator("#compare-presets button", has_text="single leader").click()
    expect(page.locator(".stages.two")).to_be_visible()
    page.click("#let-it-run")
    expect(page.locator(".strip")).to_be_in_viewport(ratio=0.99)
    expect(page.locator(".headline")).to_have_text("Both clusters · Ada keeps writing, and Ben keeps reading")

    # A slow cluster makes fewer in that time.
    page.get_by_role("button", name="Fast-forward 200 requests").click()
    expect(page.locator(".headline")).to_have_text("Both clusters · Fast-forward: up to 200 requests")


def test_a_presentation_keeps_the_strip_clear_and_says_when_it_shows_the_past(server: Server, open_page: Open) -> None:
    page = running(open_page, server)
    run_for(page, beats=2)
    page.keyboard.press("p")
    page.locator(".strip [data-operation=op1]").click()
    strip, controls = (page.locator(part).bounding_box() for part in (".strip", ".world > .controls"))
    assert strip
    assert controls
    assert strip["y"] + strip["height"] <= controls["y"]
    page.evaluate("document.body.classList.remove('pointing')")
    expect(page.locator("#gossip")).to_have_css("opacity", "0")
    expect(page.locator(".controls .now")).to_have_css("opacity", "1")


def test_the_keyboard_goes_through_the_requests_and_back_to_live(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    page.emulate_media(reduced_motion="reduce")
    page.locator("#let-it-run").press("Space")
    run_for(page, beats=3)
    strip = page.get_by_role("slider", name="Recent requests")
    for key, operation in (("Home", "op1"), ("ArrowRight", "op2"), ("ArrowRight", "op3"), ("ArrowLeft", "op2")):
        strip.press(key)
        expect(page.locator("#inspector-summary")).to_have_text(operation)
    expect(strip).to_have_attribute("aria-valuetext", re.compile(r"Read at [\d.]+ ms: OK"))
    strip.press("Enter")
    expect(page.locator("#inspector-title")).to_be_focused()
    page.keyboard.press("Escape")
    expect(where(page)).to_have_text("Paused")
    expect(strip).to_be_focused()


def test_dragging_in_the_strip_goes_back_in_time(server: Server, open_page: Open) -> None:
    page = running(open_page, server)
    run_for(page, beats=4)
    # The strip moves until the picture has caught up with the pause.
    expect(where(page)).to_have_text("Paused")
    counts = titles(page)
    third_write = page.locator(".strip [data-operation=op5]").bounding_box()
    assert third_write
    page.mouse.move(third_write["x"] + 100, third_write["y"] + 30)
    page.mouse.down()
    page.mouse.move(third_write["x"], third_write["y"] + 30, steps=3)
    expect(where(page)).to_have_text("In the past")
    # The traffic began whenever the click arrived.
    invoked_us = page.evaluate("quorumscope.timeline.at('operation', 'op5', Infinity).invoked_us")
    assert moment(page) == pytest.approx(invoked_us, abs=150)
    assert titles(page) == counts
    page.mouse.move(900, third_write["y"] + 30)
    page.mouse.up()
    expect(where(page)).to_have_text("Paused")


def test_a_laptop_keeps_its_controls_and_requests_by_hand(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    widths = (1024, 1180, 1366)

    def controls() -> list[set[str]]:
        found = []
        for width in widths:
            resize(page, width, 650)
            found.append(set(page.evaluate(CONTROLS)))
        return found

    before = controls()
    assert all("restart-all" in ids for ids in before)
    page.click("#let-it-run")
    run_for(page, beats=1)
    assert controls() == [ids - {"scrub"} | {"fast-forward"} for ids in before]
    page.get_by_role("button", name="Read one as Ben").click()
    expect(page.locator(".headline")).to_contain_text("Ben")
    expect(page.locator(".headline")).not_to_contain_text("keeps")


def test_nothing_moves_on_a_phone(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, PHONE)
    settled(page)
    before = page.evaluate(BOXES)
    page.click("#let-it-run")
    expect(page.locator(".strip svg")).to_be_in_viewport(ratio=1)
    assert page.evaluate(BOXES) == before


def test_a_screen_reader_hears_each_situation_once(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox, ready=lambda page: page.wait_for_selector("#let-it-run:enabled"))
    page.evaluate(LISTEN)
    page.click("#let-it-run")
    run_for(page, beats=6)
    page.wait_for_function("heard.length > 0")
    toggle(page, "n3", "n4", "n5")
    run_for(page, beats=8)
    page.wait_for_function("heard.join().includes('Every request fails')", timeout=30_000)
    heard = " ".join(page.evaluate("heard"))
    assert [heard.count(words) for words in ("Ada keeps writing", "Every request fails")] == [1, 1]
    assert not re.search(r"apple|plum|mango|FAIL", heard)


def test_the_switch_stays_in_a_presentation(server: Server, open_page: Open) -> None:
    page = open_page(server.sandbox)
    page.keyboard.press("p")
    opacity = "part => getComputedStyle(part).opacity * getComputedStyle(part.closest('.controls')).opacity"
    expect(page.locator("#gossip")).to_have_css("opacity", "0")
    assert page.locator("#let-it-run").evaluate(opacity) == 1
