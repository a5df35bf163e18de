"""Work a worksheet in a browser, with a mouse, a finger, or the keyboard."""

from collections.abc import Iterator, Sequence

from playwright.sync_api import Locator, Page, expect

from engine.worksheets.problem import Problem
from engine.worksheets.worksheet import WorksheetView, work
from tests.support.browser.gestures import Finger, InputDevice, Keys


def figure(page: Page) -> Locator:
    return page.locator("figure.worksheet:visible")


def judged(page: Page, taps: str | None = None) -> None:
    """Wait until the worksheet on screen has an answer, or the one to these taps."""
    expect(figure(page)).to_have_attribute("aria-busy", "false")
    if taps is not None:
        page.wait_for_selector(f"figure.worksheet:visible > [data-position$=' {taps}']")


def target(page: Page, name: str) -> Locator:
    return page.locator(f":is(.worksheet, .worksheet-buttons) [data-target='{name}']:not([aria-hidden]):visible")


def tap(page: Page, device: InputDevice, text: str) -> None:
    """Make a tap such as ``n2`` or ``1-17``, and wait for its answer."""
    name, _, position = text.partition("-")
    element = target(page, name)
    if isinstance(device, Keys):
        device.go_to(element)
        _press_toward(page, element, int(position)) if position else _answered(page, "Enter")
        return
    before = _position(page)
    if position:
        _touch_bar(element, device, int(position))
    elif isinstance(device, Finger) and not element.evaluate("(button) => button.closest('.worksheet-buttons')"):
        element.tap()
    else:
        device.press(element)
    _wait_for_other(page, before)


def _position(page: Page) -> str | None:
    return figure(page).locator("[data-position]").get_attribute("data-position")


def _wait_for_other(page: Page, position: str | None) -> None:
    expect(figure(page).locator("[data-position]")).not_to_have_attribute("data-position", position or "")
    judged(page)


def _answered(page: Page, key: str) -> None:
    before = _position(page)
    page.keyboard.press(key)
    _wait_for_other(page, before)


def _press_toward(page: Page, bar: Locator, position: int) -> None:
    """Move a point with the arrow keys. On the way, it may solve the problem."""
    if bar.get_attribute("data-has-point") is None:
        _answered(page, "Enter")
    while (
        bar.get_attribute("aria-disabled") == "false"
        and (now := int(bar.get_attribute("aria-valuenow") or 0)) != position
    ):
        _answered(page, "ArrowRight" if now < position else "ArrowLeft")


def _touch_bar(bar: Locator, device: InputDevice, position: int) -> None:
    start = int(bar.get_attribute("aria-valuemin") or 0) - 1
    end = int(bar.get_attribute("aria-valuemax") or 0) + 1
    box = bar.bounding_box()
    assert box
    # Playwright counts from the inside of the border.
    x = box["width"] * (position - start) / (end - start) - 2
    (bar.tap if isinstance(device, Finger) else bar.click)(position={"x": x, "y": box["height"] / 2})


def steps_to_solution(
    page: Page, device: InputDevice, problems: Sequence[Problem], *, is_example: bool = False, is_check: bool = False
) -> Iterator[WorksheetView]:
    """Solve the worksheet on screen from where it is, and yield what it shows before each tap."""
    judged(page)
    while True:
        _, taps = (_position(page) or "").split(" ")
        view = work(problems, taps, is_check=is_check)
        if view.state == "solved":
            return
        yield view
        if view.state == "next":
            tap(page, device, "next")
        elif is_example:
            tap(page, device, "help")
        else:
            # A check doesn't say what's next. There, a history also needs Done.
            done = work(problems[view.place : view.place + 1], view.taps.rpartition("next")[2].lstrip("."))
            tap(page, device, done.next_tap or "finish")


def solve(
    page: Page, device: InputDevice, problems: Sequence[Problem], *, is_example: bool = False, is_check: bool = False
) -> None:
    for _ in steps_to_solution(page, device, problems, is_example=is_example, is_check=is_check):
        pass
