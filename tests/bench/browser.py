"""Measure what the page costs in Chromium with a CPU slowed down four times. The docs quote these figures.

``python -m tests.bench.browser`` prints all of them; ``--minutes 0`` skips the long run. ``--baseline`` only
compares the frames of five nodes with those of another version.
"""

import argparse
import statistics
import tempfile
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import urljoin, urlsplit

from msgspec import Struct
from playwright.sync_api import Browser, CDPSession, Page, sync_playwright

from tests.support.browser.pages import COUNT_FRAMES, DESKTOP, live
from tests.support.browser.waiting import poll_without_eval
from tests.support.server import Server
from tools.chromium import launch

SLOWED = 4
NODES = 9

# The main thread's work for a frame, by the names of its trace events.
WORK = {
    *("FireAnimationFrame", "FunctionCall", "TimerFire", "EventDispatch", "RunMicrotasks"),
    *("UpdateLayoutTree", "Layout"),
    *("PrePaint", "Paint", "Layerize", "Commit"),
}
IDLE_PAGES = ("sandbox", "lessons/five-masters")

MOVES = (
    {"type": "write", "client": "A", "key": "x", "value": "apple"},
    {"type": "crash", "node": "n1"},
    {"type": "crash", "node": "n4"},
    {"type": "write", "client": "A", "key": "x", "value": "plum"},
    {"type": "restart_all"},
    {"type": "read", "client": "B", "key": "x"},
    {"type": "gossip"},
)
# When the messages from an index on begin and end.
SPAN = """(index) => {
  const flights = quorumscope.timeline.flights.slice(index);
  return [flights[0]?.from_us, Math.max(...flights.map(({ until_us }) => until_us))];
}"""
# The page's clock moves on by one frame at a time, so that a busy computer draws the same frames as an idle one.
REPLAY = """([from_us, until_us]) => new Promise((done) => {
  const app = quorumscope;
  let wall_ms = app.playhead.clock() + 1000;
  app.playhead.clock = () => wall_ms;
  app.drawFrame = () => {
    wall_ms += app.playhead.isMoving ? 1000 / 60 : 1000;
    app.constructor.prototype.drawFrame.call(app);
    if (!app.playhead.isMoving) done();
  };
  app.playhead.seek(from_us - 50);
  app.playhead.play(0.001, { until_us, pacing: null });
})"""


class Sizes(Struct):
    """How much to measure. ``wait_ms`` is the unit of all waits, and ``sample_ms`` the time between two heap sizes."""

    clicks: int = 40
    in_flight: int = 200
    messages: int = 10_000
    steps: int = 120
    turns: int = 8
    wait_ms: int = 1_000
    sample_ms: int = 60_000


SHORT = Sizes(clicks=2, in_flight=1, messages=100, steps=3, turns=1, wait_ms=100, sample_ms=100)


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--minutes", type=float, default=10, help="how long the memory is watched [10]")
    options.add_argument("--short", action="store_true", help="only check that the benchmark works")
    options.add_argument("--baseline", help="the address of another version's server")
    args = options.parse_args()
    sizes = SHORT if args.short else Sizes()
    poll_without_eval()
    with tempfile.TemporaryDirectory() as data, Server(Path(data)) as server, sync_playwright() as playwright:
        browser, _ = launch(playwright.chromium)

        @contextmanager
        def opened(address: str) -> Iterator[tuple[Page, CDPSession]]:
            context = browser.new_context(viewport=DESKTOP)
            page = context.new_page()
            yield page, context.new_cdp_session(page)
            context.close()

        sandboxes = [server.sandbox, *([urljoin(args.baseline, "sandbox")] if args.baseline else [])]
        five_nodes(browser, sandboxes, sizes.turns)
        if args.baseline:
            return
        for path in IDLE_PAGES:
            with opened(server.address + path) as (page, cdp):
                idle(page, cdp, server.address + path, sizes.wait_ms)
        with opened(server.sandbox) as (page, cdp):
            open_room(page, server.sandbox)
            click_to_dot(page, sizes.clicks)
        with opened(server.sandbox) as (page, cdp):
            frames(page, cdp, server.sandbox, sizes)
        with opened(server.sandbox) as (page, cdp):
            scrub(page, cdp, server.sandbox, sizes)
        if args.minutes:
            with opened(server.sandbox) as (page, cdp):
                memory(page, cdp, server.sandbox, max(2, round(args.minutes)), sizes.sample_ms)
        browser.close()


def idle(page: Page, cdp: CDPSession, address: str, wait_ms: int) -> None:
    """Count the frames that an untouched page asks for, and measure how busy its main thread is."""

    def busy_s() -> float:
        metrics = cdp.send("Performance.getMetrics")["metrics"]
        return next(metric["value"] for metric in metrics if metric["name"] == "ThreadTime")

    page.add_init_script(COUNT_FRAMES)
    page.goto(address)
    page.wait_for_selector("g.node")
    page.wait_for_timeout(4 * wait_ms)
    cdp.send("Performance.enable")
    frames_before, busy_before_s = page.evaluate("frameCount"), busy_s()
    page.wait_for_timeout(5 * wait_ms)
    share = (busy_s() - busy_before_s) / (5 * wait_ms / 1000)
    count = page.evaluate("frameCount") - frames_before
    print(f"idle {urlsplit(address).path}: {count} frames in {5 * wait_ms / 1000:g} s (aim 0), {share:.1%} of a core")


def record_moves(page: Page, address: str) -> dict[str, list[int]]:
    """Run ``MOVES`` with a fixed seed, and return when each one's messages begin and end."""
    open_room(page, address)
    page.evaluate("quorumscope.connection.join('open', { scenario: 'five-nodes', seed: 1 })")
    page.wait_for_function("quorumscope.joined?.seed === 1")
    command(page, type="set_speed", speed=0.05)
    spans = {}
    for move in MOVES:
        before = page.evaluate("quorumscope.timeline.flights.length")
        command(page, **move)
        if move["type"] in ("write", "read", "gossip"):
            page.wait_for_function(f"Number.isFinite(({SPAN})({before})[1])")
            spans[move["type"]] = page.evaluate(SPAN, before)
    command(page, type="pause")
    return spans


def replay_costs(page: Page, span: list[int]) -> list[float]:
    """Replay a span, and return the ms of CPU time for each frame."""
    events = trace(page.context.new_cdp_session(page), lambda: page.evaluate(REPLAY, span))
    # The thread's own clock is paused while other programs run.
    return per_frame([event | {"ts": event["tts"], "dur": event["tdur"]} for event in events if "tdur" in event])


def five_nodes(browser: Browser, sandboxes: list[str], turns: int) -> None:
    """Measure the frames of a write that two nodes miss, a read, and a round. The sandboxes take turns."""
    pages = {address: browser.new_page(viewport=DESKTOP) for address in sandboxes}
    spans = {address: record_moves(page, address) for address, page in pages.items()}
    costs = defaultdict[tuple[str, str], list[float]](list)
    for move in ["write", "read", "gossip"] * turns:
        for address, page in pages.items():
            costs[move, address] += replay_costs(page, spans[address][move])
    for (move, address), frame_ms in sorted(costs.items()):
        version = "this version" if address == sandboxes[0] else "baseline"
        figures = f"mean {statistics.mean(frame_ms):.2f} ms, p50 {percentile(frame_ms, 50):.2f}"
        print(f"5 nodes, {move}, {version}: {len(frame_ms)} frames, {figures}, p95 {percentile(frame_ms, 95):.2f}")
    for page in pages.values():
        page.close()


def click_to_dot(page: Page, clicks: int) -> None:
    """Measure the time from a click on "write" to the first message that's drawn."""
    # Ten times the usual speed, so that each click's messages arrive before the next click.
    command(page, type="set_speed", speed=0.01)
    page.evaluate(
        """() => {
          window.delays = [];
          const button = document.querySelector("#stage .stage-actions[data-client=A] [data-do=write]");
          button.addEventListener("click", () => {
            const began = performance.now();
            const known = new Set([...document.querySelectorAll("#stage g.message")].map((g) => g.dataset.message));
            const poll = () => {
              const dot = [...document.querySelectorAll("#stage g.message")].find((g) => !known.has(g.dataset.message));
              if (dot) window.delays.push(performance.now() - began);
              else requestAnimationFrame(poll);
            };
            requestAnimationFrame(poll);
          }, true);
        }"""
    )
    for click in range(1, clicks + 1):
        page.locator("#stage .stage-actions[data-client=A] [data-do=write]").click()
        page.wait_for_function("count => window.delays.length >= count", arg=click)
        # Vary the pause, to stay out of step with the server's ticks.
        page.wait_for_timeout(350 + 37 * (click % 10))
    delays = page.evaluate("window.delays")
    print(
        f"click on write to first dot: p50 {percentile(delays, 50):.0f} ms, p95 {percentile(delays, 95):.0f} (aim 100)"
    )


def frames(page: Page, cdp: CDPSession, address: str, sizes: Sizes) -> None:
    """Measure script, layout, and paint per frame, during a workload with many messages in flight."""
    open_room(page, address)
    for _ in range(NODES - 5):
        command(page, type="add_node")
    # A client has at most 20 operations in progress.
    command(page, type="add_client")
    command(page, type="add_client")
    command(page, type="configure", n=NODES, w=5, r=5)
    rate, flying = 1_000, 0
    while flying < sizes.in_flight:
        rate = round(rate * 1.25)
        command(page, type="workload", rate=rate, read_share=0.5, keys=3)
        # Let the run settle at this rate. That's quicker at a higher speed.
        command(page, type="set_speed", speed=0.05)
        page.wait_for_timeout(2 * sizes.wait_ms)
        command(page, type="set_speed", speed=0.001)
        page.wait_for_timeout(sizes.wait_ms)
        flying = dots(page)
    cdp.send("Emulation.setCPUThrottlingRate", {"rate": SLOWED})
    page.wait_for_timeout(2 * sizes.wait_ms)
    seen = [dots(page)]
    events = trace(cdp, lambda: page.wait_for_timeout(8 * sizes.wait_ms))
    seen.append(dots(page))
    costs = per_frame(events)
    cdp.send("Emulation.setCPUThrottlingRate", {"rate": 1})
    p50, p95, p99 = (percentile(costs, share) for share in (50, 95, 99))
    print(
        f"{NODES} nodes, {min(seen)}-{max(seen)} messages in flight, CPU slowed {SLOWED}x:"
        f" {len(costs) / (8 * sizes.wait_ms / 1000):.0f} frames a second,"
        f" script + layout + paint p50 {p50:.1f} ms, p95 {p95:.1f} (aim 8), p99 {p99:.1f}"
    )


def scrub(page: Page, cdp: CDPSession, address: str, sizes: Sizes) -> None:
    """Drag the scrubber from one end of a long run to the other."""
    open_room(page, address)
    command(page, type="set_speed", speed=1)
    command(page, type="workload", rate=500, read_share=0.5, keys=3)
    until(page, lambda: sent(page) >= sizes.messages)
    command(page, type="pause")
    room = page.url
    messages = sent(page)
    cdp.send("Emulation.setCPUThrottlingRate", {"rate": SLOWED})
    page.goto("about:blank")
    open_room(page, room)
    page.wait_for_function("Number(document.querySelector('#scrub').min) === 0", timeout=120_000)
    page.wait_for_timeout(sizes.wait_ms)
    events = trace(
        cdp,
        lambda: page.evaluate(
            """async (steps) => {
              const field = document.querySelector("#scrub");
              const [low, high] = [Number(field.min), Number(field.max)];
              for (const back of [true, false]) {
                for (let step = 0; step <= steps; step++) {
                  const part = back ? 1 - step / steps : step / steps;
                  field.value = String(low + (high - low) * part);
                  field.dispatchEvent(new Event("input", { bubbles: true }));
                  await new Promise((done) => requestAnimationFrame(() => setTimeout(done, 25)));
                }
              }
            }""",
            sizes.steps,
        ),
    )
    tasks = [event["dur"] / 1000 for event in events if event["name"] == "RunTask" and "dur" in event]
    cdp.send("Emulation.setCPUThrottlingRate", {"rate": 1})
    over = [task for task in tasks if task > 50]
    print(
        f"a run of {messages} messages, scrubbed back and forth in {2 * sizes.steps} steps, CPU slowed {SLOWED}x:"
        f" longest task {max(tasks):.0f} ms (aim 50), {len(over)} tasks over 50 ms"
    )


def memory(page: Page, cdp: CDPSession, address: str, samples: int, every_ms: int) -> None:
    """Print the heap after garbage collection at intervals, at about 50 messages per second of wall-clock time."""
    open_room(page, address)
    # Five nodes need 10 messages per operation. 5,000 operations per virtual second are 5 per second at speed 0.001.
    command(page, type="workload", rate=5000, read_share=0.5, keys=3)
    cdp.send("HeapProfiler.enable")
    heaps = []
    began = sent(page)
    for _ in range(samples):
        page.wait_for_timeout(every_ms)
        cdp.send("HeapProfiler.collectGarbage")
        heaps.append(cdp.send("Runtime.getHeapUsage")["usedSize"] / 1e6)
    sizes = " ".join(f"{heap:.1f}" for heap in heaps)
    rate = (sent(page) - began) / (samples * every_ms / 1000)
    print(f"heap every {every_ms / 1000:g} s at {rate:.0f} messages a second: {sizes} MB")


# Helpers


def open_room(page: Page, address: str) -> None:
    page.goto(address)
    live(page)
    page.wait_for_selector("#stage .stage-actions[data-client=A] [data-do=write]", timeout=60_000)


def command(page: Page, **fields: Any) -> None:
    answer = page.evaluate("command => window.quorumscope.connection.command(command)", fields)
    assert answer and answer["accepted"], answer


def dots(page: Page) -> int:
    """Return the number of messages in flight. The page draws many as one path, so count them in the timeline."""
    return page.evaluate("window.quorumscope.timeline.inFlight(window.quorumscope.view.at_us).length")


def sent(page: Page) -> int:
    """Return how many messages the run has sent."""
    return page.evaluate("Number((window.quorumscope.timeline.flights.at(-1)?.id ?? 'm0').slice(1))")


def until(page: Page, reached: Callable[[], bool]) -> None:
    for _ in range(1200):
        if reached():
            return
        page.wait_for_timeout(100)
    raise AssertionError("the run did not get there in two minutes")


def trace(cdp: CDPSession, act: Callable[[], object]) -> list[dict[str, Any]]:
    """Return the main thread's trace events during ``act``, sorted by time."""
    events: list[dict[str, Any]] = []
    ended: list[bool] = []
    cdp.on("Tracing.dataCollected", lambda data: events.extend(data["value"]))
    cdp.once("Tracing.tracingComplete", lambda _: ended.append(True))
    categories = ["devtools.timeline", "disabled-by-default-devtools.timeline", "toplevel", "blink.user_timing"]
    cdp.send("Tracing.start", {"traceConfig": {"includedCategories": categories}})
    act()
    cdp.send("Tracing.end")
    while not ended:
        cdp.send("Runtime.evaluate", {"expression": "0"})
    fired = [event for event in events if event["name"] == "FireAnimationFrame"]
    assert fired, "the page drew nothing"
    main_thread = statistics.mode((event["pid"], event["tid"]) for event in fired)
    mine = [event for event in events if (event["pid"], event["tid"]) == main_thread and event.get("ph") == "X"]
    return sorted(mine, key=lambda event: event["ts"])


def per_frame(events: list[dict[str, Any]]) -> list[float]:
    """Return the ms of script, style, layout, and paint between one animation frame and the next."""
    costs: list[float] = []
    covered_until = 0
    cost = 0.0
    for event in events:
        if event["name"] not in WORK:
            continue
        if event["name"] == "FireAnimationFrame":
            costs.append(cost)
            cost = 0.0
        end = event["ts"] + event["dur"]
        # Don't count nested events twice.
        if event["ts"] >= covered_until:
            cost += event["dur"] / 1000
            covered_until = end
        elif end > covered_until:
            cost += (end - covered_until) / 1000
            covered_until = end
    return costs[1:]


def percentile(values: list[float], share: int) -> float:
    return sorted(values)[min(len(values) - 1, len(values) * share // 100)]


if __name__ == "__main__":
    main()
