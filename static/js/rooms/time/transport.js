/**
 * What a room adds to the time control: single steps, the speed, and the button that goes back to live.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { Travel } from "./time.js"
 */
import { byId, setText } from "../../lib/dom.js";
import { isStalled } from "../../lib/theme.js";
import { t } from "../../lib/words.js";

const WHERE_CODES = {
  live: "time.live",
  waiting: "time.waiting",
  paused: "link.away",
  offline: "time.offline",
  past: "time.past",
};

/** @implements {Part} */
export class Transport {
  everyMs = 0;

  /** @param {App} app @param {Travel} travel */
  constructor(app, travel) {
    this.app = app;
    this.travel = travel;
    this.where = byId("where", HTMLElement);
    this.backToLive = byId("back-to-live", HTMLButtonElement);
    this.speed = byId("speed", HTMLInputElement);
    /** Whether the user is moving the speed's slider. Then nothing else changes it. */
    this.isDragged = false;
    const buttons = /** @type {const} */ ({
      step: "forward",
      back: "back",
      "turn-back": "turnBack",
      "turn-on": "turnForward",
      "back-to-live": "live",
    });
    for (const [id, move] of Object.entries(buttons))
      byId(id, HTMLButtonElement).addEventListener("click", () => travel[move]());
    const more = document.getElementById("time-toggle");
    more?.addEventListener("click", () =>
      more.setAttribute("aria-expanded", String(more.getAttribute("aria-expanded") !== "true")),
    );
    this.startSpeed(app.boot.speed);
  }

  /** @param {{ min: number, max: number, default: number }} speeds */
  startSpeed(speeds) {
    this.speed.min = String(Math.log10(speeds.min));
    this.speed.max = String(Math.log10(speeds.max));
    this.speed.value = String(Math.log10(speeds.default));
    this.speed.addEventListener("input", () => {
      this.isDragged = true;
      this.showSpeed(this.chosenSpeed);
    });
    this.speed.addEventListener("change", async () => {
      // Hold the slider until the server has changed the speed, or it would jump back.
      await this.travel.setSpeed(this.chosenSpeed);
      this.isDragged = false;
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
  draw({ isLive }) {
    // Only some users may control the room's clock.
    const isReadOnly = isLive && !this.app.can("arrange");
    for (const id of ["step", "turn-on"]) byId(id, HTMLButtonElement).disabled = isReadOnly;
    this.speed.disabled = isReadOnly;
    const where = isLive ? this.presentState : "past";
    if (this.where.dataset.where === where) return;
    this.where.dataset.where = where;
    setText(this.where, t(WHERE_CODES[where]));
    // Move the focus before the button disappears.
    if (isLive && document.activeElement === this.backToLive) byId("run", HTMLElement).focus();
    this.backToLive.hidden = isLive;
  }

  get presentState() {
    if (this.app.connection.isSuspended) return "paused";
    if (document.documentElement.dataset.connection === "down") return "offline";
    if (!this.app.playhead.pace.running) return "paused";
    return isStalled() ? "waiting" : "live";
  }

  move() {
    const { speed } = this.app.playhead;
    if (this.isDragged || speed === this.shownSpeed) return;
    this.speed.value = String(Math.log10(speed));
    this.showSpeed(speed);
  }
}
