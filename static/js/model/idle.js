/**
 * Find the parts of a run in which nothing moves, so that replays and animations can skip them.
 *
 * @import { Timeline } from "./timeline.js"
 *
 * @typedef {{ at_us: number, isStill: boolean }} AnimationFrame of an animation. A still one lasts until the next event
 */
/** While no message moves, show this much viewing time after an event and before the next one, and skip the rest. */
const IDLE_US = 2_000_000;

/** More frames would make a file too large. */
export const FRAMES_MAX = 300;
/** A message's flight takes at least this many frames. A straggler doesn't take many more. */
const FLIGHT_FRAMES = 10;

/** Return the messages that move at a moment. @param {Timeline} timeline @param {number} at_us */
export function movingAt(timeline, at_us) {
  return timeline.inFlight(at_us).flatMap(([, state]) => (state.fate === "in_flight" ? [state] : []));
}

/**
 * Return where a replay should jump to; null: it should keep playing. At the usual speed, a viewer would wait minutes
 * for a timeout.
 * @param {{ timeline: Timeline, other: { timeline: Timeline } | null }} view
 * @param {{ from_us: number, now_us: number, to_us: number, speed: number }} replay
 */
export function afterIdleTime({ timeline, other }, { from_us, now_us, to_us, speed }) {
  const timelines = other ? [timeline, other.timeline] : [timeline];
  const idle_us = IDLE_US * speed;
  const last_us = Math.max(from_us, ...timelines.map((run) => run.momentBefore(now_us + 1) ?? 0));
  const next_us = Math.min(to_us, ...timelines.map((run) => run.momentAfter(now_us) ?? Infinity));
  if (now_us < last_us + idle_us || now_us >= next_us - idle_us) return null;
  return timelines.some((run) => movingAt(run, now_us).length) ? null : next_us - idle_us;
}

/**
 * Return the frames that lead up to a moment, as far back as they fit.
 * @param {Timeline} timeline @param {number} to_us
 */
export function framesOf(timeline, to_us) {
  /** @type {AnimationFrame[]} */
  const frames = [];
  for (let at_us = Math.floor(to_us); at_us >= timeline.from_us; ) {
    const flights_us = movingAt(timeline, at_us).map(({ sent_us, due_us }) => due_us - sent_us);
    const isStill = flights_us.length === 0;
    if (isStill) at_us = timeline.momentBefore(at_us + 1) ?? at_us;
    if (frames.length === FRAMES_MAX) {
      // Don't start in the middle of an operation, unless that's all there is.
      const start = frames.slice(0, -1).findIndex((frame) => frame.isStill);
      return start >= 0 && start < FRAMES_MAX / 2 ? frames.slice(start) : frames;
    }
    frames.unshift({ at_us, isStill });
    // Never step over an event.
    const before_us = timeline.momentBefore(at_us) ?? at_us - 1;
    at_us = isStill ? at_us - 1 : Math.max(before_us, Math.floor(at_us - Math.min(...flights_us) / FLIGHT_FRAMES));
  }
  return frames;
}
