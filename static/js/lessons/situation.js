/**
 * The name of a situation: what matters about a cluster at rest for the moves that follow. Pure.
 *
 * webapp/lessons/situations.py computes the same names for a lesson's maps, and says what's in them.
 *
 * @import { Timeline } from "../model/timeline.js"
 * @typedef {{ fields: Record<string, string[]>, measures: string[] }} Features
 */
import { hashOf } from "../lib/hash.js";

/** @param {Timeline[]} clusters @param {Features} features @param {number} at_us */
export function situationOf(clusters, features, at_us) {
  const lines = clusters.flatMap((timeline, side) =>
    linesOf(timeline, features, at_us).map((line) => `${side} ${line}`),
  );
  const description = [...new Set(lines)].sort().join("\n");
  return hashOf(description).toString(16).padStart(8, "0");
}

/** @param {Timeline} timeline @param {Features} features @param {number} at_us */
function linesOf(timeline, { fields, measures }, at_us) {
  const lines = [];
  for (const [kind, names] of Object.entries(fields)) {
    for (const [id, state] of timeline.all(/** @type {any} */ (kind), at_us)) {
      if (kind === "goal" && state.done_us === null) continue;
      if (kind === "operation" && state.outcome !== "pending") continue;
      if (kind === "measure" && !measures.includes(id)) continue;
      const values = names.map((name) => (name === "id" ? id : state[name]));
      lines.push([kind, ...values.map(textOf)].join(" "));
    }
  }
  return lines;
}

/** Only the length of a list counts. @param {unknown} value */
const textOf = (value) => String(Array.isArray(value) ? value.length : (value ?? ""));
