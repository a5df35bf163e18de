/**
 * Export a part of a run as a GIF. Each frame is drawn from the timeline, not recorded from the screen. So the result
 * is the same on any machine, however slow.
 *
 * @import { Frame } from "../model/idle.js"
 * @import { Timeline } from "../model/timeline.js"
 */
import { applyPalette, GIFEncoder, quantize } from "gifenc";
import { FRAMES_PER_S } from "../model/idle.js";
import { Selection } from "../model/selection.js";
import { OffscreenStage, raster } from "./export.js";

const SIZE = { width: 640, height: 440 };
const COLORS = 64;
/** Long enough to read the caption. */
const HOLD_MS = 2000;

/**
 * @param {Timeline} timeline
 * @param {string} key
 * @param {Frame[]} frames
 * @param {(part: number) => void} onProgress
 * @param {() => boolean} shouldContinue
 * @returns {Promise<Blob | null>} null: canceled
 */
export async function gif(timeline, key, frames, onProgress, shouldContinue) {
  const offscreen = new OffscreenStage(timeline, key, SIZE, new Selection());
  try {
    const encoder = GIFEncoder();
    for (const [place, { at_us, isStill }] of frames.entries()) {
      if (!shouldContinue()) return null;
      const canvas = await raster(offscreen.at(at_us, !isStill), 1);
      const { data } = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d")).getImageData(
        0,
        0,
        canvas.width,
        canvas.height,
      );
      const palette = quantize(data, COLORS);
      const delay = isStill || place === frames.length - 1 ? HOLD_MS : 1000 / FRAMES_PER_S;
      encoder.writeFrame(applyPalette(data, palette), canvas.width, canvas.height, { palette, delay });
      onProgress(place / frames.length);
      await new Promise((resolve) => setTimeout(resolve));
    }
    encoder.finish();
    return new Blob([encoder.bytes()], { type: "image/gif" });
  } finally {
    offscreen.close();
  }
}
