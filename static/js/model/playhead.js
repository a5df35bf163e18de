/**
 * The moment on screen. No other file reads a clock.
 *
 * Live, the playhead follows the server. Frames arrive only when something happens. Between them, the playhead runs on,
 * slightly behind the server, so that a frame arrives before its moment is shown. It never passes the time that the
 * server has confirmed. A tab that returns from the background is immediately up to date.
 *
 * In the past, the playhead stays at its moment, or plays from there until it's live again.
 *
 * @import { Frame, Pace } from "../wire.js"
 * @import { Timeline } from "./timeline.js"
 */
/** How far the picture is behind the server, in ms of wall-clock time: a tick, and some network delay. */
const BEHIND_MS = 45;
/** If the estimate of the server's clock is off by more than this, replace it. Otherwise adjust it smoothly. */
const JUMP_MS = 250;
const SMOOTHING = 0.1;
/** The longest animation of a single step. */
const STEP_MS = 400;

/** Return the date in ms since 1970. It's only for labels: nothing in a run may depend on it. */
export const date_ms = () => Date.now();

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
    /**
     * The position in the past; null: live.
     * @type {{ wall_ms: number, at_us: number, playing: boolean, speed: number } | null}
     */
    this.past = null;
    /** Where to stop playing the past; Infinity: continue until live. */
    this.stop_us = Infinity;
    /** Called when the moment changes in another way than by playing. */
    this.moved = () => {};
  }

  /** Follow the server's clock, or glide to the moment where it has paused. @param {Frame} frame */
  receive(frame) {
    const wall_ms = this.clock();
    if (frame.is_keyframe) this.shown_us = frame.pace.running ? -Infinity : frame.now_us;
    const shown_us = frame.is_keyframe ? frame.now_us : this.present();
    const { running, speed } = frame.pace;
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
    const { wall_ms, at_us, playing, speed } = this.past;
    const now_us = playing ? at_us + (this.clock() - wall_ms) * speed * 1000 : at_us;
    if (now_us >= this.stop_us) this.seek(this.stop_us);
    else if (playing && now_us >= present_us) this.goLive();
    return Math.min(now_us, present_us, this.stop_us);
  }

  /** Return the live moment to draw. It never goes back, except after a keyframe or while the room is paused. */
  present() {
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

  /** Virtual seconds per second of wall-clock time, for what's on screen. */
  get speed() {
    return this.past ? this.past.speed : this.pace.speed;
  }

  /** Go to a moment in the past, and pause there. @param {number} at_us */
  seek(at_us) {
    this.past = { wall_ms: this.clock(), at_us, playing: false, speed: this.speed };
    this.moved();
  }

  /** Play from the current moment. @param {number} [speed] */
  play(speed = this.speed) {
    this.past = { wall_ms: this.clock(), at_us: this.now(), playing: true, speed };
    this.moved();
  }

  /** Pause at the current moment. */
  pauseHere() {
    this.seek(this.now());
  }

  /** Change the speed of playing the past. Live, the room sets the speed. @param {number} speed */
  setSpeed(speed) {
    if (this.past) this.past = { ...this.past, wall_ms: this.clock(), at_us: this.now(), speed };
  }

  goLive() {
    this.past = null;
    this.moved();
  }

  /** Return wall-clock time in ms, for rate limits. */
  wall_ms() {
    return this.clock();
  }
}
