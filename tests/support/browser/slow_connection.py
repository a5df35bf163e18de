"""Lesson 1.1 on a connection that becomes slow just before the prediction."""

from playwright.sync_api import Page, expect

# Ben's read takes two seconds. Without a server, the page sends its messages to a worker.
DELAY_AFTER_READ = """() => {
  let isSlow = false;
  const channels = [[WebSocket, "send"], [Worker, "postMessage"], [MessagePort, "postMessage"]];
  for (const [{ prototype: channel }, method] of channels) {
    const send = channel[method];
    channel[method] = function (...message) {
      if (isSlow) setTimeout(() => send.apply(this, message), 3000);
      else send.apply(this, message);
      isSlow ||= /type\\W+read/.test(JSON.stringify(message[0]));
      window.isSlow = isSlow;
    };
  }
}"""
_LAST_READ = """() => {
  const { timeline } = quorumscope.run;
  const [[, read]] = timeline.operationsBy(Infinity, 1);
  return [read.client, read.outcome, timeline.inFlight(timeline.until_us).map(([, { source }]) => source)];
}"""
# In one script, because the lesson can move on between a check and a click.
_PRESS_UNTIL_STEP = """step => {
  const visible = (selector) => [...document.querySelectorAll(selector)].find((element) => element.offsetParent);
  if (visible(`[data-step=${step}]`)) return true;
  visible("#lesson-do[aria-disabled=false], #lesson-next.primary")?.click();
  return false;
}"""


def check_stops_before_the_answer(page: Page) -> None:
    """Check that time stops while only Ben's request is in flight."""
    page.wait_for_function("!quorumscope.playhead.pace.running")
    assert page.evaluate(_LAST_READ) == ["B", "pending", ["B"]]


def predict_slowly(page: Page) -> None:
    """Take the lesson alone, from its start to the prediction's result."""
    page.wait_for_function(_PRESS_UNTIL_STEP, arg="dies", polling=100, timeout=120_000)
    page.evaluate(DELAY_AFTER_READ)
    room = page.evaluate("quorumscope.run.room")
    page.wait_for_function(_PRESS_UNTIL_STEP, arg="guess", polling=100, timeout=120_000)
    assert page.evaluate("window.isSlow")
    check_stops_before_the_answer(page)
    assert page.evaluate("quorumscope.run.room") == room
    page.check("[data-step=guess] input[value=old]")
    page.click("#lesson-next")
    expect(page.locator("[data-step=count]")).to_be_visible()
