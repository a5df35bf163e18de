/**
 * The time control of every page, and moving through time. In the past, this moves only this page's playhead. Live, it
 * runs, pauses, or steps the room's clock for everyone, without starting a branch. Users who can't control the clock
 * can pause their own picture.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { Timeline } from "../../model/timeline.js"
 * @import { RoomCommand } from "../../wire.js"
 */
import { setLabel, setText } from "../../lib/dom.js";
import { clockText, milliseconds, t } from "../../lib/words.js";
import { movesOf } from "../../model/moves.js";
import { SliderScale } from "../../model/slider_scale.js";
import { talliesOf } from "../../model/statistics.js";

/** How often to update the slider's range, in ms of wall-clock time. */
const EXTEND_MS = 250;
/** How often to update the clock while time runs, in ms of wall-clock time. */
const CLOCK_MS = 80;
/** The track's width in SVG units. */
const TRACK_WIDTH = 1000;
/** Only the latest moves have a dot. More would only be a thicker track. */
const DOTS_MAX = 40;
/** More ticks of one kind would merge into a bar. */
const TICKS_MAX = 16;

/**
 * Pause, and a slider with a dot for each move (templates/rooms/parts/time.html).
 * @implements {Part}
 */
export class TimeControl {
  everyMs = 0;

  /**
   * @param {App} app
   * @param {Travel} [travel]
   * @param {(timeline: Timeline) => number[]} [moves] returns the times of the dots
   * @param {(view: View) => string} [positionText] returns what screen readers say for the slider's position
   */
  constructor(app, travel = new Travel(app), moves = movesOf, positionText = timeText) {
    this.app = app;
    this.travel = travel;
    this.moves = moves;
    this.positionText = positionText;
    this.play = app.element("play");
    this.labelCode = "";
    this.clock = app.element("clock");
    this.track = app.element("track");
    this.scrub = /** @type {HTMLInputElement} */ (this.track.querySelector("input"));
    /** A frame's slider is about its moves. The sandbox's is about time, as in a workload. */
    this.shortensWaits = this.track.closest(".frame, [data-fitted]") !== null;
    this.scale = new SliderScale({ from_us: 0, to_us: 1 });
    this.now_us = -1;
    this.skipped_us = 0;
    this.clockDrawn_ms = -Infinity;
    /** What the slider and its track show. */
    this.last_drawn = { signature: "", timeline: /** @type {Timeline | null} */ (null) };
    this.extended_ms = -Infinity;
    /** Whether the user is moving the slider. Then nothing else changes it. */
    this.isDragged = false;
    this.play.addEventListener("click", () => travel.toggle());
    this.listenToSlider();
  }

  listenToSlider() {
    const { app, scrub, travel } = this;
    // The range may be EXTEND_MS old, and lack a past that has just been loaded.
    for (const start of ["focus", "pointerdown"])
      scrub.addEventListener(start, () => app.view && this.updateRange(app.view));
    scrub.addEventListener("pointerdown", () => (this.isDragged = true));
    for (const end of ["pointerup", "pointercancel", "change"]) {
      scrub.addEventListener(end, () => {
        this.isDragged = false;
        this.extended_ms = -Infinity;
      });
    }
    scrub.addEventListener("input", () => {
      const position = Number(scrub.value);
      // Sliders round their value. One microsecond is less than a pixel.
      if (position > Number(scrub.max) - 1) travel.live();
      else travel.seekTo(this.scale.momentAt(position));
      this.drawElapsed();
    });
  }

  /** @param {View} view */
  move(view) {
    const wall_ms = this.app.playhead.wall_ms();
    this.drawButton();
    if ((wall_ms - this.extended_ms >= EXTEND_MS || !view.isMoving) && !this.isDragged) {
      this.extended_ms = wall_ms;
      this.updateRange(view);
      this.describePosition(view);
    }
    this.drawClock(view, wall_ms);
  }

  drawButton() {
    const { isPlaying, waitsForPlay } = this.travel;
    // A play icon alone is easy to miss when a move seems to do nothing.
    this.play.classList.toggle("primary", waitsForPlay);
    this.play.classList.toggle("quiet", !waitsForPlay);
    const startCode = this.app.playhead.range ? "time.play" : "time.run";
    const code = isPlaying ? "time.pause" : startCode;
    if (code === this.labelCode) return;
    this.labelCode = code;
    const label = t(code);
    this.play.title = label;
    this.play.toggleAttribute("data-moving", isPlaying);
    setLabel(this.play, label);
  }

  /** Show the view's time on the clock and the slider. @param {View} view @param {number} wall_ms */
  drawClock(view, wall_ms) {
    const { at_us, isLive, isMoving } = view;
    const { skipped_us } = view.scene.cluster;
    const isSame = at_us === this.now_us && skipped_us === this.skipped_us;
    // No one can read a faster clock, and each update costs a layout.
    if (isSame || (isMoving && wall_ms - this.clockDrawn_ms < CLOCK_MS)) return;
    this.skipped_us = skipped_us;
    this.clockDrawn_ms = wall_ms;
    this.now_us = at_us;
    const { clock } = this;
    const text = clockText(at_us, skipped_us);
    if (text.length !== clock.textContent.length) clock.style.setProperty("--letters", String(text.length));
    setText(clock, text);
    if (!isLive && !this.isDragged) this.moveSlider(at_us);
    if (!isMoving) this.describePosition(view);
  }

  /** Describe the slider's position for screen readers, but not in every frame. @param {View} view */
  describePosition(view) {
    const text = this.positionText(view);
    if (this.scrub.getAttribute("aria-valuetext") !== text) this.scrub.setAttribute("aria-valuetext", text);
  }

  /** The slider's range is the whole run, even if parts of it aren't loaded. @param {View} view */
  updateRange({ at_us, isLive }) {
    const { timeline } = this.app.run;
    const { from_us, to_us: end_us } = this.app.range;
    const to_us = Math.max(end_us, from_us + 1);
    const known_us = this.app.mode.hides.future ? at_us : to_us;
    const signature = `${from_us} ${to_us} ${known_us} ${timeline.size}`;
    const isNew = this.last_drawn.timeline !== timeline || this.last_drawn.signature !== signature;
    if (isNew) {
      this.last_drawn = { timeline, signature };
      const range = { from_us, to_us };
      this.scale = this.shortensWaits ? SliderScale.withShortWaits(range, timeline) : new SliderScale(range);
      Object.assign(this.scrub, { min: String(from_us), max: String(to_us) });
      this.drawMarks(timeline, from_us, to_us, known_us);
    }
    if (isLive || isNew) this.moveSlider(isLive ? to_us : at_us);
  }

  /** @param {number} at_us */
  moveSlider(at_us) {
    this.scrub.value = String(this.scale.positionOf(at_us));
    this.drawElapsed();
  }

  drawElapsed() {
    const { min, max, value } = this.scrub;
    const share = (Number(value) - Number(min)) / (Number(max) - Number(min));
    this.drawPaths("elapsed", [`M0 20H${Math.round(share * TRACK_WIDTH)}`]);
  }

  /** @param {string} className @param {string[]} lines */
  drawPaths(className, lines) {
    const d = [...new Set(lines)].join("");
    for (const path of this.track.querySelectorAll(`.${className}`))
      if (path.getAttribute("d") !== d) path.setAttribute("d", d);
  }

  /**
   * Draw a dot for each move, and a tick for each operation that wasn't OK, each violation, and each stale read.
   * @param {Timeline} timeline
   * @param {number} from_us
   * @param {number} to_us
   * @param {number} known_us later ticks would give away what happens
   */
  drawMarks(timeline, from_us, to_us, known_us) {
    const xOf = (/** @type {number} */ at_us) =>
      (((this.scale.positionOf(at_us) - from_us) / (to_us - from_us)) * TRACK_WIDTH).toFixed(1);
    const isShown = (/** @type {{ at_us: number }} */ { at_us }) => at_us >= from_us && at_us <= to_us;
    const endings = talliesOf(timeline).endings.filter(isShown);
    const violations = timeline
      .versions("verdict", "verdict")
      .filter(({ fields }, i, all) => fields?.word === "violated" && all[i - 1]?.fields?.word !== "violated");
    violations.push(...timeline.ids("stale_read").flatMap((id) => timeline.versions("stale_read", id)));
    const ticks = (/** @type {{ at_us: number }[]} */ events, top = 4) => {
      const xs = events.filter(({ at_us }) => at_us <= known_us).map(({ at_us }) => Number(xOf(at_us)));
      return thinned(xs).map((x) => `M${x.toFixed(1)} ${top}V13`);
    };
    const endedWith = (/** @type {string} */ word) => endings.filter(({ outcome }) => outcome === word);
    this.drawPaths("fail", ticks(endedWith("fail")));
    this.drawPaths("unknown", ticks(endedWith("unknown"), 8));
    this.drawPaths("violated", ticks(violations.filter(isShown)));

    const moves = this.moves(timeline).filter((at_us) => isShown({ at_us }));
    // A line without length is drawn as its round ends.
    const dots = moves.slice(-DOTS_MAX).map((at_us) => `M${xOf(at_us)} 20h0`);
    this.drawPaths("moves", dots);
  }
}

/** Return the positions of ticks, or if they're too many, those that keep their distance. @param {number[]} xs */
function thinned(xs) {
  if (xs.length <= TICKS_MAX) return xs;
  /** @type {number[]} */
  const kept = [];
  for (const x of xs.toSorted((a, b) => a - b))
    if (x - (kept.at(-1) ?? -Infinity) >= TRACK_WIDTH / TICKS_MAX) kept.push(x);
  return kept;
}

/** The moves through time that the time bar and the keyboard share. A turn is the start or end of an operation. */
export class Travel {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
  }

  /** Whether time runs, so that it can be paused. */
  get isPlaying() {
    const { playhead, mode } = this.app;
    const lessonClock = mode.lesson?.clock;
    return playhead.isMoving && !(playhead.isLive && lessonClock?.isAtEnd);
  }

  /** Whether nothing moves until the user presses Play. A room stays paused after a reload, and one from a link starts so. */
  get waitsForPlay() {
    const { playhead, joined, mode, classroom } = this.app;
    // Lessons and classes stop time, and continue it, in their own ways.
    const isOwnRoom = joined !== null && !mode.lesson && !classroom;
    return playhead.isPaused || (isOwnRoom && playhead.isLive && !playhead.isMoving);
  }

  /** Run or pause. If a lesson has nothing more to show, play its last moves again. */
  toggle() {
    const { playhead, mode } = this.app;
    const lessonClock = mode.lesson?.clock;
    if (playhead.isLive && lessonClock?.isAtEnd) this.playFrom(lessonClock.replay_us);
    else if (playhead.isLive && this.app.can("arrange")) this.send({ type: playhead.pace.running ? "pause" : "run" });
    else if (playhead.isMoving) this.pausePicture();
    else if (playhead.isLive) this.playFrom(lessonClock?.replay_us ?? this.app.range.from_us);
    else playhead.play();
  }

  pausePicture() {
    this.app.playhead.pauseHere();
    this.app.playhead.keepsPause = true;
  }

  /** @param {number} at_us */
  playFrom(at_us) {
    this.app.playhead.seek(at_us);
    this.app.playhead.play();
  }

  /** Go to the next change. Live, the room takes a step. */
  forward() {
    const { playhead, timeline } = this.app;
    if (playhead.isLive) this.send({ type: "step" });
    else this.goTo(timeline.momentAfter(playhead.now()));
  }

  back() {
    const { playhead, timeline } = this.app;
    this.seekTo(timeline.momentBefore(playhead.now()) ?? this.beforeStretch());
  }

  /** Go to the next start or end of an operation. Live, the room takes a step. */
  turnForward() {
    const { playhead, timeline } = this.app;
    if (playhead.isLive) this.forward();
    else this.goTo(timeline.turnAfter(playhead.now()));
  }

  turnBack() {
    const { playhead, timeline } = this.app;
    this.seekTo(timeline.turnBefore(playhead.now()) ?? this.beforeStretch());
  }

  /** Return the last moment before the loaded part; null: there is none. */
  beforeStretch() {
    const { stretch, run } = this.app;
    return stretch.from_us > run.starts_us ? stretch.from_us - 1 : null;
  }

  first() {
    this.seekTo(this.app.range.from_us);
  }

  /** Go live, or to the end of a finished run. */
  live() {
    this.app.playhead.goLive();
  }

  /** Set the speed in virtual seconds per second of wall-clock time. Resolves once it applies. @param {number} speed */
  async setSpeed(speed) {
    const { playhead } = this.app;
    if (playhead.isLive) await this.send({ type: "set_speed", speed });
    else playhead.setSpeed(speed);
  }

  /** Go to a later moment; null, or a moment that hasn't happened yet: go live. @param {number | null} at_us */
  goTo(at_us) {
    const { until_us } = this.app.stretch;
    if (at_us === null && until_us < Infinity) this.app.playhead.seek(until_us + 1);
    else if (at_us === null || at_us >= this.app.playhead.present()) this.live();
    else this.app.playhead.seek(at_us);
  }

  /** @param {number | null} at_us null: there's no earlier moment */
  seekTo(at_us) {
    if (at_us !== null) this.app.playhead.seek(at_us);
  }

  /** @param {RoomCommand} command */
  async send(command) {
    // Otherwise the command would be sent after reconnecting, when it may no longer be wanted.
    const { app } = this;
    if (document.documentElement.dataset.connection !== "up" || !app.can("arrange") || app.mode.held !== null) return;
    if (command.type === "step" && app.mode.lesson?.clock?.isHeld) return;
    const { keepsPause } = app.playhead;
    if (command.type !== "set_speed") app.playhead.keepsPause = command.type !== "run";
    app.mode.lesson?.clock?.onCommand(command.type);
    const answer = await app.connection.command(command);
    if (!answer || answer.error) app.playhead.keepsPause = keepsPause;
  }
}

/** @param {View} view */
function timeText({ at_us, isLive }) {
  return t(isLive ? "time.at_live" : "time.at_past", { ms: milliseconds(at_us) });
}
