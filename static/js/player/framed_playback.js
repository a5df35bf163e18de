/**
 * A finished run in the frame, with its caption, its views, and the time control.
 *
 * @import { App } from "../app.js"
 * @import { Handlers } from "../draw/stage_types.js"
 * @import { Mode } from "../mode.js"
 * @import { Timeline } from "../model/timeline.js"
 * @import { Travel } from "../rooms/time/time.js"
 */
import { t } from "../lib/words.js";
import { PlaybackCaption } from "../rooms/analysis/caption.js";
import { Frame } from "../rooms/page_frame.js";
import { TimeControl } from "../rooms/time/time.js";
import { Views } from "../rooms/views.js";
import { Playback } from "./playback.js";

export class FramedPlayback extends Playback {
  /**
   * @param {HTMLElement} root the element with the class `frame`
   * @param {object} [options]
   * @param {Handlers} [options.handlers] the stage's buttons and switches
   * @param {(timeline: Timeline) => number[]} [options.moves] returns the times of the slider's dots
   * @param {(app: App) => Travel} [options.travelOf] returns what the time control does
   * @param {() => Mode} [options.modeOf]
   */
  constructor(root, { handlers, moves, travelOf, modeOf } = {}) {
    super(root, { handlers, modeOf });
    const { app } = this;
    this.frame = new Frame(root);
    app.add(new PlaybackCaption(app, t("lesson.quiet")));
    app.add(new Views(app));
    app.add(new TimeControl(app, travelOf?.(app), moves));
  }
}
