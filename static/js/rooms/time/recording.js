/**
 * A shared recording plays from its start, without its idle time. At its end, it's an ordinary room.
 *
 * @import { App, Part, View } from "../../app.js"
 */
import { toast } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { afterIdleTime } from "../../model/idle.js";

/** @implements {Part} */
export class RecordingAutoplay {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {"loading" | "playing" | "over"} */
    this.phase = "loading";
  }

  /** @param {View} view */
  move(view) {
    const { playhead, run } = this.app;
    if (this.phase === "loading" && !run.waiting) {
      this.phase = "playing";
      this.play(run.starts_us);
      toast(t("share.replaying"));
    }
    if (playhead.isLive && this.phase === "playing") this.phase = "over";
    if (this.phase !== "playing" || !playhead.isMoving) return;
    const replay = { from_us: run.starts_us, now_us: playhead.now(), to_us: playhead.present(), speed: playhead.speed };
    const next_us = afterIdleTime(view, replay);
    if (next_us !== null) this.play(next_us);
  }

  /** @param {number} at_us */
  play(at_us) {
    this.app.playhead.seek(at_us);
    this.app.playhead.play();
  }
}
