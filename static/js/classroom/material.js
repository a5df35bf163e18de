/**
 * A teacher's own material: formatted text and pictures. It becomes templates, so nothing in it is ever read as HTML.
 *
 * @import { Classroom } from "../model/classroom.js"
 */
import { guard, html, keyed, nothing } from "lit";
import { withCurrentLanguage } from "../lib/http.js";
import { onElement } from "../lib/templates.js";
import { t } from "../lib/words.js";
import { ask } from "./documents.js";

/** A star next to a space or inside a word isn't a mark, so products such as 2 * n and w*r*n stay as they are. */
const MARKED = /(`[^`]+`|\*\*[^*]+\*\*|(?<![\p{L}\d])\*(?!\s)[^*]+(?<!\s)\*)/u;
/** Delay before a picture that didn't arrive is requested again. */
const RETRY_MS = 3000;

/** Format one line with **bold**, *italics*, and `code`. @param {string} line */
export function inline(line) {
  return line.split(MARKED).map((part, place) => {
    if (place % 2 === 0) return part;
    if (part.startsWith("`")) return html`<code>${part.slice(1, -1)}</code>`;
    return part.startsWith("**") ? html`<strong>${part.slice(2, -2)}</strong>` : html`<em>${part.slice(1, -1)}</em>`;
  });
}

/** Format a text. Each line is a paragraph, or an item of a list if it starts with "- ". @param {string} text */
export function formatted(text) {
  const item = (/** @type {string} */ line) => html`<li>${inline(line.slice(2))}</li>`;
  const blocks = text
    .match(/(?:^- .*\n?)+|.+/gm)
    ?.map((block) =>
      block.startsWith("- ") ? html`<ul>${block.trim().split("\n").map(item)}</ul>` : html`<p>${inline(block)}</p>`,
    );
  return blocks ? html`<div class="material">${blocks}</div>` : nothing;
}

/**
 * A picture from the server. Its address can't be a `src`, because it needs an access token.
 * @param {string} path @param {string} token @param {string | undefined} alt without one, there's no picture
 */
export function picture(path, token, alt) {
  const load = async (/** @type {HTMLImageElement} */ image) => {
    const { url, error } = await ask(path, token);
    if (url) image.src = url;
    else if (image.isConnected && (!error || error.retry_s)) setTimeout(load, RETRY_MS, image);
  };
  const once = guard([], () => onElement(load));
  return alt ? keyed(path, html`<img class="material-picture" alt=${alt} ${once}>`) : nothing;
}

/** The picture of the plan's current item, if that's a note or a question. @param {Classroom} classroom @param {"note" | "question"} kind */
export function itemPicture({ id, token, classView }, kind) {
  const item = classView?.item;
  const isKind = item && kind === (item.title ? "note" : "question");
  return isKind ? picture(`classes/${id}/plan/${item.place}/picture`, token, item.picture_alt) : nothing;
}

/** The text and the picture of the note that's on the projector. @param {Classroom} classroom */
export function noteBody(classroom) {
  const { board, item } = classroom.classView ?? {};
  return board === "note" && item ? [formatted(item.caption), itemPicture(classroom, "note")] : nothing;
}

/** The link to the current item's challenge, history, or lab exercise. @param {Classroom} classroom */
export function itemLink({ classView }) {
  const path = classView?.item?.path;
  return path && !classView.ended
    ? html`<a class="button primary" target="_blank" href=${withCurrentLanguage(path)}>${t("classroom.open_item")}</a>`
    : nothing;
}
