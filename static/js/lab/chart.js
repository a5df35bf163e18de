/**
 * A run as a chart: its steps are numbered rows, and each node has a lane for its memory and one for its disk.
 *
 * A place is "memory" or "disk". A row's cells are the places that change in it, and each cell begins a block in its
 * lane. A cell of the kind "held" has data. Everything is in one CSS grid, whose rows and columns count from 1.
 *
 * @import { Chart, Label, ChartRow, LabSentence } from "./answers.js"
 * @import { LineMark } from "./editor.js"
 */
import { html, keyed, nothing } from "lit";
import { valueChip, valueShape } from "../draw/values.js";
import { announced, show, style } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { colorOf, VALUES } from "../model/values.js";
import { sentence, withCode, withData } from "./answers.js";
import { icon } from "./checks.js";
import { toValue } from "./picture.js";

/** A block with a longer line than this gets a wide lane. */
const NARROW_LETTERS = 9;
/** The room to the right of a blamed node, in pixels. */
const BLAME_MARGIN = 8;
const BLOCK_LINES_MAX = 5;
const REPLY_LETTERS_MAX = 24;

export class ChartView {
  /** @type {Chart | null} */
  chart = null;
  source = "";
  /** The number of the selected row, or 0. */
  selected = 0;

  /** @param {HTMLElement} box @param {(marks: LineMark[]) => void} onMarks */
  constructor(box, onMarks) {
    this.box = box;
    this.onMarks = onMarks;
  }

  /** @param {Chart} chart @param {string} source the code that ran */
  show(chart, source) {
    this.chart = chart;
    this.source = source;
    this.#select(0);
    this.#revealBlamedNode();

    // In a long run, the rows that matter are far down. Only the rows move, so that the sentences stay in sight.
    const scroller = this.box.querySelector(".chart");
    const blamedRow = this.box.querySelector(`[data-row="${chart.marks[0]?.row}"]`);
    if (!scroller || !blamedRow) return;
    const overflow = blamedRow.getBoundingClientRect().bottom - scroller.getBoundingClientRect().bottom;
    scroller.scrollTop += Math.max(0, overflow);
  }

  /** If the lanes don't fit, scroll sideways to the node that's blamed. On a phone, the sentences' box scrolls, too. */
  #revealBlamedNode() {
    const blame = this.box.querySelector(".chart-blame");
    if (!blame) return;
    for (const scroller of this.box.querySelectorAll(".chart, .chart-scroller")) {
      const overflow = blame.getBoundingClientRect().right - scroller.getBoundingClientRect().right;
      if (overflow > 0) scroller.scrollLeft += overflow + BLAME_MARGIN;
    }
  }

  /** Select a row, and mark its lines in the editor. With 0, select none, and mark all blamed lines. @param {number} number */
  #select(number) {
    const { chart, box } = this;
    if (!chart) return;
    this.selected = number;
    // Another chart starts at its top.
    show(keyed(chart, this.#template(chart)), box);
    box.querySelector(".chart-row [aria-pressed=true]")?.closest(".chart-row")?.scrollIntoView({ block: "nearest" });

    /** @type {LineMark[]} */
    const marks = chart.marks
      .filter(({ row }) => !number || row === number)
      .map(({ line, note }) => ({ line, actor: "", kind: "blamed", note: sentence(note) }));
    const executedLines = chart.rows[number - 1]?.lines ?? [];
    for (const line of executedLines) marks.push({ line, actor: "", kind: "now", note: "" });
    this.onMarks(marks);
  }

  /** Select the row under the pointer, or deselect it. @param {MouseEvent} event */
  #click({ target, clientX, clientY }) {
    // The blocks lie on top of the rows, and one can span several.
    const elements = [/** @type {Element} */ (target), ...document.elementsFromPoint(clientX, clientY)];
    const row = elements.map((element) => element.closest("[data-row]")).find(Boolean);
    const number = Number(row?.getAttribute("data-row") ?? 0);
    this.#select(number === this.selected ? 0 : number);
  }

  /** Draw the explanation, the grid, and the details of the selected row. @param {Chart} chart */
  #template(chart) {
    const details = chart.rows[this.selected - 1]?.details ?? [];
    const items = details.map((detail) => html`<li>${withData(detail)}</li>`);
    return html`<div class="chart-scroller">
        ${drawExplanation(chart, this.source)}
        ${this.#grid(chart)}
      </div>
      <div class="chart-details" ${announced} tabindex="0" ?hidden=${!details.length}>
        <b class="chip square chart-number">${this.selected}</b><ul>${items}</ul>
      </div>`;
  }

  /** Draw the rows, and the lanes on top of them. Memory only gets lanes if the code uses it. @param {Chart} chart */
  #grid({ nodes, rows }) {
    const dataCells = rows.flatMap(({ cells }) => cells).filter(({ kind }) => kind === "held");
    const places = dataCells.some(({ place }) => place === "memory") ? ["memory", "disk"] : ["disk"];
    const isWordy = dataCells.some(({ label }) => label.rest.split("\n").some((line) => line.length > NARROW_LETTERS));
    // The first column has the text, and a gap for the wires comes before each node.
    const firstColumns = nodes.map((_, i) => 3 + i * (places.length + 1));

    const headings = nodes.map((node, i) => drawHeading(node, places, firstColumns[i]));
    const lanes = nodes.map((node, i) => [
      places.map((place, offset) => drawLane(rows, node, place, firstColumns[i] + offset)),
      rows.map((row, index) => drawSigns(row, index + 1, node, firstColumns[i], places.length)),
    ]);
    return html`<div class="chart" dir="ltr" ?data-wordy=${isWordy} ${style("--nodes", nodes.length)}
      ${style("--lane-count", nodes.length * places.length)}
      ${style("--lanes", places.map(() => "var(--lane)").join(" "))}>
      <div class="chart-head" aria-hidden="true">${headings}</div>
      <div class="chart-rows" @click=${(/** @type {MouseEvent} */ event) => this.#click(event)}>
        ${rows.map((row, i) => drawRow(row, i + 1, i + 1 === this.selected))}
        <div class="chart-lanes" aria-hidden="true">${lanes}</div>
      </div>
    </div>`;
  }
}

/** Place an element in a grid. @param {number} row @param {number} endRow the first one below it @param {number} column */
function area(row, endRow, column, columns = 1) {
  return style("grid-area", `${row} / ${column} / ${endRow} / span ${columns}`);
}

/** Say what has happened and why, and quote the blamed lines of the code. @param {Chart} chart @param {string} source */
function drawExplanation({ marks, passes, title, why }, source) {
  const sourceLines = source.split("\n");
  const blamedLines = [...new Set(marks.map(({ line }) => line))].sort((a, b) => a - b);
  const excerpt = blamedLines.map((line) => html`<li><b>${line}</b><code>${sourceLines[line - 1]?.trim()}</code></li>`);
  const reasons = why.map((reason) => html`<span>${withCode(reason)} </span>`);
  return html`<div class="chart-says" ?data-passes=${passes}>
    <h2>${withChips(title)}</h2>
    ${reasons.length ? html`<p class="card small ${passes ? "ok" : "fail"}">${reasons}</p>` : nothing}
    <ul class="card small chart-excerpt" dir="ltr">${excerpt}</ul>
  </div>`;
}

/** Return a title with its values, such as "plum", as colored chips. @param {LabSentence} title */
function withChips({ code, facts }) {
  // Between null characters, the values can be found again in the text of any language.
  const markedFacts = { ...facts };
  for (const name of ["value", "other_value"]) {
    if (VALUES.includes(String(facts[name]))) markedFacts[name] = `\0${facts[name]}\0`;
  }
  const parts = sentence({ code, facts: markedFacts }).split("\0");
  return parts.map((part, i) => (i % 2 ? valueChip(toValue({ value: part, rest: "" })) : withCode(part)));
}

/** Name a node, and below that, each of its lanes. @param {string} node @param {string[]} places @param {number} column its first */
function drawHeading(node, places, column) {
  const laneNames = places.map(
    (place, offset) => html`<span ${area(2, 3, column + offset)}><span>${t(`exercise.chart.place.${place}`)}</span>
      <small>${t(`exercise.chart.short_place.${place}`)}</small></span>`,
  );
  return html`<b ${area(1, 2, column, places.length)}>${node}</b>${laneNames}`;
}

/** Draw a step as a button with its text, its replies, and its result. @param {ChartRow} row @param {number} number @param {boolean} isSelected */
function drawRow({ text, detail, replies, end, is_key }, number, isSelected) {
  return html`<div class="chart-row" data-row=${number} ?data-key=${is_key} ${style("grid-row", number)}>
    <button type="button" aria-pressed=${isSelected}>
      <b class="chip square chart-number">${number}</b> <b>${withCode(text)}</b>
      <span class="chart-more">${detail ? html`<span class="chart-detail">${withCode(detail)}</span>` : nothing}
        ${replies.map(drawReply)}
        ${end ? drawResult(end) : nothing}
      </span>
    </button>
  </div>`;
}

/** Draw a node's reply. One without a label is an acknowledgment. @param {ChartRow["replies"][number]} reply */
function drawReply({ node, label, decides }) {
  const color = decides && label ? colorOf(toValue(label)) : nothing;
  const contents = label
    ? html`<b>${node}</b> ${shortText(label)}`
    : html`${icon("ok")}<b>${node}</b> <span class="unseen">${t("exercise.chart.acknowledged")}</span>`;
  return html`<span class="chart-reply" data-color=${color} ?data-decides=${decides}>${contents}</span> `;
}

/** Draw how an operation has ended. @param {NonNullable<ChartRow["end"]>} end */
function drawResult({ word, text }) {
  const state = word === "wrong" ? "violated" : word;
  return html`<b class="chart-end" data-state=${state}>${icon(state)}<span>${withCode(text)}</span></b>`;
}

/** Return the value in a label, or else the start of its other data. @param {Label} label */
function shortText({ value, rest }) {
  if (value) return value;
  return rest.length > REPLY_LETTERS_MAX ? `${rest.slice(0, REPLY_LETTERS_MAX - 1)}…` : rest;
}

/**
 * Draw a node's memory or disk over time. Each block lasts until the next change, but a wipe takes only one row.
 * @param {ChartRow[]} rows @param {string} node @param {string} place @param {number} column
 */
function drawLane(rows, node, place, column) {
  const laneEnd = rows.length + 1;
  const changes = rows.flatMap(({ cells }, i) => {
    const lastCell = cells.findLast((cell) => cell.node === node && cell.place === place);
    return lastCell ? { cell: lastCell, row: i + 1 } : [];
  });
  const blocks = changes.map(({ cell, row }, i) => {
    const nextChange = changes[i + 1]?.row ?? laneEnd;
    return drawBlock(cell, area(row, cell.kind === "wiped" ? row + 1 : nextChange, column));
  });
  return html`<div class="chart-lane" ${area(1, laneEnd, column)}></div>${blocks}`;
}

/** Draw what a place holds, or that it's wiped or down. @param {ChartRow["cells"][number]} cell @param {ReturnType<typeof area>} gridArea */
function drawBlock({ kind, label, text }, gridArea) {
  if (kind !== "held")
    return html`<div class="chart-block" data-kind=${kind} ${gridArea}>
      <div>${icon("down")}<b><span>${t(`exercise.chart.kind.${kind}`)}</span></b></div></div>`;

  const value = toValue(label);
  // A zero-width space lets a nested tuple wrap after its first part.
  const lines = label.rest.replaceAll("),", "),\u200b").split("\n").slice(0, BLOCK_LINES_MAX);
  return html`<div class="chart-block" data-color=${colorOf(value)} title=${text} ${gridArea}><div>
    ${label.value ? html`<b>${valueShape(value.style)}<span>${label.value}</span></b>` : nothing}
    ${lines.map((line) => html`<small>${line}</small>`)}</div></div>`;
}

/**
 * Draw what a row says about a node: a late message to it, the blame, and its deciding reply.
 * @param {ChartRow} row @param {number} number @param {string} node @param {number} column @param {number} columns
 */
function drawSigns(row, number, node, column, columns) {
  const gridArea = area(number, number + 1, column, columns);
  const cells = row.cells.filter((cell) => cell.node === node);
  const signs = [];

  const getsLateMessage = row.target === node && row.sent_in > 0 && row.sent_in < number;
  if (getsLateMessage) signs.push(drawWire(row, number, column - 1));
  if (cells.some((cell) => cell.is_blamed)) signs.push(html`<div class="chart-blame" ${gridArea}></div>`);

  const decidingLabel = row.replies.find((reply) => reply.decides && reply.node === node)?.label;
  // The pill would cover a block that starts here.
  if (decidingLabel && row.caller && !cells.length) {
    signs.push(html`<div class="chart-asked" ${gridArea}><p class="chip round outlined"><b class="chip round solid">${row.caller}</b>
      <span>${t("exercise.chart.gets", { value: shortText(decidingLabel) })}</span></p></div>`);
  }
  return signs;
}

/**
 * Draw a line from the row that sent a message to the row where it arrives, in the color of the value in its text.
 * @param {ChartRow} row @param {number} number @param {number} column
 */
function drawWire({ sent_in, text }, number, column) {
  const value = VALUES.find((word) => sentence(text).includes(word)) ?? "";
  const color = colorOf(toValue({ value, rest: "" }));
  return html`<div class="chart-wire" data-color=${color} ${area(sent_in, number + 1, column)}></div>`;
}
