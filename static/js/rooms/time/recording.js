/**
 * A shared recording plays from its start, without its idle time. After much traffic, it only plays its latest part. At
 * its end, it's an ordinary room, which runs on if its traffic is on.
 *
 * @import { App, Part } from "../../app.js"
 */
import { toast } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { faster, pacingOf } from "../../model/pacing.js";

/** @implements {Part} */
export class RecordingAutoplay {
  /** @param {App} app @param {number} from_us a later start, such as the moment of a class's vote */
  constructor(app, from_us) {
    this.app = app;
    this.from_us = from_us;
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
    const earliest_us = run.loadsInParts ? run.timeline.from_us : run.starts_us;
    const from_us = Math.max(earliest_us, Math.min(this.from_us, playhead.present()));
    playhead.seek(from_us);
    const firstSpeed = playhead.speed;
    const pacing = pacingOf(timelines, playhead.present(), firstSpeed);
    // The viewer may change the speed.
    playhead.pacing = (at_us) => faster(pacing, playhead.speed / firstSpeed)(at_us);
    playhead.play();
    if (this.from_us > 0) toast(t("share.replaying_part"));
    else toast(t(from_us > 0 ? "share.replaying_latest" : "share.replaying"));
  }
}
