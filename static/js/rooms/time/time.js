/**
 * The time bar, and moving through time. In the past, this moves only this page's playhead. Live, it runs, pauses, or
 * steps the room's clock for everyone, without starting a branch. Users who can't control the clock can pause their own
 * picture.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { Timeline } from "../../model/timeline.js"
 * @import { RoomCommand } from "../../wire.js"
 */
import { byId, setText } from "../../lib/dom.js";
import { clockText, milliseconds, t } from "../../lib/words.js";
import { talliesOf } from "../../model/statistics.js";

/** How often to update the scrubber's range, in ms of wall-clock time. */
const EXTEND_MS = 250;
/** How often to update the clock while time runs, in ms of wall-clock time. */
const CLOCK_MS = 80;
/** The strip's width in SVG units. */
const STRIP_WIDTH = 1000;

/** @implements {Part} */
export class TimeControls {
  everyMs = 0;

  /** @param {App} app @param {Travel} travel */
  constructor(app, travel) {
    this.app = app;
    this.travel = travel;
    this.where = byId("where", HTMLButtonElement);
    this.scrub = byId("scrub", HTMLInputElement);
    this.speed = byId("speed", HTMLInputElement);
    this.marks = ["fail", "unknown", "violated"].map(
      (word) => /** @type {SVGPathElement} */ (document.querySelector(`#marks .${word}`)),
    );
    this.now_us = -1;
    this.skipped_us = 0;
    this.clockDrawn_ms = -Infinity;
    /** What the scrubber and the strip show. */
    this.last_drawn = { signature: "", timeline: /** @type {Timeline | null} */ (null) };
    this.extended_ms = -Infinity;
    /** The slider that the user is moving. Nothing else changes it. @type {HTMLInputElement | null} */
    this.draggedSlider = null;
    this.listen();
    this.startSpeed(app.boot.speed);
  }

  listen() {
    const { travel } = this;
    const buttons = /** @type {const} */ ({
      run: "toggle",
      step: "forward",
      back: "back",
      "turn-back": "turnBack",
      "turn-on": "turnForward",
      where: "live",
    });
    for (const [id, move] of Object.entries(buttons))
      byId(id, HTMLButtonElement).addEventListener("click", () => travel[move]());
    const more = byId("time-toggle", HTMLButtonElement);
    more.addEventListener("click", () =>
      more.setAttribute("aria-expanded", String(more.getAttribute("aria-expanded") !== "true")),
    );
    // The range may be EXTEND_MS old, and lack a past that has just been loaded.
    for (const start of ["focus", "pointerdown"])
      this.scrub.addEventListener(start, () => this.app.view && this.updateRange(this.app.view));
    this.scrub.addEventListener("pointerdown", () => (this.draggedSlider = this.scrub));
    for (const end of ["pointerup", "pointercancel", "change"]) {
      this.scrub.addEventListener(end, () => {
        this.draggedSlider = null;
        this.extended_ms = -Infinity;
      });
    }
    this.scrub.addEventListener("input", () => {
      const at_us = Number(this.scrub.value);
      // Sliders round their value. One microsecond is less than a pixel.
      if (at_us > Number(this.scrub.max) - 1) travel.live();
      else travel.seekTo(at_us);
    });
  }

  /** @param {{ min: number, max: number, default: number }} speeds */
  startSpeed(speeds) {
    this.speed.min = String(Math.log10(speeds.min));
    this.speed.max = String(Math.log10(speeds.max));
    this.speed.value = String(Math.log10(speeds.default));
    this.speed.addEventListener("input", () => {
      this.draggedSlider = this.speed;
      this.showSpeed(this.chosenSpeed);
    });
    this.speed.addEventListener("change", async () => {
      // Hold the slider until the server has changed the speed, or it would jump back.
      await this.travel.setSpeed(this.chosenSpeed);
      if (this.draggedSlider === this.speed) this.draggedSlider = null;
    });
    this.showSpeed(speeds.default);
  }

  /** The slider's speed, rounded to three digits. */
  get chosenSpeed() {
    return Number((10 ** Number(this.speed.value)).toPrecision(3));
  }

  /** @param {number} speed */
  showSpeed(speed) {
    const reading =
      speed >= 1 ? t("time.real") : t("time.reading", { seconds: Number((0.001 / speed).toPrecision(2)) });
    this.shownSpeed = speed;
    setText(byId("reading", HTMLElement), reading);
    this.speed.setAttribute("aria-valuetext", reading);
  }

  /** @param {View} view */
  draw({ isLive, isMoving }) {
    const run = byId("run", HTMLElement);
    run.title = t(isMoving ? "time.pause" : "time.run");
    run.toggleAttribute("data-moving", isMoving);
    setText(/** @type {Element} */ (run.lastElementChild), run.title);
    // Only some users may control the room's clock.
    const isReadOnly = isLive && !this.app.can("arrange");
    byId("step", HTMLButtonElement).disabled = isReadOnly;
    const bar = this.where.closest(".time");
    bar?.toggleAttribute("data-read-only", isReadOnly);
    bar?.toggleAttribute("data-paused", isReadOnly && !isMoving);
    const present = document.documentElement.dataset.connection === "down" ? "offline" : "live";
    const where = isLive ? present : "past";
    if (this.where.dataset.where === where) return;
    this.where.dataset.where = where;
    const text = t({ live: "time.live", offline: "time.offline", past: "time.past" }[where]);
    setText(this.where, text);
    this.where.setAttribute("aria-label", isLive ? text : `${text}: ${t("time.back_to_live")}`);
    this.where.title = isLive ? "" : t("time.back_to_live");
  }

  /** @param {View} view */
  move(view) {
    const { playhead } = this.app;
    if (this.draggedSlider !== this.speed && playhead.speed !== this.shownSpeed) {
      this.speed.value = String(Math.log10(playhead.speed));
      this.showSpeed(playhead.speed);
    }
    const wall_ms = playhead.wall_ms();
    if (wall_ms - this.extended_ms >= EXTEND_MS && !this.draggedSlider) {
      this.extended_ms = wall_ms;
      this.updateRange(view);
      this.announce(view);
    }
    this.drawClock(view, wall_ms);
  }

  /** Show the view's time on the clock and the scrubber. @param {View} view @param {number} wall_ms */
  drawClock(view, wall_ms) {
    const { at_us, isLive, isMoving } = view;
    const { skipped_us } = view.scene.cluster;
    const isSame = at_us === this.now_us && skipped_us === this.skipped_us;
    // No one can read a faster clock, and each update costs a layout.
    if (isSame || (isMoving && wall_ms - this.clockDrawn_ms < CLOCK_MS)) return;
    this.skipped_us = skipped_us;
    this.clockDrawn_ms = wall_ms;
    this.now_us = at_us;
    const clock = byId("clock", HTMLElement);
    const text = clockText(at_us, skipped_us);
    if (text.length !== clock.textContent.length) clock.style.setProperty("--letters", String(text.length));
    setText(clock, text);
    if (!isLive && this.draggedSlider !== this.scrub) this.scrub.value = String(at_us);
    if (!isMoving) this.announce(view);
  }

  /** Describe the scrubber's position for screen readers, but not in every frame. @param {View} view */
  announce({ at_us, isLive }) {
    const text = t(isLive ? "time.at_live" : "time.at_past", { ms: milliseconds(at_us) });
    if (this.scrub.getAttribute("aria-valuetext") !== text) this.scrub.setAttribute("aria-valuetext", text);
  }

  /** The scrubber's range is the whole run, even if parts of it aren't loaded. @param {View} view */
  updateRange({ at_us, isLive }) {
    const { starts_us: from_us, timeline } = this.app.run;
    const to_us = Math.max(this.app.playhead.present(), from_us + 1);
    const signature = `${from_us} ${to_us} ${timeline.size}`;
    const isNew = this.last_drawn.timeline !== timeline || this.last_drawn.signature !== signature;
    if (isNew) {
      this.last_drawn = { timeline, signature };
      Object.assign(this.scrub, { min: String(from_us), max: String(to_us) });
      this.drawTicks(timeline, from_us, to_us);
    }
    if (isLive || isNew) this.scrub.value = String(isLive ? to_us : at_us);
  }

  /**
   * Draw a tick for each operation that wasn't OK, each violation, and each stale read.
   * @param {Timeline} timeline
   * @param {number} from_us
   * @param {number} to_us
   */
  drawTicks(timeline, from_us, to_us) {
    const xOf = (/** @type {number} */ at_us) => (((at_us - from_us) / (to_us - from_us)) * STRIP_WIDTH).toFixed(1);
    const isShown = (/** @type {{ at_us: number }} */ { at_us }) => at_us >= from_us && at_us <= to_us;
    const endings = talliesOf(timeline).endings.filter(isShown);
    const violations = timeline
      .versions("verdict", "verdict")
      .filter(({ fields }, i, all) => fields?.word === "violated" && all[i - 1]?.fields?.word !== "violated");
    violations.push(...timeline.ids("stale_read").flatMap((id) => timeline.versions("stale_read", id)));
    const lines = [
      endings.filter(({ outcome }) => outcome === "fail").map(({ at_us }) => `M${xOf(at_us)} 0V10`),
      endings.filter(({ outcome }) => outcome === "unknown").map(({ at_us }) => `M${xOf(at_us)} 5V10`),
      [...new Set(violations.filter(isShown).map(({ at_us }) => `M${xOf(at_us)} 0V10`))],
    ];
    for (const [i, path] of this.marks.entries()) {
      const d = lines[i]?.join("") ?? "";
      if (path.getAttribute("d") !== d) path.setAttribute("d", d);
    }
  }
}

/** The moves through time that the time bar and the keyboard share. A turn is the start or end of an operation. */
export class Travel {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
  }

  /** Run or pause. */
  toggle() {
    const { playhead } = this.app;
    if (playhead.isLive && this.app.lessonClock?.isHeld) this.replay();
    else if (playhead.isLive && this.app.can("arrange")) this.send({ type: playhead.pace.running ? "pause" : "run" });
    else if (playhead.isMoving) playhead.pauseHere();
    else if (!playhead.isLive) playhead.play();
  }

  /** Play the past from its start. */
  replay() {
    this.first();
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
    this.seekTo(this.app.run.starts_us);
  }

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
    if (document.documentElement.dataset.connection !== "up" || !app.can("arrange") || app.held !== null) return;
    if (command.type === "step" && app.lessonClock?.isHeld) return;
    app.lessonClock?.onClockCommand(command.type);
    await app.connection.command(command);
  }
}
