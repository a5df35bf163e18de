/**
 * The moment on screen. No other file reads a clock.
 *
 * Live, the playhead follows the server. Frames arrive only when something happens. Between them, the playhead runs on,
 * slightly behind the server, so that a frame arrives before its moment is shown. It never passes the time that the
 * server has confirmed. A tab that returns from the background is immediately up to date.
 *
 * In the past, the playhead stays at its moment, or plays from there until it's live again. A finished run has a
 * range instead of a server, and is never live.
 *
 * @import { Frame, Pace } from "../wire.js"
 * @import { Pacing } from "./pacing.js"
 * @import { Timeline } from "./timeline.js"
 *
 * @typedef {{ from_us: number, to_us: number }} Range
 *
 * @typedef {object} Past a position in the past
 * @property {number} wall_ms when the playhead was there
 * @property {number} at_us
 * @property {boolean} playing
 * @property {number} speed
 * @property {number} [until_us] where playing stops
 * @property {Pacing | null} [pacing] replaces the speed
 */
/** How far the picture is behind the server, in ms of wall-clock time: a tick, and some network delay. */
const BEHIND_MS = 45;
/** If the estimate of the server's clock is off by more than this, replace it. Otherwise adjust it smoothly. */
const JUMP_MS = 250;
const SMOOTHING = 0.1;
/** The longest animation of a single step. */
const STEP_MS = 400;

export class Playhead {
  /** @param {() => number} clock returns wall-clock time in ms */
  constructor(clock = () => performance.now()) {
    this.clock = clock;
    /** The speed of the room. @type {Pace} */
    this.pace = { running: false, speed: 1, stops_left: 0 };
    /** A wall-clock time, and the server's virtual time then. The estimate of its clock runs on from there. */
    this.anchor = { wall_ms: 0, at_us: 0 };
    /** The latest moment that the server has confirmed. */
    this.limit_us = 0;
    this.shown_us = 0;
    /** While the room is paused, the animation of its last step. */
    this.glide = { from_us: 0, wall_ms: 0, lasts_ms: 0 };
    /** null: live. @type {Past | null} */
    this.past = null;
    /** The part of a finished run that can be shown; null: it's a room. @type {Range | null} */
    this.range = null;
    /** How fast the past plays; null: at one speed. @type {Pacing | null} */
    this.pacing = null;
    /** Without a pacing, a fast-forward still plays faster. @type {(at_us: number) => { until_us: number, times: number }} */
    this.speedupAt = () => ({ until_us: Infinity, times: 1 });
    /** Whether the user has asked for a pause. Unlike a look at the past, or a run's end, it outlasts their moves. */
    this.keepsPause = false;
    /** Called when the moment changes in another way than by playing. */
    this.moved = () => {};
  }

  /** Follow the server's clock, or glide to the moment where it has paused. @param {Frame} frame */
  receive(frame) {
    const wall_ms = this.clock();
    if (frame.is_keyframe) this.shown_us = frame.pace.running ? -Infinity : frame.now_us;
    const shown_us = frame.is_keyframe ? frame.now_us : this.present();
    const { running, speed } = frame.pace;
    if (running && !this.pace.running) this.keepsPause = false;
    if (!running) {
      const distance_ms = (frame.now_us - shown_us) / (speed * 1000);
      this.glide = { from_us: shown_us, wall_ms, lasts_ms: Math.min(distance_ms, STEP_MS) };
      this.limit_us = frame.now_us;
      // A late server hasn't got as far as estimated.
      this.shown_us = Math.min(this.shown_us, frame.now_us);
    } else {
      this.limit_us = frame.quiet_until_us ?? Infinity;
      const isNewPace = !this.pace.running || this.pace.speed !== speed;
      const error_us = frame.now_us - this.serverTime(wall_ms);
      if (frame.is_keyframe || isNewPace || Math.abs(error_us) > JUMP_MS * speed * 1000) {
        this.anchor = { wall_ms, at_us: frame.now_us };
      } else {
        this.anchor.at_us += SMOOTHING * error_us;
      }
    }
    this.pace = frame.pace;
  }

  /**
   * Show a change as soon as it arrives, if there's nothing to see before it. The picture then waits there, until it's
   * as far behind the server as usual.
   * @param {number} at_us @param {Timeline[]} timelines what's known before that change
   */
  hurryTo(at_us, timelines) {
    const from_us = this.present();
    const isEmpty = timelines.every(
      (timeline) => timeline.momentAfter(from_us) === null && !timeline.inFlight(from_us).length,
    );
    if (this.pace.running && isEmpty) this.shown_us = Math.max(from_us, at_us);
  }

  /** Estimate the server's virtual time at a wall-clock time. @param {number} wall_ms */
  serverTime(wall_ms) {
    return this.anchor.at_us + (wall_ms - this.anchor.wall_ms) * this.pace.speed * 1000;
  }

  /** Return the virtual time to draw, in microseconds. */
  now() {
    const present_us = this.present();
    if (!this.past) return present_us;
    const { at_us, playing, until_us = Infinity } = this.past;
    if (!playing) return Math.min(at_us, present_us);
    const end_us = Math.min(until_us, present_us);
    const now_us = this.played(this.past, end_us);
    if (now_us < end_us) return now_us;
    if (until_us < present_us) this.seek(until_us);
    else this.goLive();
    return end_us;
  }

  /**
   * Return the moment that playing has reached. With a pacing, this moves the position on to the last change of speed.
   * @param {Past} past @param {number} end_us no need to look further
   */
  played(past, end_us) {
    const wall_ms = this.clock();
    while (past.at_us < end_us) {
      const speedup = this.speedupAt(past.at_us);
      const { until_us, speed } = past.pacing?.(past.at_us) ?? { ...speedup, speed: past.speed * speedup.times };
      const now_us = past.at_us + (wall_ms - past.wall_ms) * speed * 1000;
      if (now_us < until_us) return now_us;
      past.wall_ms += (until_us - past.at_us) / (speed * 1000);
      past.at_us = until_us;
    }
    return end_us;
  }

  /** Return the live moment to draw. It never goes back, except after a keyframe or while the room is paused. */
  present() {
    if (this.range) return this.range.to_us;
    const at_us = this.pace.running ? this.serverTime(this.clock() - BEHIND_MS) : this.gliding();
    this.shown_us = Math.max(this.shown_us, Math.min(at_us, this.limit_us));
    return this.shown_us;
  }

  /** Return the moment that the animation of a single step has reached. */
  gliding() {
    const { from_us, wall_ms, lasts_ms } = this.glide;
    const part = lasts_ms > 0 ? (this.clock() - wall_ms) / lasts_ms : 1;
    return part < 1 ? from_us + (this.limit_us - from_us) * part : this.limit_us;
  }

  get isLive() {
    return this.past === null;
  }

  /** Whether the room's clock rests: it has reached its limit, and the frame that would move it on is overdue. */
  get isResting() {
    return this.pace.running && this.serverTime(this.clock() - JUMP_MS) > this.limit_us;
  }

  /** Whether the moment on screen is moving. */
  get isMoving() {
    return this.past ? this.past.playing : this.pace.running;
  }

  /** Whether time waits until the user presses Play. */
  get isPaused() {
    return this.keepsPause && !this.isMoving;
  }

  /** Virtual seconds per second of wall-clock time, for what's on screen. */
  get speed() {
    return this.past ? this.past.speed : this.pace.speed;
  }

  /** Go to a moment in the past, or the nearest one in the range, and pause there. @param {number} at_us */
  seek(at_us) {
    const { from_us = -Infinity, to_us = Infinity } = this.range ?? {};
    const allowed_us = Math.max(from_us, Math.min(at_us, to_us));
    const speed = this.past?.speed ?? this.pace.speed / this.speedupAt(Infinity).times;
    this.past = { wall_ms: this.clock(), at_us: allowed_us, playing: false, speed };
    this.moved();
  }

  /**
   * Play from the current moment. At the end of the range, start over.
   * @param {number} [speed] @param {Pick<Past, "until_us" | "pacing">} [how]
   */
  play(speed = this.speed, how = {}) {
    const { range, pacing } = this;
    const now_us = this.now();
    const at_us = range && now_us >= range.to_us ? range.from_us : now_us;
    this.past = { wall_ms: this.clock(), at_us, playing: true, speed, pacing, ...how };
    // A replay doesn't start the clock of a paused room.
    if (range || this.pace.running) this.keepsPause = false;
    this.moved();
  }

  /** Pause at the current moment. */
  pauseHere() {
    this.seek(this.now());
  }

  /** Change the speed of playing the past. Live, the room sets the speed. @param {number} speed */
  setSpeed(speed) {
    const at_us = this.now();
    if (this.past) this.past = { ...this.past, wall_ms: this.clock(), at_us, speed };
  }

  /** Follow the room again, or go to the end of a finished run. */
  goLive() {
    if (this.range) return this.seek(this.range.to_us);
    if (this.past && this.pace.running) this.keepsPause = false;
    this.past = null;
    this.moved();
  }

  /** Return wall-clock time in ms, for rate limits. */
  wall_ms() {
    return this.clock();
  }
}
