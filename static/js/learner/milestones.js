/** @import { Progress } from "./progress.js" */

import { setText } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { statesOf } from "./standing.js";
import { WORK } from "./work.js";

/**
 * Mark each lesson and each chapter's questions on the page as done or not, and one of them as the next.
 * Solved challenges, incidents, and lab exercises get a check mark, too.
 * @param {Progress} progress
 * @param {Map<string, boolean>} handedIn whether each assigned one is done
 * @returns {HTMLElement | undefined} the next one
 */
export function markMilestones(progress, handedIn = new Map()) {
  const elements = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("[data-progress]")]);
  const milestones = elements.map(({ dataset }) => ({
    id: dataset.progress ?? "",
    isOwn: "own" in dataset,
    isQuestions: "questions" in dataset,
  }));
  const states = statesOf(milestones, progress, handedIn);
  for (const [i, state] of states.entries()) {
    elements[i].dataset.state = state;
    const label = /** @type {Element} */ (elements[i].querySelector("[data-state-name]"));
    setText(label, state && ` ${t(`course.state.${state}`)}`);
  }
  for (const mark of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".extra-solved"))) {
    const kind = WORK[/** @type {keyof typeof WORK} */ (mark.dataset.work)];
    mark.hidden = !mark.dataset.ids?.split(" ").every((id) => kind.hasSolved(id));
  }
  return elements[states.indexOf("next")];
}

/** If a wrong answer has led to this lesson, let its title row and its ending lead back to the questions. */
export function offerReturnLink() {
  const link = document.getElementById("to-questions");
  if (!(link instanceof HTMLAnchorElement) || !new URLSearchParams(location.search).has("review")) return;
  link.hidden = false;
  for (const exit of document.querySelectorAll("#lesson-on, .next-step")) exit.setAttribute("href", link.href);
  const texts = [t("course.review_done"), t("course.to_questions"), t("course.new_question_waits")];
  for (const [i, line] of [...document.querySelectorAll(".next-step > span > *")].entries())
    setText(line, texts[i] ?? "");
}

/**
 * Draw now, and whenever the learner may have made progress elsewhere.
 *  @param {Progress} progress  @param {() => unknown} draw
 */
export function followProgress(progress, draw) {
  draw();
  for (const event of ["pageshow", "storage"])
    addEventListener(event, () => {
      progress.read();
      draw();
    });
}
