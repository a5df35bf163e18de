"""Measure how soon a page answers its first click on a phone's network, with an empty cache.

A proxy limits the bandwidth, and delays everything, also the start of a connection and WebSockets. It has no losses
and no slow start. ``--site`` measures a folder from ``quorumscope build-site``, and ``--address`` a running server.

With ``--site`` and ``--baseline``, it compares two such folders instead: how soon the first lesson's cluster answers
after ten seconds on the course's page, and then the second lesson's. The times count from the start of the navigation.
"""

import argparse
import asyncio
import statistics
import tempfile
import threading
import time
from contextlib import ExitStack, suppress
from pathlib import Path
from urllib.parse import urljoin, urlsplit

from playwright.sync_api import Browser, BrowserType, ViewportSize, sync_playwright

from tests.support.server import UNLIMITED, Server
from tests.support.static_host import StaticHost, gzipped
from tools.chromium import launch, options

BITS_PER_S = 9_000_000
ROUND_TRIP_S = 0.170

# For each page: what to click as soon as it's there, and a test of whether that has worked.
PAGES = {
    **dict.fromkeys(("", "es", "zh-Hans"), ("[data-figure=opening] [data-move]", "has('g.node[data-status=down]')")),
    "sandbox": ("[data-do=write]", "has('g.message')"),
    "lessons/read-by-majority": ("#lesson-next", "quorumscope.joined && has('[data-switch]:enabled')"),
}
# For a comparison, both sites must have these lessons.
LESSONS = {"first": "lessons/one-leader/", "second": "lessons/five-masters/"}
COURSE_MS = 10_000
# Much less than any lesson takes.
LESSON_MS = 3000
GIVE_UP_MS = 90_000
PHONE: ViewportSize = {"width": 390, "height": 664}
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


def _write_if_open(writer: asyncio.StreamWriter, data: bytes) -> None:
    if not writer.is_closing():
        writer.write(data)


class SlowNetwork:
    """A proxy for a port on this computer. All of its connections share the bandwidth."""

    def __init__(self, port: int) -> None:
        self._target = port
        self._free_s = 0.0
        self.received = 0
        loop = asyncio.new_event_loop()
        threading.Thread(target=loop.run_forever, daemon=True).start()
        server = asyncio.run_coroutine_threadsafe(asyncio.start_server(self._connect, "127.0.0.1", 0), loop).result()
        self.port: int = server.sockets[0].getsockname()[1]

    async def _connect(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await asyncio.sleep(ROUND_TRIP_S)
        with suppress(OSError):
            answers, requests = await asyncio.open_connection("127.0.0.1", self._target)
            await asyncio.gather(self._pass(reader, requests, False), self._pass(answers, writer, True))

    async def _pass(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, is_download: bool) -> None:
        loop = asyncio.get_running_loop()
        while (data := await reader.read(4096)) and not writer.is_closing():
            if is_download:
                self.received += len(data)
                self._free_s = max(self._free_s, time.monotonic() - 0.002) + 8 * len(data) / BITS_PER_S
                await asyncio.sleep(self._free_s - time.monotonic())
            loop.call_later(ROUND_TRIP_S / 2, _write_if_open, writer, data)
        loop.call_later(ROUND_TRIP_S / 2, writer.close)


def visit(browser: Browser, network: SlowNetwork, url: str, watch: str) -> dict[str, float]:
    """Return the times of the first picture, the click, and its effect in ms, and the requests and kB loaded."""
    with browser.new_context(viewport=PHONE) as context:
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


def take_two_lessons(chromium: BrowserType, program: str | None, site: Path) -> dict[str, dict[str, float]]:
    """Return, for the course's page and each lesson, the ms of the wait and of the browser's CPU, and the kB loaded."""
    # A private window would keep its cache in memory, which is faster than a visitor's.
    with (
        StaticHost(site, bits_per_s=1000 * BITS_PER_S) as host,
        tempfile.TemporaryDirectory() as profile,
        chromium.launch_persistent_context(profile, viewport=PHONE, **options(program)) as context,
    ):
        # The proxy is the only way to the host, so workers use it, too.
        network = SlowNetwork(host.server_port)
        address = host.address.replace(str(host.server_port), str(network.port))
        page = context.pages[0]
        assert context.browser
        devtools = context.browser.new_browser_cdp_session()

        def cpu_ms() -> float:
            processes = devtools.send("SystemInfo.getProcessInfo")["processInfo"]
            return 1000 * sum(process["cpuTime"] for process in processes)

        page.add_init_script(_WATCH % ("#lesson-next", "quorumscope.joined"))
        costs = {}
        for name, path in ({"course": "course/"} | LESSONS).items():
            cpu_before_ms, received_before = cpu_ms(), network.received
            page.goto(address + path, wait_until="commit")
            end = (
                f"performance.now() > {COURSE_MS} && performance.now()" if name == "course" else "window.times?.effect"
            )
            while not (wait_ms := page.evaluate(end)):
                assert page.evaluate("performance.now()") < GIVE_UP_MS, f"{site}/{path} doesn't answer"
                page.wait_for_timeout(100)
            costs[name] = {
                "wait": wait_ms,
                "cpu": cpu_ms() - cpu_before_ms,
                "kB": (network.received - received_before) / 1000,
            }
            if name == "first":
                page.wait_for_timeout(LESSON_MS)
        return costs


def compare(site: Path, baseline: Path, count: int) -> None:
    """Visit both sites in turns, and print the medians and their ratios."""
    # A real host has compressed its files in advance.
    for folder in (site, baseline):
        for file in (*folder.glob("python/*/*"), *folder.glob("static/*/js/*/*")):
            gzipped(file)
    with sync_playwright() as playwright:
        browser, program = launch(playwright.chromium)
        browser.close()
        runs = [[take_two_lessons(playwright.chromium, program, one) for one in (baseline, site)] for _ in range(count)]
    for name in ("course", *LESSONS):
        old, new = (
            {cost: statistics.median(visit[name][cost] for visit in visits) for cost in ("wait", "cpu", "kB")}
            for visits in zip(*runs, strict=True)
        )
        for label, costs in (("baseline", old), ("site", new)):
            print(f"{name}, {label}: {costs['wait']:.0f} ms, {costs['cpu']:.0f} ms of CPU, {costs['kB']:.0f} kB")
        if name in LESSONS:
            speedup, cpu_ratio = old["wait"] / new["wait"], old["cpu"] / new["cpu"]
            print(f"The {name} lesson answers {speedup:.1f} times as soon. The ratio of CPU times is {cpu_ratio:.1f}.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--site", type=Path)
    parser.add_argument("--baseline", type=Path, help="another site's folder, to compare --site with")
    parser.add_argument("--address")
    parser.add_argument("--short", action="store_true", help="only check that the benchmark works")
    args = parser.parse_args()
    count = 1 if args.short else 5
    if args.baseline:
        compare(args.site or parser.error("--baseline needs --site"), args.baseline, count)
        return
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
            url = urljoin(address.replace(str(port), str(network.port)), f"{path}/" if path and args.site else path)
            runs = [visit(browser, network, url, _WATCH % watch) for _ in range(count)]
            median = {name: round(statistics.median(run[name] for run in runs)) for name in runs[0]}
            print(
                f"/{path}: picture after {median['picture']} ms, click after {median['click']} ms,",
                f"its effect after {median['effect']} ms; {median['requests']} requests, {median['kB']} kB",
            )


if __name__ == "__main__":
    main()
