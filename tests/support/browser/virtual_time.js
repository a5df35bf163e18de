/** The part of virtual_time.py that runs in the page. */

/** Without a graphics card, drawing takes most of the browser's time. */
const FRAME_MS = 50;
/** Longer than any run takes to play. */
const HOUR_MS = 3_600_000;
/** A lesson doesn't wait for a timeout that would take longer than this to watch. */
const PATIENCE_MS = 30_000;
/** The run may be the answer of a job, and those only get idle CPU time. */
const HANGS_AFTER_MS = 90_000;

const nextFrame = () => new Promise(requestAnimationFrame);

/** Before the page's scripts run, give it a clock that `skipTime` sets forward, and end its CSS animations at once. */
export function install(drawLessOften) {
  const realNow = performance.now.bind(performance);
  const requestFrame = requestAnimationFrame.bind(window);
  let skipped_ms = 0;
  window.skipTime = (ms) => (skipped_ms += ms);
  performance.now = () => realNow() + skipped_ms;
  drawLessOften(window, FRAME_MS, (draw) => requestFrame((now_ms) => draw(now_ms + skipped_ms)));

  const endAnimations = () => {
    for (const animation of document.getAnimations())
      if (animation.effect.getComputedTiming().endTime < Infinity) animation.finish();
  };
  for (const type of ["animationstart", "transitionrun"]) addEventListener(type, endAnimations, true);
}

/** Skip the glide to the moment where a room has paused, and wait until every part has drawn it. */
export async function showEnd(app) {
  do {
    window.skipTime(1000);
    app.wake();
    await nextFrame();
  } while (app.due.size > 0);
}

function isQuiet({ run: { timeline } }) {
  // A workload never rests.
  if (timeline.at("workload", "workload", Infinity)) return true;
  const isInFlight = timeline.inFlight(timeline.until_us).some(([, { fate }]) => fate === "in_flight");
  const isPending = timeline.all("operation", Infinity).some(([, { outcome }]) => outcome === "pending");
  return !isInFlight && !isPending && !timeline.at("console", "console", Infinity)?.is_busy;
}

export async function runUntilQuiet(app, pass) {
  const { running, speed } = app.playhead.pace;
  await pass(app, 0);
  // Short steps go little past the end, and longer ones reach a timeout.
  for (let ms = 5; !isQuiet(app) && ms <= PATIENCE_MS * speed; ms *= 2) await pass(app, ms);
  if (running) await app.connection.call("command", { command: { type: "run" } }, new Set(["already_running"]));
  return true;
}

export async function playUntil(part, selector, text) {
  const isWanted = (element) => element.checkVisibility() && element.textContent.includes(text);
  const began_ms = Date.now();
  while (![...part.querySelectorAll(selector)].some(isWanted)) {
    if (Date.now() - began_ms > HANGS_AFTER_MS) throw new Error(`${selector} never showed "${text}"`);
    window.skipTime(HOUR_MS);
    await nextFrame();
  }
}
