/**
 * A run as webapp/player/standalone.py saves it, for the player or for an image.
 *
 * @import { Change, Sentence } from "../wire.js"
 *
 * @typedef {{ keyframe: Change[], changes: Change[], from_us: number, to_us: number, comparison?: RunPart | null }} RunPart
 *
 * @typedef {object} ShownVerdict
 * @property {string} headline
 * @property {Sentence} sentence
 * @property {string} faults
 * @property {number} at_us
 * @property {string | null} operation
 */
import { Timeline } from "./timeline.js";

/** @param {Omit<RunPart, "to_us">} part */
export function timelineOf({ keyframe, changes, from_us }) {
  const timeline = new Timeline();
  timeline.begin(keyframe, from_us);
  timeline.append(changes);
  return timeline;
}

/**
 * The stage shows one key: the verdict's, or that of the last operation.
 * @param {Timeline} timeline @param {ShownVerdict | null} verdict
 */
export function keyOfResult(timeline, verdict) {
  const operations = [...timeline.invoked, verdict?.operation ?? ""];
  const keys = operations.flatMap((id) => timeline.at("operation", id, Infinity)?.key ?? []);
  return String(verdict?.sentence.facts.key ?? keys.at(-1) ?? "x");
}
