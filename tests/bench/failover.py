"""Print what a learner costs on the server and in the browser, and the gap after a drop."""

import argparse
import asyncio
import statistics
import tempfile
from itertools import cycle, islice
from pathlib import Path

import psutil
from playwright.sync_api import Page, sync_playwright

from tests.bench import learners
from tests.bench.measuring import serving
from tests.browser.chromium import launch
from tests.browser.conftest import live
from tests.browser.test_failover import SOCKET, back, build_runtime, stand_by
from tests.cable import Cable
from tests.server import Server
from webapp.lessons.library import built_in

ANSWER_S = """async () => {
  const began_ms = performance.now();
  if (!(await quorumscope.actions.read("A", "x")).accepted) throw new Error("refused");
  return (performance.now() - began_ms) / 1000;
}"""
LOADED_MB = "performance.getEntries().reduce((sum, { transferSize = 0 }) => sum + transferSize, 0) / 1e6"


def memory_mb() -> float:
    tabs = [child for child in psutil.Process().children(True) if "--type=renderer" in " ".join(child.cmdline())]
    return sum(tab.memory_full_info().uss for tab in tabs) / 1e6


def visit(page: Page, server: Server, is_silent: bool) -> dict[str, float]:
    """Lose the connection twice. Click at the worst moments: when it drops, and when it returns."""
    page.add_init_script("performance.setResourceTimingBufferSize(1000)")
    with Cable(server) as cable:
        how, drop, restore = (
            ("silent cut", cable.cut, cable.restore) if is_silent else ("SIGKILL", server.kill, server.start)
        )
        page.goto(cable.sandbox)
        live(page)
        page_s, page_mb = page.evaluate(f"[performance.now() / 1000, {LOADED_MB}]")
        stand_by(page)
        figures = {"s until the page is live": page_s, "MB for the page": page_mb}
        figures["MB in the background"] = page.evaluate(LOADED_MB) - page_mb
        before_mb = memory_mb()
        for state in ("not started", "running"):
            drop()
            figures[f"s for a click at a {how}, Python {state}"] = page.evaluate(ANSWER_S)
            figures.setdefault("MB of memory for Python", memory_mb() - before_mb)
            figures["s for a click offline"] = page.evaluate(ANSWER_S)
            page.evaluate(f"void {SOCKET}.server.once('connect', () => (window.returned = ({ANSWER_S})()))")
            restore()
            back(page)
            figures["s for a click at the return"] = page.evaluate("returned")
            page.evaluate(f"{SOCKET}.engine.start().ready")
        return figures


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--rounds", type=int, default=3)
    options.add_argument("--learners", type=int, default=100)
    options.add_argument("--seconds", type=float, default=60)
    asked = options.parse_args()
    figures: dict[str, list[float]] = {}
    with tempfile.TemporaryDirectory() as name:
        data = Path(name)
        with Server(data, **build_runtime(data / "runtime")) as server, sync_playwright() as playwright:
            for is_silent in [False, True] * asked.rounds:
                with launch(playwright.chromium)[0] as browser:
                    for what, value in visit(browser.new_page(), server, is_silent).items():
                        figures.setdefault(what, []).append(value)
        for what, values in figures.items():
            print(f"{statistics.median(values):7.2f} {what}")
        with serving(data) as server:
            asyncio.run(learners.measure(server, list(islice(cycle(built_in()), asked.learners)), asked.seconds))


if __name__ == "__main__":
    main()
