/**
 * The layout of the space-time diagram: moments from left to right, and a lane for each client and node, including
 * nodes that have left. The nodes are between the clients, so that the messages of two clients come from two sides.
 *
 * @import { Picture } from "../../model/picture_types.js"
 * @import { Thing } from "../../model/selection.js"
 * @import { Timeline } from "../../model/timeline.js"
 * @import { OperationState, VerdictState } from "../../wire.js"
 * @import { Point } from "../geometry.js"
 *
 * @typedef {object} Lane
 * @property {string} id
 * @property {"client" | "node"} kind
 * @property {number} y the middle of a node's band, or of a client's first row of operations
 * @property {number} half half the height of that band or row. Messages start and end at its edge
 * @property {number} gap the free space between two lanes
 * @property {string} heading the name of the data center that starts with this lane; "": none does
 * @property {number} rows how many operations fit above each other
 * @property {1 | -1} outward the way that leads away from the nodes; 1: down
 *
 * @typedef {object} Lanes
 * @property {Lane[]} list from top to bottom
 * @property {Map<string, Lane>} of
 * @property {number} top
 * @property {number} bottom
 * @property {string} key identifies the layout: if it's the same, so are the lanes
 *
 * @typedef {object} Viewport what to draw, and where
 * @property {TimeScale} scale
 * @property {Lanes} lanes
 * @property {boolean} isTight whether there's only room for the messages that carry or acknowledge something
 * @property {boolean} isFramed whether it's in a frame, where it has fewer labels and marks each crash
 * @property {boolean} isExcerpt whether the timeline has only what a lesson's step is about
 * @property {number} from the left edge, in pixels of the scale
 * @property {number} to the right edge
 * @property {number} visibleFrom where the visible part starts. The text of earlier events starts there, too
 * @property {number} visibleTo where it ends
 * @property {number} now_us where events without an end stop
 * @property {Pick<Picture, "key" | "hasKeys" | "toValue" | "toBallot" | "clients">} picture
 * @property {Thing | null} selected
 * @property {VerdictState | null} violation
 * @property {{ from: number, to: number, y: number, text: string }[]} cuts the lines that show cuts in the network
 * @property {Point[][]} arrows the corners of the messages' lines, which words avoid; empty: there are too many
 * @property {Timeline} timeline
 * @property {string} key identifies the window: if it's the same, so is the window
 */

import { reads } from "../../model/operations.js";
import { movingAt } from "../../model/pacing.js";
import { countUntil } from "../../model/timeline.js";
import { clamp } from "../geometry.js";

/** The smallest and largest distance between two successive moments, in pixels. */
export const GAP_MIN = 6;
export const GAP_MAX = 120;
/** The largest distance if no message moves in between. Waiting doesn't push the last operations out of view. */
export const GAP_IDLE = 28;
/** The smallest width of a finished operation, which leaves room for its text. A read that's OK needs no verdict. */
export const OPERATION_MIN = { read: 140, other: 196 };
/** On a phone, two operations have to fit next to each other. So they get this share of that width. */
const TIGHT_OPERATION = 0.72;
/** How far the distances between moments are stretched: at most and at least to fit a box, and if the run scrolls. */
const STRETCH = { roomy: { max: 4, min: 0.6, scrolling: 1 }, tight: { max: 2, min: 0.25, scrolling: 0.3 } };
/** In a frame, a short run is stretched up to this much, so that it fills the box. */
export const FRAMED_STRETCH_MAX = 10;
/** Each try to fit a run has this share of the stretch before. */
const STRETCH_STEP = 0.9;
/** A run with more changes than this fits no box, so don't try. */
const FITTING_CHANGES_MAX = 1500;
/** The room before the first moment. */
const MARGIN = 8;
/** A gap of SHORT_US is `GROWTH` * ln 2 wide. Longer gaps grow with the logarithm. */
const SHORT_US = 150;
const GROWTH = 22;

/** @param {number} gap_us */
function naturalWidth(gap_us) {
  return GROWTH * Math.log1p(gap_us / SHORT_US);
}

/**
 * There's always some space between events, however close in time they are. Long gaps are shortened and get a break
 * mark.
 */
export class TimeScale {
  /**
   * @param {number} first_us the moment where the scale starts
   * @param {number} stretch the factor of the distances between moments
   * @param {boolean} isTight whether operations get less room for their text
   */
  constructor(first_us, stretch = 1, isTight = false) {
    this.stretch = stretch;
    this.operationShare = isTight ? TIGHT_OPERATION : 1;
    /** In time order, without duplicates. @type {number[]} */
    this.moments = [first_us];
    /** The position of each moment, in pixels. @type {number[]} */
    this.places = [MARGIN];
    // Waiting is never stretched.
    this.idleMax = GAP_IDLE * Math.min(1, stretch);
    /** The largest distance from the last moment to the next one. */
    this.gapMax = this.idleMax;
    /** When the last message that's in flight at the last moment is due. */
    this.due_us = first_us;
  }

  /**
   * Return the widest scale on which runs fit into a width. If there's none, return one to scroll along.
   * @param {Timeline[]} timelines @param {number} first_us @param {number} width in pixels @param {boolean} isTight
   * @param {number} [stretchMax] the first stretch to try
   */
  static fitted(timelines, first_us, width, isTight, stretchMax) {
    const { max, min, scrolling } = isTight ? STRETCH.tight : STRETCH.roomy;
    /** @param {number} stretch */
    const scaleWith = (stretch) => {
      const scale = new TimeScale(first_us, stretch, isTight);
      scale.extend(timelines);
      return scale;
    };
    const mayFit = timelines.every(({ size }) => size <= FITTING_CHANGES_MAX);
    for (let stretch = stretchMax ?? max; mayFit && stretch >= min; stretch *= STRETCH_STEP) {
      const scale = scaleWith(stretch);
      if (scale.end <= width) return scale;
    }
    return scaleWith(scrolling);
  }

  /** The room that the run needs, including the wait and the messages in flight after its last moment. */
  get end() {
    return Math.max(this.width + this.idleMax, this.x(this.due_us)) + MARGIN;
  }

  get last_us() {
    return /** @type {number} */ (this.moments.at(-1));
  }

  /** The position of the last moment. */
  get width() {
    return /** @type {number} */ (this.places.at(-1));
  }

  /** Add new moments. Existing ones keep their positions. @param {Timeline[]} timelines */
  extend(timelines) {
    const { last_us } = this;
    const newMoments = timelines.flatMap(({ moments }) =>
      moments.slice(countUntil(moments, last_us, (moment) => moment)),
    );
    if (!newMoments.length) return;
    if (timelines.length > 1) newMoments.sort((a, b) => a - b);

    const operations = timelines.flatMap((timeline) => timeline.all("operation", Infinity)).map(([, state]) => state);
    const finished = operations.filter(
      ({ invoked_us, responded_us }) =>
        invoked_us >= this.moments[0] && Number(responded_us) > Math.max(invoked_us, last_us),
    );
    // The earliest one is last, so that it can be popped.
    finished.sort((a, b) => b.invoked_us - a.invoked_us);
    /** @type {OperationState[]} */
    let inProgress = [];
    for (const moment of newMoments) {
      if (moment <= this.last_us) continue;
      inProgress = inProgress.filter(({ responded_us }) => Number(responded_us) >= moment);
      while (finished.length && finished[finished.length - 1].invoked_us < moment)
        inProgress.push(...finished.splice(-1));
      const forTexts = inProgress.map((operation) => this.roomForText(operation, moment));
      const x = Math.max(this.x(moment), this.width + GAP_MIN * Math.min(1, this.stretch), ...forTexts);
      this.places.push(x);
      this.moments.push(moment);
      const moving = timelines.flatMap((timeline) => movingAt(timeline, moment));
      this.gapMax = moving.length ? GAP_MAX * this.stretch : this.idleMax;
      this.due_us = moving.reduce((latest_us, { due_us }) => Math.max(latest_us, due_us), moment);
    }
  }

  /**
   * Return the least position of a moment within a finished operation. The room for its text is spread over its time.
   * @param {OperationState} operation @param {number} at_us
   */
  roomForText({ type, outcome, invoked_us, responded_us }, at_us) {
    const width = reads(type) && outcome === "ok" ? OPERATION_MIN.read : OPERATION_MIN.other;
    const elapsed = (at_us - invoked_us) / (Number(responded_us) - invoked_us);
    return this.x(invoked_us) + elapsed * width * this.operationShare;
  }

  /** Return the position of a moment in pixels, also for future ones. @param {number} at_us */
  x(at_us) {
    const after = countUntil(this.moments, at_us, (moment) => moment);
    if (after === 0) return 0;
    const [from_us, from] = this.at(after - 1);
    if (after === this.moments.length)
      return from + Math.min(this.gapMax, this.stretch * naturalWidth(at_us - from_us));
    const [to_us, to] = this.at(after);
    return from + ((to - from) * (at_us - from_us)) / (to_us - from_us);
  }

  /** Return the moment at a position, or the last one if the position is beyond it. @param {number} x */
  time(x) {
    const after = countUntil(this.places, x, (place) => place);
    if (after === 0) return /** @type {number} */ (this.moments[0]);
    const [from_us, from] = this.at(after - 1);
    if (after === this.moments.length) return from_us;
    const [to_us, to] = this.at(after);
    return from_us + ((to_us - from_us) * (x - from)) / (to - from);
  }

  /** Return the centers of shortened gaps, in pixels. @param {number} from @param {number} to */
  breaks(from, to) {
    /** @type {number[]} */
    const centers = [];
    const first = countUntil(this.places, from, (place) => place);
    for (let i = Math.max(1, first); i < this.places.length; i++) {
      const [from_us, left] = this.at(i - 1);
      if (left > to) break;
      const [to_us, right] = this.at(i);
      if (Math.min(1, this.stretch) * naturalWidth(to_us - from_us) > right - left + GAP_MIN)
        centers.push((left + right) / 2);
    }
    return centers;
  }

  /** @param {number} i @returns {[moment: number, place: number]} */
  at(i) {
    return [/** @type {number} */ (this.moments[i]), /** @type {number} */ (this.places[i])];
  }
}

/**
 * The axis has at most one tick per column of this width. It's in the column's first part, so that labels never
 * overlap.
 */
export const COLUMN = { usual: 130, framed: 210 };
const TICK_LABEL = 66;

/**
 * Return the roundest moment in each column between two positions. It doesn't depend on where the window starts.
 * @param {TimeScale} scale
 * @param {number} from
 * @param {number} to in pixels
 * @param {number} width of a column
 * @returns {{ at_us: number, x: number }[]}
 */
export function ticks(scale, from, to, width = COLUMN.usual) {
  const marks = [];
  for (let column = Math.floor(from / width) * width; column < Math.min(to, scale.width + width); column += width) {
    const at_us = roundest(Math.max(0, scale.time(column)), scale.time(column + width - TICK_LABEL));
    if (at_us !== null) marks.push({ at_us, x: scale.x(at_us) });
  }
  return marks;
}

/**
 * Return the roundest number in a time interval; null: the interval is empty.
 * @param {number} from_us @param {number} to_us
 */
function roundest(from_us, to_us) {
  if (to_us <= from_us) return null;
  for (let decade = 10 ** Math.floor(Math.log10(Math.max(to_us, 1))); decade >= 1; decade /= 10) {
    for (const step of [5, 2, 1]) {
      const number = Math.ceil(from_us / (step * decade)) * step * decade;
      if (number <= to_us) return number;
    }
  }
  return null;
}

/**
 * From large to small: the heights of a client's box and a node's band, the least space between two lanes, the margin
 * outside the clients, and the margin where a violation is named.
 */
const SIZES = [
  { client: 34, node: 20, gap: 26, margin: 10, named: 42 },
  { client: 26, node: 16, gap: 5, margin: 4, named: 28 },
  { client: 20, node: 8, gap: 5, margin: 2, named: 28 },
];
/** The most space between two lanes. If there are only two, they get more, so that they fill the box. */
const LANE_GAP_MAX = { usual: 96, pair: 260 };
/** The extra space above a data center's first lane, for its name. */
export const HEADING = 12;
/** The space between two rows of boxes. */
export const ROW_GAP = 4;

/**
 * @param {Timeline} timeline
 * @param {Map<string, number>} rowsOf how many rows each client needs
 * @param {number} top where the lanes start
 * @param {number} height the space for all lanes. They may need more
 * @returns {Lanes}
 */
export function layLanes(timeline, rowsOf, top, height) {
  const clients = byPlace(timeline, "client");
  const above = clients.slice(0, Math.ceil(clients.length / 2));
  const ids = [...above, ...byPlace(timeline, "node"), ...clients.slice(above.length)];
  const kindOf = (/** @type {string} */ id) => (clients.includes(id) ? "client" : "node");
  const outwardOf = (/** @type {string} */ id) => (above.includes(id) ? -1 : 1);
  const datacenters = ids.map((id) => timeline.versions("node", id)[0]?.fields?.datacenter ?? "");
  const headings = datacenters.map((name, i) => (name === datacenters[i - 1] ? "" : name));
  const headingsHeight = HEADING * headings.filter(Boolean).length;
  const namedSides = offendersIn(timeline).map(outwardOf);
  /** @typedef {(typeof SIZES)[number]} Sizes */
  /** @param {1 | -1} side @param {Sizes} sizes */
  const marginOf = (side, sizes) => (namedSides.includes(side) ? sizes.named : sizes.margin);
  /** @param {string} id @param {Sizes} sizes */
  const heightOf = (id, sizes) => (rowsOf.get(id) ?? 1) * (sizes[kindOf(id)] + ROW_GAP) - ROW_GAP;
  /** @param {Sizes} sizes */
  const gapWith = (sizes) => {
    const used = ids.reduce((sum, id) => sum + heightOf(id, sizes), marginOf(-1, sizes) + marginOf(1, sizes));
    return Math.floor((height - headingsHeight - used) / Math.max(1, ids.length - 1));
  };
  const sizes = SIZES.find((candidate) => gapWith(candidate) >= candidate.gap) ?? SIZES[SIZES.length - 1];
  const gap = clamp(gapWith(sizes), sizes.gap, ids.length === 2 ? LANE_GAP_MAX.pair : LANE_GAP_MAX.usual);
  let y = top + marginOf(-1, sizes);
  const list = ids.map((id, i) => {
    const heading = headings[i];
    if (heading) y += HEADING;
    const kind = kindOf(id);
    const laneHeight = heightOf(id, sizes);
    const half = sizes[kind] / 2;
    const outward = outwardOf(id);
    // A client's first row is the one nearest to the nodes.
    const middle = outward < 0 ? y + laneHeight - half : y + half;
    y += laneHeight + gap;
    return /** @type {Lane} */ ({ id, kind, y: middle, half, gap, heading, rows: rowsOf.get(id) ?? 1, outward });
  });
  const key = list.map((lane) => `${lane.id} ${lane.y} ${lane.half} ${lane.rows}`).join();
  return { list, of: new Map(list.map((lane) => [lane.id, lane])), top, bottom: y - gap + marginOf(1, sizes), key };
}

/** Return the clients whose operations have committed a violation at some time. @param {Timeline} timeline */
function offendersIn(timeline) {
  const violations = timeline.versions("verdict", "verdict").filter(({ fields }) => fields?.word === "violated");
  return violations.flatMap(({ fields }) => timeline.at("operation", fields.witness[0], Infinity)?.client ?? []);
}

/** @param {Timeline} timeline @param {"client" | "node"} kind @returns {string[]} */
function byPlace(timeline, kind) {
  const place = (/** @type {string} */ id) =>
    timeline.versions(kind, id).find(({ fields }) => fields)?.fields.place ?? 0;
  return timeline.ids(kind).sort((a, b) => place(a) - place(b));
}
