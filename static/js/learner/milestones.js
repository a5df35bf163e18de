/** @import { Progress } from "./progress.js" */

import { setText } from "../lib/dom.js";
import { readStored } from "../lib/storage.js";
import { t } from "../lib/words.js";
import { SCORE } from "./scores.js";

/**
 * Mark each lesson and each chapter's questions on the page as done or not, and one of them as the next. That's the
 * unfinished one that the learner worked on last, or else the first unfinished one after their latest success.
 * Lessons that they've skipped by passing the chapter's questions don't come up again.
 * Solved challenges get a check mark, too.
 * @param {Progress} progress
 * @param {Map<string, boolean>} handedIn for what's assigned, the class decides. It knows all of a student's devices
 * @returns {HTMLElement | undefined} the next one
 */
export function markMilestones(progress, handedIn = new Map()) {
  const milestones = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("[data-progress]")]);
  const isDone = (/** @type {HTMLElement} */ { dataset: { progress: id = "" } }) =>
    handedIn.get(id) ?? progress.lesson(id).finished;
  const course = milestones.filter((milestone) => !("own" in milestone.dataset));
  // The progress lists lessons in the order in which the learner last worked on them.
  const visited = [...progress.lessons.keys()].flatMap((id) => course.filter(({ dataset }) => dataset.progress === id));
  const latest = visited.at(-1);
  const fromLatest = latest ? course.slice(course.indexOf(latest)) : [];
  const isSkipped = (/** @type {HTMLElement} */ milestone) => {
    const questions = course.slice(course.indexOf(milestone)).find(({ dataset }) => dataset.questions);
    return questions && isDone(questions);
  };
  const candidates = [...fromLatest, ...course.filter((milestone) => !isSkipped(milestone))];
  const next = candidates.find((milestone) => !isDone(milestone));

  for (const milestone of milestones) {
    let state = "";
    if (isDone(milestone)) state = "done";
    else if (milestone === next) state = "next";
    milestone.dataset.state = state;
    const label = /** @type {Element} */ (milestone.querySelector("[data-state-name]"));
    setText(label, state && ` ${t(`course.state.${state}`)}`);
  }
  for (const mark of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".extra-solved")))
    mark.hidden = !readStored(SCORE + mark.dataset.challenge);
  return next;
}

/** If a wrong answer has led to this lesson, let its title row and its ending lead back to the questions. */
export function offerWayBack() {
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
