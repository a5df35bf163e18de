/**
 * A stage that plays parts of a finished run, at a steady number of events per second.
 *
 * @import { Timeline } from "../model/timeline.js"
 * @import { Handlers } from "./stage_types.js"
 */
import { sceneAt } from "../model/scene.js";
import { Selection } from "../model/selection.js";
import { Stage } from "./stage.js";

/** Viewing time from one event to the next, whether a message travels or a timeout passes. */
const HOP_MS = 500;
const STEP_MAX_MS = 2500;
/** Even a still picture marks the messages that were just lost. */
const FADE_MIN_US = 2000;

export class Playback {
  /** @param {HTMLElement} box @param {Handlers | null} handlers null: there's no input */
  constructor(box, handlers) {
    this.stage = new Stage(box, handlers);
    /** Draws the next frame of the current step. @type {FrameRequestCallback | null} */
    this.animation = null;
    this.redraw = () => {};
    new ResizeObserver(() => box.clientWidth && this.redraw()).observe(box);
  }

  stop() {
    this.animation = null;
  }

  /**
   * Play from one moment to another, and stay there. This replaces what's playing, whose `onEnd` is then never called.
   * @param {Timeline} timeline
   * @param {number} from_us
   * @param {number} until_us
   * @param {{ operation?: string | null, onEnd?: () => void, within_ms?: number }} [how] the last picture marks this
   *   operation's quorum
   */
  play(timeline, from_us, until_us, { operation, onEnd, within_ms = STEP_MAX_MS } = {}) {
    const moments = momentsBetween(timeline, from_us, until_us);
    const hop_ms = Math.min(HOP_MS, within_ms / moments.length);
    const selection = new Selection();
    /** @type {number | undefined} */
    let start_ms;
    const drawFrame = (/** @type {number} */ now_ms) => {
      if (this.animation !== drawFrame) return;
      start_ms ??= now_ms;
      const hops = this.stage.reducedMotion.matches ? moments.length : (now_ms - start_ms) / hop_ms;
      const [before_us = until_us, after_us = until_us] = moments.slice(Math.floor(hops));
      const at_us = before_us + (after_us - before_us) * (hops % 1);
      const isMoving = at_us < until_us;
      if (isMoving) requestAnimationFrame(drawFrame);
      else if (operation) selection.select("operation", operation);
      const scene = sceneAt(timeline, at_us, "x");
      if (!scene) return;
      const shown = { scene, timeline, at_us, isMoving, selection };
      this.redraw = () => {
        this.stage.draw(shown);
        this.stage.move(shown, Math.max(until_us - from_us, FADE_MIN_US));
      };
      this.redraw();
      if (!isMoving) onEnd?.();
    };
    this.animation = drawFrame;
    requestAnimationFrame(drawFrame);
  }
}

/** Return the times of the events to play, without the last moment. @param {Timeline} timeline @param {number} from_us @param {number} until_us */
function momentsBetween(timeline, from_us, until_us) {
  // Skip the wait for the first event if nothing moves.
  const isAnyMoving = timeline.inFlight(from_us).some(([, { fate }]) => fate === "in_flight");
  const moments = [];
  let at_us = isAnyMoving ? from_us : timeline.momentAfter(from_us);
  while (at_us !== null && at_us < until_us) {
    moments.push(at_us);
    at_us = timeline.momentAfter(at_us);
  }
  return moments;
}
