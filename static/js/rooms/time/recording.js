/**
 * A shared recording plays from its start, without its idle time. At its end, it's an ordinary room, which runs on if
 * its traffic is on.
 *
 * @import { App, Part } from "../../app.js"
 */
import { toast } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { faster, pacingOf } from "../../model/pacing.js";

/** @implements {Part} */
export class RecordingAutoplay {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    /** @type {"loading" | "playing" | "over"} */
    this.phase = "loading";
  }

  move() {
    const { connection, playhead, run } = this.app;
    if (this.phase === "loading" && !run.waiting) this.play();
    if (this.phase !== "playing" || !playhead.isLive) return;
    this.phase = "over";
    playhead.pacing = null;
    const hasTraffic = run.timeline.at("traffic", "traffic", Infinity) !== null;
    if (hasTraffic && !playhead.pace.running) void connection.command({ type: "run" });
  }

  play() {
    const { playhead, run } = this.app;
    const timelines = run.comparison ? [run.timeline, run.comparison] : [run.timeline];
    this.phase = "playing";
    playhead.seek(run.loadsInParts ? run.timeline.from_us : run.starts_us);
    const firstSpeed = playhead.speed;
    const pacing = pacingOf(timelines, playhead.present(), firstSpeed);
    // The viewer may change the speed.
    playhead.pacing = (at_us) => faster(pacing, playhead.speed / firstSpeed)(at_us);
    playhead.play();
    toast(t("share.replaying"));
  }
}
