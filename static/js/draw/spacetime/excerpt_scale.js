/**
 * The time scale of an excerpt. It always fills its box exactly. While messages move, distances are in proportion to
 * time, as far as the operations' texts allow. Waiting is shortened, and so is the time between two spans.
 *
 * @import { Timeline } from "../../model/timeline.js"
 * @import { Excerpt } from "./excerpt.js"
 */
import { movingAt } from "../../model/pacing.js";
import { hasSlowOperation } from "./excerpt.js";
import { GAP_MIN, TimeScale } from "./layout.js";

/** The room at both ends, and the least for what's left out between two spans, in pixels. */
const MARGIN = 12;
const BREAK = 14;
/** The room at the end for what a node has become in the last moment. */
const OUTCOME = 56;
/** The least width of an operation if there's room, in pixels. One that's compared with a slow one only needs its duration. */
const LABELED_MIN = { roomy: { usual: 190, timed: 130 }, tight: { usual: 118, timed: 80 } };
/** The largest shares of the width for a wait, and for the time between two spans. */
const WAIT_MAX = 0.2;
const BREAK_MAX = 0.07;
/** The least widths together get at most this share. The rest shows how long things take. */
const MINIMUMS_MAX = 0.95;
/** How often a search halves its range. */
const HALVINGS = 30;

export class ExcerptScale extends TimeScale {
  /** @param {Excerpt} excerpt @param {Timeline[]} timelines its timelines @param {number} width in pixels @param {boolean} isTight */
  constructor(excerpt, timelines, width, isTight) {
    super(excerpt.from_us, 0);
    const operations = timelines.flatMap((timeline) => timeline.all("operation", Infinity)).map(([, state]) => state);
    /** The times that need room for their texts. */
    this.labeled = [
      ...operations.map(({ invoked_us, responded_us }) => ({
        from_us: invoked_us,
        to_us: responded_us ?? excerpt.to_us,
      })),
      ...excerpt.passages.filter(({ isWhole }) => isWhole),
    ];
    const { usual, timed } = isTight ? LABELED_MIN.tight : LABELED_MIN.roomy;
    this.labeledMin = timelines.some(hasSlowOperation) ? timed : usual;
    this.moments = momentsOf(excerpt, timelines);
    /** What happens from each moment to the next. */
    this.gaps = this.moments.slice(1).map((to_us, i) => {
      const from_us = this.moments[i];
      const isLeftOut = !excerpt.spans.some((span) => span.from_us <= from_us && to_us <= span.to_us);
      const isWait = timelines.every((timeline) => movingAt(timeline, from_us).length === 0);
      const widthMax = Math.min(isWait ? WAIT_MAX : 1, isLeftOut ? BREAK_MAX : 1) * width;
      return { from_us, to_us, isLeftOut, widthMax };
    });

    const hasOutcome = timelines.some((timeline) => changesNodeAt(timeline, excerpt.to_us));
    const room = width - MARGIN - (hasOutcome ? OUTCOME : MARGIN);
    const widthWith = (/** @type {number} */ share, /** @type {number} */ perUs) =>
      Number(this.placesWith(share, perUs).at(-1)) - MARGIN;
    const share = largest((tried) => widthWith(tried, 0) <= MINIMUMS_MAX * room);
    const perUs = largest((tried) => widthWith(share, tried) <= room);
    this.places = this.placesWith(share, perUs);
    this.due_us = this.last_us;
  }

  /**
   * Return the position of each moment.
   * @param {number} share of the least widths, from 0 to 1 @param {number} perUs pixels per microsecond
   */
  placesWith(share, perUs) {
    const places = [MARGIN];
    for (const { from_us, to_us, isLeftOut, widthMax } of this.gaps) {
      const toScale = Math.min(perUs * (to_us - from_us), widthMax);
      // The room for an operation's text is spread over its time.
      const forTexts = this.labeled
        .filter((span) => span.from_us <= from_us && to_us <= span.to_us)
        .map((span) => (this.labeledMin * (to_us - from_us)) / (span.to_us - span.from_us));
      const gap = Math.max(toScale, share * Math.max(isLeftOut ? BREAK : GAP_MIN / 2, ...forTexts));
      places.push(Number(places.at(-1)) + gap);
    }
    return places;
  }

  /** @override A message that's still in flight at the end leaves the box. @param {number} at_us */
  x(at_us) {
    return at_us <= this.last_us ? super.x(at_us) : this.width + OUTCOME + MARGIN;
  }

  /** @override An excerpt doesn't grow. */
  extend() {}

  /** @override */
  breaks() {
    return this.gaps.filter(({ isLeftOut }) => isLeftOut).map(({ from_us, to_us }) => this.x((from_us + to_us) / 2));
  }
}

/** Return when spans, operations, and messages begin and end, in order. @param {Excerpt} excerpt @param {Timeline[]} timelines */
function momentsOf({ spans }, timelines) {
  const ofRuns = timelines.flatMap(({ turns, flights }) => [
    ...turns,
    ...flights.flatMap(({ versions }) => versions.map(({ at_us }) => at_us)),
  ]);
  const inSpans = ofRuns.filter((at_us) => spans.some(({ from_us, to_us }) => from_us <= at_us && at_us <= to_us));
  const moments = new Set([...inSpans, ...spans.flatMap(({ from_us, to_us }) => [from_us, to_us])]);
  return [...moments].sort((a, b) => a - b);
}

/** Return true if a node gets another value or state at a moment. @param {Timeline} timeline @param {number} at_us */
function changesNodeAt(timeline, at_us) {
  const kinds = /** @type {const} */ (["node", "record"]);
  return kinds.some((kind) => timeline.ids(kind).some((id) => timeline.changedAt(kind, id, at_us) === at_us));
}

/** Return the largest number from 0 to 1 that fits. @param {(tried: number) => boolean} fits */
function largest(fits) {
  let [low, high] = [0, 1];
  for (let i = 0; i < HALVINGS; i++) {
    const middle = (low + high) / 2;
    if (fits(middle)) low = middle;
    else high = middle;
  }
  return low;
}
