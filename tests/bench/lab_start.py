"""Measure the CPU time of all of a browser's processes until the lab's first verdict: on a first visit, and on reload.

With ``--baseline``, it takes turns with another installation, and prints the median of the pairs' ratios. That
installation's lab must have been built.
"""

import argparse
import statistics
import tempfile
from contextlib import ExitStack
from pathlib import Path

import psutil
from playwright.sync_api import BrowserType, sync_playwright

from tests.bench.measuring import cpu_s
from tests.support.server import CONSOLE, UNLIMITED, Server
from tools.chromium import launch, options
from webapp.static_site.runtime import save_lab

VISITS = ("first visit", "reload")
# A learner reads the verdict before reloading. By then, the browser has finished its work in the background.
READING_MS = 3000
GIVE_UP_MS = 120_000
# Playwright's own clicking and waiting would cost the browser more.
_BREAK_IT = """new Promise((resolve, reject) => {
  let button;
  setInterval(() => {
    if (document.querySelector(".chart")) resolve();
    if (button || !document.querySelector("#code").shadowRoot?.querySelector(".cm-content")) return;
    button = document.querySelector("#break:enabled");
    button?.click();
  }, 50);
  setTimeout(() => reject(new Error("there's no verdict")), %d);
})"""


def family_cpu_s(parent: psutil.Process) -> float:
    """Return the CPU time of a process and its descendants. Those that have ended count, too, but only on Linux."""
    family = [parent, *parent.children(recursive=True)]
    ended_s = sum(times.children_user + times.children_system for times in map(psutil.Process.cpu_times, family))
    return sum(map(cpu_s, family)) + ended_s


def visit_twice(chromium: BrowserType, program: str | None, server: Server) -> dict[str, float]:
    """Return the seconds of CPU time for each of VISITS."""
    # A private window would keep its cache and its databases in memory.
    with (
        tempfile.TemporaryDirectory() as profile,
        chromium.launch_persistent_context(profile, **options(program)) as context,
    ):
        assert context.browser
        processes = context.browser.new_browser_cdp_session().send("SystemInfo.getProcessInfo")["processInfo"]
        browser = psutil.Process(next(process["id"] for process in processes if process["type"] == "browser"))
        page = context.pages[0]
        spent_s = {}
        for visit in VISITS:
            page.wait_for_timeout(READING_MS)
            before_s = family_cpu_s(browser)
            if visit == "reload":
                page.reload()
            else:
                page.goto(f"{server.address}lab/majorities")
            page.evaluate(_BREAK_IT % GIVE_UP_MS)
            spent_s[visit] = family_cpu_s(browser) - before_s
        return spent_s


def summary(values: list[float], style: str) -> str:
    return f"{statistics.median(values):{style}} ({min(values):{style}} to {max(values):{style}})"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--baseline", type=Path, help="the quorumscope command of another installation")
    parser.add_argument("--pairs", type=int, default=16, help="how often to measure each installation")
    parser.add_argument("--short", action="store_true", help="only check that the benchmark works")
    args = parser.parse_args()
    commands = {"this version": CONSOLE} | ({"baseline": args.baseline} if args.baseline else {})
    save_lab()

    with ExitStack() as stack:
        servers = {}
        for name, command in commands.items():
            data = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            # With this setting, each version creates its own database. An older one can't open ours.
            server = Server(data, DATABASE_URL="", **UNLIMITED)
            server.command = [str(command), "serve"]
            servers[name] = stack.enter_context(server)
        chromium = stack.enter_context(sync_playwright()).chromium
        browser, program = launch(chromium)
        browser.close()
        runs = [
            {name: visit_twice(chromium, program, servers[name]) for name in sorted(servers, reverse=number % 2 == 1)}
            for number in range(1 if args.short else args.pairs)
        ]

    for visit in VISITS:
        for name in commands:
            print(f"{visit}, {name}: {summary([run[name][visit] for run in runs], '.2f')} s of CPU")
        if args.baseline:
            ratios = [run["this version"][visit] / run["baseline"][visit] for run in runs]
            print(f"{visit}: {summary(ratios, '.0%')} of the baseline")


if __name__ == "__main__":
    main()
