"""Draw recorded runs on a page's stage, and measure them with stage_geometry.js."""

import re
from collections import Counter
from typing import Any

import msgspec
from playwright.sync_api import Page

from tests.support import ROOT
from tests.support.browser.sandbox import resize

_SCRIPT = (ROOT / "tests" / "support" / "browser" / "stage_geometry.js").read_text().replace("export ", "")
SCREENS = [(1366, 650), (820, 1100), (844, 390), (360, 640)]


def hand_over(page: Page, runs: dict[str, dict[str, Any]]) -> None:
    """Give the page ``runs``, each with its ``changes`` and ``moments``, and ``flawsOf`` and ``flightsOf``."""
    # A site without a server has these modules only in a bundle.
    page.route(
        re.compile(r"/js/(model|lib)/\w+\.js$"),
        lambda route: route.fulfill(path=ROOT / "static" / "js" / route.request.url.rpartition("/js/")[2]),
    )
    page.evaluate("text => { window.runs = JSON.parse(text); }", msgspec.json.encode(runs).decode())
    page.evaluate(f"() => {{ {_SCRIPT}; Object.assign(window, {{ flawsOf, flightsOf }}); }}")


def check_geometry(page: Page, runs: dict[str, dict[str, Any]], screens: list[tuple[int, int]] = SCREENS) -> Counter:
    """Check that no path touches a node, a card, or a label, that labels fit, and that areas cover just their nodes.

    Returns how many ``paths``, ``labels``, ``messages``, and ``labeled`` messages there were.
    """
    hand_over(page, runs)
    flaws, counts = [], Counter[str]()
    for width, height in screens:
        resize(page, width, height)
        for name in runs:
            found = page.evaluate("name => flawsOf(runs[name])", name)
            flaws += [f"{name} at {width} px, {flaw}" for flaw in found.pop("flaws")]
            counts.update(found)
    assert min(counts["paths"], counts["labels"]) >= len(screens) * sum(len(run["moments"]) for run in runs.values())
    assert not flaws, "\n".join(flaws[:40])
    return counts
