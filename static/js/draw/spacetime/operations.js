/**
 * Operations as boxes on their client's lane, from invocation to response, with the value and the verdict of the
 * client's card. Those that prove a violation have a red frame, and a bracket says what's wrong.
 *
 * @import { Timeline, EntityVersion } from "../../model/timeline.js"
 * @import { Value } from "../../model/values.js"
 * @import { OperationState } from "../../wire.js"
 * @import { Box } from "../geometry.js"
 * @import { Lane, Viewport } from "./layout.js"
 *
 * @typedef {object} OperationBox
 * @property {string} id
 * @property {readonly EntityVersion[]} versions
 * @property {number} from_us
 * @property {number} row the row among operations of the same client that overlap
 */
import { nothing, svg } from "lit";
import { clientName, sampleText, t, textOr } from "../../lib/words.js";
import { outcomeName, outcomeOf } from "../../model/descriptions.js";
import { clientValues } from "../../model/operation_pictures.js";
import { effectOf, reads } from "../../model/operations.js";
import { countUntil } from "../../model/timeline.js";
import { afterVerb } from "../../model/values.js";
import { chips, VERDICT_ICONS } from "../clients.js";
import { center } from "../geometry.js";
import { chipWidth, ICONS, icon, label, pill, rect, SMALLEST, widthOf } from "../labels.js";
import { classes, px } from "../svg.js";
import { colorOf, shapeOf } from "../values.js";
import { hasSlowOperation } from "./excerpt.js";
import { NOTES_MAX, textStart } from "./faults.js";
import { ROW_GAP } from "./layout.js";
import { Marks } from "./marks.js";
import { proofOf, violationName } from "./violation.js";

/** The most rows per client. Further boxes share the last one. */
const ROWS_MAX = 4;
/** The room for a shape that stands for a value, in pixels. */
const SHAPE_WIDTH = 13;
/** What a box says about an operation's wait. */
const NOTE = /** @type {const} */ ({ size: 12, weight: 600, anchor: "end" });
/** The name of a violation, by the height of the boxes: its font size, its height, and its distance from them. */
const BRACKET = { full: { size: 14, height: 26, distance: 26 }, low: { size: 12, height: 19, distance: 16 } };

/** Assign a row to each operation. It depends only on earlier invocations, so it never changes. */
export class Boxes {
  /** @param {Timeline} timeline */
  constructor(timeline) {
    this.timeline = timeline;
    this.count = 0;
    this.first = "";
    /** By client and row, in order of invocation. @type {Map<string, OperationBox[][]>} */
    this.rows = new Map();
    /** @type {Map<string, OperationBox>} */
    this.of = new Map();
  }

  /** Add the operations invoked since the last call. */
  extend() {
    const { invoked } = this.timeline;
    const first = invoked[0] ?? "";
    // Start over if the timeline has dropped its oldest operations.
    if (this.first !== first || this.count > invoked.length) {
      this.count = 0;
      this.rows.clear();
      this.of.clear();
    }
    this.first = first;
    for (; this.count < invoked.length; this.count++) this.add(/** @type {string} */ (invoked[this.count]));
  }

  /** Put an operation into the first of its client's rows that's free when it begins. @param {string} id */
  add(id) {
    const versions = this.timeline.versions("operation", id);
    const state = stateOf(versions);
    const rows = this.rows.get(state.client) ?? [];
    this.rows.set(state.client, rows);
    let row = rows.findIndex((boxes) => endOf(/** @type {OperationBox} */ (boxes.at(-1)).versions) <= state.invoked_us);
    if (row < 0) row = Math.min(rows.length, ROWS_MAX - 1);
    rows[row] ??= [];
    const box = { id, versions, from_us: state.invoked_us, row };
    rows[row].push(box);
    this.of.set(id, box);
  }

  /** Return how many rows each client needs. */
  counts() {
    return new Map([...this.rows].map(([client, rows]) => [client, rows.length]));
  }

  /**
   * Return the boxes of a row that are visible between two moments.
   * @param {OperationBox[]} boxes @param {number} from_us @param {number} to_us
   */
  between(boxes, from_us, to_us) {
    const end = countUntil(boxes, to_us, (box) => box.from_us);
    // Start a few boxes earlier: boxes that share the last row can overlap, so an earlier one may end later.
    const start = Math.max(0, countUntil(boxes, from_us, (box) => box.from_us) - 8);
    return boxes.slice(start, end).filter(({ versions }) => endOf(versions) >= from_us);
  }
}

export class OperationMarks {
  /** @param {SVGGElement} under the layer for lines, below all text @param {SVGGElement} layer */
  constructor(under, layer) {
    this.lines = new Marks(under);
    this.marks = new Marks(layer);
  }

  /** @param {Boxes} boxes @param {Viewport} viewport */
  draw(boxes, viewport) {
    const { scale, from, to, violation } = viewport;
    const from_us = scale.time(from);
    const to_us = scale.time(to);
    const witness = (violation?.witness ?? []).flatMap((id) => boxes.of.get(id) ?? []);
    const states = witness.map(({ versions }) => stateOf(versions));
    const proof = proofOf(states).flatMap((state) => witness[states.indexOf(state)] ?? []);
    const retries = viewport.timeline.notesBy(to_us, NOTES_MAX).filter(({ note }) => note.code === "retries");
    for (const row of [...boxes.rows.values()].flat())
      for (const box of boxes.between(row, from_us + 1, to_us)) {
        const retry = retries.find(({ note }) => note.facts.operation === box.id);
        this.box(box, proof.includes(box), retry ? scale.x(retry.at_us) : 0, viewport);
      }
    const [offender, other] = proof;
    if (offender) {
      const hadEnded = other && endOf(other.versions) <= offender.from_us;
      this.bracket(offender, hadEnded ? other : undefined, viewport);
    }
    this.lines.end();
    this.marks.end();
  }

  /**
   * Draw an operation's box.
   * @param {OperationBox} box @param {boolean} isProof of a violation
   * @param {number} retryX where it's first sent again; 0: never @param {Viewport} viewport
   */
  box(box, isProof, retryX, viewport) {
    const { timeline, selected, picture } = viewport;
    const { id } = box;
    const state = stateOf(box.versions);
    const outcome = outcomeOf(timeline, id, state);
    const frame = frameOf(box, viewport);
    // A claim that wasn't applied returns the value that it found. After its verb, that would look like its own.
    const values =
      state.applied === false ? [picture.toValue(state.value ?? "", null)] : clientValues(state, picture.toValue);

    const words = [textOr(`spacetime.operation.${state.type}`, state.type)];
    if (picture.hasKeys || state.key !== picture.key) words.push(sampleText(state.key));
    if (isOkRead(state) && !values.length) words.push(t("card.blank.ok"));
    const left = textStart(frame.x, frame.x + frame.width, viewport) + 6;
    const size = frame.height > 30 && !viewport.isTight ? 14 : 12;
    const note = noteOf(id, state, retryX > 0, picture);
    const right = Math.min(frame.x + frame.width, retryX ? retryX + 40 : Infinity);
    const verbs = verbsOf(words.join(" "), state, viewport);
    const contents = { verbs, values, outcome, size, left, isExcerpt: viewport.isExcerpt, note, noteRight: right };

    const isSelected = selected?.kind === "operation" && selected.id === id;
    const className = classes(`st-op ${outcome}`, { selected: isSelected, witness: isProof });
    const draw = () => svg`<g class=${className} data-op=${id}>${rect("st-box", frame, Math.min(9, frame.height / 3))}
      ${drawContents(state, frame, contents)}</g>`;
    this.marks.show(id, JSON.stringify([frame, className, contents]), draw);
  }

  /**
   * Name a violation next to the operation that commits it. A line comes from the one that had ended before.
   * @param {OperationBox} offender @param {OperationBox | undefined} earlier @param {Viewport} viewport
   */
  bracket(offender, earlier, viewport) {
    const lane = laneOf(offender, viewport);
    const { outward } = lane;
    const to = frameOf(offender, viewport);
    const from = earlier && frameOf(earlier, viewport);
    const text = viewport.violation ? violationName(viewport.violation) : "";
    const { size, height, distance } = to.height < 30 || viewport.isTight ? BRACKET.low : BRACKET.full;
    const name = pill("fail", text, { size, weight: 600, height, path: ICONS.no });
    const outerEdge = (/** @type {Box} */ frame) => center(frame).y + (outward * frame.height) / 2;
    const frameEnd = to.x + to.width;
    // The arrow is near the end, so that the name fits between the two operations.
    const x = from ? Math.max(center(to).x, frameEnd - 18) : center(to).x;
    const y = outerEdge(frameOf({ ...offender, row: lane.rows - 1 }, viewport)) + outward * distance;
    const tipY = outerEdge(to) + outward * 3;
    const arrow = `M${px(x)} ${px(y)}V${px(tipY)}m-5 ${outward * 6}l5 ${outward * -6}l5 ${outward * 6}`;

    const isSameLane = earlier && laneOf(earlier, viewport) === lane;
    let start = { x, y };
    if (from && isSameLane) start = { x: Math.min(center(from).x, from.x + 18), y: outerEdge(from) };
    else if (from) start = { x: from.x + from.width, y: center(from).y };
    const line = from ? `M${px(start.x)} ${px(start.y)}V${px(y)}H${px(x)}` : "";

    const middle = Math.max((start.x + x) / 2, x - name.width);
    const nameX = Math.max(Math.min(middle, frameEnd - name.width / 2), name.width / 2);
    const signature = JSON.stringify([to, from, text]);
    const drawLine = () => svg`<g class="st-bracket"><path class=${isSameLane ? "" : "ended"} d=${line}></path></g>`;
    const drawName = () => svg`<g class="st-violation"><path d=${arrow}></path>${name.draw({ x: nameX, y })}</g>`;
    this.lines.show("violation", signature, drawLine);
    this.marks.show("violation", signature, drawName);
  }
}

/** @param {OperationState} state */
const isOkRead = (state) => state.outcome === "ok" && reads(effectOf(state).type);

/**
 * Return the wordings that a box starts with, from long to short. If an excerpt compares a slow operation with a quick one,
 * their durations matter more than their verb.
 * @param {string} verb @param {OperationState} state @param {Viewport} viewport
 */
function verbsOf(verb, { invoked_us, responded_us }, { isExcerpt, timeline }) {
  if (!isExcerpt || responded_us === null || !hasSlowOperation(timeline)) return [verb];
  const took = t("spacetime.tick", { ms: Number(((responded_us - invoked_us) / 1000).toFixed(1)) });
  return [`${took}: ${verb}`, took];
}

/**
 * Return the wordings of what an operation's box says about its wait, from long to short.
 * @param {string} id @param {OperationState} state @param {boolean} isRetried @param {Viewport["picture"]} picture
 */
function noteOf(id, state, isRetried, { clients }) {
  if (isRetried) return [t("spacetime.retry", { client: clientName(state.client) }), t("spacetime.retry_short")];
  if (state.outcome !== "pending") return [];
  const { have = 0, needed = null } = clients.find(({ operation }) => operation?.id === id)?.operation ?? {};
  // A client that asks one node doesn't know the count.
  if (needed === null || state.via) return [t("spacetime.waiting")];
  return [t("spacetime.waiting_for", { have, needed }), t("card.count", { have, needed })];
}

/**
 * Fill a box from left to right: the verb, the values, a note, and the verdict. If it's too narrow, leave out the note,
 * then the versions, and then the verb. If the values still don't fit, their shapes stand for them.
 * @param {OperationState} state @param {Box} frame
 * @param {{ verbs: string[], values: Value[], outcome: string, size: number, left: number, isExcerpt: boolean, note: string[], noteRight: number }} contents
 */
function drawContents(state, frame, { verbs, values, outcome, size, left, isExcerpt, note, noteRight }) {
  const { y } = center(frame);
  const height = Math.min(frame.height - 2, Math.round(size * 1.65));

  const isApplied = state.applied !== false;
  const path = isApplied ? VERDICT_ICONS[outcome] : undefined;
  const verdictText = outcome === "pending" ? "" : outcomeName(outcome, state);
  // In small letters, a check mark is enough.
  const shownText = outcome === "ok" && isApplied && size < 14 && !isOkRead(state) ? "" : verdictText;
  const verdict = pill(isApplied ? outcome : "unknown", shownText, { size, weight: 700, height, path });
  const boxRight = frame.x + frame.width - 4;
  const widthOfVerb = (/** @type {string} */ verb) => (verb ? widthOf(verb, 600) * size + 5 : 0);
  const shortVerb = verbs[verbs.length - 1];
  const widthOfChips = (/** @type {Value[]} */ shown) =>
    shown.reduce((sum, value) => sum + chipWidth(value) * size + 4, 0);
  // An OK read has its value, and a red frame if it's stale. Any other verdict may take the room of the value.
  const roomOfRead = isOkRead(state) ? widthOfVerb(shortVerb) + widthOfChips(values) : 0;
  // A check mark alone wouldn't say what was OK.
  const hasRoomForVerb = left + widthOfVerb(shortVerb) <= boxRight + 4;
  const roomOfVerb = !shownText && hasRoomForVerb ? widthOfVerb(shortVerb) : 0;
  const roomBeforeVerdict = Math.max(roomOfRead, roomOfVerb);
  const hasVerdict = verdictText && left + roomBeforeVerdict + verdict.width <= boxRight;
  const right = hasVerdict ? boxRight - verdict.width : boxRight + 4;

  const plainValues = values.map((value) => ({ ...value, version: "" }));
  const choices = [
    { verb: verbs[0], shown: afterVerb(state, values) },
    // The shorter of two wordings only says how long it took.
    ...verbs.map((verb, i) => ({ verb, shown: i === 0 ? afterVerb(state, plainValues) : plainValues })),
    ...(verbs.length > 1 ? [] : [{ verb: "", shown: plainValues }]),
    { verb: shortVerb, shown: [] },
  ];
  const endOfChoice = (/** @type {(typeof choices)[number]} */ { verb, shown }) =>
    left + widthOfVerb(verb) + widthOfChips(shown);
  const choice = choices.find((candidate) => endOfChoice(candidate) <= right) ?? { verb: "", shown: [] };
  if (isExcerpt && values.length && !choice.shown.length && outcome === "ok" && isApplied && verbs.length === 1) {
    const withShapes = drawWithShapes(shortVerb, values, frame);
    if (withShapes) return withShapes;
  }
  const chipsBox = {
    x: left + widthOfVerb(choice.verb),
    y: y - height / 2,
    width: widthOfChips(choice.shown),
    height,
  };

  const noteEnd = Math.min(noteRight, right) - 8;
  const fittingNote = note.find((wording) => endOfChoice(choice) + widthOf(wording, 600) * NOTE.size + 4 <= noteEnd);
  return svg`${label("st-text", choice.verb, { x: left, y }, { size, weight: 600, anchor: "start" })}
    ${chips(choice.shown, chipsBox, size)}
    ${label("st-note", fittingNote ?? "", { x: noteEnd, y }, NOTE)}
    ${hasVerdict ? verdict.draw({ x: boxRight - verdict.width / 2, y }) : nothing}`;
}

/**
 * Draw a verb and the shapes of its values, or of their items, in the middle of a box; null: they don't fit.
 * @param {string} verb @param {Value[]} values @param {Box} frame
 */
function drawWithShapes(verb, values, frame) {
  const shown = values.flatMap((value) => value.items ?? [value]);
  const verbWidth = widthOf(verb, 600) * SMALLEST + 2;
  const width = verbWidth + shown.length * SHAPE_WIDTH;
  if (!shown.length || shown.some(({ style }) => style === "none") || width > frame.width - 5) return null;

  const { x, y } = center(frame);
  const left = x - width / 2;
  const shapes = shown.map((value, i) => {
    const at = { x: left + verbWidth + (i + 0.5) * SHAPE_WIDTH, y };
    return svg`<g class="st-value-shape" data-color=${colorOf(value)} data-value=${value.text}>${icon("", shapeOf(value.style), at, SMALLEST)}</g>`;
  });
  return svg`${label("st-text", verb, { x: left, y }, { size: SMALLEST, weight: 600, anchor: "start" })}${shapes}`;
}

/** @param {OperationBox} box @param {Viewport} viewport */
const laneOf = ({ versions }, { lanes }) => /** @type {Lane} */ (lanes.of.get(stateOf(versions).client));

/** Return where a box is. @param {OperationBox} box @param {Viewport} viewport */
function frameOf(box, viewport) {
  const { y, half, outward } = laneOf(box, viewport);
  const x = viewport.scale.x(box.from_us);
  const right = viewport.scale.x(stateOf(box.versions).responded_us ?? Math.max(viewport.now_us, box.from_us));
  return { x, y: y - half + outward * box.row * (2 * half + ROW_GAP), width: Math.max(3, right - x), height: 2 * half };
}

/** @param {readonly EntityVersion[]} versions @returns {OperationState} */
function stateOf(versions) {
  return /** @type {EntityVersion} */ (versions[versions.length - 1]).fields;
}

/** @param {readonly EntityVersion[]} versions */
function endOf(versions) {
  return stateOf(versions).responded_us ?? Infinity;
}
