/**
 * The player of embeds, saved files, and notebooks (templates/player/parts/player.html).
 *
 * @import { Part, View } from "../app.js"
 * @import { Handlers } from "../draw/stage_types.js"
 * @import { Range } from "../model/playhead.js"
 * @import { FinishedRun } from "./playback.js"
 * @import { EmbedOptions, RoomCommand } from "../wire.js"
 * @import { Direction } from "./deck.js"
 * @import { EmbeddedRun, RunWindow, TimedCommand } from "./embedded_run.js"
 * @import { PlayerRemote } from "./remote.js"
 *
 * @typedef {{ at_us: number, operation: string | null }} Finding
 * @typedef {FinishedRun & Range & Pick<EmbeddedRun, "title" | "moves" | "copy" | "atEnd"> & { verdict?: Finding | null }} PlayedRun
 * @typedef {(moves: TimedCommand[], window?: RunWindow) => Promise<PlayedRun>} Replay
 */

import { byId, setText, toast } from "../lib/dom.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { PLAIN } from "../mode.js";
import { hiding } from "../model/picture_mode.js";
import { PlaybackCaption } from "../rooms/analysis/caption.js";
import { TimeControl, Travel } from "../rooms/time/time.js";
import { notifyHost, onWatched } from "./host.js";
import { Playback } from "./playback.js";
import { PlayerViews } from "./player_views.js";
import { stopsOf } from "./stops.js";

/** A longer step plays faster. */
const STEP_MAX_MS = 5000;

/** @implements {Part} */
export class Player {
  everyMs = 0;

  /**
   * @param {PlayedRun} embedded
   * @param {Pick<EmbedOptions, "view" | "controls" | "paused" | "loop" | "task"> & { speed: number | null }} options
   *   Without a speed, the pace, the slider, and the diagram are fitted to the run.
   * @param {PlayerRemote} remote
   * @param {Handlers} [handlers] the stage's buttons and switches
   */
  constructor(embedded, options, remote, handlers) {
    const root = byId("embed");
    root.toggleAttribute("data-fitted", options.speed === null);
    this.mode = PLAIN;
    this.playback = new Playback(root, { handlers, speed: options.speed, modeOf: () => this.mode });
    const { app } = this.playback;
    this.app = app;
    this.original = embedded;
    this.embedded = embedded;
    this.options = options;
    this.remote = remote;
    /** @type {number[]} */
    this.stops = [];
    this.controls = new Set(this.options.controls.split(/\s+/).filter(Boolean));
    this.from_us = embedded.from_us;
    this.travel = new Travel(app);
    this.time = new TimeControl(app, this.travel);
    app.add(this.time);
    app.add(new PlaybackCaption(app, embedded.title));
    app.add(new PlayerViews(app, options.view, this.controls));
    app.add(this);
    app.selection.onChange((thing) => this.useKeyOf(thing?.id));
    this.open = byId("open", HTMLAnchorElement);
    this.task = byId("task", HTMLElement);
    this.time.track.hidden = !this.controls.has("time");
    app.element("now").hidden = !this.controls.has("time");
    this.open.hidden = !this.controls.has("open");
    this.task.hidden = !this.options.task;
    setText(byId("task-text", HTMLElement), this.options.task);
    const again = byId("again", HTMLButtonElement);
    again.disabled = false;
    again.addEventListener("click", () => void this.enqueue(() => this.restart()));
    /** Each change to the run waits for the one before it. @type {Promise<unknown>} */
    this.queue = Promise.resolve();
    this.wasMoving = false;
    this.isWatched = false;
    /** Whether to play from the next frame that someone watches, however late it's drawn. */
    this.resumes = !app.reducedMotion.matches && !this.waits;
    remote.player = this;
    this.show(embedded, this.from_us);
    // A reader may move the run before it starts on its own. Then their choice counts.
    app.playhead.moved = () => {
      this.resumes = false;
      app.wake();
    };
    onWatched((isWatched) => {
      this.isWatched = isWatched;
      if (!isWatched && app.playhead.isMoving) {
        const isStep = app.playhead.past?.until_us !== undefined;
        app.playhead.seek(this.target_us);
        this.resumes = !isStep;
      }
      app.wake();
    });
  }

  /** Whether the run waits for its viewer, and doesn't give away what comes next. */
  get waits() {
    return this.options.paused || (this.remote.isOnSlide && !this.isEndless);
  }

  /** Whether its traffic continues beyond what's loaded. */
  get runsOn() {
    return (this.embedded.atEnd ?? "stops") !== "stops";
  }

  get isEndless() {
    return this.options.loop || this.runsOn;
  }

  /** The end of the step in progress, or else the moment on screen. */
  get target_us() {
    const { playhead } = this.app;
    return playhead.past?.until_us ?? playhead.now();
  }

  get to_us() {
    return this.embedded.to_us;
  }

  /**
   * Switch to a run, paused at a moment.
   *  @param {PlayedRun} embedded  @param {number} at_us
   */
  show(embedded, at_us) {
    this.playback.show(embedded, this.adopt(embedded), at_us);
    this.remote.offerSteps();
  }

  /** Switch to a longer copy of the run on screen, without an interruption. @param {PlayedRun} embedded */
  extend(embedded) {
    const { playhead } = this.app;
    const hasRunOut = playhead.now() >= this.to_us && !playhead.keepsPause;
    this.playback.extend(embedded, this.adopt(embedded));
    if (hasRunOut) playhead.play();
  }

  /** Set up the controls for a run, and return its range. @param {PlayedRun} embedded @returns {Range} */
  adopt(embedded) {
    this.embedded = embedded;
    const range = { from_us: Math.max(this.from_us, embedded.from_us), to_us: this.to_us };
    this.mode = hiding(PLAIN, { future: this.waits || this.runsOn });
    this.app.root.toggleAttribute("data-runs-on", this.runsOn);
    this.stops = stopsOf(embedded.timeline, range, embedded.verdict?.at_us);
    this.time.play.toggleAttribute("disabled", this.from_us === this.to_us);
    if (embedded.copy) this.open.href = urlOf(embedded.copy);
    return range;
  }

  /**
   * Return what to load in order to go on from a moment. While a cluster runs, its past is only needed for its strips.
   * @param {number} at_us @returns {RunWindow}
   */
  windowAt(at_us) {
    const { timeline, comparison } = this.embedded;
    const now_us = this.app.playhead.now();
    const strips_us = Math.min(timeline.stripStart(now_us), comparison?.stripStart(now_us) ?? Infinity);
    return { from_us: strips_us === Infinity ? timeline.from_us : Math.max(0, strips_us), at_us };
  }

  /** @param {() => unknown} change */
  enqueue(change) {
    this.queue = this.queue.then(change);
    return this.queue;
  }

  restart() {
    this.show(this.original, this.from_us);
    if (!this.waits) this.app.playhead.play();
  }

  /**
   * Run a command at the moment on screen, in place of the reader's later ones, and play on unless they've paused.
   * @param {RoomCommand} command
   * @param {Replay} replay
   * @returns {Promise<unknown>} an answer like a room's; null: it failed, and the reader has seen why
   */
  act(command, replay) {
    const { playhead } = this.app;
    return this.enqueue(async () => {
      const { isMoving } = playhead;
      playhead.pauseHere();
      // After everything on screen: operations at the same microsecond would count as concurrent.
      const at_us = Math.floor(playhead.now()) + 1;
      try {
        const earlierMoves = this.embedded.moves.filter((move) => move.at_us < at_us);
        const embedded = await replay([...earlierMoves, { at_us, command }], this.windowAt(at_us));
        this.show(embedded, at_us);
      } catch (error) {
        toast(/** @type {Error} */ (error).message);
        if (isMoving) playhead.play();
        this.app.redraw();
        return null;
      }
      if (at_us < this.to_us && !playhead.keepsPause) playhead.play();
      return { accepted: true };
    });
  }

  /** Return where a step would end; undefined: there's none left. @param {Direction} direction */
  nextStop(direction) {
    const { stops, target_us } = this;
    if (direction === "forward") return stops.find((at_us) => at_us > target_us);
    return stops.findLast((at_us) => at_us < target_us);
  }

  /** Return where there are steps left. */
  directions() {
    return /** @type {Direction[]} */ (["forward", "back"]).filter((way) => this.nextStop(way) !== undefined);
  }

  /** Play the next step, or jump back by one. A step in progress counts as done. @param {Direction} direction */
  step(direction) {
    const until_us = this.nextStop(direction);
    if (until_us === undefined) return;
    // After a click on the stage, the caption would keep describing the selection.
    this.app.selection.clear();
    const { timeline, verdict } = this.embedded;
    const showsVerdict = verdict && until_us === this.stops.find((at_us) => at_us >= verdict.at_us);
    const operation = showsVerdict ? verdict.operation : null;
    this.useKeyOf(operation ?? timeline.operationsBy(until_us, 1)[0]?.[0]);
    this.playback.play({ from_us: this.target_us, until_us, operation, within_ms: STEP_MAX_MS });
    this.remote.offerSteps();
  }

  /** Show an operation's key on the stage, unless the reader's buttons need theirs. @param {string} [operation] */
  useKeyOf(operation = "") {
    const key = this.embedded.timeline.at("operation", operation, Infinity)?.key;
    if (!key || this.app.canAct) return;
    this.app.key = key;
    this.app.redraw();
  }

  /** @param {View} view */
  draw({ timeline, at_us }) {
    const isDone = typeof timeline.at("goal", "task", at_us)?.done_us === "number";
    if (isDone && !this.task.classList.contains("done")) notifyHost("done");
    this.task.classList.toggle("done", isDone);
    setText(byId("task-state", HTMLElement), t(isDone ? "lesson.done" : "lesson.not_done"));
  }

  /** @param {View} view */
  move(view) {
    const { playhead } = this.app;
    const { at_us } = view;
    this.remote.offerSteps();
    if (this.resumes && this.isWatched) playhead.play();
    const loops = this.options.loop && this.embedded === this.original && !this.runsOn;
    const hasJustEnded = at_us >= this.to_us && this.wasMoving && !playhead.isMoving;
    if (loops && hasJustEnded) playhead.play();
    // The playhead may have reached the end since this view was made. The next frame still has to loop.
    this.wasMoving = view.isMoving || playhead.isMoving;
  }
}
