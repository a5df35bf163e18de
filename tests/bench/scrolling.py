"""Does a page with five embedded clusters scroll smoothly, without a server? (``make bench-scrolling``)"""

import argparse
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from playwright.sync_api import Page, sync_playwright

from tests.browser import chromium
from tests.browser.conftest import DESKTOP
from tests.browser.course_page import FIVE_CLUSTERS, TEXT, course_page, scroll_to
from tests.server import CONSOLE
from tests.static_host import StaticHost

# At 60 frames a second, a longer gap means that a frame was dropped.
LATE_MS = 25
LATE_SHARE_MAX = 0.05

SCROLL = """async (lasts_ms) => {
  const frame = () => new Promise(requestAnimationFrame);
  const times = [await frame()];
  for (let part = 0; part < 1; part = (times.at(-1) - times[0]) / lasts_ms) {
    scrollTo(0, part * (document.documentElement.scrollHeight - innerHeight));
    times.push(await frame());
  }
  return times.slice(1).map((ms, place) => ms - times[place]);
}"""


def scrolls_smoothly(page: Page, title: str, seconds: float) -> bool:
    """Scroll from the top to the bottom, and print the times between frames."""
    gaps = page.evaluate(SCROLL, seconds * 1000)
    late = sum(gap > LATE_MS for gap in gaps) / len(gaps)
    print(f"{title:22} median {statistics.median(gaps):.1f} ms, longest {max(gaps):.0f} ms, late frames {late:.1%}")
    return late <= LATE_SHARE_MAX


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=10, help="how long one scroll through the page takes")
    seconds = parser.parse_args().seconds
    program = chromium.find()
    passed = []
    with tempfile.TemporaryDirectory() as folder, sync_playwright() as playwright:
        subprocess.run([CONSOLE, "build-site", folder], check=True, stdout=subprocess.DEVNULL)
        browser = playwright.chromium.launch(executable_path=program, args=chromium.FLAGS)
        with StaticHost(Path(folder)) as host, course_page(host.address, TEXT + FIVE_CLUSTERS) as address:
            page = browser.new_page(viewport=DESKTOP)
            page.set_content(TEXT * 3)
            scrolls_smoothly(page, "only text", seconds)
            page.goto(address)
            passed.append(scrolls_smoothly(page, "while clusters load", seconds))
            for place in range(5):
                scroll_to(page, place)
            passed.append(scrolls_smoothly(page, "while clusters play", seconds))
            engines = len(page.workers)
    print(f"engines: {engines}")
    if engines != 1 or not all(passed):
        sys.exit(f"Expected one engine, and at most {LATE_SHARE_MAX:.0%} late frames.")


if __name__ == "__main__":
    main()
