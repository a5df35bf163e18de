/**
 * How fast to play a run that has already happened. At one speed, a viewer would miss a message of one millisecond, or
 * wait minutes for a timeout.
 *
 * @import { Timeline } from "./timeline.js"
 *
 * @typedef {(at_us: number) => { until_us: number, speed: number }} Pacing returns the speed from a moment until a
 *   later one, in virtual seconds per second of wall-clock time
 */

/** How long the quickest message in flight takes on screen, if no speed is given. */
const FLIGHT_MS = 700;
/** The longest wait for the next event while no message moves: with a given speed, and without. */
const IDLE_MS = { steady: 3000, fitted: 500 };

/** As in engine/model/traffic.py. */
const FAST_SPEEDUP = 60;
/** How long a beat of the traffic takes on screen, and a unit of a workload's strip. */
const BEAT_MS = 5000;

/** Return how many times as fast a fast-forward makes time run from a moment on, and until when. @param {Timeline} timeline @param {number} at_us */
export function speedupAt(timeline, at_us) {
  const until_us = timeline.versions("traffic", "traffic").find((version) => version.at_us > at_us)?.at_us ?? Infinity;
  return { until_us, times: timeline.at("traffic", "traffic", at_us)?.pace === "fast" ? FAST_SPEEDUP : 1 };
}

/**
 * Return the speed of a cluster that runs by itself; null: it doesn't. Its rests are a part of its rhythm.
 * @param {Timeline} timeline @param {number} at_us @param {number | null} speed that of a workload; null: fit it
 */
export function steadySpeedAt(timeline, at_us, speed) {
  const traffic = timeline.at("traffic", "traffic", at_us);
  if (traffic) return (speedupAt(timeline, at_us).times * traffic.beat_us) / (1000 * BEAT_MS);
  const scale = timeline.at("workload", "workload", at_us) && timeline.at("strip", "strip", at_us)?.scales.at(-1);
  return scale ? (speed ?? scale.unit_us / (1000 * BEAT_MS)) : null;
}

/** Return the messages that move at a moment. @param {Timeline} timeline @param {number} at_us */
export function movingAt(timeline, at_us) {
  return timeline.inFlight(at_us).flatMap(([, state]) => (state.fate === "in_flight" ? [state] : []));
}

/**
 * Return a pacing that hurries through the time in which no message moves. Traffic keeps its own pace, as in a room.
 * @param {Timeline[]} timelines
 * @param {number} to_us where playing ends
 * @param {number | null} speed while messages move; null: fit it to them
 * @returns {Pacing}
 */
export function pacingOf(timelines, to_us, speed) {
  return (at_us) => {
    const last_us = Math.max(...timelines.map((timeline) => timeline.momentBefore(Math.floor(at_us) + 1) ?? 0));
    const next_us = Math.min(...timelines.map((timeline) => timeline.momentAfter(at_us) ?? Infinity));
    const until_us = at_us < to_us ? Math.min(next_us, to_us) : next_us;
    const steadySpeed = steadySpeedAt(timelines[0], at_us, speed);
    if (steadySpeed !== null) return { until_us, speed: steadySpeed };

    const flights_us = timelines
      .flatMap((timeline) => movingAt(timeline, at_us))
      .map(({ sent_us, due_us }) => Math.max(1, due_us - sent_us));
    if (flights_us.length > 0) return { until_us, speed: speed ?? Math.min(...flights_us) / (1000 * FLIGHT_MS) };

    const idle_ms = speed === null ? IDLE_MS.fitted : IDLE_MS.steady;
    const idle_us = until_us === Infinity ? 1 : until_us - last_us;
    return { until_us, speed: Math.max(speed ?? 0, idle_us / (1000 * idle_ms)) };
  };
}

/**
 * Return how long it takes to play from one moment to another, in ms of wall-clock time.
 * @param {Pacing} pacing @param {number} from_us @param {number} to_us
 */
export function durationOf(pacing, from_us, to_us) {
  let total_ms = 0;
  for (let at_us = from_us; at_us < to_us;) {
    const { until_us, speed } = pacing(at_us);
    total_ms += (Math.min(until_us, to_us) - at_us) / (1000 * speed);
    at_us = until_us;
  }
  return total_ms;
}

/** Return a pacing that's some times as fast. @param {Pacing} pacing @param {number} times @returns {Pacing} */
export function faster(pacing, times) {
  return (at_us) => {
    const { until_us, speed } = pacing(at_us);
    return { until_us, speed: speed * times };
  };
}
