"""Measure the time from a press on Hint to the painted advice, after random moves in each goal of a few lessons.

``--site`` measures a folder from ``quorumscope build-site``. Without it, there's a server.
"""

import argparse
import json
import random
import statistics
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import msgspec
from playwright.sync_api import Browser, Page, sync_playwright

from tests.support.browser.learner import ready
from tests.support.server import UNLIMITED, Server
from tests.support.static_host import StaticHost
from tools.chromium import launch
from webapp.lessons.experiment import LessonStep
from webapp.lessons.lesson import Lesson, built_in

LIMIT_MS = 200
MOVES = 6
# A workload, and nine nodes. The lesson with the largest maps is measured, too.
SLUGS = ("tune-w-r-n", "data-centers")

# Only the move runs on a fast clock. A workload at that speed would keep the page busier than it is for a learner.
_MOVE = """async (command) => {
  const { actions, connection, playhead } = quorumscope;
  const { coach } = quorumscope.mode.lesson.clock;
  const { speed } = playhead.pace;
  await actions.send(command);
  if (coach.turns.isSettled) return;
  await connection.command({ type: "set_speed", speed: Math.min(0.1, 10 * speed) });
  while (!coach.turns.isSettled) await new Promise(requestAnimationFrame);
  await connection.command({ type: "set_speed", speed });
}"""
# An event has the time of the press, so the wait for a busy page counts, too.
_TIME_NEXT_PRESS = """() => {
  const advice = document.getElementById("lesson-advice");
  const press = new Promise((done) => addEventListener("click", done, { once: true }));
  window.took_ms = press.then(async ({ timeStamp }) => {
    do {
      await new Promise(requestAnimationFrame);
      // A workload can reach the goal at any moment.
      if (quorumscope.mode.lesson.clock.coach.course.isDone) return null;
    } while (!advice.checkVisibility());
    // The next task comes after the frame is painted.
    await new Promise((done) => setTimeout(done));
    return performance.now() - timeStamp;
  });
}"""


def open_goal(page: Page, url: str, lesson: Lesson, step: LessonStep) -> None:
    """Open a step as a learner who has read its written hints."""
    known = {"step": step.id, "reached": 0, "room": None, "answers": {}, "done": [], "finished": False}
    progress = {"version": 1, "lessons": {lesson.slug: known | {"hints": {step.id: 99}}}}
    page.add_init_script(f"localStorage['quorumscope.progress'] = {json.dumps(json.dumps(progress))}")
    page.goto(url)
    ready(page)
    page.wait_for_function("() => quorumscope.joined && quorumscope.mode.lesson.clock.coach.maps.url === null")


def hint_times_ms(browser: Browser, url: str, lesson: Lesson, step: LessonStep) -> Iterator[float]:
    """Ask for a hint at the start of a goal, and after each random move until it's reached."""
    moves = random.Random(f"{lesson.slug} {step.id}").choices(step.commands, k=MOVES)
    with browser.new_context(viewport={"width": 390, "height": 664}) as context:
        page = context.new_page()
        open_goal(page, url, lesson, step)
        for move in (None, *moves):
            if move:
                page.evaluate(_MOVE, msgspec.to_builtins(move))
            button = page.locator("#lesson-hint").bounding_box()
            if button is None:
                return
            page.evaluate(_TIME_NEXT_PRESS)
            page.mouse.click(button["x"] + button["width"] / 2, button["y"] + button["height"] / 2)
            took_ms = page.evaluate("window.took_ms")
            if took_ms is None:
                return
            yield took_ms


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--site", type=Path)
    options.add_argument("--short", action="store_true", help="only check that the benchmark works")
    args = options.parse_args()
    largest = max(built_in(), key=lambda lesson: lesson.hints_file.stat().st_size if lesson.hints_file else 0)
    lessons = dict.fromkeys([largest, *map(built_in().get, SLUGS)])
    goals = [(lesson, step) for lesson in lessons for step in lesson.experiment.steps if step.is_goal]
    all_ms: list[float] = []
    with ExitStack() as stack:
        if args.site:
            address = stack.enter_context(StaticHost(args.site)).address
        else:
            data = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            address = stack.enter_context(Server(data, **UNLIMITED)).address
        browser, _ = launch(stack.enter_context(sync_playwright()).chromium)
        for lesson, step in goals[:1] if args.short else goals:
            url = f"{address}lessons/{lesson.slug}{'/' if args.site else ''}"
            times_ms = list(hint_times_ms(browser, url, lesson, step))
            print(f"{lesson.slug}, {step.id}: {summary(times_ms)}")
            all_ms += times_ms
    print(f"In all: {summary(all_ms)}. The limit is {LIMIT_MS} ms")
    if max(all_ms) > LIMIT_MS and not args.short:
        sys.exit("A hint took too long")


def summary(times_ms: list[float]) -> str:
    return f"{len(times_ms)} hints, median {statistics.median(times_ms):.0f} ms, max {max(times_ms):.0f} ms"


if __name__ == "__main__":
    main()
