/**
 * Choose the moments of an animation, without the time in which nothing moves.
 *
 * @import { Timeline } from "./timeline.js"
 *
 * @typedef {{ at_us: number, isStill: boolean, lasts_ms?: number }} AnimationFrame of an animation. A still one lasts
 *   until the next event
 */
import { movingAt, steadySpeedAt } from "./pacing.js";
import { hasBars } from "./scene.js";

/** More frames would make a file too large. */
export const FRAMES_MAX = 300;
/** A message's flight takes at least this many frames. A straggler doesn't take many more. */
const FLIGHT_FRAMES = 10;
/** How long a frame lasts while a cluster keeps running: usually, and if its requests are too fast to follow. */
const STEADY_FRAME_MS = { usual: 80, rushing: 1000 };

/**
 * Return the frames that lead up to a moment, as far back as they fit.
 * @param {Timeline} timeline @param {number} to_us @param {Timeline} [other] a second cluster next to it
 */
export function framesOf(timeline, to_us, other) {
  const timelines = other ? [timeline, other] : [timeline];
  /** @param {number} at_us @returns {number | undefined} */
  const momentBefore = (at_us) => {
    const moments_us = timelines.flatMap((side) => side.momentBefore(at_us) ?? []);
    return moments_us.length ? Math.max(...moments_us) : undefined;
  };
  /** @type {AnimationFrame[]} */
  const frames = [];
  for (let at_us = Math.floor(to_us); at_us >= timeline.from_us;) {
    const moving = timelines.flatMap((side) => movingAt(side, at_us));
    const flights_us = moving.map(({ sent_us, due_us }) => due_us - sent_us);
    const steadySpeed = steadySpeedAt(timeline, at_us, null);
    const isStill = flights_us.length === 0 && steadySpeed === null;
    if (isStill) at_us = momentBefore(at_us + 1) ?? at_us;
    if (frames.length === FRAMES_MAX) {
      // Don't start in the middle of an operation, unless that's all there is.
      const start = frames.slice(0, -1).findIndex((frame) => frame.isStill);
      return start >= 0 && start < FRAMES_MAX / 2 ? frames.slice(start) : frames;
    }
    if (steadySpeed !== null) {
      const lasts_ms = hasBars(timeline, at_us) ? STEADY_FRAME_MS.rushing : STEADY_FRAME_MS.usual;
      frames.unshift({ at_us, isStill, lasts_ms });
      const paceChanged_us = timeline.at("strip", "strip", at_us)?.scales.at(-1)?.from_us ?? 0;
      at_us = Math.max(paceChanged_us - 1, Math.floor(at_us - steadySpeed * 1000 * lasts_ms));
      continue;
    }
    frames.unshift({ at_us, isStill });
    // Never step over an event.
    const before_us = momentBefore(at_us) ?? at_us - 1;
    at_us = isStill ? at_us - 1 : Math.max(before_us, Math.floor(at_us - Math.min(...flights_us) / FLIGHT_FRAMES));
  }
  return frames;
}
