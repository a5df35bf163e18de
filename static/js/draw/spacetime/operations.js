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
import { chips, VERDICT_ICONS } from "../clients.js";
import { center } from "../geometry.js";
import { chipWidth, fitted, ICONS, label, pill, rect } from "../labels.js";
import { classes, px } from "../svg.js";
import { textStart } from "./faults.js";
import { ROW_GAP } from "./layout.js";
import { Marks } from "./marks.js";
import { proofOf, violationName } from "./violation.js";

/** The most rows per client. Further boxes share the last one. */
const ROWS_MAX = 4;
/** How many of the latest notes are searched for retries. */
const NOTES_MAX = 200;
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
  /** @param {SVGGElement} layer */
  constructor(layer) {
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
      for (const box of boxes.between(row, from_us, to_us)) {
        const retry = retries.find(({ note }) => note.facts.operation === box.id);
        this.box(box, proof.includes(box), retry ? scale.x(retry.at_us) : 0, viewport);
      }
    const [offender, other] = proof;
    if (offender) {
      const hadEnded = other && endOf(other.versions) <= offender.from_us;
      this.bracket(offender, hadEnded ? other : undefined, viewport);
    }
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
    const values = clientValues(state, picture.toValue);

    const words = [textOr(`spacetime.operation.${state.type}`, state.type)];
    if (picture.hasKeys || state.key !== picture.key) words.push(sampleText(state.key));
    if (isOkRead(state) && !values.length) words.push(t("card.blank.ok"));
    const left = textStart(frame.x, frame.x + frame.width, viewport) + 7;
    const contents = { verb: words.join(" "), values, outcome, left, retryX };

    const isSelected = selected?.kind === "operation" && selected.id === id;
    const className = classes(`st-op ${outcome}`, { selected: isSelected, witness: isProof });
    const draw = () => svg`<g class=${className} data-op=${id}>${rect("st-box", frame, 9)}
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
    this.marks.show("violation", JSON.stringify([to, from, text]), () => {
      const { size, height, distance } = to.height < 30 ? BRACKET.low : BRACKET.full;
      const name = pill("fail", text, { size, weight: 600, height, path: ICONS.no });
      const outerEdge = (/** @type {Box} */ frame) => center(frame).y + (outward * frame.height) / 2;
      const { x } = center(to);
      const y = outerEdge(frameOf({ ...offender, row: lane.rows - 1 }, viewport)) + outward * distance;
      const tipY = outerEdge(to) + outward * 3;
      const arrow = `M${px(x)} ${px(y)}V${px(tipY)}m-5 ${outward * 6}l5 ${outward * -6}l5 ${outward * 6}`;

      const isSameLane = earlier && laneOf(earlier, viewport) === lane;
      let start = { x, y };
      if (from && isSameLane) start = { x: center(from).x, y: outerEdge(from) };
      else if (from) start = { x: from.x + from.width, y: center(from).y };
      const line = from ? `M${px(start.x)} ${px(start.y)}V${px(y)}H${px(x)}` : "";

      const nameX = Math.max((start.x + x) / 2, x - name.width / 2 - 24, name.width / 2);
      return svg`<g class="st-violation"><path class=${isSameLane ? "" : "ended"} d=${line}></path><path d=${arrow}></path>
        ${name.draw({ x: nameX, y })}</g>`;
    });
  }
}

/** @param {OperationState} state */
const isOkRead = (state) => state.outcome === "ok" && reads(effectOf(state).type);

/**
 * Fill a box from left to right, as far as there's room: the verb, the values, a note about a retry, and the verdict.
 * @param {OperationState} state @param {Box} frame
 * @param {{ verb: string, values: Value[], outcome: string, left: number, retryX: number }} contents
 */
function drawContents(state, frame, { verb, values, outcome, left, retryX }) {
  const { y } = center(frame);
  const isHigh = frame.height > 30;
  const size = isHigh ? 14 : 12;
  const height = frame.height - (isHigh ? 10 : 6);
  const right = frame.x + frame.width - 5;
  const name = fitted([verb, ""], { size, weight: 600, width: right - left });
  const valuesLeft = left + name.width + 6;
  const valuesRight = values.reduce((x, value) => x + chipWidth(value) * size, valuesLeft);

  const isApplied = state.applied !== false;
  const path = isApplied ? VERDICT_ICONS[outcome] : undefined;
  const verdictText = outcome === "pending" ? "" : outcomeName(outcome, state);
  const verdict = pill(isApplied ? outcome : "unknown", verdictText, { size, weight: 700, height, path });
  // The value of a read says that it's OK. Any other verdict may take the room of the value.
  const verdictLeftMin = isOkRead(state) ? valuesRight + 4 : valuesLeft;
  const hasVerdict = verdictText && verdictLeftMin + verdict.width <= right;
  const room = right - valuesLeft - (hasVerdict ? verdict.width + 4 : 0);

  const noteRight = Math.min(retryX + 30, valuesLeft + room - 6);
  const note = [t("spacetime.retry", { client: clientName(state.client) }), t("spacetime.retry_short"), ""];
  const lettering = /** @type {const} */ ({
    size: 12,
    weight: 600,
    width: noteRight - valuesRight - 12,
    anchor: "end",
  });
  return svg`${label("st-text", name.text, { x: left, y }, { size: name.size, weight: 600, anchor: "start" })}
    ${room > 16 ? chips(values, { x: valuesLeft, y: y - height / 2, width: room, height }, size) : nothing}
    ${retryX ? label("st-word", note, { x: noteRight, y }, lettering) : nothing}
    ${hasVerdict ? verdict.draw({ x: right - verdict.width / 2, y }) : nothing}`;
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
