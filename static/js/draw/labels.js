/**
 * Text, icons, and values that fit into a given space on the stage, as SVG templates. SVG has no layout, so this
 * measures the text.
 *
 * @import { Value } from "../model/values.js"
 * @import { Box, Point } from "./geometry.js"
 *
 * @typedef {object} Lettering
 * @property {number} size the font size. It shrinks if the text is too wide
 * @property {number} [width] the room; default: enough
 * @property {number} [weight]
 * @property {"start" | "middle" | "end"} [anchor]
 * @property {boolean} [isCondensed] a text that's too wide gets narrower, but keeps its height
 *
 * @typedef {{ name: string, text: string, weight: number, width: number }} Piece a shape or a text; width: in ems
 * @typedef {{ rows: Piece[][], height: number, size: number }} Arrangement a value's pieces on one line or several;
 *   height: in ems; size: the largest font size at which they fit
 *
 * @typedef {object} Space where a value's pieces have to fit, in the direction of its text
 * @property {number} width
 * @property {number} height
 * @property {number} largest font size
 * @property {boolean} isFlat whether it's too low for a shape on its own line
 * @property {boolean} isSlim whether it's in a box that's only a few letters wide
 * @property {boolean} isTurned whether the text runs upward
 */
import { nothing, svg } from "lit";
import { wordOf } from "../model/values.js";
import { center, sum, xy } from "./geometry.js";
import { px } from "./svg.js";
import { colorOf, shapeOf } from "./values.js";

/** The smallest font size. Text that doesn't fit at this size is shortened or left out. */
const LEGIBLE = 9;
/** The font size that's easy to read on a phone. In a slim node, text is condensed or turned to keep it. */
export const READABLE = 11;
/** The space between the pieces of a value, and the height of a line, in ems. */
const SPACE = 0.28;
const LINE = 1.25;
/** The width of an average letter in ems, if there's no canvas to measure it. */
const LETTER = 0.56;
/** How many widths to remember. A workload writes new values all the time. */
const WIDTHS_MAX = 5000;

/** Paths of 16 by 16. */
export const ICONS = {
  ok: "M3 8.5 6.5 12 13 4.5",
  no: "M4 4l8 8M12 4l-8 8",
  unknown: "M5 5.5a3 3 0 1 1 4.4 2.7C8.5 8.7 8 9.2 8 10.2M8 13.4v.1",
  clock: "M8 4.8V8l2.2 1.5M8 2a6 6 0 1 0 .01 0",
  power: "M8 2v5.5M4.6 4.2a5.2 5.2 0 1 0 6.8 0",
  crown: "M3 12.5 2 5l3.5 3L8 3.5 10.5 8 14 5l-1 7.5z",
  pause: "M5.5 3.5v9M10.5 3.5v9",
};

/** @type {Map<string, number>} */
const widths = new Map();
/** @type {CanvasRenderingContext2D | null | undefined} */
let context;
let family = "";

/** Measure all text again, because a font has loaded. */
export function forgetWidths() {
  widths.clear();
}

/** Return the width of a text in ems. @param {string} text @param {number} [weight] */
export function widthOf(text, weight = 400) {
  let width = widths.get(weight + text);
  if (width !== undefined) return width;
  if (context === undefined) {
    context = document.createElement("canvas").getContext("2d");
    family = getComputedStyle(document.body).fontFamily;
  }
  if (context) context.font = `${weight} 100px ${family}`;
  width = context ? context.measureText(text).width / 100 : text.length * LETTER;
  if (widths.size > WIDTHS_MAX) forgetWidths();
  widths.set(weight + text, width);
  return width;
}

/** Shorten a text; "": too little of it fits. @param {string} text @param {number} ems @param {number} [weight] */
export function shortened(text, ems, weight) {
  if (widthOf(text, weight) <= ems + 0.001) return text;
  const letters = [...text].slice(0, Math.ceil(ems * 4));
  while (letters.length > 1 && widthOf(`${letters.join("")}…`, weight) > ems) letters.pop();
  return letters.length > 1 ? `${letters.join("")}…` : "";
}

/**
 * Return the first of several wordings that fits, or else the last one shortened, with its font size and width.
 * @param {string | string[]} wordings @param {Lettering} lettering
 */
export function fitted(wordings, { size, width = Infinity, weight }) {
  const candidates = [wordings].flat();
  const smallest = Math.max(LEGIBLE, size * 0.78);
  const text =
    candidates.find((wording) => widthOf(wording, weight) * smallest <= width) ??
    shortened(candidates.at(-1) ?? "", width / smallest, weight);
  const fittingSize = Math.min(size, width / widthOf(text, weight));
  return { text, size: fittingSize, width: text ? widthOf(text, weight) * fittingSize : 0 };
}

/**
 * Draw a line of text. The space after it separates it from the next one, for screen readers.
 * @param {string} name its CSS class @param {string | string[]} wordings @param {Point} at y: the middle of the line
 * @param {Lettering} lettering
 */
export function label(name, wordings, { x, y }, lettering) {
  const { text, size: fittingSize, width } = fitted(wordings, lettering);
  if (!text) return nothing;
  const size = lettering.isCondensed ? lettering.size : fittingSize;
  // The browser prepares the font again for each new size, so use few sizes.
  return svg`<text class=${name} x=${px(x)} y=${px(y + size * 0.36)} font-size=${Math.floor(size * 10 + 0.001) / 10}
    textLength=${size > fittingSize ? px(width) : nothing} lengthAdjust="spacingAndGlyphs"
    font-weight=${lettering.weight ?? 400} text-anchor=${lettering.anchor ?? "middle"}>${text}</text> `;
}

/** Split a text into lines. The last possible one gets the rest. @param {string} text @param {number} ems */
export function wrap(text, ems, linesMax = Infinity) {
  /** @type {string[]} */
  const lines = [];
  // Chinese can break before any character, but not before its punctuation.
  for (const word of text.split(/(?= )|(?<![ （“])(?=\p{sc=Han})/u)) {
    const longer = lines.at(-1) + word;
    if (lines.length === linesMax || (lines.length && widthOf(longer) <= ems)) lines[lines.length - 1] = longer;
    else lines.push(word.trimStart());
  }
  return lines;
}

/** Draw a sentence on as many lines as fit into a box. @param {string} text @param {Box} box @param {number} largest */
export function paragraph(text, box, largest) {
  const linesMax = Math.max(1, Math.floor(box.height / (largest * LINE)));
  const size = Math.max(largest * 0.85, Math.min(largest, (box.width * linesMax * 0.88) / widthOf(text)));
  const lines = wrap(text, box.width / size, linesMax);
  const lettering = /** @type {const} */ ({ size, width: box.width, anchor: "start" });
  return lines.map((line, i) => label("", line, { x: box.x, y: box.y + (i + 0.6) * largest * LINE }, lettering));
}

/** @param {string} name its CSS class @param {Box} box @param {number} radius */
export function rect(name, { x, y, width, height }, radius) {
  return svg`<rect class=${name} x=${px(x)} y=${px(y)} width=${px(width)} height=${px(height)}
    rx=${px(Math.min(radius, width / 3, height / 2))}></rect>`;
}

/** Return a box around a point. @param {Point} at @param {number} width @param {number} height @returns {Box} */
export const around = ({ x, y }, width, height) => ({ x: x - width / 2, y: y - height / 2, width, height });

/** @param {Box} box @param {number} by @returns {Box} */
export const grown = (box, by) => around(center(box), box.width + 2 * by, box.height + 2 * by);

/** Draw the card of a node or client, with room for its focus ring. @param {Box} box @param {number} radius @param {number} room */
export function plate(box, radius, room) {
  const shadow = { ...box, y: box.y + 3 };
  return [rect("halo", grown(box, room), radius + room), rect("shadow", shadow, radius), rect("body", box, radius)];
}

/** Draw a path of 16 by 16. @param {string} name its CSS class @param {string} path @param {Point} at @param {number} size */
export function icon(name, path, { x, y }, size) {
  const transform = `translate(${px(x - size / 2)} ${px(y - size / 2)}) scale(${(size / 16).toFixed(2)})`;
  return svg`<path class=${name} d=${path} transform=${transform}></path>`;
}

/**
 * Return a rounded label with an optional icon, and its width.
 * @param {string} name its CSS class @param {string | string[]} wordings
 * @param {Lettering & { height: number, path?: string }} lettering path: the icon
 */
export function pill(name, wordings, { height, path, ...lettering }) {
  const iconWidth = path ? lettering.size * 1.1 : 0;
  const padding = Math.min(lettering.size * 0.55, (lettering.width ?? Infinity) * 0.07);
  const room = (lettering.width ?? Infinity) - 2 * padding - iconWidth;
  const text = fitted(wordings, { ...lettering, width: room });
  const width = text.width + iconWidth + 2 * padding;
  const draw = (/** @type {Point} */ at) => {
    if (!text.text && !path) return nothing;
    const iconAt = { x: text.text ? at.x - width / 2 + padding + iconWidth * 0.4 : at.x, y: at.y };
    return svg`<g class=${`pill ${name}`}>${rect("", around(at, width, height), height * 0.36)}${
      path ? icon("icon", path, iconAt, lettering.size) : nothing
    }${label("", text.text, { x: at.x + iconWidth / 2, y: at.y }, { ...lettering, width: room })}</g>`;
  };
  return { width, draw };
}

/** @param {string} name @param {string} text @param {number} weight @returns {Piece[]} */
const piece = (name, text, weight) => (text ? [{ name, text, weight, width: widthOf(text, weight) }] : []);
/** @type {Piece} */
const SHAPE = { name: "shape", text: "", weight: 0, width: 0.85 };
/** @param {Piece[]} row */
const rowWidth = (row) => row.reduce((sum, { width }) => sum + width + SPACE, -SPACE);
/** A shape that has a line to itself is larger. @param {Piece[]} row */
const rowHeight = (row) => (row.length === 1 && row[0] === SHAPE ? 1.45 : LINE);

/** Return the width of a value on one line, in ems. @param {Value} value @returns {number} */
export function chipWidth(value) {
  if (value.items?.length) return value.items.reduce((sum, item) => sum + chipWidth(item) + SPACE, SPACE);
  const shape = value.style === "none" ? [] : [SHAPE];
  return rowWidth([...shape, ...piece("", wordOf(value), 700), ...piece("", value.version, 500)]) + 0.95;
}

/**
 * Draw a set as its items, in a row or a column; null: they have no room. In a column, each says who wrote it.
 * @param {Value} set @param {Value[]} items @param {Box} box @param {number} largest font size @returns {unknown}
 */
function setBox(set, items, box, largest) {
  const inner = grown(box, -3);
  const isRow = box.height < 40 && box.width > box.height * 2;
  /** The items, and in a column the names of the writers above them. @type {(string | Value)[]} */
  const cells = [];
  if (set.version && !isRow) cells.push(set.version);
  for (const item of items) {
    if (item.version && !isRow) cells.push(item.version);
    cells.push(withoutVersion(item));
  }
  const shares = cells.map((cell) => {
    if (typeof cell === "string") return 0.7;
    return isRow ? chipWidth(cell) : 1;
  });
  const total = sum(shares);
  const unit = isRow ? inner.width / total : Math.min(largest * 1.6, inner.height / total);
  const fits = isRow ? unit >= LEGIBLE : unit >= 15 && inner.width >= 44;
  if (!fits) {
    // The items matter more than their writers.
    const hasWriters = cells.length > items.length;
    return hasWriters ? setBox(withoutVersion(set), items.map(withoutVersion), box, largest) : null;
  }

  let offset = isRow ? 0 : (inner.height - unit * total) / 2;
  const contents = cells.map((cell, i) => {
    const length = unit * shares[i];
    const cellBox = isRow
      ? { ...inner, x: inner.x + offset + 1, width: length - 2 }
      : { ...inner, y: inner.y + offset + 1, height: length - 2 };
    offset += length;
    if (typeof cell === "string")
      return label("version", cell, center(cellBox), { size: Math.min(13, length * 0.85), width: cellBox.width });
    const isRemoved = cell.text.startsWith("-");
    return svg`<g class=${isRemoved ? "item removed" : "item"}>${valueBox(cell, cellBox, largest * 0.85)}</g>`;
  });
  return svg`<g class="value" data-color="none" data-value=${set.text}>${rect("", box, 11)}${contents}</g>`;
}

/** @param {Value} value */
const withoutVersion = (value) => ({ ...value, version: "" });

/**
 * Draw a value in a box: its color, and its shape, word, and version as large as they fit, on one line or several. In a
 * small box, it shortens the word, then drops it, and then the version.
 * @param {Value} value @param {Box} box @param {number} largest font size @param {string} [title] a line above it
 * @param {boolean} [isSlim] the box is only a few letters wide, so a longer word runs upward, as on the spine of a book
 * @returns {unknown}
 */
export function valueBox(value, box, largest, title = "", isSlim = false) {
  const set = value.items?.length && !title && setBox(value, value.items, box, largest);
  if (set) return set;

  const isTurned = isSlim && box.height > box.width * 1.4 && widthOf(wordOf(value), 700) * LEGIBLE > box.width - 3;
  const width = isTurned ? box.height : box.width;
  const height = isTurned ? box.width : box.height;
  const paddingX = isSlim && !isTurned ? 3 : Math.min(largest * 0.6, width * 0.12);
  const paddingY = Math.max(2, height * 0.1);
  const isFlat = width > height * 2.4;
  const space = { width: width - paddingX, height: height - paddingY, largest, isFlat, isSlim, isTurned };
  const pieces = drawPieces(value, arrange(value, title, space), center(box), space);
  return svg`<g class="value" data-color=${colorOf(value)} data-value=${value.text}>${rect("", box, 11)}${pieces}</g>`;
}

/**
 * Return the arrangement that keeps the most of a value's word, and is still legible. If none is, keep only its shape.
 * @param {Value} value @param {string} title @param {Space} space @returns {Arrangement}
 */
function arrange(value, title, space) {
  const smallest = Math.min(LEGIBLE, space.largest);
  // A clock time can be wider than a slim node, and must not push out the word.
  const hasVersion = widthOf(value.version, 500) * smallest <= space.width;
  const version = hasVersion ? condensed(piece("version", value.version, 500), space) : [];
  const heading = condensed(piece("title", title, 500), space);
  const shape = value.style === "none" ? [] : [SHAPE];
  // An arrangement has to be this much larger to win over an earlier one.
  const margin = space.isSlim ? 1 : 1.12;

  const lineEms = space.width / (LEGIBLE + 1);
  const sharedLineEms = lineEms - rowWidth([SHAPE, ...version]) - SPACE;
  for (const wordEms of [Infinity, lineEms, sharedLineEms, 0]) {
    const word = condensed(piece("word", shortened(wordOf(value), wordEms, 700), 700), space);
    const shapeAbove = [
      [shape, [...word, ...version]],
      [shape, word, version],
    ];
    const shapeInLine = [
      [[...shape, ...word, ...version]],
      [[...shape, ...word], version],
      [word, [...shape, ...version]],
    ];
    const candidates = space.isFlat ? shapeInLine : [...shapeAbove, ...shapeInLine];
    const arrangement = candidates
      .map((rows) => measured([heading, ...rows], space))
      .reduce((best, next) => (next.size > best.size * margin ? next : best));
    if (arrangement.size >= smallest) return arrangement;
  }
  return measured([heading, shape], space);
}

/** In a slim box, make texts narrower, so that they keep a readable height. @param {Piece[]} texts @param {Space} space */
function condensed(texts, { isSlim, width }) {
  return texts.map((text) => {
    const canCondense = isSlim && text.width * LEGIBLE <= width;
    return canCondense ? { ...text, width: Math.min(text.width, width / READABLE) } : text;
  });
}

/** @param {Piece[][]} lines some may be empty @param {Space} space @returns {Arrangement} */
function measured(lines, space) {
  const rows = lines.filter((row) => row.length);
  const width = Math.max(...rows.map(rowWidth));
  const height = sum(rows.map(rowHeight));
  return { rows, height, size: Math.min(space.largest, space.width / width, space.height / height) };
}

/** Draw a value's rows, centered on a point. @param {Value} value @param {Arrangement} arrangement @param {Point} middle @param {Space} space */
function drawPieces(value, { rows, height, size }, middle, { width, isTurned }) {
  /** @param {Piece} piece @param {Point} at */
  const drawText = ({ name, text, weight }, at) => {
    if (size < LEGIBLE) return nothing;
    const template = label(name, text, at, { size, weight, width: width + 0.01, isCondensed: true });
    return isTurned ? svg`<g transform=${`rotate(-90 ${xy(middle)})`}>${template}</g>` : template;
  };
  /** @param {Point} at @param {boolean} isAlone on its line */
  const drawShape = (at, isAlone) => {
    // A shape that's turned would be another value's, so only its position turns.
    const position = isTurned ? { x: middle.x + at.y - middle.y, y: middle.y + middle.x - at.x } : at;
    return icon("shape", shapeOf(value.style), position, Math.min(width, size * (isAlone ? 1.15 : 0.8)));
  };

  const templates = [];
  let top = middle.y - (height * size) / 2;
  for (const row of rows) {
    const y = top + (rowHeight(row) * size) / 2;
    let left = middle.x - (rowWidth(row) * size) / 2;
    for (const part of row) {
      const at = { x: left + (part.width * size) / 2, y };
      templates.push(part === SHAPE ? drawShape(at, row.length === 1) : drawText(part, at));
      left += (part.width + SPACE) * size;
    }
    top += rowHeight(row) * size;
  }
  return templates;
}
