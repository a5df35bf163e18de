/**
 * A run as a chart: its steps are numbered rows, and each node has a lane for its memory and one for its disk.
 *
 * @import { Chart, Label, Row, Sentence } from "./answers.js"
 * @import { LineMark } from "./editor.js"
 */
import { html, keyed, nothing } from "lit";
import { valueChip, valueShape } from "../draw/values.js";
import { show, style } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { colorOf, VALUES } from "../model/values.js";
import { sentence, withCode, withData } from "./answers.js";
import { icon } from "./checks.js";
import { toValue } from "./picture.js";

/** A block with a longer line than this gets a wide lane. */
const NARROW_LETTERS = 9;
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
    [this.chart, this.source] = [chart, source];
    this.#select(0);
    // In a long run, the rows that matter are far down. Only the rows move, so that the sentences stay in sight.
    const [rows, row] = [".chart", `[data-row="${chart.marks[0]?.row}"]`].map((one) => this.box.querySelector(one));
    if (rows && row)
      rows.scrollTop += Math.max(0, row.getBoundingClientRect().bottom - rows.getBoundingClientRect().bottom);
  }

  /** @param {number} number */
  #select(number) {
    const { chart, box } = this;
    if (!chart) return;
    this.selected = number;
    // Another chart starts at its top.
    show(keyed(chart, this.#template(chart)), box);
    box.querySelector(".chart-row:has([aria-pressed=true])")?.scrollIntoView({ block: "nearest" });
    /** @type {LineMark[]} */
    const blamed = chart.marks
      .filter(({ row }) => !number || row === number)
      .map(({ line, note }) => ({ line, actor: "", kind: "blamed", note: sentence(note) }));
    const ran = chart.rows[number - 1]?.lines ?? [];
    this.onMarks([...blamed, ...ran.map((line) => /** @type {const} */ ({ line, actor: "", kind: "now", note: "" }))]);
  }

  /** The blocks lie on top of the rows, and one can span several. @param {MouseEvent} event */
  #click({ target, clientX, clientY }) {
    const row = [/** @type {Element} */ (target), ...document.elementsFromPoint(clientX, clientY)]
      .map((one) => one.closest("[data-row]"))
      .find(Boolean);
    const number = Number(row?.getAttribute("data-row") ?? 0);
    this.#select(number === this.selected ? 0 : number);
  }

  /** @param {Chart} chart */
  #template(chart) {
    const { marks, nodes, passes, rows, title, why } = chart;
    const blocks = rows.flatMap(({ cells }) => cells).filter(({ kind }) => kind === "held");
    const places = blocks.some(({ place }) => place === "memory") ? ["memory", "disk"] : ["disk"];
    const isWordy = blocks.some(({ label }) => label.rest.split("\n").some((line) => line.length > NARROW_LETTERS));
    // The first column has the text, and a gap for the wires comes before each node.
    const column = (/** @type {number} */ node) => 3 + node * (places.length + 1);
    const lines = this.source.split("\n");
    const excerpt = [...new Set(marks.map(({ line }) => line))].sort((a, b) => a - b);
    const head = (/** @type {string} */ node, /** @type {number} */ i) =>
      html`<b ${area(1, 2, column(i), places.length)}>${node}</b>${places.map(
        (place, k) => html`<span ${area(2, 3, column(i) + k)}><span>${t(`exercise.chart.place.${place}`)}</span>
          <small>${t(`exercise.chart.short_place.${place}`)}</small></span>`,
      )}`;
    const details = rows[this.selected - 1]?.details ?? [];
    return html`<div class="chart-scroller">
        <div class="chart-says" ?data-passes=${passes}>
          <h2>${withChips(title)}</h2>
          ${why.length ? html`<p>${why.map((one) => html`<span>${withCode(one)} </span>`)}</p>` : nothing}
          <ul class="chart-excerpt" dir="ltr">${excerpt.map(
            (line) => html`<li><b>${line}</b><code>${lines[line - 1]?.trim()}</code></li>`,
          )}</ul>
        </div>
        <div class="chart" dir="ltr" ?data-wordy=${isWordy} ${style("--nodes", nodes.length)}
          ${style("--lane-count", nodes.length * places.length)} ${style("--lanes", places.map(() => "var(--lane)").join(" "))}>
          <div class="chart-head" aria-hidden="true">${nodes.map(head)}</div>
          <div class="chart-rows" @click=${(/** @type {MouseEvent} */ event) => this.#click(event)}>
            ${rows.map((row, i) => rowOf(row, i + 1, i + 1 === this.selected))}
            <div class="chart-lanes" aria-hidden="true">${nodes.map((node, i) => [
              places.map((place, k) => laneOf(rows, node, place, column(i) + k)),
              rows.map((row, k) => signsOf(row, k + 1, node, column(i), places.length)),
            ])}</div>
          </div>
        </div>
      </div>
      <div class="chart-details" role="status" tabindex="0" ?hidden=${!details.length}>
        <b class="chart-number">${this.selected}</b><ul>${details.map((one) => html`<li>${withData(one)}</li>`)}</ul>
      </div>`;
  }
}

/** Place an element in a grid. @param {number} row @param {number} endRow @param {number} column */
function area(row, endRow, column, columns = 1) {
  return style("grid-area", `${row} / ${column} / ${endRow} / span ${columns}`);
}

/** @param {Sentence} title */
function withChips({ code, facts }) {
  const names = ["value", "other_value"].filter((name) => VALUES.includes(String(facts[name])));
  const marked = Object.fromEntries(names.map((name) => [name, `\0${facts[name]}\0`]));
  const parts = sentence({ code, facts: { ...facts, ...marked } }).split("\0");
  return parts.map((value, i) => (i % 2 ? valueChip(toValue({ value, rest: "" })) : withCode(value)));
}

/** @param {Row} row @param {number} number @param {boolean} isSelected */
function rowOf({ text, detail, replies, end, is_key }, number, isSelected) {
  const reply = (/** @type {Row["replies"][number]} */ { node, label, decides }) =>
    html`<span class="chart-reply" data-color=${decides && label ? colorOf(toValue(label)) : nothing}
      ?data-decides=${decides}>${label ? nothing : icon("ok")}<b>${node}</b>
      ${label ? wordsOf(label) : html`<span class="unseen">${t("exercise.chart.acknowledged")}</span>`}</span> `;
  const state = end?.word === "wrong" ? "violated" : end?.word;
  return html`<div class="chart-row" data-row=${number} ?data-key=${is_key} ${style("grid-row", number)}>
    <button type="button" aria-pressed=${isSelected}>
      <b class="chart-number">${number}</b> <b>${withCode(text)}</b>
      <span class="chart-more">${detail ? html`<span class="chart-detail">${withCode(detail)}</span>` : nothing} ${replies.map(reply)}
        ${end && state ? html`<b class="chart-end" data-state=${state}>${icon(state)}<span>${withCode(end.text)}</span></b>` : nothing}
      </span>
    </button>
  </div>`;
}

/** @param {Label} label */
function wordsOf({ value, rest }) {
  return value || (rest.length > REPLY_LETTERS_MAX ? `${rest.slice(0, REPLY_LETTERS_MAX - 1)}…` : rest);
}

/** @param {Row[]} rows @param {string} node @param {string} place @param {number} column */
function laneOf(rows, node, place, column) {
  const changes = rows.flatMap(({ cells }, i) => {
    const cell = cells.findLast((one) => one.node === node && one.place === place);
    return cell ? { ...cell, row: i + 1 } : [];
  });
  const blocks = changes.map(({ kind, label, text, row }, i) => {
    const where = area(row, kind === "wiped" ? row + 1 : (changes[i + 1]?.row ?? rows.length + 1), column);
    if (kind !== "held")
      return html`<div class="chart-block" data-kind=${kind} ${where}>
        <div>${icon("down")}<b><span>${t(`exercise.chart.kind.${kind}`)}</span></b></div></div>`;
    const value = toValue(label);
    // A nested tuple can wrap after its first part.
    const lines = label.rest.replaceAll("),", "),\u200b").split("\n").slice(0, BLOCK_LINES_MAX);
    return html`<div class="chart-block" data-color=${colorOf(value)} title=${text} ${where}><div>
      ${label.value ? html`<b>${valueShape(value.style)}<span>${label.value}</span></b>` : nothing}
      ${lines.map((line) => html`<small>${line}</small>`)}</div></div>`;
  });
  return html`<div class="chart-lane" ${area(1, rows.length + 1, column)}></div>${blocks}`;
}

/**
 * Draw what a row says about a node: a late message to it, the blame, and its deciding reply.
 * @param {Row} row @param {number} number @param {string} node @param {number} column @param {number} columns
 */
function signsOf({ caller, cells, replies, sent_in, target, text }, number, node, column, columns) {
  const where = area(number, number + 1, column, columns);
  const reply = replies.find((one) => one.decides && one.node === node);
  const isLate = target === node && sent_in > 0 && sent_in < number;
  const said = isLate ? sentence(text) : "";
  const value = VALUES.find((one) => said.includes(one)) ?? "";
  return [
    isLate &&
      html`<div class="chart-wire" data-color=${colorOf(toValue({ value, rest: "" }))}
        ${area(sent_in, number + 1, column - 1)}></div>`,
    cells.some((cell) => cell.is_blamed && cell.node === node) && html`<div class="chart-blame" ${where}></div>`,
    reply?.label &&
      caller &&
      // The pill would cover a block that starts here.
      !cells.some((cell) => cell.node === node) &&
      html`<div class="chart-asked" ${where}><p><b>${caller}</b>
        <span>${t("exercise.chart.gets", { value: wordsOf(reply.label) })}</span></p></div>`,
  ].map((one) => one || nothing);
}
