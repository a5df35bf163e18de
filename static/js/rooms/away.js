/**
 * What a page does about a cluster that runs by itself, while no one touches it.
 *
 * On a projector, it keeps the screen on. Any other page stops watching after a while. A room's clock stops with its
 * last viewer, so that pauses a forgotten room, but not one that someone else still watches.
 *
 * @import { App, Part } from "../app.js"
 */
import { startDialog } from "../lib/dialogs.js";
import { ScreenLock } from "../lib/screen_lock.js";
import { isPresenting } from "./presentation.js";

const HIDDEN_MS = 60_000;
const UNTOUCHED_MS = 600_000;
const CHECK_EVERY_MS = 1000;
const INPUT_EVENTS = ["pointerdown", "pointermove", "keydown", "wheel", "click", "focusin", "visibilitychange"];

/** @implements {Part} */
export class Away {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.screenLock = new ScreenLock();
    /** When the user last did something, which includes hiding or showing the page. */
    this.seen_ms = app.playhead.wall_ms();
    this.dialog = startDialog("away");
    this.dialog.addEventListener("close", () => this.resume());
    for (const type of INPUT_EVENTS)
      document.addEventListener(type, () => (this.seen_ms = app.playhead.wall_ms()), { capture: true, passive: true });
    // A hidden page draws no frames.
    setInterval(() => this.check(), CHECK_EVERY_MS);
  }

  get runsByItself() {
    const { playhead, run } = this.app;
    const isOn = (/** @type {"traffic" | "workload"} */ kind) =>
      run.timeline.at(kind, kind, Infinity) ?? run.comparison?.at(kind, kind, Infinity);
    return playhead.pace.running && Boolean(isOn("traffic") ?? isOn("workload"));
  }

  draw() {
    this.screenLock.keepOn(isPresenting() && this.runsByItself);
  }

  check() {
    const { boot, classroom, connection, playhead } = this.app;
    const isExempt = isPresenting() || classroom || boot.lesson;
    if (isExempt || !this.runsByItself || connection.isSuspended) return;
    if (playhead.wall_ms() - this.seen_ms < (document.hidden ? HIDDEN_MS : UNTOUCHED_MS)) return;
    connection.suspend();
    this.dialog.showModal();
  }

  resume() {
    this.seen_ms = this.app.playhead.wall_ms();
    this.app.connection.resume();
  }
}
