/**
 * A small picture of another room's current state.
 *
 * @import { App, View } from "../app.js"
 * @import { Frame } from "../protocol.js"
 */
import { createElement } from "../lib/dom.js";
import { sceneAt } from "../model/scene.js";
import { Selection } from "../model/selection.js";
import { Timeline } from "../model/timeline.js";
import { Stage } from "./stage.js";

export class Thumbnail {
  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.box = createElement("div", "thumbnail");
    this.box.setAttribute("aria-hidden", "true");
    /** @type {View | null} */
    this.view = null;
    this.stage = new Stage(this.box, { onResize: () => this.draw() }, { isSmall: true });
  }

  /** @param {Frame} frame a keyframe */
  show(frame) {
    this.view = this.viewOf(frame);
    this.draw();
  }

  /** @param {Frame} frame @returns {View | null} */
  viewOf(frame) {
    const timeline = new Timeline();
    const at_us = frame.now_us;
    timeline.begin(frame.changes, at_us);
    const scene = sceneAt(timeline, at_us, this.app.key);
    return scene && { at_us, isLive: false, isMoving: false, timeline, scene, other: null, selection: new Selection() };
  }

  draw() {
    if (!this.view || !this.box.isConnected) return;
    this.stage.draw(this.view);
    this.stage.move(this.view);
  }
}
