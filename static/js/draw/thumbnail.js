/**
 * A picture of another room at one moment.
 *
 * @import { Frame } from "../wire.js"
 * @import { Shown } from "../model/picture_types.js"
 */

import { createElement } from "../lib/dom.js";
import { WHOLE_PICTURE } from "../model/picture_mode.js";
import { sceneAt } from "../model/scene.js";
import { Selection } from "../model/selection.js";
import { Timeline } from "../model/timeline.js";
import { Stage } from "./stage.js";

export class Thumbnail {
  /**
   * @param {{ key: string }} app it has the key that the picture is about
   * @param {{ isSmall?: boolean }} [options] a small one has no words, and screen readers skip it
   */
  constructor(app, { isSmall = true } = {}) {
    this.app = app;
    this.box = createElement("div", "stage thumbnail");
    if (isSmall) this.box.setAttribute("aria-hidden", "true");
    /** @type {Shown | null} */
    this.view = null;
    this.stage = new Stage(this.box, { onResize: () => this.draw() }, { isSmall, isPicture: true });
  }

  /** @param {Pick<Frame, "now_us" | "changes">} frame a keyframe */
  show(frame, mode = WHOLE_PICTURE) {
    const timeline = new Timeline();
    const at_us = frame.now_us;
    timeline.begin(frame.changes, at_us);
    const scene = sceneAt(timeline, at_us, this.app.key);
    this.view = scene && { mode, at_us, isMoving: false, timeline, scene, selection: new Selection() };
    this.draw();
  }

  draw() {
    if (!this.view || !this.box.isConnected) return;
    this.stage.draw(this.view);
    this.stage.move(this.view);
  }
}
