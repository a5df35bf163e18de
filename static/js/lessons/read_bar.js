/**
 * The reads that a goal counts, as one of the strip's bars. It fills up while they end.
 *
 * @import { Timeline } from "../model/timeline.js"
 */
import { html, render } from "lit";
import { share } from "../lib/templates.js";
import { listed, t } from "../lib/words.js";
import { reads } from "../model/operations.js";
import { RESULTS, resultOf } from "../model/strip.js";

/** A smaller part of the bar only has room for its number. */
const WORDS_PERCENT_MIN = 20;

/**
 * Draw the reads that the goal `until` needs, from the goal `after` on.
 * @param {HTMLElement} box
 * @param {DOMStringMap} options
 * @param {{ timeline: Timeline, comparison: Timeline | null }} run
 */
export function draw(box, { after = "", until = "", side }, { timeline, comparison }) {
  const cluster = side ? comparison : timeline;
  const needed = cluster?.at("goal", until, Infinity)?.needed ?? 0;
  const results = cluster ? resultsOfReads(cluster, after).slice(0, needed) : [];
  const parts = RESULTS.filter((result) => results.includes(result)).map((result) => {
    const count = results.filter((other) => other === result).length;
    return { result, count, percent: (100 * count) / needed, words: t(`strip.count.${result}`, {}, count) };
  });
  const drawn = parts.map(({ result, count, percent, words }) => {
    const label = percent >= WORDS_PERCENT_MIN ? words : count;
    return html`<span data-result=${result} title=${words} ${share(percent)}>${label}</span>`;
  });
  const counts = listed(parts.map(({ words }) => words));
  const description = counts ? t("figure.read_counts", { counts }) : t("figure.no_reads");
  render(html`<div class="read-bar" role="img" aria-label=${description}>${drawn}</div>`, box);
}

/**
 * Return the results of the reads that began after a goal, in the order in which they ended.
 * @param {Timeline} timeline @param {string} after
 */
function resultsOfReads(timeline, after) {
  const from_us = after ? (timeline.at("goal", after, Infinity)?.done_us ?? Infinity) : 0;
  return timeline
    .all("operation", Infinity)
    .filter(([, { type, invoked_us, outcome }]) => reads(type) && invoked_us >= from_us && outcome !== "pending")
    .sort(([, a], [, b]) => Number(a.responded_us) - Number(b.responded_us))
    .map(([id]) => resultOf(timeline, id));
}
