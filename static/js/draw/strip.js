/**
 * Draw a strip. From the top: the name and the counts of each phase, the writes, a lane for each node, and the reads.
 * Time runs to the right. Sizes are in pixels at the usual size of text.
 *
 * @import { Request, Result, Strip } from "../model/strip.js"
 * @import { BarState, Counts, PhaseState } from "../wire.js"
 *
 * @typedef {object} StripOptions
 * @property {number} width
 * @property {number} units how many fit into that width
 * @property {number} cursor_us the moment on the stage
 * @property {string} name for the pattern's ID, which no other strip on the page may have
 * @property {string} [side] the name of its cluster, in a comparison
 * @property {string} [selected] the ID of an operation
 * @property {[writer: string, reader: string]} [clients] those of the two rows, if each has only one
 * @property {boolean} [isLow] whether to save height
 * @property {Rows} [rows] default: all
 * @property {boolean} [namesOnlyCosts] whether the titles leave out how many requests were OK, and have one line
 * @property {boolean} [scrollsInSteps] for reduced motion
 *
 * @typedef {"all" | "requests" | "reads"} Rows which ones to draw. requests: the writes and the reads, without lanes
 * @typedef {ReturnType<typeof layOutStrip>} StripLayout
 * @typedef {{ left: number, right: number, y: number }} Span
 * @typedef {Span & { bar: BarState, isRead: boolean, result: Result, count: number }} Segment the part of a bar for one result
 */
import { html, nothing, svg } from "lit";
import { t } from "../lib/words.js";
import { changeName } from "../model/changes.js";
import { copiesOf, placeOf, RESULTS, timeAt, totalOf } from "../model/strip.js";
import { sum } from "./geometry.js";
import { ICONS, shortened, widthOf } from "./labels.js";
import { classes, px } from "./svg.js";

/** The height of the rows of requests, and the least width of a mark. */
const ROW = 14;
const GAP = 3;
const LETTER = { head: 12, row: 12, lane: 11, bar: 11 };
/** Below this width, a phase's counts go below its name. */
const NARROW = 600;
/** The least width of a phase's name next to its counts. */
const NAME_MIN = 60;
const HEAD = { line: 13, padding: 6 };
/** How far a title may move away from its line, to make room for an earlier one. */
const SHIFT_MAX = 60;
/** The height of all lanes together, and the least height of one. More nodes than fit share one band. */
const LANES = { usual: 50, low: 35, pitchMin: 7 };
/** With reduced motion, the strip jumps by this many units when it's full, or by a third of a short one. */
const STEP_UNITS = 4;
/** @type {Record<Result, string>} */
const SIGNS = { ok: ICONS.ok, stale: ICONS.clock, fail: ICONS.no, unknown: ICONS.unknown };
const SIGN_SCALE = 0.68;

/** @param {Strip} strip @param {StripOptions} options */
export function layOutStrip(strip, { width, units, isLow, rows = "all", namesOnlyCosts = false, scrollsInSteps }) {
  const { scales } = strip;
  const isNarrow = width < NARROW && !namesOnlyCosts;
  const rowNames = [t("strip.writes"), t("strip.reads")];
  const left = Math.ceil(Math.max(...rowNames.map((name) => widthOf(name, 600))) * LETTER.row) + 4 * GAP;
  // The last mark may begin at the right end.
  const right = width - ROW;
  const unitWidth = (right - left) / units;
  const overflow = Math.max(0, placeOf(scales, strip.at_us) - units);
  const step = Math.min(STEP_UNITS, units / 3);
  const firstPlace = scrollsInSteps ? Math.ceil(overflow / step) * step : overflow;

  const headHeight = (isNarrow ? 2 : 1) * HEAD.line + HEAD.padding;
  const lanesTop = headHeight + (rows === "reads" ? 0 : ROW + GAP);
  const allLanesHeight = isLow ? LANES.low : LANES.usual;
  const lanesHeight = rows === "all" ? allLanesHeight : 0;
  const readsTop = lanesTop + lanesHeight + 1;
  return {
    width,
    height: readsTop + ROW + GAP + 2,
    isNarrow,
    namesOnlyCosts,
    left,
    right,
    rowNames,
    headHeight,
    lanesTop,
    lanesHeight,
    /** For each row of requests, whether it's that of the reads. */
    requestRows: rows === "reads" ? [true] : [false, true],
    /** Return the top of a row. @param {boolean} isRead */
    rowTop: (isRead) => (isRead ? readsTop : headHeight),
    /** Return where a time is, even beyond the left end; null: the strip's right end. @param {number | null} at_us */
    xOf: (at_us) => left + (placeOf(scales, Math.min(at_us ?? Infinity, strip.at_us)) - firstPlace) * unitWidth,
    /** @param {number} x */
    timeAt: (x) => timeAt(scales, firstPlace + Math.max(0, x - left) / unitWidth),
  };
}

/** @param {Strip} strip @param {StripLayout} layout @param {StripOptions} options */
export function drawStrip(strip, layout, options) {
  return html`<svg viewBox="0 0 ${layout.width} ${layout.height}" aria-hidden="true">${stripShapes(strip, layout, options)}</svg>`;
}

/** @param {Strip} strip @param {StripLayout} layout @param {StripOptions} options */
export function stripShapes(strip, layout, options) {
  const { height, left, headHeight, lanesTop, lanesHeight } = layout;
  const hatch = `${options.name}-hatch`;
  const rowNames = layout.requestRows.map((isRead) =>
    text("row-name", layout.rowNames[Number(isRead)], left - 2 * GAP, layout.rowTop(isRead) + ROW / 2, LETTER.row),
  );
  const cursorX = px(Math.max(left, layout.xOf(options.cursor_us)));
  return svg`
    <defs><pattern id=${hatch} width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><rect width="1.3" height="5"></rect></pattern></defs>
    ${rowNames}
    ${lanesHeight ? drawLanes(strip, layout, options, hatch) : nothing}
    ${drawPhases(strip, layout, options.side)}
    ${markSpans(strip, layout).map((span) => drawMark(span, span.mark.id === options.selected))}
    ${segmentsOf(strip, layout).map(drawSegment)}
    <path class="cursor" d="M${cursorX} ${headHeight}V${height - GAP}"></path>
    ${lanesHeight ? svg`<circle class="thumb" cx=${cursorX} cy=${lanesTop + lanesHeight / 2 - 1} r="5"></circle>` : nothing}`;
}

/** @param {string} name its CSS class @param {string} words @param {number} x @param {number} middleY @param {number} size */
const text = (name, words, x, middleY, size) =>
  svg`<text class=${name} x=${px(x)} y=${px(middleY + 0.36 * size)} font-size=${size}>${words}</text>`;

/** @param {number} left @param {number} right @param {number} top @param {number} height */
const box = (left, right, top, height) =>
  height > 0 ? `M${px(left)} ${px(top)}H${px(right)}v${px(height)}H${px(left)}z` : "";

// Requests

/** Return where each mark is, unless its sign has scrolled away. @param {Strip} strip @param {StripLayout} layout */
export function markSpans({ marks, bars }, { left, xOf, rowTop, requestRows }) {
  return marks.flatMap((mark) => {
    if (!requestRows.includes(mark.is_read)) return [];
    const widthMin = mark.result ? ROW : 2;
    // The last mark before a bar moves aside for it.
    const nextBar = bars.find((bar) => bar.from_us >= mark.from_us);
    const rightMax = nextBar ? xOf(nextBar.from_us) - 1 : Infinity;
    const from = Math.min(xOf(mark.from_us), rightMax - widthMin);
    const right = Math.min(rightMax, Math.max(xOf(mark.to_us), from + widthMin));
    const visibleLeft = Math.max(left, from);
    const isVisible = from >= left || right - visibleLeft >= ROW;
    return isVisible ? { mark, left: visibleLeft, right, y: rowTop(mark.is_read) } : [];
  });
}

/** @param {Span & { mark: Request }} span @param {boolean} isSelected */
function drawMark({ mark: { id, result }, left, right, y }, isSelected) {
  const signSize = 16 * SIGN_SCALE;
  const signAt = `translate(${px((left + right - signSize) / 2)} ${px(y + (ROW - signSize) / 2)}) scale(${SIGN_SCALE})`;
  // A stale read also differs in its shape.
  const radius = result === "stale" ? 2 : Math.min(ROW, right - left) / 2;
  return svg`<g class=${classes(`request ${result ?? "pending"}`, { selected: isSelected })} data-operation=${id}>
    <rect x=${px(left)} y=${y} width=${px(right - left)} height=${ROW} rx=${radius}></rect>
    ${result ? svg`<path transform=${signAt} d=${SIGNS[result]}></path>` : nothing}</g>`;
}

/** Divide each bar by its results. @param {Strip} strip @param {StripLayout} layout @returns {Segment[]} */
export function segmentsOf({ bars }, { left, xOf, rowTop, requestRows }) {
  return bars.flatMap((bar) =>
    requestRows.flatMap((isRead) => {
      const counts = isRead ? bar.reads : bar.writes;
      const total = RESULTS.reduce((sum, result) => sum + counts[result], 0);
      let x = Math.max(left, xOf(bar.from_us));
      const width = xOf(bar.to_us) - x - 2;
      const results = width > 0 ? RESULTS.filter((result) => counts[result]) : [];
      return results.map((result) => {
        const from = x;
        x += (width * counts[result]) / total;
        return { bar, isRead, result, count: counts[result], left: from, right: x, y: rowTop(isRead) };
      });
    }),
  );
}

/** @param {Segment} segment */
function drawSegment({ result, count, left, right, y }) {
  const fits = (/** @type {string} */ words) => widthOf(words, 600) * LETTER.bar <= right - left - GAP;
  const words = [t(`strip.count.${result}`, {}, count), String(count)].find(fits);
  return svg`<g class="request segment ${result}" data-count=${count}>
    <rect x=${px(left)} y=${y} width=${px(Math.max(1, right - left))} height=${ROW} rx="2"></rect>
    ${words ? text("", words, (left + right) / 2, y + ROW / 2, LETTER.bar) : nothing}</g>`;
}

// Lanes

/**
 * Return the nodes of each lane. If there's no room for all, the key's replicas come first. If they're too many as well,
 * they share a band, which shows how many have which copy.
 * @param {Strip} strip @param {number} height
 */
function nodesByLane({ lanes }, height) {
  const lanesMax = Math.floor(height / LANES.pitchMin);
  const all = [...lanes.keys()];
  const replicas = all.filter((node) => lanes.get(node)?.some(({ copy }) => copy !== "none"));
  const shown = all.length > lanesMax && replicas.length ? replicas : all;
  return shown.length > lanesMax ? [shown] : shown.map((node) => [node]);
}

/** @param {Strip} strip @param {StripLayout} layout @param {StripOptions} options @param {string} hatch the pattern's ID */
function drawLanes(strip, layout, { clients }, hatch) {
  const { left, right, lanesTop, lanesHeight } = layout;
  const lanes = nodesByLane(strip, lanesHeight);
  const pitch = lanesHeight / lanes.length;
  const height = pitch - (pitch > LANES.pitchMin + 1 ? 2 : 1);
  const namesEach = Math.ceil((LETTER.lane - 1) / pitch);
  const drawn = lanes.map((nodes, i) => {
    const top = lanesTop + i * pitch;
    const { fresh, stale, out, outAndStale } = pathsOf(strip, nodes, layout, top, height);
    const lines = nodes.length > 1 ? [String(nodes.length), t("strip.nodes")] : nodes;
    const names = lines.map((line, place) => {
      const y = top + height / 2 + (place - (lines.length - 1) / 2) * LETTER.lane;
      return text("lane-name", line, left - 2 * GAP, y, LETTER.lane);
    });
    return svg`<g class="lane" data-nodes=${nodes.join(" ")}>
      <path class="empty" d=${box(left, right, top, height)}></path>
      <path class="fresh" d=${fresh}></path>
      <path class="stale" d=${stale}></path>
      <path class="stale faint" d=${outAndStale}></path>
      <path class="out" fill="url(#${hatch})" d=${out}></path>
      ${i % namesEach ? nothing : names}</g>`;
  });
  const cuts = cutsPath(strip, layout, lanes.flat(), clients);
  return svg`${drawn}<path class="cut behind" d=${cuts}></path><path class="cut" d=${cuts}></path>`;
}

/**
 * Stack the copies of some nodes, from the bottom: those that are out, the stale ones, and the fresh ones.
 * @param {Strip} strip @param {string[]} nodes @param {StripLayout} layout @param {number} top @param {number} height
 */
function pathsOf(strip, nodes, { left, xOf }, top, height) {
  const paths = { fresh: "", stale: "", out: "", outAndStale: "" };
  const perNode = height / nodes.length;
  const history = copiesOf(strip, nodes);
  let from = Math.max(left, xOf(history[0]?.from_us ?? null));
  for (const [i, copies] of history.entries()) {
    const to = xOf(history[i + 1]?.from_us ?? null);
    // In a band, the copies change more often than there are pixels.
    if (to - from < (nodes.length > 1 ? 1 : 0.1)) continue;
    const outTop = top + height - copies.out * perNode;
    const staleTop = outTop - copies.stale * perNode;
    paths.out += box(from, to, outTop, copies.out * perNode);
    paths.outAndStale += box(from, to, outTop, copies.outAndStale * perNode);
    paths.stale += box(from, to, staleTop, copies.stale * perNode);
    paths.fresh += box(from, to, staleTop - copies.fresh * perNode, copies.fresh * perNode);
    from = to;
  }
  return paths;
}

/**
 * Return a zigzag between each two lanes or rows that a cut divides.
 * @param {Strip} strip @param {StripLayout} layout @param {string[]} nodes @param {StripOptions["clients"]} clients
 */
function cutsPath({ cuts }, { left, xOf, lanesTop, lanesHeight }, nodes, [writer, reader] = ["", ""]) {
  const tooth = 6;
  const actors = [writer, ...nodes, reader];
  const zigzags = cuts.flatMap(({ groups, from_us, to_us }) => {
    const sides = actors.map((actor) => groups.findIndex((group) => group.includes(actor)));
    const from = Math.max(left, xOf(from_us));
    const teeth = Math.max(0, Math.round((xOf(to_us) - from) / tooth));
    // Whoever is in no group reaches everyone.
    const isDividedAfter = (/** @type {number} */ i) => sides[i] !== sides[i + 1] && sides[i] >= 0 && sides[i + 1] >= 0;
    const boundaries = [...actors.keys()].filter(isDividedAfter);
    return boundaries.map((i) => {
      const y = lanesTop + (i * lanesHeight) / nodes.length;
      return `M${px(from)} ${px(y)}${`l${tooth / 2}-2.5 ${tooth / 2} 2.5`.repeat(teeth)}`;
    });
  });
  return zigzags.join("");
}

// Phases

/** Return the results that occur, each with its count in words. @param {Counts} counts */
export function countTexts(counts) {
  const results = RESULTS.filter((result) => counts[result]);
  return results.map((result) => ({ result, words: t(`strip.count.${result}`, {}, counts[result]) }));
}

/** Return the ways to title a phase, from the longest to the shortest. @param {PhaseState} phase @param {StripLayout} layout */
function titlesOf(phase, { width, isNarrow, namesOnlyCosts }, side = "") {
  const counts = countTexts(totalOf(phase)).filter(({ result }) => result !== "ok" || !namesOnlyCosts);
  const titleOf = (/** @type {string} */ name, shown = counts) => {
    const nameWidth = widthOf(name, 700) * LETTER.head;
    const countsWidth = widthOf(shown.map(({ words }) => words).join(" · "), 700) * LETTER.head;
    const textWidth = isNarrow ? Math.max(nameWidth, countsWidth) : nameWidth + countsWidth + 2 * GAP;
    return { name, counts: shown, width: textWidth + 4 * GAP };
  };
  const names = [changeName(phase), changeName(phase, true)];
  // In a comparison of quorums, the name may say which cluster it is.
  const needsSide = side && !names[0].includes(side);
  const titles = [...(needsSide ? names.map((name) => `${side} · ${name}`) : []), ...names].map((name) =>
    titleOf(name),
  );
  const half = width / 2;
  if (titleOf(names[1]).width <= half) return titles;

  // The last two titles must fit next to each other. If necessary, only their colors say what the numbers count.
  const numbers = counts.map(({ result }) => ({ result, words: String(totalOf(phase)[result]) }));
  const fitting = titleOf("").width <= (isNarrow ? half : half - NAME_MIN) ? counts : numbers;
  const room = half - (isNarrow ? 4 * GAP : titleOf("", fitting).width);
  return [...titles, titleOf(shortened(names[1], room / LETTER.head, 700), fitting)];
}

/**
 * Title the latest phases: always the last two, and as many before them as fit. None is skipped, because its requests
 * would seem to belong to its neighbor. Return them in order, each with its place.
 * @param {Strip} strip @param {StripLayout} layout @param {string} [side]
 */
function placeTitles({ phases }, layout, side) {
  const { width, left, xOf } = layout;
  const isInSight = (/** @type {number} */ i) => i >= phases.length - 2 || xOf(phases[i + 1].from_us) > left + ROW;
  let titles = phases
    .filter((_, i) => isInSight(i))
    .map((phase) => {
      const wordings = titlesOf(phase, layout, phase === phases.at(-1) ? side : "");
      return { phase, wordings, lineX: Math.max(left, xOf(phase.from_us)), ...wordings[wordings.length - 1] };
    });
  const fit = (/** @type {typeof titles} */ row) => sum(row.map((title) => title.width)) <= width;
  const shiftOf = (/** @type {typeof titles} */ row) =>
    Math.max(...sideBySide(row, width).map(({ x, lineX }) => Math.abs(x - lineX)));
  while (titles.length > 2 && (!fit(titles) || shiftOf(titles) > Math.max(SHIFT_MAX, shiftOf(titles.slice(1)))))
    titles = titles.slice(1);

  // Then each gets its longest wording that pushes no other title further away. The name of a side is worth that.
  for (const i of [...titles.keys()].reverse()) {
    const namesSide = Boolean(side) && i === titles.length - 1;
    const shiftMax = Math.max(shiftOf(titles), namesSide ? width : SHIFT_MAX / 2);
    const rows = titles[i].wordings.map((wording) =>
      titles.map((title, k) => (k === i ? { ...title, ...wording } : title)),
    );
    titles = rows.find((row) => fit(row) && shiftOf(row) <= shiftMax) ?? titles;
  }
  return sideBySide(titles, width);
}

/**
 * Put each title at its line, or as close to it as the others allow.
 * @template {{ lineX: number, width: number }} T @param {T[]} titles @param {number} width
 */
function sideBySide(titles, width) {
  const placed = titles.map((title) => ({ ...title, x: title.lineX }));
  let end = width;
  for (const title of placed.toReversed()) {
    title.x = Math.min(title.x, end - title.width);
    end = title.x;
  }
  let start = 0;
  for (const title of placed) {
    title.x = Math.max(title.x, start);
    start = title.x + title.width;
  }
  return placed;
}

/** @param {Strip} strip @param {StripLayout} layout @param {string} [side] */
function drawPhases(strip, layout, side) {
  const { left, height, headHeight, isNarrow, xOf } = layout;
  const titles = placeTitles(strip, layout, side);
  const elbowY = headHeight - 2;
  const lines = strip.phases.map((phase) => {
    const x = xOf(phase.from_us);
    const title = titles.find((placed) => placed.phase === phase);
    if (phase.number === 1 || x < left) return title && title.x > left ? `M${px(title.x)} ${GAP}V${elbowY}` : "";
    // A title that had to move aside stays connected to its line.
    const start = title ? `M${px(title.x)} ${GAP}V${elbowY}H${px(x)}` : `M${px(x)} ${elbowY}`;
    return `${start}V${height - GAP}`;
  });
  const drawn = titles.map(({ phase, name, counts, x }) => {
    const textX = px(x + 2 * GAP - 1);
    const parts = counts.map(({ result, words }, i) => {
      if (i > 0) return svg` · <tspan class=${result}>${words}</tspan>`;
      if (isNarrow) return svg` <tspan class=${result} x=${textX} dy=${HEAD.line}>${words}</tspan>`;
      return svg` <tspan class=${result} dx=${GAP}>${words}</tspan>`;
    });
    return svg`<text class="phase" data-phase=${phase.number} x=${textX} y=${HEAD.line} font-size=${LETTER.head}><tspan class="name">${name}</tspan>${parts}</text>`;
  });
  return svg`<path class="change" d=${lines.join("")}></path>${drawn}`;
}
