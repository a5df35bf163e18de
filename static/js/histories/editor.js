/**
 * The state of the page: a text, its charts, the selected bar, and the learner's guesses.
 *
 * @import { HistoryChart, Grip } from "./chart.js"
 * @import { Bar } from "../wire.js"
 *
 * @typedef {object} HistorySheet what Undo restores
 * @property {string} text
 * @property {string} initial the value that all keys begin with, as it was typed, or ""
 * @property {HistoryChart[]} charts none if the text can't be read
 * @property {number} number the index of the chart on screen
 * @property {string[]} problems what's wrong with the text
 * @property {string} error why the text wasn't checked, or ""
 */
import { toast } from "../lib/dom.js";
import { FileError } from "../lib/files.js";
import { t } from "../lib/words.js";
import { typeOf } from "../model/operations.js";
import { columnOf, fits, nearest, newBar, newChart, positions, replaced, textOf, widened } from "./chart.js";
import { Checker, check } from "./checker.js";
import { checkSize } from "./link.js";

const UNDO_MAX = 200;
const BLANK = newChart();

export class Editor {
  /** @type {HistorySheet} */
  sheet = { text: "", initial: "", charts: [], number: 0, problems: [], error: "" };
  /** @type {HistorySheet[]} */
  past = [];
  /** @type {HistorySheet[]} */
  future = [];
  /** @type {HistoryChart[]} */
  examples = [];
  /** @type {Bar | null} */
  selected = null;
  /** @type {Grip | null} the part of the selected bar that was last moved */
  grip = null;
  /** @type {{ column: number, chart: HistoryChart }[]} where that part can go, and the chart that results */
  alternatives = [];
  /** @type {{ text: string, initial: string } | null} the text that's being checked, and will replace the sheet */
  loading = null;
  guessFirst = false;
  /** @type {Map<symbol, { chart: HistoryChart, isRight: boolean }>} by the chart's ID */
  guesses = new Map();

  /** @param {() => void} onChange */
  constructor(onChange) {
    this.onChange = onChange;
    this.checker = new Checker(onChange);
  }

  get chart() {
    return this.sheet.charts[this.sheet.number] ?? BLANK;
  }

  get text() {
    return (this.loading ?? this.sheet).text;
  }

  get initial() {
    return (this.loading ?? this.sheet).initial;
  }

  /** The verdict on the chart, or null if there's none yet. */
  get verdict() {
    return this.loading ? null : this.checker.verdict(this.chart);
  }

  /** Whether the verdict is hidden until the learner has guessed. */
  get isAsking() {
    return this.guessFirst && !this.guesses.has(this.chart.id) && this.verdict?.word !== "unknown";
  }

  /** An edit rewrites the whole text as drawings, and that must not lose anything. */
  get isEditable() {
    return this.sheet.charts.every((chart) => chart.is_drawable);
  }

  /** The charts to choose from. */
  get choices() {
    return this.sheet.charts.length > 1 ? this.sheet.charts : this.examples;
  }

  /**
   * Check a text, and show it unless something else has happened by then. If it's refused, show the reason instead.
   * @param {string | Promise<string>} source the text, or a file's that's being read. That may throw a FileError
   * @param {{ initial?: string, number?: number, after_ms?: number }} [options] after_ms: how long to wait for more
   *   typing
   */
  async load(source, { initial = this.initial, number = this.sheet.number, after_ms = 0 } = {}) {
    const loading = { text: typeof source === "string" ? source : "", initial };
    this.loading = loading;
    this.select(null);
    try {
      const text = await source;
      checkSize(new Blob([text]).size);
      loading.text = text;
      await new Promise((resolve) => setTimeout(resolve, after_ms));
      if (this.loading !== loading) return;
      const answer = await check(text, initial);
      if (this.loading === loading)
        this.#commit({ ...answer, text, initial, number: answer.charts[number] ? number : 0 });
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      if (this.loading === loading) this.refuse(error.message);
    }
  }

  /** Replace the sheet with the reason why another can't be opened. Undo brings it back. @param {string} reason */
  refuse(reason) {
    this.#commit({ ...sheetOf([], 0, ""), problems: [reason] });
  }

  retry() {
    if (this.sheet.error) void this.load(this.text);
    else this.select(this.selected, this.grip);
  }

  /** Show one of the sheet's charts, or replace the sheet with another chart. @param {HistoryChart} chart */
  open(chart) {
    const number = this.sheet.charts.indexOf(chart);
    if (number < 0) this.#commit(sheetOf([chart], 0, ""));
    else this.#show({ ...this.sheet, number });
  }

  addChart() {
    this.#commit(sheetOf([...this.sheet.charts, newChart()], this.sheet.charts.length, this.sheet.initial));
  }

  /**
   * Select a bar. With a grip, also check all of its positions, so that moving it needs no more requests.
   * @param {Bar | null} bar
   * @param {Grip | null} [grip]
   */
  select(bar, grip = null) {
    const { chart } = this;
    this.selected = bar;
    this.grip = grip;
    this.alternatives = [];
    if (bar && grip) {
      for (const movedBar of positions(chart, bar, bar, grip))
        this.alternatives.push({ column: columnOf(chart, movedBar, grip), chart: replaced(chart, bar, movedBar) });
    }
    void this.checker.request([chart, ...this.alternatives.map((alternative) => alternative.chart)]);
    this.onChange();
  }

  /**
   * Add, replace, or remove a bar.
   * @param {Bar | null} old
   * @param {Bar | null} bar
   * @param {Grip | null} [grip]
   * @param {HistorySheet} [base] the sheet to change. All edits of the same one, as in a drag, are one step for Undo
   */
  edit(old, bar, grip = null, base = this.sheet) {
    const charts = [...base.charts];
    charts[base.number] = replaced(charts[base.number] ?? newChart(), old, bar);
    const sheet = sheetOf(charts, base.number, base.initial);
    if (base === this.sheet) this.#commit(sheet, bar, grip);
    else this.#show(sheet, bar, grip);
  }

  /**
   * Change the selected bar. If it doesn't fit anymore, move it to the nearest free place.
   * @param {Partial<Bar>} fields
   */
  change(fields) {
    const { chart, selected } = this;
    if (!selected) return;
    const changed = { ...selected, ...fields };
    const bar = widened({ ...changed, value: changed.value || (typeOf(changed.kind).takes_value ? "1" : "") });
    this.#place(selected, fits(chart, selected, bar) ? bar : nearest(chart, selected, bar, "whole"));
  }

  /** Add a bar after the last one of the client that's free first. */
  addBar() {
    const { chart } = this;
    const lastEnd = (/** @type {number} */ lane) =>
      Math.max(-1, ...chart.bars.filter((bar) => bar.lane === lane).map(({ end }) => end ?? Infinity));
    const candidates = chart.lanes.map((_, lane) => newBar(chart, lane, lastEnd(lane) + 2));
    candidates.sort((a, b) => a.start - b.start);
    const forNewClient = newBar(chart, chart.lanes.length, 1);
    const firstThatFits = [...candidates, forNewClient].find((bar) => fits(chart, null, bar));
    this.#place(null, firstThatFits);
  }

  undo() {
    this.#restore(this.past, this.future);
  }

  redo() {
    this.#restore(this.future, this.past);
  }

  /** @param {boolean} isOn */
  setGuessFirst(isOn) {
    this.guessFirst = isOn;
    this.guesses.clear();
    this.onChange();
  }

  /** @param {"ok" | "violated"} word */
  guess(word) {
    const { chart, verdict } = this;
    this.guesses.set(chart.id, { chart, isRight: verdict?.word === word });
    this.onChange();
  }

  /** Put a bar in the place of another. Without one, say that there's no room. @param {Bar | null} old @param {Bar | undefined} bar */
  #place(old, bar) {
    if (bar) return this.edit(old, bar);
    toast(t("history.no_room"));
    this.onChange();
  }

  /** @param {HistorySheet[]} from @param {HistorySheet[]} to */
  #restore(from, to) {
    const sheet = from.pop();
    if (!sheet) return;
    to.push(this.sheet);
    this.#show(sheet);
  }

  /** Show a sheet, as a new step for Undo. @param {HistorySheet} sheet @param {Bar | null} [bar] @param {Grip | null} [grip] */
  #commit(sheet, bar, grip) {
    if (this.sheet.text || this.sheet.charts.length) this.past = [...this.past, this.sheet].slice(-UNDO_MAX);
    this.future = [];
    this.#show(sheet, bar, grip);
  }

  /** @param {HistorySheet} sheet @param {Bar | null} [bar] @param {Grip | null} [grip] */
  #show(sheet, bar = null, grip = null) {
    this.sheet = sheet;
    this.checker.initial = sheet.initial;
    this.loading = null;
    this.select(bar, grip);
  }
}

/** @param {HistoryChart[]} charts @param {number} number @param {string} initial @returns {HistorySheet} */
function sheetOf(charts, number, initial) {
  return { text: textOf(charts), initial, charts, number, problems: [], error: "" };
}
