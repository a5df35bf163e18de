/**
 * The moves of a run: what people did, as opposed to what followed from it.
 *
 * @import { Timeline } from "./timeline.js"
 */
/** The notes that only a command causes. */
const COMMANDED = new Set([
  "all_up",
  "client_joins",
  "disk_lost",
  "disk_wiped",
  "dropped",
  "gossip_by_hand",
  "gossip_runs",
  "healed",
  "link_cut",
  "link_faulty",
  "link_restored",
  "node_down",
  "node_frozen",
  "node_joins",
  "node_leaves",
  "node_slow",
  "node_thawed",
  "node_up",
  "partitioned",
  "promoted",
  "repair_begins",
  "setting",
  "settings",
  "skewed",
  "switched",
  "time_skipped",
  "workload_runs",
  "workload_stops",
]);

/** Return when the moves were made, in order. Those at the same moment are one. @param {Timeline} timeline */
export function movesOf(timeline) {
  const isByHand = (/** @type {number} */ at_us) => !timeline.at("workload", "workload", at_us);
  const isGossipByHand = (/** @type {number} */ at_us) => !timeline.at("cluster", "cluster", at_us)?.gossip_every_us;
  const notes = timeline.notes.filter(
    ({ note, at_us }) => COMMANDED.has(note.code) || (note.code === "gossip_asks" && isGossipByHand(at_us)),
  );
  const invoked = timeline.all("operation", Infinity).map(([, operation]) => operation.invoked_us);
  const moments = [...notes.map(({ at_us }) => at_us), ...invoked.filter(isByHand)];
  return [...new Set(moments)].sort((a, b) => a - b);
}
