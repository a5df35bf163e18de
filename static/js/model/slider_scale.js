/**
 * Where a moment is on a time slider. A learner may read for a minute, or wait for a timeout, between two moves that
 * take a few milliseconds. Such waits are shortened, so that the slider has room for what happened.
 *
 * @import { Range } from "./playhead.js"
 * @import { Timeline } from "./timeline.js"
 */
import { countUntil } from "./timeline.js";

/** A wait gets as much room as this many slow messages. */
const WAIT_FLIGHTS = 1.5;
/** The first messages are enough to know how long a slow one takes. Sorting all of a workload's would delay a frame. */
const FLIGHTS_MAX = 500;

/** Positions have the same range as moments. If nothing is shortened, they're equal. */
export class SliderScale {
  /**
   * @param {Range} range
   * @param {number[]} [events_us] in order
   * @param {number} [longest_us] a longer wait between two events gets only this much room
   */
  constructor({ from_us, to_us }, events_us = [], longest_us = Infinity) {
    const inner_us = events_us.filter((at_us, i) => at_us > from_us && at_us < to_us && at_us !== events_us[i - 1]);
    this.moments = [from_us].concat(inner_us, to_us);
    let length = 0;
    const lengths = this.moments.map((at_us, i) => {
      length += Math.min(at_us - (this.moments[i - 1] ?? at_us), longest_us);
      return length;
    });
    const stretch = (to_us - from_us) / length;
    this.positions = lengths.map((part) => from_us + part * stretch);
  }

  /** Return the scale that shortens the waits between a run's notes. @param {Range} range @param {Timeline} timeline */
  static withShortWaits(range, timeline) {
    const sample = timeline.flights.slice(0, FLIGHTS_MAX);
    const ended = sample.filter(({ from_us, until_us }) => until_us > from_us && until_us < Infinity);
    const flights_us = ended.map(({ from_us, until_us }) => until_us - from_us).sort((a, b) => a - b);
    const slow_us = flights_us[Math.floor(0.9 * flights_us.length)] ?? Infinity;
    const events_us = timeline.notes.map(({ at_us }) => at_us);
    return new SliderScale(range, events_us, WAIT_FLIGHTS * slow_us);
  }

  /** @param {number} at_us */
  positionOf(at_us) {
    return interpolate(at_us, this.moments, this.positions);
  }

  /** @param {number} position */
  momentAt(position) {
    return interpolate(position, this.positions, this.moments);
  }
}

/** Return the y of an x, on the line through some points. @param {number} x @param {number[]} xs in order @param {number[]} ys */
function interpolate(x, xs, ys) {
  const before = countUntil(xs, x, Number);
  const i = Math.max(1, Math.min(before, xs.length - 1));
  const slope = (ys[i] - ys[i - 1]) / (xs[i] - xs[i - 1]);
  return ys[i - 1] + (x - xs[i - 1]) * slope;
}
