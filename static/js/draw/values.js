/**
 * The shapes of values, and a value as a chip in running text. The colors are in tokens.css.
 *
 * @import { Style, Value } from "../model/values.js"
 */
import { html, nothing } from "lit";
import { colorOf, needsQuotes, STYLES, wordOf } from "../model/values.js";

export { colorOf };

/** Paths of 16 by 16, in the order of the styles. None may look like the sign of a state, such as a cross or an hourglass. */
export const SHAPES = {
  circle: "M8 1.3a6.7 6.7 0 1 0 .01 0z",
  diamond: "M8 0l8 8-8 8-8-8z",
  triangle: "M8 1l7.7 13.5H.3z",
  star: "M8 .3l2.3 5 5.5.6-4.1 3.8 1.1 5.4L8 12.4l-4.8 2.7 1.1-5.4L.2 5.9l5.5-.6z",
  square: "M2 2h12v12H2z",
  clover: "M4.2 6.6a4.1 4.1 0 1 1 7.6 0A4.1 4.1 0 1 1 8 12.9a4.1 4.1 0 1 1-3.8-6.3z",
  bowl: "M0 4h16a8 9 0 0 1-16 0z",
  drop: "M8 0c3 4 5.5 6.8 5.5 10a5.5 5.5 0 0 1-11 0C2.5 6.8 5 4 8 0z",
  heart: "M8 15C3 11 .5 8.5.5 5.5A3.9 3.9 0 0 1 8 4a3.9 3.9 0 0 1 7.5 1.5c0 3-2.5 5.5-7.5 9.5z",
  leaf: "M1 15C1 6 6 1 15 1c0 9-5 14-14 14z",
};
const PATHS = Object.values(SHAPES);
const GRAVESTONE = "M3.5 13V6a4.5 4.5 0 0 1 9 0v7H15v2.5H1V13z";

/** Return the path of a value's shape, 16 by 16, if it has one. @param {Style} style */
export function shapeOf(style) {
  if (typeof style === "string") return style === "deleted" ? GRAVESTONE : "";
  return /** @type {string} */ (PATHS[(style + Math.floor(style / STYLES)) % STYLES]);
}

/** Return a value's shape for a line of HTML. @param {Style} style */
export function valueShape(style) {
  return html`<svg class="value-shape" viewBox="0 0 16 16" aria-hidden="true"><path d=${shapeOf(style)}></path></svg>`;
}

/** Return a value with its shape, color, and version for a line of HTML. @param {Value} value @returns {unknown} */
export function valueChip(value) {
  if (value.items?.length) return value.items.map((item, i) => [i ? " " : "", valueChip({ ...item, version: "" })]);
  const word = needsQuotes(value) ? html`<q>${value.text}</q>` : wordOf(value);
  return html`<span class="chip value-chip" data-color=${colorOf(value)}>${value.style === "none" ? nothing : valueShape(value.style)}<b>${word}</b>${
    value.version ? html` <span>${value.version}</span>` : nothing
  }</span>`;
}
