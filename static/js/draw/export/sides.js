/**
 * Export the clusters of a comparison next to each other, each with its name. A single cluster needs none.
 *
 * @import { Selection } from "../../model/selection.js"
 * @import { Timeline } from "../../model/timeline.js"
 * @import { SvgImage } from "./pictures.js"
 *
 * @typedef {{ timelines: Timeline[], names: readonly string[], key: string }} Clusters
 */
import { row, withText } from "./figure.js";
import { OffscreenStage } from "./stage.js";

/** @param {SvgImage[]} pictures @param {readonly string[]} names */
export function sideBySide(pictures, names) {
  if (pictures.length === 1) return pictures[0];
  return row(pictures.map((picture, side) => withText(picture, [{ text: names[side], weight: 700, color: "--ink" }])));
}

/** An offscreen stage for each cluster. */
export class OffscreenStages {
  /**
   * @param {Clusters} clusters
   * @param {{ width: number, height: number }} size of each
   * @param {Selection} selection
   */
  constructor({ timelines, names, key }, size, selection) {
    this.names = names;
    this.stages = timelines.map((timeline) => new OffscreenStage(timeline, key, size, selection));
  }

  /** @param {number} at_us @param {boolean} isMoving */
  at(at_us, isMoving) {
    const pictures = this.stages.map((stage) => stage.at(at_us, isMoving));
    return sideBySide(pictures, this.names);
  }

  close() {
    for (const stage of this.stages) stage.close();
  }
}
