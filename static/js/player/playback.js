/**
 * The player of finished runs. It has an app without a room, so the same parts show both: add a caption, the views, or
 * the time control with `playback.app.add`.
 *
 * @import { Boot, Part, View } from "../app.js"
 * @import { Handlers } from "../draw/stage_types.js"
 * @import { Mode } from "../mode.js"
 * @import { Range } from "../model/playhead.js"
 * @import { Timeline } from "../model/timeline.js"
 *
 * @typedef {{ timeline: Timeline, comparison?: Timeline | null }} FinishedRun
 *
 * @typedef {object} Passage a part of the run to play
 * @property {number} [from_us] default: the moment on screen
 * @property {number} [until_us] default: the end of the range
 * @property {string | null} [operation] while the playhead rests at the end, the stage marks this operation's quorum
 * @property {number} [within_ms] play faster if it would take longer
 * @property {() => void} [onEnd] called once the playhead has got there, even if the viewer has dragged it
 */

import { App } from "../app.js";
import { PLAIN } from "../mode.js";
import { durationOf, faster, pacingOf } from "../model/pacing.js";
import { Playhead } from "../model/playhead.js";
import { Selection } from "../model/selection.js";
import { onFirstView, STRIPS } from "../rooms/on_demand.js";
import { Stages } from "../rooms/views.js";

/** Without a given speed, this one says how long a lost message stays marked. */
const USUAL_SPEED = 0.002;

/** @implements {Part} */
export class Playback {
  /**
   * @param {HTMLElement} root has a `.stages` element that contains a `.stage`
   * @param {object} [options]
   * @param {Handlers} [options.handlers] the stage's buttons and switches
   * @param {number | null} [options.speed] in virtual seconds per second; null: fit it to the messages in flight
   * @param {() => Mode} [options.modeOf]
   */
  constructor(root, { handlers = {}, speed = null, modeOf = () => PLAIN } = {}) {
    this.speed = speed;
    this.playhead = new Playhead();
    this.app = new App({
      root,
      boot: /** @type {Boot} */ ({}),
      playhead: this.playhead,
      selection: new Selection(),
      connection: null,
      actions: null,
      modeOf,
    });
    /** What `play` was last asked for. @type {(Passage & { until_us: number }) | null} */
    this.passage = null;
    /** Whether the passage's operation is selected. */
    this.isMarking = false;
    this.stages = new Stages(this.app, undefined, handlers);
    this.app.start([this.stages, onFirstView(this.app, STRIPS), this]);
  }

  /**
   * Switch to a run, and pause.
   * @param {FinishedRun} run
   * @param {Partial<Range>} [range] how far the viewer can go; default: the whole run
   * @param {number} [at_us] default: the start of the range
   */
  show(
    { timeline, comparison = null },
    { from_us = timeline.from_us, to_us = timeline.until_us } = {},
    at_us = from_us,
  ) {
    const { app, playhead } = this;
    if (timeline !== app.run.timeline) app.selection.clear();
    Object.assign(app.run, { timeline, comparison, starts_us: from_us });
    playhead.range = { from_us, to_us };
    this.stop();
    playhead.seek(at_us);
    playhead.setSpeed(this.speed ?? USUAL_SPEED);
    app.redraw();
  }

  /** Switch to a longer copy of the run, and keep the moment and the selection. @param {FinishedRun} run @param {Range} range */
  extend({ timeline, comparison = null }, range) {
    const { app, playhead } = this;
    Object.assign(app.run, { timeline, comparison, starts_us: range.from_us });
    playhead.range = range;
    playhead.pacing = this.pacingUntil(range.to_us);
    if (playhead.isMoving) playhead.play();
    app.redraw();
  }

  /**
   * Play a passage, and stop at its end. With reduced motion, go straight there. This replaces the passage before it,
   * whose `onEnd` is then never called.
   * @param {Passage} [passage]
   */
  play(passage = {}) {
    const { app, playhead } = this;
    const { from_us = playhead.now(), until_us = app.range.to_us, within_ms = Infinity } = passage;
    this.stop();
    playhead.keepsPause = false;
    this.passage = { ...passage, until_us };
    if (app.reducedMotion.matches || from_us >= until_us) return playhead.seek(until_us);

    const pacing = this.pacingUntil(until_us);
    const times = within_ms === Infinity ? 1 : durationOf(pacing, from_us, until_us) / within_ms;
    playhead.seek(from_us);
    playhead.play(playhead.speed, { until_us, pacing: times > 1 ? faster(pacing, times) : pacing });
  }

  /** Pause, and forget the passage. */
  stop() {
    this.passage = null;
    this.mark(null);
    this.playhead.pacing = this.pacingUntil(this.app.range.to_us);
    this.playhead.pauseHere();
  }

  /** @param {number} until_us */
  pacingUntil(until_us) {
    const { timeline, comparison } = this.app.run;
    return pacingOf(comparison ? [timeline, comparison] : [timeline], until_us, this.speed);
  }

  /** @param {string | null} operation null: remove the mark */
  mark(operation) {
    if (this.isMarking === (operation !== null)) return;
    this.isMarking = operation !== null;
    this.app.selection.change(operation === null ? null : { kind: "operation", id: operation, isOffered: true });
  }

  /** @param {View} view */
  move({ at_us, isMoving }) {
    const { passage } = this;
    // Another part may have started a passage since this view was made.
    if (!passage || isMoving !== this.playhead.isMoving) return;
    const { until_us, operation = null, onEnd } = passage;
    this.mark(at_us === until_us && !isMoving ? operation : null);
    if (!onEnd || Math.min(at_us, this.playhead.now()) < until_us) return;
    passage.onEnd = undefined;
    onEnd();
  }
}
