/**
 * The layout of the space-time diagram: moments from left to right, and a lane for each client and node from top to
 * bottom, including nodes that have left.
 *
 * @import { Thing } from "../../model/selection.js"
 * @import { Timeline } from "../../model/timeline.js"
 *
 * @typedef {object} Lane
 * @property {string} id
 * @property {"client" | "node"} kind
 * @property {number} y where its line is. A client's operations stand on it
 * @property {number} height without its operations
 * @property {number} rows how many operations fit above each other
 *
 * @typedef {object} Lanes
 * @property {Lane[]} list from top to bottom
 * @property {Map<string, Lane>} of
 * @property {number} top
 * @property {number} bottom
 * @property {number} least the smallest height that all lanes fit into
 * @property {string} key identifies the layout: if it's the same, so are the lanes
 *
 * @typedef {object} Window what to draw, and where
 * @property {TimeScale} scale
 * @property {Lanes} lanes
 * @property {number} from the left edge, in pixels of the scale
 * @property {number} to the right edge
 * @property {number} visibleFrom where the visible part starts. The text of earlier events starts there, too
 * @property {number} now_us where events without an end stop
 * @property {string} of the key that the picture is about
 * @property {Thing | null} selected
 * @property {readonly string[]} witness the operations that prove a violation
 * @property {Timeline} timeline
 * @property {string} key identifies the window: if it's the same, so is the window
 */
import { movingAt } from "../../model/idle.js";
import { countUntil } from "../../model/timeline.js";

/** The smallest and largest distance between two successive moments, in pixels. */
export const GAP_MIN = 7;
export const GAP_MAX = 120;
/** The largest distance if no message moves in between. Waiting doesn't push the last operations out of view. */
export const GAP_IDLE = 36;
/** The smallest width of a finished operation, which leaves room for its text. */
export const OPERATION_MIN = 140;
/** A gap of SHORT_US is `GROWTH` * ln 2 wide. Longer gaps grow with the logarithm. */
const SHORT_US = 150;
const GROWTH = 30;

/** @param {number} gap_us */
function natural(gap_us) {
  return GROWTH * Math.log1p(gap_us / SHORT_US);
}

/**
 * There's always some space between events, however close in time they are. Long gaps are shortened and get a break
 * mark.
 */
export class TimeScale {
  /** @param {number} first_us the moment at x = 0 */
  constructor(first_us) {
    /** In time order, without duplicates. @type {number[]} */
    this.moments = [first_us];
    /** The position of each moment, in pixels. @type {number[]} */
    this.places = [0];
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
    const fresh = timelines.map(({ moments }) => moments.slice(countUntil(moments, last_us, (moment) => moment)));
    const merged = fresh.length === 1 ? /** @type {number[]} */ (fresh[0]) : fresh.flat().sort((a, b) => a - b);
    if (!merged.length) return;
    /** When operations started, by when they ended. Of several, the shortest counts. @type {Map<number | null, number>} */
    const starts = new Map();
    for (const [, { invoked_us, responded_us }] of timelines.flatMap((one) => one.all("operation", Infinity)))
      starts.set(responded_us, Math.max(invoked_us, starts.get(responded_us) ?? 0));
    for (const moment of merged) {
      if (moment <= this.last_us) continue;
      const start_us = starts.get(moment) ?? moment;
      const least = start_us < moment ? this.x(start_us) + OPERATION_MIN : 0;
      this.places.push(Math.max(this.x(moment), this.width + GAP_MIN, least));
      this.moments.push(moment);
      this.gapMax = timelines.some((one) => movingAt(one, moment).length) ? GAP_MAX : GAP_IDLE;
    }
  }

  /** Return the position of a moment in pixels, also for future ones. @param {number} at_us */
  x(at_us) {
    const after = countUntil(this.moments, at_us, (moment) => moment);
    if (after === 0) return 0;
    const [from_us, from] = this.at(after - 1);
    if (after === this.moments.length) return from + Math.min(this.gapMax, natural(at_us - from_us));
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
    const found = [];
    const first = countUntil(this.places, from, (place) => place);
    for (let i = Math.max(1, first); i < this.places.length; i++) {
      const [from_us, left] = this.at(i - 1);
      if (left > to) break;
      const [to_us, right] = this.at(i);
      if (natural(to_us - from_us) > right - left + GAP_MIN) found.push((left + right) / 2);
    }
    return found;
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
const COLUMN = 110;
const FREE = 52;

/**
 * Return the roundest moment in each column between two positions. It doesn't depend on where the window starts.
 * @param {TimeScale} scale
 * @param {number} from
 * @param {number} to in pixels
 * @returns {{ at_us: number, x: number }[]}
 */
export function ticks(scale, from, to) {
  const found = [];
  for (let column = Math.floor(from / COLUMN) * COLUMN; column < Math.min(to, scale.width + COLUMN); column += COLUMN) {
    const at_us = roundest(Math.max(0, scale.time(column)), scale.time(column + FREE));
    if (at_us !== null) found.push({ at_us, x: scale.x(at_us) });
  }
  return found;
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

/** The smallest and largest height of a lane, without its operations. */
const LOW = 18;
const HIGH = 84;
/** The height of an operation's box, including the space to the next one. */
export const ROW = 20;

/**
 * @param {Timeline} timeline
 * @param {Map<string, number>} rowsOf how many rows each client needs
 * @param {number} top where the first lane starts
 * @param {number} height the space for all lanes. They may need more
 * @returns {Lanes}
 */
export function layLanes(timeline, rowsOf, top, height) {
  const clients = byPlace(timeline, "client");
  const nodes = byPlace(timeline, "node");
  const boxes = clients.reduce((sum, id) => sum + (rowsOf.get(id) ?? 1) * ROW, 0);
  // Only the lower half of a client's lane is empty.
  const shares = Math.max(1, clients.length / 2 + nodes.length);
  const usual = Math.max(LOW, Math.min(HIGH, Math.floor((height - boxes) / shares)));
  /** @type {Lane[]} */
  const list = [];
  let y = top;
  for (const id of [...clients, ...nodes]) {
    const kind = clients.includes(id) ? "client" : "node";
    const rows = rowsOf.get(id) ?? 1;
    const above = kind === "client" ? rows * ROW : usual / 2;
    list.push({ id, kind, y: y + above, height: usual, rows });
    y += above + usual / 2;
  }
  const key = list.map(({ id, y: middle, rows }) => `${id} ${middle} ${rows}`).join();
  return { list, of: new Map(list.map((lane) => [lane.id, lane])), top, bottom: y, least: boxes + shares * LOW, key };
}

/** @param {Timeline} timeline @param {"client" | "node"} kind @returns {string[]} */
function byPlace(timeline, kind) {
  const place = (/** @type {string} */ id) =>
    timeline.versions(kind, id).find(({ fields }) => fields)?.fields.place ?? 0;
  return timeline.ids(kind).sort((a, b) => place(a) - place(b));
}
