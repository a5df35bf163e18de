"""Press every control of a page, and find those that change nothing that can be seen."""

from collections.abc import Callable, Iterable
from pathlib import Path
from typing import NamedTuple

from playwright.sync_api import ElementHandle, Page

SCRIPT = Path(__file__).with_suffix(".js").read_text(encoding="utf-8")


class Place(NamedTuple):
    """The controls within ``scope``, once these buttons and rows are expanded, and a thing is selected.

    A thing is its kind and its ID. A message needs no ID.
    """

    scope: str
    opens: tuple[str, ...] = ()
    thing: tuple[str, ...] | None = None


def press_all(page: Page, places: Iterable[Place], prepare: Callable[[], object]) -> dict[str, str | None]:
    """Return for each control some things that it has changed, or None if it has changed nothing.

    ``prepare`` brings the cluster into its first state. It's called for each place, and before a second try, because an
    earlier press may have taken a control away, or done its job.
    """
    page.evaluate(SCRIPT)
    effects: dict[str, str | None] = {}
    for place in places:
        prepare()
        names = page.evaluate("place => presses.list(place)", place._asdict())
        assert names, f"{place} has no controls"
        for name in names:
            label = f"{name} of a {place.thing[0]}" if place.thing else name
            if label in effects:
                continue
            effect = _try(page, place, name)
            if effect is None:
                prepare()
                effect = _try(page, place, name, is_new_run=True)
            effects[label] = effect
            print(f"{label}: {effect}")
    return effects


def _try(page: Page, place: Place, name: str, *, is_new_run: bool = False) -> str | None:
    """Press a control, and return its effect. It has none if it's gone or covered."""
    found = page.evaluate_handle("wanted => presses.find(...wanted)", [place._asdict(), name, is_new_run])
    control = found.as_element()
    point = control and control.evaluate("control => presses.remember(control)")
    return _press(page, control, point) if control and point else None


def _press(page: Page, control: ElementHandle, point: list[float]) -> str | None:
    match kind := control.evaluate("control => control.type"):
        case "select-one":
            control.select_option(index=control.evaluate("({ selectedIndex, length }) => (selectedIndex + 1) % length"))
        case "range":
            control.press("End" if control.evaluate("({ value, min }) => value === min") else "Home")
        case "number" | "text":
            control.press("ArrowUp" if kind == "number" else "7")
            page.keyboard.press("Enter")
        case _:
            page.mouse.click(*point)
            # What the pointer alone changes isn't an effect.
            page.mouse.move(0, 0)
    effect: str | None = page.evaluate("presses.changes()")
    return effect
