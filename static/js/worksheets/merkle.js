/**
 * Merkle trees: two that face each other, the way down a large one, and what a comparison costs.
 *
 * @import { CostsPicture, ExchangeCost, FanPicture, TreeFork, TreesPicture } from "../wire.js"
 * @import { Targets } from "./targets.js"
 */
import { html, nothing, svg } from "lit";
import { SHAPES, shapeOf, valueShape } from "../draw/values.js";
import { share, style } from "../lib/templates.js";
import { sampleText, t } from "../lib/words.js";
import { STYLES } from "../model/values.js";
import { at, numberText } from "./targets.js";

/** How far a root is from the edge, and a level from the next one, in percent of the picture. */
const ROOT_X = 6;
const LEVEL_X = 10.5;
const EDGES = { left: 0, right: 100 };
/** @typedef {keyof typeof EDGES} Edge */

/**
 * Return the styles of a fork's two hashes. No other fork has them, and a pair only shares a color or a shape if its
 * hashes are equal.
 * @param {TreeFork} fork @param {number} index from 0 to 14
 */
function stylesOf({ own, theirs }, index) {
  if (theirs === null) return { own: index, theirs: null };
  // From one ten to the next, the same color has the next shape.
  const other = 2 * STYLES + index - (index % STYLES) + ((index + 3) % STYLES);
  return { own: index, theirs: theirs === own ? index : other };
}

/** @param {number | null} look */
function shapeName(look) {
  const [name] = Object.entries(SHAPES).find(([, path]) => path === shapeOf(look ?? 0)) ?? [];
  return t(`worksheet.shape.${name}`);
}

/** @param {TreesPicture} picture @param {Targets} targets */
export function trees({ forks, compared, trips }, targets) {
  /** @param {TreeFork} fork @param {"theirs" | "own"} side */
  const point = ({ level, place }, side) => {
    const x = ROOT_X + level * LEVEL_X;
    return { x: side === "own" ? 100 - x : x, y: (100 * (place + 0.5)) / 2 ** level };
  };
  const sides = /** @type {const} */ (["theirs", "own"]);
  const branch = (/** @type {TreeFork} */ fork) => {
    const parent = forks.find(({ target }) => target === fork.parent);
    if (!parent) return nothing;
    return sides.map((side) => {
      const [from, to] = [point(parent, side), point(fork, side)];
      return svg`<path data-state=${stateOf(fork)} d="M${from.x} ${from.y}V${to.y}H${to.x}"></path>`;
    });
  };
  const pair = (/** @type {TreeFork} */ fork, /** @type {number} */ index) => {
    const looks = stylesOf(fork, index);
    const state = stateOf(fork);
    const place = fork.level
      ? t("worksheet.trees.fork", { level: fork.level, place: fork.place + 1 })
      : t("worksheet.trees.root");
    const name = fork.key ? sampleText(fork.key) : place;
    const label = t("worksheet.trees.pair", { fork: name, theirs: shapeName(looks.theirs), own: shapeName(looks.own) });
    const key = fork.key
      ? html`<span class="merkle-key" ${at({ x: 50, y: point(fork, "own").y })} data-state=${state} aria-hidden="true">${name}</span>`
      : nothing;
    const hash = (/** @type {"theirs" | "own"} */ side) => {
      const look = looks[side];
      const about = {
        label,
        state,
        color: look === null ? undefined : look % STYLES,
        isTwin: side === "theirs" || state === "unsent",
      };
      return targets.button(
        fork.target,
        point(fork, side),
        about,
        html`<span>${look === null ? "?" : valueShape(look)}</span>`,
      );
    };
    return [sides.map(hash), key];
  };
  /** @param {Edge} edge @param {string} text */
  const name = (edge, text) => html`<b data-edge=${edge} ${at({ x: EDGES[edge], y: 5 })}>${text}</b>`;
  /** @param {Edge} edge @param {number} number @param {string} text */
  const counter = (edge, number, text) =>
    html`<p class="merkle-counter" data-edge=${edge} ${at({ x: EDGES[edge], y: 93 })}><b>${number}</b> ${text}</p>`;
  return html`<div class="merkle-trees">
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">${forks.map(branch)}</svg>
    ${name("left", "n1")}${name("right", trips ? t("worksheet.trees.own") : "n2")}
    ${forks.map(pair)}
    ${trips ? [counter("left", trips, t("worksheet.trees.trips", {}, trips)), counter("right", compared, t("worksheet.trees.compared"))] : nothing}
  </div>`;
}

/** @param {TreeFork} fork */
const stateOf = ({ theirs, state }) => (theirs === null ? "unsent" : state);

/** @param {FanPicture} picture */
export function fan({ branches, path, is_counted }) {
  /** @param {number} count @param {number} marked */
  const level = (
    count,
    marked,
  ) => html`<p>${Array.from({ length: count }, (_, i) => html`<i ?data-marked=${i === marked}></i>`)}
    <small>${is_counted ? `+${count}` : ""}</small></p>`;
  // A wedge leads from the branch that differs to the next level.
  const wedge = (/** @type {number} */ depth) =>
    html`<hr ${share(depth ? (100 * (path[depth - 1] + 0.5)) / branches : 50)}>`;
  return html`<div class="merkle-fan" ${style("--branches", branches)} role="img"
    aria-label=${t("worksheet.count.picture", { branches, levels: path.length })}>
    ${level(1, 0)}${path.map((marked, depth) => [wedge(depth), level(branches, marked)])}</div>`;
}

/** @param {number} bytes */
function bytesText(bytes) {
  const [unit, size] = bytes < 1e6 ? ["kilobyte", 1e3] : ["megabyte", 1e6];
  return (bytes / size).toLocaleString(document.documentElement.lang, {
    style: "unit",
    unit,
    maximumSignificantDigits: 2,
  });
}

/** @param {CostsPicture} picture */
export function costs({ keys, with_list, with_tree }) {
  const row = (/** @type {keyof ExchangeCost} */ name) => {
    const amounts = [with_list[name], with_tree[name]];
    const cell = (/** @type {number} */ amount) =>
      html`<td ${share((100 * amount) / Math.max(...amounts))} ?data-least=${amount === Math.min(...amounts)}>${name === "bytes" ? bytesText(amount) : numberText(amount)}</td>`;
    return html`<tr><th scope="row">${t(`worksheet.costs.${name}`)}</th>${amounts.map(cell)}</tr>`;
  };
  const heads = [
    t("worksheet.costs.keys", { keys: numberText(keys) }),
    t("worksheet.costs.list"),
    t("worksheet.costs.tree"),
  ];
  return html`<table class="merkle-costs"><thead><tr>${heads.map((head) => html`<th scope="col">${head}</th>`)}</tr></thead>
    <tbody>${row("comparisons")}${row("bytes")}${row("trips")}</tbody></table>`;
}
