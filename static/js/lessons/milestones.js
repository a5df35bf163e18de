/** @import { Progress } from "./progress.js" */
import { SCORE } from "../challenges/scores.js";
import { setText } from "../lib/dom.js";
import { readStored } from "../lib/storage.js";
import { t } from "../lib/words.js";

/**
 * Mark each lesson and each chapter's questions on the page as done or not, and one of them as the next. That's the
 * unfinished one that the learner worked on last, or else the first unfinished one after their latest success.
 * Solved challenges get a check mark, too.
 * @param {Progress} progress
 * @param {Map<string, boolean>} handedIn for what's assigned, the class decides. It knows all of a student's devices
 * @returns {HTMLElement | undefined} the next one
 */
export function markMilestones(progress, handedIn = new Map()) {
  const all = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("[data-progress]")]);
  const isDone = (/** @type {HTMLElement} */ { dataset: { progress: id = "" } }) =>
    handedIn.get(id) ?? progress.lesson(id).finished;
  const course = all.filter((one) => !("own" in one.dataset));
  const latest = [...progress.lessons.keys()].flatMap((id) => course.filter((one) => one.dataset.progress === id));
  const from = Math.max(0, course.indexOf(/** @type {HTMLElement} */ (latest.at(-1))));
  const next = [...course.slice(from), ...course].find((one) => !isDone(one));
  for (const one of all) {
    const state = isDone(one) ? "done" : one === next ? "next" : "";
    one.dataset.state = state;
    setText(/** @type {Element} */ (one.querySelector("[data-state-name]")), state && ` ${t(`course.state.${state}`)}`);
  }
  for (const mark of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".extra-solved")))
    mark.hidden = !readStored(SCORE + mark.dataset.challenge);
  return next;
}

/** Draw now, and whenever the learner may have made progress elsewhere. @param {Progress} progress @param {() => unknown} draw */
export function followProgress(progress, draw) {
  draw();
  for (const event of ["pageshow", "storage"])
    addEventListener(event, () => {
      progress.read();
      draw();
    });
}
