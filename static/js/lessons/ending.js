/**
 * The end of a lesson: its place in the chapter, what the puzzle showed, and the next step.
 *
 * @import { Course } from "./course.js"
 */

import { markMilestones } from "../learner/milestones.js";
import { announce, spokenText } from "../lib/announcer.js";
import { byId, setText, toast } from "../lib/dom.js";
import { copyUrl, forOtherDevices } from "../lib/links.js";
import { urlOf } from "../lib/urls.js";
import { joinSentences, t } from "../lib/words.js";

/** Opens a lesson at its puzzle. No step can have this ID. */
export const PUZZLE_HASH = "#!puzzle";

export class Ending {
  /** @param {Course} course */
  constructor(course) {
    this.course = course;
    this.card = byId("lesson", HTMLElement);
    this.title = /** @type {HTMLElement} */ (this.card.querySelector("#lesson-solved h2"));
    this.texts = /** @type {HTMLElement[]} */ ([...this.card.querySelectorAll(".won, .next")]);
    this.story = this.card.querySelector("[data-goals] .frame-story");
    this.story?.prepend(byId("lesson-solved", HTMLElement));
    this.story?.append(...this.card.querySelectorAll("#lesson-ahead"));
    const share = document.getElementById("lesson-share");
    share?.addEventListener("click", () => copyLink(new URL(share.dataset.link + PUZZLE_HASH, location.href).href));
  }

  /**
   * @param {boolean} isSolved
   * @param {boolean} isOwn whether the learner solved the puzzle, and didn't just watch
   * @param {number} [actions] how many they needed; 0: there's no count to show
   */
  show(isSolved, isOwn, actions = 0) {
    const isNews = isSolved && this.texts.some(({ hidden }) => hidden);
    for (const text of this.texts) text.hidden = !isSolved;
    this.card.toggleAttribute("data-solved", isSolved && isOwn);
    byId("lesson-solved", HTMLElement).hidden = !(isSolved && isOwn);
    document.getElementById("lesson-ahead")?.toggleAttribute("hidden", !isSolved);
    // After a reload in a class, the count arrives later than the solution.
    if (isSolved) setText(this.title, isOwn ? t("ending.solved", {}, actions) : t("puzzle.shown"));
    if (!isNews) return;
    announce(joinSentences([this.title, ...this.texts].map(spokenText)));
    markMilestones(this.course.progress);
    document.getElementById("lesson-sandbox")?.setAttribute("href", urlOf(`r/${this.course.room}`));
    if (isOwn) this.story?.scrollTo(0, 0);
    else this.texts[0]?.scrollIntoView({ block: "nearest" });
  }
}

/** @param {string} url */
async function copyLink(url) {
  const link = forOtherDevices(url);
  try {
    await copyUrl(url);
    toast(t("ending.copied"));
  } catch {
    toast(t("ending.copy_by_hand", { link }));
  }
}
