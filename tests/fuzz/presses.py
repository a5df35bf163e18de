"""Press a control, and say what that has changed on the page.

Only what the press has caused counts. The cluster is paused first. Then comes a rehearsal, with the same focus, hover,
and pointer, but the page doesn't get the click. Whatever changes then, or through an older timer, changes anyway.
"""

from pathlib import Path
from typing import NamedTuple

from playwright.sync_api import ElementHandle, Page

# An init script, because it has to see every timer.
SCRIPT = Path(__file__).with_suffix(".js").read_text(encoding="utf-8")
# The types of controls that take keys instead of a click.
FIELDS = ("select-one", "range", "number", "text")


class Place(NamedTuple):
    """The controls within ``scope``, once these buttons and rows are expanded, and a thing is selected.

    A thing is its kind and its ID. A message needs no ID.
    """

    scope: str
    opens: tuple[str, ...] = ()
    thing: tuple[str, ...] | None = None


def controls_in(page: Page, place: Place) -> list[str]:
    names: list[str] = page.evaluate("place => presses.list(place)", place._asdict())
    assert names, f"{place} has no controls"
    return names


def effect_of(page: Page, place: Place, name: str) -> str | None:
    """Press a control, and return some things that it has changed. It has no effect if it's gone or covered."""
    found = page.evaluate_handle("wanted => presses.find(...wanted)", [place._asdict(), name])
    control = found.as_element()
    return _rehearse_and_press(page, control) if control else None


def effect_of_a_dead_button(page: Page) -> str | None:
    """Plant a button without a handler, and press it. If that seems to have an effect, any control would pass."""
    button = page.evaluate_handle("presses.plant()")
    effect = effect_of(page, Place("#planted"), "button dead")
    assert button.evaluate("button => button.clicks") == 1, "the planted button wasn't pressed"
    button.evaluate("button => button.parentElement.remove()")
    return effect


def _rehearse_and_press(page: Page, control: ElementHandle) -> str | None:
    kind = control.evaluate("control => control.type")
    point = control.evaluate("control => presses.beginRehearsal(control)")
    if point and kind not in FIELDS:
        _click(page, point)
    page.evaluate("presses.endRehearsal()")
    if not point:
        return None

    match kind:
        case "select-one":
            control.select_option(index=control.evaluate("({ selectedIndex, length }) => (selectedIndex + 1) % length"))
        case "range":
            control.press("End" if control.evaluate("({ value, min }) => value === min") else "Home")
        case "number" | "text":
            control.press("ArrowUp" if kind == "number" else "7")
            page.keyboard.press("Enter")
        case _:
            _click(page, point)
    effect: str | None = page.evaluate("presses.effect()")
    return effect


def _click(page: Page, point: list[float]) -> None:
    page.mouse.click(*point)
    page.mouse.move(0, 0)
