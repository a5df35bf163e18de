/**
 * Draw a run as an SVG, a PNG, or a GIF. No one sees this page: webapp/player/images.py opens it in a hidden browser.
 *
 * @import { Paragraph } from "../draw/export/figure.js"
 * @import { SvgImage } from "../draw/export/pictures.js"
 * @import { Protocol } from "../lib/protocols.js"
 * @import { RunPart, ShownVerdict } from "../model/saved_run.js"
 *
 * @typedef {object} ImageRequest
 * @property {"svg" | "png" | "gif" | "notebook"} format
 * @property {RunPart} part a still shows its end
 * @property {ShownVerdict | null} verdict
 * @property {string} note
 * @property {{ view: string, theme: string, width: number | null, height: number | null }} options
 * @property {Protocol[]} protocols
 */
import { padded, resized, row, withText } from "../draw/export/figure.js";
import { animation } from "../draw/export/gif.js";
import { raster, spacetimePicture } from "../draw/export/pictures.js";
import { OffscreenStage, STAGE_SIZE } from "../draw/export/stage.js";
import { useProtocols } from "../lib/protocols.js";
import { t, useWords, withClientNames } from "../lib/words.js";
import { captionOf } from "../model/caption.js";
import { framesOf } from "../model/idle.js";
import { pictureOf } from "../model/picture.js";
import { keyOfResult, timelineOf } from "../model/saved_run.js";
import { Selection } from "../model/selection.js";

const NO_CAPTION = { headline: [], detail: "", staleRead: null };
/** Sharp enough for print. */
const PNG_SCALE = 2;
/** A notebook stores a still with each output, so it has fewer pixels. */
const NOTEBOOK_WIDTH = 1400;

/** @param {Record<string, string>} words */
export async function setUp(words) {
  useWords(words);
  // Each picture is drawn only once, so all alphabets have to be there. A system's own font may be missing.
  await Promise.allSettled([...document.fonts].map((font) => font.load()));
}

/**
 * Return the image as a data URL. A notebook also gets a small copy, and a GIF says where it starts.
 * @param {ImageRequest} request
 */
export async function drawImage(request) {
  const { format, part, options } = request;
  useProtocols(request.protocols);
  document.documentElement.dataset.theme = options.theme === "dark" ? "dark" : "light";
  const timeline = timelineOf(part);
  const stage = new OffscreenStage(timeline, keyOfResult(timeline, request.verdict), STAGE_SIZE, new Selection());
  try {
    if (format === "gif") return await drawGif(stage, request);
    const figure = resized(withText(await viewsAt(stage, request, part.to_us, false), paragraphsOf(request)), options);
    if (format === "svg") return { url: await dataUrl(new Blob([figure.text])) };
    if (format === "png") {
      const canvas = await raster(figure, options.width || options.height ? 1 : PNG_SCALE);
      return { url: canvas.toDataURL() };
    }
    const canvas = await raster(figure, NOTEBOOK_WIDTH / figure.width);
    return { url: canvas.toDataURL(), small_url: canvas.toDataURL("image/jpeg", 0.7) };
  } finally {
    stage.close();
  }
}

/** @param {OffscreenStage} stage @param {ImageRequest} request */
async function drawGif(stage, request) {
  const frames = framesOf(stage.timeline, request.part.to_us);
  stage.keepLayout(frames);
  // All frames have the size of the last, but only that gives away the verdict.
  const last = withText(await viewsAt(stage, request, request.part.to_us, false), paragraphsOf(request));
  const blob = await animation(frames, async (frame) => {
    if (frame === frames.at(-1)) return resized(last, request.options);
    const views = await viewsAt(stage, request, frame.at_us, !frame.isStill);
    return resized(padded(views, last), request.options);
  });
  return { url: await dataUrl(/** @type {Blob} */ (blob)), from_us: frames[0].at_us };
}

/** @param {OffscreenStage} stage @param {ImageRequest} request @param {number} at_us @param {boolean} isMoving @returns {Promise<SvgImage>} */
async function viewsAt(stage, { options, verdict }, at_us, isMoving) {
  if (options.view === "stage") return stage.at(at_us, isMoving);
  const shown = stage.shownAt(at_us, isMoving);
  if (options.view === "both") return row([stage.at(at_us, isMoving), await spacetimePicture(shown, NO_CAPTION)]);
  // The diagram's own caption would repeat the verdict.
  return spacetimePicture(shown, verdict ? captionOf(pictureOf(shown)) : undefined);
}

/** @param {ImageRequest} request @returns {Paragraph[]} */
function paragraphsOf({ verdict, note }) {
  const reason = verdict ? t(verdict.sentence.code, withClientNames(verdict.sentence.facts)) : "";
  return [
    { text: verdict?.headline ?? "", weight: 700, color: "--ink" },
    { text: reason, weight: 400, color: "--ink" },
    { text: verdict?.faults ?? "", weight: 400, color: "--ink-soft" },
    { text: note, weight: 400, color: "--ink-soft" },
  ].filter(({ text }) => text);
}

/** @param {Blob} blob */
function dataUrl(blob) {
  const reader = new FileReader();
  reader.readAsDataURL(blob);
  return new Promise((resolve) => reader.addEventListener("load", () => resolve(reader.result)));
}
