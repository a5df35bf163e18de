"""Find faults in the layout of a page with a cluster, in windows of the sizes that people have.

    python -m tests.support.browser.layout /es/lessons/deletes --sizes 360x640 --pictures dist/layout

A lesson is measured at each of its steps. Tasks are skipped, and predictions get their first choice.

    tiny     text that is drawn smaller than 11 px
    cut      text that its box or the window's side cuts off
    overlap  two texts on top of each other in the cluster or its caption
    hidden   text in the cluster that a shape or a button covers
    cluster  a node or client that is off the screen or covered
    control  the same for the first task, its control, a choice, a goal, or the frame's buttons
    target   a control under 24 px, or a main one under 40: actions, choices, play, and the clients' buttons
    scroll   a frame that doesn't fit its window

In the two smallest windows, the page may scroll, so only the size of the text counts.
"""

import argparse
import re
import sys
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from playwright.sync_api import CDPSession, Page, ViewportSize, sync_playwright

from tests.support.browser import virtual_time
from tests.support.browser.waiting import poll_without_eval
from tests.support.server import UNLIMITED, Server
from tools import chromium

WINDOWS = ("1920x970", "1366x650", "820x1100", "844x390", "390x664", "360x640")
# A small phone, and a laptop at 200% zoom.
SCROLLING_WINDOWS = ("375x553", "683x325")

_SCRIPT = Path(__file__).with_suffix(".js").read_text().replace("export ", "")

# A step that tells a result only appears once the run has got there.
_HAS_ARRIVED = """name => {
  const { joined, run } = quorumscope;
  const isHidden = document.querySelector(`.step[data-step="${name}"]`).hidden;
  const isLoading = run.waiting || document.querySelector(".worksheet[aria-busy=true]");
  return !isHidden && !isLoading && (!joined || run.room === joined.room);
}"""

_NEXT_STEP = """() => {
  document.querySelector(".step:not([hidden]) .choice input")?.click();
  document.querySelector("#lesson-next").click();
  if (document.querySelector(".step[data-tests-reason]:not([hidden])")) document.querySelector("#lesson-skip").click();
}"""


def window(size: str) -> ViewportSize:
    """Return the viewport for a size such as "360x640"."""
    width, height = map(int, size.split("x"))
    return {"width": width, "height": height}


def _call(page: Page, function: str, *arguments: object) -> Any:
    return page.evaluate(f"(given) => {{ {_SCRIPT}; return {function}(...given); }}", list(arguments))


def faults_of(page: Page, within: str | None = None) -> dict[str, list[str]]:
    """Return what breaks each rule in the page's current window. Rules that hold are left out.

    Args:
        within: The selector of the part to measure, which is scrolled into view first. The default is an open
            dialog, or else the page's content.

    Raises:
        playwright.sync_api.Error: That part shows no cluster.
    """
    return {rule: found for rule, found in _call(page, "measure", within).items() if found}


@dataclass
class Survey:
    """Measures pages in several windows, and collects a line for each fault."""

    sizes: Sequence[str] = (*WINDOWS, *SCROLLING_WINDOWS)
    # A folder for a screenshot of each view.
    pictures: Path | None = None
    faults: list[str] = field(default_factory=list)
    views: int = 0
    views_in_flight: int = 0
    _sessions: dict[Page, CDPSession] = field(default_factory=dict)

    def measure(self, page: Page, name: str, within: str | None = None) -> None:
        """Measure the moment on screen in each window. Afterward, the page has its own size again."""
        own_size = page.viewport_size
        for size in self.sizes:
            self._resize(page, window(size))
            for rule, found in faults_of(page, within).items():
                if rule == "tiny" or size not in SCROLLING_WINDOWS:
                    self.faults.append(f"{size} {name} {rule} ({len(found)}): {'; '.join(found[:3])}")
            if self.pictures:
                stem = re.sub(r"\W+", "-", f"{name} {size}").strip("-")
                page.screenshot(path=self.pictures / f"{stem}.png")
        self.views += len(self.sizes)
        if page.locator(f"{within or ''} .stage .message").count():
            self.views_in_flight += len(self.sizes)
        if own_size:
            self._resize(page, own_size)

    def _resize(self, page: Page, size: ViewportSize) -> None:
        if self.pictures:
            page.set_viewport_size(size)
            return
        # Without screenshots, the browser's own window needn't follow, which saves a third of the time.
        if page not in self._sessions:
            self._sessions[page] = page.context.new_cdp_session(page)
        metrics = {**size, "deviceScaleFactor": 1, "mobile": False, "dontSetVisibleSize": True}
        self._sessions[page].send("Emulation.setDeviceMetricsOverride", metrics)

    def measure_in_flight(
        self, page: Page, name: str, within: str | None = None, *, count: int = 2, from_us: float = 0
    ) -> None:
        """Measure up to ``count`` moments since ``from_us`` that have messages in flight, and go back to live."""
        for at_us in _call(page, "momentsInFlight", within, count, from_us):
            before_us = _call(page, "seek", within, at_us)
            self.measure(page, f"{name}@{at_us}us", within)
            _call(page, "seek", within, before_us)


def lesson_steps(page: Page) -> Iterator[str]:
    """Go through the open lesson, and yield the ID of each step once it's at rest."""
    for place, name in enumerate(page.eval_on_selector_all(".step", "steps => steps.map(step => step.dataset.step)")):
        if place:
            page.evaluate(_NEXT_STEP)
        page.wait_for_function(_HAS_ARRIVED, arg=name, timeout=90_000)
        virtual_time.run_until_quiet(page)
        yield name


def _survey_path(page: Page, path: str, survey: Survey, options: argparse.Namespace) -> None:
    for selector in options.click:
        page.locator(selector).first.click()
    if options.within:
        page.locator(options.within).first.scroll_into_view_if_needed()
    page.wait_for_selector(f"{options.within or ''} .stage svg text", state="attached")
    page.wait_for_timeout(options.wait * 1000)
    from_us = 0
    for step in lesson_steps(page) if page.locator("#lesson-next").count() else [""]:
        if not options.steps or step in options.steps:
            survey.measure(page, f"{path}#{step}", options.within)
            if options.flight:
                survey.measure_in_flight(page, f"{path}#{step}", options.within, count=options.flight, from_us=from_us)
        if options.steps and step == options.steps[-1]:
            break
        from_us = page.evaluate("window.quorumscope?.playhead.present() ?? 0")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("paths", nargs="+", metavar="PATH")
    parser.add_argument("--sizes", nargs="+", default=["1366x650", "360x640"], help="'all' for all eight")
    parser.add_argument("--steps", nargs="+", default=[], help="only these steps of a lesson, in their order")
    parser.add_argument("--click", nargs="+", default=[], metavar="SELECTOR", help="what to click first")
    parser.add_argument("--wait", type=float, default=0, metavar="SECONDS", help="how long to let the page run first")
    parser.add_argument("--within", metavar="SELECTOR", help="the part to measure, such as a figure")
    parser.add_argument("--flight", type=int, default=0, metavar="COUNT", help="how many moments with messages to add")
    parser.add_argument("--pictures", type=Path, help="a folder for a screenshot of each view")
    parser.add_argument("--dark", action="store_true")
    options = parser.parse_args()
    survey = Survey(pictures=options.pictures)
    if options.sizes != ["all"]:
        survey.sizes = options.sizes
    poll_without_eval()
    with tempfile.TemporaryDirectory() as data, Server(Path(data), **UNLIMITED) as server, sync_playwright() as driver:
        browser, _ = chromium.launch(driver.chromium)
        page = browser.new_page(viewport=window(survey.sizes[0]), color_scheme="dark" if options.dark else "light")
        page.add_init_script(virtual_time.INSTALL)
        page.on("pageerror", lambda error: print(error.stack or error))
        try:
            for path in options.paths:
                page.goto(server.address + path.lstrip("/"))
                _survey_path(page, path, survey, options)
        finally:
            print(*survey.faults, f"{len(survey.faults)} faults in {survey.views} views", sep="\n")
    return int(bool(survey.faults))


if __name__ == "__main__":
    sys.exit(main())
