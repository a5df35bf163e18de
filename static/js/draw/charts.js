/**
 * How fresh reads are: a chart for the cluster's settings, and a heat map of all others.
 *
 * @typedef {{ since_us: number, fresh: boolean, read: string }} Measured a read in the cluster
 * @typedef {{ ms: number, count: number, share: number, low: number, high: number }} Bin
 *
 * @typedef {{ r: number, w: number, fresh: number, t_visibility_ms: number, read_ms: number, write_ms: number }} Cell
 */
import { select } from "d3-selection";
import { t } from "../lib/words.js";
import { wrap } from "./wrap.js";

const WIDTH = 340;
const HEIGHT = 226;
const MARGIN = { left: 44, right: 12, top: 12, bottom: 40 };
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
 */
export class Chart {
  /** @param {HTMLElement} box */
  constructor(box) {
    this.svg = select(box)
      .append("svg")
      .attr("viewBox", `0 0 ${WIDTH} ${HEIGHT}`)
      .attr("role", "img")
      .attr("aria-label", t("staleness.chart"));
    /** Called with the point of the curve under the pointer. @type {(place: number) => void} */
    this.onPoint = () => {};
    /** @type {readonly (readonly [ms: number, share: number, margin: number])[]} */
    this.curve = [];
    this.last_ms = 1;
    this.least = 0;
    this.svg.on("pointermove pointerdown", (/** @type {PointerEvent} */ event) => {
      const at = (event.offsetX / /** @type {SVGSVGElement} */ (this.svg.node()).clientWidth) * WIDTH;
      this.onPoint(
        nearest(
          this.curve.map(([ms]) => this.x(ms)),
          at,
        ),
      );
    });
  }

  /** The square root gives short times more room, and long ones still fit. @param {number} ms */
  x(ms) {
    return MARGIN.left + (WIDTH - MARGIN.left - MARGIN.right) * Math.sqrt(Math.min(1, ms / this.last_ms));
  }

  /** @param {number} share */
  y(share) {
    const part = (Math.max(this.least, Math.min(1, share)) - this.least) / (1 - this.least);
    return HEIGHT - MARGIN.bottom - (HEIGHT - MARGIN.top - MARGIN.bottom) * part;
  }

  /**
   * @param {readonly (readonly [ms: number, share: number, margin: number])[]} curve
   * @param {readonly Measured[]} measured
   */
  draw(curve, measured) {
    this.curve = curve;
    this.last_ms = curve.at(-1)?.[0] || 1;
    const bins = binned(measured, this.last_ms);
    const lowest = Math.min(0.9, ...curve.map(([, share, margin]) => share - margin), ...bins.map(({ low }) => low));
    this.least = Math.max(0, Math.floor(lowest * 10) / 10);
    this.svg.selectAll("*").remove();
    this.axes();
    const upper = curve.map(([ms, share, margin]) => `${this.x(ms)} ${this.y(share + margin)}`);
    const lower = curve.map(([ms, share, margin]) => `${this.x(ms)} ${this.y(share - margin)}`).reverse();
    this.svg
      .append("path")
      .attr("class", "band")
      .attr("d", `M${[...upper, ...lower].join("L")}Z`);
    this.svg
      .append("path")
      .attr("class", "curve")
      .attr("d", `M${curve.map(([ms, share]) => `${this.x(ms)} ${this.y(share)}`).join("L")}`);
    for (const bin of bins) this.bin(bin);
    this.mark = this.svg.append("g").attr("class", "reading-mark");
    this.mark
      .append("line")
      .attr("y1", MARGIN.top)
      .attr("y2", HEIGHT - MARGIN.bottom);
    this.mark.append("circle").attr("r", 4);
  }

  axes() {
    const { svg } = this;
    const right = WIDTH - MARGIN.right;
    const foot = HEIGHT - MARGIN.bottom;
    for (const share of shareTicks(this.least)) {
      svg
        .append("line")
        .attr("class", "grid")
        .attr("x1", MARGIN.left)
        .attr("x2", right)
        .attr("y1", this.y(share))
        .attr("y2", this.y(share));
      svg
        .append("text")
        .attr("class", "tick end")
        .attr("x", MARGIN.left - 6)
        .attr("y", this.y(share) + 4)
        .text(`${Math.round(share * 100)}%`);
    }
    for (const ms of timeTicks(this.last_ms, (time_ms) => this.x(time_ms))) {
      svg
        .append("line")
        .attr("class", "grid")
        .attr("x1", this.x(ms))
        .attr("x2", this.x(ms))
        .attr("y1", foot)
        .attr("y2", foot + 4);
      svg
        .append("text")
        .attr("class", "tick")
        .attr("x", this.x(ms))
        .attr("y", foot + 16)
        .text(String(ms));
    }
    const about = wrap(t("staleness.axis_time"), right - MARGIN.left, AXIS);
    svg.attr("viewBox", `0 0 ${WIDTH} ${HEIGHT + (about.length - 1) * LINE}`);
    for (const [place, line] of about.entries()) {
      svg
        .append("text")
        .attr("class", "axis")
        .attr("x", (MARGIN.left + right) / 2)
        .attr("y", HEIGHT - 6 + place * LINE)
        .text(line);
    }
  }

  /** @param {Bin} bin */
  bin({ ms, count, share, low, high }) {
    const group = this.svg
      .append("g")
      .attr("class", "measured")
      .attr("transform", `translate(${this.x(ms)} 0)`);
    group.append("line").attr("y1", this.y(low)).attr("y2", this.y(high));
    group
      .append("rect")
      .attr("x", -4)
      .attr("y", this.y(share) - 4)
      .attr("width", 8)
      .attr("height", 8);
    group
      .append("text")
      .attr("x", ms > this.last_ms * 0.9 ? -8 : 8)
      .attr("class", ms > this.last_ms * 0.9 ? "end" : "start")
      .attr("y", this.y(share) + (share > 0.97 ? 14 : 4))
      .text(`${count}`);
  }

  /** Mark a point on the curve. @param {number} place */
  point(place) {
    const [ms, share] = this.curve[place] ?? [0, 0];
    this.mark
      ?.attr("transform", `translate(${this.x(ms)} 0)`)
      .select("circle")
      .attr("cy", this.y(share));
  }
}

/** @param {readonly Measured[]} measured @param {number} last_ms @returns {Bin[]} */
function binned(measured, last_ms) {
  /** @type {{ ms: number, count: number, fresh: number }[]} */
  const bins = [];
  for (const { since_us, fresh } of measured) {
    const ms = Math.min(last_ms, since_us / 1000);
    const place = Math.min(BINS - 1, Math.floor(Math.sqrt(ms / last_ms) * BINS));
    bins[place] ??= { ms: 0, count: 0, fresh: 0 };
    const bin = bins[place];
    bin.ms += ms;
    bin.count += 1;
    bin.fresh += Number(fresh);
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

/** @param {number} least */
function shareTicks(least) {
  const step = least < 0.5 ? 0.2 : least < 0.8 ? 0.1 : 0.05;
  const ticks = [];
  for (let share = 1; share >= least - 1e-9; share -= step) ticks.push(share);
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

/** @param {number[]} places @param {number} at */
function nearest(places, at) {
  let best = 0;
  for (const [place, x] of places.entries())
    if (Math.abs(x - at) < Math.abs(/** @type {number} */ (places[best]) - at)) best = place;
  return best;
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
export function brief(ms) {
  return ms >= 100 ? ms.toFixed(0) : String(Number(ms.toPrecision(2)));
}

/**
 * All combinations of w (rows) and r (columns). Each cell shows how fresh reads are, and below that, how long writes
 * and reads take. Shades and bars repeat the numbers. A strong border marks w + r > n, and stripes mark the others.
 */
export class HeatMap {
  /** @param {HTMLTableElement} table @param {(r: number, w: number) => void} onCell */
  constructor(table, onCell) {
    this.table = table;
    this.head = table.createTHead();
    this.body = table.createTBody();
    /** By row and column. @type {HTMLButtonElement[][]} */
    this.buttons = [];
    table.addEventListener("click", (event) => {
      const { r, w } = buttonOf(event)?.dataset ?? {};
      if (r && w) onCell(Number(r), Number(w));
    });
    table.addEventListener("keydown", (event) => this.press(event));
  }

  /** @param {Cell[]} cells @param {number} n */
  draw(cells, n) {
    const held = this.buttons.flat().find((one) => one === document.activeElement)?.dataset;
    const most = {
      read_ms: Math.max(...cells.map(({ read_ms }) => read_ms)),
      write_ms: Math.max(...cells.map(({ write_ms }) => write_ms)),
    };
    const counts = Array.from({ length: n }, (_, place) => place + 1);
    const head = element("tr");
    head.append(element("td"), ...counts.map((r) => Object.assign(element("th", `r = ${r}`), { scope: "col" })));
    this.head.replaceChildren(head);
    this.buttons = counts.map((w) =>
      counts.map((r) => button(/** @type {Cell} */ (cells.find((cell) => cell.r === r && cell.w === w)), most, n)),
    );
    this.body.replaceChildren(
      ...this.buttons.map((buttons, place) => {
        const row = element("tr");
        row.append(Object.assign(element("th", `w = ${place + 1}`), { scope: "row" }));
        for (const one of buttons) {
          const cell = element("td");
          cell.append(one);
          row.append(cell);
        }
        return row;
      }),
    );
    // Keep the keyboard focus on its cell when the numbers change.
    if (held) this.buttons[Number(held.w) - 1]?.[Number(held.r) - 1]?.focus();
  }

  /** Mark the cluster's own cell. @param {number} r @param {number} w @param {number} n */
  mark(r, w, n) {
    if (this.buttons.length !== n) return;
    for (const one of this.buttons.flat()) {
      const isNow = Number(one.dataset.r) === r && Number(one.dataset.w) === w;
      if (isNow) one.setAttribute("aria-current", "true");
      else one.removeAttribute("aria-current");
      one.tabIndex = isNow ? 0 : -1;
    }
  }

  /** Move between cells with the arrow keys. @param {KeyboardEvent} event */
  press(event) {
    const { r, w } = buttonOf(event)?.dataset ?? {};
    const steps = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] }[event.key];
    if (!r || !w || !steps) return;
    event.preventDefault();
    event.stopPropagation();
    const next =
      this.buttons[Number(w) - 1 + /** @type {number} */ (steps[0])]?.[
        Number(r) - 1 + /** @type {number} */ (steps[1])
      ];
    if (!next) return;
    for (const one of this.buttons.flat()) one.tabIndex = one === next ? 0 : -1;
    next.focus();
  }
}

/** @param {Cell} cell @param {{ read_ms: number, write_ms: number }} most @param {number} n */
function button({ r, w, fresh, read_ms, write_ms }, most, n) {
  const cellButton = element("button");
  const overlaps = w + r > n;
  cellButton.type = "button";
  cellButton.className = `cell ${overlaps ? "overlaps" : "partial"}`;
  cellButton.dataset.r = String(r);
  cellButton.dataset.w = String(w);
  cellButton.title = t("map.cell", { r, w, fresh: short(fresh), read: span(read_ms), write: span(write_ms) });
  cellButton.style.setProperty("--fresh", String(fresh));
  cellButton.append(
    part("unseen", `${cellButton.title} ${t(overlaps ? "map.overlaps" : "map.partial")}`),
    drawn(part("fresh", short(fresh))),
    drawn(bar("write", write_ms, most.write_ms)),
    drawn(bar("read", read_ms, most.read_ms)),
  );
  return cellButton;
}

/** @param {string} name @param {number} ms @param {number} most_ms */
function bar(name, ms, most_ms) {
  const latencyBar = part(`latency ${name}`, brief(ms));
  latencyBar.style.setProperty("--part", String(most_ms > 0 ? ms / most_ms : 0));
  return latencyBar;
}

/** @param {string} name @param {string} text */
function part(name, text) {
  return Object.assign(element("span", text), { className: name });
}

/** Hide an element from screen readers, because the text says the same. @param {HTMLElement} element */
function drawn(element) {
  element.setAttribute("aria-hidden", "true");
  return element;
}

/** Format a share to fit into a cell. Never round up to 100%. @param {number} share */
function short(share) {
  if (share === 1) return "100%";
  return share > 0.99 ? `${(Math.floor(share * 1000) / 10).toFixed(1)}%` : `${Math.floor(share * 100)}%`;
}

/** @param {Event} event */
function buttonOf(event) {
  return /** @type {HTMLElement} */ (event.target).closest("button");
}

/** @template {keyof HTMLElementTagNameMap} K @param {K} tag @param {string} [text] */
function element(tag, text = "") {
  return Object.assign(document.createElement(tag), { textContent: text });
}
