/**
 * The caption above the stage.
 *
 * @import { View } from "../../app.js"
 * @import { Caption } from "../../model/caption.js"
 */
import { html, nothing } from "lit";
import { valueChip } from "../../draw/values.js";
import { createElement } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";
import { t } from "../../lib/words.js";
import { captionOf, captionOfBoth } from "../../model/caption.js";
import { pictureOf } from "../../model/picture.js";
import { sideNames } from "./comparison_titles.js";

/**
 * Return the caption of what's on screen: one cluster, or two.
 * @param {View} view @param {string} [start] the detail before anything has happened
 */
export function captionIn(view, start) {
  const first = captionOf(pictureOf(view), start);
  if (!view.other) return first;
  return captionOfBoth(first, captionOf(pictureOf({ ...view, ...view.other }), start), sideNames(view));
}

/**
 * @param {HTMLElement} box
 * @param {Caption} caption
 * @param {(operation: string) => void} [explain] without it, a stale read has no button
 */
export function drawCaption(box, { headline, detail, staleRead }, explain) {
  // Errors and notices replace the whole text of the box, so the template needs its own element.
  if (!box.firstElementChild) box.replaceChildren(createElement("span", "caption-text"));
  const why =
    staleRead && explain
      ? html` <button class="why-button" type="button" @click=${() => explain(staleRead)}>${t("why.title")}</button>`
      : nothing;
  const parts = headline.map((part) => (typeof part === "string" ? part : valueChip(part)));
  show(
    html`<span class="headline">${parts}</span> <span class="detail">${detail}${why}</span>`,
    /** @type {HTMLElement} */ (box.firstElementChild),
  );
}
