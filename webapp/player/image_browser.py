"""The process that drives a browser for webapp/player/images.py. It answers each line of JSON with another.

Playwright can't run next to Jupyter's event loop, so it gets its own process. That ends with its input, even if the
program that started it was killed.
"""

import json
import os
import shutil
import sys
from functools import partial
from pathlib import Path
from typing import Any

from playwright.sync_api import Browser, BrowserType, Error, Page, Route, sync_playwright

# Plotly uses the same name.
_VARIABLE = "BROWSER_PATH"
_PROGRAMS = (
    "chromium-headless-shell",
    "chromium",
    "chromium-browser",
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
)
# Playwright knows where each system installs these.
_CHANNELS = ("chrome", "msedge")
# No request leaves the browser: ``_serve`` answers them all.
_SITE = "https://quorumscope.invalid/"
_PAGE = """<!doctype html><html lang="en"><meta charset="utf-8">
<link rel="stylesheet" id="all-styles" href="css/standalone.css">"""
# Playwright passes one long text much faster than many small values.
_CALL = f"async ([name, text]) => (await import('{_SITE}js/player/image_page.js'))[name](JSON.parse(text))"
# Enough for the longest GIF on a slow computer.
_TIMEOUT_MS = 600_000
# Windows may have other types for these in its registry.
_TYPES = {".js": "text/javascript", ".css": "text/css", ".woff2": "font/woff2"}


def _launch(chromium: BrowserType) -> Browser:
    """Return the first browser that starts. If there's none, exit with advice."""
    # Without a graphics card, Chromium emulates one, which is slower than drawing without.
    launch = partial(chromium.launch, args=["--disable-gpu"], timeout=60_000)
    if chosen := os.environ.get(_VARIABLE):
        try:
            return launch(executable_path=shutil.which(chosen) or chosen)
        except Error:
            sys.exit(f"{_VARIABLE} is {chosen}, which doesn't start. Set it to Chrome, Edge, or Chromium, or unset it.")
    # The first is Playwright's own.
    choices: list[dict[str, Any]] = [{}]
    choices += [{"executable_path": path} for path in map(shutil.which, _PROGRAMS) if path]
    choices += [{"channel": channel} for channel in _CHANNELS]
    for choice in choices:
        try:
            return launch(**choice)
        except Error:
            continue
    sys.exit(
        f"Images need Chrome, Edge, or Chromium, but none starts. Install one, set {_VARIABLE} to its program, or run: "
        f"{sys.argv[1]} -m playwright install --with-deps --only-shell chromium"
    )


def _serve(bundles: Path, route: Route) -> None:
    file = bundles / route.request.url.removeprefix(_SITE)
    if route.request.url == _SITE:
        route.fulfill(body=_PAGE, content_type="text/html")
    elif file.is_relative_to(bundles) and file.is_file():
        route.fulfill(path=file, content_type=_TYPES.get(file.suffix))
    else:
        route.abort()


def _answer_requests(page: Page) -> None:
    """The first line has the folder of the bundles, and the texts. Each later one requests an image."""
    setup = json.loads(sys.stdin.readline())
    page.set_default_timeout(_TIMEOUT_MS)
    page.route("**/*", lambda route: _serve(Path(setup["bundles"]), route))
    page.goto(_SITE)
    page.evaluate(_CALL, ["setUp", json.dumps(setup["words"])])
    while request := sys.stdin.readline().strip():
        # Unlike evaluate, this has a time limit.
        image = page.wait_for_function(_CALL, arg=["drawImage", request])
        print(json.dumps(image.json_value()), flush=True)


def main() -> None:
    with sync_playwright() as playwright, _launch(playwright.chromium) as browser:
        try:
            _answer_requests(browser.new_page(locale="en-US"))
        except Error as error:
            sys.exit(f"The browser couldn't draw the image: {error.message.splitlines()[0]}")


if __name__ == "__main__":
    main()
