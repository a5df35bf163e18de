/**
 * Export a part of a run as a GIF. Each frame is drawn from the timeline, not recorded from the screen. So the result
 * is the same on any machine, however slow.
 *
 * @import { Timeline } from "../model/timeline.js"
 */
import { applyPalette, GIFEncoder, quantize } from "gifenc";
import { Selection } from "../model/selection.js";
import { OffscreenStage, raster } from "./export.js";

export const FRAMES_PER_S = 15;
/** More frames would make the file too large. */
export const FRAMES_MAX = 300;
const SIZE = { width: 640, height: 440 };
const COLORS = 64;
const HOLD_MS = 1500;

/**
 * @param {Timeline} timeline
 * @param {string} key
 * @param {{ from_us: number, to_us: number, speed: number }} stretch speed in virtual seconds per second
 * @param {(part: number) => void} onProgress
 * @param {() => boolean} shouldContinue
 * @returns {Promise<Blob | null>} null: canceled
 */
export async function gif(timeline, key, { from_us, to_us, speed }, onProgress, shouldContinue) {
  const offscreen = new OffscreenStage(timeline, key, SIZE, new Selection());
  try {
    const frames = Math.max(1, Math.min(FRAMES_MAX, Math.ceil(((to_us - from_us) / 1e6 / speed) * FRAMES_PER_S)));
    const encoder = GIFEncoder();
    for (let frame = 0; frame <= frames; frame++) {
      if (!shouldContinue()) return null;
      const canvas = await raster(offscreen.at(from_us + ((to_us - from_us) * frame) / frames, true), 1);
      const { data } = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d")).getImageData(
        0,
        0,
        canvas.width,
        canvas.height,
      );
      const palette = quantize(data, COLORS);
      const delay = frame === frames ? HOLD_MS : 1000 / FRAMES_PER_S;
      encoder.writeFrame(applyPalette(data, palette), canvas.width, canvas.height, { palette, delay });
      onProgress(frame / frames);
      await new Promise((resolve) => setTimeout(resolve));
    }
    encoder.finish();
    return new Blob([encoder.bytes()], { type: "image/gif" });
  } finally {
    offscreen.close();
  }
}
