/**
 * How fresh reads are: a chart for the cluster's settings, and a heat map of all others.
 *
 * @import { MeasuredBin as Bin, MeasuredRead, QuorumStaleness, StalenessCurve } from "../wire.js"
 * @typedef {StalenessCurve["curve"][number]} CurvePoint
 */
import { html, live, nothing, svg } from "lit";
import { style } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { wrap } from "./labels.js";

const WIDTH = 340;
const HEIGHT = 226;
/** The edges of the area inside the axes. */
const PLOT = { left: 44, right: WIDTH - 12, top: 12, bottom: HEIGHT - 40 };
/** Number of dots. Each one covers the same width on the time axis. */
const BINS = 9;
/** 99% of a normal distribution is within this many standard deviations. */
const Z99 = 2.576;
const TICK_GAP = 46;
/** Font size and line height of the axis titles. */
const AXIS = 11.5;
const LINE = 14;

/**
 * The probability that a read is fresh, by the time since the write's acknowledgment. The line and its band are the
 * model's, and the dots are measurements of the cluster.
 * @param {readonly CurvePoint[]} curve
 * @param {readonly Bin[]} bins
 * @param {CurvePoint} marked
 * @param {(place: number) => void} onPoint called with the point of the curve under the pointer
 */
export function chart(curve, bins, [marked_ms, markedShare], onPoint) {
  const { left, right, top, bottom } = PLOT;
  const last_ms = endOf(curve);
  const lowest = Math.min(0.9, ...curve.map(([, share, margin]) => share - margin), ...bins.map(({ low }) => low));
  const axisMin = Math.max(0, Math.floor(lowest * 10) / 10);
  /** The square root gives short times more room, and long ones still fit. @param {number} ms */
  const x = (ms) => left + (right - left) * Math.sqrt(Math.min(1, ms / last_ms));
  /** @param {number} share */
  const y = (share) => bottom - ((bottom - top) * (Math.max(axisMin, Math.min(1, share)) - axisMin)) / (1 - axisMin);
  /** Return the points of the curve, or of an edge of its band. @param {-1 | 0 | 1} side */
  const points = (side) => curve.map(([ms, share, margin]) => `${x(ms)} ${y(share + side * margin)}`);
  const reportNearestPoint = (/** @type {PointerEvent & { currentTarget: Element }} */ { offsetX, currentTarget }) => {
    const distances = curve.map(([ms]) => Math.abs(x(ms) - (offsetX / currentTarget.clientWidth) * WIDTH));
    onPoint(distances.indexOf(Math.min(...distances)));
  };
  const shareTick = (/** @type {number} */ share) => svg`
    <line class="grid" x1=${left} x2=${right} y1=${y(share)} y2=${y(share)}></line>
    <text class="tick end" x=${left - 6} y=${y(share) + 4}>${Math.round(share * 100)}%</text>`;
  const timeTick = (/** @type {number} */ ms) => svg`
    <line class="grid" x1=${x(ms)} x2=${x(ms)} y1=${bottom} y2=${bottom + 4}></line>
    <text class="tick" x=${x(ms)} y=${bottom + 16}>${ms}</text>`;
  const title = wrap(t("staleness.axis_time"), (right - left) / AXIS).map(
    (line, i) => svg`<text class="axis" x=${(left + right) / 2} y=${HEIGHT - 6 + i * LINE}>${line}</text>`,
  );
  const dot = (/** @type {Bin} */ { ms, count, share, low, high }) => {
    const isAtEnd = ms > last_ms * 0.9;
    return svg`<g class="measured" transform="translate(${x(ms)} 0)">
      <line y1=${y(low)} y2=${y(high)}></line>
      <rect x="-4" y=${y(share) - 4} width="8" height="8"></rect>
      <text class=${isAtEnd ? "end" : "start"} x=${isAtEnd ? -8 : 8} y=${y(share) + (share > 0.97 ? 14 : 4)}>${count}</text>
    </g>`;
  };
  return html`<svg viewBox="0 0 ${WIDTH} ${HEIGHT + (title.length - 1) * LINE}" role="img"
    aria-label=${t("staleness.chart")} @pointermove=${reportNearestPoint} @pointerdown=${reportNearestPoint}>
    ${shareTicks(axisMin).map(shareTick)} ${timeTicks(last_ms, x).map(timeTick)} ${title}
    <path class="band" d="M${[...points(1), ...points(-1).reverse()].join("L")}Z"></path>
    <path class="curve" d="M${points(0).join("L")}"></path>
    ${bins.map(dot)}
    <g class="reading-mark" transform="translate(${x(marked_ms)} 0)">
      <line y1=${top} y2=${bottom}></line>
      <circle r="4" cy=${y(markedShare)}></circle>
    </g>
  </svg>`;
}

/** Return the end of the time axis, in ms. @param {readonly CurvePoint[]} curve */
const endOf = (curve) => curve.at(-1)?.[0] || 1;

/**
 * Group reads by their place on a curve's time axis.
 * @param {readonly MeasuredRead[]} measured @param {readonly CurvePoint[]} curve @returns {Bin[]}
 */
export function binned(measured, curve) {
  const last_ms = endOf(curve);
  /** @type {{ ms: number, count: number, fresh: number }[]} */
  const bins = [];
  for (const { since_us, fresh } of measured) {
    const ms = Math.min(last_ms, since_us / 1000);
    const index = Math.min(BINS - 1, Math.floor(Math.sqrt(ms / last_ms) * BINS));
    bins[index] ??= { ms: 0, count: 0, fresh: 0 };
    const bin = bins[index];
    bin.ms += ms;
    bin.count += 1;
    if (fresh) bin.fresh += 1;
  }
  return bins
    .filter(Boolean)
    .map(({ ms, count, fresh }) => ({ ms: ms / count, count, share: fresh / count, ...wilson(fresh, count) }));
}

/**
 * Return the margin of error of a measured share (Wilson score interval).
 * @param {number} hits @param {number} count
 */
function wilson(hits, count) {
  const share = hits / count;
  const square = Z99 ** 2 / count;
  const center = (share + square / 2) / (1 + square);
  const half = (Z99 / (1 + square)) * Math.sqrt((share * (1 - share)) / count + square / (4 * count));
  return { low: Math.max(0, center - half), high: Math.min(1, center + half) };
}

/** Return round shares from 1 down to the start of the axis. @param {number} axisMin */
function shareTicks(axisMin) {
  let step = 0.05;
  if (axisMin < 0.5) step = 0.2;
  else if (axisMin < 0.8) step = 0.1;
  const ticks = [];
  // Rounding errors must not drop the last tick.
  for (let share = 1; share >= axisMin - 1e-9; share -= step) ticks.push(share);
  return ticks;
}

/**
 * Return round times with enough room between their labels.
 * @param {number} last_ms @param {(ms: number) => number} x
 */
function timeTicks(last_ms, x) {
  const ticks = [0];
  for (let decade = 0.01; decade <= last_ms; decade *= 10) {
    for (const digit of [1, 2, 5]) {
      const ms = Number((digit * decade).toPrecision(1));
      if (ms <= last_ms && x(ms) - x(/** @type {number} */ (ticks.at(-1))) >= TICK_GAP) ticks.push(ms);
    }
  }
  return ticks;
}

/** Format a share in percent. Never round an uncertain one to 100 or 0. @param {number} share */
export function percent(share) {
  const hundred = share * 100;
  if (share === 1 || share === 0) return `${hundred}%`;
  if (share > 0.9999) return "> 99.99%";
  if (share < 0.0001) return "< 0.01%";
  return `${hundred.toFixed(share > 0.99 || share < 0.01 ? 2 : 1)}%`;
}

/** Format a time with two significant digits. @param {number} ms */
export function span(ms) {
  return `${brief(ms)} ms`;
}

/** @param {number} ms */
function brief(ms) {
  return ms >= 100 ? ms.toFixed(0) : String(Number(ms.toPrecision(2)));
}

/**
 * All combinations of w (rows) and r (columns). Each cell shows how fresh reads are, and below that, how long writes
 * and reads take. Shades and bars repeat the numbers. A strong border marks w + r > n, and stripes mark the others.
 * @param {QuorumStaleness[]} cells
 * @param {{ n: number, w: number, r: number }} cluster its own cell is marked
 * @param {(quorums: { r: number, w: number }) => void} onCell
 */
export function heatMap(cells, cluster, onCell) {
  const counts = Array.from({ length: cluster.n }, (_, place) => place + 1);
  const bar = (/** @type {QuorumStaleness} */ cell, /** @type {"write" | "read"} */ name) => {
    const ms = cell[`${name}_ms`];
    const most_ms = Math.max(...cells.map((other) => other[`${name}_ms`]));
    return html`<span class="latency ${name}" aria-hidden="true"
      ${style("--part", most_ms > 0 ? ms / most_ms : 0)}>${brief(ms)}</span>`;
  };
  const button = (/** @type {QuorumStaleness} */ cell) => {
    const { r, w, fresh, read_ms, write_ms } = cell;
    const kind = cell.overlaps ? "overlaps" : "partial";
    const isOwn = r === cluster.r && w === cluster.w;
    const title = t("map.cell", { r, w, fresh: short(fresh), read: span(read_ms), write: span(write_ms) });
    return html`<td><button class="cell ${kind}" type="button" data-r=${r} data-w=${w} title=${title}
      aria-current=${isOwn ? "true" : nothing} tabindex=${live(isOwn ? 0 : -1)} ${style("--fresh", fresh)}
      @click=${() => onCell({ r, w })} @keydown=${moveFocus}>
      <span class="unseen">${title} ${t(`map.${kind}`)}</span>
      <span class="fresh" aria-hidden="true">${short(fresh)}</span>${bar(cell, "write")}${bar(cell, "read")}
    </button></td>`;
  };
  const row = (/** @type {number} */ w) => cells.filter((cell) => cell.w === w).sort((a, b) => a.r - b.r);
  return html`<thead><tr><td></td>${counts.map((r) => html`<th scope="col">r = ${r}</th>`)}</tr></thead>
    <tbody>${counts.map((w) => html`<tr><th scope="row">w = ${w}</th>${row(w).map(button)}</tr>`)}</tbody>`;
}

/** Move between cells with the arrow keys. @param {KeyboardEvent & { currentTarget: HTMLElement }} event */
function moveFocus(event) {
  const step = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] }[event.key];
  if (!step) return;
  event.preventDefault();
  event.stopPropagation();
  const [down, right] = step;
  const { r, w } = event.currentTarget.dataset;
  const table = /** @type {HTMLTableElement} */ (event.currentTarget.closest("table"));
  const next = table.querySelector(`[data-w="${Number(w) + down}"][data-r="${Number(r) + right}"]`);
  if (!(next instanceof HTMLElement)) return;
  for (const button of table.querySelectorAll("button")) button.tabIndex = button === next ? 0 : -1;
  next.focus();
}

/** Format a share to fit into a cell. Never round up to 100%. @param {number} share */
function short(share) {
  if (share === 1) return "100%";
  return share > 0.99 ? `${(Math.floor(share * 1000) / 10).toFixed(1)}%` : `${Math.floor(share * 100)}%`;
}
