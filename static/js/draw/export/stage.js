/**
 * The stage in an exported picture, with its caption and its strip.
 *
 * @import { Shown } from "../../model/picture_types.js"
 * @import { Selection } from "../../model/selection.js"
 * @import { Timeline } from "../../model/timeline.js"
 * @import { SvgImage } from "./pictures.js"
 */

import { loadStyles } from "../../lib/styles.js";
import { WHOLE_PICTURE, withStory } from "../../model/picture_mode.js";
import { hasBars, sceneAt, stillBefore } from "../../model/scene.js";
import { captionOfSide, loadSituations } from "../../model/side_caption.js";
import { stripAt } from "../../model/strip.js";
import { loadMarks, Stage } from "../stage.js";
import { offscreenBox, standalone } from "./pictures.js";
import { drawStripIn, STRIP_HEIGHT } from "./strip.js";

// An export draws each picture only once.
await Promise.all([loadMarks(), loadSituations(), loadStyles("strip")]);

/** The size of the stage in a picture, whatever the size of the screen. */
export const STAGE_SIZE = { width: 940, height: 500 };

/** A stage for pictures of any moment of a run. */
export class OffscreenStage {
  /**
   * @param {Timeline} timeline
   * @param {string} key
   * @param {{ width: number, height: number }} size
   * @param {Selection} selection
   */
  constructor(timeline, key, size, selection) {
    this.timeline = timeline;
    this.key = key;
    this.selection = selection;
    this.box = offscreenBox("stage", size);
    this.stage = new Stage(this.box, null);
    this.stripBox = offscreenBox("strip");
    this.keepsRoomForStrip = false;
    /** The clients that have a card even before they do anything. @type {string[]} */
    this.laterClients = [];
  }

  /**
   * Give all frames of an animation the same layout, with room for a strip or a client that only some of them have.
   * @param {{ at_us: number }[]} frames
   */
  keepLayout(frames) {
    const clients = sceneAt(this.timeline, frames.at(-1)?.at_us ?? 0, this.key)?.clients ?? [];
    this.laterClients = clients.filter(({ latest }) => latest).map(({ id }) => id);
    this.keepsRoomForStrip = frames.some(({ at_us }) => this.timeline.at("strip", "strip", at_us));
  }

  /** @param {number} at_us @param {boolean} isMoving @returns {Shown} */
  shownAt(at_us, isMoving) {
    const { timeline, selection } = this;
    const scene = sceneAt(timeline, at_us, this.key);
    if (!scene) throw new Error("nothing to draw");
    // Without its buttons, the card of a client that has done nothing would be an empty bar.
    const bystanders = scene.clients.map(({ id }) => id).filter((id) => !this.laterClients.includes(id));
    return { scene, timeline, at_us, isMoving, selection, mode: withStory(WHOLE_PICTURE, { bystanders }) };
  }

  /** @param {number} at_us @param {boolean} isMoving @returns {SvgImage} */
  at(at_us, isMoving) {
    const { timeline } = this;
    const isRushing = isMoving && hasBars(timeline, at_us);
    const shown = this.shownAt(isRushing ? stillBefore(timeline, at_us) : at_us, isMoving);
    this.stage.draw(shown);
    this.stage.move(shown);
    const svg = /** @type {SVGSVGElement} */ (this.box.querySelector("svg"));
    const strip = stripAt(timeline, at_us);
    const hasStrip = strip !== null || this.keepsRoomForStrip;
    const stripSvg = hasStrip ? drawStripIn(this.stripBox, strip, timeline, svg.viewBox.baseVal.width) : null;
    return standalone(svg, captionOfSide(shown), stripSvg && { svg: stripSvg, height: STRIP_HEIGHT });
  }

  close() {
    this.box.remove();
    this.stripBox.remove();
  }
}
