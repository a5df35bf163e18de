/**
 * Choose the moments of an animation, without the time in which nothing moves.
 *
 * @import { Timeline } from "./timeline.js"
 *
 * @typedef {{ at_us: number, isStill: boolean }} AnimationFrame of an animation. A still one lasts until the next event
 */
import { movingAt } from "./pacing.js";

/** More frames would make a file too large. */
export const FRAMES_MAX = 300;
/** A message's flight takes at least this many frames. A straggler doesn't take many more. */
const FLIGHT_FRAMES = 10;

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
