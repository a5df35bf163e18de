/**
 * The caption of one cluster. While it runs by itself, that sums up many requests, unless someone has selected an
 * operation or begun one. Most pages never need those words, so they're loaded with the strip.
 *
 * @import { CaptionOptions } from "./caption.js"
 * @import { Caption } from "./caption_parts.js"
 * @import { Shown } from "./picture_types.js"
 */
import { captionOf } from "./caption.js";
import { caption } from "./caption_parts.js";
import { pictureOf } from "./picture.js";

/** @type {typeof import("./situation.js") | null} */
let situations = null;

/** Until this is done, a cluster that runs by itself has an empty caption. */
export async function loadSituations() {
  situations ??= await import("./situation.js");
}

/** @param {Shown} shown @param {CaptionOptions} [setting] @returns {Caption} */
export function captionOfSide(shown, setting) {
  const { scene, selection } = shown;
  const isAboutOperation = selection.thing?.kind === "operation" || scene.traffic?.by_hand;
  if (!scene.phase || isAboutOperation) return captionOf(pictureOf(shown), setting);
  return situations?.situationCaption(shown, scene.phase, setting) ?? caption("");
}
