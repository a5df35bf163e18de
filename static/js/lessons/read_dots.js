/**
 * The reads that a goal counts, one dot each, in the order in which they ended.
 *
 * @import { Timeline } from "../model/timeline.js"
 */
import { html, render } from "lit";
import { t } from "../lib/words.js";
import { reads } from "../model/operations.js";

/**
 * Draw a dot for each read that the goal `until` needs, from the goal `after` on.
 * @param {HTMLElement} box
 * @param {DOMStringMap} options
 * @param {{ timeline: Timeline, comparison: Timeline | null }} run
 */
export function draw(box, { after = "", until = "", side }, { timeline, comparison }) {
  const cluster = side ? comparison : timeline;
  const needed = cluster?.at("goal", until, Infinity)?.needed ?? 0;
  const ended = cluster ? readsOf(cluster, after, needed) : [];
  const counts = { fresh: 0, stale: 0, failed: 0 };
  for (const { kind } of ended) counts[kind] += 1;
  const dots = Array.from({ length: needed }, (_, i) => ended[i]).map(
    (read) => html`<i data-read=${read?.kind ?? "open"} title=${read?.title ?? ""}></i>`,
  );
  render(html`<div class="read-dots" role="img" aria-label=${t("figure.reads", counts)}>${dots}</div>`, box);
}

/**
 * Return the first reads that began after a goal.
 *  @param {Timeline} timeline  @param {string} after  @param {number} most
 */
function readsOf(timeline, after, most) {
  const from_us = after ? (timeline.at("goal", after, Infinity)?.done_us ?? Infinity) : 0;
  return timeline
    .all("operation", Infinity)
    .filter(([, { type, invoked_us, outcome }]) => reads(type) && invoked_us >= from_us && outcome !== "pending")
    .sort(([, a], [, b]) => Number(a.responded_us) - Number(b.responded_us))
    .slice(0, most)
    .map(([id, { outcome, value }]) => {
      const missed = timeline.at("stale_read", id, Infinity);
      // A read that went back in time missed a write that wasn't OK yet, so it isn't stale.
      const isStale = missed !== null && missed.reason !== "inversion";
      const freshness = isStale ? "stale" : "fresh";
      /** @type {"fresh" | "stale" | "failed"} */
      const kind = outcome === "ok" ? freshness : "failed";
      return { kind, title: t(`figure.${kind}`, { value: value ?? "–", newer: missed?.value ?? "" }) };
    });
}
