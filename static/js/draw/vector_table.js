/**
 * Version vectors in the lane: a row for each value, a column for each writer, and the verdict next to them.
 *
 * @import { VectorRow, VectorTable } from "../model/picture_types.js"
 * @import { Box } from "./geometry.js"
 * @import { Layout } from "./layout.js"
 * @import { Mark } from "./stage_types.js"
 *
 * @typedef {{ writer: string, x: number }} Column x: its middle
 */
import { nothing, svg } from "lit";
import { clientName, joinSentences, listed, t, withPeriod } from "../lib/words.js";
import { colorOf, countIn, wordOf } from "../model/values.js";
import { center, clamp } from "./geometry.js";
import { around, chipWidth, label, rect, SMALLEST, valueBox, wrap } from "./labels.js";
import { bandOf } from "./layout.js";

const ROW = { least: 17, most: 30 };
const LARGEST = 15;
const PADDING = 2;
const MARGIN = 8;
/** In ems: the width of the table, that of its values, that of a writer's column, and the margin around its parts. */
const EMS = { table: 34, values: 9.6, column: 2.9, margin: 0.7 };
/** The height of a line of the verdict, in ems. */
const LINE = 1.3;

/** @type {Mark} */
export function drawVectorTable({ picture: { vectorTable: table }, layout }) {
  if (!table) return nothing;
  const lane = laneOf(layout);
  const fits = lane.height >= (table.rows.length + 1) * ROW.least + 2 * PADDING;
  // In a low lane, the cells on the nodes and cards have to do.
  const contents = fits ? drawTable(table, lane) : drawSummary(table, lane);
  return svg`<g class="vector-table" data-verdict=${table.verdict} role="img" aria-label=${spoken(table)}>${contents}</g>`;
}

/** @param {Layout} layout @returns {Box} */
function laneOf(layout) {
  const { top, bottom } = bandOf("lane", layout);
  return { x: MARGIN, y: top, width: layout.width - 2 * MARGIN, height: bottom - top };
}

/** @param {VectorTable} table @param {Box} lane */
function drawSummary(table, lane) {
  const wordings = [verdictText(table), t(`vectors.${table.verdict}`)];
  return label("", wordings, center(lane), { size: SMALLEST + 1, weight: 600, width: lane.width });
}

/** @param {VectorTable} table @param {Box} lane */
function drawTable(table, lane) {
  const { box, rowHeight, size } = placeOf(table.rows.length + 1, lane);
  const margin = EMS.margin * size;
  const head = { x: box.x + margin, y: box.y + PADDING, width: EMS.values * size, height: rowHeight };
  const xOf = (/** @type {number} */ column) => head.x + head.width + column * EMS.column * size;
  const columns = Object.keys(table.merged.highest).map((writer, i) => ({ writer, x: xOf(i + 0.5) }));
  const rowBox = (/** @type {number} */ i) => ({ ...head, y: head.y + (i + 1) * rowHeight, height: rowHeight - 2 });
  const verdictLeft = xOf(columns.length) + margin;
  return svg`${rect("body", box, 12)}${drawHead(head, columns, size * 0.9)}
    ${table.rows.map((row, i) => drawRow(row, table, rowBox(i), columns, size))}
    ${drawVerdict(table, { ...box, x: verdictLeft, width: box.x + box.width - margin - verdictLeft }, size)}`;
}

/** Center the table in the lane. @param {number} rowCount with its head @param {Box} lane */
function placeOf(rowCount, lane) {
  const rowHeight = clamp((lane.height - 2 * (MARGIN + PADDING)) / rowCount, ROW.least, ROW.most);
  const size = clamp(Math.min(rowHeight * 0.62, lane.width / EMS.table), SMALLEST, LARGEST);
  const box = around(center(lane), Math.min(lane.width, EMS.table * size), rowCount * rowHeight + 2 * PADDING);
  return { box, rowHeight, size };
}

/** @param {Box} box of its first column @param {Column[]} columns @param {number} size */
function drawHead(box, columns, size) {
  const { y } = center(box);
  const lettering = { size, weight: 600, width: EMS.column * size };
  return [
    label("aside", t("vectors.head"), { x: box.x, y }, { size, width: box.width, anchor: "start" }),
    columns.map(({ writer, x }) => label("", [clientName(writer), writer], { x, y }, lettering)),
  ];
}

/**
 * Draw a value and its numbers. Once there's a verdict, the highest ones of each column have their value's color.
 * @param {VectorRow} row @param {VectorTable} table @param {Box} box of its first column @param {Column[]} columns
 * @param {number} size
 */
function drawRow({ value, vector, isReplaced }, { verdict, merged }, box, columns, size) {
  const { y } = center(box);
  const isDecided = verdict !== "open";
  const numbers = columns.map(({ writer, x }) => {
    const number = label("", countIn(vector, writer), { x, y }, { size: size + 1, weight: 700 });
    const isMarked = isDecided && !isReplaced && vector.highest[writer] === merged.highest[writer];
    if (!isMarked) return number;
    const cell = rect("", around({ x, y }, 2 * size, box.height), 6);
    return svg`<g class="value highest" data-color=${colorOf(value)}>${cell}${number}</g>`;
  });
  const chip = valueBox(value, { ...box, width: Math.min(box.width, chipWidth(value) * size) }, size);
  return svg`<g class=${isDecided && isReplaced ? "item removed" : "item"}>${chip}${numbers}</g>`;
}

/** @param {VectorTable} table @param {Box} box @param {number} size */
function drawVerdict({ verdict }, box, size) {
  const lineHeight = LINE * size;
  const lines = wrap(t(`vectors.${verdict}.why`), box.width / size, Math.floor(box.height / lineHeight) - 1);
  const at = (/** @type {number} */ i) => ({ x: box.x, y: center(box).y + (i - lines.length / 2) * lineHeight });
  const lettering = /** @type {const} */ ({ size, width: box.width, anchor: "start" });
  return [
    label("", t(`vectors.${verdict}`), at(0), { ...lettering, size: size + 2, weight: 700 }),
    lines.map((line, i) => label("aside", line, at(i + 1), lettering)),
  ];
}

/** @param {VectorTable} table */
const verdictText = ({ verdict }) => joinSentences([withPeriod(t(`vectors.${verdict}`)), t(`vectors.${verdict}.why`)]);

/** Return the table in sentences, for screen readers. @param {VectorTable} table */
function spoken(table) {
  const { rows, merged } = table;
  const sentences = rows.map(({ value, vector }) => {
    const counts = Object.keys(merged.highest).map((writer) => `${clientName(writer)} ${countIn(vector, writer)}`);
    return t("vectors.row", { value: wordOf(value), counts: listed(counts) });
  });
  return joinSentences([...sentences, verdictText(table)]);
}
