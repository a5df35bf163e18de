/**
 * Load a run's history, which the server streams as lines of JSON, into a timeline.
 *
 * @import { OneOf } from "../lib/http.js"
 * @import { Change, ErrorAnswer, Frame, HistoryEnd, HttpAnswer } from "../wire.js"
 */
import { fetchFrom } from "../lib/http.js";
import { Timeline } from "./timeline.js";

/**
 * Fetch lines of JSON. If the server refuses, throw an error with its refusal as the cause.
 * @template {string} Path @template {string} [Method="GET"]
 * @param {Path} path
 * @param {RequestInit & { method?: Method }} [request]
 * @returns {AsyncGenerator<OneOf<HttpAnswer<`${Method} ${Path}`> | ErrorAnswer>, void, void>} one value per line.
 *   Between lines, the page can do other work
 */
export async function* lines(path, request) {
  const response = await fetchFrom(path, request);
  if (!response.ok || !response.body) {
    const refusal = (await response.json().catch(() => null))?.error;
    throw new Error(refusal?.sentence ?? response.statusText, { cause: refusal });
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let unfinishedLine = "";
  try {
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const texts = (unfinishedLine + chunk.value).split("\n");
      unfinishedLine = texts.pop() ?? "";
      for (const text of texts) {
        yield JSON.parse(text);
        // A hidden page has nothing to draw in between, and its timers are slow.
        if (!document.hidden) await yieldControl();
      }
    }
  } finally {
    // If the caller stops early, stop the server, too. This fails harmlessly if the connection is already lost.
    reader.cancel().catch(() => {});
  }
}

/**
 * Load a complete run.
 * @param {string} path
 * @param {RequestInit} [request]
 * @param {() => boolean} [shouldContinue] checked between lines
 * @returns {Promise<{ timeline: Timeline, comparison: Timeline | null, ending: HistoryEnd } | null>} null: canceled or
 *   incomplete
 */
export async function history(path, request, shouldContinue = () => true) {
  const timeline = new Timeline();
  /** @type {Timeline | null} */
  let comparison = null;
  // All histories have the same lines.
  for await (const line of lines(/** @type {`r/${string}/history`} */ (path), /** @type {{}} */ (request))) {
    if (!shouldContinue()) return null;
    if (line.error) throw new Error(line.error.sentence, { cause: line.error });
    if (line.done) return { timeline, comparison, ending: line };
    extend(timeline, line.changes, line.snapshot_us);
    comparison = line.comparison ? extend(comparison ?? new Timeline(), line.comparison, line.snapshot_us) : null;
  }
  return null;
}

/**
 * Add changes to a timeline, or begin it with them if they're a snapshot. Return it.
 * @param {Timeline} timeline @param {readonly Change[]} changes @param {number} [snapshot_us]
 */
function extend(timeline, changes, snapshot_us) {
  if (snapshot_us === undefined) timeline.append(changes);
  else timeline.begin(changes, snapshot_us);
  return timeline;
}

/** A run with much traffic is loaded in parts, which reach this many beats to either side of a moment. */
const AROUND_BEATS = 40;
/** The length of a beat, if the traffic is off. */
const USUAL_BEAT_US = 7500;

/** Delays before retries if a history doesn't arrive: the server may be busy or restarting. */
const RETRY_MS = [500, 2000, 8000];
/** After these refusals, another try would end the same way. */
const OVER_LIMIT = new Set(["took_too_long", "too_much_memory"]);

function yieldControl() {
  return new Promise((resolve) => setTimeout(resolve));
}

/**
 * @typedef {{ from_us: number, until_us: number, timeline: Timeline, comparison: Timeline | null }} Stretch a part of
 *   the run
 */

/** The cluster on screen and its comparison cluster, if any: the live frames, and the history before them. */
export class Run {
  /**
   * @param {(refusal?: string) => void} onHistory called when the history has arrived, or with the limit that it
   *   exceeds
   */
  constructor(onHistory) {
    this.onHistory = onHistory;
    this.room = "";
    /** How many of the room's commands the frames so far include. */
    this.seq = 0;
    /** The time of the latest frame. */
    this.now_us = 0;
    this.timeline = new Timeline();
    /** @type {Timeline | null} */
    this.comparison = null;
    /** Frames that arrived after the snapshot. They're added to the history. @type {Frame[]} */
    this.since = [];
    /** Counts the keyframes. A history that was requested before the latest one is ignored. */
    this.generation = 0;
    /** Whether the history is still loading. */
    this.waiting = false;
    /** The earliest moment that the page can show. Once the history has loaded, that's the start of the run. */
    this.starts_us = 0;
    /** An earlier part of the run, loaded again after the timeline had dropped it. @type {Stretch | null} */
    this.earlier = null;
    this.reaching = false;
    /** Whether the run is too long, or has too many viewers, to load all of its history. */
    this.loadsInParts = false;
  }

  /** Return what the page knows about the time around a moment. @param {number} at_us @returns {Stretch} */
  at(at_us) {
    const { earlier, timeline, comparison } = this;
    if (earlier && at_us < timeline.from_us && at_us >= earlier.from_us && at_us <= earlier.until_us) return earlier;
    return { from_us: timeline.from_us, until_us: Infinity, timeline, comparison };
  }

  /** Load the part around a moment that the timeline has dropped. @param {number} at_us */
  async reach(at_us) {
    if (this.reaching) return;
    this.reaching = true;
    const { generation, timeline } = this;
    const shouldContinue = () => generation === this.generation;
    const { query, until_us } = this.partAround(at_us);
    const path = `r/${this.room}/history?${query}`;
    const past = await history(path, undefined, shouldContinue).catch(() => null);
    this.reaching = false;
    if (!shouldContinue()) return;

    const { from_us } = past?.timeline ?? timeline;
    if (past) this.earlier = { from_us, until_us, timeline: past.timeline, comparison: past.comparison };
    // Treat a part that doesn't load as deleted.
    if (!past || from_us > at_us) this.starts_us = Math.max(this.starts_us, from_us);
    this.onHistory();
  }

  /** Return the part of the history to request for a moment. @param {number} at_us */
  partAround(at_us) {
    const { timeline, around_us } = this;
    if (this.loadsInParts) {
      const until_us = Math.floor(Math.min(this.now_us, at_us + around_us));
      return { query: `after=${Math.floor(Math.max(0, at_us - around_us))}&until=${until_us}`, until_us };
    }
    // Load as much as the timeline keeps, with the moment near the middle.
    const until_us = Math.floor(Math.min(timeline.from_us, at_us + (timeline.until_us - timeline.from_us) / 2));
    return { query: `until=${until_us}`, until_us };
  }

  get around_us() {
    return AROUND_BEATS * (this.timeline.at("traffic", "traffic", Infinity)?.beat_us ?? USUAL_BEAT_US);
  }

  /** Return where the recent part of a run begins: before each request that a strip shows. @param {number} now_us */
  recentFrom(now_us) {
    const starts_us = [this.timeline, this.comparison].map((timeline) => timeline?.stripStart() ?? Infinity);
    return Math.max(0, Math.min(now_us - this.around_us, ...starts_us));
  }

  /** Add a frame. A keyframe starts the run over, and loads the history before it. @param {Frame} frame */
  receive(frame) {
    this.seq = frame.seq;
    this.now_us = frame.now_us;
    this.loadsInParts = frame.history === "recent" || frame.history === "none";
    if (!frame.is_keyframe) {
      this.follow(frame);
      if (this.waiting) this.since.push(frame);
      return;
    }
    this.room = frame.room;
    this.timeline = extend(new Timeline(), frame.changes, frame.now_us);
    this.comparison = frame.comparison ? extend(new Timeline(), frame.comparison, frame.now_us) : null;
    this.since = [];
    this.earlier = null;
    this.reaching = false;
    // A page's first frame has no room to ask.
    const hasPast = frame.room !== "" && (frame.now_us > 0 || frame.seq > 0);
    const isOnDemand = frame.history === "none";
    this.waiting = hasPast && !isOnDemand;
    this.starts_us = isOnDemand ? 0 : frame.now_us;
    this.generation += 1;
    if (this.waiting) void this.loadPast(frame, this.generation);
  }

  /** Append a frame's changes to the timelines. @param {Frame} frame */
  follow(frame) {
    this.timeline.append(frame.changes);
    this.comparison = frame.comparison ? extend(this.comparison ?? new Timeline(), frame.comparison) : null;
    if (!frame.is_summary) return;
    for (const timeline of [this.timeline, this.comparison]) if (timeline) timeline.summarized_us = frame.now_us;
  }

  /** Load the history up to a keyframe, and replay the frames since then on top. @param {Frame} frame @param {number} generation */
  async loadPast(frame, generation) {
    const shouldContinue = () => generation === this.generation;
    const after = this.loadsInParts ? `&after=${this.recentFrom(frame.now_us)}` : "";
    const path = `r/${frame.room}/history?seq=${frame.seq}${after}&until=${frame.now_us}`;
    let refusal = "";
    const load = () =>
      history(path, undefined, shouldContinue).catch((error) => {
        if (OVER_LIMIT.has(error.cause?.code)) refusal = error.message;
        return null;
      });
    let past = await load();
    for (const wait_ms of RETRY_MS) {
      if (past || refusal || !shouldContinue()) break;
      await new Promise((resolve) => setTimeout(resolve, wait_ms));
      if (shouldContinue()) past = await load();
    }
    if (!shouldContinue()) return;
    // Without a history, the run starts at the snapshot, and the timeline shows that.
    this.waiting = false;
    if (past) {
      this.timeline = past.timeline;
      this.comparison = past.comparison;
      this.starts_us = 0;
      for (const later of this.since) this.follow(later);
    }
    this.since = [];
    this.onHistory(refusal);
  }
}
