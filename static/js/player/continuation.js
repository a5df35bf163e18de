/**
 * Keeps an embedded cluster running. The engine plays its traffic some beats ahead, so before the player gets there, this
 * asks for more. When that has become too expensive, the cluster starts over. A forgotten one pauses, unless it's on a slide.
 *
 * @import { Part } from "../app.js"
 * @import { Player, Replay } from "./player.js"
 */
import { toast } from "../lib/dom.js";
import { LastInput } from "../lib/last_input.js";
import { t } from "../lib/words.js";

/** Ask for more if fewer beats are left. They last half a minute. */
const BEATS_LEFT_MIN = 6;

/** @implements {Part} */
export class Continuation {
  /** @param {Player} player @param {Replay} replay */
  constructor(player, replay) {
    this.player = player;
    this.replay = replay;
    /** The run that it has last asked to continue. If that has failed, it's still on screen. @type {unknown} */
    this.continued = null;
    this.isLoading = false;
    this.wasMoving = false;
    this.lastInput = new LastInput(() => player.app.playhead.wall_ms());
  }

  move() {
    const { embedded, app, remote } = this.player;
    // It starts when a reader scrolls to it, which is no input in this frame.
    if (!this.wasMoving) this.lastInput.notice();
    this.wasMoving = app.playhead.isMoving;
    if (!this.player.runsOn || this.isLoading || app.playhead.isPaused) return;
    if (this.lastInput.isLongAgo && !remote.isOnSlide) {
      app.playhead.keepsPause = true;
      app.playhead.pauseHere();
      toast(t("away.title"));
      return;
    }
    const left_us = embedded.to_us - app.playhead.now();
    if (embedded.atEnd === "goes_on" && this.continued !== embedded) {
      const beat_us = embedded.timeline.at("traffic", "traffic", Infinity)?.beat_us ?? 0;
      if (left_us < BEATS_LEFT_MIN * beat_us) void this.loadMore();
    } else if (left_us <= 0) {
      if (embedded.atEnd === "starts_over") toast(t("embed.starts_over"));
      this.continued = null;
      this.player.restart();
    }
  }

  async loadMore() {
    const { player } = this;
    const { embedded } = player;
    this.continued = embedded;
    this.isLoading = true;
    await player.enqueue(async () => {
      // A move has replaced it in the meantime.
      if (player.embedded !== embedded) return;
      try {
        player.extend(await this.replay(embedded.moves, player.windowAt(embedded.to_us)));
        this.continued = null;
      } catch (error) {
        toast(t("embed.cannot_go_on", { reason: /** @type {Error} */ (error).message }));
      }
    });
    this.isLoading = false;
    player.app.wake();
  }
}
