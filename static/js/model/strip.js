/**
 * The strip at one moment: the engine's marks, bars, lanes, and phases (engine/model/traffic.py), and where a time is on
 * its axis. A place is counted in units from the first scale. A unit is as wide as a steady beat. Pure.
 *
 * @import { BarState, Counts, CutState, LaneState, MarkState, PhaseState, Scale } from "../wire.js"
 * @import { Timeline } from "./timeline.js"
 *
 * @typedef {keyof Counts} Result
 * @typedef {MarkState & { id: string }} Request
 *
 * @typedef {object} Strip
 * @property {number} at_us its right end
 * @property {readonly Scale[]} scales
 * @property {boolean} findsStale
 * @property {PhaseState[]} phases in order
 * @property {Request[]} marks in order
 * @property {BarState[]} bars
 * @property {CutState[]} cuts
 * @property {Map<string, LaneState[]>} lanes the pieces of each node's, all in order
 *
 * @typedef {object} Copies how many of some nodes had which copy, from a moment until the next one
 * @property {number} from_us
 * @property {number} fresh on nodes that are up. In a bar, this and `stale` are averages
 * @property {number} stale
 * @property {number} out how many were down or frozen
 * @property {number} outAndStale how many of those had a stale copy
 */
import { reads } from "./operations.js";
import { inOrder } from "./quorums.js";

/** @type {readonly Result[]} */
export const RESULTS = ["ok", "stale", "fail", "unknown"];

/** Return null while nothing runs by itself. @param {Timeline} timeline @param {number} at_us @returns {Strip | null} */
export function stripAt(timeline, at_us) {
  const strip = timeline.at("strip", "strip", at_us);
  if (!strip) return null;
  // A snapshot has another order than the run. That would decide between parts that begin together.
  /** @template {"phase" | "mark" | "bar" | "cut" | "lane"} K @param {K} kind */
  const byId = (kind) => timeline.all(kind, at_us).sort(([a], [b]) => inOrder(a, b));
  /** @template {"phase" | "bar" | "cut" | "lane"} K @param {K} kind */
  const inTimeOrder = (kind) => byStart(byId(kind).map(([, part]) => part));

  const pieces = inTimeOrder("lane");
  const nodes = [...new Set(pieces.map(({ node }) => node))].sort(inOrder);
  /** @type {Strip["lanes"]} */
  const lanes = new Map(nodes.map((node) => [node, []]));
  for (const piece of pieces) lanes.get(piece.node)?.push(piece);
  return {
    at_us,
    scales: strip.scales,
    findsStale: strip.finds_stale,
    phases: inTimeOrder("phase"),
    marks: byStart(byId("mark").map(([id, mark]) => ({ ...mark, id }))),
    bars: inTimeOrder("bar"),
    cuts: inTimeOrder("cut"),
    lanes,
  };
}

/** @template {{ from_us: number }} T @param {T[]} parts */
const byStart = (parts) => parts.sort((a, b) => a.from_us - b.from_us);

/** Return the place of a time. @param {readonly Scale[]} scales @param {number} at_us */
export function placeOf(scales, at_us) {
  let place = 0;
  for (const [i, { from_us, unit_us }] of scales.entries()) {
    const until_us = scales[i + 1]?.from_us ?? Infinity;
    place += (Math.min(at_us, until_us) - from_us) / unit_us;
    if (at_us <= until_us) break;
  }
  return place;
}

/** Return the time at a place. @param {readonly Scale[]} scales @param {number} place */
export function timeAt(scales, place) {
  const scale = scales.findLast(({ from_us }) => placeOf(scales, from_us) <= place) ?? scales[0];
  return Math.round(scale.from_us + (place - placeOf(scales, scale.from_us)) * scale.unit_us);
}

/** Add up the writes and the reads. @param {{ writes: Counts, reads: Counts }} counted @returns {Counts} */
export function totalOf({ writes, reads }) {
  const [ok, stale, fail, unknown] = RESULTS.map((result) => writes[result] + reads[result]);
  return { ok, stale, fail, unknown };
}

/** Return how the copies of some nodes have changed over time. @param {Strip} strip @param {string[]} nodes @returns {Copies[]} */
export function copiesOf({ lanes, bars }, nodes) {
  const pieces = byStart(nodes.flatMap((node) => lanes.get(node) ?? []));
  // A piece that varies looks different in each bar.
  const moments = [...new Set([...pieces, ...bars].map(({ from_us }) => from_us))].sort((a, b) => a - b);
  /** @type {Map<string, LaneState>} */
  const current = new Map();
  let next = 0;
  return moments.map((from_us) => {
    for (; pieces[next]?.from_us <= from_us; next++) current.set(pieces[next].node, pieces[next]);
    const percents = bars.findLast((bar) => bar.from_us <= from_us)?.stale_percent ?? {};
    const copies = { from_us, fresh: 0, stale: 0, out: 0, outAndStale: 0 };
    for (const { node, status, copy } of current.values()) {
      if (status === "down" || status === "frozen") {
        copies.out += 1;
        copies.outAndStale += Number(copy === "stale");
      } else if (copy !== "none") {
        const staleShare = copy === "varies" ? (percents[node] ?? 0) / 100 : Number(copy === "stale");
        copies.stale += staleShare;
        copies.fresh += 1 - staleShare;
      }
    }
    return copies;
  });
}

/** Return how an operation has ended. @param {Timeline} timeline @param {string} id */
export function resultOf(timeline, id) {
  const missed = timeline.at("stale_read", id, Infinity);
  // A read that went back in time missed a write that wasn't OK yet, so it isn't stale.
  const isStale = missed !== null && missed.reason !== "inversion";
  return isStale ? "stale" : timeline.at("operation", id, Infinity)?.outcome;
}

/**
 * Return the last request in a bar that had a result; null: the timeline has none.
 * @param {Timeline} timeline @param {BarState} bar @param {boolean} isRead @param {Result} result @returns {Request | null}
 */
export function exampleIn(timeline, bar, isRead, result) {
  for (const id of timeline.invoked.toReversed()) {
    const operation = timeline.at("operation", id, Infinity);
    if (!operation || operation.invoked_us >= (bar.to_us ?? Infinity) || reads(operation.type) !== isRead) continue;
    if (operation.invoked_us < bar.from_us) break;
    if (resultOf(timeline, id) !== result) continue;
    const replied_us = result === "stale" ? (timeline.at("read_report", id, Infinity)?.replied_us ?? null) : null;
    const times = { from_us: operation.invoked_us, to_us: operation.responded_us, replied_us };
    return { kind: "mark", id, is_read: isRead, result, ...times };
  }
  return null;
}
