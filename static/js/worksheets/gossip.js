/**
 * A gossip round, in which an arrow only means "calls", and the rounds that a rumor takes in a large cluster.
 *
 * @import { GossipNode, GrowthPicture, RoundPicture, Spread } from "../wire.js"
 * @import { Targets } from "./targets.js"
 */
import { html, nothing, svg } from "lit";
import { onEllipse } from "../draw/geometry.js";
import { share, style } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { numberText } from "./targets.js";

/** The width of each kind of arrow, and the size of all heads, in em. */
const WIDTHS = { call: 0.09, asked: 0.15, news: 0.2 };
const HEAD = 0.85;

/** @param {RoundPicture} picture @param {Targets} targets */
export function round({ nodes }, targets) {
  const ids = nodes.map(({ id }) => id);
  const point = (/** @type {string} */ id) => {
    const { x, y } = onEllipse((360 * (ids.indexOf(id) + 0.5)) / ids.length, 45, 44);
    return { x: 50 + x, y: 50 + y };
  };
  const arrow = (/** @type {GossipNode} */ { id, calls, has_news }) => {
    if (!calls) return nothing;
    const [from, to] = [point(id), point(calls)];
    const isInQuestion = [id, calls].some((end) => targets.verdictOn(end) === "wrong");
    const look = (has_news && "news") || (isInQuestion && "asked") || "call";
    return svg`<line class=${look} x1="${from.x}%" y1="${from.y}%" x2="${to.x}%" y2="${to.y}%"
      stroke-width="${WIDTHS[look]}em" marker-end="url(#${targets.id}-${look})"></line>`;
  };
  // The head ends at the rim of a node, and not at its middle. Its size is in widths of its line, because Chromium
  // doesn't update a marker's size in em when the font grows.
  const head = (/** @type {[string, number]} */ [look, width]) =>
    svg`<marker id="${targets.id}-${look}" class=${look} viewBox="0 0 10 10" refX="31" refY="5"
      markerWidth=${HEAD / width} markerHeight=${HEAD / width} orient="auto"><path d="M0 0l10 5-10 5z"></path></marker>`;
  const button = (/** @type {GossipNode} */ { id, state, calls }) => {
    const knowledge = t(`worksheet.round.${state}`);
    const label = [id, knowledge, calls && t("worksheet.round.calls", { peer: calls })].filter(Boolean);
    const content = html`<b>${id}</b> ${state === "lacks" ? nothing : html`<small>${knowledge}</small>`}`;
    return targets.button(id, point(id), { label: label.join(t("language.comma")), state }, content);
  };
  return html`<div class="gossip-calls">
      <svg aria-hidden="true">${Object.entries(WIDTHS).map(head)}${nodes.map(arrow)}</svg>${nodes.map(button)}</div>
    <p class="worksheet-legend">${nodes.some(({ calls }) => calls) ? t("worksheet.round.legend") : ""}</p>`;
}

/** @param {GrowthPicture} picture */
export function growth({ nodes, rounds_max, spreads }) {
  const row = (/** @type {Spread} */ { mode, counts }) => {
    const facts = { mode: t(`worksheet.mode.${mode}`), nodes: numberText(nodes) };
    const column = (/** @type {number} */ count) => html`<i ${share((100 * count) / nodes)}></i>`;
    return html`<li><b>${t("worksheet.growth.rounds", facts, counts.length)}</b><span>${counts.map(column)}</span></li>`;
  };
  return html`<ul class="gossip-growth" ${style("--rounds", rounds_max)}>${spreads.map(row)}</ul>`;
}
