/**
 * The moves of a run: what people did, as opposed to what followed from it.
 *
 * @import { Timeline } from "./timeline.js"
 */
import { exchangesIn } from "./exchanges.js";

/** The notes that only a command causes. */
export const COMMANDED = new Set([
  "all_up",
  "client_joins",
  "copies_set",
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
  "repair_refused",
  "setting",
  "settings",
  "skewed",
  "switched",
  "time_skipped",
  "traffic_runs",
  "traffic_stops",
  "workload_runs",
  "workload_stops",
]);

/** Return when the moves were made, in order. Those at the same moment are one. @param {Timeline} timeline */
export function movesOf(timeline) {
  const isByHand = (/** @type {number} */ at_us) => !timeline.at("strip", "strip", at_us);
  const rounds = exchangesIn(timeline).rounds.filter(({ at_us }) => !timeline.at("traffic", "traffic", at_us));
  const commands = [...timeline.notes.filter(({ note }) => COMMANDED.has(note.code)), ...rounds];
  const invoked = timeline.all("operation", Infinity).map(([, operation]) => operation.invoked_us);
  const moments = [...commands.map(({ at_us }) => at_us), ...invoked.filter(isByHand)];
  return [...new Set(moments)].sort((a, b) => a - b);
}
