/**
 * Draw a chart: the bars, and the checker's proof. Values look as they do on the stage. Marks get their place from the CSS
 * properties `--from` and `--to` (columns) and `--row`.
 *
 * Below the clients' lanes, each key has a row for its single copy: what one node would store if the operations took
 * effect in the order that the checker has found.
 *
 * @import { HistoryChart } from "./chart.js"
 * @import { Editor } from "./editor.js"
 * @import { Bar, ChartVerdict } from "../wire.js"
 */
import { html, nothing, svg } from "lit";
import { valueChip } from "../draw/values.js";
import { keyName, t } from "../lib/words.js";
import { isOperation, writes } from "../model/operations.js";
import { colorOf, Palette } from "../model/values.js";
import { columnOf } from "./chart.js";

const palette = new Palette();
// With more keys, the rows of the single copy would crowd out the clients.
const COPIES_MAX = 3;
// A chart with more columns scrolls on a phone, and one with more rows gets lower ones.
const NARROW_COLUMNS = 40;
const TALL_ROWS = 7;
// The preferred distance between linearization points, in columns.
const GAP = 0.6;

/** @param {Editor} editor */
export function timelines(editor) {
  const { chart, isEditable, isAsking } = editor;
  const verdict = isAsking ? null : editor.verdict;
  palette.show(new Set(chart.bars.map(({ value }) => value).filter(Boolean)));
  const keys = keysOf(chart);
  const copies = keys.length > COPIES_MAX ? [] : keys;
  // An editable chart has an extra lane for a new client.
  const lines = isEditable ? chart.lanes.length + 1 : chart.lanes.length;
  const rows = lines + copies.length;
  const copyCode = keys.length > 1 ? "history.copy_of" : "history.copy";
  const copyRow = (/** @type {string} */ key) => {
    const remark = verdict?.violated.includes(key)
      ? html`<p class="card small fail">${t("history.no_order")}</p>`
      : nothing;
    return html`<div class="chart-copy">${remark}</div>`;
  };
  return html`<div class="history-chart" ?data-editable=${isEditable} ?data-wide=${chart.columns > NARROW_COLUMNS}
    ?data-tall=${!isEditable && rows > TALL_ROWS} .style=${`--columns: ${chart.columns}`}>
    <div class="chart-names" aria-hidden="true">
      ${chart.lanes.map((client) => html`<p><b class="chip round solid">${client}</b></p>`)}
      ${isEditable ? html`<p><b class="chip round new">+</b></p>` : nothing}
      ${copies.map((key) => html`<p class="chart-copy">${t(copyCode, { key: keyName(key) })}</p>`)}
    </div>
    <div class="chart-plot">
      ${chart.lanes.map(() => html`<div class="chart-line"></div>`)}
      ${isEditable ? html`<div class="chart-line new"><span>${t("history.add_client")}</span></div>` : nothing}
      ${copies.map(copyRow)}
      ${chart.bars.map((bar, index) => barButton(editor, verdict, bar, index))}
      <div class="chart-proof" aria-hidden="true">
        ${verdict ? [order(chart, verdict, copies, lines), arrows(chart, verdict, rows)] : nothing}
        ${isAsking ? nothing : strip(editor)}
      </div>
    </div>
  </div>`;
}

/** @param {HistoryChart} chart */
export function thumbnail({ bars, lanes, columns }) {
  return html`<svg viewBox="0 0 ${columns} ${Math.max(3, lanes.length)}" preserveAspectRatio="none" aria-hidden="true">
    ${bars.map(
      (bar) =>
        svg`<rect data-color=${colorIn(bar)} x=${bar.start} y=${bar.lane} width=${(bar.end ?? columns) - bar.start}
          height="0.7"></rect>`,
    )}
  </svg>`;
}

/** Return what a bar says, such as "write 1". @param {HistoryChart} chart @param {Bar} bar */
export function labelOf(chart, { kind, key, value, expected }) {
  const label = t(`history.kind.${kind}`, { value: valueName(value), expected: valueName(expected) });
  return keysOf(chart).length > 1 ? `${keyName(key)}: ${label}` : label;
}

/** Return what a bar says, with its value as a chip. @param {HistoryChart} chart @param {Bar} bar */
export function chipLabel(chart, bar) {
  const [before, after] = labelOf(chart, { ...bar, value: "\0" }).split("\0");
  return [before, chipOf(bar.value), after];
}

/** @param {string} value */
export const chipOf = (value) =>
  value ? valueChip({ text: value, version: "", style: palette.styleOf(value) }) : valueName(value);

/** @param {Pick<Bar, "value">} bar */
const colorIn = ({ value }) => colorOf(value ? { style: palette.styleOf(value) } : null);

/** @param {string} value */
const valueName = (value) => value || t("history.nothing");

/** @param {Pick<Bar, "kind">} bar */
const isWriting = ({ kind }) => (isOperation(kind) ? writes(kind) : ["append", "put", "maybe"].includes(kind));

/** @param {HistoryChart} chart */
const keysOf = ({ bars }) => (bars.length ? [...new Set(bars.map(({ key }) => key))].sort() : ["x"]);

/** @param {number} row @param {number} from */
const at = (row, from, to = from) => `--row: ${row}; --from: ${from}; --to: ${to}`;

/** @param {Editor} editor @param {ChartVerdict | null} verdict @param {Bar} bar @param {number} index */
function barButton({ chart, selected, isEditable }, verdict, bar, index) {
  const { lane, start, end } = bar;
  const label = labelOf(chart, bar);
  const isProof = verdict?.word === "violated" && verdict.witness.includes(index);
  const isLeftOutOfOrder = Boolean(verdict?.order.length && !verdict.order.includes(index));
  const isFaded = verdict?.word === "violated" ? !isProof : isLeftOutOfOrder;
  const name = t(end === null ? "history.bar_open" : "history.bar", {
    label,
    client: chart.lanes[lane],
    start,
    end: end ?? "",
  });
  return html`<button class="chart-bar" type="button" data-bar=${index} ?data-proof=${isProof}
    ?data-faded=${isFaded} ?data-open=${end === null}
    aria-current=${bar === selected} aria-label=${isProof ? t("history.bar_proves", { bar: name }) : name}
    aria-describedby=${isEditable ? "history-keys" : nothing}
    .style=${at(lane, start, end ?? chart.columns)}>
    <span>${chipLabel(chart, bar)}</span>${isEditable ? html`<i data-grip="start"></i><i data-grip="end"></i>` : nothing}
  </button>`;
}

/**
 * Draw when each operation takes effect, and what a single copy has in between.
 * @param {HistoryChart} chart
 * @param {ChartVerdict} verdict
 * @param {string[]} copies the keys that have a row
 * @param {number} firstRow
 */
function order(chart, verdict, copies, firstRow) {
  const bars = verdict.order.map((index) => chart.bars[index]);
  const points = pointsOf(bars, chart.columns);
  return bars.map((bar, index) => {
    const row = copies.length ? firstRow + copies.indexOf(bar.key) : bar.lane;
    const nextWrite = bars.findIndex((other, i) => i > index && other.key === bar.key && isWriting(other));
    const until = points[nextWrite] ?? chart.columns;
    /** @type {Record<string, string>} */
    const unusual = { append: `…${bar.value}`, maybe: "?" };
    const value = unusual[bar.kind] ?? bar.value;
    const copy = html`<span class="chart-value" data-color=${colorIn(bar)}
      .style=${at(row, points[index], until)}>${value}</span>`;
    return html`
      ${copies.length && isWriting(bar) ? copy : nothing}
      <i class="chart-point" data-color=${colorIn(bar)}
        .style=${`${at(bar.lane, points[index])}; --drop: ${row - bar.lane}`}></i>`;
  });
}

/**
 * Return a column inside each bar, in the bars' order, and as far apart as there's room for.
 * @param {Bar[]} bars
 * @param {number} columns
 */
function pointsOf(bars, columns) {
  const possible = boundsOf(bars, columns, 0);
  const preferred = boundsOf(bars, columns, GAP);
  return bars.map((_, i) => {
    const middle = (preferred.earliest[i] + preferred.latest[i]) / 2;
    return Math.max(possible.earliest[i], Math.min(possible.latest[i], middle));
  });
}

/**
 * Return the earliest and the latest column for each bar's point, if it keeps a gap to its neighbors and its bar's ends.
 * @param {Bar[]} bars @param {number} columns @param {number} gap
 */
function boundsOf(bars, columns, gap) {
  /** @type {number[]} */
  const earliest = [];
  for (const { start } of bars) earliest.push(Math.max(earliest.at(-1) ?? 0, start) + gap);
  /** @type {number[]} */
  const latest = [];
  for (const { end } of bars.toReversed()) latest.unshift(Math.min(latest[0] ?? columns, end ?? columns) - gap);
  return { earliest, latest };
}

/**
 * Draw a violation's arrows, each from the end of one bar to the start of a later one.
 * @param {HistoryChart} chart @param {ChartVerdict} verdict @param {number} rows
 */
function arrows({ bars, columns }, verdict, rows) {
  const pairs = verdict.arrows.map((pair) => pair.map((index) => bars[index]));
  const x = (/** @type {number | null} */ column) => `${(100 * Number(column)) / columns}%`;
  const y = (/** @type {number} */ lane) => `${(100 * (lane + 0.5)) / rows}%`;
  // A label goes between two lanes, where no bar is.
  const label = (/** @type {Bar[]} */ [earlier, later]) => {
    const row = Math.ceil((earlier.lane + later.lane) / 2);
    const share = earlier.lane === later.lane ? 0.5 : (row - earlier.lane - 0.5) / (later.lane - earlier.lane);
    const column = Number(earlier.end) * (1 - share) + later.start * share;
    return html`<b class="chip fail solid chart-before" .style=${at(row, column)}>${t("history.before", {
      earlier: valueName(earlier.value),
      later: valueName(later.value),
    })}</b>`;
  };
  return html`<svg>
      <marker id="chart-arrow" viewBox="0 0 10 10" refX="9" refY="5" markerWidth="4.5" markerHeight="4.5"
        orient="auto"><path d="M0 0 10 5 0 10z"></path></marker>
      ${pairs.map(
        ([earlier, later]) =>
          svg`<line x1=${x(earlier.end)} y1=${y(earlier.lane)} x2=${x(later.start)} y2=${y(later.lane)}
            marker-end="url(#chart-arrow)"></line>`,
      )}
    </svg>${pairs.map(label)}`;
}

/** Show below the selected bar which verdict each of its positions gets. @param {Editor} editor */
function strip({ chart, selected, grip, alternatives, checker }) {
  if (!selected || !grip) return nothing;
  const cell = (/** @type {{ column: number, chart: HistoryChart }} */ alternative) =>
    html`<i class="chart-strip" data-word=${checker.verdict(alternative.chart)?.word ?? ""}
      .style=${at(selected.lane, alternative.column - 0.5, alternative.column + 0.5)}></i>`;
  return html`${alternatives.map(cell)}<i class="chart-here"
    .style=${at(selected.lane, columnOf(chart, selected, grip))}></i>`;
}
