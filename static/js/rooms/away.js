/**
 * What a page does about a cluster that runs by itself, while no one touches it.
 *
 * On a projector, it keeps the screen on. Any other page stops watching after a while. A room's clock stops with its
 * last viewer, so that pauses a forgotten room, but not one that someone else still watches.
 *
 * @import { App, Part } from "../app.js"
 */
import { startDialog } from "../lib/dialogs.js";
import { LastInput } from "../lib/last_input.js";
import { ScreenLock } from "../lib/screen_lock.js";
import { isPresenting } from "./presentation.js";

const CHECK_EVERY_MS = 1000;

/** @implements {Part} */
export class Away {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.screenLock = new ScreenLock();
    this.lastInput = new LastInput(() => app.playhead.wall_ms());
    this.dialog = startDialog("away");
    this.dialog.addEventListener("close", () => this.resume());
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
    const { mode, classroom, connection } = this.app;
    const isExempt = isPresenting() || classroom || mode.lesson;
    if (isExempt || !this.runsByItself || connection.isSuspended || !this.lastInput.isLongAgo) return;
    connection.suspend();
    this.dialog.showModal();
  }

  resume() {
    this.lastInput.notice();
    this.app.connection.resume();
  }
}
