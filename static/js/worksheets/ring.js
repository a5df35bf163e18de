/**
 * A ring whose virtual nodes are evenly spaced, so that each has room for a finger.
 *
 * @import { RingPicture, RingPlace } from "../wire.js"
 * @import { Targets } from "./targets.js"
 */
import { html, nothing, svg } from "lit";
import { onEllipse, xy } from "../draw/geometry.js";
import { listed, t } from "../lib/words.js";
import { at } from "./targets.js";

/** The radius of the ring, of the key's name, and of the arrow, in percent of the picture. */
const RADIUS = { ring: 41.5, key: 24, arrow: 29 };
/** Light colors that differ in gray, too. */
const RACK_COLORS = [4, 6, 8];

/** @param {RingPicture} picture @param {Targets} targets */
export function ring({ degrees, places, copies }, targets) {
  /** @param {number} place @param {number} radius */
  const point = (place, radius) => {
    const { x, y } = onEllipse(degrees + (360 * (place + 0.5)) / places.length, radius);
    return { x: 50 + x, y: 50 + y };
  };
  const key = -0.5;
  /** @param {number} from @param {number} to @param {number} radius */
  const arc = (from, to, radius) =>
    `M${xy(point(from, radius))}A${radius} ${radius} 0 ${Number(to - from > places.length / 2)} 1 ${xy(point(to, radius))}`;
  const walked = places.findIndex(({ state }) => state === "open") - 1;
  const racks = [...new Set(places.map(({ rack }) => rack))].sort();

  const button = (/** @type {RingPlace} */ { node, rack, state }, /** @type {number} */ place) => {
    const rackName = rack ? t("worksheet.ring.rack", { rack }) : "";
    const names = [
      t("worksheet.ring.place", { place: place + 1, node }),
      rackName,
      state === "chosen" && t("worksheet.ring.chosen"),
    ];
    const label = names.filter(Boolean).join(t("language.comma"));
    const color = rack ? RACK_COLORS[racks.indexOf(rack)] : Number(node.slice(1));
    const content = html`<b>${node}</b> ${rack ? html`<small>${rackName}</small>` : nothing}`;
    return targets.button(String(place), point(place, RADIUS.ring), { label, state, color }, content);
  };
  const chosen = places.filter(({ state }) => state === "chosen").map(({ node }) => node);
  const slots = Array.from({ length: copies }, (_, i) => html`<b>${chosen[i] ?? nothing}</b>`);
  return html`<div class="ring-walk">
    <svg viewBox="0 0 100 100" aria-hidden="true">
      <marker id="${targets.id}-arrow" viewBox="0 0 10 10" refX="3" refY="5" markerWidth="6" markerHeight="6" orient="auto"><path d="M0 0l10 5-10 5z"></path></marker>
      <circle cx="50" cy="50" r=${RADIUS.ring}></circle>
      ${walked >= 0 ? svg`<path class="walked" d=${arc(key, walked, RADIUS.ring)}></path>` : nothing}
      <path d="M${xy(point(key, RADIUS.key))}L${xy(point(key, RADIUS.ring))}"></path>
      <path d=${arc(key, 0.8, RADIUS.arrow)} marker-end="url(#${targets.id}-arrow)"></path>
    </svg>
    <b class="ring-walk-key" ${at(point(key, RADIUS.key))}>${t("worksheet.ring.key")}</b>
    <p class="ring-walk-copies" ${at({ x: 50, y: 50 })} role="img"
      aria-label="${t("worksheet.ring.replicas")} ${listed(chosen)}">${slots}</p>
    ${places.map(button)}</div>`;
}
