"""Measure how soon a page answers its first click on a phone's network, with an empty cache.

A proxy limits the bandwidth, and delays everything, also the start of a connection and WebSockets. It has no losses
and no slow start. ``--site`` measures a folder from ``quorumscope build-site``, and ``--address`` a running server.
"""

import argparse
import asyncio
import statistics
import tempfile
import threading
import time
from contextlib import ExitStack, suppress
from pathlib import Path
from urllib.parse import urlsplit

from playwright.sync_api import Browser, sync_playwright

from tests.support.server import UNLIMITED, Server
from tests.support.static_host import StaticHost
from tools.chromium import launch

BITS_PER_S = 9_000_000
ROUND_TRIP_S = 0.170

# For each page: what to click as soon as it's there, and a test of whether that has worked.
PAGES = {
    **dict.fromkeys(("", "es", "zh-Hans"), ("[data-figure=opening] [data-move]", "has('g.node[data-status=down]')")),
    "sandbox": ("[data-do=write]", "has('g.message')"),
    "lessons/read-by-majority": ("#lesson-next", "quorumscope.joined && has('[data-switch]:enabled')"),
}
_WATCH = """{
  const has = (selector) => document.querySelector(selector);
  const times = {};
  const look = () => {
    if (has("g.node")) times.picture ??= performance.now();
    const button = times.picture && !times.click && has(%r);
    if (button && !button.disabled) {
      times.click = performance.now();
      button.click();
    }
    if (times.click && %s) window.times = { ...times, effect: performance.now() };
    else setTimeout(look, 5);
  };
  look();
}"""


class SlowNetwork:
    """A proxy for a port on this computer. All of its connections share the bandwidth."""

    def __init__(self, port: int) -> None:
        self._target = port
        self._free_s = 0.0
        self.received = 0
        loop = asyncio.new_event_loop()
        server = loop.run_until_complete(asyncio.start_server(self._connect, "127.0.0.1", 0))
        self.port: int = server.sockets[0].getsockname()[1]
        threading.Thread(target=loop.run_forever, daemon=True).start()

    async def _connect(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await asyncio.sleep(ROUND_TRIP_S)
        with suppress(OSError):
            answers, requests = await asyncio.open_connection("127.0.0.1", self._target)
            await asyncio.gather(self._pass(reader, requests, False), self._pass(answers, writer, True))

    async def _pass(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, is_download: bool) -> None:
        loop = asyncio.get_running_loop()
        while data := await reader.read(4096):
            if is_download:
                self.received += len(data)
                self._free_s = max(self._free_s, time.monotonic() - 0.002) + 8 * len(data) / BITS_PER_S
                await asyncio.sleep(self._free_s - time.monotonic())
            loop.call_later(ROUND_TRIP_S / 2, writer.write, data)
        loop.call_later(ROUND_TRIP_S / 2, writer.close)


def visit(browser: Browser, network: SlowNetwork, url: str, watch: str) -> dict[str, float]:
    """Return the times of the first picture, the click, and its effect in ms, and the requests and kB loaded."""
    with browser.new_context(viewport={"width": 390, "height": 664}) as context:
        page, requests, before = context.new_page(), [], network.received
        page.on("request", lambda request: requests.append(request.url))
        page.add_init_script(watch)
        page.goto(url, wait_until="commit")
        while not (times := page.evaluate("window.times")):
            page.wait_for_timeout(500)
        page.wait_for_timeout(1000)
        return {
            **times,
            "requests": sum("/python/" not in url for url in requests),
            "kB": (network.received - before) / 1000,
        }


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--site", type=Path)
    options.add_argument("--address")
    options.add_argument("--short", action="store_true", help="only check that the benchmark works")
    args = options.parse_args()
    with ExitStack() as stack:
        if args.site:
            address = stack.enter_context(StaticHost(args.site, bits_per_s=1000 * BITS_PER_S)).address
        else:
            data = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            address = args.address or stack.enter_context(Server(data, **UNLIMITED)).address
        port = urlsplit(address).port
        network = SlowNetwork(port)
        browser, _ = launch(stack.enter_context(sync_playwright()).chromium)
        for path, watch in PAGES.items():
            url = address.replace(str(port), str(network.port)) + (f"{path}/" if path and args.site else path)
            runs = [visit(browser, network, url, _WATCH % watch) for _ in range(1 if args.short else 5)]
            median = {name: round(statistics.median(run[name] for run in runs)) for name in runs[0]}
            print(
                f"/{path}: picture after {median['picture']} ms, click after {median['click']} ms,",
                f"its effect after {median['effect']} ms; {median['requests']} requests, {median['kB']} kB",
            )


if __name__ == "__main__":
    main()
