/**
 * Text, icons, and values that fit into a given space on the stage, as SVG templates. SVG has no layout, so this
 * measures the text.
 *
 * @import { Value } from "../model/values.js"
 * @import { Box, Point } from "./geometry.js"
 *
 * @typedef {object} Lettering
 * @property {number} size the font size. It shrinks if the text is too wide, but never below SMALLEST
 * @property {number} [width] the room; default: enough
 * @property {number} [weight]
 * @property {"start" | "middle" | "end"} [anchor]
 *
 * @typedef {{ name: string, text: string, weight: number, width: number }} Piece a shape or a text; width: in ems
 * @typedef {{ rows: Piece[][], height: number, size: number }} Arrangement a value's pieces on one line or several;
 *   height: in ems; size: the largest font size at which they fit
 *
 * @typedef {object} Space where a value's pieces have to fit, in the direction of its text
 * @property {number} width
 * @property {number} height
 * @property {number} largest font size
 * @property {boolean} isTurned whether the text runs upward
 */
import { nothing, svg } from "lit";
import { wordBeforeVersion, wordOf } from "../model/values.js";
import { center, sum, xy } from "./geometry.js";
import { px } from "./svg.js";
import { colorOf, shapeOf } from "./values.js";

/** The smallest font size. Text that doesn't fit at this size is shortened or left out. */
export const SMALLEST = 11;
/** The least height of a value with one line of text, and the least width of one that only has its shape. */
const CELL = { height: 17, width: 13 };
/** The least size of a slim box whose text runs upward, and the width from which most words fit across. */
const SPINE = { width: 20, height: 56, widthMax: 42 };
/** The width in which most words fit, that in which the start of one is worth showing, and the length of a short one. */
export const WORD = { room: 38, roomForStart: 48, shortEms: 2.1 };
/** The usual height of a value on one line, in ems. */
const CHIP_HEIGHT = 1.5;
/** By this factor, the letters of a value's arrangement have to be larger to win over a simpler one. */
const CLEARLY_LARGER = 1.12;
/** The space between the pieces of a value, and the height of a line, in ems. */
const SPACE = 0.28;
const LINE = 1.25;
/** How much of that height is empty, so that it may reach beyond a box. */
const LEADING = 0.1;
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
  edit: "M3 13l.7-3.2 7-7 2.5 2.5-7 7zM9.3 4.2l2.5 2.5",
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
  const smallest = Math.max(SMALLEST, size * 0.78);
  const text =
    candidates.find((wording) => widthOf(wording, weight) * smallest <= width + 0.01) ??
    shortened(candidates.at(-1) ?? "", width / smallest, weight);
  const fittingSize = Math.max(SMALLEST, Math.min(size, width / widthOf(text, weight)));
  return { text, size: fittingSize, width: text ? widthOf(text, weight) * fittingSize : 0 };
}

/**
 * Draw a line of text. The space after it separates it from the next one, for screen readers.
 * @param {string} name its CSS class @param {string | string[]} wordings @param {Point} at y: the middle of the line
 * @param {Lettering} lettering
 */
export function label(name, wordings, { x, y }, lettering) {
  const { text, size } = fitted(wordings, lettering);
  if (!text) return nothing;
  // The browser prepares the font again for each new size, so use few sizes.
  return svg`<text class=${name} x=${px(x)} y=${px(y + size * 0.36)} font-size=${Math.floor(size * 10 + 0.001) / 10}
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
  const shadow = { ...box, y: box.y + 2 };
  return [rect("halo", grown(box, room), radius + room), rect("shadow", shadow, radius), rect("body", box, radius)];
}

/** Draw a path of 16 by 16. @param {string} name its CSS class @param {string} path @param {Point} at @param {number} size */
export function icon(name, path, { x, y }, size) {
  const transform = `translate(${px(x - size / 2)} ${px(y - size / 2)}) scale(${(size / 16).toFixed(2)})`;
  return svg`<path class=${name} d=${path} transform=${transform}></path>`;
}

/**
 * Draw the box of a reply, in a foot or on a card. Together, its icon and its text are centered.
 * @param {Box} box @param {ReturnType<typeof fitted>} text @param {string | undefined} path the icon
 * @param {number} size the font size that the icon goes with
 */
export function replyBox(box, text, path, size) {
  const { x, y } = center(box);
  const iconAt = { x: text.text ? x - text.width / 2 - 1 : x, y };
  const isStroked = path === ICONS.ok || path === ICONS.no;
  const symbol = path ? icon(isStroked ? "icon" : "shape", path, iconAt, size * 0.85) : nothing;
  const words = label("", text.text, { x: path ? x + size / 2 : x, y }, { size: text.size, weight: 600 });
  return svg`${rect("", box, box.height / 3)}${symbol}${words}`;
}

/**
 * Return a rounded label with an optional icon, and its width.
 * @param {string} name its CSS class @param {string | string[]} wordings
 * @param {Lettering & { height: number, path?: string }} lettering path: the icon
 */
export function pill(name, wordings, { height, path, ...lettering }) {
  const iconWidth = path ? lettering.size * 1.1 : 0;
  const padding = Math.min(lettering.size * 0.55, (lettering.width ?? Infinity) * 0.05);
  const room = (lettering.width ?? Infinity) - 2 * padding - iconWidth;
  const text = fitted(wordings, { ...lettering, width: room });
  const width = Math.min(lettering.width ?? Infinity, text.width + iconWidth + lettering.size * 1.1);
  const textLeft = (width - text.width + iconWidth) / 2;
  const draw = (/** @type {Point} */ at) => {
    if (!text.text && !path) return nothing;
    const iconAt = { x: text.text ? at.x - width / 2 + textLeft - iconWidth * 0.6 : at.x, y: at.y };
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
/** Return the cells of a value's version vector. @param {Value} value @returns {Piece[]} */
const vectorPieces = ({ vector = [] }) =>
  vector.map((text) => ({
    name: "count",
    text,
    weight: text.endsWith(":0") ? 400 : 700,
    // All digits count the same, so that the cells of siblings line up.
    width: widthOf(text.replace(/\d/g, "0"), 700) + SPACE,
  }));
/** @param {Piece[]} row */
const rowWidth = (row) => row.reduce((sum, { width }) => sum + width + SPACE, -SPACE);

/** Return the width of a value on one line, in ems. @param {Value} value @returns {number} */
export function chipWidth(value) {
  if (value.items?.length) return value.items.reduce((sum, item) => sum + chipWidth(item) + SPACE, SPACE);
  const shape = value.style === "none" ? [] : [SHAPE];
  const version = value.vector ? vectorPieces(value) : piece("", value.version, 500);
  return rowWidth([...shape, ...piece("", wordBeforeVersion(value), 700), ...version]) + 0.95;
}

/**
 * Divide a box into equal cells: one above the other, and in several columns if they'd be too low.
 * @param {Box} box @param {number} count @returns {Box[]} fewer than `count` if they don't all fit
 */
function cellsOf(box, count) {
  const gap = count > 1 ? 1.5 : 0;
  const rowsMax = Math.max(1, Math.floor((box.height + gap) / CELL.height));
  const columnsMax = Math.max(1, Math.floor(box.width / CELL.width));
  const columns = Math.min(columnsMax, Math.ceil(count / rowsMax));
  const rows = Math.min(rowsMax, Math.ceil(count / columns));
  const width = (box.width + gap) / columns;
  const height = (box.height + gap) / rows;
  return Array.from({ length: Math.min(count, rows * columns) }, (_, i) => ({
    x: box.x + (i % columns) * width,
    y: box.y + Math.floor(i / columns) * height,
    width: width - gap,
    height: height - gap,
  }));
}

/**
 * Divide a box into cells next to each other, which share its width like their values.
 * @param {Box} box @param {Value[]} values @param {number} gap @returns {Box[]}
 */
export function rowOf(box, values, gap) {
  const widths = values.map(chipWidth);
  const unit = (box.width - gap * (values.length - 1)) / sum(widths);
  return widths.map((width, i) => ({
    ...box,
    x: box.x + sum(widths.slice(0, i)) * unit + gap * i,
    width: Math.max(1, width * unit),
  }));
}

/**
 * Draw things in the cells of a box. If they don't all fit, the last cell counts the rest.
 * @template T @param {T[]} things @param {Box} box @param {(thing: T, cell: Box) => unknown} draw
 */
export function inCells(things, box, draw) {
  const cells = cellsOf(box, things.length);
  const shownCount = cells.length < things.length ? Math.max(1, cells.length - 1) : things.length;
  const templates = things.slice(0, shownCount).map((thing, i) => draw(thing, cells[i]));
  const last = cells[shownCount];
  if (!last) return templates;
  const rest = [`+${things.length - shownCount}`, "+"];
  return [...templates, label("more", rest, center(last), { size: SMALLEST, weight: 600, width: last.width })];
}

/**
 * Draw a set as its items. If there's room, each says who wrote it, and so does the set.
 * @param {Value} set @param {Value[]} items @param {Box} box @param {number} largest font size @returns {unknown}
 */
function setBox(set, items, box, largest) {
  // In a small box, the items need every pixel.
  const inner = box.width < 70 || box.height < 2 * CELL.height ? box : grown(box, -1.5);
  /** @param {Value} item @param {Box} cell */
  const drawItem = (item, cell) =>
    svg`<g class=${item.text.startsWith("-") ? "item removed" : "item"}>${valueBox(item, cell, largest * 0.9)}</g>`;

  // A row or a column, whichever has the larger letters. In a row, the writer comes last, and in a column first.
  const writerEms = set.version ? widthOf(set.version, 500) + 1 : 0;
  const sizeInRow = Math.min(inner.width / chipWidth(set), inner.height / CHIP_HEIGHT);
  const sizeInColumn = Math.min(
    inner.width / Math.max(...items.map(chipWidth)),
    inner.height / items.length / CHIP_HEIGHT,
  );
  const isRow =
    items.length === 1 ? inner.height < 2 * CELL.height : sizeInRow > Math.max(sizeInColumn, SMALLEST * 0.8);
  const hasWriter = isRow
    ? inner.width >= (chipWidth(set) + writerEms) * SMALLEST
    : inner.height >= CELL.height * (items.length + 1);
  const [room, writerBox] = divideForWriter(inner, hasWriter ? writerEms : 0, isRow);
  const writer = label("version", hasWriter ? set.version : "", center(writerBox), {
    size: 13,
    width: writerBox.width,
  });
  const contents = isRow
    ? rowOf(room, items, 4).map((cell, i) => drawItem(items[i], cell))
    : inCells(items, room, (item, cell) => drawItem(item, around(center(cell), cell.width, cell.height - 1)));
  return svg`<g class="value" data-color="none" data-value=${set.text}>${rect("", box, 10)}${writer}${contents}</g>`;
}

/** Return the room for a set's items, and that for its writer. @param {Box} box @param {number} writerEms 0: none @param {boolean} isRow */
function divideForWriter(box, writerEms, isRow) {
  const width = isRow ? writerEms * SMALLEST : 0;
  const height = isRow || !writerEms ? 0 : CELL.height - 2;
  const items = { x: box.x, y: box.y + height, width: box.width - width, height: box.height - height };
  return [items, isRow ? { ...box, x: box.x + items.width, width } : { ...box, height }];
}

/**
 * Draw a value in a box: its color, and its shape, word, and version as large as they fit, on one line or several.
 * @param {Value} value @param {Box} box @param {number} largest font size @param {string} [title] a line above it
 * @param {boolean} [isSlim] the box is only a few letters wide, so its text runs upward if it's tall, as on the spine of a book
 * @returns {unknown}
 */
export function valueBox(value, box, largest, title = "", isSlim = false) {
  if (value.items?.length && !title) return setBox(value, value.items, box, largest);

  const isTurned = isSlim && box.height >= SPINE.height && box.width >= SPINE.width && box.width < SPINE.widthMax;
  const width = isTurned ? box.height : box.width;
  const height = isTurned ? box.width : box.height;
  const space = { width, height: height - 2, largest: Math.max(SMALLEST, largest), isTurned };
  const pieces = drawPieces(value, arrange(value, title, space), center(box), space);
  const radius = Math.min(11, 4 + box.height * 0.14);
  return svg`<g class="value" data-color=${colorOf(value)} data-value=${value.text}>${rect("", box, radius)}${pieces}</g>`;
}

/**
 * Return the arrangement that says the most about a value, and is still legible. It drops the version first, then the
 * shape, the title, and the end of the word. A narrow box keeps the version instead of a part of the word,
 * and so does a change of a set instead of its whole word, if its timestamp decides.
 * A vector is shown whole or not at all, because a missing cell would mean 0.
 * @param {Value} value @param {string} title @param {Space} space @returns {Arrangement}
 */
function arrange(value, title, space) {
  const shape = value.style === "none" ? [] : [SHAPE];
  const heading = piece("title", title, 500);
  const version = piece("version", value.version, 500);
  const word = showsWord(value, space) ? piece("word", wordOf(value), 700) : [];
  const versionedWord = word.length ? piece("word", wordBeforeVersion(value), 700) : [];
  const lineEms = (space.width - 6) / SMALLEST;
  const wordStart = space.width < WORD.roomForStart ? [] : piece("word", shortened(wordOf(value), lineEms, 700), 700);

  /** Return the ways to put a text on lines with the shape and a detail. @param {Piece[]} text @param {Piece[]} detail */
  const withShape = (text, detail) => [
    [[...shape, ...text, ...detail]],
    [text, [...shape, ...detail]],
    [[...shape, ...text], detail],
    [shape, text, detail],
  ];
  const withTitle = [withShape(versionedWord, version), withShape(word, []), [[word]]].map((candidates) =>
    candidates.map((rows) => [heading, ...rows]),
  );
  const cells = vectorPieces(value);
  const half = Math.ceil(cells.length / 2);
  const withVector = [
    [[[...shape, ...word, ...cells]], [[...shape, ...word], cells]],
    [[[...word, ...cells]], [word, cells], [word, cells.slice(0, half), cells.slice(half)]],
  ];
  const choices = [
    ...(title ? withTitle : []),
    // A box that's flat, but wide, has room for the title next to the word.
    title && space.width > 8 * space.height ? [[[...heading, ...shape, ...word]]] : [],
    ...(cells.length && word.length ? withVector : []),
    withShape(versionedWord, version),
    // Only a version that's a number tells values apart better than their shapes.
    /\d/.test(value.version) ? [[versionedWord, version], [[...versionedWord, ...version]]] : [],
    value.isTimed ? withShape([], version) : [],
    withShape(word, []),
    [[word]],
    wordStart.length ? [...withShape(wordStart, version), [wordStart, version]] : [],
    wordStart.length ? [[wordStart]] : [],
    withShape([], version),
  ];
  for (const candidates of choices) {
    const legible = candidates
      .map((rows) => measured(rows, space))
      .filter(({ rows, size }) => rows.length && size >= SMALLEST);
    if (legible.length) return legible.reduce((best, next) => (next.size > best.size * CLEARLY_LARGER ? next : best));
  }
  return { ...measured([shape], space), size: Math.min(space.largest, space.width * 0.7, space.height * 0.7) };
}

/** In a narrow box, one word would fit and the next wouldn't. So only numbers and other short ones are shown. @param {Value} value @param {Space} space */
const showsWord = (value, { width }) => width >= WORD.room || widthOf(wordOf(value), 700) <= WORD.shortEms;

/** @param {Piece[][]} lines some may be empty @param {Space} space @returns {Arrangement} */
function measured(lines, space) {
  const rows = lines.filter((row) => row.length);
  const width = Math.max(...rows.map(rowWidth));
  const height = rows.length * LINE;
  // The margin gives way before the text does.
  const withMargin = space.width / (width + 0.7);
  const withoutMargin = Math.min(SMALLEST, (space.width - 1) / width);
  return {
    rows,
    height,
    size: Math.min(space.largest, Math.max(withMargin, withoutMargin), space.height / (height - LEADING)),
  };
}

/** Draw a value's rows, centered on a point. @param {Value} value @param {Arrangement} arrangement @param {Point} middle @param {Space} space */
function drawPieces(value, { rows, height, size }, middle, { isTurned }) {
  /** @param {Piece} piece @param {Point} at */
  const drawText = ({ name, text, weight, width }, at) => {
    const words = label(name, text, at, { size, weight });
    const cell = name === "count" && around(at, (width + SPACE / 2) * size, (LINE - LEADING) * size);
    const template = cell ? svg`<g class="vector-cell">${rect("", cell, size / 4)}${words}</g>` : words;
    return isTurned ? svg`<g transform=${`rotate(-90 ${xy(middle)})`}>${template}</g>` : template;
  };
  /** @param {Point} at @param {boolean} isAlone on its line */
  const drawShape = (at, isAlone) => {
    // A shape that's turned would be another value's, so only its position turns.
    const position = isTurned ? { x: middle.x + at.y - middle.y, y: middle.y + middle.x - at.x } : at;
    return icon("shape", shapeOf(value.style), position, size * (isAlone ? 0.95 : 0.8));
  };

  const templates = [];
  let top = middle.y - (height * size) / 2;
  for (const row of rows) {
    const y = top + (LINE * size) / 2;
    let left = middle.x - (rowWidth(row) * size) / 2;
    for (const part of row) {
      const at = { x: left + (part.width * size) / 2, y };
      templates.push(part === SHAPE ? drawShape(at, row.length === 1) : drawText(part, at));
      left += (part.width + SPACE) * size;
    }
    top += LINE * size;
  }
  return templates;
}
