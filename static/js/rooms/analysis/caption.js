/**
 * The caption above the stage.
 *
 * @import { App, Part, View } from "../../app.js"
 * @import { CaptionOptions } from "../../model/caption.js"
 * @import { Caption } from "../../model/caption_parts.js"
 */
import { html } from "lit";
import { valueChip } from "../../draw/values.js";
import { announce } from "../../lib/announcer.js";
import { createElement } from "../../lib/dom.js";
import { show } from "../../lib/templates.js";
import { withPeriod } from "../../lib/words.js";
import { captionOf, captionOfBoth, captionText, headlineText } from "../../model/caption.js";
import { pictureOf } from "../../model/picture.js";
import { captionOfSide } from "../../model/side_caption.js";
import { sideNames } from "./comparison_titles.js";

/**
 * Return the caption of what's on screen: one cluster, or two.
 * @param {View} view @param {CaptionOptions} [setting] @returns {Caption}
 */
export function captionIn(view, setting) {
  if (view.mode.question) {
    const picture = pictureOf(view);
    // Earlier events don't help with the question, and only the last one would fit.
    const detail = picture.operation?.outcome === "pending" ? withPeriod(headlineText(captionOf(picture))) : "";
    return { headline: [view.mode.question], detail, staleRead: null };
  }
  const shown = view.side ? { ...view, ...view.other } : view;
  const first = captionOfSide(shown, setting);
  if (!view.other || typeof view.side === "number") return first;
  const second = captionOfSide({ ...view, ...view.other }, setting);
  if (!first.isSituation) return captionOfBoth(first, second, sideNames(view));
  // A phone only shows the headline, so that goes to the cluster that's worse off.
  const both =
    harmIn(view.other.scene) > harmIn(view.scene)
      ? captionOfBoth(second, first, sideNames(view).toReversed())
      : captionOfBoth(first, second, sideNames(view));
  return { ...both, isSituation: true };
}

/** Rank what the latest change has cost: failures, stale reads, or nothing. @param {View["scene"]} scene */
function harmIn({ phase }) {
  if (!phase?.effect) return 0;
  return phase.effect.failures === "none" ? Number(phase.effect.has_stale_reads) : 2;
}

/** Tell screen readers what a caption says. If it changes faster than they speak, they skip to the latest. */
export class SpokenCaption {
  /** @param {HTMLElement} box where it's drawn */
  constructor(box) {
    this.box = box;
    /** @type {View["timeline"] | null} */
    this.timeline = null;
    this.text = "";
    /** The last caption that summed up many requests. It isn't news again after one about a single request. */
    this.situation = "";
  }

  /** @param {Caption} caption @param {View} view */
  follow(caption, { timeline, scene }) {
    const text = captionText(caption);
    // The first caption of a run isn't news. But the first click creates the room, and it may be the one that lets it run.
    const continues = caption.isSituation ? this.timeline !== null : timeline === this.timeline;
    const isNews = continues && text !== this.text && text !== this.situation;
    if (caption.isSituation || !scene.phase) this.situation = caption.isSituation ? text : "";
    // What's still waiting to be said about the last run isn't true of this one.
    if (!continues) announce("", this.box);
    this.timeline = timeline;
    this.text = text;
    if (!isNews) return;
    // A stale read has its own topic, so that later captions don't replace it.
    announce(caption.staleRead ? "" : text, this.box);
    if (caption.staleRead) announce(text, this.box.firstElementChild);
  }
}

/** The caption of a finished run. A room's is part of its narration. @implements {Part} */
export class PlaybackCaption {
  everyMs = 0;

  /** @param {App} app @param {string} [start] what to say before anything has happened */
  constructor(app, start = "") {
    this.box = app.element("caption");
    this.spoken = new SpokenCaption(this.box);
    this.start = start;
  }

  /** @param {View} view */
  draw(view) {
    const caption = captionIn(view, { start: this.start });
    drawCaption(this.box, caption);
    this.spoken.follow(caption, view);
  }
}

/**
 * Return a new caption for a view. It goes next to the stage's, if there is one, so that each page lays it out the same.
 * @param {HTMLElement} view @param {string} name its CSS class
 */
export function addCaption(view, name) {
  const caption = createElement("p", `caption ${name}`);
  view.closest(".world, #projector-stage")?.querySelector(".caption")?.after(caption);
  return caption;
}

/** @param {HTMLElement} box @param {Pick<Caption, "headline" | "detail">} caption */
export function drawCaption(box, { headline, detail }) {
  // Errors and notices replace the whole text of the box, so the template needs its own element.
  if (!box.firstElementChild) {
    box.replaceChildren(createElement("span", "caption-text"));
    new ResizeObserver(() => fitCaption(box)).observe(box);
  }
  const parts = headline.map((part) => (typeof part === "string" ? part : valueChip(part)));
  const text = /** @type {HTMLElement} */ (box.firstElementChild);
  const before = box.textContent;
  show(html`<span class="headline">${parts}</span> <span class="detail">${detail}</span>`, text);
  if (box.textContent !== before) fitCaption(box);
}

/** The box keeps its height, so that the stage never moves. A text that's too long for it gets smaller. @param {HTMLElement} box */
function fitCaption(box) {
  const text = /** @type {HTMLElement | null} */ (box.firstElementChild);
  if (!text) return;
  for (const zoom of ["1", "0.92", "0.85", "0.78"]) {
    text.style.setProperty("--zoom", zoom);
    if (text.getBoundingClientRect().bottom <= box.getBoundingClientRect().bottom + 1) break;
  }
}
