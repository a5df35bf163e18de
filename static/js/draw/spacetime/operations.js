/**
 * Operations as boxes on their client's lane, from invocation to response, with the value and the verdict of the
 * client's card. Those that prove a violation have a red frame, and a bracket says what's wrong.
 *
 * @import { Timeline, EntityVersion } from "../../model/timeline.js"
 * @import { OperationState } from "../../wire.js"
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
import { effectOf, reads, TOMBSTONE } from "../../model/operations.js";
import { countUntil } from "../../model/timeline.js";
import { valuesOf } from "../../model/values.js";
import { chips, VERDICT_ICONS } from "../clients.js";
import { center } from "../geometry.js";
import { chipWidth, fitted, ICONS, label, pill, rect } from "../labels.js";
import { px } from "../svg.js";
import { start } from "./faults.js";
import { ROW_GAP } from "./layout.js";
import { Marks } from "./marks.js";
import { proofOf, violationName } from "./violation.js";

/** The most rows per client. Further boxes share the last one. */
const ROWS_MAX = 4;
/** How many of the latest notes are searched for retries. */
const NOTES_MAX = 200;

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

  /** @param {string} id */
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

  /** @param {Boxes} boxes @param {Viewport} window */
  draw(boxes, window) {
    const { scale, from, to, violation } = window;
    const [from_us, to_us] = [scale.time(from), scale.time(to)];
    const witness = (violation?.witness ?? []).flatMap((id) => boxes.of.get(id) ?? []);
    const states = witness.map(({ versions }) => stateOf(versions));
    const proof = proofOf(states).flatMap((state) => witness[states.indexOf(state)] ?? []);
    const retries = window.timeline.notesBy(to_us, NOTES_MAX).filter(({ note }) => note.code === "retries");
    for (const row of [...boxes.rows.values()].flat())
      for (const box of boxes.between(row, from_us, to_us)) {
        const retry = retries.find(({ note }) => note.facts.operation === box.id);
        this.box(box, proof.includes(box), retry ? scale.x(retry.at_us) : 0, window);
      }
    const [offender, other] = proof;
    if (offender)
      this.bracket(offender, other && endOf(other.versions) <= offender.from_us ? other : undefined, window);
    this.marks.end();
  }

  /** @param {OperationBox} box @param {boolean} isProof @param {number} retry where it's first sent again; 0: never @param {Viewport} window */
  box(box, isProof, retry, window) {
    const { timeline, selected, picture } = window;
    const { id } = box;
    const state = stateOf(box.versions);
    const outcome = outcomeOf(timeline, id, state);
    const frame = frameOf(box, window);
    const isRead = reads(effectOf(state).type);
    const values = valuesOf(effectOf(state), picture.toValue).filter(
      ({ text }) => !isRead || (state.outcome === "ok" && text !== TOMBSTONE),
    );
    const verb = [
      textOr(`spacetime.operation.${state.type}`, state.type),
      picture.hasKeys || state.key !== picture.key ? sampleText(state.key) : "",
      isRead && state.outcome === "ok" && !values.length ? t("card.blank.ok") : "",
    ];
    const look = {
      classes: [
        `st-op ${outcome}`,
        selected?.kind === "operation" && selected.id === id ? "selected" : "",
        isProof ? "witness" : "",
      ],
      left: start(frame.x, frame.x + frame.width, window) + 7,
      verb: verb.filter(Boolean).join(" "),
      verdict: outcome === "pending" ? "" : outcomeName(outcome, state),
    };
    this.marks.show(id, JSON.stringify([frame, look, values, retry]), () => {
      const { y } = center(frame);
      const [size, height] = frame.height > 30 ? [14, frame.height - 10] : [12, frame.height - 6];
      const right = frame.x + frame.width - 5;
      const name = fitted([look.verb, ""], { size, weight: 600, width: right - look.left });
      const x = look.left + name.width + 6;
      const isApplied = state.applied !== false;
      const path = isApplied ? VERDICT_ICONS[outcome] : undefined;
      const verdict = pill(isApplied ? outcome : "unknown", look.verdict, { size, weight: 700, height, path });
      // The value of a read says that it's OK. Any other verdict comes before the value.
      const needed = isRead && state.outcome === "ok" ? values.reduce((sum, one) => sum + chipWidth(one) * size, 4) : 0;
      const hasVerdict = look.verdict && x + needed + verdict.width <= right;
      const room = right - x - (hasVerdict ? verdict.width + 4 : 0);
      const free = x + values.reduce((sum, one) => sum + chipWidth(one) * size, 12);
      const end = Math.min(retry + 30, x + room - 6);
      const why = [t("spacetime.retry", { client: clientName(state.client) }), t("spacetime.retry_short"), ""];
      return svg`<g class=${look.classes.join(" ")} data-op=${id}>${rect("st-box", frame, 9)}
        ${label("st-text", name.text, { x: look.left, y }, { size: name.size, weight: 600, anchor: "start" })}
        ${room > 16 ? chips(values, { x, y: y - height / 2, width: room, height }, size) : nothing}
        ${retry ? label("st-word", why, { x: end, y }, { size: 12, weight: 600, width: end - free, anchor: "end" }) : nothing}
        ${hasVerdict ? verdict.draw({ x: right - verdict.width / 2, y }) : nothing}</g>`;
    });
  }

  /**
   * Name a violation next to the operation that commits it. A line comes from the one that had ended before.
   * @param {OperationBox} offender @param {OperationBox | undefined} earlier @param {Viewport} window
   */
  bracket(offender, earlier, window) {
    const lane = laneOf(offender, window);
    const [to, from] = [frameOf(offender, window), earlier && frameOf(earlier, window)];
    const text = window.violation ? violationName(window.violation) : "";
    this.marks.show("violation", JSON.stringify([to, from, text]), () => {
      const isLow = to.height < 30;
      const lettering = { size: isLow ? 12 : 14, weight: 600, height: isLow ? 19 : 26, path: ICONS.no };
      const name = pill("fail", text, lettering);
      const edge = (/** @type {typeof to} */ frame) => center(frame).y + (lane.outward * frame.height) / 2;
      const y = edge(frameOf({ ...offender, row: lane.rows - 1 }, window)) + lane.outward * (isLow ? 16 : 26);
      const { x } = center(to);
      const isBeside = earlier && laneOf(earlier, window) === lane;
      const fromX = !from ? x : isBeside ? center(from).x : from.x + from.width;
      const tip = edge(to) + lane.outward * 3;
      const arrow = `M${px(x)} ${px(y)}V${px(tip)}m-5 ${lane.outward * 6}l5 ${lane.outward * -6}l5 ${lane.outward * 6}`;
      const line = from ? `M${px(fromX)} ${px(isBeside ? edge(from) : center(from).y)}V${px(y)}H${px(x)}` : "";
      const middle = Math.max((fromX + x) / 2, x - name.width / 2 - 24, name.width / 2);
      return svg`<g class="st-violation"><path class=${isBeside ? "" : "ended"} d=${line}></path><path d=${arrow}></path>
        ${name.draw({ x: middle, y })}</g>`;
    });
  }
}

/** @param {OperationBox} box @param {Viewport} window */
const laneOf = ({ versions }, { lanes }) => /** @type {Lane} */ (lanes.of.get(stateOf(versions).client));

/** Return where a box is. @param {OperationBox} box @param {Viewport} window */
function frameOf(box, window) {
  const { y, half, outward } = laneOf(box, window);
  const x = window.scale.x(box.from_us);
  const right = window.scale.x(stateOf(box.versions).responded_us ?? Math.max(window.now_us, box.from_us));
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
