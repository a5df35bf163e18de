/**
 * The layout of the space-time diagram: moments from left to right, and a lane for each client and node, including
 * nodes that have left. The nodes are between the clients, so that the messages of two clients come from two sides.
 *
 * @import { Picture } from "../../model/picture_types.js"
 * @import { Thing } from "../../model/selection.js"
 * @import { Timeline } from "../../model/timeline.js"
 * @import { VerdictState } from "../../wire.js"
 *
 * @typedef {object} Lane
 * @property {string} id
 * @property {"client" | "node"} kind
 * @property {number} y the middle of a node's band, or of a client's first row of operations
 * @property {number} half half the height of that band or row. Messages start and end at its edge
 * @property {number} gap the free space between two lanes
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
 * @property {number} from the left edge, in pixels of the scale
 * @property {number} to the right edge
 * @property {number} visibleFrom where the visible part starts. The text of earlier events starts there, too
 * @property {number} now_us where events without an end stop
 * @property {Pick<Picture, "key" | "hasKeys" | "toValue" | "toBallot">} picture
 * @property {Thing | null} selected
 * @property {VerdictState | null} violation
 * @property {{ from: number, to: number, y: number, text: string }[]} cuts the lines that show cuts in the network
 * @property {Timeline} timeline
 * @property {string} key identifies the window: if it's the same, so is the window
 */

import { reads } from "../../model/operations.js";
import { movingAt } from "../../model/pacing.js";
import { countUntil } from "../../model/timeline.js";

/** The smallest and largest distance between two successive moments, in pixels. */
export const GAP_MIN = 6;
export const GAP_MAX = 120;
/** The largest distance if no message moves in between. Waiting doesn't push the last operations out of view. */
export const GAP_IDLE = 28;
/** The smallest width of a finished operation, which leaves room for its text. A read that's OK needs no verdict. */
export const OPERATION_MIN = { read: 140, other: 196 };
/** How much of these distances is left on a phone, where two operations have to fit next to each other. */
const NARROW = { gap: 0.4, operation: 0.9 };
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
  /** @param {number} first_us the moment where the scale starts @param {boolean} isNarrow whether the screen is a phone's */
  constructor(first_us, isNarrow = false) {
    this.share = isNarrow ? NARROW : { gap: 1, operation: 1 };
    /** In time order, without duplicates. @type {number[]} */
    this.moments = [first_us];
    /** The position of each moment, in pixels. @type {number[]} */
    this.places = [MARGIN];
    /** The largest distance from the last moment to the next one. */
    this.gapMax = GAP_IDLE;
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
    // Of several operations that end together, the shortest counts.
    operations.sort((a, b) => a.invoked_us - b.invoked_us);
    const operationByEnd = new Map(operations.map((operation) => [operation.responded_us, operation]));
    for (const moment of newMoments) {
      if (moment <= this.last_us) continue;
      let x = Math.max(this.x(moment), this.width + GAP_MIN);
      const operation = operationByEnd.get(moment);
      if (operation && operation.invoked_us < moment) {
        const widthMin = reads(operation.type) && operation.outcome === "ok" ? OPERATION_MIN.read : OPERATION_MIN.other;
        x = Math.max(x, this.x(operation.invoked_us) + widthMin * this.share.operation);
      }
      this.places.push(x);
      this.moments.push(moment);
      this.gapMax = timelines.some((timeline) => movingAt(timeline, moment).length) ? GAP_MAX : GAP_IDLE;
    }
  }

  /** Return the position of a moment in pixels, also for future ones. @param {number} at_us */
  x(at_us) {
    const after = countUntil(this.moments, at_us, (moment) => moment);
    if (after === 0) return 0;
    const [from_us, from] = this.at(after - 1);
    if (after === this.moments.length)
      return from + this.share.gap * Math.min(this.gapMax, naturalWidth(at_us - from_us));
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
      if (this.share.gap * naturalWidth(to_us - from_us) > right - left + GAP_MIN) centers.push((left + right) / 2);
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
const COLUMN = 130;
const FREE = 64;

/**
 * Return the roundest moment in each column between two positions. It doesn't depend on where the window starts.
 * @param {TimeScale} scale
 * @param {number} from
 * @param {number} to in pixels
 * @returns {{ at_us: number, x: number }[]}
 */
export function ticks(scale, from, to) {
  const marks = [];
  for (let column = Math.floor(from / COLUMN) * COLUMN; column < Math.min(to, scale.width + COLUMN); column += COLUMN) {
    const at_us = roundest(Math.max(0, scale.time(column)), scale.time(column + FREE));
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

/** The space between two lanes. From `roomy` on, bands and boxes have their full height. */
const LANE_GAP = { min: 10, roomy: 26, max: 96 };
/** The heights of a client's box and a node's band, and the margin outside the clients, where a violation is named. */
const SIZES = { full: { client: 34, node: 20, margin: 42 }, low: { client: 24, node: 14, margin: 28 } };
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
  /** @param {string} id @param {typeof SIZES.full} sizes */
  const heightOf = (id, sizes) => (rowsOf.get(id) ?? 1) * (sizes[kindOf(id)] + ROW_GAP) - ROW_GAP;
  const heightWithoutGaps = (/** @type {typeof SIZES.full} */ sizes) =>
    ids.reduce((sum, id) => sum + heightOf(id, sizes), 2 * sizes.margin);
  const gapCount = Math.max(1, ids.length - 1);
  const sizes = height - heightWithoutGaps(SIZES.full) >= gapCount * LANE_GAP.roomy ? SIZES.full : SIZES.low;
  const gap = Math.max(
    LANE_GAP.min,
    Math.min(LANE_GAP.max, Math.floor((height - heightWithoutGaps(sizes)) / gapCount)),
  );
  let y = top + sizes.margin;
  const list = ids.map((id) => {
    const kind = kindOf(id);
    const laneHeight = heightOf(id, sizes);
    const half = sizes[kind] / 2;
    const outward = above.includes(id) ? -1 : 1;
    // A client's first row is the one nearest to the nodes.
    const middle = outward < 0 ? y + laneHeight - half : y + half;
    y += laneHeight + gap;
    return /** @type {Lane} */ ({ id, kind, y: middle, half, gap, rows: rowsOf.get(id) ?? 1, outward });
  });
  const key = list.map((lane) => `${lane.id} ${lane.y} ${lane.rows}`).join();
  return { list, of: new Map(list.map((lane) => [lane.id, lane])), top, bottom: y - gap + sizes.margin, key };
}

/** @param {Timeline} timeline @param {"client" | "node"} kind @returns {string[]} */
function byPlace(timeline, kind) {
  const place = (/** @type {string} */ id) =>
    timeline.versions(kind, id).find(({ fields }) => fields)?.fields.place ?? 0;
  return timeline.ids(kind).sort((a, b) => place(a) - place(b));
}
