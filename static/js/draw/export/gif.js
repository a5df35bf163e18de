/**
 * Export a part of a run as a GIF. Each frame is drawn from the timeline, not recorded from the screen. So the result
 * is the same on any machine, however slow.
 *
 * @import { AnimationFrame } from "../../model/idle.js"
 * @import { SvgImage } from "./pictures.js"
 * @import { Clusters } from "./sides.js"
 */
import { applyPalette, GIFEncoder, quantize } from "gifenc";
import { Selection } from "../../model/selection.js";
import { raster } from "./pictures.js";
import { OffscreenStages } from "./sides.js";

const FRAMES_PER_S = 15;
const SIZE = { width: 720, height: 420 };
const COLORS = 127;
/** Long enough to read the caption. */
const HOLD_MS = 2000;

/**
 * @param {Clusters} clusters
 * @param {AnimationFrame[]} frames
 * @param {(part: number) => void} onProgress
 * @param {() => boolean} shouldContinue
 * @returns {Promise<Blob | null>} null: canceled
 */
export async function gif(clusters, frames, onProgress, shouldContinue) {
  const offscreen = new OffscreenStages(clusters, SIZE, new Selection());
  for (const stage of offscreen.stages) stage.keepLayout(frames);
  try {
    return await animation(frames, ({ at_us, isStill }) => offscreen.at(at_us, !isStill), onProgress, shouldContinue);
  } finally {
    offscreen.close();
  }
}

/**
 * Return a GIF of any pictures that have the same size.
 * @param {AnimationFrame[]} frames
 * @param {(frame: AnimationFrame) => SvgImage | Promise<SvgImage>} draw
 * @param {(part: number) => void} onProgress
 */
export async function animation(frames, draw, onProgress = () => {}, shouldContinue = () => true) {
  const encoder = GIFEncoder();
  let previousPixels = new Uint32Array();
  for (const [frameIndex, frame] of frames.entries()) {
    if (!shouldContinue()) return null;
    const canvas = await raster(await draw(frame), 1);
    const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
    const { data } = context.getImageData(0, 0, canvas.width, canvas.height);
    const palette = quantize(data, COLORS);
    const isHeld = frame.isStill || frameIndex === frames.length - 1;
    const delay = isHeld ? HOLD_MS : (frame.lasts_ms ?? 1000 / FRAMES_PER_S);
    // Pixels that haven't changed are transparent, which makes the file many times smaller.
    const pixels = new Uint32Array(data.buffer);
    const transparentIndex = palette.length;
    const indexes = applyPalette(data, palette).map((index, i) =>
      pixels[i] === previousPixels[i] ? transparentIndex : index,
    );
    previousPixels = pixels;
    const options = { palette: [...palette, [0, 0, 0]], delay, transparent: true, transparentIndex, dispose: 1 };
    encoder.writeFrame(indexes, canvas.width, canvas.height, options);
    onProgress(frameIndex / frames.length);
    await new Promise((resolve) => setTimeout(resolve));
  }
  encoder.finish();
  return new Blob([encoder.bytes()], { type: "image/gif" });
}
