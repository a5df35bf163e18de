/**
 * What's due, on the pages of the course.
 *
 * @import { JoinedClass } from "../learner/hand_in.js"
 */

import { assignedItems, handInWaiting, joinedClasses, returnLink } from "../learner/hand_in.js";
import { day, whoCanReturn } from "../lib/class_requests.js";
import { byId, createElement } from "../lib/dom.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";

/**
 * Show the student's classes, now and whenever they come back to this page.
 * @param {(handedIn: Map<string, boolean>) => void} onLoad gets whether each assigned milestone is done, by its ID
 */
export function followAssignments(onLoad) {
  const load = async () => {
    const classes = await joinedClasses();
    const expected = classes.length ? undefined : await whoCanReturn("student");
    const cards = expected ? [returnCard(expected)] : classes.flatMap(classCard);
    byId("due").replaceChildren(...cards);
    onLoad(markDue(classes));
  };
  void handInWaiting(undefined, load);
  addEventListener("pageshow", ({ persisted }) => persisted && load());
  addEventListener("focus", load);
  void load();
}

/** @param {import("../lib/sign_ins.js").SignIn} student */
function returnCard(student) {
  const card = createElement("div", "card");
  card.append(createElement("b", "", student.title), returnLink(student));
  return card;
}

/** @param {JoinedClass} joined */
function classCard({ id, sheet }) {
  if (!sheet) return [];
  const text = createElement("div");
  text.append(createElement("b", "", `${sheet.title} · ${sheet.name}`));
  const open = sheet.assignments.filter(({ due_ms }) => due_ms >= sheet.now_ms).sort((a, b) => a.due_ms - b.due_ms);
  for (const { title, due_ms, items, results } of open) {
    const left = items.filter(({ key, kind, is_graded }) => (is_graded || kind === "exercise") && !results[key]);
    const facts = [title, t("assignment.due", { at: day(due_ms) }), t("assignment.left", {}, left.length)];
    text.append(createElement("p", "", facts.join(" · ")));
  }
  const link = Object.assign(createElement("a", "button", t("assignment.all")), { href: urlOf(`class/${id}`) });
  const card = createElement("div", "card");
  card.append(text, link);
  return card;
}

/**
 * Add the deadline to each milestone that's still to do. Return whether each assigned one is done.
 *  @param {JoinedClass[]} classes
 */
function markDue(classes) {
  const items = assignedItems(classes).sort((a, b) => a.due_ms - b.due_ms);
  /** @type {Map<string, boolean>} */
  const handedIn = new Map();
  for (const milestone of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll("[data-progress]"))) {
    const id = milestone.dataset.progress ?? "";
    const assigned = items.filter(({ kind, key, chapter, is_graded }) =>
      kind === "question" ? id === `questions-${chapter}` : is_graded && key === `lesson-${id}`,
    );
    const unfinished = assigned.filter(({ result }) => !result);
    const upcoming = unfinished.find(({ due_ms, joined }) => due_ms >= (joined.sheet?.now_ms ?? 0));
    const next = upcoming ?? unfinished.at(-1);
    milestone.querySelector(".due-date")?.remove();
    // After a wrong answer, the course has new questions, and its own progress decides. An assignment of version 2.0
    // has fewer questions, and keeps the check mark that it had for any answers.
    const hasAllQuestions = assigned.length >= Number(milestone.dataset.questions);
    const needsRetry = !next && hasAllQuestions && assigned.some(({ result }) => result?.word === "wrong");
    if (assigned.length && !needsRetry) handedIn.set(id, !next);
    if (!next) continue;
    const code = upcoming ? "assignment.due" : "assignment.was_due";
    milestone
      .querySelector("a")
      ?.append(createElement("span", "chip small accent due-date", t(code, { at: day(next.due_ms) })));
  }
  return handedIn;
}
